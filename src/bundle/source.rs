//! Lines of an entry, and the citations that point to them. A citation can only be created from a
//! line that was read.

pub(super) mod buffer;

use std::{
    cmp::Ordering,
    sync::{Arc, OnceLock},
};

use crate::text::{Untrusted, escape};

/// Maximum number of characters that a quote keeps; the rest is replaced by `…`.
const EXCERPT_CHARS: usize = 480;

/// An entry's path, which is final only after the whole input was read. Only then are the top
/// folder, the input's number and the path of the enclosing archive known.
#[derive(Debug)]
struct Path {
    original: Box<str>,
    /// The nested archive that holds the entry.
    archive: Option<Source>,
    /// The byte offset in `original` of the part below the top folder.
    below_top: OnceLock<usize>,
    full_path: OnceLock<Box<str>>,
}

impl Path {
    fn get(&self) -> &str {
        let below_top = || self.below_top.get().and_then(|at| self.original.get(*at..));
        self.full_path.get().map(|placed| &**placed).or_else(below_top).unwrap_or(&self.original)
    }
}

/// Identifies one entry of an input. Only the readers in this module create sources, and only a
/// source's lines create citations.
#[derive(Clone, Debug)]
pub struct Source {
    path: Arc<Path>,
}

impl Source {
    /// Creates a source from the entry's path as it was read.
    pub(crate) fn new(path: &str) -> Self {
        Self::within(None, path)
    }

    /// Like [`Source::new`], for an entry that may be in a nested archive.
    pub(super) fn within(archive: Option<Source>, path: &str) -> Self {
        Self {
            path: Arc::new(Path {
                original: path.into(),
                archive,
                below_top: OnceLock::new(),
                full_path: OnceLock::new(),
            }),
        }
    }

    /// The path, relative to the top of the input.
    pub fn path(&self) -> &str {
        self.path.get()
    }

    /// Returns the paths of the enclosing archives and of the entry as they were read. They identify
    /// it within its input before the final path is known.
    pub(crate) fn route(&self) -> String {
        let archive = self.path.archive.as_ref().map(Source::route).unwrap_or_default();
        // No path has two slashes in a row.
        format!("{archive}//{}", self.path.original)
    }

    /// Strips the top folder, `top` bytes long, from the path of this entry and of all its
    /// citations. Call once, when all paths are known.
    pub(super) fn strip_top(&self, top: usize) {
        // A second call would change nothing.
        let _ = self.path.below_top.set(top);
    }

    /// Sets the final path, which includes the input's number (if there are several) and the
    /// enclosing archive. Call once, after all inputs were read.
    pub(super) fn set_full_path(&self, path: &str) {
        let _ = self.path.full_path.set(path.into());
    }

    /// A line of this entry. `number` counts from 1.
    pub(crate) fn line<'a>(&'a self, number: u64, text: &'a str) -> Line<'a> {
        Line { source: self, position: number, start: number, end: number, text, raw: None }
    }
}

/// One line of an entry without its line ending, or a record that copy and paste split over several
/// lines.
#[derive(Clone, Copy, Debug)]
pub struct Line<'a> {
    source: &'a Source,
    position: u64,
    start: u64,
    end: u64,
    text: &'a str,
    /// The text in the file, if `text` differs from it.
    raw: Option<&'a str>,
}

