//! Reads one entry: detects its type, then decodes its lines or opens it as a nested archive.

use std::io::{self, Read};

use encoding_rs::Encoding;
use sha2::Digest as _;

use super::{
    archive::{compression::Packing, tarball::read_tar, zip_file::read_zip, zip_stream::read_stream},
    decode::{
        encoding::{Utf8, wide},
        file_type::{Archive, Content, kind_behind_hole, kind_of},
        html::{Page, is_page},
        lines::Lines,
        mail::{self, Mails},
        spreadsheet::{Sheet, may_be_sheet},
    },
    limits::Limits,
    source::Source,
    stream::{
        peek::{HOLE, Head, peek},
        random_access::Bytes,
    },
    tally::{Counted, Tally},
    walk::{Contents, Each, Entry, Walk},
};
use crate::text::{escape, hex};

/// The message for an entry that fails its checksum.
pub(super) const SUM_WRONG: &str = "its checksum is not the one that the archive gives: it was altered or damaged";

/// The length and checksum that an archive declares for an entry. They are verified, not trusted.
#[derive(Clone, Copy, Debug)]
pub(super) struct Claim {
    pub(super) length: u64,
    pub(super) crc32: Option<u32>,
}

/// An entry to be read.
pub(super) struct Given<'r> {
    pub(super) claim: Option<Claim>,
    pub(super) from: &'r mut dyn Read,
    /// Random access to the entry's bytes, if they are stored uncompressed. Lets a nested zip archive be read by seeking.
    pub(super) bytes: Option<Bytes>,
}

/// The content of an entry.
#[derive(Debug)]
pub(super) enum Found<T> {
    /// The result of parsing the entry's lines.
    Text(T),
    /// The contents of a nested archive.
    Archive(Contents<T>),
}

/// The result of reading an entry: its content and any problems.
pub(super) struct Outcome<T> {
    pub(super) entry: Option<Entry<Found<T>>>,
    /// The reasons why the entry was not read completely.
    pub(super) cuts: Vec<String>,
    /// The reason why the entry was not read at all.
    pub(super) refusal: Option<String>,
}

impl<T> Outcome<T> {
    /// Creates the outcome for an entry that could not be read.
    pub(super) fn unread(why: String) -> Self {
        Self { entry: None, cuts: Vec::new(), refusal: Some(why) }
    }
}

/// The callback that parses the lines of a text entry.
type Make<'m, T> = &'m mut dyn FnMut(&mut Lines<'_>) -> T;

/// An entry's content with an optional note about missing parts, or the reason why it was not read.
type Reading<T> = Result<(Found<T>, Option<String>), String>;

/// Reads an entry and checks it against the length and checksum that the archive declares.
pub(super) fn read_entry<T>(path: &str, given: Given<'_>, tally: &Tally, limits: &Limits, each: Make<'_, T>) -> Outcome<T> {
    let Given { claim, from, bytes } = given;
    let source = Source::new(path);
    let mut counted = Counted::new(from, tally, limits, limits.sha256);
    let reader = Reader { source: &source, tally, limits };
    let read = reader.read(&mut counted, bytes, each);
    let drained = counted.skip();
    let (length, beyond) = (counted.length(), counted.beyond().map(str::to_owned));
    let (crc32, sha) = counted.sums();
    let is_told = matches!(read, Ok((_, Some(_))));
    let short = match (beyond, drained, claim) {
        // The note already reports where reading stopped.
        (Some(_), ..) | (_, Err(_), _) if is_told => None,
        (Some(why), ..) => Some(format!("read in part: {why}")),
        (None, Err(error), _) => Some(format!("cut off after {length} bytes: {}", escape(&error.to_string()))),
        (None, Ok(_), Some(claim)) if claim.length > length => Some(format!("cut off after {length} of {} bytes", claim.length)),
        (None, Ok(_), Some(claim)) if claim.length < length => {
            Some(format!("it has {length} bytes, and {} by the archive's directory", claim.length))
        }
        (None, Ok(_), Some(claim)) if claim.crc32.is_some_and(|sum| sum != crc32) => Some(SUM_WRONG.to_owned()),
        _ => None,
    };
    let mut cuts: Vec<String> = short.into_iter().collect();
    match read {
        Ok((content, note)) => {
            cuts.extend(note);
            let sha256 = sha.map(|sha| hex(&sha.finalize()));
            Outcome { entry: Some(Entry { source, length, crc32, sha256, content }), cuts, refusal: None }
        }
        Err(why) => Outcome { entry: None, cuts, refusal: Some(why) },
    }
}

/// Reads the first bytes of an entry, skipping a leading hole of NULs, and detects the file type from them.
fn look_at(from: &mut impl Read) -> (Head, Content) {
    let (head, is_behind_hole) = Head::behind_hole(from);
    let kind = if is_behind_hole { kind_behind_hole(&head.bytes) } else { kind_of(&head.bytes) };
    (head, kind)
}

/// The source and the limits for reading one entry.
struct Reader<'r> {
    source: &'r Source,
    tally: &'r Tally,
    limits: &'r Limits,
}

