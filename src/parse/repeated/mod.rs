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
mod date;
mod docker;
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

use bare::{MSG, begins_as_words, is_plain};
use date::Dates;
use docker::Unwrapped;
pub(super) use header::Wrap;
use header::{Header, RAFT, RecordFormat};
use meaning::Known;
use record::Records;
use run_line::{LinePosition, Run, RunLine};
pub(super) use samples::Sample;
use samples::{Beginning, Samples};
use sequence::Sequence;
use shape::{Found, Shape, ShapeId, ShapeMeaning, ShapeMessage};
use sighting_cache::SightingCache;
use varying_parts::{VaryingParts, mark_message, mark_placeholders, mark_stack_frame};

use super::{
    log::{
        Body, Form, Level, LogLine, Span, capnslog_level, embedded, find_partial_message,
        package_of, parse_klog_or_logrus, stack_trace::is_frame,
    },
    logbook::{Logbook, RepeatedLine, is_trouble, suggests_failure},
};
use crate::{
    bundle::Block,
    catalog::messages::{MessageMatch, PrefixCache, Scope, find_fit, may_quote, stable_zap_fit},
    text::Untrusted,
};

/// Maximum number of cached headers: one for each writer and line layout of a journal.
const MAX_HEADERS: usize = 64;

/// Maximum number of headers tried when matching a shape. etcd's and raft's lines alternate in a
/// journal, with other programs in between.
const MAX_HEADERS_TRIED: usize = 4;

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
        if !is_plain(text, after_date, header) || may_quote(words) {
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
        let shape_meaning = ShapeMeaning {
            line: again,
            message: ShapeMessage::Nothing,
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
        let run = Run { source: block.source, text: block.text, span, args };
        let (mut at, mut number) = (block.at, block.number);
        while !self.headers.is_empty() {
            let place = LinePosition { number: number + 1, from: at, to: at, date: (0, 0) };
            let mut here = RunLine { run: &run, position: place, minute: None };
            if self.match_shape(book, &mut here, with_text, block.max_line_bytes).is_none() {
                let rest = run.text.as_bytes().get(at..).unwrap_or_default();
                let Some(length) = memchr::memchr(b'\n', rest) else { break };
                (here.position, here.minute) = (LinePosition { to: at + length, ..place }, None);
                if length > block.max_line_bytes || self.take(book, &mut here, with_text).is_none()
                {
                    break;
                }
            }
            (at, number) = (here.position.to + 1, number + 1);
        }
        (at - block.at, number - block.number)
    }

    /// Copies the last lines out of a block before it is discarded.
    pub(super) fn finish_block(&mut self, block: &Block<'_>, book: &mut Logbook) {
        let run = Run { source: block.source, text: block.text, span: self.span, args: None };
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

    /// Returns the position of the header with an ID.
    fn header_at(&self, number: usize) -> Option<usize> {
        self.headers.iter().position(|header| header.number == number)
    }

    /// Consumes the next line if it has a known shape. The match also finds the end of the line.
    #[inline]
    fn match_shape(
        &mut self,
        book: &mut Logbook,
        here: &mut RunLine<'_>,
        with_text: bool,
        longest: usize,
    ) -> Option<()> {
        let expected = self.sequence.predicted().and_then(|next| self.header_at(next.header));
        let mut others =
            (0..self.headers.len().min(MAX_HEADERS_TRIED)).filter(|at| Some(*at) != expected);
        let mut at = expected.or_else(|| others.next())?;
        while self.match_shape_of_header(at, book, here, with_text, longest).is_none() {
            at = others.next()?;
        }
        Some(())
    }

    /// Like [`Self::match_shape`], for one header.
    #[inline]
    fn match_shape_of_header(
        &mut self,
        at: usize,
        book: &mut Logbook,
        here: &mut RunLine<'_>,
        with_text: bool,
        longest: usize,
    ) -> Option<()> {
        let header = self.headers.get_mut(at).filter(|header| header.shapes.count() > 0)?;
        let line = here.run.text.as_bytes().get(here.position.from..)?;
        if !with_text && header.wrap == Wrap::Bare && !matches!(header.format, RecordFormat::Zap(_))
        {
            return None;
        }
        let is_wrapped = header.wrap == Wrap::Docker;
        let (own, outer) = match is_wrapped {
            true if header.is_empty() && docker::is_docker_line(line) => {
                (docker::BEGIN.len(), (0, 0))
            }
            true => return None,
            false => header.match_line(line)?,
        };
        let record = line.get(own..)?;
        let mut date = (0, 0);
        if let Some((from, dates)) = header.format.dates(record, is_wrapped) {
            date = (from, from + dates.match_len(record.get(from..)?)?);
            if header.is_inner_date {
                (here.position.date, here.minute) = ((own + date.0, own + date.1), dates.minute());
            }
        }
        if !header.is_inner_date {
            (here.position.date, here.minute) =
                (outer, header.outer_dates().and_then(Dates::minute));
        }
        let mut found = Found::default();
        let expected = self.sequence.predicted().filter(|next| next.header == header.number);
        let at = header.shapes.find(
            record,
            date,
            expected.map(|next| next.shape),
            &mut found,
            &mut self.remembered,
        )?;
        let mut length = own + date.1 + found.end;
        if is_wrapped {
            let dates = self.docker_dates.as_mut()?;
            let (end, (from, to)) = docker::end(line.get(length..)?, dates)?;
            if !header.is_inner_date {
                (here.position.date, here.minute) = ((length + from, length + to), dates.minute());
            }
            length += end;
        }
        if line.get(length) != Some(&b'\n') || length > longest {
            return None;
        }
        here.position.to = here.position.from + length;
        count(
            book,
            (header, at),
            &mut self.sightings,
            (here.position.from + own + date.1, &found),
            here,
        )?;
        let (met, is_etcd) = (ShapeId { header: header.number, shape: at }, header.is_etcd);
        let Shape { meaning: tells, kind, last_index, .. } = header.shapes.at(at)?;
        if tells.is_always_scanned {
            self.samples.to_scan.push(here.position);
        } else {
            *kind = kind.or_else(|| self.samples.open(is_etcd));
            if let Some(kind) = *kind {
                self.samples.note_repeat(kind, here.position);
            }
        }
        self.sequence.push(met, last_index);
        Some(())
    }

    /// Consumes a line that has a known header but no known shape. Returns `None` if it must be
    /// parsed in full.
    #[inline(never)]
    fn take(&mut self, book: &mut Logbook, here: &mut RunLine<'_>, with_text: bool) -> Option<()> {
        let line = here.line()?;
        if !docker::is_docker_line(line.as_bytes()) {
            let (at, own, date) = self.header_of(line, false)?;
            here.position.date = date;
            here.minute = self.headers.get(at)?.outer_dates().and_then(Dates::minute);
            return self.sample(book, at, (line, own), here, with_text);
        }
        let mut inner = std::mem::take(&mut self.inner);
        let unwrapped = docker::unwrap(line, &mut inner, &mut self.docker_dates);
        let taken = unwrapped.and_then(|Unwrapped { length, date }| {
            let inner = std::str::from_utf8(inner.get(..length)?).ok()?;
            let (at, own, _) = self.header_of(inner, true)?;
            here.position.date = date;
            here.minute = self.docker_dates.as_ref().and_then(Dates::minute);
            self.sample(book, at, (inner, own), here, true)
        });
        self.inner = inner;
        taken
    }

    /// Consumes a record without a known shape, and passes it to the heuristics if it is the first
    /// of its kind.
    fn sample(
        &mut self,
        book: &mut Logbook,
        at: usize,
        (line, own): (&str, usize),
        here: &mut RunLine<'_>,
        with_text: bool,
    ) -> Option<()> {
        let shapes = self.headers.get(at)?.shapes.count();
        let beginning = self.record(book, at, line, own, here, with_text)?;
        let is_start =
            self.sightings.start.is_some_and(|start| start.number == here.position.number);
        match self.headers.get(at) {
            Some(header) if !is_start && header.shapes.count() == shapes => {
                self.samples.shapeless(beginning, header.is_etcd, here.position);
            }
            _ => self.samples.to_scan.push(here.position),
        }
        Some(())
    }

    /// Consumes the record at offset `own`, after a known header, and returns the start of its
    /// message.
    fn record(
        &mut self,
        book: &mut Logbook,
        at: usize,
        line: &str,
        own: usize,
        here: &mut RunLine<'_>,
        with_text: bool,
    ) -> Option<Beginning> {
        let Self { headers, records, texts, sightings: places, docker_shift, .. } = self;
        let header = headers.get_mut(at)?;
        let shift = (header.wrap == Wrap::Docker).then_some(docker_shift);
        match &mut header.format {
            RecordFormat::Zap(_) => {
                take_zap(book, header, (records, places), (line, own), here, shift)?;
                Some(Beginning::of(
                    MSG.find(line.as_bytes())
                        .and_then(|at| line.get(at + MSG.needle().len()..))
                        .unwrap_or_default(),
                ))
            }
            RecordFormat::Capnslog(_)
            | RecordFormat::Raft(_)
            | RecordFormat::Words
            | RecordFormat::Others
                if !with_text && header.wrap == Wrap::Bare =>
            {
                None
            }
            RecordFormat::Capnslog(dates) => {
                let text = line.get(own..)?;
                let date = dates.match_len(text.as_bytes())?;
                if header.is_inner_date {
                    here.use_date_at(dates, own, date, shift)?;
                }
                let &[b' ', letter, b' ', b'|', b' ', ..] = text.as_bytes().get(date..)? else {
                    return None;
                };
                let level = capnslog_level(letter).filter(|level| *level != Level::Critical)?;
                let rest = text.get(date + 5..).filter(|rest| is_plain(line, rest, header))?;
                let (_, message) = package_of(rest);
                if message.ends_with(']') && message.contains(" [merged ") {
                    return None;
                }
                let again = RepeatedLine {
                    level: Some(level),
                    form: Form::Capnslog,
                    is_dated: here.position.date.1 > 0,
                    is_bad: false,
                };
                take_text(
                    book,
                    header,
                    (texts, places),
                    (line, own, (0, date)),
                    message,
                    again,
                    here,
                )
                .map(|()| Beginning::of(message))
            }
            RecordFormat::Raft(dates) => {
                let text = line.get(own + RAFT.len()..)?;
                let date = dates.match_len(text.as_bytes())?;
                if header.is_inner_date {
                    here.use_date_at(dates, own + RAFT.len(), date, shift)?;
                }
                let (level, words) = text.get(date..)?.strip_prefix(' ')?.split_once(": ")?;
                let level = Level::from_word(level)
                    .filter(|_| matches!(level, "INFO" | "WARNING" | "ERROR" | "DEBUG"))?;
                let again = RepeatedLine {
                    level: Some(level),
                    form: Form::GoLog,
                    is_dated: here.position.date.1 > 0,
                    is_bad: false,
                };
                let date = (RAFT.len(), RAFT.len() + date);
                is_plain(line, words, header).then_some(())?;
                take_text(book, header, (texts, places), (line, own, date), words, again, here)
                    .map(|()| Beginning::of(words))
            }
            RecordFormat::Words => {
                let again = RepeatedLine {
                    level: None,
                    form: Form::Bare,
                    is_dated: here.position.date.1 > 0,
                    is_bad: false,
                };
                // A crash leaves blank lines in a journal.
                if own == line.len() && header.wrap == Wrap::Bare {
                    return places.unknown(book, header, again, here).map(|()| Beginning::of(""));
                }
                let rest = line.get(own..).filter(|rest| is_plain(line, rest, header))?;
                // Possible inner headers, truncated records and Go panics need the full parse.
                let may_have = ["panic: ", "msg: ", "message repeated "]
                    .iter()
                    .any(|begin| rest.starts_with(begin));
                if !begins_as_words(rest.as_bytes(), header.is_etcd)
                    || may_have
                    || MSG.find(rest.as_bytes()).is_some()
                {
                    return None;
                }
                let words = rest.trim_ascii_start();
                take_text(book, header, (texts, places), (line, own, (0, 0)), words, again, here)
                    .map(|()| Beginning::of(words))
            }
            RecordFormat::Dated(_) => None,
            // Another program's line matters only if it has a known message.
            RecordFormat::Others => {
                let rest = line.get(own..).filter(|rest| {
                    is_plain(line, rest, header) && embedded::extract_etcd_line(rest).is_none()
                })?;
                parse_klog_or_logrus(rest)
                    .filter(|read| read.message().is_none())
                    .map(|read| Beginning::of(read.words()))
            }
        }
    }

    /// Returns the index of a line's header, the offset of its record, and the range of the outer
    /// date.
    fn header_of(&mut self, line: &str, is_docker: bool) -> Option<(usize, usize, (usize, usize))> {
        // Skip date-only headers: they would also match capnslog lines.
        let may_be = |header: &Header| {
            (header.wrap == Wrap::Docker) == is_docker
                && !matches!(header.format, RecordFormat::Dated(_))
        };
        let mut headers = self.headers.iter_mut().enumerate().filter(|(_, header)| may_be(header));
        let (at, (own, date)) =
            headers.find_map(|(at, header)| Some((at, header.match_line(line.as_bytes())?)))?;
        // Frequently matched headers move to the front.
        let to = at.saturating_sub(1);
        if to < at {
            self.headers.swap(at, to);
        }
        Some((to, own, date))
    }
}

/// Counts a line that matched one of a header's shapes. The offsets in `found` are relative to
/// `begin` in the run's text.
#[inline]
fn count(
    book: &mut Logbook,
    (header, shape): (&mut Header, usize),
    places: &mut SightingCache,
    (begin, found): (usize, &Found),
    here: &RunLine<'_>,
) -> Option<()> {
    let shape = header.shapes.at(shape)?;
    let again = shape.meaning.line;
    match shape.meaning.message {
        ShapeMessage::Nothing => places.unknown(book, header, again, here),
        ShapeMessage::Words(wording, from, behind) => {
            let text = here.run.text.get(begin + from..here.position.to - behind)?;
            let known = shape.fit.as_deref().filter(|_| found.is_alike);
            let fit = known.map(|known| known.in_text(text)).or_else(|| wording.fit(text))?;
            if found.is_alike && known.is_none() {
                shape.fit = fit.for_other_digits().map(Box::new);
            }
            places.known(book, header, &fit, again, here)
        }
        ShapeMessage::Counts(seat) => {
            let text = |place: Option<(usize, usize)>| {
                place.and_then(|(from, to)| here.run.text.get(begin + from..begin + to))
            };
            let named = shape.named(text(found.remote), text(found.error));
            places.note_in_slot(book, seat, (&found.amounts, named.as_ref()), again, here)?;
            places.last_of_log(book, header, again, here)
        }
    }
}

/// Consumes the zap record at offset `own`, after a known header.
fn take_zap(
    book: &mut Logbook,
    header: &mut Header,
    (records, places): (&mut Records, &mut SightingCache),
    (line, own): (&str, usize),
    here: &mut RunLine<'_>,
    shift: Option<&mut usize>,
) -> Option<()> {
    let RecordFormat::Zap(dates) = &mut header.format else { return None };
    let opened = line.get(own..)?.strip_prefix("{\"level\":\"")?;
    let (date, record) = records.record(opened, dates)?;
    if header.is_inner_date {
        here.use_date_at(dates, line.len() - opened.len() + date.0, date.1, shift)?;
    }
    if let Some(id) = record.own_id(opened) {
        header.note_id(book, &id)?;
    }
    let args = record.args(opened);
    if args.is_some_and(|args| !places.is_start_again(book, header, args, here)) {
        return None;
    }
    let again = RepeatedLine {
        level: record.level,
        form: Form::Zap,
        is_dated: here.position.date.1 > 0,
        is_bad: record.is_bad,
    };
    let lookup = record.look_up(opened)?;
    match &lookup {
        Known::Nothing => places.unknown(book, header, again, here),
        Known::Plain(plain_match) => places.known(book, header, plain_match, again, here),
        Known::Hit(hit) => places.known(book, header, hit, again, here),
    }?;
    if args.is_some() {
        places.start = Some(here.position);
    }
    if !header.is_inner_date || args.is_some() {
        return Some(());
    }
    let own_record = line.get(own..)?;
    let before = line.len() - own - opened.len();
    let date = (before + date.0, before + date.0 + date.1);
    let Some(room) = header.reserve_bucket(own_record, date.1) else { return Some(()) };
    let (wording, seat) = match &lookup {
        Known::Nothing => (None, None),
        Known::Plain(told) => (Some(told.wording()), places.slot(book, header, told)),
        Known::Hit(hit) => (Some(hit.wording), places.slot(book, header, hit)),
    };
    let says = match (wording, seat) {
        (None, _) => ShapeMessage::Nothing,
        (_, Some(seat)) => ShapeMessage::Counts(seat),
        _ => {
            // A record with only a message can be matched against its wording in each line.
            let Some((from, to)) = record.only_words(own_record) else { return Some(()) };
            let Some(fit) = own_record.get(from..to).and_then(stable_zap_fit) else {
                return Some(());
            };
            let says =
                ShapeMessage::Words(fit.same_wording(), from - date.1, own_record.len() - to);
            let teach = |varying: &mut VaryingParts<'_>| {
                mark_placeholders(varying, from, own_record.get(from..to)?, &fit, Scope::Numbers)
            };
            header.learn(room, own_record, date, ShapeMeaning::new(again, says), teach);
            return Some(());
        }
    };
    header.learn(room, own_record, date, ShapeMeaning::new(again, says), |varying| {
        record.mark_varying(varying, opened, (before, date.1), wording)
    });
    Some(())
}