impl<'a> Line<'a> {
    /// The text, without line ending and byte order mark. It is untrusted input: wrap anything you
    /// keep in [`Untrusted`].
    pub fn text(&self) -> &'a str {
        self.text
    }

    /// The line's number in reading order, starting at 1: see [`Citation::position`].
    pub fn number(&self) -> u64 {
        self.position
    }

    /// The number by which the line is cited.
    pub fn number_in_file(&self) -> u64 {
        self.start
    }

    /// The path of the entry.
    pub fn path(&self) -> &'a str {
        self.source.path()
    }

    /// Returns the line with different text, such as a substring or the text without terminal
    /// artifacts.
    pub fn with_text(self, text: &'a str) -> Line<'a> {
        Line { text, ..self }
    }

    /// Returns a line that is parsed as `text`, and still quoted as this one.
    pub(crate) fn parsed_as(self, text: &'a str) -> Line<'a> {
        Line { text, raw: Some(self.raw.unwrap_or(self.text)), ..self }
    }

    /// The bytes of text in an owned copy, which has both the parsed and the quoted form.
    pub(crate) fn owned_bytes(&self) -> usize {
        self.text.len() + self.raw.map_or(0, str::len)
    }

    /// Returns an owned copy, for lines that can only be interpreted together with their
    /// neighbours.
    pub fn to_owned_line(&self) -> OwnedLine {
        let shown = self.raw.map(|_| self.text.to_owned());
        let raw = self.raw.unwrap_or(self.text).into();
        OwnedLine {
            source: self.source.clone(),
            position: self.position,
            start: self.start,
            end: self.end,
            raw,
            cleaned: shown,
        }
    }

    /// Quotes the line as it appears in the file, even if it was cleaned up for parsing.
    pub fn quote(&self) -> Quote {
        Quote { citation: self.cite(), excerpt: excerpt_of(self.raw.unwrap_or(self.text)) }
    }

    /// Returns the line's location without its text.
    pub fn cite(&self) -> Citation {
        let path = self.source.path.clone();
        Citation { path, position: self.position, line: self.start, end_line: self.end }
    }

    /// Points `citation` at this line. Within one entry, that is much cheaper than [`Line::cite`].
    #[inline]
    pub(crate) fn cite_into(&self, citation: &mut Citation) {
        if !Arc::ptr_eq(&citation.path, &self.source.path) {
            citation.path = self.source.path.clone();
        }
        (citation.position, citation.line, citation.end_line) =
            (self.position, self.start, self.end);
    }
}

/// An owned line. Its text may differ from the file's: cleaned up, or joined with its continuation
/// lines.
#[derive(Clone, Debug)]
pub struct OwnedLine {
    source: Source,
    position: u64,
    start: u64,
    end: u64,
    /// Shared by the pieces of a line. Otherwise a line with a thousand run-together records would
    /// be copied a thousand times.
    raw: Arc<str>,
    cleaned: Option<String>,
}

impl OwnedLine {
    /// The text to parse.
    pub fn text(&self) -> &str {
        self.cleaned.as_deref().unwrap_or(&self.raw)
    }

    /// Replaces the text to parse. Quotes still show the text in the file.
    pub fn set_text(&mut self, text: String) {
        self.cleaned = (text != *self.raw).then_some(text);
    }

    /// Returns a line at the same place that quotes `part` of this one and is parsed as `text`.
    pub fn narrowed(&self, part: &str, text: String) -> Self {
        let cleaned = (text != part).then_some(text);
        Self { source: self.source.clone(), raw: part.into(), cleaned, ..*self }
    }

    /// Moves the line in the reading order. It is still cited by its number in the file.
    pub fn move_to(&mut self, position: u64) {
        self.position = position;
    }

    /// Merges the lines up to `last` into one record with the given text. Quotes show the first
    /// line.
    pub fn join(&mut self, last: &Self, text: String) {
        self.end = self.end.max(last.end);
        self.cleaned = Some(text);
    }

    /// Borrows this as a [`Line`].
    pub fn line(&self) -> Line<'_> {
        let raw = self.cleaned.is_some().then_some(&*self.raw);
        let (position, start, end) = (self.position, self.start, self.end);
        Line { source: &self.source, position, start, end, text: self.text(), raw }
    }
}

