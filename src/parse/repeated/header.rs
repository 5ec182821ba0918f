//! What stands before a line's own record: the same on all lines of one writer, but for the date.

use std::{cell::Cell, rc::Rc};

use std::net::Ipv4Addr;

use super::{
    after::After,
    date::{Dates, Layout},
    docker,
    shape::{Room, Shape, ShapeSays, Shapes, Tells},
    telling::Telling,
    varying_parts::VaryingParts,
};
use crate::{
    catalog::messages::compare::{behind, is_equal},
    parse::{
        log::{Body, Form, LogLine, others_line},
        logbook::{Logbook, Writer, is_etcds},
    },
    text::Untrusted,
};

/// A header, with what it tells of its lines.
#[derive(Debug)]
pub(super) struct Header {
    /// What it is known by, wherever it stands among the others.
    pub number: usize,
    pub wrap: Wrap,
    before: Box<[u8]>,
    dates: Option<Dates>,
    /// What stands behind the date.
    pub after: After,
    /// Whether a bracket stands in it with which JSON begins.
    pub has_brace: bool,
    /// What begins behind it.
    pub own: Own,
    /// Whether the record's own date counts, and not the one before it.
    pub is_inner_date: bool,
    /// Who writes.
    pub writer: Writer,
    /// Whether the lines can be etcd's own.
    pub is_etcd: bool,
    log: Option<usize>,
    /// The entry for the newest line of its log.
    pub last: Option<usize>,
    /// Lines with it that were read.
    pub shapes: Shapes,
    id: Box<str>,
}

/// What a container's runtime put around a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::parse) enum Wrap {
    /// Nothing.
    Bare,
    /// CRI's date, stream and tag before it.
    Cri,
    /// docker's JSON, which has the line as a string.
    Docker,
}

/// The record behind a header.
#[derive(Debug)]
pub(super) enum Own {
    /// zap's JSON; how its dates look.
    Zap(Dates),
    /// capnslog; how its dates look.
    Capnslog(Dates),
    /// raft's own logger below capnslog, in 3.4; how its dates look.
    Raft(Dates),
    /// Words alone, as capnslog writes to a journal.
    Words,
    /// What is no line of etcd's, by its own header: klog's, or logrus's fields.
    Others,
    /// A date and words, as many programs write; how its dates look. Whatever else such a line may be is known only of those that were read in full.
    Dated(Dates),
}

impl Own {
    /// How dates of the record look, and where they begin in it. `is_wrapped` says that it stands in docker's string.
    #[inline]
    pub(super) fn dates(&mut self, record: &[u8], is_wrapped: bool) -> Option<(usize, &mut Dates)> {
        match self {
            Own::Zap(dates) => Some((date_of_zap(record, is_wrapped)?, dates)),
            Own::Capnslog(dates) | Own::Dated(dates) => Some((0, dates)),
            Own::Raft(dates) => Some((RAFT.len(), dates)),
            Own::Words | Own::Others => None,
        }
    }

    /// What tells its records apart.
    fn telling(&self, wrap: Wrap) -> Telling {
        match self {
            Own::Zap(_) if wrap == Wrap::Docker => Telling::CallerTwice,
            Own::Zap(_) => Telling::Caller,
            Own::Capnslog(_) => Telling::BehindLevel,
            Own::Raft(_) => Telling::BehindId,
            Own::Words | Own::Others | Own::Dated(_) => Telling::Words,
        }
    }

    fn layout(&self) -> Option<Layout<'_>> {
        match self {
            Own::Zap(dates) | Own::Capnslog(dates) | Own::Raft(dates) | Own::Dated(dates) => Some(dates.layout()),
            Own::Words | Own::Others => None,
        }
    }
}

/// Where the date stands in a record of zap's, behind a level of four or five letters: `{"level":"warn","ts":"`.
#[inline]
fn date_of_zap(record: &[u8], is_wrapped: bool) -> Option<usize> {
    // In docker's string a backslash stands before each quotation mark.
    let (level, mark, date) = if is_wrapped { (13, b'\\', 12) } else { (10, b'"', 8) };
    let word = match record.get(level + 4..level + 6)? {
        [sign, _] if *sign == mark => 4,
        [_, sign] if *sign == mark => 5,
        _ => return None,
    };
    Some(level + word + date)
}

/// Whether a text begins with an address, as lines of proxies do: what else begins with a digit is a date.
pub(super) fn begins_with_address(text: &[u8]) -> bool {
    const LONGEST: usize = 16;
    let begin = text.get(..LONGEST).unwrap_or(text);
    let end = begin.iter().position(|b| !b.is_ascii_digit() && *b != b'.').unwrap_or(begin.len());
    let address = begin.get(..end).and_then(|address| std::str::from_utf8(address).ok());
    address.is_some_and(|address| address.parse::<Ipv4Addr>().is_ok())
}

