//! Joins the bad steps of all members into episodes.

use super::{
    cause::{Cause, Observation, decide},
    track::{Span, TimedStep, Track},
};
use crate::{
    recording::{Signal, Trigger},
    sort::StableSort,
};

/// Bad steps that are at most this far apart are one episode.
pub(super) const MAX_PAUSE_MS: i64 = 10_000;

/// A member that is bad for longer than this is judged alone. Otherwise a member that is down for a
/// day would join all episodes of the others into one.
const MAX_SHARED_MS: i64 = 300_000;

/// The time of an answer includes the start of curl and the TLS handshake, which alone took up to
/// 1.5 s on an overloaded host. A faster answer than this is no episode without another sign.
pub(super) const MAX_ANSWER_MS: i64 = 3000;

/// A time in which at least one member was bad.
#[derive(Clone, Debug)]
pub struct Episode {
    /// The time in which the members at fault were bad.
    pub span: Span,
    /// The cause.
    pub cause: Cause,
    /// The members at fault, or else those that were bad, as indexes of their tracks.
    pub tracks: Vec<usize>,
    /// How long the fault lasted, if the samples are close enough to show it.
    pub stall_ms: Option<i64>,
    /// The bounds of that duration, if it is counted in samples and was not timed.
    pub bounds: Option<Bounds>,
    /// The time between two samples, which limits how well the beginning is known.
    pub resolution_ms: i64,
    /// Whether clients can have noticed it.
    pub is_harmful: bool,
    /// How much more than usual the members sent to clients.
    pub sent_kib: i64,
    /// Whether etcd was stopped while its host kept running.
    pub is_process_stopped: bool,
    /// Whether a CPU limit stopped etcd.
    pub is_throttled: bool,
    /// Whether the hypervisor took a fifth of the CPU time.
    pub is_stolen: bool,
    /// Whether the measurements leave room for another cause.
    pub is_uncertain: bool,
    /// Whether only its time links it to the cause.
    pub is_by_rhythm: bool,
}

/// The shortest and the longest duration that fit the samples.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bounds {
    /// The shortest duration.
    pub least_ms: i64,
    /// The longest duration, if the samples limit it.
    pub most_ms: Option<i64>,
}

impl Bounds {
    /// Returns the bounds that hold for both durations.
    pub(super) fn enclosing(self, other: Self) -> Self {
        Self {
            least_ms: self.least_ms.min(other.least_ms),
            most_ms: self.most_ms.zip(other.most_ms).map(|(own, theirs)| own.max(theirs)),
        }
    }
}

/// Whether etcd itself was affected in a step. A late recorder and growing memory only trigger a
/// capture.
pub(super) fn is_bad(timed: &TimedStep<'_>) -> bool {
    timed.step.interval.triggers.iter().any(|trigger| match trigger {
        Trigger::LateWakeUp | Trigger::MemoryGrowth => false,
        Trigger::SlowAnswer => timed.amount(Signal::AnswerMs) > MAX_ANSWER_MS,
        _ => true,
    })
}

/// Returns the time of a bad step. An fsync is counted when it ends, so a long one began earlier.
pub(super) fn bad_time(timed: &TimedStep<'_>) -> Span {
    let slow = [
        (Signal::FsyncsOver1024Ms, Signal::FsyncMs),
        (Signal::CommitsOver1024Ms, Signal::CommitMs),
    ];
    let durations = slow.into_iter().filter(|(long, _)| timed.amount(*long) > 0);
    let longest = durations.map(|(_, signal)| timed.amount(signal)).max().unwrap_or_default();
    timed.span.widened((longest - timed.span.length_ms() / 2).clamp(0, MAX_SHARED_MS), 0)
}

/// Returns the episodes of all members, oldest first.
pub(super) fn find(tracks: &[Track<'_>]) -> Vec<Episode> {
    let (mut short, mut long) = (Vec::new(), Vec::new());
    for (at, track) in tracks.iter().enumerate() {
        for span in joined(track.steps.iter().filter(|timed| is_bad(timed)).map(bad_time)) {
            if span.length_ms() > MAX_SHARED_MS { long.push((at, span)) } else { short.push(span) }
        }
    }
    let judge = |span: Span, is_included: &dyn Fn(usize) -> bool| {
        let included = tracks.iter().enumerate().filter(|(at, _)| is_included(*at));
        let seen: Vec<_> =
            included.filter_map(|(at, track)| Observation::of(at, track, span)).collect();
        decide(&seen)
    };
    let mut episodes: Vec<Episode> = Vec::new();
    for (member, span) in &long {
        episodes.extend(judge(*span, &|at| at == *member));
    }
    let lasting = episodes.clone();
    for span in joined(short.into_iter()) {
        let is_long = |at| long.iter().any(|(member, own)| *member == at && own.overlaps(span));
        // The others lose a member's connections when it goes, and may elect a new leader.
        let is_consequence = |episode: &Episode| {
            let begins =
                |one: &Episode| (one.span.from_ms - span.from_ms).abs() <= 3 * MAX_PAUSE_MS;
            !episode.cause.is_known() && lasting.iter().any(begins)
        };
        episodes.extend(judge(span, &|at| !is_long(at)).filter(|one| !is_consequence(one)));
    }
    episodes.stable_sort_by_key(|episode| episode.span);
    episodes
}

fn joined(spans: impl Iterator<Item = Span>) -> Vec<Span> {
    let mut spans: Vec<Span> = spans.collect();
    spans.sort_unstable();
    spans.dedup_by(|next, last| {
        let is_near = next.from_ms - last.to_ms <= MAX_PAUSE_MS;
        if is_near {
            last.to_ms = last.to_ms.max(next.to_ms);
        }
        is_near
    });
    spans
}
