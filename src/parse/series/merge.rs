//! Joins the pieces of one series in the order of time, and drops what several of them hold.

use std::{cmp::Reverse, collections::BTreeMap};

use super::{Recorded, Step, coarsen::join_quiet};
use crate::{
    recording::{Interval, Sample, Signal, SignalKind},
    sort::StableSort,
};

/// Returns all pieces as one, with the header of the newest. Its steps are in the order of time and
/// do not overlap. Where pieces overlap, a trigger counts first, then the piece with more signals,
/// then the longer one.
pub fn merge(mut pieces: Vec<Recorded>) -> Option<Recorded> {
    let newest = pieces.iter().max_by_key(|piece| piece.span().map(|(_, to_ms)| to_ms))?;
    let mut all = Recorded::new(newest.header.clone());
    let level = pieces.iter().map(|piece| piece.level).max().unwrap_or_default();
    all.header.sees_all_processes = pieces.iter().all(|piece| piece.header.sees_all_processes);
    pieces.stable_sort_by_cached_key(|piece| {
        let signals = [piece.steps.first(), piece.steps.last()].into_iter().flatten().map(|step| {
            Signal::ALL.iter().filter(|signal| step.interval.get(**signal).is_some()).count()
        });
        Reverse((signals.max(), piece.span().map(|(from_ms, to_ms)| to_ms - from_ms)))
    });
    let mut covered = Covered::default();
    for piece in &mut pieces {
        all.notes.append(&mut piece.notes);
        let takes =
            |step: &mut Step| !step.interval.triggers.is_empty() && covered.take_whole(step);
        all.steps.extend(piece.steps.extract_if(.., takes));
        piece.steps.shrink_to_fit();
    }
    for step in pieces.into_iter().flat_map(|piece| piece.steps) {
        if covered.take_whole(&step) {
            all.steps.push(step);
            continue;
        }
        while let Some((from_ms, to_ms)) = covered.first_free(&step.interval) {
            covered.insert(from_ms, to_ms);
            let mut part = step.clone();
            move_step(&mut part, from_ms, to_ms);
            all.steps.push(part);
        }
    }
    all.steps.stable_sort_by_cached_key(|step| step.interval.from_ms);
    join_quiet(&mut all.steps, level, false);
    all.notes.stable_sort_by(|(a, _), (b, _)| {
        (a.at_ms, Reverse(&a.what), &a.detail).cmp(&(b.at_ms, Reverse(&b.what), &b.detail))
    });
    all.notes.dedup_by(|(a, _), (b, _)| a == b);
    Some(all)
}

/// Gives a step other times. Its amounts change with its length, so that its rates stay the same.
pub(super) fn move_step(step: &mut Step, from_ms: i64, to_ms: i64) {
    let old = &step.interval;
    let share = (to_ms - from_ms) as f64 / old.length_ms() as f64;
    let mut end = Sample::new(to_ms);
    for &signal in Signal::ALL {
        let is_amount = matches!(signal.kind(), SignalKind::Counter | SignalKind::HostCounter);
        let scaled = |value: i64| (value as f64 * share).round() as i64;
        end.set(signal, old.get(signal).map(|value| if is_amount { scaled(value) } else { value }));
    }
    let triggers = old.triggers;
    step.interval = Interval::new(from_ms, end);
    step.interval.triggers = triggers;
    for user in &mut step.users {
        for amount in [&mut user.cpu_ms, &mut user.kib_read, &mut user.kib_written] {
            *amount = (*amount as f64 * share).round() as u64;
        }
    }
}

/// The times that have a step: the end of each range by its beginning. No two ranges touch.
#[derive(Default)]
struct Covered(BTreeMap<i64, i64>);

impl Covered {
    /// Returns the first part of an interval that has no step yet.
    fn first_free(&self, interval: &Interval) -> Option<(i64, i64)> {
        let before = self.0.range(..=interval.from_ms).next_back();
        let from_ms = before.map_or(interval.from_ms, |(_, end)| interval.from_ms.max(*end));
        let after = self.0.range(from_ms..).next();
        let to_ms = after.map_or(interval.to_ms(), |(start, _)| interval.to_ms().min(*start));
        (from_ms < to_ms).then_some((from_ms, to_ms))
    }

    /// Covers the time of a step, if all of it is free.
    fn take_whole(&mut self, step: &Step) -> bool {
        let (from_ms, to_ms) = (step.interval.from_ms, step.interval.to_ms());
        let is_free = self.first_free(&step.interval) == Some((from_ms, to_ms));
        if is_free {
            self.insert(from_ms, to_ms);
        }
        is_free
    }

    fn insert(&mut self, from_ms: i64, to_ms: i64) {
        let to_ms = self.0.remove(&to_ms).unwrap_or(to_ms);
        match self.0.range_mut(..from_ms).next_back() {
            Some((_, end)) if *end == from_ms => *end = to_ms,
            _ => drop(self.0.insert(from_ms, to_ms)),
        }
    }
}
