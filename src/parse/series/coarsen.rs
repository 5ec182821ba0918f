//! Joins quiet steps, so that a long series needs little memory.
//!
//! Each level divides the time into slots of twice the length of the level before, and the quiet
//! steps that begin in one slot become one. Copies of a series are thus joined at the same times.

use std::cmp::Reverse;

use super::{Step, User};

/// The highest level. Its slots are 68 minutes long.
pub(super) const MAX_LEVEL: u8 = 10;

/// Half the length of a slot at level 1.
const BASE_SLOT_MS: i64 = 4000;

/// Steps within this time of a trigger stay whole, and so do this many on each side.
const MARGIN_MS: i64 = 60_000;
const MARGIN_STEPS: usize = 3;

/// Maximum number of users of one step. The recorder writes fewer for one row.
const MAX_USERS: usize = 24;

/// The traffic to a disk that ranks like a millisecond of CPU time: a second is 100 MiB.
const KIB_PER_CPU_MS: u64 = 100;

/// Joins the quiet steps of each slot, and returns how many a higher level may join. With
/// `keeps_ends`, the first and last steps stay whole, since another file may have a trigger there.
pub(super) fn join_quiet(steps: &mut Vec<Step>, level: u8, keeps_ends: bool) -> usize {
    let slot = |step: &Step| step.interval.from_ms.div_euclid(BASE_SLOT_MS << level);
    let whole = stay_whole(steps, keeps_ends);
    let whole_count = whole.iter().filter(|is_whole| **is_whole).count();
    let mut pairs = whole.windows(2);
    steps.dedup_by(|next, kept| {
        let is_joined = pairs.next() == Some(&[false, false][..])
            && kept.interval.to_ms() == next.interval.from_ms
            && slot(kept) == slot(next);
        if is_joined {
            kept.interval.extend(&next.interval);
            std::mem::swap(&mut kept.quote, &mut next.quote);
            next.users.drain(..).for_each(|user| add_user(&mut kept.users, user));
        }
        is_joined
    });
    steps.len() - whole_count
}

/// Returns how many steps of a piece may be joined.
pub(super) fn count_joinable(steps: &[Step]) -> usize {
    stay_whole(steps, true).into_iter().filter(|is_whole| !is_whole).count()
}

/// Returns for each step whether it has a trigger or is close to one.
fn stay_whole(steps: &[Step], keeps_ends: bool) -> Vec<bool> {
    let mut whole = vec![false; steps.len()];
    let forwards = |step: &Step| (step.interval.from_ms, step.interval.to_ms());
    mark_after_triggers(steps.iter().zip(&mut whole), forwards, keeps_ends);
    let backwards = |step: &Step| (step.interval.to_ms(), step.interval.from_ms);
    mark_after_triggers(steps.iter().zip(&mut whole).rev(), backwards, keeps_ends);
    whole
}

/// Marks triggers and the steps that follow them in one direction. `ends` gives the near and the
/// far end of a step in that direction.
fn mark_after_triggers<'a>(
    steps: impl Iterator<Item = (&'a Step, &'a mut bool)>,
    ends: impl Fn(&Step) -> (i64, i64),
    keeps_first: bool,
) {
    // The position of the first step after the last trigger, and the time of that trigger.
    let mut margin = None;
    for (position, (step, is_whole)) in steps.enumerate() {
        let (near_ms, far_ms) = ends(step);
        if !step.interval.triggers.is_empty() {
            margin = Some((position + 1, far_ms));
            *is_whole = true;
        } else if position == 0 && keeps_first {
            margin = Some((0, near_ms));
        }
        *is_whole |= margin.is_some_and(|(first, at_ms)| {
            position < first + MARGIN_STEPS || (near_ms - at_ms).abs() < MARGIN_MS
        });
    }
}

/// Adds what a program used. Of too many programs, the one that used least is dropped.
pub(super) fn add_user(users: &mut Vec<User>, user: User) {
    let is_same = |known: &&mut User| known.program == user.program && known.unit == user.unit;
    if let Some(known) = users.iter_mut().find(is_same) {
        known.cpu_ms = known.cpu_ms.saturating_add(user.cpu_ms);
        known.kib_read = known.kib_read.saturating_add(user.kib_read);
        known.kib_written = known.kib_written.saturating_add(user.kib_written);
        return;
    }
    users.reserve_exact(1);
    users.push(user);
    if users.len() > MAX_USERS {
        users.sort_by_key(|user| {
            let kib = user.kib_read.saturating_add(user.kib_written);
            Reverse(user.cpu_ms.saturating_mul(KIB_PER_CPU_MS).saturating_add(kib))
        });
        users.pop();
    }
}
