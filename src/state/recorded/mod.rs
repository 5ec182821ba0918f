//! Finds episodes in measurements over time, with their cause, period and suspect.
//!
//! Unless a source is named, the limits are our own, from the trials in `benches/watch.md`.

pub mod cause;
pub mod episodes;
pub mod gaps;
pub mod order;
pub mod period;
mod rhythm;
pub mod suspect;
pub mod track;

use std::collections::BTreeMap;

use jiff::SignedDuration;

use self::{
    cause::Cause,
    episodes::{Bounds, Episode},
    period::Period,
    track::{Span, Track},
};
use super::{
    history::Course,
    limits::{
        CURRENT_FAULT_WINDOW, MANY_EPISODES, MAX_IRREGULAR_PERIOD, MAX_MILD_PERIOD, MIN_RECURRENCES,
    },
};
use crate::{facts::Facts, sort::StableSort};

/// An episode is over when this many quiet milliseconds have been measured after it.
const QUIET_AFTER_EPISODE_MS: i64 = 30_000;

/// A recurring fault is over when this many expected episodes did not come.
const MISSED_EPISODES: i64 = 2;

/// The cause and the members that the episodes of a pattern share.
type Key = (Cause, Vec<usize>);

/// The measurements of all members, and the patterns in them.
#[derive(Debug, Default)]
pub struct Recorded<'f> {
    /// The measurements of etcd, one track for each member.
    pub tracks: Vec<Track<'f>>,
    /// The patterns, current and harmful ones first.
    pub patterns: Vec<Pattern>,
    /// The time from the last sample to the end of the evidence.
    pub unmeasured_ms: i64,
}

/// The episodes that have the same cause on the same members.
#[derive(Debug)]
pub struct Pattern {
    /// The cause.
    pub cause: Cause,
    /// The members, as indexes into [`Recorded::tracks`].
    pub tracks: Vec<usize>,
    /// The episodes, oldest first; never empty.
    pub episodes: Vec<Episode>,
    /// The period, if the episodes are regular.
    pub period: Option<Period>,
    /// How the fault stands at the end of the measurements.
    pub course: Course,
}

impl<'f> Recorded<'f> {
    /// Finds the patterns in all series.
    pub fn of(facts: &'f Facts) -> Self {
        let tracks = Track::all(facts);
        let mut groups: BTreeMap<Key, Vec<Episode>> = BTreeMap::new();
        for episode in episodes::find(&tracks) {
            // Requests stall and leaders change wherever they happen to be at that time.
            let members = if episode.cause.is_of_cluster() && tracks.len() > 1 {
                Vec::new()
            } else {
                episode.tracks.clone()
            };
            groups.entry((episode.cause, members)).or_default().push(episode);
        }
        settle_disk_or_cpu(&mut groups);
        rhythm::join_stalls(&mut groups, &tracks, facts);
        let mut patterns: Vec<Pattern> = join_subsets(groups)
            .into_iter()
            .map(|((cause, members), episodes)| Pattern::new(cause, members, episodes, &tracks))
            .collect();
        let unmeasured_ms = unmeasured_since(&tracks, facts);
        patterns.iter_mut().for_each(|pattern| pattern.age(unmeasured_ms));
        patterns.stable_sort_by_key(|pattern| {
            let count = pattern.episodes.len();
            std::cmp::Reverse((pattern.is_harmful(), pattern.course, count))
        });
        Self { tracks, patterns, unmeasured_ms }
    }

    /// Yields the tracks of a pattern's members; for a pattern of the whole cluster, all tracks.
    pub fn tracks_of<'a>(&'a self, pattern: &'a Pattern) -> impl Iterator<Item = &'a Track<'f>> {
        own_tracks(&self.tracks, &pattern.tracks)
    }

    /// Returns the pattern that has an episode at a time. Logs tell of a stall when it has ended,
    /// and connections come back some seconds later.
    pub fn pattern_at(&self, at_ms: i64) -> Option<&Pattern> {
        const TOLERANCE_MS: i64 = 15_000;
        let moment = Span { from_ms: at_ms, to_ms: at_ms }.widened(TOLERANCE_MS, TOLERANCE_MS);
        let mut patterns = self.patterns.iter();
        patterns.find(|pattern| pattern.episodes.iter().any(|one| one.span.overlaps(moment)))
    }
}

