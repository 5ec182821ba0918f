//! Collects the last lines of a container's log from its pod object, where they are separate lines
//! or one string containing `\n`.

use crate::bundle::{Line, OwnedLine};

/// The maximum number of log bytes kept for one pod. The kubelet keeps 12 KiB.
const MAX_LOG_BYTES: usize = 64 * 1024;

/// The part of a value that is on one line.
#[derive(Clone, Copy, Debug)]
pub(super) enum Value<'a> {
    /// A line of a multi-line block.
    Line(&'a str),
    /// Text without escapes.
    Plain(&'a str),
    /// The text between double quotes, still escaped.
    Escaped(&'a str),
}

impl<'a> Value<'a> {
    /// Returns the raw text.
    pub(super) fn word(self) -> &'a str {
        let (Self::Line(text) | Self::Plain(text) | Self::Escaped(text)) = self;
        text
    }
}

/// The collected log lines, each with the location where it begins.
#[derive(Debug, Default)]
pub(super) struct LogTail {
    lines: Vec<OwnedLine>,
    bytes: usize,
    /// The separator to insert before the next piece, if the last line is unfinished.
    separator: Option<&'static str>,
}

impl LogTail {
    /// Ends the current value, so that the next piece starts a new line.
    pub(super) fn close(&mut self) {
        self.separator = None;
    }

    /// Adds the part of a value that is on this line.
    pub(super) fn push(&mut self, value: Value<'_>, line: Line<'_>) {
        match value {
            Value::Line(text) => {
                self.separator = None;
                self.push_piece(line, text, text.to_owned());
            }
            Value::Plain(text) => self.plain(line, text),
            Value::Escaped(text) => self.escaped(line, text),
        }
    }

    /// Adds a piece of a string without escapes. The string may have begun on an earlier line.
    fn plain(&mut self, line: Line<'_>, text: &str) {
        self.push_piece(line, text, text.to_owned());
        self.separator = Some(" ");
    }

    /// Adds a piece of a double-quoted string, splitting it at each `\n`.
    fn escaped(&mut self, line: Line<'_>, raw: &str) {
        // A YAML line break replaces a space, or nothing if the line ends with a backslash.
        let cut = raw
            .strip_suffix('\\')
            .filter(|text| text.bytes().rev().take_while(|byte| *byte == b'\\').count() % 2 == 0);
        let mut rest = cut.unwrap_or(raw);
        loop {
            let end = line_end(rest);
            let part = end.and_then(|end| rest.get(..end)).unwrap_or(rest);
            self.push_piece(line, part, unescaped(part));
            let Some(behind) = end.and_then(|end| rest.get(end + 2..)) else { break };
            rest = behind;
        }
        self.separator = Some(if cut.is_some() { "" } else { " " });
    }

    /// Appends text to the last line if that is unfinished, and otherwise starts a new line.
    fn push_piece(&mut self, line: Line<'_>, raw: &str, words: String) {
        self.bytes += words.len();
        if self.bytes > MAX_LOG_BYTES {
            return;
        }
        let mut held = line.with_text(raw).to_owned_line();
        match self.lines.last_mut().zip(self.separator.take()) {
            Some((last, joint)) => {
                let whole = [last.text(), joint, &words].concat();
                last.join(&held, whole);
            }
            None => {
                held.set_text(words);
                self.lines.push(held);
            }
        }
    }

    pub(super) fn append(&mut self, other: Self) {
        self.bytes += other.bytes;
        if self.bytes <= MAX_LOG_BYTES {
            self.lines.extend(other.lines);
        }
        self.separator = None;
    }

    /// Returns the lines that are not blank.
    pub(super) fn into_lines(self) -> Vec<OwnedLine> {
        self.lines.into_iter().filter(|line| !line.text().trim().is_empty()).collect()
    }
}

/// Returns the offset of the next `\n` escape.
fn line_end(text: &str) -> Option<usize> {
    let mut bytes = text.bytes().enumerate();
    while let Some((at, byte)) = bytes.next() {
        if byte == b'\\' && bytes.next().is_some_and(|(_, next)| next == b'n') {
            return Some(at);
        }
    }
    None
}

/// Resolves the JSON and YAML escapes in a string.
pub(super) fn unescaped(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    let mut chars = text.chars();
    while let Some(c) = chars.next() {
        if c != '\\' {
            out.push(c);
            continue;
        }
        let digits = match chars.next() {
            Some('t') => {
                out.push('\t');
                continue;
            }
            Some('u') => 4,
            Some('x') => 2,
            other => {
                out.extend(other);
                continue;
            }
        };
        let code: String = chars.by_ref().take(digits).collect();
        out.push(
            u32::from_str_radix(&code, 16)
                .ok()
                .and_then(char::from_u32)
                .unwrap_or(char::REPLACEMENT_CHARACTER),
        );
    }
    out
}
