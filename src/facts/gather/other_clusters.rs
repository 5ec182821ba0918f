//! Logs of another cluster: a host that was set up again can still have the old one's.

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

/// The members that lists name, by id and by host.
#[derive(Default)]
pub(super) struct Listed {
    ids: BTreeSet<u64>,
    hosts: BTreeSet<String>,
    /// By node, the release of etcdctl, which comes with etcd.
    installed: BTreeMap<String, Untrusted>,
}

impl Listed {
    pub(super) fn take_in(&mut self, node: Option<&str>, extract: &Extract) {
        for said in extract.passages.iter().flat_map(|passage| &passage.answers) {
            match &said.what {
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

    /// Whether a log is of none of these members, nor of anybody who knows one: neither its own id is listed, nor any address that it names for a member.
    /// Who was refused, replaced or moved still names the others. Where the release that wrote it is still installed, the log tells what starts there.
    pub(super) fn lacks(&self, node: Option<&str>, log: &Log) -> bool {
        if log.start.version.is_some() && node.and_then(|node| self.installed.get(node)) == log.start.version.as_ref() {
            return false;
        }
        let mut ids = log.ids.iter().filter_map(|id| hex_id(id.raw())).peekable();
        let listed = log.start.initial_cluster.iter().flat_map(|(cluster, _)| cluster.raw().split(','));
        let urls = listed.filter_map(|pair| pair.split_once('=')).map(|(_, url)| Untrusted::from(url));
        let members = log.membership.members().flat_map(|(_, urls, _)| urls).cloned();
        let mut hosts = urls.chain(members).chain(log.peer_urls.iter().cloned()).map(|url| host(&url)).peekable();
        let is_told = !self.hosts.is_empty() && ids.peek().is_some() && hosts.peek().is_some();
        is_told && !ids.any(|id| self.ids.contains(&id)) && !hosts.any(|host| self.hosts.contains(&host))
    }
}

fn host(url: &Untrusted) -> String {
    host_of(address_of(url.raw())).to_owned()
}
