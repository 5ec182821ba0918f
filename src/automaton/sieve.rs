//! Searches for thousands of words at once. A word that is indexed at four consecutive offsets is
//! met by a search that probes only every fourth byte of the text.

use std::{num::NonZero, ops::Range};

use aho_corasick::packed;

/// The number of slots that share one chain of entries. Most slots are empty, and take only a bit.
const SLOTS_PER_CHAIN: usize = 32;

/// Finds which words of a long list occur in a text. It pays off only for many lines.
#[derive(Clone, Debug)]
pub(crate) struct Sieve {
    /// All words, one after the other.
    letters: String,
    /// The place of each word in `letters`.
    words: Vec<Range<usize>>,
    long: Table<8, 4, { 1 << 14 }>,
    short: Table<4, 2, { 1 << 11 }>,
    /// The indexes of the words that are too short for either table.
    tiny: Vec<usize>,
    /// Rules out all tiny words at once. It is unavailable on some CPUs.
    any_tiny: Option<packed::Searcher>,
}

impl Sieve {
    /// Builds the index.
    pub(crate) fn new<'w>(list: impl IntoIterator<Item = &'w str>) -> Self {
        let (mut letters, mut words) = (String::new(), Vec::new());
        let (mut long, mut short, mut tiny) = (Table::new(), Table::new(), Vec::new());
        for (index, word) in list.into_iter().enumerate() {
            words.push(letters.len()..letters.len() + word.len());
            letters.push_str(word);
            if long.add(index, word).or_else(|| short.add(index, word)).is_none() {
                tiny.push((index, word));
            }
        }
        let any_tiny = packed::Searcher::new(tiny.iter().map(|(_, word)| *word));
        let tiny = tiny.into_iter().map(|(index, _)| index).collect();
        Self { letters, words, long, short, tiny, any_tiny }
    }

    /// Calls `found` at least once with the index of each word that `text` contains.
    pub(crate) fn for_each_word(&self, text: &str, found: &mut dyn FnMut(usize)) {
        let mut compare = |index: usize, start: usize| {
            let rest = text.as_bytes().get(start..).unwrap_or_default();
            if rest.starts_with(self.word(index).as_bytes()) {
                found(index);
            }
        };
        self.long.for_each_candidate(text.as_bytes(), &mut compare);
        self.short.for_each_candidate(text.as_bytes(), &mut compare);
        if self.any_tiny.as_ref().is_none_or(|any| any.find(text).is_some()) {
            self.tiny.iter().copied().filter(|at| text.contains(self.word(*at))).for_each(found);
        }
    }

    fn word(&self, index: usize) -> &str {
        self.words.get(index).and_then(|place| self.letters.get(place.clone())).unwrap_or_default()
    }
}

/// The position of an entry in its table, counted from 1.
type Link = Option<NonZero<u32>>;

/// Indexes each word by `STEP` consecutive pieces of `WIDTH` bytes.
#[derive(Clone, Debug)]
struct Table<const WIDTH: usize, const STEP: usize, const CHAINS: usize> {
    /// For each chain, a bit for each of its slots that is in use.
    used: Box<[u32; CHAINS]>,
    /// The newest entry of each chain.
    chains: Vec<Link>,
    entries: Vec<Entry>,
}

/// One piece of a word.
#[derive(Clone, Copy, Debug)]
struct Entry {
    word: u32,
    /// The offset of the piece in the word.
    offset: u16,
    /// The length and the ends of the word. They rule most words out without a cache miss.
    len: u16,
    ends: [u8; 4],
    next: Link,
}

/// Returns the first two and the last two bytes.
#[inline]
fn ends_of(word: &[u8]) -> Option<[u8; 4]> {
    let &[a, b, .., y, z] = word else { return None };
    Some([a, b, y, z])
}

impl<const WIDTH: usize, const STEP: usize, const CHAINS: usize> Table<WIDTH, STEP, CHAINS> {
    fn new() -> Self {
        Self { used: Box::new([0; CHAINS]), chains: vec![None; CHAINS], entries: Vec::new() }
    }

    /// Returns the chain of a piece, and its slot within the chain. The high bits of a product
    /// depend on all bytes.
    #[inline]
    fn slot_of(piece: &[u8; WIDTH]) -> (usize, u8) {
        let mut bytes = [0; 8];
        if let Some(first) = bytes.first_chunk_mut::<WIDTH>() {
            *first = *piece;
        }
        let product = u64::from_le_bytes(bytes).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        let slot = (product >> (u64::BITS - (CHAINS * SLOTS_PER_CHAIN).ilog2())) as usize;
        (slot / SLOTS_PER_CHAIN, (slot % SLOTS_PER_CHAIN) as u8)
    }

    #[inline]
    fn is_used(&self, (chain, bit): (usize, u8)) -> bool {
        self.used.get(chain).is_some_and(|bits| bits >> bit & 1 == 1)
    }

    /// Adds a word, unless it is too short.
    fn add(&mut self, index: usize, word: &str) -> Option<()> {
        let slot_at = |at: usize| word.as_bytes().get(at..)?.first_chunk().map(Self::slot_of);
        let last = word.len().checked_sub(WIDTH + STEP - 1)?;
        // Messages begin alike, and a piece that two words share is likely to be common in texts.
        let is_unique = |at: &usize| slot_at(*at).is_some_and(|slot| !self.is_used(slot));
        let first = (last / 2..=last).chain(0..last / 2).find(is_unique).unwrap_or(last);
        let (len, ends) = (u16::try_from(word.len()).ok()?, ends_of(word.as_bytes())?);
        for at in first..first + STEP {
            let (chain, bit) = slot_at(at)?;
            let (word, offset) = (u32::try_from(index).ok()?, u16::try_from(at).ok()?);
            let link = NonZero::new(u32::try_from(self.entries.len() + 1).ok()?);
            let next = std::mem::replace(self.chains.get_mut(chain)?, link);
            self.entries.push(Entry { word, offset, len, ends, next });
            *self.used.get_mut(chain)? |= 1 << bit;
        }
        Some(())
    }

    /// Calls `each` with the index of every word that may occur, and the offset of its start.
    #[inline(never)]
    fn for_each_candidate(&self, text: &[u8], each: &mut impl FnMut(usize, usize)) {
        let mut rest = text;
        while let Some(piece) = rest.first_chunk() {
            let slot = Self::slot_of(piece);
            if self.is_used(slot) {
                self.follow(slot.0, text, text.len() - rest.len(), each);
            }
            rest = rest.get(STEP..).unwrap_or_default();
        }
    }

    #[inline(never)]
    fn follow(&self, chain: usize, text: &[u8], at: usize, each: &mut impl FnMut(usize, usize)) {
        let mut link = self.chains.get(chain).copied().flatten();
        while let Some(entry) = link.and_then(|link| self.entries.get(link.get() as usize - 1)) {
            if let Some(start) = at.checked_sub(usize::from(entry.offset))
                && let Some(there) = text.get(start..start + usize::from(entry.len))
                && ends_of(there) == Some(entry.ends)
            {
                each(entry.word as usize, start);
            }
            link = entry.next;
        }
    }
}
