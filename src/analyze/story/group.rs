//! The happenings that share a row, and their figures.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use jiff::{SignedDuration, Timestamp};

use super::sentence;
use crate::{
    diagnosis::{CitedLine, Importance, StoryKind, StoryRow},
    facts::Facts,
    parse::logbook::bursts::MAX_GAP,
    state::{
        limits::{MANY_EPISODES, MIN_RECURRENCES, QUIET_TIME, REGULAR_WITHIN_ONE_IN, STOP_GRACE},
        story::{Detail, Happening, Who},
    },
    text::{Untrusted, escape},
    words::Words,
};

/// Maximum number of members whose first line a row cites. A cluster has at most seven.
const MAX_CITED_MEMBERS: usize = 7;

/// The properties in which happenings must agree to share a row.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Sort {
    pub(super) kind: StoryKind,
    detail: Detail,
    /// The topic of a message that is told only by it.
    topic: Option<&'static str>,
}

impl Sort {
    pub(super) fn of(it: &Happening) -> Self {
        let topic = sentence::told_topic(it);
        let is_listed = topic.is_some()
            || matches!(it.detail, Detail::Term(_))
            || it.kind == StoryKind::Job && it.importance < Importance::Change;
        Self {
            kind: it.kind,
            topic,
            detail: if is_listed { Detail::None } else { it.detail.clone() },
        }
    }
}

/// Splits sorted happenings wherever more than `pause` passes without one.
pub(super) fn runs<'a, 'h>(
    all: &'a [&'h Happening],
    pause: SignedDuration,
) -> impl Iterator<Item = &'a [&'h Happening]> {
    let mut until = Timestamp::MIN;
    all.chunk_by(move |one, next| {
        until = until.max(one.until);
        next.from.duration_since(until) <= pause
    })
}

/// Happenings of one sort, by their beginning.
pub(super) struct Group<'h> {
    pub(super) first: &'h Happening,
    pub(super) all: Vec<&'h Happening>,
}

