//! Parses a zip archive's central directory and headers (APPNOTE.TXT 6.3.10, 4.3 to 4.5). Entries
//! with the same name are kept separate.

use std::io::{self, Read, Seek, SeekFrom};

use memchr::memmem::rfind_iter;

/// The signature and fixed length of each record type, starting with the end of central directory
/// record.
const END: (&[u8], usize) = (b"PK\x05\x06", 22);
const END_64: (&[u8], usize) = (b"PK\x06\x06", 56);
const LOCATOR_64: (&[u8], usize) = (b"PK\x06\x07", 20);
const CENTRAL_HEADER: (&[u8], usize) = (b"PK\x01\x02", 46);
const LOCAL_HEADER: (&[u8], usize) = (b"PK\x03\x04", 30);
/// The optional signature of the data descriptor after an entry (4.3.9).
const DESCRIPTOR_SIGNATURE: &[u8] = b"PK\x07\x08";
/// Minimum size of a data descriptor, in bytes.
pub(in crate::bundle) const MIN_DESCRIPTOR_BYTES: u64 = 12;

/// Flags of an entry (4.4.4): encrypted, and followed by a data descriptor.
pub(in crate::bundle) const ENCRYPTED: u16 = 1;
pub(in crate::bundle) const HAS_DESCRIPTOR: u16 = 1 << 3;

/// The compression method that all writers use (4.4.5).
pub(in crate::bundle) const DEFLATED: u16 = 8;

/// Maximum length of the archive comment, in bytes.
const MAX_COMMENT_LEN: usize = 0xffff;

/// Marks a field that has its real value in a Zip64 record.
const ZIP64_MARKER: u64 = 0xffff_ffff;

/// The location of an archive's central directory, with a cursor over its entries.
#[derive(Debug, PartialEq, Eq)]
pub(in crate::bundle) struct Directory {
    /// The number of entries that the directory declares.
    pub(in crate::bundle) declared_entries: u64,
    /// The number of bytes before the archive.
    pub(in crate::bundle) leading_bytes: u64,
    /// The number of bytes after the archive.
    pub(in crate::bundle) trailing_bytes: u64,
    /// The offset of the directory.
    pub(in crate::bundle) start: u64,
    end: u64,
    next: u64,
}

/// An entry's header in the central directory.
#[derive(Debug, PartialEq, Eq)]
pub(in crate::bundle) struct CentralHeader {
    pub(in crate::bundle) name: Vec<u8>,
    pub(in crate::bundle) flags: u16,
    pub(in crate::bundle) method: u16,
    pub(in crate::bundle) crc32: u32,
    pub(in crate::bundle) packed: u64,
    pub(in crate::bundle) length: u64,
    /// The file type bits of `st_mode`, if the archive was made on Unix.
    pub(in crate::bundle) kind: Option<u32>,
    /// Whether the archive was made on a system that uses `\` as the path separator.
    pub(in crate::bundle) is_dos: bool,
    /// The offset of the entry's local header.
    pub(in crate::bundle) at: u64,
}

/// The header that directly precedes an entry's content.
#[derive(Debug, PartialEq, Eq)]
pub(in crate::bundle) struct LocalHeader {
    pub(in crate::bundle) name: Vec<u8>,
    pub(in crate::bundle) flags: u16,
    pub(in crate::bundle) method: u16,
    pub(in crate::bundle) crc32: u32,
    pub(in crate::bundle) packed: u64,
    pub(in crate::bundle) length: u64,
    /// The offset of the entry's content.
    pub(in crate::bundle) content_offset: u64,
}

