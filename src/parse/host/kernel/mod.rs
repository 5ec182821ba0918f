//! Parses a host's kernel counters: `/proc/pressure`, `/proc/stat`, `/proc/loadavg`,
//! `/proc/net/snmp` and a cgroup's `cpu.stat`.

mod cpu;
mod pressure;
mod tcp;

pub use cpu::{CpuTimes, RunQueue, Throttle};
pub use pressure::{Amount, Pressure, Resource};
pub use tcp::Segments;

use crate::bundle::Line;

/// The maximum number of cgroups kept from one text. A paste of a whole hierarchy has hundreds.
const MAX_CGROUPS: usize = 64;
/// The maximum number of pressure lines kept. The three files have six in total.
const MAX_PRESSURE_LINES: usize = 64;

/// The maximum number of readings of the TCP counters kept from one text.
const MAX_TCP_READINGS: usize = 64;

/// A line-by-line parser for the kernel counters in one text.
#[derive(Clone, Debug, Default)]
pub struct Kernel {
    /// The pressure lines, in order.
    pub pressure: Vec<Pressure>,
    /// The total times of all CPUs; the last reading if the text has several.
    pub cpu: Option<CpuTimes>,
    /// The reading before `cpu`, if the text has more than one.
    pub cpu_before: Option<CpuTimes>,
    /// The number of CPUs, counted from the lines `cpu0`, `cpu1` and so on.
    pub processors: u64,
    /// The cgroups, in order.
    pub groups: Vec<Throttle>,
    /// The load average.
    pub run_queue: Option<RunQueue>,
    /// The readings of the TCP segment counters, in order.
    pub segments: Vec<Segments>,
    tcp: tcp::Reader,
    /// The current file, according to the last file header.
    file: Option<String>,
}

impl Kernel {
    /// Whether nothing was read.
    pub fn is_empty(&self) -> bool {
        self.pressure.is_empty()
            && self.cpu.is_none()
            && self.groups.is_empty()
            && self.run_queue.is_none()
            && self.segments.is_empty()
    }

    /// Parses the next line. Returns true if it belongs to one of these files or is a header for
    /// one.
    pub fn line(&mut self, line: Line<'_>) -> bool {
        let text = line.text().trim_end();
        // `head -v`, `tail` and this program's own bundles write such headers;
        // `for i in cpu io memory; do echo $i; …` prints a bare word instead.
        if let Some(path) = text.strip_prefix("==> ").and_then(|rest| rest.strip_suffix(" <==")) {
            self.file = Some(path.to_owned());
            return path.starts_with("/proc/") || path.starts_with("/sys/fs/cgroup");
        }
        if Resource::named(text).is_some() {
            self.file = Some(text.to_owned());
            return true;
        }
        self.take_pressure(line, text)
            || self.take_stat(line, text)
            || self.take_group(line, text)
            || self.take_load(line, text)
            || self.take_segments(line)
    }

    fn take_pressure(&mut self, line: Line<'_>, text: &str) -> bool {
        let Some(read) = Pressure::read(text, self.file.as_deref(), line) else { return false };
        if self.pressure.len() < MAX_PRESSURE_LINES {
            self.pressure.push(read);
        }
        true
    }

    fn take_stat(&mut self, line: Line<'_>, text: &str) -> bool {
        if let Some(times) = CpuTimes::read(text, line) {
            self.cpu_before = self.cpu.replace(times);
            self.processors = 0;
            return true;
        }
        let words: Vec<&str> =
            if self.cpu.is_some() { text.split_whitespace().collect() } else { return false };
        let [name, numbers @ ..] = words.as_slice() else { return false };
        let are_numbers =
            !numbers.is_empty() && numbers.iter().all(|n| n.bytes().all(|b| b.is_ascii_digit()));
        if !are_numbers {
            return false;
        }
        let number = name
            .strip_prefix("cpu")
            .filter(|n| !n.is_empty() && n.bytes().all(|b| b.is_ascii_digit()));
        self.processors += u64::from(number.is_some() && numbers.len() >= 4);
        let other_keys =
            ["intr", "ctxt", "btime", "processes", "procs_running", "procs_blocked", "softirq"];
        number.is_some() || other_keys.contains(name)
    }

    fn take_group(&mut self, line: Line<'_>, text: &str) -> bool {
        let Some((path, key, value)) = cpu::group_line(text) else { return false };
        let of_file = || self.file.clone().filter(|file| file.contains("cgroup"));
        let path = path.map(str::to_owned).or_else(of_file).unwrap_or_default();
        // A key that is already set starts a second reading of the same cgroup.
        let at = self.groups.iter().rposition(|group| group.path == path && !group.has(key));
        let at = at.or_else(|| {
            (self.groups.len() < MAX_CGROUPS).then(|| {
                self.groups.push(Throttle::new(path));
                self.groups.len() - 1
            })
        });
        if let Some(group) = at.and_then(|at| self.groups.get_mut(at)) {
            group.set(key, value, line);
        }
        true
    }

