//! Builds the timeline: starts, stops, faults, symptoms, and the first and last error for each
//! peer.

use jiff::{SignedDuration, Timestamp};

use super::{Facts, MemberIndex, MemberLog};
use crate::{
    catalog::messages::{Class, Message},
    parse::{
        log::When,
        logbook::{Mark, Sighting},
    },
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
    /// The time of the previous line, if this line has a whole-second timestamp within the same
    /// second.
    pub not_before: Option<Timestamp>,
}

impl LogEvent {
    /// Returns the time of the event, corrected to the other members' clocks.
    pub fn instant(&self) -> Option<Timestamp> {
        let at = self.dated()?.max(self.not_before.unwrap_or(Timestamp::MIN));
        let offset = SignedDuration::from_micros(self.clock_offset_us.unwrap_or_default());
        // Keep the time unchanged if the correction overflows.
        Some(at.checked_sub(offset).unwrap_or(at))
    }

    /// Returns the uncorrected time of the event.
    fn dated(&self) -> Option<Timestamp> {
        self.mark.when.and_then(|when| when.instant())
    }
}

/// How far outside the other logs' period a line may plausibly be, since members start and are
/// collected one after another.
const SLACK: SignedDuration = SignedDuration::from_secs(60);

/// Whether a line was written before its clock went wrong: it falls within the other logs' period
/// as is, but far outside once corrected by the later offset.
fn predates_clock_offset(
    mark: &Mark,
    offset_us: i64,
    (first, last): (Timestamp, Timestamp),
) -> bool {
    let Some(at) = mark.when.and_then(|when| when.instant()) else { return false };
    let Ok(set_right) = at.checked_sub(SignedDuration::from_micros(offset_us)) else { return true };
    let is_far = set_right.duration_since(last) > SLACK || first.duration_since(set_right) > SLACK;
    is_far && first <= at && at <= last
}

impl Facts {
    /// The time that the logs of all other members cover together.
    fn covered_by_others(&self, member: MemberIndex) -> Option<(Timestamp, Timestamp)> {
        let others = self.logs.iter().filter(|log| log.member.is_some_and(|at| at != member));
        let marks = others.flat_map(|log| [&log.log.first, &log.log.last]).flatten();
        let instants: Vec<Timestamp> =
            marks.filter_map(|mark| mark.when.as_ref().and_then(When::instant)).collect();
        Some((instants.iter().min().copied()?, instants.iter().max().copied()?))
    }

    /// Returns the events in time order, or in file order if undated. Events of a member with a
    /// measured clock offset are placed by the other members' clocks.
    pub fn timeline_events(&self) -> Vec<LogEvent> {
        let (mut out, offsets) = (Vec::new(), self.clock_offsets());
        for log in &self.logs {
            let log_member = log.member.or_else(|| self.host_of(log));
            let offset = log_member.and_then(|at| Some((at, *offsets.get(&at)?)));
            let covered = offset.and_then(|(at, _)| self.covered_by_others(at));
            for sighting in log.log.sightings().filter(|s| belongs_in_timeline(s)) {
                let (member, message) = (log_member, sighting.message);
                let clock_offset_us = offset.map(|(_, us)| us).filter(|us| {
                    !covered
                        .is_some_and(|covered| predates_clock_offset(&sighting.first, *us, covered))
                });
                let event_at = |mark: &Mark, count, lasted| LogEvent {
                    mark: mark.clone(),
                    member,
                    message,
                    peer: sighting.peer.as_ref().and_then(|id| self.member_of_id(id.raw())),
                    count,
                    clock_offset_us,
                    lasted,
                    not_before: None,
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
        out.sort_by(|a, b| a.mark.quote.citation().cmp(b.mark.quote.citation()));
        out.chunk_by_mut(|a, b| a.mark.quote.citation().path() == b.mark.quote.citation().path())
            .for_each(in_order_of_the_file);
        // The sort is stable, so simultaneous events keep their file order.
        out.sort_by_key(|h| (h.instant().is_none(), h.instant()));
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
        happenings
            .iter()
            .zip(happenings.iter().skip(1))
            .filter_map(|(a, b)| Some((a.dated()?, b.dated()?)))
    };
    if pairs().filter(|(a, b)| a > b).count() > pairs().filter(|(a, b)| a < b).count() {
        happenings.reverse();
    }
    let mut before: Option<Timestamp> = None;
    for happening in happenings {
        let Some(at) = happening.dated() else { continue };
        let is_same_second = |before: &Timestamp| {
            at.subsec_nanosecond() == 0 && before.as_second() == at.as_second()
        };
        happening.not_before = before.filter(is_same_second);
        before = happening.not_before.or(Some(at));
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
