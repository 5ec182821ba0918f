//! Decides from its episodes whether a fault is active, over or recurring.

use std::{cell::LazyCell, time::Duration};

use jiff::SignedDuration;

use super::{
    episodes::{Episode, Kind, REQUEST_TIMEOUT, joined},
    limits::{
        CURRENT_FAULT_WINDOW, GROUPING_GAPS, LONG_EPISODE, MANY_EPISODES, MAX_IRREGULAR_PERIOD,
        MAX_MILD_PERIOD, MAX_REGULAR_MILD_PERIOD, MIN_RECURRENCES, QUIET_AFTER_LONG_EPISODE,
        QUIET_TIME, REGULAR_WITHIN_ONE_IN, SAME_TIME_OF_DAY,
    },
    stalls::lost_members,
    witness::{Witness, is_at_least, is_of_server},
};
use crate::{
    facts::{Facts, MemberIndex, MemberLog},
    parse::logbook::bursts::MAX_GAP,
};

/// How a fault stands at the end of the evidence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Course {
    /// The member has served since, and the fault has stayed away.
    Over,
    /// The last episode reaches the end, or no sign of health has followed it.
    Active,
    /// The fault keeps returning, and its next episode is not overdue. This counts as active.
    Recurring,
}

impl Course {
    /// Returns the name in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Over => "over",
            Self::Active => "active",
            Self::Recurring => "recurring",
        }
    }
}

/// The episodes of one kind on one member, or on several at the same times.
#[derive(Clone, Debug)]
pub struct History<'f> {
    /// The kind of the episodes.
    pub kind: Kind,
    /// The members; empty if they are unknown, or if the episodes are of the whole cluster.
    pub members: Vec<MemberIndex>,
    /// The episodes, oldest first; never empty. Of a long log only the newest are known.
    pub episodes: Vec<Episode<'f>>,
    /// How the fault stands at the end.
    pub course: Course,
}

impl<'f> History<'f> {
    /// Returns the histories of all members and kinds, causes first.
    pub fn all(facts: &'f Facts) -> Vec<Self> {
        let witnesses = Witness::all(facts);
        let mut all = Vec::new();
        for kind in [Kind::Crash, Kind::Restart, Kind::Stall, Kind::DiskStall, Kind::PeerLoss] {
            all.extend(Self::of_members(facts, kind, &witnesses));
        }
        all.extend(Self::of_moves(facts, &witnesses));
        // Every member sees the same elections, so the longest account is enough.
        let elections = witnesses.iter().filter_map(|witness| {
            Self::new(facts, witness, Kind::Election, witness.episodes(Kind::Election, &witnesses))
        });
        let longest = elections.max_by_key(|history| history.episodes.len());
        all.extend(longest.map(|history| Self { members: Vec::new(), ..history }));
        all.extend(Self::of_members(facts, Kind::RequestStall, &witnesses));
        all
    }

    /// Returns the stalls or crashes of the member that wrote a log.
    pub fn of_log(facts: &'f Facts, log: &'f MemberLog, kind: Kind) -> Option<Self> {
        let witness = Witness::of(facts, log)?;
        Self::new(facts, &witness, kind, witness.episodes(kind, &[]))
    }

