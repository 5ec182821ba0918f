//! Tickets from PostgreSQL hosts on which Patroni uses the cluster.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
    sync::{Arc, LazyLock},
    time::Duration,
};

use super::{NOT_AFFECTED, SETTLING_SECONDS, wait};
use crate::{
    bare::{
        cluster::Cluster, faults::process::rolling_restart, node::Node, plan::Plan, task::Task,
    },
    base::{dice::Dice, program::must},
    trials::{
        probe::holds_within,
        scene::Scene,
        site::Site,
        transcript::Transcript,
        truth::{Expected, Truth},
    },
};

/// The cluster of Patroni's hosts, on bare processes.
pub(in crate::trials) const PLAN: Plan = Plan::of("3.5.30").tls();

/// The indexes of pg1 and pg2 among the hosts of the site.
const PG1: usize = 3;
const PG2: usize = 4;

/// The time in which Patroni starts PostgreSQL, or promotes it.
const START_LIMIT: Duration = Duration::from_secs(150);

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
    fn start(cluster: &Cluster, number: u8) -> Self {
        let node = cluster.add_client_host(&format!("pg{number}"), usize::from(number) + 9);
        node.shell(
            "mkdir /etc/patroni; cd /etc/etcd/pki; mv ca.crt /etc/patroni
             mv etcd.crt /etc/patroni/client.crt; mv etcd.key /etc/patroni/client.key; rm -r /etc/etcd",
        );
        let log = if number == 1 { "log:\n  dir: /var/log/patroni\n" } else { "" };
        node.write("/etc/patroni/patroni.yml", (configuration(cluster, &node) + log).as_bytes());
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
        let role = if number == 1 { "primary" } else { "replica" };
        assert!(holds_within(START_LIMIT, || database.is(role)), "pg{number} is no {role}");
        database
    }

    /// Whether Patroni's REST API confirms a role.
    fn is(&self, role: &str) -> bool {
        let url = format!("http://{}:8008/{role}", self.node.address());
        self.node.run(&["curl", "-sf", "--max-time", "3", &url], &[]).status.success()
    }
}

fn configuration(cluster: &Cluster, node: &Node) -> String {
    let (name, address) = (node.name(), node.address());
    let members: Vec<String> =
        cluster.members.iter().map(|member| format!("{}:2379", member.node.address())).collect();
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

fn start_cluster() -> Cluster {
    let cluster = Cluster::start(PLAN, &mut Dice::new(53));
    cluster.await_all();
    cluster
}

/// The leader and another member are paused for 40 s, and Patroni demotes the primary.
pub(in crate::trials) fn pause_of_the_majority(transcript: &Transcript) -> Truth {
    let cluster = &start_cluster();
    let databases = [1, 2].map(|number| Database::start(cluster, number));
    let site = Site::of_cluster(cluster, &[&databases[0].node, &databases[1].node]);
    let mut scene = Scene::open(site, transcript, vec![PG1]);
    wait(SETTLING_SECONDS);
    let leader = cluster.leader();
    let (paused, awake) = ([leader, (leader + 1) % 3], (leader + 2) % 3);
    let tasks = paused.map(|member| cluster.members[member].unit.task());
    tasks.iter().for_each(|task| task.signal("STOP"));
    wait(40);
    tasks.iter().for_each(|task| task.wake());
    scene.note_on(&paused, "etcd was paused for 40 s");
    wait(45);
    scene.await_that("a primary", || databases.iter().any(|database| database.is("primary")));
    let all = scene.collect(&[awake, PG1, PG2], "");
    let over = |says: &[&str]| Expected::cause("healthy.transient", &[]).saying(says);
    scene.expect("pg1", vec![all.part(&[1])], over(&["demoted the primary", "primary again"]));
    scene.expect("pg2", vec![all.part(&[2])], over(&["could not reach etcd"]));
    scene.expect("with a member", vec![all], over(&["demoted the primary", "stalled"]));
    scene.close()
}

/// The members are restarted one by one, which is no fault.
pub(in crate::trials) fn restart_of_each_member(transcript: &Transcript) -> Truth {
    let mut cluster = start_cluster();
    let database = Database::start(&cluster, 1);
    let mut scene = Scene::open(Site::of_cluster(&cluster, &[&database.node]), transcript, vec![0]);
    wait(SETTLING_SECONDS);
    scene.note(&rolling_restart(&mut cluster));
    wait(45);
    let all = scene.collect(&[0, 1, 2, PG1], "");
    let sound = Expected::default().saying(NOT_AFFECTED);
    scene.expect("members", vec![all.part(&[0, 1, 2])], sound.clone());
    scene.expect("pg1", vec![all.part(&[PG1])], sound);
    scene.close()
}
