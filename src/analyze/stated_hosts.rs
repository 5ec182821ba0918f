//! Checks guessed host names against the names that the evidence states. A word is guessed to be a
//! host by its look: before a line, in a heading or in a path.

use std::collections::BTreeSet;

use crate::{
    facts::{address_of, host_of, is_local, machine_names},
    parse::{
        etcdctl::Answer,
        extract::{Extract, Passage},
        logbook::Log,
        tool_output::ToolOutput,
    },
    text::Untrusted,
};

/// The hosts, pods and members that a header, a field, a prompt or etcd itself names, in lower case.
#[derive(Debug, Default)]
pub(super) struct StatedHosts(BTreeSet<String>);

impl StatedHosts {
    /// Collects the names in texts, each with the node that its bundle's layout states.
    pub(super) fn of<'a>(texts: impl Iterator<Item = (Option<String>, &'a Extract)>) -> Self {
        let mut stated = Self::default();
        for (node, extract) in texts {
            let is_stated = |host: &&Untrusted| !extract.guessed_hosts.contains(*host);
            node.iter().for_each(|node| stated.add(node));
            for passage in &extract.passages {
                stated.add_all(passage.host.iter().filter(is_stated));
                stated.add_passage(passage);
            }
            for (writer, log) in extract.logbook.logs() {
                // A journal's header has the host beside the program, whatever the heading says.
                let has_header = writer.process.is_some();
                stated.add_all(writer.host.iter().filter(|it| has_header || is_stated(it)));
                stated.add_log(log);
            }
        }
        stated
    }

    /// Turns the labels of a text into hosts if they are stated, and notes the hosts that remain
    /// guesses. `node` is the node that the text is taken to be from.
    pub(super) fn check_guesses(&self, extract: &mut Extract, node: Option<&str>) {
        let is_host = |name: &Untrusted| self.has(name);
        extract.logbook.confirm_labels(&is_host);
        extract.patroni.confirm_labels(&is_host);
        extract.guessed_hosts.retain(|name| !is_host(name));
        extract.guessed_hosts.extend(node.map(Untrusted::from).filter(|name| !is_host(name)));
    }

    fn has(&self, name: &Untrusted) -> bool {
        self.0.contains(&name.raw().to_ascii_lowercase())
    }

    fn add(&mut self, name: &str) {
        if !is_local(name) {
            self.0.extend(machine_names(name).map(str::to_ascii_lowercase));
        }
    }

    fn add_all<'n>(&mut self, names: impl IntoIterator<Item = &'n Untrusted>) {
        names.into_iter().for_each(|name| self.add(name.raw()));
    }

    fn add_urls<'u>(&mut self, urls: impl IntoIterator<Item = &'u Untrusted>) {
        urls.into_iter().for_each(|url| self.add(host_of(address_of(url.raw()))));
    }

    fn add_passage(&mut self, passage: &Passage) {
        for answer in &passage.answers {
            match &answer.value {
                Answer::Member { name, client_urls, peer_urls, .. } => {
                    self.add_all(name);
                    self.add_urls(client_urls.iter().chain(peer_urls));
                }
                Answer::EndpointHealth { endpoint, .. } => self.add_urls([endpoint]),
                Answer::EndpointStatus(status) => self.add_urls([&status.endpoint]),
                _ => {}
            }
        }
        for flags in passage.flags.iter().chain(&passage.ps.etcd).map(|quoted| &quoted.value) {
            self.add_all(flags.initial_cluster.iter().map(|(name, _)| name).chain(&flags.name));
            self.add_urls(flags.initial_cluster.iter().map(|(_, url)| url));
            self.add_urls(flags.client_urls.iter().chain(&flags.peer_urls));
        }
        self.add_all(passage.services.states.iter().flat_map(|state| &state.node));
        for screen in &passage.screens {
            match &screen.value {
                ToolOutput::Container(it) => self.add_all(it.name.iter().chain(&it.node)),
                ToolOutput::Restart(it) => self.add_all(it.pod.iter().chain(&it.node)),
                _ => {}
            }
        }
    }

    fn add_log(&mut self, log: &Log) {
        self.add_all(&log.names);
        self.add_urls(log.membership.members().flat_map(|(_, urls, _)| urls).chain(&log.peer_urls));
        let members = log.start.initial_cluster.iter().flat_map(|(all, _)| all.raw().split(','));
        for (name, url) in members.filter_map(|member| member.split_once('=')) {
            self.add(name);
            self.add(host_of(address_of(url)));
        }
    }
}
