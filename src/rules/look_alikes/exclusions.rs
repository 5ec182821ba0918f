//! The evidence that rules out a look-alike.

use std::collections::BTreeSet;

use crate::{
    diagnosis::Link,
    facts::{Facts, MemberIndex, Port, Reach, address_of, host_of},
    rules::{
        finding_builder::{FindingBuilder, list},
        queries::round_trips,
    },
    text::Untrusted,
    words::Values,
};

/// The members and links at which a symptom was seen.
pub(in crate::rules) struct Seen<'f> {
    facts: &'f Facts,
    /// The keys of the finding's members.
    named: BTreeSet<Untrusted>,
    /// The failing links from or to these members.
    links: BTreeSet<Link>,
    /// Whether the rule saw a kernel send many TCP segments again.
    has_packet_loss: bool,
}

impl<'f> Seen<'f> {
    pub(in crate::rules) fn of(draft: &FindingBuilder, facts: &'f Facts) -> Self {
        let keys = draft.members.iter().map(|at| facts.key(*at));
        let named: BTreeSet<Untrusted> = keys.chain(draft.other_hosts.iter().cloned()).collect();
        let probes = facts.expected().filter_map(|at| facts.reach_of(at, Port::Peer));
        let probed = probes.filter(|probe| probe.reach == Reach::Unreached).filter_map(|probe| {
            Some(Link { from: facts.key(probe.asked_by?), to: facts.key(probe.member) })
        });
        let mut links: BTreeSet<Link> = draft.links.iter().cloned().collect();
        if links.is_empty() {
            links.extend(probed);
        }
        links.retain(|link| named.contains(&link.from) || named.contains(&link.to));
        Self { facts, named, links, has_packet_loss: draft.values.contains_key("again") }
    }

    /// Returns the ends of the links for a sentence: `{callers}`, `{called}`, and the
    /// `{called-address}` of the first one.
    pub(in crate::rules) fn values(&self) -> Values {
        let (callers, called) = self.ends();
        let address = called.first().and_then(|key| {
            let url = self.facts.member(self.index_of(key)?)?.peers.first()?;
            Some(host_of(address_of(url.raw())))
        });
        let is_plain = |host: &&str| {
            host.starts_with(|c: char| c.is_ascii_alphanumeric())
                && host.chars().all(|c| c.is_ascii_alphanumeric() || ".:-".contains(c))
        };
        let mut values = Values::new();
        values.extend(address.filter(is_plain).map(|host| ("called-address", host.to_owned())));
        for (name, keys) in [("callers", &callers), ("called", &called)] {
            values.extend((!keys.is_empty()).then(|| (name, list(keys))));
        }
        values
    }

    /// Returns callers and called members, so that each caller has a failing link to each of the
    /// called ones. Links towards the finding's members come first.
    fn ends(&self) -> (Vec<Untrusted>, Vec<Untrusted>) {
        let Some(first) = self.links.iter().min_by_key(|it| !self.named.contains(&it.to)) else {
            return (Vec::new(), self.named.iter().cloned().collect());
        };
        let targets = |from: &Untrusted| -> Vec<Untrusted> {
            self.links.iter().filter(|it| it.from == *from).map(|it| it.to.clone()).collect()
        };
        let called = targets(&first.from);
        let callers = self.links.iter().filter(|it| it.to == first.to).map(|it| it.from.clone());
        (callers.filter(|from| targets(from) == called).collect(), called)
    }

    fn index_of(&self, key: &Untrusted) -> Option<MemberIndex> {
        self.facts.members.iter().position(|member| member.key == *key)
    }

    /// Returns the members at the other end of a member's failing links.
    fn far_ends(&self, key: &Untrusted) -> BTreeSet<&Untrusted> {
        let both_ways = self.links.iter().flat_map(|it| [(&it.from, &it.to), (&it.to, &it.from)]);
        both_ways.filter(|(near, _)| *near == key).map(|(_, far)| far).collect()
    }

    /// Whether a member answers, has a process, or reports the fault itself.
    fn runs(&self, key: &Untrusted) -> bool {
        let facts = self.facts;
        let is_alive = |at: MemberIndex| {
            facts.is_running(at) || facts.answers_of(at).any(|answer| answer.is_answer())
        };
        self.links.iter().any(|link| link.from == *key) || self.index_of(key).is_some_and(is_alive)
    }
}

/// Whether members run on both sides of the fault. A host that is down or paused times out too.
pub(super) fn both_ends_run(seen: &Seen<'_>) -> bool {
    let is_between_running =
        |key: &Untrusted| seen.runs(key) && seen.far_ends(key).iter().any(|far| seen.runs(far));
    !seen.named.is_empty() && seen.named.iter().all(is_between_running)
}

/// Whether the links to more than one peer fail, or there is only one peer.
pub(super) fn several_links_fail(seen: &Seen<'_>) -> bool {
    seen.facts.listed && seen.facts.voters() == Some(2)
        || seen.named.iter().all(|key| seen.far_ends(key).len() > 1)
}

/// Whether packets are lost, pings are slow, or a link is slow from both ends. The kernel answers
/// segments and pings even for a paused process.
pub(super) fn network_is_slow(seen: &Seen<'_>) -> bool {
    let is_mutual =
        |link: &Link| seen.links.contains(&Link { from: link.to.clone(), to: link.from.clone() });
    seen.has_packet_loss
        || !round_trips::pinged(seen.facts).is_empty()
        || seen.links.iter().any(is_mutual)
}

/// Whether the host shows no process, or the client port refuses too. A wrong listen address
/// closes only one of the two ports.
pub(super) fn process_is_gone(seen: &Seen<'_>) -> bool {
    let facts = seen.facts;
    let is_gone = |at: MemberIndex| {
        facts.member(at).is_some_and(|member| member.not_running.is_some())
            || facts.answers_of(at).any(|answer| answer.is_refused())
            || facts.reach_of(at, Port::Client).is_some_and(|probe| probe.reach == Reach::Refused)
    };
    seen.named.iter().all(|key| seen.index_of(key).is_some_and(is_gone))
}

/// Whether the platform runs etcd otherwise than as a unit of systemd.
pub(super) fn has_no_unit(seen: &Seen<'_>) -> bool {
    seen.facts.platform.as_ref().is_some_and(|known| {
        let commands = known.value.commands("service-status", false);
        !commands.iter().any(|command| command.starts_with("systemctl "))
    })
}