impl Directory {
    /// Finds the central directory. Returns `None` if the archive has no end record.
    pub(in crate::bundle) fn find(file: &mut (impl Read + Seek)) -> io::Result<Option<Self>> {
        let whole = file.seek(SeekFrom::End(0))?;
        let from = whole.saturating_sub((END.1 + MAX_COMMENT_LEN) as u64);
        let mut tail = Vec::new();
        file.seek(SeekFrom::Start(from))?;
        file.by_ref().take((END.1 + MAX_COMMENT_LEN) as u64).read_to_end(&mut tail)?;
        for at in rfind_iter(&tail, END.0) {
            let Some(record) = tail.get(at..at + END.1) else { continue };
            let Some(behind) =
                (tail.len() - at - END.1).checked_sub(usize::from(u16_at(record, 20)))
            else {
                continue;
            };
            if let Some(found) =
                Self::from_end_record(file, record, from + at as u64, behind as u64)?
            {
                return Ok(Some(found));
            }
        }
        Ok(None)
    }

    /// Returns the directory that the end record at `at` points to, if there is one.
    fn from_end_record(
        file: &mut (impl Read + Seek),
        record: &[u8],
        at: u64,
        behind: u64,
    ) -> io::Result<Option<Self>> {
        let (mut end, mut claimed) = (at, u64::from(u16_at(record, 10)));
        let (mut bytes, mut offset) =
            (u64::from(u32_at(record, 12)), u64::from(u32_at(record, 16)));
        if (claimed == 0xffff || bytes == ZIP64_MARKER || offset == ZIP64_MARKER)
            && let Some((large_at, large)) = zip64_end_record(file, at)?
        {
            (end, claimed) = (large_at, u64_at(&large, 32));
            (bytes, offset) = (u64_at(&large, 40), u64_at(&large, 48));
        }
        // If the directory ends at this record, any difference from its declared offset is data
        // before the archive. Otherwise use the declared offset.
        for start in [end.checked_sub(bytes), Some(offset)].into_iter().flatten() {
            let Some(before) = start.checked_sub(offset) else { continue };
            if claimed == 0
                || read_at(file, start, CENTRAL_HEADER.0.len())?.as_deref()
                    == Some(CENTRAL_HEADER.0)
            {
                return Ok(Some(Self {
                    declared_entries: claimed,
                    leading_bytes: before,
                    trailing_bytes: behind,
                    start,
                    end,
                    next: start,
                }));
            }
        }
        Ok(None)
    }

    /// Creates a directory that begins at `start` and has an unknown end.
    pub(in crate::bundle) fn starting_at(start: u64) -> Self {
        Self {
            declared_entries: 0,
            leading_bytes: 0,
            trailing_bytes: 0,
            start,
            end: u64::MAX,
            next: start,
        }
    }

    /// Returns the next entry of a directory with an unknown end, or `None` if other data follows.
    pub(in crate::bundle) fn next_if_present(
        &mut self,
        file: &mut (impl Read + Seek),
    ) -> io::Result<Option<CentralHeader>> {
        match record_at(file, self.next)? {
            NextRecord::Directory => self.next(file),
            NextRecord::Other | NextRecord::End => Ok(None),
        }
    }

    /// Whether the entries read are followed by an end record that declares `number` entries and
    /// ends the archive.
    pub(in crate::bundle) fn ends_the_archive(
        &self,
        file: &mut (impl Read + Seek),
        number: u64,
    ) -> io::Result<bool> {
        let mut rest = Vec::new();
        let most = END_64.1 + LOCATOR_64.1 + END.1 + MAX_COMMENT_LEN;
        file.seek(SeekFrom::Start(self.next))?;
        file.take(most as u64 + 1).read_to_end(&mut rest)?;
        let large = rest.starts_with(END_64.0);
        let at = if large { END_64.1 + LOCATOR_64.1 } else { 0 };
        let Some(record) =
            rest.get(at..).filter(|record| record.starts_with(END.0) && record.len() >= END.1)
        else {
            return Ok(false);
        };
        let claimed = if large { u64_at(&rest, 32) } else { u64::from(u16_at(record, 10)) };
        Ok(claimed == number && record.len() == END.1 + usize::from(u16_at(record, 20)))
    }

