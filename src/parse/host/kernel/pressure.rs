//! Parses pressure stall information (Linux 4.20 and later): the share of time in which tasks
//! waited for a resource.

use crate::bundle::{Line, Quote};

/// The resource that tasks waited for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Resource {
    /// A processor.
    Cpu,
    /// A disk.
    Io,
    /// Memory.
    Memory,
}

impl Resource {
    /// Parses a resource name such as `cpu`.
    pub fn named(text: &str) -> Option<Self> {
        match text {
            "cpu" => Some(Self::Cpu),
            "io" => Some(Self::Io),
            "memory" => Some(Self::Memory),
            _ => None,
        }
    }

    /// Returns the resource at the end of a path from a command or header: `/proc/pressure/io`,
    /// `/sys/fs/cgroup/x/cpu.pressure`.
    pub fn in_path(path: &str) -> Option<Self> {
        let name = path.rsplit('/').next()?;
        Self::named(name.strip_suffix(".pressure").unwrap_or(name))
    }
}

/// How many tasks were stalled.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Amount {
    /// At least one task.
    Some,
    /// All tasks that were not idle.
    Full,
}

/// One line of a pressure file.
#[derive(Clone, Debug, PartialEq)]
pub struct Pressure {
    /// The resource; `None` for a line without a header or path.
    pub resource: Option<Resource>,
    /// Whether some or all tasks were stalled.
    pub amount: Amount,
    /// The stalled share of the last 10 seconds, in percent.
    pub avg10: f64,
    /// The stalled share of the last minute, in percent.
    pub avg60: f64,
    /// The total stall time since boot, in microseconds.
    pub total_us: u64,
    /// The line.
    pub quote: Quote,
}

impl Pressure {
    /// Reads `some avg10=0.00 avg60=0.00 avg300=0.00 total=0`, with or without grep's path in
    /// front.
    pub(super) fn read(text: &str, file: Option<&str>, line: Line<'_>) -> Option<Self> {
        let (path, rest) = match text.split_once(':') {
            Some((path, rest)) if path.starts_with('/') => (Some(path), rest),
            _ => (file, text),
        };
        let mut words = rest.split_whitespace();
        let amount = match words.next()? {
            "some" => Amount::Some,
            "full" => Amount::Full,
            _ => return None,
        };
        let mut value = |name: &str| words.next()?.strip_prefix(name)?.strip_prefix('=');
        let share =
            |text: &str| text.parse::<f64>().ok().filter(|share| (0.0..=100.0).contains(share));
        let (avg10, avg60) = (share(value("avg10")?)?, share(value("avg60")?)?);
        share(value("avg300")?)?;
        let total_us = value("total")?.parse().ok()?;
        Some(Self {
            resource: path.and_then(Resource::in_path),
            amount,
            avg10,
            avg60,
            total_us,
            quote: line.quote(),
        })
    }
}
