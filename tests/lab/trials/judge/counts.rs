//! Holds counts of elections and leader changes against the raft terms that the probe saw. It can
//! miss a leader between two looks, so it gives only bounds.

use serde_json::Value;

use super::seen::{Seen, TOLERANCE_MS};
use crate::trials::{report::items, truth::Sample};

/// Whether a count lies outside the bounds. The probe does not see other kinds of events.
pub(super) fn is_refuted(seen: &Seen<'_>, claim: &Value) -> bool {
    let (Some(count), Some((before, highest))) = (claim["n"].as_u64(), terms_around(seen, claim))
    else {
        return false;
    };
    let most = highest.saturating_sub(before);
    match claim["of"].as_str().unwrap_or_default() {
        "leader-elections" => {
            let mut terms = items(&claim["terms"]).iter().filter_map(Value::as_u64);
            terms.any(|term| term <= before || term > highest)
                || !(fewest_elections(seen, claim).unwrap_or(0)..=most).contains(&count)
        }
        "transfers" => count > most,
        // A member with a fault, or with a slow leader, can lose and find it within one term.
        "leader-changes"
            if !seen.has_slowing_fault() && !seen.recurs() && seen.ended.is_empty() =>
        {
            let member = seen.member(&claim["about"]["member"]);
            count > most && member.is_some_and(|name| seen.is_sound(name))
        }
        _ => false,
    }
}

/// Returns the last term whose leader all members knew before the count's time, and the highest
/// term by its end.
fn terms_around(seen: &Seen<'_>, claim: &Value) -> Option<(u64, u64)> {
    let from_ms = seen.time_ms(&claim["first"]).unwrap_or(0).saturating_sub(TOLERANCE_MS);
    let to_ms = seen.time_ms(&claim["last"]).unwrap_or(seen.collection.to_ms) + TOLERANCE_MS;
    let before = |name| seen.between(name, 0, from_ms).into_iter().filter_map(led_term).max();
    let until_end = seen.truth.samples.iter().filter(|sample| sample.at_ms <= to_ms);
    let highest = until_end.filter_map(|sample| sample.term).max()?;
    Some((seen.names().map(before).min().flatten().unwrap_or(0), highest))
}

/// Returns the number of terms with a leader that even the least informed member saw in that time.
fn fewest_elections(seen: &Seen<'_>, claim: &Value) -> Option<u64> {
    let (from_ms, to_ms) = (seen.time_ms(&claim["first"])?, seen.time_ms(&claim["last"])?);
    let witnessed = |name| {
        let samples = seen.between(name, from_ms, to_ms).into_iter();
        let mut terms: Vec<u64> = samples.filter_map(led_term).collect();
        terms.dedup();
        terms.len() as u64
    };
    seen.names().map(witnessed).min()
}

fn led_term(sample: &Sample) -> Option<u64> {
    sample.term.filter(|_| sample.leader.is_some())
}
