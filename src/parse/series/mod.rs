//! Parses evidence about the past: recordings, answers of Prometheus, sar's reports and the runs of
//! scheduled jobs.

mod answers;
mod coarsen;
mod jobs;
mod merge;
mod piece;
mod prometheus;
mod recording;
mod rows;
mod runs;
mod sar;
mod store;
mod table;

pub use answers::{AnswerSeries, Answers};
pub use jobs::{JobEvent, read_jobs};
pub(super) use jobs::{is_cron, is_job, started_by_cron};
pub use merge::merge;
pub use piece::{Piece, Points, Recorded};
pub use prometheus::recorded_of_points;
pub use recording::read_recording;
pub use runs::{boots_of, jobs_of, timer_runs_of};
pub use sar::Sar;
pub use store::{History, HistoryKind, Store};
pub use table::Table;

use crate::{bundle::Quote, recording::Interval, text::Untrusted};

/// Maximum length of the name of a host, program or unit, in characters. DNS and systemd allow as
/// many.
const MAX_NAME_CHARS: usize = 255;

/// The times that a report can print: the years 1970 to 9998, in milliseconds.
const VALID_TIMES_MS: std::ops::Range<i64> = 0..253_370_764_800_000;

fn short_name(mut name: String) -> String {
    if name.len() > MAX_NAME_CHARS {
        name = name.chars().take(MAX_NAME_CHARS).collect();
    }
    name
}

/// An interval of a series, with its line and the programs that were busy in it.
///
/// In a long series, quiet intervals that are not next to a bad one are joined to bound the memory.
#[derive(Clone, Debug)]
pub struct Step {
    /// The measured values.
    pub interval: Interval,
    /// The line that shows the interval's first trigger, or else its end.
    pub quote: Quote,
    /// The programs that used most disk and CPU, apart from etcd and the recorder.
    pub users: Vec<User>,
}

impl Step {
    /// Whether the quote is a row of a recording, which has all signals. A series in an answer of
    /// Prometheus has only that of the first trigger.
    pub fn quotes_all_signals(&self) -> bool {
        self.quote.excerpt().raw().starts_with(['+', '='])
    }
}

/// The disk and CPU use of one program in one unit or pod during a step.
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
