//! Tickets from PostgreSQL hosts on which Patroni uses the cluster.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
    sync::{Arc, LazyLock},
};

use super::site::{Site, wait};
use crate::{
    cluster::programs,
    dice::Dice,
    node::{Blueprint, Node},
    program::must,
    task::Task,
    tls::GOOD,
};

/// Patroni's Python packages, which pip fetches into the build folder once.
static PACKAGES: LazyLock<PathBuf> = LazyLock::new(|| {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("patroni");
    if !folder.join("bin/patroni").exists() {
        let mut pip = Command::new("/usr/bin/python3");
        pip.args(["-m", "pip", "install", "-q", "patroni[etcd3]==4.1.5", "psycopg2-binary"]);
        let status = pip.arg("--target").arg(&folder).status().expect("Python can be started");
        assert!(status.success(), "pip could not fetch Patroni");
    }
    folder
});

/// A host with Patroni and PostgreSQL.
struct Database {
    /// Declared before `node` so that it is dropped first.
    _patroni: Task,
    node: Arc<Node>,
}

impl Database {
    /// Starts pg1, which has a log folder, or pg2, which shares its output with PostgreSQL.
    fn start(site: &Site, number: u8) -> Self {
        let name = format!("pg{number}");
        let address = site.hosts.network.address(usize::from(number) + 9);
        let programs = programs("3.5.30");
        let blueprint = Blueprint { name: &name, address, programs: Some(&programs), disk: None };
        let node = Arc::new(Node::start(&blueprint, &mut Dice::new(number.into())));
        site.hosts.network.connect(&node);
        let pair = site.hosts.authority.issue(&name, address, GOOD);
        node.write("/etc/patroni/ca.crt", &site.hosts.authority.certificate());
        node.write("/etc/patroni/client.crt", &pair.certificate);
        node.write("/etc/patroni/client.key", &pair.key);
        let log = if number == 1 { "log:\n  dir: /var/log/patroni\n" } else { "" };
        node.write("/etc/patroni/patroni.yml", (configuration(site, &node) + log).as_bytes());
        let into = node.path("/usr/local/patroni");
        must(&["cp", "-r", &PACKAGES.to_string_lossy(), &into.to_string_lossy()], Vec::new());
        node.shell(
            "sed '1s,.*,#!/usr/bin/python3,' /usr/local/patroni/bin/patroni >/usr/local/bin/patroni
             chmod 0755 /usr/local/bin/patroni; chmod 1777 /dev/shm; rm /usr/local/bin/etcd
             echo postgres:x:996:996::/var/lib/postgresql:/bin/sh >>/etc/passwd
             echo postgres:x:996: >>/etc/group
             install -d -o postgres /var/lib/postgresql /var/log/patroni /run/postgresql",
        );
        let start = "exec setpriv --reuid postgres --regid postgres --clear-groups \
                     patroni /etc/patroni/patroni.yml >/var/log/patroni.out 2>&1";
        let environment = [("PYTHONPATH", "/usr/local/patroni"), ("HOME", "/var/lib/postgresql")]
            .map(|(name, value)| (name.to_owned(), value.to_owned()));
        let (on_line, on_end) = (Box::new(|_, _, _: &str| {}), Box::new(|_| {}));
        let patroni = Task::start(&node, &["sh", "-c", start], &environment, on_line, on_end);
        let database = Self { _patroni: patroni, node };
        site.hosts.await_that("a running PostgreSQL", || {
            database.is(if number == 1 { "primary" } else { "replica" })
        });
        database
    }

    /// Whether Patroni's REST API confirms a role.
    fn is(&self, role: &str) -> bool {
        let url = format!("http://{}:8008/{role}", self.node.address());
        self.node.run(&["curl", "-sf", "--max-time", "3", &url], &[]).status.success()
    }
}

fn configuration(site: &Site, node: &Node) -> String {
    let (name, address) = (node.name(), node.address());
    let members: Vec<String> =
        site.hosts.nodes.iter().map(|member| format!("{}:2379", member.address())).collect();
    let members = members.join(",");
    let versions = fs::read_dir("/usr/lib/postgresql").expect("Debian's postgresql is installed");
    let programs = versions.flatten().map(|version| version.path().join("bin")).max();
    let programs = programs.expect("a version of PostgreSQL is installed");
    let programs = programs.display();
    format!(
        "scope: shop
name: {name}
restapi:
  listen: {address}:8008
  connect_address: {address}:8008
etcd3:
  hosts: {members}
  protocol: https
  cacert: /etc/patroni/ca.crt
  cert: /etc/patroni/client.crt
  key: /etc/patroni/client.key
bootstrap:
  dcs: {{ttl: 30, loop_wait: 10, retry_timeout: 10}}
postgresql:
  listen: {address}:5432
  connect_address: {address}:5432
  data_dir: /var/lib/postgresql/data
  bin_dir: {programs}
  pg_hba: [local all all trust, host all all samenet md5, host replication all samenet md5]
  authentication:
    superuser: {{username: postgres, password: lab-superuser-secret}}
    replication: {{username: replicator, password: lab-replication-secret}}
"
    )
}

pub(super) fn pause_of_the_majority(folder: &Path) {
    let site = Site::start(folder);
    let databases = [1, 2].map(|number| Database::start(&site, number));
    wait(20);
    let signal = |name: &str| {
        for member_index in [1, 2] {
            let process = site.hosts.process_of(member_index);
            site.hosts.nodes[member_index].must(&["kill", "-s", name, process.trim()]);
        }
    };
    signal("STOP");
    wait(40);
    signal("CONT");
    let primary = || databases.iter().find(|database| database.is("primary"));
    wait(45);
    site.hosts.await_that("a primary", || primary().is_some());
    let truth = format!(
        "cp2, the leader, and cp3 were paused for 40 s; Patroni demoted pg1; {} is the primary now",
        primary().expect("there is a primary").node.name()
    );
    let nodes = [&*databases[0].node, &*databases[1].node, &*site.hosts.nodes[0]];
    site.collect_on(&nodes, "patroni-pause", &[], &truth);
}

pub(super) fn rolling_restart(folder: &Path) {
    let site = Site::start(folder);
    let database = Database::start(&site, 1);
    wait(20);
    site.rolling_restart();
    wait(45);
    let truth = "the members were restarted one by one under Patroni, which uses https only; \
                 nothing is wrong";
    site.collect("patroni-restart", &[0, 1, 2], truth);
    site.collect_on(&[&*database.node], "patroni-restart", &[], truth);
}
