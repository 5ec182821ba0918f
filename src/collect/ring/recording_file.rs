//! The recording to which a ring appends.
//!
//! Space is allocated ahead of its end while the disk has some. Rows then still reach the disk when
//! it is full, which is when they matter most, and take nothing from etcd.

use std::{
    fs::File,
    io::{self, BufRead, BufReader, Read},
    os::unix::fs::{FileExt, MetadataExt},
};

use rustix::fs::{FallocateFlags, OFlags, fallocate};

use super::{
    folder::{Folder, Kind, Name},
    retention::Sizes,
};

/// A recording is finished after this time.
const RECORDING_MS: u64 = 3_600_000;

/// The header and the names of the columns take about 1 kB.
const MAX_BEGINNING_BYTES: u64 = 16 << 10;

/// Names that are tried if foreign files have taken the first.
const NAME_ATTEMPTS: i64 = 8;

/// An open recording.
#[derive(Debug)]
pub(super) struct RecordingFile {
    pub name: Name,
    file: File,
    sizes: Sizes,
    /// The time of the beginning. The name has a later one if the clock was set back.
    began_ms: i64,
    length: u64,
    /// The length up to which space is allocated.
    allocated: u64,
}

impl RecordingFile {
    /// Creates a recording whose name sorts after all others, and writes its beginning.
    pub(super) fn create(
        folder: &Folder,
        sizes: Sizes,
        beginning: &str,
        now_ms: i64,
    ) -> io::Result<Self> {
        folder.check_room(beginning.len() as u64)?;
        let next = newest(folder).map_or(0, |name| name.at_secs + 1).max(now_ms / 1000);
        let mut attempts = (next..next + NAME_ATTEMPTS).map(|at_secs| {
            let name = Name { at_secs, kind: Kind::Plain };
            folder.create_file(name).map(|file| (name, file))
        });
        let is_taken = |why: &io::Error| why.kind() == io::ErrorKind::AlreadyExists;
        let (name, file) = attempts
            .find(|attempt| !attempt.as_ref().is_err_and(is_taken))
            .ok_or(io::ErrorKind::AlreadyExists)??;
        let mut created = Self { name, file, sizes, began_ms: now_ms, length: 0, allocated: 0 };
        created.append(folder, beginning).inspect_err(|_| {
            folder.remove(name);
        })?;
        Ok(created)
    }

    /// Continues the newest recording, whose last line may be torn, if it has the columns of
    /// `beginning`. Also returns whether it has the same header.
    pub(super) fn resume(folder: &Folder, sizes: Sizes, beginning: &str) -> Option<(Self, bool)> {
        let name = newest(folder).filter(|name| name.kind == Kind::Plain)?;
        let file = folder.open_file(&name.text(), OFlags::RDWR).ok()?;
        let mut lines = BufReader::new((&file).take(MAX_BEGINNING_BYTES)).lines();
        let (header, columns) = beginning.trim_end().split_once('\n')?;
        let has_same_header = lines.next()?.ok()? == header;
        lines.next()?.ok().filter(|line| line == columns)?;
        let stat = file.metadata().ok()?;
        let (length, allocated) = (stat.len(), stat.blocks().saturating_mul(512));
        let mut last = [0];
        file.read_exact_at(&mut last, length.checked_sub(1)?).ok()?;
        let began_ms = name.at_secs.saturating_mul(1000);
        let mut resumed = Self { name, file, sizes, began_ms, length, allocated };
        if last != *b"\n" {
            resumed.append(folder, "\n").ok()?;
        }
        Some((resumed, has_same_header))
    }

    /// Whether a row of this time belongs in a new file.
    pub(super) fn is_finished_at(&self, at_ms: i64) -> bool {
        at_ms.abs_diff(self.began_ms) >= RECORDING_MS || self.length >= self.sizes.recording_bytes()
    }

    /// Whether somebody has deleted the file.
    pub(super) fn is_gone(&self) -> bool {
        self.file.metadata().is_ok_and(|stat| stat.nlink() == 0)
    }

    /// Appends the whole text or nothing.
    pub(super) fn append(&mut self, folder: &Folder, text: &str) -> io::Result<()> {
        let end = self.length + text.len() as u64;
        let ahead = self.sizes.ahead_bytes();
        if self.allocated < end + ahead / 2 {
            let wanted = end + ahead - self.length;
            let allocate = || fallocate(&self.file, FallocateFlags::KEEP_SIZE, self.length, wanted);
            if folder.check_room(wanted).is_ok() && allocate().is_ok() {
                self.allocated = end + ahead;
            }
        }
        if end > self.allocated {
            folder.check_room(text.len() as u64)?;
        }
        self.file.write_all_at(text.as_bytes(), self.length).inspect_err(|_| self.release())?;
        self.length = end;
        Ok(())
    }

    /// Frees the space after the last whole row.
    pub(super) fn release(&mut self) {
        let _ = self.file.set_len(self.length);
        self.allocated = self.length;
    }
}

fn newest(folder: &Folder) -> Option<Name> {
    folder.list().iter().map(|file| file.name).rfind(|name| !name.is_capture())
}
