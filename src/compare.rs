//! Compares diagnoses by meaning, such as a fixture's expected diagnosis with the one that this
//! release makes.

use serde_json::{Map, Value, json};

use crate::{
    diagnosis::{Diagnosis, meaning},
    sort::StableSort,
    text::escape,
};

/// Returns the content of a fixture's `expected.json`: the id and the data that it is computed
/// from. It has no prose, versions or paths.
pub fn expectation(diagnosis: &Diagnosis) -> Value {
    let covered = meaning(&diagnosis.verdict, &diagnosis.findings, &diagnosis.undecided);
    let mut out = Map::new();
    out.insert("id".into(), json!(diagnosis.id));
    let names = ["primary", "also", "impact", "findings", "undecided"];
    if let Value::Array(parts) = covered {
        out.extend(names.iter().map(|name| (*name).to_owned()).zip(parts));
    }
    Value::Object(out)
}

/// One difference between two expectations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Difference {
    /// The location of the difference, such as `findings[wal.missing a].state`.
    pub at: String,
    /// The expected value; `None` if the value is new.
    pub expected: Option<String>,
    /// The actual value; `None` if the value has disappeared.
    pub got: Option<String>,
}

/// Returns all differences in a stable order. The list is empty if both mean the same.
pub fn differences(expected: &Value, got: &Value) -> Vec<Difference> {
    let mut out = Vec::new();
    walk("", Some(expected), Some(got), &mut out);
    // The id changes with any other difference, so report it only when it differs alone: then the
    // way it is computed has changed.
    if out.len() > 1 {
        out.retain(|difference| difference.at != "id");
    }
    out
}

/// Whether `got` still reaches the conclusion of `expected`. A later release may add notes, count
/// differently, and settle open questions.
///
/// Counts and measured numbers only support a finding: one that crosses a threshold changes the
/// finding too, and that is a difference.
pub fn is_same_conclusion(expected: &Value, got: &Value) -> bool {
    let list = |of: &Value, name: &str| of.get(name).and_then(Value::as_array).cloned();
    let (Some(before), Some(now)) = (list(expected, "findings"), list(got, "findings")) else {
        return false;
    };
    let (Some(was_open), Some(is_open)) = (list(expected, "undecided"), list(got, "undecided"))
    else {
        return false;
    };
    // Without a verdict the open questions are the whole answer, so none of them may go.
    let has_verdict = got.get("primary").is_some_and(|primary| !primary.is_null());
    agree_in(&["primary", "also", "impact"], expected, got)
        && faults(&before) == faults(&now)
        && before.iter().filter(|row| is_note(row)).all(|note| includes_note(&now, note))
        && if has_verdict {
            is_open.iter().all(|code| was_open.contains(code))
        } else {
            is_open == was_open
        }
}

fn agree_in(fields: &[&str], a: &Value, b: &Value) -> bool {
    fields.iter().all(|field| a.get(field) == b.get(field))
}

fn is_note(finding: &Value) -> bool {
    finding.get("severity").is_some_and(|severity| severity == "info")
}

/// Returns the warnings and critical findings without their numbers, sorted.
fn faults(findings: &[Value]) -> Vec<String> {
    let conclusion = |row: &Value| {
        json!(["code", "members", "severity", "state", "impact"].map(|field| row.get(field)))
            .to_string()
    };
    let mut faults: Vec<String> =
        findings.iter().filter(|row| !is_note(row)).map(conclusion).collect();
    faults.stable_sort();
    faults
}

/// Whether `findings` still hold `note`. They may name more members, since a newly published defect
/// can affect further versions, and each version has a note of its own.
fn includes_note(findings: &[Value], note: &Value) -> bool {
    let fields = ["code", "severity", "state", "impact"];
    let alike: Vec<&Value> = findings.iter().filter(|row| agree_in(&fields, row, note)).collect();
    let named: Vec<&str> = alike.iter().copied().flat_map(members).collect();
    !alike.is_empty() && members(note).all(|member| named.contains(&member))
}

fn members(finding: &Value) -> impl Iterator<Item = &str> {
    finding.get("members").and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str)
}

fn walk(at: &str, expected: Option<&Value>, got: Option<&Value>, out: &mut Vec<Difference>) {
    if expected == got {
        return;
    }
    match (expected, got) {
        (Some(Value::Object(a)), Some(Value::Object(b))) => {
            let mut keys: Vec<&String> = a.keys().chain(b.keys()).collect();
            keys.stable_sort();
            keys.dedup();
            for key in keys {
                let at = if at.is_empty() { key.clone() } else { format!("{at}.{key}") };
                walk(&at, a.get(key), b.get(key), out);
            }
        }
        (Some(Value::Array(a)), Some(Value::Array(b)))
            if a.iter().chain(b).any(Value::is_object) =>
        {
            walk_findings(at, a, b, out)
        }
        _ => out.push(Difference {
            at: at.to_owned(),
            expected: expected.map(shown),
            got: got.map(shown),
        }),
    }
}

