//! Lists the folders of snapshots, and reads the newest. Of the others only the times are kept.

use std::{
    collections::BTreeSet,
    fs,
    io::Read,
    path::{Path, PathBuf},
    sync::{Arc, mpsc::channel},
};

use super::{ListedFile, Message, NoFigures, Reading, Worker, backup, member::open, state_of};
use crate::{
    bundle::RowState,
    collect::now,
    sort::StableSort,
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

/// Parts of the names of the texts that backup jobs keep beside a snapshot.
const NOTES: &[&str] = &[
    "conf",
    "cron",
    "csv",
    "env",
    "err",
    "hash",
    "info",
    "json",
    "list",
    "lock",
    "log",
    "md",
    "md5",
    "md5sum",
    "meta",
    "metadata",
    "out",
    "pid",
    "prom",
    "py",
    "report",
    "service",
    "sh",
    "sha1",
    "sha256",
    "sha256sum",
    "sha512",
    "shm",
    "sig",
    "status",
    "timer",
    "txt",
    "wal",
    "yaml",
    "yml",
];

/// Words in the names of snapshots. `on-demand` is the default of k3s and RKE2 for a manual one.
const SNAPSHOT_WORDS: [&str; 3] = ["snap", "backup", "on-demand"];

/// The folders in which to look for the last backup.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BackupFolders {
    /// Their paths.
    pub folders: Vec<String>,
    /// The size of the largest file that is read.
    pub max_bytes: u64,
    /// Whether the operator named the folder, and so expects an answer about it.
    pub is_given: bool,
}

/// Returns the figures of the newest snapshot, with the times of all.
pub(super) fn read(
    source: &BackupFolders,
    spool_folder: &Path,
    worker: &Worker,
) -> Result<Vec<Reading>, NoFigures> {
    let listed_unix = now().as_second();
    let mut found = list(&source.folders)?;
    found.stable_sort_by(|a, b| (b.0, &b.1.path).cmp(&(a.0, &a.1.path)));
    let is_settled = |time: i64| time.abs_diff(listed_unix) >= SETTLE_SECS.unsigned_abs();
    let Some((newest, file)) = found.iter().find(|it| is_settled(it.0)) else {
        let is_empty = source.is_given && found.is_empty();
        let state = if is_empty { RowState::Empty } else { RowState::Skipped };
        return Err((state, "no finished snapshot was found".to_owned()));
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
    let (mut files, mut seen) = (Vec::new(), 0);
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
            } else if metadata.is_file() {
                let is_one = is_snapshot(&path, &name);
                let (kind, bytes) = (FileKind::Database, metadata.len());
                let file = ListedFile { path, name: String::new(), kind, bytes };
                files.push((is_one, metadata.mtime(), file));
            }
        }
    }
    let snapshots = files.iter().filter(|(is_one, ..)| *is_one);
    let patterns: BTreeSet<String> = snapshots.map(|(.., file)| pattern_of(&file.path)).collect();
    files.retain(|(is_one, _, file)| *is_one || is_failed_snapshot(&file.path, &patterns));
    Ok(files.into_iter().map(|(_, time, file)| (time, file)).collect())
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

/// Returns a file's name without its digits, which the runs of one job have in common.
fn pattern_of(path: &Path) -> String {
    lowercase_name(path).replace(|c: char| c.is_ascii_digit(), "")
}

/// Whether a file is named like a snapshot, and holds what a failed job leaves: nothing, zeros or a
/// message. `patterns` are those of the snapshots beside it.
fn is_failed_snapshot(path: &Path, patterns: &BTreeSet<String>) -> bool {
    let is_named = patterns.contains(&pattern_of(path)) || has_snapshot_name(&lowercase_name(path));
    let mut head = Vec::new();
    let is_read = |head: &mut Vec<u8>| {
        open(path).and_then(|(file, _)| file.take(HEAD_BYTES).read_to_end(head)).is_ok()
    };
    is_named && is_read(&mut head) && is_remnant(&head)
}

/// The number of bytes that tell a message from the data of another program.
const HEAD_BYTES: u64 = 256;

fn is_remnant(head: &[u8]) -> bool {
    let is_text = !head.contains(&0) && !head.starts_with(b"#!");
    is_text || head.len() < MAGIC.1 + MAGIC.0.len() || head.iter().all(|byte| *byte == 0)
}

fn has_snapshot_name(name: &str) -> bool {
    let ending = name.rsplit_once('.').map_or("", |(_, ending)| ending);
    let is_other = |part: &str| NOTES.contains(&part) || UNFINISHED.contains(&part);
    let is_dated = name.contains(|c: char| c.is_ascii_digit())
        && SNAPSHOT_WORDS.iter().any(|word| name.contains(word))
        && !COMPANIONS.iter().any(|word| name.contains(word));
    matches!(ending, "db" | "snap" | "snapshot")
        || is_dated && !name.split(['.', '-', '_']).any(is_other)
}

#[test]
#[expect(clippy::disallowed_methods, reason = "the test fills a folder of backups")]
fn the_remnant_of_a_failed_job_counts_as_a_snapshot_under_every_platforms_name() {
    let database = [&[0; MAGIC.1][..], &MAGIC.0].concat();
    let count = |name: &str, content: &[u8]| {
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("nightly-01"), &database).unwrap();
        let path = folder.path().join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, content).unwrap();
        list(&[folder.path().to_string_lossy().into_owned()]).unwrap().len() - 1
    };
    for content in [&b""[..], b"Error: context deadline exceeded\n", &[0; 10], &[0; 4096]] {
        for name in [
            "b.db",
            "nightly-02",
            "etcd-snapshot-db-1.example.org-1767607200",
            "on-demand-db-1-1767607200",
            "2026-01-05T10:00:00Z_etcd.zip",
            "snapshot_2026-01-05_100000.db",
            "etcd-2026-01-05_10:00:00/snapshot.db",
        ] {
            assert_eq!(count(name, content), 1, "{name}");
        }
        for name in ["backup.log.1", "snapshot-1.db.part", "snapshot-1.db.sha256", "etcd-backup"] {
            assert_eq!(count(name, content), 0, "{name}");
        }
    }
    assert_eq!(count("state.db", b"SQLite format 3\0\x10\0\x01\x01\0"), 0);
    assert_eq!(count("backup-v2", b"#!/bin/sh\netcdctl snapshot save x\n"), 0);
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
