//! Finds out which programs use the CPUs and disks, from `stat`, `io` and `cgroup` in `/proc/PID`.
//!
//! It never reads `cmdline`: arguments can hold passwords, and reading them can block.
//!
//! When a process ends, the kernel adds its counters to those of its parent. What was counted for
//! the child is therefore subtracted from the parent's increase, and the rest goes to the child.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::PathBuf,
};

use super::{
    cgroup,
    procfs::{Root, Stat, number_after},
    usage::{Amount, Program, Usages},
};

/// The most processes that are followed. Each takes about 300 bytes.
const MAX_PROCESSES: usize = 32_768;

/// The most new processes that are read between two scans at one time.
const MAX_NEW_PROCESSES: u32 = 32;

/// The disk counters of a process that seems idle are read in one of this many scans.
const IDLE_SCANS: u64 = 5;

/// A process that is first seen this long after a later one started was missed before, so its
/// counters are not recent.
const NEW_WITHIN_CLOCK_TICKS: u64 = 500;

/// The most ancestors that are searched for the one that received a finished process's counters.
const MAX_ANCESTORS: usize = 64;

/// The kernel threads that work for other processes, which already account for the writes.
const FLUSHERS: &[&str] = &["kworker", "jbd2", "flush-", "xfsaild", "btrfs-", "txg_sync", "z_wr_"];

/// A process as it was last read.
#[derive(Debug, Default)]
struct Process {
    stat: Stat,
    program: Program,
    /// The counters, including those of finished children.
    total: Amount,
    /// The counters without finished children. The kernel tells the disk traffic apart only for
    /// each thread, so for a process with several threads it includes that of children.
    own: Amount,
    /// The increase that came from finished children and is not attributed yet.
    from_children: Amount,
    /// The last scan in which it used a disk.
    last_disk_scan: Option<u64>,
    /// Whether it is etcd, the recorder, one of the recorder's children or one of [`FLUSHERS`].
    is_left_out: bool,
}

/// The processes of a host.
#[derive(Debug)]
pub struct Processes {
    root: Root,
    own_pid: u32,
    etcd_pid: Option<u32>,
    known: BTreeMap<u32, Process>,
    /// The processes that started since the last scan.
    young: BTreeSet<u32>,
    last_pid: Option<u32>,
    /// The latest start of a process at the last scan.
    newest_start: Option<u64>,
    scans: u64,
    used: Usages,
}

impl Processes {
    /// Creates the list for the host whose file system is at `root`. `own_pid` is the recorder.
    pub fn new(root: PathBuf, own_pid: u32) -> Self {
        Self {
            root: Root(root),
            own_pid,
            etcd_pid: None,
            known: BTreeMap::new(),
            young: BTreeSet::new(),
            last_pid: None,
            newest_start: None,
            scans: 0,
            used: Usages::default(),
        }
    }

    /// Leaves out this process, which is etcd.
    pub fn leave_out_etcd(&mut self, pid: u32) {
        self.etcd_pid = Some(pid);
        if let Some(process) = self.known.get_mut(&pid) {
            process.is_left_out = true;
            // A new etcd is counted as any program until it is recognised.
            self.used.subtract(&process.program, process.own);
        }
    }

    /// Whether the disk traffic of other users' processes can be read.
    pub fn sees_all(&self) -> bool {
        self.root.text("/proc/1/io").is_some() && rustix::process::geteuid().is_root()
    }

    /// Returns the IDs of the processes whose name is wanted.
    pub(super) fn named(&self, is_wanted: fn(&str) -> bool) -> Vec<u32> {
        let found = self.known.iter().filter(|(_, process)| is_wanted(&process.stat.name));
        found.map(|(pid, _)| *pid).collect()
    }

    /// Yields the programs that were in uninterruptible sleep at the last scan, usually for a disk.
    pub(super) fn blocked(&self) -> impl Iterator<Item = &Program> {
        self.known.values().filter(|it| it.stat.state == 'D').map(|process| &process.program)
    }

