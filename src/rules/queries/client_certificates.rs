//! Certificates of clients that etcd refuses. The members' own certificates are not at fault then,
//! and etcd needs no restart.

use std::collections::BTreeSet;

use super::{
    api_server_certificate, certificates,
    peer_complaints::{self, CLIENT_REJECTED, Complaint, Party, REFUSALS, by_address},
};
use crate::{
    catalog::{messages::Reason, msg},
    diagnosis::{Evidence, Severity},
    facts::{Facts, MemberLog, address_of, host_of, is_local},
    parse::logbook::Mark,
    rules::finding_builder::{FindingBuilder, Harm, line_of, list},
    state::age::{is_fresh, is_long_over},
    state::present::has_ended_with_run,
    text::Untrusted,
};

/// The page's variant, and the condition of the steps for a client's certificate.
pub(in crate::rules) const CLIENT: &str = "client";

/// The value that marks the client as the API server of Kubernetes.
pub(in crate::rules) const API_SERVER: &str = "api-server";

/// Takes the refusals of clients out of the complaints. The rest concern the certificates of
/// members.
pub(in crate::rules) fn extract_client_rejections<'a>(
    facts: &Facts,
    complaints: &mut Vec<Complaint<'a>>,
) -> Vec<Complaint<'a>> {
    complaints.extract_if(.., |complaint| is_of_client(facts, complaint)).collect()
}

fn is_of_client(facts: &Facts, complaint: &Complaint<'_>) -> bool {
    // etcd's JSON gateway connects to the client port with the member's own certificate, and logs
    // its failures beside the refusals.
    let gateway_tries: u64 = client_side_rejections(facts)
        .filter(|(log, ..)| std::ptr::eq(*log, complaint.log))
        .map(|(.., n)| n)
        .sum();
    if !REFUSALS.contains(&complaint.message.id) || gateway_tries * 2 > complaint.count.max(1) {
        return false;
    }
    if complaint.message.id == CLIENT_REJECTED {
        return true;
    }
    // Before 3.5 the line does not name the port. A peer behind a proxy can have any address, so
    // require that all peer links are up.
    let is_peer_port = complaint.last.quote.excerpt().raw().contains("on peer endpoint");
    if is_peer_port || facts.lost_links().iter().any(|link| link.up_again.is_none()) {
        return false;
    }
    let has_local_peers = facts
        .members
        .iter()
        .flat_map(|member| &member.peers)
        .any(|url| is_local(address_of(url.raw())));
    let remotes = remotes(complaint);
    let is_no_peer = |remote: &&str| match is_local(remote) {
        true => !has_local_peers,
        false => facts.all_healthy().is_some() && by_address(facts, remote).is_none(),
    };
    !remotes.is_empty() && remotes.iter().all(is_no_peer)
}

/// The hosts from which the refused connections came.
pub(in crate::rules) fn remotes<'a>(complaint: &Complaint<'a>) -> BTreeSet<&'a str> {
    let sightings = complaint.log.log.sightings_of(complaint.message.id);
    let reasons = sightings
        .flat_map(|seen| seen.reasons.values())
        .filter(|reasoned| std::ptr::eq(&reasoned.last, complaint.last));
    reasons.flat_map(|reasoned| &reasoned.remotes).map(|remote| host_of(remote.raw())).collect()
}

/// Returns the later start of the member from whose host the refused connections came, if it has
/// valid certificates now. A member's gateway, its probes and `collect` all use the member's own.
pub(in crate::rules) fn renewal_after(facts: &Facts, refusal: &Complaint<'_>) -> Option<Evidence> {
    let start_at = |remote: &str| {
        let at = match by_address(facts, remote) {
            Some(Party::Member(at)) => at,
            _ => refusal.log.member.filter(|_| is_local(remote))?,
        };
        let mut starts = facts.sightings(msg::SERVING_PUBLISHED);
        let (log, start) =
            starts.find(|(log, it)| log.member == Some(at) && refusal.last.is_before(&it.last))?;
        certificates::are_good(facts, at).then(|| line_of(facts, log, &start.last))
    };
    remotes(refusal).into_iter().map(start_at).collect::<Option<Vec<_>>>()?.pop()
}

