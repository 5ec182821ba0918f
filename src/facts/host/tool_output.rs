//! The parsed output of other tools, with the host on which each ran.

use jiff::Timestamp;

use crate::{
    bundle::Quote,
    facts::Facts,
    parse::{
        host::services::Service,
        log::When,
        tool_output::{
            Certificate, Clock, ClusterStatus, Connected, Container, CpuShares, Listener, Load,
            OpenFiles, PeerSocket, PerfCheck, Restart, SyncLatency, ToolOutput, Usage,
        },
    },
    text::Untrusted,
};

/// One parsed item of a tool's output, with its origin.
#[derive(Clone, Debug)]
pub struct HostToolOutput {
    /// The host on which the tool ran, or which the output describes.
    pub host: Option<Untrusted>,
    /// The command, where it is known.
    pub command: Option<Untrusted>,
    /// When the command ran, if a table of commands records it.
    pub asked: Option<When>,
    /// The parsed output.
    pub screen: ToolOutput,
    /// The line.
    pub quote: Quote,
}

/// Defines an accessor for each kind of tool output.
macro_rules! kinds {
    ($($(#[$doc:meta])* $name:ident: $kind:ident => $what:ty;)+) => {
        impl Facts {
            $(
                $(#[$doc])*
                pub fn $name(&self) -> impl Iterator<Item = (&HostToolOutput, &$what)> {
                    self.tool_outputs.iter().filter_map(|shown| match &shown.screen {
                        ToolOutput::$kind(what) => {
                            let what: &$what = what;
                            Some((shown, what))
                        }
                        _ => None,
                    })
                }
            )+
        }
    };
}

kinds! {
    /// Load averages.
    loads: Load => Load;
    /// Numbers of CPUs.
    cpus: Cpus => u64;
    /// CPU shares, in input order; see [`CpuShares::since_boot`].
    cpu_shares: Cpu => CpuShares;
    /// Available memory, in percent.
    memory_left: Memory => Option<f64>;
    /// Resource usage of etcd processes.
    usages: Usage => Usage;
    /// Tail latencies of fsync, measured by fio.
    sync_tails: Sync => SyncLatency;
    /// The checks that failed in `etcdctl check perf`.
    perf_failures: Perf => PerfCheck;
    /// Listening sockets.
    listeners: Listener => Listener;
    /// Connections to etcd.
    connected: Connected => Connected;
    /// Connections between members.
    peer_sockets: PeerSocket => PeerSocket;
    /// Clock synchronization states.
    clocks: Clock => Clock;
    /// Clock readings.
    dates: Date => When;
    /// Certificates.
    certificates: Certificate => Certificate;
    /// Limits and numbers of open files.
    open_files: Files => OpenFiles;
    /// Containers of etcd.
    containers: Container => Container;
    /// Containers of etcd that the kubelet restarts because a probe fails.
    restarts: Restart => Restart;
    /// Service states reported by service managers.
    services: Service => Service;
    /// Statements of Kubernetes about the whole cluster.
    cluster_statuses: Cluster => ClusterStatus;
    /// Whether data of API v2 are left.
    old_data_checks: V2Data => bool;
    /// Whether authentication is enabled.
    auth_statuses: AuthStatus => bool;
}

impl Facts {
    /// Returns the latest time in the evidence. The evidence was gathered then or later.
    pub fn latest_instant(&self) -> Option<Timestamp> {
        let logged = self
            .logs
            .iter()
            .flat_map(|log| [&log.log.first, &log.log.last])
            .flatten()
            .filter_map(|mark| mark.when);
        let asked = self
            .tool_outputs
            .iter()
            .filter_map(|shown| shown.asked)
            .chain(self.dates().map(|(_, when)| *when));
        let answered = self.health.iter().filter_map(|answer| answer.when);
        let collected = self.collected.iter().map(|(when, _)| *when);
        logged.chain(asked).chain(answered).chain(collected).filter_map(|when| when.instant()).max()
    }
}
