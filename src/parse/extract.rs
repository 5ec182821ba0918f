//! All that was understood of one text, by what was typed before it.

use std::ops::RangeInclusive;

use super::{
    commands,
    config::{
        cmdline::{EtcdFlags, Ps},
        setup::Setup,
        timeouts::RaftSetting,
    },
    etcdctl::{Answer, Said},
    host::{df::Df, kernel::Kernel, listing::Listing, ping::Pings, services::Services},
    http,
    log::When,
    logbook::Logbook,
    manifest::Planned,
    metrics::{Exposition, Instance},
    prose::Prose,
    tool_output::Screen,
};
use crate::{bundle::Quote, text::Untrusted};

/// What was printed behind one prompt, or the whole text where there is none.
#[derive(Clone, Debug, Default)]
pub struct Passage {
    /// The host that the prompt names.
    pub host: Option<Untrusted>,
    /// The container that wrote the lines, or the program.
    pub container: Option<Untrusted>,
    /// What was typed.
    pub command: Option<Quote>,
    /// The words that were typed.
    pub typed: Option<Untrusted>,
    /// Lines that were printed, blank ones aside.
    pub output_lines: u64,
    /// Whether a prompt or a fence follows: the output is there to its end.
    pub is_closed: bool,
    /// What etcdctl said.
    pub answers: Vec<Said<Answer>>,
    /// What etcd's HTTP endpoints said, or curl about them.
    pub http: Vec<Said<http::Body>>,
    /// Metrics.
    pub metrics: Exposition,
    /// Whose the metrics are, where they tell it themselves.
    pub instance: Option<Instance>,
    /// When they were measured, where they tell it themselves.
    pub measured: Option<When>,
    /// What `ps` said.
    pub ps: Ps,
    /// What `df` said.
    pub df: Df,
    /// What managers of services said of etcd.
    pub services: Services,
    /// What screens of other tools said.
    pub screens: Vec<Said<Screen>>,
    /// What `ls` said of a data directory.
    pub listing: Listing,
    /// What the kernel counts.
    pub kernel: Kernel,
    /// Raft's clock, in files of settings.
    pub settings: Vec<Said<RaftSetting>>,
    /// What `ping` said.
    pub pings: Pings,
    /// etcd's command line, where it stands alone or in etcd's own log.
    pub flags: Vec<Said<EtcdFlags>>,
    /// Members that are set up in it.
    pub setups: Vec<Setup>,
}

/// All that was understood of one text.
#[derive(Clone, Debug, Default)]
pub struct Extract {
    /// What was printed, by prompt.
    pub passages: Vec<Passage>,
    /// What logs said.
    pub logbook: Logbook,
    /// Lines that hold measurements and nothing that anybody says, by rising number.
    pub measured: Vec<RangeInclusive<u64>>,
    /// What prose quotes.
    pub prose: Prose,
    /// It is the report of etcd-diagnosis.
    pub is_etcd_diagnosis: bool,
    /// A table of what was run.
    pub commands: Vec<commands::Row>,
    /// The manifest of a bundle.
    pub planned: Option<Box<Planned>>,
    /// Lines, blank ones aside.
    pub lines: u64,
    /// Lines that were understood.
    pub understood: u64,
    /// The first lines that were not.
    pub missed: Vec<Quote>,
    /// Passages that were not kept, beyond the limit.
    pub dropped: u64,
}