/// What stands right before the date of raft's own logger.
pub(super) const RAFT: &str = "raft";

/// Whether a line of raft's own logger begins there.
fn is_rafts(text: &[u8]) -> bool {
    text.strip_prefix(RAFT.as_bytes()).and_then(<[u8]>::first).is_some_and(u8::is_ascii_digit)
}

/// Whether a text begins with the id of a member, which may begin with a digit as a date does.
pub(super) fn begins_with_id(text: &[u8]) -> bool {
    const SHORTEST: usize = 12;
    let id = text.iter().take_while(|byte| byte.is_ascii_hexdigit());
    let (length, letters) =
        id.fold((0, 0), |(length, letters), byte| (length + 1, letters + usize::from(!byte.is_ascii_digit())));
    length >= SHORTEST && letters > 0 && text.get(length) == Some(&b' ')
}

/// How logrus's fields begin.
const FIELDS: &[u8] = b"time=";

/// Whether the header of another program may begin there: `E1122 15:46:43.826693`, `time="2026-11-22T15:46:43Z"`.
#[inline]
fn may_be_others(text: &[u8]) -> bool {
    match text {
        [b'I' | b'W' | b'E' | b'F', digit, ..] => digit.is_ascii_digit(),
        _ => text.starts_with(FIELDS),
    }
}

impl Header {
    /// Of a line that was read in full.
    pub(super) fn of(
        number: usize,
        text: &str,
        read: &LogLine<'_>,
        wrap: Wrap,
        host: Option<&Untrusted>,
        bytes_of_shapes: &Rc<Cell<usize>>,
    ) -> Option<Self> {
        // What stands for several lines has a header of its own.
        if text.contains("message repeated ") {
            return None;
        }
        let place = |part: &str| {
            let from = (part.as_ptr() as usize).checked_sub(text.as_ptr() as usize)?;
            text.get(from..from + part.len()).filter(|there| *there == part).map(|_| from)
        };
        let dates: Vec<(usize, &str)> =
            [read.stamp, read.other].into_iter().flatten().filter_map(|s| Some((place(s.as_read())?, s.as_read()))).collect();
        let inner = dates.iter().max_by_key(|(from, _)| *from).copied();
        let (own, begin) = match (&read.body, read.form) {
            (Body::Zap(zap), Form::Zap) => (Own::Zap(Dates::of(inner?.1)?), place(zap.record())?),
            (Body::Text(_), Form::Capnslog) if read.repeats == 1 => (Own::Capnslog(Dates::of(inner?.1)?), inner?.0),
            (Body::Text(_), Form::GoLog) if read.package == Some(RAFT) => {
                let begin = inner?.0.checked_sub(RAFT.len())?;
                (Own::Raft(Dates::of(inner?.1)?), text.get(begin..).filter(|own| own.starts_with(RAFT)).map(|_| begin)?)
            }
            (Body::Text(words), Form::Bare) if read.process.is_some() && read.level.is_none() => (Own::Words, place(words)?),
            (Body::Text(_), Form::Dated) => (Own::Dated(Dates::of(inner?.1)?), inner?.0),
            (Body::Text(_), Form::Klog | Form::Logfmt) => {
                let before = text.get(..inner?.0)?;
                // A letter before klog's date, and the key before logrus's.
                let begin = match before.strip_suffix('"').unwrap_or(before).strip_suffix("time=") {
                    Some(outer) => outer.len(),
                    None => before.len().checked_sub(1)?,
                };
                (Own::Others, text.get(begin..).filter(|own| others_line(own).is_some()).map(|_| begin)?)
            }
            _ => return None,
        };
        let has_inner = inner.is_some_and(|(from, _)| from >= begin);
        if !has_inner && !matches!(own, Own::Words) {
            return None;
        }
        let outer = dates.iter().find(|(from, _)| *from < begin).copied();
        let outer_dates = match outer {
            Some((_, date)) => Some(Dates::of(date)?),
            None => None,
        };
        let (from, to) = outer.map_or((0, 0), |(from, date)| (from, from + date.len()));
        let is_inner_date = has_inner && read.stamp.and_then(|s| place(s.as_read())).is_some_and(|from| from >= begin);
        let writer = Writer::of(read, host);
        let is_etcd = is_etcds(&writer, read.form);
        if matches!(own, Own::Zap(_)) && !is_etcd {
            return None;
        }
        let shapes = Shapes::new(own.telling(wrap), bytes_of_shapes);
        Some(Self {
            number,
            wrap,
            shapes,
            before: text.get(..from)?.as_bytes().into(),
            dates: outer_dates,
            after: After::of(text.get(to..begin)?),
            has_brace: text.get(..begin)?.contains('{'),
            own,
            is_inner_date,
            is_etcd,
            writer,
            log: None,
            last: None,
            id: "".into(),
        })
    }

