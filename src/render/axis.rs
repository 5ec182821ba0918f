//! Formats the times and notes of the axis. A year or zone that is not known is never printed, and
//! `--around` takes every form back.

use jiff::{Timestamp, civil::DateTime, tz::Offset};

use super::{instant::MONTHS, units, wrap};
use crate::{
    diagnosis::axis::{ClockNote, ClockNoteKind, TimeAxis, Window, ZoneBasis},
    words::{Values, Words, fill, join_list},
};

/// Maximum number of names in a note: the members of a large cluster.
const MAX_NAMES: usize = 5;

/// Maximum width of a name in a note, so that two fit a line. A longer one loses its domain.
const MAX_NAME_COLUMNS: usize = 36;

/// Maximum width of a path in a note, so that it fits 80 columns with its punctuation.
const MAX_PATH_COLUMNS: usize = 78;

/// Maximum number of notes, a third of a screen.
const MAX_NOTES: usize = 8;

/// Formats the day: `2026-11-26`, or `Nov 26` without a year.
pub fn day(axis: &TimeAxis, at: Timestamp) -> String {
    written(|out| push_day(out, axis, axis.civil(at)))
}

/// Formats the time of day: `02:14:07`.
pub fn clock(axis: &TimeAxis, at: Timestamp) -> String {
    written(|out| push_clock(out, axis.civil(at)))
}

/// Formats a time in full: `2026-11-26 02:14:07 UTC`.
pub fn time(axis: &TimeAxis, at: Timestamp) -> String {
    with_zone(axis, day_and_clock(axis, at))
}

/// Appends a time in a fixed width, without its zone: `2026-11-26 02:14:07.000250`.
pub fn push_precise(out: &mut String, axis: &TimeAxis, at: Timestamp) {
    let civil = axis.civil(at);
    push_day(out, axis, civil);
    out.push(' ');
    push_clock(out, civil);
    push_micros(out, civil);
}

/// Formats a time for programs: `2026-11-26T02:14:07.000250Z`. An unknown zone is left out, and an
/// unknown year is a hyphen, as in ISO 8601:2000.
pub fn machine(axis: &TimeAxis, at: Timestamp) -> String {
    written(|out| push_machine(out, axis, at))
}

/// Appends [`machine`] without allocating.
pub fn push_machine(out: &mut String, axis: &TimeAxis, at: Timestamp) {
    let civil = axis.civil(at);
    if !axis.has_year {
        out.push_str("--");
    }
    push_iso(out, axis, civil);
    push_micros(out, civil);
    push_iso_zone(out, axis);
}

/// Formats a time as one word for a shell: `2026-11-26T02:14:07Z`, or `11-26T02:14:07`.
pub fn argument(axis: &TimeAxis, at: Timestamp) -> String {
    written(|out| {
        push_iso(out, axis, axis.civil(at));
        push_iso_zone(out, axis);
    })
}

/// Formats a window, with a shared day only once: `2026-11-26 02:09:00 to 02:19:00 UTC`.
pub fn span(axis: &TimeAxis, window: Window, words: &Words) -> String {
    let Window { since, until } = window;
    if since.as_second() == until.as_second() {
        return time(axis, since);
    }
    let is_one_day = axis.civil(since).date() == axis.civil(until).date();
    let to = if is_one_day { clock(axis, until) } else { day_and_clock(axis, until) };
    with_zone(axis, [day_and_clock(axis, since), to].join(words.axis.to))
}

/// Returns the name of the zone, if it is known: `UTC`, `UTC+08:00`.
pub fn zone(axis: &TimeAxis) -> Option<String> {
    axis.zone.map(zone_name)
}

/// Formats an offset from UTC: `+08:00`.
pub fn offset(zone: Offset) -> String {
    written(|out| push_offset(out, zone))
}

/// Returns the sentence that says which zone is shown.
pub fn heading(axis: &TimeAxis, words: &Words) -> String {
    let sentence = match (axis.zone, axis.has_year) {
        (Some(_), true) => words.axis.in_zone,
        (Some(_), false) => words.axis.in_zone_without_year,
        (None, true) => words.axis.without_zone,
        (None, false) => words.axis.without_both,
    };
    fill(sentence, &Values::from([("zone", zone(axis).unwrap_or_default())]))
}

/// Returns a sentence for each assumption and correction. Names are escaped for a terminal.
pub fn notes(axis: &TimeAxis, words: &Words) -> Vec<String> {
    let mut all: Vec<String> =
        axis.notes.iter().filter_map(|note| sentence(note, axis, words)).collect();
    if all.len() > MAX_NOTES {
        let more = all.split_off(MAX_NOTES - 1).len();
        all.push(fill(words.axis.more_notes, &Values::from([("n", more.to_string())])));
    }
    all
}

