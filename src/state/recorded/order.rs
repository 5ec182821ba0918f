//! Finds the signal that left its usual level first in an episode.

use super::{
    Pattern, Recorded,
    episodes::{Episode, bad_time},
    median,
    track::{TimedStep, Track, usual_rate},
};
use crate::recording::{Signal, Trigger};

/// How long before an episode a signal can have begun to move.
const LEAD_MS: i64 = 30_000;

/// The number of newest episodes that are compared.
const MAX_EPISODES: usize = 16;

/// Counters with their names, and the rise in a second from which they count as having moved.
const COUNTERS: [(&str, Signal, i64); 7] = [
    ("disk-writes", Signal::DiskKibWritten, 1024),
    ("disk-reads", Signal::DiskKibRead, 4096),
    ("cpu-wait", Signal::EtcdCpuWaitMs, 300),
    ("swapping", Signal::SwappedPages, 100),
    ("traffic", Signal::ClientKibSent, 1024),
    ("retransmissions", Signal::Retransmissions, 3),
    ("compaction", Signal::CompactionMs, 100),
];

/// Triggers with their names.
const SYMPTOMS: [(&str, Trigger); 5] = [
    ("slow-fsyncs", Trigger::SlowFsyncs),
    ("paused", Trigger::Paused),
    ("slow-requests", Trigger::SlowRequests),
    ("no-leader", Trigger::NoLeader),
    ("peer-lost", Trigger::PeerLost),
];

/// The signal that moved first, and the next one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Order {
    /// The name of the first signal.
    pub first: &'static str,
    /// The name of the next signal.
    pub next: &'static str,
    /// The time between them.
    pub lead_ms: i64,
}

impl Recorded<'_> {
    /// Returns the order that more than half of a pattern's episodes show on its one member.
    pub fn order(&self, pattern: &Pattern) -> Option<Order> {
        let [member] = pattern.tracks.as_slice() else { return None };
        let track = self.tracks.get(*member)?;
        let episodes: Vec<_> = pattern.episodes.iter().rev().take(MAX_EPISODES).collect();
        let orders: Vec<Order> = episodes.iter().filter_map(|one| order_in(track, one)).collect();
        let like = |order: Order| {
            orders
                .iter()
                .filter(move |other| (other.first, other.next) == (order.first, order.next))
        };
        let usual = *orders.iter().find(|order| like(**order).count() * 2 > episodes.len())?;
        Some(Order { lead_ms: median(like(usual).map(|order| order.lead_ms))?, ..usual })
    }
}

/// Returns `None` if the first two signals moved within one sample, which shows no order.
fn order_in(track: &Track<'_>, episode: &Episode) -> Option<Order> {
    let around = episode.span.widened(LEAD_MS, 0);
    let (steps, quiet) = (track.between(around), track.quiet_steps(episode.span));
    // A rise that had ended before the episode began is not part of it.
    let onset = |has_moved: &dyn Fn(&TimedStep<'_>) -> bool| {
        let reaches = |timed: &TimedStep<'_>| timed.span.to_ms >= episode.span.from_ms;
        let within = steps.iter().position(|timed| reaches(timed) && has_moved(timed))?;
        steps.get(..=within)?.iter().rev().take_while(|timed| has_moved(timed)).last()
    };
    let counters = COUNTERS.into_iter().filter_map(|(name, signal, least)| {
        let limit = least.max(usual_rate(&quiet, signal)?.saturating_mul(5));
        let step =
            onset(&|timed| timed.amount(signal) * 1000 / timed.span.length_ms().max(1) >= limit)?;
        Some((step.span.to_ms - step.series.step_ms, name))
    });
    let symptoms = SYMPTOMS.into_iter().filter_map(|(name, trigger)| {
        let step = onset(&|timed| timed.has(trigger))?;
        let span = if trigger == Trigger::SlowFsyncs { bad_time(step) } else { step.span };
        Some((span.from_ms, name))
    });
    let mut onsets: Vec<(i64, &'static str)> = counters.chain(symptoms).collect();
    onsets.sort_unstable();
    let [(first_ms, first), (next_ms, next), ..] = *onsets.as_slice() else { return None };
    let lead_ms = next_ms - first_ms;
    (lead_ms > episode.resolution_ms * 3 / 2).then_some(Order { first, next, lead_ms })
}
