//! Resource limits for a member, using control groups.

use std::{
    fs,
    path::{Path, PathBuf},
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU32, Ordering},
    },
    thread::{self, JoinHandle},
    time::Duration,
};

use crate::bare::{cluster::Cluster, faults::FaultGuard};

/// The prefix of control group names, followed by this process's id. It differs from that of real
/// hosts, whose groups `sweep` would otherwise remove while they run.
const GROUP: &str = "etcd-triage-fault-";
const TOP: &str = "/sys/fs/cgroup";

/// A control group for one process.
pub(crate) struct Group(PathBuf);

impl Drop for Group {
    fn drop(&mut self) {
        remove(&self.0, &self.0.with_file_name("cgroup.procs"));
    }
}

/// Removes a group and those below it. Their processes move to the root group, because only an
/// empty group can be removed.
fn remove(group: &Path, root_processes: &Path) {
    let entries = fs::read_dir(group).into_iter().flatten().flatten().map(|entry| entry.path());
    entries.filter(|path| path.is_dir()).for_each(|below| remove(&below, root_processes));
    for process in fs::read_to_string(group.join("cgroup.procs")).unwrap_or_default().lines() {
        let _ = fs::write(root_processes, process);
    }
    let _ = fs::remove_dir(group);
}

impl Group {
    /// Creates a group for `controller`, given by its cgroup v2 name. Each limit is a file and its
    /// content, first for cgroup v1 and then for v2.
    pub(crate) fn new(controller: &str, limits: &[[(&str, String); 2]]) -> Self {
        static NUMBER: AtomicU32 = AtomicU32::new(0);
        let name =
            format!("{GROUP}{}-{}", std::process::id(), NUMBER.fetch_add(1, Ordering::Relaxed));
        let first = Path::new(TOP).join(if controller == "io" { "blkio" } else { controller });
        let is_first = first.is_dir();
        let path = if is_first {
            first.join(name)
        } else {
            fs::write(Path::new(TOP).join("cgroup.subtree_control"), format!("+{controller}"))
                .expect("control groups can limit this here");
            Path::new(TOP).join(name)
        };
        sweep(path.parent().unwrap_or(Path::new(TOP)));
        fs::create_dir(&path).expect("a control group can be made");
        let group = Self(path);
        limits.iter().for_each(|limit| group.set(limit));
        group
    }

    /// Returns the folder of the group.
    pub(crate) fn path(&self) -> &Path {
        &self.0
    }

    /// Sets a limit, which is given as for `new`.
    pub(crate) fn set(&self, [first, second]: &[(&str, String); 2]) {
        let (file, content) = if self.0.parent() == Some(Path::new(TOP)) { second } else { first };
        self.write(file, content);
    }

    /// Writes a file of the group.
    pub(crate) fn write(&self, file: &str, content: &str) {
        fs::write(self.0.join(file), content)
            .unwrap_or_else(|error| panic!("{}/{file}: {error}", self.0.display()));
    }

    /// Moves a member's etcd into the group.
    pub(crate) fn add_member(self, cluster: &Cluster, member_index: usize) -> Self {
        let process =
            cluster.members[member_index].unit.task().pid_outside().expect("etcd is running");
        self.write("cgroup.procs", &process.to_string());
        self
    }
}

/// Gives a thread, and all that it starts, the processor weight of a site (`hosts/guard`). With the
/// default weight, a cluster of bare processes starves beside real hosts.
pub(crate) struct SiteWeight(Group);

impl SiteWeight {
    /// Returns `None` without cgroup v1, where no real hosts run either.
    pub(crate) fn for_this_thread() -> Option<Self> {
        Path::new(TOP).join("cpu/cpu.shares").exists().then(|| {
            let group = Group::new("cpu", &[]);
            group.write("cpu.shares", "16384");
            group.write("tasks", "0");
            Self(group)
        })
    }
}

impl Drop for SiteWeight {
    /// The group would move this whole process, and so take other trials out of their groups.
    fn drop(&mut self) {
        let group = self.0.path();
        for task in fs::read_to_string(group.join("tasks")).unwrap_or_default().lines() {
            let _ = fs::write(group.with_file_name("tasks"), task);
        }
    }
}

/// Removes groups left by killed tests. The kernel cleans up everything else of a lab.
fn sweep(groups: &Path) {
    for entry in fs::read_dir(groups).into_iter().flatten().flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        let process = name.strip_prefix(GROUP).and_then(|rest| rest.split('-').next());
        if process.is_some_and(|process| !Path::new("/proc").join(process).exists()) {
            drop(Group(entry.path()));
        }
    }
}

/// Limits a member's etcd to `ms_per_second` of CPU time, until the result is dropped.
pub(crate) fn starve(
    cluster: &Cluster,
    member_index: usize,
    ms_per_second: u32,
) -> (String, FaultGuard) {
    let quota = ms_per_second * 1000;
    let period =
        [("cpu.cfs_period_us", "1000000".to_owned()), ("cpu.max", format!("{quota} 1000000"))];
    let limit = [("cpu.cfs_quota_us", quota.to_string()), ("cpu.max", format!("{quota} 1000000"))];
    let group = Group::new("cpu", &[period, limit]).add_member(cluster, member_index);
    let description = format!(
        "{}'s etcd got {ms_per_second} ms of processor time a second from here on, by a control group",
        cluster.members[member_index].node.name()
    );
    (description, Box::new(group))
}

/// Limits the memory of a member's etcd, until the value is dropped.
pub(crate) fn limit_memory(
    cluster: &Cluster,
    member_index: usize,
    mib: u64,
) -> (String, FaultGuard) {
    let bytes = (mib << 20).to_string();
    let limit = [("memory.limit_in_bytes", bytes.clone()), ("memory.max", bytes)];
    let group = Group::new("memory", &[limit]).add_member(cluster, member_index);
    let description = format!(
        "{}'s etcd got a limit of {mib} MiB of memory, by a control group",
        cluster.members[member_index].node.name()
    );
    (description, Box::new(group))
}

/// Freezes a group for a part of each second.
struct Freezing {
    over: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

impl Drop for Freezing {
    fn drop(&mut self) {
        self.over.store(true, Ordering::Relaxed);
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}

/// Freezes a member's etcd for `first`, and then for `part` of each second, until the value is
/// dropped.
pub(crate) fn freeze(
    cluster: &Cluster,
    member_index: usize,
    first: Duration,
    part: Duration,
) -> (String, FaultGuard) {
    let over = Arc::<AtomicBool>::default();
    let until = Arc::clone(&over);
    let state = [("freezer.state", "THAWED".to_owned()), ("cgroup.freeze", "0".to_owned())];
    let group = Group::new("freezer", &[state]).add_member(cluster, member_index);
    let rest = Duration::from_secs(1).saturating_sub(part);
    let thread = thread::spawn(move || {
        let (file, frozen, thawed) = if group.0.join("freezer.state").exists() {
            ("freezer.state", "FROZEN", "THAWED")
        } else {
            ("cgroup.freeze", "1", "0")
        };
        let mut time = first;
        while !until.load(Ordering::Relaxed) {
            group.write(file, frozen);
            thread::sleep(time);
            group.write(file, thawed);
            thread::sleep(rest);
            time = part;
        }
    });
    let description = format!(
        "{}'s etcd was frozen by a control group for {first:.1?}, and for {part:.1?} of each second from then on",
        cluster.members[member_index].node.name()
    );
    (description, Box::new(Freezing { over, thread: Some(thread) }))
}
