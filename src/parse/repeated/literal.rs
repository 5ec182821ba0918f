//! Matches a literal prefix against many texts, sixteen bytes at a time. Short literals, the usual
//! case, need no loop.

/// A literal prepared for fast prefix matching.
#[derive(Debug)]
pub(super) struct Literal {
    /// The first chunk and a mask of its used bytes. Most literals fit in it.
    first: (Chunk, Chunk),
    /// The last chunk of a longer literal. It may overlap the others.
    last: Chunk,
    /// The chunks between the first and the last.
    between: Box<[Chunk]>,
    length: usize,
}

/// Sixteen bytes.
type Chunk = u128;

pub(super) const CHUNK: usize = size_of::<Chunk>();

impl Literal {
    /// Prepares a literal.
    pub(super) fn new(text: &[u8]) -> Self {
        let (chunks, rest) = text.as_chunks::<CHUNK>();
        let mut short = [0; CHUNK];
        short.iter_mut().zip(rest).for_each(|(to, byte)| *to = *byte);
        let counts = Chunk::MAX
            .checked_shr(u32::try_from(8 * (CHUNK - rest.len())).unwrap_or_default())
            .unwrap_or_default();
        // The last sixteen bytes are compared separately.
        let between = (text.len().saturating_sub(1) / CHUNK).saturating_sub(1);
        let mut chunks = chunks.iter().map(|chunk| Chunk::from_le_bytes(*chunk));
        Self {
            first: chunks
                .next()
                .map_or((Chunk::from_le_bytes(short), counts), |first| (first, Chunk::MAX)),
            last: text.last_chunk().map_or(0, |last| Chunk::from_le_bytes(*last)),
            between: chunks.take(between).collect(),
            length: text.len(),
        }
    }

    /// Whether a text may begin with the literal, checking only the last chunk.
    #[inline]
    pub(super) fn may_begin(&self, text: &[u8]) -> bool {
        text.get(..self.length)
            .and_then(<[u8]>::last_chunk)
            .is_none_or(|last| Chunk::from_le_bytes(*last) == self.last)
    }

    /// Returns the rest of a text that begins with the literal. Also returns `None` for a text
    /// shorter than one chunk, which is left to the slow path.
    #[inline]
    pub(super) fn strip_from<'t>(&self, text: &'t [u8]) -> Option<&'t [u8]> {
        let (first, rest) = text.split_first_chunk()?;
        if (Chunk::from_le_bytes(*first) ^ self.first.0) & self.first.1 != 0 {
            return None;
        }
        let (words, behind) = text.split_at_checked(self.length)?;
        if self.length > CHUNK && Chunk::from_le_bytes(*words.last_chunk()?) != self.last {
            return None;
        }
        if !self.between.is_empty() {
            let chunks = rest.as_chunks().0.iter().map(|chunk| Chunk::from_le_bytes(*chunk));
            if !chunks.zip(&self.between).all(|(chunk, words)| chunk == *words) {
                return None;
            }
        }
        Some(behind)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn literals_of_any_length_match_and_any_changed_byte_fails() {
        for length in 0..70 {
            let text: Vec<u8> = (0..length).chain([0xff; 16]).collect();
            let words = Literal::new(&text[..length.into()]);
            assert_eq!(words.strip_from(&text), Some(&[0xff; 16][..]), "{length}");
            for at in 0..usize::from(length) {
                let mut other = text.clone();
                other[at] ^= 1;
                assert_eq!(words.strip_from(&other), None, "{length} {at}");
            }
        }
    }
}