/// Whether an error contains a source port. It differs for each attempt, so each line's text must
/// be parsed.
fn has_source_port(says: &impl MessageMatch) -> bool {
    const SHORT: usize = 4;
    let has_port = |text: &str| {
        text.as_bytes().split(|byte| !byte.is_ascii_digit()).any(|digits| digits.len() > SHORT)
    };
    says.captures().any(|(name, text)| name == "error" && has_port(text))
}

/// Consumes a text message after a known header, and learns its shape.
fn take_text(
    book: &mut Logbook,
    header: &mut Header,
    (texts, places): (&mut PrefixCache, &mut SightingCache),
    (line, own, date): (&str, usize, (usize, usize)),
    words: &str,
    again: RepeatedLine,
    here: &RunLine<'_>,
) -> Option<()> {
    let (record, from) = (line.get(own..)?, line.len() - own - words.len());
    let fit = texts.find(words);
    let is_frame = fit.is_none() && is_frame(words);
    if let Some(fit) = fit.or_else(|| if is_frame { None } else { find_fit(words) }) {
        places.known(book, header, &fit, again, here)?;
        let Some(room) = header.reserve_bucket(record, date.1) else { return Some(()) };
        if let Some(seat) = places.slot(book, header, &fit).filter(|_| !has_source_port(&fit)) {
            let says = ShapeMeaning::new(again, ShapeMessage::Counts(seat));
            header.learn(room, record, date, says, |varying| {
                mark_message(varying, from, words, Some(&fit))
            });
        } else if let Some(scope) = Scope::of(words, Some(&fit)) {
            let says = ShapeMeaning::new(
                again,
                ShapeMessage::Words(fit.same_wording(), from + fit.offset_in(words) - date.1, 0),
            );
            header.learn(room, record, date, says, |varying| {
                mark_placeholders(varying, from, words, &fit, scope)
            });
        }
        return Some(());
    }
    let has_header = again.form != Form::Bare || header.writer.process.is_some();
    // A crash leaves hundreds of frames, and none of them is a message.
    match if is_frame { None } else { find_partial_message(words, has_header) } {
        Some(hit) => places.known(book, header, &hit, again, here),
        None if !header.is_etcd => Some(()),
        None => {
            let is_bad = !is_frame
                && again.level.is_none_or(|level| level < Level::Warn)
                && suggests_failure(words);
            let again = RepeatedLine { is_bad, ..again };
            places.unknown(book, header, again, here)?;
            if let Some(room) = header.reserve_bucket(record, date.1) {
                let teach = |varying: &mut VaryingParts<'_>| match is_frame {
                    true => mark_stack_frame(varying, from, words),
                    false => mark_message(varying, from, words, None),
                };
                header.learn(
                    room,
                    record,
                    date,
                    ShapeMeaning::new(again, ShapeMessage::Nothing),
                    teach,
                );
            }
            Some(())
        }
    }
}
