//! Combines the signs from lines, the signs from measurements and the signs derived from both.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    measured::{measured, running_despite_silence},
    prose::paragraphs::reported_sign,
    scan::{
        defects,
        observed::{LAST, ObservedSigns, Sign},
    },
};
use crate::{
    address::is_loopback,
    bundle::Quote,
    catalog::{Kind, SignId, Strength, msg, sign},
    facts::Facts,
    heuristics::Knowledge,
    rules::{health::are_all_brief_spikes, late_login},
};

/// A sign and its current state.
#[derive(Clone, Debug)]
pub(crate) struct SignState<'k> {
    pub(crate) kind: &'k Kind,
    pub(crate) sign: Sign,
    /// Whether the sign indicates a problem.
    pub(crate) is_bad: bool,
    /// Whether the sign has ended, for example because of a later good sign.
    pub(crate) is_over: bool,
}

impl SignState<'_> {
    /// Whether the sign shows trouble that has not ended.
    pub(crate) fn is_active(&self) -> bool {
        self.is_bad && !self.is_over
    }
}

pub(crate) type Signs<'k> = BTreeMap<SignId, SignState<'k>>;

/// Signs of a member that does not answer.
const UNRESPONSIVE_SIGNS: [SignId; 4] =
    [sign::REFUSED, sign::DIAL_TIMEOUT, sign::REQUESTS_TIME_OUT, sign::MEMBER_UNWELL];

/// All signs of the evidence.
pub(crate) fn signs<'k>(
    observed: &ObservedSigns,
    facts: &Facts,
    knowledge: &'k Knowledge,
) -> Signs<'k> {
    let mut observed = observed.clone();
    for (kind, quote) in measured(facts) {
        observed.note(
            kind,
            Sign {
                is_from_prose: false,
                strength: Strength::Proves,
                ..reported_sign(Strength::Proves, quote)
            },
        );
    }
    let silent = UNRESPONSIVE_SIGNS
        .iter()
        .filter_map(|at| observed.signs.get(at))
        .flat_map(|sign| &sign.hosts);
    let runs = running_despite_silence(facts, silent.map(|address| &**address));
    if let Some(quote) = runs {
        observed.note(sign::RUNS_ALL_THE_SAME, reported_sign(Strength::Proves, Some(quote)));
    }
    let mut addresses = observed.signs.values().flat_map(|sign| &sign.hosts).peekable();
    let is_loopback_only = addresses.peek().is_some() && addresses.all(|host| is_loopback(host));
    // IPv6 addresses and addresses with non-standard ports are not recorded.
    let is_unnamed = |at: &SignId| observed.signs.get(at).is_some_and(|sign| sign.hosts.is_empty());
    let is_at_home =
        is_loopback_only && ![sign::DIAL_TIMEOUT, sign::NO_ROUTE].iter().any(is_unnamed);
    if is_at_home {
        observed.note(sign::OWN_HOST_ALONE, reported_sign(Strength::Harmless, None));
    }
    if !facts.misdirected.is_empty() && facts.health.iter().all(|answer| answer.is_answer()) {
        observed.note(sign::NAME_LEADS_HOME, reported_sign(Strength::Harmless, None));
    }
    if let Some(sign) = all_unreached(&observed, facts, knowledge) {
        observed.note(sign::ALL_UNREACHED, sign);
    }
    let (members, gone) = observed.members;
    if gone > 0 {
        let known = facts
            .voters()
            .and_then(|voters| u8::try_from(voters).ok())
            .filter(|voters| *voters > 1);
        let expected = if members > 1 { members } else { known.unwrap_or(3) };
        let kind = if 2 * gone >= expected { sign::MAJORITY_GONE } else { sign::MEMBER_UNWELL };
        observed.note(kind, reported_sign(Strength::Suggests, observed.members_down_quote.clone()));
        // Users miscount, so require a margin: one of three down is not safe, one of five is.
        let is_safe = members > 1 && 2 * gone + 1 < members;
        if is_safe {
            observed.note(
                sign::MINORITY_GONE,
                reported_sign(Strength::Harmless, observed.members_down_quote.clone()),
            );
        }
        if observed.is_stopped {
            observed.note(
                sign::SWITCHED_OFF,
                reported_sign(Strength::Harmless, observed.members_down_quote.clone()),
            );
        }
    }
    if let Some(quote) = minor_skipped(&observed) {
        observed.note(sign::MINOR_SKIPPED, reported_sign(Strength::Suggests, Some(quote)));
    }
    if are_all_brief_spikes(facts) && facts.has_logs() {
        observed.signs.remove(&sign::APPLY_SLOW);
    }
    if let Some((late, is_late_login_line)) = late_login(facts) {
        observed.signs.retain(|at, sign| {
            *at != sign::LOGIN_REFUSED || !sign.quotes.iter().all(&is_late_login_line)
        });
        observed.note(
            sign::APPLIES_BEHIND,
            Sign { is_from_prose: false, ..reported_sign(Strength::Proves, Some(late.clone())) },
        );
    }
    // etcd looks up SRV records both with and without TLS, and a cluster only has one kind.
    if facts.sightings(msg::START_SRV_FOUND).next().is_some() {
        observed.signs.retain(|at, sign| *at != sign::NAME_UNKNOWN || !is_only_srv_lookups(sign));
    }
    defects::add_sign_without_release(&mut observed, knowledge);
    let mut signs: Signs<'k> = BTreeMap::new();
    for (at, sign) in &observed.signs {
        let Some(kind) = knowledge.kind(*at) else { continue };
        let is_bad = !kind.is_good && sign.count >= kind.min_lines;
        let is_ended = kind
            .over_by
            .iter()
            .any(|end| observed.signs.get(end).is_some_and(|end| ends(end, sign)));
        let is_over = is_ended || stopped_repeating(kind, sign);
        signs.insert(*at, SignState { kind, sign: sign.clone(), is_bad, is_over });
    }
    add_unresponsive(&mut signs, knowledge);
    add_composite(&mut signs, knowledge);
    drop_questions_if_unexplained(&mut signs);
    let taken: BTreeSet<SignId> = signs
        .values()
        .filter(|state| !state.is_over)
        .flat_map(|standing| standing.kind.takes.iter().copied())
        .collect();
    signs.retain(|at, _| !taken.contains(at));
    signs
}

