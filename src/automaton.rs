//! Searches for many words at once, indexed by their last bytes. Building an Aho-Corasick automaton
//! takes longer than reading most inputs.

mod sieve;

use std::{cmp::Reverse, iter::from_fn, num::NonZero, ops::Range};

use crate::sort::StableSort;

pub(crate) use sieve::Sieve;

/// Far more slots than words, so that most positions in a text hit an empty slot.
const SLOTS: usize = 4096;

/// The bit of each byte by which the cases of an ASCII letter differ.
const CASE_BITS: u32 = 0x2020_2020;

/// The position of a word in `Automaton::words`, counted from 1.
type Link = Option<NonZero<u16>>;

/// Finds any of a list of words in a text. It is fastest if no word is shorter than four bytes.
#[derive(Clone, Debug)]
pub(crate) struct Automaton<W = &'static str> {
    /// Each word, its index in the original list, and the next shorter word in its slot.
    words: Vec<(W, usize, Link)>,
    /// The longest word of each slot.
    slots: Box<[Link; SLOTS]>,
    /// Selects the last bytes to hash: the length of the shortest word, at most four.
    mask: u32,
    ignores_case: bool,
}

impl<W: AsRef<str>> Automaton<W> {
    /// Builds the index. No word may be empty.
    pub(crate) fn new(words: impl IntoIterator<Item = W>) -> Self {
        let mut words: Vec<(W, usize, Link)> =
            words.into_iter().zip(0..).map(|(word, place)| (word, place, None)).collect();
        words.stable_sort_by_key(|(word, place, _)| (word.as_ref().len(), Reverse(*place)));
        let shortest = words.first().map_or(1, |(word, ..)| word.as_ref().len().clamp(1, 4));
        let mask = (u32::MAX >> (32 - 8 * shortest)) & !CASE_BITS;
        let mut slots: Box<[Link; SLOTS]> = Box::new([None; SLOTS]);
        for (at, (word, _, next)) in (1..=u16::MAX).zip(&mut words) {
            let end = W::as_ref(word).bytes().fold(0, shift_in);
            if let Some(slot) = slots.get_mut(slot_of(end & mask)) {
                *next = std::mem::replace(slot, NonZero::new(at));
            }
        }
        Self { words, slots, mask, ignores_case: false }
    }

    /// Like [`Automaton::new`], but ASCII letters match in either case.
    pub(crate) fn any_case(words: impl IntoIterator<Item = W>) -> Self {
        Self { ignores_case: true, ..Self::new(words) }
    }

    /// Returns every match as the word's index and its range in `text`, ordered by end position,
    /// longer match first.
    pub(crate) fn find_all<'s, T: AsRef<[u8]> + ?Sized>(
        &'s self,
        text: &'s T,
    ) -> impl Iterator<Item = (usize, Range<usize>)> {
        let text: &[u8] = text.as_ref();
        let (mut rest, mut end) = (text.iter(), 0);
        let mut link: Link = None;
        from_fn(move || {
            loop {
                let at = link.or_else(|| {
                    rest.find_map(|byte| {
                        end = shift_in(end, *byte);
                        *self.slots.get(slot_of(end & self.mask))?
                    })
                })?;
                let (word, place, next) = self.words.get(usize::from(at.get()) - 1)?;
                link = *next;
                let (word, to) = (W::as_ref(word).as_bytes(), text.len() - rest.len());
                let range = to.saturating_sub(word.len())..to;
                if self.is_equal(text.get(range.clone())?, word) {
                    return Some((*place, range));
                }
            }
        })
    }

    /// Whether `text` contains any of the words.
    pub(crate) fn is_match<T: AsRef<[u8]> + ?Sized>(&self, text: &T) -> bool {
        self.find_all(text).next().is_some()
    }

    #[inline]
    fn is_equal(&self, found: &[u8], word: &[u8]) -> bool {
        if self.ignores_case {
            return found.eq_ignore_ascii_case(word);
        }
        // The words of a slot end alike, so the first byte rules most of them out.
        found.first() == word.first() && found == word
    }
}

#[inline]
fn shift_in(end: u32, byte: u8) -> u32 {
    end << 8 | u32::from(byte)
}

/// The high bits of a product depend on all bytes.
#[inline]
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
    assert!(!words.is_match("er ro") && !words.is_match("") && !words.is_match("ERROR"));
}

#[test]
fn only_letters_have_a_second_case() {
    let words = Automaton::any_case(["etcd[", "K3s"]);
    assert!(words.is_match(b"\xff ETCD[1]") && words.is_match("k3S"));
    assert!(!words.is_match("etcd{") && !words.is_match("cd["));
}
