//! Streams whose first bytes are looked at before they are read.

use std::io::{self, Cursor, Read};

/// Bytes that are looked at to tell text from other things. A tar header is 512 bytes.
const PEEK: usize = 1024;

/// Fewest NULs at the beginning that are a hole. A database of bbolt begins with eight.
pub(in crate::bundle) const HOLE: usize = 64;

/// A stream whose first bytes were looked at; what stopped the look is met again where it stood.
pub(in crate::bundle) type Peeked<R> = io::Chain<Cursor<Vec<u8>>, Interrupted<R>>;

/// A stream that first says what went wrong before.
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

/// The first bytes of a stream, and what stopped the look.
pub(in crate::bundle) struct Head {
    pub(in crate::bundle) bytes: Vec<u8>,
    error: Option<io::Error>,
}

impl Head {
    /// Takes them from a stream. One that breaks off after a few bytes still gives those.
    pub(in crate::bundle) fn of(from: &mut impl Read) -> Self {
        let mut bytes = Vec::with_capacity(PEEK);
        let error = from.take(PEEK as u64).read_to_end(&mut bytes).err();
        Self { bytes, error }
    }

    /// The same behind a run of NULs with which the stream begins, and whether there was one. logrotate's `copytruncate` leaves such a hole where the
    /// writer does not append: it goes on at its old place.
    pub(in crate::bundle) fn behind_hole(from: &mut impl Read) -> (Self, bool) {
        let hole = |head: &Self| head.bytes.iter().take_while(|byte| **byte == 0).count();
        let mut head = Self::of(from);
        if hole(&head) < HOLE {
            return (head, false);
        }
        while hole(&head) == PEEK && head.error.is_none() {
            head = Self::of(from);
        }
        let length = hole(&head);
        head.bytes.drain(..length);
        head.error = head.error.or_else(|| from.take(length as u64).read_to_end(&mut head.bytes).err());
        (head, true)
    }

    /// The whole stream, of which they were taken.
    pub(in crate::bundle) fn before<R: Read>(self, rest: R) -> Peeked<R> {
        Cursor::new(self.bytes).chain(Interrupted { error: self.error, rest })
    }
}

/// Looks at the first bytes without taking them away.
pub(in crate::bundle) fn peek<R: Read>(mut from: R) -> (Vec<u8>, Peeked<R>) {
    let head = Head::of(&mut from);
    (head.bytes.clone(), head.before(from))
}
