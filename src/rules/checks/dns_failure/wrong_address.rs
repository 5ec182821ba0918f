//! Names of members that resolve to an address at which etcd does not listen.

use std::{
    collections::BTreeSet,
    net::{IpAddr, SocketAddr},
};

use crate::{
    facts::{address_of, host_of, is_local},
    rules::checks::prelude::*,
    state::applications::failing,
};

/// The addresses at which a member's host listens on one port.
struct Bound {
    all: Vec<IpAddr>,
    /// The first one that other hosts can reach.
    outer: IpAddr,
    line: Evidence,
}

impl Bound {
    /// Returns `None` for a listener on all addresses, which does not show them, and for one on
    /// loopback alone, which is a wrong setting.
    fn of(facts: &Facts, at: MemberIndex, port: u16) -> Option<Self> {
        let (mut all, mut first) = (Vec::new(), None);
        for (shown, listener) in facts.listeners() {
            if listener.port != port || tool_output::member_of(facts, shown) != Some(at) {
                continue;
            }
            let ip = host_of(listener.address.raw()).parse::<IpAddr>().ok()?.to_canonical();
            if ip.is_unspecified() {
                return None;
            }
            all.push(ip);
            first = first.or((!ip.is_loopback()).then_some((ip, shown)));
        }
        let (outer, shown) = first.filter(|_| facts.is_running(at))?;
        Some(Self { all, outer, line: tool_output::line(facts, shown) })
    }

    /// Whether connections to an address miss the listener. NAT may lead there from another network.
    fn is_missed_by(&self, dialed: IpAddr) -> bool {
        let is_same_network = match (dialed, self.outer) {
            (IpAddr::V4(one), IpAddr::V4(other)) => one.to_bits() >> 16 == other.to_bits() >> 16,
            (IpAddr::V6(one), IpAddr::V6(other)) => one.to_bits() >> 64 == other.to_bits() >> 64,
            _ => false,
        };
        !self.all.contains(&dialed) && (dialed.is_loopback() || is_same_network)
    }
}

/// Returns the host name and the port of a URL, unless it has an address or `localhost`.
fn name_and_port(url: &Untrusted) -> Option<(&str, u16)> {
    let (name, port) = address_of(url.raw()).rsplit_once(':')?;
    let is_name = name.starts_with(|c: char| c.is_ascii_alphabetic())
        && name.chars().all(|c| c.is_ascii_alphanumeric() || "-._".contains(c));
    (is_name && !is_local(name)).then_some((name, port.parse().ok()?))
}

/// Returns the address in a Go error about a connection to this port.
fn dialed(error: &str, port: u16) -> Option<IpAddr> {
    let address: SocketAddr = text::between(error, "dial tcp ", ": ")?.parse().ok()?;
    (address.port() == port).then(|| address.ip().to_canonical())
}

/// Reports a member that its own host does not reach by the name in its client URL.
pub(super) fn of_own_name(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    let (name, port) = facts.member(at)?.endpoints.iter().find_map(name_and_port)?;
    let bound = Bound::of(facts, at, port)?;
    let spellings = [format!("{name}:{port}"), format!("{name} port {port}")];
    let has_name = |quote: &Quote| spellings.iter().any(|it| quote.excerpt().raw().contains(it));
    let is_own = |it: &&HealthAnswer| it.member == at && it.asked_by == Some(at);
    let is_failed = |it: &&HealthAnswer| {
        is_own(it) && it.health != Health::Healthy && !it.is_answer() && has_name(&it.quote)
    };
    let failed = facts.health.iter().find(is_failed)?;
    let folder = local_ports::node_of(&failed.quote);
    let failures = facts.answered_failures();
    let resolved = failures.iter().filter(|it| has_name(it.quote)).find_map(|it| {
        let own = local_ports::node_of(it.quote);
        Some((dialed(it.words.raw(), port).filter(|_| own == folder)?, it.quote))
    });
    let mut draft = if let Some((ip, quote)) = resolved {
        let line = bound.is_missed_by(ip).then(|| member_evidence(facts, at, quote))?;
        let mut draft = FindingBuilder::new("wrong-address", line);
        draft.value("resolved", ip).confirmed_if(ip.is_loopback());
        draft
    } else {
        // curl prints no address. A check that passed between its refusals rules out a restart.
        let passed = facts.health.iter().filter(is_own).find(|it| it.health == Health::Healthy)?;
        facts
            .outdated
            .iter()
            .filter(is_failed)
            .find(|it| it.is_refused() && failed.is_refused())?;
        let lines = [failed, passed].map(|it| member_evidence(facts, at, &it.quote));
        FindingBuilder::from_lines("name-refused", lines)?
    };
    let hurt = failing(facts).find(|(host, _)| facts.member_on(host) == Some(at));
    draft
        .show([bound.line])
        .show(hurt.map(|(host, error)| applications::line(host, error)))
        .for_members([at])
        .harms(if hurt.is_some() { Harm::Slow } else { Harm::Untold })
        .at_most(Severity::Warning)
        .value("host-name", name)
        .value("bound", bound.outer);
    Some(draft)
}

/// Reports the members that dial a wrong address for the name in the peer URL of `to`.
pub(super) fn of_peer_name(facts: &Facts, to: MemberIndex) -> Option<FindingBuilder> {
    let [url] = facts.member(to)?.peers.as_slice() else { return None };
    let (name, port) = name_and_port(url)?;
    let bound = Bound::of(facts, to, port);
    let wrong_address = |it: &Complaint<'_>| {
        let ip = dialed(it.last.quote.excerpt().raw(), port)?;
        let is_wrong = match &bound {
            Some(bound) => bound.is_missed_by(ip),
            // A member that has the same port does not share its host with that peer.
            None => ip.is_loopback() && Bound::of(facts, it.log.member?, port)?.is_missed_by(ip),
        };
        is_wrong.then_some(ip)
    };
    let reasons = [Reason::Refused, Reason::DialTimeout, Reason::NoRoute];
    let mut complaints = peer_complaints::with_reason(facts, &reasons);
    // `member.mismatch` reports a member that has moved.
    complaints.retain(|it| it.target == Some(Party::Member(to)) && it.old_address(facts).is_none());
    complaints.retain(|it| !it.has_ended(facts) && is_fresh(facts, it.log, it.last));
    let resolved = complaints.iter().find_map(wrong_address)?;
    complaints.retain(|it| wrong_address(it) == Some(resolved));
    let named: BTreeSet<Party> = complaints.iter().filter_map(|it| it.reporter.clone()).collect();
    let mut draft = peer_complaints::describe(facts, complaints.first()?, &complaints, &named);
    draft
        .reword("wrong-address")
        .harms(if facts.is_served() { Harm::Slow } else { Harm::Untold })
        .value("host-name", name)
        .value("resolved", resolved);
    if let Some(bound) = bound {
        draft.value("bound", bound.outer).show([bound.line]);
    }
    Some(draft)
}
