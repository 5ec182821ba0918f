//! Month names in the locales of journald, and the limits for dates without a year.

/// Two dates without a year that are at least this many seconds apart may be on different sides of
/// New Year.
pub const HALF_A_YEAR: i64 = 183 * 86_400;

/// Two dates without a year are taken to cross New Year if that puts them at most this many seconds
/// apart.
///
/// The limit is low because journals that run from January to December are common too.
pub const ACROSS_NEW_YEAR: i64 = 7 * 86_400;

/// The maximum length of the name of a month, in bytes.
pub(super) const MAX_MONTH_LEN: usize = 12;

/// Returns the number (1 to 12) of a month, given its short name in one of the common locales.
pub fn month(name: &str) -> Option<i8> {
    const ENGLISH: [&str; 12] =
        ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];
    if let Some(found) = ENGLISH.iter().position(|&month| month == name) {
        return i8::try_from(found + 1).ok();
    }
    if name.len() > MAX_MONTH_LEN {
        return None;
    }
    // Chinese and Japanese (3月) and Korean (3월) number their months.
    if let Some(digits) = name.strip_suffix('月').or_else(|| name.strip_suffix('월')) {
        return digits.parse().ok().filter(|month| (1..=12).contains(month));
    }
    if name.bytes().any(|byte| byte.is_ascii_digit()) || !name.starts_with(char::is_alphabetic) {
        return None;
    }
    let name = name.trim_end_matches('.').to_lowercase();
    Some(match name.as_str() {
        "jan" | "janv" | "ene" | "gen" | "янв" => 1,
        "feb" | "févr" | "fev" | "fév" | "фев" => 2,
        "mar" | "mär" | "mrz" | "mars" | "mrt" | "мар" => 3,
        "apr" | "avr" | "avril" | "abr" | "апр" => 4,
        "may" | "mai" | "mei" | "mag" | "maj" | "май" | "мая" => 5,
        "jun" | "juin" | "giu" | "июн" => 6,
        "jul" | "juil" | "lug" | "июл" => 7,
        "aug" | "août" | "ago" | "авг" => 8,
        "sep" | "sept" | "set" | "сен" => 9,
        "oct" | "okt" | "ott" | "out" | "окт" => 10,
        "nov" | "ноя" => 11,
        "dec" | "dez" | "déc" | "dic" | "дек" => 12,
        _ => return None,
    })
}
