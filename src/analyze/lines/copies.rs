//! Tells the copy of a line from a true repeat. A line is printed as often as the one file has it
//! that has it most often.

use std::collections::{BTreeMap, BTreeSet};

use super::{SECOND, body, joints::Joined, runs::Head};
use crate::diagnosis::log_record::Dating;

/// Maximum number of remembered lines, about 12 MB. A dump of 10,000 goroutines has fewer different
/// lines, and zap lets only 100 of each message through in a second. Beyond it, copies are printed.
const MAX_LINES: usize = 100_000;

/// Maximum number of files that are compared for one line.
const MAX_HOLDERS: usize = 64;

/// A text in which equal lines are true repeats.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Holder {
    owner: usize,
    chain: usize,
    passage: u32,
}

/// The lines of the last second.
#[derive(Debug, Default)]
pub(super) struct Copies {
    /// The number of lines by their time, hash and holder.
    counts: BTreeMap<(i64, u64, Holder), u64>,
    /// The hashes of recent undated lines.
    undated: BTreeSet<u64>,
    /// The time of each owner's first line.
    first_times: BTreeMap<usize, i64>,
}

impl Copies {
    /// Notes the next line in order of time, and returns whether it was printed from another text.
    pub(super) fn is_copy(&mut self, head: &Head, content: &str, joined: &Joined) -> bool {
        let oldest = head.time.saturating_sub(SECOND);
        while self.counts.first_key_value().is_some_and(|((time, ..), _)| *time < oldest) {
            self.counts.pop_first();
        }
        self.first_times.entry(joined.owner).or_insert(head.time);
        let (hash, is_undated) = (body::hash(content), head.dating == Dating::Undated);
        if is_undated {
            if self.undated.len() >= MAX_LINES {
                self.undated.clear();
            }
            self.undated.insert(hash);
        }
        let time = if is_undated { head.time } else { head.written };
        let own = Holder { owner: joined.owner, chain: joined.chain, passage: head.passage };
        // Two members may write the same line in one millisecond, but not in one microsecond.
        let may_be_anyone =
            joined.is_unnamed() && head.dating != Dating::Second && is_precise(time);
        let most = self
            .holders(time, hash, if may_be_anyone { 0 } else { own.owner })
            .filter(|(holder, _)| holder.owner == own.owner || may_be_anyone)
            .map(|(_, count)| count)
            .max();
        if self.counts.len() >= MAX_LINES && !self.counts.contains_key(&(time, hash, own)) {
            return false;
        }
        let count = self.counts.entry((time, hash, own)).or_default();
        *count += 1;
        Some(*count) <= most
    }

    /// Whether an undated line at the top of a file belongs to another file's earlier line. It has
    /// then been printed there, or lies before the window.
    pub(super) fn is_copied_opening(
        &self,
        content: &str,
        joined: &Joined,
        has_window: bool,
    ) -> bool {
        let (first, owner) = (joined.stream.first, joined.owner);
        let mut holders = self.holders(first, joined.stream.first_hash, owner);
        let opens_window =
            has_window && self.first_times.get(&owner).is_some_and(|at| *at >= first);
        joined.begins_within
            && holders.any(|(holder, _)| holder.owner == owner)
            && (opens_window || self.undated.contains(&body::hash(content)))
    }

    /// Returns the texts that had a line, from those of `owner` on, and how often each had it.
    fn holders(&self, time: i64, hash: u64, owner: usize) -> impl Iterator<Item = (Holder, u64)> {
        self.counts
            .range((time, hash, Holder { owner, ..Holder::default() })..)
            .take_while(move |((at, of, _), _)| (*at, *of) == (time, hash))
            .take(MAX_HOLDERS)
            .map(|((.., holder), count)| (*holder, *count))
    }
}

fn is_precise(time: i64) -> bool {
    time % 1000 != 0 && time != super::joints::AT_THE_END
}
