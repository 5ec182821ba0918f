//! The traffic between members during a collection, as their kernels measured it. A kernel
//! acknowledges packets even for a paused process, so these figures are the network's alone.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use jiff::SignedDuration;

use super::{
    peer_complaints::{self, Party},
    tool_output,
};
use crate::{
    diagnosis::{Evidence, Link},
    facts::{Facts, HostToolOutput, MemberIndex, address_of, host_of},
    parse::tool_output::PeerSocket,
    rules::finding_builder::{FindingBuilder, list},
    text::Untrusted,
};

/// The hosts of one collection end within this time of each other; our own figure.
const MAX_SAMPLE_AGE: SignedDuration = SignedDuration::from_mins(2);

/// Every path carries a packet with this much data (RFC 9000, section 14).
const MAX_SMALL_PACKET_BYTES: u64 = 1200;

/// A segment that timed out this often was not lost by chance; our own figure.
const MIN_TIMEOUTS_OF_STALL: u64 = 3;

/// An idle stream sends this many heartbeats in five seconds (`rafthttp/stream.go`, 2.2 to 3.7).
const MIN_STREAM_SEGMENTS: u64 = 3;

/// A connection in the second sample, and in the first if it was open then.
struct Connection<'f> {
    shown: &'f HostToolOutput,
    now: &'f PeerSocket,
    before: Option<&'f PeerSocket>,
}

impl Connection<'_> {
    fn rise(&self, of: fn(&PeerSocket) -> u64) -> u64 {
        of(self.now).saturating_sub(self.before.map_or(0, of))
    }

    /// Whether it was open at both samples, and delivered data in between.
    fn is_sending(&self) -> bool {
        self.before.is_some()
            && self.rise(|it| it.acked_bytes) > 0
            && self.rise(|it| it.sent) >= MIN_STREAM_SEGMENTS
    }
}

fn is_stalled(socket: &PeerSocket) -> bool {
    socket.timeouts >= MIN_TIMEOUTS_OF_STALL && socket.queued_bytes > MAX_SMALL_PACKET_BYTES
}

/// The connections of one member to one other host.
pub(in crate::rules) struct Traffic<'f> {
    pub(in crate::rules) by: MemberIndex,
    pub(in crate::rules) to: Party,
    connections: Vec<Connection<'f>>,
}

impl Traffic<'_> {
    /// Returns the traffic since each working connection was opened.
    pub(in crate::rules) fn since_opened(mut self) -> Self {
        self.connections.retain(|it| it.now.timeouts == 0);
        self.connections.iter_mut().for_each(|it| it.before = None);
        self
    }

    /// Returns a counter's rise between the samples. A connection that an earlier fault has left
    /// behind keeps retransmitting, so only those that had not stalled and carry data count.
    pub(in crate::rules) fn rise(&self, of: fn(&PeerSocket) -> u64) -> u64 {
        let is_alive = |it: &&Connection<'_>| {
            it.before.is_none_or(|socket| socket.timeouts < MIN_TIMEOUTS_OF_STALL)
                && (it.rise(|socket| socket.acked_bytes) > 0
                    || it.rise(|socket| socket.received) > 0)
        };
        self.connections.iter().filter(is_alive).map(|it| it.rise(of)).sum()
    }

    /// Returns the lower of the two round trips of the busiest connection, whose average is the
    /// most recent.
    pub(in crate::rules) fn round_trip_ms(&self) -> Option<f64> {
        let sending = self.connections.iter().filter(|it| it.is_sending());
        let busiest = sending.max_by_key(|it| it.rise(|socket| socket.sent))?;
        Some(busiest.now.round_trip_ms?.min(busiest.before?.round_trip_ms?))
    }

    /// Whether one connection after another stalls on a large segment, while a further one loses
    /// nothing.
    pub(in crate::rules) fn stalls_on_large_packets(&self) -> bool {
        let all = || self.connections.iter();
        let stalled = || all().filter(|it| is_stalled(it.now));
        stalled().count() > 1
            && stalled().any(|it| it.before.is_none())
            && all().any(|it| it.is_sending() && it.rise(|socket| socket.retransmitted) == 0)
    }

    /// Whether the connections that this host accepted on `port` get no acknowledgement, while
    /// those that it opened receive data.
    pub(in crate::rules) fn is_closed_inwards(&self, port: &str) -> bool {
        let (accepted, opened): (Vec<&Connection<'_>>, Vec<&Connection<'_>>) = self
            .connections
            .iter()
            .partition(|it| it.now.local.raw().rsplit(':').next() == Some(port));
        accepted.iter().any(|it| it.now.timeouts >= MIN_TIMEOUTS_OF_STALL)
            && accepted.iter().all(|it| it.rise(|socket| socket.acked_bytes) == 0)
            && opened.iter().any(|it| it.rise(|socket| socket.received) >= MIN_STREAM_SEGMENTS)
    }

    /// Returns the link, quoting the connection on which a counter rose most.
    pub(in crate::rules) fn link(
        &self,
        facts: &Facts,
        of: fn(&PeerSocket) -> u64,
    ) -> Option<BadLink> {
        let shown = self.connections.iter().max_by_key(|it| (it.rise(of), of(it.now)))?.shown;
        Some(BadLink { by: self.by, to: self.to.clone(), line: tool_output::line(facts, shown) })
    }
}

