//! Keeps a ring within its size: compresses finished recordings and deletes files.

use std::io::{self, BufReader, Read, Write};

use flate2::{Compression, read::GzDecoder, write::GzEncoder};

use super::folder::{Folder, Kind, Listed, Name};
use crate::sort::StableSort;

/// The most that a ring takes of a disk.
const MAX_RING_BYTES: u64 = 64 << 20;

/// 14 days are 336 files. Restarts with a changed header and a clock that jumps add more.
const MAX_RECORDINGS: usize = 1000;

/// Of the captures, the first and the newest ones are always kept, and the worst of the others.
const MAX_CAPTURES: usize = 30;
const FIRST_CAPTURES: usize = 5;
const NEWEST_CAPTURES: usize = 10;

/// The sizes of a ring and of its parts.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sizes {
    ring_bytes: u64,
}

impl Sizes {
    /// A ring takes at most a quarter of a small disk, or it would end up waiting for itself.
    pub(super) fn for_disk(disk_bytes: Option<u64>) -> Self {
        Self { ring_bytes: MAX_RING_BYTES.min(disk_bytes.unwrap_or(u64::MAX) / 4) }
    }

    /// The space that is allocated ahead of the last row. 1 MiB lasts for several quiet hours.
    pub(super) fn ahead_bytes(self) -> u64 {
        self.ring_bytes / 64
    }

    /// The size at which a recording is finished even if its hour is not over.
    pub(super) fn recording_bytes(self) -> u64 {
        self.ring_bytes / 32
    }

    /// The size of all finished files. The rest is for what is written until the next deletion.
    fn finished_bytes(self) -> u64 {
        self.ring_bytes / 8 * 7
    }

    fn captures_bytes(self) -> u64 {
        self.ring_bytes / 4
    }
}

/// Writes a new gzipped file, or nothing.
pub(super) fn write_gzipped(folder: &Folder, name: Name, mut text: impl Read) -> io::Result<()> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
    io::copy(&mut text, &mut encoder)?;
    let gzipped = encoder.finish()?;
    folder.check_room(gzipped.len() as u64)?;
    folder.create_file(name)?.write_all(&gzipped).inspect_err(|_| {
        folder.remove(name);
    })
}

/// Compresses the finished recordings.
///
/// Nothing is synced, because an fsync can delay etcd's own. So the text is deleted only by the
/// next call, when the kernel has written the compressed file.
pub(super) fn compress(folder: &Folder, current: Name) {
    let files = folder.list();
    for Listed { name, .. } in &files {
        if name.kind != Kind::Plain || *name == current {
            continue;
        }
        let Ok(text) = folder.read(*name) else { continue };
        let gzipped = name.with_kind(Kind::Gzipped);
        if files.iter().any(|file| file.name == gzipped) {
            let length = folder.read(gzipped).and_then(|file| {
                io::copy(&mut GzDecoder::new(BufReader::new(file)), &mut io::sink())
            });
            if length.is_ok_and(|length| text.metadata().is_ok_and(|it| it.len() == length)) {
                folder.remove(*name);
                continue;
            }
            folder.remove(gzipped);
        }
        // On a full disk the text stays, and the next call tries again.
        let _ = write_gzipped(folder, gzipped, text.take(MAX_RING_BYTES));
    }
}

/// Deletes what exceeds the limits. Returns whether rows were deleted.
pub(super) fn trim(folder: &Folder, sizes: Sizes, current: Option<Name>) -> bool {
    let finished = folder.list().into_iter().filter(|file| Some(file.name) != current);
    let (captures, recordings): (Vec<_>, Vec<_>) = finished.partition(|it| it.name.is_capture());
    let bytes_of = |files: &[Listed]| files.iter().map(|it| it.bytes).fold(0, u64::saturating_add);
    let mut captures = most_valuable_first(captures);
    while captures.len() > MAX_CAPTURES || bytes_of(&captures) > sizes.captures_bytes() {
        let Some(capture) = captures.pop() else { break };
        folder.remove(capture.name);
    }
    let room = sizes.finished_bytes().saturating_sub(bytes_of(&captures));
    let mut kept = recordings.as_slice();
    let mut has_deleted = false;
    while kept.len() > MAX_RECORDINGS || bytes_of(kept) > room {
        let Some((oldest, newer)) = kept.split_first() else { break };
        has_deleted |= folder.remove(oldest.name);
        kept = newer;
    }
    has_deleted
}

/// Sorts captures, given oldest first, so that any part from the beginning has first, worst and
/// newest ones.
fn most_valuable_first(captures: Vec<Listed>) -> Vec<Listed> {
    let newest = captures.iter().rev().take(NEWEST_CAPTURES);
    let first = captures.iter().take(FIRST_CAPTURES);
    let mut worst: Vec<&Listed> = captures.iter().collect();
    worst.stable_sort_by_key(|file| std::cmp::Reverse((file.name.kind, file.name.at_secs)));
    let mut ranked: Vec<(usize, &Listed)> =
        newest.enumerate().chain(first.enumerate()).chain(worst.into_iter().enumerate()).collect();
    ranked.stable_sort_by_key(|(rank, _)| *rank);
    let mut seen = std::collections::BTreeSet::new();
    ranked.into_iter().filter(|(_, file)| seen.insert(file.name)).map(|(_, file)| *file).collect()
}
