//! Judges `timeline --all`: it must have each event that a log shows, and none that did not happen.

mod events;
mod rows;
mod tests;
mod traces;

use std::{collections::BTreeSet, fs, path::Path};

use jiff::Timestamp;
use serde_json::Value;

use self::{events::Outcome, traces::Trace};
use super::{Named, Verdict};
use crate::{
    base::program::{self, describe_output},
    trials::{
        injections::{Injections, journal_file},
        report::{ANALYSIS_LIMIT, items},
        truth::{Sample, Truth},
    },
};

/// The error that a row's time may have. A collected journal has only whole seconds.
const TOLERANCE_MS: u64 = 2000;

/// A beginning and an end, in milliseconds since 1970.
type Span = (u64, u64);

/// Whether two spans overlap, give or take the tolerance.
fn meet(one: Span, other: Span) -> bool {
    one.0 <= other.1 + TOLERANCE_MS && other.0 <= one.1 + TOLERANCE_MS
}

fn clock(at_ms: u64) -> String {
    let time = i64::try_from(at_ms).ok().and_then(|ms| Timestamp::from_millisecond(ms).ok());
    time.expect("a time of the trial").strftime("%H:%M:%S%.3f").to_string()
}

/// A row of the timeline.
#[derive(Clone, Default)]
struct Row {
    kind: String,
    members: Vec<String>,
    peers: Vec<String>,
    from_ms: u64,
    to_ms: u64,
    count: u64,
    longest_ms: u64,
    says: String,
}

impl Row {
    fn parse(line: &str) -> Option<Self> {
        let record: Value = serde_json::from_str(line).ok()?;
        let time = |field: &str| {
            let time: Timestamp = record[field].as_str()?.parse().ok()?;
            u64::try_from(time.as_millisecond()).ok()
        };
        let names = |field: &str| -> Vec<String> {
            items(&record[field]).iter().filter_map(Value::as_str).map(str::to_owned).collect()
        };
        Some(Self {
            kind: record["kind"].as_str()?.to_owned(),
            members: names("members"),
            peers: names("peers"),
            from_ms: time("time")?,
            to_ms: time("until").or(time("time"))?,
            count: record["count"].as_u64()?,
            longest_ms: record["longest_us"].as_u64().unwrap_or_default() / 1000,
            says: record["says"].as_str()?.to_owned(),
        })
    }

    fn title(&self) -> String {
        let (from, to, members) = (clock(self.from_ms), clock(self.to_ms), self.members.join(","));
        format!("{from} to {to} {} {members} \"{}\"", self.kind, self.says)
    }
}

/// The lab's knowledge of a trial.
struct Known<'a> {
    injections: &'a Injections,
    samples: &'a [Sample],
    traces: Vec<Trace>,
}

impl Known<'_> {
    /// Returns the times of a member's traces of some kinds.
    fn traced(&self, kinds: &[&str], member: &str) -> Vec<u64> {
        let fits = |it: &&Trace| it.member == member && kinds.contains(&it.kind.as_str());
        self.traces.iter().filter(fits).map(|trace| trace.at_ms).collect()
    }
}

/// Runs the program under trial, and keeps its timeline in the folder.
fn timeline(folder: &Path, bundles: &[String]) -> Result<Vec<Row>, String> {
    let program = program::under_trial().display().to_string();
    let paths: Vec<String> =
        bundles.iter().map(|it| folder.join(it).display().to_string()).collect();
    let mut argv = vec![program.as_str(), "timeline", "--all", "--format", "json"];
    argv.extend(paths.iter().map(String::as_str));
    let output = program::run(&argv, &[], Vec::new(), ANALYSIS_LIMIT);
    fs::write(folder.join("timeline.json"), &output.stdout).expect("a timeline can be kept");
    if !output.status.success() {
        return Err(describe_output(&["timeline"], &output));
    }
    let text = String::from_utf8_lossy(&output.stdout);
    text.lines().map(|line| Row::parse(line).ok_or_else(|| format!("not a row: {line}"))).collect()
}

/// Returns the verdict on a stored trial, and its figures. `events.tsv` gets each event's outcome.
pub(in crate::trials) fn judge(
    folder: &Path,
    truth: &Truth,
    injections: &Injections,
) -> (Verdict, String) {
    let verdict = |missed: Option<String>, false_statement: Option<String>| Verdict {
        void: None,
        false_statement,
        named: missed.map_or(Ok(Named::AtOnce), Err),
        ..Verdict::void(String::new())
    };
    let stall_ms = truth.longest_stall_ms(0, u64::MAX);
    if stall_ms >= TOLERANCE_MS {
        let reason = format!("the machine stood still for {stall_ms} ms");
        return (Verdict::void(reason), String::new());
    }
    let rows = match timeline(folder, &injections.bundles) {
        Ok(rows) => rows,
        Err(reason) => return (verdict(Some(reason), None), String::new()),
    };
    let members: BTreeSet<&String> = injections.names.values().collect();
    let traces = members.into_iter().flat_map(|member| {
        let journal = fs::read_to_string(folder.join(journal_file(member)));
        traces::find(member, &journal.expect("the journal was kept"), &injections.names)
    });
    let known = Known { injections, samples: &truth.samples, traces: traces.collect() };

    let outcomes = known.outcomes(&rows);
    let table: Vec<String> =
        outcomes.iter().map(|(event, it)| format!("{event}\t{it}\n")).collect();
    fs::write(folder.join("events.tsv"), table.concat()).expect("the outcomes can be kept");
    let shown = outcomes.iter().filter(|it| it.1 != Outcome::InNoLog).count();
    let missed = outcomes.iter().filter(|it| it.1 == Outcome::Missed);
    let missed: Vec<String> = missed.map(|it| it.0.replace('\t', " ")).collect();
    let false_row = |row: &Row| Some(format!("{}: {}", row.title(), known.check(row).err()?));
    let false_rows: Vec<String> = rows.iter().filter_map(false_row).collect();
    let (told, wrong) = (shown - missed.len(), false_rows.len());
    let figures = format!("{told} of {shown} events told, {wrong} of {} rows false", rows.len());
    let listed = |reasons: Vec<String>| (!reasons.is_empty()).then(|| reasons.join("\n    "));
    (verdict(listed(missed), listed(false_rows)), figures)
}
