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
        if !self.gather_line() {
            return None;
        }
        self.number += 1;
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
        Some(self.source.line(self.number, &self.text))
    }

    /// Puts the next line into `raw`, up to the limit; false at the end of the entry.
    fn gather_line(&mut self) -> bool {
        self.raw.clear();
        let mut cut = false;
        let mut found = false;
        loop {
            if self.at == self.filled && !self.fill() {
                break;
            }
            found = true;
            let rest = self.block.get(self.at..self.filled).unwrap_or_default();
            let end = memchr(b'\n', rest);
            let piece = rest.get(..end.unwrap_or(rest.len())).unwrap_or_default();
            let room = self.max_line_bytes.saturating_sub(self.raw.len());
            // A carriage return before the newline is not part of the line.
            cut |= piece.len() > room && piece.get(room..) != Some(b"\r");
            self.raw.extend_from_slice(piece.get(..room).unwrap_or(piece));
            self.at += end.map_or(rest.len(), |end| end + 1);
            if end.is_some() {
                break;
            }
        }
        self.truncated_lines += u64::from(cut);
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
mod tests {
    use super::*;

    fn read(bytes: &[u8], longest: usize) -> (Vec<String>, u64) {
        let mut bytes = bytes;
        let mut lines = Lines::new(Source::new("x"), &mut bytes, longest);
        let mut out = Vec::new();
        while let Some(line) = lines.next_line() {
            out.push(format!("{}:{}", line.number(), line.text()));
        }
        (out, lines.truncated_lines())
    }

    #[test]
    fn line_ends_of_all_kinds_and_a_byte_order_mark_are_taken_off() {
        assert_eq!(read(b"\xef\xbb\xbfa\r\n\nb\nlast", 100).0, ["1:a", "2:", "3:b", "4:last"]);
        assert!(read(b"", 100).0.is_empty());
    }

    #[test]
    fn returns_alone_end_lines_where_there_is_no_other_line_end() {
        assert_eq!(read(b"a\rb\r\rc\r", 100).0, ["1:a", "2:b", "3:", "4:c"]);
        assert_eq!(read(b"a\r", 100).0, ["1:a"]);
        assert_eq!(read(b"a\rb\nc", 100).0, ["1:a\rb", "2:c"], "a program wrote over its own line");
        let text = "a line\r".repeat(3 * MAX_BUFFER_BYTES / 7);
        assert_eq!(read(text.as_bytes(), 100).0.len(), 3 * MAX_BUFFER_BYTES / 7);
    }

    #[test]
    fn a_line_that_is_too_long_is_read_up_to_the_limit_and_the_next_one_whole() {
        let mut text = vec![b'x'; 300_000];
        text.extend_from_slice(b"\nnext\n");
        let (lines, cut) = read(&text, 1000);
        assert_eq!((lines.len(), lines[1].as_str(), cut), (2, "2:next", 1));
        assert!(lines[0].len() < 1010);
    }

    #[test]
    fn peeking_consumes_nothing_and_is_independent_of_read_sizes() {
        struct Drip<'a>(&'a [u8]);
        impl Read for Drip<'_> {
            fn read(&mut self, to: &mut [u8]) -> io::Result<usize> {
                self.0.read(&mut to[..1])
            }
        }
        let mut drip = Drip(b"one\ntwo\n");
        let mut lines = Lines::new(Source::new("x"), &mut drip, 100);
        assert_eq!(lines.peek(), b"one\ntwo\n");
        assert_eq!(lines.next_line().unwrap().text(), "one");
        assert_eq!(lines.peek(), b"two\n");
        assert_eq!(lines.number(), 1);
    }

    #[test]
    fn peek_text_drops_a_short_partial_last_line() {
        let long = ["one\n", &"x".repeat(3000)].concat();
        for (text, bytes, words) in [
            ("one\ntwo\n", 6, "one\n"),
            ("one\ntwo\n", 8, "one\ntwo\n"),
            ("one\ntwo", 9, "one\ntwo"),
            ("one", 2, "on"),
            (&long, 2000, &long[..2000]),
        ] {
            let mut from = text.as_bytes();
            assert_eq!(
                Lines::new(Source::new("x"), &mut from, 100).peek_text(bytes),
                words,
                "{bytes}"
            );
        }
    }

    #[test]
    fn blocks_contain_no_crlf() {
        let texts = [
            "first\r\na\r\nb\r\nc\r\n",
            "first\na\r\n\r\n\r\r\nb\rc\r\nd\ne\r\n",
            "first\r\na\r\nb\rc\r\r\r\nd\n\r\n\r",
            "first\r\na\u{ff}\r\nb\r\n",
        ];
        for text in texts {
            let bytes: Vec<u8> = text.chars().map(|c| u8::try_from(c).unwrap()).collect();
            let mut from = bytes.as_slice();
            let mut lines = Lines::new(Source::new("x"), &mut from, 100);
            let (mut seen, mut at_once) = (Vec::new(), 0);
            while let Some(line) =
                lines.next_line().map(|line| format!("{}:{}", line.number(), line.text()))
            {
                seen.push(line);
                while let Some(block) = lines.block() {
                    let taken: Vec<&str> = block.whole_lines().collect();
                    seen.extend(
                        (block.number + 1..)
                            .zip(&taken)
                            .map(|(number, line)| format!("{number}:{line}")),
                    );
                    at_once += taken.len();
                    let (length, count) =
                        (taken.iter().map(|line| line.len() + 1).sum(), taken.len());
                    if count == 0 {
                        break;
                    }
                    lines.advance(length, u64::try_from(count).unwrap());
                }
            }
            assert_eq!(seen, read(&bytes, 100).0, "{text:?}");
            assert!(at_once > 0, "{text:?}");
        }
        assert_eq!(
            read(b"abcd\r\nabcde\r\nabc\r", 4),
            (vec!["1:abcd".into(), "2:abcd".into(), "3:abc".into()], 1)
        );
    }

    #[test]
    fn bytes_that_are_not_utf8_do_not_stop_the_reading() {
        assert_eq!(read(b"a\xffb\nc", 100).0, ["1:a\u{fffd}b", "2:c"]);
    }

    #[test]
    fn a_line_that_spans_two_buffers_is_in_the_next_block() {
        let line = "a line of a long text\n";
        let text = line.repeat(3 * MAX_BUFFER_BYTES / line.len());
        let mut from = text.as_bytes();
        let mut lines = Lines::new(Source::new("x"), &mut from, 100);
        assert!(lines.next_line().is_some());
        while let Some(block) = lines.block() {
            let taken: Vec<&str> = block.whole_lines().collect();
            assert!(taken.iter().all(|taken| *taken == line.trim_end()));
            let count = taken.len();
            lines.advance(count * line.len(), u64::try_from(count).unwrap());
        }
        assert_eq!(lines.number(), u64::try_from(text.lines().count()).unwrap());
        assert!(lines.next_line().is_none());
    }
}
