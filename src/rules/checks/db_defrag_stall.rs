//! `db.defrag-stall`: a defragmentation keeps a member from answering for so long that requests fail.

use std::time::Duration;

use super::prelude::*;

/// Kubernetes gives up a lease after 10 s, etcd a request after 7 s (`ReqTimeout` in `config/config.go`), and many clients sooner.
const LONG: Duration = Duration::from_secs(5);

pub(in crate::rules) fn decide(facts: &Facts) -> Ruling {
    Ruling::of_logs(facts, facts.logs.iter().filter_map(|log| running(facts, log).or_else(|| ended(facts, log))))
}

fn told<'l>(log: &'l MemberLog, message: MessageId) -> Option<&'l Sighting> {
    log.log.sightings().find(|seen| seen.message.id == message)
}

/// Reports a defragmentation that has not finished although the log continues.
fn running(facts: &Facts, log: &MemberLog) -> Option<Draft> {
    let start = &told(log, msg::DB_DEFRAG_STARTED)?.last;
    let ends = [msg::DB_DEFRAG_FINISHED, msg::DB_DEFRAG_FAILED].iter().filter_map(|end| told(log, *end));
    let lasts = Duration::try_from(log.until?.difference(&start.when?)?).ok()?;
    let is_over = ends.into_iter().any(|end| start.is_before(&end.last)) || facts.cure_of_start(log, start).is_some();
    let mut draft = Draft::new("active", line_of(facts, log, start));
    draft.on(log.member, log.writer.host.as_ref()).harms(Harm::Missing).seen(moment(start), None);
    draft.value("took", lasts.as_secs());
    (lasts >= LONG && !is_over).then_some(draft)
}

/// Reports the longest finished defragmentation, by its logged duration (3.5 and later) or else by timestamps.
fn ended(facts: &Facts, log: &MemberLog) -> Option<Draft> {
    let end = told(log, msg::DB_DEFRAG_FINISHED)?;
    let start = told(log, msg::DB_DEFRAG_STARTED).map(|start| &start.last);
    let by_dates = || Some((Duration::try_from(end.last.since(start?)?).ok()?, end.last.clone()));
    let (took, mark) = end.longest.clone().or_else(by_dates).filter(|(took, _)| *took >= LONG)?;
    // A defragmentation that delayed no request needs no attention.
    let waited = log.log.sightings().find_map(|seen| seen.longest.as_ref().filter(|wait| has_waited(wait, took, &mark)));
    let mut draft = Draft::new("ended", line_of(facts, log, &mark));
    draft.show(waited.map(|(_, request)| line_of(facts, log, request))).harms(Harm::None);
    draft.on(log.member, log.writer.host.as_ref()).over(waited.is_none() || is_long_over(log, &mark));
    draft.seen(None, moment(&mark)).value("took", took.as_secs());
    // `etcdutl defrag` also prints one such line, for a stopped member.
    draft.guess(end.count == 1 && end.longest.is_some());
    Some(draft)
}

/// Whether a slow request ended during the defragmentation or right after it.
fn has_waited((wait, request): &(Duration, Mark), took: Duration, end: &Mark) -> bool {
    const LATE: Duration = Duration::from_secs(1);
    let since = request.since(end).map(|since| since.as_secs_f64());
    *wait >= LATE && request != end && since.is_some_and(|since| (-took.as_secs_f64()..=LONG.as_secs_f64()).contains(&since))
}
