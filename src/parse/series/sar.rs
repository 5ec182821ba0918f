//! Parses the history of a host from sysstat 10 to 12: the output of `sadf -d`, and that of `sar`.
//!
//! Both print one table after the other, each with a row for every time.

use std::collections::BTreeMap;

use jiff::{
    civil::{Date, DateTime, Time},
    tz::Offset,
};

use super::{
    History, HistoryKind, Piece, Recorded, Step, Store, VALID_TIMES_MS, piece::PIECE_ITEMS,
    short_name,
};
use crate::{
    bundle::{Line, Lines, Quote},
    recording::{
        Interval, Sample, Signal,
        format::{Header, Origin},
    },
};

/// The beginning of a table of `sadf -d`.
const SADF_HEADER: &str = "# hostname;interval;timestamp";

/// Maximum number of times kept of one file: a month at ten minutes, or three days at one.
const MAX_ROWS: usize = 4608;

const DAY_MS: i64 = 86_400_000;

/// sar rounds times to seconds, so a row may begin this far from the end of the one before.
const ROUNDING_MS: i64 = 2000;

/// The columns that give a signal, with the amount that a value of 1 makes in a second. sar does
/// not give the number of CPUs in every table, so all CPUs together count as one.
const COLUMNS: &[(&str, Signal, f64)] = &[
    ("%user", Signal::CpuBusyMs, 10.0),
    ("%usr", Signal::CpuBusyMs, 10.0),
    ("%nice", Signal::CpuBusyMs, 10.0),
    ("%system", Signal::CpuBusyMs, 10.0),
    ("%sys", Signal::CpuBusyMs, 10.0),
    ("%irq", Signal::CpuBusyMs, 10.0),
    ("%soft", Signal::CpuBusyMs, 10.0),
    ("%guest", Signal::CpuBusyMs, 10.0),
    ("%steal", Signal::CpuStealMs, 10.0),
    ("%scpu", Signal::CpuPressureMs, 10.0),
    ("%sio", Signal::IoPressureMs, 10.0),
    ("%smem", Signal::MemoryPressureMs, 10.0),
    ("pswpin/s", Signal::SwappedPages, 1.0),
    ("pswpout/s", Signal::SwappedPages, 1.0),
    ("retrans/s", Signal::Retransmissions, 1.0),
    ("retrseg/s", Signal::Retransmissions, 1.0),
    ("rkB/s", Signal::DiskKibRead, 1.0),
    ("wkB/s", Signal::DiskKibWritten, 1.0),
    ("rd_sec/s", Signal::DiskKibRead, 0.5),
    ("wr_sec/s", Signal::DiskKibWritten, 0.5),
    ("bread/s", Signal::DiskKibRead, 0.5),
    ("bwrtn/s", Signal::DiskKibWritten, 0.5),
    ("%util", Signal::DiskBusyMs, 10.0),
];

/// Reads the lines of one file.
#[derive(Debug, Default)]
pub struct Sar {
    host: String,
    is_local_time: bool,
    /// The names of the current table's columns after the time.
    columns: Vec<String>,
    /// For `sar`: the midnight before the report's first row, in local time.
    day_ms: Option<i64>,
    /// For `sar`: the time of the table's header and of its last two rows.
    table_start_ms: Option<i64>,
    last_interval: Option<(i64, i64)>,
    /// The beginning, amounts and line of each interval, by its end.
    rows: BTreeMap<i64, (i64, Sample, Quote)>,
    has_dropped: bool,
}

impl Sar {
    /// Whether the unread text is the output of `sadf -d`. A reboot may come before the first table.
    pub fn is_sadf(lines: &mut Lines<'_>) -> bool {
        let text = lines.peek_text(1024);
        let mut tables = text.lines().filter(|line| !line.contains(";LINUX-RESTART"));
        tables.next().is_some_and(|line| line.starts_with(SADF_HEADER))
    }

    /// Whether the unread text begins like the output of `sar`, with the kernel and the date.
    pub fn is_report(lines: &mut Lines<'_>) -> bool {
        lines.peek().starts_with(b"Linux ")
            && lines.peek_text(1024).lines().next().is_some_and(|line| banner(line).is_some())
    }

