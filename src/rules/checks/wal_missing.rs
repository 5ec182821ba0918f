//! `wal.missing`: files of the write-ahead log are gone.

use super::prelude::*;

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let mut drafts = lines::WAL_MISSING.search(facts);
    missing_wals(facts, &mut drafts);
    RuleResult::from_logs(facts, drafts)
}

/// Refines the findings, and reports stopped members whose directory listing lacks the first WAL
/// file although no log line shows it.
fn missing_wals(facts: &Facts, drafts: &mut Vec<FindingBuilder>) {
    for draft in drafts.iter_mut().filter(|draft| draft.has_variant("active")) {
        let has_hole = |at: &MemberIndex| {
            facts.member(*at)?.host.as_ref().and_then(|host| facts.lacks_wal(host))
        };
        if draft.members.iter().any(|at| has_hole(at).is_some()) {
            draft.reword("hole").value("hole", "yes");
        }
    }
    add_for_remaining_members(facts, drafts, |facts, at| {
        let member = facts.member(at).filter(|_| facts.healthy_answer(at).is_none())?;
        let first = facts.lacks_first_wal(member.host.as_ref()?)?;
        let mut draft = FindingBuilder::new(
            "listed",
            member_evidence(facts, at, first).note("the file before it is missing"),
        );
        draft
            .show([member_evidence(facts, at, member.not_running.as_ref()?)])
            .for_members([at])
            .harms(Harm::Missing);
        Some(draft)
    });
}
