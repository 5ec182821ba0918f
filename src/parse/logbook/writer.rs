//! The writer of a log: its program, and its host as far as the evidence states it.

use std::collections::BTreeMap;

use super::Logbook;
use crate::{
    catalog::WriterKind,
    parse::log::{HostSource, LogLine},
    text::Untrusted,
};

/// The host and process that wrote a log.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Writer {
    /// The host, as a header, a field or a prompt states it.
    pub host: Option<Untrusted>,
    /// A word before the lines that may name their host, or be any other ID. It keeps writers
    /// apart, and is no evidence of a host.
    pub label: Option<Untrusted>,
    /// The program, from syslog or journald.
    pub process: Option<Untrusted>,
}

impl Writer {
    /// Returns the writer of a line. `host` is that of the terminal from which it was pasted, which
    /// says nothing about a line with a label: a tool may have fetched it from any host.
    pub(in crate::parse) fn from_line(read: &LogLine<'_>, host: Option<&Untrusted>) -> Self {
        let (own, process) = (read.host.map(Untrusted::from), read.process.map(Untrusted::from));
        if read.host_source == HostSource::Word {
            Self { host: None, label: own, process }
        } else {
            Self { host: own.or_else(|| host.cloned()), label: None, process }
        }
    }

    /// Returns the program's relation to etcd. Lines without a program's name count as etcd's own.
    pub fn kind(&self) -> WriterKind {
        self.process.as_ref().map_or(WriterKind::Etcd, |process| WriterKind::of(process.raw()))
    }

    /// Returns the host or the label, by which a second reading recognizes the writer's lines.
    pub fn host_or_label(&self) -> Option<&Untrusted> {
        self.host.as_ref().or(self.label.as_ref())
    }

    /// Takes the node that the text is from as the host, unless the lines have a host or a label.
    pub fn default_to_node(&mut self, node: Option<&str>) {
        if self.host_or_label().is_none() {
            self.host = node.map(Untrusted::from);
        }
    }
}

impl Logbook {
    /// Turns the labels for which `is_host` holds into hosts.
    pub fn confirm_labels(&mut self, is_host: &dyn Fn(&Untrusted) -> bool) {
        confirm_keys(&mut self.index, |writer| writer, is_host);
        self.events.confirm_labels(is_host);
    }
}

/// Turns the confirmed labels in the keys of a map into hosts. If the map has that writer already,
/// the label stays beside the host, so that no entry is lost.
pub(super) fn confirm_keys<K: Ord + Clone, V>(
    map: &mut BTreeMap<K, V>,
    writer_in: fn(&mut K) -> &mut Writer,
    is_host: &dyn Fn(&Untrusted) -> bool,
) {
    let mut confirmed = Vec::new();
    for (mut key, value) in std::mem::take(map) {
        let writer = writer_in(&mut key);
        if writer.label.as_ref().is_some_and(is_host) {
            writer.host.clone_from(&writer.label);
            confirmed.push((key, value));
        } else {
            map.insert(key, value);
        }
    }
    for (key, value) in confirmed {
        let mut plain = key.clone();
        writer_in(&mut plain).label = None;
        map.insert(if map.contains_key(&plain) { key } else { plain }, value);
    }
}