    /// Reads the processes that started since the last scan, so that one which ends before the next
    /// scan is known by its name. This costs one small file if there is none.
    pub fn read_new(&mut self) {
        let newest = self.root.text("/proc/loadavg").and_then(|text| {
            text.split_ascii_whitespace().nth(4).and_then(|pid| pid.parse::<u32>().ok())
        });
        if let (Some(last), Some(newest)) = (self.last_pid, newest) {
            let first = last.max(newest.saturating_sub(MAX_NEW_PROCESSES)).saturating_add(1);
            self.young.extend((first..=newest).filter(|pid| !self.known.contains_key(pid)));
        }
        self.last_pid = newest;
        let young = std::mem::take(&mut self.young).into_iter().rev();
        let young: Vec<u32> = young.take(MAX_NEW_PROCESSES as usize).collect();
        self.young = young.into_iter().rev().filter(|pid| self.read(*pid)).collect();
    }

    /// Reads all processes, and returns what they used since the last scan.
    pub fn scan(&mut self) -> Usages {
        self.scans += 1;
        let pids = self.root.ids("/proc");
        let running: BTreeSet<u32> = pids.into_iter().filter(|pid| self.read(*pid)).collect();
        let ended = self.known.keys().copied().filter(|pid| !running.contains(pid)).collect();
        self.attribute_to_children(ended);
        self.young.clear();
        self.newest_start = self.known.values().map(|process| process.stat.started).max();
        std::mem::take(&mut self.used)
    }

    /// Reads a process and counts what it used itself. Returns false if it is gone.
    fn read(&mut self, pid: u32) -> bool {
        let folder = format!("/proc/{pid}");
        let Some(stat) = self.root.stat(&folder).filter(|stat| !stat.is_thread) else {
            return false;
        };
        let is_known = match self.known.get(&pid) {
            // The ID was given to another process, which the next scan will find.
            Some(process) if process.stat.started != stat.started => return false,
            None if self.known.len() >= MAX_PROCESSES => return false,
            known => known.is_some(),
        };
        let process = self.known.entry(pid).or_default();
        let is_due = (self.scans + u64::from(pid)).is_multiple_of(IDLE_SCANS);
        let used_disk = process.last_disk_scan.is_some_and(|at| self.scans - at <= IDLE_SCANS);
        let is_active = stat != process.stat || stat.state != 'S' || used_disk;
        if !is_active && !is_due {
            return true;
        }
        if !is_known || stat.name != process.stat.name || is_active && is_due {
            process.program = program_of(&self.root, &folder, &stat);
        }
        process.is_left_out = [Some(self.own_pid), self.etcd_pid].contains(&Some(pid))
            || stat.parent == self.own_pid
            || stat.is_kernel_thread && FLUSHERS.iter().any(|name| stat.name.starts_with(name));
        let (total, own) = counters(&self.root, pid, &stat, process);
        let is_new = |newest| stat.started.saturating_add(NEW_WITHIN_CLOCK_TICKS) >= newest;
        if is_known || self.newest_start.is_some_and(is_new) {
            let increase = total.minus(process.total);
            let has_reaped = stat.child_faults != process.stat.child_faults;
            let from_children = match (has_reaped, stat.threads) {
                (false, _) => Amount::default(),
                (true, 1) => increase.minus(own.minus(process.own)),
                (true, _) => {
                    Amount { cpu_ms: increase.minus(own.minus(process.own)).cpu_ms, ..increase }
                }
            };
            process.from_children = process.from_children.plus(from_children);
            if increase.disk_bytes() > 0 {
                process.last_disk_scan = Some(self.scans);
            }
            if !process.is_left_out {
                self.used.add(&process.program, increase.minus(from_children));
            }
        }
        (process.stat, process.total, process.own) = (stat, total, own);
        true
    }

