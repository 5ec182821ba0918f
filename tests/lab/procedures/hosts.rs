//! The hosts of a cluster, with stand-ins for systemd or the kubelet, so that printed commands can
//! stop and start etcd.

use std::{
    fs,
    process::Output,
    sync::Arc,
    thread,
    time::{Duration, Instant},
};

use super::{kubeadm, systemd};
use crate::{
    cluster::programs,
    dice::Dice,
    network::Network,
    node::{Blueprint, Node},
    plan::Disk,
    program::describe_output,
    task::Task,
    tls::Authority,
};

const STAND_INS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/lab/procedures/stand-ins");

/// The maximum time to wait for a cluster condition. An API server on a busy machine is the
/// slowest.
const WAIT_TIMEOUT: Duration = Duration::from_secs(150);

/// How etcd is installed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Layout {
    /// A unit that runs as the user etcd, without TLS. The data directory is a mount point.
    Systemd,
    /// Static pods with TLS, and an API server on the first host.
    Kubeadm,
    /// Like `Kubeadm`, but the host path of the data differs from `--data-dir`.
    KubeadmVolume,
}

/// The configuration of the hosts.
#[derive(Clone, Copy)]
pub(crate) struct Setup<'a> {
    pub(crate) layout: Layout,
    pub(crate) version: &'a str,
    pub(crate) members: usize,
    /// Further flags of each member.
    pub(crate) flags: &'a [&'a str],
    /// Further flags of the API server.
    pub(crate) api_server_flags: &'a [&'a str],
    /// Whether each data directory is a file system of its own, which can be slowed or frozen.
    pub(crate) has_disks: bool,
}

/// The hosts of a cluster, with one member each.
pub(crate) struct Hosts {
    pub(crate) layout: Layout,
    /// Declared before `nodes` so that they are dropped before the nodes in which they run.
    supervisors: Vec<Task>,
    pub(crate) nodes: Vec<Arc<Node>>,
    pub(crate) network: Network,
    /// Signs the certificates of etcd and its clients, where the layout has TLS.
    pub(crate) authority: Authority,
}

impl Hosts {
    /// Installs and starts the cluster, and waits until it is healthy.
    pub(crate) fn start(setup: Setup) -> Self {
        let dice = &mut Dice::new(53);
        let network = Network::new(dice);
        let is_unit = setup.layout == Layout::Systemd;
        let programs = programs(setup.version);
        let node = |index: usize| {
            let name = format!("{}{}", if is_unit { "db" } else { "cp" }, index + 1);
            let address = network.address(index);
            let disk = setup.has_disks.then_some((1024, Disk::Sound));
            let node = Node::start(
                &Blueprint { name: &name, address, programs: Some(&programs), disk },
                dice,
            );
            network.connect(&node);
            for file in fs::read_dir(STAND_INS).expect("the stand-ins are there").flatten() {
                fs::copy(file.path(), node.path("/usr/local/bin").join(file.file_name()))
                    .expect("a stand-in can be copied");
            }
            Arc::new(node)
        };
        let nodes: Vec<_> = (0..setup.members).map(node).collect();
        let mut hosts = Self {
            layout: setup.layout,
            supervisors: Vec::new(),
            nodes,
            network,
            authority: Authority::new("etcd-ca"),
        };
        hosts.supervisors = hosts
            .nodes
            .iter()
            .map(|node| supervise(node, if is_unit { "etcd" } else { "kubelet" }))
            .collect();
        hosts.await_that("systemd", || {
            hosts.nodes.iter().all(|node| {
                node.run(&["sh", "-c", "ls /run/systemd/*/active"], &[]).status.success()
            })
        });
        if is_unit {
            systemd::install(&hosts, setup.flags);
        } else {
            kubeadm::install(&hosts, setup);
        }
        hosts.await_health();
        hosts
    }

    /// The hosts with an API server.
    pub(crate) fn control_plane(&self) -> Vec<usize> {
        if self.layout == Layout::Systemd { Vec::new() } else { vec![0] }
    }

