//! Reads the database, the WAL and the raft snapshots of a member that is not running.
//!
//! Files are opened read-only and no lock is taken, because a lock would stall the member's start.

#![expect(clippy::disallowed_methods, reason = "a member's own files are listed and opened here")]

use std::{
    fs::{self, File},
    io::{self, Read},
    os::unix::fs::{MetadataExt, OpenOptionsExt},
    path::{Path, PathBuf},
    thread,
    time::Duration,
};

use rustix::{
    fs::OFlags,
    process::{Flock, FlockType, fcntl_getlk},
};
use sha2::{Digest, Sha256};

use super::{ListedFile, NoFigures, POLL_INTERVAL, RUNNING_REASON, Reading, Worker, state_of};
use crate::{
    bundle::RowState,
    collect::{plan::file_name, row::clock, site::is_alive},
    sort::StableSort,
    storage::{
        self, FileSlice,
        figures::{FileKind, Unread},
    },
    text::without_errno,
};

/// How long to wait for a crash-looping member to exit again. A start fails within a second or two.
pub(super) const RESTART_WAIT: Duration = Duration::from_secs(3);

/// The number of WAL files that are read, the newest first. etcd keeps 5 (`--max-wals`), and more
/// only while it takes no raft snapshot.
const MAX_WAL_FILES: usize = 200;

/// The bytes at the start of a database that hold both meta pages, with pages of up to 64 KiB.
const META_BYTES: u64 = 65 * 1024;

const NO_FILES_REASON: &str = "the data directory holds none of etcd's files";

/// The places of a member's files.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MemberFolders {
    /// The data directory.
    pub data: String,
    /// The folder of the WAL, if it lies elsewhere.
    pub wal: Option<String>,
    /// The processes that used these folders when the collection began.
    pub pids: Vec<u32>,
}

/// Reads a member's files, a second time if they changed meanwhile.
pub(super) fn read(
    folders: &MemberFolders,
    is_answering: bool,
    worker: &Worker,
) -> Result<Vec<Reading>, NoFigures> {
    let running = || (RowState::Skipped, RUNNING_REASON.to_owned());
    // The lock does not show on kernels without open file description locks, or if the WAL is gone.
    if folders.pids.iter().any(|pid| is_alive(*pid)) {
        return Err(running());
    }
    let files = list(folders)?;
    if files.is_empty() {
        return Err((RowState::Skipped, NO_FILES_REASON.to_owned()));
    }
    if is_answering && is_locked(&files) || stays_locked(&files, worker) {
        return Err(running());
    }
    worker.announce(&files);
    let first = read_and_check(folders, &files, worker);
    let count = |readings: &[Reading], is_counted: fn(Option<Unread>) -> bool| {
        readings.iter().filter(|reading| is_counted(reading.why_unread())).count()
    };
    if count(&first, |why| why == Some(Unread::Changed)) == 0 || worker.is_cancelled() {
        return Ok(first);
    }
    let Some(files) = list(folders).ok().filter(|files| !files.is_empty() && !is_locked(files))
    else {
        return Ok(first);
    };
    let second = read_and_check(folders, &files, worker);
    let is_better = count(&second, |why| why.is_some()) < count(&first, |why| why.is_some());
    Ok(if is_better { second } else { first })
}

/// Reads the files, and discards the figures of those that changed meanwhile. A crash-looping
/// member holds no lock between its starts.
fn read_and_check(folders: &MemberFolders, files: &[ListedFile], worker: &Worker) -> Vec<Reading> {
    let before: Vec<Option<Stamp>> = files.iter().map(Stamp::of).collect();
    let wal_files = files.iter().filter(|file| file.kind == FileKind::Wal).count();
    let read_one = |(at, file): (usize, &ListedFile)| {
        if at + MAX_WAL_FILES < wal_files {
            return Reading::unread(file, Unread::NoRoom);
        }
        read_file(file, worker)
    };
    let readings: Vec<Reading> = files.iter().enumerate().map(read_one).collect();
    let has_same_files = |now: &[ListedFile]| {
        now.iter().map(|file| &file.path).eq(files.iter().map(|file| &file.path))
    };
    let is_at_rest =
        !stays_locked(files, worker) && list(folders).is_ok_and(|now| has_same_files(&now));
    let check = |(reading, before): (Reading, Option<Stamp>)| {
        if is_at_rest && Stamp::of(&reading.file) == before {
            reading
        } else {
            Reading::unread(&reading.file, Unread::Changed)
        }
    };
    readings.into_iter().zip(before).map(check).collect()
}

