//! Decides whether an entry is one of etcd's own files: by its content, or else by its name.

use std::io::Read;

use super::name::{Claim, is_of_container_runtime, is_spare_wal};
use crate::{
    bundle::{
        archive::compression::Compression,
        decode::file_type::{Content, detect_content, is_sqlite},
        stream::peek::Head,
    },
    storage::{self, DETECT_BYTES, figures::FileKind},
};

/// The beginnings of age (binary and armoured), `openssl enc`, `compress`, lz4, 7z and rar.
const UNSUPPORTED_WRAPPINGS: &[&[u8]] = &[
    b"age-encryption.org/",
    b"-----BEGIN AGE ENCRYPTED FILE-----",
    b"Salted__",
    b"\x1f\x9d",
    b"\x04\x22\x4d\x18",
    b"7z\xbc\xaf\x27\x1c",
    b"Rar!",
];

/// The endings of wrappings that have no fixed beginning, such as Gardener's raw LZW.
const UNSUPPORTED_ENDINGS: &[&str] = &[".Z", ".gpg", ".enc"];

/// An entry that is not read as text or as an archive.
#[derive(Clone, Copy, Debug)]
pub(in crate::bundle) enum Identity {
    /// A file that gets figures.
    File(Identified),
    /// A backup that is compressed with zlib. Other zlib streams, such as git's objects, are not
    /// read.
    Zlib,
    /// The unused next file of a WAL.
    SpareWal,
    /// The database of a container runtime.
    OtherProgram,
}

/// The facts about a file that are known before it is read.
#[derive(Clone, Copy, Debug)]
pub(in crate::bundle) struct Identified {
    pub(super) kind: FileKind,
    /// Whether it belongs to a data directory, as opposed to being a backup.
    pub(super) is_of_member: bool,
    /// Whether it is encrypted, or compressed in a way that is not supported.
    pub(super) is_wrapped: bool,
}

/// Identifies the entry at `path`, and reads more of it into `head` where that can help. `name` is
/// the path again, or the name of a file that was given alone.
pub(in crate::bundle) fn identify(
    path: &str,
    name: &str,
    head: &mut Head,
    from: &mut impl Read,
) -> Option<Identity> {
    if is_spare_wal(path, head.first()) {
        return Some(Identity::SpareWal);
    }
    let claim = Claim::of(name);
    if storage::detect(head.first()).is_none() {
        if claim.is_none() && is_plain_text(head.first()) || is_sqlite(head.first()) {
            return None;
        }
        if matches!(detect_content(head.first()), Content::Compressed(_) | Content::Archive(_)) {
            return None;
        }
    }
    head.extend_to(DETECT_BYTES, from);
    let file = |kind, is_of_member, is_wrapped| {
        Some(Identity::File(Identified { kind, is_of_member, is_wrapped }))
    };
    match (storage::detect(&head.bytes), claim) {
        (Some(FileKind::Database), _) if is_of_container_runtime(path) => {
            Some(Identity::OtherProgram)
        }
        (Some(kind), _) => {
            file(kind, kind != FileKind::Database || claim == Some(Claim::Member(kind)), false)
        }
        (None, _) if is_zlib_backup(claim, &head.bytes) => Some(Identity::Zlib),
        (None, Some(claim)) if is_wrapped(name, head.first()) => match claim {
            Claim::Member(kind) => file(kind, true, true),
            Claim::Backup | Claim::PerhapsBackup => file(FileKind::Other, false, true),
        },
        (None, Some(Claim::Member(kind))) => file(kind, true, false),
        (None, Some(Claim::Backup)) => file(kind_of_other_content(head.first()), false, false),
        (None, Some(Claim::PerhapsBackup) | None) => None,
    }
}

/// Whether the bytes are UTF-8 without NULs. The last character may be cut.
fn is_plain_text(head: &[u8]) -> bool {
    let is_utf8 = str::from_utf8(head).map_or_else(|error| error.error_len().is_none(), |_| true);
    is_utf8 && !head.contains(&0)
}

fn is_wrapped(name: &str, head: &[u8]) -> bool {
    UNSUPPORTED_WRAPPINGS.iter().any(|magic| head.starts_with(magic))
        || !is_plain_text(head) && UNSUPPORTED_ENDINGS.iter().any(|ending| name.ends_with(ending))
}

/// Whether the bytes are a zlib stream that is named like a backup or unpacks to a database. Its
/// header of two bytes is too short to decide alone.
fn is_zlib_backup(claim: Option<Claim>, head: &[u8]) -> bool {
    if !matches!(head, [0x78, 0x01 | 0x5e | 0x9c | 0xda, ..]) {
        return false;
    }
    let mut unpacked = Head::default();
    unpacked.extend_to(DETECT_BYTES, &mut Compression::Zlib.decompress(head));
    storage::detect(&unpacked.bytes) == Some(FileKind::Database)
        || claim == Some(Claim::Backup) && !is_plain_text(head)
}

fn kind_of_other_content(head: &[u8]) -> FileKind {
    match detect_content(head) {
        _ if head.is_empty() => FileKind::Empty,
        Content::Text | Content::Mail => FileKind::Text,
        _ => FileKind::Other,
    }
}
