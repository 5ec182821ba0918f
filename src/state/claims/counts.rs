//! Counts for the sentences of findings. Each is made from the things that it counts, so a score by
//! which a rule decides cannot be printed as a number of events.

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};

use crate::{
    bundle::Quote,
    catalog::{MessageId, msg},
    diagnosis::{Claim, Count, Counted, Subject},
    facts::{Facts, MemberIndex, MemberLog},
    parse::{
        log::When,
        logbook::{Mark, Sighting},
    },
};

fn subject(facts: &Facts, member: Option<MemberIndex>) -> Subject {
    member.map_or(Subject::Cluster, |at| Subject::Member(facts.key(at)))
}

fn within(of: Counted, n: u64, times: impl IntoIterator<Item = Option<When>>) -> Count {
    let times: Option<Vec<Timestamp>> = times.into_iter().map(|when| when?.instant()).collect();
    let times = times.unwrap_or_default();
    let (first, last) = (times.iter().min().copied(), times.iter().max().copied());
    Count { of, n, first, last, terms: Vec::new() }
}

fn between_lines(about: Subject, of: Counted, n: u64, marks: &[&Mark]) -> Option<Claim<Count>> {
    let count = within(of, n, marks.iter().map(|mark| mark.when));
    Claim::shown_by(about, count, marks.iter().map(|mark| &mark.quote))
}

/// Counts the lines of messages that etcd logs once for each event.
pub fn of_lines<'s>(
    facts: &Facts,
    member: Option<MemberIndex>,
    of: Counted,
    sightings: impl IntoIterator<Item = &'s Sighting>,
) -> Option<Claim<Count>> {
    let sightings: Vec<&Sighting> = sightings.into_iter().collect();
    let lines = |seen: &&Sighting| if of == Counted::LargeLists { seen.large } else { seen.count };
    let marks: Vec<&Mark> = sightings.iter().flat_map(|seen| [&seen.first, &seen.last]).collect();
    between_lines(subject(facts, member), of, sightings.iter().map(lines).sum(), &marks)
}

/// Counts events in the cluster, given one line of each.
pub fn of_events(of: Counted, marks: &[&Mark]) -> Option<Claim<Count>> {
    between_lines(Subject::Cluster, of, marks.len() as u64, marks)
}

/// Takes a count from etcd's own counters, given their value or their rise between two samples.
pub fn of_counter<'q>(
    facts: &Facts,
    member: Option<MemberIndex>,
    of: Counted,
    value: u64,
    samples: impl IntoIterator<Item = &'q Quote>,
) -> Option<Claim<Count>> {
    Claim::shown_by(subject(facts, member), within(of, value, []), samples)
}

/// Counts the terms that got a leader, in the stretch of a log that has the most of them. A term
/// without a winner is no such term, and neither is finding the same term's leader again.
pub fn of_leaders(log: &MemberLog, window: SignedDuration) -> Option<Claim<Count>> {
    const WON: [MessageId; 2] = [msg::RAFT_LEADER_ELECTED, msg::RAFT_LEADER_CHANGED];
    let seen = || log.log.sightings().filter(|seen| WON.contains(&seen.message.id));
    let occurrences = seen().flat_map(|seen| seen.pace.recent());
    let mut began: BTreeMap<u64, When> = BTreeMap::new();
    for (term, when) in occurrences.filter_map(|it| Some((it.term?, it.when))) {
        began.entry(term).or_insert(when);
    }
    let ending_at = |end: &When| -> Vec<(u64, When)> {
        let is_inside = |when: &When| {
            end.difference(when).is_some_and(|before| !before.is_negative() && before <= window)
        };
        began.iter().map(|(term, when)| (*term, *when)).filter(|(_, at)| is_inside(at)).collect()
    };
    let most = began.values().map(ending_at).max_by_key(Vec::len)?;
    let count = Count {
        terms: most.iter().map(|(term, _)| *term).collect(),
        ..within(Counted::LeaderElections, most.len() as u64, most.iter().map(|(_, at)| Some(*at)))
    };
    let lines = seen().flat_map(|seen| [&seen.first.quote, &seen.last.quote]);
    Claim::shown_by(Subject::Cluster, count, lines)
}
