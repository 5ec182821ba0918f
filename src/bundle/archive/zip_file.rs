//! Reads zip archives through their central directory, and reports entries that other tools would
//! read differently.

use std::{
    collections::{BTreeMap, BTreeSet},
    io::{self, BufReader, Read, Seek},
};

use flate2::bufread::DeflateDecoder;

use super::{
    zip_directory::{
        CentralHeader, DEFLATED, Directory, ENCRYPTED, HAS_DESCRIPTOR, LocalHeader, local_header_at,
    },
    zip_truncated::read_truncated,
};
use crate::bundle::reason::{Reason, UnreadKind};
use crate::{
    bundle::{
        entry::Declared, parallel::Opened, path::display_path, stream::random_access::Bytes,
        walk::Walk,
    },
    text::escape,
};

/// The offsets after an entry at which an unlisted entry may begin: directly, or after a data
/// descriptor.
const DESCRIPTOR_SIZES: [u64; 5] = [0, 12, 16, 20, 24];

/// Reads all entries. Fails with a message if nothing can be read.
pub(in crate::bundle) fn read_zip<T>(
    archive: &Bytes,
    walk: &mut Walk<'_, T>,
) -> Result<(), Reason> {
    walk.wrapping = Some("zip");
    let mut file = walk.tally.meter_file(walk.limits, archive.reader());
    let failed = |error: io::Error| escape(&error.to_string()).to_string();
    walk.tally.set_input_len(archive.length());
    let Some(mut directory) = Directory::find(&mut file).map_err(failed)? else {
        return match read_truncated(&mut file, walk).map_err(failed)? {
            true => Ok(()),
            false => {
                Err(UnreadKind::CutOff
                    .reason("it was cut off before its first entry: send it again"))
            }
        };
    };
    if directory.leading_bytes > 0 {
        walk.unread(
            "",
            format!("{} bytes before the zip archive were not read", directory.leading_bytes),
        );
    }
    if directory.trailing_bytes > 0 {
        walk.unread(
            "",
            format!("{} bytes after the zip archive were not read", directory.trailing_bytes),
        );
    }
    let mut taken = UsedRanges::default();
    let mut number = 0;
    loop {
        match directory.next(&mut file) {
            Ok(Some(listed)) => {
                if walk.is_full() {
                    return Ok(());
                }
                number += 1;
                read_listed(archive, &mut file, listed, directory.start, &mut taken, walk);
            }
            Ok(None) => break,
            Err(error) => {
                let rest = format!(
                    "the archive's directory is damaged after entry {number}, the rest is missing"
                );
                walk.damaged(format!("{rest}: {}", failed(error)).into());
                return Ok(());
            }
        }
    }
    if number != directory.declared_entries {
        walk.unread(
            "",
            format!(
                "the archive's directory has {number} entries and says {}",
                directory.declared_entries
            ),
        );
    }
    for name in
        taken.unlisted(&mut file, directory.leading_bytes, directory.start).map_err(failed)?
    {
        walk.unread(&name, "it is in the archive but not in its directory: it was not read");
    }
    Ok(())
}

fn read_listed<T>(
    archive: &Bytes,
    file: &mut (impl Read + Seek),
    listed: CentralHeader,
    end: u64,
    taken: &mut UsedRanges,
    walk: &mut Walk<'_, T>,
) {
    let path = if listed.is_dos || !has_escapes(&listed.name) {
        normalize_separators(listed.name.clone())
    } else {
        listed.name.clone()
    };
    let name = String::from_utf8_lossy(&path).into_owned();
    taken.listed.insert(listed.at);
    let local = match local_header_at(file, listed.at) {
        Ok(Some(local)) => local,
        Ok(None) => {
            return walk.unread(&name, "the archive's directory gives a wrong position for it");
        }
        Err(error) => return walk.unread(&name, escape(&error.to_string()).to_string()),
    };
    let why = match (local.content_offset.checked_add(listed.packed), listed.kind) {
        (None, _) => Some("its length is impossible".into()),
        (Some(to), _) if to > end => Some("it overlaps the archive's directory".into()),
        (Some(to), _) if !taken.reserve(listed.at, to) => {
            Some("it shares its bytes with another entry of the archive".into())
        }
        (_, Some(0o040_000)) => return walk.folder(&path),
        _ if path.ends_with(b"/") => return walk.folder(&path),
        (_, Some(0o120_000)) => {
            Some(UnreadKind::NoEvidence.reason("a symbolic link, which is not followed"))
        }
        (_, Some(kind)) if kind != 0o100_000 => {
            Some(UnreadKind::NoEvidence.reason("a device or a pipe, not a file"))
        }
        _ => header_mismatch(&listed, &local)
            .map(Reason::from)
            .or_else(|| unreadable(listed.flags, listed.method)),
    };
    if let Some(why) = why {
        return walk.unread(&name, why);
    }
    let claim = Declared { length: listed.length, crc32: Some(listed.crc32) };
    let content = archive.slice(local.content_offset, listed.packed);
    let unpacking = if listed.method == DEFLATED {
        listed.packed.saturating_mul(DECOMPRESSION_COST)
    } else {
        0
    };
    walk.parallel_entry(
        &path,
        Some(claim),
        listed.length.saturating_add(unpacking),
        move |tally, limits| {
            let packed =
                BufReader::with_capacity(BUFFER_BYTES, tally.meter_file(limits, content.reader()));
            Ok(match listed.method {
                DEFLATED => Opened { stream: Box::new(DeflateDecoder::new(packed)), bytes: None },
                _ => Opened { stream: Box::new(packed), bytes: Some(content.clone()) },
            })
        },
    );
}

