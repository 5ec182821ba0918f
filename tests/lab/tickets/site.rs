//! A customer's control plane: three members, an API server on the first host, and its usual load.

use std::{
    fs::{self, File},
    io::Write,
    path::Path,
    thread,
    time::Duration,
};

use crate::{
    node::Node,
    procedures::{
        hosts::{Hosts, Layout, Setup},
        kubeadm::PKI,
    },
    record::run_collect,
    task::Task,
};

const CONTROLLER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/lab/tickets/controller");

/// The time between the installation and a fault, so that their log lines can be told apart.
const SETTLING_SECONDS: u64 = 40;

/// A running control plane. cp2 leads, so the API server's member is a follower.
pub(super) struct Site<'a> {
    /// Declared before `hosts` so that it is dropped before the node in which it runs.
    _leases: Task,
    pub(super) hosts: Hosts,
    /// Where the bundles are kept.
    pub(super) folder: &'a Path,
}

/// Lets a fault last.
pub(super) fn wait(seconds: u64) {
    thread::sleep(Duration::from_secs(seconds));
}

impl<'a> Site<'a> {
    /// Starts a control plane with kubeadm's flags.
    pub(super) fn start(folder: &'a Path) -> Self {
        Self::with_flags(folder, &[], &[])
    }

    /// Starts a control plane with further flags for etcd and for the API server.
    pub(super) fn with_flags(folder: &'a Path, flags: &[&str], api_server_flags: &[&str]) -> Self {
        fs::create_dir_all(folder.join("files")).expect("the folder of the bundles can be made");
        let hosts = Hosts::start(Setup {
            layout: Layout::Kubeadm,
            version: "3.5.30",
            members: 3,
            flags,
            api_server_flags,
            has_disks: true,
        });
        let (client, authority) = (hosts.network.client(), format!("{PKI}/ca.crt"));
        fs::copy(CONTROLLER, client.path("/usr/local/bin/controller")).expect("it can be copied");
        client.write(&authority, hosts.nodes[0].must(&["cat", &authority]).as_bytes());
        let site = Self { _leases: controller(&hosts, "leases"), hosts, folder };
        site.make_leader(1);
        wait(SETTLING_SECONDS);
        site
    }

    /// Returns a member's value of a metric without labels, or 0 if the member does not answer.
    pub(super) fn metric(&self, member_index: usize, name: &str) -> f64 {
        let curl = ["curl", "-s", "--max-time", "5", "http://127.0.0.1:2381/metrics"];
        let output = self.hosts.nodes[member_index].run(&curl, &[]);
        let text = String::from_utf8_lossy(&output.stdout);
        let value = text.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
        value.and_then(|value| value.parse().ok()).unwrap_or_default()
    }

    /// Returns the member that says that it leads.
    pub(super) fn leader(&self) -> Option<usize> {
        (0..3).find(|member_index| self.metric(*member_index, "etcd_server_is_leader") > 0.0)
    }

    fn make_leader(&self, member_index: usize) {
        let status = self.hosts.etcdctl_stdout(member_index, "endpoint status");
        let id = status.split(", ").nth(1).expect("the second column is the member's ID");
        self.hosts.await_that("the wanted leader", || {
            let leader = self.leader();
            if let Some(other) = leader.filter(|leader| *leader != member_index) {
                self.hosts.run_etcdctl(other, &format!("move-leader {id}"));
            }
            leader == Some(member_index)
        });
    }

    /// Stops a container of a host. The kubelet starts it again.
    pub(super) fn restart(&self, member_index: usize, container: &str) {
        let stop = format!("crictl stop --timeout 10 $(crictl ps --name '^{container}$' -q)");
        // A container that keeps failing may not run at this moment.
        self.hosts.nodes[member_index].run(&["sh", "-c", &stop], &[]);
    }

    /// Restarts the members one by one, each after the one before is healthy again.
    pub(super) fn rolling_restart(&self) {
        for member_index in 0..3 {
            self.restart(member_index, "etcd");
            self.hosts.await_health();
            wait(10);
        }
    }

    /// Runs `collect` on some members' hosts at once, and keeps a bundle of each.
    pub(super) fn collect(&self, ticket: &str, members: &[usize], truth: &str) {
        let nodes: Vec<&Node> = members.iter().map(|at| &*self.hosts.nodes[*at]).collect();
        self.collect_on(&nodes, ticket, &[], truth);
    }

    /// Runs `collect` on the API server's host, without and then with `--kubectl`.
    pub(super) fn collect_also_with_kubectl(&self, ticket: &str, truth: &str) {
        self.collect(ticket, &[0], truth);
        self.collect_on(&[&*self.hosts.nodes[0]], ticket, &["--kubectl"], truth);
    }

    /// Runs `collect` on any hosts at once, and keeps a bundle of each.
    pub(super) fn collect_on(&self, nodes: &[&Node], ticket: &str, flags: &[&str], truth: &str) {
        nodes.iter().for_each(|node| node.store_journal());
        let bundles: Vec<Vec<u8>> = thread::scope(|scope| {
            let runs: Vec<_> =
                nodes.iter().map(|node| scope.spawn(move || run_collect(node, flags).1)).collect();
            runs.into_iter().map(|run| run.join().expect("a collection ends")).collect()
        });
        for (node, bundle) in nodes.iter().zip(&bundles) {
            self.keep(node, bundle, ticket, flags, truth);
        }
    }

    /// Keeps a bundle as `TICKET-HOST[-FLAG].tar.gz`, and adds its line to `TRUTH.txt`.
    fn keep(&self, node: &Node, bundle: &[u8], ticket: &str, flags: &[&str], truth: &str) {
        let name = format!("{ticket}-{}{}.tar.gz", node.name(), flags.concat().replace("--", "-"));
        fs::write(self.folder.join(&name), bundle).expect("a bundle can be kept");
        let leader = self.leader().map_or("nobody", |leader| self.hosts.nodes[leader].name());
        let line = format!("{name}: {truth}. Collected on {}; {leader} led then.\n", node.name());
        let list = File::options().create(true).append(true).open(self.folder.join("TRUTH.txt"));
        list.and_then(|mut list| list.write_all(line.as_bytes())).expect("the list can be written");
        print!("{line}");
    }
}

/// Starts a client of the API server on a host of its own. `job` is read by `controller`.
pub(super) fn controller(hosts: &Hosts, job: &str) -> Task {
    let address = hosts.nodes[0].address().to_string();
    let argv: Vec<&str> = ["controller", &address].into_iter().chain(job.split(' ')).collect();
    let print = Box::new(|_, _, line: &str| println!("controller: {line}"));
    Task::start(hosts.network.client(), &argv, &[], print, Box::new(|_| {}))
}
