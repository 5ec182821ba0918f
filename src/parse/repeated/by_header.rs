//! The middle step: a line with a known header is matched by its keys or wording, which yields its
//! shape.

use super::{
    RepeatedLines, Wrap,
    bare::{MSG, begins_as_words, is_plain},
    date::Dates,
    docker::{self, Unwrapped},
    header::{Header, RAFT, RecordFormat},
    meaning::Known,
    record::Records,
    run_line::RunLine,
    samples::Beginning,
    shape::{ShapeMeaning, ShapeMessage},
    sighting_cache::SightingCache,
    varying_parts::{VaryingParts, mark_message, mark_placeholders, mark_stack_frame},
};
use crate::{
    catalog::messages::{MessageMatch, PrefixCache, Scope, find_fit, stable_zap_fit},
    parse::{
        log::{
            Body, Form, Level, LogLine, capnslog_level, embedded, find_partial_message, package_of,
            parse_klog_or_logrus, stack_trace::is_frame,
        },
        logbook::{CurrentLine, Logbook, RepeatedLine, suggests_failure},
    },
};

impl RepeatedLines {
    /// Consumes a line that has a known header but no known shape. Returns `None` if it must be
    /// parsed in full.
    #[inline(never)]
    pub(super) fn take(
        &mut self,
        book: &mut Logbook,
        here: &mut RunLine<'_>,
        with_text: bool,
    ) -> Option<()> {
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
                self.samples.shapeless(beginning, header.is_etcd, here);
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
            // Another program's line matters only if it has a known message or an event.
            RecordFormat::Others => {
                let rest = line.get(own..).filter(|rest| {
                    is_plain(line, rest, header) && embedded::extract_etcd_line(rest).is_none()
                })?;
                let read = parse_klog_or_logrus(rest).filter(|read| read.message().is_none())?;
                let own_date = read.stamp.filter(|_| header.is_inner_date);
                let when = || own_date.map(|it| here.run.dated(it).when()).or_else(|| here.when());
                book.note_repeated_event(&header.writer, &read, when, &*here);
                Some(Beginning::of(read.words()))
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
        None if !header.is_etcd => {
            let read = LogLine { form: again.form, ..LogLine::from_body(Body::Text(words)) };
            book.note_repeated_event(&header.writer, &read, || here.when(), here);
            Some(())
        }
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
