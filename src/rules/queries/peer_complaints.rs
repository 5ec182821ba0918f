//! Errors that members log about their peers, and which member is the outlier.

mod finding;
mod past;
mod recovery;

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use jiff::SignedDuration;

pub(in crate::rules) use self::{
    finding::{describe, draft},
    recovery::recoveries,
};
use crate::{
    catalog::{
        MessageId,
        messages::{Class, Message, Reason},
        msg,
    },
    diagnosis::Evidence,
    facts::{Facts, LostLink, MemberIndex, MemberLog, address_of, host_of, is_local, sign_of_link},
    parse::{
        log::When,
        logbook::{Mark, Sighting},
    },
    rules::finding_builder::line_of,
    text::Untrusted,
};

/// Messages that say why a peer cannot be reached, or why a connection was refused.
const LINK_MESSAGES: &[MessageId] = &[
    msg::PEER_UNREACHABLE,
    msg::PEER_INACTIVE,
    msg::PEER_DIAL_FAILED,
    msg::PEER_LINK_FAILED,
    msg::PEER_POST_FAILED,
    msg::PEER_STREAM_LOST,
    msg::PEER_URL_UNREACHABLE,
    msg::PEER_VERSION_UNKNOWN,
    msg::CLUSTER_RESPONSE_FAILED,
    msg::PEER_TLS_REJECTED,
    CLIENT_REJECTED,
    msg::TLS_HANDSHAKE_FAILED,
    msg::HTTP2_BOGUS_GREETING,
];

/// A rejection on the client port, to which no peer connects.
pub(super) const CLIENT_REJECTED: MessageId = msg::CLIENT_TLS_REJECTED;

/// Messages of connections that the accepting side rejected.
pub(in crate::rules) const REFUSALS: &[MessageId] = &[
    msg::PEER_TLS_REJECTED,
    CLIENT_REJECTED,
    msg::TLS_HANDSHAKE_FAILED,
    msg::HTTP2_BOGUS_GREETING,
];

/// A member, or an unidentified party known only by a name or ID.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::rules) enum Party {
    Member(MemberIndex),
    Other(Untrusted),
}

/// The errors in one log about one other party.
pub(in crate::rules) struct Complaint<'a> {
    pub(in crate::rules) log: &'a MemberLog,
    pub(in crate::rules) message: &'static Message,
    pub(in crate::rules) reporter: Option<Party>,
    pub(in crate::rules) target: Option<Party>,
    /// The peer as the lines name it.
    pub(in crate::rules) peer: Option<Untrusted>,
    pub(in crate::rules) count: u64,
    pub(in crate::rules) first: &'a Mark,
    pub(in crate::rules) last: &'a Mark,
    /// The last complaint about the same link, which may name no reason.
    until: &'a Mark,
}

/// Lines that carry one of these reasons, without those of maintenance and of earlier episodes.
pub(in crate::rules) fn with_reason<'a>(
    facts: &'a Facts,
    reasons: &[Reason],
) -> Vec<Complaint<'a>> {
    let mut out = Vec::new();
    for log in &facts.logs {
        let sightings = log.log.sightings().filter(|s| LINK_MESSAGES.contains(&s.message.id));
        for sighting in sightings {
            for (_, seen) in sighting.reasons.iter().filter(|(reason, _)| reasons.contains(reason))
            {
                let whole = |of, count| Complaint {
                    log,
                    message: sighting.message,
                    reporter: author(facts, log),
                    target: of,
                    peer: sighting.peer.clone(),
                    count,
                    first: &seen.first,
                    last: &seen.last,
                    until: later_probe_failure(log, sighting, &seen.last).unwrap_or(&seen.last),
                };
                if seen.remotes.is_empty() {
                    out.push(whole(blamed_peer(facts, sighting), seen.count));
                }
                // Lines are not counted per remote, so the first party gets the whole count. A
                // member never connects to itself as a peer, so its own address means a local
                // client.
                let party = |remote: &Untrusted| {
                    by_address(facts, remote.raw())
                        .filter(|party| Some(party) != author(facts, log).as_ref())
                };
                let parties: BTreeSet<Option<Party>> = seen.remotes.iter().map(party).collect();
                let counts = std::iter::once(seen.count).chain(std::iter::repeat(0));
                out.extend(
                    parties.into_iter().zip(counts).map(|(party, count)| whole(party, count)),
                );
            }
        }
    }
    out.retain(|it| !past::is_of_maintenance(facts, it) && !past::is_of_earlier_run(facts, it));
    out.retain(|it| !past::is_of_former_peer(facts, it));
    past::without_earlier_episodes(facts, out)
}

