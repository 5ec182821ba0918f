//! Members that end, stop or restart.

use std::{thread, time::Duration};

use crate::bare::cluster::Cluster;

/// The time that etcd may take to exit.
pub(crate) const EXIT_TIMEOUT: Duration = Duration::from_secs(20);

fn name(cluster: &Cluster, member_index: usize) -> String {
    cluster.members[member_index].node.name().to_owned()
}

/// Ends a member with SIGKILL, and leaves it down.
pub(crate) fn kill(cluster: &mut Cluster, member_index: usize) -> String {
    let unit = &mut cluster.members[member_index].unit;
    unit.task().signal("KILL");
    assert!(unit.await_end(EXIT_TIMEOUT), "a killed etcd ends");
    format!("{} was killed with SIGKILL", name(cluster, member_index))
}

/// Ends a member as `systemctl stop` does, and leaves it down.
pub(crate) fn stop(cluster: &mut Cluster, member_index: usize) -> String {
    cluster.members[member_index].unit.stop();
    format!("{} was stopped", name(cluster, member_index))
}

/// Starts a member that is down, as `systemctl start` does.
pub(crate) fn start(cluster: &mut Cluster, member_index: usize) -> String {
    cluster.members[member_index].unit.start();
    format!("{} was started", name(cluster, member_index))
}

/// Sets the limit of open files of a running member.
pub(crate) fn limit_files(cluster: &Cluster, member_index: usize, files: u32) -> String {
    let pid = cluster.members[member_index].unit.task().pid().to_string();
    cluster.members[member_index].node.must(&[
        "prlimit",
        "--pid",
        &pid,
        &format!("--nofile={files}"),
    ]);
    format!("the running {} got a limit of {files} open files", name(cluster, member_index))
}

/// Starts a member that ended, as systemd does by `Restart=`.
pub(crate) fn revive(cluster: &mut Cluster, member_index: usize) -> String {
    cluster.members[member_index].unit.restart_after_failure();
    format!("{} was started again, as systemd does by `Restart=`", name(cluster, member_index))
}

/// Stops a member with SIGSTOP, and leaves it so.
pub(crate) fn halt(cluster: &Cluster, member_index: usize) -> String {
    cluster.members[member_index].unit.task().signal("STOP");
    format!("{} was stopped with SIGSTOP", name(cluster, member_index))
}

/// Stops a member with SIGSTOP for some time.
pub(crate) fn pause(cluster: &Cluster, member_index: usize, time: Duration) -> String {
    let task = cluster.members[member_index].unit.task();
    task.signal("STOP");
    thread::sleep(time);
    task.wake();
    format!("{} was stopped with SIGSTOP, and woken {time:.1?} later", name(cluster, member_index))
}

/// Stops a member with SIGSTOP while `act` runs, and then resumes it.
pub(crate) fn pause_while(
    cluster: &Cluster,
    member_index: usize,
    act: impl FnOnce() -> String,
) -> String {
    let task = cluster.members[member_index].unit.task();
    task.signal("STOP");
    let done = act();
    task.wake();
    format!("{} was stopped with SIGSTOP, {done}, and it was woken", name(cluster, member_index))
}

/// Restarts all members, one after the other, each once the one before is healthy.
pub(crate) fn rolling_restart(cluster: &mut Cluster) -> String {
    for member_index in 0..cluster.members.len() {
        cluster.members[member_index].unit.stop();
        cluster.members[member_index].unit.start();
        cluster.await_all();
    }
    "all members were restarted, one after the other, each once the one before was healthy"
        .to_owned()
}
