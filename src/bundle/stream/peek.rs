//! Peeks at the first bytes of a stream without consuming them.

use std::io::{self, Cursor, Read};

/// The number of bytes inspected to detect the file type. A tar header is 512 bytes.
const PEEK_BYTES: usize = 1024;

/// Minimum number of leading NULs that count as a hole. A bbolt database begins with eight.
pub(in crate::bundle) const MIN_HOLE_BYTES: usize = 64;

/// A stream that replays its peeked bytes, followed by any error that occurred while peeking.
pub(in crate::bundle) type Peeked<R> = io::Chain<Cursor<Vec<u8>>, Interrupted<R>>;

/// A stream that returns a saved error before it continues.
pub(in crate::bundle) struct Interrupted<R> {
    error: Option<io::Error>,
    rest: R,
}

impl<R: Read> Read for Interrupted<R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        match self.error.take() {
            Some(error) => Err(error),
            None => self.rest.read(into),
        }
    }
}

/// The first bytes of a stream, and any error that occurred while reading them.
#[derive(Default)]
pub(in crate::bundle) struct Head {
    pub(in crate::bundle) bytes: Vec<u8>,
    error: Option<io::Error>,
}

impl Head {
    /// Reads the first bytes. If the stream fails early, the bytes before the error are kept.
    pub(in crate::bundle) fn read_from(from: &mut impl Read) -> Self {
        let mut bytes = Vec::with_capacity(PEEK_BYTES);
        let error = from.take(PEEK_BYTES as u64).read_to_end(&mut bytes).err();
        Self { bytes, error }
    }

    /// Returns the bytes by which the file type is detected, however many more were read.
    pub(in crate::bundle) fn first(&self) -> &[u8] {
        self.bytes.get(..PEEK_BYTES).unwrap_or(&self.bytes)
    }

    /// Returns the error of a stream that was refused for its need of memory before its first byte.
    pub(in crate::bundle) fn refusal(&self) -> Option<&io::Error> {
        let error = self.error.as_ref().filter(|_| self.bytes.is_empty());
        error.filter(|error| error.kind() == io::ErrorKind::OutOfMemory)
    }

    /// Reads on until there are `length` bytes, or the stream ends or fails.
    pub(in crate::bundle) fn extend_to(&mut self, length: usize, from: &mut impl Read) {
        if self.error.is_none() {
            let missing = length.saturating_sub(self.bytes.len());
            self.error = from.take(missing as u64).read_to_end(&mut self.bytes).err();
        }
    }

    /// Moves on to the bytes after a leading hole of NULs, and returns whether there was a hole.
    /// logrotate's `copytruncate` leaves one if the writer is not in append mode and continues at
    /// its old offset.
    pub(in crate::bundle) fn skip_hole(&mut self, from: &mut impl Read) -> bool {
        let hole = |head: &Self| head.bytes.iter().take_while(|byte| **byte == 0).count();
        if hole(self) < MIN_HOLE_BYTES {
            return false;
        }
        while hole(self) >= self.bytes.len().max(PEEK_BYTES) && self.error.is_none() {
            *self = Self::read_from(from);
        }
        let length = hole(self);
        self.bytes.drain(..length);
        self.extend_to(PEEK_BYTES, from);
        true
    }

    /// Reassembles the stream from these bytes and the rest.
    pub(in crate::bundle) fn chain<R: Read>(self, rest: R) -> Peeked<R> {
        Cursor::new(self.bytes).chain(Interrupted { error: self.error, rest })
    }
}

/// Returns the first bytes, and a stream that still yields them.
pub(in crate::bundle) fn peek<R: Read>(mut from: R) -> (Vec<u8>, Peeked<R>) {
    let head = Head::read_from(&mut from);
    (head.bytes.clone(), head.chain(from))
}
