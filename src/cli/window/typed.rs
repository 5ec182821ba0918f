//! Reads a time as people type or paste it. Any of its year, day, time of day and zone may be
//! missing.

use jiff::{
    SignedDuration,
    civil::{Date, Time},
    tz::TimeZone,
};

use super::zone::{CHINA, TypedZone};
use crate::{
    line::{date, month::month},
    text::is_number,
};

/// Chinese words and full-width marks, with the text that is read in their place.
const CHINESE: &[(&str, &str)] = &[
    ("：", ":"),
    ("＋", "+"),
    ("凌晨", " am "),
    ("早上", " am "),
    ("上午", " am "),
    ("下午", " pm "),
    ("晚上", " evening "),
    ("中午", " noon "),
    ("左右", ""),
    ("半", "30"),
];

/// Chinese units, which may have spaces around them, with their separators.
const UNITS: &[(char, &str)] = &[
    ('年', "/"),
    ('月', "月 "),
    ('日', " "),
    ('号', " "),
    ('点', ":"),
    ('时', ":"),
    ('分', ":"),
    ('秒', " "),
];

const WEEKDAYS: &str = "monday tuesday wednesday thursday friday saturday sunday";
const MONTHS: &str =
    "january february march april may june july august september october november december";

/// A typed time.
#[derive(Clone, Debug, Default)]
pub(super) struct TypedTime {
    pub(super) year: Option<i16>,
    /// The month and the day.
    pub(super) day: Option<(i8, i8)>,
    /// The time of day, and the length of its last unit: `02:14` stands for a whole minute.
    pub(super) clock: Option<(Time, SignedDuration)>,
    pub(super) zone: Option<TypedZone>,
}

impl TypedTime {
    /// Reads a time. Every word must be understood, since an ignored one may be a zone.
    pub(super) fn read(text: &str) -> Option<Self> {
        let text = in_latin(text);
        let text = text.trim().trim_end_matches(['.', ',']);
        let text = expanded(text).unwrap_or_else(|| text.to_owned());
        Self::of_epoch(&text).or_else(|| Self::of_words(&text))
    }

    fn of_epoch(text: &str) -> Option<Self> {
        let at = date::zap(text).filter(|_| !text.contains(':'))?.when().civil()?;
        // Seconds have ten digits, and any further ones are a fraction.
        let places = text.bytes().filter(u8::is_ascii_digit).count().saturating_sub(10);
        Some(Self {
            year: Some(at.year()),
            day: Some((at.month(), at.day())),
            clock: Some((at.time(), unit_of_fraction(places))),
            zone: Some(TypedZone::exactly(TimeZone::UTC)),
        })
    }

    fn of_words(text: &str) -> Option<Self> {
        let (mut typed, mut date, mut part_of_day) = (Self::default(), Vec::new(), None);
        let text = text.to_lowercase();
        for word in text.split_whitespace().flat_map(split_at_clock) {
            let word = word.trim_matches(',');
            if word.is_empty() || position_in(WEEKDAYS, word).is_some() {
                continue;
            }
            if let Some(zone) = TypedZone::read(word) {
                // Go prints both: `+0800 CST`.
                typed.zone = typed.zone.filter(|_| zone.is_abbreviation).or(Some(zone));
            } else if ["am", "pm", "noon", "evening"].contains(&word) {
                part_of_day = Some(word);
            } else if word.contains(':') && typed.clock.is_none() {
                typed.clock = Some(clock(word)?);
            } else {
                date.extend(word.split(['-', '/', '.']).filter(|part| !part.is_empty()));
            }
        }
        if let Some(part) = part_of_day {
            let (time, unit) = typed.clock?;
            typed.clock = Some((time.with().hour(hour_in(part, time.hour())?).build().ok()?, unit));
        }
        if !date.is_empty() {
            let (year, month, day) = day(&date, typed.clock.is_some())?;
            // 2000 has every day that any year has.
            Date::new(year.unwrap_or(2000), month, day).ok()?;
            (typed.year, typed.day) = (year, Some((month, day)));
        }
        (typed.day.is_some() || typed.clock.is_some()).then_some(typed)
    }
}

/// Rewrites Chinese forms, and removes the marks that are pasted with a time.
fn in_latin(text: &str) -> String {
    let mut text = text.replace(|c: char| "\"'`[]()（）“”，。@".contains(c), " ");
    for name in CHINA {
        text = text.replace(name, " +8 ");
    }
    for day in "一二三四五六日天".chars() {
        text = text.replace(&format!("星期{day}"), " ").replace(&format!("周{day}"), " ");
    }
    for (chinese, latin) in CHINESE {
        text = text.replace(chinese, latin);
    }
    for (unit, separator) in UNITS {
        text = text.split(*unit).map(str::trim).collect::<Vec<_>>().join(separator);
    }
    text
}

