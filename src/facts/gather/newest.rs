//! Keeps the newest observation of each member, and moves those that it replaces to
//! [`Facts::earlier`] and [`Facts::outdated`]. Rules then see the state at the end only.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    MemberFact,
    moments::Moments,
    observations::{Observation, Record, Seen, observations},
    questions::Questions,
};
use crate::{
    address::mentions_loopback,
    bundle::Quote,
    facts::{Comeback, EarlierAnswers, Facts, Health, MemberIndex, SampledMetrics},
    parse::metrics::Metric,
};

/// The observations among which the newest is looked for. Not all can be ordered, so the newest of
/// a narrow scope can replace one that the newest of a wider scope cannot.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Scope<'o> {
    /// One asker in one text.
    Text(Option<MemberIndex>, &'o str),
    Asker(Option<MemberIndex>),
    All,
}

fn scopes<'o>(one: &'o Observation<'_>) -> [Scope<'o>; 3] {
    [Scope::Text(one.asker, one.path()), Scope::Asker(one.asker), Scope::All]
}

/// The observations, each with the later one that replaces it.
struct Replacements<'o, 'f> {
    moments: &'o Moments<'f>,
    /// Parallel to [`Moments::all`].
    by: Vec<Option<&'o Observation<'f>>>,
}

/// The parts of the facts that no longer hold.
#[derive(Default)]
struct Outdated {
    health: BTreeSet<usize>,
    statuses: BTreeSet<usize>,
    lines: BTreeSet<(MemberIndex, Quote)>,
    /// Lines that show a member stopped or refusing after it had answered.
    exits: BTreeMap<MemberIndex, Quote>,
    earlier: EarlierAnswers,
}

/// Removes the answers that later observations replace, and the member facts that came from them.
pub(super) fn keep_newest(
    facts: &mut Facts,
    about: &mut Vec<(MemberIndex, MemberFact)>,
    questions: &Questions,
    measured: &[SampledMetrics],
) {
    let outdated = {
        let moments = Moments::of(observations(facts, about, questions));
        let mut replacements = Replacements::within_members(&moments);
        replacements.replace_failures_of_past_outage();
        replacements.replace_absent_members();
        replacements.into_outdated(measured)
    };
    let (health, replaced) = split(std::mem::take(&mut facts.health), &outdated.health);
    facts.health = health;
    facts.outdated = replaced.into_iter().filter(|old| old.health != Health::Healthy).collect();
    let (statuses, replaced) = split(std::mem::take(&mut facts.statuses), &outdated.statuses);
    facts.statuses = statuses;
    about.retain(|(member, fact)| still_holds(*member, fact, &outdated));
    facts.earlier = EarlierAnswers { statuses: replaced, ..outdated.earlier };
    drop_earlier_versions(facts, about);
    drop_errors_of_past_outage(facts);
}

/// Returns the items that are not at one of the places, and those that are.
fn split<T>(items: Vec<T>, places: &BTreeSet<usize>) -> (Vec<T>, Vec<T>) {
    let (mut kept, mut taken) = (Vec::new(), Vec::new());
    for (at, item) in items.into_iter().enumerate() {
        if places.contains(&at) { taken.push(item) } else { kept.push(item) }
    }
    (kept, taken)
}

