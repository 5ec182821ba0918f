//! Faults that a procedure repairs. Each scenario runs from a healthy cluster to one that serves
//! its old data again.

use std::{fs, path::Path};

use super::{
    clients::Client,
    hosts::{Hosts, Layout, Setup},
    operator::{BACKUP, Operator},
    steps::Step,
};

/// Large enough for an API server's own objects, and filled in seconds.
const QUOTA: &str = "--quota-backend-bytes=16777216";
const QUOTA_BYTES: u64 = 16_777_216;

/// A fault and the procedure that repairs it.
#[derive(Clone, Copy)]
pub(super) struct Scenario {
    pub(super) name: &'static str,
    members: usize,
    flags: &'static [&'static str],
    fault: fn(&Hosts, &mut [Client]),
    /// The procedure that the report must lead to. Without one, the report's own steps are
    /// followed.
    procedure: Option<&'static str>,
}

const fn scenario(
    name: &'static str,
    fault: fn(&Hosts, &mut [Client]),
    procedure: &'static str,
) -> Scenario {
    Scenario { name, members: 3, flags: &[], fault, procedure: Some(procedure) }
}

/// All scenarios.
pub(super) const ALL: [Scenario; 7] = [
    scenario("replace-member", |hosts, _| ruin(hosts, &[2], wipe), "replace-member"),
    Scenario { members: 1, ..scenario("restore-one", damage_the_only_member, "restore-backup") },
    scenario("restore-three", damage_all_after_backup, "restore-backup"),
    scenario("recover", |hosts, _| ruin(hosts, &[1, 2], lose_for_good), "recover-from-member"),
    scenario("recover-behind", lose_all_but_one_that_is_behind, "recover-from-member"),
    Scenario {
        name: "quota-history",
        members: 3,
        flags: &[QUOTA],
        fault: rewrite_one_value,
        procedure: None,
    },
    Scenario {
        name: "quota-keys",
        members: 3,
        flags: &[QUOTA],
        fault: write_many_keys,
        procedure: None,
    },
];

impl Scenario {
    /// Runs the scenario and returns a summary. The bundles and transcript go to `folder`.
    pub(super) fn play(self, layout: Layout, version: &str, folder: &Path) -> String {
        let hosts = &Hosts::start(Setup {
            layout,
            version,
            members: self.members,
            flags: self.flags,
            api_server_flags: &[],
            has_disks: layout == Layout::Systemd,
        });
        let mut clients = Client::all(hosts);
        let old = write(hosts, &mut clients, 0, "old");
        (self.fault)(hosts, &mut clients);

        let mut operator = Operator::new(hosts, folder);
        let (code, report) = operator.diagnose();
        match self.procedure {
            Some(procedure) => {
                let steps = operator.look_up(procedure);
                operator.follow(&steps, |_| false);
            }
            None => {
                assert_eq!(code, "db.quota-exceeded");
                // The only step that applies under a condition is the one that raises the quota.
                let is_tight = |step: &Step| {
                    !step.says("below 80 percent of the quota")
                        || largest_database(hosts) >= QUOTA_BYTES / 5 * 4
                };
                operator.follow(&report, |step| step.says("skip this if") && is_tight(step));
            }
        }
        hosts.await_health();
        assert_one_cluster(hosts);
        if operator.restarted_clients && !can_bump_revision(hosts) {
            clients.iter_mut().for_each(|client| client.reload(hosts, 0));
        }
        if self.procedure.is_none() {
            assert_room_for_writes(hosts);
        }
        let mut outcome = code;
        for client in clients {
            for member_index in 0..self.members {
                let (names, _) = client.list(hosts, member_index);
                assert!(
                    old.iter().all(|name| names.contains(name)),
                    "{:?} on member {member_index} has only {names:?}",
                    client.store
                );
            }
            // Write more than was lost, so that a revision that went back overtakes the watcher's
            // revision.
            (0..8).for_each(|number| {
                client.write(hosts, number % self.members, &format!("new-{number}"))
            });
            outcome += &format!("; the watcher of {:?} ", client.store);
            outcome += client.assert_nothing_missed(hosts, "new-7");
        }
        outcome
    }
}

