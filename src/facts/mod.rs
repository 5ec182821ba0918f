//! Facts about the cluster and its members, each with its source. This module makes no diagnoses.

mod api_server;
pub mod clocks;
mod defects;
mod excerpts;
mod finalize;
mod gather;
mod host;
pub mod instance;
mod logs;
mod measured;
mod members;
mod quoted;
mod raft;
mod recovery;
mod replay;
mod requests;
mod separate_cluster;
mod series;
mod storage;
mod timeline;
pub mod times;

use std::collections::BTreeMap;

use crate::{
    bundle::{EndedBy, Quote, RowState},
    parse::{
        application_errors::ApplicationErrors,
        config::cmdline::EtcdFlags,
        etcdctl::Status,
        host::{df::FileSystem, listing::Listing, ping::Ping},
        kubelet::KubeletLog,
        log::When,
        logbook::events::Event,
        logged_writes::LoggedWrites,
        metrics::Unread,
    },
    platform::Platform,
    text::{InputNames, Untrusted},
};

pub use crate::address::{address_of, host_of, is_local};
pub use api_server::ApiServer;
pub use defects::{DefectLine, Defects};
pub use gather::FactsBuilder;
pub use host::collected::{CollectedFile, NamedBackup, Scope, SshAttempt};
pub use host::crashes::Crash;
pub use host::machine::{Machine, Retransmission, StallTime, Steal, Throttling};
pub use host::platform::{has_etcd_log, is_log_of_other_program};
pub use host::platform_hints::PlatformHints;
pub use host::platform_reports::{PlatformReport, ReportedState};
pub use host::tool_output::HostToolOutput;
pub use logs::{MemberLog, PatroniNode};
pub use measured::{SampledMetrics, Window};
pub use members::copied_data::CopiedData;
pub use members::force_new_cluster::{FORCE_NEW_CLUSTER, ForcedBy, ForcedMember};
pub use members::identity::{is_member_host, machine_names};
pub use members::lists::MemberList;
pub use members::member::Member;
pub use members::setting_values::{Configured, SettingValue};
pub use members::setups::{KeyPair, MemberSetup};
pub use raft::links::{LostLink, sign_of_link};
pub use raft::outages::WithoutLeader;
pub use raft::progress::{Progress, ProgressSource, REVISION_TOLERANCE, RevisionAt};
pub use raft::terms::{ClockBehind, Term, TermRise};
pub use raft::timing::{DEFAULT_ELECTION, DEFAULT_HEARTBEAT, Timing};
pub use recovery::Recovery;
pub use requests::connection::{ConnectionOptions, OptionSource};
pub use requests::earlier::{Comeback, EarlierAnswers};
pub use requests::failures::Failure;
pub use requests::health::{Health, HealthAnswer};
pub use requests::misdirected::Misdirected;
pub use requests::probes::{Port, Probe, Reach};
pub use requests::wrong_endpoints::{WrongPort, WrongUrl};
pub use separate_cluster::{AskedPod, SeparateCluster};
pub use series::{HostJobs, Series, SeriesLimit};
pub use storage::alarms::AlarmSeen;
pub use storage::data_dirs::DataDir;
pub use storage::files::{DataFile, FileRole};
pub use storage::hashes::{BareHash, HashOutlier};
pub use storage::place::{DataPlace, MissingMount, OtherCopy};
pub use storage::raft_log::{Membership, RaftLog, best_informed};
pub use timeline::LogEvent;

/// A value with the line it came from.
#[derive(Clone, Debug, PartialEq)]
pub struct Known<T> {
    /// The value.
    pub value: T,
    /// The line.
    pub quote: Quote,
}

/// An index into [`Facts::members`].
pub type MemberIndex = usize;

