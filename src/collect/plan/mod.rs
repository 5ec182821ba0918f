//! The collection plan: the commands to run and the files to read, as data. `--dry-run` prints the
//! same plan that a real run executes.

mod backups;
pub(in crate::collect) mod connection;
pub(in crate::collect) mod etcdctl;
pub(in crate::collect) mod fetch;
pub(in crate::collect) mod filters;
mod host;
pub(in crate::collect) mod placeholders;
pub(in crate::collect) mod table;
#[cfg(test)]
mod tests;

use std::{borrow::Cow, collections::BTreeMap, path::PathBuf, time::Duration};

use super::{
    figures::FileSource,
    other_members::OtherMembers,
    prometheus::Prometheus,
    record::Keep,
    site::{Data, Found, Site, setup::Setup},
    window::Window,
};
use crate::redact::Withheld;
use connection::Connection;
use host::Host;
pub(in crate::collect) use host::{
    CLIENTS, CLOSED_HTTP, IN_STOPPED_CONTAINER, NO_DATA_DIR, NO_OWN_PROCESS, NO_PROCESS,
};

/// The caller's options for a plan.
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// The name of one of the host's etcds, if given.
    pub instance: Option<String>,
    /// The client URLs, if given.
    pub endpoints: Option<Found>,
    /// The path of the CA certificate.
    pub cacert: Option<Found>,
    /// The path of the client certificate.
    pub cert: Option<Found>,
    /// The path of the client key.
    pub key: Option<Found>,
    /// Do not verify the server's certificate.
    pub insecure_skip_tls_verify: bool,
    /// Whether there is a user name and a password for etcdctl.
    pub has_login: bool,
    /// The timeout for a connection.
    pub dial_timeout: Duration,
    /// The timeout for a request.
    pub command_timeout: Duration,
    /// The data directory, if given.
    pub data_dir: Option<String>,
    /// The folder of snapshots, if given.
    pub backup_dir: Option<String>,
    /// The folder of the WAL, if given.
    pub wal_dir: Option<String>,
    /// The systemd units in which etcd runs, if given.
    pub units: Vec<String>,
    /// A folder of journal files to read in place of the host's journal.
    pub journal: Option<String>,
    /// etcd's log files, if given.
    pub log_files: Vec<String>,
    /// The time range of logs to collect.
    pub window: Window,
    /// Time between the two samples of metrics and counters.
    pub interval: Duration,
    /// Hash the keys however large the database is.
    pub deep: bool,
    /// Send no request to members other than the endpoints.
    pub this_host_only: bool,
    /// The folder of `watch`, if given.
    pub ring: Option<PathBuf>,
}

/// The action of a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StepAction {
    /// Run a program.
    Run {
        /// The path of the program, or `None` if it is not installed.
        file: Option<PathBuf>,
        /// Its name and its arguments.
        argv: Vec<String>,
        /// Environment variables in addition to the few that every program gets.
        env: BTreeMap<String, String>,
        /// Whether the user name and password are passed in its environment.
        login: bool,
    },
    /// Read files.
    Read(Vec<String>),
    /// Read log files one after the other, compressed ones too.
    Logs(Vec<String>),
    /// Store lines that were taken from files, the rest of which must not leave the host.
    Excerpt {
        /// The files.
        from: Vec<String>,
        /// The lines.
        lines: Vec<String>,
    },
    /// Read etcd's own files, and store only their figures.
    Figures(FileSource),
    /// Copy the recordings and captures that `watch` has written to a folder.
    Ring(PathBuf),
    /// Ask a Prometheus, and store its answers as recordings.
    Prometheus(Box<Prometheus>),
    /// Do nothing, because the step is impossible or does not apply.
    Nothing {
        /// The reason, recorded in the manifest.
        why: Cow<'static, str>,
        /// Whether evidence is missing as a result. False if the step just does not apply here.
        missed: bool,
    },
}

/// The condition under which a step runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum When {
    /// Unconditionally.
    Always,
    /// When the interval since the first sample is over.
    AfterInterval,
    /// If etcd or etcdctl is older than 3.4, so that API version 2 is in use.
    Api2,
    /// If etcd and etcdctl support API version 3: they are 3.0 or newer.
    Api3,
    /// If API version 3 is supported and the queried member is not a learner.
    Voter,
    /// If etcd and etcdctl can hash keys (3.3 or newer) and every database is small, since hashing
    /// reads all of it.
    SmallDatabase,
    /// If etcd and etcdctl can hash keys.
    AnyDatabase,
    /// If etcd has users and no login was given.
    Users,
    /// If the journal contained no lines from etcd.
    NoJournal,
    /// If the journal contained no runs of cron.
    NoCron,
    /// If none of the queried members is a healthy voter, or there is no etcdctl to ask the others.
    NoHealthyMember,
    /// If etcdctl did not list the members.
    NoMemberList,
    /// If the member did not answer at its client URL, there is no leader, or a request hung.
    InDoubt,
}

/// One row of the plan.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// The path of the output, relative to the node's folder.
    pub path: String,
    /// The kind of evidence: `etcdctl`, `metrics`, `http`, `journal`, `log`, `host`, `files`.
    pub kind: &'static str,
    /// The command to run or the files to read.
    pub action: StepAction,
    /// The condition for running the step.
    pub when: When,
    /// The timeout.
    pub timeout: Duration,
    /// The part of the output to keep.
    pub keep: Keep,
    /// The comma-separated options from the plan table that control how the result is interpreted:
    /// `optional,exit=1+3`.
    pub options: String,
    /// The node that the evidence belongs to, if it is not the local host.
    pub node: Option<String>,
    /// The reason why this user lacks permission, if known in advance. The step is then not tried,
    /// because the attempt would show up in etcd's log.
    pub denied: Option<String>,
    /// The other member that the step asks, if it asks a single one.
    pub member: Option<AskedMember>,
}

