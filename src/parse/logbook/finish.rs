//! Finishes reading a log. A newest-first log, as `journalctl -r` prints it, is reversed here once,
//! so that later code can rely on `first` being the earliest and `last` the latest.

use std::mem::{swap, take};

use super::{Log, Logbook, Mark, Sighting, When, activity::Activity};
use crate::sort::StableSort;

impl Logbook {
    /// Puts all logs in chronological order, and returns whether the text was newest first.
    pub fn finish(&mut self) -> bool {
        self.fit_activities();
        let steps: Vec<i64> = self.logs.iter_mut().map(Log::net_forward_steps).collect();
        let is_backwards = steps.iter().sum::<i64>() < 0;
        for (log, steps) in self.logs.iter_mut().zip(steps) {
            // A log without a direction of its own follows the other logs of the text.
            if steps < 0 || steps == 0 && is_backwards {
                log.reverse();
            }
            log.order_ends();
        }
        if is_backwards {
            self.events.reverse();
        }
        is_backwards
    }
}

impl Log {
    /// Returns the number of forward time steps between stored lines minus the number of backward
    /// steps. Comparing only the ends is not enough: users paste the newest part first, with each
    /// part in chronological order.
    fn net_forward_steps(&mut self) -> i64 {
        let mut dated: Vec<(u64, When)> = self
            .marks()
            .filter_map(|mark| Some((mark.quote.citation().position(), mark.when?)))
            .collect();
        dated.stable_sort_by_key(|(line, _)| *line);
        let pairs = dated.iter().zip(dated.iter().skip(1));
        pairs
            .map(|((_, a), (_, b))| {
                i64::from(b.is_surely_after(a)) - i64::from(a.is_surely_after(b))
            })
            .sum()
    }

    fn reverse(&mut self) {
        self.marks().for_each(|mark| mark.is_newest_first = true);
        self.unknown.reverse();
        self.unknown_end = None;
        self.start = take(&mut self.first_start).or(take(&mut self.start));
        self.sightings.iter_mut().for_each(Sighting::reverse);
        self.activities().for_each(Activity::reverse);
        self.raft.reverse();
        self.elections.reverse();
        self.membership.reverse();
    }

    fn order_ends(&mut self) {
        let own = self.first.as_mut().zip(self.last.as_mut());
        for (first, last) in
            own.into_iter().chain(self.sightings.iter_mut().flat_map(Sighting::ends))
        {
            if last.is_before(first) {
                swap(first, last);
            }
        }
    }
}

impl Sighting {
    /// Returns the pairs of first and last line, per reason and overall.
    fn ends(&mut self) -> impl Iterator<Item = (&mut Mark, &mut Mark)> {
        let of_reasons = self.reasons.values_mut().map(|seen| (&mut seen.first, &mut seen.last));
        of_reasons.chain([(&mut self.first, &mut self.last)])
    }

    fn reverse(&mut self) {
        self.error = self.first_error.take().or(self.error.take());
        self.reach = self.first_reach;
        self.pace.reverse();
    }
}