impl<'o, 'f> Replacements<'o, 'f> {
    /// Finds the observations that a later one of the same member contradicts.
    fn within_members(moments: &'o Moments<'f>) -> Self {
        let mut newest: BTreeMap<(MemberIndex, Seen, Scope<'o>), &'o Observation<'f>> =
            BTreeMap::new();
        for one in &moments.all {
            for scope in scopes(one) {
                let known = newest.entry((one.member, one.seen, scope)).or_insert(one);
                if moments.is_before(known, one) {
                    *known = one;
                }
            }
        }
        let replacement = |old: &'o Observation<'f>| {
            let keys = Seen::ALL.into_iter().flat_map(|seen| scopes(old).map(|at| (seen, at)));
            keys.filter_map(|(seen, scope)| newest.get(&(old.member, seen, scope)).copied())
                .filter(|new| replaces(new, old) && moments.is_before(old, new))
                .reduce(|a, b| if moments.is_before(a, b) { b } else { a })
        };
        let mut found = Self { moments, by: moments.all.iter().map(replacement).collect() };
        // A member that fails now has lost its earlier status too, not only its earlier health.
        let failures = found.setbacks();
        found.replace(|old| {
            let (_, new) = failures.get(&old.member)?;
            let is_comparable = old.asker == new.asker && old.path() == new.path();
            (!old.seen.is_bad() && is_comparable && moments.is_moment_before(old, new))
                .then_some(*new)
        });
        found
    }

    /// Replaces further observations.
    fn replace(&mut self, by: impl Fn(&'o Observation<'f>) -> Option<&'o Observation<'f>>) {
        for (old, known) in self.moments.all.iter().zip(&mut self.by) {
            *known = known.or_else(|| by(old));
        }
    }

    /// Yields the observations that nothing replaces.
    fn current(&self) -> impl Iterator<Item = &'o Observation<'f>> {
        self.moments.all.iter().zip(&self.by).filter(|(_, by)| by.is_none()).map(|(one, _)| one)
    }

    /// Yields each replaced observation with its replacement.
    fn pairs(&self) -> impl Iterator<Item = (&'o Observation<'f>, &'o Observation<'f>)> {
        self.moments.all.iter().zip(&self.by).filter_map(|(old, new)| Some((old, (*new)?)))
    }

    /// Returns the members that were well and are not at the end, with both observations.
    fn setbacks(&self) -> BTreeMap<MemberIndex, (&'o Observation<'f>, &'o Observation<'f>)> {
        let is_setback = |(old, new): &(&Observation<'_>, &Observation<'_>)| {
            let is_own_word = matches!(new.seen, Seen::Leaderless | Seen::Stopped);
            old.member == new.member
                && !old.seen.is_bad()
                && new.seen.is_bad()
                && (is_own_word || old.output != new.output && new.was_asked_like(old))
        };
        let mut found: BTreeMap<_, _> =
            self.pairs().filter(is_setback).map(|pair| (pair.0.member, pair)).collect();
        for good in self.current().filter(|one| one.seen.is_good()) {
            if found.get(&good.member).is_some_and(|(_, bad)| self.moments.is_before(bad, good)) {
                found.remove(&good.member);
            }
        }
        found
    }

    /// Every health check fails without a leader. Once a leader is back, a member's status with
    /// that leader replaces them. At other times a status says nothing about health.
    fn replace_failures_of_past_outage(&mut self) {
        let outage =
            self.pairs().find(|(old, new)| old.seen == Seen::Leaderless && new.seen.is_good());
        let Some((outage, _)) = outage else { return };
        let with_leader = self.current().filter(|one| one.seen == Seen::WithLeader);
        let with_leader: BTreeMap<_, _> = with_leader.map(|row| (row.member, row)).collect();
        let moments = self.moments;
        self.replace(|old| {
            let new = with_leader.get(&old.member).copied()?;
            let is_of_outage = old.seen.is_bad() && old.moment == outage.moment;
            (is_of_outage && moments.is_moment_before(old, new)).then_some(new)
        });
    }

    /// A member that is missing from a newer table is unknown. A single row is not a table of the
    /// cluster, but a new term in it still outdates the roles of the others.
    fn replace_absent_members(&mut self) {
        let mut rows: BTreeMap<usize, usize> = BTreeMap::new();
        for row in self.moments.all.iter().filter(|one| one.status().is_some()) {
            *rows.entry(row.output).or_default() += 1;
        }
        let is_newer_table = |(old, new): &(&Observation<'_>, &Observation<'_>)| {
            old.status().zip(new.status()).is_some_and(|(then, now)| {
                let is_table = rows.get(&new.output).is_some_and(|rows| *rows > 1);
                old.moment != new.moment
                    && !new.seen.is_bad()
                    && (is_table || then.term != now.term)
            })
        };
        let tables: BTreeMap<usize, &Observation<'_>> =
            self.pairs().filter(is_newer_table).map(|(old, new)| (old.moment, new)).collect();
        let present: BTreeSet<(usize, MemberIndex)> =
            self.moments.all.iter().map(|one| (one.moment, one.member)).collect();
        self.replace(|old| {
            let new = tables.get(&old.moment).copied()?;
            (!old.seen.is_bad() && !present.contains(&(new.moment, old.member))).then_some(new)
        });
    }

    /// Returns a member's failure that came after every sign of a working cluster. The others may
    /// have failed with it, so their earlier answers prove nothing.
    fn failure_after_all_good_news(
        &self,
        measured: &[SampledMetrics],
    ) -> Option<&'o Observation<'f>> {
        let is_last = |bad: &&Observation<'_>| {
            let has_leader_since = |metrics: &SampledMetrics| {
                let is_later = metrics
                    .until
                    .zip(bad.when)
                    .is_some_and(|(sampled, failed)| !failed.is_surely_after(&sampled));
                is_later && metrics.gauge(Metric::HasLeader).is_some_and(|leader| leader > 0.0)
            };
            let mut good = self.current().filter(|one| one.seen.is_good());
            good.all(|good| self.moments.is_moment_before(good, bad))
                && !measured.iter().any(has_leader_since)
        };
        self.setbacks().into_values().map(|(_, bad)| bad).find(is_last)
    }

