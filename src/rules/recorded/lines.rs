//! Chooses the rows of a recording that show a pattern, and says what their numbers mean.

use super::{
    sentences::{date, duration, size, text},
    timestamp,
};
use crate::{
    diagnosis::{Evidence, Moment},
    recording::{Signal, Trigger},
    state::recorded::{Pattern, Recorded, cause::Cause, track::TimedStep},
    words::{Values, Words, fill},
};

/// Maximum number of members of which a row is quoted.
const MAX_MEMBERS: usize = 3;

/// Returns a time as a moment of the evidence.
pub(super) fn moment(at_ms: i64) -> Moment {
    Moment { at: Some(timestamp(at_ms)), as_read: date(at_ms).into() }
}

/// Returns the most telling row of each member in the worst episode.
pub(super) fn of_worst_episode(
    recorded: &Recorded<'_>,
    pattern: &Pattern,
    words: &Words,
) -> Vec<Evidence> {
    let Some(episode) = pattern.worst() else { return Vec::new() };
    let tracks = episode.tracks.iter().filter_map(|at| recorded.tracks.get(*at)).take(MAX_MEMBERS);
    let lines = tracks.filter_map(|track| {
        // Of equal rows the first one is taken, which shows the beginning.
        let steps = track.between(episode.span).iter().rev();
        let timed = steps.max_by_key(|timed| weight(timed, pattern.cause))?;
        let line = Evidence::of(timed.step.quote.clone())
            .at(Some(moment(timed.span.to_ms)))
            .member(Some(track.name.clone()));
        Some(Evidence { kind: Some("series"), note: meaning(timed, pattern.cause, words), ..line })
    });
    lines.collect()
}

/// Returns the signals that measure a cause.
fn signals(cause: Cause) -> &'static [Signal] {
    match cause {
        Cause::DiskStall => &[Signal::FsyncMs, Signal::CommitMs, Signal::FsyncsOver128Ms],
        Cause::CpuShortage => &[
            Signal::EtcdCpuWaitMs,
            Signal::EtcdThrottledMs,
            Signal::CpuStealMs,
            Signal::CpuPressureMs,
        ],
        Cause::Pause => &[Signal::EtcdPaused, Signal::WakeDelayMs],
        Cause::LargeLists => &[Signal::ClientKibSent],
        Cause::Defragmentation => &[Signal::DefragMs],
        _ => &[],
    }
}

fn weight(timed: &TimedStep<'_>, cause: Cause) -> (bool, i64, usize) {
    let largest = signals(cause).iter().map(|signal| timed.amount(*signal)).max();
    let is_pause = cause == Cause::Pause && timed.has(Trigger::Paused);
    (is_pause, largest.unwrap_or_default(), timed.step.interval.triggers.iter().count())
}

fn meaning(timed: &TimedStep<'_>, cause: Cause, words: &Words) -> Option<String> {
    let texts = &words.recorded;
    if !timed.step.quotes_all_signals() {
        let first = timed.step.interval.triggers.iter().next();
        return first.map(|trigger| text(texts.signs, trigger.name()).to_owned());
    }
    // The first of equal signals is the more specific one.
    let measured = signals(cause).iter().rev().max_by_key(|signal| timed.amount(**signal));
    let measured = measured.filter(|signal| timed.amount(**signal) > 0);
    let measured = measured.filter(|_| !timed.has(Trigger::Paused)).map(|signal| {
        let amount = match (signal, timed.amount(*signal)) {
            (Signal::ClientKibSent, kib) => size(kib),
            (Signal::FsyncsOver128Ms | Signal::EtcdPaused, count) => count.to_string(),
            (_, ms) => duration(ms, words),
        };
        let values =
            Values::from([("amount", amount), ("length", duration(timed.span.length_ms(), words))]);
        fill(text(texts.amounts, signal.name()), &values)
    });
    measured.or_else(|| {
        let triggers = timed.step.interval.triggers.iter();
        let names: Vec<&str> = triggers.map(|one| text(texts.signs, one.name())).collect();
        Some(names.join(words.marks.item))
    })
}
