//! Builds the timeline: starts, stops, faults, symptoms, and the first and last error for each
//! peer.

use jiff::{SignedDuration, Timestamp};

use super::{Facts, MemberIndex, MemberLog, clocks::Clocks};
use crate::{
    catalog::messages::{Class, Message},
    parse::logbook::{Mark, Sighting},
    sort::StableSort,
};

/// Maximum number of events in the timeline. Only the first and last line of each message count, so
/// there are usually few.
const MAX_EVENTS: usize = 300;

/// An event from a log.
#[derive(Clone, Debug)]
pub struct LogEvent {
    /// The line.
    pub mark: Mark,
    /// The member that the log belongs to.
    pub member: Option<MemberIndex>,
    /// The logged message.
    pub message: &'static Message,
    /// The peer that the message is about.
    pub peer: Option<MemberIndex>,
    /// The number of occurrences, if this is the first of several.
    pub count: u64,
    /// The offset of the writer's clock in microseconds, positive if it is ahead.
    pub clock_offset_us: Option<i64>,
    /// The time from the first occurrence to the last, if known.
    pub lasted: Option<SignedDuration>,
    /// The place on the axis. A line with whole seconds is not put before the previous line.
    pub at: Option<Timestamp>,
}

impl Facts {
    /// Returns the events in the order of the axis, and then the undated ones in file order.
    pub fn timeline_events(&self, clocks: &Clocks) -> Vec<LogEvent> {
        let mut out = Vec::new();
        for log in &self.logs {
            let (member, placement) =
                (log.member.or_else(|| self.host_of(log)), clocks.of_log(log));
            for sighting in log.log.sightings().filter(|s| belongs_in_timeline(s)) {
                let event_at = |mark: &Mark, count, lasted| LogEvent {
                    mark: mark.clone(),
                    member,
                    message: sighting.message,
                    peer: sighting.peer.as_ref().and_then(|id| self.member_of_id(id.raw())),
                    count,
                    clock_offset_us: mark.when.and_then(|when| placement.offset_us(when)),
                    lasted,
                    at: mark.when.map(|when| placement.place(when)),
                };
                let shows_first_and_last = sighting.count > 1
                    && !matches!(sighting.message.class, Class::Fault | Class::Symptom);
                out.push(event_at(
                    &sighting.first,
                    sighting.count,
                    if shows_first_and_last { None } else { lasted(sighting) },
                ));
                if shows_first_and_last {
                    out.push(event_at(&sighting.last, 1, None));
                }
            }
        }
        out.stable_sort_by(|a, b| a.mark.quote.citation().cmp(b.mark.quote.citation()));
        out.chunk_by_mut(|a, b| a.mark.quote.citation().path() == b.mark.quote.citation().path())
            .for_each(in_order_of_the_file);
        // The sort is stable, so simultaneous events keep their file order.
        out.stable_sort_by_key(|h| (h.at.is_none(), h.at));
        out.truncate(MAX_EVENTS);
        out
    }

    /// Returns the member on the host of a systemd or kernel log. Such a log's lines about etcd
    /// refer to that member.
    fn host_of(&self, log: &MemberLog) -> Option<MemberIndex> {
        let is_of_host = log
            .writer
            .process
            .as_ref()
            .is_some_and(|process| ["systemd", "kernel"].contains(&process.raw()));
        log.writer.host.as_ref().filter(|_| is_of_host).and_then(|host| self.member_on(host))
    }
}

/// Keeps the file order within each second, since journald has whole-second timestamps and etcd has
/// finer ones. A newest-first file is reversed.
fn in_order_of_the_file(happenings: &mut [LogEvent]) {
    let pairs = || {
        happenings.iter().zip(happenings.iter().skip(1)).filter_map(|(a, b)| Some((a.at?, b.at?)))
    };
    if pairs().filter(|(a, b)| a > b).count() > pairs().filter(|(a, b)| a < b).count() {
        happenings.reverse();
    }
    let mut before: Option<Timestamp> = None;
    for happening in happenings {
        let Some((at, when)) = happening.at.zip(happening.mark.when) else { continue };
        let is_same_second = |before: &Timestamp| {
            when.time().subsec_nanosecond() == 0
                && at <= *before
                && before.duration_since(at).as_secs() == 0
        };
        before = before.filter(is_same_second).or(Some(at));
        happening.at = before;
    }
}

fn lasted(sighting: &Sighting) -> Option<SignedDuration> {
    sighting.last.since(&sighting.first).filter(|lasted| sighting.count > 1 && lasted.is_positive())
}

fn belongs_in_timeline(sighting: &Sighting) -> bool {
    const CLASSES: &[Class] =
        &[Class::Fault, Class::Symptom, Class::Start, Class::Stop, Class::PeerDown];
    sighting.message.fatal || CLASSES.contains(&sighting.message.class)
}
