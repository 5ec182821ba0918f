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
    /// Builds the index. No word may be empty.
    pub(crate) fn new<'w>(list: impl IntoIterator<Item = &'w str>) -> Self {
        let list: Vec<&str> = list.into_iter().collect();
        let (letters, mut words, mut end) = (list.concat(), Vec::new(), 0);
        let counts = Counts::of(letters.as_bytes());
        let (mut long, mut short, mut tiny) = (Table::new(), Table::new(), Vec::new());
        for (index, word) in list.into_iter().enumerate() {
            words.push(end..end + word.len());
            end += word.len();
            if long.add(index, word, &counts).or_else(|| short.add(index, word, &counts)).is_none()
            {
                tiny.push((index, word));
            }
        }
        let any_tiny = packed::Searcher::new(tiny.iter().map(|(_, word)| *word));
        let tiny = tiny.into_iter().map(|(index, _)| index).collect();
        Self { letters, words, long, short, tiny, any_tiny }
    }

    /// Calls `found` with the index and the offset of every word in `text`, in no particular order.
    pub(crate) fn for_each_match(&self, text: &str, found: &mut dyn FnMut(usize, usize)) {
        let text = text.as_bytes();
        let mut compare = |index: usize, start: usize| {
            if text.get(start..).unwrap_or_default().starts_with(self.word(index)) {
                found(index, start);
            }
        };
        self.long.for_each_candidate(text, &mut compare);
        self.short.for_each_candidate(text, &mut compare);
        let mut from = 0;
        while let Some(start) = self.next_tiny(text, from) {
            let fitting = self.tiny.iter().filter(|at| self.word(**at).first() == text.get(start));
            fitting.for_each(|at| compare(*at, start));
            from = start + 1;
        }
    }

    /// Calls `found` at least once with the index of each word that `text` contains.
    pub(crate) fn for_each_word(&self, text: &str, found: &mut dyn FnMut(usize)) {
        self.for_each_match(text, &mut |index, _| found(index));
    }

    /// Returns the first offset from `from` on at which a tiny word may begin.
    fn next_tiny(&self, text: &[u8], from: usize) -> Option<usize> {
        let rest = text.get(from..).filter(|_| !self.tiny.is_empty())?;
        self.any_tiny.as_ref().map_or(Some(from), |any| Some(from + any.find(rest)?.start()))
    }

    #[inline]
    fn word(&self, index: usize) -> &[u8] {
        let place = self.words.get(index).cloned().unwrap_or_default();
        self.letters.as_bytes().get(place).unwrap_or_default()
    }
}

/// The frequency of each group of four bytes in the words, by its hash. A group that is rare in a
/// list of messages is rare in logs too.
struct Counts(Vec<u8>);

impl Counts {
    const BITS: u32 = 15;

    fn of(mut letters: &[u8]) -> Self {
        let mut counts = vec![0_u8; 1 << Self::BITS];
        while let Some(count) = Self::slot_of(letters).and_then(|slot| counts.get_mut(slot)) {
            *count = count.saturating_add(1);
            letters = letters.get(1..).unwrap_or_default();
        }
        Self(counts)
    }

    #[inline]
    fn slot_of(text: &[u8]) -> Option<usize> {
        let product = u32::from_le_bytes(*text.first_chunk()?).wrapping_mul(0x9e37_79b9);
        Some((product >> (u32::BITS - Self::BITS)) as usize)
    }

    #[inline]
    fn at(&self, word: &str, offset: usize) -> u16 {
        let slot = word.as_bytes().get(offset..).and_then(Self::slot_of);
        slot.and_then(|slot| self.0.get(slot)).map_or(0, |count| u16::from(*count))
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
    fn add(&mut self, index: usize, word: &str, counts: &Counts) -> Option<()> {
        let slot_at = |at: usize| word.as_bytes().get(at..)?.first_chunk().map(Self::slot_of);
        let last = word.len().checked_sub(WIDTH + STEP - 1)?;
        // The pieces overlap in the beginning of the last one and the end of the first.
        let frequency =
            |at: &usize| counts.at(word, at + STEP - 1) + counts.at(word, at + WIDTH - 4);
        let first = (0..last + 1).step_by(STEP / 2).min_by_key(frequency)?;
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
        // A round of fixed length is unrolled, and needs only one check of bounds.
        const PROBES: usize = 4;
        let mut rest = text;
        while rest.len() >= (PROBES - 1) * STEP + WIDTH {
            for turn in 0..PROBES {
                self.probe(text, rest.get(turn * STEP..).unwrap_or_default(), each);
            }
            rest = rest.get(PROBES * STEP..).unwrap_or_default();
        }
        while rest.len() >= WIDTH {
            self.probe(text, rest, each);
            rest = rest.get(STEP..).unwrap_or_default();
        }
    }

    /// Looks up the first piece of `rest`, which is an end of `text`.
    #[inline(always)]
    fn probe(&self, text: &[u8], rest: &[u8], each: &mut impl FnMut(usize, usize)) {
        let Some(piece) = rest.first_chunk() else { return };
        let slot = Self::slot_of(piece);
        if self.is_used(slot) {
            self.follow(slot.0, text, rest.len(), each);
        }
    }

    #[inline(never)]
    fn follow(&self, chain: usize, text: &[u8], left: usize, each: &mut impl FnMut(usize, usize)) {
        let at = text.len() - left;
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
