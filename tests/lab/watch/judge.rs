//! Compares the diagnoses of a run with its truth.

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
    time::Duration,
};

use serde_json::Value;

use super::{
    lot::{Fault, Kind},
    truth::{PROMETHEUS_BUNDLE, Truth},
};
use crate::{program, record};

/// The bundles that are analysed together.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum View {
    /// Those of all three members.
    All,
    /// That of the member with the fault.
    Culprit,
    /// That of `collect --prometheus`.
    Prometheus,
}

/// The name of a check, and whether the diagnosis passed it.
type Check = (&'static str, bool);

const ALL_RIGHT: &str = "cause, member, period and neighbour";
const NO_EPISODE: &str = "quiet run without an episode";
const NO_ALARM: &str = "quiet run without an alarm";
const NO_INNOCENT: &str = "no wrong suspect";
const NOT_HEALTHY: &str = "fault not called healthy";

/// For each view and check, how many runs passed and how many were judged.
#[derive(Default)]
pub(super) struct Tally(BTreeMap<(View, &'static str), (usize, usize)>);

impl Tally {
    /// Judges all views of a run, and returns a line for each.
    pub(super) fn judge(&mut self, folder: &Path, truth: &Truth) -> Vec<String> {
        let bundle = |at: usize| folder.join(format!("{}.tar.gz", truth.members[at].name));
        let mut views = vec![(View::All, (0..truth.members.len()).map(bundle).collect())];
        views
            .extend(truth.run.fault.as_ref().map(|_| (View::Culprit, vec![bundle(truth.culprit)])));
        let series = || (View::Prometheus, vec![folder.join(PROMETHEUS_BUNDLE)]);
        views.extend(truth.run.scrape_secs.map(|_| series()));
        let mut lines = Vec::new();
        for (view, bundles) in views {
            let report = analyze(&bundles);
            let mut failed = Vec::new();
            for (name, has_passed) in checks(truth, view, &report) {
                let (passed, judged) = self.0.entry((view, name)).or_default();
                (*passed, *judged) = (*passed + usize::from(has_passed), *judged + 1);
                failed.extend((!has_passed && name != ALL_RIGHT).then_some(name));
            }
            let outcome = if failed.is_empty() { "right" } else { "WRONG: " };
            lines.push(format!("{view:?}: {outcome}{} | {}", failed.join(", "), said(&report)));
        }
        lines
    }

    pub(super) fn table(&self) -> String {
        let line = |((view, name), (passed, judged)): (&(View, &str), &(usize, usize))| {
            format!("{view:?}\t{name}\t{passed} of {judged}\n")
        };
        self.0.iter().map(line).collect()
    }

    pub(super) fn assert_targets(&self) {
        assert!(!self.0.is_empty(), "no run was judged");
        for (&(view, name), &(passed, judged)) in &self.0 {
            let percent = match (view, name) {
                (_, NO_EPISODE | NO_ALARM | NO_INNOCENT) | (View::All, NOT_HEALTHY) => 100,
                (View::All, ALL_RIGHT | "verdict") => 90,
                _ => 0,
            };
            assert!(passed * 100 >= judged * percent, "{view:?}, {name}: {passed} of {judged}");
        }
    }
}

/// Returns the diagnosis, or null if the program gives none.
fn analyze(bundles: &[PathBuf]) -> Value {
    let binary = record::program();
    let mut argv = vec![binary.to_str().expect("a path in UTF-8"), "analyze", "--format", "json"];
    argv.extend(bundles.iter().filter_map(|bundle| bundle.to_str()));
    let output = program::run(&argv, &[], Vec::new(), Duration::from_secs(180));
    serde_json::from_slice(&output.stdout).unwrap_or_default()
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// Returns the kind of pattern and the verdict that name a fault.
fn expected(kind: Kind) -> (&'static str, &'static str) {
    match kind {
        Kind::Disk => ("disk-stall", "disk.slow-fsync"),
        Kind::Cpu => ("cpu-shortage", "cpu.starvation"),
        Kind::Stop | Kind::Freeze => ("pause", "cpu.starvation"),
        Kind::LinkDown | Kind::PacketLoss => ("network-loss", "net.partition"),
        Kind::Lists => ("large-lists", "load.expensive-requests"),
    }
}

fn checks(truth: &Truth, view: View, report: &Value) -> Vec<Check> {
    let patterns = list(&report["history"]["patterns"]);
    let neighbour = truth.run.fault.as_ref().and_then(|fault| fault.neighbour.as_ref());
    let mut suspects = patterns.iter().filter_map(|pattern| pattern["suspect"]["name"].as_str());
    let is_neighbour = |name: &str| neighbour.is_some_and(|job| name == job.name());
    let mut checks = vec![(NO_INNOCENT, suspects.all(is_neighbour))];
    match &truth.run.fault {
        Some(fault) => checks.extend(fault_checks(truth, fault, view, report)),
        None => {
            // A diagnosis that has read no series has no episode either.
            let has_read_all = list(&report["history"]["sources"]).len() >= truth.members.len();
            checks.push((NO_EPISODE, has_read_all && patterns.is_empty()));
            let status = report["verdict"]["status"].as_str();
            checks.push((NO_ALARM, matches!(status, Some("healthy" | "unknown"))));
        }
    }
    checks
}

/// Judges the pattern with the most episodes.
fn fault_checks(truth: &Truth, fault: &Fault, view: View, report: &Value) -> Vec<Check> {
    let patterns = list(&report["history"]["patterns"]);
    let main = patterns.iter().rev().max_by_key(|pattern| pattern["count"].as_u64());
    let main = main.unwrap_or(&Value::Null);
    let (kind, verdict) = expected(fault.kind);
    let culprit = &truth.members[truth.culprit];
    let is_culprit =
        |key: &str| key == culprit.name || key.split(':').next() == Some(&culprit.address);
    let period_us = fault.period_secs * 1_000_000;
    let has_few_samples = view == View::Prometheus
        && truth.run.scrape_secs.is_some_and(|secs| fault.period_secs < 10 * secs);
    let period = main["period_us"].as_u64();
    let mut checks = vec![
        ("cause", main["kind"] == kind),
        ("member", matches!(list(&main["members"]), [key] if key.as_str().is_some_and(is_culprit))),
        ("period", period.map_or(has_few_samples, |us| us.abs_diff(period_us) * 10 <= period_us)),
    ];
    // Prometheus knows no processes.
    if let Some(job) = fault.neighbour.as_ref().filter(|_| view != View::Prometheus) {
        checks.push(("neighbour", main["suspect"]["name"] == job.name()));
    }
    let is_all_right = checks.iter().all(|(_, has_passed)| *has_passed);
    checks.extend([
        (ALL_RIGHT, is_all_right),
        ("verdict", report["verdict"]["primary"] == verdict),
        ("one pattern", patterns.len() == 1),
        (NOT_HEALTHY, report["verdict"]["status"] != "healthy"),
    ]);
    checks
}

/// Describes the verdict and the patterns in one line.
fn said(report: &Value) -> String {
    let pattern = |pattern: &Value| {
        let period = pattern["period_us"].as_u64().map(|us| format!(" every {} s", us / 1_000_000));
        let suspect = pattern["suspect"]["name"].as_str().map(|name| format!(" by {name}"));
        let (kind, members, count) = (&pattern["kind"], &pattern["members"], &pattern["count"]);
        format!("; {count} {kind} of {members}")
            + &period.into_iter().chain(suspect).collect::<String>()
    };
    let patterns: String = list(&report["history"]["patterns"]).iter().map(pattern).collect();
    let verdict = &report["verdict"];
    format!("{} {}{patterns}", verdict["status"], verdict["primary"]).replace('"', "")
}