/// Each client writes three names by way of a member, and its watcher sees them.
fn write(hosts: &Hosts, clients: &mut [Client], member_index: usize, prefix: &str) -> Vec<String> {
    let names: Vec<String> = (0..3).map(|number| format!("{prefix}-{number}")).collect();
    for client in clients {
        names.iter().for_each(|name| client.write(hosts, member_index, name));
        client.reload(hosts, member_index);
    }
    names
}

/// Members lose their data, and are started again.
fn ruin(hosts: &Hosts, members: &[usize], harm: fn(&Hosts, usize)) {
    for member_index in members {
        hosts.stop(*member_index);
        harm(hosts, *member_index);
    }
    resume_and_fail(hosts, members);
}

fn wipe(hosts: &Hosts, member_index: usize) {
    hosts.nodes[member_index].shell(&format!("rm -r {}/member", hosts.data_dir()));
}

/// Overwrites the head of a member's database.
fn damage(hosts: &Hosts, member_index: usize) {
    hosts.nodes[member_index].shell(&format!(
        "dd if=/dev/zero of={}/member/snap/db bs=4096 count=2 conv=notrunc",
        hosts.data_dir()
    ));
}

/// Takes a member out of a cluster without a leader. On kubeadm an empty one would join again, for
/// its `--initial-cluster-state` is `existing`.
fn lose_for_good(hosts: &Hosts, member_index: usize) {
    if hosts.layout == Layout::Systemd {
        wipe(hosts, member_index)
    } else {
        damage(hosts, member_index)
    }
}

/// Starts members that cannot run, and waits until each has ended once.
fn resume_and_fail(hosts: &Hosts, members: &[usize]) {
    let ends = |member_index: usize| {
        let count = "{ cat /run/systemd/etcd/failures
            for id in $(crictl ps -a --name '^etcd$' -q); do ls /run/containers/$id/exited; done; } | wc -l";
        hosts.nodes[member_index].run(&["sh", "-c", count], &[]).stdout
    };
    let before: Vec<_> =
        members.iter().map(|member_index| (*member_index, ends(*member_index))).collect();
    members.iter().for_each(|member_index| hosts.resume(*member_index));
    hosts.await_that("members that fail to start", || {
        before.iter().all(|(member_index, count)| ends(*member_index) != *count)
    });
}

/// Stops the first member while the others accept writes. Then wipes the others and restarts the
/// first.
fn lose_all_but_one_that_is_behind(hosts: &Hosts, clients: &mut [Client]) {
    // A linearizable read ensures that the member has the earlier writes.
    hosts.etcdctl_stdout(0, "get /lab/");
    hosts.stop(0);
    hosts.await_that("a quorum of two", || hosts.is_healthy(1));
    // The API server uses only the first member, so only the etcd client keeps writing.
    write(hosts, &mut clients[..1], 1, "lost");
    for member_index in [1, 2] {
        hosts.stop(member_index);
        lose_for_good(hosts, member_index);
    }
    hosts.resume(0);
    // Without the survivor, the two empty members would form a new cluster.
    hosts.await_that("a survivor that listens", || {
        hosts.nodes[0].shell("ss -Hltn").contains(":2380")
    });
    resume_and_fail(hosts, &[1, 2]);
}

/// Takes a backup and copies it to all hosts. After more writes, overwrites the start of every
/// database.
fn damage_all_after_backup(hosts: &Hosts, clients: &mut [Client]) {
    hosts.etcdctl_stdout(0, &format!("snapshot save {BACKUP}"));
    let backup = fs::read(hosts.nodes[0].path(BACKUP)).expect("the backup was saved");
    write(hosts, clients, 0, "lost");
    hosts.nodes.iter().for_each(|node| node.write(BACKUP, &backup));
    ruin(hosts, &Vec::from_iter(0..hosts.nodes.len()), damage);
}

