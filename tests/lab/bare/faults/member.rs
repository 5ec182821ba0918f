//! Membership changes, leader transfer and maintenance commands.

use crate::{bare::cluster::Cluster, base::program::describe_output};

/// Runs etcdctl on a member; it must succeed.
pub(crate) fn etcdctl(cluster: &Cluster, member_index: usize, arguments: &[&str]) -> String {
    let output = cluster.etcdctl(member_index, arguments);
    assert!(
        output.status.success(),
        "{}",
        describe_output(&[&["etcdctl"], arguments].concat(), &output)
    );
    String::from_utf8_lossy(&output.stdout).into_owned()
}

/// A member's id.
pub(crate) fn id(cluster: &Cluster, member_index: usize) -> String {
    let name = cluster.members[member_index].node.name();
    let list = etcdctl(cluster, member_index, &["member", "list"]);
    let line = list
        .lines()
        .find(|line| line.split(", ").nth(2) == Some(name))
        .expect("the member is in the list");
    line.split(", ").next().unwrap_or_default().to_owned()
}

/// Changes the member list, with retries. etcd rejects changes until the members have been
/// connected for a while (`strict-reconfig-check`, `HealthInterval`: 5 s).
fn change(cluster: &Cluster, member_index: usize, arguments: &[&str]) {
    cluster.await_that("a cluster that lets its members be changed", || {
        let output = cluster.etcdctl(member_index, arguments);
        let is_early = String::from_utf8_lossy(&output.stderr).contains("unhealthy cluster");
        assert!(
            output.status.success() || is_early,
            "{}",
            describe_output(&[&["etcdctl"], arguments].concat(), &output)
        );
        output.status.success()
    });
}

/// Removes member `who` through member `by`, without stopping its process.
pub(crate) fn remove(cluster: &Cluster, member_index: usize, by: usize) -> String {
    let id = id(cluster, member_index);
    change(cluster, by, &["member", "remove", &id]);
    format!(
        "{} ({id}) was removed with `etcdctl member remove`",
        cluster.members[member_index].node.name()
    )
}

/// Runs `member add` for a member that was created with `Cluster::enlarge`.
pub(crate) fn announce(cluster: &Cluster, member_index: usize, by: usize) -> String {
    let (name, peer) = (
        cluster.members[member_index].node.name(),
        format!("--peer-urls={}", cluster.peer_url(member_index)),
    );
    change(cluster, by, &["member", "add", name, &peer]);
    format!("{name} was added with `etcdctl member add`")
}

/// Hands leadership to another member.
pub(crate) fn move_leader(cluster: &Cluster, to: usize) -> String {
    let leader = cluster.leader();
    etcdctl(cluster, leader, &["move-leader", &id(cluster, to)]);
    format!(
        "leadership was moved from {} to {} with `etcdctl move-leader`",
        cluster.members[leader].node.name(),
        cluster.members[to].node.name()
    )
}

/// Defragments every member, one after the other.
pub(crate) fn defragment(cluster: &Cluster) -> String {
    for member_index in 0..cluster.members.len() {
        etcdctl(cluster, member_index, &["defrag"]);
    }
    "all members were defragmented with `etcdctl defrag`, one after the other".to_owned()
}

/// Compacts at the current revision, and returns a description and that revision.
pub(crate) fn compact(cluster: &Cluster, member_index: usize) -> (String, u64) {
    let status = etcdctl(cluster, member_index, &["endpoint", "status", "-w", "json"]);
    let after = status.split_once("\"revision\":").expect("the status has a revision").1;
    let digits: String = after.chars().take_while(char::is_ascii_digit).collect();
    etcdctl(cluster, member_index, &["compact", &digits]);
    (
        format!("the history was compacted at revision {digits}"),
        digits.parse().expect("a revision is a number"),
    )
}
