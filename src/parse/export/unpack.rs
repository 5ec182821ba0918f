//! Takes the log lines out of the JSON documents or the table in a text, and passes other lines on.

use std::collections::VecDeque;

use super::{Entry, found::Found, json::Documents, table::Table};
use crate::{
    bundle::{Line, Lines, OwnedLine, Source},
    parse::log::is_record,
};

/// Maximum number of bytes of a document that are held while it may turn out to be no export.
const MAX_UNDECIDED_BYTES: usize = 1024 * 1024;

/// The number of log lines, and of bytes read, after which a long document is handed on in parts.
const MAX_PENDING_LINES: usize = 8192;
const MAX_PENDING_BYTES: usize = 4 * 1024 * 1024;

/// Minimum width of a terminal that wraps a line, in bytes.
const MIN_WRAP_BYTES: usize = 40;

/// A line of a text.
#[derive(Debug)]
pub enum Unpacked {
    /// A log line from JSON or a table.
    Entry(Entry),
    /// A line outside of them, unchanged.
    Other(OwnedLine),
}

/// Whether a line begins JSON that may hold log lines. zap's own records, Docker's and journald's
/// have parsers of their own, unless a shipper added the pod to them.
pub(super) fn begins_document(line: &str) -> bool {
    let is_docker = || line.starts_with("{\"log\":") && line.contains("\",\"stream\":\"");
    // A shipper may log with zap itself, with etcd's record as its message.
    let is_zap = || {
        line.starts_with("{\"level\":\"") && !line.contains(r#""{\"level\":"#) && is_record(line)
    };
    let has_pod = || line.contains("\"kubernetes\":") || line.contains("\"pod\":");
    Documents::begins(line) && (!(is_zap() || is_docker() || is_journal_entry(line)) || has_pod())
}

/// Whether a text begins as Docker's own log file does, without the labels of a shipper.
pub fn is_docker_log(text: &str) -> bool {
    text.starts_with("{\"log\":") && text.lines().next().is_some_and(|line| !begins_document(line))
}

/// Whether a line is an entry of `journalctl -o json`, whose keys come in any order.
pub(super) fn is_journal_entry(line: &str) -> bool {
    const TIME_KEYS: [&str; 2] = ["\"__REALTIME_TIMESTAMP\":\"", "\"__REALTIME_TIMESTAMP\" : \""];
    line.starts_with('{') && TIME_KEYS.iter().any(|key| line.contains(key))
}

/// Reads a text and returns its lines one by one.
#[derive(Debug)]
pub struct Unpacker {
    source: Source,
    table: Option<Table>,
    documents: Documents,
    ready: VecDeque<Unpacked>,
    /// The lines of the open document and their size, until a log line is found in it.
    undecided: (Vec<OwnedLine>, usize),
    /// The number of bytes read since log lines were last handed on.
    pending_bytes: usize,
    /// Whether the open document has log lines.
    is_export: bool,
    /// The lengths of the open document's first line and of its latest line.
    widths: (usize, usize),
    is_ended: bool,
}

impl Unpacker {
    /// Prepares to read the text that begins with `beginning`.
    pub fn new(source: Source, beginning: &str) -> Self {
        Self {
            source,
            table: Table::detect(beginning),
            documents: Documents::default(),
            ready: VecDeque::new(),
            undecided: (Vec::new(), 0),
            pending_bytes: 0,
            is_export: false,
            widths: (0, 0),
            is_ended: false,
        }
    }

    /// Whether every line that was read has been returned.
    pub fn is_idle(&self) -> bool {
        self.ready.is_empty() && !self.documents.is_open()
    }

    /// Returns the next line, or `None` at the end of the text.
    pub fn next_line(&mut self, lines: &mut Lines<'_>) -> Option<Unpacked> {
        while self.ready.is_empty() && !self.is_ended {
            self.read(lines);
        }
        self.ready.pop_front()
    }

    /// Reads a line, or the next part of a long one.
    fn read(&mut self, lines: &mut Lines<'_>) {
        let is_continued = lines.is_within_line();
        let Some(line) = lines.next_part() else { return self.finish(lines) };
        if let Some(table) = &mut self.table {
            self.ready.extend(table.line(line));
            return lines.skip_rest_of_line();
        }
        if !is_continued && !self.enter_line(line) {
            self.ready.push_back(Unpacked::Other(line.to_owned_line()));
            return lines.skip_rest_of_line();
        }
        let rest = self.documents.read(line.number(), line.text());
        // curl ends without a newline, so the next prompt follows on the same line.
        let rest = (!rest.trim().is_empty()).then(|| line.with_text(rest).to_owned_line());
        self.pending_bytes += line.text().len();
        if !self.documents.is_open()
            || self.documents.pending() > MAX_PENDING_LINES
            || self.pending_bytes > MAX_PENDING_BYTES
        {
            self.hand_on();
        }
        if self.is_export {
            self.ready.extend(rest.map(Unpacked::Other));
            if std::mem::take(&mut self.documents.is_partial) {
                lines.note_cut("its JSON is nested too deeply, or has too long a string");
            }
        } else if is_continued && !self.documents.is_open() {
            lines.count_truncated_line();
        }
        if !self.documents.is_open() {
            self.is_export = false;
        }
    }

    /// Returns whether a new line belongs to a document. Ends an open one that it does not continue.
    fn enter_line(&mut self, line: Line<'_>) -> bool {
        let text = line.text();
        let (first, latest) = self.widths;
        let is_wrapped = first >= MIN_WRAP_BYTES && latest == first && !text.starts_with("{\"");
        if self.documents.is_open() && !is_wrapped {
            // Each line of NDJSON is a document, even if the line before it was truncated.
            let is_next = text.starts_with('{')
                && (self.documents.is_in_string() || !self.documents.expects_value());
            self.documents.end_string();
            let is_json = text.trim_start().chars().next().is_none_or(|first| {
                "{}[]\",:-.".contains(first) || first.is_ascii_digit() || text.starts_with(' ')
            });
            if is_next || !is_json {
                self.documents.close_all();
                self.hand_on();
                self.is_export = false;
            }
        }
        if !self.documents.is_open() {
            if !begins_document(text) {
                return false;
            }
            (self.widths.0, self.documents.is_partial) = (text.len(), false);
        }
        self.widths.1 = text.len();
        if !self.is_export {
            self.undecided.0.push(line.to_owned_line());
            self.undecided.1 += text.len();
            if self.undecided.1 > MAX_UNDECIDED_BYTES {
                self.hand_on();
            }
        }
        true
    }

    /// Hands on the log lines of the document, or its own lines if it has none.
    fn hand_on(&mut self) {
        self.pending_bytes = 0;
        let found = self.documents.take();
        self.is_export |= !found.is_empty();
        let (undecided, _) = std::mem::take(&mut self.undecided);
        if !self.is_export {
            self.ready.extend(undecided.into_iter().map(Unpacked::Other));
        }
        let source = &self.source;
        self.ready.extend(found.into_iter().map(|found| entry(source, found)));
    }

    fn finish(&mut self, lines: &mut Lines<'_>) {
        self.is_ended = true;
        if let Some(table) = &mut self.table {
            self.ready.extend(table.finish());
        }
        if self.documents.is_open() {
            self.documents.close_all();
            self.hand_on();
            if self.is_export {
                lines.note_cut("its JSON ends early");
            }
        }
    }
}

fn entry(source: &Source, found: Found) -> Unpacked {
    let mut line = source.line(found.number, &found.quote).to_owned_line();
    line.set_text(found.text);
    Unpacked::Entry(Entry { line, labels: Some(found.labels), continues: found.continues })
}
