//! Puts the slices of a log's messages on the axis of time.

use std::time::Duration;

use jiff::{SignedDuration, Timestamp};

use super::{
    Happening, Who,
    spans::{Spans, moved},
};
use crate::{
    bundle::Citation,
    catalog::{WriterKind, messages::Message, msg},
    diagnosis::StoryKind,
    facts::{MemberLog, clocks::Placement},
    parse::logbook::{
        Sighting,
        activity::{DatedLine, Slice},
    },
    state::limits::MAX_STALL,
    text::Untrusted,
};

/// The lines of one message in one slice of time. A long log has tens of thousands of traces, and
/// their size decides the time that the story takes.
#[derive(Debug)]
pub(super) struct Trace<'f> {
    pub(super) message: &'static Message,
    /// The peer, unit or process that the lines name.
    pub(super) peer: Option<&'f Untrusted>,
    /// The leader, changed member, alarm or exit status that the lines name.
    pub(super) value: Option<&'f Untrusted>,
    pub(super) term: Option<u64>,
    pub(super) first: Timestamp,
    pub(super) last: Timestamp,
    pub(super) count: u64,
    pub(super) worst: Option<Box<Worst<'f>>>,
    pub(super) first_line: &'f Citation,
    pub(super) last_line: &'f Citation,
    /// The program that wrote the lines, if it does not run etcd.
    pub(super) other_program: Option<&'f Untrusted>,
    /// Whether the line has no date, and the times are those of an earlier line.
    pub(super) is_undated: bool,
}

/// The line of a trace with the longest duration. Most messages have no duration.
#[derive(Debug)]
pub(super) struct Worst<'f> {
    pub(super) took: Duration,
    pub(super) at: Timestamp,
    line: &'f Citation,
    /// The time of the slow operations that all lines of the trace report.
    slow: Option<(Timestamp, Timestamp)>,
}

impl<'f> Trace<'f> {
    /// Appends the traces of the dated lines of a sighting.
    pub(super) fn append_all(
        all: &mut Vec<Self>,
        log: &'f MemberLog,
        seen: &'f Sighting,
        clock: Placement,
    ) {
        let stalls = seen.bursts.iter().map(|it| (clock.place(it.from), clock.place(it.until)));
        let stalls: Spans = stalls.collect();
        let any = Self::at(log, seen, Timestamp::MIN, seen.first.quote.citation());
        let at_line = |DatedLine { when, citation }: &'f DatedLine| {
            let at = clock.place(*when);
            Self {
                first: at,
                last: at,
                worst: None,
                first_line: citation,
                last_line: citation,
                ..any
            }
        };
        for slice in seen.activity.slices() {
            if slice.values.len() > 1 && names_member(seen.message) {
                all.extend(slice.values.iter().map(|(value, line)| Self {
                    value: Some(value),
                    term: slice.term.filter(|_| slice.value() == Some(value)),
                    ..at_line(line)
                }));
                continue;
            }
            let first = at_line(&slice.first);
            let is_instant = slice.last.when == slice.first.when;
            let last = if is_instant { first.first } else { clock.place(slice.last.when) };
            let worst = slice.longest.as_deref().map(|(took, line)| Worst {
                took: *took,
                at: clock.place(line.when),
                line: &line.citation,
                // A difference of clocks is not the length of an operation.
                slow: slow_time(slice, (first.first, last), clock, &stalls)
                    .filter(|_| seen.message.id != msg::PEER_CLOCK_DIFFERENCE),
            });
            all.push(Self {
                value: slice.value(),
                term: slice.term,
                last: last.max(first.first),
                count: slice.count,
                worst: worst.map(Box::new),
                last_line: &slice.last.citation,
                ..first
            });
        }
    }

    /// Returns the trace of one line.
    pub(super) fn at(
        log: &'f MemberLog,
        seen: &'f Sighting,
        at: Timestamp,
        line: &'f Citation,
    ) -> Self {
        let is_other = log.writer.kind() == WriterKind::Other && log.log.ids.is_empty();
        Self {
            message: seen.message,
            peer: seen.peer.as_ref(),
            value: None,
            term: None,
            first: at,
            last: at,
            count: 1,
            worst: None,
            first_line: line,
            last_line: line,
            other_program: log.writer.process.as_ref().filter(|_| is_other),
            is_undated: false,
        }
    }

    /// Returns the id of the peer.
    pub(super) fn peer_id(&self) -> Option<u64> {
        member_id(self.peer?)
    }

    /// Returns the longest duration in the lines.
    pub(super) fn longest(&self) -> Option<Duration> {
        self.worst.as_ref().map(|worst| worst.took)
    }

    fn worst_line(&self) -> &'f Citation {
        self.worst.as_ref().map_or(self.first_line, |worst| worst.line)
    }

    fn slow(&self) -> Option<(Timestamp, Timestamp)> {
        self.worst.as_ref()?.slow
    }

    /// Returns the id of the leader or the changed member.
    pub(super) fn named(&self) -> Option<u64> {
        member_id(self.value?)
    }

    pub(super) fn happening(&self, kind: StoryKind, who: &Who) -> Happening {
        let (from, until) = self.slow().unwrap_or((self.first, self.last));
        let lines = [self.first_line, self.worst_line(), self.last_line];
        Happening {
            until,
            count: self.count,
            longest: self.longest(),
            blur: self.last.duration_since(self.first),
            ..Happening::citing(kind, who.clone(), from, &lines)
        }
    }

    /// Adds these lines to an earlier happening, like [`Happening::extend`].
    pub(super) fn prolong(&self, open: &mut Happening) {
        let until = self.slow().map_or(self.last, |(_, until)| until);
        open.reach((until, self.last_line), (self.longest(), self.worst_line()));
        open.blur = open.blur.max(self.last.duration_since(self.first));
    }

    /// Returns a happening that ends with the first of these lines, and so has a known length. One
    /// that went on in the same wide slice stays open.
    pub(super) fn end(&self, mut open: Happening) -> Happening {
        if open.until.duration_since(self.first) < SignedDuration::from_secs(1) {
            open.until = self.first.max(open.from);
            open.longest = Some(open.length().unsigned_abs());
            open.lines.truncate(2);
            open.lines.push(self.first_line.clone());
        }
        open
    }
}

