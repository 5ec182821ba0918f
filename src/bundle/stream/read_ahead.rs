//! Decompresses a stream in chunks. If a CPU is available, a separate thread does this while the consumer reads.

use std::{
    cell::Cell,
    io::{self, Read},
    sync::{Arc, Mutex},
    thread::Builder,
};

use super::{
    metered::Meter,
    relay::{Emptier, Filler, relay},
};

/// The size of a chunk, in bytes.
const BLOCK: usize = 256 * 1024;
/// Maximum number of chunks in flight. With 4, both threads sleep three times as often; 16 is no faster.
const BLOCKS: usize = 8;

/// A stream that can be handed to another thread.
type Stream = Box<dyn Read + Send>;

/// One chunk of decompressed bytes.
struct Piece {
    bytes: Vec<u8>,
    /// The number of compressed bytes consumed when the chunk was complete.
    packed: u64,
    /// The error that occurred after these bytes, if any.
    error: Option<io::Error>,
}

/// Splits a stream into chunks, which are the same regardless of the thread that reads them.
struct Pieces {
    stream: Stream,
    read: Meter,
}

impl Pieces {
    fn next(&mut self, mut bytes: Vec<u8>) -> Piece {
        // A recycled buffer is already full size; its old bytes are overwritten.
        bytes.resize(BLOCK, 0);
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
        Piece { bytes, packed: self.read.bytes(), error }
    }
}

enum From {
    Thread(Emptier<Piece, Vec<u8>>),
    Here(Pieces),
}

/// A reader that yields the same bytes as the underlying stream, with any error at the same position.
pub(in crate::bundle) struct Ahead {
    from: From,
    piece: Piece,
    at: usize,
    is_over: bool,
    used: Meter,
}

/// Reads the stream on demand on the calling thread, for callers that already run one thread per CPU.
pub(in crate::bundle) fn here(stream: Stream, read: Meter, used: Meter) -> Ahead {
    Ahead::of(From::Here(Pieces { stream, read }), used)
}

/// Reads the stream ahead on a new thread, if one can be spawned. `read` counts the compressed bytes read. `used` is set to the compressed bytes behind the output consumed so far, which does not depend on how far ahead the thread is.
pub(in crate::bundle) fn ahead(stream: Stream, read: Meter, used: Meter) -> Ahead {
    // The thread takes the reader out of this slot, so it is still available if spawning fails.
    let held = Arc::new(Mutex::new(Some(Pieces { stream, read })));
    let (filler, emptier) = relay(BLOCKS);
    let to_thread = Arc::clone(&held);
    let take = |held: &Mutex<Option<Pieces>>| held.lock().ok().and_then(|mut held| held.take());
    let started = Builder::new().name("unpack".into()).spawn(move || {
        if let Some(pieces) = take(&to_thread) {
            hand_on(pieces, &filler);
        }
    });
    let from = if started.is_err()
        && let Some(pieces) = take(&held)
    {
        From::Here(pieces)
    } else {
        From::Thread(emptier)
    };
    Ahead::of(from, used)
}

/// Sends chunks until the stream ends or the consumer is dropped.
fn hand_on(mut pieces: Pieces, to: &Filler<Piece, Vec<u8>>) {
    while let Some(room) = to.empty() {
        let piece = pieces.next(room);
        let is_last = piece.bytes.is_empty() || piece.error.is_some();
        to.hand_on(piece);
        if is_last {
            return;
        }
    }
}

impl Ahead {
    fn of(from: From, used: Meter) -> Self {
        Self { from, piece: Piece { bytes: Vec::new(), packed: 0, error: None }, at: 0, is_over: false, used }
    }

