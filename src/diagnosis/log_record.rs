//! A log line in the one form that all loggers are brought into.
//!
//! Millions of these pass through a spool file, so they borrow their text. All of it is escaped
//! already, as [`Untrusted::escaped`] does it, which frees the tab to separate the parts.

use std::{collections::BTreeMap, fmt::Write};

use jiff::Timestamp;

use super::excerpts::LineLevel;
use crate::text::{Untrusted, escape};

/// A log line among those of all members.
#[derive(Clone, Copy, Debug)]
pub struct LogRecord<'a> {
    /// The time on the axis by which it is ordered; `None` if its whole log has no date.
    pub time: Option<Timestamp>,
    /// The part of that time which the line itself states.
    pub dating: Dating,
    /// The member, or else the host or the file.
    pub label: &'a str,
    /// Whether the label is a member or a host.
    pub is_named: bool,
    /// The level, if the line has one.
    pub level: Option<LineLevel>,
    /// The text.
    pub body: RecordBody<'a>,
    /// The cited path.
    pub path: &'a str,
    /// The number of the line.
    pub line: u64,
}

/// The precision of a line's own date. The rest of its time is that of the line before it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Dating {
    /// It has no date.
    #[default]
    Undated,
    /// It states the second.
    Second,
    /// It states a fraction of a second.
    Exact,
}

impl Dating {
    pub(crate) const ALL: [Self; 3] = [Self::Undated, Self::Second, Self::Exact];
}

/// The text of a log line.
#[derive(Clone, Copy, Debug)]
pub struct RecordBody<'a> {
    /// The program that the line names, unless it is etcd.
    pub program: &'a str,
    /// The place in the source code, if the line has it.
    pub caller: &'a str,
    /// The message.
    pub message: &'a str,
    /// The message and the fields. They are the same in each copy of a line, whatever wraps it.
    pub(crate) content: &'a str,
}

impl<'a> RecordBody<'a> {
    /// Splits the text of a [`BodyWriter`].
    pub(crate) fn stored(mut text: &'a str) -> Self {
        let (program, caller, content) = (next_part(&mut text), next_part(&mut text), text);
        Self { program, caller, message: next_part(&mut text), content }
    }

    /// Returns the names and values of the fields. A name may occur twice.
    pub fn fields(&self) -> impl Iterator<Item = (&'a str, &'a str)> + use<'a> {
        let mut rest = self.content.get(self.message.len() + 1..).unwrap_or_default();
        std::iter::from_fn(move || {
            (!rest.is_empty()).then(|| (next_part(&mut rest), next_part(&mut rest)))
        })
    }

    /// Appends `program: message  name=value`, with names beside ids.
    pub fn push_readable(&self, names: &IdNames, out: &mut String) {
        if !self.program.is_empty() {
            out.extend([self.program, ": "]);
        }
        names.push_named(self.message, out);
        let mut space = "  ";
        for (name, value) in self.fields() {
            let has_space = memchr::memchr(b' ', value.as_bytes()).is_some();
            let quote = if has_space || value.is_empty() { "\"" } else { "" };
            out.extend([space, name, "=", quote]);
            names.push_named(value, out);
            out.push_str(quote);
            space = " ";
        }
    }
}

fn next_part<'a>(text: &mut &'a str) -> &'a str {
    let end = memchr::memchr(b'\t', text.as_bytes()).unwrap_or(text.len());
    let part = text.get(..end).unwrap_or_default();
    *text = text.get(end + 1..).unwrap_or_default();
    part
}

/// Builds the text of one [`RecordBody`] after another from untrusted pieces.
#[derive(Debug, Default)]
pub(crate) struct BodyWriter(String);

impl BodyWriter {
    /// Begins a line. Its message is pushed next.
    pub(crate) fn begin(&mut self, program: &str, caller: &str) {
        self.0.clear();
        self.push(program);
        self.field(caller);
    }

    /// Begins a field. Its value is pushed next.
    pub(crate) fn field(&mut self, name: &str) {
        self.0.push('\t');
        self.push(name);
        self.0.push('\t');
    }

    pub(crate) fn push(&mut self, piece: &str) {
        // Without an early end, the compiler checks many bytes at once.
        if piece.bytes().fold(true, |is_plain, byte| is_plain & matches!(byte, b' '..=b'~')) {
            self.0.push_str(piece);
        } else {
            // Writing to a string cannot fail.
            let _ = write!(self.0, "{}", escape(piece));
        }
    }

    pub(crate) fn as_str(&self) -> &str {
        &self.0
    }
}

/// The names of members by their ids.
#[derive(Clone, Debug, Default)]
pub struct IdNames {
    names: BTreeMap<String, String>,
    /// The domain that all names end with, including its first dot.
    domain: String,
}

impl IdNames {
    /// Ids are hashes of 64 bits. A short one comes from a test, and could be any number.
    const MIN_DIGITS: usize = 10;

    pub(crate) fn new(members: impl Iterator<Item = (u64, Untrusted)>) -> Self {
        let mut names = BTreeMap::new();
        for (id, name) in members {
            let hex = format!("{id:x}");
            if name.raw() != hex {
                // raft lists the voters in decimal.
                names.extend([hex, id.to_string()].map(|id| (id, name.escaped().to_string())));
            }
        }
        let is_shared = |domain: &&str| {
            domain.ends_with(char::is_alphabetic) && names.values().all(|it| it.ends_with(*domain))
        };
        let domain = names.values().find_map(|name| name.get(name.find('.')?..)).filter(is_shared);
        Self { domain: domain.unwrap_or_default().to_owned(), names }
    }

    /// Returns a name without the domain that all members have.
    pub fn short<'n>(&self, name: &'n str) -> &'n str {
        name.strip_suffix(self.domain.as_str()).unwrap_or(name)
    }

    /// Calls `each` with the end of every id in a text, and with its member's escaped name.
    pub fn find<'s>(&'s self, text: &str, mut each: impl FnMut(usize, &'s str)) {
        let byte = |at: usize| text.as_bytes().get(at).copied().unwrap_or_default();
        // No id fits between two of the places that are looked at.
        let mut end = Self::MIN_DIGITS - 1;
        while end < text.len() {
            let mut start = end;
            while byte(end).is_ascii_hexdigit() {
                end += 1;
            }
            while start < end && byte(start.wrapping_sub(1)).is_ascii_hexdigit() {
                start -= 1;
            }
            if end - start >= Self::MIN_DIGITS
                && let Some(name) = text.get(start..end).and_then(|id| self.names.get(id))
            {
                each(end, name);
            }
            end += Self::MIN_DIGITS;
        }
    }

    /// Appends an escaped text, in which each id is followed by `(name)`.
    pub fn push_named(&self, text: &str, out: &mut String) {
        let mut from = 0;
        self.find(text, |end, name| {
            out.extend([text.get(from..end).unwrap_or_default(), "(", self.short(name), ")"]);
            from = end;
        });
        out.push_str(text.get(from..).unwrap_or_default());
    }
}

/// The lines that were printed, and those that were left out.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LineCounts {
    /// The lines that were printed.
    pub printed: u64,
    /// The copies of these in other files.
    pub copies: u64,
    /// The lines of logs without any date, which lie in no window.
    pub undated: u64,
    /// The lines of prose and other output in the files that have log lines.
    pub other_lines: u64,
    /// The logs of other clusters and unrelated programs.
    pub unrelated_logs: Vec<Untrusted>,
    /// The logs of which only the lines that name etcd were taken.
    pub searched_logs: Vec<Untrusted>,
    /// The number of files that could not be read, or not completely.
    pub unread_files: usize,
}
