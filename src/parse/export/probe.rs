//! Decides from the beginning of a text whether it is an export. An ordinary log is not, and keeps
//! the fast path.

use std::collections::BTreeSet;

use super::{
    found::{Basis, Found},
    json::Documents,
    order::{Steps, own_time},
    prefix::{shape, unknown_prefix},
    table::Table,
    unpack::{begins_document, is_journal_entry},
};
use crate::{
    line::stamp::When,
    parse::log::{LogLine, has_header},
};

/// The number of lines, spread over the beginning, that are searched for prefixes and times.
const SAMPLE_LINES: usize = 32;

/// Maximum average length of the sample's oldest-first runs in a log that is newest first.
const MAX_SAMPLED_RUN: usize = 4;

/// Packages that log in etcd and in no other program.
const ETCD_CALLERS: [&str; 4] = ["\"etcdserver/", "\"etcdmain/", "\"rafthttp/", "\"mvcc/"];

/// Minimum number of lines that make a pattern. A sentence can stand before one or two records.
const MIN_ALIKE_LINES: usize = 3;

/// The way in which a text differs from an ordinary log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExportForm {
    /// Its lines are in a table or in JSON, or stand behind a prefix.
    Wrapped,
    /// It only has its newest line first.
    NewestFirst,
}

/// Returns the form of the export with which a text begins, if it does.
pub fn detect_export(text: &str) -> Option<ExportForm> {
    let text = text.trim_start_matches('\u{feff}');
    // `journalctl -o export` and `-o json-pretty` have parsers of their own.
    if ["\n__REALTIME_TIMESTAMP=", "\n\t\"__REALTIME_TIMESTAMP\" : "]
        .iter()
        .any(|key| text.contains(key))
    {
        return None;
    }
    if Table::detect(text).is_some() || has_log_in_json(text) {
        return Some(ExportForm::Wrapped);
    }
    let lines: Vec<&str> =
        text.lines().filter(|line| may_be_record(line) && !is_journal_entry(line)).collect();
    let sample: Vec<&str> =
        lines.iter().copied().step_by(lines.len().div_ceil(SAMPLE_LINES).max(1)).collect();
    if has_prefixes(&sample) {
        return Some(ExportForm::Wrapped);
    }
    let times: Vec<When> = sample.into_iter().filter_map(own_time).collect();
    let steps = Steps::count(&times);
    (steps.is_newest_first() || steps.is_newest_first_in_runs(MAX_SAMPLED_RUN))
        .then_some(ExportForm::NewestFirst)
}

/// Whether over a third of the lines have an unknown prefix, and these follow a pattern.
fn has_prefixes(sample: &[&str]) -> bool {
    let mut prefixes: Vec<&str> = Vec::new();
    for (line, left) in sample.iter().zip((0..sample.len()).rev()) {
        prefixes.extend(unknown_prefix(line).map(|(prefix, _)| prefix));
        if (prefixes.len() + left) * 3 <= sample.len() {
            return false;
        }
    }
    let is_counted = |prefix: &&str| prefix.trim_start().starts_with(|c: char| c.is_ascii_digit());
    let shapes: BTreeSet<String> = prefixes.iter().map(|prefix| shape(prefix)).collect();
    !prefixes.is_empty() && prefixes.iter().all(is_counted)
        || prefixes.len() >= MIN_ALIKE_LINES
            && (shapes.len() * 2 <= prefixes.len() || prefixes.len() == sample.len())
}

/// Whether a line has a time of day or JSON.
fn may_be_record(line: &str) -> bool {
    let bytes = line.as_bytes();
    memchr::memchr_iter(b':', bytes).any(|at| match bytes.get(at.saturating_sub(1)..) {
        Some([b'0'..=b'9', _, b'0'..=b'9', _, b':', ..]) => true,
        other => other.is_some_and(|rest| rest.starts_with(b"\"")),
    })
}

fn has_log_in_json(text: &str) -> bool {
    let (mut documents, mut others) = (Documents::default(), 0);
    let mut shows_export = |line: &Found| {
        let read = LogLine::read(&line.text);
        let is_known = read.as_ref().is_some_and(|read| read.message().is_some());
        others += usize::from(is_known || read.as_ref().is_some_and(has_header));
        match line.basis {
            Basis::Header => true,
            // Other programs log with zap too.
            Basis::Fields => is_known || ETCD_CALLERS.iter().any(|name| line.text.contains(name)),
            Basis::Place => others >= MIN_ALIKE_LINES,
        }
    };
    for line in text.lines() {
        if documents.is_open() || begins_document(line) {
            documents.read(0, line);
            if !documents.is_open() && documents.take().iter().any(&mut shows_export) {
                return true;
            }
        }
    }
    documents.close_all();
    documents.take().iter().any(shows_export)
}
