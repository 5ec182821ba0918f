//! The fast path for log lines that resemble an earlier one, as most lines of a long log do. It compares the constant parts and parses only the rest.
//!
//! A line is first parsed in full by [`LogLine::read`] and the logbook. That yields a *header*: the text before etcd's own record, and its date layout. A later line with that header is matched directly by its keys or wording, which yields a *shape*. Further lines of that shape are only compared with it and counted. A *run* is a sequence of lines handled this way.
//!
//! A line that does not match falls back to the previous step, and finally to the full parse. This module therefore affects only speed; a test compares both paths on all recordings.

mod after;
mod bare;
mod date;
mod docker;
mod header;
mod here;
mod meaning;
mod other_digits;
mod places;
mod quotes;
mod record;
mod samples;
mod sequence;
mod shape;
mod telling;
mod varying_parts;
mod words;

use std::{cell::Cell, ops::Range, rc::Rc};

use bare::{MSG, begins_as_words, is_plain};
use date::Dates;
use docker::Unwrapped;
pub(super) use header::Wrap;
use header::{Header, Own, RAFT};
use here::{Here, Place, Run};
use meaning::Known;
use places::Places;
use record::Records;
pub(super) use samples::Sample;
use samples::{Beginning, Samples};
use sequence::Sequence;
use shape::{Found, Shape, ShapeAt, ShapeSays, Tells};
use varying_parts::{VaryingParts, of_frame, of_holes, of_words};

use super::{
    log::{
        Body, Form, Level, LogLine, Span, capnslog_level, embedded, others_line, package_of, stack_trace::is_frame, unfit_says,
    },
    logbook::{Again, Logbook, is_trouble, sounds_bad},
};
use crate::{
    bundle::Block,
    catalog::messages::{Alike, Says, Scope, find_fit, may_quote, steady_fit_of_zap},
    text::Untrusted,
};

/// Maximum number of cached headers: one for each writer and line layout of a journal.
const MOST_HEADERS: usize = 64;

/// Maximum number of headers tried when matching a shape. etcd's and raft's lines alternate in a journal, with other programs in between.
const MOST_AT_ONCE: usize = 4;

/// The headers and shapes learned from one text.
#[derive(Debug, Default)]
pub(super) struct RepeatedLines {
    headers: Vec<Header>,
    /// The ID for the next new header.
    numbered: usize,
    /// Predicts the shape of the next line.
    sequence: Sequence<ShapeAt>,
    /// The journal's time range during the last run.
    span: Option<Span>,
    /// The number of shapes that cache a line.
    remembered: usize,
    bytes_of_shapes: Rc<Cell<usize>>,
    records: Records,
    texts: Alike,
    places: Places,
    samples: Samples,
    /// The buffer for the line unwrapped from Docker's JSON.
    inner: Vec<u8>,
    /// The layout of Docker's dates.
    docker_dates: Option<Dates>,
    /// The number of bytes by which escapes shifted the last date in Docker's JSON.
    docker_shift: usize,
}

impl RepeatedLines {
    /// Learns from a fully parsed log line. `inner` is the unwrapped text if the line is Docker's JSON.
    pub(super) fn learn(&mut self, text: &str, inner: Option<&str>, read: &LogLine<'_>, wrap: Wrap, host: Option<&Untrusted>) {
        // Records of log shippers look alike, and may lack the date.
        if inner.is_some() && docker::unwrap(text, &mut self.inner, &mut self.docker_dates).is_none() {
            return;
        }
        let text = inner.unwrap_or(text);
        let Some(header) = Header::of(self.numbered, text, read, wrap, host, &self.bytes_of_shapes) else { return };
        let known = self.headers.iter().position(|known| known.is_like(&header));
        let header = match known.map(|at| self.headers.remove(at)) {
            Some(mut known) => {
                known.after = header.after;
                known
            }
            None => {
                self.numbered += 1;
                header
            }
        };
        self.headers.truncate(MOST_HEADERS - 1);
        self.headers.insert(0, header);
        if inner.is_none() && wrap == Wrap::Bare {
            self.learn_unknown(text, read);
        }
    }

