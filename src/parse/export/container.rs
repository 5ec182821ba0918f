//! Decides what a JSON object or array of an export is: a log line, the labels of lines, or neither.

use std::collections::BTreeSet;

use serde_json::Value;

use super::{
    LINE_KEYS,
    escapes::Unescaped,
    fields::{Field, has_caller, rebuild},
    found::{Basis, Found, beginning, lines_in},
    labels::Labels,
};
use crate::parse::log::shipped::capnslog_header;

/// The keys of objects that quote log lines without being an export, and that have parsers of their
/// own: Kubernetes' objects, `docker inspect`, Ansible's results and journald's entries.
const FOREIGN_KEYS: &[&str] = &[
    "apiVersion",
    "containerStatuses",
    "conditions",
    "involvedObject",
    "FailingStreak",
    "stdout_lines",
    "__REALTIME_TIMESTAMP",
];

/// Maximum number of values kept of one container. etcd's longest record has about 50 fields.
const MAX_MEMBERS: usize = 256;

/// Maximum nesting of a value that is kept. OpenTelemetry has its labels five levels deep.
const MAX_HEIGHT: u8 = 8;

/// A value in a container.
#[derive(Debug)]
pub(super) struct Member {
    key: String,
    value: Value,
    /// A string as the file has it.
    raw: String,
    /// The number of its line.
    number: u64,
    /// The number of containers nested in it.
    height: u8,
}

impl Member {
    pub(super) fn new(value: Value, raw: String, number: u64) -> Self {
        Self { key: String::new(), value, raw, number, height: 0 }
    }
}

/// An open object or array.
#[derive(Debug)]
pub(super) struct Container {
    pub(super) is_object: bool,
    /// The key whose value comes next.
    pub(super) key: Option<String>,
    /// Whether it is, or is part of, an object with one of the [`FOREIGN_KEYS`].
    pub(super) is_foreign: bool,
    /// Whether one of its own strings is a record.
    pub(super) has_record: bool,
    /// The size of its members.
    pub(super) bytes: usize,
    members: Vec<Member>,
    /// A hash of the keys that lead to it.
    path: u32,
    /// The index of the first line that was found in it.
    first: usize,
    /// The beginning of an object as the file has it, and the number of that line.
    head: (String, u64),
    /// The length of the text from its opening bracket on.
    remaining: usize,
}

fn path_below(path: u32, key: &str) -> u32 {
    let mut hasher = crc32fast::Hasher::new_with_initial(path);
    hasher.update(key.as_bytes());
    hasher.update(b"/");
    hasher.finalize()
}

impl Container {
    /// Opens the container with which `text` begins. `first` lines were found before it.
    pub(super) fn new(outer: Option<&Self>, text: &str, number: u64, first: usize) -> Self {
        let is_object = text.starts_with('{');
        Self {
            is_object,
            key: None,
            is_foreign: outer.is_some_and(|outer| outer.is_foreign),
            has_record: false,
            bytes: 0,
            members: Vec::new(),
            path: outer.map_or(0, Self::path_of_value),
            first,
            head: (if is_object { beginning(text) } else { "" }.to_owned(), number),
            remaining: text.len(),
        }
    }

    pub(super) fn set_key(&mut self, key: &str) {
        // A store may keep journald's fields too, but then below a key of its own.
        let is_stored = key.starts_with("__") && self.path != 0;
        self.is_foreign |= FOREIGN_KEYS.contains(&key) && !is_stored;
        self.key = Some(key.to_owned());
    }

    pub(super) fn path_of_value(&self) -> u32 {
        path_below(self.path, self.key.as_deref().unwrap_or_default())
    }

    pub(super) fn add(&mut self, member: Member, bytes: usize) {
        if !self.is_foreign && self.members.len() < MAX_MEMBERS && member.height < MAX_HEIGHT {
            let key = self.key.clone().unwrap_or_default();
            self.bytes += bytes + key.len() + size_of::<Member>();
            self.members.push(Member { key, ..member });
        }
    }

    /// Limits the quoted beginning to the container itself, which ends `remaining` bytes before the
    /// end of line `number`.
    pub(super) fn end_at(&mut self, number: u64, remaining: usize) {
        let length = self.remaining.checked_sub(remaining).filter(|_| number == self.head.1);
        if let Some(length) = length.filter(|length| self.head.0.is_char_boundary(*length)) {
            self.head.0.truncate(length);
        }
    }

    /// Gives the labels read so far to lines that are handed on before the container ends.
    pub(super) fn hand_on(&mut self, taken: &mut [Found]) {
        let labels = self.labels();
        taken.iter_mut().skip(self.first).for_each(|line| line.labels.inherit(&labels));
        self.first = self.first.saturating_sub(taken.len());
    }

