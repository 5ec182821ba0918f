//! Members that received a response saying that they were removed.

use crate::{
    bundle::Quote,
    catalog::msg,
    facts::{Facts, MemberIndex},
    parse::log::When,
};

/// Returns the member's entry in the newest member list, under the ID from its own log, which
/// proves that it was not removed. etcd treats any HTTP 403 or 410 as a peer's response
/// (`rafthttp`, `checkPostResponse` and `streamReader.dial`, 2.1 to 3.7).
pub(in crate::rules) fn entry_if_still_listed(facts: &Facts, at: MemberIndex) -> Option<&Quote> {
    let own = facts.logs.iter().filter(|log| log.member == Some(at)).flat_map(|log| &log.log.ids);
    let ids: Vec<u64> = own.filter_map(|id| u64::from_str_radix(id.raw(), 16).ok()).collect();
    let is_removed =
        |id: &u64| facts.logs.iter().any(|log| log.log.membership.removal_of(*id).is_some());
    // An older list proves nothing unless another log could have shown the removal.
    let rejection_times = facts
        .sightings(msg::PEER_SAYS_REMOVED)
        .filter(|(log, _)| log.member == Some(at))
        .filter_map(|(_, seen)| seen.last.when);
    let is_later = |rejected_at: When| {
        facts
            .listed_when()
            .and_then(|listed| listed.difference(&rejected_at))
            .is_some_and(|since| since.is_positive())
    };
    let is_list_reliable = facts.logs.iter().any(|log| log.member.is_some_and(|other| other != at))
        || rejection_times.into_iter().any(is_later);
    let (_, _, row) =
        facts.listed_peers().find(|(id, ..)| ids.contains(id) && !ids.iter().any(is_removed))?;
    is_list_reliable.then_some(row)
}
