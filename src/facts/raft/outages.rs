//! Finds past periods without a leader, and whether each affected one member or the whole cluster.

use std::collections::BTreeSet;

use jiff::SignedDuration;

use crate::{
    catalog::{
        messages::{Class, Reason},
        msg,
    },
    facts::{Facts, MemberIndex, MemberLog},
    parse::{
        log::When,
        logbook::{Mark, Sighting, leaderless::Leaderless},
    },
    sort::StableSort,
};

/// A time without a leader that ended.
#[derive(Clone, Debug)]
pub struct WithoutLeader<'a> {
    /// The log that shows the period.
    pub log: &'a MemberLog,
    /// The first failed election.
    pub from: &'a Mark,
    /// The election that ended the period.
    pub until: &'a Mark,
    /// How many elections were called.
    pub elections: u64,
    /// Whether the other members had no leader either. Otherwise this member may have been
    /// isolated.
    pub is_cluster_wide: bool,
    /// The lines that show the outage for the other members.
    pub shown: Vec<(&'a MemberLog, &'a Mark)>,
    /// The other members whose logs are silent until the period ends, if none shows that it ran.
    pub paused: BTreeSet<MemberIndex>,
}

impl WithoutLeader<'_> {
    /// Whether a line was written during the period, or within seconds of it.
    pub fn includes(&self, mark: &Mark) -> bool {
        [mark.since(self.from), self.until.since(mark)]
            .into_iter()
            .all(|gap| gap.is_some_and(|gap| gap >= -MAX_NOTICE_DELAY))
    }
}

/// Minimum length of an outage. A shorter period is just a leader change that took several
/// attempts.
const MIN_OUTAGE: SignedDuration = SignedDuration::from_secs(10);

/// The entries written when a cluster is bootstrapped: one per member, plus settings. Before them
/// there was no leader to lose.
const FIRST_ENTRIES: u64 = 16;

/// How far apart two members may notice the same change.
const MAX_NOTICE_DELAY: SignedDuration = SignedDuration::from_secs(5);