/// Another member as the target of one request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AskedMember {
    /// The member's position among the other members.
    pub index: usize,
    /// The URL that is asked, without a path.
    pub url: String,
}

/// All steps of a collection.
#[derive(Clone, Debug, Default)]
pub struct Plan {
    /// The steps, in the order in which they are run.
    pub steps: Vec<Step>,
    /// The facts detected on the host and their sources, one sentence each.
    pub found: Vec<String>,
    /// The sentences of `found` that list the etcds of a host with several.
    pub instances: Vec<String>,
    /// The sources from which the other members are found.
    pub others: OtherMembers,
    /// The values that were left out of etcd's settings, and that no other output may repeat.
    pub withheld: Withheld,
}

impl Plan {
    /// Whether the selected etcd has a process on this host.
    pub fn has_local_etcd(site: &Site, options: &Options) -> bool {
        !site.asked_for(options).0.processes.is_empty()
    }

    /// Whether this host is a member of the selected etcd, even if it is down.
    pub fn is_member_host(site: &Site, options: &Options) -> bool {
        let (chosen, _) = site.asked_for(options);
        !chosen.processes.is_empty() || chosen.is_set_up(options.data_dir.as_deref())
    }

    /// Returns an empty plan, for a host that only collects from other nodes.
    pub fn remote_only() -> Self {
        Self {
            found: vec![
                "this host: no etcd runs here, so only the other hosts are asked".to_owned(),
            ],
            ..Self::default()
        }
    }

    /// Returns only the step that requests the member's metrics. Unlike [`Self::new`], this looks at
    /// no process besides those of `site`.
    pub(super) fn metrics_step(site: &Site, options: &Options) -> Option<Step> {
        let host = Host {
            site,
            options,
            connection: Connection::new(site, options, &mut Vec::new()),
            has_other_clusters: false,
            data: Data::default(),
            instance: None,
            setup: Setup::default(),
            data_files: Vec::new(),
            own_logs: Vec::new(),
            api_server: None,
        };
        table::steps(options, &host).into_iter().find(|step| step.path == "metrics/1.prom")
    }

    /// Builds the plan for a host.
    pub fn new(site: &Site, options: &Options) -> Self {
        let (chosen, others) = site.asked_for(options);
        let instances = site.describe_choice(&chosen);
        let site = &chosen;
        let mut found = vec![format!("host: {}", site.host)];
        found.extend(options.instance.iter().map(|name| format!("instance: {name} (flag)")));
        found.extend(instances.iter().cloned());
        let processes: Vec<String> =
            site.processes.iter().map(|process| process.pid.to_string()).collect();
        found.push(match processes.as_slice() {
            [] => "etcd: no process found".to_owned(),
            pids if site.processes.iter().all(|process| process.is_embedded) => {
                format!("etcd: within process {}", pids.join(", "))
            }
            pids => format!("etcd: process {}", pids.join(", ")),
        });
        found.extend(site.defined_by().map(|name| format!("defined by: {name}")));
        found.extend(others.iter().map(|pid| {
            format!("process {pid} is left out: it serves other URLs, belongs to another cluster, or has its own network namespace")
        }));
        found.extend(
            site.last_container()
                .map(|container| format!("container: {} ({:?})", container.id, container.engine)),
        );
        let reach = Connection::new(site, options, &mut found);
        let members = OtherMembers::new(site, &reach.endpoints, reach.is_guessed)
            .with_ports(reach.shared.clone());
        let data = site.data(options.data_dir.as_deref(), others.is_empty());
        let data_dir = data.folder.as_ref();
        found.extend(data_dir.map(|it| format!("data directory: {} ({})", it.value, it.from)));
        let own_logs = match options.log_files.as_slice() {
            [] => site.own_logs(data_dir.map(|found| found.value.as_str())),
            given => given.to_vec(),
        };
        if !own_logs.is_empty() {
            found.push(format!("log: {}", own_logs.join(", ")));
        }
        let host = Host {
            site,
            options,
            connection: reach,
            has_other_clusters: !others.is_empty(),
            instance: Some(site.instance_lines(data.place.as_ref())),
            setup: site.setup(data.place.as_ref(), &options.units),
            data_files: data.place.as_ref().map(|it| site.data_files(it)).unwrap_or_default(),
            data,
            own_logs,
            api_server: site.api_server(),
        };
        let steps = table::steps(options, &host);
        Self { steps, found, instances, others: members, withheld: host.setup.withheld }
    }
}

/// Returns the action that runs `argv` on this host.
pub(in crate::collect) fn run(site: &Site, argv: Vec<String>) -> StepAction {
    let file = argv.first().and_then(|name| site.program(name));
    StepAction::Run { file, argv, env: BTreeMap::new(), login: false }
}

/// Converts text to a safe file name, replacing unsafe characters with `_`.
pub(super) fn file_name(text: &str) -> String {
    // Drop the scheme and the credentials of a URL.
    let text =
        text.split_once("://").map_or(text, |(_, rest)| rest.rsplit('@').next().unwrap_or(rest));
    let plain = |c: char| if c.is_ascii_alphanumeric() || "-_.@".contains(c) { c } else { '_' };
    let name: String = text.chars().map(plain).take(64).collect();
    if name.trim_matches('.').is_empty() { "unnamed".to_owned() } else { name }
}
