//! Measures the host and etcd's process through `/proc` and the control groups.

use std::path::{Path, PathBuf};

use super::{
    cgroup,
    disk::{DiskMeter, device_of},
    procfs::{MS_PER_CLOCK_TICK, Root, Stat, number_after},
    total::Total,
};
use crate::recording::{Sample, Signal};

/// etcd's process. The start time tells it from a later process with the same ID.
#[derive(Debug)]
struct Etcd {
    folder: String,
    started: u64,
    /// The text of `/proc/PID/cgroup`, from which the two lists of files are derived.
    groups: String,
    cpu_stat_files: Vec<String>,
    freezer_files: Vec<String>,
}

/// Measures the signals that do not come from etcd's metrics.
#[derive(Debug)]
pub struct HostMeter {
    root: Root,
    device: Option<String>,
    disk: DiskMeter,
    etcd: Option<Etcd>,
    /// Whether etcd's process was ever seen, so that not seeing it means that it does not run.
    has_seen_etcd: bool,
    was_paused: bool,
    cpu_wait_ns: Total,
    throttled_us: Total,
}

impl HostMeter {
    /// Creates a meter for the host whose file system is at `root`.
    pub fn new(root: PathBuf) -> Self {
        Self {
            root: Root(root),
            device: None,
            disk: DiskMeter::default(),
            etcd: None,
            has_seen_etcd: false,
            was_paused: false,
            cpu_wait_ns: Total::default(),
            throttled_us: Total::default(),
        }
    }

    /// Measures the disk that holds `folder` from now on.
    pub fn follow_disk_of(&mut self, folder: &Path) {
        self.device = device_of(&self.root, folder).or(self.device.take());
    }

    /// Returns the name of etcd's disk, if it is known.
    pub fn device(&self) -> Option<&str> {
        self.device.as_deref()
    }

    /// Measures this process as etcd from now on.
    pub fn follow_process(&mut self, pid: u32) {
        let folder = format!("/proc/{pid}");
        self.etcd = self.root.stat(&folder).map(|stat| Etcd {
            folder,
            started: stat.started,
            groups: String::new(),
            cpu_stat_files: Vec::new(),
            freezer_files: Vec::new(),
        });
        self.has_seen_etcd |= self.etcd.is_some();
        self.cpu_wait_ns.forget_counters();
    }

    /// Whether the process that is measured as etcd still runs.
    pub fn has_process(&self) -> bool {
        self.etcd_stat().is_some()
    }

    fn etcd_stat(&self) -> Option<Stat> {
        let etcd = self.etcd.as_ref()?;
        let stat = self.root.stat(&etcd.folder)?;
        (stat.started == etcd.started && !stat.is_zombie()).then_some(stat)
    }

    /// Checks whether etcd is paused, so that the next sample also shows a pause that is over.
    pub fn check_for_pause(&mut self) {
        let (Some(etcd), Some(stat)) = (&self.etcd, self.etcd_stat()) else { return };
        // A tracer stops single threads at their system calls, while a debugger stops all.
        let is_debugged = || {
            let threads = self.root.ids(&format!("{}/task", etcd.folder)).into_iter();
            let mut stats =
                threads.filter_map(|id| self.root.stat(&format!("{}/task/{id}", etcd.folder)));
            stats.all(|thread| thread.state == 't')
        };
        let is_frozen =
            |file: &String| self.root.text(file).is_some_and(|it| cgroup::is_frozen(&it));
        self.was_paused |= stat.state == 'T'
            || stat.state == 't' && is_debugged()
            || etcd.freezer_files.iter().any(is_frozen);
    }

