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
        !self.all.contains(&dialed) && (dialed.is_loopback() || is_same_network(dialed, self.outer))
    }
}

/// Whether two addresses share the prefix of a large subnet: 16 bits in IPv4, and 64 in IPv6.
fn is_same_network(one: IpAddr, other: IpAddr) -> bool {
    match (one, other) {
        (IpAddr::V4(one), IpAddr::V4(other)) => one.to_bits() >> 16 == other.to_bits() >> 16,
        (IpAddr::V6(one), IpAddr::V6(other)) => one.to_bits() >> 64 == other.to_bits() >> 64,
        _ => false,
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

/// Reports a member that its own host does not reach by the name in its client URL. Debian puts
/// that name on loopback by default, which is only a question while no local client fails.
pub(super) fn of_own_name(facts: &Facts, at: MemberIndex) -> Option<RuleResult> {
    let (name, port) = facts.member(at)?.endpoints.iter().find_map(name_and_port)?;
    let bound = Bound::of(facts, at, port)?;
    let spellings = [format!("{name}:{port}"), format!("{name} port {port}")];
    let is_own_request = |quote: &Quote| {
        spellings.iter().any(|it| quote.excerpt().raw().contains(it))
            && local_ports::node_of(quote).and_then(|node| facts.member_on(&node)) == Some(at)
    };
    let is_failed = |it: &&HealthAnswer| !it.is_answer() && is_own_request(&it.quote);
    let failed = facts.health.iter().find(is_failed);
    let failures = facts.answered_failures();
    let answered = failures.iter().filter(|it| failed.is_some() && is_own_request(it.quote));
    let misdirected = facts.misdirected.iter().filter(|it| is_own_request(&it.quote));
    let resolved = misdirected
        .filter_map(|it| Some((it.address.raw().parse::<IpAddr>().ok()?, &it.quote)))
        .chain(answered.filter_map(|it| Some((dialed(it.words.raw(), port)?, it.quote))))
        .next();
    let mut values =
        Values::from([("host-name", name.to_owned()), ("bound", bound.outer.to_string())]);
    let (variant, quote) = if let Some((ip, quote)) = resolved {
        values.insert("resolved", ip.to_string());
        bound.is_missed_by(ip).then_some(("wrong-address", quote))?
    } else {
        // curl prints no address. A check that passed between its refusals rules out a restart.
        facts.answers_of(at).find(|it| it.health == Health::Healthy && it.asked_by == Some(at))?;
        facts.outdated.iter().filter(is_failed).find(|it| it.is_refused())?;
        ("name-refused", &failed.filter(|it| it.is_refused())?.quote)
    };
    let hurt = failing(facts).find(|(host, _)| facts.member_on(host) == Some(at));
    if hurt.is_none() && resolved.is_none_or(|(ip, _)| ip.is_loopback()) {
        values.insert("ask", format!("getent ahosts {name}"));
        let question = OpenQuestion::new(variant, values, vec!["a client's log"]);
        let question = question.raised_by(quote).for_members(facts, [at]);
        // The verdict has its own question about a misdirected request.
        return facts.misdirected.is_empty().then_some(RuleResult::Unknown(Some(question)));
    }
    let mut draft = FindingBuilder::new(variant, member_evidence(facts, at, quote));
    draft.values.extend(values);
    draft
        .show([bound.line])
        .show(hurt.map(|(host, error)| applications::line(host, error)))
        .confirmed_if(resolved.is_some_and(|(ip, _)| ip.is_loopback()))
        .for_members([at])
        .harms(if hurt.is_some() { Harm::Slow } else { Harm::Untold })
        .at_most(Severity::Warning);
    Some(RuleResult::Fail(vec![draft]))
}

/// Returns the addresses that connect to a member's peer port, if there is one for each peer.
fn callers(facts: &Facts, at: MemberIndex, port: u16) -> Option<BTreeSet<IpAddr>> {
    let end = |address: &Untrusted| address.raw().parse::<SocketAddr>().ok();
    let own =
        facts.peer_sockets().filter(|(shown, _)| tool_output::member_of(facts, shown) == Some(at));
    let all: BTreeSet<IpAddr> = own
        .filter_map(|(_, socket)| end(&socket.local).zip(end(&socket.remote)))
        .filter(|(local, remote)| local.port() == port && local.ip() != remote.ip())
        .map(|(_, remote)| remote.ip().to_canonical())
        .collect();
    (!all.is_empty() && all.len() + 1 == facts.expected().count()).then_some(all)
}

/// Reports the members that dial a wrong address for the name in the peer URL of `to`.
pub(super) fn of_peer_name(facts: &Facts, to: MemberIndex) -> Option<FindingBuilder> {
    // A member's URLs also include the addresses that its peers have dialed.
    let member = facts.member(to)?;
    let listed = facts.listed_peers().find(|(id, ..)| Some(*id) == member.id);
    let urls = listed.map_or(member.peers.as_slice(), |(_, urls, _)| urls);
    let (name, port) = urls.iter().find_map(name_and_port)?;
    let bound = Bound::of(facts, to, port);
    let wrong_address = |it: &Complaint<'_>| {
        let ip = dialed(it.last.quote.excerpt().raw(), port)?;
        let is_wrong = match &bound {
            Some(bound) => bound.is_missed_by(ip),
            // A member that has the same port does not share its host with that peer.
            None if ip.is_loopback() => Bound::of(facts, it.log.member?, port)?.is_missed_by(ip),
            None => callers(facts, it.log.member?, port)?
                .into_iter()
                .all(|caller| caller != ip && is_same_network(caller, ip)),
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
    } else if !resolved.is_loopback() {
        draft.reword("other-address");
    }
    Some(draft)
}
