//! Decides which finding explains which.

use jiff::SignedDuration;

use super::{Kinship, criteria::order, distinct};
use crate::{
    diagnosis::{Code, Finding, Impact, Moment, Severity, State},
    sort::StableSort,
};

/// Sets `explained_by` and `explains`. A cause must be able to explain the symptom, concern the
/// same members, and not begin later.
pub(super) fn link_causes(findings: &mut [Finding], kin: &dyn Kinship) {
    let explained_by: Vec<Option<Code>> = findings
        .iter()
        .map(|symptom| {
            let mut causes: Vec<&Finding> =
                findings.iter().filter(|cause| accounts_for(cause, symptom, kin)).collect();
            causes.stable_sort_by(|a, b| order(a, b, kin));
            causes.first().map(|cause| cause.code).filter(|_| cover(&causes, symptom, kin))
        })
        .collect();
    for (finding, by) in findings.iter_mut().zip(explained_by) {
        finding.explained_by = by;
    }
    unlink_unexplained_members(findings, kin);
    inherit_outages(findings);
    let pairs: Vec<(Code, Code)> =
        findings.iter().filter_map(|f| f.explained_by.map(|by| (by, f.code))).collect();
    for finding in findings {
        finding.explains =
            distinct(pairs.iter().filter(|(by, _)| *by == finding.code).map(|(_, code)| *code));
    }
}

/// Whether each absent member of a symptom has one of these causes. The fault of one member must
/// not hide the absence of another.
fn cover(causes: &[&Finding], symptom: &Finding, kin: &dyn Kinship) -> bool {
    let is_general = |cause: &Finding| cause.members.is_empty() || kin.concerns_all(cause.code);
    let has_cause = |key| causes.iter().any(|it| is_general(it) || it.members.contains(key));
    let is_absence = symptom.code == Code::MEMBER_DOWN && symptom.state == State::Active;
    !is_absence || symptom.members.iter().all(has_cause)
}

/// Gives a critical cause of unknown impact the outage that it explains, so that it does not rank
/// below its own consequence on another member.
fn inherit_outages(findings: &mut [Finding]) {
    let outages = findings.iter().filter(|f| f.impact == Impact::Outage);
    let causes: Vec<Code> = outages.filter_map(|f| f.explained_by).collect();
    for cause in findings.iter_mut().filter(|f| f.is_cause() && causes.contains(&f.code)) {
        if cause.impact == Impact::Unknown && cause.severity == Severity::Critical {
            cause.impact = Impact::Outage;
        }
    }
}

/// Unlinks members from a lost quorum that is explained by a fault of another member. That fault
/// does not explain why they are down, and restoring them would bring back the quorum just as well.
fn unlink_unexplained_members(findings: &mut [Finding], kin: &dyn Kinship) {
    let reason_of = |code: Code| {
        findings.iter().find(|f| f.code == code && f.impact == Impact::Outage)?.explained_by
    };
    let is_apart = |finding: &Finding| {
        let reason = finding.explained_by.filter(|by| kin.concerns_all(*by)).and_then(reason_of);
        // A member that has a fault of its own is already explained by it.
        let has_own_fault = |reason: Code| {
            let others = findings.iter().filter(|f| {
                f.code != finding.code && !f.members.is_empty() && f.severity >= Severity::Warning
            });
            others.filter(|f| f.state >= finding.state).any(|f| {
                (f.code == reason || !kin.concerns_all(f.code)) && share_members(f, finding)
            })
        };
        reason.is_some_and(|reason| !kin.concerns_all(reason) && !has_own_fault(reason))
    };
    let apart: Vec<bool> = findings.iter().map(is_apart).collect();
    for (finding, _) in findings.iter_mut().zip(apart).filter(|(_, is_apart)| *is_apart) {
        finding.explained_by = None;
    }
}

fn accounts_for(cause: &Finding, symptom: &Finding, kin: &dyn Kinship) -> bool {
    cause.code != symptom.code
        // A note warns of future problems and explains nothing.
        && cause.severity >= Severity::Warning
        && kin.explains(cause.code).contains(&symptom.code)
        && cause.state >= symptom.state
        && !kin.rules_out(cause, symptom)
        && (share_members(cause, symptom) || kin.concerns_all(symptom.code) || kin.concerns_all(cause.code))
        && !is_unrelated_to_outage(cause, symptom, kin)
        // Quorum loss begins after its members stop, so an active symptom of a cluster-wide cause
        // may be older than the cause.
        && (symptom.state == State::Active && kin.concerns_all(cause.code)
            || !is_later(cause.first_seen.as_ref(), symptom.last_seen.as_ref()))
}

/// Whether `cause` is unrelated to the outage in `symptom`. Only the missing members explain a lost
/// quorum, not a harmless finding or a fault of a surviving member.
fn is_unrelated_to_outage(cause: &Finding, symptom: &Finding, kin: &dyn Kinship) -> bool {
    // A past outage has no impact any more, but an active finding without impact still cannot have
    // caused it.
    let is_over = kin.concerns_all(symptom.code) && symptom.state < State::Active;
    if is_over && cause.state == State::Active && cause.impact == Impact::None {
        return true;
    }
    symptom.impact == Impact::Outage
        && (cause.impact == Impact::None || !share_members(cause, symptom))
}

/// Whether two findings have a member in common. A finding without members may concern any member.
fn share_members(a: &Finding, b: &Finding) -> bool {
    a.members.is_empty() || b.members.is_empty() || a.members.iter().any(|m| b.members.contains(m))
}

/// Timestamps of one host that are closer than this do not show the order of events. Many have
/// whole seconds only, the kernel's clock drifts (`dmesg(1)`: "the timestamp could be inaccurate"),
/// and a unit's exit has been seen a second before the kernel's line about it.
const TIMESTAMP_TOLERANCE: SignedDuration = SignedDuration::from_secs(5);

fn is_later(cause: Option<&Moment>, symptom: Option<&Moment>) -> bool {
    let at = |moment: Option<&Moment>| moment.and_then(|m| m.at);
    at(cause)
        .zip(at(symptom))
        .is_some_and(|(cause, symptom)| cause.duration_since(symptom) > TIMESTAMP_TOLERANCE)
}
