//! Indexes wordings by their first bytes, so that a few bytes of a text rule out most of the
//! catalog.

/// An index of wordings by their first bytes. A wording is identified by its index in the list of
/// wordings.
#[derive(Default)]
pub(super) struct Beginnings {
    /// Wordings that start with literal text, keyed by its first bytes.
    first: Table,
    /// Wordings that start with a one-word placeholder, keyed by the bytes from the first space on.
    after_word: Table,
    /// The wordings of both tables with a digit in their key: the literal text, whether it follows
    /// a placeholder, and the index.
    with_digits: Vec<(&'static str, bool, usize)>,
    /// Wordings that have too few literal bytes to be keyed.
    others: Vec<(Begin, usize)>,
}

/// How a text that matches a wording starts.
enum Begin {
    /// With these words.
    Words(&'static str),
    /// With a word that has the first string as its suffix and is followed by the second.
    Word(&'static str, &'static str),
    /// In any way.
    Any,
}

impl Beginnings {
    /// Adds a wording that starts with `words`.
    pub(super) fn add_literal(&mut self, words: &'static str, place: usize) {
        if self.first.push(words, place) {
            self.note_digits(words, false, place);
        } else {
            self.others.push((Begin::Words(words), place));
        }
    }

    /// Adds a wording that starts with a one-word placeholder followed by `words`.
    pub(super) fn add_after_word(&mut self, words: &'static str, place: usize) {
        match words.find(' ').and_then(|blank| words.split_at_checked(blank)) {
            Some((_, rest)) if self.after_word.push(rest, place) => {
                self.note_digits(rest, true, place)
            }
            Some((end, rest)) => self.others.push((Begin::Word(end, rest), place)),
            // Without a space in the literal, the first word may continue past it.
            None => self.others.push((Begin::Any, place)),
        }
    }

    fn note_digits(&mut self, words: &'static str, is_behind_word: bool, place: usize) {
        let is_digit = |byte: u8| byte.is_ascii_digit();
        let key = words.as_bytes().first_chunk();
        if key.map_or_else(|| words.bytes().any(is_digit), |key| has_in_key(key, is_digit)) {
            self.with_digits.push((words, is_behind_word, place));
        }
    }

    /// Calls `each` for the wordings that the first bytes of `text` could match, treating all
    /// digits as equal.
    pub(super) fn likely_ignoring_digits(&self, text: &str, mut each: impl FnMut(usize)) {
        self.likely(text, &mut each);
        for (words, is_behind_word, place) in &self.with_digits {
            let text = if *is_behind_word { after_first_word(text) } else { text };
            let mut pairs = text.bytes().zip(words.bytes()).take(MAX_KEY_LEN);
            if pairs.all(|(there, here)| normalize_digit(there) == normalize_digit(here)) {
                each(*place);
            }
        }
    }

    /// Adds a wording that can start with anything.
    pub(super) fn add_unkeyed(&mut self, place: usize) {
        self.others.push((Begin::Any, place));
    }

    /// Calls `each` for the wordings that the first bytes of `text` could match.
    pub(super) fn likely(&self, text: &str, mut each: impl FnMut(usize)) {
        self.first.for_each_match(text, &mut each);
        self.after_word.for_each_match(after_first_word(text), &mut each);
    }

    /// Returns all wordings that are not keyed by their first bytes.
    pub(super) fn all_others(&self) -> impl Iterator<Item = usize> {
        self.others.iter().map(|(_, place)| *place)
    }

    /// Returns the unkeyed wordings that `text` could match. Together with `likely`, this covers
    /// every possible match.
    pub(super) fn others<'s>(&'s self, text: &'s str) -> impl Iterator<Item = usize> + 's {
        let rest = after_first_word(text);
        let word = text.strip_suffix(rest).unwrap_or(text);
        let others = self.others.iter().rev().filter(move |(begin, _)| match begin {
            Begin::Words(words) => text.starts_with(words),
            Begin::Word(end, behind) => word.ends_with(end) && rest.starts_with(behind),
            Begin::Any => true,
        });
        others.map(|(_, place)| *place)
    }
}

/// Whether a key has a wanted byte. Without an early exit, all bytes are tested at once.
#[inline]
pub(super) fn has_in_key(key: &[u8; MAX_KEY_LEN], is_wanted: impl Fn(u8) -> bool) -> bool {
    key.iter().fold(false, |has, byte| has | is_wanted(*byte))
}

/// Maps every digit to `0`.
pub(super) fn normalize_digit(byte: u8) -> u8 {
    if byte.is_ascii_digit() { b'0' } else { byte }
}

/// Returns `text` from its first space on, or an empty string if it has none.
fn after_first_word(text: &str) -> &str {
    memchr::memchr(b' ', text.as_bytes()).and_then(|blank| text.get(blank..)).unwrap_or_default()
}

/// The maximum number of leading bytes in a key.
pub(super) const MAX_KEY_LEN: usize = 16;

/// Wordings in four tiers by key length: 16, 8, 4 or 2 bytes.
#[derive(Default)]
struct Table([Tier; 4]);

/// The wordings with one key length.
#[derive(Default)]
struct Tier {
    /// A bit set of the first two bytes of all keys, indexed by [`pair_of`]. It rules out most
    /// texts.
    pairs: [u64; PAIRS / 64],
    /// The position in `entries` of the newest wording of each hash bucket.
    slots: Vec<Option<u16>>,
    /// The key and index of each wording, and the position of the one before it in its bucket.
    entries: Vec<(u128, usize, Option<u16>)>,
}

/// The size of `Tier::pairs` in bits.
const PAIRS: usize = 1024;
/// About the number of wordings in a tier. Kept small because touching a memory page costs as much
/// as parsing a dozen lines.
const SLOTS: usize = 256;

impl Table {
    /// Adds a wording. Returns `false` if `words` is too short for a key.
    fn push(&mut self, words: &str, place: usize) -> bool {
        let Some(pair) = pair_of(words) else { return false };
        let tier =
            self.0.iter_mut().enumerate().find_map(|(at, tier)| Some((tier, key(words, at)?)));
        let Some((tier, key)) = tier else { return false };
        let Ok(at) = u16::try_from(tier.entries.len()) else { return false };
        tier.slots.resize(SLOTS, None);
        if let Some(slot) = tier.slots.get_mut(slot_of(key)) {
            tier.entries.push((key, place, slot.replace(at)));
        }
        if let Some(bits) = tier.pairs.get_mut(pair / 64) {
            *bits |= 1 << (pair % 64);
        }
        true
    }

