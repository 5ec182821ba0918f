//! Detects logs of another cluster. A reinstalled host can still have logs of the old one.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    facts::{address_of, host_of},
    parse::{
        etcdctl::{Answer, hex_id},
        extract::Extract,
        logbook::Log,
    },
    text::Untrusted,
};

/// The ids and hosts in all member lists.
#[derive(Default)]
pub(super) struct ListedMembers {
    ids: BTreeSet<u64>,
    hosts: BTreeSet<String>,
    /// The etcdctl version on each node, which is installed together with etcd.
    installed: BTreeMap<String, Untrusted>,
}

impl ListedMembers {
    pub(super) fn take_in(&mut self, node: Option<&str>, extract: &Extract) {
        for answer in extract.passages.iter().flat_map(|passage| &passage.answers) {
            match &answer.value {
                Answer::Member { id, peer_urls, .. } => {
                    self.ids.insert(*id);
                    self.hosts.extend(peer_urls.iter().map(host));
                }
                Answer::Tool { version: Some(version), .. } => {
                    self.installed.extend(node.map(|node| (node.to_owned(), version.clone())));
                }
                _ => {}
            }
        }
    }

    /// Whether a log belongs to another cluster: neither its own id nor any member address in it is
    /// listed. A rejected, replaced or moved member still names the others. A log of the release
    /// that is still installed is kept, since it shows what starts on that node.
    pub(super) fn is_foreign(&self, node: Option<&str>, log: &Log) -> bool {
        if log.start.version.is_some()
            && node.and_then(|node| self.installed.get(node)) == log.start.version.as_ref()
        {
            return false;
        }
        let mut ids = log.ids.iter().filter_map(|id| hex_id(id.raw())).peekable();
        let listed =
            log.start.initial_cluster.iter().flat_map(|(cluster, _)| cluster.raw().split(','));
        let urls =
            listed.filter_map(|pair| pair.split_once('=')).map(|(_, url)| Untrusted::from(url));
        let members = log.membership.members().flat_map(|(_, urls, _)| urls).cloned();
        let mut hosts = urls
            .chain(members)
            .chain(log.peer_urls.iter().cloned())
            .map(|url| host(&url))
            .peekable();
        let is_comparable =
            !self.hosts.is_empty() && ids.peek().is_some() && hosts.peek().is_some();
        is_comparable
            && !ids.any(|id| self.ids.contains(&id))
            && !hosts.any(|host| self.hosts.contains(&host))
    }
}

fn host(url: &Untrusted) -> String {
    host_of(address_of(url.raw())).to_owned()
}