    /// Reads a line. Returns whether it is one of sysstat's.
    pub fn line(&mut self, line: Line<'_>) -> bool {
        let text = line.text().trim();
        if let Some(names) = text.strip_prefix(SADF_HEADER) {
            self.set_columns(names.split(';').skip(1));
        } else if let Some((host, date)) = banner(text) {
            self.host = short_name(host.to_owned());
            self.day_ms = date.and_then(|date| millis(date.at(0, 0, 0, 0)));
            (self.is_local_time, self.last_interval) = (true, None);
        } else if text.contains(';') {
            return self.sadf_row(text, line).is_some();
        } else if !text.starts_with("Average:") {
            return self.report_row(text, line).is_some();
        }
        true
    }

    /// Stores the steps, and returns the file if there are any.
    pub fn finish(self, store: &Store) -> Option<History> {
        let mut lengths: Vec<i64> = self.rows.iter().map(|(to, (from, ..))| to - from).collect();
        lengths.sort_unstable();
        let step_ms = *lengths.get(lengths.len() / 2)?;
        let mut history = History::new(HistoryKind::Sar);
        history.host = Some(self.host.as_str().into());
        if self.has_dropped {
            history.mark_incomplete();
        }
        let header = Header { origin: Origin::Sar, host: self.host, step_ms, ..Header::default() };
        let empty = Recorded { is_local_time: self.is_local_time, ..Recorded::new(header) };
        let (mut piece, mut end_ms) = (empty.clone(), None);
        for (to_ms, (from_ms, sample, quote)) in self.rows {
            let before = end_ms.replace(to_ms);
            let from_ms =
                before.filter(|end| (end - from_ms).abs() <= ROUNDING_MS).unwrap_or(from_ms);
            if !self.is_local_time {
                history.note_time(from_ms);
                history.note_time(to_ms);
            }
            let interval = Interval::new(from_ms, sample);
            piece.steps.push(Step { interval, quote, users: Vec::new() });
            if piece.steps.len() == PIECE_ITEMS {
                store.add(&history, Piece::Recorded(std::mem::replace(&mut piece, empty.clone())));
            }
        }
        store.add(&history, Piece::Recorded(piece));
        Some(history)
    }