fn excerpt_of(text: &str) -> Untrusted {
    let text = text.trim();
    if text.len() <= EXCERPT_CHARS {
        return text.into();
    }
    // Fast path: most lines are ASCII.
    let is_ascii = text.as_bytes().get(..EXCERPT_CHARS).is_some_and(<[u8]>::is_ascii);
    let cut = if is_ascii {
        Some(EXCERPT_CHARS)
    } else {
        text.char_indices().nth(EXCERPT_CHARS).map(|(cut, _)| cut)
    };
    match cut.and_then(|cut| text.get(..cut)) {
        None => text.into(),
        Some(begin) => [begin, "…"].concat().into(),
    }
}

/// A location in the evidence. It can only be created from a line that was read.
#[derive(Clone, Debug)]
pub struct Citation {
    path: Arc<Path>,
    position: u64,
    line: u64,
    end_line: u64,
}

impl PartialEq for Citation {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other) == Ordering::Equal
    }
}

impl Eq for Citation {}

impl PartialOrd for Citation {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Citation {
    fn cmp(&self, other: &Self) -> Ordering {
        let place = |of: &Self| (of.position, of.line, of.end_line);
        if Arc::ptr_eq(&self.path, &other.path) {
            return place(self).cmp(&place(other));
        }
        (self.path(), place(self)).cmp(&(other.path(), place(other)))
    }
}

impl Citation {
    /// The path of the entry, relative to the top of the input.
    pub fn path(&self) -> &str {
        self.path.get()
    }

    /// First line, from 1.
    pub fn line(&self) -> u64 {
        self.line
    }

    /// The place in reading order, for comparing lines of one entry. It differs from
    /// [`Citation::line`] if a log was put in order of time, or has many records on one line.
    pub fn position(&self) -> u64 {
        self.position
    }

    /// Last line; the same as [`Citation::line`] for one line.
    pub fn end_line(&self) -> u64 {
        self.end_line
    }

    /// Extends the citation to a later line of the same entry.
    pub fn through(mut self, last: &Citation) -> Self {
        if last.path() == self.path() {
            self.end_line = self.end_line.max(last.end_line);
        }
        self
    }
}

/// A location in the evidence, with the text found there.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Quote {
    citation: Citation,
    excerpt: Untrusted,
}

impl Quote {
    /// The location of the quote.
    pub fn citation(&self) -> &Citation {
        &self.citation
    }

    /// Formats the location: `node-1/etcd.log:12`.
    pub fn place(&self) -> String {
        format!("{}:{}", escape(self.citation.path()), self.citation.line())
    }

    /// The quoted text, truncated after 480 characters.
    pub fn excerpt(&self) -> &Untrusted {
        &self.excerpt
    }

    /// Makes this a copy of another quote, in its own memory if possible.
    pub(crate) fn set(&mut self, other: &Self) {
        self.citation.clone_from(&other.citation);
        self.excerpt.set(other.excerpt.raw());
    }

    /// Extends the quote's location to a later line.
    pub fn through(mut self, last: &Citation) -> Self {
        self.citation = self.citation.through(last);
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cleaned_lines_quote_the_original_and_joined_lines_cite_a_range() {
        let source = Source::new("paste.txt");
        let mut held = source.line(3, "> a rec").to_owned_line();
        held.set_text("a rec".into());
        assert_eq!((held.line().text(), held.line().quote().excerpt().raw()), ("a rec", "> a rec"));
        held.join(&source.line(4, "> ord").to_owned_line(), "a record".into());
        let line = held.line();
        let quote = line.with_text("record").quote();
        assert_eq!(
            (quote.citation().line(), quote.citation().end_line(), quote.excerpt().raw()),
            (3, 4, "> a rec")
        );
    }

    #[test]
    fn a_quote_keeps_the_place_and_cuts_a_long_line() {
        let source = Source::new("nodes/a/etcd.log");
        let long = "é".repeat(1000);
        let quote = source.line(7, &long).quote();
        assert_eq!(
            (quote.citation().path(), quote.citation().line(), quote.citation().end_line()),
            ("nodes/a/etcd.log", 7, 7)
        );
        assert_eq!(quote.excerpt().raw(), format!("{}…", "é".repeat(EXCERPT_CHARS)));
    }
}
