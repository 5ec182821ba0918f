//! Detects an entry's file type from its first bytes. For an unreadable type, describes it and
//! suggests what to ask for instead.

use super::{encoding::detect_utf16, mail::is_mail};
use crate::bundle::archive::compression::Compression;
use crate::bundle::reason::{
    Reason,
    UnreadKind::{self, NeedsUnpacking, NoEvidence, Other},
};

/// The file type detected from an entry's first bytes.
pub(in crate::bundle) enum Content {
    Text,
    Mail,
    Compressed(Compression),
    Archive(Archive),
    Other(FileType),
}

/// The supported archive formats.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::bundle) enum Archive {
    Tar,
    Zip,
}

impl Archive {
    /// Returns the format's name, for messages.
    pub(in crate::bundle) fn name(self) -> &'static str {
        match self {
            Self::Tar => "a tar archive",
            Self::Zip => "a zip archive",
        }
    }
}

/// A type of file that is not read.
#[derive(Clone, Copy, Debug)]
pub(in crate::bundle) struct FileType {
    kind: UnreadKind,
    name: &'static str,
    /// The name with what to ask for instead, if there is any advice.
    advice: Option<&'static str>,
}

impl FileType {
    const fn new(kind: UnreadKind, name: &'static str, advice: &'static str) -> Self {
        Self { kind, name, advice: Some(advice) }
    }

    const fn bare(kind: UnreadKind, name: &'static str) -> Self {
        Self { kind, name, advice: None }
    }

    /// Returns the reason for not reading such a file.
    pub(in crate::bundle) fn refusal(self) -> Reason {
        match self.advice {
            Some(advice) => self.kind.reason(advice),
            None => self.kind.reason(format!("{}, not text", self.name)),
        }
    }

    /// Returns the reason for not reading such a file inside a compression.
    pub(in crate::bundle) fn refusal_within(self, packing: &str) -> Reason {
        let kind = if self.kind == NeedsUnpacking { Other } else { self.kind };
        let name = self.name;
        kind.reason(format!("{name} within {packing} is not read; pass it as a separate input"))
    }
}

const IMAGE: FileType = FileType::new(
    Other,
    "an image",
    "an image, which is not read: ask for the text of the command and its output",
);
/// A bbolt file that is not etcd's.
pub(in crate::bundle) const OTHER_DATABASE: FileType =
    FileType::bare(NoEvidence, "a container runtime's database");
const SQLITE_MAGIC: &[u8] = b"SQLite format 3\0";
const SQLITE: FileType =
    FileType::new(NoEvidence, "an SQLite database", "an SQLite database: binary data");
const PROGRAM: FileType = FileType::bare(NoEvidence, "a program");
const CORE_DUMP: FileType = FileType::new(
    Other,
    "a core dump",
    "a core dump: ask for the log of the minutes before it, which has the panic and its stack",
);
const SPLIT: FileType = FileType::new(
    NeedsUnpacking,
    "the first part of a split zip archive",
    "the first part of a split zip archive: unpack all parts together, and give the folder",
);
const EMPTY_ZIP: FileType = FileType::bare(NoEvidence, "an empty zip archive");
const ZEROS: FileType = FileType::bare(Other, "only NUL bytes");
const BINARY: FileType = FileType::bare(Other, "binary data");
const OFFICE: FileType = FileType::new(
    Other,
    "an office document",
    "an office document: ask for the text, saved as a plain file",
);
/// Only the release of sysstat that wrote such a file is sure to read it.
const SAR: FileType = FileType::new(
    Other,
    "a binary file of sar",
    "a binary file of sar: ask for `sadf -d FILE -- -u -W -b -d -p`, run on its host",
);
const PACKETS: FileType = FileType::new(
    Other,
    "a packet capture",
    "a packet capture: ask for `tcpdump -nr FILE` for the minutes in question",
);

/// Minimum length of a first line that counts as proof of text, in bytes.
const MIN_FIRST_LINE_BYTES: usize = 16;

