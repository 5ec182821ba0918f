//! Joins a stop and the start that follows it, where rows are scarce.

use std::{borrow::Cow, collections::BTreeMap};

use crate::{
    diagnosis::StoryKind,
    state::{
        limits::QUIET_TIME,
        story::{Detail, Happening, Who},
    },
};

/// Returns the happenings with each prompt restart as one.
pub(super) fn paired(all: &[Happening]) -> Vec<Cow<'_, Happening>> {
    use StoryKind as K;
    let mut out: Vec<Cow<'_, Happening>> = Vec::with_capacity(all.len());
    let mut last_ends: BTreeMap<&Who, usize> = BTreeMap::new();
    for it in all {
        if matches!(it.kind, K::Stop | K::Crash | K::OutOfMemory | K::FailedStart) {
            last_ends.insert(&it.who, out.len());
        } else if it.kind == K::Start
            && let Some(end) = last_ends.remove(&it.who).and_then(|at| out.get_mut(at))
            && is_restart(end, it)
        {
            let end = end.to_mut();
            (end.kind, end.until) = (K::Restart, it.until.max(end.until));
            end.lines.truncate(2);
            end.lines.extend(it.lines.last().cloned());
            continue;
        }
        out.push(Cow::Borrowed(it));
    }
    out
}

/// Whether one process was stopped and soon started again, with its data and as before.
fn is_restart(end: &Happening, start: &Happening) -> bool {
    let path = |it: &Happening| it.lines.first().map(|line| line.path().to_owned());
    end.kind == StoryKind::Stop
        && end.detail == Detail::None
        && start.detail == Detail::None
        && end.count == start.count
        && start.from.duration_since(end.until) <= QUIET_TIME
        && (end.who != Who::Unknown || path(end) == path(start))
}
