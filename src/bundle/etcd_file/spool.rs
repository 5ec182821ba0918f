//! Holds a database that arrives as a stream, because its tree cannot be walked in the order of its
//! bytes. A small one stays in memory; a larger one goes into the spool file.

use std::{
    fs::{self, File},
    io::{self, Read},
    os::unix::fs::{FileExt, OpenOptionsExt},
    path::{Path, PathBuf},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use rustix::{
    fs::{OFlags, fstatvfs},
    process::{Resource, getrlimit},
};

use super::stream::{BLOCK_BYTES, is_zeros};
use crate::{bundle::limits::Limits, storage::ReadAt};

/// The least and the most free space that is left to other programs, in bytes. Between these it is
/// half. etcd may share the disk, and needs 64 MB for each new WAL file.
const SPARED_BYTES: (u64, u64) = (128 << 20, 1 << 30);

/// A file without a name that holds one thing at a time, such as an unpacked database. Clones share
/// it. The default has no file, so only small databases can be unpacked.
#[derive(Clone, Debug, Default)]
pub struct Spool(Option<Arc<Mutex<File>>>);

impl Spool {
    /// Creates the file in the first of these folders that allows it. If none does, there is no
    /// file, which matters only when a large database has to be unpacked.
    pub fn open(folders: impl IntoIterator<Item = PathBuf>) -> Self {
        let file = folders.into_iter().find_map(|folder| create_nameless(&folder).ok());
        Self(file.map(|file| Arc::new(Mutex::new(file))))
    }

    /// Empties the file, and returns the length that it may reach.
    pub(in crate::bundle) fn clear(&self) -> Option<u64> {
        self.lock().map(|spool| spool.room.min(spool.max_length))
    }

    pub(in crate::bundle) fn write_at(&self, bytes: &[u8], offset: u64) -> io::Result<()> {
        self.file()?.write_all_at(bytes, offset)
    }

    pub(in crate::bundle) fn read_at(&self, into: &mut [u8], offset: u64) -> io::Result<()> {
        FileExt::read_exact_at(&*self.file()?, into, offset)
    }

    fn file(&self) -> io::Result<MutexGuard<'_, File>> {
        let file = self.0.as_ref().ok_or(io::ErrorKind::NotFound)?;
        Ok(file.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Waits until no other thread uses the file.
    fn lock(&self) -> Option<LockedSpool<'_>> {
        let file = self.file().ok()?;
        // Holes must read as zeros, even if emptying the file failed after its last use.
        file.set_len(0).ok()?;
        let disk = fstatvfs(&*file).ok()?;
        let free = disk.f_bavail.saturating_mul(disk.f_frsize);
        let room = free.saturating_sub((free / 2).clamp(SPARED_BYTES.0, SPARED_BYTES.1));
        let max_length = getrlimit(Resource::Fsize).current.unwrap_or(u64::MAX);
        Some(LockedSpool { file, room, max_length })
    }
}

#[expect(clippy::disallowed_methods, reason = "it removes only the name that it has just created")]
fn create_nameless(folder: &Path) -> io::Result<File> {
    let mut options = File::options();
    options.read(true).write(true).mode(0o600);
    // With O_EXCL, the file can never be given a name.
    let flags = (OFlags::TMPFILE | OFlags::EXCL).bits().cast_signed();
    options.clone().custom_flags(flags).open(folder).or_else(|_| {
        // NFS and older overlay file systems lack O_TMPFILE.
        let path = folder.join(format!(".etcd-triage-spool-{}", std::process::id()));
        let file = options.create_new(true).open(&path)?;
        fs::remove_file(&path)?;
        Ok(file)
    })
}

/// The spool file while one thread uses it. It is emptied afterwards.
struct LockedSpool<'s> {
    file: MutexGuard<'s, File>,
    /// The number of bytes that may still be written.
    room: u64,
    /// The process's limit on the length of files. A write beyond it would end the process.
    max_length: u64,
}

impl LockedSpool<'_> {
    fn write(&mut self, bytes: &[u8], offset: u64) -> Option<()> {
        let length = bytes.len() as u64;
        self.room = self.room.checked_sub(length)?;
        if offset + length > self.max_length {
            return None;
        }
        self.file.write_all_at(bytes, offset).ok()
    }
}

impl Drop for LockedSpool<'_> {
    fn drop(&mut self) {
        // The system frees the space at the latest when the process ends.
        let _ = self.file.set_len(0);
    }
}

/// A whole database. Blocks of zeros are not stored: they are holes, or lie behind the stored bytes.
pub(super) struct Unpacked<'s> {
    memory: Vec<u8>,
    spool: Option<LockedSpool<'s>>,
    /// The offset behind the last block that is stored.
    stored: u64,
    size: u64,
}

impl<'s> Unpacked<'s> {
    /// Reads a stream to its end. Returns `None` if there is no room for it.
    pub(super) fn from_stream(from: &mut impl Read, limits: &'s Limits) -> Option<Self> {
        let mut unpacked = Self { memory: Vec::new(), spool: None, stored: 0, size: 0 };
        let mut block = Vec::with_capacity(BLOCK_BYTES);
        while from.by_ref().take(BLOCK_BYTES as u64).read_to_end(&mut block).ok()? > 0 {
            if !is_zeros(&block) {
                unpacked.store(&block, limits)?;
            }
            unpacked.size += block.len() as u64;
            block.clear();
        }
        Some(unpacked)
    }

    fn store(&mut self, block: &[u8], limits: &'s Limits) -> Option<()> {
        self.stored = self.size + block.len() as u64;
        if self.spool.is_none() && self.stored > limits.database_bytes {
            let mut spool = limits.spool.lock()?;
            spool.write(&std::mem::take(&mut self.memory), 0)?;
            self.spool = Some(spool);
        }
        if let Some(spool) = &mut self.spool {
            return spool.write(block, self.size);
        }
        self.memory.resize(usize::try_from(self.size).ok()?, 0);
        self.memory.extend_from_slice(block);
        Some(())
    }
}

impl ReadAt for Unpacked<'_> {
    fn size(&self) -> u64 {
        self.size
    }

    fn read_exact_at(&self, buffer: &mut [u8], offset: u64) -> io::Result<()> {
        if offset.saturating_add(buffer.len() as u64) > self.size {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        let stored = usize::try_from(self.stored.saturating_sub(offset)).unwrap_or(usize::MAX);
        let (stored, zeros) = buffer.split_at_mut(stored.min(buffer.len()));
        zeros.fill(0);
        match &self.spool {
            _ if stored.is_empty() => Ok(()),
            Some(spool) => FileExt::read_exact_at(&*spool.file, stored, offset),
            None => ReadAt::read_exact_at(&self.memory.as_slice(), stored, offset),
        }
    }
}