/// Adds the separators to `20261126` and `20261126T021407Z`, as in the names of files.
fn expanded(text: &str) -> Option<String> {
    let (date, rest) = text.split_at_checked(8).filter(|(date, _)| is_number(date))?;
    let date = format!("{}-{}-{}", date.get(..4)?, date.get(4..6)?, date.get(6..)?);
    if rest.is_empty() || rest.starts_with(' ') {
        return Some(date + rest);
    }
    let time = rest.strip_prefix(['T', '-', '_'])?;
    Some(format!("{date} {}:{}:{}", time.get(..2)?, time.get(2..4)?, time.get(4..)?))
}

/// Splits a word like `2026-11-26t02:14:07+08:00` into its date, its time of day and the rest.
fn split_at_clock(word: &str) -> [&str; 3] {
    let parts = || {
        let (head, _) = word.split_once(':').filter(|_| TypedZone::read(word).is_none())?;
        let date = head.trim_end_matches(|c: char| c.is_ascii_digit());
        let time = word.strip_prefix(date).filter(|_| !["+", "-"].contains(&date))?;
        let rest = time.trim_start_matches(|c: char| c.is_ascii_digit() || ":.,".contains(c));
        Some([date.trim_end_matches(['t', '_']), time.strip_suffix(rest)?, rest])
    };
    parts().unwrap_or([word, "", ""])
}

/// Reads `2:14`, `02:14:07.25`, or the `2:` that remains of `2点`.
fn clock(word: &str) -> Option<(Time, SignedDuration)> {
    let (whole, fraction) = word.split_once(['.', ',']).unwrap_or((word, ""));
    let numbers: Vec<i8> =
        whole.trim_end_matches(':').split(':').map(small_number).collect::<Option<_>>()?;
    let a_minute = SignedDuration::from_mins(1);
    let (hour, minute, second, unit) = match (numbers.as_slice(), fraction) {
        (&[hour], "") => (hour, 0, 0, a_minute),
        (&[hour, minute], "") => (hour, minute, 0, a_minute),
        (&[hour, minute, second], _) => (hour, minute, second, unit_of_fraction(fraction.len())),
        _ => return None,
    };
    let nanos = format!("{fraction:0<9.9}").parse().ok()?;
    Some((Time::new(hour, minute, second, nanos).ok()?, unit))
}

fn unit_of_fraction(places: usize) -> SignedDuration {
    SignedDuration::from_nanos((places..9).map(|_| 10_i64).product())
}

/// Converts an hour to the 24-hour clock. Midnight "in the evening" has no certain day.
fn hour_in(part_of_day: &str, hour: i8) -> Option<i8> {
    match (part_of_day, hour) {
        ("am", 0..=12) => Some(hour % 12),
        ("pm", 1..=11) | ("evening", 5..=11) | ("noon", 1..=2) => Some(hour + 12),
        ("pm", 12..) | ("evening", 17..) | ("noon", 11..=14) => Some(hour),
        _ => None,
    }
}

/// Reads the year, month and day. `03/04/2026` is refused, since countries read it differently.
fn day(parts: &[&str], has_clock: bool) -> Option<(Option<i16>, i8, i8)> {
    let year = |text: &str| text.parse::<i16>().ok().filter(|_| text.len() == 4);
    let named = |text: &str| month(text).or_else(|| position_in(MONTHS, text));
    let with_name =
        |a: &str, b: &str| named(a).zip(small_number(b)).or_else(|| named(b).zip(small_number(a)));
    let month_first =
        |a: &str, b: &str| with_name(a, b).or_else(|| small_number(a).zip(small_number(b)));
    let (year, (month, day)) = match *parts {
        // klog writes `E1126`.
        [klog] if has_clock => {
            let digits = klog.trim_start_matches(['i', 'w', 'e', 'f']);
            let (month, day) = digits.split_at_checked(2).filter(|_| digits.len() == 4)?;
            (None, month_first(month, day)?)
        }
        [a, b] => (None, month_first(a, b)?),
        [first, a, b] if year(first).is_some() => (year(first), month_first(a, b)?),
        [a, b, last] => (Some(year(last)?), with_name(a, b)?),
        _ => return None,
    };
    Some((year, month, day))
}

fn small_number(text: &str) -> Option<i8> {
    text.parse().ok().filter(|_| text.len() <= 2 && is_number(text))
}

/// Returns the number, from 1, of the name that a word spells or abbreviates.
fn position_in(names: &str, word: &str) -> Option<i8> {
    let mut numbered = names.split(' ').zip(1..);
    numbered.find(|(name, _)| word.len() >= 3 && name.starts_with(word)).map(|(_, number)| number)
}
