//! `backup.restorable`: a note on the newest backup whose hash and pages are sound.

use super::prelude::*;
use crate::state::files::backup::{Condition, backups as all_backups};

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let all = all_backups(facts);
    if all.is_empty() {
        return RuleResult::NotApplicable;
    }
    let mut sound = all.iter().filter(|backup| backup.condition == Condition::Sound);
    let Some(newest) = sound.next() else {
        return RuleResult::from_findings([], all.iter().all(|backup| backup.file.is_read()));
    };
    let variant = if newest.packed().is_some() { "packed" } else { "sound" };
    let mut draft = backups::finding(variant, newest);
    let others = sound.count();
    draft.values.extend((others > 0).then(|| ("others", others.to_string())));
    RuleResult::Fail(vec![draft])
}
