//! Durations as Go prints them: `87µs`, `152.3ms`, `1m2.5s`.

use std::time::Duration;

use crate::line::digits::{POWERS, leading_number};

/// Nanoseconds of each unit. Go prints the micro sign U+00B5; keyboards and web pages also give the
/// Greek letter U+03BC.
const UNITS: [(&str, u128); 8] = [
    ("ns", 1),
    ("us", 1_000),
    ("\u{b5}s", 1_000),
    ("\u{3bc}s", 1_000),
    ("ms", 1_000_000),
    ("s", 1_000_000_000),
    ("m", 60_000_000_000),
    ("h", 3_600_000_000_000),
];

/// Maximum number of fraction digits used. Further digits are below a nanosecond, even for hours.
const FRACTION_DIGITS: usize = 18;

/// Parses a Go duration, as `time.Duration.String` prints and `time.ParseDuration` accepts it,
/// truncated to nanoseconds. Rejects negative values, values without a unit (except `0`), and
/// values beyond Go's limit of about 292 years.
pub fn go_duration(text: &str) -> Option<Duration> {
    parse_short(text).or_else(|| parse_general(text))
}

fn parse_general(text: &str) -> Option<Duration> {
    let mut rest = text.strip_prefix('+').unwrap_or(text);
    if rest == "0" {
        return Some(Duration::ZERO);
    }
    if rest.is_empty() {
        return None;
    }
    let mut nanos: u128 = 0;
    while !rest.is_empty() {
        let (part, after) = component(rest)?;
        nanos = nanos.checked_add(part)?;
        rest = after;
    }
    // Go holds nanoseconds in an i64.
    let nanos = u64::try_from(nanos).ok().filter(|n| i64::try_from(*n).is_ok())?;
    Some(Duration::from_nanos(nanos))
}

/// The fast path of [`go_duration`], for a text that [`leading_duration`] accepts in full.
fn parse_short(text: &str) -> Option<Duration> {
    leading_duration(text.as_bytes())
        .filter(|(_, length)| *length == text.len())
        .map(|(duration, _)| duration)
}

/// Parses a leading short duration and returns it with its length. Short means a single unit of at
/// most a second, with up to nine digits on each side of the point, as in most of etcd's logs.
#[inline]
pub(super) fn leading_duration(text: &[u8]) -> Option<(Duration, usize)> {
    const MAX_DIGITS: usize = 9;
    let number = |text: &[u8]| leading_number(text).filter(|(_, length)| *length <= MAX_DIGITS);
    let (whole, length) = number(text).filter(|(_, length)| *length > 0)?;
    let rest = text.get(length..)?;
    let (fraction, digits, unit) = match rest {
        [b'.', rest @ ..] => {
            let (fraction, length) = number(rest)?;
            (fraction, length, rest.get(length..)?)
        }
        _ => (0, 0, rest),
    };
    // The decimal places of a nanosecond in this unit, and the length of the unit's name.
    let (places, name) = match unit {
        [b'm', b's', ..] => (6, 2),
        [b's', ..] => (9, 1),
        [b'u', b's', ..] => (3, 2),
        [0xc2, 0xb5, b's', ..] | [0xce, 0xbc, b's', ..] => (3, 3),
        [b'n', b's', ..] => (0, 2),
        _ => return None,
    };
    let fraction = match POWERS.get(places - digits.min(places)) {
        Some(power) if digits <= places => fraction * power,
        _ => fraction / POWERS.get(digits - places)?,
    };
    Some((
        Duration::from_nanos(whole * POWERS.get(places)? + fraction),
        text.len() - unit.len() + name,
    ))
}

/// Parses one number with its unit. Returns the nanoseconds and the rest.
fn component(text: &str) -> Option<(u128, &str)> {
    let (whole, rest) = digits(text);
    let (fraction, rest) = match rest.strip_prefix('.') {
        Some(rest) => digits(rest),
        None => ("", rest),
    };
    if whole.is_empty() && fraction.is_empty() {
        return None;
    }
    let unit_end = rest.find(|c: char| c.is_ascii_digit() || c == '.').unwrap_or(rest.len());
    let (unit, rest) = rest.split_at_checked(unit_end)?;
    let (_, size) = UNITS.iter().find(|(name, _)| *name == unit)?;
    let whole: u64 = if whole.is_empty() { 0 } else { whole.parse().ok()? };
    let fraction = fraction_of(fraction, *size)?;
    Some((u128::from(whole) * size + fraction, rest))
}

fn digits(text: &str) -> (&str, &str) {
    let end = text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len());
    text.split_at_checked(end).unwrap_or((text, ""))
}

fn fraction_of(digits: &str, unit: u128) -> Option<u128> {
    let digits = digits.get(..FRACTION_DIGITS).unwrap_or(digits);
    if digits.is_empty() {
        return Some(0);
    }
    let scale = 10u128.checked_pow(u32::try_from(digits.len()).ok()?)?;
    Some(digits.parse::<u128>().ok()? * unit / scale)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_form_go_prints_is_read_to_the_nanosecond() {
        for (text, nanos) in [
            ("0", 0),
            ("0s", 0),
            ("1ns", 1),
            ("87\u{b5}s", 87_000),
            ("87\u{3bc}s", 87_000),
            ("1.5us", 1_500),
            ("1.5\u{b5}s", 1_500),
            ("152.3ms", 152_300_000),
            ("30.106716ms", 30_106_716),
            ("1.516917875s", 1_516_917_875),
            ("5.001s", 5_001_000_000),
            ("1m2.5s", 62_500_000_000),
            ("1h0m0s", 3_600_000_000_000),
            ("2562047h47m16.854775807s", 9_223_372_036_854_775_807),
            (".5s", 500_000_000),
            ("0.1234567899s", 123_456_789),
            ("100000h0m0.000000001s", 360_000_000_000_000_001),
        ] {
            assert_eq!(go_duration(text), Some(Duration::from_nanos(nanos)), "{text}");
        }
    }

    #[test]
    fn short_durations_are_the_same_as_those_of_any_length() {
        let mut short_ones = 0;
        for whole in ["", "0", "7", "007", "999999999", "1234567890"] {
            for fraction in ["", ".", ".5", ".000001", ".999999999", ".1234567891"] {
                for unit in
                    ["ns", "us", "\u{b5}s", "\u{3bc}s", "ms", "s", "m", "h", "", "sec", "s1ms"]
                {
                    let text = format!("{whole}{fraction}{unit}");
                    if let Some(duration) = parse_short(&text) {
                        short_ones += 1;
                        assert_eq!(Some(duration), parse_general(&text), "{text}");
                    }
                }
            }
        }
        assert_eq!(short_ones, 4 * 5 * 6);
    }

    #[test]
    fn invalid_go_durations_are_rejected() {
        for text in [
            "",
            "-1s",
            "1",
            "s",
            ".s",
            "1 s",
            "1sec",
            "1m 2s",
            "5d",
            "1..5s",
            "2562048h",
            "99999999999999999999s",
            "１s",
            "1s,",
            "NaN",
            "+",
        ] {
            assert_eq!(go_duration(text), None, "{text}");
        }
    }
}