/// As `damage_all_after_backup`, and the kubelet has dropped the log of the last good start. With
/// etcd 3.4, nothing then names the members.
fn damage_the_only_member(hosts: &Hosts, clients: &mut [Client]) {
    damage_all_after_backup(hosts, clients);
    let has_first_log = || {
        hosts.nodes[0]
            .run(&["sh", "-c", "ls /var/log/pods/*_etcd-*/etcd/0.log"], &[])
            .status
            .success()
    };
    hosts.await_that("the end of the first log", || !has_first_log());
}

/// Old revisions of one key fill the quota.
fn rewrite_one_value(hosts: &Hosts, _: &mut [Client]) {
    hosts.nodes[0].write("/tmp/value", &vec![b'v'; 700_000]);
    fill(hosts, |_| "put /app/state </tmp/value".to_owned());
}

/// Keys that are each written once fill the quota, so that compaction frees nothing.
fn write_many_keys(hosts: &Hosts, _: &mut [Client]) {
    let value = "v".repeat(6000);
    fill(hosts, |round| {
        let puts: String =
            (0..100).map(|number| format!("put /app/jobs/{round}-{number} {value}\n")).collect();
        hosts.nodes[0].write("/tmp/txn", format!("\n{puts}\n\n").as_bytes());
        "txn </tmp/txn".to_owned()
    });
}

fn fill(hosts: &Hosts, arguments: impl Fn(usize) -> String) {
    let is_refused = |round| {
        String::from_utf8_lossy(&hosts.run_etcdctl(0, &arguments(round)).stderr)
            .contains("database space exceeded")
    };
    assert!((0..100).any(is_refused), "the quota was not reached");
    hosts.await_that("the alarm", || hosts.etcdctl_stdout(0, "alarm list").contains("NOSPACE"));
}

/// The largest DB SIZE of all members, in bytes.
fn largest_database(hosts: &Hosts) -> u64 {
    let status: serde_json::Value =
        serde_json::from_str(&hosts.etcdctl_stdout(0, "endpoint status --cluster -w json"))
            .expect("JSON");
    let sizes = status
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(|member| member["Status"]["dbSize"].as_u64());
    sizes.max().expect("a member tells its size")
}

/// Every host has a started voter of the same cluster, and there is no other member.
pub(super) fn assert_one_cluster(hosts: &Hosts) {
    let list = hosts.etcdctl_stdout(0, "member list");
    assert_eq!(list.lines().count(), hosts.nodes.len(), "{list}");
    for (member_index, node) in hosts.nodes.iter().enumerate() {
        let line = format!(
            ", started, {}, {}, {}, false",
            node.name(),
            hosts.url(member_index, 2380),
            hosts.url(member_index, 2379)
        );
        assert!(list.contains(&line), "{} is no started voter:\n{list}", node.name());
        assert_eq!(
            hosts.etcdctl_stdout(member_index, "member list"),
            list,
            "{} is in another cluster",
            node.name()
        );
    }
}

/// 300 writes of 6 kB succeed, spread over the members, and no alarm is raised.
fn assert_room_for_writes(hosts: &Hosts) {
    for (member_index, node) in hosts.nodes.iter().enumerate() {
        // The gateway takes base64: the key is /more.
        node.write(
            "/tmp/put",
            format!(r#"{{"key":"L21vcmU=","value":"{}"}}"#, "dnZ2".repeat(2000)).as_bytes(),
        );
        let answers = node.shell(&format!(
            "curl -s {} -d @/tmp/put '{}/v3/kv/put?[1-100]'",
            hosts.tls(),
            hosts.url(member_index, 2379)
        ));
        assert_eq!(
            answers.matches("\"revision\"").count(),
            100,
            "writes to {} were refused: {answers}",
            node.name()
        );
    }
    assert_eq!(hosts.etcdctl_stdout(0, "alarm list"), "", "the alarm is back");
}

/// Whether a restore of this release can raise the revision. Watchers are then safe without a
/// restart.
fn can_bump_revision(hosts: &Hosts) -> bool {
    let help = hosts.nodes[0]
        .shell("etcdutl snapshot restore --help 2>&1 || etcdctl snapshot restore --help");
    help.contains("--bump-revision")
}
