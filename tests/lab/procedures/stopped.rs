//! All members are killed one after the other, each with more writes than the one before. The
//! advice from their files is followed, and every write that the report promised must be there.

use std::path::Path;

use super::{
    hosts::{Hosts, Layout, Setup},
    operator::Operator,
    scenarios::assert_one_cluster,
};

/// The members that lose their data directories, and the advice that must follow.
#[derive(Clone, Copy)]
pub(super) struct Outage {
    pub(super) name: &'static str,
    lost: &'static [usize],
    advice: &'static str,
    /// The field of the report with the index up to which the advice keeps the writes.
    promise: &'static str,
    /// The number of writes that the promise must cover, so that it is worth something.
    least_promised: usize,
}

/// The number of writes that all members get, and the number that the first one misses.
const WRITES: usize = 5;

/// All outages. A member writes its commit late, so a recovery may not promise its last write.
pub(super) const ALL: [Outage; 3] = [
    Outage {
        name: "files-start",
        lost: &[],
        advice: "start-them",
        promise: "start_keeps",
        least_promised: 2 * WRITES - 1,
    },
    Outage {
        name: "files-recover",
        lost: &[0, 1],
        advice: "recover-from-one",
        promise: "recovery_keeps",
        least_promised: 2 * WRITES - 1,
    },
    Outage {
        name: "files-recover-behind",
        lost: &[1, 2],
        advice: "recover-from-one",
        promise: "recovery_keeps",
        least_promised: WRITES - 1,
    },
];

/// A write that etcd has acknowledged.
struct Write {
    key: String,
    /// Its raft index; a higher one if an API server writes too.
    index: u64,
}

impl Outage {
    /// Plays the outage and returns a summary. The bundles and the transcript go to `folder`.
    pub(super) fn play(self, layout: Layout, version: &str, folder: &Path) -> String {
        let hosts = &Hosts::start(Setup {
            layout,
            version,
            members: 3,
            flags: &[],
            api_server_flags: &[],
            has_disks: false,
        });
        let writes = kill_one_by_one(hosts);
        for member_index in self.lost {
            hosts.nodes[*member_index].shell(&format!("rm -r {}/member", hosts.data_dir()));
        }

        let mut operator = Operator::new(hosts, folder);
        let (code, steps) = operator.diagnose();
        let recovery = operator.report["files"]["recovery"].clone();
        assert_eq!(recovery["advice"], self.advice, "{code}: {recovery:#}");
        let kept_index = recovery[self.promise].as_u64().expect("the report promises an index");
        operator.follow_with_procedure(&steps);
        hosts.await_health();
        assert_one_cluster(hosts);

        let is_promised = |write: &&Write| write.index <= kept_index;
        let promised = writes.iter().filter(is_promised).count();
        assert!(promised >= self.least_promised, "only {promised} writes lie up to {kept_index}");
        let mut kept = 0;
        for member_index in 0..hosts.nodes.len() {
            let data = hosts.etcdctl_stdout(member_index, "get /lab/ --prefix");
            let is_there = |write: &&Write| data.contains(&format!("{0}\nof{0}\n", write.key));
            // A start loses nothing that was acknowledged.
            for write in writes.iter().filter(|it| self.lost.is_empty() || is_promised(it)) {
                assert!(is_there(&write), "member {member_index} lacks {}:\n{data}", write.key);
            }
            kept = writes.iter().filter(is_there).count();
        }
        format!("{code}; of {} writes {promised} were promised and {kept} kept", writes.len())
    }
}

/// Kills the first member after some writes, and the others right after some more, before their
/// databases have the last one. Returns the acknowledged writes.
fn kill_one_by_one(hosts: &Hosts) -> Vec<Write> {
    let key = |number: usize| format!("/lab/{number:02}");
    let put = |number: usize| format!("put {0} of{0}", key(number));
    let write = |member_index: usize, number: usize| {
        hosts.etcdctl_stdout(member_index, &put(number));
        let status = hosts.etcdctl_stdout(member_index, "endpoint status -w json");
        let status: serde_json::Value = serde_json::from_str(&status).expect("the status is JSON");
        let index = status[0]["Status"]["raftIndex"].as_u64().expect("a status has an index");
        Write { key: key(number), index }
    };
    let (prepare, kill) = if hosts.layout == Layout::Systemd {
        ("rm /run/systemd/etcd/wanted", "kill -s KILL $(cat /run/systemd/etcd/pid)")
    } else {
        ("systemctl stop kubelet", "kill -s KILL $(cat /run/pods/etcd/pid)")
    };
    let mut writes: Vec<Write> = (0..WRITES).map(|number| write(0, number)).collect();
    hosts.nodes[0].shell(&format!("{prepare}; {kill}"));
    hosts.await_that("a quorum of two", || hosts.is_healthy(1) && hosts.is_healthy(2));
    let last = 2 * WRITES - 1;
    writes.extend((WRITES..last).map(|number| write(2, number)));
    let next_index =
        writes.last().filter(|_| hosts.layout == Layout::Systemd).map(|it| it.index + 1);
    hosts.nodes[2].shell(&format!("{prepare}; {} {} && {kill}", hosts.etcdctl(2), put(last)));
    writes.push(Write { key: key(last), index: next_index.unwrap_or(u64::MAX) });
    // If the second member leads, this write enters its log and is never committed.
    let unacknowledged = format!("timeout 1 {} put /never acknowledged", hosts.etcdctl(1));
    hosts.nodes[1].shell(&format!("{prepare}; ! {unacknowledged} && {kill}"));
    writes
}