    /// Learns the shape of a text line with no known message, so that lines that differ only in numbers skip the full parse.
    fn learn_unknown(&mut self, text: &str, read: &LogLine<'_>) -> Option<()> {
        let Body::Text(words) = read.body else { return None };
        let header = self.headers.first_mut().filter(|header| matches!(header.own, Own::Words | Own::Dated(_)))?;
        let (own, _) = header.meet(text.as_bytes())?;
        let record = text.get(own..)?;
        let date = if let Own::Dated(dates) = &mut header.own { (0, dates.meet(record.as_bytes())?) } else { (0, 0) };
        let behind = record.get(date.1..)?;
        // Reject times: with other digits they could be valid and end another header. `|` is part of headers, and control characters split lines.
        let is_odd = |byte: u8| matches!(byte, b'{' | b'|') || byte.is_ascii_control();
        let has_time = behind.as_bytes().windows(4).any(|part| matches!(part, [b':', b'0'..=b'9', b'0'..=b'9', b':']));
        if has_time || behind.trim_ascii_start().starts_with(|c: char| c.is_ascii_digit()) || behind.bytes().any(is_odd) {
            return None;
        }
        if !is_plain(text, behind, header) || may_quote(words) {
            return None;
        }
        // The message lookup is slow, so do it only if the shape can be stored.
        let room = header.room(record, date.1).filter(|_| read.message().is_none())?;
        let is_bad = read.level.is_none_or(|level| level < Level::Warn) && is_trouble(read);
        let again = Again { level: read.level, form: read.form, is_dated: read.stamp.is_some(), is_bad };
        let tells = Tells { again, says: ShapeSays::Nothing, names: None, is_aloud: true };
        header.learn(room, record, date, tells, |varying| {
            Scope::of(words, None)?;
            varying.figures(date.1, behind)
        })
    }

    /// Forgets the headers, because the next lines may come from another host.
    pub(super) fn forget(&mut self) {
        self.headers.clear();
    }

    /// Consumes as many lines of a block as the fast path can, and returns the number of bytes and lines. `args` is the end of the line with the arguments of etcd's last start.
    pub(super) fn run(
        &mut self,
        block: &Block<'_>,
        book: &mut Logbook,
        (span, args): (Option<Span>, Option<&str>),
        with_text: bool,
    ) -> (usize, u64) {
        if span != self.span {
            self.leave(block, book);
            self.span = span;
        }
        let run = Run { source: block.source, text: block.text, span, args };
        let (mut at, mut number) = (block.at, block.number);
        while !self.headers.is_empty() {
            let place = Place { number: number + 1, from: at, to: at, date: (0, 0) };
            let mut here = Here { run: &run, place, minute: None };
            if self.same(book, &mut here, with_text, block.longest).is_none() {
                let rest = run.text.as_bytes().get(at..).unwrap_or_default();
                let Some(length) = memchr::memchr(b'\n', rest) else { break };
                (here.place, here.minute) = (Place { to: at + length, ..place }, None);
                if length > block.longest || self.take(book, &mut here, with_text).is_none() {
                    break;
                }
            }
            (at, number) = (here.place.to + 1, number + 1);
        }
        (at - block.at, number - block.number)
    }

    /// Copies the last lines out of a block before it is discarded.
    pub(super) fn leave(&mut self, block: &Block<'_>, book: &mut Logbook) {
        let run = Run { source: block.source, text: block.text, span: self.span, args: None };
        self.places.tell_lasts(&run, book);
        self.samples.hold(&run);
    }

    /// Drains the numbers and byte ranges of the last run's lines that the heuristics scan, however long the text is.
    pub(super) fn aloud(&mut self) -> Vec<(u64, Range<usize>)> {
        self.samples.aloud.drain(..).map(|place| (place.number, place.from..place.to)).collect()
    }

