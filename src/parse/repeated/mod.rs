//! The fast path for log lines that resemble an earlier one, as most lines of a long log do. It
//! compares the constant parts and parses only the rest.
//!
//! A line is first parsed in full by [`LogLine::read`] and the logbook. That yields a *header*: the
//! text before etcd's own record, and its date layout. A later line with that header is matched
//! directly by its keys or wording, which yields a *shape*. Further lines of that shape are only
//! compared with it and counted. A *run* is a sequence of lines handled this way.
//!
//! A line that does not match falls back to the previous step, and finally to the full parse. This
//! module therefore affects only speed; a test compares both paths on all recordings.

mod after_date;
mod bare;
mod by_header;
mod by_shape;
mod date;
mod docker;
mod foreign;
mod header;
mod literal;
mod meaning;
mod other_digits;
mod quotes;
mod record;
mod run_line;
mod samples;
mod sequence;
mod shape;
mod shape_hash;
mod sighting_cache;
mod varying_parts;

use std::{cell::Cell, ops::Range, rc::Rc};

use bare::is_plain;
use date::Dates;
pub(super) use foreign::{has_wanted_word, is_foreign, wanted_words};
pub(super) use header::Wrap;
use header::{Header, RecordFormat};
use record::Records;
use run_line::{LinePosition, Run, RunLine};
pub(super) use samples::Sample;
use samples::Samples;
use sequence::Sequence;
use shape::{ShapeId, ShapeMeaning, ShapeMessage};
use sighting_cache::SightingCache;

use super::{
    log::{Body, Level, LogLine, Span},
    logbook::{Logbook, RepeatedLine, events::may_report_event, is_trouble},
};
use crate::{
    bundle::Block,
    catalog::messages::{PrefixCache, Scope, may_quote},
    line::journal_header::LastHeader,
    text::Untrusted,
};

/// Maximum number of cached headers: one for each writer and line layout of a journal.
const MAX_HEADERS: usize = 64;

/// The headers and shapes learned from one text.
#[derive(Debug, Default)]
pub(super) struct RepeatedLines {
    headers: Vec<Header>,
    /// The ID for the next new header.
    next_header_id: usize,
    /// Predicts the shape of the next line.
    sequence: Sequence<ShapeId>,
    /// The journal's time range during the last run.
    span: Option<Span>,
    /// The number of shapes that cache a line.
    remembered: usize,
    bytes_of_shapes: Rc<Cell<usize>>,
    records: Records,
    texts: PrefixCache,
    sightings: SightingCache,
    samples: Samples,
    /// The buffer for the line unwrapped from Docker's JSON.
    inner: Vec<u8>,
    /// The layout of Docker's dates.
    docker_dates: Option<Dates>,
    /// The number of bytes by which escapes shifted the last date in Docker's JSON.
    docker_shift: usize,
    /// The number of the last line at which a run ended because no parser needs it.
    irrelevant_line: u64,
    last_header: LastHeader,
}

impl RepeatedLines {
    /// Learns from a fully parsed log line. `inner` is the unwrapped text if the line is Docker's
    /// JSON.
    pub(super) fn learn(
        &mut self,
        text: &str,
        inner: Option<&str>,
        read: &LogLine<'_>,
        wrap: Wrap,
        host: Option<&Untrusted>,
    ) {
        // Records of log shippers look alike, and may lack the date.
        if inner.is_some()
            && docker::unwrap(text, &mut self.inner, &mut self.docker_dates).is_none()
        {
            return;
        }
        let text = inner.unwrap_or(text);
        let Some(header) =
            Header::from_line(self.next_header_id, text, read, wrap, host, &self.bytes_of_shapes)
        else {
            return;
        };
        let known = self.headers.iter().position(|known| known.is_like(&header));
        let header = match known.map(|at| self.headers.remove(at)) {
            Some(mut known) => {
                known.after = header.after;
                known
            }
            None => {
                self.next_header_id += 1;
                header
            }
        };
        self.headers.truncate(MAX_HEADERS - 1);
        self.headers.insert(0, header);
        if inner.is_none() && wrap == Wrap::Bare {
            self.learn_unknown(text, read);
        }
    }