    /// Sets the signals of the host and of etcd's process in a sample.
    pub fn measure(&mut self, sample: &mut Sample) {
        let mut set = |signal, value: Option<u64>| {
            sample.set(signal, value.and_then(|value| i64::try_from(value).ok()));
        };
        let root = &self.root;
        let cpu = root.text("/proc/stat").and_then(|text| cpu_ms(&text));
        set(Signal::CpuTotalMs, cpu.map(|[total, ..]| total));
        set(Signal::CpuBusyMs, cpu.map(|[_, busy, _]| busy));
        set(Signal::CpuStealMs, cpu.map(|[.., steal]| steal));
        set(Signal::CpuPressureMs, pressure_ms(root, "cpu"));
        set(Signal::IoPressureMs, pressure_ms(root, "io"));
        set(Signal::MemoryPressureMs, pressure_ms(root, "memory"));
        set(Signal::SwappedPages, swapped_pages(root));
        set(Signal::Retransmissions, retransmissions(root));
        let disk = self.disk.measure(root, self.device.as_deref());
        // `/proc/diskstats` counts sectors of 512 bytes on every disk.
        set(Signal::DiskKibRead, disk.map(|disk| disk.sectors_read / 2));
        set(Signal::DiskKibWritten, disk.map(|disk| disk.sectors_written / 2));
        set(Signal::DiskBusyMs, disk.map(|disk| disk.busy_ms));

        let runs = self.has_process();
        set(Signal::EtcdRuns, self.has_seen_etcd.then_some(runs.into()));
        if runs {
            self.read_groups();
            self.check_for_pause();
            set(Signal::EtcdPaused, Some(self.was_paused.into()));
            set(Signal::EtcdCpuWaitMs, self.cpu_wait_ns().map(|ns| ns / 1_000_000));
            set(Signal::EtcdThrottledMs, self.throttled_us().map(|us| us / 1000));
        }
        self.was_paused = false;
    }

    /// Follows etcd into other control groups, since a limit may be set by moving it.
    fn read_groups(&mut self) {
        let Some(etcd) = &mut self.etcd else { return };
        let groups = self.root.text(&format!("{}/cgroup", etcd.folder)).unwrap_or_default();
        if groups != etcd.groups {
            etcd.cpu_stat_files = cgroup::cpu_stat_files(&self.root, &groups);
            etcd.freezer_files = cgroup::freezer_files(&self.root, &groups);
            etcd.groups = groups;
        }
    }

    /// The `schedstat` of a process covers only its first thread, so each thread's is read.
    fn cpu_wait_ns(&mut self) -> Option<u64> {
        let tasks = format!("{}/task", self.etcd.as_ref()?.folder);
        let waits = self.root.ids(&tasks).into_iter().filter_map(|id| {
            let text = self.root.text(&format!("{tasks}/{id}/schedstat"))?;
            Some((id.to_string(), text.split(' ').nth(1)?.parse().ok()?))
        });
        self.cpu_wait_ns.add_all(waits.collect())
    }

    fn throttled_us(&mut self) -> Option<u64> {
        let times = self.etcd.as_ref()?.cpu_stat_files.iter().filter_map(|file| {
            let text = self.root.text(file)?;
            let of_v1 = || Some(number_after(&text, "throttled_time")? / 1000);
            Some((file.clone(), number_after(&text, "throttled_usec").or_else(of_v1)?))
        });
        self.throttled_us.add_largest(times.collect())
    }
}

/// Returns the total, the busy and the stolen time of all CPUs.
fn cpu_ms(stat: &str) -> Option<[u64; 3]> {
    let times = stat.lines().next()?.strip_prefix("cpu ")?.split_ascii_whitespace();
    // The guest times that follow are part of the user times.
    let times: Vec<u64> = times.take(8).flat_map(str::parse).collect();
    let [user, nice, system, idle, iowait, irq, softirq, steal] = times.try_into().ok()?;
    let ms = |ticks: &[u64]| {
        ticks.iter().copied().fold(0, u64::saturating_add).saturating_mul(MS_PER_CLOCK_TICK)
    };
    let busy = ms(&[user, nice, system, irq, softirq]);
    Some([busy.saturating_add(ms(&[idle, iowait, steal])), busy, ms(&[steal])])
}

fn pressure_ms(root: &Root, resource: &str) -> Option<u64> {
    let text = root.text(&format!("/proc/pressure/{resource}"))?;
    let (_, total) = text.lines().find(|line| line.starts_with("some "))?.split_once("total=")?;
    Some(total.trim().parse::<u64>().ok()? / 1000)
}

fn swapped_pages(root: &Root) -> Option<u64> {
    let text = root.text("/proc/vmstat")?;
    number_after(&text, "pswpin")?.checked_add(number_after(&text, "pswpout")?)
}

fn retransmissions(root: &Root) -> Option<u64> {
    let text = root.text("/proc/net/snmp")?;
    let mut lines = text.lines().filter(|line| line.starts_with("Tcp: "));
    let column = lines.next()?.split(' ').position(|name| name == "RetransSegs")?;
    lines.next()?.split(' ').nth(column)?.parse().ok()
}
