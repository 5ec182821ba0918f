//! The logs of members and of Patroni, each with its owner.

use crate::{
    catalog::{MessageId, WriterKind, has_etcd_format, normalize_line},
    facts::{Facts, MemberIndex},
    parse::{
        log::When,
        logbook::{Log, Sighting, Writer},
        patroni::PatroniLog,
    },
    text::Untrusted,
};

/// A log and the member it belongs to.
#[derive(Clone, Debug)]
pub struct MemberLog {
    /// The member, or `None` if the log contains no host, name or id.
    pub member: Option<MemberIndex>,
    /// The host and process that wrote the log.
    pub writer: Writer,
    /// The parsed content.
    pub log: Log,
    /// The end of all logs of this member, across texts. The log of a container's previous run ends
    /// where the next one begins.
    pub until: Option<When>,
    /// Whether these are messages quoted in prose rather than a real log.
    pub is_prose: bool,
    /// The member whose data the writer uses, if its machine is a clone.
    pub copy_of: Option<MemberIndex>,
}

impl MemberLog {
    /// Whether a member or a program that embeds etcd wrote the log.
    pub fn is_of_etcd(&self) -> bool {
        self.member.is_some() || crate::parse::logbook::is_etcd(&self.writer)
    }

    /// Whether a process of etcd itself wrote the log, directly or through a wrapper.
    pub fn is_of_plain_etcd(&self) -> bool {
        let has_etcd_line = || {
            let mut ends = self.log.first.iter().chain(&self.log.last);
            ends.any(|mark| has_etcd_format(&normalize_line(mark.quote.excerpt().raw())))
        };
        match self.writer.kind() {
            WriterKind::Etcd => true,
            // Any script of the host can be called `bash`.
            WriterKind::Wrapper => self.member.is_some() || has_etcd_line(),
            WriterKind::Embedder | WriterKind::Other => false,
        }
    }

    /// Whether the log shows the starts and ends of one process of etcd. Programs that embed etcd
    /// log no stop signal, and members that share a log end separately.
    pub fn shows_runs_of_one_etcd(&self) -> bool {
        self.is_of_plain_etcd() && self.log.ids.len() <= 1 && self.log.names.len() <= 1
    }
}

/// A Patroni, with all files of its log.
#[derive(Clone, Debug)]
pub struct PatroniNode {
    /// The host, or else the node's name in the Patroni cluster.
    pub host: Option<Untrusted>,
    /// The parsed log.
    pub log: PatroniLog,
    /// The time at which a collection read the log.
    pub read_at: Option<When>,
}

impl Facts {
    /// Yields the sightings of a message, each with its log.
    pub fn sightings(&self, id: MessageId) -> impl Iterator<Item = (&MemberLog, &Sighting)> {
        self.logs.iter().flat_map(move |log| log.log.sightings_of(id).map(move |s| (log, s)))
    }

    /// Whether the evidence contains an etcd log of any length.
    pub fn has_logs(&self) -> bool {
        self.logs.iter().any(|log| log.log.understood > 0 && log.log.first.is_some())
    }
}
