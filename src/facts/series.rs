//! Measurements over time, and the runs of scheduled jobs.

use super::MemberIndex;
use crate::{
    bundle::Quote,
    parse::series::{Job, JobRun, Step},
    recording::format::{Note, Origin},
    text::Untrusted,
};

/// All measurements of one member or host from one source.
#[derive(Clone, Debug)]
pub struct Series {
    /// The member, if the host is known to have one.
    pub member: Option<MemberIndex>,
    /// The host, or the label by which Prometheus knows the member.
    pub host: Untrusted,
    /// The source.
    pub origin: Origin,
    /// The time between two samples at the source.
    pub step_ms: i64,
    /// The disk that was measured.
    pub device: Option<Untrusted>,
    /// Whether the disk and CPU use of all processes could be read.
    pub sees_all_processes: bool,
    /// The steps, oldest first. They do not overlap, and the time between two of them is a gap.
    pub steps: Vec<Step>,
    /// The events of the recorder, oldest first.
    pub notes: Vec<(Note, Quote)>,
}

impl Series {
    /// Returns the steps that overlap a time, given in milliseconds since 1970.
    pub fn between(&self, from_ms: i64, to_ms: i64) -> &[Step] {
        let first = self.steps.partition_point(|step| step.interval.to_ms() <= from_ms);
        let end = self.steps.partition_point(|step| step.interval.from_ms < to_ms);
        self.steps.get(first..end).unwrap_or_default()
    }
}

/// The scheduled jobs of one host.
#[derive(Clone, Debug)]
pub struct HostJobs {
    /// The member on the host.
    pub member: Option<MemberIndex>,
    /// The host.
    pub host: Option<Untrusted>,
    /// The jobs, sorted by name.
    pub jobs: Vec<Job>,
    /// The boots of the host, in milliseconds since 1970.
    pub boots: Vec<(i64, Quote)>,
    /// The last run of each timer with its unit, also if it was too close to a boot for `jobs`.
    pub timer_runs: Vec<(Untrusted, JobRun)>,
}

/// The reason why series show less than they seem to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SeriesLimit {
    /// A table has no zone. Nothing else is dated, so its times are taken as UTC.
    TakenAsUtc,
    /// A table has no zone, so it cannot be placed beside the other evidence.
    TableWithoutZone,
    /// A report of sar has no zone, and that of its host is unknown.
    SarWithoutZone,
    /// The durations of fsyncs or commits have sums, but no buckets.
    OnlySums,
}
