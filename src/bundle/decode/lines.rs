//! Reads an entry's text line by line, in bounded memory.

use std::{
    borrow::Cow,
    cell::Cell,
    io::{self, Read},
};

use encoding_rs::{Encoding, UTF_8};
use memchr::{memchr, memrchr};

use super::encoding::LineDecoder;
use crate::bundle::source::{Line, Source};

/// Maximum size of the buffer, in bytes.
const MAX_BUFFER_BYTES: usize = 256 * 1024;
/// If a partial line shorter than this remains, the buffer is refilled after it, so that the line
/// need not be read separately.
const REFILL_THRESHOLD_BYTES: usize = 4 * 1024;
/// The initial size of the buffer, in bytes.
const INITIAL_BUFFER_BYTES: usize = 8 * 1024;

/// The upcoming text of an entry, for parsers that process many lines at once. It contains no
/// carriage returns.
#[derive(Clone, Copy, Debug)]
pub struct Block<'a> {
    /// The entry.
    pub source: &'a Source,
    /// The text. It starts at the beginning of a line; the last line may be incomplete.
    pub text: &'a str,
    /// The number of bytes consumed, always a whole number of lines.
    pub at: usize,
    /// The number of lines of the entry consumed so far.
    pub number: u64,
    /// Maximum line length in bytes; longer lines are truncated.
    pub max_line_bytes: usize,
}

impl<'a> Block<'a> {
    /// Returns the complete unread lines, stopping before a line that is too long.
    pub fn whole_lines(self) -> impl Iterator<Item = &'a str> {
        let mut rest = self.text.get(self.at..).unwrap_or_default();
        std::iter::from_fn(move || {
            let (line, behind) = rest.split_at_checked(memchr(b'\n', rest.as_bytes())?)?;
            rest = behind.get(1..)?;
            (line.len() <= self.max_line_bytes).then_some(line)
        })
    }

    /// Reads the next complete line, like [`Lines::next_line`]. A lone NUL is the remainder of a
    /// UTF-16 newline and is dropped.
    pub fn next_line(&mut self) -> Option<Line<'a>> {
        let text = self.whole_lines().next()?;
        self.advance(text.len() + 1, 1);
        Some(self.source.line(self.number, if text == "\0" { "" } else { text }))
    }

    /// Skips `bytes` bytes, which must be exactly `lines` complete lines.
    pub fn advance(&mut self, bytes: usize, lines: u64) {
        (self.at, self.number) = (self.at + bytes, self.number + lines);
    }
}

/// Reads an entry line by line. Memory use is bounded by the maximum line length.
pub struct Lines<'r> {
    source: Source,
    from: &'r mut dyn Read,
    max_line_bytes: usize,
    /// The read buffer.
    block: Vec<u8>,
    at: usize,
    filled: usize,
    /// The end of the part of the buffer known to be UTF-8 without carriage returns; 0 if not
    /// checked yet.
    plain: usize,
    /// Whether lines end with a bare carriage return, as on classic Macs and in some spreadsheets;
    /// `None` before the first read.
    has_cr_line_endings: Option<bool>,
    ended: bool,
    number: u64,
    raw: Vec<u8>,
    decoder: LineDecoder,
    text: String,
    truncated_lines: u64,
    /// Whether the last line that was returned goes on beyond the length limit.
    is_within_line: bool,
    /// The line at which a parser found the text incomplete, and the reason.
    cut: Option<(u64, &'static str)>,
    error: Option<io::Error>,
}

thread_local! {
    /// A buffer kept for the next entry: an archive has hundreds of entries, and most are small.
    static SPARE: Cell<Vec<u8>> = const { Cell::new(Vec::new()) };
}

impl Drop for Lines<'_> {
    fn drop(&mut self) {
        let block = std::mem::take(&mut self.block);
        // This fails only if the thread is exiting, when no spare is needed.
        let _ = SPARE.try_with(|spare| spare.set(block));
    }
}

impl<'r> Lines<'r> {
    pub(in crate::bundle) fn new(
        source: Source,
        from: &'r mut dyn Read,
        max_line_bytes: usize,
    ) -> Self {
        Self {
            source,
            from,
            max_line_bytes,
            block: SPARE.try_with(Cell::take).unwrap_or_default(),
            at: 0,
            filled: 0,
            plain: 0,
            has_cr_line_endings: None,
            ended: false,
            number: 0,
            raw: Vec::new(),
            decoder: LineDecoder::default(),
            text: String::new(),
            truncated_lines: 0,
            is_within_line: false,
            cut: None,
            error: None,
        }
    }