/// The hash of a member's key space.
#[derive(Clone, Debug)]
pub struct KeyspaceHash {
    /// The member that returned the hash.
    pub member: MemberIndex,
    /// The cluster id in the answer. Table output does not include it.
    pub cluster: Option<u64>,
    /// CRC-32 over the keys.
    pub hash: u32,
    /// The revision up to which it was computed.
    pub revision: i64,
    /// Whether the revision is exact: the command named it, or the answer does (since 3.6).
    /// Otherwise it comes from the response header, which is read after hashing.
    pub is_exact: bool,
    /// The member's compact revision.
    pub compact_revision: Option<i64>,
    /// The line.
    pub quote: Quote,
}

/// An error that etcdctl printed.
#[derive(Clone, Debug)]
pub struct ClientError {
    /// The error message.
    pub text: Untrusted,
    /// The host on which the command ran.
    pub host: Option<MemberIndex>,
    /// The line.
    pub quote: Quote,
}

/// A warning of a client library: of etcdctl, an API server or an application.
#[derive(Clone, Debug)]
pub struct ClientWarning {
    /// The error message.
    pub error: Untrusted,
    /// The queried member, if the line names it.
    pub asked: Option<MemberIndex>,
    /// The line.
    pub quote: Quote,
}

/// A command that was typed, and how many lines it printed.
#[derive(Clone, Debug)]
pub struct TypedCommand {
    /// The command.
    pub command: Untrusted,
    /// The host on which it was typed.
    pub host: Option<Untrusted>,
    /// The number of output lines in the evidence.
    pub output_lines: u64,
    /// The line with the command.
    pub quote: Quote,
}

/// A collection, as described by its manifest.
#[derive(Clone, Debug)]
pub struct Collection {
    /// The host on which it ran.
    pub host: Untrusted,
    /// The planned items that were not obtained: path, state and reason.
    pub missing: Vec<(Untrusted, RowState, Option<Untrusted>)>,
    /// Whether it was sealed; an unfinished bundle was not.
    pub finished: bool,
    /// The reason it ended early, if any.
    pub ended_by: Option<EndedBy>,
    /// etcd's log files by their paths in the bundle, if it does not log to the journal.
    pub log_files: BTreeMap<String, Untrusted>,
    /// Whether `journalctl` reported that the host has no journal.
    pub has_no_journal: bool,
    /// Whether `systemctl` reported that the host does not run systemd.
    pub has_no_systemd: bool,
    /// The hosts that it reached, and the flags that it was given.
    pub scope: Scope,
}

