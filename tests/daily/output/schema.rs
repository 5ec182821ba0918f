//! Validates diagnoses against `docs/diagnosis.schema.json`, for all cases on the rule pages and
//! for empty input.

#![expect(clippy::disallowed_methods, reason = "a test of the schema reads the schema")]

use std::{fs, path::Path};

use etcd_triage::{analyze, render, rules::RULES, words::EN};
use jsonschema::Validator;
use serde_json::{Value, json};

use crate::{
    analysis::read_files,
    page_cases::{self, PageCase},
};

/// A JSON diagnosis and the label of its case.
struct LabeledDiagnosis {
    label: String,
    json: Value,
}

fn schema() -> Value {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/diagnosis.schema.json");
    let text = fs::read_to_string(path).expect("docs/diagnosis.schema.json can be read");
    serde_json::from_str(&text).expect("docs/diagnosis.schema.json is JSON")
}

fn validator() -> Validator {
    jsonschema::validator_for(&schema()).expect("docs/diagnosis.schema.json is a schema")
}

fn diagnose(label: &str, files: &[(String, String)]) -> LabeledDiagnosis {
    let evidence = read_files(files);
    let mut diagnosis = analyze::judge(&evidence, &EN);
    diagnosis.checklist = Some(analyze::checklist(&evidence, &diagnosis, &EN));
    diagnosis.why = Some(analyze::why(&evidence, &diagnosis, &EN));
    as_json(label, &diagnosis)
}

fn as_json(of: &str, diagnosis: &etcd_triage::diagnosis::Diagnosis) -> LabeledDiagnosis {
    let mut out = Vec::new();
    render::json::write(diagnosis, &mut out).expect("a buffer can be written");
    LabeledDiagnosis {
        label: of.to_owned(),
        json: serde_json::from_slice(&out).expect("the output is JSON"),
    }
}

/// The diagnoses of all cases on all pages.
fn diagnose_all_cases() -> Vec<LabeledDiagnosis> {
    let to_labeled = |PageCase { rule, case, why, diagnosis, .. }: &PageCase| {
        let mut diagnosis = diagnosis.clone();
        diagnosis.why = Some(why.clone());
        as_json(
            &format!("src/rules/pages/{}.md, {}: {}", rule.code, case.kind, case.title),
            &diagnosis,
        )
    };
    page_cases::all().iter().map(to_labeled).collect()
}

fn complaints(validator: &Validator, diagnosis: &LabeledDiagnosis) -> Vec<String> {
    let describe = |e: jsonschema::ValidationError<'_>| {
        format!("{}: at {}: {e}", diagnosis.label, e.instance_path())
    };
    validator.iter_errors(&diagnosis.json).map(describe).collect()
}

fn assert_no_complaints(complaints: &[String]) {
    assert!(
        complaints.is_empty(),
        "\n- {}\n(what is new goes into docs/diagnosis.schema.json as an addition, and into docs/contracts.md)\n",
        complaints.join("\n- ")
    );
}

/// Adds an unknown field to each object in turn. Returns each object's JSON pointer with the
/// changed document.
fn with_unknown_field(whole: &Value) -> Vec<(String, Value)> {
    let mut out = Vec::new();
    let mut open = vec![String::new()];
    while let Some(place) = open.pop() {
        match whole.pointer(&place) {
            // Each rule chooses its own keys here.
            Some(Value::Object(_)) if place.ends_with("/numbers") => {}
            Some(Value::Object(object)) => {
                open.extend(object.keys().map(|key| format!("{place}/{key}")));
                let mut changed = whole.clone();
                if let Some(inside) = changed.pointer_mut(&place).and_then(Value::as_object_mut) {
                    inside.insert("surprise".into(), json!(1));
                }
                out.push((place, changed));
            }
            Some(Value::Array(list)) => {
                open.extend((0..list.len()).map(|at| format!("{place}/{at}")))
            }
            _ => {}
        }
    }
    out
}

#[test]
fn the_schema_is_a_schema() {
    let schema = schema();
    assert!(
        jsonschema::meta::is_valid(&schema),
        "docs/diagnosis.schema.json is no JSON Schema of 2020-12"
    );
    assert_eq!(schema["properties"]["schema"]["const"], etcd_triage::diagnosis::SCHEMA);
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn every_case_of_every_page_follows_the_schema() {
    let validator = validator();
    let all = diagnose_all_cases();
    assert!(all.len() >= 3 * RULES.len(), "only {} cases were found", all.len());
    assert_no_complaints(
        &all.iter().flat_map(|diagnosis| complaints(&validator, diagnosis)).collect::<Vec<_>>(),
    );
}

#[test]
fn the_diagnosis_of_nothing_follows_the_schema() {
    let validator = validator();
    let nothing = diagnose("nothing", &[]);
    assert_no_complaints(&complaints(&validator, &nothing));
    assert_eq!(nothing.json["verdict"]["primary"], Value::Null);
    assert_no_complaints(&complaints(
        &validator,
        &diagnose("an empty file", &[("etcd.log".into(), String::new())]),
    ));
    assert_no_complaints(&complaints(
        &validator,
        &diagnose("no words of etcd", &[("a\u{1b}\u{202e}.log".into(), "\u{9b}2J\n".into())]),
    ));
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn a_field_that_the_schema_does_not_have_is_seen_in_every_object() {
    let validator = validator();
    let mut kinds = 0;
    for diagnosis in diagnose_all_cases() {
        for (place, json) in with_unknown_field(&diagnosis.json) {
            kinds += 1;
            let errors =
                complaints(&validator, &LabeledDiagnosis { label: diagnosis.label.clone(), json });
            assert!(
                errors.iter().any(|s| s.contains("surprise")),
                "{}: a new field at `{place}` is not seen: {errors:?}",
                diagnosis.label
            );
        }
    }
    assert!(kinds > 100, "only {kinds} objects were tried");
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn a_value_out_of_its_scale_and_a_finding_without_evidence_are_seen() {
    let validator = validator();
    let all = diagnose_all_cases();
    let with_finding =
        all.iter().find(|diagnosis| diagnosis.json.pointer("/findings/0").is_some()).unwrap();
    for (place, value) in [
        ("/schema", json!("etcd-triage/diagnosis/2")),
        ("/id", json!("ABCDEF012345")),
        ("/input/digest", json!("00")),
        ("/input/layout", json!("tar")),
        ("/verdict/impact", json!("fine")),
        ("/verdict/primary", json!("no code")),
        ("/findings/0/severity", json!("fatal")),
        ("/findings/0/state", json!("over")),
        ("/findings/0/evidence", json!([])),
        ("/findings/0/evidence/0/line", json!(0)),
        ("/coverage/artifacts", json!(-1)),
    ] {
        let mut json = with_finding.json.clone();
        *json.pointer_mut(place).unwrap() = value;
        let errors =
            complaints(&validator, &LabeledDiagnosis { label: with_finding.label.clone(), json });
        assert!(!errors.is_empty(), "a wrong value at {place} is not seen");
    }
}
