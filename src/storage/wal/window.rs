//! A buffer over a stream that shows the next bytes without consuming them.

use std::io::{ErrorKind, Read};

use crate::storage::figures::Unread;

/// The size of the buffer, unless a record is larger.
const BUFFER_BYTES: usize = 256 << 10;

/// Zeros to compare with. A comparison of slices is fast in a debug build too, unlike a loop.
static ZEROS: [u8; 4096] = [0; 4096];

/// Whether at most 4096 bytes are all zeros.
pub(super) fn is_zeros(bytes: &[u8]) -> bool {
    ZEROS.get(..bytes.len()) == Some(bytes)
}

/// The next bytes of a stream.
pub(super) struct Window<'r> {
    from: &'r mut dyn Read,
    is_cancelled: &'r dyn Fn() -> bool,
    buffer: Vec<u8>,
    start: usize,
    end: usize,
    has_ended: bool,
    /// The offset in the stream of the next byte.
    pub offset: u64,
    /// The reason why the stream was left before its end.
    pub unread: Option<Unread>,
}

impl<'r> Window<'r> {
    pub(super) fn new(from: &'r mut dyn Read, is_cancelled: &'r dyn Fn() -> bool) -> Self {
        let buffer = vec![0; BUFFER_BYTES];
        let (start, end, offset) = (0, 0, 0);
        Self { from, is_cancelled, buffer, start, end, has_ended: false, offset, unread: None }
    }

    /// Returns the next `length` bytes, or fewer at the end of the stream.
    pub(super) fn peek(&mut self, length: usize) -> &[u8] {
        if self.end - self.start < length && !self.has_ended {
            self.fill(length);
        }
        self.buffer.get(self.start..self.end.min(self.start + length)).unwrap_or_default()
    }

    /// Consumes bytes that [`Self::peek`] has shown.
    pub(super) fn advance(&mut self, length: usize) {
        let length = length.min(self.end - self.start);
        self.start += length;
        self.offset += length as u64;
    }

    /// Consumes zeros in whole words of eight bytes.
    pub(super) fn skip_zeros(&mut self) {
        for step in [ZEROS.len(), 8] {
            while Some(self.peek(step)).is_some_and(|next| next.len() == step && is_zeros(next)) {
                self.advance(step);
            }
        }
    }

    /// Ends the stream early.
    pub(super) fn give_up(&mut self, reason: Unread) {
        (self.start, self.has_ended, self.unread) = (self.end, true, Some(reason));
    }

    fn fill(&mut self, length: usize) {
        self.buffer.copy_within(self.start..self.end, 0);
        (self.start, self.end) = (0, self.end - self.start);
        if self.buffer.len() < length {
            self.buffer.resize(length, 0);
        }
        while self.end < length && !self.has_ended {
            if (self.is_cancelled)() {
                return self.give_up(Unread::Deadline);
            }
            match self.from.read(self.buffer.get_mut(self.end..).unwrap_or_default()) {
                Ok(0) => self.has_ended = true,
                Ok(count) => self.end += count,
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(_) => self.give_up(Unread::ReadError),
            }
        }
    }
}