fn unmeasured_since(tracks: &[Track<'_>], facts: &Facts) -> i64 {
    let ends = tracks.iter().filter_map(|track| track.steps.last());
    let end_ms = ends.map(|timed| timed.span.to_ms).max();
    end_ms
        .and_then(|end_ms| Some(facts.latest_instant()?.as_millisecond() - end_ms))
        .unwrap_or_default()
}

fn own_tracks<'a, 'f>(
    all: &'a [Track<'f>],
    own: &'a [usize],
) -> impl Iterator<Item = &'a Track<'f>> {
    let numbered = all.iter().enumerate();
    numbered.filter(|(at, _)| own.is_empty() || own.contains(at)).map(|(_, track)| track)
}

/// Gives one cause to a member's episodes if Prometheus showed some as a slow disk and others as a
/// possible lack of CPU. One slow scrape separates the two, so the more frequent kind decides.
fn settle_disk_or_cpu(groups: &mut BTreeMap<Key, Vec<Episode>>) {
    let doubtful = groups.iter().filter(|((cause, _), episodes)| {
        *cause == Cause::CpuShortage && episodes.iter().all(|episode| episode.is_uncertain)
    });
    let members: Vec<Vec<usize>> = doubtful.map(|((_, members), _)| members.clone()).collect();
    for members in members {
        let [cpu, disk] = [Cause::CpuShortage, Cause::DiskStall]
            .map(|cause| groups.remove(&(cause, members.clone())).unwrap_or_default());
        let is_disk = disk.len() > cpu.len() * 2;
        let cause = if is_disk { Cause::DiskStall } else { Cause::CpuShortage };
        let settled = |episode| Episode { cause, is_uncertain: !is_disk, ..episode };
        let mut all: Vec<Episode> = cpu.into_iter().chain(disk).map(settled).collect();
        all.stable_sort_by_key(|episode| episode.span);
        groups.insert((cause, members), all);
    }
}

/// Adds episodes to the more frequent ones of the same cause that concern their members and more.
/// A stall of shared storage does not reach the limit on every member each time.
fn join_subsets(groups: BTreeMap<Key, Vec<Episode>>) -> Vec<(Key, Vec<Episode>)> {
    let mut groups: Vec<_> = groups.into_iter().collect();
    groups.stable_sort_by_key(|((_, members), _)| std::cmp::Reverse(members.len()));
    let mut joined: Vec<(Key, Vec<Episode>)> = Vec::new();
    for ((cause, members), episodes) in groups {
        let wider = joined.iter_mut().find(|((other, all), more)| {
            *other == cause
                && members.iter().all(|member| all.contains(member))
                && more.len() >= episodes.len() * 2
        });
        match wider {
            Some((_, all)) => {
                all.extend(episodes);
                all.stable_sort_by_key(|episode| episode.span);
            }
            None => joined.push(((cause, members), episodes)),
        }
    }
    joined
}