    /// Returns the next entry. Fails if the directory contains other data.
    pub(in crate::bundle) fn next(
        &mut self,
        file: &mut (impl Read + Seek),
    ) -> io::Result<Option<CentralHeader>> {
        if self.next >= self.end {
            return Ok(None);
        }
        let damaged = || io::Error::other("there is unexpected data");
        let head = read_at(file, self.next, CENTRAL_HEADER.1)?
            .filter(|head| head.starts_with(CENTRAL_HEADER.0))
            .ok_or_else(damaged)?;
        let (name, extra, comment) = (u16_at(&head, 28), u16_at(&head, 30), u16_at(&head, 32));
        let rest = usize::from(name) + usize::from(extra);
        let rest = read_at(file, self.next + CENTRAL_HEADER.1 as u64, rest)?.ok_or_else(damaged)?;
        self.next += CENTRAL_HEADER.1 as u64 + rest.len() as u64 + u64::from(comment);
        let (name, extra) = rest.split_at_checked(usize::from(name)).ok_or_else(damaged)?;
        let sizes = [u32_at(&head, 24), u32_at(&head, 20), u32_at(&head, 42)].map(u64::from);
        let [length, packed, at] = apply_zip64_extra(sizes, extra);
        // APPNOTE 4.4.2.2: 0 is FAT, 3 Unix, 10 NTFS, 14 VFAT, 19 macOS.
        let system = head.get(5).copied().unwrap_or_default();
        let mode = u32_at(&head, 38) >> 16;
        Ok(Some(CentralHeader {
            name: name.to_vec(),
            flags: u16_at(&head, 8),
            method: u16_at(&head, 10),
            crc32: u32_at(&head, 16),
            packed,
            length,
            kind: matches!(system, 3 | 19).then_some(mode & 0o170_000).filter(|kind| *kind != 0),
            is_dos: matches!(system, 0 | 10 | 14),
            at: at.saturating_add(self.leading_bytes),
        }))
    }
}

/// Reads the local header at an offset, if there is one.
pub(in crate::bundle) fn local_header_at(
    file: &mut (impl Read + Seek),
    at: u64,
) -> io::Result<Option<LocalHeader>> {
    let Some(head) =
        read_at(file, at, LOCAL_HEADER.1)?.filter(|head| head.starts_with(LOCAL_HEADER.0))
    else {
        return Ok(None);
    };
    let (name, extra) = (usize::from(u16_at(&head, 26)), usize::from(u16_at(&head, 28)));
    let Some(rest) = read_at(file, at + LOCAL_HEADER.1 as u64, name + extra)? else {
        return Ok(None);
    };
    let Some((name, extra)) = rest.split_at_checked(name) else { return Ok(None) };
    let [length, packed, _] =
        apply_zip64_extra([u64::from(u32_at(&head, 22)), u64::from(u32_at(&head, 18)), 0], extra);
    Ok(Some(LocalHeader {
        name: name.to_vec(),
        flags: u16_at(&head, 6),
        method: u16_at(&head, 8),
        crc32: u32_at(&head, 14),
        packed,
        length,
        content_offset: at + (LOCAL_HEADER.1 + rest.len()) as u64,
    }))
}

/// The kind of data at an offset that has no readable local header.
#[derive(Debug, PartialEq, Eq)]
pub(in crate::bundle) enum NextRecord {
    /// The directory.
    Directory,
    /// The archive ends there, or within a header.
    End,
    Other,
}

/// Classifies the data at an offset where [`local_header_at`] finds no header.
pub(in crate::bundle) fn record_at(
    file: &mut (impl Read + Seek),
    at: u64,
) -> io::Result<NextRecord> {
    Ok(match read_at(file, at, CENTRAL_HEADER.0.len())?.as_deref() {
        Some(head) if head == CENTRAL_HEADER.0 => NextRecord::Directory,
        Some(head) if head != LOCAL_HEADER.0 => NextRecord::Other,
        _ => NextRecord::End,
    })
}

/// The record that follows an entry if its checksum and sizes were unknown when the header was
/// written (4.3.9).
#[derive(Debug, PartialEq, Eq)]
pub(in crate::bundle) struct DataDescriptor {
    pub(in crate::bundle) crc32: u32,
    /// The offset of the descriptor's end.
    pub(in crate::bundle) end: u64,
}

