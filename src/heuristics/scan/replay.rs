//! Removes the signs that a member only printed while it replayed old entries at a start.

use super::observed::{ObservedSigns, Sign};
use crate::{
    catalog::{SignId, sign},
    facts::Facts,
};

/// Signs of a change of members or a request that fails, as it does again in each replay.
const OF_OLD_ENTRIES: [SignId; 2] = [sign::MEMBERS_DIFFER, sign::LEASE_TROUBLE];

impl ObservedSigns {
    /// Removes the signs of failed entries if all their lines were replayed.
    pub(crate) fn leave_out_replayed(&mut self, facts: &Facts) {
        let is_replayed = |sign: &Sign| {
            !sign.quotes.is_empty()
                && sign.quotes.iter().all(|quote| facts.are_replayed(quote, sign.last.1))
        };
        self.signs.retain(|id, sign| !OF_OLD_ENTRIES.contains(id) || !is_replayed(sign));
    }
}
