//! Matches the header before a line's record. Except for the date, it is the same on all lines of
//! one writer.

use std::{cell::Cell, rc::Rc};

use std::net::Ipv4Addr;

use super::{
    after_date::AfterDate,
    date::{Dates, Layout},
    docker,
    shape::{ReservedBucket, Shape, ShapeMeaning, ShapeMessage, Shapes},
    shape_hash::HashKey,
    varying_parts::VaryingParts,
};
use crate::{
    catalog::messages::compare::{is_equal, strip_prefix},
    parse::{
        log::{Body, Form, LogLine, parse_klog_or_logrus},
        logbook::{Logbook, Writer, is_etcd_line},
    },
    text::Untrusted,
};

/// A learned header and the properties of its lines.
#[derive(Debug)]
pub(super) struct Header {
    /// A stable ID, independent of the position in the list of headers.
    pub number: usize,
    pub wrap: Wrap,
    before: Box<[u8]>,
    dates: Option<Dates>,
    /// The pattern that follows the date.
    pub after: AfterDate,
    /// Whether the header contains `{`, which could start JSON.
    pub has_brace: bool,
    /// The format of the record after the header.
    pub format: RecordFormat,
    /// Whether the record's own date is used instead of the header's.
    pub is_inner_date: bool,
    /// The host and process.
    pub writer: Writer,
    /// Whether the lines can be etcd's own.
    pub is_etcd: bool,
    log: Option<usize>,
    /// The index of the entry that tracks the newest line of this header's log.
    pub last: Option<usize>,
    /// The shapes learned from lines with this header.
    pub shapes: Shapes,
    id: Box<str>,
}

/// The container runtime's wrapper around a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::parse) enum Wrap {
    /// No wrapper.
    Bare,
    /// A prefix of CRI's date, stream and tag.
    Cri,
    /// Docker's JSON, which holds the line as a string.
    Docker,
}

/// The format of the record after a header, with the layout of its dates.
#[derive(Debug)]
pub(super) enum RecordFormat {
    /// zap's JSON.
    Zap(Dates),
    /// capnslog.
    Capnslog(Dates),
    /// raft's own logger, which etcd 3.4 uses with capnslog.
    Raft(Dates),
    /// Plain text, as capnslog writes to a journal.
    Words,
    /// klog or logrus fields, which etcd does not write.
    Others,
    /// A date and text, as many programs write. Shapes are learned only from fully parsed lines.
    Dated(Dates),
}

impl RecordFormat {
    /// Returns the offset and layout of the record's date. `is_wrapped` means the record is inside
    /// Docker's string.
    #[inline]
    pub(super) fn dates(&mut self, record: &[u8], is_wrapped: bool) -> Option<(usize, &mut Dates)> {
        match self {
            RecordFormat::Zap(dates) => Some((date_of_zap(record, is_wrapped)?, dates)),
            RecordFormat::Capnslog(dates) | RecordFormat::Dated(dates) => Some((0, dates)),
            RecordFormat::Raft(dates) => Some((RAFT.len(), dates)),
            RecordFormat::Words | RecordFormat::Others => None,
        }
    }

    /// Returns the key that distinguishes records of this format.
    fn hash_key(&self, wrap: Wrap) -> HashKey {
        match self {
            RecordFormat::Zap(_) if wrap == Wrap::Docker => HashKey::CallerInDocker,
            RecordFormat::Zap(_) => HashKey::Caller,
            RecordFormat::Capnslog(_) => HashKey::AfterLevel,
            RecordFormat::Raft(_) => HashKey::AfterId,
            RecordFormat::Words | RecordFormat::Others | RecordFormat::Dated(_) => HashKey::Words,
        }
    }

    fn layout(&self) -> Option<Layout<'_>> {
        match self {
            RecordFormat::Zap(dates)
            | RecordFormat::Capnslog(dates)
            | RecordFormat::Raft(dates)
            | RecordFormat::Dated(dates) => Some(dates.layout()),
            RecordFormat::Words | RecordFormat::Others => None,
        }
    }
}

/// Returns the offset of the date in a zap record with a level of four or five letters:
/// `{"level":"warn","ts":"`.
#[inline]
fn date_of_zap(record: &[u8], is_wrapped: bool) -> Option<usize> {
    // In Docker's string, each quote is preceded by a backslash.
    let (level, mark, date) = if is_wrapped { (13, b'\\', 12) } else { (10, b'"', 8) };
    let word = match record.get(level + 4..level + 6)? {
        [sign, _] if *sign == mark => 4,
        [_, sign] if *sign == mark => 5,
        _ => return None,
    };
    Some(level + word + date)
}

/// Whether a text begins with an IPv4 address, as proxy logs do. Other leading digits are taken for
/// a date.
pub(super) fn begins_with_address(text: &[u8]) -> bool {
    const MAX_ADDRESS_LEN: usize = 16;
    let begin = text.get(..MAX_ADDRESS_LEN).unwrap_or(text);
    let end = begin.iter().position(|b| !b.is_ascii_digit() && *b != b'.').unwrap_or(begin.len());
    let address = begin.get(..end).and_then(|address| std::str::from_utf8(address).ok());
    address.is_some_and(|address| address.parse::<Ipv4Addr>().is_ok())
}

