//! Chooses the times at which the evidence is cut. The rules judge the end of the evidence, so a
//! fault that is soon over shows only if the cut comes before its recovery.

use std::cmp::Reverse;

use jiff::{SignedDuration, Timestamp};

use super::moved;
use crate::{
    diagnosis::{Importance, StoryKind, axis::Window},
    parse::logbook::bursts::MAX_GAP,
    sort::StableSort,
    state::story::Happening,
};

/// Maximum number of recoveries that are tried. Each costs a reading of the inputs.
const MAX_RECOVERIES: usize = 2;

/// The lines of one recovery are spread over a few of rafthttp's retries, of 100 ms each.
const BEFORE_RECOVERY: SignedDuration = SignedDuration::from_millis(300);

/// Returns the time from which all lines count, at the `earliest`. If the asked time has trouble of
/// its own, a separate one before it is left out.
pub(super) fn beginning(all: &[Happening], asked: Window, earliest: Timestamp) -> Timestamp {
    let mut troubles: Vec<&Happening> = all.iter().filter(|it| is_trouble(it)).collect();
    let own = troubles.iter().filter(|it| asked.overlaps(it.from, it.until));
    let Some(began) = own.map(|it| it.from).min() else { return earliest };
    troubles.stable_sort_by_key(|it| Reverse(it.until));
    let mut since = moved(began, -MAX_GAP);
    for trouble in troubles {
        if trouble.until < since {
            // The lines of one second may share a slice.
            let after = moved(trouble.until, SignedDuration::from_secs(1));
            return after.min(asked.since).max(earliest);
        }
        since = since.min(moved(trouble.from, -MAX_GAP));
    }
    earliest
}

/// Returns the cuts to try besides the end of `near`, the latest first. `all` are the happenings in
/// `near`, by their beginning.
pub(super) fn candidates(all: &[Happening], asked: Window, near: Window) -> Vec<Timestamp> {
    let troubles: Vec<&Happening> = all.iter().filter(|it| is_trouble(it)).collect();
    let Some(first) = troubles.first() else { return Vec::new() };
    let worst = troubles.iter().max_by_key(|it| (it.importance, it.longest, it.count));
    let mut cuts = before_recoveries(all, first.from.max(near.since), asked);
    cuts.extend(worst.filter(|it| !has_logged_end(it)).map(|it| it.until));
    cuts.push(asked.until);
    cuts.retain(|at| first.from.max(near.since) <= *at && *at < near.until);
    cuts.stable_sort_by_key(|at| Reverse(*at));
    cuts.dedup();
    cuts
}

/// Whether a happening can be the sign of a fault.
pub(super) fn is_trouble(it: &Happening) -> bool {
    it.importance >= Importance::Trouble
        || matches!(it.kind, StoryKind::Stop | StoryKind::PeerLoss | StoryKind::RequestStall)
}

/// Whether a recovery marks the end of a trouble. Other troubles just cease.
fn has_logged_end(it: &Happening) -> bool {
    matches!(it.kind, StoryKind::PeerLoss | StoryKind::NoLeader | StoryKind::Stop)
}

/// Returns the moments before the recoveries that end the longest stretches without one. Stretches
/// that touch the asked time come first.
fn before_recoveries(all: &[Happening], began: Timestamp, asked: Window) -> Vec<Timestamp> {
    use StoryKind as K;
    let recoveries = all.iter().filter(|it| {
        it.from > began && matches!(it.kind, K::Start | K::PeerBack | K::Election | K::AlarmCleared)
    });
    let ends = recoveries.map(|it| it.from);
    let mut stretches: Vec<_> = std::iter::once(began).chain(ends.clone()).zip(ends).collect();
    stretches.retain(|(from, until)| until.duration_since(*from) > BEFORE_RECOVERY);
    stretches.stable_sort_by_key(|(from, until)| {
        Reverse((asked.overlaps(*from, *until), until.duration_since(*from)))
    });
    stretches
        .iter()
        .take(MAX_RECOVERIES)
        .map(|(_, until)| moved(*until, -BEFORE_RECOVERY))
        .collect()
}
