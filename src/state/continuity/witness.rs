//! The evidence that a member's data has an unbroken history.

use jiff::Timestamp;

use super::{Continuity, Pair, gauge};
use crate::{
    catalog::{MessageId, msg},
    facts::{Facts, KeyspaceHash, MemberIndex, MemberLog},
    parse::{logbook::Mark, metrics::Metric},
    state::{copies::DataCopy, limits::MAX_TIME_TO_FIRST_LINE},
};

/// A process's start is computed from the boot time, which moves when the clock is adjusted.
const START_JITTER_SECS: f64 = 2.0;

/// The kinds of evidence that a member has kept its data since the earlier bundle.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Witness {
    /// Its keys have the same hash at the same revision.
    Hash,
    /// Its process is still the same.
    Process,
    /// Its data directory is older than the earlier bundle.
    Files,
    /// Its log covers the whole time, and has only starts with data.
    Log,
}

pub(super) fn time_of(line: &Mark) -> Option<Timestamp> {
    line.when?.instant()
}

/// Returns the birth time of a member's data directory.
pub(super) fn created(facts: &Facts, at: MemberIndex) -> Option<Timestamp> {
    Some(facts.data_place(at)?.created.as_ref()?.value)
}

fn started(facts: &Facts, at: MemberIndex) -> Option<f64> {
    gauge(facts, at, Metric::ProcessStartTime)
}

fn is_same_moment(one: Timestamp, other: Timestamp) -> bool {
    one.duration_since(other).abs() <= MAX_TIME_TO_FIRST_LINE
}

impl Pair<'_, '_> {
    /// Returns the best witness. Only a member that had the data in the earlier bundle can be one.
    pub(super) fn kept(&self) -> Option<Continuity> {
        let witness = |old: &&DataCopy<'_>| {
            let now = self.successor(old)?;
            let witness = if self.has_same_process(old, now) {
                Witness::Process
            } else if self.has_same_files(old, now) {
                Witness::Files
            } else {
                self.has_unbroken_log(old, now).then_some(Witness::Log)?
            };
            Some((witness, now.member))
        };
        let (witness, member) = self.holders.iter().filter_map(witness).min()?;
        Some(Continuity::Kept(member, witness))
    }

    /// Whether a member with the data has not restarted, which rules out a restore.
    pub(super) fn has_run_throughout(&self) -> bool {
        matches!(self.kept(), Some(Continuity::Kept(_, Witness::Process)))
    }

    /// Returns a member with data from before the founding that the earlier bundle showed.
    pub(super) fn came_back(&self) -> Option<Continuity> {
        let founded = self.emptied.iter().filter_map(|old| self.beginning_of(old)).min()?;
        let limit = founded.checked_sub(MAX_TIME_TO_FIRST_LINE).ok()?;
        let has_older_files = |copy: &&&DataCopy<'_>| {
            copy.has_writes() && created(self.new, copy.member).is_some_and(|time| time < limit)
        };
        let older = self.live.iter().find(has_older_files)?;
        Some(Continuity::CameBack(older.member, founded))
    }

    /// Returns a member that has the hash of the earlier bundle's last revision.
    pub(super) fn same_hash(&self) -> Option<MemberIndex> {
        let revision = self.old_revision()?;
        let content = |hash: &KeyspaceHash| (hash.revision, hash.compact_revision, hash.hash);
        let is_of_holder = |hash: &&KeyspaceHash| {
            hash.revision == revision && self.holders.iter().any(|it| it.member == hash.member)
        };
        let earlier: Vec<_> = self.old.hashes.iter().filter(is_of_holder).map(content).collect();
        let first = self.new.hashes.first()?;
        self.new.hashes.iter().all(|hash| earlier.contains(&content(hash))).then_some(first.member)
    }

    /// Whether a member that had begun anew still runs on the data of that beginning.
    pub(super) fn has_same_store(&self, old: &DataCopy<'_>, now: &DataCopy<'_>) -> bool {
        let times = self.beginning_of(old).zip(created(self.new, now.member));
        self.has_same_process(old, now) || times.is_some_and(|(a, b)| is_same_moment(a, b))
    }

    fn beginning_of(&self, old: &DataCopy<'_>) -> Option<Timestamp> {
        created(self.old, old.member).or_else(|| old.founding?.time())
    }

    /// Compares two times of one host where it can, since its clock may differ from the collector's.
    fn has_same_process(&self, old: &DataCopy<'_>, now: &DataCopy<'_>) -> bool {
        let starts = started(self.old, old.member).zip(started(self.new, now.member));
        starts.is_some_and(|(before, now)| (now - before).abs() <= START_JITTER_SECS)
    }

    fn has_same_files(&self, old: &DataCopy<'_>, now: &DataCopy<'_>) -> bool {
        match (created(self.old, old.member), created(self.new, now.member)) {
            (Some(before), Some(now)) => before.as_second() == now.as_second(),
            (None, Some(now)) => now < self.since,
            (_, None) => false,
        }
    }

    fn has_unbroken_log(&self, old: &DataCopy<'_>, now: &DataCopy<'_>) -> bool {
        // A line without a zone may be later.
        let has_since = |log: &MemberLog, id: MessageId| {
            let mut lines = log.log.sightings_of(id);
            lines.any(|seen| time_of(&seen.last).is_none_or(|time| time > self.since))
        };
        let spans_the_restart = |log: &MemberLog| {
            let first = log.log.first.as_ref().and_then(time_of);
            first.is_some_and(|time| time <= self.since)
                && [msg::MEMBER_RESTARTING, msg::MEMBER_FORCED_RESTART]
                    .into_iter()
                    .any(|id| has_since(log, id))
        };
        // A restart also finds data if another old directory has taken the place of this one.
        let has_other_old_files = created(self.old, old.member).is_some()
            && created(self.new, now.member).is_some_and(|time| time < self.since);
        let own = || self.new.logs.iter().filter(|log| log.member == Some(now.member));
        own().any(spans_the_restart)
            && !own().any(|log| has_since(log, msg::MEMBER_STARTING_NEW))
            && !has_other_old_files
    }
}
