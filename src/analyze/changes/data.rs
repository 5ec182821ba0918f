//! Answers whether the cluster still has the data of the earlier bundle.

use super::shown;
use crate::{
    diagnosis::{DataAnswer, Reply},
    facts::{Facts, MemberIndex},
    state::continuity::{Continuity, Decision, Restore, Witness},
    words::{ITEM_SEPARATOR, RepairWords, Values, Words, fill},
};

/// Puts the decision into words. `facts` are those of the later bundle.
pub(super) fn answer(decision: &Decision, facts: &Facts, words: &Words) -> DataAnswer {
    let own = &words.repair;
    let (answer, reason, sentence) = wording(&decision.continuity, own);
    let mut values = Values::new();
    values.extend(decision.old_revision.map(|revision| ("old", revision.to_string())));
    values.extend(decision.revision.map(|revision| ("new", revision.to_string())));
    let names: Vec<String> =
        members(&decision.continuity).iter().map(|at| shown(&facts.key(*at))).collect();
    if !names.is_empty() {
        values.insert("members", words.value(&names.join(&ITEM_SEPARATOR.to_string())));
    }
    if let Continuity::CameBack(_, time) | Continuity::Founded(_, time) = decision.continuity {
        values.insert("time", format!("{time:.0}"));
    }
    let restore = restore(&decision.continuity);
    if let Some(restore) = restore {
        let text = if restore.is_exact { own.restored } else { own.restored_at_most };
        let mut of_backup = Values::from([("revision", restore.revision.to_string())]);
        of_backup.extend(restore.is_raised.then(|| ("raised", "yes".to_owned())));
        values.insert("restored", fill(text, &of_backup));
    }
    DataAnswer {
        answer,
        reason,
        says: fill(own.data, &Values::from([("says", fill(sentence, &values))])),
        old_revision: decision.old_revision,
        revision: decision.revision,
        backup_revision: restore.filter(|it| it.is_exact).map(|it| it.revision),
    }
}

/// Returns the answer, the name of its reason in JSON, and its sentence.
fn wording(continuity: &Continuity, words: &RepairWords) -> (Reply, &'static str, &'static str) {
    use Reply::{No, Unknown, Yes};
    match continuity {
        Continuity::Kept(_, Witness::Hash) => (Yes, "same-hash", words.same_hash),
        Continuity::Kept(_, Witness::Process) => (Yes, "same-process", words.same_process),
        Continuity::Kept(_, Witness::Files) => (Yes, "same-files", words.same_files),
        Continuity::Kept(_, Witness::Log) => (Yes, "unbroken-log", words.unbroken_log),
        Continuity::CameBack(..) => (Yes, "came-back", words.came_back),
        Continuity::RestoredWhole(_) => (Yes, DataAnswer::RESTORED, words.restored_whole),
        Continuity::RestoredOlder(_) => (No, DataAnswer::RESTORED, words.restored_older),
        Continuity::RestoredUnknown(_) => (Unknown, DataAnswer::RESTORED, words.restored_unknown),
        Continuity::StillEmptied(_) => (No, "still-emptied", words.still_emptied),
        Continuity::EmptyBefore => (Unknown, "empty-before", words.empty_before),
        Continuity::Founded(..) => (No, "founded", words.founded),
        Continuity::Behind => (No, "lower-revision", words.behind),
        Continuity::Split(_) => (Unknown, "members-behind", words.split),
        Continuity::RecoveredFromLagging(_) => (Unknown, "recovered", words.recovered),
        Continuity::NewHistory => (Unknown, "new-history", words.new_history),
        Continuity::NoWitness => (Unknown, "no-witness", words.no_witness),
        Continuity::NoReference => (Unknown, "no-old-revision", words.no_reference),
        Continuity::NoAnswer => (Unknown, "no-revision", words.no_answer),
    }
}

fn members(continuity: &Continuity) -> &[MemberIndex] {
    match continuity {
        Continuity::Kept(member, _)
        | Continuity::CameBack(member, _)
        | Continuity::Founded(member, _)
        | Continuity::RecoveredFromLagging(member) => std::slice::from_ref(member),
        Continuity::StillEmptied(members) | Continuity::Split(members) => members,
        _ => &[],
    }
}

fn restore(continuity: &Continuity) -> Option<Restore> {
    match continuity {
        Continuity::RestoredWhole(restore)
        | Continuity::RestoredOlder(restore)
        | Continuity::RestoredUnknown(restore) => Some(*restore),
        _ => None,
    }
}