fn sentence(note: &ClockNote, axis: &TimeAxis, words: &Words) -> Option<String> {
    let says = &words.axis;
    let (sentence, value) = match note.kind {
        ClockNoteKind::TypedAs(at) => (says.typed_as, time(axis, at)),
        ClockNoteKind::Corrected(us) => {
            (if us > 0 { says.ahead } else { says.behind }, difference(us.unsigned_abs()))
        }
        ClockNoteKind::Differ(us) => (says.differ, difference(us)),
        ClockNoteKind::SameZoneAssumed => (says.same_zone, String::new()),
        ClockNoteKind::Shifted(seconds) => {
            (says.shifted, format!("{:+} h", -f64::from(seconds) / 3600.0))
        }
        ClockNoteKind::ZoneAssumed(zone, basis) => {
            let sentence = match basis {
                ZoneBasis::Elections => says.zone_of_elections,
                ZoneBasis::Host => says.zone_of_host,
                ZoneBasis::OtherEvidence => says.zone_guessed,
            };
            (sentence, zone_name(zone))
        }
        ClockNoteKind::WrittenIn(zone) if Some(zone) == axis.zone => return None,
        ClockNoteKind::WrittenIn(zone) => (says.written_in, zone_name(zone)),
        ClockNoteKind::YearAssumed(year) => (says.year, year.to_string()),
        ClockNoteKind::NoLeapDayAssumed => (says.no_leap_day, String::new()),
    };
    Some(fill(sentence, &Values::from([("members", names(note, words)), ("value", value)])))
}

fn difference(us: u64) -> String {
    if us < 60_000_000 { format!("{:.1} s", us as f64 / 1e6) } else { units::span(us) }
}

fn names(note: &ClockNote, words: &Words) -> String {
    let short = |source: &crate::text::Untrusted| match source.escaped().to_string() {
        path if path.contains('/') => wrap::cut_path(&path, MAX_PATH_COLUMNS),
        name => wrap::cut_name(&name, MAX_NAME_COLUMNS),
    };
    let shown = note.sources.iter().take(MAX_NAMES);
    let mut names: Vec<String> = shown.map(short).collect();
    if note.sources.len() > MAX_NAMES {
        let more = (note.sources.len() - MAX_NAMES).to_string();
        names.push(fill(words.axis.more_names, &Values::from([("n", more)])));
    }
    let [between, last, _] = words.answer.list;
    join_list(names.iter().map(String::as_str), between, last)
}

fn zone_name(zone: Offset) -> String {
    if zone == Offset::UTC { "UTC".to_owned() } else { format!("UTC{}", offset(zone)) }
}

fn with_zone(axis: &TimeAxis, time: String) -> String {
    match zone(axis) {
        Some(zone) => format!("{time} {zone}"),
        None => time,
    }
}

fn day_and_clock(axis: &TimeAxis, at: Timestamp) -> String {
    format!("{} {}", day(axis, at), clock(axis, at))
}

fn written(write: impl FnOnce(&mut String)) -> String {
    let mut out = String::new();
    write(&mut out);
    out
}

/// Appends the last two digits of each number. `format!` is too slow for millions of lines.
#[inline]
fn push_pairs<const N: usize>(out: &mut String, numbers: [i32; N], separator: &str) {
    for (at, number) in numbers.into_iter().enumerate() {
        if at > 0 {
            out.push_str(separator);
        }
        let pair = (number.unsigned_abs() % 100) as u8;
        out.push(char::from(b'0' + pair / 10));
        out.push(char::from(b'0' + pair % 10));
    }
}

fn push_date(out: &mut String, axis: &TimeAxis, civil: DateTime) {
    if axis.has_year {
        push_pairs(out, [civil.year() / 100, civil.year()].map(i32::from), "");
        out.push('-');
    }
    push_pairs(out, [civil.month(), civil.day()].map(i32::from), "-");
}

fn push_day(out: &mut String, axis: &TimeAxis, civil: DateTime) {
    if axis.has_year {
        return push_date(out, axis, civil);
    }
    out.extend(MONTHS.get(usize::from(civil.month().unsigned_abs()) - 1).copied());
    out.push(' ');
    push_pairs(out, [i32::from(civil.day())], "");
}

fn push_clock(out: &mut String, civil: DateTime) {
    push_pairs(out, [civil.hour(), civil.minute(), civil.second()].map(i32::from), ":");
}

fn push_micros(out: &mut String, civil: DateTime) {
    let micros = civil.subsec_nanosecond() / 1000;
    out.push('.');
    push_pairs(out, [micros / 10_000, micros / 100, micros], "");
}

fn push_iso(out: &mut String, axis: &TimeAxis, civil: DateTime) {
    push_date(out, axis, civil);
    out.push('T');
    push_clock(out, civil);
}

fn push_iso_zone(out: &mut String, axis: &TimeAxis) {
    match axis.zone {
        Some(zone) if zone == Offset::UTC => out.push('Z'),
        Some(zone) => push_offset(out, zone),
        None => {}
    }
}

fn push_offset(out: &mut String, zone: Offset) {
    out.push(if zone.is_negative() { '-' } else { '+' });
    push_pairs(out, [zone.seconds() / 3600, zone.seconds() / 60 % 60], ":");
}
