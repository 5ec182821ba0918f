//! Finds the times that a series does not cover, and the reason for each.

use super::track::Span;
use crate::{
    facts::Series,
    recording::format::{Note, Origin},
};

/// A time without samples.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Gap {
    /// The time.
    pub span: Span,
    /// The reason, by its name in JSON.
    pub why: &'static str,
}

/// Returns the gaps of a series, oldest first.
pub fn gaps(series: &Series) -> Vec<Gap> {
    let pairs = series.steps.iter().zip(series.steps.iter().skip(1));
    let spans = pairs
        .map(|(one, next)| Span { from_ms: Span::of(one).to_ms, to_ms: Span::of(next).from_ms });
    let spans = spans.filter(|span| span.length_ms() > series.step_ms / 2);
    spans.map(|span| Gap { span, why: reason(series, span) }).collect()
}

fn reason(series: &Series, gap: Span) -> &'static str {
    // The recorder writes a note within seconds of the first or last sample beside the gap.
    let around = gap.widened(12_000, 12_000);
    let first = series.notes.partition_point(|(note, _)| note.at_ms < around.from_ms);
    let notes = series.notes.iter().skip(first).take_while(|(note, _)| note.at_ms <= around.to_ms);
    let has = |what: &str| notes.clone().any(|(note, _)| note.what == what);
    let noted = [Note::DISK_FULL, Note::REBOOTED, Note::STOPPED, Note::DELETED];
    match noted.into_iter().find(|what| has(what)) {
        Some(what) => what,
        None if series.origin == Origin::Watch && has(Note::STARTED) => "killed",
        None => "no-samples",
    }
}
