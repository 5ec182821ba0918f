//! Sorting whose machine code exists once.
//!
//! The standard library compiles its whole sort anew for each closure, about 10 kB each time. Here
//! it sorts positions through one function, and a call adds only its comparison and a loop of swaps.

use std::cmp::Ordering;

/// The stable sorts of a slice, with the same results as those of the standard library.
pub(crate) trait StableSort<T> {
    /// Like [`slice::sort_by`].
    fn stable_sort_by(&mut self, compare: impl FnMut(&T, &T) -> Ordering);

    /// Like [`slice::sort_by_cached_key`]: for keys that take long to compute.
    fn stable_sort_by_cached_key<K: Ord>(&mut self, key: impl FnMut(&T) -> K);

    /// Like [`slice::sort_by_key`].
    fn stable_sort_by_key<K: Ord>(&mut self, mut key: impl FnMut(&T) -> K) {
        self.stable_sort_by(|a, b| key(a).cmp(&key(b)));
    }

    /// Like [`slice::sort`].
    fn stable_sort(&mut self)
    where
        T: Ord,
    {
        self.stable_sort_by(T::cmp);
    }
}

#[expect(clippy::indexing_slicing, reason = "`swaps` uses only positions below its `length`")]
impl<T> StableSort<T> for [T] {
    fn stable_sort_by(&mut self, mut compare: impl FnMut(&T, &T) -> Ordering) {
        let swaps = swaps(self.len(), &mut |a, b| compare(&self[a], &self[b]));
        apply(&swaps, self);
    }

    fn stable_sort_by_cached_key<K: Ord>(&mut self, key: impl FnMut(&T) -> K) {
        if self.len() > 1 {
            let keys: Vec<K> = self.iter().map(key).collect();
            apply(&swaps(keys.len(), &mut |a, b| keys[a].cmp(&keys[b])), self);
        }
    }
}

fn apply<T>(swaps: &[usize], items: &mut [T]) {
    for (position, other) in swaps.iter().enumerate() {
        items.swap(position, *other);
    }
}

/// For each position in turn, the one to swap it with. Items that are in order need no memory.
#[inline(never)]
#[expect(clippy::indexing_slicing, reason = "both lists are permutations of `0..length`")]
fn swaps(length: usize, compare: &mut dyn FnMut(usize, usize) -> Ordering) -> Vec<usize> {
    if (1..length).all(|position| compare(position - 1, position).is_le()) {
        return Vec::new();
    }
    let mut sources: Vec<usize> = (0..length).collect();
    sources.sort_by(|a, b| compare(*a, *b));
    let mut targets = vec![0; length];
    for (target, source) in sources.iter().enumerate() {
        targets[*source] = target;
    }
    // Each swap moves the item at `position` to `source`, so both lists have to follow it.
    for position in 0..length {
        let (source, displaced_target) = (sources[position], targets[position]);
        sources[displaced_target] = source;
        targets[source] = displaced_target;
    }
    sources
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::StableSort;

    proptest! {
        #![proptest_config(ProptestConfig {
            rng_seed: prop::test_runner::RngSeed::Fixed(1),
            ..ProptestConfig::default()
        })]

        #[test]
        fn the_order_is_that_of_the_standard_library_also_among_equal_keys(
            keys in prop::collection::vec(0..12_u8, 0..200),
        ) {
            let items: Vec<(u8, usize)> = keys.into_iter().zip(0..).collect();
            let mut expected = items.clone();
            expected.sort_by_key(|(key, _)| *key);

            let (mut by_key, mut by_cached_key, mut whole) = (items.clone(), items.clone(), items);
            by_key.stable_sort_by_key(|(key, _)| *key);
            by_cached_key.stable_sort_by_cached_key(|(key, _)| *key);
            whole.stable_sort();
            prop_assert_eq!(&by_key, &expected);
            prop_assert_eq!(&by_cached_key, &expected);
            prop_assert_eq!(&whole, &expected);
        }
    }
}
