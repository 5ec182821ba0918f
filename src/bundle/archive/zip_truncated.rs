//! Reads a zip archive without its central directory, which is missing or not yet available.
//! Follows the local headers from the start, for as long as each entry's end can be determined.

use std::{
    collections::BTreeMap,
    io::{self, BufReader, Read, Seek, SeekFrom},
};

use flate2::{CrcReader, bufread::DeflateDecoder};

use super::{
    zip_directory::{
        DEFLATED, ENCRYPTED, HAS_DESCRIPTOR, LocalHeader, MIN_DESCRIPTOR_BYTES, NextRecord,
        descriptor_at, local_header_at, reaches, record_at,
    },
    zip_file::{normalize_separators, unreadable},
};
use crate::bundle::reason::UnreadKind;
use crate::bundle::{
    entry::{CHECKSUM_MISMATCH, Declared},
    path::display_path,
    tally::Counted,
    walk::Walk,
};

/// The end of an entry.
enum End {
    At(u64),
    /// The archive ends within the entry.
    Cut,
    /// The end cannot be determined.
    Unknown,
}

/// The reason why sequential reading stopped.
pub(in crate::bundle) enum Stop {
    /// The data does not begin with an entry.
    NoEntries,
    /// A limit was reached and has been reported.
    LimitReached,
    /// The central directory begins after the last entry.
    Directory(ScannedEntries),
    /// The archive is truncated or damaged, as the message describes.
    Broken(String),
}

/// The entries found by sequential reading.
pub(in crate::bundle) struct ScannedEntries {
    /// The local headers by offset, updated with the actual lengths and checksums.
    pub(in crate::bundle) entries: BTreeMap<u64, LocalHeader>,
    last: String,
    /// The offset of the central directory.
    pub(in crate::bundle) end: u64,
}

/// Reads all available entries of a truncated archive. Returns false if the data does not begin
/// with an entry.
///
/// Only the central directory records links, devices and the creating system, so a link is read as
/// a file that contains its target.
pub(in crate::bundle) fn read_truncated<T>(
    file: &mut (impl Read + Seek),
    walk: &mut Walk<'_, T>,
) -> io::Result<bool> {
    let stopped = match read_in_order(file, walk)? {
        Stop::NoEntries => return Ok(false),
        Stop::LimitReached => return Ok(true),
        Stop::Directory(ScannedEntries { last, .. }) => {
            format!("the directory follows {last}: no entry is missing")
        }
        Stop::Broken(stopped) => stopped,
    };
    walk.damaged(UnreadKind::CutOff.reason(format!("{TRUNCATED_NOTE}; {stopped}")));
    Ok(true)
}

/// The message for an archive without a central directory.
pub(in crate::bundle) const TRUNCATED_NOTE: &str = "the archive is cut off: the directory at its end is missing or incomplete, so each entry was read by its own header";

/// Reads the entries sequentially from the start.
pub(in crate::bundle) fn read_in_order<T>(
    file: &mut (impl Read + Seek),
    walk: &mut Walk<'_, T>,
) -> io::Result<Stop> {
    let (mut at, mut last) = (0, None);
    let mut entries = BTreeMap::new();
    loop {
        let Some(mut local) = local_header_at(file, at)? else {
            let Some(last) = last.as_deref().map(display_path) else { return Ok(Stop::NoEntries) };
            return Ok(match record_at(file, at)? {
                NextRecord::Directory => Stop::Directory(ScannedEntries { entries, last, end: at }),
                NextRecord::End => {
                    Stop::Broken(format!("it ends after {last}, the rest is missing"))
                }
                NextRecord::Other => {
                    Stop::Broken(format!("unexpected data follows {last}, the rest is missing"))
                }
            });
        };
        if walk.is_full() {
            return Ok(Stop::LimitReached);
        }
        let path = normalize_separators(local.name.clone());
        let name = String::from_utf8_lossy(&path).into_owned();
        match read_entry(file, &mut local, &path, walk)? {
            End::At(end) => {
                entries.insert(at, local);
                (at, last) = (end, Some(name));
            }
            End::Cut => {
                return Ok(Stop::Broken(format!(
                    "it ends in {}, the rest is missing",
                    display_path(&name)
                )));
            }
            End::Unknown => {
                return Ok(Stop::Broken(format!(
                    "nothing shows where {} ends, the rest was not read",
                    display_path(&name)
                )));
            }
        }
    }
}

fn read_entry<T>(
    file: &mut (impl Read + Seek),
    local: &mut LocalHeader,
    path: &[u8],
    walk: &mut Walk<'_, T>,
) -> io::Result<End> {
    let name = String::from_utf8_lossy(path);
    let sums_follow = local.flags & HAS_DESCRIPTOR != 0;
    if sums_follow && local.method == DEFLATED && local.flags & ENCRYPTED == 0 {
        return read_unsized(file, local, path, walk);
    }
    let Some(end) = local.content_offset.checked_add(local.packed) else {
        walk.unread(&name, "its length is impossible");
        return Ok(End::Unknown);
    };
    let is_folder = path.ends_with(b"/");
    let is_sized = !sums_follow || local.packed > 0 || is_folder;
    if is_folder {
        walk.folder(path);
    } else if let Some(why) = unreadable(local.flags, local.method) {
        walk.unread(&name, why);
    } else if !is_sized {
        walk.unread(&name, "its header does not give its length");
    } else {
        file.seek(SeekFrom::Start(local.content_offset))?;
        let crc32 = (!sums_follow || local.crc32 != 0).then_some(local.crc32);
        let claim =
            (!sums_follow || local.length > 0).then_some(Declared { length: local.length, crc32 });
        let packed = BufReader::new(file.take(local.packed));
        match local.method {
            DEFLATED => walk.entry(path, claim, &mut DeflateDecoder::new(packed)),
            _ => walk.entry(path, claim, &mut { packed }),
        }
    }
    Ok(match sums_follow {
        _ if !is_sized => End::Unknown,
        _ if !reaches(file, end)? => End::Cut,
        true => match descriptor_at(file, end, local.packed)? {
            Some(sums) => {
                local.crc32 = sums.crc32;
                End::At(sums.end)
            }
            None => End::At(end),
        },
        false => End::At(end),
    })
}