impl Facts {
    /// Returns the past periods without a leader, in time order. Of overlapping periods from
    /// several logs, only the most informative is kept.
    pub fn times_without_leader(&self) -> Vec<WithoutLeader<'_>> {
        let outages_of = |log| self.outages_in(log);
        let mut times: Vec<WithoutLeader<'_>> = self.logs.iter().flat_map(outages_of).collect();
        // Put the most informative account of each outage first.
        times.stable_sort_by_key(|time| {
            (
                std::cmp::Reverse(time.is_cluster_wide),
                std::cmp::Reverse(time.elections),
                time.from.quote.clone(),
            )
        });
        let mut kept: Vec<WithoutLeader<'_>> = Vec::new();
        for time in times {
            if !kept.iter().any(|other| overlap((time.from, time.until), (other.from, other.until)))
            {
                kept.push(time);
            }
        }
        let key = When::sort_key_among(&mut kept.iter().filter_map(|time| time.from.when));
        kept.stable_sort_by_key(|time| time.from.when.map(key));
        kept
    }

    fn outages_in<'a>(&'a self, log: &'a MemberLog) -> Vec<WithoutLeader<'a>> {
        let of_log = log.log.elections.leaderless();
        of_log
            .filter(|time| is_after_a_leader(log, time))
            .filter_map(|time| self.classify_outage(log, time))
            .collect()
    }

    fn classify_outage<'a>(
        &'a self,
        log: &'a MemberLog,
        time: &'a Leaderless,
    ) -> Option<WithoutLeader<'a>> {
        let (from, until) = (&time.from, time.until.as_ref()?);
        if until.since(from).is_none_or(|lasted| lasted < MIN_OUTAGE) {
            return None;
        }
        let others = || {
            self.logs.iter().filter(|other| other.member.is_some() && other.member != log.member)
        };
        // All members see the election that ends the period, some slightly earlier.
        let is_within = |mark: &Mark| {
            between(mark, from, until)
                && until.since(mark).is_some_and(|left| left >= MAX_NOTICE_DELAY)
        };
        let has_leader = others()
            .any(|other| other.log.raft.elections().any(|(_, election)| is_within(&election.mark)));
        let mut shown: Vec<(&MemberLog, &Mark)> = others()
            .filter_map(|other| Some((other, sign_of_outage(other, from, until)?)))
            .chain(self.refusals(log, from, until).into_iter().map(|(_, mark)| (log, mark)))
            .collect();
        let began_before = |other: &MemberLog| {
            [&other.log.first, &other.log.last]
                .into_iter()
                .flatten()
                .any(|mark| from.since(mark).is_some_and(|gap| gap.is_positive()))
        };
        let earlier = || others().filter(|other| began_before(other));
        // Members that resume see an election, or find their heartbeats late. Those that only lost
        // this member see neither.
        let was_interrupted = earlier().any(|other| shows_interruption(other, until));
        let is_covered =
            earlier().any(|other| has_leader || !was_interrupted || ran_during(other, from, until));
        let resumed: Vec<(&MemberLog, &Mark)> = earlier()
            .filter(|_| !is_covered)
            .filter_map(|other| Some((other, first_line_at_end(other, until)?)))
            .collect();
        let paused: BTreeSet<MemberIndex> =
            resumed.iter().filter_map(|(other, _)| other.member).collect();
        // Without this member and the paused ones, the rest were no majority.
        if self.voters().is_some_and(|voters| (paused.len() + 1) * 2 >= voters) {
            shown.extend(resumed);
        }
        let of_all = !has_leader && !shown.is_empty();
        // Other members ran without an outage, so this member was isolated, which is a different
        // diagnosis.
        if !of_all && is_covered {
            return None;
        }
        Some(WithoutLeader {
            log,
            from,
            until,
            elections: time.elections,
            is_cluster_wide: of_all,
            shown: if of_all { shown } else { Vec::new() },
            paused,
        })
    }

    /// Returns the members that refused connections during the period.
    fn refusals<'a>(
        &self,
        log: &'a MemberLog,
        from: &Mark,
        until: &Mark,
    ) -> Vec<(Option<MemberIndex>, &'a Mark)> {
        let down =
            log.log.sightings().filter(|s| s.message.class == Class::PeerDown && s.refused > 0);
        let met = down.filter_map(|s| {
            // Other lines of the same message may be timeouts.
            let refused = [Reason::Refused, Reason::PodAbsent].map(|it| s.reasons.get(&it));
            let mut marks = refused.into_iter().flatten().flat_map(|it| [&it.first, &it.last]);
            let mark = marks.find(|mark| between(mark, from, until))?;
            Some((
                self.members
                    .iter()
                    .position(|member| member.id.is_some() && member.id == s.peer_id()),
                mark,
            ))
        });
        met.collect()
    }
}

/// Whether there was a leader before: at the first start of a cluster its members wait for each
/// other.
fn is_after_a_leader(log: &MemberLog, time: &Leaderless) -> bool {
    let starts = || {
        log.log
            .sightings()
            .filter(|s| s.message.class == Class::Start)
            .flat_map(|s| [&s.first, &s.last])
    };
    let has_data = || log.log.raft.newest_end().is_some_and(|end| end.index > FIRST_ENTRIES);
    time.before.is_some() || starts().next().is_none() || has_data()
}

/// Returns a line showing that another member had no leader in the period: it failed an election or
/// was started then.
fn sign_of_outage<'a>(log: &'a MemberLog, from: &Mark, until: &Mark) -> Option<&'a Mark> {
    let mut times = log.log.elections.leaderless();
    let vain = times.find(|time| {
        time.until.as_ref().is_some_and(|end| overlap((&time.from, end), (from, until)))
    });
    let starts = log
        .log
        .sightings()
        .filter(|s| s.message.class == Class::Start)
        .flat_map(|s| [&s.first, &s.last]);
    vain.map(|time| &time.from)
        .or_else(|| starts.into_iter().find(|mark| between(mark, from, until)))
}