/// The cost of decompressing one byte, in bytes read. Of two equally long logs, the one that
/// compresses worse takes a third longer.
const DECOMPRESSION_COST: u64 = 8;
/// Bytes of the archive that are read at once.
const BUFFER_BYTES: usize = 64 * 1024;

/// Whether a name contains systemd escapes, as in `dev-disk-by\x2dlabel`. On Unix, hardly any other
/// name contains a `\`.
fn has_escapes(name: &[u8]) -> bool {
    name.windows(4).any(|part| matches!(part, [b'\\', b'x', high, low] if high.is_ascii_hexdigit() && low.is_ascii_hexdigit()))
}

/// Converts backslashes to `/` in a path that has no `/`. Old Windows programs write backslashes
/// although APPNOTE 4.4.17 forbids it, and some of them claim to run on Unix.
pub(in crate::bundle) fn normalize_separators(mut path: Vec<u8>) -> Vec<u8> {
    if !path.contains(&b'/') {
        path.iter_mut().filter(|b| **b == b'\\').for_each(|b| *b = b'/');
    }
    path
}

/// Describes a mismatch between an entry's local header and the central directory. Streaming tools
/// follow the local header and would see different content.
fn header_mismatch(listed: &CentralHeader, local: &LocalHeader) -> Option<String> {
    let sums_follow = (listed.flags | local.flags) & HAS_DESCRIPTOR != 0;
    let mismatch = if listed.name != local.name {
        let name = String::from_utf8_lossy(&local.name);
        format!("it is called {} there", display_path(&name))
    } else if listed.method != local.method {
        "it has a different compression method there".to_owned()
    } else if (listed.flags ^ local.flags) & ENCRYPTED != 0 {
        "only one of them says that it is encrypted".to_owned()
    } else if !sums_follow && (listed.length, listed.packed) != (local.length, local.packed) {
        format!("it has {} bytes there, and {} by the directory", local.length, listed.length)
    } else if !sums_follow && listed.crc32 != local.crc32 {
        "it has a different checksum there".to_owned()
    } else {
        return None;
    };
    Some(format!(
        "the header before it contradicts the archive's directory ({mismatch}): programs read different things from it"
    ))
}

/// Returns the reason why a valid entry cannot be read: encryption or an unsupported compression
/// method.
pub(in crate::bundle) fn unreadable(flags: u16, method: u16) -> Option<Reason> {
    if flags & ENCRYPTED != 0 || method == 99 {
        return Some(
            UnreadKind::NeedsUnpacking.reason(
                "it is encrypted: unpack the archive with its password, and give the folder",
            ),
        );
    }
    let name = match method {
        0 | DEFLATED => return None,
        1..=6 => "an old method",
        9 => "Deflate64",
        12 => "bzip2",
        14 => "LZMA",
        93 => "zstd",
        95 => "xz",
        98 => "PPMd",
        _ => "an unknown method",
    };
    Some(UnreadKind::NeedsUnpacking.reason(format!(
        "it is compressed by {name} ({method}), which is not read in a zip archive: unpack it, and give the folder"
    )))
}

/// The byte ranges of the archive that belong to an entry, as start and end.
#[derive(Debug, Default)]
struct UsedRanges {
    ranges: BTreeMap<u64, u64>,
    /// The offsets of the entries in the central directory, whether or not they were read.
    listed: BTreeSet<u64>,
}

impl UsedRanges {
    /// Reserves a range. Returns false if it overlaps an earlier one.
    fn reserve(&mut self, from: u64, to: u64) -> bool {
        let before = self.ranges.range(..=from).next_back().is_some_and(|(_, end)| *end > from);
        let overlaps_next = self.ranges.range(from..).next().is_some_and(|(start, _)| *start < to);
        if before || overlaps_next {
            return false;
        }
        self.ranges.insert(from, to);
        true
    }

    /// Returns the names of entries found between the listed entries but missing from the central
    /// directory.
    fn unlisted(
        &self,
        file: &mut (impl Read + Seek),
        begin: u64,
        end: u64,
    ) -> io::Result<Vec<String>> {
        let ends = [begin].into_iter().chain(self.ranges.values().copied());
        let starts = self.ranges.keys().copied().chain([end]);
        let mut names = Vec::new();
        for (from, to) in ends.zip(starts) {
            for at in DESCRIPTOR_SIZES.iter().map(|more| from + more).filter(|at| *at < to) {
                if let Some(local) =
                    local_header_at(file, at)?.filter(|_| !self.listed.contains(&at))
                {
                    names.push(String::from_utf8_lossy(&local.name).into_owned());
                    break;
                }
            }
        }
        Ok(names)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bytes_belong_to_one_entry_alone() {
        let mut taken = UsedRanges::default();
        assert!(taken.reserve(100, 200) && taken.reserve(0, 100) && taken.reserve(200, 300));
        for (from, to) in [(0, 1), (50, 60), (99, 101), (299, 400), (0, 1000)] {
            assert!(!taken.reserve(from, to), "{from}..{to}");
        }
        assert!(taken.reserve(300, 300));
    }
}
