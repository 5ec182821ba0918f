//! `snap.corrupt`: a snapshot cannot be read.

use super::prelude::*;

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let mut drafts = lines::SNAP_CORRUPT.search(facts);
    damaged_snapshots(facts, &mut drafts);
    RuleResult::from_logs(facts, drafts)
}

/// Without other findings, reports a listing with only broken snapshots on a member not known to be
/// healthy, or a backup that cannot be restored.
fn damaged_snapshots(facts: &Facts, drafts: &mut Vec<FindingBuilder>) {
    if !drafts.is_empty() {
        return;
    }
    let listed = facts.listings.iter().find_map(|(host, _)| {
        Some((host.as_ref(), facts.has_only_broken_snapshots(host.as_ref())?))
    });
    if let Some((host, quote)) = listed {
        let member = host.and_then(|host| facts.member_on(host));
        if facts.all_healthy().is_none()
            && member.is_none_or(|at| facts.healthy_answer(at).is_none())
        {
            let mut draft =
                FindingBuilder::new("listed", Evidence::of(quote.clone()).member(host.cloned()));
            draft.for_host(member, host).harms(Harm::Missing);
            return drafts.push(draft);
        }
    }
    drafts.extend(restores::refused(
        facts,
        "of-backup",
        msg::RESTORE_FILE_DAMAGED,
        &["snapshot missing hash", "expected sha256 ["],
    ));
}
