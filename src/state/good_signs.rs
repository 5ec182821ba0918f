//! Signs that a member served at some time. Silence proves nothing, but a log that goes on with
//! committed writes does.

use jiff::SignedDuration;

use super::{
    limits::{SLOW_ANSWER, START_GRACE},
    witness::{PUBLISHED, STARTS, Witness, is_at_least},
};
use crate::{
    catalog::{MessageId, messages::Class, msg},
    facts::{Facts, Health, HealthAnswer, MemberLog, PlatformReport, ReportedState},
    parse::{log::When, logbook::Mark},
};

/// Messages that need a leader and a quorum. A compaction is committed like any write, a snapshot
/// follows committed entries, and `/health` of 3.2 to 3.4 reads through raft.
const OF_SERVICE: &[MessageId] = &[msg::INDEX_COMPACTED, msg::SNAPSHOT_TRIGGERED, msg::HEALTH_OK];

/// A log line that a member can only write while the cluster serves.
#[derive(Clone, Copy, Debug)]
pub struct LoggedSign<'f> {
    /// The message.
    pub message: MessageId,
    /// The log.
    pub log: &'f MemberLog,
    /// The line.
    pub mark: &'f Mark,
}

impl<'f> Witness<'f> {
    /// Returns the latest line that shows the member at work, unless it has stopped or started
    /// since. Compactions that are resumed or replayed at a start do not count.
    pub fn last_work(&self) -> Option<LoggedSign<'f>> {
        let signs = self.sightings(OF_SERVICE).map(|(log, seen)| LoggedSign {
            message: seen.message.id,
            log,
            mark: &seen.last,
        });
        let sign = signs.reduce(|a, b| if a.mark.is_before(b.mark) { b } else { a })?;
        let is_after_start = self.latest(STARTS).is_none()
            || self.published().is_some_and(|published| {
                sign.mark.since(published.mark).is_some_and(|gap| gap > START_GRACE)
            });
        Some(sign).filter(|sign| is_after_start && self.runs_since(sign.mark))
    }

    /// Returns the line with which the member's current run published itself, which needs a quorum.
    pub fn published(&self) -> Option<LoggedSign<'f>> {
        let (log, mark) = self.latest(PUBLISHED)?;
        self.runs_since(mark).then_some(LoggedSign { message: msg::SERVING_PUBLISHED, log, mark })
    }

    /// Whether no start, stop or fatal error follows a line.
    fn runs_since(&self, mark: &Mark) -> bool {
        let mut all = self.logs().flat_map(|log| log.log.sightings());
        !all.any(|seen| {
            let id = seen.message.id;
            (seen.message.fatal || seen.message.class == Class::Stop || STARTS.contains(&id))
                && !seen.last.is_before(mark)
        })
    }

    /// Returns a healthy answer of the member that was fast and is not older than `when`.
    pub fn prompt_answer(&self, facts: &'f Facts, when: &When) -> Option<&'f HealthAnswer> {
        let answers: Vec<&HealthAnswer> = match self.member {
            Some(at) if facts.answers_of(at).next().is_some() => facts.answers_of(at).collect(),
            _ => facts.all_healthy()?,
        };
        let is_later = |answer: &&HealthAnswer| {
            let gap = answer.when.and_then(|answered| answered.difference(when));
            gap.is_none_or(|gap| !gap.is_negative())
        };
        let is_prompt = |answer: &&HealthAnswer| {
            answer.health == Health::Healthy && answer.took.is_none_or(|took| took < SLOW_ANSWER)
        };
        answers.into_iter().filter(is_later).find(is_prompt)
    }

    /// Returns the platform's reports on this member, and those that name no member.
    pub fn reports(&self, facts: &Facts) -> Vec<PlatformReport> {
        let mut reports = facts.platform_reports();
        reports.retain(|report| report.member.zip(self.member).is_none_or(|(a, b)| a == b));
        reports
    }

    /// Whether the member is known to have served after `when`.
    pub fn has_served_since(&self, facts: &'f Facts, when: &When) -> bool {
        let is_later = |sign: LoggedSign<'_>| {
            sign.mark.when.is_some_and(|at| is_at_least(&at, when, SignedDuration::ZERO))
        };
        self.last_work().is_some_and(is_later)
            || self.published().is_some_and(is_later)
            || self.prompt_answer(facts, when).is_some()
            || self.reports(facts).iter().any(|report| shows_service(report.state))
    }

    /// Returns the time from `when` to the end of what the evidence shows of this member: its logs,
    /// the collection, or the platform's report.
    pub fn time_since(&self, facts: &Facts, when: &When) -> Option<SignedDuration> {
        let logged = self.logs().filter_map(|log| log.until);
        let collected = facts.collected.iter().map(|(end, _)| *end);
        let reported = self.reports(facts).into_iter().filter_map(|report| report.when);
        let ends = logged.chain(collected).chain(reported);
        ends.filter_map(|end| end.difference_in_text(when)).max()
    }
}

/// Whether a platform's report needs a quorum.
pub fn shows_service(state: ReportedState) -> bool {
    matches!(
        state,
        ReportedState::Serves | ReportedState::ClusterServes | ReportedState::AllHealthy
    )
}
