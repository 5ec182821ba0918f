//! Parses CPU times from `/proc/stat`, the load average, and cgroup CPU throttling.

use crate::bundle::{Line, Quote};

/// The total time of all CPUs since boot, in ticks (usually 1/100 s).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CpuTimes {
    /// All time except iowait and steal, including idle time.
    rest: u64,
    /// Idle time while a task waited for disk I/O.
    pub iowait: u64,
    /// Time in which the hypervisor ran another guest.
    pub steal: u64,
    /// The line.
    pub quote: Quote,
}

/// The CPU time between two readings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CpuShare {
    /// Ticks of all kinds.
    pub total: u64,
    /// Ticks stolen.
    pub steal: u64,
    /// Ticks spent waiting for disk I/O.
    pub iowait: u64,
}

impl CpuTimes {
    /// Reads `cpu  user nice system idle iowait irq softirq steal guest guest_nice`. The last two
    /// are part of the first two.
    pub(super) fn read(text: &str, line: Line<'_>) -> Option<Self> {
        let numbers: Option<Vec<u64>> =
            text.strip_prefix("cpu ")?.split_whitespace().map(|word| word.parse().ok()).collect();
        let numbers = numbers.filter(|numbers| (8..=12).contains(&numbers.len()))?;
        let [user, nice, system, idle, iowait, irq, softirq, steal, ..] = *numbers.as_slice()
        else {
            return None;
        };
        let rest =
            [user, nice, system, idle, irq, softirq].into_iter().fold(0_u64, u64::saturating_add);
        Some(Self { rest, iowait, steal, quote: line.quote() })
    }

    /// Returns the sum of all ticks.
    pub fn total(&self) -> u64 {
        self.rest.saturating_add(self.iowait).saturating_add(self.steal)
    }

    /// Returns the ticks since an earlier reading of the same host, or `None` if a counter
    /// decreased or no ticks passed.
    pub fn since(&self, earlier: &Self) -> Option<CpuShare> {
        let total = self.total().checked_sub(earlier.total()).filter(|total| *total > 0)?;
        // iowait can decrease, as documented in proc(5).
        let iowait = self.iowait.saturating_sub(earlier.iowait);
        Some(CpuShare { total, steal: self.steal.checked_sub(earlier.steal)?, iowait })
    }
}

/// The load average: the mean number of runnable tasks.
#[derive(Clone, Debug, PartialEq)]
pub struct RunQueue {
    /// The one-minute average.
    pub minute: f64,
    /// The line.
    pub quote: Quote,
}

impl RunQueue {
    /// Reads `/proc/loadavg`: `21.84 21.55 14.79 12/512 12345`.
    pub(super) fn read(text: &str, line: Line<'_>) -> Option<Self> {
        let is_digit = |c: char| c.is_ascii_digit();
        if !text.trim_start().starts_with(is_digit)
            || !text.trim_end().ends_with(is_digit)
            || !text.contains('/')
        {
            return None;
        }
        // A sixth word already rules the line out.
        let words: Vec<&str> = text.split_whitespace().take(6).collect();
        let [one, five, fifteen, tasks, pid] = words.as_slice() else { return None };
        let load = |text: &str| {
            text.parse::<f64>()
                .ok()
                .filter(|load| text.contains('.') && load.is_finite() && *load >= 0.0)
        };
        let number = |text: &str| text.parse::<u64>().ok();
        let (running, all) = tasks.split_once('/')?;
        let minute = load(one)?;
        let is_whole = load(five).is_some()
            && load(fifteen).is_some()
            && [running, all, pid].iter().all(|n| number(n).is_some());
        is_whole.then(|| Self { minute, quote: line.quote() })
    }
}

/// The throttling of a cgroup with a CPU quota, since the cgroup was created.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Throttle {
    /// The cgroup's path, if the line or a header contains it.
    pub path: String,
    /// The number of periods in which the cgroup was runnable.
    pub periods: Option<u64>,
    /// The number of those periods in which it hit its quota.
    pub throttled: Option<u64>,
    /// The time spent throttled, in microseconds, summed over all CPUs.
    pub throttled_us: Option<u64>,
    /// The line with `nr_throttled`.
    pub quote: Option<Quote>,
    /// The line with `nr_periods`.
    pub periods_quote: Option<Quote>,
}

/// A key of `cpu.stat`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Key {
    Periods,
    Throttled,
    /// Throttled time in nanoseconds (cgroup v1).
    ThrottledTime,
    /// Throttled time in microseconds (cgroup v2).
    ThrottledUsec,
    /// A known key whose value is not used.
    Ignored,
}

/// Parses `nr_throttled 52`, with or without grep's path prefix, and recognises the CPU limits that
/// are pasted with it.
pub(super) fn group_line(text: &str) -> Option<(Option<&str>, Key, u64)> {
    let (path, rest) = match text.split_once(':') {
        Some((path, rest)) if path.contains("/cpu.") || path.starts_with("cpu.") => {
            (Some(path), rest)
        }
        _ => (None, text),
    };
    let folder = path.map(|path| path.rsplit_once('/').map_or("", |(folder, _)| folder));
    if path.is_some_and(|path| {
        ["cpu.cfs_quota_us", "cpu.cfs_period_us", "cpu.max"].iter().any(|name| path.ends_with(name))
    }) {
        return Some((folder, Key::Ignored, 0));
    }
    let (key, value) = rest.split_once(' ')?;
    let key = match key {
        "nr_periods" => Key::Periods,
        "nr_throttled" => Key::Throttled,
        "throttled_time" => Key::ThrottledTime,
        "throttled_usec" => Key::ThrottledUsec,
        "usage_usec"
        | "user_usec"
        | "system_usec"
        | "nr_bursts"
        | "burst_time"
        | "burst_usec"
        | "core_sched.force_idle_usec"
        | "nice_usec" => Key::Ignored,
        _ => return None,
    };
    Some((folder, key, value.trim().parse().ok()?))
}

impl Throttle {
    pub(super) fn new(path: String) -> Self {
        Self {
            path,
            periods: None,
            throttled: None,
            throttled_us: None,
            quote: None,
            periods_quote: None,
        }
    }

    /// Whether the key has already been read.
    pub(super) fn has(&self, key: Key) -> bool {
        match key {
            Key::Periods => self.periods.is_some(),
            Key::Throttled => self.throttled.is_some(),
            Key::ThrottledTime | Key::ThrottledUsec => self.throttled_us.is_some(),
            Key::Ignored => false,
        }
    }

    pub(super) fn set(&mut self, key: Key, value: u64, line: Line<'_>) {
        match key {
            Key::Periods => (self.periods, self.periods_quote) = (Some(value), Some(line.quote())),
            Key::Throttled => (self.throttled, self.quote) = (Some(value), Some(line.quote())),
            Key::ThrottledTime => self.throttled_us = Some(value / 1000),
            Key::ThrottledUsec => self.throttled_us = Some(value),
            Key::Ignored => {}
        }
    }
}