    /// Advances to the next chunk, or returns the error that followed the current one.
    fn turn(&mut self) -> io::Result<()> {
        if let Some(error) = self.piece.error.take() {
            self.is_over = true;
            return Err(error);
        }
        let spent = std::mem::take(&mut self.piece.bytes);
        self.at = 0;
        let piece = match &mut self.from {
            From::Here(pieces) => {
                let room = if spent.capacity() > 0 { spent } else { SPARE.try_with(Cell::take).unwrap_or_default() };
                Some(pieces.next(room))
            }
            From::Thread(thread) => {
                if spent.capacity() > 0 {
                    thread.hand_back(spent);
                }
                thread.full()
            }
        };
        match piece {
            Some(piece) => {
                self.is_over = piece.bytes.is_empty() && piece.error.is_none();
                self.used.set(piece.packed);
                self.piece = piece;
            }
            None => self.is_over = true,
        }
        Ok(())
    }
}

thread_local! {
    /// A chunk buffer kept for the next inline stream, so that reading many inputs allocates it only once.
    static SPARE: Cell<Vec<u8>> = const { Cell::new(Vec::new()) };
}

impl Drop for Ahead {
    fn drop(&mut self) {
        if let From::Here(_) = self.from {
            let room = std::mem::take(&mut self.piece.bytes);
            // This fails only if the thread is exiting, when no spare is needed.
            let _ = SPARE.try_with(|spare| spare.set(room));
        }
    }
}

impl Read for Ahead {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        while self.at == self.piece.bytes.len() && !self.is_over {
            self.turn()?;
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

    /// A stream that fails after a given number of bytes.
    struct Breaks {
        left: usize,
    }

    impl Read for Breaks {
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
    fn all_bytes_come_and_the_error_behind_them() {
        for length in [0, 1, BLOCK - 1, BLOCK, BLOCK + 1, 11 * BLOCK + 7] {
            for unpack in [ahead, here] {
                let mut read = Vec::new();
                let stream = Box::new(Breaks { left: length });
                let error = unpack(stream, Meter::default(), Meter::default()).read_to_end(&mut read).unwrap_err();
                assert_eq!((read.len(), error.to_string().as_str()), (length, "the disk is gone"));
            }
        }
    }

    #[test]
    fn the_bytes_keep_their_order_and_the_end_is_an_end() {
        let bytes: Vec<u8> = (0..3 * BLOCK + 5).map(|n| u8::try_from(n % 251).unwrap()).collect();
        let mut stream = ahead(Box::new(io::Cursor::new(bytes.clone())), Meter::default(), Meter::default());
        let mut read = Vec::new();
        stream.read_to_end(&mut read).unwrap();
        assert_eq!(read, bytes);
        assert_eq!(stream.read(&mut [0; 8]).unwrap(), 0);
    }

    #[test]
    fn what_was_read_of_the_packed_bytes_counts_when_it_is_used() {
        for unpack in [ahead, here] {
            let (read, used) = (Meter::default(), Meter::default());
            let stream = read.over(io::Cursor::new(vec![b'x'; 9 * BLOCK]));
            let mut stream = unpack(Box::new(stream), read.clone(), used.clone());
            stream.read_exact(&mut [0; 10]).unwrap();
            assert_eq!(used.bytes(), BLOCK as u64);
            stream.read_exact(&mut vec![0; BLOCK]).unwrap();
            assert_eq!(used.bytes(), 2 * BLOCK as u64);
        }
    }

    #[test]
    fn who_gives_up_early_keeps_nobody_waiting() {
        struct Endless(Arc<Mutex<()>>);
        impl Read for Endless {
            fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
                let _alive = self.0.lock();
                into.fill(b'x');
                Ok(into.len())
            }
        }
        let alive = Arc::new(Mutex::new(()));
        let mut stream = ahead(Box::new(Endless(Arc::clone(&alive))), Meter::default(), Meter::default());
        stream.read_exact(&mut [0; 10]).unwrap();
        drop(stream);
        // The thread owns the stream until it ends.
        while Arc::strong_count(&alive) > 1 {
            std::thread::yield_now();
        }
        assert_eq!(Arc::strong_count(&alive), 1);
    }
}
