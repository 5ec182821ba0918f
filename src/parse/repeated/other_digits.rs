//! Matches texts that differ from a cached one only in certain digits, so that all offsets stay
//! valid. The comparison has no branches, so the compiler vectorizes it sixteen bytes at a time.

use std::ops::Range;

/// The number of bytes compared at once.
const WIDTH: usize = 32;

/// The wildcard for any digit: `0` with the high bit set, which no ASCII character has.
const DIGIT: u8 = b'0' | 0x80;

/// The number of mismatches after which another text is cached: numbers grow longer, and peers
/// change.
const MAX_MISSES: u8 = 32;

/// Whether each byte equals the cached one, or is a digit at a wildcard.
#[inline]
fn is_like(bytes: &[u8; WIDTH], known: &[u8; WIDTH]) -> bool {
    let beyond = |(byte, known): (&u8, &u8)| {
        byte.wrapping_sub(known & 0x7f).saturating_sub(known.saturating_sub(DIGIT - 9))
    };
    bytes.iter().zip(known).map(beyond).fold(0, |all, beyond| all | beyond) == 0
}

/// A cached text with wildcards for digits.
#[derive(Debug, Default)]
pub(super) struct DigitPattern {
    text: Box<[u8]>,
    missed: u8,
}

impl DigitPattern {
    /// Returns the length of the pattern, if the text begins with it.
    #[inline(always)]
    pub(super) fn match_len(&self, text: &[u8]) -> Option<usize> {
        let text = text.get(..self.text.len())?;
        let mut chunks = text.as_chunks().0.iter().zip(self.text.as_chunks().0);
        // Check the end first: any change in length shows there.
        (is_like(text.last_chunk()?, self.text.last_chunk()?)
            && chunks.all(|(bytes, known)| is_like(bytes, known)))
        .then_some(text.len())
    }

    /// Records a mismatch. Returns true if the text should replace the cached one.
    #[inline]
    pub(super) fn miss(&mut self) -> bool {
        self.missed = (self.missed + 1) % MAX_MISSES;
        self.missed == 1
    }

    /// Caches an ASCII text, with wildcards for the digits in `parts`. A text shorter than
    /// [`WIDTH`] never matches.
    pub(super) fn remember(&mut self, text: &[u8], parts: impl Iterator<Item = Range<usize>>) {
        self.text = if text.is_ascii() { text.into() } else { Box::default() };
        for part in parts {
            self.text
                .get_mut(part)
                .into_iter()
                .flatten()
                .filter(|byte| byte.is_ascii_digit())
                .for_each(|byte| *byte = DIGIT);
        }
    }
}

#[test]
fn only_digits_in_the_marked_parts_may_vary() {
    for length in [WIDTH, WIDTH + 1, 3 * WIDTH + 5] {
        let text: Vec<u8> = b"term 17 at 9".iter().copied().cycle().take(length + WIDTH).collect();
        let mut other_digits = DigitPattern::default();
        assert_eq!(other_digits.match_len(&text), None);
        other_digits.remember(&text[..length], std::iter::once(length / 2..length));
        for (at, byte) in
            (0..text.len()).flat_map(|at| [b'/', b'0', b'9', b':', DIGIT].map(|byte| (at, byte)))
        {
            let mut other = text.clone();
            other[at] = byte;
            let is_free = at >= length
                || at >= length / 2 && text[at].is_ascii_digit() && byte.is_ascii_digit();
            assert_eq!(
                other_digits.match_len(&other),
                (is_free || other == text).then_some(length),
                "{length} {at} {byte}"
            );
        }
    }
}
