//! Parses the starts and ends of jobs from the lines of cron and systemd, and from
//! `systemctl list-timers`.

use jiff::tz::Offset;

use super::{History, HistoryKind, Piece, Store, piece::PIECE_ITEMS, short_name};
use crate::{
    bundle::{Lines, Quote},
    parse::{
        extract::Extract,
        log::{LogLine, When},
    },
    text::Untrusted,
};

/// The programs that log the runs of cron jobs.
const CRON_PROGRAMS: [&str; 3] = ["cron", "crond", "run-parts"];

/// The units that are no jobs: etcd itself, the recorder, and the sessions of users.
const OTHER_UNITS: [&str; 7] =
    ["etcd", "etcd2", "etcd3", "etcd-member", "etcd-triage-watch", "user", "user-runtime-dir"];

/// A line about one run of a job.
#[derive(Clone, Debug)]
pub struct JobEvent {
    pub(super) name: Untrusted,
    pub(super) is_cron: bool,
    pub(super) change: Change,
    pub(super) when: When,
    pub(super) quote: Quote,
}

/// The event of a job that a line reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Change {
    /// cron's `CMD`, or systemd's `Starting`.
    Starts,
    /// systemd's `Started`: the start of a simple service, and before systemd 245 the end of a
    /// oneshot service.
    Started,
    Ends,
    /// The last time at which a timer started it.
    LastRan,
}

impl JobEvent {
    /// Returns the time with whatever year and zone the line has, to tell old events from new ones.
    pub(super) fn rough_ms(&self) -> i64 {
        Offset::UTC.to_timestamp(self.when.without_year()).map_or(0, |at| at.as_millisecond())
    }
}

/// Reads a file that has only lines about jobs.
pub fn read_jobs(lines: &mut Lines<'_>, store: &Store) -> Extract {
    let (mut history, mut extract) = (History::new(HistoryKind::Jobs), Extract::default());
    let mut events = Vec::new();
    while let Some(line) = lines.next_line() {
        let text = line.text().trim();
        if text.is_empty() {
            continue;
        }
        let logged = LogLine::read(text).filter(|log| log.process.is_some() && log.stamp.is_some());
        let event = match &logged {
            Some(log) => logged_event(log),
            None => timer_event(text),
        };
        extract.count(line, logged.is_some() || text.contains(".timer") || is_remark(text));
        let Some((name, is_cron, change, when)) = event else { continue };
        if history.host.is_none() {
            let host = logged.as_ref().and_then(|log| log.host);
            history.host = host.map(|host| short_name(host.to_owned()).into());
        }
        when.instant().into_iter().for_each(|at| history.note_time(at.as_millisecond()));
        let name = short_name(name.to_owned()).into();
        events.push(JobEvent { name, is_cron, change, when, quote: line.quote() });
        if events.len() == PIECE_ITEMS {
            store.add(&history, Piece::Jobs(history.host.clone(), std::mem::take(&mut events)));
        }
    }
    events.shrink_to_fit();
    store.add(&history, Piece::Jobs(history.host.clone(), events));
    Extract { history: Some(Box::new(history)), ..extract }
}

/// Whether a line is one that journalctl and systemctl print around their rows.
fn is_remark(text: &str) -> bool {
    ["-- ", "NEXT ", "Pass --all"].iter().any(|start| text.starts_with(start))
        || text.ends_with("timers listed.")
}

/// The name of a job, whether cron runs it, and what happened when.
type Event<'a> = (&'a str, bool, Change, When);

fn logged_event<'a>(log: &'a LogLine<'_>) -> Option<Event<'a>> {
    let (program, when) = (log.process?.rsplit('/').next()?, log.stamp?.when());
    if is_cron(program) {
        let (name, change) = cron_change(log.words())?;
        return Some((name, true, change, when));
    }
    // Each user has a systemd too.
    (program == "systemd" && log.pid.is_none_or(|pid| pid == 1)).then_some(())?;
    let (name, change) = unit_change(log.words())?;
    is_job(name).then_some((name, false, change, when))
}

/// Whether a program logs the runs of cron jobs.
pub(in crate::parse) fn is_cron(program: &str) -> bool {
    CRON_PROGRAMS.iter().any(|name| name.eq_ignore_ascii_case(program))
}

/// Returns the program that cron starts with this message.
pub(in crate::parse) fn started_by_cron(message: &str) -> Option<&str> {
    cron_change(message).and_then(|(name, change)| (change == Change::Starts).then_some(name))
}

/// Parses `(root) CMD (/usr/bin/backup --all)` into the program.
fn cron_change(message: &str) -> Option<(&str, Change)> {
    let (_, rest) = message.split_once(") ")?;
    let (change, command) = match rest.split_once(" (")? {
        ("CMD", command) => (Change::Starts, command),
        ("CMDEND", command) => (Change::Ends, command),
        _ => return None,
    };
    let mut words = command.strip_suffix(')')?.split_ascii_whitespace();
    let program = words.find(|word| !word.contains('='))?.rsplit('/').next()?;
    // `collect` writes `unknown` for all commands whose program it cannot tell.
    (!matches!(program, "" | "unknown")).then_some((program, change))
}

/// Parses `Starting backup.service...` or `backup.service: Deactivated successfully.`.
fn unit_change(message: &str) -> Option<(&str, Change)> {
    const ENDS: [&str; 3] = ["Deactivated successfully", "Succeeded", "Failed"];
    let (first, rest) = message.split_once(' ')?;
    let change = match first {
        "Starting" => Change::Starts,
        "Started" => Change::Started,
        "Finished" | "Stopped" => Change::Ends,
        _ => {
            let unit = first.strip_suffix(':')?;
            return ENDS.iter().any(|end| rest.starts_with(end)).then_some((unit, Change::Ends));
        }
    };
    Some((rest.split(' ').next()?.trim_end_matches('.'), change))
}

/// Whether a unit can be a job.
pub(in crate::parse) fn is_job(unit: &str) -> bool {
    let template = unit.strip_suffix(".service").and_then(|name| name.split('@').next());
    template.is_some_and(|name| !OTHER_UNITS.contains(&name))
}

/// Parses a row of `systemctl list-timers`: NEXT, LEFT, LAST, PASSED, UNIT and ACTIVATES.
fn timer_event(text: &str) -> Option<Event<'_>> {
    let words: Vec<&str> = text.split_ascii_whitespace().collect();
    // The first three words are those of NEXT, or the dashes of a timer without one.
    let [_, _, _, times @ .., timer, unit] = words.as_slice() else { return None };
    (timer.ends_with(".timer") && is_job(unit)).then_some(())?;
    let when = times.windows(3).find_map(|words| {
        let [date, time, zone] = words else { return None };
        // Names such as `CST` stand for several zones.
        let offset = match zone.as_bytes() {
            b"UTC" | b"GMT" => "Z".to_owned(),
            [b'+' | b'-', _, _] => format!("{zone}00"),
            [b'+' | b'-', _, _, _, _] => (*zone).to_owned(),
            _ => String::new(),
        };
        When::read(&format!("{date}T{time}{offset}"))
    })?;
    Some((unit, false, Change::LastRan, when))
}
