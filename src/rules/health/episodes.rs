//! Selects the episodes that a report tells, and reports those that prevent a healthy verdict.

use std::time::Duration;

use super::unexplained::Trouble;
use crate::{
    diagnosis::{Code, EpisodeRow},
    facts::Facts,
    parse::{log::When, logbook::bursts::MAX_GAP},
    rules::{
        episode_sentence::{company, daily_step, sentence},
        finding_builder::line_of,
    },
    sort::StableSort,
    state::{
        episodes::Kind,
        history::{Course, History},
        limits::MIN_RECURRENCES,
    },
    words::Words,
};

/// Returns the episodes that a report tells, recurring ones first.
pub fn episode_rows(facts: &Facts, words: &Words) -> Vec<EpisodeRow> {
    notable(facts).iter().filter_map(|history| row(facts, history, words)).collect()
}

/// Reports a fault that keeps returning, or requests that stall at the end for more than a
/// moment. A healthy answer between two episodes does not end it.
pub(super) fn current_episode(facts: &Facts, words: &Words) -> Option<Trouble> {
    let is_current = |history: &History<'_>| {
        history.course == Course::Recurring
            || history.course == Course::Active
                && history.kind == Kind::RequestStall
                && history
                    .episodes
                    .last()
                    .is_some_and(|last| last.is_severe() || last.length() > MAX_GAP)
                && facts.has_answers()
    };
    let history = notable(facts).into_iter().find(is_current)?;
    let suspects: &[Code] = match history.kind {
        Kind::Stall | Kind::RequestStall | Kind::Election => {
            &[Code::DISK_SLOW_FSYNC, Code::CPU_STARVATION]
        }
        Kind::PeerLoss => &[Code::MEMBER_DOWN, Code::NET_PARTITION],
        Kind::Crash | Kind::Restart | Kind::DiskStall | Kind::LeaderMove => &[],
    };
    Some(Trouble {
        ask: None,
        why: sentence(facts, &history, words)?,
        shown: Some(history.worst()?.mark.quote.clone()),
        suspects,
        member: history.worst()?.log.member,
    })
}

/// Returns the histories worth telling. A single crash or disk stall has a finding of its own, which
/// lacks only the job that ran then. Requests that waited for a stalled disk add nothing unless they failed.
fn notable(facts: &Facts) -> Vec<History<'_>> {
    let mut kept: Vec<History<'_>> = Vec::new();
    for history in History::all(facts) {
        let count = history.episodes.len();
        let is_explained = kept.iter().any(|cause| cause.accounts_for(&history));
        let is_notable = match history.kind {
            Kind::Crash => count > 1,
            Kind::Stall => !is_explained,
            Kind::DiskStall if kept.iter().any(|all| includes(all, &history)) => false,
            Kind::DiskStall => count > 1 || !company(facts, &history).is_empty(),
            Kind::Restart => history.course == Course::Recurring,
            Kind::LeaderMove => count >= MIN_RECURRENCES,
            Kind::Election | Kind::PeerLoss => count >= MIN_RECURRENCES && !is_explained,
            Kind::RequestStall => {
                !is_explained || history.episodes.iter().any(|episode| episode.has_failures)
            }
        };
        kept.extend(is_notable.then_some(history));
    }
    kept.stable_sort_by_key(|history| (std::cmp::Reverse(history.course), !history.is_severe()));
    kept
}

/// Whether `all` counts the stalls of `part` among others.
fn includes(all: &History<'_>, part: &History<'_>) -> bool {
    all.kind == Kind::Stall && all.members == part.members && all.accounts_for(part)
}

fn row(facts: &Facts, history: &History<'_>, words: &Words) -> Option<EpisodeRow> {
    let (first, last) = (history.episodes.first()?, history.episodes.last()?);
    let mut evidence: Vec<_> =
        [history.worst()?, last].map(|shown| line_of(facts, shown.log, shown.mark)).into();
    evidence.dedup();
    evidence.extend(company(facts, history).evidence(words));
    let micros = |span: Duration| u64::try_from(span.as_micros()).ok();
    let instant = |when: &When| when.instant().map(|at| at.to_string());
    Some(EpisodeRow {
        kind: history.kind.as_str(),
        state: history.course.as_str(),
        members: history.members.iter().map(|at| facts.key(*at)).collect(),
        says: sentence(facts, history, words)?,
        count: history.episodes.len() as u64,
        period_us: history.period().and_then(|period| micros(period.unsigned_abs())),
        longest_us: history.longest().and_then(micros),
        first: instant(&first.from),
        last: instant(&last.until),
        evidence,
        is_severe: history.is_severe(),
        step: daily_step(facts, history, words),
    })
}
