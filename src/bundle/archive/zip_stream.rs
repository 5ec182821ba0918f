//! Reads a streamed zip archive that is too large to buffer: reads the entries sequentially, then
//! checks them against the central directory.

use std::io::{self, Read, Seek};

use super::{
    zip_directory::{CentralHeader, Directory, ENCRYPTED, LocalHeader},
    zip_truncated::{ScannedEntries, Stop, TRUNCATED_NOTE, read_in_order},
};
use crate::bundle::reason::{Reason, UnreadKind};
use crate::{
    bundle::{stream::forward_only::Forward, walk::Walk},
    text::escape,
};

/// Reads all available entries. Fails with a message if nothing can be read.
pub(in crate::bundle) fn read_stream<T>(
    stream: impl Read,
    walk: &mut Walk<'_, T>,
) -> Result<(), Reason> {
    walk.wrapping = Some("zip");
    let mut stream = Forward::new(stream);
    let failed = |error: io::Error| escape(&error.to_string()).to_string();
    match read_in_order(&mut stream, walk).map_err(failed)? {
        Stop::NoEntries => {
            return Err("it does not begin with an entry: pass it as a separate input".into());
        }
        Stop::LimitReached => {}
        Stop::Broken(stopped) => {
            walk.damaged(UnreadKind::CutOff.reason(format!("{TRUNCATED_NOTE}; {stopped}")))
        }
        Stop::Directory(read) => {
            if !directory_matches(&mut stream, read).unwrap_or(false) {
                let max_bytes = walk.limits.held_bytes;
                walk.unread(
                    "",
                    format!(
                        "a zip archive of more than {max_bytes} bytes within another archive, read \
                         by its entry headers, although its directory lists links or disagrees \
                         with them: pass it as a separate input"
                    ),
                );
            }
        }
    }
    Ok(())
}

/// Whether the central directory matches the entries that were read, so that tools that use it
/// would see the same files.
fn directory_matches(stream: &mut (impl Read + Seek), read: ScannedEntries) -> io::Result<bool> {
    let ScannedEntries { mut entries, end, .. } = read;
    let mut directory = Directory::starting_at(end);
    let mut claimed = 0_u64;
    while let Some(listed) = directory.next_if_present(stream)? {
        claimed += 1;
        if !entries.remove(&listed.at).is_some_and(|local| is_as_listed(&listed, &local)) {
            return Ok(false);
        }
    }
    Ok(entries.is_empty() && directory.ends_the_archive(stream, claimed)?)
}

/// Whether an entry is a file or folder with a local header that matches the central directory.
fn is_as_listed(listed: &CentralHeader, local: &LocalHeader) -> bool {
    let kind = if listed.name.ends_with(b"/") { 0o040_000 } else { 0o100_000 };
    listed.name == local.name
        && (listed.is_dos || !listed.name.contains(&b'\\'))
        && listed.kind.is_none_or(|listed| listed == kind)
        && listed.method == local.method
        && (listed.flags ^ local.flags) & ENCRYPTED == 0
        && (listed.length, listed.packed, listed.crc32) == (local.length, local.packed, local.crc32)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::{Contents, Limits, Lines, walk::EntryParser};

    /// Two logs in a folder: packed into a stream, and into a file.
    const ARCHIVES: [&[u8]; 2] = [
        include_bytes!("zip_truncated/sums-follow.zip"),
        include_bytes!("zip_truncated/sized.zip"),
    ];

    fn read(bytes: &[u8]) -> Contents<()> {
        let limits = Limits::default();
        let mut each = |lines: &mut Lines<'_>| while lines.next_line().is_some() {};
        let mut walk = Walk::new(&limits, EntryParser::Sequential(&mut each));
        read_stream(bytes, &mut walk).unwrap();
        walk.finish(false)
    }

    fn notes(bytes: &[u8]) -> String {
        read(bytes).unread.iter().map(|it| it.why.as_str()).collect::<Vec<_>>().join("\n")
    }

    /// Returns the offset of the first central directory entry.
    fn listed(bytes: &[u8]) -> usize {
        bytes.windows(4).position(|four| four == b"PK\x01\x02").unwrap()
    }

    #[test]
    fn a_matching_directory_produces_no_notes() {
        for archive in ARCHIVES {
            let contents = read(archive);
            assert!(
                contents.unread.is_empty() && contents.entries.len() == 2,
                "{:?}",
                contents.unread
            );
        }
    }

    #[test]
    fn a_mismatched_directory_or_trailing_data_is_reported() {
        for archive in ARCHIVES {
            let at = listed(archive);
            let altered = |place: usize, byte: u8| {
                let mut bytes = archive.to_vec();
                bytes[place] = byte;
                bytes
            };
            let end = archive.len() - 22;
            // Alters the method, checksum, length, offset, name, entry count and file type (link),
            // and appends data.
            let link = [altered(at + 5, 3), altered(at + 41, 0xa1)]
                .map(|bytes| bytes[at..at + 46].to_vec());
            let mut linked = archive.to_vec();
            linked[at + 5] = link[0][5];
            linked[at + 41] = link[1][41];
            let cases = [
                altered(at + 10, 9),
                altered(at + 16, !archive[at + 16]),
                altered(at + 24, 99),
                altered(at + 42, 1),
                altered(at + 46, b'b'),
                altered(end + 10, 3),
                linked,
                [archive, b"<html>"].concat(),
            ];
            for (number, bytes) in cases.iter().enumerate() {
                assert!(
                    notes(bytes).contains("pass it as a separate input"),
                    "case {number}: {:?}",
                    notes(bytes)
                );
                assert_eq!(read(bytes).entries.len(), 2, "case {number}");
            }
        }
    }

    #[test]
    fn every_bit_flip_is_reported_or_harmless() {
        for archive in ARCHIVES {
            let whole = read(archive).digest;
            for (at, bit) in (0..archive.len()).flat_map(|at| (0..8).map(move |bit| (at, bit))) {
                let mut bytes = archive.to_vec();
                bytes[at] ^= 1 << bit;
                if read_stream(
                    bytes.as_slice(),
                    &mut Walk::new(&Limits::default(), EntryParser::Sequential(&mut |_| ())),
                )
                .is_ok()
                {
                    assert!(
                        !notes(&bytes).is_empty() || read(&bytes).digest == whole,
                        "bit {bit} of byte {at}"
                    );
                }
            }
        }
    }

    #[test]
    fn truncation_is_reported() {
        for archive in ARCHIVES {
            let at = listed(archive);
            for cut in 60..archive.len() {
                let cut_notes = notes(&archive[..cut]);
                let words = if cut < at + 4 { "cut off" } else { "pass it as a separate input" };
                assert!(cut_notes.contains(words), "{cut} of {}: {cut_notes:?}", archive.len());
            }
        }
    }
}
