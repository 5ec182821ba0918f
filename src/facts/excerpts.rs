//! Drops logs that are excerpts of another log, such as `grep` output or a second file from syslog
//! or `journalctl -p err`. Their lines would otherwise count twice.

use std::{
    cmp::{Ordering, Reverse},
    collections::{BTreeMap, BTreeSet},
};

use super::{MemberIndex, MemberLog};
use crate::{
    catalog::MessageId,
    parse::{
        log::When,
        logbook::{Log, Mark, Sighting, Writer},
    },
    sort::StableSort,
    text::Untrusted,
};

/// Maximum number of logs per writer that others are compared against, longest first.
const MAX_COMPARED_LOGS: usize = 64;

/// Drops each log contained in a longer log of the same member and writer. A log of an unknown
/// member is only dropped if its lines match exactly. An excerpt with better timestamps is kept,
/// even though some lines then count twice.
pub(super) fn drop_excerpts(logs: &mut Vec<MemberLog>) {
    let is_log = |log: &MemberLog| log.log.lines > 1 && !log.is_prose;
    let mut longest: Vec<(usize, &MemberLog)> =
        logs.iter().enumerate().filter(|(_, log)| is_log(log)).collect();
    longest.stable_sort_by_key(|(_, log)| Reverse(log.log.lines));
    let mut whole: Vec<IndexedLog<'_>> = Vec::new();
    let mut by_member: BTreeMap<(MemberIndex, &Writer), Vec<usize>> = BTreeMap::new();
    let mut by_line: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    let mut parts = BTreeSet::new();
    for (at, MemberLog { member, writer, log, .. }) in longest {
        let items_at = |list: Option<&Vec<usize>>| {
            list.into_iter().flatten().filter_map(|at| whole.get(*at)).collect::<Vec<_>>()
        };
        let is_part = match member {
            Some(member) => {
                items_at(by_member.get(&(*member, writer))).iter().any(|whole| whole.has(log))
            }
            None => {
                let first = log.sightings().next().map(|sighting| line(&sighting.first));
                items_at(first.and_then(|first| by_line.get(first)))
                    .iter()
                    .any(|whole| whole.has_same_lines(log))
            }
        };
        if is_part {
            parts.insert(at);
            continue;
        }
        let enter = |list: &mut Vec<usize>| {
            list.extend((list.len() < MAX_COMPARED_LOGS).then_some(whole.len()))
        };
        if let Some(member) = member {
            enter(by_member.entry((*member, writer)).or_default());
        }
        for sighting in log.sightings() {
            enter(by_line.entry(line(&sighting.first)).or_default());
        }
        whole.push(IndexedLog::new(log));
    }
    let mut at = 0..;
    logs.retain(|_| at.next().is_none_or(|at| !parts.contains(&at)));
}

/// Returns the text of a line.
fn line(mark: &Mark) -> &str {
    mark.quote.excerpt().raw()
}

/// A log with its sightings indexed by message and peer.
struct IndexedLog<'l> {
    log: &'l Log,
    seen: BTreeMap<(MessageId, Option<&'l Untrusted>), &'l Sighting>,
}

impl<'l> IndexedLog<'l> {
    fn new(log: &'l Log) -> Self {
        Self {
            log,
            seen: log
                .sightings()
                .map(|sighting| ((sighting.message.id, sighting.peer.as_ref()), sighting))
                .collect(),
        }
    }

    /// Whether this log has every message of `part`, at least as often and over at least the same
    /// period. One process writes one log, so `part` then adds no lines.
    fn has(&self, part: &Log) -> bool {
        self.has_each(part, |sighting, same| {
            sighting.count <= same.count && is_within(sighting, same)
        })
    }

    /// Whether this log has each message of `part` equally often, with identical first and last
    /// lines. Used if the member is unknown.
    fn has_same_lines(&self, part: &Log) -> bool {
        self.has_each(part, |sighting, same| {
            let (is_first, is_last) = (
                line(&sighting.first) == line(&same.first),
                line(&sighting.last) == line(&same.last),
            );
            // Identical undated lines could come from different members.
            sighting.count == same.count && is_first && is_last && sighting.first.when.is_some()
        })
    }

    fn has_each(&self, part: &Log, is_in: impl Fn(&Sighting, &Sighting) -> bool) -> bool {
        let is_seen = |sighting: &Sighting| {
            self.seen
                .get(&(sighting.message.id, sighting.peer.as_ref()))
                .is_some_and(|same| is_in(sighting, same))
        };
        let has_instants = |log: &Log| {
            log.last
                .as_ref()
                .is_some_and(|mark| mark.when.is_some_and(|when| when.instant().is_some()))
        };
        (has_instants(self.log) || !has_instants(part))
            && part.unknown_count <= self.log.unknown_count
            && part.sightings().next().is_some()
            && part.sightings().all(is_seen)
    }
}

/// Whether `part` falls within the period of `whole`. Returns false if the times are unknown.
fn is_within(part: &Sighting, whole: &Sighting) -> bool {
    let time_span_of = |sighting: &Sighting| sighting.first.when.zip(sighting.last.when);
    let (Some(part), Some(whole)) = (time_span_of(part), time_span_of(whole)) else { return false };
    let is_not_before = |a: &When, b: &When| {
        order(a, b).is_some_and(|order| order != Ordering::Less || is_same_second(a, b))
    };
    is_not_before(&part.0, &whole.0) && is_not_before(&whole.1, &part.1)
}

/// Compares two times. Syslog dates have no year, while the same lines in a journal may get one
/// from its header.
fn order(a: &When, b: &When) -> Option<Ordering> {
    let is_known_otherwise = a.year().is_some() != b.year().is_some();
    let by_day =
        || is_known_otherwise.then(|| (a.month_day(), a.time()).cmp(&(b.month_day(), b.time())));
    a.order_within(b).or_else(by_day)
}

/// Whether two times fall in the same second. Some writers keep the fraction and others truncate
/// it.
fn is_same_second(a: &When, b: &When) -> bool {
    let second = |when: &When| {
        (when.month_day(), when.time().hour(), when.time().minute(), when.time().second())
    };
    second(a) == second(b)
}
