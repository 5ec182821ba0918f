//! Validates diagnoses against `docs/diagnosis.schema.json`, for all cases on the rule pages and
//! for empty input.

#![expect(clippy::disallowed_methods, reason = "a test of the schema reads the schema")]

use std::{collections::BTreeMap, fs, path::Path};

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

/// Returns the JSON pointers of all objects whose fields the schema must know.
fn object_places(whole: &Value) -> Vec<String> {
    let mut places = Vec::new();
    let mut open = vec![(String::new(), whole)];
    while let Some((place, value)) = open.pop() {
        match value {
            // Each rule chooses its own keys here.
            Value::Object(_) if place.ends_with("/numbers") => {}
            Value::Object(object) => {
                open.extend(object.iter().map(|(key, inner)| (format!("{place}/{key}"), inner)));
                places.push(place);
            }
            Value::Array(list) => {
                open.extend(list.iter().enumerate().map(|(at, it)| (format!("{place}/{at}"), it)));
            }
            _ => {}
        }
    }
    places
}

/// Adds an unknown field to the objects at `places`, and returns the places of the errors about it.
fn places_of_surprises(validator: &Validator, whole: &Value, places: &[&String]) -> Vec<String> {
    let mut changed = whole.clone();
    for place in places {
        let object = changed.pointer_mut(place).and_then(Value::as_object_mut).expect("an object");
        object.insert("surprise".into(), json!(1));
    }
    let errors = validator.iter_errors(&changed).filter(|e| e.to_string().contains("surprise"));
    errors.map(|e| e.instance_path().to_string()).collect()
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
    for LabeledDiagnosis { label, json } in diagnose_all_cases() {
        let places = object_places(&json);
        kinds += places.len();
        // Objects of one depth do not contain each other, so one validation tries them all.
        let mut by_depth: BTreeMap<usize, Vec<&String>> = BTreeMap::new();
        for place in &places {
            by_depth.entry(place.matches('/').count()).or_default().push(place);
        }
        for places in by_depth.values() {
            let seen = places_of_surprises(&validator, &json, places);
            // Within `oneOf` the error has the place of an outer object, so these are tried alone.
            for place in places.iter().copied().filter(|place| !seen.contains(place)) {
                let alone = places_of_surprises(&validator, &json, &[place]);
                assert!(!alone.is_empty(), "{label}: a new field at `{place}` is not seen");
            }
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
