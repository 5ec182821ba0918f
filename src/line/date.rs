//! Parses dates: ISO, capnslog, Go's log, syslog in several languages, klog, the kernel's, and
//! zap's epochs.
//!
//! Most parsers read the start of a text, and return the date and the rest of the text.

use jiff::civil::Time;
use jiff::tz::Offset;
use jiff::{SignedDuration, Timestamp};

use super::stamp::{Stamp, When};
use crate::{
    line::{
        digits::{POWERS, leading_number},
        month::{MAX_MONTH_LEN, month},
    },
    text::split_at_mark,
};

/// Parses a date such as `2021-03-01T10:15:02.123Z`.
///
/// Also accepts a space for `T`, the slashes of Go's log, `+0100`, `+01:00` or no zone, and any
/// number of digits after `.` or `,`.
pub(crate) fn iso(text: &str) -> Option<(Stamp<'_>, &str)> {
    let mut cursor = Cursor::new(text);
    let year = cursor.number(4)?;
    let dash = cursor.one_of(b"-/")?;
    let month = cursor.number(2)?;
    cursor.one_of(&[dash])?;
    let day = cursor.number(2)?;
    cursor.one_of(b"T t")?;
    let time = cursor.time_of_day()?;
    let offset = cursor.offset();
    cursor.stamp(When::new(
        Some(i16::try_from(year).ok()?),
        to_i8(month)?,
        to_i8(day)?,
        time,
        offset,
    )?)
}

/// Parses a date without a year, as syslog and `journalctl -o short` print it in the host's locale.
pub(crate) fn syslog(text: &str) -> Option<(Stamp<'_>, &str)> {
    let (month, name) = leading_month(text)?;
    let mut cursor = Cursor { text, at: name };
    cursor.spaces()?;
    let day = cursor.up_to_two_digits()?;
    cursor.spaces()?;
    let time = cursor.time_of_day()?;
    cursor.stamp(When::new(None, month, to_i8(day)?, time, None)?)
}

/// Parses journald's long format, `Sun 2026-11-22 22:18:20.000022 UTC`. Its weekdays are English in
/// every locale.
pub fn full(text: &str) -> Option<(Stamp<'_>, &str)> {
    const DAYS: [&str; 7] = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];
    let (day, date) = text.split_at_checked("Mon".len())?;
    let date = date.strip_prefix(' ').filter(|_| DAYS.contains(&day))?;
    let (stamp, rest) = iso(date)?;
    let (zone, _) = rest.strip_prefix(' ')?.split_once(' ')?;
    let offset = match zone {
        "UTC" => Some(Offset::UTC),
        _ if zone.starts_with(['+', '-']) => Cursor::new(zone).offset(),
        _ if !zone.is_empty()
            && zone.len() <= 6
            && zone.bytes().all(|b| b.is_ascii_alphabetic()) =>
        {
            None
        }
        _ => return None,
    };
    let end = day.len() + 1 + stamp.as_read().len() + 1 + zone.len();
    let (as_read, rest) = text.split_at_checked(end)?;
    let (month, day) = stamp.when().month_day();
    let when = When::new(stamp.when().year(), month, day, stamp.when().time(), offset)?;
    Some((Stamp::new(as_read, when), rest))
}

/// Parses klog's `0617 07:19:43.826693`.
pub(crate) fn klog(text: &str) -> Option<(Stamp<'_>, &str)> {
    let mut cursor = Cursor::new(text);
    let month = cursor.number(2)?;
    let day = cursor.number(2)?;
    cursor.one_of(b" ")?;
    let time = cursor.time_of_day()?;
    cursor.stamp(When::new(None, to_i8(month)?, to_i8(day)?, time, None)?)
}

/// Parses zap's `ts`: an ISO date, or an epoch in seconds with a fraction or in milli-, micro- or
/// nanoseconds.
pub(crate) fn zap(value: &str) -> Option<Stamp<'_>> {
    if let Some((stamp, "")) = iso(value) {
        return Some(stamp);
    }
    let (whole, fraction) = value.split_once('.').unwrap_or((value, ""));
    let instant = if whole.len() >= 9 && value.bytes().all(|b| b.is_ascii_digit() || b == b'.') {
        let whole: i128 = whole.parse().ok()?;
        // A current epoch has 10 digits in seconds, 13 in milli-, 16 in micro- and 19 in
        // nanoseconds.
        let unit = match whole.checked_ilog10().unwrap_or_default() {
            ..=10 => 1_000_000_000,
            11..=13 => 1_000_000,
            14..=16 => 1_000,
            _ => 1,
        };
        let nanos =
            if unit == 1_000_000_000 { i128::from(fraction_nanos(fraction.as_bytes())) } else { 0 };
        Timestamp::from_nanosecond(whole * unit + nanos).ok()?
    } else if value.contains(['e', 'E']) {
        // Go prints large floats with an exponent: 1.6123456781e+09.
        let seconds: f64 = value.parse().ok().filter(|s: &f64| (1e8..1e11).contains(s))?;
        Timestamp::from_duration(SignedDuration::try_from_secs_f64(seconds).ok()?).ok()?
    } else {
        return None;
    };
    Some(Stamp::new(value, When::from_instant(instant)))
}

