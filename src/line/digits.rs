//! Parses the digits at the start of a text eight at a time, because every date, duration and
//! number of a log needs this.

const ZEROS: u64 = 0x3030_3030_3030_3030;
const HIGH_BITS: u64 = 0x8080_8080_8080_8080;

/// Powers of ten, up to the nine digits of nanoseconds.
pub(crate) const POWERS: [u64; 10] =
    [1, 10, 100, 1_000, 10_000, 100_000, 1_000_000, 10_000_000, 100_000_000, 1_000_000_000];

/// Counts the leading digits among eight bytes, each of which was XORed with `0`.
#[inline]
fn count(digits: u64) -> usize {
    /// Adding this sets the highest bit of every byte above 9, without a carry into the next byte.
    const LIFT: u64 = 0x7676_7676_7676_7676;
    let non_digits = (((digits & !HIGH_BITS) + LIFT) | digits) & HIGH_BITS;
    // If all bytes are digits, there are 64 trailing zeros.
    usize::try_from(non_digits.trailing_zeros() / 8).unwrap_or_default()
}

/// Counts the digits at the start of `text`.
#[inline]
pub(crate) fn leading_digits(text: &[u8]) -> usize {
    let mut length = 0;
    for chunk in text.as_chunks::<8>().0 {
        let digits = count(u64::from_le_bytes(*chunk) ^ ZEROS);
        length += digits;
        if digits < chunk.len() {
            return length;
        }
    }
    length + text.as_chunks::<8>().1.iter().take_while(|byte| byte.is_ascii_digit()).count()
}

/// Returns the number at the start of `text` and its length: `(0, 0)` without a digit, `None` for
/// more than 18 digits.
#[inline]
pub(crate) fn leading_number(text: &[u8]) -> Option<(u64, usize)> {
    const MAX_DIGITS: usize = 18;
    let (mut number, mut length) = (0_u64, 0);
    for chunk in text.as_chunks::<8>().0 {
        let digits = u64::from_le_bytes(*chunk) ^ ZEROS;
        let found = count(digits);
        if length + found > MAX_DIGITS {
            return None;
        }
        // Pad with leading zeros, then combine the digits into groups of two, four and eight.
        let aligned = digits.checked_shl(u32::try_from(64 - 8 * found).ok()?).unwrap_or_default();
        let pairs = (aligned.wrapping_mul(10).wrapping_add(aligned >> 8)) & 0x00ff_00ff_00ff_00ff;
        let fours = (pairs.wrapping_mul(100).wrapping_add(pairs >> 16)) & 0x0000_ffff_0000_ffff;
        let value = (fours.wrapping_mul(10_000).wrapping_add(fours >> 32)) & 0xffff_ffff;
        number = number * POWERS.get(found)? + value;
        length += found;
        if found < chunk.len() {
            return Some((number, length));
        }
    }
    for digit in text.as_chunks::<8>().1.iter().take_while(|byte| byte.is_ascii_digit()) {
        length += 1;
        number =
            if length > MAX_DIGITS { return None } else { number * 10 + u64::from(digit - b'0') };
    }
    Some((number, length))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn digits_are_parsed_up_to_the_first_other_byte() {
        for length in 0..28 {
            let digits: String = "9012345678".chars().cycle().take(length).collect();
            let number =
                if length == 0 { Some(0) } else { digits.parse().ok().filter(|_| length <= 18) };
            assert_eq!(leading_digits(digits.as_bytes()), length);
            assert_eq!(
                leading_number(digits.as_bytes()),
                number.map(|number| (number, length)),
                "{digits}"
            );
            for other in (0..=u8::MAX).filter(|byte| !byte.is_ascii_digit()) {
                for suffix in [&b""[..], b"7", b"12345678"] {
                    let text = [digits.as_bytes(), &[other], suffix].concat();
                    assert_eq!(leading_digits(&text), length, "{length} {other}");
                    assert_eq!(
                        leading_number(&text),
                        number.map(|number| (number, length)),
                        "{digits} {other}"
                    );
                }
            }
        }
    }
}