/// Compares findings, matching them by code and members regardless of their order.
fn walk_findings(at: &str, expected: &[Value], got: &[Value], out: &mut Vec<Difference>) {
    let mut names: Vec<String> = expected.iter().chain(got).map(name_of).collect();
    names.stable_sort();
    names.dedup();
    for name in names {
        let with_name = |list: &[Value]| -> Vec<Value> {
            list.iter().filter(|row| name_of(row) == name).cloned().collect()
        };
        let (a, b) = (with_name(expected), with_name(got));
        for n in 0..a.len().max(b.len()) {
            walk(&format!("{at}[{name}]"), a.get(n), b.get(n), out);
        }
    }
}

fn name_of(row: &Value) -> String {
    let code = row.get("code").and_then(Value::as_str).unwrap_or_default();
    std::iter::once(code)
        .chain(members(row))
        .map(|word| escape(word).to_string())
        .collect::<Vec<_>>()
        .join(" ")
}

fn shown(value: &Value) -> String {
    escape(&value.to_string()).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_changed_state_is_reported_with_its_location_and_both_values() {
        let expected = json!({"id": "1", "primary": "wal.missing", "findings": [{"code": "wal.missing", "members": ["a"], "state": "active"}]});
        let got = json!({"id": "2", "primary": "wal.missing", "findings": [{"code": "wal.missing", "members": ["a"], "state": "recovered"}]});
        let found = differences(&expected, &got);
        assert_eq!(found.len(), 1);
        assert_eq!(found[0].at, "findings[wal.missing a].state");
        assert_eq!(
            (found[0].expected.as_deref(), found[0].got.as_deref()),
            (Some("\"active\""), Some("\"recovered\""))
        );
        assert!(differences(&got, &got).is_empty());
    }

    #[test]
    fn removed_and_new_findings_are_both_reported() {
        let with = |codes: &[&str]| json!({"findings": codes.iter().map(|c| json!({"code": c, "members": []})).collect::<Vec<_>>()});
        let found = differences(&with(&["a.b"]), &with(&["c.d"]));
        assert_eq!(found.len(), 2);
        assert!(found[0].got.is_none() && found[1].expected.is_none());
    }

    fn finding(code: &str, severity: &str, members: &[&str]) -> Value {
        json!({"code": code, "severity": severity, "members": members, "state": "active", "impact": "none", "count": 3, "numbers": {"fsyncs": 129}})
    }

    fn stored() -> Value {
        let findings = [
            finding("disk.slow-fsync", "warning", &["a"]),
            finding("version.known-bug", "info", &["a"]),
        ];
        json!({"id": "1", "primary": "disk.slow-fsync", "also": [], "impact": "none", "findings": findings, "undecided": ["net.slow"]})
    }

    fn changed(place: &str, value: Value) -> Value {
        let mut changed = stored();
        *changed.pointer_mut(place).unwrap() = value;
        assert!(!differences(&stored(), &changed).is_empty(), "{place}");
        changed
    }

    fn with_finding(new: Value) -> Value {
        changed("/findings", json!([stored()["findings"][0], stored()["findings"][1], new]))
    }

    #[test]
    fn new_notes_other_numbers_and_settled_questions_keep_the_conclusion() {
        for got in [
            with_finding(finding("db.fragmented", "info", &[])),
            changed("/findings/1/members", json!(["a", "b"])),
            changed("/findings/0/count", json!(4)),
            changed("/findings/0/numbers/fsyncs", json!(21)),
            changed("/undecided", json!([])),
        ] {
            assert!(is_same_conclusion(&stored(), &got), "{got}");
        }
    }

    #[test]
    fn another_verdict_another_fault_a_lost_note_and_a_new_question_change_the_conclusion() {
        for got in [
            changed("/primary", json!("healthy")),
            changed("/also", json!(["clock.skew"])),
            changed("/impact", json!("outage")),
            with_finding(finding("clock.skew", "warning", &["b"])),
            changed("/findings", json!([stored()["findings"][0]])),
            changed("/findings", json!([stored()["findings"][1]])),
            changed("/findings/0/members", json!(["a", "b"])),
            changed("/findings/0/severity", json!("info")),
            changed("/findings/0/state", json!("recovered")),
            changed("/findings/0/impact", json!("degraded")),
            changed("/findings/1/severity", json!("warning")),
            changed("/findings/1/members", json!(["b"])),
            changed("/undecided", json!(["net.slow", "clock.skew"])),
        ] {
            assert!(!is_same_conclusion(&stored(), &got), "{got}");
        }
        assert!(!is_same_conclusion(&json!({}), &stored()), "an empty expectation does not pass");
    }

    #[test]
    fn without_a_verdict_an_open_question_must_stay() {
        let expected = changed("/primary", Value::Null);
        let mut got = expected.clone();
        assert!(is_same_conclusion(&expected, &got));
        got["undecided"] = json!([]);
        assert!(!is_same_conclusion(&expected, &got));
    }
}
