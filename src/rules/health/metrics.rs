//! Problems shown by metrics that exceed the thresholds of the etcd mixin.

use super::unexplained::{Trouble, trouble_at};
use crate::{
    facts::{Facts, SampledMetrics, Window},
    parse::metrics::{Metric, Sample, histogram::Histogram},
    rules::queries::{
        leader_changes::{MIN_CHANGES, are_in_any_log, are_logged},
        round_trips::is_of_the_past,
    },
    rules::thresholds::{
        LEADER_CHANGES_WINDOW_SECS, MANY_FAILED_SENDS_BETWEEN_SAMPLES,
        MANY_LATE_HEARTBEATS_BETWEEN_SAMPLES, MANY_LATE_HEARTBEATS_SINCE_START,
        MIN_COMMITS_FOR_P99, MIN_SLOW_COMMIT_SHARE, SLOW_COMMIT_P99_SECS, SLOW_ROUND_TRIP_P99_SECS,
    },
    words::{Values, Words, fill},
};

/// The maximum number of peers examined. A cluster has at most seven members.
const MAX_PEERS: usize = 16;

/// Reports slow commits or round trips, from recent samples if available and otherwise since the
/// start.
pub(super) fn slow_commit_or_round_trip(facts: &Facts, words: &Words) -> Option<Trouble> {
    facts.measured.iter().find_map(|measured| {
        let values = measured
            .member
            .map(|at| ("member", facts.key(at).escaped().to_string()))
            .into_iter()
            .collect();
        slow_commit(measured, &values, words)
            .or_else(|| slow_round_trip(facts, measured, &values, words))
    })
}

fn slow_commit(measured: &SampledMetrics, values: &Values, words: &Words) -> Option<Trouble> {
    let recent = measured.histogram(Metric::BackendCommit, Window::BetweenSamples);
    let since_start = || {
        measured.histogram(Metric::BackendCommit, Window::SinceStart).filter(|h| h.count() >= 100)
    };
    let is_more_than_spikes = |h: &Histogram| {
        h.count() >= MIN_COMMITS_FOR_P99
            || h.share_over(0.256).is_none_or(|share| share >= MIN_SLOW_COMMIT_SHARE)
    };
    let p99 = recent.or_else(since_start).filter(is_more_than_spikes)?.quantile_bounds(0.99)?;
    let mut values = values.clone();
    values.insert("p99", format!("{:.0} ms", p99.gt * 1e3));
    (p99.gt >= SLOW_COMMIT_P99_SECS).then(|| Trouble {
        member: measured.member,
        ..Trouble::new(fill(words.trouble.slow_commit, &values), None)
    })
}

fn slow_round_trip(
    facts: &Facts,
    measured: &SampledMetrics,
    values: &Values,
    words: &Words,
) -> Option<Trouble> {
    let sample = measured.last()?;
    sample.label_values(Metric::PeerRoundTrip, "To").into_iter().take(MAX_PEERS).find_map(|peer| {
        // One probe every 30 s gives few samples, so use the median rather than the p99.
        let trip =
            sample.histogram(Metric::PeerRoundTrip, &[("To", peer.raw())])?.quantile_bounds(0.5)?;
        let mut values = values.clone();
        values.insert("p50", format!("{:.0} ms", trip.gt * 1e3));
        values.insert("peer", peer.escaped().to_string());
        let is_slow =
            trip.gt >= SLOW_ROUND_TRIP_P99_SECS && !is_of_the_past(facts, measured.member, peer);
        is_slow.then(|| Trouble {
            member: facts.member_of_id(peer.raw()),
            ..Trouble::new(fill(words.trouble.slow_round_trip, &values), None)
        })
    })
}

