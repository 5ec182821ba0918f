//! Members that connect from an address other than that of their peer URL, because of a second
//! interface, a virtual address or NAT. etcd checks the source against the certificate
//! (`checkCertSAN`, 3.2 to 3.7).

use std::collections::BTreeSet;

use super::error_line;
use crate::{
    facts::{address_of, host_of},
    rules::{
        checks::prelude::*,
        queries::certificate_errors::{Refusal, refusal},
    },
};

/// The words before and after each list of a certificate's names in a refusal.
const LISTS: [(&str, &str); 4] = [
    ("any of DNSNames [", "]"),
    ("IPAddresses [", "]"),
    ("\"ip-addresses\":[", "]"),
    ("certificate is valid for ", ", not "),
];

/// Returns the members for whose peer URL the refused certificate in a line is valid.
fn holders(facts: &Facts, line: &str) -> Vec<MemberIndex> {
    let lists =
        LISTS.iter().filter_map(|(from, to)| Some(line.split_once(from)?.1.split_once(to)?.0));
    let names: BTreeSet<&str> = lists.flat_map(|it| it.split([' ', ',', '"', '\\'])).collect();
    let is_listed = |url: &Untrusted| names.contains(host_of(address_of(url.raw())));
    let is_holder = |at: &MemberIndex| {
        facts.member(*at).is_some_and(|member| {
            member.peers.iter().any(is_listed)
                || member.name.as_ref().is_some_and(|name| names.contains(name.raw()))
        })
    };
    facts.expected().filter(is_holder).collect()
}

/// Returns the refused addresses that belong to no member's URL.
fn sources<'a>(facts: &Facts, complaint: &Complaint<'a>) -> BTreeSet<&'a str> {
    let mut remotes = client_certificates::remotes(complaint);
    remotes.retain(|remote| peer_complaints::by_address(facts, remote).is_none());
    remotes
}

/// Returns the members that one log refuses. Only its first and last refusal are kept, and members
/// can share a certificate, so the number of addresses has to identify the rest.
fn refused_members(facts: &Facts, complaint: &Complaint<'_>) -> Vec<MemberIndex> {
    let of_lines =
        [complaint.first, complaint.last].map(|it| holders(facts, it.quote.excerpt().raw()));
    if of_lines.iter().all(Vec::is_empty) {
        return Vec::new();
    }
    let count = sources(facts, complaint).len();
    let named: BTreeSet<MemberIndex> =
        of_lines.into_iter().filter(|it| it.len() == 1).flatten().collect();
    let peers: Vec<MemberIndex> =
        facts.expected().filter(|at| Some(*at) != complaint.log.member).collect();
    let failing: Vec<MemberIndex> = peers.iter().copied().filter(|at| !facts.serves(*at)).collect();
    let fits = |it: &Vec<MemberIndex>| it.len() == count && named.iter().all(|at| it.contains(at));
    let counted = [peers, failing].into_iter().find(fits);
    counted.unwrap_or_else(|| Vec::from_iter(named))
}

/// Reports members whose certificates are refused only for the address from which they connect.
pub(super) fn draft(facts: &Facts, complaints: &[Complaint<'_>]) -> Option<FindingBuilder> {
    let lasting = || complaints.iter().filter(|it| !it.has_ended(facts));
    // A certificate that also fails when its member is dialed has another fault.
    if lasting().any(|it| it.peer.is_some()) {
        return None;
    }
    let is_of_source = |it: &&Complaint<'_>| {
        it.target.is_none()
            && matches!(refusal(error_line(it)), Some(Refusal::Name(_)))
            && !sources(facts, it).is_empty()
    };
    let own: Vec<&Complaint<'_>> = lasting().filter(is_of_source).collect();
    let named: BTreeSet<Party> =
        own.iter().flat_map(|it| refused_members(facts, it)).map(Party::Member).collect();
    let first = own.first().filter(|_| !named.is_empty())?;
    let addresses: BTreeSet<&str> = own.iter().flat_map(|it| sources(facts, it)).collect();
    let addresses: Vec<Untrusted> = addresses.into_iter().map(Untrusted::from).collect();
    let cures = peer_complaints::recoveries(facts, complaints, &named);
    let mut draft = peer_complaints::draft(facts, first, complaints, &named, cures);
    draft.reword_active("source").value("missing-names", list(&addresses));
    // The connections that its peers open can keep a member in the cluster.
    if draft.members.iter().all(|at| facts.serves(*at)) {
        draft.harms(Harm::Slow);
    }
    Some(draft)
}
