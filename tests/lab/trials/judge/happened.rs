//! Holds the events on a report's first page against what the probe saw.

use serde_json::Value;

use super::seen::{Seen, TOLERANCE_MS};
use crate::trials::{
    report::{Report, items},
    truth::{Plot, Sample},
};

/// Describes the first event that is not true of one of its members.
pub(super) fn wrong_event(seen: &Seen<'_>, report: &Report) -> Option<String> {
    let plot = seen.truth.plot.as_ref()?;
    items(&report.json["happened"]).iter().find_map(|row| {
        let (from_ms, to_ms) = (seen.time_ms(&row["time"])?, seen.time_ms(&row["until"])?);
        let event = Event { seen, plot, row, from_ms, to_ms };
        let mut members = items(&row["members"]).iter().filter_map(|key| seen.member(key));
        let name = members.find(|name| event.is_refuted_for(name))?;
        Some(format!("the event {} at {} is not true of {name}", row["says"], row["time"]))
    })
}

struct Event<'a> {
    seen: &'a Seen<'a>,
    plot: &'a Plot,
    row: &'a Value,
    from_ms: u64,
    to_ms: u64,
}

impl Event<'_> {
    fn is_refuted_for(&self, name: &str) -> bool {
        let injected_ms = self.plot.injected_ms;
        match self.row["kind"].as_str().unwrap_or_default() {
            "no-leader" => self.is_unbroken() && self.has_write_within(name, 0, u64::MAX),
            // A member can serve while one link is down, but all links are up before the injection.
            "peer-loss" => {
                let calm_ms = injected_ms.saturating_sub(TOLERANCE_MS);
                self.is_unbroken() && self.has_write_within(name, calm_ms, injected_ms)
            }
            "stop" | "restart" | "reboot" => self.has_kept_serving(name),
            // A fault can start a second process beside the member.
            "start" | "failed-start" | "crash" => {
                self.plot.touched.iter().all(|own| own != name) && self.has_kept_serving(name)
            }
            _ => false,
        }
    }

    /// Whether the row tells of one period, and does not sum up shorter ones.
    fn is_unbroken(&self) -> bool {
        let is_counted = self.row["says"].as_str().is_some_and(|says| says.contains('×'));
        let fills_the_row = |us: u64| self.from_ms + us / 1000 + TOLERANCE_MS >= self.to_ms;
        !is_counted && self.row["longest_us"].as_u64().is_none_or(fills_the_row)
    }

    /// Whether a write succeeded in a period, and well within the event. A look can hang before its
    /// write begins, so only the next look dates the write's end.
    fn has_write_within(&self, name: &str, from_ms: u64, to_ms: u64) -> bool {
        let from_ms = from_ms.max(self.from_ms + TOLERANCE_MS);
        let to_ms = to_ms.min(self.to_ms.saturating_sub(TOLERANCE_MS));
        self.seen.between(name, from_ms, to_ms).windows(2).any(|two| two[0].write_ms.is_some())
    }

    /// Whether one process took each write, from before the event until after it. etcd can serve
    /// old connections for 7 s after the signal to stop.
    fn has_kept_serving(&self, name: &str) -> bool {
        let from_ms = self.from_ms.saturating_sub(TOLERANCE_MS);
        let looks = self.seen.between(name, from_ms, self.to_ms + 3 * TOLERANCE_MS);
        let [first, .., last] = looks[..] else { return false };
        let is_watched = first.at_ms < self.from_ms && last.at_ms > self.to_ms + 2 * TOLERANCE_MS;
        let serves = |it: &&Sample| it.write_ms.is_some() && it.process == first.process;
        is_watched && first.process.is_some() && looks.iter().all(serves)
    }
}
