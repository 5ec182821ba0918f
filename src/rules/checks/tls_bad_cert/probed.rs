//! Peer certificates that a collection refused, for members about which no log tells.

use crate::{
    facts::{Port, Reach, address_of, host_of},
    rules::{
        checks::prelude::*,
        queries::certificate_errors::{Refusal, refusal},
    },
};

/// Reports a member that does not serve, and whose certificate failed a check that another member's
/// passed. The collection checks with the CA of its own member, as that member does. A missing
/// address needs no such comparison.
pub(super) fn by_peer_url(facts: &Facts) -> Option<FindingBuilder> {
    let of_peers = || facts.probes.iter().filter(|probe| probe.port == Port::Peer);
    of_peers().filter(|probe| !facts.serves(probe.member)).find_map(|probe| {
        let error = probe.quote.excerpt().raw();
        let host = host_of(address_of(facts.member(probe.member)?.peers.first()?.raw()));
        let is_outlier = of_peers().any(|other| {
            (other.reach, other.asked_by) == (Reach::Answered, probe.asked_by)
                && other.member != probe.member
                && Some(other.member) != probe.asked_by
        });
        // An only member never uses its peer certificate.
        let lacks_host = error.contains(&format!("'{host}'")) && facts.expected().count() > 1;
        let variant = match refusal(error)? {
            Refusal::Name(_) if is_outlier || lacks_host => "wrong-name",
            Refusal::Authority if is_outlier => "unknown-ca",
            Refusal::Usage if is_outlier => "wrong-usage",
            _ => return None,
        };
        let line = member_evidence(facts, probe.member, &probe.quote);
        let mut draft = FindingBuilder::new(variant, line);
        draft.for_members([probe.member]).harms(Harm::Missing).value("explained", "");
        draft.value("missing-names", list(&[host.into()]));
        Some(draft)
    })
}