/// Whether a member may have run during another's period without a leader. A running member logs
/// the lost peer or its requests for votes. The last seconds do not count, because a paused process
/// logs both as it resumes.
fn ran_during(log: &MemberLog, from: &Mark, until: &Mark) -> bool {
    let is_before_end = |when: &When| {
        until.when.and_then(|end| end.difference(when)).is_some_and(|left| left >= MAX_NOTICE_DELAY)
    };
    let is_after = |when: &When, other: &When| {
        when.difference(other).is_some_and(|since| !since.is_negative())
    };
    let is_inside =
        |when: &When| from.when.is_some_and(|from| is_after(when, &from)) && is_before_end(when);
    let has_line = log.log.sightings().flat_map(known_times).any(|when| is_inside(&when));
    // A link that was lost before the period is not reported as lost again.
    let stays_lost = |lost: &Sighting| {
        let Some(since) = known_times(lost).into_iter().rfind(is_before_end) else {
            return false;
        };
        let ups = log.log.sightings_of(msg::PEER_ACTIVE).filter(|s| s.peer == lost.peer);
        !ups.flat_map(known_times).any(|up| is_after(&up, &since) && is_before_end(&up))
    };
    // Of most messages only the first and last line are kept, so others may lie in the period.
    let spans = |s: &Sighting| {
        s.message.class == Class::PeerDown
            && s.count > 2
            && from.since(&s.first).is_some_and(|gap| gap.is_positive())
            && s.last.since(until).is_some_and(|gap| gap > MAX_NOTICE_DELAY)
    };
    has_line
        || log
            .log
            .sightings()
            .any(|s| spans(s) || s.message.id == msg::PEER_INACTIVE && stays_lost(s))
}

/// Whether a member saw an election at about `until`, or had sent no heartbeat for a long time.
fn shows_interruption(log: &MemberLog, until: &Mark) -> bool {
    let is_near = |mark: &Mark| until.since(mark).is_some_and(|gap| gap.abs() <= MAX_NOTICE_DELAY);
    let late = log.log.sightings_of(msg::HEARTBEAT_LATE);
    log.log.raft.elections().any(|(_, election)| is_near(&election.mark))
        || late
            .filter_map(|s| s.longest.as_ref())
            .any(|(took, mark)| *took >= MAX_NOTICE_DELAY.unsigned_abs() && is_near(mark))
}

/// Returns the times of a message's first line, recent occurrences and last line, in that order.
fn known_times(sighting: &Sighting) -> Vec<When> {
    let recent = sighting.pace.recent().map(|occurrence| occurrence.when);
    sighting.first.when.into_iter().chain(recent).chain(sighting.last.when).collect()
}

/// Returns the first known line from the last seconds before `until`.
fn first_line_at_end<'a>(log: &'a MemberLog, until: &Mark) -> Option<&'a Mark> {
    let marks = log.log.sightings().flat_map(|s| [&s.first, &s.last]);
    marks
        .filter(|mark| {
            until.since(mark).is_some_and(|left| !left.is_negative() && left < MAX_NOTICE_DELAY)
        })
        .min_by_key(|mark| mark.position())
}

/// Whether a line was written within a period, excluding its first seconds.
fn between(mark: &Mark, from: &Mark, until: &Mark) -> bool {
    mark.since(from).is_some_and(|since| since >= MAX_NOTICE_DELAY)
        && until.since(mark).is_some_and(|left| left >= SignedDuration::ZERO)
}

fn overlap((from, until): (&Mark, &Mark), (other_from, other_until): (&Mark, &Mark)) -> bool {
    let is_before = |a: &Mark, b: &Mark| b.since(a).is_some_and(|gap| gap.is_positive());
    is_before(from, other_until) && is_before(other_from, until)
}
