//! The parsed content of one text, grouped by the command that printed it.

use std::{collections::BTreeSet, ops::RangeInclusive, sync::Arc};

use super::{
    api_server::ApiServerFile,
    application_errors::ApplicationErrors,
    commands,
    config::{
        cmdline::{EtcdFlags, Ps},
        setup::Setup,
        timeouts::RaftSetting,
    },
    etcdctl::{Answer, Quoted},
    figures::FileFigures,
    host::{
        df::Df, instance::InstanceFile, kernel::Kernel, listing::Listing, ping::Pings,
        services::Services, systemctl::Systemctl,
    },
    http,
    kubelet::KubeletLog,
    log::When,
    logbook::Logbook,
    logged_writes::LoggedWrites,
    manifest::ParsedManifest,
    metrics::{Exposition, Instance},
    patroni::PatroniLogs,
    prose::Prose,
    responses::Response,
    series::History,
    tool_output::ToolOutput,
};
use crate::{
    bundle::{Line, Quote},
    text::Untrusted,
};

/// Maximum number of lines kept as examples of lines that were not understood.
pub(super) const MAX_MISSED_LINES: usize = 5;

/// The output after one prompt, or the whole text if it has no prompts.
#[derive(Clone, Debug, Default)]
pub struct Passage {
    /// The host that the prompt names.
    pub host: Option<Untrusted>,
    /// The container or program that wrote the lines.
    pub container: Option<Untrusted>,
    /// The line with the prompt and command.
    pub command: Option<Quote>,
    /// The command without the prompt.
    pub typed: Option<Untrusted>,
    /// The number of non-blank output lines.
    pub output_lines: u64,
    /// Whether a prompt or a code fence follows, so the output is complete.
    pub is_closed: bool,
    /// The output of etcdctl.
    pub answers: Vec<Quoted<Answer>>,
    /// The responses of etcd's HTTP endpoints, and curl's errors about them.
    pub http: Vec<Quoted<http::Body>>,
    /// The parts of a member's `/debug/vars`, or of an answer of its peer URL.
    pub responses: Vec<Quoted<Response>>,
    /// Metrics.
    pub metrics: Exposition,
    /// The instance that the metrics belong to, if they name it.
    pub instance: Option<Instance>,
    /// The time of the metrics, if they include it.
    pub measured: Option<When>,
    /// The output of `ps`.
    pub ps: Ps,
    /// The output of `df`.
    pub df: Df,
    /// The state of etcd according to service managers.
    pub services: Services,
    /// The details of the units that run etcd.
    pub systemctl: Systemctl,
    /// The output of other tools.
    pub screens: Vec<Quoted<ToolOutput>>,
    /// The output of `ls` for a data directory.
    pub listing: Listing,
    /// The kernel's counters.
    pub kernel: Kernel,
    /// Raft timing settings from configuration files.
    pub settings: Vec<Quoted<RaftSetting>>,
    /// The output of `ping`.
    pub pings: Pings,
    /// etcd's command lines, standalone or from etcd's own log.
    pub flags: Vec<Quoted<EtcdFlags>>,
    /// The member configurations in the passage.
    pub setups: Vec<Setup>,
}

/// The parsed content of one text.
#[derive(Clone, Debug, Default)]
pub struct Extract {
    /// The output, split at prompts.
    pub passages: Vec<Passage>,
    /// The hosts that only a heading, a container's name or the text's path suggests. They group
    /// the evidence, but never show that a member runs on a second host.
    pub guessed_hosts: BTreeSet<Untrusted>,
    /// Whether the text is mostly about other programs, so that at most some lines were parsed.
    pub is_about_other_programs: bool,
    /// The summaries of the logs.
    pub logbook: Logbook,
    /// The summaries of Patroni's logs.
    pub patroni: PatroniLogs,
    /// The content of a collected file about a Kubernetes API server.
    pub api_server: Option<Box<ApiServerFile>>,
    /// The content of a collected file about the chosen etcd and its data.
    pub instance: Option<Box<InstanceFile>>,
    /// The summary of a collected log of the kubelet or its runtime.
    pub kubelet: Option<Box<KubeletLog>>,
    /// The errors that a host's services logged about etcd.
    pub application_errors: ApplicationErrors,
    /// The writes in a collected log, by resource of Kubernetes.
    pub logged_writes: LoggedWrites,
    /// The ranges of lines that hold only measurements and no messages, in ascending order.
    pub measured: Vec<RangeInclusive<u64>>,
    /// The messages quoted in prose.
    pub prose: Prose,
    /// Whether the text is a report of etcd-diagnosis.
    pub is_etcd_diagnosis: bool,
    /// The rows of a table of executed commands.
    pub commands: Vec<commands::Row>,
    /// The figures of one of etcd's own files.
    pub figures: Option<Arc<FileFigures>>,
    /// The measurements over time, or the runs of jobs.
    pub history: Option<Box<History>>,
    /// The manifest of a bundle.
    pub planned: Option<Box<ParsedManifest>>,
    /// The number of non-blank lines.
    pub lines: u64,
    /// The number of lines that were understood.
    pub understood: u64,
    /// The first lines that were not understood.
    pub missed: Vec<Quote>,
    /// The number of log records in a form that was not understood, and the first of them.
    pub unread_records: Option<(u64, Quote)>,
    /// The number of passages dropped because of the limit.
    pub dropped: u64,
}

impl Extract {
    /// Counts a line that is not blank, and keeps it if it is one of the first that were not
    /// understood.
    pub fn count(&mut self, line: Line<'_>, is_understood: bool) {
        self.lines += 1;
        self.understood += u64::from(is_understood);
        if !is_understood && self.missed.len() < MAX_MISSED_LINES {
            self.missed.push(line.quote());
        }
    }
}