    /// Removes the processes that ended, and attributes what their parents received from them.
    fn attribute_to_children(&mut self, ended: Vec<u32>) {
        let mut ended: BTreeMap<u32, Process> =
            ended.into_iter().filter_map(|pid| self.known.remove_entry(&pid)).collect();
        let mut families: BTreeMap<u32, Vec<u32>> = BTreeMap::new();
        for (pid, process) in &ended {
            let parent_of = |pid: &u32| Some(ended.get(pid)?.stat.parent);
            let ancestors = std::iter::successors(Some(process.stat.parent), parent_of);
            families
                .entry(ancestors.take(MAX_ANCESTORS).last().unwrap_or(1))
                .or_default()
                .push(*pid);
        }
        let mut families: BTreeMap<u32, Vec<Process>> = families
            .into_iter()
            .map(|(parent, pids)| (parent, pids.iter().filter_map(|it| ended.remove(it)).collect()))
            .collect();
        for (parent, children) in &families {
            // The scan may have read the parent just before the child ended.
            self.read(*parent);
            let counted = children.iter().map(|child| child.total.minus(child.from_children));
            self.subtract_from_ancestors(*parent, counted.fold(Amount::default(), Amount::plus));
        }
        for (pid, parent) in &mut self.known {
            let rest = std::mem::take(&mut parent.from_children);
            if rest == Amount::default() || parent.is_left_out {
                continue;
            }
            let children = families.remove(pid).unwrap_or_default();
            let cpu = Amount { cpu_ms: rest.cpu_ms, ..Amount::default() };
            let sizes: [fn(Amount) -> u64; 2] = [|amount| amount.cpu_ms, Amount::disk_bytes];
            for (part, size) in [cpu, rest.minus(cpu)].into_iter().zip(sizes) {
                // A child that was never seen at work is not blamed: its parent stands for it.
                let seen_at_work = children.iter().filter(|child| size(child.own) > 0);
                let user = seen_at_work.max_by_key(|child| size(child.own)).unwrap_or(parent);
                if !user.is_left_out {
                    self.used.add(&user.program, part);
                }
            }
        }
    }

    /// Subtracts what was counted for finished processes from what their parent received. The
    /// counters of an orphan go to an ancestor further up.
    fn subtract_from_ancestors(&mut self, mut pid: u32, mut counted: Amount) {
        for _ in 0..MAX_ANCESTORS {
            let Some(process) = self.known.get_mut(&pid) else { return };
            let received = process.from_children;
            process.from_children = received.minus(counted);
            (pid, counted) = (process.stat.parent, counted.minus(received));
        }
    }
}

fn program_of(root: &Root, folder: &str, stat: &Stat) -> Program {
    if stat.is_kernel_thread {
        // The kernel has a thread for each CPU or disk, such as `ksoftirqd/3`.
        let name = stat.name.split('/').next().unwrap_or_default();
        return Program { name: name.to_owned(), unit: None };
    }
    let unit = root.text(&format!("{folder}/cgroup")).and_then(|text| cgroup::unit(root, &text));
    Program { name: stat.name.clone(), unit }
}

/// Returns the counters of a process with and without those of its finished children.
fn counters(root: &Root, pid: u32, stat: &Stat, last: &Process) -> (Amount, Amount) {
    let traffic = |file: String| {
        let text = (!stat.is_kernel_thread).then(|| root.text(&file))??;
        let bytes_read = number_after(&text, "read_bytes:")?;
        Some(Amount { cpu_ms: 0, bytes_read, bytes_written: number_after(&text, "write_bytes:")? })
    };
    let total = traffic(format!("/proc/{pid}/io")).unwrap_or(last.total);
    let own = if total.disk_bytes() == last.total.disk_bytes() {
        last.own
    } else if stat.threads == 1 && stat.child_faults > 0 {
        traffic(format!("/proc/{pid}/task/{pid}/io")).unwrap_or(last.own)
    } else {
        total
    };
    let all_cpu_ms = stat.cpu_ms.saturating_add(stat.child_cpu_ms);
    (Amount { cpu_ms: all_cpu_ms, ..total }, Amount { cpu_ms: stat.cpu_ms, ..own })
}
