//! Implements `Seek` for a stream, for readers that only seek forward or a short way back.

use std::io::{self, Read, Seek, SeekFrom};

/// The maximum distance of a backward seek, in bytes. Covers the read-ahead of the decompressors.
const REWIND_BYTES: usize = 64 << 10;
/// The number of bytes read at a time.
const CHUNK_BYTES: usize = 16 << 10;

/// A stream with a buffer of its most recent bytes.
pub(in crate::bundle) struct Forward<R> {
    from: R,
    recent: Vec<u8>,
    /// The stream offset at which `recent` begins.
    begin: u64,
    at: u64,
}

impl<R: Read> Forward<R> {
    /// Wraps a stream that is positioned at its start.
    pub(in crate::bundle) fn new(from: R) -> Self {
        Self { from, recent: Vec::new(), begin: 0, at: 0 }
    }

    fn end(&self) -> u64 {
        self.begin + self.recent.len() as u64
    }

    /// Reads more of the stream into the buffer. Returns false at EOF.
    fn fill(&mut self, max_bytes: usize) -> io::Result<bool> {
        if self.recent.len() > 2 * REWIND_BYTES {
            let spent = self.recent.len() - REWIND_BYTES;
            self.recent.drain(..spent);
            self.begin += spent as u64;
        }
        let mut block = [0; CHUNK_BYTES];
        let block = block.get_mut(..max_bytes.min(CHUNK_BYTES)).unwrap_or_default();
        let n = self.from.read(block)?;
        self.recent.extend_from_slice(block.get(..n).unwrap_or_default());
        Ok(n > 0)
    }
}

impl<R: Read> Read for Forward<R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        while self.at >= self.end() {
            if into.is_empty() || !self.fill(CHUNK_BYTES)? {
                return Ok(0);
            }
        }
        let known = self.at.checked_sub(self.begin).and_then(|at| usize::try_from(at).ok());
        let mut known = known.and_then(|at| self.recent.get(at..)).unwrap_or_default();
        let n = known.read(into)?;
        self.at += n as u64;
        Ok(n)
    }
}

impl<R: Read> Seek for Forward<R> {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        match to {
            SeekFrom::Start(at) if at >= self.begin => self.at = at,
            _ => return Err(io::Error::other("a stream cannot be read again from there")),
        }
        Ok(self.at)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_goes_forward_far_and_back_a_little() {
        let bytes: Vec<u8> = (0..1_000_000_u32).map(|n| u8::try_from(n % 251).unwrap()).collect();
        let mut stream = Forward::new(bytes.as_slice());
        let mut read = |at: u64, length: usize| {
            let mut out = vec![0; length];
            stream.seek(SeekFrom::Start(at)).map(|_| ())?;
            stream.read_exact(&mut out).map(|()| out)
        };
        for at in [0_u64, 10, 3, 400_000, 399_000, 340_000, 999_990] {
            let from = usize::try_from(at).unwrap();
            assert_eq!(read(at, 10).unwrap(), bytes[from..from + 10], "{at}");
        }
        assert_eq!(read(1_000_000, 1).unwrap_err().kind(), io::ErrorKind::UnexpectedEof);
        assert_eq!(read(2_000_000, 1).unwrap_err().kind(), io::ErrorKind::UnexpectedEof);
        assert!(read(3, 1).unwrap_err().to_string().contains("cannot be read again"));
        assert_eq!(read(999_999, 1).unwrap(), bytes[999_999..]);
    }
}