/// The prefix before the date in raft's own format.
pub(super) const RAFT: &str = "raft";

/// Whether a text begins like a line of raft's own logger.
fn is_raft_line(text: &[u8]) -> bool {
    text.strip_prefix(RAFT.as_bytes()).and_then(<[u8]>::first).is_some_and(u8::is_ascii_digit)
}

/// Whether a text begins with a member ID, which can start with a digit like a date.
pub(super) fn begins_with_id(text: &[u8]) -> bool {
    const MIN_ID_LEN: usize = 12;
    let id = text.iter().take_while(|byte| byte.is_ascii_hexdigit());
    let (length, letters) = id.fold((0, 0), |(length, letters), byte| {
        (length + 1, letters + usize::from(!byte.is_ascii_digit()))
    });
    length >= MIN_ID_LEN && letters > 0 && text.get(length) == Some(&b' ')
}

/// The start of a logrus `key=value` line.
const FIELDS: &[u8] = b"time=";

/// Whether a text may begin with a klog or logrus header: `E1122 15:46:43.826693`,
/// `time="2026-11-22T15:46:43Z"`.
#[inline]
fn may_be_klog_or_logrus(text: &[u8]) -> bool {
    match text {
        [b'I' | b'W' | b'E' | b'F', digit, ..] => digit.is_ascii_digit(),
        _ => text.starts_with(FIELDS),
    }
}

impl Header {
    /// Learns the header of a fully parsed line.
    pub(super) fn from_line(
        number: usize,
        text: &str,
        read: &LogLine<'_>,
        wrap: Wrap,
        host: Option<&Untrusted>,
        bytes_of_shapes: &Rc<Cell<usize>>,
    ) -> Option<Self> {
        // syslog's summary of repeated lines has an extra wrapper.
        if text.contains("message repeated ") {
            return None;
        }
        let place = |part: &str| {
            let from = (part.as_ptr() as usize).checked_sub(text.as_ptr() as usize)?;
            text.get(from..from + part.len()).filter(|there| *there == part).map(|_| from)
        };
        let dates: Vec<(usize, &str)> = [read.stamp, read.other]
            .into_iter()
            .flatten()
            .filter_map(|s| Some((place(s.as_read())?, s.as_read())))
            .collect();
        let inner = dates.iter().max_by_key(|(from, _)| *from).copied();
        let (own, begin) = match (&read.body, read.form) {
            (Body::Zap(zap), Form::Zap) => {
                (RecordFormat::Zap(Dates::from_date(inner?.1)?), place(zap.record())?)
            }
            (Body::Text(_), Form::Capnslog) if read.repeats == 1 => {
                (RecordFormat::Capnslog(Dates::from_date(inner?.1)?), inner?.0)
            }
            (Body::Text(_), Form::GoLog) if read.package == Some(RAFT) => {
                let begin = inner?.0.checked_sub(RAFT.len())?;
                (
                    RecordFormat::Raft(Dates::from_date(inner?.1)?),
                    text.get(begin..).filter(|own| own.starts_with(RAFT)).map(|_| begin)?,
                )
            }
            (Body::Text(words), Form::Bare) if read.process.is_some() && read.level.is_none() => {
                (RecordFormat::Words, place(words)?)
            }
            (Body::Text(_), Form::Dated) => {
                (RecordFormat::Dated(Dates::from_date(inner?.1)?), inner?.0)
            }
            (Body::Text(_), Form::Klog | Form::Logfmt) => {
                let before = text.get(..inner?.0)?;
                // A letter before klog's date, and the key before logrus's.
                let begin = match before.strip_suffix('"').unwrap_or(before).strip_suffix("time=") {
                    Some(outer) => outer.len(),
                    None => before.len().checked_sub(1)?,
                };
                (
                    RecordFormat::Others,
                    text.get(begin..)
                        .filter(|own| parse_klog_or_logrus(own).is_some())
                        .map(|_| begin)?,
                )
            }
            _ => return None,
        };
        let has_inner = inner.is_some_and(|(from, _)| from >= begin);
        if !has_inner && !matches!(own, RecordFormat::Words) {
            return None;
        }
        let outer = dates.iter().find(|(from, _)| *from < begin).copied();
        let outer_dates = match outer {
            Some((_, date)) => Some(Dates::from_date(date)?),
            None => None,
        };
        let (from, to) = outer.map_or((0, 0), |(from, date)| (from, from + date.len()));
        let is_inner_date = has_inner
            && read.stamp.and_then(|s| place(s.as_read())).is_some_and(|from| from >= begin);
        let writer = Writer::from_line(read, host);
        let is_etcd = is_etcd_line(&writer, read.form);
        if matches!(own, RecordFormat::Zap(_)) && !is_etcd {
            return None;
        }
        let shapes = Shapes::new(own.hash_key(wrap), bytes_of_shapes);
        Some(Self {
            number,
            wrap,
            shapes,
            before: text.get(..from)?.as_bytes().into(),
            dates: outer_dates,
            after: AfterDate::new(text.get(to..begin)?),
            has_brace: text.get(..begin)?.contains('{'),
            format: own,
            is_inner_date,
            is_etcd,
            writer,
            log: None,
            last: None,
            id: "".into(),
        })
    }

