//! `tls.bad-cert`: a certificate is missing, or is rejected because of its CA, names or usage.

mod probed;
mod server;
mod settings;
mod source_address;

use std::collections::BTreeSet;

use super::prelude::*;
use crate::{
    rules::queries::certificate_errors::{NAME_NOT_ALLOWED, Refusal, WEAK_SIGNATURE, refusal},
    state::clients::api_server::CertificateFault,
};

/// TLS alerts received by the side whose certificate is rejected. It may have expired; only the
/// rejecting side knows.
const REMOTE_ALERTS: &[Reason] = &[Reason::CertEcho, Reason::CertEchoOutsideTime];

/// The missing evidence when etcd rejected the collector's certificate.
const OTHER_CERTIFICATE: &str = "a certificate that etcd accepts: collect --cert FILE --key FILE";

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    api_server_certificate::add(facts, CertificateFault::Unfit, by_errors(facts))
}

/// Reports the peer certificates or settings of members, else their server certificates, else the
/// certificates of clients. A fault that has ended hides none of the later ones.
fn by_errors(facts: &Facts) -> RuleResult {
    let of_settings = settings::between_peers(facts);
    if of_settings.as_ref().is_some_and(|draft| !draft.is_over()) {
        return RuleResult::Fail(Vec::from_iter(of_settings));
    }
    let is_active = |draft: &FindingBuilder| !draft.is_over();
    match (by_certificates(facts), of_settings) {
        (RuleResult::Fail(drafts), _) if drafts.iter().any(is_active) => RuleResult::Fail(drafts),
        (_, Some(ended)) => RuleResult::Fail(vec![ended]),
        (result, None) => result,
    }
}

fn by_certificates(facts: &Facts) -> RuleResult {
    let mut complaints = peer_complaints::with_reason(facts, &[Reason::CertRefused]);
    let of_gateway: Vec<_> =
        complaints.extract_if(.., |complaint| complaint.is_of_gateway(facts)).collect();
    complaints.extend(peer_complaints::with_reason(facts, &[Reason::CertAuthority]));
    let tested = probed::by_peer_url(facts)
        .or_else(|| settings::by_server_key(facts))
        .or_else(|| server::by_requests(facts));
    if are_of_collector(facts, &complaints) {
        let has_answer = !facts.statuses.is_empty() || facts.expected().any(|at| facts.serves(at));
        return match tested.or_else(|| by_remote_alerts(facts)) {
            None if !has_answer => {
                RuleResult::open("collector", Values::new(), vec![OTHER_CERTIFICATE])
            }
            found => RuleResult::from_logs(facts, found),
        };
    }
    // Any check of the port presents no certificate, which says nothing about other refusals.
    let lost = facts.lost_links();
    let bare: Vec<_> = complaints.extract_if(.., |it| is_bare(it, &lost)).collect();
    let of_clients = client_certificates::extract_client_rejections(facts, &mut complaints);
    let of_clients = by_refused_clients(facts, of_clients);
    let Some(first) = complaints.first() else {
        let without = by_clients_without_certificate(facts, &bare);
        let found = tested
            .or_else(|| by_remote_alerts(facts))
            .or_else(|| client_certificates::choose(of_clients, without))
            .or_else(|| by_clients(facts))
            .or_else(|| by_gateway_alone(facts, &of_gateway));
        let found = found.or_else(|| by_remote_alerts_alone(facts));
        // The collector uses the server's certificate, so it is rejected like etcd's own gateway.
        if found.is_none()
            && !of_gateway.is_empty()
            && !facts.collections.is_empty()
            && !facts.has_answers()
        {
            let ask = "etcd-triage collect --cert <CLIENT_CERT> --key <CLIENT_KEY>".to_owned();
            return RuleResult::open(
                "for-servers",
                Values::from([("ask", ask)]),
                vec![OTHER_CERTIFICATE],
            );
        }
        return RuleResult::from_logs(facts, found);
    };
    let of_members = source_address::draft(facts, &complaints).unwrap_or_else(|| {
        let named = at_fault(facts);
        let cures = peer_complaints::recoveries(facts, &complaints, &named);
        let mut draft = peer_complaints::draft(facts, first, &complaints, &named, cures);
        name_reason(&complaints, &named, &mut draft);
        draft
    });
    // A member's gateway presents the server certificate, and its refusals name no peer.
    if tested.is_some() && of_members.members.is_empty() {
        return RuleResult::from_logs(facts, tested);
    }
    RuleResult::from_logs(
        facts,
        client_certificates::choose(Some(of_members), tested.or(of_clients)),
    )
}

