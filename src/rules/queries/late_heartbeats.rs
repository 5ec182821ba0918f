//! Late heartbeats: how often and how long a leader stalled, and how close that came to an
//! election.

use std::time::Duration;

use jiff::SignedDuration;

use crate::{
    catalog::msg,
    facts::{DEFAULT_ELECTION, DEFAULT_HEARTBEAT, Facts, MemberLog},
    parse::{
        log::When,
        logbook::{Mark, Sighting, pace::Occurrence},
    },
    state::{age::is_long_over, present::was_stopped_after},
};

/// Late heartbeats of one log.
pub(in crate::rules) struct LateHeartbeats<'a> {
    pub(in crate::rules) log: &'a MemberLog,
    /// The number of times that the leader was late, by any amount.
    pub(in crate::rules) moments: u64,
    /// The number of lines: one per follower each time.
    pub(in crate::rules) lines: u64,
    /// The number of stalls that lasted nearly an election timeout or longer.
    pub(in crate::rules) severe: u64,
    /// Whether the leader stalled so often within minutes that it hardly ran, even if never long
    /// enough to be replaced.
    pub(in crate::rules) is_dense: bool,
    /// The longest time between two heartbeats, and its line.
    pub(in crate::rules) longest: Option<(Duration, &'a Mark)>,
    /// The delay as printed in that line.
    pub(in crate::rules) late_by: Option<Duration>,
    pub(in crate::rules) first: &'a Mark,
    pub(in crate::rules) last: &'a Mark,
    /// Whether the log continues for more than ten minutes after the last one.
    pub(in crate::rules) is_over: bool,
}

/// The share of the election timeout at which a stall is severe. Followers wait one to two
/// timeouts. Healthy clusters on a busy shared machine occasionally stall for up to 0.7 s.
const SEVERE_STALL_SHARE: f64 = 0.75;

/// This many stalls of this share of the election timeout within this time are not noise either. At
/// most a dozen were seen on a machine with twelve times more load than CPUs.
const MIN_DENSE_STALLS: usize = 20;
const DENSE_SHARE: f64 = 0.4;
const DENSE_WITHIN: SignedDuration = SignedDuration::from_mins(5);

/// etcd logs a late heartbeat after two intervals, and prints only the delay beyond them
/// (`NewTimeoutDetector(2*heartbeat)`, etcdserver/raft.go, 2.3 to 3.7).
const INTERVALS_BEFORE: u32 = 2;

/// Timers that were due during a pause fire within this time after it.
const AFTER_PAUSE: Duration = Duration::from_secs(2);

impl<'a> LateHeartbeats<'a> {
    /// Returns a timeout that the leader logged in the middle of its longest stall. A paused
    /// process logs nothing, so only raft's loop was blocked.
    pub(in crate::rules) fn timeout_meanwhile(&self) -> Option<&'a Mark> {
        let (away, resumed) = self.longest?;
        let is_within = |when: &When| {
            let before = resumed.when.and_then(|end| end.difference(when));
            let before = before.and_then(|before| Duration::try_from(before).ok());
            before.is_some_and(|it| it > AFTER_PAUSE && it.saturating_add(AFTER_PAUSE) < away)
        };
        let timeouts = self.log.log.sightings_of(msg::READINDEX_TIMEOUT);
        let mut marks = timeouts.flat_map(|seen| seen.bursts.iter()).map(|burst| &burst.mark);
        marks.find(|mark| mark.when.as_ref().is_some_and(is_within))
    }

    /// Returns the late heartbeats of each log that has any.
    pub(in crate::rules) fn all(facts: &'a Facts) -> Vec<Self> {
        facts.logs.iter().filter_map(|log| Self::from_log(facts, log)).collect()
    }

    fn from_log(facts: &'a Facts, log: &'a MemberLog) -> Option<Self> {
        let seen: Vec<&Sighting> = log.log.sightings_of(msg::HEARTBEAT_LATE).collect();
        let timing = facts.timing_of(log.member);
        let heartbeat = timing
            .and_then(|timing| timing.heartbeat.as_ref())
            .map_or(DEFAULT_HEARTBEAT, |known| known.value);
        // Use at least the default timeout: a stall that the default would tolerate is the fault of
        // a shorter setting.
        let limit = facts.election_of(log.member).max(DEFAULT_ELECTION).mul_f64(SEVERE_STALL_SHARE);
        let away = |late: Duration| heartbeat.saturating_mul(INTERVALS_BEFORE).saturating_add(late);
        // Each follower gets its own lines. The one with the most shows how often the leader was
        // late.
        let worst = seen.iter().max_by_key(|s| s.pace.occurrences)?;
        let grave = worst
            .pace
            .recent()
            .filter(|beat| beat.longest.is_some_and(|late| away(late) >= limit))
            .count();
        let is_long = |beat: &&Occurrence| {
            beat.longest
                .is_some_and(|late| away(late) >= limit.mul_f64(DENSE_SHARE / SEVERE_STALL_SHARE))
        };
        let long: Vec<&Occurrence> = worst.pace.recent().filter(is_long).collect();
        let is_dense = long.windows(MIN_DENSE_STALLS).any(|window| match window {
            [first, .., last] => {
                last.when.difference(&first.when).is_some_and(|gap| gap.abs() <= DENSE_WITHIN)
            }
            _ => false,
        });
        let longest = seen.iter().filter_map(|s| s.longest.as_ref()).max_by_key(|(late, _)| *late);
        let end = log.member.zip(worst.last.when.and_then(|when| when.instant()));
        let is_of_ended_run =
            grave <= 1 && end.is_some_and(|(at, end)| was_stopped_after(facts, at, end));
        Some(Self {
            log,
            moments: worst.pace.occurrences,
            lines: seen.iter().map(|s| s.count).sum(),
            severe: grave as u64,
            is_dense,
            longest: longest.map(|(late, mark)| (away(*late), mark)),
            late_by: longest.map(|(late, _)| *late),
            first: &worst.first,
            last: &worst.last,
            is_over: is_of_ended_run || is_long_over(log, &worst.last),
        })
    }
}
