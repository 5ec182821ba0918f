//! Chooses the year of dates that have none, as syslog and klog write them.

use jiff::{SignedDuration, ToSpan, civil::Date};

use super::{Notes, dated::DatedLog, placement::PLACEHOLDER_YEAR};
use crate::{diagnosis::axis::ClockNoteKind, parse::log::When};

/// The days of the leap year in which a [`When`] without a year is stored.
const YEAR_DAYS: i64 = 366;

/// A log that ends up to a month before it begins is a paste out of order, not a year long.
const MAX_DISORDER_DAYS: i64 = 31;

/// Two zones differ by 26 hours at most, so a line can seem this much newer than its collection.
const MAX_AFTER_COLLECTION: SignedDuration = SignedDuration::from_hours(48);

/// The placeholder year of evidence that has a 29 February.
const PLACEHOLDER_LEAP_YEAR: i16 = 2000;

/// Gives each log the year that puts it nearest to the dated evidence, and not after the
/// collection. Returns whether any evidence has a year.
pub(super) fn choose(
    logs: &mut [DatedLog<'_>],
    end_of_series: Option<Date>,
    collected: Option<Date>,
    notes: &mut Notes,
) -> bool {
    let latest = logs.iter().filter_map(last_full_date).chain(end_of_series).chain(collected).max();
    let of_etcd = logs.iter().filter(|log| log.is_of_etcd).filter_map(last_full_date).max();
    let Some(reference) = of_etcd.or(latest).or_else(|| placeholder(logs)) else { return false };
    let limit = collected.and(latest);
    for log in logs {
        let near = last_full_date(log).unwrap_or(reference);
        log.placement.last_day =
            last_day(log, near, limit).unwrap_or(near.saturating_add((YEAR_DAYS / 2).days()));
        let days = || log.without_year().map(|when| log.placement.with_year(when).date());
        let Some((first, last)) = days().min().zip(days().max()) else { continue };
        if latest.is_some() {
            notes.add(ClockNoteKind::YearAssumed(last.year()), &log.name);
        } else if crosses_short_february(first, last) {
            notes.add(ClockNoteKind::NoLeapDayAssumed, &log.name);
        }
    }
    latest.is_some()
}

fn last_full_date(log: &DatedLog<'_>) -> Option<Date> {
    log.dates.iter().filter_map(When::civil).map(|at| at.date()).max()
}

fn has_leap_day(log: &DatedLog<'_>) -> bool {
    log.without_year().any(|when| when.month_day() == (2, 29))
}

fn crosses_short_february(first: Date, last: Date) -> bool {
    let march = Date::new(last.year(), 3, 1);
    !last.in_leap_year() && march.is_ok_and(|march| first < march && march <= last)
}

/// Returns the day around which logs are placed if nothing has a year.
fn placeholder(logs: &[DatedLog<'_>]) -> Option<Date> {
    if logs.iter().any(has_leap_day) {
        return Date::new(PLACEHOLDER_LEAP_YEAR, 2, 29).ok();
    }
    let (month, day) = logs.first()?.dates.last()?.month_day();
    Date::new(PLACEHOLDER_YEAR, month, day).ok()
}

/// Returns the end of the twelve months that have the log in their middle.
fn last_day(log: &DatedLog<'_>, near: Date, limit: Option<Date>) -> Option<Date> {
    let [first, last] = [log.dates.first()?, log.dates.last()?];
    let day_of_year = |when: &When| i64::from(when.without_year().day_of_year());
    let length = match day_of_year(last) - day_of_year(first) {
        days if (-MAX_DISORDER_DAYS..0).contains(&days) => 0,
        days => days.rem_euclid(YEAR_DAYS),
    };
    let end_of_months = |end: Date| end.saturating_add(((YEAR_DAYS - length) / 2).days());
    let needs_leap_day = has_leap_day(log);
    let fits_leap_day = |end: &Date| {
        let end = end_of_months(*end);
        let year = end.year() - i16::from((end.month(), end.day()) < (2, 29));
        !needs_leap_day || Date::new(year, 2, 29).is_ok()
    };
    let (month, day) = last.month_day();
    // One of four years is a leap year.
    (near.year() - 4..=near.year() + 1)
        .filter_map(|year| Date::new(year, month, day).ok())
        .filter(|end| limit.is_none_or(|limit| end.duration_since(limit) <= MAX_AFTER_COLLECTION))
        .filter(fits_leap_day)
        .min_by_key(|end| {
            let begin = end.saturating_sub(length.days());
            near.duration_since(*end).max(begin.duration_since(near))
        })
        .map(end_of_months)
}
