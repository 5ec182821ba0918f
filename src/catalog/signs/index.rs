//! Finds the table's texts in a line. Each text is indexed by one rare word, so most lines cost
//! only one lookup per word.

use std::borrow::Cow;

use super::pattern::Text;
use crate::{
    haystack::{Haystack, trigram_slots},
    sort::StableSort,
};

/// The index of a text in the table.
pub type TextId = u16;

/// Marks the end of a slot's chain.
const END: TextId = TextId::MAX;
const SLOTS: usize = 1 << 14;
/// A text cut off by the end of the evidence is recognized only if more than this many bytes
/// remain.
const MIN_PREFIX_LEN: usize = 12;
/// Minimum size in bytes of a text that can be recognized from a part of it.
pub(crate) const MIN_DISTINCTIVE_LEN: usize = 20;

/// All texts: the built-in ones, followed by those read at run time.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Texts<'t>(pub(crate) &'t [Text], pub(crate) &'t [Text]);

impl<'t> Texts<'t> {
    pub(crate) fn get(self, at: TextId) -> Option<&'t Text> {
        self.0.get(usize::from(at)).or_else(|| self.1.get(usize::from(at) - self.0.len()))
    }

    fn iter(self) -> impl Iterator<Item = &'t Text> {
        self.0.iter().chain(self.1)
    }
}

/// An index of texts by their key word.
#[derive(Clone, Debug)]
pub(crate) struct Index {
    /// The first text of each slot.
    pub(crate) slots: Cow<'static, [TextId]>,
    /// For each text, the link to the next text in its slot.
    pub(crate) links: Cow<'static, [Link]>,
    /// The ASCII texts that have no key word.
    pub(crate) ascii: Cow<'static, [TextId]>,
    pub(crate) wide: Cow<'static, [TextId]>,
    /// The texts sorted by their longest piece, for lines that are cut off.
    pub(crate) beginnings: Cow<'static, [TextId]>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Link {
    /// The next text of the same slot.
    pub(crate) next: TextId,
    /// The slots of some trigrams without which a line cannot have the text, whatever its digits.
    pub(crate) trigrams: Option<[u16; 3]>,
    /// The offset of the key word in the longest piece, if it is in that piece.
    pub(crate) within: Option<u16>,
}

/// The key word under which a text is indexed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct FoundBy {
    pub(crate) slot: u16,
    /// The offset of the word in the longest piece, if it is in that piece.
    pub(crate) within: Option<u16>,
}

/// The possible position of a text's longest piece in a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Near {
    /// At this byte offset. Other occurrences of the key word are reported separately.
    At(usize),
    /// Anywhere.
    Anywhere,
}

/// Chooses each text's key word, preferring long words that few texts contain.
pub(crate) fn choose_words(texts: &mut [Text]) {
    let mut often = vec![0_i32; SLOTS];
    for word in texts.iter().flat_map(Text::pieces).flat_map(words) {
        if let Some(count) = often.get_mut(word.slot) {
            *count += 1;
        }
    }
    let rarity = |word: &Word| {
        often.get(word.slot).copied().unwrap_or(0) - 2 * i32::try_from(word.length).unwrap_or(0)
    };
    for text in texts.iter_mut().filter(|text| text.key().is_ascii()) {
        let all = text.pieces().flat_map(|piece| words(piece).map(move |word| (piece, word)));
        let rarest =
            all.filter(|(piece, word)| word.is_letters(piece)).min_by_key(|(_, word)| rarity(word));
        text.found_by = rarest.and_then(|(piece, word)| {
            let within = u16::try_from(word.from).ok().filter(|_| std::ptr::eq(piece, text.key()));
            Some(FoundBy { slot: word.slot.try_into().ok()?, within })
        });
    }
}

impl Index {
    pub(crate) fn new(texts: Texts<'_>) -> Self {
        let link =
            |text: &Text| Link { next: END, trigrams: required_trigrams(text), within: None };
        let (mut slots, mut links) = (vec![END; SLOTS], texts.iter().map(link).collect::<Vec<_>>());
        let (mut ascii, mut wide) = (Vec::new(), Vec::new());
        for (at, text) in (0_u16..).zip(texts.iter()) {
            let place = text.found_by.and_then(|by| {
                let (first, link) =
                    (slots.get_mut(usize::from(by.slot))?, links.get_mut(usize::from(at))?);
                Some((by.within, first, link))
            });
            match place {
                Some((within, first, link)) => {
                    (link.next, link.within) = (*first, within);
                    *first = at;
                }
                None if text.key().is_ascii() => ascii.push(at),
                None => wide.push(at),
            }
        }
        Self {
            slots: slots.into(),
            links: links.into(),
            ascii: ascii.into(),
            wide: wide.into(),
            beginnings: beginnings(texts).into(),
        }
    }

