//! Compares the database files: defragmentations and growth.

use super::{Comparison, Pair, Side};
use crate::{diagnosis::ChangeKind, parse::metrics::Metric, rules::risks::time_left, text::bytes};

/// A smaller difference is noise: `etcdctl` rounds sizes to two digits, and a small file grows in
/// steps of up to its own size.
const MIN_BYTES: u64 = 2_000_000;
const MIN_PART: u64 = 20;

/// The load follows the time of day, so a daily rate needs about a day.
const MIN_RATE_SECS: i64 = 20 * 3600;
const DAY_SECS: f64 = 86_400.0;

impl Side<'_> {
    fn file_size(self) -> Option<u64> {
        let answered = self.status().and_then(|status| status.db_size).map(|size| size.bytes);
        answered.or_else(|| self.gauge(Metric::DbTotalSize).map(|size| size as u64))
    }

    /// Returns the number of defragmentations since the process started.
    fn defragmentations(self) -> Option<u64> {
        Some(self.metrics()?.last()?.histogram(Metric::Defragmentation, &[])?.count())
    }
}

fn is_clearly_larger(large: u64, small: u64) -> bool {
    large.saturating_sub(small) >= MIN_BYTES.max(small / MIN_PART)
}

impl Comparison<'_> {
    pub(super) fn databases(&mut self, pairs: &[Pair<'_>]) {
        let words = &self.words.changes;
        self.lacks_without(pairs, words.topic_database);
        // A replaced member has a new file.
        for pair in pairs.iter().filter(|pair| !pair.is_replaced) {
            let member = Some(pair.new.key());
            let Some((old, new)) = pair.old.file_size().zip(pair.new.file_size()) else {
                self.lacks(words.topic_database, member);
                continue;
            };
            let counted_before = match pair.has_restarted(self.since) {
                Some(true) => Some(0),
                _ => pair.old.defragmentations(),
            };
            let counts = counted_before.zip(pair.new.defragmentations());
            let sizes = [("old", bytes(old)), ("new", bytes(new))];
            if counts.is_some_and(|(before, now)| now > before) {
                self.tell(ChangeKind::Defragmentation, words.defragmented, member, sizes);
            } else if is_clearly_larger(old, new) {
                self.tell(ChangeKind::Defragmentation, words.shrank, member, sizes);
            } else if is_clearly_larger(new, old) {
                let [from, to] = sizes;
                if self.seconds >= MIN_RATE_SECS {
                    let rate = (new - old) as f64 * DAY_SECS / self.seconds as f64;
                    let values = [from, to, ("rate", bytes(rate as u64))];
                    self.tell(ChangeKind::Growth, words.grew_daily, member, values);
                } else {
                    let values = [from, to, ("time", time_left(self.seconds, self.words))];
                    self.tell(ChangeKind::Growth, words.grew, member, values);
                }
            }
        }
    }
}
