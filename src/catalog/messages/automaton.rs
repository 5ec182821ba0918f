//! Searches for many words at once, indexed by their last bytes. Building an Aho-Corasick automaton
//! takes longer than reading most inputs.

use std::{cmp::Reverse, iter::successors, ops::Range};

/// Far more slots than words, so that most positions in a text hit an empty slot.
const SLOTS: usize = 4096;

/// Finds any of a list of words in a text.
pub(crate) struct Automaton {
    /// Each word, its index in the original list, and the next shorter word in its slot.
    words: Vec<(&'static str, usize, Option<u16>)>,
    /// The longest word of each slot.
    slots: Box<[Option<u16>]>,
    /// Selects the last bytes to hash: the length of the shortest word, at most four.
    mask: u32,
}

impl Automaton {
    /// Builds the index. No word may be empty.
    pub(crate) fn new(words: impl IntoIterator<Item = &'static str>) -> Self {
        let mut words: Vec<_> =
            words.into_iter().zip(0..).map(|(word, place)| (word, place, None)).collect();
        words.sort_by_key(|(word, place, _)| (word.len(), Reverse(*place)));
        let shortest = words.first().map_or(1, |(word, ..)| word.len().clamp(1, 4));
        let (mask, mut slots) = (u32::MAX >> (32 - 8 * shortest), vec![None; SLOTS]);
        for (at, (word, _, next)) in (0..).zip(&mut words) {
            let end = word.bytes().fold(0, |end, byte| end << 8 | u32::from(byte));
            *next = slots.get_mut(slot_of(end & mask)).and_then(|slot| slot.replace(at));
        }
        Self { words, slots: slots.into(), mask }
    }

    /// Returns every match as the word's index and its range in `text`, ordered by end position,
    /// longer match first.
    pub(crate) fn find_all<'s>(
        &'s self,
        text: &'s str,
    ) -> impl Iterator<Item = (usize, Range<usize>)> {
        let mut end = 0;
        let ends = text.bytes().enumerate().filter_map(move |(at, byte)| {
            end = end << 8 | u32::from(byte);
            Some((at + 1, (*self.slots.get(slot_of(end & self.mask))?)?))
        });
        ends.flat_map(move |(to, longest)| {
            let word = |at: u16| self.words.get(usize::from(at));
            successors(word(longest), move |(.., next)| word((*next)?))
                .filter(move |(word, ..)| text.get(..to).is_some_and(|text| text.ends_with(word)))
                .map(move |(word, place, _)| (*place, to - word.len()..to))
        })
    }

    /// Whether `text` contains any of the words.
    pub(crate) fn is_match(&self, text: &str) -> bool {
        self.find_all(text).next().is_some()
    }
}

/// The high bits of a product depend on all bytes.
fn slot_of(end: u32) -> usize {
    usize::try_from(end.wrapping_mul(0x9e37_79b9) >> (u32::BITS - SLOTS.ilog2()))
        .unwrap_or_default()
}

#[test]
fn words_are_found_in_the_order_of_their_ends_and_within_each_other() {
    let words = Automaton::new(["ror", "error", "err", "µs!"]);
    assert_eq!(
        words.find_all("an error, 7µs!").collect::<Vec<_>>(),
        [(2, 3..6), (1, 3..8), (0, 5..8), (3, 11..15)]
    );
    assert!(!words.is_match("er ro") && !words.is_match(""));
}