    /// Returns the transfers of the leadership. The old and the new leader both log each one.
    pub fn of_moves(facts: &'f Facts, witnesses: &[Witness<'f>]) -> Option<Self> {
        // Raft of 3.4 logs whole seconds, and the server fractions.
        const ONE_TRANSFER: SignedDuration = SignedDuration::from_millis(1100);
        let moves = witnesses.iter().flat_map(|one| one.episodes(Kind::LeaderMove, witnesses));
        let moves = joined(moves.collect(), ONE_TRANSFER);
        let witness = Witness::of(facts, moves.last()?.log)?;
        let history = Self::new(facts, &witness, Kind::LeaderMove, moves)?;
        Some(Self { members: Vec::new(), ..history })
    }

    /// Returns one history for each member, or for each group of members whose episodes coincide.
    fn of_members(facts: &'f Facts, kind: Kind, witnesses: &[Witness<'f>]) -> Vec<Self> {
        let mut all: Vec<Self> = Vec::new();
        let losses = LazyCell::new(|| lost_members(witnesses, facts));
        for witness in witnesses {
            let history = match kind {
                Kind::Stall => Self::of_mixed_stalls(facts, witness, witnesses, &losses),
                _ => Self::new(facts, witness, kind, witness.episodes(kind, witnesses)),
            };
            let Some(history) = history else { continue };
            match all.iter_mut().find(|other| other.coincides_with(&history)) {
                Some(other) => other.absorb(history),
                None => all.push(history),
            }
        }
        all
    }

    /// Returns all stalls of a member if they recur, although neither its slow fsyncs nor its slow
    /// requests do by themselves.
    fn of_mixed_stalls(
        facts: &'f Facts,
        witness: &Witness<'f>,
        all: &[Witness<'f>],
        losses: &[(MemberIndex, Episode<'f>)],
    ) -> Option<Self> {
        let recurring = |kind: Kind, episodes: Vec<Episode<'f>>| {
            Self::new(facts, witness, kind, episodes).filter(|it| it.course == Course::Recurring)
        };
        let together = recurring(Kind::Stall, witness.stalls_seen_by(losses))?;
        let recurs_alone = |kind: Kind| recurring(kind, witness.episodes(kind, all)).is_some();
        (!recurs_alone(Kind::DiskStall) && !recurs_alone(Kind::RequestStall)).then_some(together)
    }

    /// Returns how the disk stalls in a log stand. They also recur if they are at least half of the
    /// member's recurring stalls.
    pub fn course_of_disk(facts: &'f Facts, log: &'f MemberLog) -> Option<Course> {
        let disk = Self::of_log(facts, log, Kind::DiskStall)?;
        let all = Self::of_log(facts, log, Kind::Stall)?;
        let is_of_disk =
            |stall: &&Episode<'_>| disk.episodes.iter().any(|own| own.is_near(stall, MAX_GAP));
        let is_mostly_disk =
            all.episodes.iter().filter(is_of_disk).count() * 2 >= all.episodes.len();
        Some(if is_mostly_disk && all.course == Course::Recurring {
            all.course
        } else {
            disk.course
        })
    }

    fn new(
        facts: &'f Facts,
        witness: &Witness<'f>,
        kind: Kind,
        mut episodes: Vec<Episode<'f>>,
    ) -> Option<Self> {
        let last = episodes.last()?.clone();
        let quiet = witness.time_since(facts, &last.until).unwrap_or_default();
        // A nightly fault consists of several stalls each night.
        let gaps = GROUPING_GAPS.iter().filter(|_| episodes.len() >= MIN_RECURRENCES);
        let scales = gaps.map(|gap| joined(episodes.clone(), *gap));
        let recurring = scales.into_iter().find(|grouped| recurs(kind, grouped, quiet));
        let is_answered = witness.prompt_answer(facts, &last.until).is_some()
            && (last.length() < LONG_EPISODE || quiet >= QUIET_AFTER_LONG_EPISODE);
        let is_of_collection =
            kind.is_stall() && quiet < QUIET_TIME && witness.was_being_sampled(facts, &last.until);
        let course = if let Some(grouped) = recurring {
            episodes = grouped;
            Course::Recurring
        } else if kind == Kind::RequestStall && has_ended_with_outage(facts, witness, &last) {
            Course::Over
        } else if is_of_collection {
            Course::Active
        } else if is_answered
            || (quiet >= QUIET_TIME || matches!(kind, Kind::Crash | Kind::Restart))
                && witness.has_served_since(facts, &last.until)
        {
            Course::Over
        } else {
            Course::Active
        };
        Some(Self { kind, members: Vec::from_iter(witness.member), episodes, course })
    }

    /// Whether both have the same episodes, as seen by different members.
    fn coincides_with(&self, other: &Self) -> bool {
        let begin_together = |(own, theirs): (&Episode<'_>, &Episode<'_>)| {
            own.from.difference(&theirs.from).is_some_and(|gap| gap.abs() <= MAX_GAP)
        };
        self.episodes.len() == other.episodes.len()
            && self.episodes.iter().zip(&other.episodes).all(begin_together)
    }

    /// Whether at least two thirds of the episodes of `other` fall into these, and all severe ones.
    pub fn accounts_for(&self, other: &Self) -> bool {
        let is_known =
            |theirs: &&Episode<'_>| self.episodes.iter().any(|own| own.is_near(theirs, MAX_GAP));
        let mut severe = other.episodes.iter().filter(|episode| episode.is_severe());
        other.episodes.iter().filter(is_known).count() * 3 >= other.episodes.len() * 2
            && severe.all(|episode| is_known(&episode))
    }

    fn absorb(&mut self, other: Self) {
        self.members.extend(other.members);
        self.members.sort_unstable();
        self.course = self.course.max(other.course);
        self.episodes.extend(other.episodes);
        self.episodes = joined(std::mem::take(&mut self.episodes), MAX_GAP);
    }

    /// Returns the time between two episodes, if they are regular.
    pub fn period(&self) -> Option<SignedDuration> {
        // Regular episodes in groups that are days apart have no period.
        let has_no_pause = |median: &SignedDuration| {
            distances(&self.episodes).iter().all(|distance| *distance <= median.saturating_mul(3))
        };
        let median = median_distance(&self.episodes).filter(has_no_pause);
        median.filter(|median| is_regular(&self.episodes, *median))
    }

    /// Whether the logs begin during the first stall, so that the fault may be older.
    pub fn is_older_than_logs(&self, facts: &Facts) -> bool {
        // The facts of a window lack the first lines of their logs.
        let can_tell = self.kind.is_stall() && facts.clocks_of_window.is_none();
        let Some(first) = self.episodes.first().filter(|_| can_tell) else {
            return false;
        };
        let is_own = |log: &&MemberLog| {
            std::ptr::eq(*log, first.log) || log.member.is_some_and(|at| self.members.contains(&at))
        };
        let logs = facts.logs.iter().filter(is_own).filter(|log| is_of_server(log));
        logs.filter_map(|log| log.log.first.as_ref()?.when)
            .all(|begin| is_at_least(&begin, &first.from, SignedDuration::ZERO))
    }

    /// Returns the episode that hurt most, and of equal ones the latest.
    pub fn worst(&self) -> Option<&Episode<'f>> {
        self.episodes.iter().max_by_key(|episode| (episode.longest, episode.has_failures))
    }

    /// Returns the duration of the slowest operation.
    pub fn longest(&self) -> Option<Duration> {
        self.worst()?.longest
    }

    /// Whether clients got errors in any episode.
    pub fn is_severe(&self) -> bool {
        self.episodes.iter().any(Episode::is_severe)
    }

    /// Returns a severe episode that came back on a later day at the same time.
    pub fn daily(&self) -> Option<Episode<'f>> {
        const DAY_SECS: i64 = 86_400;
        let mut periods = joined(self.episodes.clone(), QUIET_TIME);
        periods.retain(|period| period.is_severe() && self.kind != Kind::Crash);
        let is_repeated = |first: &Episode<'_>, later: &Episode<'_>| {
            let apart = later.from.difference(&first.from).map_or(0, |apart| apart.as_secs());
            let offset = (apart + SAME_TIME_OF_DAY.as_secs()).rem_euclid(DAY_SECS);
            apart > DAY_SECS / 2 && offset <= 2 * SAME_TIME_OF_DAY.as_secs()
        };
        // Among many episodes some coincide by chance, so most of them must.
        let repeats = |first: &&Episode<'_>| {
            let later = periods.iter().filter(|later| is_repeated(first, later)).count();
            later > 0 && (later + 1) * 2 > periods.len()
        };
        periods.iter().find(repeats).cloned()
    }
}

