//! Peer certificates that a collection refused, for members about which no log tells.

use crate::{
    facts::{Port, Reach, address_of, host_of},
    rules::checks::prelude::*,
};

/// The errors of curl 7.29 to 8 with OpenSSL or NSS, and the sentence for each.
const ERRORS: &[(&str, &str)] = &[
    ("no alternative certificate subject name", "wrong-name"),
    ("does not match target host", "wrong-name"),
    ("requested domain name does not match", "wrong-name"),
    ("unable to get local issuer", "unknown-ca"),
    ("issuer is not recognized", "unknown-ca"),
];

/// Reports a member that does not serve, and whose certificate failed a check that another member's
/// passed. The collection checks with the CA of its own member, as that member does.
pub(super) fn by_peer_url(facts: &Facts) -> Option<FindingBuilder> {
    let of_peers = || facts.probes.iter().filter(|probe| probe.port == Port::Peer);
    of_peers().filter(|probe| !facts.serves(probe.member)).find_map(|probe| {
        let error = probe.quote.excerpt().raw();
        let (_, variant) = ERRORS.iter().find(|(words, _)| error.contains(words))?;
        of_peers().find(|other| {
            (other.reach, other.asked_by) == (Reach::Answered, probe.asked_by)
                && other.member != probe.member
                && Some(other.member) != probe.asked_by
        })?;
        let url = facts.member(probe.member)?.peers.first()?;
        let line = member_evidence(facts, probe.member, &probe.quote);
        let mut draft = FindingBuilder::new(variant, line);
        draft.for_members([probe.member]).harms(Harm::Missing).value("explained", "");
        draft.value("missing-names", list(&[host_of(address_of(url.raw())).into()]));
        Some(draft)
    })
}
