//! `backup.no-hash`: a copy of a member's database, in which a changed value would not show.

use super::prelude::*;
use crate::state::files::backup::{Condition, backups as all_backups};

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let all = all_backups(facts);
    if all.is_empty() {
        return RuleResult::NotApplicable;
    }
    let copies = all.iter().filter(|backup| backup.condition == Condition::NoHash);
    let drafts = copies.map(|backup| backups::finding("copy", backup));
    let are_all_read = all.iter().all(|backup| backup.file.is_read());
    RuleResult::from_findings(drafts.take(backups::MAX_BACKUP_FINDINGS), are_all_read)
}