/// Returns the prober's later line about the same peer, if it gives no reason. In 2.2 to 3.0 the
/// prober reports a down link every 30 seconds, but the reason is logged only once
/// (`rafthttp/probing_status.go`, `peer_status.go`).
fn later_probe_failure<'a>(log: &'a MemberLog, failed: &Sighting, last: &Mark) -> Option<&'a Mark> {
    let is_silent = |s: &&Sighting| {
        s.message.id == msg::PEER_UNREACHABLE && s.peer == failed.peer && s.reasons.is_empty()
    };
    log.log
        .sightings()
        .find(is_silent)
        .map(|probed| &probed.last)
        .filter(|until| last.is_before(until))
}

/// Probes and applications retry within this time.
const MAX_CLIENT_RETRY_INTERVAL: SignedDuration = SignedDuration::from_mins(1);

/// Maximum number of rejections attributed to a few commands. One collection with wrong
/// certificates caused fifteen.
const MAX_BURST_REJECTIONS: usize = 30;

/// Whether the latest rejections are a short burst after a quiet period, as typed commands cause.
pub(in crate::rules) fn is_brief(sighting: &Sighting) -> bool {
    let newest: Vec<When> = sighting.pace.recent().rev().map(|beat| beat.when).collect();
    let gap = |a: &When, b: &When| a.difference(b).map_or(SignedDuration::ZERO, |gap| gap.abs());
    let pairs = newest.iter().zip(newest.iter().skip(1));
    let length =
        1 + pairs.take_while(|(late, early)| gap(late, early) <= MAX_CLIENT_RETRY_INTERVAL).count();
    let burst = newest.first().zip(newest.get(length - 1));
    burst.is_some_and(|(last, first)| {
        length <= MAX_BURST_REJECTIONS && gap(last, first) <= MAX_CLIENT_RETRY_INTERVAL
    })
}

