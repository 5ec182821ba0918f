//! Disks that are full, slow or broken.

use std::{fs, os::unix::fs::MetadataExt, path::Path, sync::Arc};

use crate::bare::{
    cluster::{Cluster, DATA},
    faults::{FaultGuard, group::Group, kernel},
    node::Node,
    task::Task,
};

/// Fills the file system of a member's data with one file.
pub(crate) fn fill(cluster: &Cluster, member_index: usize) -> String {
    let node = &cluster.members[member_index].node;
    // dd fails when the disk is full, which is the goal.
    node.shell(&format!("dd if=/dev/zero of={DATA}/ballast bs=64k 2>&1 || true; sync"));
    format!("the file system of {}'s data was filled up by another file", node.name())
}

/// Uses strace to alter the member's fsyncs, of all files or of one, until the result is dropped.
fn inject(cluster: &Cluster, member_index: usize, file: Option<&str>, change: &str) -> FaultGuard {
    let member = &cluster.members[member_index];
    let pid = member.unit.task().pid().to_string();
    let inject = format!("--inject=fdatasync,fsync:{change}");
    let strace = [
        "strace",
        "-f",
        "-qq",
        "-o",
        "/dev/null",
        "-e",
        "trace=fdatasync,fsync",
        &inject,
        "-p",
        &pid,
    ];
    let file: Vec<&str> = file.map(|file| ["-P", file]).into_iter().flatten().collect();
    let strace = [&strace[..], &file].concat();
    let task = Task::start(
        &Arc::clone(&member.node),
        &strace,
        &[],
        Box::new(|_, _, _| {}),
        Box::new(|_| {}),
    );
    // strace attaches thread by thread, and any thread may be the one that syncs.
    let threads = member.node.path(&format!("/proc/{pid}/task"));
    let is_traced = |thread: &Path| {
        fs::read_to_string(thread.join("status"))
            .is_ok_and(|status| !status.contains("TracerPid:\t0\n"))
    };
    let all = || fs::read_dir(&threads).into_iter().flatten().flatten().map(|thread| thread.path());
    cluster.await_that("strace at every thread of etcd", || {
        all().next().is_some() && all().all(|thread| is_traced(&thread))
    });
    Box::new(task)
}

/// Makes the member's disk syncs longer, until the value is dropped.
pub(crate) fn slow_sync(
    cluster: &Cluster,
    member_index: usize,
    more_us: u64,
) -> (String, FaultGuard) {
    let lasting = inject(cluster, member_index, None, &format!("delay_exit={more_us}"));
    let name = cluster.members[member_index].node.name();
    (
        format!(
            "each fsync and fdatasync of {name} took {} ms longer from here on, by strace",
            more_us / 1000
        ),
        lasting,
    )
}

/// Delays the fsyncs of a member's database but not of its WAL, until the result is dropped.
pub(crate) fn slow_commit(
    cluster: &Cluster,
    member_index: usize,
    more_us: u64,
) -> (String, FaultGuard) {
    let lasting = inject(
        cluster,
        member_index,
        Some("/var/lib/etcd/member/snap/db"),
        &format!("delay_exit={more_us}"),
    );
    let name = cluster.members[member_index].node.name();
    (
        format!(
            "each fsync and fdatasync of {name}'s member/snap/db took {} ms longer from here on, by strace",
            more_us / 1000
        ),
        lasting,
    )
}

/// Lets the member's disk syncs fail, until the value is dropped.
pub(crate) fn fail_sync(cluster: &Cluster, member_index: usize) -> (String, FaultGuard) {
    let lasting = inject(cluster, member_index, None, "error=EIO");
    (
        format!(
            "each fsync and fdatasync of {} failed with EIO from here on, by strace",
            cluster.members[member_index].node.name()
        ),
        lasting,
    )
}

/// Returns a control group's limit on writes to a node's data disk, in `iops` or `bps`. `None` lifts
/// the limit.
pub(crate) fn write_limit(
    node: &Node,
    unit: &str,
    most: Option<u32>,
) -> [(&'static str, String); 2] {
    let device = fs::metadata(node.path(DATA)).expect("the data directory is there").dev();
    // Decodes the device number as packed by glibc's `makedev`.
    let numbers =
        format!("{}:{}", (device >> 8) & 0xfff, (device & 0xff) | ((device >> 12) & 0xfff00));
    let file = if unit == "iops" {
        "blkio.throttle.write_iops_device"
    } else {
        "blkio.throttle.write_bps_device"
    };
    let or = |none: &str| most.map_or(none.to_owned(), |most| most.to_string());
    [
        (file, format!("{numbers} {}", or("0"))),
        ("io.max", format!("{numbers} w{unit}={}", or("max"))),
    ]
}

/// Limits the write IOPS of a member's disk, until the result is dropped.
pub(crate) fn throttle(
    cluster: &Cluster,
    member_index: usize,
    writes_per_second: u32,
) -> (String, FaultGuard) {
    let member = &cluster.members[member_index];
    let limit = write_limit(&member.node, "iops", Some(writes_per_second));
    let group = Group::new("io", &[limit]).add_member(cluster, member_index);
    let description = format!(
        "{}'s disk took at most {writes_per_second} writes a second from here on, by a control group",
        member.node.name()
    );
    (description, Box::new(group))
}

/// The name of the block device under a member's data.
fn device(node: &Node) -> String {
    let mounts = node.shell("cat /proc/mounts");
    let line = mounts
        .lines()
        .find(|line| line.split(' ').nth(1) == Some(DATA))
        .expect("the data lies on a mount");
    line.split(' ').next().unwrap_or_default().trim_start_matches("/dev/").to_owned()
}

/// Makes the file system of a member's data go read-only, as ext4 does by itself after an error.
pub(crate) fn read_only(cluster: &Cluster, member_index: usize) -> String {
    let node = &cluster.members[member_index].node;
    node.shell(&format!("mount -o remount,errors=remount-ro {DATA}"));
    let (device, mark) = (device(node), kernel::mark());
    fs::write(format!("/sys/fs/ext4/{device}/trigger_fs_error"), "1")
        .expect("ext4 can be told to find an error");
    let lines = kernel::copy(node, mark, &[&device]);
    format!(
        "ext4 of {}'s data was told to find an error (`trigger_fs_error`) and went read-only; \
         the kernel's {lines} lines about it went to the node's journal",
        node.name()
    )
}

/// Exhausts the memory that backs a member's frail disk, so that writes of new blocks fail. Call
/// `copy_kernel_log` afterwards to put the kernel's messages in the node's journal.
pub(crate) fn fail_writes(cluster: &Cluster, member_index: usize) -> (String, u64) {
    let node = &cluster.members[member_index].node;
    let mark = kernel::mark();
    node.ballast().fill();
    (
        format!(
            "the memory under {}'s disk was used up: writes of new blocks fail with I/O errors of the kernel",
            node.name()
        ),
        mark,
    )
}

/// Copies the kernel's lines since `mark` about the member's disk to its journal.
pub(crate) fn copy_kernel_log(cluster: &Cluster, member_index: usize, mark: u64) -> String {
    let node = &cluster.members[member_index].node;
    let lines = kernel::copy(node, mark, &[&device(node)]);
    format!("the kernel's {lines} lines about the disk went to {}'s journal", node.name())
}