/// Returns the crashes of any of these members, if they recur.
pub fn recurring_crashes<'f>(facts: &'f Facts, members: &[MemberIndex]) -> Option<History<'f>> {
    let own = facts.logs.iter().filter(|log| log.member.is_some_and(|at| members.contains(&at)));
    let mut histories = own.filter_map(|log| History::of_log(facts, log, Kind::Crash));
    histories.find(|history| history.course == Course::Recurring)
}

/// Whether requests stalled only while the member had no leader, and it has answered promptly since.
/// A stall that began earlier or outlasted the outage can be its cause, and needs a quiet time.
fn has_ended_with_outage<'f>(facts: &'f Facts, witness: &Witness<'f>, stall: &Episode<'f>) -> bool {
    let outages = stall.log.log.elections.leaderless();
    let mut spans = outages.filter_map(|it| it.from.when.zip(it.until.as_ref()?.when));
    spans.any(|(lost, found)| {
        let is_within = is_at_least(&stall.from, &lost, -REQUEST_TIMEOUT)
            && is_at_least(&found, &stall.until, -REQUEST_TIMEOUT);
        is_within
            && is_at_least(&found, &lost, REQUEST_TIMEOUT)
            && witness.prompt_answer(facts, &found).is_some()
    })
}

/// Whether episodes keep returning, and have stayed away for less than twice their usual distance.
fn recurs(kind: Kind, episodes: &[Episode<'_>], quiet: SignedDuration) -> bool {
    let Some(median) = median_distance(episodes) else { return false };
    let (is_regular, are_many) = (is_regular(episodes, median), episodes.len() >= MANY_EPISODES);
    let is_severe =
        episodes.iter().filter(|episode| episode.is_severe()).count() >= MIN_RECURRENCES;
    let is_close = match kind {
        // An operator restarts a member a few times too, but not by the clock.
        Kind::Restart => is_regular && are_many && median <= MAX_MILD_PERIOD,
        // A machine that is switched off every evening is regular too.
        Kind::Crash => median <= MAX_IRREGULAR_PERIOD,
        _ if is_severe => median <= MAX_IRREGULAR_PERIOD || is_regular,
        _ if is_regular && are_many => median <= MAX_REGULAR_MILD_PERIOD,
        _ => (is_regular || are_many) && median <= MAX_MILD_PERIOD,
    };
    // A single episode long after a series of others does not continue that series.
    let is_continued = distances(episodes)
        .last()
        .is_some_and(|last| *last <= median.saturating_mul(2).max(MAX_MILD_PERIOD));
    is_close && is_continued && quiet < median.max(long_distance(episodes)).saturating_mul(2)
}

/// Returns the second longest distance within the time in which a fault counts as current. An uneven
/// fault has come back after it twice, whereas one long pause may lie between two faults.
fn long_distance(episodes: &[Episode<'_>]) -> SignedDuration {
    let mut distances = distances(episodes);
    distances.retain(|distance| *distance <= CURRENT_FAULT_WINDOW);
    distances.sort_unstable();
    distances.into_iter().nth_back(1).unwrap_or_default()
}

/// Returns the times from the beginning of each episode to that of the next.
fn distances(episodes: &[Episode<'_>]) -> Vec<SignedDuration> {
    let pairs = episodes.iter().zip(episodes.iter().skip(1));
    pairs.filter_map(|(one, next)| next.from.difference(&one.from)).collect()
}

/// Returns the median distance, if there are enough episodes for a recurrence.
fn median_distance(episodes: &[Episode<'_>]) -> Option<SignedDuration> {
    let mut distances = distances(episodes);
    distances.sort_unstable();
    let middle = distances.len().checked_sub(1)? / 2;
    distances.get(middle).copied().filter(|_| distances.len() + 1 >= MIN_RECURRENCES)
}

/// Whether at least two thirds of the distances are close to their median.
fn is_regular(episodes: &[Episode<'_>], median: SignedDuration) -> bool {
    let distances = distances(episodes);
    let is_close = |distance: &&SignedDuration| {
        distance.saturating_sub(median).abs().saturating_mul(REGULAR_WITHIN_ONE_IN) <= median
    };
    distances.iter().filter(is_close).count() * 3 >= distances.len() * 2
}
