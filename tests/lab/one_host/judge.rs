//! Compares the reports on one case with its truth.

use super::{
    report::{Report, destinations},
    truth::{Cause, FIRST_BUNDLE, FollowUp, Truth},
};
use crate::trial::codes_of;

/// A write that takes this long hurts a client. etcd warns of requests from the same time on.
const SLOW_WRITE_MS: u64 = 100;

/// The result of one case.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    /// The first report names every cause and its member.
    Named,
    /// The first report names the member and a command, whose report names every cause.
    NamedByCommand,
    Missed,
    /// Healthy, although writes through some member failed or were slow.
    WrongHealthy,
    /// A sound cluster is called healthy.
    Quiet,
    Alarm,
}

/// Judges a case, given the report on each of its bundles. Also returns what the reports said.
pub(super) fn judge(truth: &Truth, report_on: impl Fn(&str) -> Report) -> (Outcome, String) {
    let first = report_on(FIRST_BUNDLE);
    let said = first.primary().to_owned();
    if truth.causes.is_empty() {
        return (if first.is_healthy() { Outcome::Quiet } else { Outcome::Alarm }, said);
    }
    let is_hurt = truth.write_ms.iter().any(|ms| ms.is_none_or(|ms| ms >= SLOW_WRITE_MS));
    if first.is_healthy() && is_hurt {
        return (Outcome::WrongHealthy, said);
    }
    if names_all(&first, &truth.causes) {
        return (Outcome::Named, said);
    }
    let Some(command) = first.next_collection() else {
        return (Outcome::Missed, format!("{said}, no command"));
    };
    let hosts = destinations(command);
    let is_pointed_at = |cause: &Cause| {
        cause.victims.iter().any(|victim| victim.is_among(&hosts) && first.suspects(&victim.name))
    };
    if !truth.causes.iter().all(|cause| names(&first, cause) || is_pointed_at(cause)) {
        return (Outcome::Missed, format!("{said}, not the right member: {command}"));
    }
    let is_same = |next: &&FollowUp| destinations(&next.command) == hosts;
    let Some(next) = truth.follow_ups.iter().find(is_same) else {
        return (Outcome::Missed, format!("{said}, not recorded: {command}"));
    };
    let second = report_on(&next.bundle);
    let is_named = names_all(&second, &truth.causes);
    let outcome = if is_named { Outcome::NamedByCommand } else { Outcome::Missed };
    (outcome, format!("{said}, then {}", second.primary()))
}

fn codes(cause: &Cause) -> &'static [&'static str] {
    codes_of(&cause.fault).expect("it is known what is right")
}

/// Whether the verdict is one of the causes, and each cause has its finding.
fn names_all(report: &Report, causes: &[Cause]) -> bool {
    causes.iter().any(|cause| codes(cause).contains(&report.primary()))
        && causes.iter().all(|cause| names(report, cause))
        && report.findings().filter(|(code, _)| *code == report.primary()).all(|(_, members)| {
            members.iter().all(|member| causes.iter().any(|cause| concerns(cause, member)))
        })
}

/// Whether a finding has the code of the cause, and one of its victims. A client's fault has none.
fn names(report: &Report, cause: &Cause) -> bool {
    report.findings().any(|(code, members)| {
        codes(cause).contains(&code)
            && (cause.victims.is_empty()
                || code.starts_with("client.")
                || members.iter().any(|member| concerns(cause, member)))
    })
}

fn concerns(cause: &Cause, member: &str) -> bool {
    cause.victims.is_empty() || cause.victims.iter().any(|victim| victim.name == member)
}

#[test]
fn a_case_is_right_only_with_its_code_and_its_member() {
    let report = |code: &str, member: &str, host: &str| {
        let step = serde_json::json!({"command": format!("etcd-triage collect --ssh {host}")});
        serde_json::json!({
            "verdict": {"primary": code},
            "findings": [{"code": code, "state": "active", "members": [member], "do": [step]}],
        })
    };
    let truth: Truth = serde_json::from_value(serde_json::json!({
        "name": "", "host": "db-1", "write_ms": [3, null, 3], "load": "",
        "causes": [{"fault": "disk-full", "victims": [{"name": "db-2", "address": "10.0.0.2"}]}],
        "follow_ups": [
            {"command": "etcd-triage collect --ssh 10.0.0.2", "was_printed": true, "bundle": "next"},
        ],
    }))
    .expect("a truth");
    let (right, down) =
        (report("disk.full", "db-2", ""), report("member.down", "db-2", "10.0.0.2"));
    for (first, second, expected) in [
        (&right, &down, Outcome::Named),
        (&down, &right, Outcome::NamedByCommand),
        (&down, &down, Outcome::Missed),
        (&report("disk.full", "db-3", "10.0.0.2"), &right, Outcome::Missed),
        (&report("member.down", "db-2", "10.0.0.3"), &right, Outcome::Missed),
        (&report("healthy.transient", "db-2", "10.0.0.2"), &right, Outcome::WrongHealthy),
    ] {
        let report_on =
            |bundle: &str| Report(if bundle == "next" { second } else { first }.clone());
        assert_eq!(judge(&truth, report_on).0, expected, "{first}");
    }
}
