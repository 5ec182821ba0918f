//! Gathers what happened to the known clients of etcd: which program, on which host, when, and
//! whether it lasts.

pub mod api_server;
pub mod patroni;

use std::cmp::Reverse;

use crate::{
    diagnosis::{Evidence, Moment},
    facts::Facts,
    parse::logbook::Mark,
    sort::StableSort,
    text::Untrusted,
};

/// The functions that each find the events of one program.
const SOURCES: &[fn(&Facts) -> Vec<ClientEvent>] = &[api_server::events, patroni::events];

/// An effect of etcd's trouble on a client. The worst effect of each program comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Effect {
    /// The API server exits because it cannot use etcd.
    ApiServerCannotStart,
    /// The API server runs, but its requests to etcd fail.
    ApiServerFails,
    /// Patroni demoted the primary because its requests to etcd failed.
    PatroniDemoted,
    /// Patroni demoted the primary because etcd refused to renew the leader lock.
    PatroniLostLock,
    /// Patroni promoted a replica as soon as etcd answered again.
    PatroniPromoted,
    /// Patroni could not reach etcd, and failsafe mode kept the primary running.
    PatroniFailsafe,
    /// Patroni could not reach etcd, and left PostgreSQL as it was.
    PatroniDisconnected,
}

impl Effect {
    /// Returns the name of the client's program.
    pub fn program(self) -> &'static str {
        match self {
            Self::ApiServerCannotStart | Self::ApiServerFails => "kube-apiserver",
            Self::PatroniDemoted
            | Self::PatroniLostLock
            | Self::PatroniPromoted
            | Self::PatroniFailsafe
            | Self::PatroniDisconnected => "patroni",
        }
    }

    /// Returns the name in JSON, which is also the key of the effect's sentences.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::ApiServerCannotStart => "apiserver-cannot-start",
            Self::ApiServerFails => "apiserver-fails",
            Self::PatroniDemoted => "patroni-demoted",
            Self::PatroniLostLock => "patroni-lost-lock",
            Self::PatroniPromoted => "patroni-promoted",
            Self::PatroniFailsafe => "patroni-failsafe",
            Self::PatroniDisconnected => "patroni-disconnected",
        }
    }
}

/// Whether an effect lasts at the end of the evidence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ClientState {
    /// The client has recovered.
    Over,
    /// The client's log ends with the failure, well before the rest of the evidence.
    Unknown,
    /// The client still fails.
    Active,
}

impl ClientState {
    /// Returns the name in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Over => "over",
            Self::Unknown => "unknown",
            Self::Active => "active",
        }
    }
}

/// One effect on one client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientEvent {
    /// The effect, which implies the program.
    pub effect: Effect,
    /// The host on which the client runs.
    pub host: Option<Untrusted>,
    /// Whether the effect lasts.
    pub state: ClientState,
    /// The time at which it last began.
    pub when: Option<Moment>,
    /// The time at which the client recovered.
    pub until: Option<Moment>,
    /// The Patroni node that became the primary in place of a demoted one.
    pub successor: Option<Untrusted>,
    /// The number of times that it happened.
    pub count: u64,
    /// The lines that show it, the clearest first; never empty.
    pub evidence: Vec<Evidence>,
}

/// Returns the events of all known clients: lasting ones first, then the worst.
pub fn events(facts: &Facts) -> Vec<ClientEvent> {
    let mut all: Vec<ClientEvent> = SOURCES.iter().flat_map(|source| source(facts)).collect();
    all.stable_sort_by_key(|event| (Reverse(event.state), event.effect, event.host.clone()));
    all
}

fn moment(line: &Mark) -> Option<Moment> {
    Some(Moment { at: line.when.and_then(|when| when.instant()), as_read: line.as_read.clone()? })
}
