//! The verdict in one sentence.

use std::collections::BTreeSet;

use jiff::{SignedDuration, Timestamp};

use super::Evidence;
use crate::{
    diagnosis::{ClientRow, Code, Confidence, Finding, HeadlineKind, Ranked, Severity, State},
    facts::Facts,
    rules::{Trait, has_trait, span},
    state::copies::Founding,
    words::{Values, Words, fill},
};

/// Returns the verdict in one sentence, with its subject. `trouble` describes a problem with no
/// known cause; `is_lost` means that a file could not be read.
pub(super) fn headline(
    ranked: &Ranked,
    evidence: &Evidence,
    clients: &[ClientRow],
    trouble: Option<&str>,
    is_lost: bool,
    words: &Words,
) -> (HeadlineKind, String) {
    if ranked.primary.is_none() && trouble.is_none() && has_no_evidence(evidence) {
        let (kind, sentence) = without_evidence(evidence, words);
        return (kind, sentence.to_owned());
    }
    let facts = &evidence.facts;
    let by = |sentences: &[&'static str; 4]| match (ranked.confidence, facts.is_all_healthy()) {
        (Confidence::High | Confidence::Medium, true) => sentences[0],
        (Confidence::High | Confidence::Medium, false) => sentences[1],
        (Confidence::Low, true) if !is_lost => sentences[2],
        (Confidence::Low, _) if facts.has_missed_etcd() => words.insufficient,
        (Confidence::Low, _) => sentences[3],
    };
    // Learners do not answer health checks, and cluster health does not depend on them.
    let members = facts.voters().unwrap_or_default();
    let values = Values::from([("n", members.to_string())]);
    let healthy = || {
        let sentence = by(if members == 1 { &words.healthy_alone } else { &words.healthy });
        fill(sentence, &values) + &new_and_empty(facts, words).unwrap_or_default()
    };
    let sentence = match ranked.primary {
        Some(Code::HEALTHY) => {
            let time =
                facts.restart_of_all().and_then(|last| Some(last.when?.instant()?.to_string()));
            let restarted = time.map(|time| fill(words.restarted, &Values::from([("time", time)])));
            healthy() + &restarted.unwrap_or_default()
        }
        Some(Code::TRANSIENT) => {
            let past = ranked
                .findings
                .iter()
                .find(|f| f.state == State::Recovered && ranked.because.contains(&f.code));
            // A client's outage matters more than a past warning.
            let is_critical = past.is_some_and(|f| f.severity == Severity::Critical);
            let client = clients.first().filter(|_| !is_critical);
            let past = past.filter(|f| client.is_none_or(|row| is_later_fault(f, row)));
            let mut sentences = vec![healthy()];
            sentences.extend(client.map(|row| row.summary.clone()));
            sentences.extend(past.map(|f| f.says.clone()));
            sentences.join(words.answer.list[2]).trim_end().to_owned()
        }
        Some(code) => ranked
            .findings
            .iter()
            .find(|f| f.code == code)
            .map(|f| match f.confidence {
                // A finding with possibilities states only its symptom, which is no guess.
                Confidence::Low if f.possibilities.is_empty() => {
                    fill(words.may_be, &Values::from([("says", f.says.clone())]))
                }
                _ => with_extent(f, ranked, words),
            })
            .unwrap_or_default(),
        None => trouble.unwrap_or(words.insufficient).to_owned(),
    };
    (HeadlineKind::Cluster, sentence)
}

/// The lines of one fault can trail its end by a round of rafthttp's prober.
const MAX_TRAIL: SignedDuration = SignedDuration::from_secs(30);

/// Whether a fault was seen only after a client's failures, whose sentence then does not tell it.
fn is_later_fault(fault: &Finding, client: &ClientRow) -> bool {
    let seen = fault.first_seen.as_ref().or(fault.last_seen.as_ref()).and_then(|it| it.at);
    let ended = client.until.as_ref().and_then(|time| time.parse::<Timestamp>().ok());
    seen.zip(ended).is_some_and(|(seen, ended)| seen.duration_since(ended) > MAX_TRAIL)
}

/// Returns a cause's sentence. Damaged files make one finding for each member, but the number of
/// such members decides whether a sound copy is left.
fn with_extent(cause: &Finding, ranked: &Ranked, words: &Words) -> String {
    let alike = ranked.findings.iter().filter(|it| {
        it.code == cause.code && it.state == State::Active && it.confidence > Confidence::Low
    });
    let n = alike.flat_map(|it| &it.members).collect::<BTreeSet<_>>().len();
    if n <= cause.members.len().max(1) || !has_trait(cause.code, Trait::OfFiles) {
        return cause.says.clone();
    }
    fill(words.on_several, &Values::from([("says", cause.says.clone()), ("n", n.to_string())]))
}

/// Whether the input yields no facts, and does not even mention etcd.
fn has_no_evidence(evidence: &Evidence) -> bool {
    evidence.facts.understood == 0
        && !evidence.heard.is_about_etcd
        && !evidence.left_out.has_terminal_about_etcd
}

/// Returns the sentence on a cluster that was just founded and has no key. Its evidence is that of a
/// new installation, and also that of hosts that booted without their data.
fn new_and_empty(facts: &Facts, words: &Words) -> Option<String> {
    let age = span(Founding::of_empty_cluster(facts)?.age, words);
    Some(fill(words.new_and_empty, &Values::from([("age", age)])))
}

/// Returns the headline for an input that yielded nothing. Its unread parts may be about etcd.
fn without_evidence(evidence: &Evidence, words: &Words) -> (HeadlineKind, &'static str) {
    if evidence.lost().is_empty() && evidence.unread.iter().all(|file| !file.is_cut) {
        (HeadlineKind::NoEvidence, words.nothing)
    } else if evidence.entries.iter().all(|entry| entry.lines == 0) {
        (HeadlineKind::NotRead, words.not_read)
    } else {
        (HeadlineKind::PartlyRead, words.partly_read)
    }
}