/// Returns the sign of a client that tried several members to the end, and then gave up. It counts
/// only if there is nothing from etcd itself.
fn all_unreached(observed: &ObservedSigns, facts: &Facts, knowledge: &Knowledge) -> Option<Sign> {
    let lasting = |at: SignId| {
        let (kind, sign) = knowledge.kind(at).zip(observed.signs.get(&at))?;
        (!sign.is_from_prose && !stopped_repeating(kind, sign)).then_some(sign)
    };
    let (tried, gave_up) = (lasting(sign::ETCD_NOT_REACHED)?, lasting(sign::ETCD_WITHOUT_ANSWER)?);
    let is_client_alone = !facts.has_answers() && facts.logs.iter().all(|log| log.member.is_none());
    let hosts = tried.hosts.iter().filter(|host| !is_loopback(host)).count();
    let quotes = tried.quotes.iter().chain(&gave_up.quotes).cloned().collect();
    (is_client_alone && hosts > 1).then(|| Sign {
        strength: Strength::Suggests,
        quotes,
        ..tried.clone()
    })
}

/// Whether all failed lookups were for the SRV records used to bootstrap a cluster.
fn is_only_srv_lookups(sign: &Sign) -> bool {
    let is_of_records =
        |quote: &Quote| quote.excerpt().raw().contains("SRV records for _etcd-server");
    usize::try_from(sign.count).is_ok_and(|count| count <= sign.quotes.len())
        && sign.quotes.iter().all(is_of_records)
}

/// Returns the line that names the newer release if exactly two releases appear and they skip a
/// minor version. etcd upgrades one minor version at a time.
fn minor_skipped(observed: &ObservedSigns) -> Option<Quote> {
    let ([old, from], _) = observed.minors.first_key_value()?;
    let ([new, to], quote) =
        observed.minors.last_key_value().filter(|_| observed.minors.len() == 2)?;
    let is_skipped = if old == new { to - from > 1 } else { *from < 3 || *to > 0 };
    is_skipped.then(|| quote.clone())
}

/// Whether the later good sign `end` ends `sign`. An undated sign only ends other undated signs,
/// and a sign about specific hosts only ends signs about those hosts.
fn ends(end: &Sign, sign: &Sign) -> bool {
    let is_comparable = end.last != LAST || sign.last.0 == LAST.0;
    let is_about = end.hosts.is_empty() || end.hosts.len() >= 3 || sign.hosts.is_subset(&end.hosts);
    end.last > sign.last && is_comparable && is_about
}

