//! Reads one entry: detects its type, then decodes its lines, opens it as a nested archive, or reads
//! it as one of etcd's own files.

use std::io::{self, Read};

use encoding_rs::Encoding;
use sha2::Digest as _;

use super::{
    archive::{
        compression::Compression, tarball::read_tar, zip_file::read_zip, zip_stream::read_stream,
    },
    decode::{
        encoding::{Utf16Reader, detect_utf16},
        file_type::{Archive, Content, OTHER_DATABASE, detect_content, detect_content_after_hole},
        html::{HtmlReader, is_html},
        lines::Lines,
        mail::{self, Mails},
    },
    etcd_file::{EtcdFile, Identified, Identity, identify, skip_spare_wal},
    limits::Limits,
    source::Source,
    stream::{
        peek::{Head, MIN_HOLE_BYTES, peek},
        random_access::Bytes,
    },
    tally::{Counted, Tally},
    walk::{Contents, Entry, EntryParser, Walk},
};
use crate::bundle::reason::{Reason, UnreadKind};
use crate::{
    storage::figures::Unread,
    text::{escape, hex},
};

/// The message for an entry that fails its checksum.
pub(super) const CHECKSUM_MISMATCH: &str =
    "its checksum does not match the one in the archive: it was altered or damaged";

/// The length and checksum that an archive declares for an entry. They are verified, not trusted.
#[derive(Clone, Copy, Debug)]
pub(super) struct Declared {
    pub(super) length: u64,
    pub(super) crc32: Option<u32>,
}

/// An entry to be read.
pub(super) struct EntryInput<'r> {
    /// The entry's path, or the name of a file that was given alone.
    pub(super) name: &'r str,
    pub(super) declared: Option<Declared>,
    pub(super) from: &'r mut dyn Read,
    /// Random access to the entry's bytes, if they are stored uncompressed. Lets a nested zip
    /// archive or a database be read in place.
    pub(super) bytes: Option<Bytes>,
}

/// The content of an entry.
#[derive(Debug)]
pub(super) enum EntryContent<T> {
    /// The result of parsing the entry's lines.
    Text(T),
    /// The contents of a nested archive.
    Archive(Contents<T>),
    /// One of etcd's own files, whose figures are not parsed yet.
    EtcdFile(EtcdFile),
    /// A file that is not worth a note.
    Skipped,
}

/// The result of reading an entry: its content and any problems.
pub(super) struct Outcome<T> {
    pub(super) entry: Option<Entry<EntryContent<T>>>,
    /// The reasons why the entry was not read completely.
    pub(super) truncations: Vec<Reason>,
    /// The reason why the entry was not read at all.
    pub(super) refusal: Option<Reason>,
}

impl<T> Outcome<T> {
    /// Creates the outcome for an entry that could not be read.
    pub(super) fn unread(why: Reason) -> Self {
        Self { entry: None, truncations: Vec::new(), refusal: Some(why) }
    }
}

