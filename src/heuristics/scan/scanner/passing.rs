//! Passes over the records of other programs in a long log. Only the first and the last of each kind
//! are scanned: they show the signs, how long these lasted, and until when each program logged.

use std::mem::take;

use super::{MAX_REPETITIVE_BYTES, SignScanner};
use crate::{
    bundle::{Line, LineBuffer},
    heuristics::{
        Sifted,
        scan::foreign::{Author, Record, RecordKind},
    },
    line::journal_header::LastHeader,
    sort::StableSort,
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
    kinds: Vec<(LineBuffer, u64)>,
    /// The key of each kind and its index in `kinds`, sorted.
    keys: Vec<(u64, usize)>,
    sifted: Sifted,
    held_bytes: usize,
    last_header: LastHeader,
    /// The kind of the previous line, if it was passed over.
    previous: Option<usize>,
    /// The size of all lines that were offered.
    offered_bytes: usize,
    /// The size of the records with a problem that may be counted as etcd's.
    suspect_bytes: usize,
}

impl Passed {
    fn find(&self, key: u64) -> Result<usize, usize> {
        self.keys.binary_search_by_key(&key, |(key, _)| *key)
    }

    /// Holds a record, unless it is the first of its kind or there is no room.
    fn hold(&mut self, key: u64, line: Line<'_>) -> Option<()> {
        let place = self.find(key);
        if let Err(at) = place
            && self.kinds.len() < MAX_KINDS
        {
            self.keys.insert(at, (key, self.kinds.len()));
            self.kinds.push(Default::default());
        }
        let &(_, index) = self.keys.get(place.ok()?)?;
        let (last, count) = self.kinds.get_mut(index)?;
        let bytes = self.held_bytes - last.bytes() + line.owned_bytes();
        if bytes > MAX_HELD_BYTES {
            return None;
        }
        last.set(line);
        *count += 1;
        (self.held_bytes, self.previous) = (bytes, Some(index));
        Some(())
    }
}

impl SignScanner<'_> {
    /// Counts a line without scanning it, if that loses nothing. Otherwise returns false, and the
    /// caller scans the line.
    pub fn passes_over(&mut self, line: Line<'_>) -> bool {
        let examined = self.examine(line.text());
        self.pass(line, examined)
    }

    /// Like [`Self::passes_over`], for a line that the parsers need only if its `message` has one of
    /// their words. `is_wanted` is asked only if the search for signs cannot rule these out.
    /// Returns `None`, and leaves the line uncounted, if the parsers need it.
    pub fn passes_over_unless(
        &mut self,
        line: Line<'_>,
        message: &str,
        is_wanted: fn(&str) -> bool,
    ) -> Option<bool> {
        let examined = self.examine(line.text());
        let is_searched = examined.as_ref().is_some_and(|(record, _)| record.covers(message.len()));
        let is_ruled_out = is_searched && !self.passed.sifted.may_be_wanted;
        (is_ruled_out || !is_wanted(message)).then(|| self.pass(line, examined))
    }

    /// Sorts a line of a long log, without counting it. Returns `None` if it must be scanned.
    fn examine<'t>(&mut self, text: &'t str) -> Option<(Record<'t>, RecordKind)> {
        let offered_bytes = self.passed.offered_bytes.saturating_add(text.len());
        if !self.report.is_full() && offered_bytes <= MAX_REPETITIVE_BYTES {
            return None;
        }
        let has_server = self.observed.writers.has_server;
        let record = Record::read(text, &mut self.passed.last_header)
            .filter(|it| it.author != Author::Unknown || !has_server)?;
        let kind =
            record.kind(self.knowledge, self.observed.is_about_etcd, &mut self.passed.sifted)?;
        Some((record, kind))
    }

    fn pass(&mut self, line: Line<'_>, examined: Option<(Record<'_>, RecordKind)>) -> bool {
        self.passed.offered_bytes = self.passed.offered_bytes.saturating_add(line.text().len());
        let key = examined.and_then(|(record, kind)| self.key_of(line.text(), &record, &kind));
        key.and_then(|key| self.passed.hold(key, line)).is_some()
    }

    /// Scans a line, unless it can be passed over.
    pub(super) fn offer(&mut self, line: Line<'_>) {
        if !self.passes_over(line) {
            self.line(line);
        }
    }

    /// Returns the key of a record's kind, or `None` if the line must be scanned.
    fn key_of(&mut self, text: &str, record: &Record<'_>, kind: &RecordKind) -> Option<u64> {
        let is_about_etcd = self.observed.is_about_etcd;
        let passed = &mut self.passed;
        if kind.may_count && is_about_etcd {
            passed.suspect_bytes = passed.suspect_bytes.saturating_add(text.len());
            if passed.suspect_bytes <= MAX_REPETITIVE_BYTES {
                return None;
            }
        }
        // An unknown error is read as a sentence, and the classifier takes all words of a short text.
        let needs_words = kind.is_suspect || !self.report.is_full();
        let has_room =
            |key: &u64| passed.kinds.len() < MAX_KINDS_BY_WORDS || passed.find(*key).is_ok();
        let by_words = needs_words.then(|| record.with_beginning(kind.key));
        Some(by_words.filter(has_room).unwrap_or(kind.key))
    }

    /// Ends a series of records that were passed over. If the next line `may_continue` the last of
    /// them, it needs that record's time and text.
    pub(super) fn resume(&mut self, may_continue: bool) {
        let index = self.passed.previous.take().filter(|_| may_continue);
        let Some(line) = index.and_then(|at| self.passed.kinds.get(at)?.0.line()) else { return };
        self.time = self.timeline.read(line).map(|time| (time, line.number())).or(self.time);
        line.text().clone_into(&mut self.last.0);
        self.last.1 = line.number();
    }

    /// Scans the last record of each kind, in place of all that were passed over.
    pub(super) fn scan_passed(&mut self) {
        let kinds = take(&mut self.passed.kinds);
        let mut lasts: Vec<_> =
            kinds.iter().filter_map(|(held, count)| Some((held.line()?, *count))).collect();
        self.passed.keys.clear();
        (self.passed.held_bytes, self.passed.previous) = (0, None);
        lasts.stable_sort_by_key(|(last, _)| last.number());
        for (last, count) in lasts {
            let is_earlier = last.number() < self.last.1;
            let end = is_earlier.then(|| (take(&mut self.last), self.time, self.observed.writers));
            self.passed_count = count;
            self.line(last);
            if let Some(end) = end {
                (self.last, self.time, self.observed.writers) = end;
            }
        }
        self.passed_count = 1;
    }
}