/// Whether a repeating message has stopped: its program kept logging for much longer than the
/// interval between repeats.
pub(crate) fn stopped_repeating(kind: &Kind, sign: &Sign) -> bool {
    const PAUSE_FACTOR: u64 = 3;
    kind.repeats > 0
        && sign.count > 1
        && !sign.is_from_prose
        && sign.silence > kind.repeats.max(sign.pause * PAUSE_FACTOR)
}

/// Signs of an unrecognized error or of harm reported by the user. With either, a question is more
/// than a misunderstanding.
pub(crate) const UNEXPLAINED_SIGNS: [SignId; 2] = [sign::UNREAD_PRINT, sign::HARM_TOLD];

/// Removes the question signs if there is a problem that their answers do not explain.
fn drop_questions_if_unexplained(signs: &mut Signs<'_>) {
    let asked = signs.values().filter(|state| state.kind.is_question);
    let understood: BTreeSet<SignId> =
        asked.flat_map(|state| state.kind.takes.iter().copied()).collect();
    let is_more = |(at, state): (&SignId, &SignState<'_>)| {
        let is_wrong = state.is_bad
            && !state.is_over
            && (state.sign.is_from_prose || state.sign.count >= state.kind.mild);
        is_wrong && !understood.contains(at)
            || UNEXPLAINED_SIGNS.contains(at) && !understood.contains(at)
    };
    if signs.iter().any(is_more) {
        signs.retain(|_, state| !state.kind.is_question);
    }
}

/// Adds the sign for an address that does not respond while others are healthy.
fn add_unresponsive<'k>(signs: &mut Signs<'k>, knowledge: &'k Knowledge) {
    let healthy =
        signs.get(&sign::ALL_HEALTHY).map(|state| state.sign.hosts.clone()).unwrap_or_default();
    let silent =
        UNRESPONSIVE_SIGNS.iter().filter_map(|at| signs.get(at)).filter(|state| !state.is_over);
    let silent: Vec<&Sign> =
        silent.map(|state| &state.sign).filter(|sign| !sign.hosts.is_subset(&healthy)).collect();
    let about: BTreeSet<Box<str>> = silent
        .iter()
        .flat_map(|sign| &sign.hosts)
        .filter(|host| !healthy.contains(*host))
        .cloned()
        .collect();
    let quote = silent.first().and_then(|sign| sign.quotes.first().cloned());
    let Some(kind) =
        knowledge.kind(sign::ONE_SILENT).filter(|_| !healthy.is_empty() && !about.is_empty())
    else {
        return;
    };
    let sign = Sign {
        hosts: about,
        is_from_prose: false,
        strength: Strength::Proves,
        ..reported_sign(Strength::Proves, quote)
    };
    signs.insert(sign::ONE_SILENT, SignState { kind, sign, is_bad: true, is_over: false });
}

/// Adds the signs that are defined as combinations of other signs.
fn add_composite<'k>(signs: &mut Signs<'k>, knowledge: &'k Knowledge) {
    for (at, kind) in (0..).zip(knowledge.kinds) {
        let parts: Vec<&Sign> = kind
            .all_of
            .iter()
            .filter_map(|part| signs.get(part))
            .filter(|part| !part.is_over)
            .map(|part| &part.sign)
            .collect();
        let is_long = |part: &&Sign| part.last.0.seconds_since(part.first.0) > kind.within;
        if kind.all_of.is_empty()
            || parts.len() < kind.all_of.len()
            || kind.none_of.iter().any(|other| signs.contains_key(other))
            || kind.within > 0 && parts.iter().any(is_long)
        {
            continue;
        }
        let sign = Sign {
            strength: parts
                .iter()
                .map(|part| part.strength)
                .max()
                .unwrap_or(Strength::Weak)
                .min(Strength::Suggests),
            count: 99,
            hosts: parts.iter().flat_map(|part| part.hosts.iter().cloned()).collect(),
            quotes: parts.iter().filter_map(|part| part.quotes.first().cloned()).collect(),
            is_from_prose: parts.iter().all(|part| part.is_from_prose),
            is_from_other_program: false,
            texts: BTreeSet::new(),
            first: parts.iter().map(|part| part.first).min().unwrap_or(LAST),
            last: parts.iter().map(|part| part.last).max().unwrap_or(LAST),
            pause: 0,
            silence: 0,
        };
        signs.insert(at, SignState { kind, sign, is_bad: !kind.is_good, is_over: false });
    }
}
