//! Turns the episodes of time series into happenings.

use super::{
    Detail, Happening, Who,
    spans::{Spans, moved},
};
use crate::{
    diagnosis::{History, PatternRow, StoryKind, TimeSpan},
    facts::{Facts, Series, clocks::Clocks},
    parse::logbook::bursts::MAX_GAP,
    text::Untrusted,
};

/// Returns the episodes of the report's history, without those that the logs tell more exactly.
pub(super) fn happenings(
    facts: &Facts,
    clocks: &Clocks,
    history: &History,
    logged: &[Happening],
) -> Vec<Happening> {
    let mut all = Vec::new();
    for pattern in &history.patterns {
        let (kind, in_logs) = kinds_of(pattern);
        let told = Spans::by_member(logged, |it| in_logs.contains(&it.kind));
        let is_told = |it: &Happening| {
            let mut own = told.iter().filter(|(who, _)| it.who == Who::Unknown || **who == it.who);
            own.any(|(_, times)| times.touch(moved(it.from, -MAX_GAP), moved(it.until, MAX_GAP)))
        };
        // A series shows that the leader changed, but not who won.
        let is_of_cluster = pattern.members.is_empty() || kind == StoryKind::Election;
        let keys: Vec<Option<&Untrusted>> =
            if is_of_cluster { vec![None] } else { pattern.members.iter().map(Some).collect() };
        for key in keys {
            let member = facts.members.iter().position(|member| Some(&member.key) == key);
            let who = Who::of(member, key, facts);
            let own = facts
                .series
                .iter()
                .filter(|it| is_of_cluster || Who::of(it.member, Some(&it.host), facts) == who);
            let own: Vec<&Series> = own.collect();
            let episode = |span: &TimeSpan| {
                let (from_ms, to_ms) = (span.from.as_millisecond(), span.to.as_millisecond());
                let step = own.iter().find_map(|series| series.between(from_ms, to_ms).first());
                let line =
                    step.map(|it| &it.quote).or(pattern.evidence.first().map(|it| &it.quote));
                let placement = own.first().map(|it| clocks.of_series(it)).unwrap_or_default();
                let from = placement.place_ms(from_ms);
                Some(Happening {
                    until: placement.place_ms(to_ms).max(from),
                    detail: Detail::Series(pattern.kind),
                    ..Happening::at(kind, who.clone(), from, line?.citation())
                })
            };
            all.extend(pattern.episodes.iter().filter_map(episode).filter(|it| !is_told(it)));
        }
    }
    all
}

/// Returns the kind of a pattern's episodes, and the kinds by which logs tell the same.
fn kinds_of(pattern: &PatternRow) -> (StoryKind, &'static [StoryKind]) {
    use StoryKind as K;
    match pattern.kind {
        "disk-stall" => (K::DiskStall, &[K::DiskStall]),
        "defragmentation" => (K::Defragmentation, &[K::Defragmentation]),
        "restart" => (K::Restart, &[K::Start, K::Stop, K::Crash, K::OutOfMemory, K::FailedStart]),
        "election" => (K::Election, &[K::Election, K::LeaderMove]),
        "request-stall" => (K::Measured, &[K::RequestStall]),
        "network-loss" | "peer-loss" => (K::Measured, &[K::PeerLoss]),
        _ => (K::Measured, &[]),
    }
}
