//! Bounds the slices of all activities together, within a text and across texts.
//!
//! The limit for one activity is halved until all fit, so frequent messages lose detail first. More
//! lines never demand fewer slices. The result is therefore the same whenever the total is checked,
//! and in whichever order the threads read the files.

use std::{
    mem::take,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use super::{
    Log, Logbook,
    activity::{Activity, MAX_SLICES},
};

/// Maximum number of slices of one text, about 8 MiB. An activity always keeps one.
pub const MAX_SLICES_OF_TEXT: usize = 32 * MAX_SLICES;

/// Maximum number of slices of all texts, about 24 MiB.
pub const MAX_SLICES_OF_ALL: usize = 3 * MAX_SLICES_OF_TEXT;

/// The number of lines after which a text's total is checked. A line adds at most three slices.
const LINES_BETWEEN_CHECKS: u64 = 16_384;

/// The activities of one text, while an [`ActivityStore`] may still coarsen them.
type Shared = Arc<Mutex<Vec<Activity>>>;

/// The state of one text's limit.
#[derive(Clone, Debug, Default)]
pub(super) struct Budget {
    halvings: u32,
    unchecked_lines: u64,
    deposited: Option<Shared>,
}

/// The activities of the texts that have been read, until all are.
#[derive(Debug, Default)]
pub struct ActivityStore(Mutex<Deposits>);

#[derive(Debug, Default)]
struct Deposits {
    texts: Vec<Shared>,
    halvings: u32,
    demand: usize,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Applies a limit to each activity of a text, and returns their demand.
fn limit_text(text: &Shared, limit: usize) -> usize {
    let mut activities = lock(text);
    activities.iter_mut().for_each(|activity| activity.limit_to(limit));
    activities.iter().map(|activity| activity.demand(limit)).sum()
}

impl ActivityStore {
    /// Takes the activities of a finished logbook, until [`Logbook::reclaim_activities`].
    pub fn deposit(&self, book: &mut Logbook) {
        if book.activities().all(|activity| activity.slices().is_empty()) {
            return;
        }
        let text: Shared = Arc::new(Mutex::new(book.activities().map(take).collect()));
        book.budget.deposited = Some(Arc::clone(&text));
        let mut guard = lock(&self.0);
        let all = &mut *guard;
        all.demand += limit_text(&text, MAX_SLICES >> all.halvings);
        all.texts.push(text);
        while all.demand > MAX_SLICES_OF_ALL && all.halvings < MAX_SLICES.ilog2() {
            all.halvings += 1;
            let limit = MAX_SLICES >> all.halvings;
            all.demand = all.texts.iter().map(|text| limit_text(text, limit)).sum();
        }
    }
}

impl Logbook {
    /// Takes the activities back from an [`ActivityStore`]. Call this once all texts are read.
    pub fn reclaim_activities(&mut self) {
        let Some(text) = self.budget.deposited.take() else { return };
        let activities = match Arc::try_unwrap(text) {
            Ok(own) => take(&mut *lock(&own)),
            Err(shared) => lock(&shared).clone(),
        };
        self.activities().zip(activities).for_each(|(place, activity)| *place = activity);
    }

    /// Counts lines that were read, and checks the total at intervals.
    pub(in crate::parse) fn count_towards_check(&mut self, lines: u64) {
        self.budget.unchecked_lines += lines;
        if self.budget.unchecked_lines >= LINES_BETWEEN_CHECKS {
            self.fit_activities();
        }
    }

    /// Coarsens the activities as far as the limit for one text requires.
    pub(super) fn fit_activities(&mut self) {
        let mut limit = MAX_SLICES >> self.budget.halvings;
        while limit > 1 && self.demand(limit) > MAX_SLICES_OF_TEXT {
            limit /= 2;
            self.budget.halvings += 1;
        }
        if limit < MAX_SLICES {
            self.activities().for_each(|activity| activity.limit_to(limit));
        }
        self.budget.unchecked_lines = 0;
    }

    fn demand(&mut self, limit: usize) -> usize {
        self.activities().map(|activity| activity.demand(limit)).sum()
    }

    /// Yields all activities. `retain` does not change their order, because it edits only indices.
    fn activities(&mut self) -> impl Iterator<Item = &mut Activity> {
        self.logs.iter_mut().flat_map(Log::activities).chain(self.events.activities())
    }
}
