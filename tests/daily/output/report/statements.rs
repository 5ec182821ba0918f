//! Holds every report of every fixture and page case against itself, for all hosts together and for
//! each alone, and shows that a spoiled claim is found.

use std::collections::BTreeMap;

use etcd_triage::{diagnosis::Diagnosis, render};
use serde_json::{Value, json};

use super::text;
use crate::{
    analysis::diagnose_files,
    fixtures::{self, fixture},
    page_cases,
    recorded::files_of,
    timeline::agreement::disagreements,
    violations::violations,
};

/// The contradictions that today's program is known to have. The test fails if one is gone, too.
const KNOWN_CONTRADICTIONS: &[&str] = &[
    // The finding counts the restarts as a lasting fault, and the episodes do not.
    r#"trial-systemd-start-limit-over: a member that serves is called down: "db-1""#,
];

fn json_of(diagnosis: &Diagnosis) -> Value {
    serde_json::to_value(diagnosis).expect("a diagnosis is JSON")
}

fn page_of(diagnosis: &Diagnosis) -> String {
    text(render::text::write, diagnosis, 100).split_whitespace().collect::<Vec<_>>().join(" ")
}

fn violations_of(name: &str, diagnosis: &Diagnosis) -> Vec<String> {
    let mut found = violations(&json_of(diagnosis), &page_of(diagnosis));
    found.extend(disagreements(diagnosis));
    found.into_iter().map(|violation| format!("{name}: {violation}")).collect()
}

#[test]
fn no_report_on_a_case_of_a_page_contradicts_itself() {
    let of_case = |it: &page_cases::PageCase| {
        violations_of(&format!("{}, {}", it.rule.code, it.case.title), &it.diagnosis)
    };
    let found: Vec<String> = page_cases::all().iter().flat_map(of_case).collect();
    assert!(found.is_empty(), "\n{}", found.join("\n"));
}

#[test]
#[ignore = "slow: tests/run quick runs it"]
fn no_report_on_a_fixture_or_on_one_of_its_hosts_contradicts_itself() {
    let (mut found, mut hosts) = (Vec::new(), 0);
    for folder in fixtures::all().iter().filter(|folder| folder.join("expected.json").is_file()) {
        let name = folder.file_name().and_then(|name| name.to_str()).expect("a plain name");
        found.extend(violations_of(name, &fixture(name)));
        if !folder.join("input.tar.gz").is_file() {
            continue;
        }
        // The lab's recordings have a top folder for each host's bundle.
        let mut bundles: BTreeMap<String, Vec<(String, Vec<u8>)>> = BTreeMap::new();
        for (path, bytes) in files_of(folder) {
            let top = path.split('/').next().unwrap_or_default().to_owned();
            bundles.entry(top).or_default().push((path, bytes));
        }
        for (top, files) in bundles.iter().filter(|_| bundles.len() > 1) {
            hosts += 1;
            found.extend(violations_of(&format!("{name}/{top}"), &diagnose_files(files)));
        }
    }
    assert_eq!(found, KNOWN_CONTRADICTIONS, "\n{}", found.join("\n"));
    assert!(hosts > 200, "only {hosts} hosts were analysed alone");
}

#[test]
fn a_spoiled_member_time_count_or_state_is_found_in_each_kind_of_claim() {
    let diagnosis = fixture("lab-partition-3.5.30");
    let (sound, page) = (json_of(&diagnosis), page_of(&diagnosis));
    assert_eq!(violations(&sound, &page), [""; 0]);
    // The members are etcd-a, etcd-b and etcd-c, and etcd-b is cut off. The links follow them.
    for (pointer, spoiled) in [
        ("/claims/states/0/about/member", json!("etcd-b")),
        ("/claims/states/1/state", json!("serves")),
        ("/claims/states/0/state", json!("stopped")),
        ("/claims/states/3/about/link/to", json!("etcd-x")),
        ("/claims/states/3/state", json!("serves")),
        ("/claims/effects/0/about/member", json!("etcd-b")),
        ("/claims/effects/1/passed", json!(true)),
        ("/claims/margin/spare", json!(1)),
        ("/claims/margin/voters", json!(5)),
        ("/claims/start/time", json!("2020-01-01T00:00:00Z")),
        ("/claims/start/time", sound["coverage"]["to"].clone()),
        ("/findings/0/do/0/title", json!("wait")),
        ("/findings/0/do", json!([])),
        ("/cluster/healthy", json!(3)),
        ("/findings/0/last_seen", json!("2020-01-01T00:00:00Z")),
        ("/verdict/status", json!("healthy")),
    ] {
        let mut report = sound.clone();
        *report.pointer_mut(pointer).expect(pointer) = spoiled;
        assert!(!violations(&report, &page).is_empty(), "{pointer} was spoiled unnoticed");
    }
}

fn has_violation(report: &Value, page: &str, kind: &str) -> bool {
    violations(report, page).iter().any(|violation| violation.starts_with(kind))
}

#[test]
fn a_second_upgrade_target_is_found() {
    let kind = "the upgrade has several targets";
    let mut report = json_of(&fixture("lab-partition-3.5.30"));
    report["findings"][0]["do"][0]["step"] = json!("Upgrade to 3.5.33 or later.");
    assert!(!has_violation(&report, "Upgrade to 3.5.33 or later.", kind));
    assert!(has_violation(&report, "Upgrade to 3.5.31 or later.", kind));
    report["findings"][0]["do"][1]["step"] = json!("Install k3s with etcd 3.5.31 or later.");
    assert!(has_violation(&report, "", kind));
}

#[test]
fn a_serving_quorum_that_is_called_lost_is_found() {
    let kind = "a quorum that serves is called lost";
    let mut report = json_of(&fixture("lab-partition-3.5.30"));
    assert!(!has_violation(&report, "", kind));
    report["findings"][0]["code"] = json!("quorum.lost");
    assert!(has_violation(&report, "", kind));
    report["findings"][0]["state"] = json!("recovered");
    assert!(!has_violation(&report, "", kind));
}

#[test]
fn a_step_that_has_the_number_of_another_is_found() {
    let kind = "a later step has this number";
    let diagnosis = fixture("lab-partition-3.5.30");
    let (mut report, page) = (json_of(&diagnosis), page_of(&diagnosis));
    assert!(!has_violation(&report, &page, kind));
    let hidden = json!({"step": "Wipe the disk.", "title": "wipe the disk", "risk": "dangerous"});
    report["findings"][0]["do"].as_array_mut().expect("a list").insert(0, hidden);
    assert!(has_violation(&report, &page, kind));
}
