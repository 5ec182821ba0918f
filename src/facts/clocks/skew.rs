//! Applies the clock differences that etcd measured.

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};

use super::{
    Notes,
    dated::DatedLog,
    placement::{Skew, Span, span_of},
};
use crate::{
    diagnosis::axis::ClockNoteKind,
    facts::{Facts, MemberIndex, raft::terms::PROBE_REPORT_INTERVAL},
};

/// How far outside the other logs' period a line may plausibly be, since members start and are
/// collected one after another.
const SLACK: SignedDuration = SignedDuration::from_secs(60);

/// etcd does not report a smaller difference of clocks (`rafthttp/probing_status.go`).
const MIN_DIFFERENCE: SignedDuration = SignedDuration::from_secs(1);

/// Corrects the logs of the member whose clock is wrong, and returns it. If it is not known which
/// clock is wrong, the difference is only noted.
pub(super) fn correct(
    logs: &mut [DatedLog<'_>],
    facts: &Facts,
    notes: &mut Notes,
) -> Option<(MemberIndex, Skew)> {
    let Some((member, ahead_us)) = facts.clock_offsets().pop_first() else {
        let measured = facts.clocks_behind();
        let most = measured.iter().map(|clock| clock.max_us).max()?;
        for member in measured.iter().flat_map(|clock| [clock.observer, clock.peer]) {
            notes.add(ClockNoteKind::Differ(most), &facts.key(member));
        }
        return None;
    };
    let ahead = SignedDuration::from_micros(ahead_us);
    let (own, others): (Vec<&DatedLog<'_>>, Vec<_>) = logs
        .iter()
        .filter(|log| log.is_of_etcd && log.member.is_some())
        .partition(|log| log.member == Some(member));
    let right_during =
        before_leap(&others, ahead).or_else(|| before_warnings(&own, &others, ahead));
    let skew = Skew { ahead_us, right_during };
    for log in logs.iter_mut().filter(|log| log.member == Some(member)) {
        log.placement.skew = Some(skew);
    }
    notes.add(ClockNoteKind::Corrected(ahead_us), &facts.key(member));
    Some((member, skew))
}

/// Returns the period of the other logs, if the correction would move all of it far outside. Lines
/// within it were then written before the clock leapt.
fn before_leap(others: &[&DatedLog<'_>], ahead: SignedDuration) -> Option<Span> {
    span_of(others.iter().flat_map(|log| log.times()))
        .filter(|(first, last)| ahead.abs() > last.duration_since(*first) + SLACK)
}

/// Returns the time before etcd's first warning, if an election in it shows that the clocks agreed.
fn before_warnings(
    own: &[&DatedLog<'_>],
    others: &[&DatedLog<'_>],
    ahead: SignedDuration,
) -> Option<Span> {
    let first_warning = |logs: &[&DatedLog<'_>]| {
        let all = logs
            .iter()
            .flat_map(|log| log.clock_warnings.iter().map(move |when| log.placement.place(*when)));
        all.min()
    };
    let warned = first_warning(own).or_else(|| first_warning(others)?.checked_add(ahead).ok())?;
    let until = warned.checked_sub(PROBE_REPORT_INTERVAL).ok()?;
    let elsewhere: BTreeMap<_, _> = others.iter().flat_map(|log| log.placed_elections()).collect();
    let agreed = own.iter().flat_map(|log| log.placed_elections()).any(|(key, at)| {
        let is_close = |other: &Timestamp| at.duration_since(*other).abs() < MIN_DIFFERENCE;
        at <= until && elsewhere.get(&key).is_some_and(is_close)
    });
    agreed.then_some((Timestamp::MIN, until))
}
