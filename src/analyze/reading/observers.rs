//! Passes each line of a text to the scanners that work beside the parsers.

use std::collections::BTreeSet;

use crate::{
    bundle::{Block, Line},
    facts::PlatformHints,
    heuristics::{Knowledge, SignScanner},
    parse::{
        api_server::ApiServerFile, journal::Entry, kubelet::KubeletLog,
        logged_writes::LoggedWrites, series::Sar, text::Reader,
    },
};

/// The scanners that see each line in addition to the parsers.
pub(super) struct LineObservers<'k> {
    /// Finds signs for the heuristics.
    pub(super) scanner: SignScanner<'k>,
    /// Finds mentions of the platform that runs etcd.
    pub(super) mentions: PlatformHints,
    /// The scanner's keys of the lines seen so far.
    pub(super) seen: BTreeSet<u64>,
    /// Summarizes the text, if it is the log of an API server.
    pub(super) api_server_log: Option<ApiServerFile>,
    /// Summarizes the text, if it is the log of a kubelet.
    pub(super) kubelet_log: Option<Box<KubeletLog>>,
    /// Collects the series, if the text is a report of sar.
    pub(super) sar: Option<Box<Sar>>,
    /// Counts the writes by resource. Only collected files, whose size is limited, pay for this.
    pub(super) writes: Option<LoggedWrites>,
    /// Whether the text's signs and mentions say nothing about etcd, and need no search.
    pub(super) is_unrelated: bool,
    /// Whether only the lines count that the reader's filter admits.
    is_filtered: bool,
    /// Whether the records of other programs may be passed over.
    has_fast_paths: bool,
}

/// Maximum number of remembered line keys.
const MAX_SEEN_LINES: usize = 4096;

impl<'k> LineObservers<'k> {
    pub(super) fn new(knowledge: &'k Knowledge, reader: &Reader) -> Self {
        Self {
            scanner: SignScanner::new(knowledge),
            mentions: PlatformHints::default(),
            seen: BTreeSet::new(),
            api_server_log: None,
            kubelet_log: None,
            sar: None,
            writes: None,
            is_unrelated: false,
            is_filtered: reader.has_filter(),
            has_fast_paths: reader.has_fast_paths(),
        }
    }

    pub(super) fn line(&mut self, line: Line<'_>) {
        if !self.is_filtered {
            self.scan(line);
        }
    }

    /// Scans the lines that the reader's filter has admitted.
    pub(super) fn follow(&mut self, reader: &mut Reader) {
        reader.take_admitted().iter().for_each(|held| self.scan(held.line()));
    }

    /// Takes a record of another program, unless it must be scanned for signs.
    pub(super) fn passes_over(&mut self, line: Line<'_>) -> bool {
        let is_passed = self.has_fast_paths && self.scanner.passes_over(line);
        if is_passed {
            self.mentions.foreign_line(line);
        }
        is_passed
    }

    /// Like [`Self::passes_over`], but returns `None` if a parser wants the record's `message`.
    pub(super) fn passes_over_unless_wanted(
        &mut self,
        line: Line<'_>,
        message: &str,
    ) -> Option<bool> {
        let is_passed = self.scanner.passes_over_unless(line, message, Reader::wants)?;
        if is_passed {
            self.mentions.foreign_line(line);
        }
        Some(is_passed)
    }

    /// Takes the records that follow one that the reader passed over, up to one that it needs.
    pub(super) fn take_foreign_records(&mut self, block: &mut Block<'_>, reader: &mut Reader) {
        let mut ahead = *block;
        while !self.is_filtered
            && let Some(line) = ahead.next_line()
            && let Some(message) = reader.foreign_message(line)
            && let Some(is_passed) = self.passes_over_unless_wanted(line, message)
        {
            reader.count_irrelevant();
            self.summarize(line);
            if !is_passed {
                let alike = self.scanner.line(line);
                self.find_platform(line, alike);
            }
            *block = ahead;
        }
    }

    fn scan(&mut self, line: Line<'_>) {
        self.summarize(line);
        if self.is_unrelated {
            return;
        }
        if let Some(entry) = Entry::read(line.text()) {
            return self.scan_entry(line, &entry);
        }
        if !self.passes_over(line) {
            let alike = self.scanner.line(line);
            self.find_platform(line, alike);
        }
    }

    /// Passes a line to the summaries that only some kinds of text have.
    pub(super) fn summarize(&mut self, line: Line<'_>) {
        if let Some(log) = &mut self.api_server_log {
            log.line(line);
        }
        if let Some(log) = &mut self.kubelet_log {
            log.line(line);
        }
        if let Some(sar) = &mut self.sar {
            sar.line(line);
        }
        if let Some(writes) = &mut self.writes {
            writes.add(line.text());
        }
    }

    /// Searches a line for the platform, unless an earlier one had the same key `alike`.
    pub(super) fn find_platform(&mut self, line: Line<'_>, alike: u64) {
        if self.seen.len() >= MAX_SEEN_LINES {
            self.seen.clear();
        }
        if self.seen.insert(alike) {
            self.mentions.line(line);
        } else {
            self.mentions.skip_line();
        }
    }
}