/// Whether the collection itself, or a few typed commands, caused all refusals.
fn are_of_collector(facts: &Facts, complaints: &[Complaint<'_>]) -> bool {
    !facts.collections.is_empty()
        && !complaints.is_empty()
        && complaints.iter().all(|complaint| complaint.is_of_commands(facts))
        && client_certificates::recent_client_rejection(facts).is_none()
}

/// Reports refused clients, including those with a name that etcd's settings do not allow.
fn by_refused_clients<'a>(
    facts: &'a Facts,
    mut refusals: Vec<Complaint<'a>>,
) -> Option<FindingBuilder> {
    let is_of_name = |it: &Complaint<'_>| error_line(it).contains(NAME_NOT_ALLOWED);
    let mut of_names = peer_complaints::with_reason(facts, &[Reason::CertUnfit]);
    of_names.retain(|it| is_of_name(it) && !it.is_of_commands(facts));
    refusals.extend(client_certificates::extract_client_rejections(facts, &mut of_names));
    let mut draft = client_certificates::draft(facts, &refusals)?;
    let variant = if refusals.iter().all(is_of_name) {
        "client-names"
    } else if let Some(Refusal::Other(error)) = refusal(error_line(refusals.first()?)) {
        quote_error(error, &mut draft);
        "client-quoted"
    } else {
        return Some(draft);
    };
    draft.reword(if draft.is_over() { "client-other-over" } else { variant });
    draft.values.remove("renewed");
    Some(draft)
}

fn error_line<'a>(complaint: &Complaint<'a>) -> &'a str {
    complaint.last.quote.excerpt().raw()
}

/// Adds an error that has no sentence of its own, and the advice that it calls for.
fn quote_error(error: &str, draft: &mut FindingBuilder) {
    draft.value("error", text::escape(error));
    for (words, advice) in [(WEAK_SIGNATURE, "weak"), (" revoked", "revoked")] {
        if error.contains(words) {
            draft.value(advice, "yes").value("explained", "");
        }
    }
}

/// Rewords the finding with the reason for the refusals, if all lines that give one agree.
fn name_reason(complaints: &[Complaint<'_>], named: &BTreeSet<Party>, draft: &mut FindingBuilder) {
    let is_about_named = |a: &&Complaint<'_>| a.target.as_ref().is_none_or(|of| named.contains(of));
    let is_refused = complaints.iter().any(|a| is_about_named(&a));
    let lines = complaints.iter().filter(|a| !is_refused || is_about_named(a));
    let reasons: Vec<Refusal<'_>> =
        lines.filter_map(|a| refusal(a.last.quote.excerpt().raw())).collect();
    let variant_of = |reason: &Refusal<'_>| match reason {
        Refusal::Authority if is_refused => Some("unknown-ca"),
        Refusal::Authority => Some("lacks-ca"),
        Refusal::Name(_) => Some("wrong-name"),
        Refusal::Usage => Some("wrong-usage"),
        Refusal::Remote | Refusal::Other(_) => None,
    };
    let variants: BTreeSet<&'static str> = reasons.iter().filter_map(variant_of).collect();
    if let Some(Refusal::Other(error)) = reasons.first().filter(|_| variants.is_empty()) {
        quote_error(error, draft.reword_active("quoted"));
    }
    let Some(variant) = variants.first().filter(|_| variants.len() == 1) else { return };
    draft.reword_active(variant).value("explained", "");
    let names = reasons.iter().filter_map(|reason| match reason {
        Refusal::Name(name) => name.map(Untrusted::from),
        _ => None,
    });
    let names: Vec<Untrusted> = names.collect::<BTreeSet<_>>().into_iter().collect();
    // With several members, it would be unclear whose certificate lacks which name.
    if !names.is_empty() && named.len() <= 1 {
        draft.value("missing-names", list(&names));
    }
}

