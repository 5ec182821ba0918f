//! `net.corruption`: bytes between members are altered on the way.

use super::prelude::*;

/// What a member says that took a message and could not make sense of it.
const MESSAGES: &[MessageId] = &[msg::RAFT_MESSAGE_UNREADABLE, msg::RAFT_SNAPSHOT_MESSAGE_UNREADABLE];

/// TCP's checksum lets one in 65 536 altered segments pass, and none is looked at where a card or a virtual one promises to have done so.
/// One such line can be a stranger on the port for peers; broken links to a peer, or several lines, are none.
const FEWEST: u64 = 2;

pub(in crate::rules) fn decide(facts: &Facts) -> Ruling {
    // A client that does not trust the certificate ends the connection in words that look the same (Go's TLS 1.3).
    let lost = facts.lost_links();
    let mut complaints = peer_complaints::with_reason(facts, &[Reason::Altered]);
    complaints.retain(|complaint| !complaint.is_of_client(&lost));
    let is_link = complaints.iter().any(|a| a.peer.is_some());
    complaints.extend(MESSAGES.iter().flat_map(|id| peer_complaints::with_message(facts, *id)));
    let is_enough = is_link || complaints.iter().map(|a| a.count).sum::<u64>() >= FEWEST;
    let Some(first) = complaints.first().filter(|_| is_enough) else { return Ruling::of_logs(facts, None) };
    let named = peer_complaints::odd_ones(&complaints);
    // A link that comes up again is what an altered byte leaves behind: it breaks again at the next one.
    let is_over = complaints.iter().all(|a| is_long_over(a.log, a.last));
    let mut draft = peer_complaints::draft(facts, first, &complaints, &named, is_over.then(Vec::new));
    // A line of one log cannot tell the way from the other side's memory.
    draft.agreed(!complaints.iter().all(|a| std::ptr::eq(a.log, first.log)));
    draft.reword(if is_over { "over" } else { "active" });
    Ruling::Fail(vec![draft])
}
