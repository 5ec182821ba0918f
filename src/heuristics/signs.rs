//! Combines the signs from lines, the signs from measurements and the signs derived from both.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    measured::{measured, runs_all_the_same},
    prose::paragraphs::told,
    scan::{
        defects,
        observed::{Heard, LAST, Sign},
    },
};
use crate::{
    address::is_loopback,
    bundle::Quote,
    catalog::{Degree, Kind, SignAt, msg, sign},
    facts::Facts,
    heuristics::Knowledge,
    rules::{health::are_gusts, late_login},
};

/// A sign and its current state.
#[derive(Clone, Debug)]
pub(crate) struct Standing<'k> {
    pub(crate) kind: &'k Kind,
    pub(crate) sign: Sign,
    /// Whether the sign indicates a problem.
    pub(crate) is_bad: bool,
    /// Whether the sign has ended, for example because of a later good sign.
    pub(crate) is_over: bool,
}

impl Standing<'_> {
    /// Whether the sign shows trouble that has not ended.
    pub(crate) fn is_active(&self) -> bool {
        self.is_bad && !self.is_over
    }
}

pub(crate) type Signs<'k> = BTreeMap<SignAt, Standing<'k>>;

/// Signs of a member that does not answer.
const SILENCE: [SignAt; 4] = [sign::REFUSED, sign::DIAL_TIMEOUT, sign::REQUESTS_TIME_OUT, sign::MEMBER_UNWELL];

/// All signs of the evidence.
pub(crate) fn signs<'k>(heard: &Heard, facts: &Facts, knowledge: &'k Knowledge) -> Signs<'k> {
    let mut heard = heard.clone();
    for (kind, quote) in measured(facts) {
        heard.note(kind, Sign { is_told: false, degree: Degree::Proves, ..told(Degree::Proves, quote) });
    }
    let silent = SILENCE.iter().filter_map(|at| heard.signs.get(at)).flat_map(|sign| &sign.about);
    let runs = runs_all_the_same(facts, silent.map(|address| &**address));
    if let Some(quote) = runs {
        heard.note(sign::RUNS_ALL_THE_SAME, told(Degree::Proves, Some(quote)));
    }
    let mut addresses = heard.signs.values().flat_map(|sign| &sign.about).peekable();
    let is_at_home = addresses.peek().is_some() && addresses.all(|host| is_loopback(host));
    // IPv6 addresses and addresses with non-standard ports are not recorded.
    let is_unnamed = |at: &SignAt| heard.signs.get(at).is_some_and(|sign| sign.about.is_empty());
    let is_at_home = is_at_home && ![sign::DIAL_TIMEOUT, sign::NO_ROUTE].iter().any(is_unnamed);
    if is_at_home {
        heard.note(sign::OWN_HOST_ALONE, told(Degree::Harmless, None));
    }
    let (members, gone) = heard.members;
    if gone > 0 {
        let known = facts.voters().and_then(|voters| u8::try_from(voters).ok()).filter(|voters| *voters > 1);
        let expected = if members > 1 { members } else { known.unwrap_or(3) };
        let kind = if 2 * gone >= expected { sign::MAJORITY_GONE } else { sign::MEMBER_UNWELL };
        heard.note(kind, told(Degree::Suggests, heard.said_gone.clone()));
        // Users miscount, so require a margin: one of three down is not safe, one of five is.
        let is_safe = members > 1 && 2 * gone + 1 < members;
        if is_safe {
            heard.note(sign::MINORITY_GONE, told(Degree::Harmless, heard.said_gone.clone()));
        }
        if heard.is_stopped {
            heard.note(sign::SWITCHED_OFF, told(Degree::Harmless, heard.said_gone.clone()));
        }
    }
    if let Some(quote) = minor_skipped(&heard) {
        heard.note(sign::MINOR_SKIPPED, told(Degree::Suggests, Some(quote)));
    }
    if are_gusts(facts) && facts.has_logs() {
        heard.signs.remove(&sign::APPLY_SLOW);
    }
    if let Some((late, is_its)) = late_login(facts) {
        heard.signs.retain(|at, sign| *at != sign::LOGIN_REFUSED || !sign.quotes.iter().all(&is_its));
        heard.note(sign::APPLIES_BEHIND, Sign { is_told: false, ..told(Degree::Proves, Some(late.clone())) });
    }
    // etcd looks up SRV records both with and without TLS, and a cluster only has one kind.
    if facts.sightings(msg::START_SRV_FOUND).next().is_some() {
        heard.signs.retain(|at, sign| *at != sign::NAME_UNKNOWN || !is_of_other_records(sign));
    }
    defects::unplaced(&mut heard, knowledge);
    let mut signs: Signs<'k> = BTreeMap::new();
    for (at, sign) in &heard.signs {
        let Some(kind) = knowledge.kind(*at) else { continue };
        let is_bad = !kind.is_good && sign.count >= kind.least;
        let is_ended = kind.over_by.iter().any(|end| heard.signs.get(end).is_some_and(|end| ends(end, sign)));
        let is_over = is_ended || fell_silent(kind, sign);
        signs.insert(*at, Standing { kind, sign: sign.clone(), is_bad, is_over });
    }
    add_silent(&mut signs, knowledge);
    add_made_up(&mut signs, knowledge);
    answer(&mut signs);
    let taken: BTreeSet<SignAt> =
        signs.values().filter(|standing| !standing.is_over).flat_map(|standing| standing.kind.takes.iter().copied()).collect();
    signs.retain(|at, _| !taken.contains(at));
    signs
}

