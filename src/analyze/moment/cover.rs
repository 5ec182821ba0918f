//! Decides from the whole evidence whether it covers a moment. The evidence up to that moment cannot
//! tell a quiet member from a log that ends.

use std::collections::BTreeSet;

use jiff::Timestamp;

use super::moved;
use crate::{
    diagnosis::{Importance, LogGap, StoryKind, axis::Window},
    facts::{Facts, MemberLog, Series, clocks::Clocks},
    state::{
        limits::{MAX_GOOD_SIGN_AGE, START_GRACE},
        story::{Happening, log_gaps},
        witness::is_of_server,
    },
    text::Untrusted,
};

/// The extent of the evidence at a moment.
pub(super) struct Cover {
    /// Whether any log, series or collection comes near the moment.
    pub(super) is_covered: bool,
    /// Whether a log of etcd or a series does.
    pub(super) is_recorded: bool,
    /// The members that have logs, but none that does.
    pub(super) lacking: Vec<Untrusted>,
    /// The gaps in the logs near the moment.
    pub(super) gaps: Vec<LogGap>,
    /// Whether a member's log goes on after the moment as if nothing had happened. A stall or a
    /// loss of power is silent, and shows only in the first lines after it.
    pub(super) goes_on_calmly: bool,
}

impl Cover {
    /// Examines the time that was `asked` for, and the time `near` it.
    pub(super) fn of(
        facts: &Facts,
        clocks: &Clocks,
        all: &[Happening],
        asked: Window,
        near: Window,
    ) -> Self {
        let mut gaps = log_gaps(facts, clocks, all);
        gaps.retain(|gap| near.overlaps(gap.span.from, gap.span.to));
        let key = |log: &MemberLog| log.member.map(|at| facts.key(at));
        let is_in_gap = |log: &MemberLog| {
            let mut own = gaps.iter().filter(|gap| key(log).as_ref() == Some(&gap.member));
            own.any(|gap| gap.span.from < near.since && near.until < gap.span.to)
        };
        let reaches = |log: &&MemberLog| {
            span(facts, clocks, log).is_some_and(|it| near.overlaps(it.since, it.until))
                && !is_in_gap(log)
        };
        let (covering, others): (Vec<&MemberLog>, Vec<&MemberLog>) =
            facts.logs.iter().filter(|log| log.is_of_etcd() && !log.is_prose).partition(reaches);
        let keys = |logs: &[&MemberLog]| -> BTreeSet<Untrusted> {
            logs.iter().filter_map(|log| key(log)).collect()
        };
        let has_samples = |series: &Series| {
            let clock = clocks.of_series(series);
            series.steps.iter().any(|step| near.contains(clock.place_ms(step.interval.to_ms())))
        };
        let is_recorded = !covering.is_empty() || facts.series.iter().any(has_samples);
        let has_other_evidence = clocks.collected().is_some_and(|at| near.contains(at))
            || all.iter().any(|it| near.contains(it.from) || near.contains(it.until));
        let servers = covering.iter().filter(|log| is_of_server(log));
        let next_line = servers.filter_map(|log| next_line(clocks, log, asked)).min();
        Self {
            is_covered: is_recorded || has_other_evidence,
            is_recorded,
            lacking: keys(&others).difference(&keys(&covering)).cloned().collect(),
            goes_on_calmly: next_line.is_some_and(|next| is_calm(all, asked, next)),
            gaps,
        }
    }
}

/// Returns the time from a log's first line to its last, or to the collection that read it.
fn span(facts: &Facts, clocks: &Clocks, log: &MemberLog) -> Option<Window> {
    let (first, last, clock) =
        (log.log.first.as_ref()?, log.log.last.as_ref()?, clocks.of_log(log));
    // A rotated file ends with its last line, however late it was read.
    let is_newest = log.until == last.when && clocks.collected().is_some();
    let read_at = facts.log_read_at.get(first.quote.citation().path());
    let collected = facts.collected.as_ref().filter(|_| facts.log_read_at.is_empty());
    let read_at = read_at.or(collected.map(|(when, _)| when)).filter(|_| is_newest);
    let ends = [first.when, last.when, read_at.copied()];
    Window::enclosing(ends.into_iter().flatten().map(|when| clock.place(when)))
}

/// Returns the time of the first known line in or after `asked`, if the log begins before its end.
fn next_line(clocks: &Clocks, log: &MemberLog, asked: Window) -> Option<Timestamp> {
    let (clock, slices) = (clocks.of_log(log), log.log.activity.slices());
    let times =
        || slices.iter().flat_map(|it| [it.first.when, it.last.when]).map(|it| clock.place(it));
    times().filter(|at| *at >= asked.since).min().filter(|_| times().any(|at| at <= asked.until))
}

/// Whether the next line comes soon, with no trouble and no start up to it.
fn is_calm(all: &[Happening], asked: Window, next: Timestamp) -> bool {
    let silence = Window { since: asked.since, until: moved(next, START_GRACE) };
    let mut within = all.iter().filter(|it| silence.overlaps(it.from, it.until));
    next.duration_since(asked.until) <= MAX_GOOD_SIGN_AGE
        && within.all(|it| it.importance < Importance::Trouble && it.kind != StoryKind::Start)
}
