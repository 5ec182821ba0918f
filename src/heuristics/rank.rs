//! Ranks causes by their signs: proved causes first, root causes before symptoms, then by number of
//! signs.

use std::{cmp::Reverse, collections::BTreeSet};

use super::signs::{SignState, Signs};
use crate::{
    catalog::{SignId, Strength, sign},
    line::time::LineTime,
    rules::{CAUSES, Rule, Trait},
    sort::StableSort,
};

/// Signs that make mild problems ignorable.
const REASSURING_SIGNS: [SignId; 4] =
    [sign::ALL_HEALTHY, sign::SAYS_IT_WORKS, sign::ASKS_IF_HARMLESS, sign::SAYS_IT_IS_OVER];
/// Signs that together show a serving member.
const SERVING_SIGNS: [SignId; 2] = [sign::MEMBER_SERVES, sign::LEADER_THERE];
/// Signs of a cluster that works.
const HEALTHY_SIGNS: [SignId; 3] = [sign::ALL_HEALTHY, sign::ALL_AGREE, sign::SAYS_IT_WORKS];
/// Signs that indicate no problem.
const NEUTRAL_SIGNS: [SignId; 4] =
    [sign::STATUS_ANSWERS, sign::ROUTINE, sign::ASKS_IF_HARMLESS, sign::DISK_SYNC_FINE];

/// Maximum number of leads worth showing.
pub(crate) const MAX_LEADS: usize = 3;

/// The conclusion drawn from the signs.
#[derive(Debug)]
pub(crate) enum Opinion {
    /// The most likely cause, the strength of its evidence, and other likely causes.
    Named { cause: &'static Rule, degree: Strength, leads: Vec<&'static Rule> },
    /// A symptom that several causes have.
    Open { leads: Vec<&'static Rule> },
    /// Something was wrong, and is over.
    Recovered,
    /// No problem was found. `is_shown` is false if the evidence is merely informational.
    Healthy { is_shown: bool },
    /// There is no sign of a problem or of health.
    NoSigns,
}

struct Ranking<'s, 'k> {
    signs: &'s Signs<'k>,
    bad: BTreeSet<SignId>,
}

/// Returns the signs of ongoing problems, or none if all are mild and other signs excuse them. A
/// serving member does not excuse requests that failed after it began serving and before it was
/// stopped.
fn active_problems(signs: &Signs<'_>) -> BTreeSet<SignId> {
    let has = |at: SignId| signs.contains_key(&at);
    let is_bad =
        |(at, state): (&SignId, &SignState<'_>)| (state.is_bad && !state.is_over).then_some(*at);
    let mut bad: BTreeSet<SignId> = signs.iter().filter_map(is_bad).collect();
    // "Requests are slow, but otherwise it works" is still a complaint.
    let is_calm_otherwise =
        !serves(signs) && REASSURING_SIGNS.iter().all(|at| *at == sign::SAYS_IT_WORKS || !has(*at));
    let late = is_calm_otherwise.then_some(sign::ETCD_ANSWERS_LATE);
    let is_light =
        |s: &SignState<'_>| s.sign.strength == Strength::Weak || s.sign.count < s.kind.mild;
    // No other statement excuses a report that writes fail.
    let is_grave = |at: &SignId| {
        *at == sign::OUTAGE_TOLD
            || late == Some(*at) && signs.get(at).is_some_and(|s| s.sign.is_from_prose)
    };
    let is_mild = |at: &SignId| signs.get(at).is_some_and(|s| is_light(s) && !is_grave(at));
    let last = |at: SignId| Some(signs.get(&at)?.sign.last);
    let served = SERVING_SIGNS.into_iter().filter_map(last).max();
    let stopped = last(sign::TOLD_TO_STOP).filter(|stopped| Some(*stopped) > served);
    let is_since = |at: &SignId| {
        let is_dated = |s: &&SignState<'_>| {
            s.kind.affects_clients && !s.sign.is_from_prose && s.sign.last.0 != LineTime::NOW
        };
        let felt = signs.get(at).filter(is_dated).map(|s| s.sign.last);
        // Some programs log only whole seconds.
        let is_of_end =
            felt.zip(stopped).is_some_and(|(felt, stopped)| stopped.0.seconds_since(felt.0) == 0);
        felt > served && !is_of_end
    };
    let is_calm =
        REASSURING_SIGNS.iter().any(|at| has(*at)) || serves(signs) && !bad.iter().any(is_since);
    if is_calm && bad.iter().all(is_mild) {
        bad.clear();
    }
    bad
}

/// Whether a member serves and knows a leader.
fn serves(signs: &Signs<'_>) -> bool {
    SERVING_SIGNS.iter().all(|at| signs.contains_key(at))
}

/// Returns the number of problem signs, and each cause that explains any of them with those signs,
/// most likely first.
pub(crate) fn weigh(signs: &Signs<'_>) -> (usize, Vec<(&'static Rule, BTreeSet<SignId>)>) {
    let ranking = Ranking { signs, bad: active_problems(signs) };
    let explained = CAUSES.iter().copied().map(|cause| (cause, ranking.explains(cause)));
    let mut causes: Vec<_> = explained.filter(|(_, signs)| !signs.is_empty()).collect();
    causes.stable_sort_by_cached_key(|(cause, _)| ranking.rank(cause));
    (ranking.bad.len(), causes)
}