impl Complaint<'_> {
    /// Whether the same log shows the link working again.
    pub(in crate::rules) fn has_ended(&self, facts: &Facts) -> bool {
        recovery::link_recovery(facts, self).is_some()
    }

    /// Returns the dialed and the actual address of a member whose name still resolves to its old
    /// address.
    pub(in crate::rules) fn old_address(&self, facts: &Facts) -> Option<(String, String)> {
        let Some(Party::Member(at)) = self.target else { return None };
        let member = facts.member(at).filter(|_| facts.healthy_answer(at).is_some())?;
        let (_, behind) = self.last.quote.excerpt().raw().split_once("dial tcp ")?;
        let dialled = host_of(behind.split([' ', '"', '\\']).next()?.trim_end_matches(':'))
            .parse::<IpAddr>()
            .ok()?;
        let hosts = |urls: &[Untrusted]| {
            urls.iter().map(|url| host_of(address_of(url.raw())).to_owned()).collect::<Vec<_>>()
        };
        let is_named = hosts(&member.peers).iter().any(|host| host.parse::<IpAddr>().is_err());
        let known: Vec<IpAddr> =
            hosts(&member.endpoints).iter().filter_map(|host| host.parse().ok()).collect();
        let now = known.first().filter(|_| is_named && !known.contains(&dialled))?;
        Some((dialled.to_string(), now.to_string()))
    }

    /// Whether the complaint concerns a short-lived client on a member's host, such as typed
    /// commands or this program.
    pub(in crate::rules) fn is_of_commands(&self, facts: &Facts) -> bool {
        let mut seen = self.log.log.sightings_of(self.message.id).filter(|s| s.peer == self.peer);
        let is_near = |remote: &Untrusted| {
            is_local(remote.raw()) || by_address(facts, remote.raw()).is_some()
        };
        // A peer that has been refused for less than a minute causes a burst too.
        let is_of_peer = || {
            usize::try_from(self.count).is_ok_and(|count| count > MAX_BURST_REJECTIONS)
                && !self.is_of_client(&facts.lost_links())
        };
        REFUSALS.contains(&self.message.id)
            && seen.all(|s| !s.remotes.is_empty() && s.remotes.iter().all(is_near) && is_brief(s))
            && !is_of_peer()
    }

    /// Whether etcd rejected its own JSON gateway, which connects with a server certificate that
    /// may lack client usage (`embed/serve.go`). Up to 3.3 this happens at each start; later the
    /// gateway keeps retrying and logs that too. Other clients are not affected.
    pub(in crate::rules) fn is_of_gateway(&self, facts: &Facts) -> bool {
        const WORDS: &str = "incompatible key usage";
        let own = author(facts, self.log);
        let is_own = |remote: &Untrusted| {
            is_local(remote.raw()) || own.is_some() && by_address(facts, remote.raw()) == own
        };
        let is_one = |s: &Sighting| {
            let is_of_usage = s.error.as_ref().is_some_and(|error| error.raw().contains(WORDS));
            is_of_usage
                && !s.remotes.is_empty()
                && s.remotes.iter().all(is_own)
                && (is_brief(s) || own_tries(self.log) * 2 > s.count)
        };
        REFUSALS.contains(&self.message.id)
            && self.log.log.sightings_of(self.message.id).all(is_one)
    }

    /// Whether the rejected party is a client rather than a peer, judging by the port or because
    /// the peer links are up.
    pub(in crate::rules) fn is_of_client(&self, lost: &[LostLink]) -> bool {
        let is_up = |of: &Party| {
            let (Party::Member(of), Some(by)) = (of, self.log.member) else { return false };
            !lost.iter().any(|link| {
                link.up_again.is_none()
                    && ((link.from, link.to) == (by, *of) || (link.from, link.to) == (*of, by))
            })
        };
        self.message.id == CLIENT_REJECTED
            || REFUSALS.contains(&self.message.id) && self.target.as_ref().is_none_or(is_up)
    }
}

/// Whether etcd's own gateway is the only party whose certificate is rejected.
pub(in crate::rules) fn are_of_gateway(facts: &Facts) -> bool {
    let refused = with_reason(facts, &[Reason::CertRefused]);
    !refused.is_empty() && refused.iter().all(|complaint| complaint.is_of_gateway(facts))
}

/// How often etcd's own client was refused for its certificate.
fn own_tries(log: &MemberLog) -> u64 {
    let tries = log.log.sightings_of(msg::GRPC_RECONNECT);
    tries.filter_map(|s| s.reasons.get(&Reason::CertEcho)).map(|refused| refused.count).sum()
}

/// Lines of one message, without those about former members.
pub(in crate::rules) fn with_message<'a>(facts: &'a Facts, id: MessageId) -> Vec<Complaint<'a>> {
    let to_complaint = |(log, sighting): (&'a MemberLog, &'a Sighting)| Complaint {
        log,
        message: sighting.message,
        reporter: author(facts, log),
        target: blamed_peer(facts, sighting),
        peer: sighting.peer.clone(),
        count: sighting.count,
        first: &sighting.first,
        last: &sighting.last,
        until: &sighting.last,
    };
    facts.sightings(id).map(to_complaint).filter(|it| !past::is_of_former_peer(facts, it)).collect()
}

fn author(facts: &Facts, log: &MemberLog) -> Option<Party> {
    log.member.map(Party::Member).or_else(|| {
        let host = log.writer.host.as_ref()?;
        Some(member_of_host(facts, host).map_or_else(|| Party::Other(host.clone()), Party::Member))
    })
}

/// The member of a host, by the host's own name or address.
pub(in crate::rules) fn member_of_host(facts: &Facts, host: &Untrusted) -> Option<MemberIndex> {
    facts
        .members
        .iter()
        .position(|m| m.host.as_ref() == Some(host) || m.name.as_ref() == Some(host))
}

