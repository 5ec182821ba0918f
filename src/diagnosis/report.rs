//! The diagnosis as a whole, as `docs/diagnosis.schema.json` describes it.

use serde::Serialize;

use super::{
    changes::Changes,
    chart::Charts,
    checklist::Checklist,
    client::ClientRow,
    cluster::ClusterRow,
    code::Code,
    coming_up::ComingUp,
    episode::EpisodeRow,
    files::Files,
    finding::{Evidence, Finding, Moment},
    history::History,
    outcome::Gap,
    scale::{Confidence, Impact, Severity, State, Status, Weight},
    upgrade::Upgrade,
    why::Why,
};
use crate::{
    bundle::Citation,
    text::{InputNames, Untrusted},
};

/// The name of the schema that a diagnosis follows. The schema only ever gains fields.
pub const SCHEMA: &str = "etcd-triage/diagnosis/1";

/// The answer to "what is wrong with this cluster".
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Diagnosis {
    /// Always [`SCHEMA`].
    pub schema: &'static str,
    /// A hash of the conclusions: equal ids mean equal conclusions.
    pub id: String,
    /// The program that made the diagnosis.
    pub tool: Tool,
    /// The input that was analysed.
    pub input: InputFacts,
    /// The moment that is diagnosed, unless it is the end of the evidence.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub around: Option<super::Around>,
    /// The clusters, if the evidence mixes several.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub separate_clusters: Option<super::SeparateClusters>,
    /// The conclusion.
    pub verdict: Verdict,
    /// The findings, causes first.
    pub findings: Vec<Finding>,
    /// The risks among the findings, the nearest first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub coming_up: Vec<ComingUp>,
    /// The questions that the evidence leaves open.
    pub undecided: Vec<Gap>,
    /// The members of the cluster.
    pub members: Vec<MemberRow>,
    /// How etcd is run on each collected host.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub instances: Vec<super::InstanceRow>,
    /// The state of the whole cluster, if the evidence shows it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cluster: Option<ClusterRow>,
    /// The typed statements about the members and the impact, each with its lines.
    pub claims: super::Claims,
    /// Summaries of latency histograms.
    pub measurements: Vec<Measurement>,
    /// Round-trip times between members.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub round_trips: Vec<RoundTrip>,
    /// The events, in chronological order.
    pub timeline: Vec<Event>,
    /// The most telling events.
    #[serde(skip_serializing_if = "super::Happened::is_empty")]
    pub happened: super::Happened,
    /// The events of all members, folded to fit a screen.
    #[serde(skip)]
    pub story: super::Story,
    /// The extent of the evidence and its gaps.
    pub coverage: Coverage,
    /// The answers from etcd's own files, if the evidence has any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub files: Option<Files>,
    /// The results of measurements over time, if the evidence has any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub history: Option<History>,
    /// The measurements and logs over time, reduced for drawing.
    #[serde(skip)]
    pub charts: Option<Charts>,
    /// The changes since an earlier bundle, if one was given.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub changes: Option<Changes>,
    /// All checks with their results, if requested.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub checklist: Option<Checklist>,
    /// The result of the upgrade check, if requested.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub upgrade: Option<Upgrade>,
    /// The reasons for the verdict, if requested.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub why: Option<Why>,
}

impl Diagnosis {
    /// Whether there is an active finding at or above `severity`.
    pub fn has_active(&self, severity: Severity) -> bool {
        self.findings.iter().any(|f| f.state == State::Active && f.severity >= severity)
    }
}

/// The program that made a diagnosis.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Tool {
    /// The program's name.
    pub name: &'static str,
    /// The program's version.
    pub version: &'static str,
}

/// A description of the analysed input.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct InputFacts {
    /// The bundle's layout, which identifies the tool that wrote it. This is not the archive
    /// format.
    pub layout: &'static str,
    /// A hash of the content.
    pub digest: String,
    /// The time of collection, if the evidence shows it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub collected_at: Option<String>,
    /// The hosts that the evidence comes from, by member key if known.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub hosts: Vec<Untrusted>,
    /// The names of the inputs, for the citations of a text report.
    #[serde(skip)]
    pub names: InputNames,
    /// The arguments of `analyze` that read the same evidence again, quoted for a shell.
    #[serde(skip)]
    pub arguments: Option<String>,
    /// The short forms of the paths that the story cites.
    #[serde(skip)]
    pub short_paths: super::ShortPaths,
}

