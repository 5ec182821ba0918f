//! Lists the folders of snapshots, and reads the newest. Of the others only the times are kept.

use std::{
    fs,
    io::Read,
    path::{Path, PathBuf},
    sync::{Arc, mpsc::channel},
};

use super::{ListedFile, Message, NoFigures, Reading, Worker, backup, member::open, state_of};
use crate::{
    bundle::RowState,
    collect::now,
    storage::figures::{BackupTimes, Figure, FileKind, Unread},
    text::without_errno,
};

/// Maximum number of entries that are looked at. A part of a folder may lack the newest file, so
/// nothing is concluded from a larger one.
const MAX_ENTRIES: usize = 50_000;

/// Maximum number of times that are kept.
const MAX_TIMES: usize = 32;

/// A file that was changed within this time may still be written.
const SETTLE_SECS: i64 = 5;

/// The magic number of bbolt, and its offset in a database.
const MAGIC: ([u8; 4], usize) = ([0xED, 0xDA, 0x0C, 0xED], 16);

const PACKED: [&str; 8] = ["zip", "gz", "tgz", "tar", "xz", "zst", "bz2", "lz4"];
const ENCRYPTED: [&str; 3] = ["gpg", "age", "enc"];
const UNFINISHED: [&str; 5] = ["part", "partial", "tmp", "temp", "filepart"];

/// Words in the names of the archives that backup jobs write beside a snapshot.
const COMPANIONS: [&str; 6] = ["kuberesources", "cert", "pki", "ssl", "conf", "manifest"];

/// The folders in which to look for the last backup.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BackupFolders {
    /// Their paths.
    pub folders: Vec<String>,
    /// The size of the largest file that is read.
    pub max_bytes: u64,
}

/// Returns the figures of the newest snapshot, with the times of all.
pub(super) fn read(
    source: &BackupFolders,
    spool_folder: &Path,
    worker: &Worker,
) -> Result<Vec<Reading>, NoFigures> {
    let listed_unix = now().as_second();
    let mut found = list(&source.folders)?;
    found.sort_by(|a, b| (b.0, &b.1.path).cmp(&(a.0, &a.1.path)));
    let is_settled = |time: i64| time.abs_diff(listed_unix) >= SETTLE_SECS.unsigned_abs();
    let Some((newest, file)) = found.iter().find(|it| is_settled(it.0)) else {
        return Err((RowState::Skipped, "no finished snapshot was found".to_owned()));
    };
    let times = found.iter().map(|it| it.0).filter(|time| time <= newest).take(MAX_TIMES);
    let times = BackupTimes { listed_unix, modified_unix: times.collect() };
    let with_times = |mut reading: Reading| {
        reading.file.name.clear();
        reading.figures.insert(1.min(reading.figures.len()), Figure::BackupTimes(times.clone()));
        vec![reading]
    };
    let unread = |why| with_times(Reading::unread(file, why));
    if file.bytes > source.max_bytes {
        return Ok(unread(Unread::NoRoom));
    }
    let _ = worker.messages.send(Message::SoFar(unread(Unread::Deadline)));
    // The reader's own announcement lacks the times, so it goes nowhere.
    let silent = Worker { messages: channel().0, is_cancelled: Arc::clone(&worker.is_cancelled) };
    let first = backup::read(&file.path, spool_folder, &silent).into_iter().next();
    Ok(first.map_or_else(|| unread(Unread::ReadError), with_times))
}

/// Returns the snapshots in the folders and in their subfolders, with their times.
#[expect(clippy::disallowed_methods, reason = "the snapshots are files of this host")]
fn list(folders: &[String]) -> Result<Vec<(i64, ListedFile)>, NoFigures> {
    use std::os::unix::fs::MetadataExt;
    let mut pending: Vec<(PathBuf, bool)> = folders.iter().map(|it| (it.into(), true)).collect();
    let (mut found, mut seen) = (Vec::new(), 0);
    while let Some((folder, is_top)) = pending.pop() {
        let entries = match fs::read_dir(&folder) {
            Ok(entries) => entries,
            // The newest snapshot may be in the folder that cannot be listed.
            Err(error) if is_top || is_about_etcd(&lowercase_name(&folder)) => {
                return Err((state_of(&error), without_errno(&error)));
            }
            Err(_) => continue,
        };
        let is_shared = folder == Path::new(SHARED_FOLDER);
        for path in entries.flatten().map(|entry| entry.path()) {
            seen += 1;
            if seen > MAX_ENTRIES {
                return Err((RowState::Skipped, "the folder has too many files".to_owned()));
            }
            let name = lowercase_name(&path);
            if name.starts_with('.') || is_shared && !name.contains("etcd") {
                continue;
            }
            let Ok(metadata) = fs::symlink_metadata(&path) else { continue };
            // The files in `snap` and `member` are those of a data directory.
            if metadata.is_dir() && is_top && !matches!(name.as_str(), "snap" | "member") {
                pending.push((path, false));
            } else if metadata.is_file() && is_snapshot(&path, &name) {
                let (kind, bytes) = (FileKind::Database, metadata.len());
                let file = ListedFile { path, name: String::new(), kind, bytes };
                found.push((metadata.mtime(), file));
            }
        }
    }
    Ok(found)
}

/// The folder in which kubespray keeps its backups, among those of the system.
pub(in crate::collect) const SHARED_FOLDER: &str = "/var/backups";

fn lowercase_name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().to_ascii_lowercase()
}

fn is_about_etcd(name: &str) -> bool {
    name.contains("etcd") || name.contains("snap")
}

/// Whether a file is a snapshot. The name decides for one that is packed, or that a failed job left
/// empty.
fn is_snapshot(path: &Path, name: &str) -> bool {
    let ending = name.rsplit_once('.').map_or("", |(_, ending)| ending);
    let is_named = is_about_etcd(name) || name.contains(".db");
    if UNFINISHED.contains(&ending) {
        return false;
    }
    if PACKED.contains(&ending) || ENCRYPTED.contains(&ending) {
        let is_in_own_folder = path.parent().is_some_and(|it| is_about_etcd(&lowercase_name(it)));
        return (is_named || is_in_own_folder) && !COMPANIONS.iter().any(|it| name.contains(it));
    }
    if ending == "db" && is_about_etcd(name) {
        return true;
    }
    let mut head = [0; MAGIC.1 + 4];
    match open(path).and_then(|(mut file, _)| file.read_exact(&mut head)) {
        Ok(()) => head.ends_with(&MAGIC.0),
        Err(error) if state_of(&error) == RowState::Denied => is_named && ending.is_empty(),
        Err(_) => false,
    }
}

#[test]
fn companions_and_unfinished_files_are_no_snapshots() {
    let is = |name: &str| is_snapshot(&Path::new("/nonexistent/backup").join(name), name);
    for name in ["snapshot_2026.db", "etcd-snapshot-db-1-1767607200.zip", "monday.db.gz"] {
        assert!(is(name), "{name}");
    }
    for name in ["snapshot.db.part", "snapshot.db.sha256", "etcd-certs.tar.gz", "wages.zip"] {
        assert!(!is(name), "{name}");
    }
}