/// Returns the members whose certificates have the wrong names or usage. For an unknown CA it
/// returns the outlier, which trusts no peer or is trusted by none.
fn at_fault(facts: &Facts) -> BTreeSet<Party> {
    let of_members = |reason| {
        let mut complaints = peer_complaints::with_reason(facts, &[reason]);
        client_certificates::extract_client_rejections(facts, &mut complaints);
        complaints
    };
    let mut refused = of_members(Reason::CertRefused);
    let lost = facts.lost_links();
    refused.retain(|it| it.target.is_some() && !it.is_of_gateway(facts) && !is_bare(it, &lost));
    if refused.is_empty() {
        peer_complaints::outliers(&of_members(Reason::CertAuthority))
    } else {
        peer_complaints::blamed(&refused)
    }
}

/// Go's error for a connection without a required client certificate.
const NO_CERTIFICATE: &str = "didn't provide a certificate";

fn is_bare(complaint: &Complaint<'_>, lost: &[LostLink]) -> bool {
    error_line(complaint).contains(NO_CERTIFICATE) && complaint.is_of_client(lost)
}

/// Reports clients and health checks that present no certificate. Peers that use TLS always have
/// one.
fn by_clients_without_certificate(
    facts: &Facts,
    complaints: &[peer_complaints::Complaint<'_>],
) -> Option<FindingBuilder> {
    let lost = facts.lost_links();
    let first = complaints.first().filter(|_| lost.iter().all(|link| link.up_again.is_some()))?;
    let mut draft = peer_complaints::describe(facts, first, complaints, &BTreeSet::new());
    // A program would have tried again, so a single line of an earlier run is a typed command.
    let is_over = |a: &peer_complaints::Complaint<'_>| {
        let is_of_earlier_run = a.count == 1 && present::has_published_after(facts, a.log, a.last);
        is_of_earlier_run
            || is_long_over(a.log, a.last)
            || present::has_ended_with_run(facts, a.log, a.last)
    };
    draft.harms(Harm::None).recovered_if(complaints.iter().all(is_over));
    draft.reword("bare").at_most(Severity::Warning);
    Some(draft)
}

/// Reports certificate errors seen by clients. A member whose certificate lacks the queried name or
/// address needs a new one. Every etcdctl repeats Go's error text, unchanged since 1.0.
fn by_clients(facts: &Facts) -> Option<FindingBuilder> {
    const REASONS: &[Reason] = &[Reason::CertRefused, Reason::CertAuthority, Reason::CertEcho];
    let mut draft = client_failures::draft(facts, REASONS)?;
    if draft.lines().all(|line| line.contains(UNKNOWN_CA)) {
        draft.reword("distrusts").value("clients", "");
    }
    // etcd's own gateway dials the wildcard address. Only two lines are kept, so more cannot be
    // checked; klog lines come from an API server.
    let is_seen = facts.failures().iter().map(|failure| failure.count).sum::<u64>() <= 2;
    let is_own = |line: &str| {
        ["Addr: \"0.0.0.0:", "Addr: \"[::]:"].iter().any(|all| line.contains(all))
            && !line.contains(" logging.go:")
    };
    if is_seen
        && draft
            .lines()
            .all(|line| is_own(line) && line.contains("remote error: tls: bad certificate"))
    {
        draft.reword("own-client").harms(Harm::None).value("own-client", "").value("own", "");
        draft.values.remove("clients");
    }
    let is_of_names = |words: &str| {
        words.contains("x509: certificate is valid for ")
            || words.contains("doesn't contain any IP SANs")
    };
    let failures = facts.failures();
    let named = failures
        .iter()
        .filter(|f| f.reason == Some(Reason::CertRefused) && is_of_names(f.words.raw()));
    draft.for_members(named.filter_map(|failure| failure.asked));
    Some(draft)
}