/// Magic numbers of unreadable file types, with their descriptions.
const MAGIC: &[(&[u8], FileType)] = &[
    (b"PK\x05\x06", EMPTY_ZIP),
    (b"PK\x07\x08PK\x03\x04", SPLIT),
    (
        b"7z\xbc\xaf\x27\x1c",
        FileType::new(NeedsUnpacking, "a 7z archive", "a 7z archive: unpack it"),
    ),
    (b"Rar!", FileType::new(NeedsUnpacking, "a rar archive", "a rar archive: unpack it")),
    (b"\x89PNG", IMAGE),
    (b"\xff\xd8\xff", IMAGE),
    (b"GIF8", IMAGE),
    (b"II*\0", IMAGE),
    (b"MM\0*", IMAGE),
    (
        b"%PDF",
        FileType::new(
            Other,
            "a PDF",
            "a PDF, which is not read: ask for the text, saved as a plain file",
        ),
    ),
    (b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1", OFFICE),
    (b"{\\rtf", OFFICE),
    (b"\xff\xfe\0\0", FileType::bare(Other, "UTF-32 text (save it as UTF-8)")),
    (
        b"LPKSHHRH",
        FileType::new(
            Other,
            "a binary journal",
            "a binary journal: ask for `journalctl --file FILE -o short-iso`",
        ),
    ),
    (b"\xd4\xc3\xb2\xa1", PACKETS),
    (b"\x0a\x0d\x0d\x0a", PACKETS),
    (SQLITE_MAGIC, SQLITE),
    // The number of sysstat, and those of its formats.
    (b"\x96\xd5\x70\x21", SAR),
    (b"\x96\xd5\x71\x21", SAR),
    (b"\x96\xd5\x73\x21", SAR),
    (b"\x96\xd5\x75\x21", SAR),
];

pub(in crate::bundle) fn detect_content(head: &[u8]) -> Content {
    if let Some(packing) = Compression::detect(head) {
        return Content::Compressed(packing);
    }
    if let Some(what) =
        detect_office_document(head).or_else(|| detect_elf(head)).or_else(|| detect_image(head))
    {
        return Content::Other(what);
    }
    if head.starts_with(b"PK\x03\x04") {
        return Content::Archive(Archive::Zip);
    }
    if let Some((_, what)) = MAGIC.iter().find(|(magic, _)| head.starts_with(magic)) {
        return Content::Other(*what);
    }
    if head.get(257..262) == Some(b"ustar") {
        return Content::Archive(Archive::Tar);
    }
    if detect_utf16(head).is_some() {
        return Content::Text;
    }
    if is_mail(head) {
        return Content::Mail;
    }
    // A power cut leaves a run of NULs in a log, after complete lines. Other data with many control
    // characters is not a log.
    if begins_with_a_line(head) {
        return Content::Text;
    }
    let control = head.iter().filter(|b| **b < 9 || (14..32).contains(*b) && **b != 27).count();
    if control * 4 > head.len() || looks_random(head, control) {
        Content::Other(BINARY)
    } else {
        Content::Text
    }
}

/// Detects the type of the data after a hole of NULs. Only text is accepted there.
pub(in crate::bundle) fn detect_content_after_hole(head: &[u8]) -> Content {
    match detect_content(head) {
        _ if head.is_empty() => Content::Other(ZEROS),
        Content::Text => Content::Text,
        _ => Content::Other(BINARY),
    }
}

/// Whether the bytes are as evenly distributed as compressed or encrypted data, in which a tenth
/// are control characters and half are not ASCII. No text in any encoding has so many of both.
fn looks_random(head: &[u8], control: usize) -> bool {
    const MIN_SAMPLE_BYTES: usize = 256;
    let high = head.iter().filter(|byte| **byte >= 0x80).count();
    // The last character may be cut.
    let is_utf8 =
        || str::from_utf8(head).map_or_else(|error| error.error_len().is_none(), |_| true);
    head.len() >= MIN_SAMPLE_BYTES
        && control * 20 > head.len()
        && high * 3 > head.len()
        && !is_utf8()
}

/// Whether the first line is complete, long enough and printable ASCII.
fn begins_with_a_line(head: &[u8]) -> bool {
    let line = memchr::memchr(b'\n', head).and_then(|end| head.get(..end));
    line.is_some_and(|line| {
        line.len() >= MIN_FIRST_LINE_BYTES
            && line.iter().all(|b| matches!(*b, b'\t' | b'\r' | b' '..=b'~'))
    })
}

/// Whether the data is an HTML document. Sites send a login page instead of a file if the user is
/// not logged in.
pub(in crate::bundle) fn is_html_document(head: &[u8]) -> bool {
    let begin = head.trim_ascii_start();
    [b"<!doctype html".as_slice(), b"<html"]
        .iter()
        .any(|tag| begin.get(..tag.len()).is_some_and(|b| b.eq_ignore_ascii_case(tag)))
}

/// Whether the data is a database of SQLite, as k3s keeps one in place of etcd.
pub(in crate::bundle) fn is_sqlite(head: &[u8]) -> bool {
    head.starts_with(SQLITE_MAGIC)
}

/// POSIX and GNU tar write `ustar` at byte 257 of the first header.
pub(in crate::bundle) fn is_tar(head: &[u8]) -> bool {
    head.get(257..262) == Some(b"ustar")
}

/// Whether the data is an empty tar archive: two blocks of zeros. A log with a leading hole looks
/// the same, so the file name decides.
pub(in crate::bundle) fn is_empty_tar(name: &str, head: &[u8]) -> bool {
    let is_called_so = name.rsplit('.').take(2).any(|ending| ["tar", "tgz"].contains(&ending));
    is_called_so && head.len() >= 1024 && head.iter().all(|byte| *byte == 0)
}

/// Detects Word, Excel, PowerPoint and OpenDocument files: zip archives recognizable by their first
/// entry.
pub(in crate::bundle) fn detect_office_document(head: &[u8]) -> Option<FileType> {
    let first = head.strip_prefix(b"PK\x03\x04")?.get(26..)?;
    let names: [&[u8]; 7] = [
        b"[Content_Types].xml",
        b"_rels/",
        b"docProps/",
        b"word/",
        b"xl/",
        b"ppt/",
        b"mimetypeapplication/vnd.",
    ];
    let is_named = |name: &&[u8]| {
        first.starts_with(name) || (name.starts_with(b"mimetype") && first.starts_with(b"mimetype"))
    };
    names.iter().any(is_named).then_some(OFFICE)
}

fn detect_elf(head: &[u8]) -> Option<FileType> {
    let kind = head.strip_prefix(b"\x7fELF")?.get(12).copied();
    Some(match kind {
        Some(4) => CORE_DUMP,
        _ => PROGRAM,
    })
}

fn detect_image(head: &[u8]) -> Option<FileType> {
    let is_webp = head.starts_with(b"RIFF") && head.get(8..12) == Some(b"WEBP");
    let is_heic = head.get(4..8) == Some(b"ftyp");
    let is_bmp = head.starts_with(b"BM") && head.get(6..10) == Some(&[0; 4]);
    (is_webp || is_heic || is_bmp).then_some(IMAGE)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn describe(head: &[u8]) -> &'static str {
        match detect_content(head) {
            Content::Text => "text",
            Content::Mail => "a mail",
            Content::Compressed(packing) => packing.name(),
            Content::Archive(archive) => archive.name(),
            Content::Other(what) => what.name,
        }
    }

    #[test]
    fn binary_files_are_identified_with_advice() {
        let zip = |name: &[u8]| [b"PK\x03\x04", [0; 26].as_slice(), name].concat();
        for (head, expected) in [
            (b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR".to_vec(), IMAGE.name),
            (b"RIFF\x10\0\0\0WEBPVP8 ".to_vec(), IMAGE.name),
            (zip(b"[Content_Types].xml"), OFFICE.name),
            (zip(b"mimetypeapplication/vnd.oasis"), OFFICE.name),
            (zip(b"docProps/app.xml"), OFFICE.name),
            (zip(b"etcd.log"), "a zip archive"),
            ([[b'x'; 257].as_slice(), b"ustar\x0000"].concat(), "a tar archive"),
        ] {
            assert_eq!(describe(&head), expected);
        }
        let mut core = b"\x7fELF\x02\x01\x01\0\0\0\0\0\0\0\0\0\x04\0".to_vec();
        assert!(describe(&core).starts_with("a core dump"));
        core[16] = 2;
        assert_eq!(describe(&core), "a program");
    }

    #[test]
    fn a_log_in_which_a_power_cut_left_zeros_is_text_and_zeros_alone_are_not() {
        let log = b"Aug 28 09:36:01 db-1 etcd: open wal error\n".as_slice();
        assert_eq!(describe(&[log, &[0; 900]].concat()), "text");
        assert_eq!(describe(&[0; 1024]), "binary data");
        assert_eq!(
            describe(&[b"\x7fa line of words\n".as_slice(), &[0; 900]].concat()),
            "binary data"
        );
        // A later part of a split archive.
        let packed: Vec<u8> =
            (0..1024u32).map(|at| (at.wrapping_mul(2_654_435_761) >> 24) as u8).collect();
        assert_eq!(describe(&packed), "binary data");
        assert_eq!(describe(&"\u{1b}[1m磁盘\u{8} 慢\n".repeat(60).into_bytes()), "text");
    }

    #[test]
    fn logs_and_answers_are_text() {
        for head in [
            "Aug 28 09:36:01 db-1 etcd: open wal error",
            "{\"level\":\"warn\"}",
            "",
            "BM is a word",
            "+---+\n| a |",
            "\u{1b}[31mred",
        ] {
            assert_eq!(describe(head.as_bytes()), "text", "{head}");
        }
    }
}
