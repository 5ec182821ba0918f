//! Round trips between members, from etcd's probes and from ping: slow links, and members that
//! respond late on fast links.

use std::time::Duration;

use super::{
    peer_complaints::{self, Complaint, Party},
    peer_traffic,
};
use crate::{
    diagnosis::Evidence,
    facts::{Facts, Health, HealthAnswer, MemberIndex, Port, Reach},
    parse::{
        host::ping::Ping,
        metrics::{Metric, histogram::Histogram},
    },
    rules::thresholds::SLOW_ROUND_TRIP_P99_SECS,
    text::Untrusted,
};

/// The first bucket bound above the mixin's threshold (`etcdMemberCommunicationSlow`, 3.4 to 3.7:
/// p99 over 0.15 s), in seconds. The bounds are 0.0001 × 2^n (`rafthttp/metrics.go`).
const SLOW_TRIP_SECS: f64 = 0.2048;

/// Minimum share of slow probes. One probe every 30 s gives too few samples for a p99.
const MIN_SLOW_SHARE: f64 = 0.4;
/// Minimum number of slow probes. Each round sends two, one per round tripper
/// (`rafthttp/transport.go`), and a single pause of the process delays both.
const MIN_SLOW_PROBES: f64 = 3.0;

/// Minimum number of trips to show that a link is fast, and the share of slow ones that any link
/// can have.
const MIN_REVERSE_TRIPS: u64 = 5;
const MAX_REVERSE_SLOW_SHARE: f64 = 0.1;

/// Minimum number of ping replies, since the first may wait for ARP.
const MIN_PING_REPLIES: u64 = 2;

/// A process that is not starved responds within this time: half the default election timeout.
const MAX_PROMPT_RESPONSE: Duration = Duration::from_millis(500);

/// etcd records an average that halves with each round of two probes (`xiang90/probing`). One
/// probe that waited for seconds, as during a restart, thus counts as up to this many slow ones.
const MAX_PROBES_OF_ONE_DELAY: f64 = 10.0;

/// A slow path to a member, with its origin if known.
pub(in crate::rules) struct SlowPath {
    pub(in crate::rules) by: Option<MemberIndex>,
    pub(in crate::rules) to: MemberIndex,
    pub(in crate::rules) line: Evidence,
}

/// The results of etcd's own probes.
#[derive(Default)]
pub(in crate::rules) struct Probed {
    /// Paths that are slow.
    pub(in crate::rules) slow: Vec<SlowPath>,
    /// Paths on which the target responds late although the link is fast.
    pub(in crate::rules) late: Vec<SlowPath>,
    /// Paths that were slow for a moment, and are fast now.
    past: Vec<SlowPath>,
    /// The highest number of slow probes on one path.
    pub(in crate::rules) max_slow_probes: f64,
    pub(in crate::rules) has_any: bool,
}

pub(in crate::rules) fn probed(facts: &Facts) -> Probed {
    let (mut out, mut ways) = (Probed::default(), Vec::new());
    for measured in &facts.measured {
        let Some(sample) = measured.last() else { continue };
        let peers = sample.label_values(Metric::PeerRoundTrip, "To");
        for peer in peers.into_iter().filter(|peer| !is_former_member(facts, peer)) {
            let Some(trips) = sample.histogram(Metric::PeerRoundTrip, &[("To", peer.raw())]) else {
                continue;
            };
            out.has_any = true;
            let share = trips.share_over(SLOW_TRIP_SECS).unwrap_or(0.0);
            // Counts of probes are small.
            let slow = share * trips.count() as f64;
            let at = facts.member_of_id(peer.raw());
            let line =
                sample.labelled_bucket(Metric::PeerRoundTrip, SLOW_TRIP_SECS, ("To", peer.raw()));
            let (true, Some(to), Some(line)) =
                (share >= MIN_SLOW_SHARE && slow >= MIN_SLOW_PROBES, at, line)
            else {
                continue;
            };
            let key = measured.member.map(|at| facts.key(at));
            let way = SlowPath { by: measured.member, to, line: Evidence::of(line).member(key) };
            if is_fast_back(facts, at, measured.member) {
                out.late.push(way);
                continue;
            }
            ways.push((way, slow));
        }
    }
    if !ways.is_empty() {
        out.add_unless_past(facts, ways);
    }
    out
}

impl Probed {
    /// Adds paths with their numbers of slow probes. The probes count since etcd started, so a few
    /// of them yield to a measurement of the present.
    fn add_unless_past(&mut self, facts: &Facts, ways: Vec<(SlowPath, f64)>) {
        let fast = fast_links(facts);
        let ends = |way: &SlowPath| way.by.map(|by| [by.min(way.to), by.max(way.to)]);
        let refuted: Vec<[MemberIndex; 2]> =
            ways.iter().filter_map(|(way, _)| ends(way)).filter(|it| fast.contains(it)).collect();
        // A host cannot measure the link between two others, but their delay had the same cause.
        let is_over = |ends: [MemberIndex; 2]| {
            ends.iter().all(|at| fast.as_flattened().contains(at))
                && ends.iter().any(|at| refuted.as_flattened().contains(at))
        };
        for (way, slow) in ways {
            if slow.round() <= MAX_PROBES_OF_ONE_DELAY && ends(&way).is_some_and(is_over) {
                self.past.push(way);
            } else {
                self.slow.push(way);
                self.max_slow_probes = self.max_slow_probes.max(slow);
            }
        }
    }
}

