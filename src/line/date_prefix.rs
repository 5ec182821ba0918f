//! Recognizes lines that begin with a date, even a truncated or masked one that `date` cannot
//! parse.

use super::month::{MAX_MONTH_LEN, month};
use crate::text::is_number;

/// Whether a line starts with the date of a log: ISO, Go's, klog's, dmesg's or syslog's, with or
/// without a priority such as `<30>`.
pub(crate) fn is_dated(text: &str) -> bool {
    starts_with_iso_date(text.as_bytes())
        || starts_with_klog_date(text.as_bytes())
        || starts_like(text.as_bytes(), "[0000-00-00")
        || starts_with_syslog_date(text)
        || (text.starts_with('<')
            && text
                .get(1..)
                .and_then(|rest| rest.split_once('>'))
                .is_some_and(|(n, rest)| n.len() <= 3 && starts_with_syslog_date(rest)))
        || (text.starts_with("[ ")
            && text.get(..20).is_some_and(|start| start.contains("] ") && start.contains('.')))
}

/// Whether `text` starts with `pattern`, in which `0` matches any digit and `?` any byte.
#[inline]
pub(super) fn starts_like(text: &[u8], pattern: &str) -> bool {
    let matches = |(expected, byte): (u8, &u8)| match expected {
        b'0' => byte.is_ascii_digit(),
        b'?' => true,
        _ => *byte == expected,
    };
    text.len() >= pattern.len() && pattern.bytes().zip(text).all(matches)
}

/// Whether `text` starts with a numeric date and a time: `2026-08-28T09:36`, `2026/08/28 09:36`.
pub(super) fn starts_with_iso_date(text: &[u8]) -> bool {
    match text.get(4) {
        Some(b'-') => starts_like(text, "0000-00-00?00:00"),
        Some(b'/') => starts_like(text, "0000/00/00?00:00"),
        _ => false,
    }
}

/// Whether `text` starts with klog's level and day, in any case: `E0828 `.
pub(super) fn starts_with_klog_day(text: &[u8]) -> bool {
    text.first().is_some_and(|level| b"IWEFD".contains(&level.to_ascii_uppercase()))
        && starts_like(text, "?0000 ")
}

/// Whether `text` starts with klog's level, day and time, in any case: `E0828 09:36`.
pub(crate) fn starts_with_klog_date(text: &[u8]) -> bool {
    starts_with_klog_day(text) && starts_like(text, "?0000 00:00")
}

/// Whether `text` starts with a syslog date, in any case and locale: `Aug 28 09:36:01`,
/// `11月 22 09:36:01`.
///
/// After a known month the time may be masked (`xx:xx:xx`). Before a real time, any three letters
/// count as a month of an unknown locale.
pub(super) fn starts_with_syslog_date(text: &str) -> bool {
    let name_len = text.bytes().take(MAX_MONTH_LEN + 1).position(|byte| byte == b' ');
    let Some((name, rest)) = name_len.and_then(|len| text.split_at_checked(len)) else {
        return false;
    };
    let rest = rest.trim_ascii_start();
    let day_len = rest.bytes().take(3).position(|byte| byte.is_ascii_whitespace());
    let Some((day, time)) = day_len.and_then(|len| rest.split_at_checked(len)) else {
        return false;
    };
    let time = time.trim_ascii_start().as_bytes();
    let may_be_month = name.len() == 3 && name.bytes().all(|byte| byte.is_ascii_alphabetic());
    is_number(day)
        && (may_be_month && starts_like(time, "00:00:00")
            || starts_like(time, "??:??:??") && month(name).is_some())
}

/// Whether a syslog date starts within the first 60 characters, as in `the log: Aug 28 09:36:01 …`.
pub(crate) fn has_syslog_date(text: &str) -> bool {
    let starts = text.char_indices().take(60).map(|(at, _)| at);
    starts.filter_map(|at| text.get(at..)).any(|rest| {
        rest.starts_with(|c: char| c.is_ascii_uppercase()) && starts_with_syslog_date(rest)
    })
}
#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numeric_dates_need_hours_and_minutes_and_may_have_any_separator() {
        for text in [
            "2026-08-28T09:36:01Z x",
            "2026-08-28_09:36 x",
            "2026/08/28T09:36 x",
            "E0828 09:36:01.5 1 x",
            "d0828 09:36:01.5 1 x",
        ] {
            assert!(is_dated(text), "{text}");
        }
        for text in
            ["2026-08-28", "2026-08-28 09: x", "2026-08/28 09:36", "E0828 x", "X0828 09:36:01"]
        {
            assert!(!is_dated(text), "{text}");
        }
    }

    #[test]
    fn syslog_dates_are_recognized_in_any_locale_and_need_seconds() {
        for text in [
            "Aug  8 09:36:01 x",
            "aug 8 09:36:01 x",
            "11月 22 09:36:01 x",
            "déc. 01 09:36:01 x",
            "sty 28 09:36:01 x",
            "Aug 28 xx:xx:xx x",
        ] {
            assert!(is_dated(text), "{text}");
        }
        for text in
            ["Aug 28 09:36 etcd went down", "Aug 2026 09:36:01", "for 10 ab:cd:ef", "Aug", ""]
        {
            assert!(!is_dated(text), "{text}");
        }
    }
}
