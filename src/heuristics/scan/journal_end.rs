//! Measures how long a journal goes on without etcd. A process can end without a line of its own,
//! so the remarks of journalctl and systemd count too.

use std::ops::RangeInclusive;

use crate::{bundle::Line, haystack::Haystack, line::time::LineTime};

/// The lines of a journal that show whether etcd still runs at its end.
#[derive(Debug, Default)]
pub(super) struct JournalEnd {
    /// etcd's earliest and latest line, each with its number in the file. The reading order does not
    /// help, because sorting by time leaves a line without a date where it was.
    etcd: Option<[(LineTime, u64); 2]>,
    /// The end of the whole journal, from journalctl's header.
    header_end: Option<LineTime>,
    /// The numbers of the first and the last line that marks a reboot.
    reboots: Option<RangeInclusive<u64>>,
    /// The latest time at which systemd stopped etcd's unit.
    stopped: Option<LineTime>,
}

impl JournalEnd {
    /// Records a line if it is journalctl's header or its mark of a reboot.
    pub(super) fn remark(&mut self, line: Line<'_>) {
        let Some(remark) = line.text().strip_prefix("-- ") else { return };
        if remark.starts_with("Reboot ") || remark.starts_with("Boot ") {
            let at = line.cite().line();
            let (first, last) = self.reboots.take().map_or((at, at), RangeInclusive::into_inner);
            self.reboots = Some(first.min(at)..=last.max(at));
        } else if let Some((_, end)) = remark.split_once(", end") {
            self.header_end = self.header_end.max(LineTime::find(end));
        }
    }

    /// Records a dated line that `program` wrote.
    pub(super) fn entry(&mut self, program: &str, line: Line<'_>, time: LineTime) {
        if program == "etcd" {
            let own = (time, line.cite().line());
            let [first, last] = self.etcd.unwrap_or([own, own]);
            self.etcd = Some([first.min(own), last.max(own)]);
        } else if program == "systemd" && is_stop_of_etcd(line.text().into()) {
            self.stopped = self.stopped.max(Some(time));
        }
    }

    /// Returns the seconds from etcd's last line to the end of the journal, whose last entry is at
    /// `end`. After a stop or a reboot the silence has no end, and the result is `u64::MAX`.
    pub(super) fn etcd_silence(&self, end: LineTime) -> Option<u64> {
        let [(_, first_number), (last, last_number)] = self.etcd?;
        let is_newest_first = last_number < first_number;
        let is_rebooted = self.reboots.as_ref().is_some_and(|lines| {
            if is_newest_first { *lines.start() < last_number } else { *lines.end() > last_number }
        });
        if is_rebooted || self.stopped.is_some_and(|stopped| stopped >= last) {
            return Some(u64::MAX);
        }
        Some(self.header_end.map_or(end, |header| header.max(end)).seconds_since(last))
    }
}

/// Whether systemd reports the stop of etcd's unit, by its name or a usual description. Units such
/// as `etcd-backup.service` stop while etcd runs.
fn is_stop_of_etcd(text: Haystack<'_>) -> bool {
    let Some((_, unit)) = text.split_once(": Stopped ").or_else(|| text.split_once(": Stopping "))
    else {
        return false;
    };
    let unit = unit.to_ascii_lowercase();
    let mut words = unit.split_ascii_whitespace().map(|word| word.trim_end_matches('.'));
    match words.next() {
        Some("etcd.service") => true,
        Some("etcd") => words.next().is_none_or(|word| {
            matches!(word, "-" | "server" | "service" | "docker") || word.starts_with("key")
        }),
        _ => false,
    }
}
