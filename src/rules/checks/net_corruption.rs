//! `net.corruption`: data between members is corrupted in transit.

use super::prelude::*;

/// Messages of a member that could not decode a raft message.
const MESSAGES: &[MessageId] =
    &[msg::RAFT_MESSAGE_UNREADABLE, msg::RAFT_SNAPSHOT_MESSAGE_UNREADABLE];

/// Minimum number of lines if no peer link broke; a single line can be an unrelated client on the
/// peer port. TCP's checksum misses one in 65,536 corrupted segments, and is not verified at all
/// with checksum offloading.
const MIN_LINES: u64 = 2;

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    // A client that distrusts the certificate causes the same error (Go's TLS 1.3).
    let lost = facts.lost_links();
    let mut complaints = peer_complaints::with_reason(facts, &[Reason::Altered]);
    complaints.retain(|complaint| !complaint.is_of_client(&lost));
    let is_link = complaints.iter().any(|a| a.peer.is_some());
    complaints.extend(MESSAGES.iter().flat_map(|id| peer_complaints::with_message(facts, *id)));
    let is_enough = is_link || complaints.iter().map(|a| a.count).sum::<u64>() >= MIN_LINES;
    let Some(first) = complaints.first().filter(|_| is_enough) else {
        return RuleResult::from_logs(facts, None);
    };
    let named = peer_complaints::outliers(&complaints);
    // A reconnect is no recovery: the link breaks again at the next corrupted byte.
    let is_over = complaints.iter().all(|a| is_long_over(a.log, a.last));
    let mut draft =
        peer_complaints::draft(facts, first, &complaints, &named, is_over.then(Vec::new));
    // One log cannot distinguish a faulty network from faulty memory on the sender.
    draft.confirmed_if(!complaints.iter().all(|a| std::ptr::eq(a.log, first.log)));
    draft.reword(if is_over { "over" } else { "active" });
    RuleResult::Fail(vec![draft])
}