/// Reports a leader whose metrics show many late heartbeats.
pub(super) fn late_heartbeats(facts: &Facts, words: &Words) -> Option<Trouble> {
    facts.measured.iter().find_map(|measured| {
        let all = &|_: &Sample| true;
        let total = measured.since_start(Metric::HeartbeatSendFailures, all)?;
        // Defragmentation occupies the disk and a CPU, and blocks other requests.
        let has_defragmentation =
            measured.difference(Metric::Defragmentation).is_some_and(|done| done.count() > 0)
                || measured.gauge(Metric::DefragInflight).is_some_and(|runs| runs > 0.0);
        if has_defragmentation {
            return None;
        }
        let is_late = match measured.rise(Metric::HeartbeatSendFailures, all) {
            Some(rise) => rise >= MANY_LATE_HEARTBEATS_BETWEEN_SAMPLES,
            None => total >= MANY_LATE_HEARTBEATS_SINCE_START,
        };
        let quote = measured.last()?.labelled(Metric::HeartbeatSendFailures).last()?.quote();
        is_late.then(|| {
            trouble_at(
                facts,
                words.trouble.late,
                quote,
                measured.member,
                [("count", format!("{total:.0}"))],
            )
        })
    })
}

/// Reports a young process with enough leader changes, after the first election, to trigger the
/// mixin's alert. If a log shows them, `leader.flapping` decides instead.
pub(super) fn frequent_elections(facts: &Facts, words: &Words) -> Option<Trouble> {
    facts.measured.iter().filter(|measured| !are_logged(facts, measured.member)).find_map(
        |measured| {
            let last = measured.last()?;
            let (changes, quote) = last.gauge(Metric::LeaderChanges)?;
            let age = last.gauge(Metric::LastGarbageCollection)?.0
                - last.gauge(Metric::ProcessStartTime)?.0;
            let is_many = changes > MIN_CHANGES as f64
                && (0.0..=LEADER_CHANGES_WINDOW_SECS).contains(&age)
                && !are_in_any_log(facts, changes as u64);
            let minutes = format!("{:.0}", (age / 60.0).ceil().max(1.0));
            let values = [("count", format!("{changes:.0}")), ("minutes", minutes)];
            is_many
                .then(|| trouble_at(facts, words.trouble.elected, quote, measured.member, values))
        },
    )
}

/// Reports a peer that metrics show as unreachable: no stream is open, or sends keep failing.
/// Ignores removed members, whose series remain until the process exits, and peers that are healthy
/// now.
pub(super) fn unreachable_peer(facts: &Facts, words: &Words) -> Option<Trouble> {
    for measured in &facts.measured {
        let Some(sample) = measured.last() else { continue };
        let (active, unsent) =
            (sample.labelled(Metric::ActivePeers), sample.labelled(Metric::PeerSentFailures));
        let is_last = |rows: &[Sample], at: usize, row: &Sample| {
            !rows.iter().skip(at + 1).any(|later| later.labels().eq(row.labels()))
        };
        let idle = active
            .iter()
            .enumerate()
            .filter(|(at, row)| row.value() == 0.0 && is_last(active, *at, row));
        let failing = unsent.iter().filter(|row| {
            let to_same = |other: &Sample| {
                other.label("To").is_some() && other.label("To") == row.label("To")
            };
            measured
                .rise(Metric::PeerSentFailures, &to_same)
                .is_some_and(|rise| rise >= MANY_FAILED_SENDS_BETWEEN_SAMPLES)
        });
        let idle = idle.filter_map(|(_, row)| Some((row.label("Remote")?, row)));
        let failing = failing.filter_map(|row| Some((row.label("To")?, row)));
        for (peer, row) in idle.chain(failing).take(MAX_PEERS) {
            let at = u64::from_str_radix(peer.raw(), 16)
                .ok()
                .and_then(|id| facts.members.iter().position(|m| m.id == Some(id)));
            // A learner that never started has no vote.
            let is_unstarted_learner = at.and_then(|at| facts.member(at)).is_some_and(|m| {
                m.learner.as_ref().is_some_and(|l| l.value)
                    && m.started.as_ref().is_some_and(|s| !s.value)
            });
            let is_removed = facts.membership.is_some()
                && at.and_then(|at| facts.member(at)).is_none_or(|m| !m.expected);
            if is_removed
                || is_unstarted_learner
                || at.is_some_and(|at| facts.healthy_answer(at).is_some())
            {
                continue;
            }
            let name = at.map_or_else(
                || peer.escaped().to_string(),
                |at| facts.key(at).escaped().to_string(),
            );
            return Some(trouble_at(
                facts,
                words.trouble.unlinked,
                row.quote(),
                measured.member,
                [("peer", name)],
            ));
        }
    }
    None
}
