//! What rules share whose fault clients tell of: what etcdctl, curl, health checks and applications were told.

use crate::{
    bundle::Quote,
    catalog::{messages::Reason, msg},
    diagnosis::{Evidence, Severity},
    facts::{Facts, Failure, MemberAt, MemberLog, address_of},
    parse::logbook::Sighting,
    rules::{
        finding_builder::{Draft, Harm, line_of, told_of},
        queries::presence::is_long_over,
    },
    text::{Untrusted, escape},
};

/// A failed request as evidence.
pub(in crate::rules) fn shown(facts: &Facts, failure: &Failure<'_>) -> Evidence {
    match failure.log {
        Some((log, mark)) => line_of(facts, log, mark),
        None => told_of(facts, failure.asked, failure.quote),
    }
}

/// Whether who tells of it may still have it: a client tries again within minutes, and one that writes on without it reached etcd since.
pub(in crate::rules) fn is_present(failure: &Failure<'_>) -> bool {
    failure.count < 2 || !failure.log.is_some_and(|(log, last)| is_long_over(log, last))
}

/// Whether it is a request of the collection, which others of it show to be wrong: where a member answers one of them, it is not the member that refuses.
fn is_of_collection(facts: &Facts, failure: &Failure<'_>) -> bool {
    !facts.collections.is_empty() && failure.log.is_none() && facts.all_healthy().is_some()
}

/// Whether etcd asked itself: its gateway for JSON is a client with the certificate of the server, which need not be one for clients (`embed/serve.go`, 3.0
/// to 3.7). Other clients have nothing of it.
pub(in crate::rules) fn is_of_gateway(facts: &Facts, log: &MemberLog, line: &Quote) -> bool {
    // A unit that starts etcd by a shell gives its first lines the name of that.
    const STARTERS: &[&str] = &["bash", "sh"];
    // An API server beside it would have a trouble of its own.
    let is_etcds = |process: &Untrusted| process.raw().starts_with("etcd") || STARTERS.contains(&process.raw());
    if !log.writer.process.as_ref().is_none_or(is_etcds) {
        return false;
    }
    let line = line.excerpt().raw();
    // 3.0 to 3.2 have no other client within the server.
    if log.writer.process.as_ref().is_some_and(is_etcds) && line.contains("Failed to dial ") && line.contains("; please retry") {
        return true;
    }
    let is_named = |url: &str| line.contains(address_of(url));
    // Without a list of members its own word tells where it serves.
    let is_published = |published: &Sighting| {
        let urls = published.last.quote.excerpt().raw().split_once("ClientURLs:[").and_then(|(_, urls)| urls.split(']').next());
        urls.is_some_and(|urls| urls.split_whitespace().any(is_named))
    };
    let own = log.member.and_then(|at| facts.member(at));
    // It dials what the server listens at.
    let here = ["->127.0.0.1:", "{127.0.0.1:", "Addr: \"127.0.0.1:", "Addr: \"[::]:", "Addr: \"[::1]:", "Addr: \"0.0.0.0:"];
    let is_here = here.iter().any(|dialled| line.contains(dialled));
    own.is_some_and(|member| is_here || member.endpoints.iter().any(|url| is_named(url.raw())))
        || facts.sightings(msg::SERVING_PUBLISHED).any(|(other, seen)| other.writer.host == log.writer.host && is_published(seen))
}

/// Whether nobody was refused for a certificate but that gateway.
pub(in crate::rules) fn are_of_gateway(facts: &Facts) -> bool {
    const REASONS: &[Reason] = &[Reason::CertRefused, Reason::CertAuthority, Reason::CertEcho];
    let mut failures = facts.failures();
    failures.retain(|failure| failure.reason.is_some_and(|reason| REASONS.contains(&reason)));
    let is_it = |failure: &Failure<'_>| failure.log.is_some_and(|(log, _)| is_of_gateway(facts, log, failure.quote));
    !failures.is_empty() && failures.iter().all(is_it)
}

/// Longest error that a sentence repeats, in characters; the quoted line has all of it.
const MOST_WORDS: usize = 120;

/// The end of a long error: programs in Go write the cause last.
fn end(error: &str) -> String {
    let skipped = error.chars().count().saturating_sub(MOST_WORDS);
    let end: String = error.chars().skip(skipped).collect();
    match end.split_once(": ") {
        Some((_, whole)) if skipped > 0 => format!("… {whole}"),
        _ => end,
    }
}

/// The finding of a rule whose fault only clients tell of. The page's variant is `clients`, with `{count}` and `{error}`.
///
/// What one client was told can be that client's own fault: so it is a warning, and says nothing of what the others get; where a member that
/// it asked answers others healthy, they are not hurt.
pub(in crate::rules) fn draft(facts: &Facts, reasons: &[Reason]) -> Option<Draft> {
    let mut failures = facts.failures();
    failures.retain(|failure| {
        failure.reason.is_some_and(|reason| reasons.contains(&reason))
            && !is_of_collection(facts, failure)
            && !failure.log.is_some_and(|(log, _)| is_of_gateway(facts, log, failure.quote))
    });
    let mut draft = Draft::of("clients", failures.iter().take(6).map(|failure| shown(facts, failure)))?;
    let serves = |at: MemberAt| facts.healthy_answer(at).is_some();
    let are_well = failures.iter().all(|failure| failure.asked.is_some_and(serves)) || facts.all_healthy().is_some();
    draft.harms(if are_well { Harm::None } else { Harm::Untold }).at_most(Severity::Warning);
    draft.counted(failures.iter().map(|failure| failure.count).sum()).value("error", escape(&end(failures.first()?.words.raw())));
    Some(draft)
}

#[test]
fn of_a_long_error_the_cause_is_told() {
    assert_eq!(end("connection refused"), "connection refused");
    let long = format!("rpc error: desc = \"{}: x509: certificate has expired\"", "a".repeat(200));
    assert_eq!(end(&long), "… x509: certificate has expired\"");
}