    /// Returns the members that were in trouble and are well at the end.
    fn comebacks(&self) -> Vec<Comeback> {
        let is_ill = |one: &&Observation<'_>| one.seen.is_bad() && one.seen != Seen::Stopped;
        let ill: BTreeSet<MemberIndex> = self.current().filter(is_ill).map(|o| o.member).collect();
        let well: BTreeSet<MemberIndex> =
            self.current().filter(|one| !one.seen.is_bad()).map(|one| one.member).collect();
        let mut found = BTreeMap::new();
        for (old, new) in self.pairs() {
            let was_leaderless = old.seen == Seen::Leaderless;
            let is_back = old.seen.is_bad() && !new.seen.is_bad() && well.contains(&old.member);
            if is_back && !ill.contains(&old.member) && was_member_at_fault(old, new) {
                found.entry((old.member, was_leaderless)).or_insert_with(|| Comeback {
                    member: old.member,
                    was_leaderless,
                    before: old.quote.clone(),
                    after: new.quote.clone(),
                });
            }
        }
        found.into_values().collect()
    }

    fn into_outdated(mut self, measured: &[SampledMetrics]) -> Outdated {
        let mut out = Outdated::default();
        if let Some(failure) = self.failure_after_all_good_news(measured) {
            out.earlier.is_good_news_outdated = true;
            let moments = self.moments;
            self.replace(|old| {
                (!old.seen.is_bad() && moments.is_moment_before(old, failure)).then_some(failure)
            });
        }
        for (member, (good, bad)) in self.setbacks() {
            if bad.seen == Seen::Leaderless && good.seen.is_good() {
                out.earlier.with_leader.push((member, good.quote.clone()));
            } else if bad.seen == Seen::Stopped || bad.answer().is_some_and(|a| a.is_refused()) {
                out.exits.insert(member, bad.quote.clone());
            }
        }
        out.earlier.comebacks = self.comebacks();
        for (old, _) in self.pairs() {
            match old.record {
                Record::Health(at, _) => out.health.insert(at),
                Record::Status(at, _) => out.statuses.insert(at),
                Record::Stop { .. } => continue,
            };
            out.lines.insert((old.member, old.quote.clone()));
        }
        out
    }
}

/// Whether an observation of a member replaces another one, provided that it is the later one.
fn replaces(new: &Observation<'_>, old: &Observation<'_>) -> bool {
    use Seen::{Gone, Healthy, Leaderless, Running, Stopped, Unhealthy, WithLeader};
    // A failed request can be the client's fault, so it is compared with that client's only.
    let is_same_client = old.asker == new.asker && old.path() == new.path();
    let is_dated = old.when.is_some() && new.when.is_some();
    match (old.seen, new.seen) {
        (Stopped, _) => false,
        (Healthy | WithLeader | Running, Stopped) => true,
        _ if old.status().is_some() && new.status().is_some() => is_newer_status(new, old),
        (Healthy | WithLeader, Leaderless) | (Leaderless, WithLeader) => true,
        // `/health?serializable=true` passes without a leader.
        (Leaderless, Healthy) => {
            is_same_client && old.answer().is_some()
                || new.answer().is_some_and(|answer| !answer.is_mere_read())
        }
        (Healthy, Gone | Unhealthy) => is_same_client,
        (WithLeader | Running | Leaderless, Gone) => is_same_client && new.was_asked_like(old),
        // A member can finish restarting during a collection. The reverse is less certain, because
        // the later command may use the wrong certificate.
        (Gone | Unhealthy, Healthy) => {
            let was_refused = old.answer().is_some_and(|answer| answer.is_refused());
            is_same_client || old.asker == new.asker && is_dated && was_refused
        }
        (Gone, WithLeader | Running | Leaderless) => is_same_client && old.is_at_address_of(new),
        _ => false,
    }
}

