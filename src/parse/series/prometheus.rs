//! Turns the series in answers of Prometheus into steps, as `collect --prometheus` would have.

use std::collections::BTreeMap;

use super::{History, HistoryKind, Piece, Points, Recorded, Step, Store, piece::PIECE_ITEMS};
use crate::{
    bundle::Quote,
    recording::{Differences, Interval, Signal, Trigger, metrics::Columns},
    sort::StableSort,
};

/// The series that gave each signal of each member, with the last time of each, sorted by it.
type Places = BTreeMap<String, BTreeMap<Signal, Vec<(i64, Quote)>>>;

/// Returns the steps of all members in the series, and whether any were dropped to bound the
/// memory.
pub fn recorded_of_points(all: Vec<Points>) -> (Vec<Recorded>, bool) {
    let (mut columns, mut places) = (Columns::default(), Places::new());
    for Points { labels, points, quote, .. } in all {
        let last_ms = points.iter().map(|(at_ms, _)| *at_ms).max().unwrap_or_default();
        let Some((owner, signals)) = columns.add(&labels, points.into_iter()) else { continue };
        let own = places.entry(owner).or_default();
        for signal in signals {
            own.entry(signal).or_default().push((last_ms, quote.clone()));
        }
    }
    for series in places.values_mut().flat_map(BTreeMap::values_mut) {
        series.stable_sort_by_key(|(last_ms, _)| *last_ms);
    }
    let (store, history) = (Store::default(), History::new(HistoryKind::Answers));
    let is_truncated = columns.is_truncated();
    for (header, samples) in columns.into_recordings() {
        let Some(own) = places.get(&header.host) else { continue };
        let mut differences = Differences::new(header.max_distance_ms);
        for samples in samples.chunks(PIECE_ITEMS) {
            let intervals = samples.iter().filter_map(|sample| differences.next(sample));
            let steps = intervals.filter_map(|interval| {
                let quote = quote_of(&interval, own)?.clone();
                Some(Step { interval, quote, users: Vec::new() })
            });
            let piece = Recorded { steps: steps.collect(), ..Recorded::new(header.clone()) };
            store.add(&history, Piece::Recorded(piece));
        }
    }
    store.finish();
    let is_incomplete = is_truncated || history.is_incomplete();
    let recorded = history.into_pieces().into_iter().filter_map(|piece| match piece {
        Piece::Recorded(recorded) => Some(recorded),
        _ => None,
    });
    (recorded.collect(), is_incomplete)
}

/// Returns the series that shows the first trigger of an interval, or else one that it has.
fn quote_of<'p>(
    interval: &Interval,
    places: &'p BTreeMap<Signal, Vec<(i64, Quote)>>,
) -> Option<&'p Quote> {
    let of_trigger = interval.triggers.iter().flat_map(signals_of).filter(|signal| {
        matches!(signal, Signal::Up | Signal::HasLeader) || interval.amount(**signal) > 0
    });
    let others = std::iter::once(&Signal::Fsyncs).chain(Signal::ALL);
    let measured = others.filter(|signal| interval.get(**signal).is_some());
    let series = of_trigger.chain(measured).find_map(|signal| places.get(signal));
    let series = series.or_else(|| places.values().next())?;
    let covering = series.partition_point(|(last_ms, _)| *last_ms < interval.to_ms());
    series.get(covering).or(series.last()).map(|(_, quote)| quote)
}

/// Returns the signals that can meet a trigger, the strongest first.
fn signals_of(trigger: Trigger) -> &'static [Signal] {
    match trigger {
        Trigger::SlowFsyncs => {
            &[Signal::FsyncsOver1024Ms, Signal::FsyncsOver128Ms, Signal::FsyncMs]
        }
        Trigger::SlowCommits => {
            &[Signal::CommitsOver1024Ms, Signal::CommitsOver128Ms, Signal::CommitMs]
        }
        Trigger::NoLeader => &[Signal::HasLeader],
        Trigger::LeaderChange => &[Signal::LeaderChanges],
        Trigger::FailedProposals => &[Signal::ProposalsFailed],
        Trigger::LateHeartbeats => &[Signal::LateHeartbeats],
        Trigger::SlowRequests => &[Signal::SlowReadIndexes, Signal::SlowApplies],
        Trigger::PeerLost => &[Signal::PeerDisconnects],
        Trigger::NoAnswer => &[Signal::Up],
        Trigger::SlowAnswer => &[Signal::AnswerMs],
        Trigger::Restart => &[Signal::StartedAt],
        Trigger::MemoryGrowth => &[Signal::MemoryMib],
        // Only the recorder measures the others.
        _ => &[],
    }
}
