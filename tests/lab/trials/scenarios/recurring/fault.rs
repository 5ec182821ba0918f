//! Causes the episodes of a recurring fault.

use std::{fs, thread, time::Duration};

use super::{
    clients::prepare_lists,
    host::{DISK_MIB_PER_SEC, Host, Limits, join},
};
use crate::{
    bare::{
        cluster::{Cluster, DATA},
        faults::{
            network::{Traffic, Way, cut, flap, heal},
            process::pause,
        },
        task::Task,
    },
    trials::lot::watch::{Fault, Kind},
};

/// The CPU time that etcd and its neighbour share in each second. etcd alone needs a quarter of it.
const CPU_LIMIT_MS: u32 = 150;

/// The pipe through which the job runner of a node is told to run its job.
const START_JOB: &str = "/run/start-job";

/// A fault that is ready for its first episode.
pub(super) struct Injector<'a> {
    fault: &'a Fault,
    cluster: &'a Cluster,
    member: usize,
    limits: &'a Limits,
    /// The host of the job that causes the fault, and the process that starts that job.
    runner: Option<(&'a Host, Task)>,
}

impl<'a> Injector<'a> {
    /// Prepares a fault of `member`, which runs on `host`.
    pub(super) fn new(
        fault: &'a Fault,
        cluster: &'a Cluster,
        (member, host, limits): (usize, &'a Host, &'a Limits),
        clients: &'a Host,
    ) -> Self {
        let (secs, strength) = (fault.length_secs, fault.strength);
        let job = match (fault.kind, &fault.neighbour) {
            (Kind::Disk, Some(job)) => {
                // An fsync waits for the neighbour's current block: 0.4, 0.8 or 1.1 s.
                let block_mib = 3 * strength;
                let blocks = secs * u64::from(DISK_MIB_PER_SEC) / block_mib;
                let joins = host.install(job, "dd") + &join(limits.disk.path());
                let flags = format!("bs={block_mib}M count={blocks} oflag=direct conv=notrunc");
                Some((
                    host,
                    format!("{joins}exec {} if=/dev/zero of={DATA}/copy {flags}", job.program),
                ))
            }
            (Kind::Cpu, Some(job)) => {
                limits.cpu.write("cpu.cfs_period_us", "1000000");
                limits.cpu.write("cpu.cfs_quota_us", &(CPU_LIMIT_MS * 1000).to_string());
                let joins = host.install(job, "sha256sum") + &join(limits.cpu.path());
                let workers = format!("{} /dev/zero & ", job.program).repeat(count(8 * strength));
                Some((host, format!("exec timeout {secs} sh -c '{joins}{workers}wait'")))
            }
            (Kind::Lists, _) => {
                let lists = format!("{} & ", prepare_lists(cluster, member));
                let lists = lists.repeat(count(8 + 4 * strength));
                let burst =
                    format!("timeout {secs} sh -c 'while :; do {lists}wait; sleep 1; done'");
                Some((clients, clients.preferred(&burst)))
            }
            _ => None,
        };
        let runner = job.map(|(host, script)| (host, start_runner(host, &script)));
        Self { fault, cluster, member, limits, runner }
    }

    /// Causes one episode, and returns at its end.
    pub(super) fn cause_episode(&self) {
        let (cluster, member) = (self.cluster, self.member);
        let length = Duration::from_secs(self.fault.length_secs);
        match self.fault.kind {
            Kind::Disk | Kind::Cpu | Kind::Lists => {
                let (host, _) = self.runner.as_ref().expect("the fault has a job");
                fs::write(host.node.path(START_JOB), "\n").expect("the job runner listens");
                thread::sleep(length);
            }
            Kind::Stop => drop(pause(cluster, member, length)),
            Kind::Freeze => {
                self.limits.freezer.write("freezer.state", "FROZEN");
                thread::sleep(length);
                self.limits.freezer.write("freezer.state", "THAWED");
            }
            Kind::LinkDown => drop(flap(cluster, member, 1, length, Duration::ZERO)),
            Kind::PacketLoss => {
                cut(cluster, member, Traffic::Peers, Way::Both);
                thread::sleep(length);
                heal(cluster, member);
            }
        }
    }
}

fn count(number: u64) -> usize {
    usize::try_from(number).expect("a small number")
}

/// Starts a process that runs a job on request. As with cron, the kernel adds what a finished job
/// used to the totals of this parent, which must not be blamed for it.
fn start_runner(host: &Host, script: &str) -> Task {
    host.node.write("/etc/job.sh", script.as_bytes());
    host.node.shell(&format!("mkfifo {START_JOB}; cp /bin/sh /usr/local/bin/jobrunner"));
    let serve = format!("while read -r _ <{START_JOB}; do sh /etc/job.sh >/dev/null 2>&1; done");
    host.start(&host.preferred(&format!("jobrunner -c '{serve}'")))
}
