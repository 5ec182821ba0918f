//! Names the kinds of evidence in a text.

use super::{
    api_server::ApiServerFile,
    extract::{Extract, Passage},
    host::instance::InstanceFile,
    logbook::{Log, Sighting, is_etcd},
    series::HistoryKind,
    tool_output::ToolOutput,
};

/// A kind of evidence in a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EntryKind {
    /// A file about the past.
    History(HistoryKind),
    /// The manifest of a bundle.
    Manifest,
    /// The figures of one of etcd's own files.
    EtcdFile,
    /// The table of the commands that a collection ran.
    Commands,
    /// A log with a known message of etcd's server.
    EtcdLog,
    /// A log with only messages of etcd's client library.
    ClientLog,
    /// A log without a known message, which any program could have written.
    UnknownLog,
    /// A log of the kernel, of systemd or of another program.
    SystemLog,
    /// The output of etcdctl.
    Etcdctl,
    /// Responses of etcd's HTTP endpoints.
    Http,
    /// Samples of metrics.
    Metrics,
    /// A list of processes.
    Processes,
    /// The flags of etcd.
    Flags,
    /// The space of file systems.
    DiskSpace,
    /// Files of `/proc` and of cgroups.
    KernelCounters,
    /// Settings from a file, a unit or a manifest.
    Settings,
    /// Round trips to other hosts.
    Ping,
    /// The files of a data directory.
    Listing,
    /// The mount and the directory that hold the data.
    DataPlace,
    /// The states of units and containers.
    Services,
    /// The conditions that Kubernetes reports about etcd.
    KubernetesStatus,
    /// The member that Talos runs.
    TalosMember,
    /// The load of a host.
    Load,
    /// The memory of a host.
    Memory,
    /// Measurements of a disk.
    Disks,
    /// The output of `etcdctl check perf`.
    CheckPerf,
    /// Listening and connected sockets.
    Sockets,
    /// The state of a clock.
    Clock,
    /// The dates and names of certificates.
    Certificates,
    /// The open files of a process.
    OpenFiles,
    /// The state of a container.
    Container,
    /// The state of a Kubernetes API server.
    ApiServer,
}

impl EntryKind {
    /// Returns the words for it in a list of files.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::History(kind) => kind.as_str(),
            Self::Manifest => "manifest",
            Self::EtcdFile => "file of etcd",
            Self::Commands => "table of commands",
            Self::EtcdLog => "log of etcd",
            Self::ClientLog => "log of a client",
            Self::UnknownLog => "log",
            Self::SystemLog => "log of the system",
            Self::Etcdctl => "etcdctl",
            Self::Http => "etcd's HTTP",
            Self::Metrics => "metrics",
            Self::Processes => "ps",
            Self::Flags => "etcd's flags",
            Self::DiskSpace => "df",
            Self::KernelCounters => "counters of the kernel",
            Self::Settings => "settings",
            Self::Ping => "ping",
            Self::Listing => "listing of the data directory",
            Self::DataPlace => "place of the data",
            Self::Services => "states of services",
            Self::KubernetesStatus => "Kubernetes's status",
            Self::TalosMember => "Talos's member",
            Self::Load => "load and CPU",
            Self::Memory => "memory",
            Self::Disks => "disks",
            Self::CheckPerf => "check perf",
            Self::Sockets => "sockets",
            Self::Clock => "clock",
            Self::Certificates => "certificates",
            Self::OpenFiles => "open files",
            Self::Container => "container",
            Self::ApiServer => "state of the API server",
        }
    }
}

/// Whether a log names no member ID, and has only messages of etcd's client library.
fn is_of_client(log: &Log) -> bool {
    log.ids.is_empty() && log.sightings().all(Sighting::is_of_client)
}