/// Draws a conclusion from the signs.
pub(crate) fn judge(signs: &Signs<'_>) -> Opinion {
    let has = |at: SignId| signs.contains_key(&at);
    let (serves, bad) = (serves(signs), active_problems(signs));
    if bad.is_empty() {
        let is_past = |s: &SignState<'_>| {
            s.is_bad && s.is_over && !s.kind.is_forgiven && s.sign.strength < Strength::Weak
        };
        // A question with a known answer explains the unrecognized complaint.
        let is_read = !has(sign::UNREAD) || signs.values().any(|state| state.kind.is_question);
        let has_excused = signs.values().any(|state| !state.kind.why.is_empty()) && is_read;
        let is_plain = NEUTRAL_SIGNS.iter().any(|at| has(*at)) && !has(sign::UNREAD);
        return if signs.values().any(is_past) || has(sign::SAYS_IT_IS_OVER) {
            Opinion::Recovered
        } else if serves || has_excused || is_plain || HEALTHY_SIGNS.iter().any(|at| has(*at)) {
            let has_noise = signs.values().any(|state| !state.kind.is_good && !state.is_bad);
            // The user asks whether an informational line is a problem.
            let is_asked = has(sign::ROUTINE)
                && has(sign::ASKS_IF_HARMLESS)
                && !has(sign::UNREAD)
                && !has_noise;
            // "It works with three nodes" alone is not enough: another sentence usually describes
            // the problem.
            let is_reported_working = has(sign::SAYS_IT_WORKS) && has(sign::ASKS_IF_HARMLESS);
            // Next to a known harmless line, "it works" means the user is asking about that line.
            let is_excused =
                signs.values().any(|state| !state.kind.why.is_empty()) && !has(sign::UNREAD_PRINT);
            let is_reported_working = is_reported_working || has(sign::SAYS_IT_WORKS) && is_excused;
            let is_sound = is_reported_working
                || HEALTHY_SIGNS.iter().any(|at| *at != sign::SAYS_IT_WORKS && has(*at));
            let is_shown = serves || is_asked || has_excused && !has_noise || is_sound;
            Opinion::Healthy { is_shown }
        } else {
            Opinion::NoSigns
        };
    }
    Ranking { signs, bad }.judge()
}

