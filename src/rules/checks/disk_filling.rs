//! `disk.filling`: the file system of etcd's data is nearly full, or fills steadily.

use super::prelude::*;
use crate::{
    parse::host::df::FileSystem,
    rules::risks::HORIZON,
    state::inspection::{
        capacity::{self, DISK_NOTE_PERCENT},
        growth::{self, Forecast},
    },
};

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let rows = capacity::file_systems(facts);
    let mut dated = growth::file_systems(facts);
    dated.retain(|it| it.seconds_left <= HORIZON.as_secs());
    let mut drafts = Vec::new();
    for (host, row) in &rows {
        let member = host.and_then(|host| facts.member_on(host));
        let is_same = |it: &Forecast| {
            it.inodes == row.inodes
                && (it.host.as_ref() == *host || member.is_some() && it.member == member)
        };
        let forecast = dated.iter().find(|it| is_same(it)).cloned();
        dated.retain(|it| !is_same(it));
        let is_short = row.used >= DISK_NOTE_PERCENT || capacity::is_nearly_full(row);
        if row.used < 100 && (forecast.is_some() || is_short) {
            drafts.push(by_row(facts, *host, row, forecast.as_ref()));
        }
    }
    for forecast in &dated {
        let Some(quote) = forecast.quotes.last() else { continue };
        let mut draft =
            FindingBuilder::new("dated", member_evidence(facts, forecast.member, quote));
        draft.for_host(forecast.member, forecast.host.as_ref()).harms(Harm::None);
        forecasts::describe(facts, forecast, draft.due_in(forecast.seconds_left));
        drafts.push(draft);
    }
    RuleResult::from_findings(drafts, !rows.is_empty())
}

fn by_row(
    facts: &Facts,
    host: Option<&Untrusted>,
    row: &FileSystem,
    forecast: Option<&Forecast>,
) -> FindingBuilder {
    let variant = match (forecast.is_some(), row.inodes) {
        (true, false) => "dated",
        (true, true) => "dated-inodes",
        (false, false) => "space",
        (false, true) => "inodes",
    };
    let line = Evidence::of(row.quote.clone()).member(host.cloned());
    let mut draft = FindingBuilder::new(variant, line);
    draft.for_host(host.and_then(|host| facts.member_on(host)), host).harms(Harm::None);
    draft.value("mount", row.mount.escaped()).value("used", row.used);
    draft.number("percent_used", row.used);
    draft.values.extend(row.inodes.then(|| ("inodes", String::new())));
    if let Some(forecast) = forecast {
        forecasts::describe(facts, forecast, &mut draft);
    }
    if !capacity::is_nearly_full(row) {
        match forecast {
            Some(forecast) => draft.due_in(forecast.seconds_left),
            None => draft.at_most(Severity::Info),
        };
    }
    draft
}
