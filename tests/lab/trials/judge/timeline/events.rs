//! Looks for the row of each event that happened.

use std::fmt;

use super::{Known, Row, Span, TOLERANCE_MS, clock, meet};
use crate::trials::injections::{Action, Injection};

/// The timeline's account of one event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    /// A row has the event, this many milliseconds from its injection.
    Told(u64),
    Missed,
    InNoLog,
}

impl fmt::Display for Outcome {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Told(error_ms) => write!(out, "told\t{error_ms}"),
            Self::Missed => out.write_str("missed"),
            Self::InNoLog => out.write_str("in no log"),
        }
    }
}

/// Returns the kinds of traces that show an action, and of rows that tell it.
fn kinds(action: Action) -> &'static [&'static str] {
    match action {
        Action::Start => &["start", "restart"],
        Action::Stop => &["stop", "restart"],
        Action::Kill => &["crash"],
        Action::Freeze => &["peer-loss", "no-leader", "late-heartbeat", "request-stall"],
        Action::Partition => &["peer-loss", "no-leader"],
        Action::Release => &["peer-back", "leader-found"],
        Action::MoveLeader => &["leader-move"],
        Action::Add => &["member-added"],
        Action::Remove => &["member-removed"],
        Action::DiskStall => &["disk-stall"],
        Action::Alarm => &["alarm"],
        Action::Disarm => &["alarm-cleared"],
        Action::Compaction => &["compaction"],
        Action::Defragmentation => &["defragmentation"],
        Action::FirstBoot => &[],
        Action::Reboot => &["reboot"],
        Action::Job => &["job"],
    }
}

/// Whether logs show an action only by its effects, after a timeout.
fn shows_late(action: Action) -> bool {
    matches!(action, Action::Freeze | Action::Partition | Action::Release)
}

/// Returns the times that a row gives. A folded row dates its first event and its last one.
fn dates(row: &Row) -> Vec<u64> {
    let is_folded =
        row.count > 1 || row.members.len() > 1 || matches!(row.kind.as_str(), "restart" | "reboot");
    if is_folded { vec![row.from_ms, row.to_ms] } else { vec![row.from_ms] }
}

/// Returns the times that a row gives for an event on one of its members.
fn dates_of(event: &Injection, row: &Row) -> Vec<u64> {
    let tells = |action: Action| kinds(action).contains(&row.kind.as_str());
    match event.action {
        // A symptom that was over before the fault has another cause.
        Action::Freeze | Action::Partition if row.to_ms < event.from_ms => Vec::new(),
        Action::Release if tells(Action::Freeze) => vec![row.to_ms],
        Action::Job if !row.says.contains("backup") => Vec::new(),
        action if tells(action) => dates(row),
        _ => Vec::new(),
    }
}

fn nearest(times: impl Iterator<Item = u64>, due: Span) -> Outcome {
    let errors = times.filter(|at| meet((*at, *at), due)).map(|at| at.abs_diff(due.0));
    errors.min().map_or(Outcome::Missed, Outcome::Told)
}

impl Known<'_> {
    /// Returns each injected event and each new leader with its outcome. Tabs separate the kind,
    /// the member and the time.
    pub(super) fn outcomes(&self, rows: &[Row]) -> Vec<(String, Outcome)> {
        let injected = self.injections.events.iter().filter(|it| it.action != Action::FirstBoot);
        let injected = injected.map(|it| {
            (
                format!("{:?}\t{}\t{}", it.action, it.member, clock(it.from_ms)),
                self.outcome(it, rows),
            )
        });
        let leaders = self.traces.iter().filter(|trace| trace.kind == "election").map(|it| {
            let fits = |row: &&Row| {
                matches!(row.kind.as_str(), "election" | "leader-move")
                    && row.members.contains(&it.member)
            };
            let title = format!("NewLeader\t{}\t{}", it.member, clock(it.at_ms));
            (title, nearest(rows.iter().filter(fits).flat_map(dates), (it.at_ms, it.at_ms)))
        });
        injected.chain(leaders).collect()
    }

    fn outcome(&self, event: &Injection, rows: &[Row]) -> Outcome {
        let Some(shown_ms) = self.first_trace(event) else { return Outcome::InNoLog };
        let latest_ms = if shows_late(event.action) { shown_ms } else { event.from_ms };
        let own = rows.iter().filter(|row| row.members.contains(&event.member));
        nearest(own.flat_map(|row| dates_of(event, row)), (event.from_ms, latest_ms))
    }

    fn first_trace(&self, event: &Injection) -> Option<u64> {
        let later = self.injections.events.iter().filter(|it| it.from_ms > event.to_ms);
        let next = later.filter(|it| it.action != Action::Release).map(|it| it.from_ms).min();
        let period = if shows_late(event.action) {
            event.from_ms..next.unwrap_or(u64::MAX)
        } else {
            // systemd logs a start before the process runs.
            event.from_ms - TOLERANCE_MS..event.to_ms + TOLERANCE_MS
        };
        let times = self.traced(kinds(event.action), &event.member);
        times.into_iter().filter(|at| period.contains(at)).min()
    }
}
