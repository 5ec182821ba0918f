//! `net.latency`: round trips between members are slow.

use std::collections::{BTreeMap, BTreeSet};

use super::prelude::*;
use crate::{
    diagnosis::Link,
    rules::queries::{
        late_heartbeats::Late,
        round_trips::{member_pings, pinged, probed},
    },
};

/// Slow probes from which one side alone is believed: a slow link is measured from both ends, a process that stood still for seconds
/// makes one or two late answers.
const ENOUGH_FOR_ONE: f64 = 5.0;

pub(in crate::rules) fn decide(facts: &Facts) -> Ruling {
    let (probed, pinged) = (probed(facts), pinged(facts));
    let all = || probed.slow.iter().chain(&pinged);
    let Some(mut draft) = Draft::of("active", all().map(|slow| slow.line.clone())) else {
        return Ruling::of(losing(facts), probed.has_any || member_pings(facts).next().is_some());
    };
    let pairs: BTreeSet<(Option<MemberAt>, MemberAt)> = all().map(|slow| (slow.by, slow.to)).collect();
    let loss = loss(facts);
    // A kernel answers a ping, however its processes are: then it is the network.
    let is_pinged = !pinged.is_empty();
    let mut touched: BTreeMap<MemberAt, usize> = BTreeMap::new();
    for (by, to) in &pairs {
        by.iter().chain([to]).for_each(|at| *touched.entry(*at).or_default() += 1);
    }
    let most = touched.values().max().copied().unwrap_or(0);
    touched.retain(|_, n| *n == most);
    let is_few = pairs.len() == 1 && probed.most < ENOUGH_FOR_ONE && loss.is_none();
    // A machine that stops for moments answers late too: then its own syncs stall as well, or its heartbeats are late, and the network is
    // not what is slow.
    if !is_pinged && (is_few || touched.keys().any(|at| stalls(facts, *at) || was_away(facts, *at))) {
        return Ruling::Unknown(None);
    }
    draft.at(touched.into_keys()).harms(Harm::Slow).value("pairs", pairs.len()).guess(pairs.len() == 1);
    draft.links = pairs.iter().filter_map(|(by, to)| Some(Link { from: facts.key((*by)?), to: facts.key(*to) })).collect();
    draft.agreed(is_pinged && !probed.slow.is_empty());
    if let Some((lines, sent, again)) = loss {
        draft.agree(lines).number("segments_sent", sent).number("segments_sent_again", again);
    }
    Ruling::Fail(vec![draft])
}

/// Share of a host's segments that are sent again, from which on a network loses too much: our own figure. TCP's throughput falls with the square
/// root of the loss (Mathis and others, 1997), and at one in fifty a connection over 10 ms is down to some MB/s.
const LOSSY: f64 = 0.02;

/// What the kernel of a host had to send again, where it is much: a second kind of evidence beside etcd's own probes, for it counts all connections.
fn loss(facts: &Facts) -> Option<(Vec<Evidence>, u64, u64)> {
    facts.machines.iter().find_map(|machine| {
        let segments = machine.retransmission().filter(|s| s.again as f64 >= s.sent as f64 * LOSSY)?;
        let line = |quote: Quote| Evidence::of(quote).member(machine.host.clone()).note("TCP segments that were sent again");
        Some((segments.quotes.into_iter().map(line).collect(), segments.sent, segments.again))
    })
}

/// So many messages to a peer fail between two samples only where few reach it: a leader sends ten heartbeats a second.
const MANY_UNSENT: f64 = 5.0;

/// A member that is heard and does not get what is sent to it, while the kernel of who sends has to send much again: packets are lost on the way to it,
/// all of them or the large ones. Who stands still is not heard, and a process that is slow loses no packets.
fn losing(facts: &Facts) -> Option<Draft> {
    facts.measured.iter().find_map(|measured| {
        let (by, sample) = (measured.member?, measured.last()?);
        let sent = facts.machine_of(by)?.retransmission().filter(|s| s.again as f64 >= s.sent as f64 * LOSSY)?;
        let rise = |metric, label: &'static str, peer: &Untrusted| {
            measured.rise(metric, &|row: &Sample| row.label(label) == Some(peer)).unwrap_or_default()
        };
        let unsent = |peer: &Untrusted| rise(Metric::PeerSentFailures, "To", peer);
        let failing = sample.label_values(Metric::PeerSentFailures, "To").into_iter().filter(|peer| unsent(peer) >= MANY_UNSENT);
        // Who reaches nobody is himself on the bad end.
        let [peer] = failing.collect::<Vec<_>>()[..] else { return None };
        let to = facts.member_of_id(peer.raw()).filter(|_| rise(Metric::PeerReceivedBytes, "From", peer) > 0.0)?;
        let rows = measured.samples.iter().flat_map(|sample| sample.labelled(Metric::PeerSentFailures));
        let rows = rows.filter(|row| row.label("To") == Some(peer)).map(|row| told_of(facts, by, row.quote()));
        let mut draft = Draft::of("lossy", rows)?;
        draft.agree(sent.quotes.iter().map(|quote| told_of(facts, by, quote).note("TCP segments that were sent again")));
        draft.at([to]).harms(Harm::Slow).value("by", facts.key(by).escaped()).value("unsent", unsent(peer));
        draft.number("segments_sent", sent.sent).number("segments_sent_again", sent.again);
        draft.value("again", sent.again).value("sent", sent.sent);
        draft.links = vec![Link { from: facts.key(by), to: facts.key(to) }];
        Some(draft)
    })
}

/// A tail of the WAL's syncs at which the mixin warns (`etcdHighFsyncDurations`, 3.4 to 3.7: 0.5 s).
const STALL: f64 = 0.5;

fn stalls(facts: &Facts, at: MemberAt) -> bool {
    let measured = facts.measured.iter().find(|m| m.member == Some(at));
    let syncs = measured.and_then(|m| m.histogram(Metric::WalFsync, Window::SinceStart));
    syncs.and_then(|syncs| syncs.quantile_bounds(0.99)).is_some_and(|tail| tail.gt >= STALL)
}

/// Whether its own log tells that it did not run for about an election timeout, as leader.
fn was_away(facts: &Facts, at: MemberAt) -> bool {
    Late::all(facts).iter().any(|late| late.log.member == Some(at) && late.grave > 0)
}