/// Returns the pairs of members between which a collection measured a fast round trip: by the
/// kernel, or by a request to a peer URL, which takes at least two.
fn fast_links(facts: &Facts) -> Vec<[MemberIndex; 2]> {
    let is_fast = |seconds: f64| seconds < SLOW_ROUND_TRIP_P99_SECS;
    let answered = facts.probes.iter().filter(|probe| {
        (probe.port, probe.reach) == (Port::Peer, Reach::Answered)
            && probe.took.is_some_and(|took| !took.is_zero() && is_fast(took.as_secs_f64() / 2.0))
    });
    let mut pairs: Vec<(MemberIndex, MemberIndex)> =
        answered.filter_map(|probe| Some((probe.asked_by?, probe.member))).collect();
    let traffic = peer_traffic::all(facts);
    for by in facts.expected() {
        let own = traffic.iter().filter(|it| it.by == by);
        let fast: Vec<&Party> = own
            .filter(|it| it.round_trip_ms().is_some_and(|ms| is_fast(ms / 1e3)))
            .map(|it| &it.to)
            .collect();
        // If all links are fast, it does not matter which address is whose.
        let are_all = fast.len() + 1 >= facts.expected().count();
        let peers = facts.expected().filter(|to| are_all || fast.contains(&&Party::Member(*to)));
        pairs.extend(peers.map(|to| (by, to)));
    }
    pairs.into_iter().filter(|(a, b)| a != b).map(|(a, b)| [a.min(b), a.max(b)]).collect()
}

/// Whether the late member itself measured fast trips in the opposite direction. A round trip
/// covers both directions, so the link is fast and the process is slow.
fn is_fast_back(facts: &Facts, from: Option<MemberIndex>, to: Option<MemberIndex>) -> bool {
    let Some((from, to)) = from.zip(to) else { return false };
    let measured =
        facts.measured.iter().filter(|m| m.member == Some(from)).filter_map(|m| m.last());
    let back = measured.flat_map(|sample| {
        let to_it = sample
            .label_values(Metric::PeerRoundTrip, "To")
            .into_iter()
            .filter(|id| facts.member_of_id(id.raw()) == Some(to));
        to_it
            .filter_map(|id| sample.histogram(Metric::PeerRoundTrip, &[("To", id.raw())]))
            .collect::<Vec<_>>()
    });
    let is_fast = |trips: Histogram| {
        trips.count() >= MIN_REVERSE_TRIPS
            && trips.share_over(SLOW_TRIP_SECS).is_some_and(|share| share < MAX_REVERSE_SLOW_SHARE)
    };
    back.into_iter().any(is_fast)
}

/// Returns the prompt healthy response that shows a member has resumed after a pause: it knows the
/// leader and has applied all commits. Metrics cannot show this, because counters keep a pause
/// until the next start and probes average it over 15 minutes.
pub(in crate::rules) fn prompt_answer(facts: &Facts, at: MemberIndex) -> Option<&HealthAnswer> {
    let is_prompt = |answer: &HealthAnswer| {
        answer.health == Health::Healthy
            && answer.took.is_none_or(|took| took < MAX_PROMPT_RESPONSE)
    };
    facts.healthy_answer(at).filter(|_| facts.answers_of(at).all(is_prompt))
}

/// Whether a peer has left the cluster. etcd keeps its figures until the next restart.
fn is_former_member(facts: &Facts, peer: &Untrusted) -> bool {
    u64::from_str_radix(peer.raw(), 16).is_ok_and(|id| facts.is_former_id(id))
}

/// Whether slow trips to a peer are over: it has left the cluster, or it had stopped, the link is
/// fast, and it answers at once.
pub(in crate::rules) fn is_of_the_past(
    facts: &Facts,
    by: Option<MemberIndex>,
    peer: &Untrusted,
) -> bool {
    let to = facts.member_of_id(peer.raw());
    let is_prompt = to.is_some_and(|at| prompt_answer(facts, at).is_some());
    let was_brief = || probed(facts).past.iter().any(|way| (way.by, Some(way.to)) == (by, to));
    is_former_member(facts, peer) || is_prompt && (is_fast_back(facts, to, by) || was_brief())
}

/// Pings of members, with the member that is asked.
pub(in crate::rules) fn member_pings(
    facts: &Facts,
) -> impl Iterator<Item = (&Option<Untrusted>, MemberIndex, &Ping)> {
    facts.pings.iter().filter_map(|(host, ping)| {
        match peer_complaints::by_address(facts, ping.target.raw())? {
            Party::Member(to) => Some((host, to, ping)),
            Party::Other(_) => None,
        }
    })
}

/// Returns the paths on which even the fastest ping was slow. etcd 2.3 has no round trip metrics.
pub(in crate::rules) fn pinged(facts: &Facts) -> Vec<SlowPath> {
    let slow = member_pings(facts).filter(|(_, _, ping)| {
        ping.answers >= MIN_PING_REPLIES && ping.fastest_ms >= SLOW_TRIP_SECS * 1e3
    });
    slow.map(|(host, to, ping)| {
        let by = host.as_ref().and_then(|host| peer_complaints::member_of_host(facts, host));
        SlowPath {
            by,
            to,
            line: Evidence::of(ping.quote.clone()).member(by.map(|at| facts.key(at))),
        }
    })
    .collect()
}

/// Whether the two parties of a complaint are connected by a slow path. Timeouts on it are then
/// delays or losses rather than a partition, and clocks compared over it appear to differ.
pub(in crate::rules) fn is_of_slow_link(ways: &[SlowPath], complaint: &Complaint<'_>) -> bool {
    let (Some(Party::Member(a)), Some(Party::Member(b))) = (&complaint.reporter, &complaint.target)
    else {
        return false;
    };
    ways.iter().any(|way| (way.by, way.to) == (Some(*a), *b) || (way.by, way.to) == (Some(*b), *a))
}
