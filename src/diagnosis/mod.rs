//! The result of an analysis: rule outcomes, findings with their evidence, the verdict, and the
//! ranking of causes.

mod around;
pub mod axis;
mod bearing;
mod certainty;
mod changes;
mod chart;
mod checklist;
mod claims;
mod client;
mod close_up;
mod cluster;
mod code;
mod coming_up;
mod episode;
pub mod excerpts;
mod files;
mod finding;
mod happened;
mod hazard;
mod history;
mod id;
mod instance;
mod log_chart;
pub mod log_record;
mod outcome;
mod ranking;
mod report;
mod scale;
mod separate_clusters;
mod short_paths;
mod story;
mod timing;
mod tree;
mod upgrade;
mod why;

pub use around::Around;
pub use certainty::{Basis, Covered, Lack, Possibility};
pub use changes::{Change, ChangeKind, Changes, DataAnswer, FaultAnswer, Reply};
pub use chart::{ChartPoint, ChartView, Charts, Condition, MemberChart, MsRange, Quantity};
pub use checklist::{CertificateRow, Check, CheckResult, Checklist};
pub use claims::{
    CitedLine, Claim, Claims, Count, Counted, Effect, Margin, PartState, Start, StateAtEnd, Subject,
};
pub use client::ClientRow;
pub use close_up::{CloseUp, CloseUps};
pub use cluster::{ClockRow, ClusterRow, ElectionRow, LinkRow, PlatformRow, ReachRow};
pub use code::Code;
pub use coming_up::ComingUp;
pub use episode::EpisodeRow;
pub use files::{
    BackupAnswer, BackupRow, ComparisonRow, DataDirRow, DatabaseRow, Files, PrefixRow, RecoveryRow,
    RewrittenKeyRow, SpaceRow,
};
pub use finding::{DefectRow, EditedLine, Evidence, Finding, Link, Moment, Step};
pub use happened::Happened;
pub(crate) use happened::StoryRecord;
pub use hazard::Hazard;
pub use history::{History, PatternRow, SeriesGap, SeriesRow, SuspectRow, TimeSpan};
pub use id::{id, meaning};
pub use instance::{InstanceRow, SettingRow};
pub use log_chart::{Complaint, LineCounts, LogChart, LogState};
pub use outcome::{Gap, Outcome};
pub use ranking::{Kinship, Measure, Ranked, measure, rank};
pub use report::{
    Bucket, Coverage, Diagnosis, Event, Ground, HeadlineKind, InputFacts, Measurement, MemberRow,
    Quantile, Remark, RoundTrip, RuleCounts, SCHEMA, Tool, Unreadable, Verdict, Wellbeing, Within,
};
pub use scale::{Confidence, Impact, Risk, Severity, State, Status, Weight};
pub use separate_clusters::{SeparateClusterRow, SeparateClusters};
pub use short_paths::{ShortPath, ShortPaths};
pub use story::{GapPlace, Importance, LogGap, Story, StoryKind, StoryRow};
pub use timing::{Tail, Timing};
pub use tree::{Branch, tree};
pub use upgrade::{Readiness, Requirement, Upgrade};
pub use why::{Against, Lead, Looked, Other, Why};