/// The callback that parses the lines of a text entry.
type ParseFn<'m, T> = &'m mut dyn FnMut(&mut Lines<'_>) -> T;

/// An entry's content with an optional note about missing parts, or the reason why it was not read.
type ReadResult<T> = Result<(EntryContent<T>, Option<Reason>), Reason>;

/// Reads an entry and checks it against the length and checksum that the archive declares.
pub(super) fn read_entry<T>(
    path: &str,
    input: EntryInput<'_>,
    tally: &Tally,
    limits: &Limits,
    each: ParseFn<'_, T>,
) -> Outcome<T> {
    let EntryInput { name, declared: claim, from, bytes } = input;
    let source = Source::within(tally.archive(), path);
    let mut counted = Counted::new(from, tally, limits, limits.sha256);
    let reader = Reader { source: &source, name, tally, limits };
    let mut read = reader.read(&mut counted, bytes, each);
    let drained = counted.skip();
    let (length, beyond) = (counted.length(), counted.exceeded_limit().cloned());
    let (crc32, sha) = counted.checksums();
    let has_note = matches!(read, Ok((_, Some(_))));
    let is_beyond_limit = beyond.is_some();
    let problem = match (beyond, drained, claim) {
        // The note already reports where reading stopped.
        (Some(_), ..) | (_, Err(_), _) if has_note => None,
        // The refusal already gives the reason.
        (None, Err(_), _) if read.is_err() && length == 0 => None,
        (Some(why), ..) => Some(why.kind.reason(format!("read in part: {why}"))),
        (None, Err(error), _) => Some(cut_after(length, &error)),
        (None, Ok(_), Some(claim)) if claim.length > length => Some(
            UnreadKind::CutOff.reason(format!("cut off after {length} of {} bytes", claim.length)),
        ),
        (None, Ok(_), Some(claim)) if claim.length < length => Some(
            format!("it has {length} bytes, and {} by the archive's directory", claim.length)
                .into(),
        ),
        (None, Ok(_), Some(claim)) if claim.crc32.is_some_and(|sum| sum != crc32) => {
            Some(CHECKSUM_MISMATCH.into())
        }
        _ => None,
    };
    if let Ok((EntryContent::EtcdFile(file), _)) = &mut read {
        if is_beyond_limit {
            file.mark_unread(Unread::NoRoom);
        } else if problem.is_some() {
            file.mark_cut();
        }
    }
    let mut cuts: Vec<Reason> = problem.into_iter().collect();
    match read {
        Ok((content, note)) => {
            cuts.extend(note);
            let sha256 = sha.map(|sha| hex(&sha.finalize()));
            Outcome {
                entry: Some(Entry { source, length, crc32, sha256, content }),
                truncations: cuts,
                refusal: None,
            }
        }
        Err(why) => Outcome { entry: None, truncations: cuts, refusal: Some(why) },
    }
}

/// Returns the reason for an entry that ends with an error after `bytes` bytes.
pub(super) fn cut_after(bytes: u64, error: &io::Error) -> Reason {
    let text = format!("cut off after {bytes} bytes: {}", escape(&error.to_string()));
    Reason::of_error(error, UnreadKind::CutOff, text)
}

/// Passes the figures of one of etcd's files to the parser, as the text of its entry.
pub(super) fn parse_figures<T>(
    file: EtcdFile,
    source: &Source,
    limits: &Limits,
    each: ParseFn<'_, T>,
) -> T {
    let text = file.into_text();
    let mut bytes = text.as_bytes();
    each(&mut Lines::new(source.clone(), &mut bytes, limits.line_bytes))
}

/// Skips a leading hole of NULs, and detects the file type from the first bytes.
fn sniff(head: &mut Head, from: &mut impl Read) -> Content {
    if head.skip_hole(from) {
        detect_content_after_hole(head.first())
    } else {
        detect_content(head.first())
    }
}

/// The source and the limits for reading one entry.
struct Reader<'r> {
    source: &'r Source,
    name: &'r str,
    tally: &'r Tally,
    limits: &'r Limits,
}

