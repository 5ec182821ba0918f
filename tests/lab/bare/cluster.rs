//! A cluster of real etcd processes, one member per node.

use std::{
    fs,
    net::Ipv4Addr,
    process::Output,
    sync::Arc,
    thread,
    time::{Duration, Instant},
};

use serde_json::Value;

use crate::{
    bare::{
        network::Network,
        node::{Blueprint, Node},
        plan::{Plan, Settings},
        tls::{Authority, GOOD, Pair, Validity},
        unit::Unit,
    },
    base::{dice::Dice, program::describe_output, store::programs},
};

/// The maximum time to wait for a cluster condition.
const WAIT_TIMEOUT: Duration = Duration::from_secs(45);
/// The interval between checks of a condition.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The data directory of the packaged units.
pub(crate) const DATA: &str = "/var/lib/etcd";
const PKI: &str = "/etc/etcd/pki";

/// A node and its etcd.
pub(crate) struct Member {
    pub(crate) node: Arc<Node>,
    pub(crate) unit: Unit,
    scheme: &'static str,
}

/// Members, their network, and the clients' host.
pub(crate) struct Cluster {
    /// Declared before `network` so that the members are dropped before their bridge.
    pub(crate) members: Vec<Member>,
    network: Network,
    /// The CA that signed the certificates.
    authority: Option<Authority>,
    plan: Plan,
}

impl Cluster {
    /// Makes the nodes and starts all members; they need not be healthy when this returns.
    pub(crate) fn start(plan: Plan, dice: &mut Dice) -> Self {
        let mut cluster = Self::prepare(plan, dice);
        for member in &mut cluster.members {
            member.unit.start();
        }
        cluster
    }

    /// Makes the nodes, and starts no member.
    pub(crate) fn prepare(plan: Plan, dice: &mut Dice) -> Self {
        let network = Network::new(dice);
        let authority = plan.tls.then(|| Authority::new("etcd-ca"));
        let mut cluster = Self { members: Vec::new(), network, authority, plan };
        for index in 0..plan.members {
            let node = cluster.node(index, dice);
            let settings = cluster.settings(&node, &cluster.initial(plan.members));
            let (argv, environment) = argv_and_environment(plan, &settings);
            let scheme = cluster.scheme();
            cluster.members.push(Member {
                unit: Unit::new(&node, argv, environment),
                node,
                scheme,
            });
        }
        cluster.distribute_certificates(GOOD);
        cluster
    }

    /// Makes the node of one more member, with this `--initial-cluster-state` and with all nodes in
    /// its `--initial-cluster`. It is not started.
    pub(crate) fn enlarge(&mut self, state: &str, dice: &mut Dice) -> usize {
        let index = self.members.len();
        let node = self.node(index, dice);
        let (argv, environment) =
            argv_and_environment(self.plan, &self.settings(&node, &self.initial(index + 1)));
        let mut unit = Unit::new(&node, argv, environment);
        unit.set("initial-cluster-state", state);
        let scheme = self.scheme();
        self.members.push(Member { unit, node, scheme });
        self.distribute_certificates(GOOD);
        index
    }