impl<'h> Group<'h> {
    pub(super) fn new(all: &[&'h Happening]) -> Option<Self> {
        Some(Self { first: all.first().copied()?, all: all.to_vec() })
    }

    pub(super) fn count(&self) -> u64 {
        self.all.iter().map(|it| it.count).fold(0, u64::saturating_add)
    }

    /// Returns the worst duration, unless a loss without a known end may have been longer.
    pub(super) fn longest(&self) -> Option<Duration> {
        let longest = self.all.iter().filter_map(|it| it.longest).max()?;
        (!self.is_loss() || self.all.iter().all(|it| it.longest.is_some())).then_some(longest)
    }

    fn is_loss(&self) -> bool {
        matches!(self.first.kind, StoryKind::PeerLoss | StoryKind::NoLeader)
    }

    fn until(&self) -> Timestamp {
        self.all.iter().map(|it| it.until).fold(self.first.from, Timestamp::max)
    }

    /// Whether a loss began later or ended earlier than the row, whose times are then false of it.
    pub(super) fn is_staggered(&self) -> bool {
        let (from, until) = (self.first.from, self.until());
        let offset =
            |it: &Happening| it.from.duration_since(from).max(until.duration_since(it.until));
        self.is_loss() && self.all.iter().any(|it| offset(it) > STOP_GRACE)
    }

    /// Whether the events are separate ones, and not the lines of one lasting condition.
    fn has_breaks(&self) -> bool {
        use StoryKind as K;
        let is_moment = matches!(
            self.first.kind,
            K::Reboot
                | K::Job
                | K::OutOfMemory
                | K::Stop
                | K::Crash
                | K::Start
                | K::Restart
                | K::MemberAdded
                | K::MemberRemoved
                | K::Election
                | K::LeaderMove
                | K::LeaderFound
                | K::FailedStart
                | K::Defragmentation
                | K::Snapshot
                | K::Backup
                | K::Compaction
                | K::Alarm
                | K::AlarmCleared
                | K::ClientChange
                | K::Setting
        );
        is_moment && self.count() > 1
            || self.is_staggered()
            || runs(&self.all, QUIET_TIME).count() > 1
    }

    pub(super) fn importance(&self) -> Importance {
        self.all.iter().map(|it| it.importance).fold(self.first.importance, Importance::max)
    }

    /// Returns the most starts or exits of one member. A reader takes their count literally, so it
    /// must not be that of bursts.
    fn most_runs(&self) -> usize {
        use StoryKind as K;
        if !matches!(self.first.kind, K::Start | K::FailedStart | K::Crash | K::OutOfMemory) {
            return 0;
        }
        let mut counts: BTreeMap<&Who, u64> = BTreeMap::new();
        for it in &self.all {
            let count = counts.entry(&it.who).or_default();
            *count = count.saturating_add(it.count);
        }
        counts.into_values().max().map_or(0, |most| usize::try_from(most).unwrap_or(usize::MAX))
    }

    /// Returns the distance and the number of regular repeats: single ones, or else whole bursts.
    fn rhythm(&self) -> Option<(SignedDuration, usize)> {
        let blur = self.all.iter().map(|it| it.blur).max()?;
        let is_minor = self.importance() == Importance::Minor;
        let min_repeats = if is_minor { MANY_EPISODES } else { MIN_RECURRENCES };
        let min_repeats = min_repeats.max(self.most_runs());
        let pauses =
            [SignedDuration::from_secs(1), MAX_GAP, QUIET_TIME, SignedDuration::from_hours(3)];
        // Wide slices have a rhythm of their own.
        pauses.into_iter().filter(|pause| *pause >= blur).find_map(|pause| {
            let onsets = runs(&self.all, pause).filter_map(|run| Some(run.first()?.from));
            let onsets: Vec<Timestamp> = onsets.collect();
            regular_distance(&onsets).zip(Some(onsets.len()).filter(|n| *n >= min_repeats))
        })
    }

    fn lines(&self) -> Vec<CitedLine> {
        let worst = self.all.iter().min_by_key(|it| Reverse(it.longest));
        let mut members = BTreeSet::new();
        let firsts = self.all.iter().filter(|it| members.insert(&it.who)).take(MAX_CITED_MEMBERS);
        let last = self.all.iter().max_by_key(|it| it.until);
        let lines = [self.first.lines.first(), worst.and_then(|it| it.worst_line())].into_iter();
        let lines = lines.chain(firsts.map(|it| it.lines.first()));
        let lines = lines.chain([last.and_then(|it| it.lines.last())]).flatten();
        distinct(lines.map(|it| CitedLine { path: escape(it.path()).to_string(), line: it.line() }))
    }

    pub(super) fn row(&self, facts: &Facts, words: &Words) -> StoryRow {
        let keys = |all: Vec<&Who>| -> Vec<Untrusted> {
            distinct(all.into_iter().filter_map(|who| who.key(facts)))
        };
        let micros = |span: Duration| u64::try_from(span.as_micros()).ok();
        // Nanoseconds only keep the order of lines.
        let rounded =
            |at: Timestamp| Timestamp::from_microsecond(at.as_microsecond()).unwrap_or(at);
        let members = keys(distinct(self.all.iter().map(|it| &it.who)));
        // One event on each member in turn is no rhythm.
        let (period, bursts) =
            (self.all.len() > members.len()).then(|| self.rhythm()).flatten().unzip();
        let mut row = StoryRow {
            kind: self.first.kind,
            members,
            peers: keys(distinct(self.all.iter().flat_map(|it| &it.seen_by))),
            from: rounded(self.first.from),
            until: rounded(self.until()),
            has_breaks: self.has_breaks(),
            count: self.count(),
            longest_us: self.longest().and_then(micros),
            period_us: period.and_then(|period| micros(period.unsigned_abs())),
            says: String::new(),
            lines: self.lines(),
            importance: self.importance(),
        };
        row.says = sentence::of(self, &row, bursts, facts, words);
        row
    }
}

/// Returns the first of each item, in their order.
pub(super) fn distinct<T: Ord + Clone>(items: impl Iterator<Item = T>) -> Vec<T> {
    let mut seen = BTreeSet::new();
    items.filter(|item| seen.insert(item.clone())).collect()
}

/// Returns the median distance of sorted times, if it is regular by the measure of the report's
/// episodes: two thirds of the distances are close to it, and none is over three times as long.
/// So many repeats at that distance must also fit between the first time and the last.
fn regular_distance(times: &[Timestamp]) -> Option<SignedDuration> {
    let pairs = times.iter().zip(times.iter().skip(1));
    let mut distances: Vec<_> = pairs.map(|(one, next)| next.duration_since(*one)).collect();
    distances.sort_unstable();
    let median = *distances.get(distances.len().checked_sub(1)? / 2)?;
    let is_close = |distance: &&SignedDuration| {
        distance.saturating_sub(median).abs().saturating_mul(REGULAR_WITHIN_ONE_IN) <= median
    };
    let is_regular = distances.iter().filter(is_close).count() * 3 >= distances.len() * 2;
    let span = times.last()?.duration_since(*times.first()?);
    let mean = span.checked_div(i32::try_from(distances.len()).ok()?)?;
    let fits = median.saturating_sub(mean).saturating_mul(REGULAR_WITHIN_ONE_IN) <= median;
    (is_regular && fits && *distances.last()? <= median.saturating_mul(3)).then_some(median)
}
