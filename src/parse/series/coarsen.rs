//! Joins quiet steps, so that a long series needs little memory.
//!
//! Each level divides the time into slots of twice the length of the level before, and the quiet
//! steps that begin in one slot become one. Copies of a series are thus joined at the same times.

use super::{Step, User};
use crate::recording::Interval;

/// The highest level. Its slots are 68 minutes long.
pub(super) const MAX_LEVEL: u8 = 10;

/// Half the length of a slot at level 1.
const BASE_SLOT_MS: i64 = 4000;

/// Steps within this time of a trigger stay whole, and so do this many on each side.
const MARGIN_MS: i64 = 60_000;
const MARGIN_STEPS: usize = 3;

/// Maximum number of users of one step. One piece has fewer programs, so within it none is lost.
const MAX_USERS: usize = 512;

/// The traffic to a disk that ranks like a millisecond of CPU time: a second is 100 MiB.
const KIB_PER_CPU_MS: u64 = 100;

/// Joins the quiet steps of each slot, and returns how many a higher level may join. With
/// `keeps_ends`, the first and last steps stay whole, since another file may have a trigger there.
pub(super) fn join_quiet(steps: &mut Vec<Step>, level: u8, keeps_ends: bool) -> usize {
    let (is_joined, joinable) = plan(steps.iter().map(|step| &step.interval), level, keeps_ends);
    let mut is_joined = is_joined.into_iter().skip(1);
    steps.dedup_by(|next, kept| {
        let is_joined = is_joined.next() == Some(true);
        if is_joined {
            kept.interval.extend(&next.interval);
            std::mem::swap(&mut kept.quote, &mut next.quote);
            next.users.drain(..).for_each(|user| add_user(&mut kept.users, user));
        }
        is_joined
    });
    steps.shrink_to_fit();
    joinable
}

/// Returns for each interval whether it is joined to the one before, and how many quiet steps that
/// leaves. At level 0 none is joined.
pub(super) fn plan<'a>(
    intervals: impl Iterator<Item = &'a Interval>,
    level: u8,
    keeps_ends: bool,
) -> (Vec<bool>, usize) {
    let mut spans: Vec<Span> = intervals.map(Span::of).collect();
    mark_after_triggers(spans.iter_mut(), |span| (span.from_ms, span.to_ms), keeps_ends);
    mark_after_triggers(spans.iter_mut().rev(), |span| (span.to_ms, span.from_ms), keeps_ends);
    let slot = |span: &Span| span.from_ms.div_euclid(BASE_SLOT_MS << level);
    let joins = |(before, span): (&Span, &Span)| {
        let are_quiet = !before.stays_whole && !span.stays_whole;
        level > 0 && are_quiet && before.to_ms == span.from_ms && slot(before) == slot(span)
    };
    let later = spans.iter().zip(spans.iter().skip(1)).map(joins);
    let is_joined: Vec<bool> = spans.first().map(|_| false).into_iter().chain(later).collect();
    let quiet =
        spans.iter().zip(&is_joined).filter(|(span, joined)| !span.stays_whole && !**joined);
    let joinable = quiet.count();
    (is_joined, joinable)
}

struct Span {
    from_ms: i64,
    to_ms: i64,
    has_trigger: bool,
    stays_whole: bool,
}

impl Span {
    fn of(interval: &Interval) -> Self {
        let (from_ms, has_trigger) = (interval.from_ms, !interval.triggers.is_empty());
        Self { from_ms, to_ms: interval.to_ms(), has_trigger, stays_whole: has_trigger }
    }
}

/// Marks the steps that follow a trigger in one direction. `ends` gives the near and the far end of
/// a step in that direction.
fn mark_after_triggers<'a>(
    spans: impl Iterator<Item = &'a mut Span>,
    ends: impl Fn(&Span) -> (i64, i64),
    keeps_first: bool,
) {
    // The position of the first step after the last trigger, and the time of that trigger.
    let mut margin = None;
    for (position, span) in spans.enumerate() {
        let (near_ms, far_ms) = ends(span);
        if span.has_trigger {
            margin = Some((position + 1, far_ms));
        } else if position == 0 && keeps_first {
            margin = Some((0, near_ms));
        }
        span.stays_whole |= margin.is_some_and(|(first, at_ms)| {
            position < first + MARGIN_STEPS || (near_ms - at_ms).abs() < MARGIN_MS
        });
    }
}

/// Adds what a program used. Of too many programs, the one that used least is dropped.
fn add_user(users: &mut Vec<User>, user: User) {
    let is_same = |known: &&mut User| known.program == user.program && known.unit == user.unit;
    if let Some(known) = users.iter_mut().find(is_same) {
        let sums = [&mut known.cpu_ms, &mut known.kib_read, &mut known.kib_written];
        return add_amounts(sums, [user.cpu_ms, user.kib_read, user.kib_written]);
    }
    users.reserve_exact(1);
    users.push(user);
    let rank = |(_, user): &(usize, &User)| {
        let kib = user.kib_read.saturating_add(user.kib_written);
        user.cpu_ms.saturating_mul(KIB_PER_CPU_MS).saturating_add(kib)
    };
    if users.len() > MAX_USERS
        && let Some((least, _)) = users.iter().enumerate().min_by_key(rank)
    {
        users.swap_remove(least);
    }
}

/// Adds the CPU time, the reads and the writes of a program to their sums.
pub(super) fn add_amounts(sums: [&mut u64; 3], amounts: [u64; 3]) {
    for (sum, amount) in sums.into_iter().zip(amounts) {
        *sum = sum.saturating_add(amount);
    }
}
