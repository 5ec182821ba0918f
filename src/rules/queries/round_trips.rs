//! Round trips between members, from etcd's probes and from ping: slow links, and members that respond late on fast links.

use std::time::Duration;

use super::peer_complaints::{self, Complaint, Party};
use crate::{
    diagnosis::Evidence,
    facts::{Facts, Health, HealthAnswer, MemberAt},
    parse::{
        host::ping::Ping,
        metrics::{Metric, histogram::Histogram},
    },
    text::Untrusted,
};

/// The first bucket bound above the mixin's threshold (`etcdMemberCommunicationSlow`, 3.4 to 3.7: p99 over 0.15 s), in seconds. The bounds are 0.0001 × 2^n (`rafthttp/metrics.go`).
const SLOW: f64 = 0.2048;

/// Minimum share of slow probes. One probe every 30 s gives too few samples for a p99.
const SHARE: f64 = 0.4;
/// Minimum number of slow probes. Each round sends two, one per round tripper (`rafthttp/transport.go`), and a single pause of the process delays both.
const FEWEST_SLOW: f64 = 3.0;

/// Minimum number of trips to show that a link is fast, and the share of slow ones that any link can have.
const FEWEST_BACK: u64 = 5;
const SHARE_BACK: f64 = 0.1;

/// Minimum number of ping replies, since the first may wait for ARP.
const FEWEST_ANSWERS: u64 = 2;

/// A process that is not starved responds within this time: half the default election timeout.
const PROMPT: Duration = Duration::from_millis(500);

/// A slow path to a member, with its origin if known.
pub(in crate::rules) struct Slow {
    pub(in crate::rules) by: Option<MemberAt>,
    pub(in crate::rules) to: MemberAt,
    pub(in crate::rules) line: Evidence,
}

/// The results of etcd's own probes.
#[derive(Default)]
pub(in crate::rules) struct Probed {
    /// Paths that are slow.
    pub(in crate::rules) slow: Vec<Slow>,
    /// Paths on which the target responds late although the link is fast.
    pub(in crate::rules) late: Vec<Slow>,
    /// The highest number of slow probes on one path.
    pub(in crate::rules) most: f64,
    pub(in crate::rules) has_any: bool,
}

pub(in crate::rules) fn probed(facts: &Facts) -> Probed {
    let mut out = Probed::default();
    for measured in &facts.measured {
        let Some(sample) = measured.last() else { continue };
        for peer in sample.label_values(Metric::PeerRoundTrip, "To") {
            let Some(trips) = sample.histogram(Metric::PeerRoundTrip, &[("To", peer.raw())]) else { continue };
            out.has_any = true;
            let share = trips.share_over(SLOW).unwrap_or(0.0);
            // Counts of probes are small.
            let slow = share * trips.count() as f64;
            let at = facts.member_of_id(peer.raw());
            let line = sample.labelled_bucket(Metric::PeerRoundTrip, SLOW, ("To", peer.raw()));
            let (true, Some(to), Some(line)) = (share >= SHARE && slow >= FEWEST_SLOW, at, line) else { continue };
            let key = measured.member.map(|at| facts.key(at));
            let way = Slow { by: measured.member, to, line: Evidence::of(line).member(key) };
            if is_fast_back(facts, at, measured.member) {
                out.late.push(way);
                continue;
            }
            out.slow.push(way);
            out.most = out.most.max(slow);
        }
    }
    out
}

/// Whether the late member itself measured fast trips in the opposite direction. A round trip covers both directions, so the link is fast and the process is slow.
fn is_fast_back(facts: &Facts, from: Option<MemberAt>, to: Option<MemberAt>) -> bool {
    let Some((from, to)) = from.zip(to) else { return false };
    let measured = facts.measured.iter().filter(|m| m.member == Some(from)).filter_map(|m| m.last());
    let back = measured.flat_map(|sample| {
        let to_it =
            sample.label_values(Metric::PeerRoundTrip, "To").into_iter().filter(|id| facts.member_of_id(id.raw()) == Some(to));
        to_it.filter_map(|id| sample.histogram(Metric::PeerRoundTrip, &[("To", id.raw())])).collect::<Vec<_>>()
    });
    let is_fast =
        |trips: Histogram| trips.count() >= FEWEST_BACK && trips.share_over(SLOW).is_some_and(|share| share < SHARE_BACK);
    back.into_iter().any(is_fast)
}

/// Returns the prompt healthy response that shows a member has resumed after a pause: it knows the leader and has applied all commits. Metrics cannot show this, because counters keep a pause until the next start and probes average it over 15 minutes.
pub(in crate::rules) fn prompt_answer(facts: &Facts, at: MemberAt) -> Option<&HealthAnswer> {
    let is_prompt = |answer: &HealthAnswer| answer.health == Health::Healthy && answer.took.is_none_or(|took| took < PROMPT);
    facts.healthy_answer(at).filter(|_| facts.answers_of(at).all(is_prompt))
}

/// Whether slow trips to a peer are those of a stop that is over: the link is fast, and the peer answers at once.
pub(in crate::rules) fn is_of_past_stop(facts: &Facts, by: Option<MemberAt>, peer: &Untrusted) -> bool {
    let to = facts.member_of_id(peer.raw());
    to.is_some_and(|at| prompt_answer(facts, at).is_some()) && is_fast_back(facts, to, by)
}

/// Pings of members, with the member that is asked.
pub(in crate::rules) fn member_pings(facts: &Facts) -> impl Iterator<Item = (&Option<Untrusted>, MemberAt, &Ping)> {
    facts.pings.iter().filter_map(|(host, ping)| match peer_complaints::by_address(facts, ping.target.raw())? {
        Party::Member(to) => Some((host, to, ping)),
        Party::Other(_) => None,
    })
}

/// Returns the paths on which even the fastest ping was slow. etcd 2.3 has no round trip metrics.
pub(in crate::rules) fn pinged(facts: &Facts) -> Vec<Slow> {
    let slow = member_pings(facts).filter(|(_, _, ping)| ping.answers >= FEWEST_ANSWERS && ping.fastest_ms >= SLOW * 1e3);
    slow.map(|(host, to, ping)| {
        let by = host.as_ref().and_then(|host| peer_complaints::of_host(facts, host));
        Slow { by, to, line: Evidence::of(ping.quote.clone()).member(by.map(|at| facts.key(at))) }
    })
    .collect()
}

/// Whether the two parties of a complaint are connected by a slow path. Timeouts on it are then delays or losses rather than a partition, and clocks compared over it appear to differ.
pub(in crate::rules) fn is_of_slow_link(ways: &[Slow], complaint: &Complaint<'_>) -> bool {
    let (Some(Party::Member(a)), Some(Party::Member(b))) = (&complaint.by, &complaint.of) else { return false };
    ways.iter().any(|way| (way.by, way.to) == (Some(*a), *b) || (way.by, way.to) == (Some(*b), *a))
}