    /// The entry.
    pub fn source(&self) -> &Source {
        &self.source
    }

    /// The number of lines that were truncated at the length limit.
    pub fn truncated_lines(&self) -> u64 {
        self.truncated_lines
    }

    /// Counts a long line that was read in parts, of which only the first was used.
    pub fn count_truncated_line(&mut self) {
        self.truncated_lines += 1;
    }

    /// Records that the content is incomplete at the current line, although its bytes were read.
    pub fn note_cut(&mut self, why: &'static str) {
        self.cut.get_or_insert((self.number, why));
    }

    pub(in crate::bundle) fn cut(&self) -> Option<(u64, &'static str)> {
        self.cut
    }

    /// The length limit of a line, in bytes.
    pub fn max_line_bytes(&self) -> usize {
        self.max_line_bytes
    }

    /// The number of lines read so far.
    pub fn number(&self) -> u64 {
        self.number
    }

    /// Returns up to 256 KiB of upcoming bytes without consuming them.
    pub fn peek(&mut self) -> &[u8] {
        if self.at == self.filled {
            self.fill();
        }
        self.rest()
    }

    /// Returns the next `bytes` bytes without consuming them, or fewer at the end of the entry.
    pub fn peek_exactly(&mut self, bytes: usize) -> &[u8] {
        if self.rest().len() < bytes {
            self.refill();
        }
        let rest = self.rest();
        rest.get(..bytes).unwrap_or(rest)
    }

    /// Returns the unread part of the buffer.
    fn rest(&self) -> &[u8] {
        self.block.get(self.at..self.filled).unwrap_or_default()
    }

