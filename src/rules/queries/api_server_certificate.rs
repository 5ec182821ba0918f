//! Decides whether a refused client is the Kubernetes API server, from its certificate and its log.

use jiff::SignedDuration;

use super::{
    client_certificates::{API_SERVER, CLIENT},
    peer_complaints::Complaint,
};
use crate::{
    diagnosis::Severity,
    facts::Facts,
    parse::api_server::Verification,
    rules::finding_builder::{FindingBuilder, Harm, RuleResult, list},
    state::{
        age::is_long_over,
        clients::{
            ClientState,
            api_server::{ApiServerState, CertificateFault, api_servers},
        },
    },
    text::Untrusted,
};

/// The condition of the steps for a certificate that is known to be the API server's.
const PROVED: &str = "proved";

/// etcd and the API server log one refusal at the same moment, but by the clocks of two hosts.
const SAME_REFUSAL: SignedDuration = SignedDuration::from_secs(5);

/// Adds the API servers whose collected certificate has the fault. Their finding replaces those
/// about unnamed clients.
pub(in crate::rules) fn add(
    facts: &Facts,
    fault: CertificateFault,
    result: RuleResult,
) -> RuleResult {
    let faulty: Vec<_> = api_servers(facts)
        .filter(|server| !server.has_expired_authority())
        .filter_map(|server| Some((server, server.certificate_fault(fault)?)))
        .collect();
    let Some((first, line)) = faulty.first() else { return result };
    let mut drafts = if let RuleResult::Fail(drafts) = result { drafts } else { Vec::new() };
    let is_of_clients =
        |draft: &FindingBuilder| draft.values.contains_key(CLIENT) || draft.has_variant("clients");
    // The renewal of the members' certificates includes that of the API server.
    if fault == CertificateFault::Expired
        && drafts.iter().any(|draft| !is_of_clients(draft) && !draft.is_over())
    {
        return RuleResult::Fail(drafts);
    }
    let refused = drafts.extract_if(.., |draft| is_of_clients(draft)).filter(|it| !it.is_over());
    let refused = refused.last();
    let fails = |server: &ApiServerState<'_>| {
        server.event().is_some_and(|event| event.state == ClientState::Active)
    };
    let is_hurt = refused.is_some() || faulty.iter().any(|(server, _)| fails(server));
    let mut draft = refused
        .filter(|draft| draft.values.contains_key(API_SERVER))
        .unwrap_or_else(|| FindingBuilder::new(API_SERVER, first.evidence(line)));
    draft.show_first(faulty.iter().map(|(server, line)| server.evidence(line)));
    if is_hurt {
        draft.harms(Harm::Slow);
    } else {
        // Open connections outlive a certificate.
        draft.harms(Harm::None).at_most(Severity::Warning).value("connected", "");
    }
    let servers: Vec<_> = faulty.iter().map(|(server, _)| *server).collect();
    name(&mut draft, &servers).reword(API_SERVER).confirmed_if(true).value(PROVED, "");
    for stale in ["undated", "end", "renewed"] {
        draft.values.remove(stale);
    }
    describe(first, fault, servers.len() == 1, &mut draft);
    drafts.insert(0, draft);
    RuleResult::Fail(drafts)
}

/// Adds the end date of a single certificate, or the reason for which it does not fit.
fn describe(
    state: &ApiServerState<'_>,
    fault: CertificateFault,
    is_single: bool,
    draft: &mut FindingBuilder,
) {
    let certificate = &state.server.certificate;
    let end = certificate.not_after.as_ref().and_then(|end| end.value.instant());
    match (fault, state.server.verification.as_ref().map(|result| result.value)) {
        (CertificateFault::Expired, _) if is_single => {
            draft.values.extend(end.map(|end| ("end", end.to_string())));
        }
        (CertificateFault::Unfit, Some(Verification::WrongUsage)) => {
            draft.reword("api-server-usage");
        }
        (CertificateFault::Unfit, _) => {
            draft.reword("api-server-ca");
            draft.show(certificate.issuer.iter().map(|issuer| state.evidence(issuer)));
        }
        _ => {}
    }
}

