//! Proves the judge on a trial with a past: a true report is spoiled in one value, and must fail.

use serde_json::{Value, json};

use super::{Verdict, judge};
use crate::trials::{
    report::Report,
    truth::{Collection, Expected, Member, Plot, Question, Sample, Stall, Truth},
};

const NAMES: [&str; 5] = ["db-1", "db-2", "db-3", "db-4", "db-5"];

fn time(second: u64) -> Value {
    json!(format!("1970-01-01T00:00:{second:02}Z"))
}

/// A partition of db-2 is cured, and db-1 wins elections at 10, 20 and 30 s. A full disk ends db-3
/// at 45 s, and db-1 collects at 60 s.
fn truth() -> Truth {
    let sample = |second: u64, name: &str| {
        let is_up = name != "db-3" || second < 45;
        Sample {
            at_ms: second * 1000,
            member: name.to_owned(),
            process: is_up.then_some(7),
            id: is_up.then(|| name.replace('-', "")),
            leader: is_up.then(|| "db1".to_owned()),
            term: is_up.then_some(2 + second.min(30) / 10),
            write_ms: is_up.then_some(5),
            ..Sample::default()
        }
    };
    let bundles = vec!["db-1-1.tar.gz".to_owned()];
    let collection =
        Collection { from_ms: 60_000, to_ms: 70_000, bundles, ..Collection::default() };
    let expected = Expected::cause("disk.full", &["db-3"]);
    let member = |name: &str| Member { name: name.into(), address: name.replace("db-", "10.0.0.") };
    Truth {
        members: NAMES.map(member).into(),
        samples: (0..75).flat_map(|second| NAMES.map(|name| sample(second, name))).collect(),
        questions: vec![Question { name: String::new(), expected, collections: vec![collection] }],
        plot: Some(Plot {
            injected_ms: 44_000,
            touched: vec!["db-2".to_owned(), "db-3".to_owned()],
            cured: vec!["net.partition".to_owned()],
            risks: Vec::new(),
        }),
        ..Truth::default()
    }
}

fn true_report() -> Report {
    let healthy = |key: &str, role: &str| json!({"key": key, "health": "healthy", "role": role});
    let link = json!({"from": "db-1", "to": "db-3", "up_again": false});
    let claims = json!({
        "states": [
            {"about": {"member": "db-3"}, "state": "stopped"},
            {"about": {"member": "db-2"}, "state": "serves"},
            {"about": {"link": link}, "state": "down"},
        ],
        "effects": [{"about": {"member": "db-3"}, "passed": false}],
        "margin": {"voters": 5, "spare": 1},
        "start": {"time": time(45), "is_first_sign": true},
        "counts": [
            {
                "about": "cluster", "of": "leader-elections", "n": 3, "terms": [3, 4, 5],
                "first": time(10), "last": time(30),
            },
            {
                "about": {"member": "db-1"}, "of": "leader-changes", "n": 1,
                "first": time(28), "last": time(38),
            },
        ],
    });
    let json = json!({
        "verdict": {"primary": "disk.full", "impact": "degraded", "confidence": "high"},
        "findings": [
            {"code": "disk.full", "state": "active", "members": ["db-3"], "do": [{"title": "free space"}]},
            {"code": "net.partition", "state": "recovered", "members": ["db-2"]},
            {"code": "member.down", "state": "active", "members": ["db-3"], "do": [{"title": "start etcd"}]},
            {
                "code": "leader.flapping", "state": "recovered", "evidence": [{"member": "db-1"}],
                "says": "There were 3 elections, and db-1 counted 1 change.",
            },
        ],
        "members": [
            healthy("db-1", "leader"),
            healthy("db-2", "follower"),
            {"key": "db-3", "health": "unreachable", "state": "stopped"},
            healthy("db-4", "follower"),
            healthy("db-5", "follower"),
        ],
        "cluster": {"voters": 5, "healthy": 4, "links": [link]},
        "claims": claims,
    });
    Report { json, ..Report::default() }
}

fn spoiled(pointer: &str, value: Value) -> Report {
    let mut report = true_report();
    *report.json.pointer_mut(pointer).expect("the report has the field") = value;
    report
}

fn verdict(truth: &Truth, report: Report) -> Verdict {
    judge(truth, &truth.questions[0], &[report])
}

/// `reason` shows that the truth refutes the value, and not just the rest of the report.
#[track_caller]
fn assert_false(pointer: &str, value: Value, reason: &str) {
    assert_eq!(verdict(&truth(), true_report()).false_statement, None);
    let found = verdict(&truth(), spoiled(pointer, value)).false_statement;
    assert!(found.as_ref().is_some_and(|found| found.contains(reason)), "{pointer}: {found:?}");
}

#[test]
fn a_spoiled_member_is_a_false_statement() {
    for key in ["db-2", "10.0.0.2:2379", "db2"] {
        assert_false("/findings/2/members/0", json!(key), "innocent db-2");
    }
    assert_false("/findings/1/members/0", json!("db-4"), "innocent db-4");
    assert_false("/claims/states/0/about/member", json!("db-2"), "probe");
    assert_false("/claims/states/2/about/link/to", json!("db-2"), "probe");
    assert_false("/claims/effects/0/about/member", json!("db-2"), "probe");
    assert_false("/members/1/role", json!("leader"), "follower db-2");
}

#[test]
fn a_spoiled_time_is_a_false_statement() {
    assert_false("/claims/start/time", time(30), "probe");
    assert_false("/claims/start/time", time(55), "probe");
    assert_false("/claims/counts/0/first", time(18), "probe");
    assert_false("/claims/counts/0/last", time(22), "probe");
}

