//! Decides from logs and the platform's reports whether the cluster serves at the end of the
//! evidence. This stands in for the members' answers, which most bundles lack.

use jiff::SignedDuration;

use super::{
    age::is_past,
    good_signs::{LoggedSign, shows_service},
    limits::{MAX_GOOD_SIGN_AGE, MIN_LOG_SPAN, MIN_RECURRENCES, QUIET_TIME},
    witness::{STARTS, Witness},
};
use crate::{
    bundle::Quote,
    catalog::msg,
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
    if objection(facts).is_some() || is_filtered(facts) || has_failing_client(facts) {
        return None;
    }
    // etcd may have ended without a line, as when its host was reset.
    let has_fallen_silent =
        facts.etcd_silence.is_some_and(|span| span > MAX_GOOD_SIGN_AGE.unsigned_abs());
    if has_fallen_silent && reported.is_empty() {
        return None;
    }
    let witnesses = Witness::all(facts);
    let current = witnesses.iter().filter(|witness| !has_left(facts, witness, &witnesses));
    let mut logged = Vec::new();
    for witness in current {
        let reports = witness.reports(facts);
        let sign = current_sign(facts, witness, &witnesses, &reports);
        if sign.is_none() && (!is_checked(&reports) || have_writes_stopped(witness)) {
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

/// Whether a typed command shows only a part of a log, or the log of a process that has ended. The
/// answer of `systemctl is-active` is not read, so it may say anything.
fn is_filtered(facts: &Facts) -> bool {
    const FILTERS: &[&str] = &["grep", "head", "--previous", " -p ", "--until"];
    facts.typed_commands.iter().map(|typed| typed.command.raw()).any(|command| {
        let shows_log = command.contains("log") || command.contains("journalctl");
        shows_log && FILTERS.iter().any(|filter| format!("{command} ").contains(filter))
            || command.contains("is-active")
    })
}

/// Whether a client reports that etcd did not serve it, and nothing shows that this is over.
fn has_failing_client(facts: &Facts) -> bool {
    let mut errors = [msg::CLIENT_NO_LEADER, msg::CLIENT_REQUEST_TIMEOUT]
        .into_iter()
        .flat_map(|id| facts.sightings(id));
    errors.any(|(log, seen)| !is_past(facts, log, &seen.last))
}

/// Returns the number of restarts of a container that has been restarted often and ended minutes
/// ago, with the line that shows it. Its present run is then no sign of health.
pub fn restart_loop(facts: &Facts) -> Option<(u64, &Quote)> {
    let witnesses = Witness::all(facts);
    facts.containers().find_map(|(_, container)| {
        let restarts = container.restarts.filter(|count| *count >= MIN_RECURRENCES as u64)?;
        let ended = container.ended.as_ref()?;
        let (when, _) = ended.at.as_ref()?;
        let age = witnesses.iter().filter_map(|witness| witness.time_since(facts, when)).max()?;
        (age < QUIET_TIME).then_some((restarts, &ended.quote))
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
        // The output of `date` or another program's log can show that the evidence ends later.
        let ends = facts.latest_instant().zip(when.and_then(|when| when.instant()));
        let ages = ages.chain(ends.map(|(end, logged)| end.duration_since(logged)));
        ages.max().is_some_and(|age| age <= MAX_GOOD_SIGN_AGE)
    };
    let is_listed = reports.iter().any(|report| report.state != ReportedState::ClusterServes);
    let work =
        witness.last_work().filter(|sign| is_listed || span(witness, sign.mark) >= MIN_LOG_SPAN);
    work.or_else(|| witness.published().filter(|_| is_listed)).filter(is_recent)
}

/// Whether a log showed writes, and then went on for long without one.
fn have_writes_stopped(witness: &Witness<'_>) -> bool {
    let ends = witness.last_work().zip(witness.last_line());
    ends.and_then(|(work, last)| last.since(work.mark)).is_some_and(|age| age > MAX_GOOD_SIGN_AGE)
}

/// Returns how long the member's logs have run before a line.
fn span(witness: &Witness<'_>, mark: &Mark) -> SignedDuration {
    let spans = witness.logs().filter_map(|log| mark.since(log.log.first.as_ref()?));
    spans.max().unwrap_or_default()
}
