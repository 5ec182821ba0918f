//! `backup.stale`: the last backup in a folder of snapshots is too old, or of another cluster.

use super::prelude::*;
use crate::state::inspection::backups::{Soundness, newest};

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let Some(last) = newest(facts) else { return RuleResult::Unknown(None) };
    let variant = match last.soundness {
        Soundness::OtherCluster => "other-cluster",
        _ if !last.is_too_old() => return RuleResult::Pass,
        _ if last.interval_seconds.is_some() => "overdue",
        _ => "old",
    };
    let mut draft = FindingBuilder::new(variant, Evidence::of(last.quote.clone()));
    draft.harms(Harm::None).confirmed_if(true).value("written", last.time);
    draft.number("age_seconds", last.age_seconds).number("limit_seconds", last.limit_seconds);
    match last.age_seconds / 3600 {
        0 => draft.value("minutes", last.age_seconds / 60),
        hours @ 1..72 => draft.value("hours", hours),
        hours => draft.value("days", hours / 24),
    };
    if let Some(interval) = last.interval_seconds {
        let minutes = interval.saturating_add(30) / 60;
        let hours = (minutes + 30) / 60;
        let text = if minutes < 115 { format!("{minutes} min") } else { format!("{hours} h") };
        draft.value("interval", text);
    }
    if let Some(host) = &last.host {
        draft.value("where", host.escaped());
    }
    if variant == "other-cluster" {
        draft.show([Evidence::of(last.backup.quote.clone())]);
    }
    // Without a schedule that has stopped, the regular backups may well be kept elsewhere.
    if matches!(variant, "old" | "other-cluster") {
        draft.at_most(crate::diagnosis::Severity::Info);
    }
    RuleResult::Fail(vec![draft])
}