    /// Learns the shape of a text line with no known message, so that lines that differ only in
    /// numbers skip the full parse.
    fn learn_unknown(&mut self, text: &str, read: &LogLine<'_>) -> Option<()> {
        let Body::Text(words) = read.body else { return None };
        let header = self.headers.first_mut().filter(|header| {
            matches!(header.format, RecordFormat::Words | RecordFormat::Dated(_))
        })?;
        let (own, _) = header.match_line(text.as_bytes())?;
        let record = text.get(own..)?;
        let date = if let RecordFormat::Dated(dates) = &mut header.format {
            (0, dates.match_len(record.as_bytes())?)
        } else {
            (0, 0)
        };
        let after_date = record.get(date.1..)?;
        // Reject times: with other digits they could be valid and end another header. `|` is part
        // of headers, and control characters split lines.
        let is_special = |byte: u8| matches!(byte, b'{' | b'|') || byte.is_ascii_control();
        let has_time = after_date
            .as_bytes()
            .windows(4)
            .any(|part| matches!(part, [b':', b'0'..=b'9', b'0'..=b'9', b':']));
        if has_time
            || after_date.trim_ascii_start().starts_with(|c: char| c.is_ascii_digit())
            || after_date.bytes().any(is_special)
        {
            return None;
        }
        // Each restart of etcd up to 3.4 logs `initial cluster = `. The shape keeps that blank.
        if !is_plain(text, after_date.trim_ascii_end(), header) || may_quote(words) {
            return None;
        }
        // The message lookup is slow, so do it only if the shape can be stored.
        let room = header.reserve_bucket(record, date.1).filter(|_| read.message().is_none())?;
        let is_bad = read.level.is_none_or(|level| level < Level::Warn) && is_trouble(read);
        let again = RepeatedLine {
            level: read.level,
            form: read.form,
            is_dated: read.stamp.is_some(),
            is_bad,
        };
        let may_be_event = may_report_event(&header.writer, read);
        let shape_meaning = ShapeMeaning {
            line: again,
            message: if may_be_event { ShapeMessage::PossibleEvent } else { ShapeMessage::Nothing },
            names: None,
            is_always_scanned: true,
        };
        header.learn(room, record, date, shape_meaning, |varying| {
            Scope::of(words, None)?;
            varying.numbers_and_hex(date.1, after_date)
        })
    }

    /// Forgets the headers, because the next lines may come from another host.
    pub(super) fn forget(&mut self) {
        self.headers.clear();
    }

    /// Consumes as many lines of a block as the fast path can, and returns the number of bytes and
    /// lines. `args` is the end of the line with the arguments of etcd's last start.
    pub(super) fn run(
        &mut self,
        block: &Block<'_>,
        book: &mut Logbook,
        (span, args): (Option<Span>, Option<&str>),
        with_text: bool,
    ) -> (usize, u64) {
        if span != self.span {
            self.finish_block(block, book);
            self.span = span;
        }
        let run = Run {
            source: block.source,
            text: block.text,
            span,
            args,
            dated_minute: Cell::default(),
        };
        let (mut at, mut number) = (block.at, block.number);
        while !self.headers.is_empty() {
            let place = LinePosition { number: number + 1, from: at, to: at, date: (0, 0) };
            let mut here = RunLine { run: &run, position: place, minute: None };
            if self.match_shape(book, &mut here, with_text, block.max_line_bytes).is_none() {
                let rest = run.text.as_bytes().get(at..).unwrap_or_default();
                let Some(length) = memchr::memchr(b'\n', rest) else { break };
                (here.position, here.minute) = (LinePosition { to: at + length, ..place }, None);
                if here
                    .line()
                    .is_some_and(|text| self.is_irrelevant_line(number + 1, text, with_text))
                {
                    self.irrelevant_line = number + 1;
                    break;
                }
                if length > block.max_line_bytes || self.take(book, &mut here, with_text).is_none()
                {
                    break;
                }
            }
            (at, number) = (here.position.to + 1, number + 1);
        }
        book.count_towards_check(number - block.number);
        (at - block.at, number - block.number)
    }

    /// Whether the last run ended at this line because no parser needs it.
    pub(super) fn has_found_irrelevant(&self, number: u64) -> bool {
        self.irrelevant_line == number
    }

    /// Copies the last lines out of a block before it is discarded.
    pub(super) fn finish_block(&mut self, block: &Block<'_>, book: &mut Logbook) {
        let run = Run {
            source: block.source,
            text: block.text,
            span: self.span,
            args: None,
            dated_minute: Cell::default(),
        };
        self.sightings.flush_last_lines(&run, book);
        self.samples.hold(&run);
    }

    /// Drains the numbers and byte ranges of the last run's lines that the heuristics scan, however
    /// long the text is.
    pub(super) fn take_lines_to_scan(&mut self) -> Vec<(u64, Range<usize>)> {
        self.samples.to_scan.drain(..).map(|place| (place.number, place.from..place.to)).collect()
    }

    /// Returns the last line of each repeated kind.
    pub(super) fn lasts(&self) -> Vec<Sample<'_>> {
        self.samples.lasts()
    }

    /// Returns the last line of the last run in which etcd restarted with unchanged arguments.
    pub(super) fn start(&mut self) -> Option<(u64, Range<usize>)> {
        self.sightings.start.take().map(|place| (place.number, place.from..place.to))
    }
}
