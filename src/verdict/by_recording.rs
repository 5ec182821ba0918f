//! Combines the findings from measurements over time with those from logs and samples.
//!
//! A log cannot tell a paused etcd from a slow disk, and a recording can. So where both describe the
//! same episodes, the recording names the cause.

use jiff::Timestamp;

use crate::{
    diagnosis::{
        Code, Confidence, EpisodeRow, Finding, Gap, History, Impact, Moment, State, Wellbeing,
    },
    facts::Facts,
    recording::Signal,
    rules::recorded::{self, Described, code_of},
    state::{
        history::Course,
        recorded::{Pattern, Recorded},
    },
    text::Untrusted,
    words::Words,
};

/// The diagnoses whose symptoms any stall can produce.
const LOOK_ALIKES: [Code; 8] = [
    Code::DISK_SLOW_FSYNC,
    Code::DISK_SLOW_COMMIT,
    Code::CPU_STARVATION,
    Code::NET_PARTITION,
    Code::NET_LATENCY,
    Code::LOAD_TOO_MANY_REQUESTS,
    Code::LOAD_EXPENSIVE_REQUESTS,
    Code::MEMBER_DOWN,
];

/// Maximum number of lines that a recorded finding takes over from one that it replaces.
const MAX_INHERITED_LINES: usize = 2;

/// The patterns of all measurements over time.
pub(super) struct Recording<'a> {
    recorded: &'a Recorded<'a>,
    described: Vec<Described<'a>>,
    facts: &'a Facts,
    words: &'a Words,
}

impl<'a> Recording<'a> {
    pub(super) fn new(recorded: &'a Recorded<'a>, facts: &'a Facts, words: &'a Words) -> Self {
        Self { recorded, described: recorded::describe(recorded, facts, words), facts, words }
    }

    /// Adds the recorded findings, and removes the findings and questions that they settle.
    pub(super) fn add_findings(&self, findings: &mut Vec<Finding>, open: &mut Vec<Gap>) {
        let mut own = recorded::findings(&self.described, self.facts, self.words);
        findings
            .retain(|other| !self.is_look_alike(other) && !self.is_total_of_episodes(other, &own));
        own.retain_mut(|finding| {
            let is_same = |other: &Finding| {
                other.code == finding.code
                    && other.members.iter().all(|member| finding.members.contains(member))
            };
            // A fault that the end of the evidence shows is not ended by a quiet recording.
            let is_worse = |other: &Finding| {
                other.state > finding.state || other.impact > finding.impact.max(Impact::Degraded)
            };
            if findings.iter().any(|other| is_same(other) && is_worse(other)) {
                return false;
            }
            let is_replaced = |other: &mut Finding| {
                is_same(other) && (other.state < finding.state || !self.is_unrecorded(other))
            };
            let replaced: Vec<Finding> = findings.extract_if(.., is_replaced).collect();
            // Totals since the start of etcd say nothing about the episodes, but dated lines do.
            let lines = replaced.into_iter().flat_map(|other| other.evidence);
            for line in lines.filter(|line| line.when.is_some()).take(MAX_INHERITED_LINES) {
                if finding.confidence == Confidence::Medium {
                    finding.confidence = Confidence::High;
                }
                finding.evidence.push(line);
            }
            true
        });
        if own.iter().any(|one| one.state == State::Active && one.confidence > Confidence::Low) {
            open.retain(|gap| gap.code == Code::MEMBER_DOWN || !LOOK_ALIKES.contains(&gap.code));
        }
        findings.append(&mut own);
    }

    fn pattern_at(&self, time: Timestamp) -> Option<&Pattern> {
        self.recorded.pattern_at(time.as_millisecond())
    }

    /// Whether a finding was last seen at a time that the recording has no episode for.
    fn is_unrecorded(&self, finding: &Finding) -> bool {
        let last = finding.last_seen.as_ref().and_then(|moment| moment.at);
        last.is_some_and(|time| self.pattern_at(time).is_none())
    }

