//! Finds a host that has no local port left for connections to etcd.

use super::{applications, tool_output};
use crate::{
    bundle::Quote,
    catalog::application_errors::NO_LOCAL_PORT,
    diagnosis::{Evidence, Severity},
    facts::Facts,
    rules::finding_builder::FindingBuilder,
    state::applications::failing,
    text::{Untrusted, split_at_folder},
};

/// More connections than a sound client keeps: an API server has one for each of about 150 resources.
const MANY_CONNECTIONS: u64 = 200;

/// Reports such a host by the errors of the collector or of a service.
pub(in crate::rules) fn used_up(facts: &Facts) -> Option<FindingBuilder> {
    let of_service = failing(facts).find(|(_, error)| error.text == NO_LOCAL_PORT);
    let of_service = of_service.map(|(host, it)| (host.clone(), applications::line(host, it)));
    let of_collector = of_collector(facts);
    let is_ipv4 = of_collector.is_some();
    let (host, line) = of_collector.or(of_service)?;
    let clients = facts.connected().filter(|(shown, client)| {
        shown.host.as_ref() == Some(&host) && client.connections >= MANY_CONNECTIONS
    });
    let busiest = clients.max_by_key(|(_, client)| client.connections);
    let mut draft = FindingBuilder::new("ports", line);
    draft
        .show(busiest.map(|(shown, _)| tool_output::line(facts, shown)))
        .uncertain_if(!is_ipv4 && busiest.is_none())
        .for_host(facts.only_member_on(&host), Some(&host))
        .at_most(Severity::Warning);
    draft.values.extend(busiest.map(|(_, client)| ("held", client.connections.to_string())));
    Some(draft)
}

/// Returns the collector's own error with its host. A host without IPv6 gives the same error for an
/// IPv6 address.
fn of_collector(facts: &Facts) -> Option<(Untrusted, Evidence)> {
    facts.answered_failures().into_iter().find_map(|failure| {
        let (words, host) = (failure.words.raw(), node_of(failure.quote)?);
        let line = Evidence::of(failure.quote.clone()).member(Some(host.clone()));
        (words.contains(NO_LOCAL_PORT) && !words.contains("dial tcp [")).then_some((host, line))
    })
}

/// Returns the node in whose folder a line is.
pub(in crate::rules) fn node_of(quote: &Quote) -> Option<Untrusted> {
    let (_, below) = split_at_folder(quote.citation().path(), "nodes")?;
    below.split('/').next().map(Untrusted::from)
}