/// Reads a file as the kind that its name gives, since a destroyed one cannot be recognised.
fn read_file(listed: &ListedFile, worker: &Worker) -> Reading {
    if worker.is_cancelled() {
        return Reading::unread(listed, Unread::Deadline);
    }
    let (mut file, size) = match open(&listed.path) {
        Ok(opened) => opened,
        Err(error) => return Reading::failed(listed, error),
    };
    let is_cancelled = || worker.is_cancelled();
    let figures = match listed.kind {
        FileKind::Wal => storage::wal::read(&mut file, &is_cancelled),
        FileKind::RaftSnapshot => storage::raft_snapshot::read(&mut file),
        _ => storage::database::read(&FileSlice { file: &file, size }, &is_cancelled),
    };
    let reading = Reading::new(listed.clone(), figures);
    match reading.why_unread() {
        Some(Unread::Deadline) => Reading::unread(listed, Unread::Deadline),
        _ => reading,
    }
}

/// Opens a regular file for reading, and returns its size too. Opening a pipe does not block.
pub(super) fn open(path: &Path) -> io::Result<(File, u64)> {
    let flags = OFlags::NONBLOCK.bits().cast_signed();
    let file = File::options().read(true).custom_flags(flags).open(path)?;
    let metadata = file.metadata()?;
    if !metadata.is_file() {
        return Err(io::Error::other("it is not a regular file"));
    }
    Ok((file, metadata.len()))
}

/// Lists the files that etcd reads at a start, in the order of reading: the databases take longest
/// and come last. Fails if a folder cannot be listed, because its files would seem to be missing.
fn list(folders: &MemberFolders) -> Result<Vec<ListedFile>, NoFigures> {
    let member = Path::new(&folders.data).join("member");
    let wal = folders.wal.as_ref().map_or_else(|| member.join("wal"), PathBuf::from);
    let mut files =
        list_folder(&wal, "wal", |name| name.ends_with(".wal").then_some(FileKind::Wal))?;
    files.extend(list_folder(&member.join("snap"), "snap", |name| {
        let is_database = name == "db" || name.ends_with(".snap.db");
        let database = is_database.then_some(FileKind::Database);
        database.or_else(|| name.ends_with(".snap").then_some(FileKind::RaftSnapshot))
    })?);
    files.stable_sort_by_key(|file| {
        (file.kind != FileKind::Wal, file.kind == FileKind::Database, file.path.clone())
    });
    Ok(files)
}

/// Lists the files of a folder to whose names `kind_of` gives a kind. `shown` is the folder's name
/// in the bundle.
fn list_folder(
    folder: &Path,
    shown: &str,
    kind_of: fn(&str) -> Option<FileKind>,
) -> Result<Vec<ListedFile>, NoFigures> {
    let failed = |error: io::Error| {
        let why = format!("cannot list {}: {}", folder.display(), without_errno(&error));
        (state_of(&error), why)
    };
    let entries = match fs::read_dir(folder) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries.map_err(failed)?,
    };
    let mut files = Vec::new();
    for entry in entries {
        let path = entry.map_err(failed)?.path();
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        // etcd's own names need no change, and two changed names could be equal.
        let Some(kind) = kind_of(&name).filter(|_| file_name(&name) == name) else { continue };
        let bytes = fs::metadata(&path).map_or(0, |metadata| metadata.len());
        files.push(ListedFile { path, name: format!("/{shown}/{name}"), kind, bytes });
    }
    Ok(files)
}

/// Whether a process holds a lock on a WAL file. A running member locks at least its newest one.
/// `F_GETLK` only asks, and takes nothing.
fn is_locked(files: &[ListedFile]) -> bool {
    let has_lock = |listed: &ListedFile| {
        open(&listed.path).is_ok_and(|(file, _)| {
            fcntl_getlk(&file, &Flock::from(FlockType::WriteLock)).is_ok_and(|lock| lock.is_some())
        })
    };
    files.iter().rev().filter(|file| file.kind == FileKind::Wal).any(has_lock)
}

/// Whether the WAL is locked for longer than a failing start takes.
fn stays_locked(files: &[ListedFile], worker: &Worker) -> bool {
    let until = clock() + RESTART_WAIT;
    while is_locked(files) {
        if clock() >= until || worker.is_cancelled() {
            return true;
        }
        thread::sleep(POLL_INTERVAL);
    }
    false
}

/// The properties of a file that a write changes.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Stamp {
    inode: u64,
    bytes: u64,
    /// The times of the last write and of the last change, in seconds and nanoseconds.
    times: [i64; 4],
    /// The digest of its start. Every commit rewrites a meta page, however coarse the times are.
    start: Vec<u8>,
}

impl Stamp {
    /// Returns the present stamp of a file, unless it cannot be read.
    pub(super) fn of(listed: &ListedFile) -> Option<Self> {
        let (file, bytes) = open(&listed.path).ok()?;
        let (it, mut start) = (file.metadata().ok()?, Vec::new());
        file.take(META_BYTES).read_to_end(&mut start).ok()?;
        let times = [it.mtime(), it.mtime_nsec(), it.ctime(), it.ctime_nsec()];
        Some(Self { inode: it.ino(), bytes, times, start: Sha256::digest(start).to_vec() })
    }
}
