//! Decides from logs and the platform's reports whether the cluster serves at the end of the
//! evidence. This stands in for the members' answers, which most bundles lack.

use jiff::SignedDuration;

use super::{
    good_signs::{LoggedSign, shows_service},
    limits::{MAX_GOOD_SIGN_AGE, MIN_LOG_SPAN},
    witness::{STARTS, Witness},
};
use crate::{
    facts::{Facts, PlatformReport, ReportedState},
    parse::logbook::Mark,
};

/// The evidence that the cluster serves at the end.
#[derive(Clone, Debug, Default)]
pub struct Service<'f> {
    /// The latest sign in each member's logs.
    pub logged: Vec<LoggedSign<'f>>,
    /// The platform's reports.
    pub reported: Vec<PlatformReport>,
}

/// Returns the evidence that the cluster serves at the end, if every member with a log shows it and
/// the platform does not object.
pub fn at_end(facts: &Facts) -> Option<Service<'_>> {
    let reported = facts.platform_reports();
    if objection(facts).is_some() || is_filtered(facts) {
        return None;
    }
    let witnesses = Witness::all(facts);
    let current = witnesses.iter().filter(|witness| !has_left(facts, witness, &witnesses));
    let mut logged = Vec::new();
    for witness in current {
        let reports = witness.reports(facts);
        let sign = current_sign(facts, witness, &witnesses, &reports);
        if sign.is_none() && !is_checked(&reports) {
            return None;
        }
        logged.extend(sign);
    }
    (!logged.is_empty() || is_checked(&reported)).then_some(Service { logged, reported })
}

/// Returns a platform's report that a member fails or that the cluster is degraded.
pub fn objection(facts: &Facts) -> Option<PlatformReport> {
    let is_bad = |report: &PlatformReport| {
        matches!(report.state, ReportedState::Fails | ReportedState::ClusterDegraded)
    };
    facts.platform_reports().into_iter().find(is_bad)
}

/// Whether the platform shows a running etcd, and a request that needed a quorum.
fn is_checked(reports: &[PlatformReport]) -> bool {
    reports.iter().any(|report| shows_service(report.state))
        && reports.iter().any(|report| report.state != ReportedState::ClusterServes)
}

/// Whether a log was searched with `grep`, which may have removed the lines about a fault.
fn is_filtered(facts: &Facts) -> bool {
    facts.typed_commands.iter().map(|typed| typed.command.raw()).any(|command| {
        command.contains("grep") && (command.contains("log") || command.contains("journalctl"))
    })
}

/// Whether a log is no longer that of a member: it was removed, or the log names no member and ends
/// before another log starts, as that of a replaced container does.
fn has_left(facts: &Facts, witness: &Witness<'_>, all: &[Witness<'_>]) -> bool {
    match witness.member.and_then(|at| facts.member(at)) {
        Some(member) => facts.is_removed(member),
        None => witness.last_line().is_some_and(|last| {
            let mut starts = all.iter().filter_map(|other| other.latest(STARTS));
            starts.any(|(_, start)| last.is_before(start))
        }),
    }
}

/// Returns the line that shows a member serving at the end. A start alone does not show that: the
/// log must go on, or the platform must still list the process.
fn current_sign<'f>(
    facts: &'f Facts,
    witness: &Witness<'f>,
    all: &[Witness<'f>],
    reports: &[PlatformReport],
) -> Option<LoggedSign<'f>> {
    let is_recent = |sign: &LoggedSign<'_>| {
        let when = sign.mark.when;
        let ages = all.iter().filter_map(|other| other.time_since(facts, when.as_ref()?));
        ages.max().is_some_and(|age| age <= MAX_GOOD_SIGN_AGE)
    };
    let is_listed = reports.iter().any(|report| report.state != ReportedState::ClusterServes);
    let work =
        witness.last_work().filter(|sign| is_listed || span(witness, sign.mark) >= MIN_LOG_SPAN);
    work.or_else(|| witness.published().filter(|_| is_listed)).filter(is_recent)
}

/// Returns how long the member's logs have run before a line.
fn span(witness: &Witness<'_>, mark: &Mark) -> SignedDuration {
    let spans = witness.logs().filter_map(|log| mark.since(log.log.first.as_ref()?));
    spans.max().unwrap_or_default()
}