/// Reads an entry that has its lengths and checksum in a trailing data descriptor. The deflate
/// stream itself marks the end.
fn read_unsized<T>(
    file: &mut (impl Read + Seek),
    local: &mut LocalHeader,
    path: &[u8],
    walk: &mut Walk<'_, T>,
) -> io::Result<End> {
    file.seek(SeekFrom::Start(local.content_offset))?;
    let mut stream = CrcReader::new(DeflateDecoder::new(BufReader::new(&mut *file)));
    let is_folder = path.ends_with(b"/");
    if is_folder {
        walk.folder(path);
        // Some writers give a folder an empty deflate stream. A limit reached here is reported at
        // the next entry.
        let _ = Counted::new(&mut stream, &walk.tally, walk.limits, false).drain();
    } else {
        walk.entry(path, None, &mut stream);
    }
    let (packed, crc32) = (stream.get_ref().total_in(), stream.crc().sum());
    (local.length, local.packed, local.crc32) = (stream.get_ref().total_out(), packed, crc32);
    let end = local.content_offset.saturating_add(packed);
    let Some(sums) = descriptor_at(file, end, packed)? else {
        return Ok(if reaches(file, end.saturating_add(MIN_DESCRIPTOR_BYTES))? {
            End::Unknown
        } else {
            End::Cut
        });
    };
    if !is_folder && sums.crc32 != crc32 {
        walk.cut(&String::from_utf8_lossy(path), CHECKSUM_MISMATCH);
        walk.mark_damaged();
    }
    Ok(End::At(sums.end))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::{
        Contents, Limits, archive::zip_file::read_zip, stream::random_access::Bytes,
        walk::EntryParser,
    };

    /// `a/one.log` and `a/two.log`, containing `one` and `two`. Written to a stream by Python's
    /// zipfile, so each has a data descriptor.
    const SUMS_FOLLOW: &[u8] = include_bytes!("zip_truncated/sums-follow.zip");
    /// The two logs of `SUMS_FOLLOW`, written to a file, so without data descriptors.
    const SIZED: &[u8] = include_bytes!("zip_truncated/sized.zip");

    fn read(bytes: &[u8]) -> Result<Contents<String>, String> {
        let limits = Limits::default();
        let mut each = |lines: &mut crate::bundle::Lines<'_>| {
            let mut text = String::new();
            while let Some(line) = lines.next_line() {
                text.push_str(line.text());
            }
            text
        };
        let mut walk = Walk::new(&limits, EntryParser::Sequential(&mut each));
        read_zip(&Bytes::of_memory(bytes.to_vec()), &mut walk).map_err(|why| why.text)?;
        Ok(walk.finish(false))
    }

    #[test]
    fn truncation_at_any_offset_keeps_complete_entries_and_is_reported() {
        for archive in [SUMS_FOLLOW, SIZED] {
            let whole = read(archive).unwrap();
            assert!(whole.unread.is_empty() && whole.entries.len() == 2, "{:?}", whole.unread);
            let mut most = 0;
            for cut in 4..archive.len() {
                let Ok(part) = read(&archive[..cut]) else {
                    assert_eq!(most, 0, "{cut}: what less showed, more does not");
                    continue;
                };
                assert!(
                    part.unread.iter().any(|it| it.why.contains("the archive is cut off")),
                    "{cut}: {:?}",
                    part.unread
                );
                let read = part
                    .entries
                    .iter()
                    .filter(|entry| whole.entries.iter().any(|it| it.content == entry.content))
                    .count();
                assert!(read >= most, "{cut}: {read} after {most}");
                most = read;
            }
            assert_eq!(most, 2);
            // If only the central directory is damaged, the evidence is unchanged.
            let part = read(&archive[..archive.len() - 1]).unwrap();
            assert_eq!(part.digest, whole.digest);
            assert!(
                part.unread[0]
                    .why
                    .ends_with("the directory follows a/two.log: no entry is missing"),
                "{:?}",
                part.unread
            );
        }
    }

    #[test]
    fn the_checksum_in_a_data_descriptor_is_verified() {
        let at = SUMS_FOLLOW.windows(4).position(|four| four == b"PK\x07\x08").unwrap();
        let mut bytes = SUMS_FOLLOW[..SUMS_FOLLOW.len() - 1].to_vec();
        bytes[at + 4] ^= 1;
        let contents = read(&bytes).unwrap();
        assert_eq!(contents.entries.len(), 2);
        assert!(
            contents
                .unread
                .iter()
                .any(|it| it.path.raw() == "one.log" && it.why == CHECKSUM_MISMATCH),
            "{:?}",
            contents.unread
        );
    }
}
