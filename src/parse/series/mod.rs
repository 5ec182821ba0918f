//! Parses evidence about the past: recordings, answers of Prometheus, sar's reports and the runs of
//! scheduled jobs.

use crate::{bundle::Quote, recording::Interval, text::Untrusted};

/// An interval of a series, with its line and the programs that were busy in it.
///
/// In a long series, quiet intervals that are not next to a bad one are joined to bound the memory.
#[derive(Clone, Debug)]
pub struct Step {
    /// What was measured.
    pub interval: Interval,
    /// The line that shows the interval's first trigger, or else its end.
    pub quote: Quote,
    /// The programs that used most disk and CPU, apart from etcd and the recorder.
    pub users: Vec<User>,
}

/// What all processes of one program in one unit or pod used during a step.
#[derive(Clone, Debug)]
pub struct User {
    /// The name of the program.
    pub program: Untrusted,
    /// The systemd unit or the pod.
    pub unit: Option<Untrusted>,
    /// The CPU time.
    pub cpu_ms: u64,
    /// The reads from any disk.
    pub kib_read: u64,
    /// The writes to any disk.
    pub kib_written: u64,
    /// The line.
    pub quote: Quote,
}

/// A program of cron, or a unit that systemd starts.
#[derive(Clone, Debug)]
pub struct Job {
    /// The unit, or the program without its arguments.
    pub name: Untrusted,
    /// Whether cron starts it.
    pub is_cron: bool,
    /// The runs, oldest first. Of very many, only the newest are kept.
    pub runs: Vec<JobRun>,
}

/// One run of a job.
#[derive(Clone, Debug)]
pub struct JobRun {
    /// The start, in milliseconds since 1970.
    pub from_ms: i64,
    /// The end, if a line shows it.
    pub to_ms: Option<i64>,
    /// The line of the start.
    pub quote: Quote,
}
