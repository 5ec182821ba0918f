//! `db.no-compaction`: old revisions pile up, because nothing compacts them.

use super::prelude::*;
use crate::{
    rules::risks::BASIS_SECONDS,
    state::inspection::{
        capacity::{self, DatabaseSize},
        compaction::{self, Compactor, KeptHistory},
    },
};

/// The number of old revisions that matters in a database of any size. Our own choice: a hundred
/// times the 1,000 that the example in etcd's guide "Maintenance" keeps.
const MANY_REVISIONS: i64 = 100_000;

/// Fewer matter if the database has reached `NOTABLE_SHARE` of its quota.
const SOME_REVISIONS: i64 = 1_000;
const NOTABLE_SHARE: f64 = 0.25;

/// From this share of the quota on, the database has less time left than it has had.
const WARNING_SHARE: f64 = 0.5;

/// A daily job would have compacted within this time.
const DAILY_JOB_SECS: f64 = 25.0 * 3600.0;

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let Some(kept) = compaction::history(facts) else { return RuleResult::Unknown(None) };
    RuleResult::from_findings(draft(facts, &kept), true)
}

fn draft(facts: &Facts, kept: &KeptHistory) -> Option<FindingBuilder> {
    let share = capacity::databases(facts).iter().map(DatabaseSize::share).fold(0.0, f64::max);
    // The revision that created a key is not old while the key is unchanged.
    let old = kept.revisions().saturating_sub(kept.keys.unwrap_or_default());
    let is_mostly_old = kept.keys.is_some_and(|keys| old >= keys.max(SOME_REVISIONS));
    if old < MANY_REVISIONS && !(is_mostly_old && share >= NOTABLE_SHARE) {
        return None;
    }
    let (compactor, without) =
        (compaction::compactor(facts), compaction::seconds_without(facts, kept));
    let is_overdue = compactor.longest_history_secs().is_some_and(|most| without > 2.0 * most);
    let variant = match compactor {
        Compactor::TurnedOff => "turned-off",
        Compactor::NotSet if kept.compacted == 0 => "never",
        Compactor::NotSet | Compactor::Unknown if without > DAILY_JOB_SECS => "stopped",
        _ if is_overdue => "stopped",
        _ => return None,
    };
    let flags = facts.api_servers_without_compaction().map(|(_, flag)| flag);
    let in_words = |line: Evidence| {
        if !kept.is_of_series {
            return line;
        }
        let note = match kept.compacted {
            0 => format!("revision {}, never compacted", kept.revision),
            compacted => format!("revision {}, compacted up to {compacted}", kept.revision),
        };
        Evidence { kind: Some("series"), ..line.note(note) }
    };
    let revisions = kept.quotes.iter().cloned().map(Evidence::of).map(in_words);
    let lines = revisions.chain(flags.cloned().map(Evidence::of));
    let mut draft = FindingBuilder::from_lines(variant, lines)?;
    draft.harms(Harm::None).value("revisions", kept.revisions());
    draft.number("revisions_kept", kept.revisions());
    match compactor {
        Compactor::TurnedOff => draft.value("turned-off", ""),
        Compactor::Periodic(_) => draft.value("has-retention", ""),
        _ => &mut draft,
    };
    if variant == "stopped" {
        draft.number(BASIS_SECONDS, without as i64);
    }
    if share < WARNING_SHARE {
        draft.at_most(Severity::Info);
    }
    Some(draft)
}