    fn take_segments(&mut self, line: Line<'_>) -> bool {
        let (is_tcp_line, segments) = self.tcp.line(line);
        let has_capacity = self.segments.len() < MAX_TCP_READINGS;
        self.segments.extend(segments.filter(|_| has_capacity));
        is_tcp_line
    }

    fn take_load(&mut self, line: Line<'_>, text: &str) -> bool {
        let Some(read) = RunQueue::read(text, line) else { return false };
        self.run_queue = Some(read);
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::Source;

    fn read(text: &str) -> Kernel {
        let source = Source::new("host.txt");
        let mut kernel = Kernel::default();
        for (number, line) in (1..).zip(text.lines()) {
            kernel.line(source.line(number, line));
        }
        kernel
    }

    #[test]
    fn the_pressure_resource_comes_from_the_header_or_path_prefix() {
        let some = "some avg10=97.54 avg60=93.62 avg300=85.33 total=1463956374";
        for (text, resource) in [
            (format!("cpu\n{some}\n"), Some(Resource::Cpu)),
            (format!("==> /proc/pressure/io <==\n{some}\n"), Some(Resource::Io)),
            (format!("/proc/pressure/memory:{some}\n"), Some(Resource::Memory)),
            (format!("{some}\n"), None),
        ] {
            let kernel = read(&text);
            let pressure = &kernel.pressure[0];
            assert_eq!((pressure.resource, pressure.amount), (resource, Amount::Some), "{text}");
            assert_eq!((pressure.avg60, pressure.total_us), (93.62, 1_463_956_374), "{text}");
        }
        assert!(read("some avg10=9 avg60= avg300=1 total=x\nsome average\n").is_empty());
    }

    #[test]
    fn processor_times_have_steal_and_two_readings_in_one_text_stay_two() {
        let kernel = read(
            "cpu  100 0 50 800 20 0 5 25 0 0\ncpu0 50 0 25 400 10 0 3 12 0 0\ncpu1 50 0 25 400 10 0 2 13 0 0\nintr 5 1 2\n\
             cpu  200 0 90 1500 30 0 10 170 0 0\ncpu0 1 2 3 4 5\ncpu1 1 2 3 4 5\nprocs_running 7\n",
        );
        let (before, after) = (kernel.cpu_before.unwrap(), kernel.cpu.unwrap());
        assert_eq!(kernel.processors, 2);
        assert_eq!((before.total(), after.total()), (1000, 2000));
        assert_eq!(
            (after.since(&before).unwrap().steal, after.since(&before).unwrap().total),
            (145, 1000)
        );
        assert!(before.since(&after).is_none());
        assert!(read("cpu usage is high\nctxt 5\n").is_empty());
    }

    #[test]
    fn throttling_is_read_for_cgroup_v1_and_v2_with_and_without_a_path() {
        let first = read(
            "/sys/fs/cgroup/cpu/system.slice/etcd.service/cpu.stat:nr_periods 54\n\
             /sys/fs/cgroup/cpu/system.slice/etcd.service/cpu.stat:nr_throttled 52\n\
             /sys/fs/cgroup/cpu/system.slice/etcd.service/cpu.stat:throttled_time 64483450412\n\
             /sys/fs/cgroup/cpu/system.slice/etcd.service/cpu.cfs_quota_us:14000\n",
        );
        let group = &first.groups[0];
        assert_eq!(
            (group.periods, group.throttled, group.throttled_us),
            (Some(54), Some(52), Some(64_483_450))
        );
        assert!(group.path.contains("etcd.service"));
        let second = read(
            "usage_usec 5000\nuser_usec 1\nsystem_usec 2\nnr_periods 100\nnr_throttled 90\nthrottled_usec 7000000\nnr_bursts 0\n\
             burst_usec 0\nusage_usec 6000\nnr_periods 150\nnr_throttled 139\nthrottled_usec 9000000\n",
        );
        let counts: Vec<_> =
            second.groups.iter().map(|g| (g.periods, g.throttled, g.throttled_us)).collect();
        assert_eq!(
            counts,
            [(Some(100), Some(90), Some(7_000_000)), (Some(150), Some(139), Some(9_000_000))]
        );
        assert!(read("nr_periods many\nnr_throttled\n").is_empty());
    }

    #[test]
    fn the_load_average_is_read_and_other_numbers_are_ignored() {
        assert_eq!(read("21.84 21.55 14.79 12/512 12345\n").run_queue.unwrap().minute, 21.84);
        assert!(read("1 2 3\n0.5 0.4 0.3 nobody 1\n512 12 4 5/6 7\n").run_queue.is_none());
    }
}