    /// Returns the last line of each repeated kind.
    pub(super) fn lasts(&self) -> Vec<Sample<'_>> {
        self.samples.lasts()
    }

    /// Returns the last line of the last run in which etcd restarted with unchanged arguments.
    pub(super) fn start(&mut self) -> Option<(u64, Range<usize>)> {
        self.places.start.take().map(|place| (place.number, place.from..place.to))
    }

    /// Returns the position of the header with an ID.
    fn header_at(&self, number: usize) -> Option<usize> {
        self.headers.iter().position(|header| header.number == number)
    }

    /// Consumes the next line if it has a known shape. The match also finds the end of the line.
    #[inline]
    fn same(&mut self, book: &mut Logbook, here: &mut Here<'_>, with_text: bool, longest: usize) -> Option<()> {
        let expected = self.sequence.predicted().and_then(|next| self.header_at(next.header));
        let mut others = (0..self.headers.len().min(MOST_AT_ONCE)).filter(|at| Some(*at) != expected);
        let mut at = expected.or_else(|| others.next())?;
        while self.same_with(at, book, here, with_text, longest).is_none() {
            at = others.next()?;
        }
        Some(())
    }

    /// Like [`Self::match_shape`], for one header.
    #[inline]
    fn same_with(&mut self, at: usize, book: &mut Logbook, here: &mut Here<'_>, with_text: bool, longest: usize) -> Option<()> {
        let header = self.headers.get_mut(at).filter(|header| header.shapes.count() > 0)?;
        let line = here.run.text.as_bytes().get(here.place.from..)?;
        if !with_text && header.wrap == Wrap::Bare && !matches!(header.own, Own::Zap(_)) {
            return None;
        }
        let is_wrapped = header.wrap == Wrap::Docker;
        let (own, outer) = match is_wrapped {
            true if header.is_empty() && docker::is_one(line) => (docker::BEGIN.len(), (0, 0)),
            true => return None,
            false => header.meet(line)?,
        };
        let record = line.get(own..)?;
        let mut date = (0, 0);
        if let Some((from, dates)) = header.own.dates(record, is_wrapped) {
            date = (from, from + dates.meet(record.get(from..)?)?);
            if header.is_inner_date {
                (here.place.date, here.minute) = ((own + date.0, own + date.1), dates.minute());
            }
        }
        if !header.is_inner_date {
            (here.place.date, here.minute) = (outer, header.outer_dates().and_then(Dates::minute));
        }
        let mut found = Found::default();
        let expected = self.sequence.predicted().filter(|next| next.header == header.number);
        let at = header.shapes.find(record, date, expected.map(|next| next.shape), &mut found, &mut self.remembered)?;
        let mut length = own + date.1 + found.end;
        if is_wrapped {
            let dates = self.docker_dates.as_mut()?;
            let (end, (from, to)) = docker::end(line.get(length..)?, dates)?;
            if !header.is_inner_date {
                (here.place.date, here.minute) = ((length + from, length + to), dates.minute());
            }
            length += end;
        }
        if line.get(length) != Some(&b'\n') || length > longest {
            return None;
        }
        here.place.to = here.place.from + length;
        count(book, (header, at), &mut self.places, (here.place.from + own + date.1, &found), here)?;
        let (met, is_etcd) = (ShapeAt { header: header.number, shape: at }, header.is_etcd);
        let Shape { tells, kind, last_index, .. } = header.shapes.at(at)?;
        if tells.is_aloud {
            self.samples.aloud.push(here.place);
        } else {
            *kind = kind.or_else(|| self.samples.open(is_etcd));
            if let Some(kind) = *kind {
                self.samples.again(kind, here.place);
            }
        }
        self.sequence.push(met, last_index);
        Some(())
    }

    /// Consumes a line that has a known header but no known shape. Returns `None` if it must be parsed in full.
    #[inline(never)]
    fn take(&mut self, book: &mut Logbook, here: &mut Here<'_>, with_text: bool) -> Option<()> {
        let line = here.line()?;
        if !docker::is_one(line.as_bytes()) {
            let (at, own, date) = self.header_of(line, false)?;
            here.place.date = date;
            here.minute = self.headers.get(at)?.outer_dates().and_then(Dates::minute);
            return self.sample(book, at, (line, own), here, with_text);
        }
        let mut inner = std::mem::take(&mut self.inner);
        let unwrapped = docker::unwrap(line, &mut inner, &mut self.docker_dates);
        let taken = unwrapped.and_then(|Unwrapped { length, date }| {
            let inner = std::str::from_utf8(inner.get(..length)?).ok()?;
            let (at, own, _) = self.header_of(inner, true)?;
            here.place.date = date;
            here.minute = self.docker_dates.as_ref().and_then(Dates::minute);
            self.sample(book, at, (inner, own), here, true)
        });
        self.inner = inner;
        taken
    }

    /// Consumes a record without a known shape, and passes it to the heuristics if it is the first of its kind.
    fn sample(
        &mut self,
        book: &mut Logbook,
        at: usize,
        (line, own): (&str, usize),
        here: &mut Here<'_>,
        with_text: bool,
    ) -> Option<()> {
        let shapes = self.headers.get(at)?.shapes.count();
        let beginning = self.record(book, at, line, own, here, with_text)?;
        let is_start = self.places.start.is_some_and(|start| start.number == here.place.number);
        match self.headers.get(at) {
            Some(header) if !is_start && header.shapes.count() == shapes => {
                self.samples.shapeless(beginning, header.is_etcd, here.place);
            }
            _ => self.samples.aloud.push(here.place),
        }
        Some(())
    }

    /// Consumes the record at offset `own`, after a known header, and returns the start of its message.
    fn record(
        &mut self,
        book: &mut Logbook,
        at: usize,
        line: &str,
        own: usize,
        here: &mut Here<'_>,
        with_text: bool,
    ) -> Option<Beginning> {
        let Self { headers, records, texts, places, docker_shift, .. } = self;
        let header = headers.get_mut(at)?;
        let shift = (header.wrap == Wrap::Docker).then_some(docker_shift);
        match &mut header.own {
            Own::Zap(_) => {
                take_zap(book, header, (records, places), (line, own), here, shift)?;
                Some(Beginning::of(
                    MSG.find(line.as_bytes()).and_then(|at| line.get(at + MSG.needle().len()..)).unwrap_or_default(),
                ))
            }
            Own::Capnslog(_) | Own::Raft(_) | Own::Words | Own::Others if !with_text && header.wrap == Wrap::Bare => None,
            Own::Capnslog(dates) => {
                let text = line.get(own..)?;
                let date = dates.meet(text.as_bytes())?;
                if header.is_inner_date {
                    here.date_at(dates, own, date, shift)?;
                }
                let &[b' ', letter, b' ', b'|', b' ', ..] = text.as_bytes().get(date..)? else { return None };
                let level = capnslog_level(letter).filter(|level| *level != Level::Critical)?;
                let rest = text.get(date + 5..).filter(|rest| is_plain(line, rest, header))?;
                let (_, message) = package_of(rest);
                if message.ends_with(']') && message.contains(" [merged ") {
                    return None;
                }
                let again = Again { level: Some(level), form: Form::Capnslog, is_dated: here.place.date.1 > 0, is_bad: false };
                say(book, header, (texts, places), (line, own, (0, date)), message, again, here).map(|()| Beginning::of(message))
            }
            Own::Raft(dates) => {
                let text = line.get(own + RAFT.len()..)?;
                let date = dates.meet(text.as_bytes())?;
                if header.is_inner_date {
                    here.date_at(dates, own + RAFT.len(), date, shift)?;
                }
                let (level, words) = text.get(date..)?.strip_prefix(' ')?.split_once(": ")?;
                let level = Level::from_word(level).filter(|_| matches!(level, "INFO" | "WARNING" | "ERROR" | "DEBUG"))?;
                let again = Again { level: Some(level), form: Form::GoLog, is_dated: here.place.date.1 > 0, is_bad: false };
                let date = (RAFT.len(), RAFT.len() + date);
                is_plain(line, words, header).then_some(())?;
                say(book, header, (texts, places), (line, own, date), words, again, here).map(|()| Beginning::of(words))
            }
            Own::Words => {
                let again = Again { level: None, form: Form::Bare, is_dated: here.place.date.1 > 0, is_bad: false };
                // A crash leaves blank lines in a journal.
                if own == line.len() && header.wrap == Wrap::Bare {
                    return places.unknown(book, header, again, here).map(|()| Beginning::of(""));
                }
                let rest = line.get(own..).filter(|rest| is_plain(line, rest, header))?;
                // Possible inner headers, truncated records and Go panics need the full parse.
                let may_have = ["panic: ", "msg: ", "message repeated "].iter().any(|begin| rest.starts_with(begin));
                if !begins_as_words(rest.as_bytes(), header.is_etcd) || may_have || MSG.find(rest.as_bytes()).is_some() {
                    return None;
                }
                let words = rest.trim_ascii_start();
                say(book, header, (texts, places), (line, own, (0, 0)), words, again, here).map(|()| Beginning::of(words))
            }
            Own::Dated(_) => None,
            // Another program's line matters only if it has a known message.
            Own::Others => {
                let rest = line.get(own..).filter(|rest| is_plain(line, rest, header) && embedded::take(rest).is_none())?;
                others_line(rest).filter(|read| read.message().is_none()).map(|read| Beginning::of(read.words()))
            }
        }
    }

    /// Returns the index of a line's header, the offset of its record, and the range of the outer date.
    fn header_of(&mut self, line: &str, is_docker: bool) -> Option<(usize, usize, (usize, usize))> {
        // Skip date-only headers: they would also match capnslog lines.
        let may_be = |header: &Header| (header.wrap == Wrap::Docker) == is_docker && !matches!(header.own, Own::Dated(_));
        let mut headers = self.headers.iter_mut().enumerate().filter(|(_, header)| may_be(header));
        let (at, (own, date)) = headers.find_map(|(at, header)| Some((at, header.meet(line.as_bytes())?)))?;
        // Frequently matched headers move to the front.
        let to = at.saturating_sub(1);
        if to < at {
            self.headers.swap(at, to);
        }
        Some((to, own, date))
    }
}