    /// Whether `other` matches the same lines.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        let is_same_own =
            std::mem::discriminant(&self.format) == std::mem::discriminant(&other.format);
        is_same_own
            && self.wrap == other.wrap
            && self.before == other.before
            && self.after == other.after
            && self.dates.as_ref().map(Dates::layout) == other.dates.as_ref().map(Dates::layout)
            && self.format.layout() == other.format.layout()
    }

    /// Matches a line against this header. Returns the offset of the record and the range of the
    /// outer date, which is empty if there is none.
    #[inline(always)]
    pub(super) fn match_line(&mut self, line: &[u8]) -> Option<(usize, (usize, usize))> {
        let rest = if self.before.is_empty() { line } else { strip_prefix(line, &self.before)? };
        let from = self.before.len();
        let (own, date) = match &mut self.dates {
            Some(dates) => {
                // Writers of one journal share the date layout. If dates have a fixed length, check
                // the writer first to fail early.
                let expected = dates.fixed_length();
                let own = match expected {
                    Some(length) => self.after.strip_from(rest.get(length..)?)?,
                    None => rest,
                };
                let length = dates.match_len(rest)?;
                let own = if expected == Some(length) {
                    own
                } else {
                    self.after.strip_from(rest.get(length..)?)?
                };
                (own, (from, from + length))
            }
            None => (self.after.strip_from(rest)?, (0, 0)),
        };
        let begins = match &self.format {
            RecordFormat::Zap(_) => own.first() == Some(&b'{'),
            RecordFormat::Capnslog(dates) | RecordFormat::Dated(dates) => {
                own.first().is_some_and(u8::is_ascii_digit) && dates.may_begin(own)
            }
            RecordFormat::Words => {
                let may_begin = if self.is_etcd { begins_with_id } else { begins_with_address };
                let is_dated = own.first().is_some_and(u8::is_ascii_digit) && !may_begin(own);
                !is_dated
                    && own.first() != Some(&b'{')
                    && !may_be_klog_or_logrus(own)
                    && !is_raft_line(own)
            }
            RecordFormat::Raft(_) => is_raft_line(own),
            RecordFormat::Others => may_be_klog_or_logrus(own),
        };
        begins.then_some((line.len() - own.len(), date))
    }

    /// Reserves a bucket for the shape of a record whose date ends at `date_to`, if the limits
    /// allow.
    pub(super) fn reserve_bucket(
        &mut self,
        record: &str,
        date_to: usize,
    ) -> Option<ReservedBucket> {
        /// The number of bytes needed to compute the bucket.
        const HASHED_BYTES: usize = 128;
        let text = record.as_bytes().get(date_to..)?;
        let text = text.get(..HASHED_BYTES).unwrap_or(text);
        if self.wrap == Wrap::Docker {
            self.shapes.reserve_bucket(&docker::escaped(text)?)
        } else {
            self.shapes.reserve_bucket(text)
        }
    }

    /// Stores the shape of a record. `mark_varying` marks the parts that may differ in other
    /// records.
    pub(super) fn learn(
        &mut self,
        bucket: ReservedBucket,
        record: &str,
        date: (usize, usize),
        meaning: ShapeMeaning,
        mark_varying: impl FnOnce(&mut VaryingParts<'_>) -> Option<()>,
    ) -> Option<()> {
        let is_wrapped = self.wrap == Wrap::Docker;
        // The message would have to be unescaped from Docker's string.
        if is_wrapped && matches!(meaning.message, ShapeMessage::Words(..)) {
            return None;
        }
        let mut varying = VaryingParts::new(record);
        mark_varying(&mut varying)?;
        let names = (!varying.names.is_empty()
            || varying.spans.iter().any(|span| span.named.is_some()))
        .then_some(varying.names);
        self.shapes.learn(
            bucket,
            Shape::new(
                record,
                date,
                &varying.spans,
                ShapeMeaning { names, ..meaning },
                is_wrapped,
            )?,
            record.len(),
        );
        Some(())
    }

    /// Whether nothing precedes the record.
    pub(super) fn is_empty(&self) -> bool {
        self.before.is_empty() && self.dates.is_none() && self.after.is_empty()
    }

    /// Returns the layout of the dates before the record.
    pub(super) fn outer_dates(&self) -> Option<&Dates> {
        self.dates.as_ref()
    }

    /// Returns the index of the writer's log, creating it if needed.
    #[inline]
    pub(super) fn log(&mut self, book: &mut Logbook) -> Option<usize> {
        if self.log.is_none() {
            self.log = book.open(&self.writer);
        }
        self.log
    }

    /// Records the member's own ID, unless it is the one recorded last.
    pub(super) fn note_id(&mut self, book: &mut Logbook, id: &str) -> Option<()> {
        if !is_equal(self.id.as_bytes(), id.as_bytes()) {
            let at = self.log(book)?;
            book.log_at(at)?.note_id(id);
            self.id = id.into();
        }
        Some(())
    }
}
