//! Scans the lines of one text for signs, recording how often and when each occurs and which hosts
//! it concerns.

mod noting;
mod passing;

use std::{
    collections::BTreeMap,
    ops::{Range, RangeInclusive},
};

use self::passing::Passed;
use super::{
    line_cache::{CacheLookup, LineCache},
    line_signs::{LineSigns, SignFinder},
    observed::{ObservedSigns, TimeAndLine},
    programs::Programs,
    subject::{leading_release, releases},
    wrapped::{MIN_WRAPPED_LINE_LEN, wrapped_matches},
};
use crate::{
    bundle::{Block, Line, Source},
    catalog::{Strength, TextId, etcd_offsets, is_about_etcd, mentions_etcd, normalize_line, sign},
    haystack::Trigrams,
    heuristics::{
        Knowledge,
        classifier::text::ReportBuffer,
        prose::paragraphs::{Prose, reported_sign},
    },
    line::{
        kind::{is_prose, is_table_row},
        time::TimeReader,
    },
};

/// Maximum bytes of repetitive lines to scan. Pasted evidence fits within this limit.
const MAX_REPETITIVE_BYTES: usize = 1 << 18;
/// Maximum number of distinct lines in a hand-picked excerpt.
const MAX_EXCERPT_DISTINCT_LINES: usize = 100;

/// Scans one text for signs.
pub struct SignScanner<'k> {
    knowledge: &'k Knowledge,
    observed: ObservedSigns,
    /// The signs in lines that other programs wrote and that do not mention etcd.
    others: ObservedSigns,
    /// The cached results for lines already scanned.
    cache: LineCache,
    prose: Prose,
    timeline: TimeReader,
    time: Option<TimeAndLine>,
    /// The last position at which each pattern occurred in program output.
    printed: BTreeMap<TextId, TimeAndLine>,
    programs: Programs,
    /// The last non-empty line, its number, and whether it was recognized.
    last: (String, u64, bool),
    /// The scanned bytes of lines that the parser skipped.
    bytes: usize,
    /// The line number up to which every line was scanned.
    scanned_up_to: u64,
    /// The number of similar lines that the current line represents.
    repeat_count: u64,
    /// The longest pause between those lines.
    repeat_pause_secs: u64,
    passed: Passed,
    /// The number of records that were passed over and that the current line represents.
    passed_count: u64,
    /// The lines buffered for the classifier.
    report: ReportBuffer,
}

impl<'k> SignScanner<'k> {
    /// Creates a scanner for a new text.
    pub fn new(knowledge: &'k Knowledge) -> Self {
        Self {
            knowledge,
            observed: ObservedSigns::default(),
            others: ObservedSigns::default(),
            cache: LineCache::default(),
            prose: Prose::default(),
            timeline: TimeReader::default(),
            time: None,
            printed: BTreeMap::new(),
            programs: Programs::default(),
            last: (String::new(), 0, false),
            bytes: 0,
            scanned_up_to: 0,
            repeat_count: 1,
            repeat_pause_secs: 0,
            passed: Passed::default(),
            passed_count: 1,
            report: ReportBuffer::default(),
        }
    }

    /// Scans `lines` lines of a block that the parser skipped. In a long text, only the beginning
    /// and the lines in `required` are scanned.
    pub fn run(&mut self, block: &Block<'_>, lines: u64, required: &[(u64, Range<usize>)]) {
        let mut offset = block.at;
        for (number, text) in (block.number + 1..=block.number + lines).zip(block.whole_lines()) {
            if self.bytes > MAX_REPETITIVE_BYTES {
                break;
            }
            (self.bytes, self.scanned_up_to, offset) =
                (self.bytes + text.len(), number, offset + text.len() + 1);
            self.offer(block.source.line(number, text));
        }
        for (number, place) in required {
            if let Some(text) = block.text.get(place.clone()).filter(|_| place.start >= offset) {
                self.offer(block.source.line(*number, text));
            }
        }
    }

