//! `net.latency`: round trips between members are slow, or packets are lost.

mod measured;

use std::collections::{BTreeMap, BTreeSet};

use super::prelude::*;
use crate::{
    diagnosis::Link,
    rules::queries::{
        late_heartbeats::LateHeartbeats,
        round_trips::{member_pings, pinged, probed},
    },
};

/// Minimum number of slow probes if only one side reports them. A slow link is seen from both ends,
/// while a paused process causes one or two late responses.
const MIN_ONE_SIDED_SLOW_PROBES: f64 = 5.0;

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    if let Some(draft) = measured::finding(facts) {
        return RuleResult::Fail(vec![draft]);
    }
    let (probed, pinged) = (probed(facts), pinged(facts));
    let all = || probed.slow.iter().chain(&pinged);
    let Some(mut draft) = FindingBuilder::from_lines("active", all().map(|slow| slow.line.clone()))
    else {
        return RuleResult::from_findings(
            by_packet_loss(facts).or_else(|| measured::earlier_loss(facts)),
            probed.has_any || member_pings(facts).next().is_some(),
        );
    };
    let pairs: BTreeSet<(Option<MemberIndex>, MemberIndex)> =
        all().map(|slow| (slow.by, slow.to)).collect();
    let loss = loss(facts);
    // The kernel answers pings regardless of process state, so a slow ping means a slow network.
    let is_pinged = !pinged.is_empty();
    let mut touched: BTreeMap<MemberIndex, usize> = BTreeMap::new();
    for (by, to) in &pairs {
        by.iter().chain([to]).for_each(|at| *touched.entry(*at).or_default() += 1);
    }
    let most = touched.values().max().copied().unwrap_or(0);
    touched.retain(|_, n| *n == most);
    let is_few =
        pairs.len() == 1 && probed.max_slow_probes < MIN_ONE_SIDED_SLOW_PROBES && loss.is_none();
    // A host that pauses also responds late. Its fsyncs then stall or its heartbeats are late, and
    // the network is not the cause.
    if !is_pinged
        && (is_few || touched.keys().any(|at| stalls(facts, *at) || stalled_as_leader(facts, *at)))
    {
        return RuleResult::Unknown(None);
    }
    draft
        .for_members(touched.into_keys())
        .harms(Harm::Slow)
        .value("pairs", pairs.len())
        .uncertain_if(pairs.len() == 1);
    draft.links = pairs
        .iter()
        .filter_map(|(by, to)| Some(Link { from: facts.key((*by)?), to: facts.key(*to) }))
        .collect();
    draft.confirmed_if(is_pinged && !probed.slow.is_empty());
    if let Some((lines, sent, again)) = loss {
        draft.confirm(lines).number("segments_sent", sent).number("segments_sent_again", again);
        draft.value("again", again);
    }
    RuleResult::Fail(vec![draft])
}

/// Share of retransmitted segments that counts as packet loss; our own figure. TCP throughput falls
/// with the square root of the loss (Mathis et al., 1997): at 2%, a 10 ms connection is down to a
/// few MB/s.
const MIN_RETRANSMIT_SHARE: f64 = 0.02;

/// Returns the evidence and the sent and retransmitted segments of a lossy host. The kernel counts
/// all connections, so this only supports etcd's probes.
fn loss(facts: &Facts) -> Option<(Vec<Evidence>, u64, u64)> {
    facts.machines.iter().find_map(|machine| {
        let segments = machine
            .retransmission()
            .filter(|s| s.retransmitted as f64 >= s.sent as f64 * MIN_RETRANSMIT_SHARE)?;
        let line = |quote: Quote| {
            Evidence::of(quote).member(machine.host.clone()).note("retransmitted TCP segments")
        };
        Some((
            segments.quotes.into_iter().map(line).collect(),
            segments.sent,
            segments.retransmitted,
        ))
    })
}

/// Minimum number of failed messages to a peer between two samples. A leader sends ten heartbeats
/// per second.
const MIN_SEND_FAILURES: f64 = 5.0;

/// Reports packet loss towards a member: its messages arrive, messages to it fail, and the sender
/// retransmits a lot. A paused process would send nothing, and a slow one loses no packets.
fn by_packet_loss(facts: &Facts) -> Option<FindingBuilder> {
    facts.measured.iter().find_map(|measured| {
        let (by, sample) = (measured.member?, measured.last()?);
        let sent = facts
            .machine_of(by)?
            .retransmission()
            .filter(|s| s.retransmitted as f64 >= s.sent as f64 * MIN_RETRANSMIT_SHARE)?;
        let rise = |metric, label: &'static str, peer: &Untrusted| {
            measured
                .rise(metric, &|row: &Sample| row.label(label) == Some(peer))
                .unwrap_or_default()
        };
        let unsent = |peer: &Untrusted| rise(Metric::PeerSentFailures, "To", peer);
        let failing = sample
            .label_values(Metric::PeerSentFailures, "To")
            .into_iter()
            .filter(|peer| unsent(peer) >= MIN_SEND_FAILURES);
        // If sending fails to several peers, the sender is at fault.
        let [peer] = failing.collect::<Vec<_>>()[..] else { return None };
        let to = facts
            .member_of_id(peer.raw())
            .filter(|_| rise(Metric::PeerReceivedBytes, "From", peer) > 0.0)?;
        let rows =
            measured.samples.iter().flat_map(|sample| sample.labelled(Metric::PeerSentFailures));
        let rows = rows
            .filter(|row| row.label("To") == Some(peer))
            .map(|row| member_evidence(facts, by, row.quote()));
        let mut draft = FindingBuilder::from_lines("lossy", rows)?;
        draft.confirm(
            sent.quotes
                .iter()
                .map(|quote| member_evidence(facts, by, quote).note("retransmitted TCP segments")),
        );
        draft
            .for_members([to])
            .harms(Harm::Slow)
            .value("by", facts.key(by).escaped())
            .value("unsent", unsent(peer));
        draft.number("segments_sent", sent.sent).number("segments_sent_again", sent.retransmitted);
        draft.value("again", sent.retransmitted).value("sent", sent.sent);
        draft.links = vec![Link { from: facts.key(by), to: facts.key(to) }];
        Some(draft)
    })
}

/// A tail of the WAL's syncs at which the mixin warns (`etcdHighFsyncDurations`, 3.4 to 3.7: 0.5
/// s).
const STALLED_FSYNC_P99_SECS: f64 = 0.5;

fn stalls(facts: &Facts, at: MemberIndex) -> bool {
    let measured = facts.measured.iter().find(|m| m.member == Some(at));
    let syncs = measured.and_then(|m| m.histogram(Metric::WalFsync, Window::SinceStart));
    syncs
        .and_then(|syncs| syncs.quantile_bounds(0.99))
        .is_some_and(|tail| tail.gt >= STALLED_FSYNC_P99_SECS)
}

/// Whether the member's log shows that it stalled as leader for about an election timeout.
fn stalled_as_leader(facts: &Facts, at: MemberIndex) -> bool {
    LateHeartbeats::all(facts).iter().any(|late| late.log.member == Some(at) && late.severe > 0)
}