/// The conclusion.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Verdict {
    /// The first word of the report.
    pub status: Status,
    /// The primary cause, `healthy`, `healthy.transient`, or `None` if undecided.
    pub primary: Option<Code>,
    /// Further, independent causes.
    pub also: Vec<Code>,
    /// The effect on the cluster's clients at the end of the evidence.
    pub impact: Impact,
    /// The certainty of the verdict.
    pub confidence: Confidence,
    /// The reason for that certainty.
    #[serde(skip)]
    pub basis: super::Basis,
    /// The evidence that an all-clear covers.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub covers: Vec<super::Covered>,
    /// Whether a healthy verdict is uncertain only because of a few slow WAL fsyncs, with no
    /// evidence missing.
    #[serde(skip)]
    pub is_slowed: bool,
    /// Whether the named cause is not urgent.
    #[serde(skip)]
    pub is_calm: bool,
    /// The verdict in one sentence.
    pub headline: String,
    /// The subject of the headline.
    #[serde(skip)]
    pub headline_kind: HeadlineKind,
    /// The codes of the findings that support the verdict.
    pub because: Vec<Code>,
    /// The value by which to compare the members: `wal_fsync`, `backend_commit`, `db` or `index`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub compare: Option<&'static str>,
    /// The reasons to consider the members healthy.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub grounds: Vec<Ground>,
    /// If no cause is named, the lines that raised the first open question.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub signs: Vec<Evidence>,
    /// Stalls, crashes and leader changes with their times, recurring ones first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub episodes: Vec<EpisodeRow>,
    /// The effects on known clients, lasting ones first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub clients: Vec<ClientRow>,
    /// The limits of series, a pending redaction and, if no cause is named, the alarming lines that
    /// were left aside.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub remarks: Vec<Remark>,
}

/// The subject of a verdict's headline.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum HeadlineKind {
    /// The state of the cluster, or what is missing to tell it.
    Cluster,
    /// The input was read, and has no evidence of etcd.
    NoEvidence,
    /// Nothing of the input could be read.
    NotRead,
    /// The part of the input that could be read has no evidence of etcd.
    PartlyRead,
}

impl HeadlineKind {
    /// Whether the headline says that the input could not be read, in whole or in part.
    pub fn is_about_unread_input(self) -> bool {
        matches!(self, Self::NotRead | Self::PartlyRead)
    }
}

/// Alarming lines that were left out or judged harmless.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Remark {
    /// Their number, and why they do not count.
    pub says: String,
    /// One of the lines.
    pub evidence: Vec<Evidence>,
}

/// A reason to consider the cluster healthy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Ground {
    /// The reason, as a sentence.
    pub says: String,
    /// The strength of the reason.
    pub weight: Weight,
    /// The lines that support it.
    pub evidence: Vec<Evidence>,
    /// Whether the reason explains why alarming log lines are harmless.
    #[serde(skip)]
    pub is_excuse: bool,
}

/// The health of the cluster apart from any findings. It is the basis of a healthy verdict.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Wellbeing {
    /// The confidence that a healthy verdict would have; `None` if the evidence cannot support one.
    pub healthy: Option<Confidence>,
    /// Whether the state of all members is known.
    pub all_known: bool,
    /// Whether any member served a request.
    pub is_answered: bool,
    /// Whether the evidence is complete, but a few WAL fsyncs were slow.
    pub is_slowed: bool,
    /// Whether a majority reports healthy, but another member that was asked does not, or requests
    /// keep stalling.
    pub is_short: bool,
    /// Whether there are signs of trouble that no finding explains.
    pub is_troubled: bool,
    /// Whether those signs go beyond log lines: contradictory answers, or measurements out of
    /// bounds.
    pub is_contradicted: bool,
    /// Whether an unexplained event happened recently, which lowers the confidence of a healthy
    /// verdict.
    pub is_shaken: bool,
    /// The reasons to consider the cluster healthy.
    pub grounds: Vec<Ground>,
    /// The evidence needed for a healthy verdict, or for a more certain one.
    pub gap: Option<Gap>,
    /// Whether `gap` describes the signs of trouble.
    pub is_told: bool,
    /// The possible causes of that trouble.
    pub suspects: &'static [Code],
    /// Whether logs or the platform show that the cluster serves at the end, and nothing objects.
    pub is_serving: bool,
    /// Whether clients got errors in an episode that is over.
    pub has_past_episode: bool,
}