    /// Returns the upcoming lines as one block, or `None` if the next line is not plain UTF-8
    /// without carriage returns. Never includes the first line, which may have a byte order mark.
    pub fn block(&mut self) -> Option<Block<'_>> {
        if self.number == 0 {
            return None;
        }
        if self.rest().len() < REFILL_THRESHOLD_BYTES && memchr(b'\n', self.rest()).is_none() {
            self.refill();
        }
        if self.at == self.filled {
            return None;
        }
        if self.plain < self.at || self.plain == 0 {
            self.strip_carriage_returns();
            self.plain = self.at + memchr(b'\r', self.rest()).unwrap_or(self.rest().len());
        }
        let bytes = self.block.get(self.at..self.plain)?;
        let text =
            as_utf8(bytes).or_else(|| as_utf8(bytes.get(..Encoding::utf8_valid_up_to(bytes))?))?;
        self.plain = self.at + text.len();
        (!text.is_empty()).then_some(Block {
            source: &self.source,
            text,
            at: 0,
            number: self.number,
            max_line_bytes: self.max_line_bytes,
        })
    }

    /// Converts CRLF to LF in the buffer if the next line ends with CRLF. A log that passed through
    /// Windows has it on every line.
    fn strip_carriage_returns(&mut self) {
        let rest = self.rest();
        let Some(end) = memchr(b'\n', rest)
            .filter(|end| end.checked_sub(1).and_then(|at| rest.get(at)) == Some(&b'\r'))
        else {
            return;
        };
        // The bytes before `to` are final; the bytes before `from` have been examined.
        let mut from = self.at + end - 1;
        let mut to = from;
        while let Some(rest) = self.block.get(from..self.filled) {
            let returns = rest.iter().take_while(|byte| **byte == b'\r').count();
            let is_kept = rest.get(returns) != Some(&b'\n');
            let begin = if is_kept { from } else { from + returns };
            let after_returns = rest.get(returns..).unwrap_or_default();
            let Some(next) = memchr(b'\r', after_returns) else {
                self.block.copy_within(begin..self.filled, to);
                to += self.filled - begin;
                break;
            };
            let end = from + returns + next;
            self.block.copy_within(begin..end, to);
            (to, from) = (to + end - begin, end);
        }
        self.filled = to;
    }

    /// Skips `bytes` bytes of the upcoming block, which must be exactly `lines` complete lines.
    pub fn advance(&mut self, bytes: usize, lines: u64) {
        self.at = (self.at + bytes).min(self.filled);
        self.number += lines;
    }

    /// Skips the lines before the one in which `find` returns an offset, and returns their number.
    /// The last line in the buffer is never skipped, and so neither is the last line of the entry.
    pub fn skip_to(&mut self, find: impl Fn(&[u8]) -> Option<usize>) -> u64 {
        let rest = self.rest();
        let whole = memrchr(b'\n', rest).and_then(|end| rest.get(..end)).unwrap_or_default();
        let before = find(whole).and_then(|at| whole.get(..at)).unwrap_or(whole);
        let bytes = memrchr(b'\n', before).map_or(0, |end| end + 1);
        let lines = memchr::memchr_iter(b'\n', before).count() as u64;
        self.advance(bytes, lines);
        lines
    }

    /// Ends the text here, so that the rest is neither decoded nor unpacked.
    pub fn skip_rest(&mut self) {
        (self.at, self.ended, self.is_within_line) = (self.filled, true, false);
    }

    /// Returns the entry's first lines, up to `bytes` bytes, as one block. Returns `None` if they
    /// are not plain UTF-8 without carriage returns, or the last line is incomplete.
    pub fn first_block(&mut self, bytes: usize) -> Option<Block<'_>> {
        let end = self.preview_end(bytes);
        let first = self.block.get(self.at..end)?;
        if self.number > 0 || !first.ends_with(b"\n") || memchr(b'\r', first).is_some() {
            return None;
        }
        Some(Block {
            source: &self.source,
            text: as_utf8(first)?,
            at: 0,
            number: self.number,
            max_line_bytes: self.max_line_bytes,
        })
    }

    /// Returns the buffer offset at which a preview of up to `bytes` bytes ends. A short partial
    /// last line is excluded: half a timestamp would not parse, and a log would be mistaken for a
    /// paste.
    fn preview_end(&mut self, bytes: usize) -> usize {
        const MIN_PARTIAL_LINE_BYTES: usize = 1024;
        let ahead = self.peek();
        let first = ahead.get(..bytes).unwrap_or(ahead);
        let whole = memrchr(b'\n', first).map_or(0, |end| end + 1);
        let is_cut =
            first.len() < ahead.len() && whole > 0 && first.len() - whole < MIN_PARTIAL_LINE_BYTES;
        let length = if is_cut { whole } else { first.len() };
        self.at + length
    }

    /// Returns up to `bytes` upcoming bytes, decoded as their lines will be, without consuming
    /// them.
    pub fn peek_text(&mut self, bytes: usize) -> Cow<'_, str> {
        let end = self.preview_end(bytes);
        let ahead = self.block.get(self.at..end).unwrap_or_default();
        if let Some(text) = as_utf8(ahead) {
            return text.into();
        }
        let mut words = LineDecoder::default();
        let mut text = String::with_capacity(ahead.len());
        for line in ahead.split(|b| *b == b'\n') {
            text.push_str(&words.decode(line));
            text.push('\n');
        }
        text.into()
    }

    /// Takes the error that stopped the reading early, if any.
    pub(in crate::bundle) fn take_error(&mut self) -> Option<io::Error> {
        self.error.take()
    }

    /// The next line, without its line end. Bytes that are neither UTF-8 nor Chinese in GBK become
    /// U+FFFD.
    pub fn next_line(&mut self) -> Option<Line<'_>> {
        self.skip_rest_of_line();
        if !self.gather_part() {
            return None;
        }
        self.number += 1;
        self.skip_rest_of_line();
        Some(self.decode())
    }

    /// Like [`Self::next_line`], but returns a line beyond the length limit in several parts with
    /// the same number.
    pub fn next_part(&mut self) -> Option<Line<'_>> {
        let is_new = !self.is_within_line;
        if !self.gather_part() {
            return None;
        }
        self.number += u64::from(is_new);
        // A part must not end within a character, which has at most three more bytes.
        for _ in 0..3 {
            let is_within = self.is_within_line;
            let next = self.peek().first().copied();
            let Some(byte) = next.filter(|byte| is_within && byte & 0xc0 == 0x80) else { break };
            self.raw.push(byte);
            self.at += 1;
        }
        Some(self.decode())
    }

    /// Whether the next part continues the line.
    pub fn is_within_line(&self) -> bool {
        self.is_within_line
    }

    /// Skips the rest of a long line, and counts it as truncated.
    pub fn skip_rest_of_line(&mut self) {
        if !std::mem::take(&mut self.is_within_line) {
            return;
        }
        let mut is_cut = false;
        while self.at < self.filled || self.fill() {
            let rest = self.rest();
            let end = memchr(b'\n', rest);
            let piece = rest.get(..end.unwrap_or(rest.len())).unwrap_or_default();
            // A carriage return before the newline is not part of the line.
            is_cut |= !piece.is_empty() && piece != b"\r";
            self.at += end.map_or(piece.len(), |end| end + 1);
            if end.is_some() {
                break;
            }
        }
        self.truncated_lines += u64::from(is_cut);
    }

    fn decode(&mut self) -> Line<'_> {
        let mut bytes = self.raw.as_slice();
        if self.number == 1 {
            bytes = bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes);
        }
        // A recorded terminal session may have two carriage returns.
        while let Some(rest) = bytes.strip_suffix(b"\r") {
            bytes = rest;
        }
        self.text.clear();
        self.text.push_str(&self.decoder.decode(bytes));
        self.source.line(self.number, &self.text)
    }

    /// Puts the bytes up to the next newline or the length limit into `raw`; false at the end of
    /// the entry.
    fn gather_part(&mut self) -> bool {
        self.raw.clear();
        self.is_within_line = false;
        let mut found = false;
        while self.at < self.filled || self.fill() {
            found = true;
            let rest = self.block.get(self.at..self.filled).unwrap_or_default();
            let end = memchr(b'\n', rest);
            let piece = rest.get(..end.unwrap_or(rest.len())).unwrap_or_default();
            let room = self.max_line_bytes.max(1).saturating_sub(self.raw.len());
            self.raw.extend_from_slice(piece.get(..room).unwrap_or(piece));
            self.is_within_line = piece.len() > room;
            self.at +=
                if self.is_within_line { room } else { end.map_or(rest.len(), |end| end + 1) };
            if end.is_some() || self.is_within_line {
                break;
            }
        }
        found
    }

    /// Refills the buffer completely, so that previews do not depend on how many bytes each read
    /// returns.
    fn fill(&mut self) -> bool {
        self.at = self.filled;
        self.refill()
    }

    /// Refills the buffer, keeping its unread bytes.
    fn refill(&mut self) -> bool {
        if self.ended {
            return false;
        }
        self.block.copy_within(self.at..self.filled, 0);
        (self.at, self.filled, self.plain) = (0, self.filled - self.at, 0);
        let old = self.filled;
        let block = &mut self.block;
        while !self.ended && self.filled < MAX_BUFFER_BYTES {
            // Most entries are small.
            if self.filled == block.len() {
                block.resize((2 * self.filled).clamp(INITIAL_BUFFER_BYTES, MAX_BUFFER_BYTES), 0);
            }
            let Some(room) = block.get_mut(self.filled..) else { break };
            match self.from.read(room) {
                Ok(0) => self.ended = true,
                Ok(n) => self.filled += n,
                Err(e) if e.kind() == io::ErrorKind::Interrupted => {}
                Err(e) => {
                    self.ended = true;
                    self.error = Some(e);
                }
            }
        }
        self.convert_cr_line_endings(old);
        self.filled > 0
    }

    /// Converts carriage returns to newlines from offset `old` on, if the first block had carriage
    /// returns but no newline.
    fn convert_cr_line_endings(&mut self, old: usize) {
        let Some(new) = self.block.get_mut(old..self.filled) else { return };
        let has_only_cr = || {
            memchr(b'\n', new).is_none() && memchr(b'\r', new).is_some_and(|at| at + 1 < new.len())
        };
        if *self.has_cr_line_endings.get_or_insert_with(has_only_cr) {
            new.iter_mut().filter(|byte| **byte == b'\r').for_each(|byte| *byte = b'\n');
        }
    }
}

/// Validates bytes as UTF-8, four times as fast as the standard library.
fn as_utf8(bytes: &[u8]) -> Option<&str> {
    match UTF_8.decode_without_bom_handling_and_without_replacement(bytes)? {
        Cow::Borrowed(text) => Some(text),
        Cow::Owned(_) => None,
    }
}

#[cfg(test)]
mod tests;
