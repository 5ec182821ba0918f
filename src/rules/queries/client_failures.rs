//! Shared code for faults that clients report: the errors of etcdctl, curl, health checks and
//! applications.

use crate::{
    bundle::Quote,
    catalog::{WriterKind, is_container_daemon, messages::Reason, msg},
    diagnosis::{Evidence, Severity},
    facts::{Facts, Failure, MemberIndex, MemberLog, address_of},
    parse::logbook::Sighting,
    rules::finding_builder::{FindingBuilder, Harm, line_of, member_evidence},
    state::age::current_failures,
    state::age::is_long_over,
    text::escape,
};

/// A failed request as evidence.
pub(in crate::rules) fn evidence(facts: &Facts, failure: &Failure<'_>) -> Evidence {
    match failure.log {
        Some((log, mark)) => line_of(facts, log, mark),
        None => member_evidence(facts, failure.asked, failure.quote),
    }
}

/// Whether the client may still have the failure. Clients retry within minutes, so a log that
/// continues without it means that etcd was reached.
pub(in crate::rules) fn is_present(failure: &Failure<'_>) -> bool {
    failure.count < 2 || !failure.log.is_some_and(|(log, last)| is_long_over(log, last))
}

/// Whether this is a failed attempt of the collector although all members responded as healthy to
/// its other requests.
fn is_of_collection(facts: &Facts, failure: &Failure<'_>) -> bool {
    !facts.collections.is_empty() && failure.log.is_none() && facts.all_healthy().is_some()
}

/// Whether the line comes from etcd's JSON gateway. It connects with the server certificate, which
/// may lack client usage (`embed/serve.go`, 3.0 to 3.7). Other clients are not affected.
pub(in crate::rules) fn is_of_gateway(facts: &Facts, log: &MemberLog, line: &Quote) -> bool {
    // This error would be a real problem if an API server on that host logged it.
    let is_shared = log.writer.process.as_ref().is_some_and(|it| is_container_daemon(it.raw()));
    if is_shared || !matches!(log.writer.kind(), WriterKind::Etcd | WriterKind::Wrapper) {
        return false;
    }
    let line = line.excerpt().raw();
    // 3.0 to 3.2 have no other client within the server.
    if log.writer.process.is_some()
        && line.contains("Failed to dial ")
        && line.contains("; please retry")
    {
        return true;
    }
    let is_named = |url: &str| line.contains(address_of(url));
    // Without a member list, the published client URLs show where it serves.
    let is_published = |published: &Sighting| {
        let urls = published
            .last
            .quote
            .excerpt()
            .raw()
            .split_once("ClientURLs:[")
            .and_then(|(_, urls)| urls.split(']').next());
        urls.is_some_and(|urls| urls.split_whitespace().any(is_named))
    };
    let own = log.member.and_then(|at| facts.member(at));
    // The gateway dials the server's listen address.
    let here = [
        "Failed to dial 127.0.0.1:",
        "->127.0.0.1:",
        "{127.0.0.1:",
        "Addr: \"127.0.0.1:",
        "Addr: \"[::]:",
        "Addr: \"[::1]:",
        "Addr: \"0.0.0.0:",
    ];
    let is_here = here.iter().any(|dialled| line.contains(dialled));
    own.is_some_and(|member| is_here || member.endpoints.iter().any(|url| is_named(url.raw())))
        || facts
            .sightings(msg::SERVING_PUBLISHED)
            .any(|(other, seen)| other.writer.host == log.writer.host && is_published(seen))
}

/// Whether the gateway is the only client with certificate errors.
pub(in crate::rules) fn are_of_gateway(facts: &Facts) -> bool {
    const REASONS: &[Reason] = &[Reason::CertRefused, Reason::CertAuthority, Reason::CertEcho];
    let mut failures = facts.failures();
    failures.retain(|failure| failure.reason.is_some_and(|reason| REASONS.contains(&reason)));
    let is_it = |failure: &Failure<'_>| {
        failure.log.is_some_and(|(log, _)| is_of_gateway(facts, log, failure.quote))
    };
    !failures.is_empty() && failures.iter().all(is_it)
}

/// Maximum length of an error in a sentence, in characters. The quoted line has the full text.
const MAX_ERROR_CHARS: usize = 120;

/// Returns the end of a long error, since Go programs put the cause last.
fn error_tail(error: &str) -> String {
    let skipped = error.chars().count().saturating_sub(MAX_ERROR_CHARS);
    let end: String = error.chars().skip(skipped).collect();
    match end.split_once(": ") {
        Some((_, whole)) if skipped > 0 => format!("… {whole}"),
        _ => end,
    }
}

/// Builds the finding for a fault that only clients report. The page variant is `clients`, with
/// `{count}` and `{error}`.
///
/// The error can be the client's own fault, so this is a warning with unknown impact. If the
/// queried members are healthy for other clients, there is no impact.
pub(in crate::rules) fn draft(facts: &Facts, reasons: &[Reason]) -> Option<FindingBuilder> {
    from_failures(facts, reasons).or_else(|| {
        super::applications::draft(facts, "clients", |error| {
            error.reason.is_some_and(|reason| reasons.contains(&reason))
        })
    })
}

fn from_failures(facts: &Facts, reasons: &[Reason]) -> Option<FindingBuilder> {
    let mut failures = current_failures(facts);
    failures.retain(|failure| {
        failure.reason.is_some_and(|reason| reasons.contains(&reason))
            && !is_of_collection(facts, failure)
            && !failure.log.is_some_and(|(log, _)| is_of_gateway(facts, log, failure.quote))
    });
    let mut draft = FindingBuilder::from_lines(
        "clients",
        failures.iter().take(6).map(|failure| evidence(facts, failure)),
    )?;
    let serves = |at: MemberIndex| facts.healthy_answer(at).is_some();
    let are_well = failures.iter().all(|failure| failure.asked.is_some_and(serves))
        || facts.all_healthy().is_some();
    draft.harms(if are_well { Harm::None } else { Harm::Untold }).at_most(Severity::Warning);
    draft
        .counted(failures.iter().map(|failure| failure.count).sum())
        .value("error", escape(&error_tail(failures.first()?.words.raw())));
    Some(draft)
}

#[test]
fn long_error_is_shortened_to_its_cause() {
    assert_eq!(error_tail("connection refused"), "connection refused");
    let long = format!("rpc error: desc = \"{}: x509: certificate has expired\"", "a".repeat(200));
    assert_eq!(error_tail(&long), "… x509: certificate has expired\"");
}