/// Whether all failed lookups were for the SRV records used to bootstrap a cluster.
fn is_of_other_records(sign: &Sign) -> bool {
    let is_of_records = |quote: &Quote| quote.excerpt().raw().contains("SRV records for _etcd-server");
    usize::try_from(sign.count).is_ok_and(|count| count <= sign.quotes.len()) && sign.quotes.iter().all(is_of_records)
}

/// Returns the line that names the newer release if exactly two releases appear and they skip a minor version. etcd upgrades one minor version at a time.
fn minor_skipped(heard: &Heard) -> Option<Quote> {
    let ([old, from], _) = heard.minors.first_key_value()?;
    let ([new, to], quote) = heard.minors.last_key_value().filter(|_| heard.minors.len() == 2)?;
    let is_skipped = if old == new { to - from > 1 } else { *from < 3 || *to > 0 };
    is_skipped.then(|| quote.clone())
}

/// Whether the later good sign `end` ends `sign`. An undated sign only ends other undated signs, and a sign about specific hosts only ends signs about those hosts.
fn ends(end: &Sign, sign: &Sign) -> bool {
    let is_comparable = end.last != LAST || sign.last.0 == LAST.0;
    let is_about = end.about.is_empty() || end.about.len() >= 3 || sign.about.is_subset(&end.about);
    end.last > sign.last && is_comparable && is_about
}

/// Whether a repeating message has stopped: its program kept logging for much longer than the interval between repeats.
pub(crate) fn fell_silent(kind: &Kind, sign: &Sign) -> bool {
    const MUCH: u64 = 3;
    kind.repeats > 0 && sign.count > 1 && !sign.is_told && sign.silence > kind.repeats.max(sign.pause * MUCH)
}

/// Signs of an unrecognized error or of harm reported by the user. With either, a question is more than a misunderstanding.
pub(crate) const MORE: [SignAt; 2] = [sign::UNREAD_PRINT, sign::HARM_TOLD];

/// Removes the question signs if there is a problem that their answers do not explain.
fn answer(signs: &mut Signs<'_>) {
    let asked = signs.values().filter(|standing| standing.kind.is_question);
    let understood: BTreeSet<SignAt> = asked.flat_map(|standing| standing.kind.takes.iter().copied()).collect();
    let is_more = |(at, standing): (&SignAt, &Standing<'_>)| {
        let is_wrong =
            standing.is_bad && !standing.is_over && (standing.sign.is_told || standing.sign.count >= standing.kind.mild);
        is_wrong && !understood.contains(at) || MORE.contains(at) && !understood.contains(at)
    };
    if signs.iter().any(is_more) {
        signs.retain(|_, standing| !standing.kind.is_question);
    }
}

/// Adds the sign for an address that does not respond while others are healthy.
fn add_silent<'k>(signs: &mut Signs<'k>, knowledge: &'k Knowledge) {
    let healthy = signs.get(&sign::ALL_HEALTHY).map(|standing| standing.sign.about.clone()).unwrap_or_default();
    let silent = SILENCE.iter().filter_map(|at| signs.get(at)).filter(|standing| !standing.is_over);
    let silent: Vec<&Sign> = silent.map(|standing| &standing.sign).filter(|sign| !sign.about.is_subset(&healthy)).collect();
    let about: BTreeSet<Box<str>> =
        silent.iter().flat_map(|sign| &sign.about).filter(|host| !healthy.contains(*host)).cloned().collect();
    let quote = silent.first().and_then(|sign| sign.quotes.first().cloned());
    let Some(kind) = knowledge.kind(sign::ONE_SILENT).filter(|_| !healthy.is_empty() && !about.is_empty()) else { return };
    let sign = Sign { about, is_told: false, degree: Degree::Proves, ..told(Degree::Proves, quote) };
    signs.insert(sign::ONE_SILENT, Standing { kind, sign, is_bad: true, is_over: false });
}

/// Adds the signs that are defined as combinations of other signs.
fn add_made_up<'k>(signs: &mut Signs<'k>, knowledge: &'k Knowledge) {
    for (at, kind) in (0..).zip(&knowledge.kinds) {
        let parts: Vec<&Sign> =
            kind.all_of.iter().filter_map(|part| signs.get(part)).filter(|part| !part.is_over).map(|part| &part.sign).collect();
        let is_long = |part: &&Sign| part.last.0.seconds_since(part.first.0) > kind.within;
        if kind.all_of.is_empty()
            || parts.len() < kind.all_of.len()
            || kind.none_of.iter().any(|other| signs.contains_key(other))
            || kind.within > 0 && parts.iter().any(is_long)
        {
            continue;
        }
        let sign = Sign {
            degree: parts.iter().map(|part| part.degree).max().unwrap_or(Degree::Points).min(Degree::Suggests),
            count: 99,
            about: parts.iter().flat_map(|part| part.about.iter().cloned()).collect(),
            quotes: parts.iter().filter_map(|part| part.quotes.first().cloned()).collect(),
            is_told: parts.iter().all(|part| part.is_told),
            is_others: false,
            texts: BTreeSet::new(),
            first: parts.iter().map(|part| part.first).min().unwrap_or(LAST),
            last: parts.iter().map(|part| part.last).max().unwrap_or(LAST),
            pause: 0,
            silence: 0,
        };
        signs.insert(at, Standing { kind, sign, is_bad: !kind.is_good, is_over: false });
    }
}
