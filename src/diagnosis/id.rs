//! The short id of a diagnosis. It is the same on site and at the support desk, and in every
//! release that reaches the same conclusion.

use serde_json::{Map, Value, json};
use sha2::{Digest as _, Sha256};

use super::{Status, finding::Finding, outcome::Gap, report::Verdict};
use crate::sort::StableSort;

/// Returns the data that the id is computed from, which a fixture's `expected.json` also holds.
///
/// It contains codes, members and numbers, but no prose, paths or versions, so rewording a sentence
/// does not change the id.
pub fn meaning(verdict: &Verdict, findings: &[Finding], undecided: &[Gap]) -> Value {
    let mut rows: Vec<_> = findings.iter().collect();
    rows.stable_sort_by(|a, b| (a.code, &a.members, a.state).cmp(&(b.code, &b.members, b.state)));
    let rows: Vec<Value> = rows.into_iter().map(finding).collect();
    let mut codes: Vec<_> = undecided.iter().map(|gap| gap.code.as_str()).collect();
    codes.sort_unstable();
    codes.dedup();
    let mut parts = json!([verdict.primary, verdict.also, verdict.impact, rows, codes]);
    // Health that is not proved has the same code as an all-clear, but is another conclusion.
    let is_unproved_health = verdict.status == Status::Unknown && verdict.primary.is_some();
    if let Some(parts) = parts.as_array_mut().filter(|_| is_unproved_health) {
        parts.push(json!("unknown"));
    }
    parts
}

fn finding(f: &Finding) -> Value {
    let mut row = Map::new();
    row.insert("code".into(), json!(f.code));
    row.insert("severity".into(), json!(f.severity));
    row.insert("state".into(), json!(f.state));
    row.insert("impact".into(), json!(f.impact));
    row.insert("members".into(), json!(f.members));
    if let Some(count) = f.count {
        row.insert("count".into(), json!(count));
    }
    // The time until a risk strikes falls with every second, while the conclusion stays.
    let mut numbers = f.numbers.clone();
    numbers.remove("seconds_left");
    if !numbers.is_empty() {
        row.insert("numbers".into(), json!(numbers));
    }
    Value::Object(row)
}

/// Returns the first 12 hex digits of the SHA-256 of `meaning` as compact JSON. `serde_json` keeps
/// object keys sorted.
pub fn id(meaning: &Value) -> String {
    let digest = Sha256::digest(meaning.to_string());
    digest.iter().take(6).map(|b| format!("{b:02x}")).collect()
}
