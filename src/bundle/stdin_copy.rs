//! Keeps standard input, so that it can be read more than once.

use std::{
    io::{self, Read},
    sync::{Arc, Mutex, PoisonError},
};

use super::{
    Spool,
    scratch::{NoRoom, Scratch},
};

/// The bytes that are kept in memory. Any paste fits, so it needs no disk.
const MEMORY_BYTES: usize = 8 << 20;

/// A copy of standard input. Clones share it. The default keeps nothing.
#[derive(Clone, Debug, Default)]
pub struct StdinCopy(Option<Arc<Mutex<Copied>>>);

#[derive(Debug)]
struct Copied {
    scratch: Scratch,
    length: u64,
    is_complete: bool,
    failure: Option<NoRoom>,
}

impl StdinCopy {
    /// Creates an empty copy, with a spool file of its own.
    pub fn new(spool: Spool) -> Self {
        let scratch = Scratch::new(spool, MEMORY_BYTES);
        let copied = Copied { scratch, length: 0, is_complete: false, failure: None };
        Self(Some(Arc::new(Mutex::new(copied))))
    }

    /// Returns the reason if the copy lacks bytes that were read.
    pub(crate) fn failure(&self) -> Option<NoRoom> {
        let Some(copied) = &self.0 else { return Some(NoRoom::Missing) };
        copied.lock().unwrap_or_else(PoisonError::into_inner).failure
    }

    /// Returns a reader of the copied bytes, which goes on with `stdin`.
    pub(super) fn reader<R>(&self, stdin: R) -> Replay<R> {
        Replay { copy: self.clone(), stdin, at: 0 }
    }
}

/// One reading of standard input.
pub(super) struct Replay<R> {
    copy: StdinCopy,
    stdin: R,
    at: u64,
}

impl<R: Read> Read for Replay<R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        let Some(copied) = &self.copy.0 else { return self.stdin.read(into) };
        let mut copied = copied.lock().unwrap_or_else(PoisonError::into_inner);
        let left = usize::try_from(copied.length.saturating_sub(self.at)).unwrap_or(usize::MAX);
        if left > 0 || copied.is_complete || into.is_empty() {
            let (part, _) = into.split_at_mut(left.min(into.len()));
            copied.scratch.read_at(part, self.at)?;
            self.at += part.len() as u64;
            return Ok(part.len());
        }
        let count = self.stdin.read(into)?;
        self.at += count as u64;
        (copied.length, copied.is_complete) = (self.at, count == 0);
        // The first reading needs no copy, so it goes on after a failure.
        if copied.failure.is_none() {
            copied.failure = copied.scratch.append(into.get(..count).unwrap_or_default()).err();
        }
        Ok(count)
    }
}
