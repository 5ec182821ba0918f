//! A node with control groups, and the jobs that run in them.

use std::{fs, path::Path, sync::Arc};

use crate::{
    bare::{
        cluster::{Cluster, DATA},
        faults::{disk::write_limit, group::Group},
        node::Node,
        task::Task,
    },
    trials::lot::watch::Job,
};

/// The bandwidth of each member's disk, in MiB a second.
pub(super) const DISK_MIB_PER_SEC: u32 = 8;

/// CPU weights. Other work on this machine has 1024, and must not look like a fault.
const ETCD_WEIGHT: u32 = 8192;
const OBSERVER_WEIGHT: u32 = 3072;

/// The program on each host that runs its arguments with a high CPU weight.
pub(super) const PREFERRED: &str = "/usr/local/bin/preferred";

/// The hierarchies in which systemd keeps its units.
const UNIT_HIERARCHIES: [&str; 2] = ["systemd", "unified"];

/// Writes 128 KiB and computes for about 20 ms in each second.
const INNOCENT: &str = "use Fcntl; sysopen(F, $ARGV[0], O_WRONLY | O_CREAT | O_DSYNC) or die; \
    for (;;) { sysseek(F, 32768 * ($n++ % 64), 0); syswrite(F, 'x' x 32768); \
    $sum += sqrt for 1 .. 60000; select(undef, undef, undef, 0.25) }";

/// A node whose programs can read and join control groups.
pub(super) struct Host {
    pub(super) node: Arc<Node>,
    /// The CPU group of the recorder, of Prometheus and of clients.
    observers: Group,
    units: [Group; 2],
}

/// The control groups of a member's etcd.
pub(super) struct Limits {
    pub(super) cpu: Group,
    pub(super) disk: Group,
    pub(super) freezer: Group,
}

impl Limits {
    /// Gives a member's etcd its CPU weight, and limits the bandwidth of its disk.
    pub(super) fn new(cluster: &Cluster, member: usize) -> Self {
        let bytes = Some(DISK_MIB_PER_SEC << 20);
        let bandwidth = write_limit(&cluster.members[member].node, "bps", bytes);
        Self {
            cpu: weighted(ETCD_WEIGHT).add_member(cluster, member),
            disk: Group::new("io", &[bandwidth]).add_member(cluster, member),
            freezer: Group::new("freezer", &[]).add_member(cluster, member),
        }
    }
}

fn weighted(weight: u32) -> Group {
    let group = Group::new("cpu", &[]);
    group.write("cpu.shares", &weight.to_string());
    group
}

/// Returns the shell command by which a shell moves itself into a group.
pub(super) fn join(group: &Path) -> String {
    format!("echo $$ >{}/cgroup.procs; ", group.display())
}

impl Host {
    /// Mounts this machine's hierarchies of control groups in the node.
    pub(super) fn new(node: &Arc<Node>) -> Self {
        let mounts = fs::read_to_string("/proc/mounts").expect("the kernel lists mounts");
        let mut script = "mount -t tmpfs cgroup /sys/fs/cgroup".to_owned();
        for name in ["cpu", "blkio", "freezer"].into_iter().chain(UNIT_HIERARCHIES) {
            let path = format!("/sys/fs/cgroup/{name}");
            let real = fs::canonicalize(&path).expect("the trial needs cgroup v1 in hybrid mode");
            let mut lines = mounts.lines().map(|line| line.split(' ').collect::<Vec<_>>());
            let mount = lines.find(|fields| Path::new(fields[1]) == real).expect("it is mounted");
            script += &format!("; mkdir {path}; mount -t {} -o {} none {path}", mount[2], mount[3]);
        }
        node.shell(&script);
        let units = UNIT_HIERARCHIES.map(|hierarchy| Group::new(hierarchy, &[]));
        let host = Self { node: Arc::clone(node), observers: weighted(OBSERVER_WEIGHT), units };
        node.write(PREFERRED, format!("#!/bin/sh\n{}\n", host.preferred("\"$@\"")).as_bytes());
        node.must(&["chmod", "0755", PREFERRED]);
        host
    }

    /// Returns a shell command that runs `command` with a high CPU weight.
    pub(super) fn preferred(&self, command: &str) -> String {
        format!("{}exec {command}", join(self.observers.path()))
    }

    /// Starts a shell command whose output is of no interest.
    pub(super) fn start(&self, script: &str) -> Task {
        let argv = ["sh", "-ec", script];
        Task::start(&self.node, &argv, &[], Box::new(|_, _, _| {}), Box::new(|_| {}))
    }

    /// Installs a program under the job's name. Returns the shell command that joins its unit.
    pub(super) fn install(&self, job: &Job, program: &str) -> String {
        self.node.shell(&format!("cp $(command -v {program}) /usr/local/bin/{}", job.program));
        let Some(unit) = &job.unit else { return String::new() };
        let create = |hierarchy: &Group| {
            let group = hierarchy.path().join("system.slice").join(unit);
            fs::create_dir_all(&group).expect("a control group can be made");
            join(&group)
        };
        self.units.iter().map(create).collect()
    }

    /// Starts the job that uses etcd's disk and the CPU a little, all the time.
    pub(super) fn start_innocent(&self, job: &Job, limits: &Limits) -> Task {
        self.node.write("/etc/innocent.pl", INNOCENT.as_bytes());
        let joins = self.install(job, "perl") + &join(limits.disk.path());
        self.start(&format!("{joins}exec {} /etc/innocent.pl {DATA}/spool", job.program))
    }
}
