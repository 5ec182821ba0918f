//! Tests `unread` and `inventory`, and the schema of a line.

use std::fs;

use serde_json::{Value, json};

use super::analyze_each;

fn assert_valid(lines: &[Value]) {
    let schema = fs::read_to_string("docs/each.schema.json").unwrap();
    let validator = jsonschema::validator_for(&serde_json::from_str(&schema).unwrap()).unwrap();
    for line in lines {
        assert_eq!(validator.validate(line).map_err(|error| error.to_string()), Ok(()));
    }
}

#[test]
fn an_input_that_is_not_a_whole_bundle_keeps_its_diagnosis_and_gives_the_reason() {
    let cases = [
        ("tar-cut-in-entry", 1, "cut", "the archive is cut off"),
        ("zip-cut-in-entry", 1, "cut", "the archive is cut off"),
        ("gzip-cut", 1, "cut", "cut off in line 1"),
        ("html-called-tar-gz", 3, "no-archive", "an HTML page"),
        ("empty", 3, "no-archive", "empty"),
        ("zip-encrypted", 1, "skipped", "encrypted"),
        ("empty-archive", 3, "empty", "empty"),
        ("text-called-zip", 1, "", ""),
        ("zip-link", 1, "", ""),
    ];
    let input = |name: &str| {
        let files = fs::read_dir(format!("fixtures/hostile/{name}")).unwrap().flatten();
        let mut paths = files.map(|file| file.path().display().to_string());
        paths.find(|path| path.contains("/input")).unwrap()
    };
    let inputs = cases.map(|(name, ..)| input(name));
    let (_, lines, _) = analyze_each(&inputs.each_ref().map(String::as_str));
    assert_eq!(lines.len(), cases.len());
    for (line, (name, exit, kind, why)) in lines.iter().zip(cases) {
        let text = |field: &str| line["unread"][field].as_str().unwrap_or_default().to_owned();
        assert!(line["exit"] == exit && line["diagnosis"].is_object(), "{name}");
        assert!(text("kind") == kind && text("why").contains(why), "{name}: {}", line["unread"]);
        assert_eq!(text("path").is_empty(), kind != "skipped", "{name}");
    }
    assert_valid(&lines);
}

#[test]
fn binary_data_with_the_name_of_a_bundle_is_no_archive() {
    let folder = tempfile::tempdir().unwrap();
    let input = folder.path().join("bundle.tar.gz");
    fs::write(&input, [1, 2, 3, 4].repeat(500)).unwrap();
    let (_, lines, _) = analyze_each(&[input.to_str().unwrap()]);
    assert_eq!(lines[0]["unread"]["kind"], "no-archive", "{}", lines[0]["unread"]);
}

#[test]
fn the_inventory_has_all_defects_and_certificates_that_end_in_years() {
    let folder = tempfile::tempdir().unwrap();
    let dates = folder.path().join("dates.txt");
    fs::write(&dates, super::certificate_until("Nov 26 01:13:00 2046")).unwrap();
    let inputs = ["fixtures/lab-idle-3.5.1", dates.to_str().unwrap(), "none"];
    let (_, lines, _) = analyze_each(&inputs);
    let inventory = &lines[0]["inventory"];
    assert!(inventory["time"].as_str().unwrap().starts_with("2026-11-22T22:17"), "{inventory}");
    assert!(inventory["platform"] == "systemd" && inventory["releases"] == json!(["3.5.1"]));
    let has = |id: &str| inventory["defects"].as_array().unwrap().contains(&json!(id));
    assert!(has("data-inconsistency-3-5-0") && has("single-member-lost-write"));
    assert!(!has("removed-member-replay-panic-3-5-0"), "3.5.1 has the fix");
    let expected = json!([{"role": "server", "ends": "2046-11-26T01:13:00Z"}]);
    assert_eq!(lines[1]["inventory"]["certificates"], expected);
    assert_valid(&lines);
}