impl Reader<'_> {
    /// Reads an entry as text, as a mail, as compressed data (one layer) or as a nested archive.
    fn read<T>(&self, counted: &mut Counted<'_>, bytes: Option<Bytes>, each: Make<'_, T>) -> Reading<T> {
        let (head, kind) = look_at(counted);
        let encoding = wide(&head.bytes);
        // A tar archive's bytes are counted when its entries are read, so do not count them here too.
        counted.leave_count(matches!(kind, Content::Archive(Archive::Tar)));
        let mut rest = head.before(&mut *counted);
        let read = match kind {
            Content::Text => Ok(self.lines(encoding, &mut rest, each)),
            Content::Mail => self.mail(&mut rest, each),
            Content::Packed(packing) => self.packed(packing, &mut rest, each),
            Content::Archive(archive) => self.archive(archive, None, &mut rest, bytes, each),
            Content::Other(what) if what.contains(':') => Err(what.into()),
            Content::Other(what) => Err(format!("{what}, not text")),
        };
        counted.leave_count(false);
        read
    }

    fn packed<T>(&self, packing: Packing, from: &mut dyn Read, each: Make<'_, T>) -> Reading<T> {
        let (head, mut rest) = peek(packing.unpack(from));
        let name = packing.name();
        match if head.starts_with(&[0; HOLE]) { Content::Text } else { kind_of(&head) } {
            Content::Text => {
                // Count the decompressed bytes too: a small file can contain a very long text.
                let mut inner = Counted::new(&mut rest, self.tally, self.limits, false);
                match look_at(&mut inner) {
                    (head, Content::Text) => Ok(self.lines(wide(&head.bytes), &mut head.before(inner), each)),
                    _ => Err(format!("binary data within {name} is not read; give it as an input of its own")),
                }
            }
            Content::Mail => self.mail(&mut Counted::new(&mut rest, self.tally, self.limits, false), each),
            Content::Packed(inner) => Err(format!("{} within {name} is not read; unpack it once", inner.name())),
            Content::Archive(Archive::Tar) => self.archive(Archive::Tar, Some(packing), &mut rest, None, each),
            Content::Archive(Archive::Zip) => {
                let mut inner = Counted::new(&mut rest, self.tally, self.limits, false);
                self.archive(Archive::Zip, Some(packing), &mut inner, None, each)
            }
            Content::Other(what) => {
                let what = what.split([':', ',']).next().unwrap_or(what);
                Err(format!("{what} within {name} is not read; give it as an input of its own"))
            }
        }
    }

    /// Fails with an explanation if a nested archive exceeds the depth limit.
    fn may_open(&self, what: &str) -> Result<(), String> {
        match self.tally.depth() {
            depth if depth < self.limits.layers => Ok(()),
            0 => Err(format!("{what}: give it as an input of its own")),
            depth => Err(format!(
                "{what} below {depth} archives of the input, where no more is read: take it out, and give it as an input of its own"
            )),
        }
    }

    /// Reads the body and attachments of a mail like the entries of an archive.
    fn mail<T>(&self, from: &mut dyn Read, each: Make<'_, T>) -> Reading<T> {
        let mut held = Vec::new();
        let error = from.take(mail::MOST_BYTES + 1).read_to_end(&mut held).err();
        if held.len() as u64 > mail::MOST_BYTES {
            return Err("a very large mail: save what is attached to it, and give that".to_owned());
        }
        let note = error.map(|error| format!("cut off after {} bytes: {}", held.len(), escape(&error.to_string())));
        mail::end_lines(&mut held);
        let Some(mails) = Mails::read(&held) else {
            let (found, cut) = self.lines(None, &mut held.as_slice(), each);
            return Ok((found, note.or(cut)));
        };
        self.may_open("a mail with attachments")?;
        let mut walk = Walk::within(self.limits, self.tally.within_archive(), Each::InTurn(each));
        mails.each(&mut |name, mut bytes| walk.entry(name.as_bytes(), None, &mut bytes));
        Ok((Found::Archive(walk.finish(false)), note))
    }

    /// Reads a nested archive in the same way as a top-level input.
    fn archive<T>(
        &self,
        archive: Archive,
        packing: Option<Packing>,
        from: &mut dyn Read,
        bytes: Option<Bytes>,
        each: Make<'_, T>,
    ) -> Reading<T> {
        let packed = packing.map(|packing| format!(" within {}", packing.name())).unwrap_or_default();
        self.may_open(&format!("{}{packed}", archive.name()))?;
        let mut walk = Walk::within(self.limits, self.tally.within_archive(), Each::InTurn(each));
        let note = match archive {
            Archive::Tar => {
                read_tar(from, &mut walk);
                None
            }
            Archive::Zip => self.zip(from, bytes, &mut walk)?,
        };
        Ok((Found::Archive(walk.finish(false)), note))
    }

    /// Reads a zip archive through its central directory if it is seekable or fits in memory; otherwise reads it sequentially.
    fn zip<T>(&self, from: &mut dyn Read, bytes: Option<Bytes>, walk: &mut Walk<'_, T>) -> Result<Option<String>, String> {
        let refused = |why: String| format!("a zip archive that cannot be read: {why}");
        if let Some(bytes) = bytes {
            // Drain the stream to compute its checksum. The caller detects and reports any problem with it.
            let _ = io::copy(from, &mut io::sink());
            return read_zip(&bytes, walk).map(|()| None).map_err(refused);
        }
        let mut held = Vec::new();
        let error = from.take(self.limits.held_bytes.saturating_add(1)).read_to_end(&mut held).err();
        if error.is_none() && held.len() as u64 > self.limits.held_bytes {
            return read_stream(io::Cursor::new(held).chain(from), walk).map(|()| None).map_err(refused);
        }
        let note = error.map(|error| format!("cut off after {} bytes: {}", held.len(), escape(&error.to_string())));
        read_zip(&Bytes::of_memory(held), walk).map_err(|why| refused(note.clone().unwrap_or(why)))?;
        Ok(note)
    }

    fn lines<T>(
        &self,
        encoding: Option<&'static Encoding>,
        from: &mut dyn Read,
        each: Make<'_, T>,
    ) -> (Found<T>, Option<String>) {
        let mut decoded;
        let from: &mut dyn Read = match encoding {
            Some(encoding) => {
                decoded = Utf8::new(from, encoding);
                &mut decoded
            }
            None => from,
        };
        let (head, shown) = peek(from);
        let mut shown: Box<dyn Read + '_> = if is_page(&head) { Box::new(Page::new(shown)) } else { Box::new(shown) };
        let (head, mut text) = peek(&mut shown);
        let mut records;
        let from: &mut dyn Read = if may_be_sheet(&head) {
            records = Sheet::new(text);
            &mut records
        } else {
            &mut text
        };
        let most = self.limits.line_bytes;
        let mut lines = Lines::new(self.source.clone(), from, most);
        let content = each(&mut lines);
        while lines.next_line().is_some() {}
        let note = match (lines.take_error(), lines.cut_lines()) {
            (Some(error), _) => Some(format!("cut off in line {}: {}", lines.number(), escape(&error.to_string()))),
            (None, 0) => None,
            (None, 1) => Some(format!("a line is longer than {most} bytes and was read up to there")),
            (None, n) => Some(format!("{n} lines are longer than {most} bytes and were read up to there")),
        };
        (Found::Text(content), note)
    }
}