/// Counts a line that matched one of a header's shapes. The offsets in `found` are relative to `begin` in the run's text.
#[inline]
fn count(
    book: &mut Logbook,
    (header, shape): (&mut Header, usize),
    places: &mut Places,
    (begin, found): (usize, &Found),
    here: &Here<'_>,
) -> Option<()> {
    let shape = header.shapes.at(shape)?;
    let again = shape.tells.again;
    match shape.tells.says {
        ShapeSays::Nothing => places.unknown(book, header, again, here),
        ShapeSays::Words(wording, from, behind) => {
            let text = here.run.text.get(begin + from..here.place.to - behind)?;
            let known = shape.fit.as_deref().filter(|_| found.is_alike);
            let fit = known.map(|known| known.in_text(text)).or_else(|| wording.fit(text))?;
            if found.is_alike && known.is_none() {
                shape.fit = fit.for_other_digits().map(Box::new);
            }
            places.known(book, header, &fit, again, here)
        }
        ShapeSays::Counts(seat) => {
            let text = |place: Option<(usize, usize)>| place.and_then(|(from, to)| here.run.text.get(begin + from..begin + to));
            let named = shape.named(text(found.remote), text(found.error));
            places.same(book, seat, (&found.amounts, named.as_ref()), again, here)?;
            places.last_of_log(book, header, again, here)
        }
    }
}

