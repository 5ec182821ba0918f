//! `fd.near-limit`: etcd has opened most of the files that it may open.

use super::prelude::*;
use crate::state::inspection::capacity::{self, OpenFiles};

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let mut all = capacity::open_files(facts);
    let is_known = !all.is_empty();
    all.retain(OpenFiles::is_near_limit);
    RuleResult::from_findings(all.iter().filter_map(|files| draft(facts, files)), is_known)
}

fn draft(facts: &Facts, files: &OpenFiles) -> Option<FindingBuilder> {
    let lines = files.quotes.iter().map(|quote| member_evidence(facts, files.member, quote));
    let mut draft = FindingBuilder::from_lines("active", lines)?;
    let (open, limit) = (files.open as u64, files.limit as u64);
    draft.for_members(files.member).harms(Harm::None).confirmed_if(true);
    draft.value("open", open).value("limit", limit);
    draft.number("open_files", open).number("open_files_limit", limit);
    Some(draft)
}
