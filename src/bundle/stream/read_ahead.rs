//! Decompresses a stream in chunks. If the stream is long and a CPU is available, a separate thread
//! does this while the consumer reads.

use std::{
    cell::Cell,
    io::{self, Read},
    sync::{Arc, Mutex},
    thread::Builder,
};

use super::{
    metered::Meter,
    relay::{Consumer, Producer, relay},
};

/// The size of a chunk, in bytes.
const CHUNK_BYTES: usize = 256 * 1024;
/// Maximum number of chunks in flight. With 4, both threads sleep three times as often; 16 is no
/// faster.
const MAX_CHUNKS: usize = 8;
/// The number of chunks, 32 MiB, before the thread starts. Measured on logs in gzip, it would save
/// some 20 ms of waiting for them, and cost a tenth more CPU time in page faults and cache misses.
const CHUNKS_BEFORE_THREAD: usize = 128;

/// A stream that can be handed to another thread.
type Stream = Box<dyn Read + Send>;

/// One chunk of decompressed bytes.
struct Chunk {
    bytes: Vec<u8>,
    /// The number of compressed bytes consumed when the chunk was complete.
    packed: u64,
    /// The error that occurred after these bytes, if any.
    error: Option<io::Error>,
}

/// Splits a stream into chunks, which are the same regardless of the thread that reads them.
struct ChunkReader {
    stream: Stream,
    read: Meter,
}

impl ChunkReader {
    fn next(&mut self, mut bytes: Vec<u8>) -> Chunk {
        // A recycled buffer is already full size; its old bytes are overwritten.
        bytes.resize(CHUNK_BYTES, 0);
        let (mut filled, mut error) = (0, None);
        while error.is_none()
            && let Some(room) = bytes.get_mut(filled..).filter(|room| !room.is_empty())
        {
            match self.stream.read(room) {
                Ok(0) => break,
                Ok(n) => filled += n,
                Err(e) if e.kind() == io::ErrorKind::Interrupted => {}
                // Keep the bytes read before the error.
                Err(e) => error = Some(e),
            }
        }
        bytes.truncate(filled);
        Chunk { bytes, packed: self.read.bytes(), error }
    }
}

enum ChunkSource {
    Thread(Consumer<Chunk, Vec<u8>>),
    Inline(ChunkReader),
}

/// A reader that yields the same bytes as the underlying stream, with any error at the same
/// position.
pub(in crate::bundle) struct ReadAhead {
    from: ChunkSource,
    /// The number of chunks until the thread starts, if one is still to start.
    chunks_before_thread: Option<usize>,
    piece: Chunk,
    at: usize,
    at_eof: bool,
    used: Meter,
}

/// Reads the stream on demand on the calling thread, for callers that already run one thread per
/// CPU.
pub(in crate::bundle) fn read_inline(stream: Stream, read: Meter, used: Meter) -> ReadAhead {
    ReadAhead::new(ChunkReader { stream, read }, None, used)
}

/// Reads a long stream ahead on a new thread, if one can be spawned. `read` counts the compressed
/// bytes read. `used` is set to the compressed bytes behind the output consumed so far, which does
/// not depend on how far ahead the thread is.
pub(in crate::bundle) fn read_in_background(stream: Stream, read: Meter, used: Meter) -> ReadAhead {
    ReadAhead::new(ChunkReader { stream, read }, Some(CHUNKS_BEFORE_THREAD), used)
}

/// Sends chunks until the stream ends or the consumer is dropped.
fn produce_chunks(mut pieces: ChunkReader, to: &Producer<Chunk, Vec<u8>>) {
    while let Some(room) = to.take_empty() {
        let piece = pieces.next(room);
        let is_last = piece.bytes.is_empty() || piece.error.is_some();
        to.send(piece);
        if is_last {
            return;
        }
    }
}

impl ReadAhead {
    fn new(reader: ChunkReader, chunks_before_thread: Option<usize>, used: Meter) -> Self {
        Self {
            from: ChunkSource::Inline(reader),
            chunks_before_thread,
            piece: Chunk { bytes: Vec::new(), packed: 0, error: None },
            at: 0,
            at_eof: false,
            used,
        }
    }

    /// Hands the stream to a new thread. If none can be spawned, reading goes on as before.
    fn start_thread(&mut self) {
        let slot = Arc::new(Mutex::new(None::<ChunkReader>));
        let to_thread = Arc::clone(&slot);
        // The lock makes the thread wait until the reader is in the slot.
        let Ok(mut handed) = slot.lock() else { return };
        let (producer, consumer) = relay(MAX_CHUNKS);
        let started = Builder::new().name("unpack".into()).spawn(move || {
            let reader = to_thread.lock().ok().and_then(|mut slot| slot.take());
            if let Some(reader) = reader {
                produce_chunks(reader, &producer);
            }
        });
        if started.is_ok()
            && let ChunkSource::Inline(reader) =
                std::mem::replace(&mut self.from, ChunkSource::Thread(consumer))
        {
            *handed = Some(reader);
            // The relay takes back only its own buffers.
            self.piece.bytes = Vec::new();
        }
    }