/// Consumes the zap record at offset `own`, after a known header.
fn take_zap(
    book: &mut Logbook,
    header: &mut Header,
    (records, places): (&mut Records, &mut Places),
    (line, own): (&str, usize),
    here: &mut Here<'_>,
    shift: Option<&mut usize>,
) -> Option<()> {
    let Own::Zap(dates) = &mut header.own else { return None };
    let opened = line.get(own..)?.strip_prefix("{\"level\":\"")?;
    let (date, record) = records.record(opened, dates)?;
    if header.is_inner_date {
        here.date_at(dates, line.len() - opened.len() + date.0, date.1, shift)?;
    }
    if let Some(id) = record.own_id(opened) {
        header.note_id(book, &id)?;
    }
    let args = record.args(opened);
    if args.is_some_and(|args| !places.is_start_again(book, header, args, here)) {
        return None;
    }
    let again = Again { level: record.level, form: Form::Zap, is_dated: here.place.date.1 > 0, is_bad: record.is_bad };
    let said = record.said(opened)?;
    match &said {
        Known::Nothing => places.unknown(book, header, again, here),
        Known::Plain(told) => places.known(book, header, told, again, here),
        Known::Hit(hit) => places.known(book, header, hit, again, here),
    }?;
    if args.is_some() {
        places.start = Some(here.place);
    }
    if !header.is_inner_date || args.is_some() {
        return Some(());
    }
    let own_record = line.get(own..)?;
    let before = line.len() - own - opened.len();
    let date = (before + date.0, before + date.0 + date.1);
    let Some(room) = header.room(own_record, date.1) else { return Some(()) };
    let (wording, seat) = match &said {
        Known::Nothing => (None, None),
        Known::Plain(told) => (Some(told.wording()), places.seat(book, header, told)),
        Known::Hit(hit) => (Some(hit.wording), places.seat(book, header, hit)),
    };
    let says = match (wording, seat) {
        (None, _) => ShapeSays::Nothing,
        (_, Some(seat)) => ShapeSays::Counts(seat),
        _ => {
            // A record with only a message can be matched against its wording in each line.
            let Some((from, to)) = record.only_words(own_record) else { return Some(()) };
            let Some(fit) = own_record.get(from..to).and_then(steady_fit_of_zap) else { return Some(()) };
            let says = ShapeSays::Words(fit.same_wording(), from - date.1, own_record.len() - to);
            let teach = |varying: &mut VaryingParts<'_>| of_holes(varying, from, own_record.get(from..to)?, &fit, Scope::Numbers);
            header.learn(room, own_record, date, Tells::new(again, says), teach);
            return Some(());
        }
    };
    header.learn(room, own_record, date, Tells::new(again, says), |varying| {
        record.teach(varying, opened, (before, date.1), wording)
    });
    Some(())
}