    /// The data directory, as the host sees it.
    pub(crate) fn data_dir(&self) -> &'static str {
        if self.layout == Layout::KubeadmVolume { "/srv/etcd" } else { "/var/lib/etcd" }
    }

    /// A URL of a member.
    pub(crate) fn url(&self, member_index: usize, port: u16) -> String {
        format!(
            "{}://{}:{port}",
            if self.layout == Layout::Systemd { "http" } else { "https" },
            self.nodes[member_index].address()
        )
    }

    /// Returns `--initial-cluster` for the first `members` members.
    pub(crate) fn initial_cluster(&self, members: usize) -> String {
        (0..members)
            .map(|member_index| {
                format!("{}={}", self.nodes[member_index].name(), self.url(member_index, 2380))
            })
            .collect::<Vec<_>>()
            .join(",")
    }

    /// The flags of etcdctl and curl for a client's certificates.
    pub(crate) fn tls(&self) -> &'static str {
        if self.layout == Layout::Systemd { "" } else { kubeadm::CLIENT_TLS }
    }

    /// The command line of etcdctl for one member.
    pub(crate) fn etcdctl(&self, member_index: usize) -> String {
        format!(
            "etcdctl --endpoints={} {} --dial-timeout=10s --command-timeout=15s",
            self.url(member_index, 2379),
            self.tls()
        )
    }

    /// Runs etcdctl on a host against its own member. A shell reads the arguments.
    pub(crate) fn run_etcdctl(&self, member_index: usize, arguments: &str) -> Output {
        self.nodes[member_index]
            .run(&["sh", "-c", &format!("{} {arguments}", self.etcdctl(member_index))], &[])
    }

    /// Like `run_etcdctl`, but must succeed. Returns the standard output.
    pub(crate) fn etcdctl_stdout(&self, member_index: usize, arguments: &str) -> String {
        let output = self.run_etcdctl(member_index, arguments);
        assert!(
            output.status.success(),
            "{}\n{}",
            describe_output(&["etcdctl", arguments], &output),
            self.logs()
        );
        String::from_utf8_lossy(&output.stdout).into_owned()
    }

    /// Stops a member in order to inject a fault.
    pub(crate) fn stop(&self, member_index: usize) {
        let node = &self.nodes[member_index];
        let command = match self.layout {
            Layout::Systemd => "systemctl stop etcd",
            _ => "systemctl stop kubelet; crictl stop --timeout 10 $(crictl ps --name '^etcd$' -q)",
        };
        let output = node.run_within(&["sh", "-ec", command], &[], WAIT_TIMEOUT);
        assert!(output.status.success(), "{}", describe_output(&[command], &output));
    }

    /// Starts a member that `stop` stopped, without waiting for it.
    pub(crate) fn resume(&self, member_index: usize) {
        self.nodes[member_index].must(&[
            "systemctl",
            "start",
            "--no-block",
            if self.layout == Layout::Systemd { "etcd" } else { "kubelet" },
        ]);
    }

    /// The ID of a member's process.
    pub(crate) fn process_of(&self, member_index: usize) -> String {
        self.nodes[member_index].shell(if self.layout == Layout::Systemd {
            "cat /run/systemd/etcd/pid"
        } else {
            "cat /run/pods/etcd/pid"
        })
    }

    /// Whether a member's `/health` reports healthy.
    pub(crate) fn is_healthy(&self, member_index: usize) -> bool {
        let command =
            format!("curl -sf --max-time 3 {} {}/health", self.tls(), self.url(member_index, 2379));
        self.nodes[member_index].run(&["sh", "-c", &command], &[]).status.success()
    }

    /// Waits until all members and API servers are healthy.
    pub(crate) fn await_health(&self) {
        self.await_that("healthy members", || {
            (0..self.nodes.len()).all(|member_index| self.is_healthy(member_index))
        });
        self.await_that("a ready API server", || {
            self.control_plane()
                .iter()
                .all(|member_index| kubeadm::is_ready(&self.nodes[*member_index]))
        });
    }

    /// Waits for a condition. On timeout, fails with the last lines of every log.
    pub(crate) fn await_that(&self, what: &str, holds: impl Fn() -> bool) {
        let until = Instant::now() + WAIT_TIMEOUT;
        while !holds() {
            assert!(Instant::now() < until, "waited in vain for: {what}\n{}", self.logs());
            thread::sleep(Duration::from_millis(500));
        }
    }

    /// The last lines of each member and API server.
    pub(crate) fn logs(&self) -> String {
        let log_tail = |node: &Arc<Node>| {
            node.store_journal();
            let lines = node.shell("{ journalctl --no-pager -n 10; tail -v -n 10 /run/pods/*/log; } 2>/dev/null | cut -c-400");
            format!("--- {}\n{lines}", node.name())
        };
        self.nodes.iter().map(log_tail).collect()
    }
}

/// Starts the stand-in for systemd, whose lines go to the node's journal.
fn supervise(node: &Arc<Node>, unit: &str) -> Task {
    let host = Arc::clone(node);
    let on_line = move |at_us: u64, _: u32, line: &str| match line.split_once(' ') {
        Some(("systemd", message)) if message.contains("etcd.service") => {
            host.journal().systemd(6, message)
        }
        Some((pid, message)) => {
            pid.parse().into_iter().for_each(|pid| host.journal().printed(at_us, pid, message))
        }
        None => {}
    };
    Task::start(node, &["service", unit], &[], Box::new(on_line), Box::new(|_| {}))
}

impl Drop for Hosts {
    fn drop(&mut self) {
        // A unit's processes hold the supervisor's output open, and its task would wait for them.
        for node in &self.nodes {
            node.run(
                &["sh", "-c", "rm /run/systemd/*/wanted; kill -s KILL $(cat /run/systemd/*/pid)"],
                &[],
            );
        }
    }
}