    /// Adds the container's own line to `found`, and its labels to all lines in it. Without any
    /// line, returns it as a value with its size: it may hold labels or a field of zap.
    pub(super) fn close(
        self,
        found: &mut Vec<Found>,
        paths: &BTreeSet<u32>,
        (is_outermost, escapings): (bool, u8),
    ) -> Option<(Member, usize)> {
        if self.is_foreign {
            found.truncate(self.first);
            return None;
        }
        let labels = self.labels();
        let mut inner = found.split_off(self.first.min(found.len()));
        let rebuilt = if self.has_record { None } else { self.rebuilt(&labels) };
        if rebuilt.is_some() || self.has_record && self.is_object {
            // `error.message` beside the record is not a line of its own.
            let own = |line: &Found| line.continues || paths.contains(&line.path);
            inner.retain(|line| line.basis != Basis::Place || self.has_record && own(line));
            inner.extend(rebuilt);
        } else if inner.is_empty() {
            inner = self.other_lines(&labels, paths, (is_outermost, escapings));
        }
        if inner.is_empty() {
            return Some(self.into_member());
        }
        inner.iter_mut().for_each(|line| line.labels.inherit(&labels));
        found.append(&mut inner);
        None
    }

    fn labels(&self) -> Labels {
        let mut labels = Labels::default();
        for Member { key, value, .. } in &self.members {
            match value {
                _ if self.is_object => _ = labels.value(key, value),
                // A row without column names: Loki's `[time, line]`, or the answer to an SQL query.
                Value::String(text) if !text.contains(' ') || self.has_record => labels.words(text),
                Value::Number(number) => labels.words(&number.to_string()),
                // The other objects of a list are other entries, unless they are named values.
                Value::Object(pair) if pair.contains_key("value") => _ = labels.value("", value),
                _ => {}
            }
        }
        labels
    }

    /// Returns the record whose fields the object has. Datadog keeps the message one level above
    /// the other fields.
    fn rebuilt(&self, labels: &Labels) -> Option<Found> {
        if !self.is_object {
            return None;
        }
        let own = || self.members.iter().map(|member| (member.key.as_str(), &member.value));
        let below =
            self.members.iter().filter_map(|member| member.value.as_object()).find_map(|object| {
                let fields: Vec<Field<'_>> =
                    object.iter().map(|(key, value)| (key.as_str(), value)).collect();
                has_caller(&fields).then_some(fields)
            });
        let offset = below.as_ref().map_or(0, Vec::len);
        let fields: Vec<Field<'_>> = match below {
            Some(below) => {
                below.into_iter().chain(own().filter(|(_, value)| !value.is_object())).collect()
            }
            None => own().collect(),
        };
        let rebuilt = rebuild(&fields, labels.time)?;
        let (key, _) = fields.get(rebuilt.message).filter(|_| rebuilt.message >= offset)?;
        let message = self.members.iter().find(|member| member.key == *key)?;
        let (head, number) = &self.head;
        let shows_message = *number == message.number && head.contains(&message.raw);
        let quote = if shows_message { head } else { &message.raw };
        let found = Found::new(rebuilt.text, quote, Basis::Fields);
        Some(Found { number: message.number, path: self.path, ..found })
    }

    /// Returns the lines without etcd's header that the container holds, such as a panic.
    fn other_lines(
        &self,
        labels: &Labels,
        paths: &BTreeSet<u32>,
        (is_outermost, escapings): (bool, u8),
    ) -> Vec<Found> {
        let text_of = |key: &str| {
            self.members.iter().find(|member| member.key == key).and_then(|m| m.value.as_str())
        };
        // Many programs log JSON with a level and a message.
        if is_outermost && text_of("level").is_some() {
            return Vec::new();
        }
        let is_line = |member: &&Member| match self.is_object {
            // The values of named pairs share one path, whatever they are.
            true if member.key == "value" => {
                text_of("field").is_some_and(|field| LINE_KEYS.contains(&field))
            }
            true => {
                LINE_KEYS.contains(&member.key.to_ascii_lowercase().as_str())
                    || member.key != "stringValue"
                        && paths.contains(&path_below(self.path, &member.key))
            }
            false => labels.time.is_some() && member.raw.contains([' ', '(', '/']),
        };
        let mut strings = self.members.iter().filter(|member| member.value.is_string());
        let Some(member) = strings.find(is_line) else { return Vec::new() };
        let header = text_of("severity").zip(text_of("source"));
        let header = header.and_then(|(severity, package)| capnslog_header(severity, package));
        let path = path_below(self.path, &member.key);
        let place = |line: Found| {
            let text = [header.as_deref().unwrap_or_default(), &line.text].concat();
            Found { text, number: member.number, path, ..line }
        };
        lines_in(&Unescaped::from_json(&member.raw), escapings).into_iter().map(place).collect()
    }

    fn into_member(self) -> (Member, usize) {
        let height = self.members.iter().map(|member| member.height + 1).max().unwrap_or(1);
        let members = self.members.into_iter();
        let value = match self.is_object {
            true => Value::Object(members.map(|member| (member.key, member.value)).collect()),
            false => Value::Array(members.map(|member| member.value).collect()),
        };
        (Member { height, ..Member::new(value, String::new(), self.head.1) }, self.bytes)
    }
}