/// Parses the time that a log store prints: an ISO date, an epoch, or Kibana's
/// `Dec 21, 2026 @ 02:39:50.000`.
pub(crate) fn of_store(text: &str) -> Option<When> {
    let kibana = || {
        let (month, name) = leading_month(text)?;
        let mut cursor = Cursor { text, at: name };
        cursor.spaces()?;
        let day = cursor.up_to_two_digits()?;
        cursor.one_of(b",")?;
        cursor.spaces()?;
        let year = i16::try_from(cursor.number(4)?).ok()?;
        cursor.spaces()?;
        cursor.one_of(b"@")?;
        cursor.spaces()?;
        When::new(Some(year), month, to_i8(day)?, cursor.time_of_day()?, None)
    };
    // Other long numbers are ids and offsets. etcd was first released in 2013.
    let is_recent = |when: &When| when.year().is_some_and(|year| (2013..2100).contains(&year));
    let epoch = || Some(zap(text)?.when()).filter(is_recent);
    iso(text).map(|(stamp, _)| stamp.when()).or_else(epoch).or_else(kibana)
}

/// Formats a date with a year so that [`iso`] parses it again.
pub(crate) fn to_iso(when: &When) -> Option<String> {
    when.instant().map(|at| at.to_string()).or_else(|| Some(when.civil()?.to_string()))
}

/// Adds the seconds (two digits and an optional fraction) at the start of `text` to the start of a
/// minute.
#[inline]
pub(crate) fn within_minute(minute: &When, text: &[u8]) -> Option<When> {
    let [tens @ b'0'..=b'9', ones @ b'0'..=b'9', rest @ ..] = text else { return None };
    // A leap second counts as second 59.
    let second = ((tens - b'0') * 10 + (ones - b'0')).min(59);
    let nanos = if let [b'.' | b',', digits @ ..] = rest { fraction_nanos(digits) } else { 0 };
    Some(minute.after(second.into(), nanos))
}

/// Returns the month at the start of `text` and the length of its name.
fn leading_month(text: &str) -> Option<(i8, usize)> {
    let end = text.bytes().take(MAX_MONTH_LEN + 1).position(|byte| byte == b' ')?;
    let (name, rest) = text.split_at_checked(end)?;
    // A day is quicker to recognize than a month in any language.
    let has_day = matches!(
        rest.as_bytes().trim_ascii_start(),
        [b'0'..=b'9', b' ' | b',', ..] | [b'0'..=b'9', _, b' ' | b',', ..]
    );
    if end < 2 || !has_day {
        return None;
    }
    month(name).map(|month| (month, end))
}

fn to_i8(number: u32) -> Option<i8> {
    i8::try_from(number).ok()
}

#[inline]
fn fraction_nanos(digits: &[u8]) -> i32 {
    const PLACES: usize = 9;
    let (number, length) = match leading_number(digits) {
        Some((number, length)) if length <= PLACES => (number, length),
        // Digits beyond nanoseconds are ignored.
        _ => leading_number(digits.get(..PLACES).unwrap_or_default()).unwrap_or_default(),
    };
    POWERS
        .get(PLACES - length)
        .and_then(|power| i32::try_from(number * power).ok())
        .unwrap_or_default()
}

struct Cursor<'a> {
    text: &'a str,
    at: usize,
}

impl<'a> Cursor<'a> {
    fn new(text: &'a str) -> Self {
        Self { text, at: 0 }
    }

    fn peek(&self) -> Option<u8> {
        self.text.as_bytes().get(self.at).copied()
    }

    fn one_of(&mut self, allowed: &[u8]) -> Option<u8> {
        let byte = self.peek().filter(|byte| allowed.contains(byte))?;
        self.at += 1;
        Some(byte)
    }

    fn digit(&mut self) -> Option<u32> {
        let byte = self.peek().filter(u8::is_ascii_digit)?;
        self.at += 1;
        Some(u32::from(byte - b'0'))
    }

    fn number(&mut self, digits: usize) -> Option<u32> {
        let mut number = 0;
        for _ in 0..digits {
            number = number * 10 + self.digit()?;
        }
        Some(number)
    }

    fn up_to_two_digits(&mut self) -> Option<u32> {
        let first = self.digit()?;
        Some(self.digit().map_or(first, |second| first * 10 + second))
    }

