//! Walks an object that has only strings, as nearly every entry of a journal does. Its quotes are
//! found in bulk, because a search for each end of a short string costs more than the string.

use super::Value;

/// The number of bytes whose quotes fit into one mask.
const BLOCK: usize = u64::BITS as usize;

/// Calls `each` with the fields of a whole object. Gives up, with `None`, at a value that is no
/// string and at blanks that systemd does not print.
pub(in crate::parse) fn visit_strings<'a>(
    object: &'a str,
    mut each: impl FnMut(&'a str, Value<'a>),
) -> Option<()> {
    let text = object.as_bytes();
    let mut quotes = Quotes { text, start: 0, mask: mask_of(text) };
    let mut key = quotes.pop()?;
    matches!(text.get(..key)?, b"{" | b"{ ").then_some(())?;
    loop {
        let (key_end, value, value_end) = (quotes.closing()?, quotes.pop()?, quotes.closing()?);
        matches!(text.get(key_end + 1..value)?, b":" | b" : ").then_some(())?;
        each(object.get(key + 1..key_end)?, Value(object.get(value..value_end + 1)?));
        key = quotes.pop().unwrap_or(text.len());
        match text.get(value_end + 1..key)? {
            b"," | b", " => {}
            b"}" | b" }" if key == text.len() => return Some(()),
            _ => return None,
        }
    }
}

/// The remaining quotes of a text.
struct Quotes<'a> {
    text: &'a [u8],
    /// The offset of the current block.
    start: usize,
    /// A bit for each remaining quote of that block.
    mask: u64,
}

impl Quotes<'_> {
    #[inline(always)]
    fn pop(&mut self) -> Option<usize> {
        while self.mask == 0 {
            self.start += BLOCK;
            self.mask = mask_of(self.text.get(self.start..)?);
        }
        let at = self.start + self.mask.trailing_zeros() as usize;
        self.mask &= self.mask - 1;
        Some(at)
    }

    /// Returns the offset of the next quote that is not escaped.
    #[inline(always)]
    fn closing(&mut self) -> Option<usize> {
        loop {
            let at = self.pop()?;
            let before = self.text.get(..at)?;
            if before.last() != Some(&b'\\') || !ends_within_escape(before) {
                return Some(at);
            }
        }
    }
}

fn ends_within_escape(text: &[u8]) -> bool {
    text.iter().rev().take_while(|byte| **byte == b'\\').count() % 2 == 1
}

/// Returns a bit for each quote in the first block of a text.
fn mask_of(text: &[u8]) -> u64 {
    /// Multiplying by this gathers the lowest bits of eight bytes in the highest byte.
    const GATHER: u64 = 0x0102_0408_1020_4080;
    let mut block = text.first_chunk().copied().unwrap_or([0; BLOCK]);
    if let Some(short) = block.get_mut(..text.len()) {
        short.copy_from_slice(text);
    }
    mark_quotes(&mut block);
    let mut mask = 0_u64;
    for marks in block.as_chunks::<8>().0 {
        mask = (mask >> 8) | (u64::from_le_bytes(*marks).wrapping_mul(GATHER) & (0xff << 56));
    }
    mask
}

/// Replaces quotes by 1, and other bytes by 0. Apart from its caller, this becomes vector code.
#[inline(never)]
fn mark_quotes(block: &mut [u8; BLOCK]) {
    for byte in block {
        *byte = u8::from(*byte == b'"');
    }
}