/// Returns the kinds of evidence in a text, each once, in a fixed order.
pub fn kinds(extract: &Extract) -> Vec<EntryKind> {
    let instance = extract.instance.as_deref();
    let has = |predicate: &dyn Fn(&Passage) -> bool| extract.passages.iter().any(predicate);
    let screen = |predicate: fn(&ToolOutput) -> bool| {
        has(&|passage| passage.screens.iter().any(|output| predicate(&output.value)))
    };
    // A log without any known message could be from any program.
    let logs = || extract.logbook.logs();
    let known_logs = || {
        let unnamed = logs().filter(|(writer, _)| is_etcd(writer)).map(|(_, log)| log);
        unnamed.filter(|log| log.sightings().next().is_some())
    };
    let has_api_server_state =
        extract.api_server.as_deref().is_some_and(|file| !matches!(file, ApiServerFile::Log(_)));
    let all = [
        (EntryKind::Manifest, extract.planned.is_some()),
        (EntryKind::EtcdFile, extract.figures.is_some()),
        (EntryKind::Commands, !extract.commands.is_empty()),
        (EntryKind::EtcdLog, known_logs().any(|log| !is_of_client(log))),
        (EntryKind::ClientLog, known_logs().any(is_of_client)),
        (
            EntryKind::UnknownLog,
            logs().any(|(writer, log)| is_etcd(writer) && log.sightings().next().is_none()),
        ),
        (EntryKind::SystemLog, logs().any(|(writer, _)| !is_etcd(writer))),
        (EntryKind::Etcdctl, has(&|p| !p.answers.is_empty())),
        (EntryKind::Http, has(&|p| !p.http.is_empty() || !p.responses.is_empty())),
        (EntryKind::Metrics, has(&|p| !p.metrics.is_empty())),
        (EntryKind::Processes, has(&|p| p.ps.header.is_some() || !p.ps.etcd.is_empty())),
        (EntryKind::Flags, has(&|p| !p.flags.is_empty())),
        (EntryKind::DiskSpace, has(&|p| !p.df.rows.is_empty())),
        (
            EntryKind::KernelCounters,
            matches!(instance, Some(InstanceFile::Cgroup(_))) || has(&|p| !p.kernel.is_empty()),
        ),
        (
            EntryKind::Settings,
            matches!(instance, Some(InstanceFile::Definition(_)))
                || has(&|p| !p.settings.is_empty() || !p.setups.is_empty()),
        ),
        (EntryKind::Ping, has(&|p| !p.pings.targets.is_empty())),
        (
            EntryKind::Listing,
            has(&|p| !p.listing.is_empty() || p.listing.folder_without_data().is_some()),
        ),
        (
            EntryKind::DataPlace,
            matches!(
                instance,
                Some(
                    InstanceFile::Description(_) | InstanceFile::Files(_) | InstanceFile::Mounts(_)
                )
            ),
        ),
        (
            EntryKind::Services,
            matches!(instance, Some(InstanceFile::Units(_) | InstanceFile::Container(_)))
                || has(&|p| !p.services.states.is_empty() || !p.systemctl.units.blocks.is_empty()),
        ),
        (EntryKind::KubernetesStatus, screen(|s| matches!(s, ToolOutput::Cluster(_)))),
        (EntryKind::TalosMember, screen(|s| matches!(s, ToolOutput::TalosMember(_)))),
        (
            EntryKind::Load,
            screen(|s| matches!(s, ToolOutput::Load(_) | ToolOutput::Cpu(_) | ToolOutput::Cpus(_))),
        ),
        (EntryKind::Memory, screen(|s| matches!(s, ToolOutput::Memory(_)))),
        (EntryKind::Disks, screen(|s| matches!(s, ToolOutput::Device | ToolOutput::Sync(_)))),
        (EntryKind::CheckPerf, screen(|s| matches!(s, ToolOutput::Perf(_)))),
        (
            EntryKind::Sockets,
            screen(|s| {
                matches!(
                    s,
                    ToolOutput::Listener(_) | ToolOutput::Connected(_) | ToolOutput::PeerSocket(_)
                )
            }),
        ),
        (EntryKind::Clock, screen(|s| matches!(s, ToolOutput::Clock(_) | ToolOutput::Date(_)))),
        (EntryKind::Certificates, screen(|s| matches!(s, ToolOutput::Certificate(_)))),
        (EntryKind::OpenFiles, screen(|s| matches!(s, ToolOutput::Files(_)))),
        (
            EntryKind::Container,
            screen(|s| matches!(s, ToolOutput::Container(_) | ToolOutput::Restart(_))),
        ),
        (EntryKind::ApiServer, has_api_server_state),
    ];
    let present = all.into_iter().filter(|(_, is_there)| *is_there).map(|(kind, _)| kind);
    extract.history.iter().map(|history| EntryKind::History(history.kind)).chain(present).collect()
}
