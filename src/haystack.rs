//! A line that is searched for many words, most of which it lacks. One pass notes its trigrams (runs
//! of three bytes), and then a lookup or two rule a word out.

use std::ops::Deref;

/// Several times as many slots as a log line has bytes, and still quick to clear.
const SLOTS: usize = 1024;

const ABSENT: u16 = u16::MAX;

/// For each hash of a trigram, the offset at which it first occurs in a text.
#[derive(Debug)]
pub struct Trigrams([u16; SLOTS]);

impl Default for Trigrams {
    #[inline]
    fn default() -> Self {
        Self([ABSENT; SLOTS])
    }
}

impl Trigrams {
    /// Notes the trigrams of a text. Those left by an earlier text only cost time.
    pub fn index<'t>(&'t mut self, text: &'t str) -> Haystack<'t> {
        let bytes = text.as_bytes();
        if bytes.len() > usize::from(ABSENT) {
            return text.into();
        }
        let mut note = |four: [u8; 4], at: usize| {
            if let Some(first) = self.0.get_mut(usize::from(slot_of(four))) {
                *first = at as u16;
            }
        };
        if let [before @ .., a, b, c] = bytes {
            note([*a, *b, *c, 0], before.len());
        }
        // Going backwards leaves the first offset in each slot.
        for (at, four) in bytes.windows(4).enumerate().rev() {
            note(four.try_into().unwrap_or_default(), at);
        }
        Haystack { text, trigrams: Some(self) }
    }

    #[inline]
    fn first(&self, slot: u16) -> Option<usize> {
        self.0.get(usize::from(slot)).filter(|at| **at != ABSENT).map(|at| usize::from(*at))
    }
}

/// Hashes the first three bytes. Four are quicker to load, and the factor shifts the last one out.
#[inline]
fn slot_of(four: [u8; 4]) -> u16 {
    (u32::from_le_bytes(four).wrapping_mul(0x9e37_7900) >> (u32::BITS - SLOTS.ilog2())) as u16
}

/// Yields the slots of a word's trigrams, in order.
#[inline]
pub(crate) fn trigram_slots(word: &str) -> impl Iterator<Item = u16> {
    word.as_bytes().windows(3).map(|three| {
        let [a, b, c]: [u8; 3] = three.try_into().unwrap_or_default();
        slot_of([a, b, c, 0])
    })
}

/// A text whose searches give the same results as those of `str`, but sooner if it comes from
/// [`Trigrams::index`].
#[derive(Clone, Copy, Debug)]
pub struct Haystack<'t> {
    text: &'t str,
    trigrams: Option<&'t Trigrams>,
}

impl<'t, T: AsRef<str> + ?Sized> From<&'t T> for Haystack<'t> {
    fn from(text: &'t T) -> Self {
        Self { text: text.as_ref(), trigrams: None }
    }
}

impl Deref for Haystack<'_> {
    type Target = str;

    #[inline]
    fn deref(&self) -> &str {
        self.text
    }
}

impl<'t> Haystack<'t> {
    /// Whether the text contains `word`.
    #[inline]
    pub fn contains(self, word: &str) -> bool {
        self.earliest(word).is_some_and(|at| self.has_at(at, word) || search(self.text, word))
    }

    /// Whether the text contains one of `words`.
    pub fn contains_any(self, words: &[&str]) -> bool {
        words.iter().any(|word| self.contains(word))
    }

    /// Returns the offset of the first occurrence of `word`.
    pub fn find(self, word: &str) -> Option<usize> {
        let at = self.earliest(word)?;
        if self.has_at(at, word) {
            return Some(at);
        }
        search(self.text, word).then(|| self.text.find(word)).flatten()
    }

    /// Returns the text before and after the first occurrence of `word`.
    pub fn split_once(self, word: &str) -> Option<(&'t str, &'t str)> {
        let at = self.find(word)?;
        self.text.get(..at).zip(self.text.get(at + word.len()..))
    }

    /// Whether `word` stands at this offset.
    #[inline]
    pub(crate) fn has_at(self, at: usize, word: &str) -> bool {
        self.text.as_bytes().get(at..).is_some_and(|rest| rest.starts_with(word.as_bytes()))
    }

    /// Whether the text may have a trigram in each of these slots.
    #[inline]
    pub(crate) fn may_have(self, slots: &[u16]) -> bool {
        self.trigrams.is_none_or(|known| slots.iter().all(|slot| known.first(*slot).is_some()))
    }

    /// Returns an offset before which `word` cannot begin, or `None` if it cannot occur.
    #[inline]
    pub(crate) fn earliest(self, word: &str) -> Option<usize> {
        let Some(trigrams) = self.trigrams else { return Some(0) };
        let mut earliest = 0;
        for (within, slot) in trigram_slots(word).enumerate() {
            earliest = trigrams.first(slot)?.saturating_sub(within).max(earliest);
        }
        Some(earliest)
    }
}

/// Like `str::contains`, whose vectorized search takes only short words: a long one is ruled out by
/// its beginning. `str::find` has no such search.
fn search(text: &str, word: &str) -> bool {
    const MAX_VECTORIZED_LEN: usize = 32;
    word.get(..MAX_VECTORIZED_LEN).is_none_or(|beginning| text.contains(beginning))
        && text.contains(word)
}
