//! Tells what the name of a file claims it to be. This matters where the content is destroyed.

use crate::{bundle::path::is_housekeeping, storage::figures::FileKind};

/// The endings that compression and encryption add to a name.
const WRAPPINGS: &[&str] =
    &["gz", "xz", "zst", "zstd", "bz2", "zlib", "zip", "Z", "lz4", "age", "gpg", "enc", "final"];

/// The kind of file that a name suggests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Claim {
    /// It is this file of a member's data directory.
    Member(FileKind),
    /// It is a backup.
    Backup,
    /// It may be a backup, but logs and scripts have such names too.
    PerhapsBackup,
}

impl Claim {
    /// Returns the claim of a path, if it makes one.
    pub(super) fn of(path: &str) -> Option<Self> {
        let (folder, name) = folder_and_name(path);
        let name = without_wrappings(name);
        let (stem, ending) = name.rsplit_once('.').unwrap_or((name, ""));
        let claim = match ending {
            "wal" if folder == "wal" || is_numbered(stem) => Self::Member(FileKind::Wal),
            "snap" if folder == "snap" || is_numbered(stem) => Self::Member(FileKind::RaftSnapshot),
            _ if folder == "snap" && (name == "db" || name.ends_with(".snap.db")) => {
                Self::Member(FileKind::Database)
            }
            "db" => Self::Backup,
            _ if name == "db" || is_gardener_backup(name) => Self::Backup,
            "snap" | "snapshot" => Self::PerhapsBackup,
            "" if name.contains("snapshot") || name.contains("backup") => Self::PerhapsBackup,
            _ => return None,
        };
        (!is_housekeeping(path)).then_some(claim)
    }
}

/// Whether a path is that of the file which etcd allocates in advance for its next WAL file.
pub(super) fn is_spare_wal(path: &str, head: &[u8]) -> bool {
    match folder_and_name(path) {
        ("wal", name) => name.ends_with(".tmp"),
        // The folder itself is the input, or `--wal-dir` gave it another name.
        (_, "0.tmp" | "1.tmp") => !head.is_empty() && head.iter().all(|byte| *byte == 0),
        _ => false,
    }
}

/// Whether a path is that of a bbolt file of containerd, Podman or Docker. They can be large, and
/// would have to be unpacked to see that they are not etcd's.
pub(super) fn is_of_container_runtime(path: &str) -> bool {
    let (folder, name) = folder_and_name(path);
    folder.starts_with("io.containerd.") || matches!(name, "bolt_state.db" | "local-kv.db")
}

/// Returns a name that claims to be a backup, and has the wrappings of `name`.
pub(in crate::bundle) fn as_backup(name: &str) -> String {
    format!("backup.db{}", name.strip_prefix(without_wrappings(name)).unwrap_or_default())
}

fn folder_and_name(path: &str) -> (&str, &str) {
    let mut parts = path.rsplit('/');
    let name = parts.next().unwrap_or_default();
    (parts.next().unwrap_or_default(), name)
}

fn without_wrappings(mut name: &str) -> &str {
    while let Some((stem, _)) = name.rsplit_once('.').filter(|(_, end)| WRAPPINGS.contains(end)) {
        name = stem;
    }
    name
}

/// Whether a name is two numbers of 16 hex digits, as etcd names its WAL and `.snap` files.
fn is_numbered(stem: &str) -> bool {
    let is_number = |part: &str| part.len() == 16 && part.bytes().all(|b| b.is_ascii_hexdigit());
    stem.split_once('-').is_some_and(|(first, second)| is_number(first) && is_number(second))
}

/// Whether a name is `Full-FROM-TO-TIME`.
fn is_gardener_backup(name: &str) -> bool {
    name.strip_prefix("Full-").is_some_and(|numbers| {
        numbers.split('-').count() == 3 && numbers.split('-').all(crate::text::is_number)
    })
}