fn blamed_peer(facts: &Facts, sighting: &Sighting) -> Option<Party> {
    let id = sighting.peer_id()?;
    let at = facts.members.iter().position(|m| m.id == Some(id));
    Some(at.map_or_else(|| Party::Other(sighting.peer.clone().unwrap_or_default()), Party::Member))
}

/// Returns the member that has this address. Client and local addresses match none.
pub(in crate::rules) fn by_address(facts: &Facts, address: &str) -> Option<Party> {
    let host = host_of(address);
    if is_local(address) {
        return None;
    }
    let is_it = |url: &Untrusted| host_of(crate::facts::address_of(url.raw())) == host;
    facts
        .members
        .iter()
        .position(|m| m.peers.iter().chain(&m.endpoints).any(is_it))
        .map(Party::Member)
}

/// Returns the party involved in the most complaining pairs: of three clocks, the fast one blames
/// two and the slow one is blamed by two. On a tie, returns the most blamed parties.
pub(in crate::rules) fn outliers(complaints: &[Complaint<'_>]) -> BTreeSet<Party> {
    let mut touched: BTreeMap<&Party, usize> = BTreeMap::new();
    for party in pairs(complaints).into_iter().flat_map(<[&Party; 2]>::from) {
        *touched.entry(party).or_default() += 1;
    }
    let most = touched.values().max().copied().unwrap_or(0);
    let most_involved: BTreeSet<Party> =
        touched.iter().filter(|(_, n)| **n == most).map(|(party, _)| (*party).clone()).collect();
    if most_involved.len() == 1 { most_involved } else { blamed(complaints) }
}

/// Returns the parties that the most members blame.
pub(in crate::rules) fn blamed(complaints: &[Complaint<'_>]) -> BTreeSet<Party> {
    let mut by: BTreeMap<&Party, BTreeSet<Option<&Party>>> = BTreeMap::new();
    for complaint in complaints {
        if let Some(of) = &complaint.target {
            by.entry(of).or_default().insert(complaint.reporter.as_ref());
        }
    }
    let most = by.values().map(BTreeSet::len).max().unwrap_or(0);
    by.into_iter().filter(|(_, by)| by.len() == most).map(|(of, _)| of.clone()).collect()
}

/// Whether a log's last election has no winner. An unanswered connection is then more than a lost
/// packet.
pub(in crate::rules) fn ends_in_failed_election(log: &MemberLog) -> bool {
    let latest_of = |ids: &[MessageId]| {
        Mark::latest(log.log.sightings().filter(|s| ids.contains(&s.message.id)).map(|s| &s.last))
    };
    let Some(called) = latest_of(&[
        msg::RAFT_ELECTION_STARTED,
        msg::RAFT_BECAME_CANDIDATE,
        msg::RAFT_VOTE_REFUSED,
    ]) else {
        return false;
    };
    latest_of(&[msg::RAFT_LEADER_ELECTED, msg::RAFT_BECAME_LEADER])
        .is_none_or(|elected| elected.is_before(called))
}

/// Returns a peer's refused connection to the member, if the link never recovered and the member's
/// host does not show it running.
pub(in crate::rules) fn refused(facts: &Facts, at: MemberIndex) -> Option<Evidence> {
    let member = facts.member(at).filter(|member| member.runs.is_none() && member.id.is_some())?;
    facts.logs.iter().filter(|log| log.member != Some(at)).find_map(|log| {
        let of_class = |class| {
            log.log
                .sightings()
                .filter(move |s| s.peer_id() == member.id && s.message.class == class)
        };
        let is_back =
            |last: &Mark| of_class(Class::PeerUp).any(|up| sign_of_link(log, up, last).is_some());
        let refused =
            of_class(Class::PeerDown).find(|s| s.refused > 0 && !is_back(s.last_refused()))?;
        Some(line_of(facts, log, refused.last_refused()))
    })
}

/// Returns the pairs of complaining and blamed parties.
fn pairs<'a>(complaints: &'a [Complaint<'_>]) -> BTreeSet<(&'a Party, &'a Party)> {
    complaints.iter().filter_map(|a| Some((a.reporter.as_ref()?, a.target.as_ref()?))).collect()
}