    fn for_each_match(&self, text: &str, each: &mut impl FnMut(usize)) {
        let Some(pair) = pair_of(text) else { return };
        for (at, tier) in self.0.iter().enumerate() {
            if tier.pairs.get(pair / 64).is_none_or(|bits| bits >> (pair % 64) & 1 == 0) {
                continue;
            }
            let Some(key) = key(text, at) else { continue };
            let mut next = tier.slots.get(slot_of(key)).copied().flatten();
            while let Some((other, place, before)) =
                next.and_then(|at| tier.entries.get(usize::from(at)))
            {
                if *other == key {
                    each(*place);
                }
                next = *before;
            }
        }
    }
}

/// Hashes the first two bytes to a number below [`PAIRS`].
fn pair_of(text: &str) -> Option<usize> {
    let [first, second] = *text.as_bytes().first_chunk()?;
    Some((usize::from(first) * 37 + usize::from(second)) % PAIRS)
}

/// Returns the key of `text` for a tier. A wording is stored in the first tier for which it is
/// long enough.
fn key(text: &str, tier: usize) -> Option<u128> {
    let bytes = text.as_bytes();
    match tier {
        0 => bytes.first_chunk().map(|bytes| u128::from_le_bytes(*bytes)),
        1 => bytes.first_chunk().map(|bytes| u64::from_le_bytes(*bytes).into()),
        2 => bytes.first_chunk().map(|bytes| u32::from_le_bytes(*bytes).into()),
        _ => bytes.first_chunk().map(|bytes| u16::from_le_bytes(*bytes).into()),
    }
}

/// Fibonacci hashing: the high bits of the product depend on all bytes.
fn slot_of(key: u128) -> usize {
    const GOLDEN: u64 = 0x9e37_79b9_7f4a_7c15;
    let low = u64::try_from(key & u128::from(u64::MAX)).unwrap_or_default();
    let high = u64::try_from(key >> 64).unwrap_or_default();
    let product = (low ^ high.rotate_left(29)).wrapping_mul(GOLDEN);
    usize::try_from(product >> 54).unwrap_or_default() % SLOTS
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn candidates_are_the_wordings_with_the_same_start_and_those_with_any_start() {
        let mut beginnings = Beginnings::default();
        for (place, words) in
            ["name = ", "name", "finished scheduled compaction at ", "sd "].into_iter().enumerate()
        {
            beginnings.add_literal(words, place);
        }
        for (place, words) in [
            (10, " is starting a new election"),
            (11, ": "),
            (12, " ["),
            (13, "/mvcc("),
            (14, "'s hash "),
        ] {
            beginnings.add_after_word(words, place);
        }
        beginnings.add_unkeyed(20);
        for (text, places) in [
            ("name = a", &[0, 1, 13, 20][..]),
            ("names", &[0, 1, 13, 20]),
            ("sd 0:0:0:0: rejecting", &[3, 13, 20]),
            ("finished scheduled compaction at 7", &[2, 13, 20]),
            ("8e9e05c52164694d is starting a new election at term 2", &[10, 13, 20]),
            ("etcd.service: stopped", &[11, 13, 20]),
            ("8e9e05c52164694d [term: 7]", &[12, 13, 20]),
            ("member's hash 1 != 2", &[14, 13, 20]),
            ("a", &[13, 20]),
            ("", &[13, 20]),
        ] {
            let mut found: Vec<usize> = beginnings.others(text).collect();
            beginnings.likely(text, |place| found.push(place));
            found.sort_unstable();
            let mut places = places.to_vec();
            places.sort_unstable();
            assert_eq!(found, places, "{text}");
        }
    }
}
