//! Folds happenings into a given number of rows.
//!
//! The sort with the most rows is always folded next, so rare events keep their own rows. Minor and
//! routine rows get the room that is left.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BinaryHeap},
};

use jiff::SignedDuration;

use super::{
    group::{Group, Sort, runs},
    quoted::Quoted,
};
use crate::{
    diagnosis::{Importance, StoryKind},
    parse::logbook::bursts::MAX_GAP,
    sort::StableSort,
    state::{
        limits::{MIN_RECURRENCES, QUIET_TIME},
        story::Happening,
    },
};

/// The pauses across which happenings share a row, one for each step of folding. The longest but one
/// keeps two nights apart.
const PAUSES: [SignedDuration; 7] = [
    SignedDuration::from_secs(1),
    MAX_GAP,
    SignedDuration::from_mins(1),
    QUIET_TIME,
    SignedDuration::from_mins(30),
    SignedDuration::from_hours(3),
    SignedDuration::MAX,
];

/// The step whose pause is a minute.
const MINUTE_STEP: usize = 2;

/// The number of steps that keep separate incidents apart.
const INCIDENT_STEPS: usize = PAUSES.len() - 1;

/// The happenings of one sort, and how far they are folded.
struct Thread<'h> {
    happenings: Vec<&'h Happening>,
    step: usize,
}

impl<'h> Thread<'h> {
    /// Creates a thread. Complaints that keep coming within a minute are folded from the start,
    /// whereas the order of starts, stops and elections is worth its rows.
    fn new(kind: StoryKind, happenings: Vec<&'h Happening>) -> Self {
        use StoryKind as K;
        let is_step = matches!(
            kind,
            K::Reboot | K::Stop | K::Start | K::Restart | K::Election | K::LeaderMove
        );
        let mut thread = Self { happenings, step: 0 };
        while !is_step && thread.step < MINUTE_STEP && thread.groups().count() >= MIN_RECURRENCES {
            thread.step += 1;
        }
        thread
    }

    fn groups(&self) -> impl Iterator<Item = &[&'h Happening]> {
        runs(&self.happenings, PAUSES.get(self.step).copied().unwrap_or(SignedDuration::MAX))
    }
}

/// The limits of one round of folding.
#[derive(Clone, Copy)]
struct Round {
    /// The number of rows of all sorts at which it ends.
    room: usize,
    /// A sort with no more rows than this is left alone.
    spared: usize,
    /// The number of [`PAUSES`] that it may use.
    steps: usize,
}

/// Returns the rows by their beginning, and those for which there was no room. `all` are
/// sorted by their beginning; `quoted` are the lines on which the verdict rests.
pub(super) fn fold<'h>(
    all: impl Iterator<Item = &'h Happening>,
    max_rows: Option<usize>,
    quoted: &Quoted<'_>,
) -> (Vec<Group<'h>>, Vec<Group<'h>>) {
    let Some(max_rows) = max_rows else {
        return (all.filter_map(|it| Group::new(&[it])).collect(), Vec::new());
    };
    let mut tiers: BTreeMap<Importance, BTreeMap<Sort, Vec<&Happening>>> = BTreeMap::new();
    for it in all {
        let tier = tiers.entry(it.importance.min(Importance::Change)).or_default();
        tier.entry(Sort::of(it)).or_default().push(it);
    }
    let (mut kept, mut left_out) = (Vec::new(), Vec::new());
    for (tier, sorts) in tiers.into_iter().rev() {
        let mut threads: Vec<_> =
            sorts.into_iter().map(|(sort, all)| Thread::new(sort.kind, all)).collect();
        let room = max_rows.saturating_sub(kept.len());
        rounds(tier, room).into_iter().for_each(|round| fold_longest(&mut threads, round));
        let mut groups = ranked(&threads, quoted);
        if tier == Importance::Routine && !kept.is_empty() {
            // Every start, stop and change of members has such warnings.
            let noise = groups.extract_if(.., |group| {
                matches!(group.first.kind, StoryKind::Warning | StoryKind::Fault)
            });
            left_out.extend(noise);
        }
        let mut groups = groups.into_iter();
        kept.extend(groups.by_ref().take(room));
        left_out.extend(groups);
    }
    kept.stable_sort_by_key(|group| (group.first.from, group.first.kind));
    (kept, left_out)
}

/// Returns the rounds for a tier. The first folds repeats even if there is room for them.
fn rounds(tier: Importance, room: usize) -> [Round; 3] {
    let (repeats, incidents) = match tier {
        Importance::Routine => (Round { room: 0, spared: 2, steps: PAUSES.len() }, 1),
        Importance::Minor => (Round { room: 0, spared: 3, steps: INCIDENT_STEPS }, 4),
        _ => (Round { room: 0, spared: 6, steps: INCIDENT_STEPS }, 2),
    };
    [
        repeats,
        Round { room, spared: 1, steps: INCIDENT_STEPS },
        Round { room, spared: incidents, steps: PAUSES.len() },
    ]
}

fn fold_longest(threads: &mut [Thread<'_>], round: Round) {
    let lengths = threads.iter().map(|thread| thread.groups().count());
    let mut longest: BinaryHeap<(usize, usize)> = lengths.zip(0..).collect();
    let mut total: usize = longest.iter().map(|(rows, _)| rows).sum();
    while total > round.room
        && let Some((rows, at)) = longest.pop().filter(|(rows, _)| *rows > round.spared)
    {
        let Some(thread) = threads.get_mut(at).filter(|it| it.step + 1 < round.steps) else {
            continue;
        };
        thread.step += 1;
        let folded = thread.groups().count();
        total = total - rows + folded;
        longest.push((folded, at));
    }
}

/// Returns the rows, the most telling first: those of the verdict, then causes before their effects.
fn ranked<'h>(threads: &[Thread<'h>], quoted: &Quoted<'_>) -> Vec<Group<'h>> {
    let mut groups: Vec<_> =
        threads.iter().flat_map(Thread::groups).filter_map(Group::new).collect();
    groups.stable_sort_by_cached_key(|group| {
        let is_quoted = group.all.iter().any(|it| quoted.has(it));
        let size = (group.longest(), group.count(), group.first.from);
        (!is_quoted, Reverse(group.importance()), group.first.kind, Reverse(size))
    });
    groups
}