impl Pattern {
    fn new(cause: Cause, tracks: Vec<usize>, episodes: Vec<Episode>, all: &[Track<'_>]) -> Self {
        let own: Vec<&Track<'_>> = own_tracks(all, &tracks).collect();
        let is_measured = |at_ms| own.iter().any(|track| track.covers(at_ms));
        let starts: Vec<i64> = episodes.iter().map(|episode| episode.span.from_ms).collect();
        let resolution = median(episodes.iter().map(|episode| episode.resolution_ms));
        let steps = own.iter().filter_map(|track| track.between(episodes.last()?.span).first());
        let step_ms = steps.map(|timed| timed.series.step_ms).min().unwrap_or_default();
        let period = Period::find(&starts, step_ms, resolution.unwrap_or_default(), &is_measured);
        // A gap is not quiet, so only measured time counts.
        let after =
            Span { from_ms: episodes.last().map_or(0, |last| last.span.to_ms), to_ms: i64::MAX };
        let quiet_ms = own.iter().map(|track| track.measured_ms(after)).max().unwrap_or_default();
        let mut pattern = Self { cause, tracks, episodes, period, course: Course::Active };
        if pattern.usual_distance_ms().is_some_and(|usual| quiet_ms < usual * MISSED_EPISODES) {
            pattern.course = Course::Recurring;
        } else if quiet_ms >= QUIET_AFTER_EPISODE_MS {
            pattern.course = Course::Over;
        }
        pattern
    }

    /// Moves the pattern into the past if the measurements ended long before the evidence. A
    /// recording stays on its host, and may be packed months later.
    fn age(&mut self, unmeasured_ms: i64) {
        const MAX_RECURRING_AGE: SignedDuration = SignedDuration::from_hours(7 * 24);
        let limit =
            if self.course == Course::Recurring { MAX_RECURRING_AGE } else { CURRENT_FAULT_WINDOW };
        if i128::from(unmeasured_ms) > limit.as_millis() {
            self.course = Course::Over;
        }
    }

    /// Returns the time of the last episode.
    pub fn last(&self) -> Option<Span> {
        self.episodes.last().map(|episode| episode.span)
    }

    /// Returns the longest of the harmful episodes that show the cause, or of all that do.
    pub fn worst(&self) -> Option<&Episode> {
        self.episodes.iter().max_by_key(|it| (!it.is_by_rhythm, it.is_harmful, it.stall_ms))
    }

    /// Returns the bounds of all durations, unless each of them was timed.
    pub fn bounds(&self) -> Option<Bounds> {
        let timed = |ms: i64| Bounds { least_ms: ms, most_ms: Some(ms) };
        let all = self.episodes.iter().filter_map(|it| it.bounds.or(it.stall_ms.map(timed)));
        all.reduce(Bounds::enclosing).filter(|_| self.episodes.iter().any(|it| it.bounds.is_some()))
    }

    /// Whether clients can have noticed the pattern. A recurring one must be harmful repeatedly.
    pub fn is_harmful(&self) -> bool {
        let needed = if self.course == Course::Recurring { MIN_RECURRENCES } else { 1 };
        self.harmful_count() >= needed
    }

    /// Returns the number of episodes that clients can have noticed.
    pub fn harmful_count(&self) -> usize {
        self.episodes.iter().filter(|episode| episode.is_harmful).count()
    }

    /// Returns the time after which another episode is to be expected, if they keep returning. The
    /// limits for irregular episodes are those that apply to logs.
    fn usual_distance_ms(&self) -> Option<i64> {
        if let Some(period) = &self.period {
            return Some(period.ms);
        }
        let pairs = self.episodes.iter().zip(self.episodes.iter().skip(1));
        let usual = median(pairs.map(|(one, next)| next.span.from_ms - one.span.from_ms))?;
        let is_within = |limit: SignedDuration| i128::from(usual) <= limit.as_millis();
        let recurs = match self.cause {
            // An operator restarts a member a few times too, but not by the clock.
            Cause::Restart => self.episodes.len() >= MANY_EPISODES && is_within(MAX_MILD_PERIOD),
            // A nightly job that starts after a random delay has no exact period.
            _ if self.harmful_count() >= MIN_RECURRENCES => {
                is_within(MAX_IRREGULAR_PERIOD) || (22..=25).contains(&(usual / 3_600_000))
            }
            _ => self.episodes.len() >= MANY_EPISODES && is_within(MAX_MILD_PERIOD),
        };
        recurs.then_some(usual)
    }
}

/// Returns the middle value; of two, the lower one.
pub fn median(values: impl Iterator<Item = i64>) -> Option<i64> {
    let mut values: Vec<i64> = values.collect();
    values.sort_unstable();
    values.get(values.len().checked_sub(1)? / 2).copied()
}