/// Whether an error contains a source port. It differs for each attempt, so each line's text must be parsed.
fn names_port(says: &impl Says) -> bool {
    const SHORT: usize = 4;
    let has_port = |text: &str| text.as_bytes().split(|byte| !byte.is_ascii_digit()).any(|digits| digits.len() > SHORT);
    says.captures().any(|(name, text)| name == "error" && has_port(text))
}

/// Consumes a text message after a known header, and learns its shape.
fn say(
    book: &mut Logbook,
    header: &mut Header,
    (texts, places): (&mut Alike, &mut Places),
    (line, own, date): (&str, usize, (usize, usize)),
    words: &str,
    again: Again,
    here: &Here<'_>,
) -> Option<()> {
    let (record, from) = (line.get(own..)?, line.len() - own - words.len());
    let fit = texts.find(words);
    let is_frame = fit.is_none() && is_frame(words);
    if let Some(fit) = fit.or_else(|| if is_frame { None } else { find_fit(words) }) {
        places.known(book, header, &fit, again, here)?;
        let Some(room) = header.room(record, date.1) else { return Some(()) };
        if let Some(seat) = places.seat(book, header, &fit).filter(|_| !names_port(&fit)) {
            let says = Tells::new(again, ShapeSays::Counts(seat));
            header.learn(room, record, date, says, |varying| of_words(varying, from, words, Some(&fit)));
        } else if let Some(scope) = Scope::of(words, Some(&fit)) {
            let says = Tells::new(again, ShapeSays::Words(fit.same_wording(), from + fit.begin_in(words) - date.1, 0));
            header.learn(room, record, date, says, |varying| of_holes(varying, from, words, &fit, scope));
        }
        return Some(());
    }
    let has_header = again.form != Form::Bare || header.writer.process.is_some();
    // A crash leaves hundreds of frames, and none of them is a message.
    match if is_frame { None } else { unfit_says(words, has_header) } {
        Some(hit) => places.known(book, header, &hit, again, here),
        None if !header.is_etcd => Some(()),
        None => {
            let is_bad = !is_frame && again.level.is_none_or(|level| level < Level::Warn) && sounds_bad(words);
            let again = Again { is_bad, ..again };
            places.unknown(book, header, again, here)?;
            if let Some(room) = header.room(record, date.1) {
                let teach = |varying: &mut VaryingParts<'_>| match is_frame {
                    true => of_frame(varying, from, words),
                    false => of_words(varying, from, words, None),
                };
                header.learn(room, record, date, Tells::new(again, ShapeSays::Nothing), teach);
            }
            Some(())
        }
    }
}