    /// Calls `each` at least once for every text that may occur in a normalized line.
    pub(crate) fn for_each_candidate(
        &self,
        line: Haystack<'_>,
        mut each: impl FnMut(TextId, Near),
    ) {
        let (slots, links) = (&*self.slots, &*self.links);
        let may_occur = |link: &Link| link.trigrams.is_none_or(|own| line.may_have(&own));
        for word in words(&line) {
            let mut at = slots.get(word.slot).copied().unwrap_or(END);
            while let Some(link) = links.get(usize::from(at)) {
                if may_occur(link) {
                    match link.within.map(|within| word.from.checked_sub(within.into())) {
                        Some(Some(begin)) => each(at, Near::At(begin)),
                        Some(None) => {}
                        None => each(at, Near::Anywhere),
                    }
                }
                at = link.next;
            }
        }
        let wide: &[TextId] = if line.is_ascii() { &[] } else { &self.wide };
        for at in self.ascii.iter().chain(wide) {
            if links.get(usize::from(*at)).is_some_and(may_occur) {
                each(*at, Near::Anywhere);
            }
        }
    }

    /// Returns the texts whose longest piece starts with the end of a truncated line.
    pub(crate) fn truncated_matches<'t>(
        &self,
        line: &str,
        texts: Texts<'t>,
    ) -> Vec<(TextId, &'t Text)> {
        const MAX_SUFFIX_LEN: usize = 100;
        let text = |at: TextId| texts.get(at);
        let from = line.len().saturating_sub(MAX_SUFFIX_LEN);
        let ends =
            (from..line.len().saturating_sub(MIN_PREFIX_LEN)).filter_map(|at| line.get(at..));
        let beginnings = &self.beginnings;
        for end in ends {
            let first =
                beginnings.partition_point(|at| text(*at).is_some_and(|text| text.key() < end));
            let begins = beginnings.iter().skip(first).filter_map(|at| Some((*at, text(*at)?)));
            let found: Vec<_> =
                begins.take_while(|(_, text)| text.key().starts_with(end)).collect();
            if !found.is_empty() {
                return found.into_iter().filter(|(_, text)| text.key() != end).collect();
            }
        }
        Vec::new()
    }
}

/// Picks trigrams that lie far apart in the longest piece, so that they belong to different words.
fn required_trigrams(text: &Text) -> Option<[u16; 3]> {
    let parts = text.key().split(|c: char| c.is_ascii_digit() && !text.is_fixed);
    let slots: Vec<u16> = parts.flat_map(trigram_slots).collect();
    Some([*slots.last()?, *slots.get(slots.len() / 2)?, *slots.first()?])
}

/// Returns the texts that can be recognized from a prefix, sorted by their longest piece.
fn beginnings(texts: Texts<'_>) -> Vec<TextId> {
    let is_distinctive = |text: &Text| {
        text.size >= MIN_DISTINCTIVE_LEN && text.key().len() > MIN_PREFIX_LEN && !text.has_limit()
    };
    let mut all: Vec<(&str, TextId)> = texts
        .iter()
        .zip(0..)
        .filter(|(text, _)| is_distinctive(text))
        .map(|(text, at)| (text.key(), at))
        .collect();
    all.stable_sort();
    all.into_iter().map(|(_, at)| at).collect()
}

/// A run of letters and digits.
#[derive(Clone, Copy, Debug)]
struct Word {
    from: usize,
    length: usize,
    /// The FNV-1a hash slot. Candidates are verified afterwards, so a collision only costs time.
    slot: usize,
}

impl Word {
    fn is_letters(self, text: &str) -> bool {
        text.bytes().skip(self.from).take(self.length).all(|byte| byte.is_ascii_alphabetic())
    }
}

/// `u8::is_ascii_alphanumeric` as a table, since every byte of a line is tested.
static IS_IN_WORD: [bool; 256] = {
    let mut table = [false; 256];
    let mut rest: &mut [bool] = &mut table;
    while let [before @ .., last] = rest {
        *last = (before.len() as u8).is_ascii_alphanumeric();
        rest = before;
    }
    table
};

#[inline]
fn words(text: &str) -> impl Iterator<Item = Word> {
    let is_in_word = |byte: &&u8| IS_IN_WORD.get(usize::from(**byte)).is_some_and(|is| *is);
    let (bytes, mut at) = (text.as_bytes(), 0_usize);
    std::iter::from_fn(move || {
        while !is_in_word(&bytes.get(at)?) {
            at += 1;
        }
        let (from, mut hash) = (at, 0x811c_9dc5_u32);
        while let Some(byte) = bytes.get(at).filter(is_in_word) {
            hash = (hash ^ u32::from(*byte)).wrapping_mul(0x0100_0193);
            at += 1;
        }
        Some(Word { from, length: at - from, slot: (hash ^ hash >> 15) as usize % SLOTS })
    })
}
