//! Passes over the records of other programs in a long log. Only the first and the last of each kind
//! are scanned: they show the signs, how long these lasted, and until when each program logged.

use std::{collections::BTreeMap, mem::take};

use super::{MAX_REPETITIVE_BYTES, SignScanner};
use crate::{
    bundle::{Line, OwnedLine},
    heuristics::scan::foreign::{Author, Record},
    line::journal_header::LastHeader,
};

/// The number of kinds up to which the first words of a message make a kind of their own, as they
/// do for the parser's repeated lines.
const MAX_KINDS_BY_WORDS: usize = 2048;
/// Maximum number of kinds. The records of further kinds are all scanned.
const MAX_KINDS: usize = 2 * MAX_KINDS_BY_WORDS;
/// Maximum size of the held records: a kilobyte for each kind.
const MAX_HELD_BYTES: usize = 1024 * MAX_KINDS;

/// The records that were passed over in the current section of a text.
#[derive(Debug, Default)]
pub(super) struct Passed {
    /// For each kind, the last such record and their number.
    kinds: BTreeMap<u64, (Option<OwnedLine>, u64)>,
    held_bytes: usize,
    last_header: LastHeader,
    /// The kind of the previous line, if it was passed over.
    previous: Option<u64>,
    /// The size of all lines that were offered.
    offered_bytes: usize,
    /// The size of the records with a problem that may be counted as etcd's.
    suspect_bytes: usize,
}

impl Passed {
    /// Holds a record, unless it is the first of its kind or there is no room.
    fn hold(&mut self, key: u64, line: Line<'_>) -> bool {
        let Some((last, count)) = self.kinds.get_mut(&key) else {
            if self.kinds.len() < MAX_KINDS {
                self.kinds.insert(key, (None, 0));
            }
            return false;
        };
        let others = self.held_bytes - last.as_ref().map_or(0, |last| last.line().owned_bytes());
        if others + line.owned_bytes() > MAX_HELD_BYTES {
            return false;
        }
        (*last, *count) = (Some(line.to_owned_line()), *count + 1);
        (self.held_bytes, self.previous) = (others + line.owned_bytes(), Some(key));
        true
    }
}

impl SignScanner<'_> {
    /// Counts a line without scanning it, if that loses nothing. Otherwise returns false, and the
    /// caller scans the line.
    pub fn passes_over(&mut self, line: Line<'_>) -> bool {
        self.passed.offered_bytes = self.passed.offered_bytes.saturating_add(line.text().len());
        let is_log = self.report.is_full() || self.passed.offered_bytes > MAX_REPETITIVE_BYTES;
        is_log && self.key_of(line.text()).is_some_and(|key| self.passed.hold(key, line))
    }

    /// Scans a line, unless it can be passed over.
    pub(super) fn offer(&mut self, line: Line<'_>) {
        if !self.passes_over(line) {
            self.line(line);
        }
    }

    /// Returns the key of a record's kind, or `None` if the line must be scanned.
    fn key_of(&mut self, text: &str) -> Option<u64> {
        let has_server = self.observed.writers.has_server;
        let record = Record::read(text, &mut self.passed.last_header)
            .filter(|it| it.author != Author::Unknown || !has_server)?;
        let is_about_etcd = self.observed.is_about_etcd;
        let kind = record.kind(self.knowledge, is_about_etcd)?;
        let passed = &mut self.passed;
        if kind.is_suspect && is_about_etcd && record.author != Author::Stranger {
            passed.suspect_bytes = passed.suspect_bytes.saturating_add(text.len());
            if passed.suspect_bytes <= MAX_REPETITIVE_BYTES {
                return None;
            }
        }
        // An unknown error is read as a sentence, and the classifier takes all words of a short text.
        let needs_words = kind.is_suspect || !self.report.is_full();
        let has_room =
            |key: &u64| passed.kinds.len() < MAX_KINDS_BY_WORDS || passed.kinds.contains_key(key);
        let by_words = needs_words.then(|| record.with_beginning(kind.key));
        Some(by_words.filter(has_room).unwrap_or(kind.key))
    }

    /// Ends a series of records that were passed over. If the next line `may_continue` the last of
    /// them, it needs that record's time and text.
    pub(super) fn resume(&mut self, may_continue: bool) {
        let key = self.passed.previous.take().filter(|_| may_continue);
        let Some((Some(held), _)) = key.and_then(|key| self.passed.kinds.get(&key)) else { return };
        let line = held.line();
        self.time = self.timeline.read(line).map(|time| (time, line.number())).or(self.time);
        line.text().clone_into(&mut self.last.0);
        self.last.1 = line.number();
    }

    /// Scans the last record of each kind, in place of all that were passed over.
    pub(super) fn scan_passed(&mut self) {
        let kinds = take(&mut self.passed.kinds).into_values();
        let mut lasts: Vec<_> = kinds.filter_map(|(last, count)| Some((last?, count))).collect();
        (self.passed.held_bytes, self.passed.previous) = (0, None);
        lasts.sort_by_key(|(last, _)| last.line().number());
        for (last, count) in lasts {
            let is_earlier = last.line().number() < self.last.1;
            let end = is_earlier.then(|| (take(&mut self.last), self.time, self.observed.writers));
            self.passed_count = count;
            self.line(last.line());
            if let Some(end) = end {
                (self.last, self.time, self.observed.writers) = end;
            }
        }
        self.passed_count = 1;
    }
}