impl Ranking<'_, '_> {
    fn judge(&self) -> Opinion {
        let is_candidate = |cause: &&Rule| {
            let is_against = cause.signs.against.iter().any(|at| self.signs.contains_key(at));
            let is_suggested = cause.signs.suggested_by.iter().any(|at| self.bad.contains(at))
                || self.proof(cause) < Strength::Weak;
            cause.signs.proved_by.iter().any(|at| self.bad.contains(at))
                || !is_against && (is_suggested || self.is_pointed_to(cause))
        };
        let mut candidates: Vec<&Rule> = CAUSES.iter().copied().filter(is_candidate).collect();
        candidates.stable_sort_by_cached_key(|cause| self.rank(cause));
        // Signs that the most likely cause does not explain go to the next one.
        let mut named: Vec<&Rule> = Vec::new();
        let mut left = self.bad.clone();
        for cause in &candidates {
            let explains = self.explains(cause);
            if !explains.is_disjoint(&left)
                && (named.is_empty() || self.proof(cause) < Strength::Weak)
            {
                named.push(cause);
                left.retain(|at| !explains.contains(at));
            }
        }
        let is_named = |cause: &Rule| named.iter().any(|named| named.code == cause.code);
        let mut leads: Vec<&Rule> =
            candidates.iter().copied().filter(|cause| !is_named(cause)).collect();
        // A cause that only explains a sign through another cause is a guess.
        let is_new = |cause: &&Rule| {
            !candidates.iter().any(|other| other.code == cause.code)
                && cause.signs.directly.iter().any(|at| left.contains(at))
        };
        let mut others: Vec<&Rule> = CAUSES.iter().copied().filter(is_new).collect();
        let directly =
            |cause: &Rule| cause.signs.directly.iter().filter(|at| left.contains(at)).count();
        others.stable_sort_by_key(|cause| {
            Reverse((directly(cause), self.explains(cause).intersection(&left).count()))
        });
        leads.extend(others);
        match named.first() {
            Some(cause) if self.proof(cause) < Strength::Weak && !self.is_tolerable(cause) => {
                let degree = self.proof(cause);
                if degree == Strength::Proves && left.is_empty() {
                    // Keep only alternatives with a sign of their own that the cause does not
                    // explain.
                    let explained = self.explains(cause);
                    let is_rival = |rival: &&Rule| {
                        let own = rival.signs.own().filter(|at| self.bad.contains(at));
                        !is_named(rival)
                            && self.proof(rival) < Strength::Weak
                            && !own.clone().all(|at| explained.contains(at))
                    };
                    leads = candidates.into_iter().filter(is_rival).collect();
                }
                leads.truncate(MAX_LEADS);
                Opinion::Named { cause, degree, leads }
            }
            _ => {
                let mut leads: Vec<&Rule> = named.into_iter().chain(leads).collect();
                leads.truncate(MAX_LEADS);
                Opinion::Open { leads }
            }
        }
    }

    fn points_to<'a>(&'a self, cause: &'a Rule) -> impl Iterator<Item = (SignId, usize)> + 'a {
        self.bad.iter().filter_map(|at| {
            let order = self
                .signs
                .get(at)?
                .kind
                .points_to
                .iter()
                .position(|code| **code == *cause.code.as_str())?;
            Some((*at, order))
        })
    }

    /// Whether the cause only slows down a cluster that has a leader and serves. Such a cause is a
    /// lead, not a verdict.
    fn is_tolerable(&self, cause: &Rule) -> bool {
        let has = |at: SignId| self.signs.contains_key(&at);
        cause.signs.slows
            && self.proof(cause) > Strength::Proves
            && has(sign::MEMBER_SERVES)
            && has(sign::LEADER_THERE)
    }

    fn is_pointed_to(&self, cause: &Rule) -> bool {
        self.points_to(cause).next().is_some()
    }

    /// The signs that a cause accounts for.
    fn explains(&self, cause: &Rule) -> BTreeSet<SignId> {
        let follow = cause.signs.accounts_for.iter().filter(|at| self.bad.contains(at)).copied();
        follow.chain(self.points_to(cause).map(|(at, _)| at)).collect()
    }

    /// Returns the strength of the evidence for a cause: proved, suggested or weak.
    fn proof(&self, cause: &Rule) -> Strength {
        let degree = |at: &SignId| {
            self.signs.get(at).filter(|_| self.bad.contains(at)).map(|state| state.sign.strength)
        };
        let is_given = cause.signs.given.iter().any(|at| self.signs.contains_key(at))
            && !self.explains(cause).is_empty();
        let proved = cause.signs.proved_by.iter().filter_map(degree).min();
        let suggested = cause
            .signs
            .suggested_by
            .iter()
            .filter_map(degree)
            .min()
            .map(|degree| degree.max(Strength::Suggests));
        let likely = if is_given { Strength::Suggests } else { Strength::Weak };
        [proved, suggested, Some(likely)].into_iter().flatten().min().unwrap_or(likely)
    }

    /// Returns the sort key that puts likelier causes first: stronger evidence (root causes before
    /// symptoms, faults before slowness), more signs of its own, more signs explained. Ties keep
    /// the table order.
    fn rank(&self, cause: &Rule) -> impl Ord + use<> {
        let proof = self.proof(cause);
        let is_shown = proof < Strength::Weak;
        let own = cause.signs.own().filter(|at| self.bad.contains(at)).count();
        let order: usize = self.points_to(cause).map(|(_, order)| order).sum();
        let weak = (
            is_shown && cause.has_trait(Trait::State),
            proof == Strength::Proves && cause.signs.slows,
        );
        (proof, weak, Reverse(own), Reverse(self.explains(cause).len()), order)
    }
}
