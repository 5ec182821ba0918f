//! Reads JSON of any structure and size as a stream, and finds the log lines in it. It does not
//! validate: exports arrive cut off, shortened by hand and wrapped by terminals.

use std::collections::BTreeSet;

use memchr::memchr2;
use serde_json::Value;

use super::{
    container::{Container, Member},
    escapes::Unescaped,
    found::{Basis, Found, beginning, lines_in, may_hold_record},
};
use crate::parse::log::{Body, LogLine};

/// Maximum number of open objects and arrays. OpenTelemetry's format, the deepest known, has nine.
const MAX_DEPTH: usize = 1024;

/// Maximum number of bytes read of one line in a string, as of a line in a file.
const MAX_STRING_BYTES: usize = 256 * 1024;

/// Maximum length of a number or a literal, in bytes.
const MAX_WORD_BYTES: usize = 64;

/// Maximum number of bytes in the fields of all open containers.
const MAX_FIELD_BYTES: usize = 2 * 1024 * 1024;

/// The number of lines that stay behind when a long document is handed on in parts. Their labels
/// and copies may still follow.
const UNFINISHED_LINES: usize = 64;

/// A string that is being read.
#[derive(Debug, Default)]
struct OpenString {
    raw: String,
    /// Whether the last character was a backslash that escapes the next one.
    is_escaping: bool,
    /// The number of the line in which it begins.
    number: u64,
    /// The length of the part in that line, if a terminal wrapped it.
    unwrapped: Option<usize>,
    is_cut: bool,
}

/// Reads JSON documents, one after the other.
#[derive(Debug, Default)]
pub(super) struct Documents {
    open: Vec<Container>,
    /// The number of open containers beyond [`MAX_DEPTH`].
    too_deep: usize,
    string: Option<OpenString>,
    word: String,
    found: Vec<Found>,
    /// The paths at which records were found.
    paths: BTreeSet<u32>,
    /// Whether the current document has a record.
    has_record: bool,
    /// The number of the current line.
    number: u64,
    /// The number of strings around this JSON.
    escapings: u8,
    /// Whether a limit kept a part of the current document from being read.
    pub(super) is_partial: bool,
}

impl Documents {
    /// Whether a line begins like a JSON object or array.
    pub(super) fn begins(line: &str) -> bool {
        let next = line.get(1..).and_then(|rest| rest.trim_start().chars().next());
        matches!(
            (line.as_bytes().first(), next),
            (Some(b'{'), None | Some('"')) | (Some(b'['), None | Some('{' | '[' | '"'))
        )
    }

    /// Returns the log lines in JSON that was itself a string.
    pub(super) fn lines_of(text: &str, escapings: u8) -> Vec<Found> {
        let mut documents = Self { escapings, ..Self::default() };
        documents.read(0, text);
        documents.close_all();
        documents.take()
    }

    pub(super) fn is_open(&self) -> bool {
        !self.open.is_empty()
    }

    pub(super) fn is_in_string(&self) -> bool {
        self.string.is_some()
    }

    /// Whether the innermost container is an array, or an object that waits for a value.
    pub(super) fn expects_value(&self) -> bool {
        self.open.last().is_some_and(|inner| !inner.is_object || inner.key.is_some())
    }

    /// The number of lines that were found and not yet taken.
    pub(super) fn pending(&self) -> usize {
        self.found.len()
    }

