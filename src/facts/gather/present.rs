//! Keeps the current state when there are several collections: later answers about a member replace
//! those of an earlier round.

use std::collections::BTreeMap;

use jiff::Timestamp;

use super::{FactsBuilder, MemberFact};
use crate::{
    facts::{members::identity::MemberRef, times::MIN_ROUND_GAP},
    parse::log::When,
};

/// The query time of each gathered item, parallel to the lists of the same name in `FactsBuilder`.
#[derive(Default)]
pub(super) struct QueryTimes {
    about: Vec<Option<When>>,
    statuses: Vec<Option<When>>,
    alarms: Vec<Option<When>>,
    /// The start of each collection round after the first.
    pub(super) began: Vec<Timestamp>,
    /// When alarms were listed last.
    alarms_read: Option<When>,
}

impl QueryTimes {
    /// Notes when alarms were listed.
    pub(super) fn read_alarms(&mut self, asked: Option<When>) {
        let is_newer =
            |asked: &When| self.alarms_read.as_ref().is_none_or(|read| asked.is_surely_after(read));
        self.alarms_read = asked.filter(is_newer).or(self.alarms_read);
    }
}

impl FactsBuilder {
    /// Sets the query time of all items recorded since the last call.
    pub(super) fn note_times(&mut self, asked: Option<When>) {
        self.times.about.resize(self.about.len(), asked);
        self.times.statuses.resize(self.statuses.len(), asked);
        self.times.alarms.resize(self.alarms.len(), asked);
    }

    /// Drops the answers, alarms and process states that a later collection replaced.
    pub(super) fn keep_present(&mut self, place: &impl Fn(MemberRef) -> usize) {
        let times = std::mem::take(&mut self.times);
        let is_of_one_time = |when: Option<When>, newest: &When| {
            let between = |(when, newest): (Timestamp, Timestamp)| {
                times.began.iter().any(|began| when < *began && *began <= newest)
            };
            is_same_round(when, newest)
                && !when.and_then(|when| when.instant()).zip(newest.instant()).is_some_and(between)
        };
        let newest =
            newest(self.health.iter().map(|(member, answer, _)| (place(*member), answer.when)));
        let is_present = |member: usize, when: Option<When>| {
            newest.get(&member).is_none_or(|newest| is_of_one_time(when, newest))
        };
        self.health.retain(|(member, answer, _)| is_present(place(*member), answer.when));
        let statuses = std::mem::take(&mut self.statuses).into_iter().zip(times.statuses);
        let statuses: Vec<_> =
            statuses.map(|((member, status), when)| (member, when, status)).collect();
        let newest_status =
            self::newest(statuses.iter().map(|(member, when, _)| (place(*member), *when)));
        let of_now = |member: usize, when| {
            newest_status.get(&member).is_none_or(|newest| is_of_one_time(when, newest))
        };
        self.statuses = statuses
            .into_iter()
            .filter(|(m, when, _)| of_now(place(*m), *when))
            .map(|(m, _, status)| (m, status))
            .collect();
        let alarms = std::mem::take(&mut self.alarms).into_iter().zip(times.alarms);
        let is_listed = |when: &Option<When>| {
            times.alarms_read.as_ref().is_none_or(|read| is_of_one_time(*when, read))
        };
        self.alarms = alarms.filter(|(_, when)| is_listed(when)).map(|(alarm, _)| alarm).collect();
        let about: Vec<_> = std::mem::take(&mut self.about).into_iter().zip(times.about).collect();
        let process_time = |(member, fact): &(MemberRef, MemberFact), when: &Option<When>| {
            fact.is_of_process().then(|| (place(*member), *when))
        };
        let newest_process =
            self::newest(about.iter().filter_map(|(row, when)| process_time(row, when)));
        let is_now =
            |row: &(MemberRef, MemberFact), when: &Option<When>| match process_time(row, when) {
                Some((member, when)) => {
                    newest_process.get(&member).is_none_or(|newest| is_of_one_time(when, newest))
                }
                None => true,
            };
        self.about =
            about.into_iter().filter(|(row, when)| is_now(row, when)).map(|(row, _)| row).collect();
    }
}

impl MemberFact {
    /// Whether the fact is about the state of the process.
    fn is_of_process(&self) -> bool {
        matches!(self, MemberFact::Runs(_) | MemberFact::Halted(_) | MemberFact::NotRunning(_))
    }
}

fn newest(asked: impl Iterator<Item = (usize, Option<When>)>) -> BTreeMap<usize, When> {
    let mut newest: BTreeMap<usize, When> = BTreeMap::new();
    for (member, when) in asked {
        let Some(when) = when else { continue };
        let known = newest.entry(member).or_insert(when);
        if when.is_surely_after(known) {
            *known = when;
        }
    }
    newest
}

/// Whether `when` is close to `newest`. An unknown time counts as close.
fn is_same_round(when: Option<When>, newest: &When) -> bool {
    when.and_then(|when| newest.difference(&when)).is_none_or(|before| before <= MIN_ROUND_GAP)
}
