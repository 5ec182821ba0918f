//! Finds the gaps in the members' logs.
//!
//! An idle etcd logs nothing for days, so silence is a gap only if other logs show an event in it
//! that every running member logs.

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};

use super::{
    Detail, Happening, Who,
    spans::{Spans, moved},
};
use crate::{
    diagnosis::{GapPlace, LogGap, StoryKind, TimeSpan},
    facts::{Facts, clocks::Clocks},
    sort::StableSort,
    state::witness::Witness,
};

/// Members log one event within this time, also with a slow compaction. Our own value.
const MAX_DELAY: SignedDuration = SignedDuration::from_secs(60);

/// Returns the gaps, by member and time. `all` are the happenings, by their beginning.
pub fn log_gaps(facts: &Facts, clocks: &Clocks, all: &[Happening]) -> Vec<LogGap> {
    use StoryKind as K;
    let logged_by_all = Spans::of(all, |it| {
        matches!(it.kind, K::Election | K::LeaderMove | K::Compaction)
            && !matches!(it.detail, Detail::Series(_))
    });
    let absences = Spans::by_member(all, |it| {
        matches!(it.kind, K::Stop | K::Crash | K::OutOfMemory | K::FailedStart | K::PeerLoss)
            || it.kind == K::MemberRemoved
    });
    let births = Spans::by_member(all, |it| it.detail == Detail::NoData);
    let Some(whole) = clocks.span_of_etcd() else { return Vec::new() };
    let mut gaps = Vec::new();
    for witness in Witness::all(facts) {
        let Some(member) = witness.member else { continue };
        let has_near = |events: &BTreeMap<Who, Spans>, at: Timestamp| {
            events.get(&Who::Member(member)).is_some_and(|own| own.are_near(at, MAX_DELAY))
        };
        let lines = times_of_lines(&witness, clocks);
        let lines = lines.as_slice();
        let before = lines.first().map(|first| (GapPlace::Before, whole.since, first.0));
        let within = lines.iter().zip(lines.iter().skip(1));
        let within = within.map(|(one, next)| (GapPlace::Within, one.1, next.0));
        let after = lines.last().map(|last| (GapPlace::After, last.1, whole.until));
        for (place, from, to) in before.into_iter().chain(within).chain(after) {
            let since = if place == GapPlace::Before { from } else { moved(from, MAX_DELAY) };
            let until = if place == GapPlace::After { to } else { moved(to, -MAX_DELAY) };
            let Some((missed, _)) = logged_by_all.within(since, until).first() else { continue };
            let was_away = match place {
                GapPlace::Before => has_near(&births, to),
                _ => [from, *missed, to].into_iter().any(|at| has_near(&absences, at)),
            };
            if !was_away {
                gaps.push(LogGap { member: facts.key(member), place, span: TimeSpan { from, to } });
            }
        }
    }
    gaps.stable_sort_by(|a, b| (&a.member, a.span).cmp(&(&b.member, b.span)));
    gaps
}

pub(super) fn times_of_lines(witness: &Witness<'_>, clocks: &Clocks) -> Spans {
    let times = witness.logs().flat_map(|log| {
        let (clock, slices) = (clocks.of_log(log), log.log.activity.slices().iter());
        slices.map(move |it| (clock.place(it.first.when), clock.place(it.last.when)))
    });
    times.collect()
}