    /// Reads a line or a part of one. Returns the text that follows the end of the last document.
    pub(super) fn read<'t>(&mut self, number: u64, text: &'t str) -> &'t str {
        if let Some(string) = self.string.as_mut().filter(|string| string.number != number) {
            string.unwrapped.get_or_insert(string.raw.len());
        }
        self.number = number;
        let mut rest = text;
        while !rest.is_empty() {
            if self.string.is_some() {
                rest = self.read_string(rest);
                continue;
            }
            if self.open.is_empty() {
                rest = rest.trim_start_matches([' ', ',']);
                if !Self::begins(rest) {
                    break;
                }
            }
            let is_sign = |byte: u8| matches!(byte, b'"' | b'{' | b'}' | b'[' | b']' | b',' | b':');
            let (word, behind) =
                rest.split_at(rest.bytes().position(is_sign).unwrap_or(rest.len()));
            if self.word.len() + word.trim().len() <= MAX_WORD_BYTES {
                self.word.push_str(word.trim());
            }
            let Some((sign, after)) = behind.split_at_checked(1) else { return "" };
            self.end_word();
            match sign {
                "\"" => self.string = Some(OpenString { number, ..OpenString::default() }),
                "{" | "[" => self.open_container(behind),
                "}" | "]" => self.close_container(Some(after.len())),
                "," => self.open.last_mut().into_iter().for_each(|inner| inner.key = None),
                _ => {}
            }
            rest = after;
        }
        rest
    }

    /// Reads up to the end of the open string, and returns the rest.
    fn read_string<'t>(&mut self, text: &'t str) -> &'t str {
        let Some(string) = &mut self.string else { return text };
        let bytes = text.as_bytes();
        let mut at = usize::from(string.is_escaping);
        let end = loop {
            let Some(next) = bytes.get(at..).and_then(|rest| memchr2(b'"', b'\\', rest)) else {
                break None;
            };
            if bytes.get(at + next) == Some(&b'"') {
                break Some(at + next);
            }
            at += next + 2;
        };
        string.is_escaping = at > bytes.len();
        let (inside, behind) = text.split_at(end.unwrap_or(text.len()));
        if !string.is_cut {
            string.raw.push_str(inside);
        }
        if end.is_some() {
            self.end_string();
        } else if string.raw.len() > MAX_STRING_BYTES {
            self.shorten_string();
        }
        behind.get(1..).unwrap_or_default()
    }

    /// Reads the complete lines of a long string, which may be a whole log.
    fn shorten_string(&mut self) {
        let Some(mut string) = self.string.take() else { return };
        let is_newline = |at: &usize| {
            let before = string.raw.get(..*at).unwrap_or_default();
            (before.len() - before.trim_end_matches('\\').len()) % 2 == 0
        };
        match string.raw.rmatch_indices("\\n").map(|(at, _)| at).find(is_newline) {
            Some(at) if !string.is_cut => {
                let rest = string.raw.split_off(at + 2);
                self.search(&Unescaped::from_json(&string.raw), &string);
                string.raw = rest;
            }
            _ => (string.is_cut, self.is_partial) = (true, true),
        }
        self.string = Some(string);
    }

    /// Ends the open string, at its closing quote or at the end of a truncated line.
    pub(super) fn end_string(&mut self) {
        let Some(string) = self.string.take() else { return };
        let unescaped = Unescaped::from_json(&string.raw);
        if let Some(inner) = self.open.last_mut().filter(|_| self.too_deep == 0)
            && inner.is_object
            && inner.key.is_none()
        {
            return inner.set_key(beginning(&unescaped.text));
        }
        if !self.search(&unescaped, &string) {
            let bytes = 2 * string.raw.len();
            let value = Value::String(unescaped.text);
            self.add(Member::new(value, string.raw, string.number), bytes);
        }
    }

    /// Keeps the lines of a string if one is a record, and returns whether it did.
    fn search(&mut self, unescaped: &Unescaped<'_>, string: &OpenString) -> bool {
        let Some(inner) = self.open.last_mut().filter(|inner| !inner.is_foreign) else {
            return false;
        };
        if !may_hold_record(&unescaped.text) {
            return false;
        }
        let lines = lines_in(unescaped, self.escapings);
        // A list of lines has no key that would mark a panic as one of them.
        let is_listed_panic = !inner.is_object && unescaped.text.starts_with("panic: ");
        if !is_listed_panic && lines.iter().all(|line| line.basis == Basis::Place) {
            return false;
        }
        let path = inner.path_of_value();
        inner.has_record = true;
        self.found.extend(lines.into_iter().map(|mut line| {
            let in_first_line = string.unwrapped.and_then(|length| string.raw.get(..length));
            if let Some(part) = in_first_line.filter(|part| !part.contains(&line.quote)) {
                line.quote = beginning(part).to_owned();
            }
            Found { number: string.number, path, ..line }
        }));
        true
    }

    fn end_word(&mut self) {
        if !self.word.is_empty() {
            let value = serde_json::from_str(&self.word).unwrap_or(Value::Null);
            self.word.clear();
            self.add(Member::new(value, String::new(), self.number), 0);
        }
    }

    fn add(&mut self, member: Member, bytes: usize) {
        let held: usize = self.open.iter().map(|container| container.bytes).sum();
        if let Some(inner) = self.open.last_mut().filter(|_| held + bytes <= MAX_FIELD_BYTES) {
            inner.add(member, bytes);
        }
    }

    /// Opens the object or array with which `text` begins.
    fn open_container(&mut self, text: &str) {
        if self.open.len() < MAX_DEPTH {
            let container = Container::new(self.open.last(), text, self.number, self.found.len());
            self.open.push(container);
        } else {
            (self.too_deep, self.is_partial) = (self.too_deep + 1, true);
        }
    }

    /// Closes the innermost container. `remaining` is the length of the text behind its bracket.
    fn close_container(&mut self, remaining: Option<usize>) {
        if self.too_deep > 0 {
            self.too_deep -= 1;
            return;
        }
        let Some(mut inner) = self.open.pop() else { return };
        if let Some(remaining) = remaining {
            inner.end_at(self.number, remaining);
        }
        let is_outermost = self.open.is_empty();
        let held = inner.close(&mut self.found, &self.paths, (is_outermost, self.escapings));
        if let Some((member, bytes)) = held {
            self.add(member, bytes);
        } else if let Some(last) = self.found.last().filter(|last| last.basis != Basis::Place) {
            const MAX_PATHS: usize = 64;
            if self.paths.len() < MAX_PATHS {
                self.paths.insert(last.path);
            }
        }
    }

    /// Ends a document that was cut off.
    pub(super) fn close_all(&mut self) {
        self.end_string();
        self.word.clear();
        self.too_deep = 0;
        while self.is_open() {
            self.close_container(None);
        }
    }

    /// Takes the lines found so far. Of an open document, the last few stay behind.
    pub(super) fn take(&mut self) -> Vec<Found> {
        let stay = if self.is_open() { UNFINISHED_LINES.min(self.found.len()) } else { 0 };
        let rest = self.found.split_off(self.found.len() - stay);
        let mut taken = std::mem::replace(&mut self.found, rest);
        for container in self.open.iter_mut().rev() {
            container.hand_on(&mut taken);
        }
        self.has_record |= taken.iter().any(|line| line.basis != Basis::Place);
        // An HTTP error of etcd has a `message` too, but no time.
        let is_line = |line: &Found| line.labels.time.is_some() || self.paths.contains(&line.path);
        taken.retain(|line| self.has_record || is_line(line));
        self.has_record &= self.is_open();
        without_copies(taken)
    }
}

/// Keeps one of the copies that a store has of a line under different keys: the original, the
/// parsed fields, the highlighted match.
fn without_copies(lines: Vec<Found>) -> Vec<Found> {
    let mut out: Vec<Found> = Vec::with_capacity(lines.len());
    for mut line in lines {
        match out.last_mut().filter(|last| last.path != line.path && is_copy(last, &line)) {
            Some(last) => {
                if line.basis > last.basis {
                    std::mem::swap(last, &mut line);
                }
                last.labels.inherit(&line.labels);
            }
            None => out.push(line),
        }
    }
    out
}

fn is_copy(one: &Found, other: &Found) -> bool {
    let Some((a, b)) = LogLine::read(&one.text).zip(LogLine::read(&other.text)) else {
        return false;
    };
    // Parsed fields may have the store's time in place of etcd's.
    let is_rebuilt = one.basis != other.basis && matches!(a.body, Body::Zap(_));
    let when = |read: &LogLine<'_>| read.stamp.map(|stamp| stamp.when());
    a.words() == b.words() && (is_rebuilt || when(&a) == when(&b))
}
