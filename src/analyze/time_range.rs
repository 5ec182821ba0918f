//! The time that the evidence spans.

use jiff::Timestamp;

use crate::{
    diagnosis::Finding,
    facts::{Facts, MemberLog, clocks::Clocks},
    parse::{log::When, logbook::Mark},
    recording::format::Origin,
    sort::StableSort,
    text::Untrusted,
};

/// Returns the logs that set the time range: etcd's own if there are any, and among these the ones
/// that end with a year.
fn dating_logs(facts: &Facts) -> Vec<&MemberLog> {
    let rank = |log: &MemberLog| {
        let end = log.log.last.as_ref()?.when?;
        Some((log.is_of_etcd(), end.year().is_some()))
    };
    let best = facts.logs.iter().filter_map(rank).max();
    facts.logs.iter().filter(|log| rank(log) == best).collect()
}

/// Returns the lines that can be the earliest or latest of a log. Pasted excerpts come in any order,
/// and a program that embeds etcd may begin the log with a time that has no zone.
fn outer_lines(log: &MemberLog) -> impl Iterator<Item = &Mark> {
    let known = log.log.sightings().flat_map(|seen| [&seen.first, &seen.last]);
    [&log.log.first, &log.log.last].into_iter().flatten().chain(known)
}

/// Returns the first and last time of the logs: as instants if any are known, otherwise as written.
/// Instants include the lines that findings quote from other logs.
pub(super) fn of_logs(
    facts: &Facts,
    findings: &[Finding],
) -> (Option<Untrusted>, Option<Untrusted>) {
    let logs = dating_logs(facts);
    // Dates with and without a year cannot be ordered, so a line between the ends must be like one.
    let is_like_an_end = |log: &MemberLog, mark: &Mark| {
        let form = |mark: &Mark| mark.when.map(|when| when.completeness());
        [&log.log.first, &log.log.last].into_iter().flatten().any(|end| form(end) == form(mark))
    };
    let marks = || {
        logs.iter().flat_map(|log| outer_lines(log).filter(move |mark| is_like_an_end(log, mark)))
    };
    // Correct for clocks that are known to be off.
    let clocks = (!facts.clock_offsets().is_empty()).then(|| Clocks::of(facts));
    let by_clock = |log: &MemberLog| {
        let placement = clocks.as_ref().map(|clocks| clocks.of_log(log)).unwrap_or_default();
        let instant =
            |mark: &Mark| Some(placement.place(mark.when.filter(|when| when.instant().is_some())?));
        let has_zone =
            [&log.log.first, &log.log.last].into_iter().flatten().any(|end| instant(end).is_some());
        outer_lines(log).filter(|_| has_zone).filter_map(instant).collect::<Vec<_>>()
    };
    let mut instants: Vec<Timestamp> = logs.iter().copied().flat_map(by_clock).collect();
    if !instants.is_empty() && clocks.is_none() {
        let quoted = findings.iter().flat_map(|finding| &finding.evidence);
        instants.extend(quoted.filter_map(|line| line.when.as_ref()?.at));
    }
    if let (Some(first), Some(last)) = (instants.iter().min(), instants.iter().max()) {
        return (Some(first.to_string().into()), Some(last.to_string().into()));
    }
    let mut dated: Vec<_> = marks().filter_map(|m| Some((m.when?, m.as_read.clone()?))).collect();
    let key = When::sort_key_among(&mut dated.iter().map(|(when, _)| *when));
    dated.stable_sort_by_key(|(when, _)| key(*when));
    (dated.first().map(|d| d.1.clone()), dated.last().map(|d| d.1.clone()))
}

/// Returns the first and last time of the series about etcd.
pub(super) fn of_series(facts: &Facts) -> Option<(Untrusted, Untrusted)> {
    let all = || facts.series.iter().filter(|series| series.origin != Origin::Sar);
    let from_ms = all().filter_map(|series| Some(series.steps.first()?.interval.from_ms)).min()?;
    let to_ms = all().filter_map(|series| Some(series.steps.last()?.interval.to_ms())).max()?;
    let shown = |ms: i64| Some(Timestamp::from_second(ms / 1000).ok()?.to_string().into());
    shown(from_ms).zip(shown(to_ms))
}