/// Returns the log lines in which a gRPC client reports that its certificate was rejected, with
/// their count.
fn client_side_rejections(facts: &Facts) -> impl Iterator<Item = (&MemberLog, &Mark, u64)> {
    facts.sightings(msg::GRPC_RECONNECT).flat_map(|(log, seen)| {
        let echoes = [Reason::CertEcho, Reason::CertEchoOutsideTime]
            .into_iter()
            .filter_map(|reason| seen.reasons.get(&reason));
        echoes.map(move |echo| (log, &echo.last, echo.count))
    })
}

/// Returns a recent rejection from a client's own log. Such a client is a running program, not a
/// typed command.
pub(in crate::rules) fn recent_client_rejection(facts: &Facts) -> Option<Evidence> {
    let is_servers =
        |log: &MemberLog| log.log.sightings().any(|seen| REFUSALS.contains(&seen.message.id));
    let mut recent_rejections = client_side_rejections(facts)
        .filter(|(log, last, _)| !is_servers(log) && is_fresh(facts, log, last));
    recent_rejections.next().map(|(log, last, _)| line_of(facts, log, last))
}

/// Chooses what to report: a fault of the members comes first, unless it is over while clients are
/// still refused.
pub(in crate::rules) fn choose(
    of_members: Option<FindingBuilder>,
    of_clients: Option<FindingBuilder>,
) -> Option<FindingBuilder> {
    match (of_members, of_clients) {
        (Some(members), Some(clients)) if members.is_over() && !clients.is_over() => Some(clients),
        (members, clients) => members.or(clients),
    }
}

/// The finding for refused clients. It names no member. The page's variants are `client` and
/// `client-over`, unless the client is known to be an API server.
pub(in crate::rules) fn draft(facts: &Facts, refusals: &[Complaint<'_>]) -> Option<FindingBuilder> {
    let mut draft = peer_complaints::describe(facts, refusals.first()?, refusals, &BTreeSet::new());
    // A client on a member's host does not make it a fault of the link between two members.
    draft.links.clear();
    let mut hosts: BTreeSet<Untrusted> = BTreeSet::new();
    let mut is_beside_member = false;
    for refusal in refusals {
        for remote in remotes(refusal) {
            is_beside_member |= is_local(remote) || by_address(facts, remote).is_some();
            let own_host = || {
                refusal
                    .log
                    .writer
                    .host
                    .clone()
                    .or_else(|| refusal.log.member.map(|at| facts.key(at)))
            };
            hosts.extend(if is_local(remote) { own_host() } else { Some(remote.into()) });
        }
    }
    let is_other_client = api_server_certificate::are_others_refused(facts, hosts.iter());
    draft.values.extend((!hosts.is_empty()).then(|| ("client-host", list(&Vec::from_iter(hosts)))));
    if api_server_certificate::attribute(facts, refusals, &mut draft) {
        return Some(draft);
    }
    let is_over = refusals.iter().all(|refusal| {
        is_long_over(refusal.log, refusal.last)
            || has_ended_with_run(facts, refusal.log, refusal.last)
            || remotes(refusal).into_iter().all(is_local)
                && api_server_certificate::has_served_since(facts, refusal)
    });
    let client_rejection = recent_client_rejection(facts).filter(|_| !is_over && !is_other_client);
    if facts.holds_kubernetes()
        && !is_other_client
        && (is_beside_member || client_rejection.is_some())
    {
        // An API server without etcd serves nothing.
        draft.value(API_SERVER, "yes").harms(Harm::Slow);
    } else {
        draft.harms(Harm::None).at_most(Severity::Warning);
    }
    draft
        .confirmed_if(client_rejection.is_some())
        .show(client_rejection)
        .recovered_if(is_over)
        .value(CLIENT, "yes");
    draft.reword(if is_over { "client-over" } else { CLIENT });
    Some(draft)
}
