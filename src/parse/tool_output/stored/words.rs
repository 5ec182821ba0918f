//! The last lines of a container's log, as its pod keeps them: lines of their own, or one string with `\n` in it.

use crate::bundle::{Held, Line};

/// Most bytes of them that are kept of a pod: the kubelet keeps 12 KiB.
const MOST: usize = 64 * 1024;

/// What stands of a value in a line.
#[derive(Clone, Copy, Debug)]
pub(super) enum Value<'a> {
    /// A line of a block of lines.
    Line(&'a str),
    /// Words without escapes.
    Plain(&'a str),
    /// What stands between quotation marks.
    Escaped(&'a str),
}

impl<'a> Value<'a> {
    /// The words of a short value.
    pub(super) fn word(self) -> &'a str {
        let (Self::Line(text) | Self::Plain(text) | Self::Escaped(text)) = self;
        text
    }
}

/// The lines, each with the place where it begins.
#[derive(Debug, Default)]
pub(super) struct Words {
    lines: Vec<Held>,
    bytes: usize,
    /// What stands between the last line and the piece that goes on with it, where it is not at its end.
    joint: Option<&'static str>,
}

impl Words {
    /// What comes next is another value.
    pub(super) fn close(&mut self) {
        self.joint = None;
    }

    /// Takes what stands of them in a line.
    pub(super) fn take(&mut self, value: Value<'_>, line: Line<'_>) {
        match value {
            Value::Line(text) => {
                self.joint = None;
                self.go_on(line, text, text.to_owned());
            }
            Value::Plain(text) => self.plain(line, text),
            Value::Escaped(text) => self.escaped(line, text),
        }
    }

    /// What stands of a string in this line, without escapes. It may have begun in an earlier one.
    fn plain(&mut self, line: Line<'_>, text: &str) {
        self.go_on(line, text, text.to_owned());
        self.joint = Some(" ");
    }

    /// The same of a string between quotation marks.
    fn escaped(&mut self, line: Line<'_>, raw: &str) {
        // Where YAML breaks a string a blank was, or nothing if a backslash ends the line.
        let cut = raw.strip_suffix('\\').filter(|text| text.bytes().rev().take_while(|byte| *byte == b'\\').count() % 2 == 0);
        let mut rest = cut.unwrap_or(raw);
        loop {
            let end = line_end(rest);
            let part = end.and_then(|end| rest.get(..end)).unwrap_or(rest);
            self.go_on(line, part, unescaped(part));
            let Some(behind) = end.and_then(|end| rest.get(end + 2..)) else { break };
            rest = behind;
        }
        self.joint = Some(if cut.is_some() { "" } else { " " });
    }

    /// Puts words behind the last line if that is not at its end, else into one of their own.
    fn go_on(&mut self, line: Line<'_>, raw: &str, words: String) {
        self.bytes += words.len();
        if self.bytes > MOST {
            return;
        }
        let mut held = line.with_text(raw).hold();
        match self.lines.last_mut().zip(self.joint.take()) {
            Some((last, joint)) => {
                let whole = [last.text(), joint, &words].concat();
                last.join(&held, whole);
            }
            None => {
                held.show(words);
                self.lines.push(held);
            }
        }
    }

    pub(super) fn append(&mut self, other: Self) {
        self.bytes += other.bytes;
        if self.bytes <= MOST {
            self.lines.extend(other.lines);
        }
        self.joint = None;
    }

    /// The lines that say something.
    pub(super) fn into_lines(self) -> Vec<Held> {
        self.lines.into_iter().filter(|line| !line.text().trim().is_empty()).collect()
    }
}

/// Where the next `\n` stands.
fn line_end(text: &str) -> Option<usize> {
    let mut bytes = text.bytes().enumerate();
    while let Some((at, byte)) = bytes.next() {
        if byte == b'\\' && bytes.next().is_some_and(|(_, next)| next == b'n') {
            return Some(at);
        }
    }
    None
}

/// A string's words without the escapes of JSON and YAML.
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
        out.push(u32::from_str_radix(&code, 16).ok().and_then(char::from_u32).unwrap_or(char::REPLACEMENT_CHARACTER));
    }
    out
}