    /// Whether all times of a finding fall into episodes that have another cause, and that cause
    /// gives a finding which is as current.
    fn is_look_alike(&self, finding: &Finding) -> bool {
        let is_explained = |moment: &Moment| {
            moment.at.and_then(|time| self.pattern_at(time)).is_some_and(|pattern| {
                code_of(pattern.cause).is_some_and(|code| code != finding.code)
                    && pattern.is_harmful()
                    && pattern.episodes.iter().any(|episode| !episode.is_uncertain)
                    && (pattern.course != Course::Over || finding.state == State::Recovered)
            })
        };
        // A member that is missing at the end is a fact, whatever came before.
        let is_missing = matches!(finding.code, Code::MEMBER_DOWN | Code::NET_PARTITION)
            && finding.state == State::Active
            && !self.facts.is_all_healthy();
        LOOK_ALIKES.contains(&finding.code)
            && !is_missing
            && finding.last_seen.as_ref().is_some_and(is_explained)
            && finding.first_seen.as_ref().is_none_or(is_explained)
    }

    /// Whether a finding rests on a histogram that the episodes of another cause have filled, while
    /// the operation is fast between them. The limits are those of etcd's FAQ and tuning guide.
    fn is_total_of_episodes(&self, finding: &Finding, recorded: &[Finding]) -> bool {
        let (total, count, limit) = match finding.code {
            Code::NET_LATENCY => (Signal::RoundTripMicros, Signal::RoundTrips, 50_000),
            Code::DISK_SLOW_FSYNC => (Signal::FsyncMs, Signal::Fsyncs, 10),
            Code::DISK_SLOW_COMMIT => (Signal::CommitMs, Signal::Commits, 25),
            _ => return false,
        };
        let is_fast = |member: &Untrusted| {
            let track = self.recorded.tracks.iter().find(|track| track.name == *member);
            track.and_then(|track| track.usual_mean(total, count)).is_some_and(|mean| mean < limit)
        };
        let is_other_cause = |one: &Finding| one.code != finding.code && one.state == State::Active;
        finding.last_seen.is_none()
            && recorded.iter().any(is_other_cause)
            && !finding.members.is_empty()
            && finding.members.iter().all(is_fast)
    }

    /// Removes the episodes of logs that a recorded pattern tells already.
    pub(super) fn remove_repeated(&self, rows: &mut Vec<EpisodeRow>) {
        let is_recorded = |time: &Option<String>| {
            let time = time.as_ref().and_then(|time| time.parse().ok());
            time.and_then(|time| self.pattern_at(time)).is_some()
        };
        // Only the log tells a crash from an orderly restart.
        rows.retain(|row| {
            row.kind == "crash" || !is_recorded(&row.first) || !is_recorded(&row.last)
        });
    }

    /// Withholds a healthy verdict while a pattern is unexplained, and certainty if there are gaps.
    pub(super) fn revise_wellbeing(&self, wellbeing: &mut Wellbeing, history: Option<&History>) {
        let mut patterns = self.recorded.patterns.iter();
        wellbeing.has_past_episode |= patterns.any(|pattern| pattern.harmful_count() > 0);
        let sources = history.into_iter().flat_map(|history| &history.sources);
        if sources.filter(|row| row.origin != "sar").any(|row| !row.gaps.is_empty()) {
            wellbeing.healthy = wellbeing.healthy.min(Some(Confidence::Medium));
        }
        if let Some((gap, suspects)) =
            recorded::unexplained(&self.described, self.facts, self.words)
        {
            *wellbeing = Wellbeing {
                is_answered: wellbeing.is_answered,
                is_short: wellbeing.is_short || self.facts.is_all_healthy(),
                is_troubled: true,
                is_contradicted: true,
                is_told: true,
                gap: Some(gap),
                suspects,
                has_past_episode: true,
                ..Wellbeing::default()
            };
        }
    }

    /// Returns the history for the diagnosis.
    pub(super) fn history(&self) -> Option<History> {
        recorded::history(self.recorded, &self.described, self.facts, self.words)
    }
}
