//! Holds bytes that are written once and read again: the first in memory, the rest in a spool file.

use std::{
    io,
    sync::{Mutex, PoisonError},
};

use super::Spool;

/// The reason why bytes could not be kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoRoom {
    /// There is no spool file.
    #[error("no temporary file can be created")]
    Missing,
    /// The disk, or the limit on the length of files, has no more room.
    #[error("the temporary file has no more room")]
    Full,
}

/// A growing sequence of bytes. Several threads may add to it.
#[derive(Debug)]
pub(crate) struct Scratch {
    spool: Spool,
    max_memory_bytes: usize,
    stored: Mutex<Stored>,
}

#[derive(Debug, Default)]
struct Stored {
    memory: Vec<u8>,
    spooled_bytes: u64,
    /// The length that the file may reach. It is measured before the first write.
    room: Option<u64>,
}

impl Scratch {
    /// Creates an empty sequence. Nothing else may use the spool file while it exists.
    pub(crate) fn new(spool: Spool, max_memory_bytes: usize) -> Self {
        Self { spool, max_memory_bytes, stored: Mutex::default() }
    }

    /// Adds bytes, and returns their offset.
    pub(crate) fn append(&self, bytes: &[u8]) -> Result<u64, NoRoom> {
        let mut stored = self.stored.lock().unwrap_or_else(PoisonError::into_inner);
        let offset = stored.memory.len() as u64 + stored.spooled_bytes;
        if stored.spooled_bytes == 0 && stored.memory.len() + bytes.len() <= self.max_memory_bytes {
            stored.memory.extend_from_slice(bytes);
            return Ok(offset);
        }
        stored.room = stored.room.or_else(|| self.spool.clear());
        let end = stored.spooled_bytes + bytes.len() as u64;
        if end > stored.room.ok_or(NoRoom::Missing)? {
            return Err(NoRoom::Full);
        }
        self.spool.write_at(bytes, stored.spooled_bytes).map_err(|_| NoRoom::Full)?;
        stored.spooled_bytes = end;
        Ok(offset)
    }

    /// Fills `into` with the bytes from `offset` on.
    pub(crate) fn read_at(&self, into: &mut [u8], offset: u64) -> io::Result<()> {
        let stored = self.stored.lock().unwrap_or_else(PoisonError::into_inner);
        let start = usize::try_from(offset).unwrap_or(usize::MAX);
        let copied = io::Read::read(&mut stored.memory.get(start..).unwrap_or_default(), into)?;
        match into.get_mut(copied..).unwrap_or_default() {
            [] => Ok(()),
            rest => self.spool.read_at(rest, offset.saturating_sub(stored.memory.len() as u64)),
        }
    }
}
