//! Joins the files of each Patroni, and dates their lines by the zone of its host.

use super::zones::{Zones, zone_of_log};
use crate::{
    facts::PatroniNode,
    parse::{log::When, patroni::PatroniLogs},
    sort::StableSort,
    text::Untrusted,
};

/// Maximum number of Patroni nodes that are kept.
const MAX_NODES: usize = 32;

/// Adds the logs of one text, which was collected on `node` at `read_at`. Without a host, the name
/// in the Patroni cluster stands in: it is the host's name by default.
pub(super) fn enter(
    nodes: &mut Vec<PatroniNode>,
    logs: &PatroniLogs,
    node: Option<&str>,
    read_at: Option<When>,
) {
    for (host, log) in logs.logs() {
        let host = host.cloned().or_else(|| node.map(Untrusted::from)).or_else(|| log.name.clone());
        let is_same = |known: &&mut PatroniNode| {
            known.host == host || log.name.is_some() && known.log.name == log.name
        };
        let has_room = nodes.len() < MAX_NODES;
        match nodes.iter_mut().find(is_same) {
            Some(known) => {
                known.log.join(log.clone());
                known.read_at = known.read_at.into_iter().chain(read_at).max_by_key(When::sort_key);
            }
            None if has_room => nodes.push(PatroniNode { host, log: log.clone(), read_at }),
            None => {}
        }
    }
}

/// Assigns zones to the logs, and sorts the nodes by host.
pub(super) fn close(nodes: &mut [PatroniNode], zones: &Zones) {
    for node in nodes.iter_mut() {
        let end = node.log.span().and_then(|(_, last)| last.when);
        if let Some(zone) = zone_of_log(node.host.as_ref(), end, zones) {
            node.log.assume_zone(zone);
        }
    }
    nodes.stable_sort_by(|a, b| a.host.cmp(&b.host));
}