    fn spaces(&mut self) -> Option<()> {
        self.one_of(b" ")?;
        while self.one_of(b" ").is_some() {}
        Some(())
    }

    fn time_of_day(&mut self) -> Option<Time> {
        let hour = self.number(2)?;
        self.one_of(b":")?;
        let minute = self.number(2)?;
        self.one_of(b":")?;
        let (second, nanos) = self.second()?;
        Time::new(to_i8(hour)?, to_i8(minute)?, second, nanos).ok()
    }

    /// Parses the seconds and their fraction in nanoseconds.
    fn second(&mut self) -> Option<(i8, i32)> {
        // A leap second counts as second 59.
        let second = self.number(2)?.min(59);
        let mut nanos = 0;
        if matches!(self.peek(), Some(b'.' | b',')) {
            let digits = self.text.get(self.at + 1..)?;
            let count = digits.bytes().take_while(u8::is_ascii_digit).count();
            if count > 0 {
                nanos = fraction_nanos(digits.as_bytes());
                self.at += 1 + count;
            }
        }
        Some((to_i8(second)?, nanos))
    }

    /// Parses `Z`, `+0100`, `+01:00` or `+01`. Consumes nothing on failure.
    fn offset(&mut self) -> Option<Offset> {
        let start = self.at;
        let read = self.try_offset();
        if read.is_none() {
            self.at = start;
        }
        read
    }

    fn try_offset(&mut self) -> Option<Offset> {
        let sign = match self.one_of(b"Zz+-")? {
            b'-' => -1,
            b'+' => 1,
            _ => return Some(Offset::UTC),
        };
        let hours = self.number(2)?;
        let _ = self.one_of(b":");
        let minutes =
            if self.peek().is_some_and(|b| b.is_ascii_digit()) { self.number(2)? } else { 0 };
        Offset::from_seconds(sign * i32::try_from(hours * 3600 + minutes * 60).ok()?).ok()
    }

    fn stamp(self, when: When) -> Option<(Stamp<'a>, &'a str)> {
        let (as_read, rest) = self.text.split_at_checked(self.at)?;
        Some((Stamp::new(as_read, when), rest))
    }
}

/// Parses the date of `dmesg -T`, `[Sun Nov 22 16:00:00 2026] `, which has a year but no zone.
pub(crate) fn dmesg(text: &str) -> Option<(Stamp<'_>, &str)> {
    let inner = text.strip_prefix('[')?;
    let (as_read, rest) = split_at_mark(inner, "] ")?;
    let (_, date) = as_read.split_once(' ')?;
    let (stamp, year) = syslog(date.trim_start())?;
    let year = year.trim().parse().ok()?;
    let (month, day) = stamp.when().month_day();
    Some((Stamp::new(as_read, When::new(Some(year), month, day, stamp.when().time(), None)?), rest))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_zap_time_format_is_parsed() {
        for (text, instant) in [
            ("2022-02-22T09:08:14.783-0700", "2022-02-22T16:08:14.783Z"),
            ("2023-05-04T10:15:02.123456Z", "2023-05-04T10:15:02.123456Z"),
            ("2023-05-04T10:15:02.6789Z", "2023-05-04T10:15:02.6789Z"),
            ("2023-05-04T10:15:02Z", "2023-05-04T10:15:02Z"),
            ("2023-05-04T10:15:02.5+05:30", "2023-05-04T04:45:02.5Z"),
            ("1612345678.123", "2021-02-03T09:47:58.123Z"),
            ("1612345678", "2021-02-03T09:47:58Z"),
            ("1612345678123", "2021-02-03T09:47:58.123Z"),
            ("1612345678123456789", "2021-02-03T09:47:58.123456789Z"),
            ("1.612345678e+09", "2021-02-03T09:47:58Z"),
        ] {
            assert_eq!(
                zap(text).and_then(|s| s.instant()).map(|t| t.to_string()).as_deref(),
                Some(instant),
                "{text}"
            );
        }
        for text in [
            "",
            "yesterday",
            "12",
            "2023-13-04T10:15:02Z",
            "2023-05-04T25:15:02Z",
            "1e400",
            "99999999999999999999999999",
        ] {
            assert_eq!(zap(text), None, "{text}");
        }
    }

    #[test]
    fn month_names_of_other_locales_are_parsed() {
        for (name, number) in [
            ("Mar", 3),
            ("3月", 3),
            ("12月", 12),
            ("Mär", 3),
            ("août", 8),
            ("févr.", 2),
            ("Okt", 10),
            ("дек", 12),
        ] {
            assert_eq!(month(name), Some(number), "{name}");
        }
        for name in ["13月", "Foo", "", "0월"] {
            assert_eq!(month(name), None, "{name}");
        }
    }
}
