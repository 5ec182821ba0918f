//! Corrects the writer of a log that was pasted below the prompt of another member's host.

use std::collections::BTreeSet;

use crate::{
    catalog::{MessageId, msg},
    facts::{Facts, MemberIndex, MemberLog},
    parse::logbook::Sighting,
};

/// Reports of the prober, which never probes its own member (`rafthttp/transport.go`, 2.2 to 3.7).
const ABOUT_OTHERS: &[MessageId] = &[msg::PEER_CLOCK_DIFFERENCE, msg::PEER_UNREACHABLE];

/// Gives a log that reports on its supposed writer to the only member on which it does not report,
/// or else to no member.
pub(super) fn correct_writers(facts: &mut Facts) {
    let writers: Vec<Option<MemberIndex>> =
        facts.logs.iter().map(|log| writer_of(facts, log)).collect();
    for (log, writer) in facts.logs.iter_mut().zip(writers) {
        if log.member != writer {
            log.member = writer;
            log.writer.host = writer.and_then(|at| facts.members.get(at)?.host.clone());
        }
    }
}

fn writer_of(facts: &Facts, log: &MemberLog) -> Option<MemberIndex> {
    // A journal's header, or a name or id that etcd logs as its own, outweighs the prober.
    if log.writer.process.is_some() || !log.log.ids.is_empty() || !log.log.names.is_empty() {
        return log.member;
    }
    let reports = log.log.sightings().filter(|seen| ABOUT_OTHERS.contains(&seen.message.id));
    let peers: BTreeSet<u64> = reports.filter_map(Sighting::peer_id).collect();
    let is_peer = |at: MemberIndex| {
        facts.member(at).and_then(|member| member.id).is_some_and(|id| peers.contains(&id))
    };
    if !log.member.is_some_and(is_peer) {
        return log.member;
    }
    let mut others = facts.expected().filter(|at| !is_peer(*at));
    others.next().filter(|_| others.next().is_none())
}
