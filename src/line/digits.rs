//! Digits at the beginning of a text, eight at a time: they are asked for in each date, each duration and each number of a log.

const ZEROS: u64 = 0x3030_3030_3030_3030;
const HIGHS: u64 = 0x8080_8080_8080_8080;

/// Powers of ten, as far as one number is read at once.
pub(crate) const POWERS: [u64; 10] = [1, 10, 100, 1_000, 10_000, 100_000, 1_000_000, 10_000_000, 100_000_000, 1_000_000_000];

/// How many of eight bytes are digits, up to the first other one; they are given without their zero.
#[inline]
fn count(digits: u64) -> usize {
    /// What lifts all but 0 to 9 over the highest bit of a byte, and no byte over the next.
    const LIFT: u64 = 0x7676_7676_7676_7676;
    let others = (((digits & !HIGHS) + LIFT) | digits) & HIGHS;
    // Without another one these are 64 zeros.
    usize::try_from(others.trailing_zeros() / 8).unwrap_or_default()
}

/// How many digits a text begins with.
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

/// The number that a text begins with, and how many digits it has: 0 and none where there is no digit. None for more than 18.
#[inline]
pub(crate) fn leading_number(text: &[u8]) -> Option<(u64, usize)> {
    const MOST_DIGITS: usize = 18;
    let (mut number, mut length) = (0_u64, 0);
    for chunk in text.as_chunks::<8>().0 {
        let digits = u64::from_le_bytes(*chunk) ^ ZEROS;
        let found = count(digits);
        if length + found > MOST_DIGITS {
            return None;
        }
        // In front stand as many zeros as digits are missing; then pairs are put together, pairs of these, and the halves.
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
        number = if length > MOST_DIGITS { return None } else { number * 10 + u64::from(digit - b'0') };
    }
    Some((number, length))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn digits_are_counted_and_read_up_to_whatever_else_stands_there() {
        for length in 0..28 {
            let digits: String = "9012345678".chars().cycle().take(length).collect();
            let number = if length == 0 { Some(0) } else { digits.parse().ok().filter(|_| length <= 18) };
            assert_eq!(leading_digits(digits.as_bytes()), length);
            assert_eq!(leading_number(digits.as_bytes()), number.map(|number| (number, length)), "{digits}");
            for other in (0..=u8::MAX).filter(|byte| !byte.is_ascii_digit()) {
                for behind in [&b""[..], b"7", b"12345678"] {
                    let text = [digits.as_bytes(), &[other], behind].concat();
                    assert_eq!(leading_digits(&text), length, "{length} {other}");
                    assert_eq!(leading_number(&text), number.map(|number| (number, length)), "{digits} {other}");
                }
            }
        }
    }
}
