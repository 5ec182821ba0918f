//! Special lookups: a name that gives a different address each time, and the name of an address.

use std::net::Ipv4Addr;

use crate::{
    facts::{address_of, host_of},
    rules::finding_builder::{FindingBuilder, list},
    text::Untrusted,
};

/// Rewords a finding about a name that does not resolve if its line shows two answers for it.
pub(in crate::rules) fn reword_if_ambiguous(draft: &mut FindingBuilder) {
    let Some(addresses) = draft.lines().find_map(differing_addresses) else { return };
    draft.reword_active("ambiguous");
    draft.values.extend((addresses.len() == 2).then(|| ("addresses", list(&addresses))));
}

/// Rewords a finding about a name in `in-addr.arpa`, and replaces the name with its address:
/// `getent hosts` makes a reverse lookup only for an address.
pub(in crate::rules) fn reword_if_reverse(draft: &mut FindingBuilder) {
    let name = draft.values.get("host-name").and_then(|name| name.strip_suffix(".in-addr.arpa"));
    let Some(reversed) = name.and_then(|name| name.parse::<Ipv4Addr>().ok()) else { return };
    let [d, c, b, a] = reversed.octets();
    draft.reword_active("reverse").value("host-name", Ipv4Addr::new(a, b, c, d));
}

/// Returns the addresses that two lookups of the member's own peer URL gave; a truncated line has
/// fewer than two. etcd prints `failed to resolve` for this too, after it has found the URLs in its
/// settings equal (`advertiseMatchesCluster`, 3.3 to 3.7).
fn differing_addresses(line: &str) -> Option<Vec<Untrusted>> {
    let (_, error) = line.split_once(" to match --initial-cluster=")?.1.split_once(" (")?;
    if !error.contains("(resolved from ") && !error.starts_with("resolved urls: ") {
        return None;
    }
    let address = |side: &str| {
        let (url, _) = side.split_once('"')?.1.split_once('"')?;
        Some(Untrusted::from(host_of(address_of(url.trim_end_matches('\\')))))
    };
    Some(error.split(" != ").filter_map(address).collect())
}
