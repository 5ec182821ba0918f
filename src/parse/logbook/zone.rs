//! Applies the host's time zone to the dates of a log.

use jiff::tz::Offset;

use super::Log;

impl Log {
    /// Sets `zone` on all dates that have no zone.
    pub fn assume_zone(&mut self, zone: Offset) {
        self.marks().filter_map(|mark| mark.when.as_mut()).for_each(|when| when.place_in(zone));
        self.last_unknown.iter_mut().for_each(|when| when.place_in(zone));
        self.activities().for_each(|activity| activity.assume_zone(zone));
        for sighting in &mut self.sightings {
            sighting.pace.assume_zone(zone);
            sighting.bursts.assume_zone(zone);
        }
    }
}