/// A member of the cluster, or a host that could not be matched to one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct MemberRow {
    /// The first of these that is known: name, host, the endpoint's host, id.
    pub key: Untrusted,
    /// etcd's `--name`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<Untrusted>,
    /// The member id as etcd prints it: lower-case hex, not padded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// The host.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub host: Option<Untrusted>,
    /// Peer addresses.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub addresses: Vec<Untrusted>,
    /// Client URLs.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub endpoints: Vec<Untrusted>,
    /// The keys of other rows that may describe the same member.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub maybe: Vec<Untrusted>,
    /// etcd's version.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub version: Option<Untrusted>,
    /// `leader`, `follower`, `learner`, `unstarted`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub role: Option<&'static str>,
    /// `healthy`, `unhealthy`, `unreachable`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub health: Option<&'static str>,
    /// The condition of a member that is not serving, if known: `removed`, `stopped`, `paused` (by
    /// a signal), `no-leader`, `rejected` (by its peers), `running` (but not answering), or
    /// `refusing` (nothing listens on its port).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub state: Option<&'static str>,
    /// Size of the backend file, in bytes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub db_bytes: Option<u64>,
    /// The part of the backend file in use, in bytes. Defragmentation would free the rest.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub db_in_use_bytes: Option<u64>,
    /// The backend size at which the cluster rejects writes, in bytes, if the member reports it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub db_quota_bytes: Option<u64>,
    /// Raft term.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub term: Option<u64>,
    /// Raft index: applied up to etcd 3.3, committed from 3.4.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub index: Option<u64>,
    /// The raft index that the member has applied, from etcd 3.4.
    #[serde(skip)]
    pub applied_index: Option<u64>,
}

/// The bounds of a quantile, in seconds. A histogram gives only the bucket, not the exact value.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Quantile {
    /// The exclusive lower bound.
    pub gt: f64,
    /// The inclusive upper bound; `None` above the histogram's last bound.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub le: Option<f64>,
}

/// The share of operations that finished within a time bound.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Within {
    /// The bound, in seconds.
    pub le: f64,
    /// The number of operations within the bound.
    pub n: u64,
    /// The total number of operations.
    pub of: u64,
}

impl Within {
    /// Formats the share as a percentage such as `99.95`. Truncates, so that less than all never
    /// shows as 100.
    pub(crate) fn percent(&self) -> String {
        let hundredths =
            (u128::from(self.n) * 10_000).checked_div(u128::from(self.of)).unwrap_or_default();
        format!("{}.{:02}", hundredths / 100, hundredths % 100)
    }
}

/// A cumulative histogram bucket.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Bucket {
    /// The upper bound, in seconds.
    pub le: f64,
    /// The number of operations within the bound, including those of all lower buckets.
    pub n: u64,
}

/// The round-trip times of probes from one member to another. etcd sends a probe every 30 s.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct RoundTrip {
    /// The member that sent the probes, if known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<Untrusted>,
    /// The key of the probed member, or else its id as written in the evidence.
    pub to: Untrusted,
    /// The period covered: always `since start`.
    pub window: &'static str,
    /// Number of probes.
    pub count: u64,
    /// Median.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub p50: Option<Quantile>,
    /// 99th percentile.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub p99: Option<Quantile>,
}