    fn set_columns<'a>(&mut self, names: impl Iterator<Item = &'a str>) {
        const MAX_COLUMNS: usize = 32;
        self.columns = names.take(MAX_COLUMNS).map(str::to_owned).collect();
    }

    /// Reads `db-1;600;2026-12-26 10:10:01 UTC;-1;3.50;…`.
    fn sadf_row(&mut self, text: &str, line: Line<'_>) -> Option<()> {
        let mut fields = text.split(';');
        let (host, seconds, time) = (fields.next()?, fields.next()?, fields.next()?);
        let (seconds, values): (i32, Vec<&str>) = (seconds.parse().ok()?, fields.collect());
        // A reboot or a comment has no interval.
        if seconds <= 0 {
            return Some(());
        }
        let (to_ms, is_local_time) = match (time.parse::<i64>(), time.strip_suffix(" UTC")) {
            (Ok(epoch), _) => (epoch.checked_mul(1000)?, false),
            (_, utc) => (millis(utc.unwrap_or(time).get(..19)?.parse().ok()?)?, utc.is_none()),
        };
        if self.rows.is_empty() {
            (self.host, self.is_local_time) = (short_name(host.to_owned()), is_local_time);
        }
        (self.host == host && self.is_local_time == is_local_time).then_some(())?;
        self.add_row(to_ms - i64::from(seconds) * 1000, to_ms, &values, line)
    }

    /// Reads `10:10:01 AM  all  3.50 …`, or a header, which has the time at which the next row
    /// begins.
    fn report_row(&mut self, text: &str, line: Line<'_>) -> Option<()> {
        let mut words = text.split_ascii_whitespace().peekable();
        let time: Time = words.next().filter(|word| word.len() == 8)?.parse().ok()?;
        let hour = match words.next_if(|word| matches!(*word, "AM" | "PM")) {
            Some(half) => time.hour() % 12 + if half == "PM" { 12 } else { 0 },
            None => time.hour(),
        };
        let seconds = (i64::from(hour) * 60 + i64::from(time.minute())) * 60;
        let Some(day_ms) = self.day_ms else { return Some(()) };
        let mut at_ms = day_ms + (seconds + i64::from(time.second())) * 1000;
        let values: Vec<&str> = words.collect();
        if values.first() == Some(&"LINUX") {
            (self.table_start_ms, self.last_interval) = (None, None);
            return Some(());
        }
        if !values.iter().any(|value| number(value).is_some()) {
            // The header is repeated within a long table, with the time of the row above it.
            if !values.iter().eq(&self.columns) || self.last_interval.is_none() {
                (self.table_start_ms, self.last_interval) = (Some(at_ms), None);
                self.set_columns(values.into_iter());
            }
            return Some(());
        }
        let last_ms = self.last_interval.map(|(_, to_ms)| to_ms).or(self.table_start_ms)?;
        // The file of a day ends with a row after midnight.
        if at_ms < last_ms - DAY_MS / 2 {
            at_ms += DAY_MS;
        }
        let same_time = self.last_interval.filter(|(_, to_ms)| *to_ms == at_ms);
        let (from_ms, to_ms) = *self.last_interval.insert(same_time.unwrap_or((last_ms, at_ms)));
        self.add_row(from_ms, to_ms, &values, line)
    }

    fn add_row(&mut self, from_ms: i64, to_ms: i64, values: &[&str], line: Line<'_>) -> Option<()> {
        let is_valid = VALID_TIMES_MS.contains(&from_ms) && VALID_TIMES_MS.contains(&to_ms);
        (is_valid && from_ms < to_ms && values.len() == self.columns.len()).then_some(())?;
        let has = |name: &str| self.columns.iter().position(|column| column == name);
        let cpu = has("CPU").and_then(|at| values.get(at));
        // Interfaces have a `%util` too in sysstat 10, and NFS has a `retrans/s`.
        let is_other = has("IFACE").is_some() || has("call/s").is_some();
        if is_other || cpu.is_some_and(|cpu| !matches!(*cpu, "-1" | "all")) {
            return Some(());
        }
        let mut amounts: BTreeMap<Signal, f64> = BTreeMap::new();
        for (name, value) in self.columns.iter().zip(values) {
            if let Some((_, signal, factor)) = COLUMNS.iter().find(|(known, ..)| known == name) {
                let seconds = (to_ms - from_ms) as f64 / 1e3;
                *amounts.entry(*signal).or_default() += number(value)? * factor * seconds;
            }
        }
        if amounts.contains_key(&Signal::CpuBusyMs) {
            amounts.insert(Signal::CpuTotalMs, (to_ms - from_ms) as f64);
        }
        if amounts.is_empty() {
            return Some(());
        }
        let new = || (from_ms, Sample::new(to_ms), line.quote());
        let (_, sample, quote) = self.rows.entry(to_ms).or_insert_with(new);
        // sar does not know etcd's disk, so the busiest one of each interval counts. The sum of all
        // disks has no busy time, and counts only without a table of single ones.
        if amounts.contains_key(&Signal::DiskKibWritten) {
            let ranks = [Signal::DiskBusyMs, Signal::DiskKibWritten];
            let own = ranks.map(|signal| amounts.get(&signal).map(|amount| amount.round() as i64));
            if own <= ranks.map(|signal| sample.get(signal)) {
                return Some(());
            }
            *quote = line.quote();
        }
        amounts.into_iter().for_each(|(signal, amount)| sample.set(signal, amount.round() as i64));
        if self.rows.len() > MAX_ROWS {
            self.has_dropped = true;
            self.rows.pop_first();
        }
        Some(())
    }
}

/// Parses a value, which has a decimal comma in some locales.
fn number(text: &str) -> Option<f64> {
    text.replace(',', ".").parse().ok().filter(|value| (0.0..1e12).contains(value))
}

fn millis(time: DateTime) -> Option<i64> {
    Some(Offset::UTC.to_timestamp(time).ok()?.as_millisecond())
}

/// Parses `Linux 6.1.0 (db-1)  2026-12-26  _x86_64_  (2 CPU)` into the host and the date. The date
/// is unknown if the locale may have either the day or the month first.
fn banner(text: &str) -> Option<(&str, Option<Date>)> {
    let (_, rest) =
        text.strip_prefix("Linux ").filter(|_| text.ends_with("CPU)"))?.split_once('(')?;
    let (host, rest) = rest.split_once(')')?;
    let date = rest.split_ascii_whitespace().next()?;
    let with_slashes = || {
        let parts: Vec<i16> =
            date.split('/').map(|part| part.parse().ok()).collect::<Option<_>>()?;
        let [first, second, year] = parts[..] else { return None };
        let year = if year < 100 { year + 2000 } else { year };
        let (month, day) = (first.min(second), first.max(second));
        (day > 12 || day == month).then_some(())?;
        Date::new(year, month.try_into().ok()?, day.try_into().ok()?).ok()
    };
    Some((host, date.parse().ok().or_else(with_slashes)))
}