    /// Whether another one would meet the same lines.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        let is_same_own = std::mem::discriminant(&self.own) == std::mem::discriminant(&other.own);
        is_same_own
            && self.wrap == other.wrap
            && self.before == other.before
            && self.after == other.after
            && self.dates.as_ref().map(Dates::layout) == other.dates.as_ref().map(Dates::layout)
            && self.own.layout() == other.own.layout()
    }

    /// Where the record of a line begins that has this header, and where its outer date stands; it is empty where there is none.
    #[inline(always)]
    pub(super) fn meet(&mut self, line: &[u8]) -> Option<(usize, (usize, usize))> {
        let rest = if self.before.is_empty() { line } else { behind(line, &self.before)? };
        let from = self.before.len();
        let (own, date) = match &mut self.dates {
            Some(dates) => {
                // Writers of one journal have the same dates: who it is, is seen at once where all of these are as long.
                let expected = dates.fixed_length();
                let own = match expected {
                    Some(length) => self.after.behind(rest.get(length..)?)?,
                    None => rest,
                };
                let length = dates.meet(rest)?;
                let own = if expected == Some(length) { own } else { self.after.behind(rest.get(length..)?)? };
                (own, (from, from + length))
            }
            None => (self.after.behind(rest)?, (0, 0)),
        };
        let begins = match &self.own {
            Own::Zap(_) => own.first() == Some(&b'{'),
            Own::Capnslog(dates) | Own::Dated(dates) => own.first().is_some_and(u8::is_ascii_digit) && dates.may_begin(own),
            Own::Words => {
                let may_begin = if self.is_etcd { begins_with_id } else { begins_with_address };
                let is_dated = own.first().is_some_and(u8::is_ascii_digit) && !may_begin(own);
                !is_dated && own.first() != Some(&b'{') && !may_be_others(own) && !is_rafts(own)
            }
            Own::Raft(_) => is_rafts(own),
            Own::Others => may_be_others(own),
        };
        begins.then_some((line.len() - own.len(), date))
    }

    /// The place for the shape of a record whose date ends there, if one more like it is to be remembered.
    pub(super) fn room(&mut self, record: &str, date_to: usize) -> Option<Room> {
        /// So many bytes tell its place.
        const TELLING: usize = 128;
        let text = record.as_bytes().get(date_to..)?;
        let text = text.get(..TELLING).unwrap_or(text);
        if self.wrap == Wrap::Docker { self.shapes.room(&docker::escaped(text)?) } else { self.shapes.room(text) }
    }

    /// Remembers the shape of a record that counted so. `teach` tells what may differ in others.
    pub(super) fn learn(
        &mut self,
        room: Room,
        record: &str,
        date: (usize, usize),
        tells: Tells,
        teach: impl FnOnce(&mut VaryingParts<'_>) -> Option<()>,
    ) -> Option<()> {
        let is_wrapped = self.wrap == Wrap::Docker;
        // The words of a line would have to be taken out of docker's string.
        if is_wrapped && matches!(tells.says, ShapeSays::Words(..)) {
            return None;
        }
        let mut varying = VaryingParts::new(record);
        teach(&mut varying)?;
        let names = (!varying.names.is_empty() || varying.spans.iter().any(|span| span.named.is_some())).then_some(varying.names);
        self.shapes.learn(room, Shape::of(record, date, &varying.spans, Tells { names, ..tells }, is_wrapped)?, record.len());
        Some(())
    }

    /// Whether nothing stands before the record.
    pub(super) fn is_empty(&self) -> bool {
        self.before.is_empty() && self.dates.is_none() && self.after.is_empty()
    }

    /// The dates that stand before the record.
    pub(super) fn outer_dates(&self) -> Option<&Dates> {
        self.dates.as_ref()
    }

    /// Where the log of its writer stands; it is begun where there is none.
    #[inline]
    pub(super) fn log(&mut self, book: &mut Logbook) -> Option<usize> {
        if self.log.is_none() {
            self.log = book.open(&self.writer);
        }
        self.log
    }

    /// Notes the member's own id, where it is not the one that was noted last.
    pub(super) fn note_id(&mut self, book: &mut Logbook, id: &str) -> Option<()> {
        if !is_equal(self.id.as_bytes(), id.as_bytes()) {
            let at = self.log(book)?;
            book.log_at(at)?.note_id(id);
            self.id = id.into();
        }
        Some(())
    }
}