impl Reader<'_> {
    /// Reads an entry as one of etcd's files, as text, as a mail, as compressed data (one layer) or
    /// as a nested archive.
    fn read<T>(
        &self,
        counted: &mut Counted<'_>,
        bytes: Option<Bytes>,
        each: ParseFn<'_, T>,
    ) -> ReadResult<T> {
        let mut head = Head::read_from(counted);
        let kind = match identify(self.source.path(), self.name, &mut head, counted) {
            Some(Identity::File(file)) => {
                return Ok(self.etcd_file(file, head, counted, bytes.as_ref(), None));
            }
            Some(Identity::SpareWal) => {
                skip_spare_wal(&mut head.chain(counted), bytes.is_none(), self.tally);
                return Ok((EntryContent::Skipped, None));
            }
            Some(Identity::OtherProgram) => Content::Other(OTHER_DATABASE),
            Some(Identity::Zlib) => Content::Compressed(Compression::Zlib),
            None => match head.refusal() {
                Some(error) => {
                    return Err(Reason::of_error(error, UnreadKind::Other, error.to_string()));
                }
                None => sniff(&mut head, counted),
            },
        };
        let encoding = detect_utf16(head.first());
        // A tar archive's bytes are counted when its entries are read, so do not count them here
        // too.
        counted.set_counted_downstream(matches!(kind, Content::Archive(Archive::Tar)));
        let mut rest = head.chain(&mut *counted);
        let read = match kind {
            Content::Text => Ok(self.lines(encoding, &mut rest, each)),
            Content::Mail => self.mail(&mut rest, each),
            Content::Compressed(packing) => self.read_compressed(packing, &mut rest, each),
            Content::Archive(archive) => self.archive(archive, None, &mut rest, bytes, each),
            Content::Other(file_type) => Err(file_type.refusal()),
        };
        counted.set_counted_downstream(false);
        read
    }

    fn etcd_file<T>(
        &self,
        identified: Identified,
        head: Head,
        rest: &mut dyn Read,
        in_place: Option<&Bytes>,
        packing: Option<Compression>,
    ) -> (EntryContent<T>, Option<Reason>) {
        let (mut file, note) =
            EtcdFile::read(identified, head, rest, in_place, self.tally, self.limits);
        if let Some(packing) = packing {
            file.mark_packed(packing.name());
        }
        (EntryContent::EtcdFile(file), note)
    }

    fn read_compressed<T>(
        &self,
        packing: Compression,
        from: &mut dyn Read,
        each: ParseFn<'_, T>,
    ) -> ReadResult<T> {
        let mut unpacked = packing.decompress(from);
        let mut head = Head::read_from(&mut unpacked);
        let kind = match identify(self.source.path(), self.name, &mut head, &mut unpacked) {
            Some(Identity::File(file)) => {
                self.tally.add(head.bytes.len() as u64);
                let mut inner = Counted::new(&mut unpacked, self.tally, self.limits, false);
                return Ok(self.etcd_file(file, head, &mut inner, None, Some(packing)));
            }
            Some(Identity::OtherProgram) => Content::Other(OTHER_DATABASE),
            Some(Identity::Zlib) => Content::Compressed(Compression::Zlib),
            _ if head.bytes.starts_with(&[0; MIN_HOLE_BYTES]) => Content::Text,
            _ => detect_content(head.first()),
        };
        if let Some(error) = head.refusal() {
            return Err(Reason::of_error(error, UnreadKind::Other, error.to_string()));
        }
        let mut rest = head.chain(unpacked);
        let name = packing.name();
        match kind {
            Content::Text => {
                // Count the decompressed bytes too: a small file can contain a very long text.
                let mut inner = Counted::new(&mut rest, self.tally, self.limits, false);
                let mut head = Head::read_from(&mut inner);
                match sniff(&mut head, &mut inner) {
                    Content::Text => {
                        Ok(self.lines(detect_utf16(head.first()), &mut head.chain(inner), each))
                    }
                    _ => Err(format!(
                        "binary data within {name} is not read; pass it as a separate input"
                    )
                    .into()),
                }
            }
            Content::Mail => {
                self.mail(&mut Counted::new(&mut rest, self.tally, self.limits, false), each)
            }
            Content::Compressed(inner) => {
                let text = format!("{} within {name} is not read; unpack it once", inner.name());
                Err(UnreadKind::NeedsUnpacking.reason(text))
            }
            Content::Archive(Archive::Tar) => {
                self.archive(Archive::Tar, Some(packing), &mut rest, None, each)
            }
            Content::Archive(Archive::Zip) => {
                let mut inner = Counted::new(&mut rest, self.tally, self.limits, false);
                self.archive(Archive::Zip, Some(packing), &mut inner, None, each)
            }
            Content::Other(file_type) => Err(file_type.refusal_within(name)),
        }
    }

    /// Fails with an explanation if a nested archive exceeds the depth limit.
    fn check_depth(&self, what: &str) -> Result<(), Reason> {
        match self.tally.depth() {
            depth if depth < self.limits.layers => Ok(()),
            0 => Err(format!("{what}: pass it as a separate input").into()),
            depth => Err(UnreadKind::NeedsUnpacking.reason(format!(
                "{what} inside {depth} levels of archives is not read: extract it, and pass it as a \
                 separate input"
            ))),
        }
    }

    /// Reads the body and attachments of a mail like the entries of an archive.
    fn mail<T>(&self, from: &mut dyn Read, each: ParseFn<'_, T>) -> ReadResult<T> {
        let mut buffer = Vec::new();
        let error = from.take(mail::MAX_MAIL_BYTES + 1).read_to_end(&mut buffer).err();
        if buffer.len() as u64 > mail::MAX_MAIL_BYTES {
            let text = "a very large email: save its attachments and analyze those";
            return Err(UnreadKind::NeedsUnpacking.reason(text));
        }
        let note = error.map(|error| cut_after(buffer.len() as u64, &error));
        mail::normalize_line_endings(&mut buffer);
        let Some(mails) = Mails::read(&buffer) else {
            let (found, cut) = self.lines(None, &mut buffer.as_slice(), each);
            return Ok((found, note.or(cut)));
        };
        self.check_depth("an email with attachments")?;
        let mut walk = Walk::with_tally(
            self.limits,
            self.tally.for_nested_archive(self.source),
            EntryParser::Sequential(each),
        );
        mails.for_each_part(&mut |name, mut bytes| walk.entry(name.as_bytes(), None, &mut bytes));
        Ok((EntryContent::Archive(walk.finish(false)), note))
    }

    /// Reads a nested archive in the same way as a top-level input.
    fn archive<T>(
        &self,
        archive: Archive,
        packing: Option<Compression>,
        from: &mut dyn Read,
        bytes: Option<Bytes>,
        each: ParseFn<'_, T>,
    ) -> ReadResult<T> {
        let packed =
            packing.map(|packing| format!(" within {}", packing.name())).unwrap_or_default();
        self.check_depth(&format!("{}{packed}", archive.name()))?;
        let mut walk = Walk::with_tally(
            self.limits,
            self.tally.for_nested_archive(self.source),
            EntryParser::Sequential(each),
        );
        let note = match archive {
            Archive::Tar => {
                read_tar(from, &mut walk);
                None
            }
            Archive::Zip => self.zip(from, bytes, &mut walk)?,
        };
        Ok((EntryContent::Archive(walk.finish(false)), note))
    }

    /// Reads a zip archive through its central directory if it is seekable or fits in memory;
    /// otherwise reads it sequentially.
    fn zip<T>(
        &self,
        from: &mut dyn Read,
        bytes: Option<Bytes>,
        walk: &mut Walk<'_, T>,
    ) -> Result<Option<Reason>, Reason> {
        let refused =
            |why: Reason| why.kind.reason(format!("a zip archive that cannot be read: {why}"));
        if let Some(bytes) = bytes {
            // Drain the stream to compute its checksum. The caller detects and reports any problem
            // with it.
            let _ = io::copy(from, &mut io::sink());
            return read_zip(&bytes, walk).map(|()| None).map_err(refused);
        }
        let mut buffer = Vec::new();
        let error =
            from.take(self.limits.held_bytes.saturating_add(1)).read_to_end(&mut buffer).err();
        if error.is_none() && buffer.len() as u64 > self.limits.held_bytes {
            return read_stream(io::Cursor::new(buffer).chain(from), walk)
                .map(|()| None)
                .map_err(refused);
        }
        let note = error.map(|error| cut_after(buffer.len() as u64, &error));
        read_zip(&Bytes::of_memory(buffer), walk)
            .map_err(|why| refused(note.clone().unwrap_or(why)))?;
        Ok(note)
    }

    fn lines<T>(
        &self,
        encoding: Option<&'static Encoding>,
        from: &mut dyn Read,
        each: ParseFn<'_, T>,
    ) -> (EntryContent<T>, Option<Reason>) {
        let mut decoded;
        let from: &mut dyn Read = match encoding {
            Some(encoding) => {
                decoded = Utf16Reader::new(from, encoding);
                &mut decoded
            }
            None => from,
        };
        let (head, shown) = peek(from);
        let mut shown: Box<dyn Read + '_> =
            if is_html(&head) { Box::new(HtmlReader::new(shown)) } else { Box::new(shown) };
        let max_line_bytes = self.limits.line_bytes;
        let mut lines = Lines::new(self.source.clone(), &mut shown, max_line_bytes);
        let content = each(&mut lines);
        while lines.next_line().is_some() {}
        let note = match (lines.take_error(), lines.truncated_lines()) {
            (Some(error), _) => {
                let text =
                    format!("cut off in line {}: {}", lines.number(), escape(&error.to_string()));
                Some(Reason::of_error(&error, UnreadKind::CutOff, text))
            }
            (None, 0) => lines.cut().map(|(line, why)| {
                UnreadKind::CutOff.reason(format!("cut off in line {line}: {why}"))
            }),
            (None, 1) => {
                Some(UnreadKind::LongLines.reason(format!(
                    "a line is longer than {max_line_bytes} bytes and was truncated"
                )))
            }
            (None, n) => Some(UnreadKind::LongLines.reason(format!(
                "{n} lines are longer than {max_line_bytes} bytes and were truncated"
            ))),
        };
        (EntryContent::Text(content), note)
    }
}
