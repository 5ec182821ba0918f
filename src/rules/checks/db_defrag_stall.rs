//! `db.defrag-stall`: a defragmentation keeps a member from answering for so long that requests
//! fail.

use std::time::Duration;

use super::prelude::*;
use crate::state::{
    episodes::Kind,
    history::{self, History},
};

/// Kubernetes gives up a lease after 10 s, etcd a request after 7 s (`ReqTimeout` in
/// `config/config.go`), and many clients sooner.
const MIN_STALL: Duration = Duration::from_secs(5);

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    RuleResult::from_logs(
        facts,
        facts.logs.iter().filter_map(|log| {
            running(facts, log).or_else(|| recurring(facts, log)).or_else(|| ended(facts, log))
        }),
    )
}

fn find_message(log: &MemberLog, message: MessageId) -> Option<&Sighting> {
    log.log.sightings_of(message).next()
}

/// Reports a defragmentation that has not finished although the log continues.
fn running(facts: &Facts, log: &MemberLog) -> Option<FindingBuilder> {
    let start = &find_message(log, msg::DB_DEFRAG_STARTED)?.last;
    let ends = [msg::DB_DEFRAG_FINISHED, msg::DB_DEFRAG_FAILED]
        .iter()
        .filter_map(|end| find_message(log, *end));
    let lasts = Duration::try_from(log.until?.difference(&start.when?)?).ok()?;
    let is_over = ends.into_iter().any(|end| start.is_before(&end.last))
        || facts.recovery_after(log, start).is_some();
    let mut draft = FindingBuilder::new("active", line_of(facts, log, start));
    draft
        .for_host(log.member, log.writer.host.as_ref())
        .harms(Harm::Missing)
        .time_range(moment(start), None);
    draft.value("took", lasts.as_secs());
    (lasts >= MIN_STALL && !is_over).then_some(draft)
}

/// Reports the last of several defragmentations if it caused the last of recurring stalls. The next
/// run will stall requests again, so the fault is not over.
fn recurring(facts: &Facts, log: &MemberLog) -> Option<FindingBuilder> {
    let end = find_message(log, msg::DB_DEFRAG_FINISHED)?;
    let start = &find_message(log, msg::DB_DEFRAG_STARTED)?.last;
    let took = Duration::try_from(end.last.since(start)?).ok()?;
    if took < MIN_STALL || !end.first.is_before(start) {
        return None;
    }
    let stalls = History::of_log(facts, log, Kind::RequestStall)?;
    let stall = stalls.episodes.last()?;
    let coincides = stall.until.difference(&start.when?)?.as_secs_f64() >= 0.0
        && stall.from.difference(&end.last.when?)?.as_secs_f64() <= MIN_STALL.as_secs_f64();
    let mut draft = FindingBuilder::new("ended", line_of(facts, log, &end.last));
    draft.show([line_of(facts, stall.log, stall.mark)]).harms(Harm::None);
    draft.for_host(log.member, log.writer.host.as_ref());
    draft.time_range(None, moment(&end.last)).value("took", took.as_secs());
    (stalls.course == history::Course::Recurring && coincides).then_some(draft)
}

/// Reports the longest finished defragmentation, by its logged duration (3.5 and later) or else by
/// timestamps.
fn ended(facts: &Facts, log: &MemberLog) -> Option<FindingBuilder> {
    let end = find_message(log, msg::DB_DEFRAG_FINISHED)?;
    let start = find_message(log, msg::DB_DEFRAG_STARTED).map(|start| &start.last);
    let by_dates = || Some((Duration::try_from(end.last.since(start?)?).ok()?, end.last.clone()));
    let (took, mark) =
        end.longest.clone().or_else(by_dates).filter(|(took, _)| *took >= MIN_STALL)?;
    // A defragmentation that delayed no request needs no attention.
    let waited = log
        .log
        .sightings()
        .find_map(|seen| seen.longest.as_ref().filter(|wait| has_waited(wait, took, &mark)));
    let mut draft = FindingBuilder::new("ended", line_of(facts, log, &mark));
    draft.show(waited.map(|(_, request)| line_of(facts, log, request))).harms(Harm::None);
    draft
        .for_host(log.member, log.writer.host.as_ref())
        .recovered_if(waited.is_none() || is_long_over(log, &mark));
    draft.time_range(None, moment(&mark)).value("took", took.as_secs());
    // `etcdutl defrag` also prints one such line, for a stopped member.
    draft.uncertain_if(end.count == 1 && end.longest.is_some());
    Some(draft)
}

/// Whether a slow request ended during the defragmentation or right after it.
fn has_waited((wait, request): &(Duration, Mark), took: Duration, end: &Mark) -> bool {
    const LATE: Duration = Duration::from_secs(1);
    let since = request.since(end).map(|since| since.as_secs_f64());
    *wait >= LATE
        && request != end
        && since
            .is_some_and(|since| (-took.as_secs_f64()..=MIN_STALL.as_secs_f64()).contains(&since))
}