/// Whether a status replaces an earlier one. The formats have different fields, so a collection
/// keeps them all unless the member lost or found its leader in between.
fn is_newer_status(new: &Observation<'_>, old: &Observation<'_>) -> bool {
    let Some((now, then)) = new.status().zip(old.status()) else { return false };
    let has_turned = (old.seen.is_good(), old.seen.is_bad())
        == (new.seen.is_bad(), new.seen.is_good())
        && old.seen != new.seen;
    let has_changed = then.term != now.term || then.errors != now.errors;
    let is_repeated =
        old.path() == new.path() && (now.revision.is_some() || then.revision.is_none());
    let is_dated = old.when.is_some() && new.when.is_some();
    old.output != new.output
        && old.is_from_same_server(new)
        && (has_turned || !is_dated && (has_changed || is_repeated))
}

/// Whether a failure that a success replaced was the member's, and not a mistake in the request.
fn was_member_at_fault(failure: &Observation<'_>, success: &Observation<'_>) -> bool {
    const BY_ETCD: &[&str] = &["got unhealthy result", "request timed out"];
    let error = failure.answer().and_then(|answer| answer.error.as_ref()).map_or("", |e| e.raw());
    // etcd often does not listen on loopback.
    let is_same_request = failure.output != success.output
        && failure.command() == success.command()
        && failure.was_asked_like(success)
        && !mentions_loopback(failure.quote.excerpt().raw());
    failure.seen == Seen::Leaderless
        || BY_ETCD.iter().any(|words| error.contains(words))
        || is_same_request
}

/// Whether a fact about a member's role or process is true at the end.
fn still_holds(member: MemberIndex, fact: &MemberFact, outdated: &Outdated) -> bool {
    let is_replaced = |quote: &Quote| outdated.lines.contains(&(member, quote.clone()));
    match fact {
        MemberFact::Leader(known) => {
            !(is_replaced(&known.quote) || known.value && outdated.earlier.is_good_news_outdated)
        }
        MemberFact::Runs(quote) => {
            let is_before = |exit: &Quote| {
                let (own, exit) = (quote.citation(), exit.citation());
                own.path() == exit.path() && own.line() < exit.line()
            };
            !is_replaced(quote) && !outdated.exits.get(&member).is_some_and(is_before)
        }
        _ => true,
    }
}

/// Drops the version that a member had before an upgrade.
fn drop_earlier_versions(facts: &Facts, about: &mut Vec<(MemberIndex, MemberFact)>) {
    let upgraded: BTreeSet<MemberIndex> =
        facts.earlier.statuses.iter().map(|(of, _)| *of).collect();
    let versions = facts.statuses.iter().filter(|(of, _)| upgraded.contains(of));
    let versions: BTreeMap<_, _> =
        versions.filter_map(|(of, status)| Some((*of, status.value.version.as_ref()?))).collect();
    about.retain(|(member, fact)| match fact {
        MemberFact::Version(version) => versions.get(member).is_none_or(|now| *now == version),
        _ => true,
    });
}

/// Drops the errors that etcdctl printed while there was no leader, if one is back.
fn drop_errors_of_past_outage(facts: &mut Facts) {
    const OF_OUTAGE: &[&str] = &["no leader", "request timed out", "connection refused"];
    let comeback = facts.earlier.comebacks.iter().find(|comeback| comeback.was_leaderless);
    let Some(end) = comeback.map(|comeback| comeback.after.citation()) else { return };
    let is_past = |text: &str, quote: &Quote| {
        quote.citation().path() == end.path()
            && quote.citation().line() < end.line()
            && OF_OUTAGE.iter().any(|words| text.contains(words))
    };
    facts.errors.retain(|error| !is_past(error.text.raw(), &error.quote));
    facts.warnings.retain(|warning| !is_past(warning.error.raw(), &warning.quote));
}

/// Drops the rows of member lists that the same command printed again later in the same text, so
/// that a removed member no longer counts, and a member that has started or was promoted does.
pub(super) fn keep_newest_lists<M>(
    rows: &mut Vec<(M, Quote)>,
    about: &mut Vec<(MemberIndex, MemberFact)>,
    questions: &Questions,
) {
    let request = |quote: &Quote| {
        let origin = questions.origin(quote)?;
        let command = origin.command;
        let path = quote.citation().path().to_owned();
        Some(((path, command.host.as_ref(), command.command.as_ref()?), origin.number))
    };
    let newest: BTreeMap<_, usize> = rows.iter().filter_map(|(_, quote)| request(quote)).collect();
    let is_old = |quote: &Quote| {
        request(quote).is_some_and(|(key, own)| newest.get(&key).is_some_and(|last| own < *last))
    };
    rows.retain(|(_, quote)| !is_old(quote));
    about.retain(|(_, fact)| match fact {
        MemberFact::Started(known) | MemberFact::Learner(known) | MemberFact::Leader(known) => {
            !is_old(&known.quote)
        }
        _ => true,
    });
}