    fn scheme(&self) -> &'static str {
        if self.plan.tls { "https" } else { "http" }
    }

    /// Returns the name of a member and of its node.
    pub(crate) fn name(index: usize) -> String {
        ('a'..='z').nth(index).map(|letter| format!("etcd-{letter}")).expect("few members")
    }

    /// Returns a member's peer URL.
    pub(crate) fn peer_url(&self, index: usize) -> String {
        let host = if self.plan.by_name {
            Self::name(index)
        } else {
            self.network.address(index).to_string()
        };
        format!("{}://{host}:2380", self.scheme())
    }

    /// Returns `--initial-cluster` for the first `members` members.
    pub(crate) fn initial(&self, members: usize) -> String {
        (0..members)
            .map(|i| format!("{}={}", Self::name(i), self.peer_url(i)))
            .collect::<Vec<_>>()
            .join(",")
    }

    fn node(&self, index: usize, dice: &mut Dice) -> Arc<Node> {
        let name = Self::name(index);
        let programs = programs(self.plan.version);
        let address = self.network.address(index);
        let disk = Some((self.plan.disk_mib, self.plan.disk));
        let node = Arc::new(Node::start(
            &Blueprint { name: &name, address, programs: Some(&programs), disk },
            dice,
        ));
        self.network.connect(&node);
        let count = self.plan.members.max(index + 1);
        let hosts: String = (0..count)
            .map(|i| format!("{} {}\n", self.network.address(i), Self::name(i)))
            .collect();
        node.write("/etc/hosts", format!("127.0.0.1 localhost\n{hosts}").as_bytes());
        node
    }

    /// The settings of a member: name of the flag, value.
    fn settings(&self, node: &Node, initial: &str) -> Vec<(String, String)> {
        let (own, scheme) = (node.address(), self.scheme());
        let advertised = if self.plan.by_name { node.name().to_owned() } else { own.to_string() };
        let mut settings = vec![
            ("name", node.name().to_owned()),
            ("data-dir", DATA.to_owned()),
            ("listen-client-urls", format!("{scheme}://{own}:2379,{scheme}://127.0.0.1:2379")),
            ("advertise-client-urls", format!("{scheme}://{own}:2379")),
            ("listen-peer-urls", format!("{scheme}://{own}:2380")),
            ("initial-advertise-peer-urls", format!("{scheme}://{advertised}:2380")),
            ("initial-cluster", initial.to_owned()),
            ("initial-cluster-token", "etcd-lab".to_owned()),
            ("initial-cluster-state", "new".to_owned()),
        ];
        if self.plan.tls {
            let file = |name: &str| format!("{PKI}/{name}");
            settings.extend([
                ("cert-file", file("etcd.crt")),
                ("key-file", file("etcd.key")),
                ("trusted-ca-file", file("ca.crt")),
                ("client-cert-auth", "true".to_owned()),
                ("peer-cert-file", file("etcd.crt")),
                ("peer-key-file", file("etcd.key")),
                ("peer-trusted-ca-file", file("ca.crt")),
                ("peer-client-cert-auth", "true".to_owned()),
            ]);
        }
        settings.extend(self.plan.more.iter().map(|(flag, value)| (*flag, (*value).to_owned())));
        settings.into_iter().map(|(flag, value)| (flag.to_owned(), value)).collect()
    }

    /// Makes a further host on the cluster's network, with etcd's programs and a client's
    /// certificate. `index` decides its address.
    pub(crate) fn add_client_host(&self, name: &str, index: usize) -> Arc<Node> {
        let (programs, address) = (programs(self.plan.version), self.network.address(index));
        let blueprint = Blueprint { name, address, programs: Some(&programs), disk: None };
        let node = Arc::new(Node::start(&blueprint, &mut Dice::new(address.to_bits().into())));
        self.network.connect(&node);
        self.certify(&node, GOOD);
        node
    }

    /// The clients' host.
    pub(crate) fn client(&self) -> &Arc<Node> {
        self.network.client()
    }

    /// Returns the cluster's configuration.
    pub(crate) fn plan(&self) -> Plan {
        self.plan
    }

    /// Takes over the configuration that the running members have been changed to.
    pub(crate) fn follow_plan(&mut self, plan: Plan) {
        self.plan = plan;
    }

    /// Gives every node its certificates, if the cluster has any.
    fn distribute_certificates(&self, validity: Validity) {
        let nodes = self.members.iter().map(|member| &member.node).chain([self.client()]);
        nodes.for_each(|node| self.certify(node, validity));
    }

    fn certify(&self, node: &Node, validity: Validity) {
        let Some(authority) = &self.authority else { return };
        node.write(&format!("{PKI}/ca.crt"), &authority.certificate());
        store_pair(node, &authority.issue(node.name(), node.address(), validity));
    }

    /// Gives a member a new certificate, from the cluster's CA or from an unrelated one.
    pub(crate) fn recertify(&self, member_index: usize, foreign: bool, validity: Validity) {
        let other = foreign.then(|| Authority::new("etcd-ca"));
        let authority = other.as_ref().or(self.authority.as_ref()).expect("a cluster with TLS");
        let node = &self.members[member_index].node;
        store_pair(node, &authority.issue(node.name(), node.address(), validity));
    }

    /// Gives a member a peer certificate from the cluster's CA that names another host.
    pub(crate) fn certify_as_other_host(&self, member_index: usize, name: &str, address: Ipv4Addr) {
        let authority = self.authority.as_ref().expect("a cluster with TLS");
        let pair = authority.issue_without_loopback(name, address);
        self.members[member_index].node.write(&format!("{PKI}/peer.crt"), &pair.certificate);
        self.members[member_index].node.write(&format!("{PKI}/peer.key"), &pair.key);
    }

    /// Replaces a member's binaries with those of another version.
    pub(crate) fn replace_binaries(&self, member_index: usize, version: &str) {
        for program in ["etcd", "etcdctl"] {
            let binary =
                fs::read(programs(version).join(program)).expect("a program of etcd can be read");
            self.members[member_index].node.write(&format!("/usr/local/bin/{program}"), &binary);
        }
    }

    /// Returns the member's client URL, as other hosts reach it.
    pub(crate) fn url(&self, member_index: usize) -> String {
        let member = &self.members[member_index];
        format!("{}://{}:2379", member.scheme, member.node.address())
    }

    /// Whether the member's `/health` reports healthy over the network.
    pub(crate) fn healthy(&self, member_index: usize) -> bool {
        let url = format!("{}/health", self.url(member_index));
        let argv = [&["curl", "-s", "--max-time", "3"], self.curl_tls(), &[&url]].concat();
        let output = self.client().run(&argv, &[]);
        String::from_utf8_lossy(&output.stdout).replace(' ', "").contains("\"health\":\"true\"")
    }

    /// Returns the TLS flags that curl needs on any node of the cluster.
    pub(crate) fn curl_tls(&self) -> &'static [&'static str] {
        if self.plan.tls {
            &[
                "--cacert",
                "/etc/etcd/pki/ca.crt",
                "--cert",
                "/etc/etcd/pki/etcd.crt",
                "--key",
                "/etc/etcd/pki/etcd.key",
            ]
        } else {
            &[]
        }
    }

    /// Waits until these members are healthy.
    pub(crate) fn await_health(&self, member_indexes: &[usize]) {
        self.await_that("healthy members", || member_indexes.iter().all(|who| self.healthy(*who)));
    }

    /// Waits until all members are healthy.
    pub(crate) fn await_all(&self) {
        self.await_health(&(0..self.members.len()).collect::<Vec<_>>());
    }

    /// Waits until a line of the member's journal holds `words`.
    pub(crate) fn await_line(&self, member_index: usize, words: &str) {
        self.await_lines(member_index, words, 1);
    }

    /// Waits until at least `least` lines of the member's journal contain `words`.
    pub(crate) fn await_lines(&self, member_index: usize, words: &str, least: usize) {
        self.await_that(words, || self.members[member_index].node.journal().count(words) >= least);
    }

    /// Waits for a condition. On timeout, fails with the last lines of every journal.
    pub(crate) fn await_that(&self, what: &str, holds: impl Fn() -> bool) {
        let until = Instant::now() + WAIT_TIMEOUT;
        while !holds() {
            assert!(Instant::now() < until, "waited in vain for: {what}\n{}", self.journals());
            thread::sleep(POLL_INTERVAL);
        }
    }

    fn journals(&self) -> String {
        let end = |member: &Member| {
            member.node.store_journal();
            format!(
                "--- {}\n{}",
                member.node.name(),
                member.node.must(&["journalctl", "--no-pager", "-n", "25"])
            )
        };
        self.members.iter().map(end).collect()
    }

    /// Runs etcdctl on a member, against its own loopback.
    pub(crate) fn etcdctl(&self, member_index: usize, arguments: &[&str]) -> Output {
        let endpoint = format!("{}://127.0.0.1:2379", self.members[member_index].scheme);
        let mut environment = vec![("ETCDCTL_API", "3"), ("ETCDCTL_ENDPOINTS", &*endpoint)];
        if self.plan.tls {
            environment.extend([
                ("ETCDCTL_CACERT", "/etc/etcd/pki/ca.crt"),
                ("ETCDCTL_CERT", "/etc/etcd/pki/etcd.crt"),
                ("ETCDCTL_KEY", "/etc/etcd/pki/etcd.key"),
            ]);
        }
        self.members[member_index].node.run(&[&["etcdctl"], arguments].concat(), &environment)
    }

    /// Returns the index of the leader.
    pub(crate) fn leader(&self) -> usize {
        let leads = |member_index: usize| {
            // The etcdctl of 2.3 has no such command.
            if self.plan.gateway().is_none() {
                let url = format!("{}/v2/stats/self", self.url(member_index));
                let output = self.client().run(
                    &[&["curl", "-s", "--max-time", "3"], self.curl_tls(), &[&url]].concat(),
                    &[],
                );
                return String::from_utf8_lossy(&output.stdout).contains("\"StateLeader\"");
            }
            let output = self.etcdctl(member_index, &["endpoint", "status", "-w", "json"]);
            assert!(
                output.status.success(),
                "{}",
                describe_output(&["etcdctl", "endpoint", "status"], &output)
            );
            // The columns of the plain output differ between versions.
            let answers: Value = serde_json::from_slice(&output.stdout).expect("JSON");
            let status = &answers[0]["Status"];
            status["leader"] == status["header"]["member_id"]
        };
        (0..self.members.len())
            .find(|member_index| leads(*member_index))
            .expect("a healthy cluster has a leader")
    }
}

/// Stores a member's own certificate.
fn store_pair(node: &Node, pair: &Pair) {
    node.write(&format!("{PKI}/etcd.crt"), &pair.certificate);
    node.write(&format!("{PKI}/etcd.key"), &pair.key);
}

/// Returns the command line and environment that pass the settings to etcd.
fn argv_and_environment(
    plan: Plan,
    settings: &[(String, String)],
) -> (Vec<String>, Vec<(String, String)>) {
    let program = "/usr/local/bin/etcd".to_owned();
    match plan.settings {
        Settings::Flags => {
            let flags = settings.iter().map(|(flag, value)| format!("--{flag}={value}"));
            (std::iter::once(program).chain(flags).collect(), Vec::new())
        }
        Settings::Environment => {
            let variable = |flag: &str| format!("ETCD_{}", flag.replace('-', "_").to_uppercase());
            (
                vec![program],
                settings.iter().map(|(flag, value)| (variable(flag), value.clone())).collect(),
            )
        }
    }
}
