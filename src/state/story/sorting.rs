//! Sorts items of hundreds of bytes, which cost more to move than to compare.

use std::{cmp::Ordering, mem::replace};

use crate::sort::StableSort;

/// Like [`slice::sort_by`], but sorts indices and then swaps each item into its place.
pub(super) fn sort_large<T>(items: &mut [T], order: impl Fn(&T, &T) -> Ordering) {
    let mut sorted: Vec<(usize, &T)> = items.iter().enumerate().collect();
    sorted.stable_sort_by(|a, b| order(a.1, b.1));
    let mut sources: Vec<usize> = sorted.into_iter().map(|(at, _)| at).collect();
    for start in 0..items.len() {
        // Each place of a cycle becomes its own source once it is filled.
        let mut at = start;
        while let Some(source) = sources.get_mut(at).map(|source| replace(source, at))
            && source != start
        {
            items.swap(at, source);
            at = source;
        }
    }
}