    /// Records `bytes` bytes of a block that hold only metrics. They have no signs: a metric's name
    /// appears even if its event never happened.
    pub fn metrics(&mut self, block: &Block<'_>, bytes: usize) {
        let text = block.text.get(block.at..block.at + bytes).unwrap_or_default();
        self.observed.is_about_etcd = self.observed.is_about_etcd || mentions_etcd(text);
        self.prose.end_paragraph();
        self.last = (String::new(), self.last.1, true);
    }

    /// Counts lines that were never offered, since they show that the text is no excerpt.
    pub fn count_skipped(&mut self, lines: u64) {
        self.report.count_skipped(usize::try_from(lines).unwrap_or(usize::MAX));
    }

    /// Starts a section of a dump at the line with this number. `program` wrote its lines.
    pub fn section(&mut self, number: u64, program: Option<&str>) {
        self.scan_passed();
        self.programs.section(number, program);
    }

    /// Scans the last of `count` similar lines, which paused for up to `pause_secs`. Called after
    /// the end of the text.
    pub fn last_of_kind(&mut self, line: Line<'_>, count: u64, pause_secs: u64) {
        if line.number() > self.scanned_up_to {
            let end = (line.number() < self.last.1).then(|| self.last.clone());
            (self.repeat_count, self.repeat_pause_secs) = (count, pause_secs);
            self.line(line);
            (self.repeat_count, self.repeat_pause_secs) = (1, 0);
            self.last = end.unwrap_or_else(|| std::mem::take(&mut self.last));
        }
    }

    /// Like [`Self::line`], for a line that cannot have been cut off, even if it is the last.
    pub fn complete_line(&mut self, line: Line<'_>) -> u64 {
        let alike = self.line(line);
        self.last.2 = true;
        alike
    }

    /// Scans a raw line. Returns a hash that is equal for lines that differ only in digits.
    pub fn line(&mut self, line: Line<'_>) -> u64 {
        let raw = line.text();
        if raw.trim().is_empty() {
            self.prose.end_paragraph();
            return 0;
        }
        self.observed.is_about_etcd = self.observed.is_about_etcd || mentions_etcd(raw);
        let (alike, known) = self.cache.find(raw);
        let line_signs = match known {
            CacheLookup::SameExceptDigits(line_signs) => line_signs,
            CacheLookup::SameExceptTime(line_signs) => {
                if line_signs.is_for_classifier() {
                    self.report.keep(line, || normalize_line(raw), line_signs.is_program_output);
                }
                line_signs
            }
            CacheLookup::Miss => {
                let words = normalize_line(raw);
                let mut trigrams = Trigrams::default();
                let indexed = trigrams.index(&words);
                let (line_signs, varies) = SignFinder { knowledge: self.knowledge }.find(indexed);
                if !line_signs.is_metric {
                    self.observed.writers.line(indexed, line_signs.is_program_output);
                    self.observed.releases.extend(releases(indexed));
                }
                for [major, minor, _] in etcd_offsets(&words)
                    .filter_map(|at| leading_release(words.get(at + "etcd".len()..)?))
                {
                    self.observed.minors.entry([major, minor]).or_insert_with(|| line.quote());
                }
                if line_signs.is_for_classifier() {
                    self.report.keep(line, || words, line_signs.is_program_output);
                }
                self.cache.keep(raw, line_signs, varies)
            }
        };
        self.take(line, &line_signs);
        alike
    }

    fn take(&mut self, line: Line<'_>, line_signs: &LineSigns) {
        let raw = line.text();
        let time = self.timeline.read(line);
        self.resume(time.is_none() || !line_signs.is_program_output);
        self.programs.line(line, time);
        self.time = time.map(|time| (time, line.number())).or(self.time);
        if let Some(time) = time {
            self.printed
                .extend(line_signs.all_matches.iter().map(|at| (*at, (time, line.number()))));
        }
        for (kind, degree, text) in &line_signs.signs {
            self.note(line, (*kind, *degree, *text), line_signs.is_from_other_program);
        }
        if !line_signs.is_program_output && !line_signs.is_metric && self.prose.is_within_limit() {
            self.unframed(line, line_signs);
        }
        let is_understood = line_signs
            .signs
            .iter()
            .any(|(kind, ..)| ![sign::UNREAD, sign::UNREAD_PRINT].contains(kind));
        self.last.0.clear();
        self.last.0.push_str(raw);
        (self.last.1, self.last.2) = (line.number(), is_understood || line_signs.is_metric);
    }