/// Reads the data descriptor after an entry of `packed` compressed bytes, if there is one: with or
/// without signature, Zip64 or not.
pub(in crate::bundle) fn descriptor_at(
    file: &mut (impl Read + Seek),
    at: u64,
    packed: u64,
) -> io::Result<Option<DataDescriptor>> {
    let signed = read_at(file, at, DESCRIPTOR_SIGNATURE.len())?
        .is_some_and(|head| head == DESCRIPTOR_SIGNATURE);
    let begin = at.saturating_add(if signed { DESCRIPTOR_SIGNATURE.len() as u64 } else { 0 });
    for bytes in [12, 20] {
        let Some(found) = read_at(file, begin, bytes)? else { break };
        let declared_size =
            if bytes == 12 { u64::from(u32_at(&found, 4)) } else { u64_at(&found, 4) };
        if declared_size == packed {
            return Ok(Some(DataDescriptor {
                crc32: u32_at(&found, 0),
                end: begin.saturating_add(bytes as u64),
            }));
        }
    }
    Ok(None)
}

/// Whether the archive is at least `end` bytes long.
pub(in crate::bundle) fn reaches(file: &mut (impl Read + Seek), end: u64) -> io::Result<bool> {
    Ok(end == 0 || read_at(file, end - 1, 1)?.is_some())
}

/// Reads the Zip64 end record through the locator that precedes the ordinary end record.
fn zip64_end_record(file: &mut (impl Read + Seek), at: u64) -> io::Result<Option<(u64, Vec<u8>)>> {
    let Some(locator) = at.checked_sub(LOCATOR_64.1 as u64) else { return Ok(None) };
    let Some(found) =
        read_at(file, locator, LOCATOR_64.1)?.filter(|found| found.starts_with(LOCATOR_64.0))
    else {
        return Ok(None);
    };
    // Data before the archive shifts the locator's offset; the record is usually directly before
    // the locator.
    for at in [u64_at(&found, 8), locator.saturating_sub(END_64.1 as u64)] {
        if let Some(record) =
            read_at(file, at, END_64.1)?.filter(|record| record.starts_with(END_64.0))
        {
            return Ok(Some((at, record)));
        }
    }
    Ok(None)
}

/// Replaces the length, compressed length and offset by their values in the Zip64 extra field
/// (4.5.3), where they overflow.
fn apply_zip64_extra(mut sizes: [u64; 3], mut extra: &[u8]) -> [u64; 3] {
    while let Some((head, rest)) = extra.split_at_checked(4) {
        let Some((field, rest)) = rest.split_at_checked(usize::from(u16_at(head, 2))) else {
            break;
        };
        if u16_at(head, 0) == 1 {
            let mut numbers = field.chunks_exact(8).map(|number| u64_at(number, 0));
            for size in sizes.iter_mut().filter(|size| **size == ZIP64_MARKER) {
                *size = numbers.next().unwrap_or(*size);
            }
            break;
        }
        extra = rest;
    }
    sizes
}

/// Reads exactly `bytes` bytes at an offset. Returns `None` if the file is too short.
fn read_at(file: &mut (impl Read + Seek), at: u64, bytes: usize) -> io::Result<Option<Vec<u8>>> {
    let mut out = vec![0; bytes];
    file.seek(SeekFrom::Start(at))?;
    match file.read_exact(&mut out) {
        Ok(()) => Ok(Some(out)),
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => Ok(None),
        Err(error) => Err(error),
    }
}

fn number<const N: usize>(bytes: &[u8], at: usize) -> [u8; N] {
    bytes.get(at..).and_then(|rest| rest.first_chunk()).copied().unwrap_or([0; N])
}

fn u16_at(bytes: &[u8], at: usize) -> u16 {
    u16::from_le_bytes(number(bytes, at))
}

fn u32_at(bytes: &[u8], at: usize) -> u32 {
    u32::from_le_bytes(number(bytes, at))
}

fn u64_at(bytes: &[u8], at: usize) -> u64 {
    u64::from_le_bytes(number(bytes, at))
}
