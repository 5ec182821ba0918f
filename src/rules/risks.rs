//! Dates the risks that have not struck yet, and lists them for "Coming up".

use jiff::{SignedDuration, Timestamp};

use super::{Trait, episode_sentence::span, has_trait};
use crate::{
    diagnosis::{Code, ComingUp, Finding, Hazard, Risk, Severity, State},
    facts::Facts,
    sort::StableSort,
    words::{Values, Words, fill},
};

/// A risk that is at most this far away is a warning: a weekly inspection sees it for the last time.
pub const WARNING_TIME: SignedDuration = SignedDuration::from_hours(7 * 24);

/// A risk that is further away than this is not reported: the next quarterly inspection sees it.
pub const HORIZON: SignedDuration = SignedDuration::from_hours(90 * 24);

/// The number of a finding that holds the time from the end of the evidence until the risk strikes.
pub const SECONDS_LEFT: &str = "seconds_left";

/// The number of a finding that holds the time over which its forecast was measured.
pub const BASIS_SECONDS: &str = "basis_seconds";

/// Returns the time that lies some seconds after the end of the evidence.
pub fn due(facts: &Facts, seconds_left: i64) -> Option<Timestamp> {
    let now = facts.latest_instant()?.as_second();
    Timestamp::from_second(now.checked_add(seconds_left)?).ok()
}

/// Formats the time that is left: `40 s`, `47 h`, `9 days`. Days are rounded down.
pub fn time_left(seconds: i64, words: &Words) -> String {
    const DAY_SECS: i64 = 86_400;
    if seconds < 3 * DAY_SECS {
        return span(SignedDuration::from_secs(seconds.max(0)), words);
    }
    fill(words.coming_up.days, &Values::from([("n", (seconds / DAY_SECS).to_string())]))
}

/// Returns the risks among the findings: warnings before notes, and the nearest at the top.
pub fn coming_up(findings: &[Finding], facts: &Facts) -> Vec<ComingUp> {
    let row = |finding: &Finding| {
        let seconds_left = finding.numbers.get(SECONDS_LEFT).copied();
        let mut steps = finding.steps.iter().filter(|step| !step.is_setup);
        // The page of known defects begins with a backup, which is not what removes the defect.
        let step = match finding.code {
            Code::VERSION_KNOWN_BUG => steps.rfind(|step| step.risk != Risk::None),
            _ => steps.next(),
        };
        ComingUp {
            code: finding.code,
            severity: finding.severity,
            members: finding.members.clone(),
            says: finding.says.clone(),
            due: seconds_left.and_then(|left| due(facts, left)).map(|at| at.to_string()),
            seconds_left,
            step: step.cloned(),
        }
    };
    let mut rows: Vec<ComingUp> = findings.iter().filter(|one| is_risk(one)).map(row).collect();
    rows.stable_sort_by_key(|row| {
        (row.severity == Severity::Info, row.seconds_left.unwrap_or(i64::MAX))
    });
    rows
}

/// Whether a present finding about the same members already says what a risk would say.
pub fn is_superseded(risk: &Finding, present: &[Finding]) -> bool {
    let codes: &[Code] = match risk.code {
        Code::DB_FILLING | Code::DB_NO_COMPACTION => {
            &[Code::DB_QUOTA_NEAR, Code::DB_QUOTA_EXCEEDED]
        }
        Code::DISK_FILLING => &[Code::DISK_FULL],
        Code::FD_NEAR_LIMIT => &[Code::FD_EXHAUSTED],
        _ => match risk.hazard() {
            Some(Hazard::QUOTA) => &[Code::DB_QUOTA_NEAR, Code::DB_QUOTA_EXCEEDED],
            Some(Hazard::TIMERS) => &[Code::CONFIG_HEARTBEAT],
            Some(Hazard::LISTENER) => &[Code::CONFIG_INVALID],
            _ => &[],
        },
    };
    present.iter().filter(|it| it.state == State::Active && codes.contains(&it.code)).any(|it| {
        it.members.is_empty()
            || risk.members.is_empty()
            || it.members.iter().any(|member| risk.members.contains(member))
    })
}

/// Whether a finding says nothing about the present, so that the verdict is made without it.
pub fn is_of_future(finding: &Finding) -> bool {
    has_trait(finding.code, Trait::ARisk)
        || finding.code == Code::CLUSTER_FRAGILE && finding.hazard().is_some()
}

fn is_risk(finding: &Finding) -> bool {
    finding.state == State::Active
        && match finding.code {
            _ if finding.hazard().is_some() => true,
            Code::DB_QUOTA_NEAR => true,
            Code::VERSION_KNOWN_BUG => finding.severity == Severity::Info,
            // With one or two voters, no member may fail.
            Code::CLUSTER_FRAGILE => finding.numbers.get("voters").is_some_and(|n| *n <= 2),
            code => has_trait(code, Trait::ARisk),
        }
}
