//! A collection leaves no line in the log of any member.

use std::{thread, time::Duration};

use super::{Files, collect_both_ways};
use crate::bare::{cluster::Cluster, healthy, plan::Plan};

/// Parts of the lines that etcd logs when this machine is busy, whoever asks.
const OF_A_BUSY_MACHINE: [&str; 6] = [
    "took too long",
    "trace[",
    "slow fdatasync",
    "sync duration of",
    "failed to send out heartbeat",
    "server is likely overloaded",
];

fn logs(cluster: &Cluster) -> Vec<Vec<String>> {
    let is_kept = |line: &&str| !OF_A_BUSY_MACHINE.iter().any(|words| line.contains(words));
    let logs = cluster.members.iter().map(|member| member.node.journalctl("-u etcd -o cat"));
    logs.map(|log| log.lines().filter(is_kept).map(str::to_owned).collect()).collect()
}

/// Waits until the members have logged their start, and then returns what `act` returns, and the
/// lines that they logged meanwhile.
pub(super) fn logged_during<T>(cluster: &Cluster, act: impl FnOnce() -> T) -> (T, Vec<String>) {
    // Members agree on the cluster's version up to four seconds after the election.
    let (minor, _) = cluster.plan().version.rsplit_once('.').expect("a version has three parts");
    let is_agreed = |line: &String| {
        let version = line.split_once("enabled capabilities for version").map(|(_, rest)| rest);
        version.is_some_and(|version| version.contains(minor))
    };
    cluster.await_that("the end of the start", || {
        let before = logs(cluster);
        thread::sleep(Duration::from_secs(1));
        before.iter().all(|log| log.iter().any(is_agreed)) && logs(cluster) == before
    });
    let before = logs(cluster);
    let result = act();
    let after = logs(cluster).into_iter().zip(before);
    (result, after.flat_map(|(after, before)| after.into_iter().skip(before.len())).collect())
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn asking_the_other_members_leaves_no_line_in_any_log() {
    let cluster = healthy(Plan::of("3.4.23").tls(), 51);
    let node = &cluster.members[0].node;
    let (bundles, lines) = logged_during(&cluster, || collect_both_ways(node));
    assert!(lines.is_empty(), "{lines:#?}");
    for (way, bundle) in bundles {
        let files = Files::of(&bundle);
        assert_eq!(files.count("/metrics/", "etcd_server_has_leader 1"), 6, "{way}");
        assert_eq!(files.count("/http/peer-clock-", "\"OK\":true"), 2, "{way}");
    }
    // A request without a certificate does leave a line.
    let (_, lines) = logged_during(&cluster, || {
        node.run(&["curl", "-sk", &cluster.url(1)], &[]);
        cluster.await_line(1, "rejected connection");
    });
    assert!(!lines.is_empty());
}
