//! Adds the logs to a member's chart: its roles where no series has them, and its complaints.

use super::thinning::{Buckets, Line};
use crate::{
    diagnosis::{Condition, LineCounts, LogState, MemberChart, MsRange},
    state::story::{Batch, Track},
};

/// Maximum number of bars in a view, which gives each about three pixels on a phone.
const MAX_BARS: i64 = 100;

/// Returns the round time that one bar stands for. No bar is finer than most lines were counted.
pub(super) fn bar_ms<'b>(batches: impl Iterator<Item = &'b Batch>, range: MsRange) -> i64 {
    let in_view = batches.filter(|batch| batch.range.within(range).is_some());
    let coarsest = in_view.map(|batch| batch.range.length()).max().unwrap_or_default();
    MsRange::round_length((range.length() / MAX_BARS).max(coarsest.min(range.length()) / 2))
}

/// Counts the lines in each bar, and keeps the longest duration of each bucket.
pub(super) fn counts(batches: &[Batch], buckets: Buckets, bar_ms: i64) -> LineCounts {
    let (mut counts, mut slowest) = (LineCounts::default(), Vec::new());
    for batch in batches {
        let Some(part) = batch.range.within(buckets.range) else { continue };
        counts.is_estimate |= part != batch.range;
        let moments = |range: MsRange| (range.to - range.from + 1) as f64;
        for bar in part.from.div_euclid(bar_ms)..=part.to.div_euclid(bar_ms) {
            let bar = MsRange { from: bar * bar_ms, to: (bar + 1) * bar_ms - 1 };
            let share = part.within(bar).map_or(0.0, moments) / moments(batch.range);
            *counts.bars.entry(bar.from).or_default() += share * batch.count as f64;
        }
        slowest.extend(batch.longest.filter(|(at, _)| (part.from..=part.to).contains(at)));
    }
    slowest.sort_unstable();
    let mut line = Line::new(buckets);
    for (at, took) in slowest {
        line.interrupt();
        line.add(MsRange { from: at, to: at }, took.as_secs_f64());
    }
    LineCounts { longest: line.into_points(), ..counts }
}

/// Adds a track to a chart that already has the member's series.
pub(super) fn add_track(chart: &mut MemberChart, track: &Track, buckets: Buckets, bar_ms: i64) {
    let mut unrecorded = chart.conditions.remove(&Condition::NotRecorded).unwrap_or_default();
    let mut known: Vec<MsRange> = chart.conditions.values().flatten().copied().collect();
    let measured = known.clone();
    for (role, ranges) in &track.roles {
        let ranges = buckets.thin(MsRange::without(ranges, &measured));
        known.extend(&ranges);
        chart.conditions.entry(*role).or_default().extend(ranges);
    }
    for (state, ranges) in &track.states {
        chart.log.states.insert(*state, buckets.thin(ranges.clone()));
    }
    known.extend(chart.log.states.get(&LogState::Stopped).into_iter().flatten());
    let logged = track.logged.and_then(|it| it.within(buckets.range));
    let logged = MsRange::without(logged.as_slice(), &track.gaps);
    chart.log.states.insert(LogState::RoleUnknown, buckets.thin(MsRange::without(&logged, &known)));
    known.extend(logged);
    unrecorded.extend(&track.gaps);
    chart
        .conditions
        .insert(Condition::NotRecorded, buckets.thin(MsRange::without(&unrecorded, &known)));
    for (complaint, batches) in &track.complaints {
        chart.log.complaints.insert(*complaint, counts(batches, buckets, bar_ms));
    }
    chart.log.states.retain(|_, ranges| !ranges.is_empty());
    chart.log.complaints.retain(|_, counts| counts.total() > 0);
}