/// Returns the traffic of each member's newest collection.
pub(in crate::rules) fn all(facts: &Facts) -> Vec<Traffic<'_>> {
    let time = |shown: &HostToolOutput| shown.asked.and_then(|when| when.instant());
    let end = facts.peer_sockets().filter_map(|(shown, _)| time(shown)).max();
    let (mut first, mut newest, mut owners) = (BTreeMap::new(), BTreeMap::new(), BTreeMap::new());
    let mut second = Vec::new();
    for (shown, socket) in facts.peer_sockets() {
        let Some(by) = tool_output::member_of(facts, shown) else { continue };
        owners.insert(host_of(socket.local.raw()), by);
        let path = shown.quote.citation().path();
        let age = end.zip(time(shown)).map(|(end, at)| end.duration_since(at));
        let is_recent = age.is_none_or(|age| age <= MAX_SAMPLE_AGE);
        if let Some(stem) = path.strip_suffix("1.txt") {
            first.insert((stem, &socket.local, &socket.remote), socket);
        } else if let Some(stem) = path.strip_suffix("2.txt").filter(|_| is_recent) {
            let known = newest.entry(by).or_insert((time(shown), stem));
            *known = std::cmp::max(*known, (time(shown), stem));
            second.push((by, stem, shown, socket));
        }
    }
    let sampled: BTreeSet<&str> = first.keys().map(|(stem, ..)| *stem).collect();
    let mut links: BTreeMap<(MemberIndex, Party), Vec<Connection<'_>>> = BTreeMap::new();
    for (by, stem, shown, now) in second {
        let is_current =
            sampled.contains(stem) && newest.get(&by).is_some_and(|(_, it)| *it == stem);
        let to = far_end(facts, &owners, now).filter(|to| is_current && *to != Party::Member(by));
        let Some(to) = to else { continue };
        let before = first.get(&(stem, &now.local, &now.remote)).copied();
        links.entry((by, to)).or_default().push(Connection { shown, now, before });
    }
    links.into_iter().map(|((by, to), connections)| Traffic { by, to, connections }).collect()
}

/// Returns the member at the other end. An unknown address counts only if members are listed by
/// name, because it is a stranger's otherwise.
fn far_end(
    facts: &Facts,
    owners: &BTreeMap<&str, MemberIndex>,
    socket: &PeerSocket,
) -> Option<Party> {
    let host = host_of(socket.remote.raw());
    let is_address = |host: &str| host.parse::<IpAddr>().is_ok();
    let mut urls = facts.members.iter().flat_map(|member| &member.peers);
    let may_be_member =
        is_address(host) && urls.any(|url| !is_address(host_of(address_of(url.raw()))));
    peer_complaints::by_address(facts, socket.remote.raw())
        .or_else(|| owners.get(host).copied().map(Party::Member))
        .or_else(|| may_be_member.then(|| Party::Other(host.into())))
}

/// A fault between a member and another host.
pub(in crate::rules) struct BadLink {
    pub(in crate::rules) by: MemberIndex,
    pub(in crate::rules) to: Party,
    pub(in crate::rules) line: Evidence,
}

/// Starts a finding about the host that all links have in common, or else about no single member.
/// The sentence gets one end in `{near}`, and the other ends of its links in `{far}`.
pub(in crate::rules) fn draft(
    facts: &Facts,
    variant: &'static str,
    links: &[BadLink],
) -> Option<FindingBuilder> {
    let key = |party: &Party| match party {
        Party::Member(at) => facts.key(*at),
        Party::Other(address) => address.clone(),
    };
    let other_end = |link: &BadLink, end: &Party| {
        let by = Party::Member(link.by);
        if link.to == *end { Some(key(&by)) } else { (by == *end).then(|| key(&link.to)) }
    };
    let first = links.first()?;
    // A fault of the measuring host would show on its other links too.
    let ends = [first.to.clone(), Party::Member(first.by)];
    let common = ends.iter().find(|end| links.iter().all(|link| other_end(link, end).is_some()));
    let lines = links.iter().take(8).map(|link| link.line.clone());
    let mut draft = FindingBuilder::from_lines(variant, lines)?;
    match common {
        Some(Party::Member(at)) => draft.members.push(*at),
        Some(Party::Other(address)) => draft.other_hosts.push(address.clone()),
        None => {}
    }
    let near = common.cloned().unwrap_or(Party::Member(first.by));
    let far: Vec<Untrusted> = links.iter().filter_map(|link| other_end(link, &near)).collect();
    draft.value("near", list(&[key(&near)])).value("far", list(&far));
    draft.values.extend(common.is_none().then(|| ("widespread", "yes".to_owned())));
    let pairs: BTreeSet<Link> =
        links.iter().map(|link| Link { from: facts.key(link.by), to: key(&link.to) }).collect();
    draft.links = pairs.into_iter().collect();
    Some(draft)
}
