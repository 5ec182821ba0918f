//! Compares and searches short byte strings without libc, whose functions are tuned for long
//! inputs. With AVX-512, libc uses masked loads, which some processors run slowly on unmapped
//! memory such as the pointer of an empty slice. That cost a quarter of the total run time.

/// Whether two texts are the same.
#[inline]
pub(crate) fn is_equal(one: &[u8], other: &[u8]) -> bool {
    one.len() == other.len() && same_bytes(one, other)
}

/// Returns the rest of `text` if it starts with `begin`.
#[inline]
pub(crate) fn strip_prefix<'t>(text: &'t [u8], begin: &[u8]) -> Option<&'t [u8]> {
    let (there, rest) = text.split_at_checked(begin.len())?;
    if same_bytes(there, begin) { Some(rest) } else { None }
}

/// Returns the first position of `words` in `text`. Scans for one of their bytes, which should be
/// rare (see [`rarest_byte`]).
#[inline]
pub(super) fn find(words: &[u8], (byte, place): (u8, usize), text: &[u8]) -> Option<usize> {
    let mut from = 0;
    loop {
        from += find_byte(byte, text.get(from + place..)?)?;
        if same_bytes(text.get(from..from + words.len())?, words) {
            return Some(from);
        }
        from += 1;
    }
}

/// Returns the first position of `byte`. It is usually near the start, where checking eight bytes
/// at a time beats setting up `memchr`.
#[inline]
pub(super) fn find_byte(byte: u8, text: &[u8]) -> Option<usize> {
    const ONES: u64 = 0x0101_0101_0101_0101;
    let mut at = 0;
    for chunk in text.as_chunks::<8>().0.iter().take(4) {
        let others = u64::from_le_bytes(*chunk) ^ (ONES * u64::from(byte));
        let marked = others.wrapping_sub(ONES) & !others & (ONES * 0x80);
        if marked != 0 {
            return Some(at + usize::try_from(marked.trailing_zeros() / 8).ok()?);
        }
        at += chunk.len();
    }
    let rest = text.get(at..)?;
    Some(
        at + if rest.len() < 8 {
            rest.iter().position(|there| *there == byte)
        } else {
            memchr::memchr(byte, rest)
        }?,
    )
}

/// Returns the byte of `words` that is rarest in etcd's keys, ids, numbers and addresses, and its
/// index.
pub(super) fn rarest_byte(words: &[u8]) -> (u8, usize) {
    let commonness = |byte: u8| match byte {
        b'0'..=b'9' | b'a'..=b'z' => 4,
        b'/' | b'-' | b'.' | b':' => 3,
        b' ' | b'"' => 2,
        b'A'..=b'Z' => 1,
        _ => 0,
    };
    // Eight bytes give enough choice.
    let bytes = words.iter().copied().take(8).enumerate().map(|(place, byte)| (byte, place));
    bytes.min_by_key(|(byte, place)| (commonness(*byte), *place)).unwrap_or_default()
}

/// Compares two slices of equal length eight bytes at a time. The last chunk may overlap the one
/// before.
#[inline]
fn same_bytes(one: &[u8], other: &[u8]) -> bool {
    let (ones, others) = (one.as_chunks::<8>().0, other.as_chunks::<8>().0);
    if !ones.iter().zip(others).all(|(one, other)| one == other) {
        return false;
    }
    match (one.last_chunk::<8>(), other.last_chunk::<8>()) {
        (Some(one), Some(other)) => one == other,
        _ => one.iter().zip(other).all(|(one, other)| one == other),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_occurrence_is_found() {
        for words in ["\" with result \"", ") to", " ", "aab", "for", "=>"] {
            for text in [
                "",
                "a",
                "aaab aab",
                "\"x\" with result \"y\" with result \"",
                "a) t) to) to",
                "before => for",
                "=",
                "=>",
                "ffor fo",
            ] {
                let by = rarest_byte(words.as_bytes());
                assert_eq!(
                    find(words.as_bytes(), by, text.as_bytes()),
                    text.find(words),
                    "{words:?} in {text:?}"
                );
            }
        }
    }

    #[test]
    fn one_differing_byte_is_detected_at_any_position() {
        for length in 0..40 {
            let text: Vec<u8> = (0..length).collect();
            assert!(is_equal(&text, &text.clone()));
            assert!(!is_equal(&text, &[text.as_slice(), b"!"].concat()));
            assert_eq!(strip_prefix(&[text.as_slice(), b"!"].concat(), &text), Some(&b"!"[..]));
            assert_eq!(strip_prefix(&text, &[text.as_slice(), b"!"].concat()), None);
            for at in 0..text.len() {
                let mut other = text.clone();
                other[at] ^= 1;
                assert!(
                    !is_equal(&text, &other) && strip_prefix(&text, &other).is_none(),
                    "{length} {at}"
                );
            }
        }
    }
}