/// A summary of a latency histogram.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Measurement {
    /// The member that reported the histogram, if known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub member: Option<Untrusted>,
    /// The metric by its newest name.
    pub name: &'static str,
    /// The period covered: `since start` or `between samples`.
    pub window: &'static str,
    /// Number of operations.
    pub count: u64,
    /// Median.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub p50: Option<Quantile>,
    /// 99th percentile.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub p99: Option<Quantile>,
    /// The shares of operations within selected bounds.
    pub within: Vec<Within>,
    /// All buckets in ascending order, except the unbounded one, which equals `count`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub buckets: Vec<Bucket>,
    /// The location of the histogram in the evidence.
    #[serde(skip)]
    pub place: Option<Citation>,
}

/// An entry in the timeline.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Event {
    /// The time in RFC 3339 UTC, if year and zone are known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time: Option<String>,
    /// The time as written in the evidence.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_as_read: Option<Untrusted>,
    /// The member that logged the event.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub member: Option<Untrusted>,
    /// A description of the event: the meaning of the message, and how often it occurred.
    pub what: String,
    /// The code of the related finding.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub code: Option<Code>,
    /// The offset of the member's clock as measured by the others, in microseconds; positive if it
    /// is ahead. The timeline's order is corrected for it, but the time is not.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub clock_offset_us: Option<i64>,
    /// The kind of event: `start`, `stop`, `fault`, `symptom` or `peer-down`.
    pub kind: &'static str,
    /// The subject of the event, such as `leader-lost`.
    #[serde(skip)]
    pub topic: &'static str,
    /// The key of the peer that the event is about.
    #[serde(skip)]
    pub peer: Option<Untrusted>,
    /// Microseconds since the first event. `None` if the date cannot be compared with those of most
    /// other events.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub elapsed_us: Option<u64>,
    /// For a repeated event, the time from the first to the last occurrence, in microseconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lasted_us: Option<u64>,
    /// The file that records the event.
    pub path: String,
    /// The line number in that file.
    pub line: u64,
}

/// The number of rules with each outcome.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct RuleCounts {
    /// Rules that found no fault.
    pub pass: u32,
    /// Rules that found a fault.
    pub fail: u32,
    /// Rules that lacked evidence.
    pub unknown: u32,
    /// Rules that do not apply to this cluster.
    pub not_applicable: u32,
}

/// An entry of the input that was not read, or read only in part.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Unreadable {
    /// The entry's path.
    pub path: Untrusted,
    /// Why it was not read.
    pub why: String,
    /// Whether the unread part may contain evidence about the cluster.
    #[serde(skip)]
    pub is_lost: bool,
    /// Whether reading stopped early or skipped a part, because of a truncated stream, damage or a
    /// limit.
    #[serde(skip)]
    pub is_cut: bool,
}

/// The extent of the evidence and its gaps.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Coverage {
    /// The number of members in the cluster, if the evidence shows it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub members_expected: Option<u64>,
    /// The number of members that supplied evidence or answered a request.
    pub members_seen: u64,
    /// First time in the evidence.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<Untrusted>,
    /// Last time in the evidence.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<Untrusted>,
    /// Whether these times are those of series, because no log has a date.
    #[serde(skip)]
    pub is_window_of_series: bool,
    /// Whether the path of an entry has a backtick, which a sentence in `gaps` may then quote.
    #[serde(skip)]
    pub has_backtick_in_path: bool,
    /// Whether the evidence has a log of etcd.
    #[serde(skip)]
    pub has_log: bool,
    /// Whether the evidence has etcd's metrics.
    #[serde(skip)]
    pub has_metrics: bool,
    /// Number of entries that were read.
    pub artifacts: u64,
    /// Sentences that describe missing or partly read evidence.
    pub gaps: Vec<String>,
    /// Entries that were not read.
    pub unread: Vec<Unreadable>,
    /// The outcomes of the rules.
    pub rules: RuleCounts,
}

impl Coverage {
    /// Returns the first and the last time in the logs.
    pub fn window_of_logs(&self) -> Option<(&Untrusted, &Untrusted)> {
        self.from.as_ref().zip(self.to.as_ref()).filter(|_| !self.is_window_of_series)
    }
}

impl From<&Moment> for Untrusted {
    fn from(moment: &Moment) -> Self {
        moment.at.map_or_else(|| moment.as_read.clone(), |at| at.to_string().into())
    }
}
