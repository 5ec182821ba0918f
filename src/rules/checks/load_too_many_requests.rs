//! `load.too-many-requests`: requests arrive faster than members can apply them, and are rejected.

use super::prelude::*;

const CODE: Code = Code::LOAD_TOO_MANY_REQUESTS;

/// The number of committed but unapplied entries at which etcd rejects requests
/// (`maxGapBetweenApplyAndCommitIndex`, v3_server.go of 3.1 to 3.7).
const MAX_APPLY_GAP: f64 = 5000.0;

/// Minimum numbers of pending events and slow watchers; fewer can be a burst. A stream buffers 1024
/// events up to 3.2, and 128 since (`mvcc/watchable_store.go`).
const MIN_PENDING_EVENTS: f64 = 10_000.0;
const MIN_SLOW_WATCHERS: f64 = 100.0;

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let (mut rejected, count, is_now) = rejections(facts);
    // All members apply the same requests, so a member that alone rejects them is slow itself.
    let alone = (0..facts.members.len()).filter(|at| facts.backlog_rejection(*at).is_some());
    let slow: Vec<Untrusted> = alone.map(|at| facts.key(at)).collect();
    if !slow.is_empty()
        && rejected
            .iter()
            .all(|line| line.member.as_ref().is_none_or(|member| slow.contains(member)))
    {
        rejected.clear();
    }
    let measured: Vec<Backlog> = facts.measured.iter().filter_map(|m| measured(facts, m)).collect();
    // If another member keeps up with the same requests, this member is slow and the load is not
    // the cause.
    let keeps_up = |m: &&SampledMetrics| gap_of(m).is_some_and(|gap| gap <= MAX_APPLY_GAP);
    let mut swift: Vec<Untrusted> =
        facts.measured.iter().filter(keeps_up).filter_map(|m| Some(facts.key(m.member?))).collect();
    let is_served =
        |m: &SampledMetrics| m.member.is_none_or(|at| facts.healthy_answer(at).is_some());
    if !facts
        .measured
        .iter()
        .any(|m| gap_of(m).is_some_and(|gap| gap > MAX_APPLY_GAP) && is_served(m))
    {
        swift.extend(
            facts
                .expected()
                .filter(|at| facts.healthy_answer(*at).is_some())
                .map(|at| facts.key(at)),
        );
    }
    let is_swift =
        |line: &Evidence| line.member.as_ref().is_some_and(|member| swift.contains(member));
    let is_behind = measured.iter().any(|(variant, ..)| *variant == "backlog");
    if is_behind && !swift.is_empty() && !rejected.iter().any(is_swift) {
        return RuleResult::Pass;
    }
    let most = measured.into_iter().reduce(|a, b| if b.1 > a.1 { b } else { a });
    let (has_rejections, figure) =
        (!rejected.is_empty(), most.as_ref().map(|(_, figure, _)| *figure));
    let is_over = has_rejections && !is_now && most.is_none();
    let variant = match &most {
        Some((variant, ..)) if !has_rejections => *variant,
        _ if is_over => "over",
        _ => "active",
    };
    let Some(mut draft) = FindingBuilder::from_lines(
        variant,
        rejected.into_iter().chain(most.into_iter().flat_map(|(.., lines)| lines)).take(7),
    ) else {
        return RuleResult::from_findings(
            None,
            facts.has_logs() || facts.measured.iter().any(|m| m.gauge(Metric::Applied).is_some()),
        );
    };
    draft.harms(Harm::Slow).recovered_if(is_over).confirmed_if(has_rejections && figure.is_some());
    if has_rejections {
        draft.counted(count);
    }
    if !is_over && variant != "watchers" {
        resources::explain_writes(facts, &mut draft);
    }
    draft.values.extend(figure.map(|figure| ("figure", figure.round().to_string())));
    draft.time_range(None, named_lines(facts, CODE).last().and_then(|(_, s)| moment(&s.last)));
    RuleResult::Fail(vec![draft])
}

/// The page variant, the size of the backlog, and the evidence.
type Backlog = (&'static str, f64, Vec<Evidence>);

/// Returns the rejections in logs and etcdctl output, their count, and whether they are current.
fn rejections(facts: &Facts) -> (Vec<Evidence>, u64, bool) {
    let (mut lines, mut count, mut is_now) = (Vec::new(), 0, false);
    for (log, sighting) in named_lines(facts, CODE) {
        count += sighting.count;
        is_now |= !is_long_over(log, &sighting.last)
            && present::speed_after(facts, log, &sighting.last).is_none();
        lines.push(line_of(facts, log, &sighting.last));
    }
    for error in facts.errors.iter().filter(|error| error.text.raw().contains("too many requests"))
    {
        count += 1;
        is_now = true;
        lines.push(member_evidence(facts, error.host, &error.quote));
    }
    (lines, count, is_now)
}

/// Returns the backlog in a member's newest metrics sample.
fn measured(facts: &Facts, measured: &SampledMetrics) -> Option<Backlog> {
    let sample = measured.last()?;
    let shown = |metrics: &[Metric]| -> Vec<Evidence> {
        let quotes = metrics.iter().filter_map(|metric| sample.gauge(*metric));
        quotes.map(|(_, quote)| member_evidence(facts, measured.member, quote)).collect()
    };
    if let Some(gap) = gap_of(measured).filter(|gap| *gap > MAX_APPLY_GAP) {
        return Some((
            "backlog",
            gap,
            shown(&[Metric::Committed, Metric::Applied, Metric::ProposalsPending]),
        ));
    }
    let (events, slow) =
        (measured.gauge(Metric::PendingEvents)?, measured.gauge(Metric::SlowWatchers)?);
    (events > MIN_PENDING_EVENTS && slow > MIN_SLOW_WATCHERS)
        .then(|| ("watchers", events, shown(&[Metric::PendingEvents, Metric::SlowWatchers])))
}

/// Returns the number of entries that a member has committed but not applied.
fn gap_of(measured: &SampledMetrics) -> Option<f64> {
    Some(measured.gauge(Metric::Committed)? - measured.gauge(Metric::Applied)?)
}
