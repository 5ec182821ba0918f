//! Checks that the questions of 0.3.0 keep their answers: the values in JSON and in filled commands.

use std::process::Command;

use serde_json::Value;

use super::{
    FILES_OF_F56C656B,
    commit_f56c656b::{answers, names},
    placeholders, records, run_line, schema,
};
use crate::{program::program, site::Run};

fn run(line: &str) -> Run {
    let out = tempfile::tempdir().unwrap();
    run_line(Command::new(program()), line, &placeholders(&FILES_OF_F56C656B, out.path()))
}

fn parse(json: &str) -> Value {
    serde_json::from_str(json).unwrap()
}

/// Whether `whole` has all of `part`. It may have more fields, and more objects in a list.
fn has(whole: &Value, part: &Value) -> bool {
    match (whole, part) {
        (Value::Object(whole), Value::Object(part)) => {
            part.iter().all(|(name, value)| has(whole.get(name).unwrap_or(&Value::Null), value))
        }
        (Value::Array(whole), Value::Array(part)) if part.iter().any(Value::is_object) => {
            let mut rest = whole.iter();
            part.iter().all(|wanted| rest.any(|item| has(item, wanted)))
        }
        _ => whole == part,
    }
}

/// Asserts that a reader with the released schema `name` understands each value.
fn assert_understood(name: &str, values: &[Value]) {
    let reader = jsonschema::validator_for(&schema::relaxed("f56c656b", name)).unwrap();
    for value in values {
        assert_eq!(reader.validate(value).map_err(|error| error.to_string()), Ok(()));
    }
}

#[test]
fn a_part_needs_the_same_values_in_the_same_order() {
    let whole = parse(r#"{ "rows": [{ "n": 1 }, { "n": 2 }, { "n": 3 }], "keys": ["a", "b"] }"#);
    for (part, is_part) in [
        (r#"{ "rows": [{ "n": 1 }, { "n": 3 }], "none": null }"#, true),
        (r#"{ "rows": [{ "n": 3 }, { "n": 1 }] }"#, false),
        (r#"{ "rows": [] }"#, false),
        (r#"{ "keys": ["a"] }"#, false),
        (r#"{ "keys": null }"#, false),
        (r#"{ "none": {} }"#, false),
    ] {
        assert_eq!(has(&whole, &parse(part)), is_part, "{part}");
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn diagnoses_keep_their_values() {
    let mut all = Vec::new();
    for (line, part) in answers::DIAGNOSES {
        let diagnosis = parse(&run(line).stdout);
        assert!(has(&diagnosis, &parse(part)), "{line}: {diagnosis}\nlacks {part}");
        all.push(diagnosis);
    }
    assert_understood("diagnosis", &all);
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn records_keep_their_values_and_order() {
    for (schema, line, part) in answers::RECORDS {
        let run = run(line);
        let records = records(&run);
        assert_understood(schema, &records);
        assert!(
            has(&Value::from(records), &parse(part)),
            "{line}: {}\nlacks {part}",
            run.describe()
        );
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn the_flags_of_timeline_select_the_same_records() {
    for (flags, field, expected) in answers::SELECTIONS {
        let run = run(&format!("timeline --format json REPAIRED {flags}"));
        let mut values: Vec<Value> =
            records(&run).iter().map(|record| record.get(field).unwrap().clone()).collect();
        values.dedup();
        assert_eq!(
            (run.code, Value::from(values)),
            (0, parse(expected)),
            "{flags}: {}",
            run.stderr
        );
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn pages_and_metrics_keep_the_values_of_the_evidence() {
    for (line, values) in answers::VALUES {
        let run = run(line);
        for value in *values {
            assert!(run.stdout.contains(value), "{line} lacks {value}: {}", run.describe());
        }
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn explain_takes_every_released_name() {
    let page = |arguments: &str| {
        let run = run(&format!("explain {arguments}"));
        assert!(run.code == 0 && !run.stdout.is_empty(), "{arguments}: {}", run.describe());
        run.stdout
    };
    let rules = run("rules").stdout;
    for code in names::CODES.split(' ') {
        assert!(rules.split_whitespace().any(|word| word == code), "{code}");
    }
    for name in names::CODES.split(' ').chain(names::PROCEDURES.split(' ')) {
        assert!(page(name).contains(name), "{name}");
    }
    for (alert, code) in names::ALERTS {
        assert_eq!(page(alert), page(code), "{alert}");
    }
    for platform in names::PLATFORMS.split(' ') {
        page(&format!("replace-member --platform {platform}"));
    }
}