    /// Handles a line without a log header: a table row, an error, a sentence or the rest of a
    /// wrapped line.
    fn unframed(&mut self, line: Line<'_>, line_signs: &LineSigns) {
        let words = normalize_line(line.text());
        if self.last.0.len() >= MIN_WRAPPED_LINE_LEN && self.last.1 + 1 == line.number() {
            for at in wrapped_matches(&normalize_line(&self.last.0), &words, self.knowledge) {
                if let Some(text) = self.knowledge.text(at) {
                    let found = (text.sign, text.degree, Some(at));
                    self.note(line, found, line_signs.is_from_other_program);
                }
            }
        }
        let is_quoted = line_signs.signs.iter().any(|(.., text)| {
            text.and_then(|at| self.knowledge.text(at))
                .is_some_and(|text| text.size * 2 > words.len())
        });
        // A known harmless line is not analyzed as prose, unless it is part of a longer sentence.
        let is_excuse = |at: TextId| {
            let text = self.knowledge.text(at);
            text.is_some_and(|text| {
                let kind = self.knowledge.kind(text.sign).filter(|kind| !kind.why.is_empty());
                // A pattern that explains an error also explains the words of that error.
                kind.is_some_and(|kind| !kind.takes.is_empty() || text.size * 3 > words.len())
            })
        };
        let is_excused = line_signs.signs.iter().any(|(.., text)| text.is_some_and(is_excuse));
        if is_quoted || is_excused || is_table_row(line.text()) || !is_prose(&words) {
            self.prose.end_paragraph();
            self.prose.row(&words);
        } else {
            self.prose.line(line, &words);
        }
    }

    /// Whether the text has more distinct lines than anybody picks by hand.
    fn is_long(&self) -> bool {
        self.report.lines() > MAX_EXCERPT_DISTINCT_LINES
    }

    /// Returns the signs of the text. Questions and the classifier's features are only looked for
    /// if it `may_be_report` of a user, which a collected file is not. Lines in `measured` are ignored, since a metric's
    /// name appears even if its event never happened.
    pub fn finish(
        mut self,
        source: &Source,
        may_be_report: bool,
        measured: &[RangeInclusive<u64>],
    ) -> ObservedSigns {
        self.scan_passed();
        self.report.leave_out(measured);
        self.prose.leave_out(measured);
        let last = std::mem::take(&mut self.last);
        let last_number = last.1;
        if !last.2 && may_be_report {
            let line = source.line(last.1, &last.0);
            let words = normalize_line(&last.0);
            for at in self.knowledge.truncated_matches(&words) {
                if let Some(text) = self.knowledge.text(at) {
                    self.note(line, (text.sign, text.degree, Some(at)), !is_about_etcd(&words));
                }
            }
        }
        let is_long = self.is_long();
        self.observed.add_others(std::mem::take(&mut self.others), is_long);
        self.date_quotations();
        let questions = may_be_report.then(|| self.report.questions(self.knowledge));
        for (kind, quote) in questions.unwrap_or_default() {
            let is_trouble = self.knowledge.kind(kind).is_some_and(|kind| !kind.is_good);
            self.observed.recognised.insert(kind);
            self.observed.note(
                kind,
                reported_sign(
                    if is_trouble { Strength::Suggests } else { Strength::Harmless },
                    Some(quote),
                ),
            );
        }
        if may_be_report {
            self.observed.text_features = std::mem::take(&mut self.report).into_features();
        }
        std::mem::take(&mut self.prose).record_signs(
            is_long.then_some(last_number),
            self.knowledge,
            &mut self.observed,
        );
        self.programs.record_silences(&mut self.observed);
        self.observed.leave_out(measured);
        self.observed
    }
}
