//! `db.filling`: the database is not near its quota yet, but grows towards it.

use super::prelude::*;
use crate::{
    rules::risks::HORIZON,
    state::inspection::{capacity, growth},
};

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let mut all = growth::databases(facts);
    all.retain(|it| it.seconds_left <= HORIZON.as_secs());
    let draft = all.first().and_then(|first| {
        let shown = member_evidence(facts, first.member, first.quotes.last()?);
        let mut draft = FindingBuilder::new("active", shown);
        // Members hold the same data. One that has far more time has a larger quota.
        let limit = first.seconds_left.saturating_mul(2);
        let alike = || all.iter().filter(|it| it.seconds_left <= limit);
        draft.for_members(alike().filter_map(|it| it.member)).harms(Harm::None);
        draft.other_hosts = alike().filter_map(|it| it.host.clone()).collect();
        draft.due_in(first.seconds_left).value("near", "");
        forecasts::describe(facts, first, &mut draft);
        if let Some(quota) = quotas::smallest(facts) {
            quotas::mark_if_maximal(&mut draft, quota);
        }
        resources::explain_size(facts, &mut draft);
        answering::add_responding_members(facts, &mut draft);
        Some(draft)
    });
    RuleResult::from_findings(draft, !capacity::databases(facts).is_empty())
}
