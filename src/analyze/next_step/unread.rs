//! Asks for a readable input, if nothing about etcd could be read.

use crate::{
    analyze::Evidence,
    bundle::UnreadKind,
    diagnosis::{Code, Gap, HeadlineKind, Verdict},
    platform::COLLECT,
    words::Words,
};

/// Replaces the question about the cluster's health, if the headline is about unread input. The
/// answer may be in that input already.
pub(in crate::analyze) fn ask_for_readable_input(
    gaps: &mut [Gap],
    verdict: &Verdict,
    evidence: &Evidence,
    words: &Words,
) {
    let is_packed = evidence.unread.iter().any(|file| file.kind == UnreadKind::NeedsUnpacking);
    let (how, input) = if is_packed && verdict.headline_kind.is_about_unread_input() {
        (words.next.unpack, "<UNPACKED>")
    } else if verdict.headline_kind == HeadlineKind::NotRead {
        (words.next.readable_copy, "<COPY>")
    } else {
        return ask_for_a_member(gaps, evidence, words);
    };
    for gap in gaps.iter_mut().filter(|gap| gap.code == Code::HEALTHY) {
        gap.why = verdict.headline.clone();
        gap.missing = vec!["a readable input"];
        gap.how = Some(how.to_owned());
        gap.ask = format!("etcd-triage analyze {input}");
        gap.hosts.clear();
    }
}

/// Replaces that question if all collections ran on hosts without etcd, or reached no member.
fn ask_for_a_member(gaps: &mut [Gap], evidence: &Evidence, words: &Words) {
    let collections = &evidence.facts.collections;
    let is_in_vain = evidence.facts.has_missed_etcd()
        || collections.len() == evidence.inputs
            && collections.iter().all(|it| it.scope.is_in_vain());
    let (why, how) = if collections.iter().any(|it| it.scope.has_reached_nothing()) {
        (words.next.nothing_reached, words.next.as_root_on_a_member)
    } else if collections.iter().any(|it| it.scope.is_journal_denied) {
        (words.next.no_etcd_for_user, words.next.as_root_on_a_member)
    } else {
        (words.next.no_etcd, words.next.on_a_member)
    };
    for gap in gaps.iter_mut().filter(|gap| is_in_vain && gap.code == Code::HEALTHY) {
        gap.why = why.to_owned();
        gap.how = Some(how.to_owned());
        gap.ask = COLLECT.to_owned();
        gap.hosts.clear();
    }
}
