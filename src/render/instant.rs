//! Formats times for people, such as `2026-11-22 16:22:24 UTC`. In a range, a shared date is
//! printed once.

use jiff::Timestamp;

use super::backticks::Backticks;

/// Month names as syslog writes them.
pub(super) const MONTHS: &[&str] =
    &["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

/// Formats a time in whole seconds, and in UTC if it has a zone. Other text is returned unchanged.
pub(super) fn readable(time: &str) -> String {
    match time.parse::<Timestamp>() {
        Ok(at) if instant_at(time) == Some(time.len()) => {
            at.strftime("%Y-%m-%d %H:%M:%S UTC").to_string()
        }
        // A time without a zone, as written in a log.
        _ => match time.rsplit_once('.') {
            Some((whole, fraction))
                if whole.contains(':') && fraction.bytes().all(|b| b.is_ascii_digit()) =>
            {
                whole.to_owned()
            }
            _ => time.to_owned(),
        },
    }
}

/// Reformats the timestamps of a sentence for readability. Text in backticks is a quoted line or a
/// command, and stays as it is.
pub(super) fn in_sentence(words: &str) -> String {
    let (mut out, mut rest) = (String::with_capacity(words.len()), words);
    while let Some((before, quoted, behind)) = Backticks::Code.next_code(rest) {
        out.extend([&with_readable_times(before), "`", quoted, "`"]);
        rest = behind;
    }
    out + &with_readable_times(rest)
}

fn with_readable_times(words: &str) -> String {
    let (mut out, mut rest) = (String::with_capacity(words.len()), words);
    while let Some(at) = rest.bytes().position(|byte| byte.is_ascii_digit()) {
        let (before, number) = rest.split_at(at);
        out.push_str(before);
        let is_inside = out.ends_with(|before: char| before.is_ascii_alphanumeric());
        let end = instant_at(number).or_else(|| klog_time_at(number)).filter(|_| !is_inside);
        let (time, behind) = number.split_at(end.unwrap_or(1));
        match end {
            Some(_) => out.push_str(&with_month(readable(time))),
            None => out.push_str(time),
        }
        rest = behind;
    }
    out + rest
}

/// Returns the length of a klog timestamp, such as `1023 12:26:55.231545`, at the start of `words`.
fn klog_time_at(words: &str) -> Option<usize> {
    const FORM: &str = "0000 00:00:00.000000";
    (begins_like(words, FORM) && day_of(words.get(..4)?).is_some()).then_some(FORM.len())
}

/// Turns klog's `1023 12:26:55`, which is not recognizable as a date outside its line, into
/// `Oct 23 12:26:55`.
fn with_month(time: String) -> String {
    let named =
        time.split_once(' ').filter(|(date, _)| date.len() == 4).and_then(|(date, clock)| {
            let (_, (month, day)) = day_of(date)?;
            Some(format!("{} {day} {clock}", MONTHS.get(usize::from(month) - 1)?))
        });
    named.unwrap_or(time)
}

/// Whether `words` begins with the pattern `form`, in which `0` matches any digit.
fn begins_like(words: &str, form: &str) -> bool {
    let is_like =
        |(byte, like): (u8, u8)| if like == b'0' { byte.is_ascii_digit() } else { byte == like };
    words.len() >= form.len() && words.bytes().zip(form.bytes()).all(is_like)
}

/// Returns the length of an RFC 3339 timestamp at the start of `words`.
fn instant_at(words: &str) -> Option<usize> {
    const FORM: &str = "0000-00-00T00:00:00";
    if !begins_like(words, FORM) {
        return None;
    }
    let after_seconds = words.get(FORM.len()..)?;
    let zone = after_seconds.strip_prefix('.').map_or(after_seconds, |fraction| {
        fraction.trim_start_matches(|c: char| c.is_ascii_digit())
    });
    let forms = ["Z", "+0000", "+00:00", "-0000", "-00:00"];
    let form = forms.into_iter().find(|form| begins_like(zone, form))?;
    Some(words.len() - zone.len() + form.len())
}

/// Formats both ends of a time range, printing a shared date and zone only once. If the ends are
/// equal, both are complete.
pub(super) fn span(from: &str, to: &str) -> [String; 2] {
    let (from, to) = in_one_form(readable(from), readable(to));
    let (from, to) = (with_month(from), with_month(to));
    let parts = |time: &str| {
        let (time, zone) = time.strip_suffix(" UTC").map_or((time, ""), |time| (time, " UTC"));
        time.rsplit_once(' ').map(|(day, clock)| (day.to_owned(), clock.to_owned(), zone))
    };
    match (parts(&from), parts(&to)) {
        (Some((day, begin, zone)), Some((same, end, other)))
            if from != to && day == same && zone == other =>
        {
            [format!("{day} {begin}"), format!("{end}{zone}")]
        }
        _ => [from, to],
    }
}

/// Formats both ends like `2025-06-12 01:10:45` if only one has a year and the other looks like
/// `0612 01:10:45` or `6月 12 01:10:45`, or if only one has slashes.
fn in_one_form(from: String, to: String) -> (String, String) {
    let [begin, end] = [&from, &to]
        .map(|time| time.split_once(':').and_then(|(head, _)| day_of(head.rsplit_once(' ')?.0)));
    let (Some((first, day)), Some((last, other))) = (begin, end) else { return (from, to) };
    // A missing year is that of the other end, unless the range crosses a New Year.
    let turn = i16::from(other < day);
    let years = match (first, last) {
        (Some(first), None) => (first, first.saturating_add(turn)),
        (None, Some(last)) => (last.saturating_sub(turn), last),
        (Some(first), Some(last)) if from.contains('/') != to.contains('/') => (first, last),
        _ => return (from, to),
    };
    let in_form = |time: &str, year: i16, (month, day): (u8, u8)| {
        let clock = time
            .split_once(':')
            .and_then(|(head, _)| time.get(head.rfind(' ')? + 1..))
            .unwrap_or_default();
        format!("{year:04}-{month:02}-{day:02} {clock}")
    };
    (in_form(&from, years.0, day), in_form(&to, years.1, other))
}

/// Parses the year, if any, month and day of `2025-06-12`, `Jun 12`, `6月 12` or `0612`.
fn day_of(date: &str) -> Option<(Option<i16>, (u8, u8))> {
    let (year, month, day) =
        match date.split(['-', '/', ' ']).filter(|part| !part.is_empty()).collect::<Vec<_>>()[..] {
            [year, month, day] => (Some(year.parse().ok()?), month.parse().ok()?, day),
            [month, day] => (None, month_of(month)?, day),
            [date] if date.len() == 4 => (None, date.get(..2)?.parse().ok()?, date.get(2..)?),
            _ => return None,
        };
    let day = day.parse().ok()?;
    ((1..=12).contains(&month) && (1..=31).contains(&day)).then_some((year, (month, day)))
}

/// Parses a month name such as `Jun` or `6月`.
fn month_of(name: &str) -> Option<u8> {
    let known =
        || MONTHS.iter().zip(1..).find_map(|(known, month)| (*known == name).then_some(month));
    name.strip_suffix('月').and_then(|month| month.parse().ok()).or_else(known)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn instants_are_written_as_people_write_them_and_everything_else_stays() {
        assert_eq!(readable("2026-11-26T02:23:02.771353Z"), "2026-11-26 02:23:02 UTC");
        assert_eq!(readable("2026-11-26T02:23:02+0000"), "2026-11-26 02:23:02 UTC");
        assert_eq!(readable("2026-11-26T10:23:02.77+08:00"), "2026-11-26 02:23:02 UTC");
        assert_eq!(readable("Aug 28 09:36:01"), "Aug 28 09:36:01");
        assert_eq!(
            in_sentence(
                "10.0.0.1 took 0.5 s, last at 2026-11-26T02:23:02.771353Z. Then v3.5.1 came, é."
            ),
            "10.0.0.1 took 0.5 s, last at 2026-11-26 02:23:02 UTC. Then v3.5.1 came, é."
        );
        assert_eq!(
            in_sentence("last at 1023 12:26:55.231545. In 2019 12:26:55.231545"),
            "last at Oct 23 12:26:55. In 2019 12:26:55.231545"
        );
        assert_eq!(
            in_sentence("It ended at 2026-11-26T02:23:02. Then…"),
            "It ended at 2026-11-26T02:23:02. Then…"
        );
    }

    #[test]
    fn a_quoted_line_keeps_its_times() {
        let time = "2026-11-26T02:23:02.771Z";
        let line = format!(r#"{{"level":"fatal","ts":"{time}","msg":"no"}}"#);
        for words in [&crate::words::EN, &crate::words::ZH] {
            let values = [("place", time.to_owned()), ("line", line.clone())];
            let shown = in_sentence(&crate::words::fill(words.trouble.ended, &values.into()));
            assert!(shown.contains(&line) && shown.contains("2026-11-26 02:23:02 UTC"), "{shown}");
        }
    }

    #[test]
    fn a_shared_date_is_printed_once() {
        let both = |from, to| span(from, to).join(" to ");
        assert_eq!(
            both("2026-11-26T02:23:02Z", "2026-11-26T02:24:02.5Z"),
            "2026-11-26 02:23:02 to 02:24:02 UTC"
        );
        assert_eq!(
            both("2026-11-26T02:23:02Z", "2026-11-27T02:24:02Z"),
            "2026-11-26 02:23:02 UTC to 2026-11-27 02:24:02 UTC"
        );
        assert_eq!(both("Aug 28 09:36:01", "Aug 28 09:36:05"), "Aug 28 09:36:01 to 09:36:05");
        assert_eq!(
            both("2026-11-22 16:07:12.724782", "2026-11-22 16:07:17.477856"),
            "2026-11-22 16:07:12 to 16:07:17"
        );
    }

    #[test]
    fn a_moment_keeps_its_zone() {
        let moment = "2026-11-26T02:23:02Z";
        assert_eq!(
            span(moment, "2026-11-26T02:23:02.5Z"),
            ["2026-11-26 02:23:02 UTC", "2026-11-26 02:23:02 UTC"]
        );
    }

    #[test]
    fn both_ends_get_the_same_format_if_one_has_a_year() {
        let both = |from, to| span(from, to).join(" to ");
        assert_eq!(
            both("2025-06-12 01:10:45.1", "0612 01:10:46.000001"),
            "2025-06-12 01:10:45 to 01:10:46"
        );
        assert_eq!(
            both("2025-06-11 09:21:33", "6月 12 09:21:33"),
            "2025-06-11 09:21:33 to 2025-06-12 09:21:33"
        );
        assert_eq!(
            both("Dec 31 23:59:59", "2026/01/01 00:00:03"),
            "2025-12-31 23:59:59 to 2026-01-01 00:00:03"
        );
        assert_eq!(
            both("Jun  2 01:00:00", "Jun  3 01:00:00"),
            "Jun  2 01:00:00 to Jun  3 01:00:00"
        );
        assert_eq!(both("10.0.0.1 up", "v3.5: on"), "10.0.0.1 up to v3.5: on");
    }
}
