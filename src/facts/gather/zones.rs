//! Infers each host's time zone from `date` output at a known time, for logs whose timestamps have
//! no zone.

use std::collections::BTreeMap;

use jiff::{SignedDuration, civil::DateTime, tz::Offset};

use crate::{
    facts::HostToolOutput,
    parse::{
        log::When,
        logbook::{Log, Writer},
        tool_output::ToolOutput,
    },
    text::Untrusted,
};

/// Time zone offsets are multiples of a quarter of an hour.
const QUARTER_HOUR_SECS: i64 = 15 * 60;

/// The allowance for clock error and command delay.
pub(in crate::facts) const CLOCK_TOLERANCE: SignedDuration = SignedDuration::from_mins(2);

/// The zone of each host, with the time at which its clock was read.
pub(in crate::facts) type Zones = BTreeMap<Untrusted, (Offset, When)>;

/// Returns the zone of a clock that is so far ahead of UTC, if one is within the tolerance.
pub(in crate::facts) fn nearest_zone(
    ahead: SignedDuration,
    tolerance: SignedDuration,
) -> Option<Offset> {
    let ahead = ahead.as_secs();
    let zone = (ahead + QUARTER_HOUR_SECS / 2).div_euclid(QUARTER_HOUR_SECS) * QUARTER_HOUR_SECS;
    let is_close = SignedDuration::from_secs(ahead - zone).abs() <= tolerance;
    Offset::from_seconds(i32::try_from(zone).ok()?).ok().filter(|_| is_close)
}

/// The zone of each host whose clock was read.
pub(in crate::facts) fn of_hosts(screens: &[HostToolOutput]) -> Zones {
    let zone_of = |shown: &HostToolOutput| {
        let ToolOutput::Date(showed) = &shown.screen else { return None };
        let asked = shown.asked?;
        let utc: DateTime = Offset::UTC.to_datetime(asked.instant()?);
        let offset = nearest_zone(showed.civil()?.duration_since(utc), CLOCK_TOLERANCE)?;
        Some((shown.host.clone()?, (offset, asked)))
    };
    screens.iter().filter_map(zone_of).collect()
}

/// Assigns the host's zone to a log without one.
pub(super) fn assign_zone(log: &mut Log, writer: &Writer, zones: &Zones) {
    let end = log.last.as_ref().and_then(|mark| mark.when);
    if let Some(zone) = zone_of_log(writer.host.as_ref(), end, zones) {
        log.assume_zone(zone);
    }
}

/// Returns the zone for a log of `host` whose last date, `end`, has none. A program may use another
/// zone than its host, as in a container, so UTC is used if it fits better or the host's zone would
/// put the last line in the future.
pub(super) fn zone_of_log(
    host: Option<&Untrusted>,
    end: Option<When>,
    zones: &Zones,
) -> Option<Offset> {
    let (zone, asked) = zones.get(host?)?;
    let (end, asked) = (end.filter(|when| when.offset().is_none())?.civil()?, asked.instant()?);
    let age = |zone: Offset| {
        zone.to_timestamp(end)
            .ok()
            .map(|end| asked.duration_since(end))
            .filter(|age| *age >= -CLOCK_TOLERANCE)
    };
    let fits = [*zone, Offset::UTC].into_iter().filter_map(|zone| Some((age(zone)?, zone)));
    fits.min_by_key(|(age, _)| *age).map(|(_, zone)| zone)
}

/// The zone of each host according to `timedatectl`. A collection runs `date -u`, which shows none.
pub(in crate::facts) fn configured(screens: &[HostToolOutput]) -> Zones {
    let zone_of = |shown: &HostToolOutput| {
        let ToolOutput::Clock(clock) = &shown.screen else { return None };
        Some((shown.host.clone()?, (clock.zone?, shown.asked?)))
    };
    screens.iter().filter_map(zone_of).collect()
}