fn name<'d>(
    draft: &'d mut FindingBuilder,
    servers: &[ApiServerState<'_>],
) -> &'d mut FindingBuilder {
    let hosts: Vec<Untrusted> = servers.iter().filter_map(|it| it.server.host.clone()).collect();
    draft.values.extend((!hosts.is_empty()).then(|| ("client-host", list(&hosts))));
    draft.value(CLIENT, "yes").value(API_SERVER, "yes")
}

/// Whether the API servers on all these hosts have a valid certificate, and etcd's refusals are not
/// in their logs. Another client is refused then.
pub(super) fn are_others_refused<'h>(
    facts: &Facts,
    mut hosts: impl Iterator<Item = &'h Untrusted>,
) -> bool {
    let is_cleared = |host: &Untrusted| {
        api_servers(facts).any(|state| {
            state.server.host.as_ref() == Some(host)
                && state.has_valid_certificate()
                && state.server.verification.is_some()
                && state.server.log.end().is_some()
                && state.refusals().is_none_or(|run| state.state_of(run) == ClientState::Over)
        })
    };
    hosts.next().is_some_and(is_cleared) && hosts.all(is_cleared)
}

/// Whether the refusals ended before the API server on the member's host last started, and it has
/// served since with a valid certificate. The kubelet keeps only two logs, so that of the refused
/// start may be gone.
pub(super) fn has_served_since(facts: &Facts, refusal: &Complaint<'_>) -> bool {
    api_servers(facts).any(|state| {
        let log = &state.server.log;
        let start = log.started.as_ref().zip(log.served.as_ref());
        state.server.host == refusal.log.writer.host
            && state.has_valid_certificate()
            && start.is_some_and(|(started, served)| {
                refusal.last.is_before(started) && started.is_before(served)
            })
    })
}

/// Rewords a finding about refused clients if API servers logged the same refusals, up to the last
/// one. Returns whether they did.
pub(super) fn attribute(
    facts: &Facts,
    refusals: &[Complaint<'_>],
    draft: &mut FindingBuilder,
) -> bool {
    let refused: Vec<_> = api_servers(facts).filter_map(|it| Some((it, it.refusals()?))).collect();
    let is_logged = |refusal: &Complaint<'_>| {
        refused.iter().any(|(_, run)| {
            refusal.last.since(&run.last).is_some_and(|later| later <= SAME_REFUSAL)
                && refusal.last.since(&run.first).is_some_and(|later| later >= -SAME_REFUSAL)
        })
    };
    if !refusals.iter().all(is_logged) {
        return false;
    }
    let (over, lasting): (Vec<_>, Vec<_>) =
        refused.into_iter().partition(|(server, run)| server.state_of(run) == ClientState::Over);
    let is_over = lasting.is_empty();
    // Where the API server's log shows no end, etcd's long silence does.
    let is_open = lasting.iter().all(|(it, run)| it.state_of(run) == ClientState::Unknown);
    if !is_over && is_open && refusals.iter().all(|it| is_long_over(it.log, it.last)) {
        return false;
    }
    let told = if is_over { over } else { lasting };
    let servers: Vec<ApiServerState<'_>> = told.iter().map(|(server, _)| *server).collect();
    let lines = told.iter().filter_map(|(server, run)| Some(server.logged(run.refusal.as_ref()?)));
    name(draft, &servers).confirm(lines).harms(Harm::Slow).recovered_if(is_over);
    // A member whose clock is behind refuses a certificate that is valid on this host.
    let is_early = draft.lines().any(|line| line.contains(" is before "));
    let is_renewed = |state: &ApiServerState<'_>| {
        state.has_valid_certificate() && state.server.verification.is_some() && !is_early
    };
    if is_over {
        draft.reword("api-server-over");
    } else if servers.iter().all(is_renewed) {
        draft.reword("api-server-renewed").value("renewed", "").value(PROVED, "");
    } else {
        draft.reword(API_SERVER).value(PROVED, "");
    }
    true
}
