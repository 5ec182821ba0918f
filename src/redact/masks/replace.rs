//! Gives names their numbers, and puts pseudonyms into a line.

use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
};

use super::Replacement;
use crate::sort::StableSort;

/// Numbers the new names in sort order, continuing after the existing ones.
pub(super) fn number(
    table: &mut BTreeMap<String, String>,
    mut new: BTreeSet<String>,
    name: impl Fn(String) -> String,
    taken: &BTreeSet<String>,
) {
    new.retain(|real| !table.contains_key(real));
    // Pad to equal width, so that text order matches numeric order.
    let width = (table.len() + new.len()).to_string().len();
    let used: BTreeSet<String> = table.values().cloned().collect();
    let mut numbers = (table.len() + 1..).map(|n| name(format!("{n:0width$}")));
    for real in new {
        let free = numbers.find(|free| !taken.contains(free) && !used.contains(free));
        table.extend(free.map(|free| (real, free)));
    }
}

/// Applies replacements to a line. Of two that overlap, the earlier one wins, then the longer one.
pub(super) fn apply_replacements(line: &[u8], mut swaps: Vec<Replacement>) -> Cow<'_, [u8]> {
    if swaps.is_empty() {
        return Cow::Borrowed(line);
    }
    swaps.stable_sort_by_key(|(span, _, _)| (span.start, std::cmp::Reverse(span.end)));
    let (mut out, mut at) = (Vec::with_capacity(line.len() + 32), 0);
    for (span, with, _) in swaps {
        if span.start < at {
            continue;
        }
        out.extend_from_slice(line.get(at..span.start).unwrap_or_default());
        out.extend_from_slice(with.as_bytes());
        at = span.end;
    }
    out.extend_from_slice(line.get(at..).unwrap_or_default());
    Cow::Owned(out)
}