/// All facts gathered from the evidence.
#[derive(Clone, Debug, Default)]
pub struct Facts {
    /// The members and possible members, sorted by key.
    pub members: Vec<Member>,
    /// The line that establishes the cluster's membership.
    pub membership: Option<Quote>,
    /// Whether the membership is inferred from the queried endpoints, so there may be more members.
    pub is_membership_inferred: bool,
    /// The number of lines, passages, samples and members dropped because of limits.
    pub dropped: u64,
    /// Whether a member list or a cluster-wide health check gives the full membership.
    pub listed: bool,
    /// Member lists, in the order of the texts.
    pub lists: Vec<MemberList>,
    /// Answers about health that hold at the end of the evidence.
    pub health: Vec<HealthAnswer>,
    /// Failed health checks that a later success replaced, or that used TLS against a plaintext
    /// endpoint.
    pub outdated: Vec<HealthAnswer>,
    /// Other answers that later ones replaced, and the changes between them.
    pub earlier: EarlierAnswers,
    /// The requests of collections to the URLs of members, oldest first.
    pub probes: Vec<Probe>,
    /// The member that was asked for a collected file, by the file's cited path.
    pub answered_by: BTreeMap<String, MemberIndex>,
    /// The number of committed entries that each follower lacks, according to its leader.
    pub follower_gaps: BTreeMap<MemberIndex, Known<u64>>,
    /// Whether each member that a collection asked serves the v2 API.
    pub serves_v2: BTreeMap<MemberIndex, Known<bool>>,
    /// Names of members that led the client to its own host.
    pub misdirected: Vec<Misdirected>,
    /// The first answer, if etcdctl ran without certificates and etcd closed every connection.
    pub asked_without_certs: Option<Quote>,
    /// Whether the user reports too many members down for a quorum.
    pub is_quorum_loss_reported: bool,
    /// Whether every Kubernetes API server is in a crash loop, if a list of pods has any.
    pub are_api_servers_down: Option<bool>,
    /// How long a journal goes on with other programs after etcd's last line.
    pub etcd_silence: Option<std::time::Duration>,
    /// Answers from an address that several members share, which cannot be attributed.
    pub unattributed_answers: Vec<Quote>,
    /// Ports that were asked though etcd listens at others.
    pub wrong_ports: Vec<WrongPort>,
    /// URLs that were asked though no etcd could answer there.
    pub wrong_urls: Vec<WrongUrl>,
    /// Answers of `endpoint status` that hold at the end of the evidence.
    pub statuses: Vec<(MemberIndex, Known<Status>)>,
    /// Hashes of the key space: comparable at one revision and one compact revision.
    pub hashes: Vec<KeyspaceHash>,
    /// Hashes without the revision they were taken at.
    pub bare_hashes: Vec<BareHash>,
    /// Alarms that were listed.
    pub alarms: Vec<AlarmSeen>,
    /// An alarm list that was read and is empty.
    pub no_alarms: Option<Quote>,
    /// The last answer of `/health` that any alarm would have made unhealthy, with its time.
    pub healthy_without_alarms: Option<Known<Option<When>>>,
    /// The last NOSPACE alarm that was disarmed by hand.
    pub disarmed: Option<Quote>,
    /// Errors of etcdctl.
    pub errors: Vec<ClientError>,
    /// Warnings of client libraries, the first of each file.
    pub warnings: Vec<ClientWarning>,
    /// Logs, sorted by path and writer.
    pub logs: Vec<MemberLog>,
    /// The events around etcd in any log, which only the timeline uses.
    pub events: Vec<Event>,
    /// The logs of Patroni, sorted by host.
    pub patroni: Vec<PatroniNode>,
    /// The newest snapshot that `collect` found on each host. Nobody asked about these, so they
    /// are kept apart from the files that a verdict may be about.
    pub last_backups: Vec<DataFile>,
    /// The backups that `collect` was asked to check.
    pub named_backups: Vec<NamedBackup>,
    /// etcd's own files, in the order of their paths.
    pub files: Vec<DataFile>,
    /// Those of them that belong to members, by data directory.
    pub data_dirs: Vec<DataDir>,
    /// The place of each member's data on its host.
    pub data_places: BTreeMap<MemberIndex, DataPlace>,
    /// The description of each etcd whose supervisor or files the evidence shows.
    pub instances: Vec<instance::Instance>,
    /// The failures that each kubelet and its runtime logged, by host.
    pub kubelet_logs: BTreeMap<Untrusted, KubeletLog>,
    /// The errors of each host's services about etcd, with the time at which they were read.
    pub application_errors: BTreeMap<Untrusted, (When, ApplicationErrors)>,
    /// The Kubernetes API servers, sorted by host.
    pub api_servers: Vec<ApiServer>,
    /// The writes in the collected logs, by resource of Kubernetes.
    pub logged_writes: LoggedWrites,
    /// Metrics, one row a member.
    pub measured: Vec<SampledMetrics>,
    /// Measurements over time, sorted by host and source.
    pub series: Vec<Series>,
    /// The limits of the series, each with the first line that has it.
    pub series_limits: BTreeMap<SeriesLimit, Quote>,
    /// The facts of earlier bundles of the same cluster, oldest first.
    pub earlier_facts: Vec<Facts>,
    /// The scheduled jobs, sorted by host.
    pub jobs: Vec<HostJobs>,
    /// File system usage, with the host it was measured on.
    pub file_systems: Vec<(Option<Untrusted>, FileSystem)>,
    /// The output of other tools, in the order of the texts.
    pub tool_outputs: Vec<HostToolOutput>,
    /// Kernel counters, one entry per host.
    pub machines: Vec<Machine>,
    /// The heartbeat interval and election timeout of each member.
    pub timings: BTreeMap<Option<MemberIndex>, Timing>,
    /// The results of `ping`, with the host on which it ran.
    pub pings: Vec<(Option<Untrusted>, Ping)>,
    /// The smallest `--max-wals` of the command lines.
    pub max_wals: Option<usize>,
    /// Listings of data directories, with the host on which each was made.
    pub listings: Vec<(Option<Untrusted>, Listing)>,
    /// Listings of folders that are missing or hold nothing of etcd, each with its host.
    pub bare_listings: Vec<(Option<Untrusted>, Listing)>,
    /// Commands that were typed.
    pub typed_commands: Vec<TypedCommand>,
    /// Command lines of etcd, each with the member that runs with it.
    pub flags: Vec<(Option<MemberIndex>, Known<EtcdFlags>)>,
    /// The cluster configuration of each member.
    pub setups: Vec<MemberSetup>,
    /// The options for connecting to the cluster with etcdctl.
    pub connection: ConnectionOptions,
    /// On which platform etcd runs, where the evidence shows it.
    pub platform: Option<Known<&'static Platform>>,
    /// The path of the etcd binary, if its user is not allowed to execute it.
    pub refused_program: Option<Untrusted>,
    /// The data directory of k3s or RKE2, if it is not the default.
    pub data_root: Option<Untrusted>,
    /// The cluster version reported by a running member. Older binaries cannot join.
    pub cluster_version: Option<Known<Untrusted>>,
    /// When the commands were run, if a table of commands records it.
    pub collected: Option<(When, Untrusted)>,
    /// The time at which a collection read each log, by the path that its lines cite. A log cannot
    /// show what happened during the rest of the collection.
    pub log_read_at: BTreeMap<String, When>,
    /// Collections whose manifests were read.
    pub collections: Vec<Collection>,
    /// The number of broken metric lines: repaired and discarded.
    pub torn_metrics: (u64, u64),
    /// Metrics in a recognized format that has too little information to use.
    pub unread_metrics: Vec<(Unread, Quote)>,
    /// The Kubernetes API server's metrics about its requests to etcd.
    pub client_metrics: Option<Quote>,
    /// A fault quoted in prose that no other evidence confirms: its meaning and the line.
    pub unconfirmed_fault: Option<(&'static str, Quote)>,
    /// Published defects, and the lines that they print.
    pub defects: Defects,
    /// Entries in which nothing was understood.
    pub not_understood: Vec<String>,
    /// The log records in a form that was not understood: their number and the first, by entry.
    pub unread_records: Vec<(u64, Quote)>,
    /// The hosts on which the only running etcd is another cluster's, each with its process.
    pub neighbours: Vec<(Untrusted, Quote)>,
    /// The ports at which a second etcd listens, each with its host. A proxy is no such etcd.
    pub neighbour_ports: Vec<(Untrusted, u16)>,
    /// The hosts that run no etcd while all members are healthy, each with its list of processes.
    pub hosts_without_etcd: Vec<(Untrusted, Quote)>,
    /// The recordings that nothing ties to this cluster: the host, and the member's id with a line.
    pub foreign_recordings: Vec<(Untrusted, Known<u64>)>,
    /// Ignored logs and other files from another cluster. Maps the path that identifies their node
    /// to the cited path.
    pub foreign_logs: BTreeMap<String, String>,
    /// The clusters of evidence that mixes several, and otherwise empty. All other facts then merge
    /// them, so that no conclusion and no step may rest on those.
    pub separate_clusters: Vec<SeparateCluster>,
    /// The clocks of the whole evidence, if these facts are only those of a window.
    pub clocks_of_window: Option<clocks::Clocks>,
    /// The names of the inputs, if there are several.
    pub input_names: InputNames,
    /// Entries that were read.
    pub entries: u64,
    /// The number of non-blank lines.
    pub lines: u64,
    /// Lines that were understood.
    pub understood: u64,
}