/// Whether lines with different values are different events.
fn names_member(message: &Message) -> bool {
    matches!(message.id, msg::MEMBER_ADDED | msg::MEMBER_REMOVED)
        || message.id.as_str().starts_with("raft-")
}

/// Parses an id. etcd prints it in hex, but in decimal for some alarms.
fn member_id(text: &Untrusted) -> Option<u64> {
    let id = u64::from_str_radix(text.raw(), 16).or_else(|_| text.raw().parse());
    id.ok().filter(|id| *id != 0)
}

/// Returns the time of a slice's slow operations. A line is logged when its operation ends. A wide
/// slice may also hold harmless lines, so the report's `stalls` narrow it.
fn slow_time(
    slice: &Slice,
    (first, last): (Timestamp, Timestamp),
    clock: Placement,
    stalls: &Spans,
) -> Option<(Timestamp, Timestamp)> {
    let (took, worst) = slice.longest.as_deref().filter(|(took, _)| *took <= MAX_STALL)?;
    let ended = clock.place(worst.when);
    let began = moved(ended, -SignedDuration::try_from(*took).ok()?);
    let stalls = stalls.within(first, last);
    let (from, until) = match stalls.first().zip(stalls.last()) {
        Some((earliest, latest)) => {
            let earliest_possible = moved(first, began.duration_since(ended));
            (earliest.0.max(earliest_possible), latest.1.min(last))
        }
        None => (first, last),
    };
    Some((from.min(began), until.max(ended)))
}

/// Returns a happening for the lines of a slice.
pub(super) fn of_slice(kind: StoryKind, who: &Who, slice: &Slice, clock: Placement) -> Happening {
    let (first, last) = (&slice.first, &slice.last);
    let from = clock.place(first.when);
    let until = clock.place(last.when).max(from);
    Happening {
        until,
        count: slice.count,
        blur: until.duration_since(from),
        ..Happening::citing(kind, who.clone(), from, &[first, first, last].map(|it| &it.citation))
    }
}