/// The error of a side that lacks the CA certificate. The rejected certificate may be valid.
pub(in crate::rules) const UNKNOWN_CA: &str = "certificate signed by unknown authority";

/// Reports a log that contains only etcd's rejections of its own gateway. A user who sends only
/// these lines is asking about them.
fn by_gateway_alone(
    facts: &Facts,
    of_gateway: &[peer_complaints::Complaint<'_>],
) -> Option<FindingBuilder> {
    let is_gateway_line = |s: &Sighting| {
        s.message.id == msg::GRPC_RECONNECT
            || of_gateway.iter().any(|of| of.message.id == s.message.id)
    };
    let has_other_lines =
        facts.logs.iter().flat_map(|log| log.log.sightings()).any(|s| !is_gateway_line(s));
    if has_other_lines || !facts.health.is_empty() || !facts.statuses.is_empty() {
        return None;
    }
    let mut draft = FindingBuilder::from_lines(
        "own-client",
        of_gateway.iter().take(5).map(|of| line_of(facts, of.log, of.last)),
    )?;
    draft.at_most(Severity::Warning).harms(Harm::None).value("own-client", "").value("own", "");
    Some(draft)
}

/// Minimum number of connections in which the remote side rejected this member's certificate; fewer
/// can be a scanner.
const MIN_REMOTE_ALERTS: u64 = 3;

/// Reports a log that contains only TLS alerts from the remote side. A user who sends only these
/// lines is asking about them; on a serving member they are the clients' problem.
fn by_remote_alerts_alone(facts: &Facts) -> Option<FindingBuilder> {
    let echoes = peer_complaints::with_reason(facts, REMOTE_ALERTS);
    let count = echoes.iter().map(|echo| echo.count).sum::<u64>();
    let is_echo = |id: MessageId| echoes.iter().any(|echo| echo.message.id == id);
    let is_plain = |s: &Sighting| {
        matches!(s.message.class, Class::Harmless | Class::Start) || is_echo(s.message.id)
    };
    let says_more = facts.logs.iter().flat_map(|log| log.log.sightings()).any(|s| !is_plain(s));
    // A single alert can be a scanner, unless there is also a client error.
    if count < 2 && facts.errors.is_empty()
        || says_more
        || !facts.health.is_empty()
        || !facts.statuses.is_empty()
    {
        return None;
    }
    let mut draft = FindingBuilder::from_lines(
        "echo-alone",
        echoes.iter().take(5).map(|echo| line_of(facts, echo.log, echo.last)),
    )?;
    draft.uncertain_if(true).at_most(Severity::Warning).counted(count);
    Some(draft)
}

/// Reports a member that receives certificate alerts and finds no leader. The reason is in its
/// peers' logs. Alerts from clients alone (an API server, a monitor) are the clients' problem.
fn by_remote_alerts(facts: &Facts) -> Option<FindingBuilder> {
    let validity_reasons = [Reason::CertExpired, Reason::CertNotYetValid, Reason::CertOutsideTime];
    if !peer_complaints::with_reason(facts, &validity_reasons).is_empty() {
        return None;
    }
    let echoes = peer_complaints::with_reason(facts, REMOTE_ALERTS);
    facts.logs.iter().filter(|log| peer_complaints::ends_in_failed_election(log)).find_map(|log| {
        let own = || echoes.iter().filter(|echo| std::ptr::eq(echo.log, log));
        let count = own().map(|echo| echo.count).sum::<u64>();
        let lines = own().take(5).map(|echo| line_of(facts, log, echo.last));
        let mut draft =
            FindingBuilder::from_lines("echo", lines.filter(|_| count >= MIN_REMOTE_ALERTS))?;
        draft.for_members(log.member).harms(Harm::Missing).uncertain_if(true).counted(count);
        Some(draft)
    })
}