    /// Advances to the next chunk, or returns the error that followed the current one.
    fn advance(&mut self) -> io::Result<()> {
        if let Some(error) = self.piece.error.take() {
            self.at_eof = true;
            return Err(error);
        }
        if self.chunks_before_thread == Some(0) {
            self.start_thread();
        }
        self.chunks_before_thread = self.chunks_before_thread.and_then(|left| left.checked_sub(1));
        let spent = std::mem::take(&mut self.piece.bytes);
        self.at = 0;
        let piece = match &mut self.from {
            ChunkSource::Inline(pieces) => {
                let room = if spent.capacity() > 0 {
                    spent
                } else {
                    SPARE.try_with(Cell::take).unwrap_or_default()
                };
                Some(pieces.next(room))
            }
            ChunkSource::Thread(thread) => {
                if spent.capacity() > 0 {
                    thread.recycle(spent);
                }
                thread.receive()
            }
        };
        match piece {
            Some(piece) => {
                self.at_eof = piece.bytes.is_empty() && piece.error.is_none();
                self.used.set(piece.packed);
                self.piece = piece;
            }
            None => self.at_eof = true,
        }
        Ok(())
    }
}

thread_local! {
    /// A chunk buffer kept for the next inline stream, so that reading many inputs allocates it
    /// only once.
    static SPARE: Cell<Vec<u8>> = const { Cell::new(Vec::new()) };
}

impl Drop for ReadAhead {
    fn drop(&mut self) {
        if let ChunkSource::Inline(_) = self.from {
            let room = std::mem::take(&mut self.piece.bytes);
            // This fails only if the thread is exiting, when no spare is needed.
            let _ = SPARE.try_with(|spare| spare.set(room));
        }
    }
}

impl Read for ReadAhead {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        while self.at == self.piece.bytes.len() && !self.at_eof {
            self.advance()?;
        }
        let mut rest = self.piece.bytes.get(self.at..).unwrap_or_default();
        let n = rest.read(into)?;
        self.at += n;
        Ok(n)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with_thread_after<const CHUNKS: usize>(
        stream: Stream,
        read: Meter,
        used: Meter,
    ) -> ReadAhead {
        ReadAhead::new(ChunkReader { stream, read }, Some(CHUNKS), used)
    }

    /// A stream that fails after a given number of bytes.
    struct FailingReader {
        left: usize,
    }

    impl Read for FailingReader {
        fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
            if self.left == 0 {
                return Err(io::Error::other("the disk is gone"));
            }
            let n = into.len().min(self.left).min(1000);
            into.get_mut(..n).unwrap().fill(b'x');
            self.left -= n;
            Ok(n)
        }
    }

    #[test]
    fn all_bytes_are_delivered_before_the_error() {
        for length in [0, 1, CHUNK_BYTES - 1, CHUNK_BYTES, CHUNK_BYTES + 1, 11 * CHUNK_BYTES + 7] {
            for unpack in [read_inline, with_thread_after::<0>, with_thread_after::<1>] {
                let mut read = Vec::new();
                let stream = Box::new(FailingReader { left: length });
                let error = unpack(stream, Meter::default(), Meter::default())
                    .read_to_end(&mut read)
                    .unwrap_err();
                assert_eq!((read.len(), error.to_string().as_str()), (length, "the disk is gone"));
            }
        }
    }

    #[test]
    fn bytes_keep_their_order_and_eof_is_final() {
        let bytes: Vec<u8> =
            (0..3 * CHUNK_BYTES + 5).map(|n| u8::try_from(n % 251).unwrap()).collect();
        let mut stream = with_thread_after::<1>(
            Box::new(io::Cursor::new(bytes.clone())),
            Meter::default(),
            Meter::default(),
        );
        let mut read = Vec::new();
        stream.read_to_end(&mut read).unwrap();
        assert_eq!(read, bytes);
        assert_eq!(stream.read(&mut [0; 8]).unwrap(), 0);
    }

    #[test]
    fn compressed_bytes_are_counted_when_consumed() {
        for unpack in [read_inline, with_thread_after::<0>, with_thread_after::<1>] {
            let (read, used) = (Meter::default(), Meter::default());
            let stream = read.wrap(io::Cursor::new(vec![b'x'; 9 * CHUNK_BYTES]));
            let mut stream = unpack(Box::new(stream), read.clone(), used.clone());
            stream.read_exact(&mut [0; 10]).unwrap();
            assert_eq!(used.bytes(), CHUNK_BYTES as u64);
            stream.read_exact(&mut vec![0; CHUNK_BYTES]).unwrap();
            assert_eq!(used.bytes(), 2 * CHUNK_BYTES as u64);
        }
    }

    #[test]
    fn dropping_the_reader_stops_the_thread() {
        struct Endless(Arc<Mutex<()>>);
        impl Read for Endless {
            fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
                let _alive = self.0.lock();
                into.fill(b'x');
                Ok(into.len())
            }
        }
        let alive = Arc::new(Mutex::new(()));
        let mut stream = with_thread_after::<0>(
            Box::new(Endless(Arc::clone(&alive))),
            Meter::default(),
            Meter::default(),
        );
        stream.read_exact(&mut [0; 10]).unwrap();
        drop(stream);
        // The thread owns the stream until it ends.
        while Arc::strong_count(&alive) > 1 {
            std::thread::yield_now();
        }
        assert_eq!(Arc::strong_count(&alive), 1);
    }
}