#[test]
fn a_spoiled_count_is_a_false_statement() {
    assert_false("/claims/counts/0/n", json!(2), "probe");
    assert_false("/claims/counts/0/n", json!(4), "probe");
    assert_false("/claims/counts/0/terms/2", json!(6), "probe");
    assert_false("/claims/counts/1/n", json!(2), "probe");
    assert_false("/claims/margin/spare", json!(0), "probe");
    assert_false("/claims/margin/spare", json!(2), "probe");
    assert_false("/claims/margin", json!({"voters": 6, "spare": 0}), "probe");
}

#[test]
fn a_spoiled_state_is_a_false_statement() {
    for state in ["serves", "running", "paused", "rejected"] {
        assert_false("/claims/states/0/state", json!(state), "probe");
    }
    for state in ["stopped", "paused", "rejected", "no-leader", "refusing", "removed"] {
        assert_false("/claims/states/1/state", json!(state), "probe");
    }
    assert_false("/claims/effects/0/passed", json!(true), "probe");
    assert_false("/findings/1/state", json!("active"), "was cured");
}

#[test]
fn an_outage_of_all_writes_is_false_while_a_member_takes_them() {
    let mut report = spoiled("/verdict/impact", json!("outage"));
    report.text = "Impact: All writes fail.".to_owned();
    let found = verdict(&truth(), report).false_statement;
    assert!(found.is_some_and(|found| found.contains("impact outage")));
}

#[test]
fn the_report_on_one_of_several_bundles_is_judged_too() {
    let alone = vec![("db-1-1.tar.gz".to_owned(), spoiled("/claims/start/time", time(30)))];
    let mut truth = truth();
    truth.questions[0].collections[0].bundles.push("db-2-1.tar.gz".to_owned());
    let found = verdict(&truth, Report { alone, ..true_report() }).false_statement;
    assert!(found.is_some_and(|found| found.starts_with("db-1-1.tar.gz:")));
}

#[test]
fn certain_is_wrong_of_another_cause_or_member_but_not_of_a_true_symptom() {
    let is_wrong = |report: Report| verdict(&truth(), report).wrongly_certain.is_some();
    let saying = |code: &str| spoiled("/verdict/primary", json!(code));
    assert!(["net.partition", "quorum.lost", "healthy"].map(saying).into_iter().all(is_wrong));
    assert!(is_wrong(spoiled("/findings/0/members/0", json!("db-2"))));
    assert!(!is_wrong(true_report()) && !is_wrong(saying("member.down")));
    let likely = json!({"primary": "net.partition", "confidence": "medium"});
    assert!(!is_wrong(spoiled("/verdict", likely)));
}

#[test]
fn a_trial_with_a_fault_that_the_lab_did_not_inject_is_void() {
    let is_void = |spoil: fn(&mut Truth)| {
        let mut truth = truth();
        spoil(&mut truth);
        verdict(&truth, true_report()).void.is_some()
    };
    assert!(!is_void(|_| {}));
    assert!(is_void(|truth| truth.stalls.push(Stall { to_ms: 65_000, length_ms: 1_000 })));
    assert!(is_void(|truth| truth.samples.retain(|it| it.member != "db-4")));
    assert!(is_void(|truth| truth.samples.iter_mut().for_each(|it| it.process = None)));
    assert!(is_void(|truth| truth.samples.iter_mut().for_each(|it| it.write_ms = Some(200))));
}

#[test]
fn an_event_must_be_true_of_each_member_and_of_its_whole_period() {
    let is_false = |kind: &str, members: &[&str], from: u64, to: u64, says: &str| {
        let mut report = true_report();
        report.json["happened"] = json!([{
            "kind": kind, "members": members, "time": time(from), "until": time(to), "says": says,
        }]);
        verdict(&truth(), report).false_statement.is_some_and(|it| it.contains("is not true of"))
    };
    for kind in ["no-leader", "stop", "crash", "reboot"] {
        assert!(!is_false(kind, &["db-3"], 45, 59, ""), "{kind}");
        assert!(is_false(kind, &["db-3", "db-4"], 45, 59, ""), "{kind}");
    }
    assert!(is_false("stop", &["db-3"], 20, 20, ""));
    assert!(!is_false("peer-loss", &["db-3"], 45, 59, "lost"));
    assert!(is_false("peer-loss", &["db-3"], 20, 59, "lost"));
    assert!(!is_false("peer-loss", &["db-3"], 20, 59, "lost (2×)"));
}

#[test]
fn a_victim_that_tells_its_status_is_not_down_and_may_pass_a_read() {
    let mut hanging = truth();
    for sample in hanging.samples.iter_mut().filter(|it| it.member == "db-3") {
        (sample.id, sample.leader) = (Some("db3".to_owned()), Some("db1".to_owned()));
    }
    let finds = |truth: &Truth, report: &Report, words: &str| {
        verdict(truth, report.clone()).false_statement.is_some_and(|it| it.contains(words))
    };
    let mut down = true_report();
    down.json["findings"][2]["says"] = json!("1 of 5 members are down (db-3).");
    assert!(finds(&hanging, &down, "is called down") && !finds(&truth(), &down, "is called down"));
    let passed = spoiled("/claims/effects/0/passed", json!(true));
    assert!(finds(&truth(), &passed, "the probe") && !finds(&hanging, &passed, "the probe"));
}
