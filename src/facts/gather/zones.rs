//! Infers each host's time zone from `date` output at a known time, for logs whose timestamps have no zone.

use std::collections::BTreeMap;

use jiff::{SignedDuration, civil::DateTime, tz::Offset};

use crate::{
    facts::Shown,
    parse::{
        log::When,
        logbook::{Log, Writer},
        tool_output::Screen,
    },
    text::Untrusted,
};

/// Time zone offsets are multiples of a quarter of an hour.
const QUARTER: i64 = 15 * 60;

/// The allowance for clock error and command delay.
const CLOSE: SignedDuration = SignedDuration::from_mins(2);

/// The zone of each host whose clock was read.
pub(super) fn of_hosts(screens: &[Shown]) -> BTreeMap<Untrusted, (Offset, When)> {
    let of = |shown: &Shown| {
        let Screen::Date(showed) = &shown.screen else { return None };
        let asked = shown.asked?;
        let utc: DateTime = Offset::UTC.to_datetime(asked.instant()?);
        let ahead = showed.civil()?.duration_since(utc).as_secs();
        let zone = (ahead + QUARTER / 2).div_euclid(QUARTER) * QUARTER;
        let is_close = SignedDuration::from_secs(ahead - zone).abs() <= CLOSE;
        let offset = Offset::from_seconds(i32::try_from(zone).ok()?).ok().filter(|_| is_close)?;
        Some((shown.host.clone()?, (offset, asked)))
    };
    screens.iter().filter_map(of).collect()
}

/// Assigns the host's zone to a log without one. etcd may use another zone, as in a container, so UTC is used if it fits better or the host's zone would put the last line in the future.
pub(super) fn place(log: &mut Log, writer: &Writer, zones: &BTreeMap<Untrusted, (Offset, When)>) {
    let Some((zone, asked)) = writer.host.as_ref().and_then(|host| zones.get(host)) else { return };
    let Some(end) = log.last.as_ref().and_then(|mark| mark.when).filter(|when| when.offset().is_none()) else { return };
    let Some((end, asked)) = end.civil().zip(asked.instant()) else { return };
    let age = |zone: Offset| zone.to_timestamp(end).ok().map(|end| asked.duration_since(end)).filter(|age| *age >= -CLOSE);
    let fits = [*zone, Offset::UTC].into_iter().filter_map(|zone| Some((age(zone)?, zone)));
    if let Some((_, zone)) = fits.min_by_key(|(age, _)| *age) {
        log.place_in(zone);
    }
}
