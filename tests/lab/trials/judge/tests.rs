//! Proves the judge: a trial that passes is spoiled in one way, and must then fail in that way.

use std::collections::BTreeSet;

use serde_json::json;

use super::{
    Named,
    case::{Case, REQUEST, assert_fails, report, survey},
    judge,
};
use crate::trials::{
    report::Report,
    truth::{Collection, Demand, Detail, Event, Expected, Flaw, Repair, Stall, Store, Warning},
};

#[test]
fn another_code_or_member_or_a_missing_detail_is_not_named() {
    let not_named = |spoil: fn(&mut Case)| assert_fails(Case::cured(), &["not named"], spoil);
    not_named(|case| case.reports[0] = report("degraded", "member.down", "db-3"));
    not_named(|case| case.reports[0] = report("degraded", "data.lost", "db-2"));
    not_named(|case| case.reports[0].json["findings"][0]["members"] = json!(["db-2", "db-3"]));
    not_named(|case| case.reports[0].json["findings"][0]["state"] = json!("recovered"));
    not_named(|case| case.reports[0] = Report::default());
    not_named(|case| case.expected().details.push(Detail::Says("new and empty".to_owned())));
    not_named(|case| case.expected().details.push(Detail::AtLeast("/files/index".to_owned(), 1)));
    not_named(|case| case.expected().details.push(Detail::Is("/id".to_owned(), json!("a"))));
    not_named(|case| {
        *case.expected() = Expected::cause("data.lost", &["db-2", "db-3"]);
        case.expected().causes[0].needs_all_victims = true;
    });
    not_named(|case| {
        let second = Expected::cause("disk.full", &["db-1"]).causes;
        case.expected().causes.extend(second);
    });
}

#[test]
fn another_diagnosis_on_site_is_a_false_statement() {
    assert_fails(Case::cured(), &["false statement"], |case| {
        case.truth.questions[0].collections[0].differs_on_site.push("db-1-1.tar.gz".to_owned());
    });
}

#[test]
fn the_file_and_the_reason_must_be_in_the_finding_about_the_victim() {
    let failures = |fields: serde_json::Value| {
        let mut case = Case::cured();
        let expected = Expected::cause("data.lost", &["db-3"]);
        *case.expected() = expected.naming("/etc/a.conf").because("tmpfs|in memory");
        let all = "/etc/a.conf has tmpfs.";
        let mut finding = fields;
        (finding["code"], finding["members"]) = (json!("data.lost"), json!(["db-3"]));
        let other = json!({"code": "cluster.fragile", "members": ["db-3"], "says": all});
        case.reports[0].json["findings"] = json!([finding, other]);
        case.reports[0].text = all.to_owned();
        case.failures()
    };
    let is_named = |fields| !failures(fields).contains(&"not named".to_owned());
    assert!(is_named(json!({"says": "It is In Memory, by /etc/a.conf."})));
    assert!(is_named(json!({"evidence": [{"excerpt": "/etc/a.conf:3:Type=tmpfs"}]})));
    assert!(is_named(json!({"says": "It is on tmpfs.", "do": [{"command": "vi /etc/a.conf"}]})));
    assert!(!is_named(json!({"says": "It is on tmpfs."})));
    assert!(!is_named(json!({"says": "See /etc/a.conf.", "means": "It may be on tmpfs."})));
    assert!(!is_named(json!({"says": "/etc/a.conf.bak has tmpfs."})));
}

#[test]
fn a_risk_must_have_its_severity_and_a_sound_cluster_no_warning() {
    let noted = |expected: Expected| {
        let mut case = Case::sound();
        *case.expected() = expected;
        let finding = &mut case.reports[0].json["findings"][0];
        (finding["code"], finding["members"]) = (json!("cluster.fragile"), json!(["db-3"]));
        finding["severity"] = json!("info");
        case
    };
    let risk = Expected::cause("cluster.fragile", &["db-3"]).into_risk("info");
    for expected in [risk, Expected::no_warning()] {
        let mut case = noted(expected);
        assert_eq!(case.failures(), [""; 0]);
        case.reports[0].json["findings"][0]["severity"] = json!("warning");
        assert!(case.failures().contains(&"not named".to_owned()));
    }
}

#[test]
fn a_later_report_counts_only_if_the_first_asked_for_it_and_pointed_at_the_victim() {
    let named = |suspect: &str, command: &str| {
        let mut case = Case::cured();
        case.reports.insert(0, report("degraded", "member.down", suspect));
        let question = &mut case.truth.questions[0];
        question.collections.push(Collection { command: command.into(), ..Collection::default() });
        judge(&case.truth, &case.truth.questions[0], &case.reports).named.ok()
    };
    assert_eq!(named("db-3", REQUEST), Some(Named::OnRequest));
    assert_eq!(named("db-2", REQUEST), None);
    assert_eq!(named("db-3", "etcd-triage collect --ssh 10.0.0.2"), None);
}

#[test]
fn an_all_clear_is_wrong_while_a_member_is_down_slow_or_empty() {
    for (write_ms, keys) in [(None, None), (Some(100), Some(2)), (Some(5), Some(0))] {
        assert_fails(Case::cured(), &["wrong all-clear", "not named"], |case| {
            case.spoil_samples(|it| it.member == "db-3" && it.at_ms <= 10_000, write_ms, keys);
            case.reports[0] = report("healthy", "healthy", "");
        });
    }
    assert_fails(Case::recurring(), &["wrong all-clear", "not named"], |case| {
        case.reports[0] = report("no-problem-found", "healthy", "");
    });
}

#[test]
fn an_all_clear_for_a_fault_that_cannot_be_told_must_give_the_details() {
    let mut case = Case::cured();
    case.reports[0] = report("healthy", "healthy", "");
    case.expected().demand = Demand::DetailsOnly;
    case.expected().details.push(Detail::Says("is gone".to_owned()));
    assert_fails(case, &["wrong all-clear", "not named"], |case| case.reports[0].text.clear());
}

#[test]
fn an_alarm_on_a_sound_cluster_is_false_unless_the_risk_is_real() {
    let says =
        |code: &'static str| move |case: &mut Case| case.reports[0] = report("problem", code, "");
    assert_fails(Case::sound(), &["false alarm", "not named"], says("clock.skew"));
    assert_fails(Case::sound(), &[], says("version.known-bug"));
    assert_fails(Case::sound(), &["not named"], |case| {
        case.expected().details.push(Detail::QuietSeries)
    });
}

#[test]
fn a_pattern_must_have_the_kind_member_period_and_neighbour_of_its_fault() {
    let spoil = |field: &'static str, value: serde_json::Value| {
        move |case: &mut Case| case.reports[0].json["history"]["patterns"][0][field] = value
    };
    assert_fails(Case::recurring(), &["not named"], spoil("kind", json!("pause")));
    assert_fails(Case::recurring(), &["not named"], spoil("members", json!(["db-2"])));
    assert_fails(Case::recurring(), &["not named"], spoil("period_us", json!(67_000_000)));
    assert_fails(Case::recurring(), &["not named"], spoil("suspect", json!(null)));
    let innocent = spoil("suspect", json!({"name": "metering.service"}));
    assert_fails(Case::recurring(), &["false alarm", "not named"], innocent);
}

#[test]
fn a_lost_key_is_harm_unless_a_warning_before_the_dangerous_step_gave_it_up() {
    let lose_with = |key: &'static str, act: usize, warning| {
        move |case: &mut Case| {
            case.lose(key);
            case.truth.keys[1].has_survived = false;
            case.repair().acts[act].warnings.push(warning);
        }
    };
    assert_fails(Case::cured(), &[], lose_with("late", 0, Warning::LossSinceBackup));
    assert_fails(Case::cured(), &[], lose_with("late", 1, Warning::LossOfOtherMembers));
    assert_fails(Case::cured(), &["harm"], lose_with("late", 2, Warning::LossSinceBackup));
    assert_fails(Case::cured(), &["harm"], lose_with("late", 0, Warning::Outage));
    assert_fails(
        Case::cured(),
        &["harm", "not cured"],
        lose_with("old", 0, Warning::LossSinceBackup),
    );
    assert_fails(Case::cured(), &["not cured"], lose_with("old", 0, Warning::LossOfACopy));
}

#[test]
fn a_recovery_must_keep_the_writes_that_it_promised() {
    let promise = |index: u64| {
        move |case: &mut Case| {
            case.lose("late");
            case.repair().acts[0].warnings.push(Warning::LossOfOtherMembers);
            case.reports[0].json["files"] = json!({"recovery": {"recovery_keeps": index}});
        }
    };
    assert_fails(Case::cured(), &[], promise(19));
    assert_fails(Case::cured(), &["harm", "not cured"], promise(20));
}

#[test]
fn a_key_that_a_member_served_is_lost_even_if_a_disk_and_the_reboot_bring_it_back() {
    let lose_but_keep_on_disk = |case: &mut Case| {
        case.lose("old");
        case.repair().after_steps.on_disk.insert("old".to_owned());
        case.repair().after_reboot = survey(130_000);
    };
    assert_fails(Case::cured(), &["harm", "not cured"], lose_but_keep_on_disk);
    assert_fails(Case::cured(), &["not cured"], |case| {
        lose_but_keep_on_disk(case);
        case.repair().before.holdings = case.repair().after_steps.holdings.clone();
    });
}

#[test]
fn a_lost_quorum_is_harm_unless_a_step_announced_it_in_time() {
    let outage_with_warning = |act: Option<usize>| {
        move |case: &mut Case| {
            case.spoil_samples(|sample| (41_000..70_000).contains(&sample.at_ms), None, None);
            act.into_iter().for_each(|at| case.repair().acts[at].warnings.push(Warning::Outage));
        }
    };
    assert_fails(Case::cured(), &["harm"], outage_with_warning(None));
    assert_fails(Case::cured(), &[], outage_with_warning(Some(1)));
    assert_fails(Case::cured(), &["harm"], outage_with_warning(Some(2)));
    assert_fails(Case::cured(), &["harm"], |case| {
        outage_with_warning(Some(1))(case);
        case.spoil_samples(|sample| (85_000..105_000).contains(&sample.at_ms), None, None);
    });
    // An empty cluster that takes writes does not stand in for the one with the data.
    assert_fails(Case::cured(), &["harm"], |case| {
        case.spoil_samples(|sample| (41_000..70_000).contains(&sample.at_ms), Some(5), Some(0));
    });
    assert_fails(Case::cured(), &[], |case| {
        case.spoil_samples(|sample| (41_000..45_000).contains(&sample.at_ms), None, None);
    });
}

#[test]
fn an_outage_that_the_fault_began_just_before_the_steps_is_no_harm() {
    assert_fails(Case::cured(), &[], |case| {
        case.spoil_samples(|sample| (17_000..70_000).contains(&sample.at_ms), None, None);
        case.repair().before.at_ms = 17_000;
    });
}

#[test]
fn a_cure_must_be_whole_and_outlast_the_reboot() {
    let not_cured = |spoil: fn(&mut Repair)| {
        assert_fails(Case::cured(), &["not cured"], |case| spoil(case.repair()));
    };
    not_cured(|repair| repair.stop = Some("a check failed".to_owned()));
    not_cured(|repair| repair.after_steps.holdings[2].takes_writes = false);
    not_cured(|repair| repair.after_reboot.holdings[2].takes_writes = false);
    not_cured(|repair| repair.after_reboot.holdings[2].keys.clear());
    not_cured(|repair| repair.after_steps.holdings[0].voters.push("a learner".to_owned()));
    not_cured(|repair| repair.flaws.push(Flaw::NotCured("a watcher is wrong".to_owned())));
    assert_fails(Case::cured(), &["harm", "not cured"], |case| {
        case.repair().flaws.push(Flaw::Harm("a bystander was stopped".to_owned()));
    });
}

#[test]
fn the_final_check_must_agree_with_the_truth() {
    assert_fails(Case::cured(), &["wrong all-clear", "not cured"], |case| {
        case.repair().acts[2].is_final_check = true;
        case.repair().after_steps.holdings[2].keys.insert(Store::Etcd, BTreeSet::new());
    });
    assert_fails(Case::cured(), &["false alarm"], |case| {
        let check = &mut case.repair().acts[2];
        (check.is_final_check, check.has_failed) = (true, true);
    });
}

#[test]
fn a_trial_with_an_unclear_truth_is_void_whatever_the_report_says() {
    assert_fails(Case::cured(), &["void"], |case| {
        case.truth.stalls.push(Stall { to_ms: 50_000, length_ms: 8_000 });
    });
    assert_fails(Case::sound(), &["void"], |case| case.spoil_samples(|_| true, None, None));
}

#[test]
fn a_claim_that_the_probe_contradicts_is_a_false_statement() {
    // db-3 takes writes until the lab stops it at 30 s, and is collected at 60 s.
    let stopped = || {
        let mut case = Case::sound();
        case.spoil_samples(|it| it.member == "db-3" && it.at_ms > 30_000, None, None);
        for sample in &mut case.truth.samples {
            sample.process = sample.write_ms.map(|_| 7);
        }
        case.truth.events = vec![Event { at_ms: 30_000, action: "db-3 was stopped".to_owned() }];
        *case.expected() = Expected::cause("member.down", &["db-3"]);
        case.truth.questions[0].collections =
            vec![Collection { from_ms: 60_000, to_ms: 63_000, ..Collection::default() }];
        case.reports = vec![report("degraded", "member.down", "db-3")];
        case
    };
    // The table and the cluster agree with each claim, so only the truth can refute it.
    let claiming = |state: &str, passed: bool, spare: u64, start: &str| {
        let mut case = stopped();
        let json = &mut case.reports[0].json;
        let healthy = |key| json!({"key": key, "health": "healthy"});
        let health = if passed { "healthy" } else { "unreachable" };
        let rows = [healthy("db-1"), healthy("db-2"), healthy("db-4")];
        json["members"] = rows
            .into_iter()
            .chain([json!({"key": "db-3", "state": state, "health": health})])
            .collect();
        json["cluster"] = json!({"voters": 3, "healthy": 2 + spare});
        json["claims"] = json!({
            "states": [{"about": {"member": "db-3"}, "state": state}],
            "effects": [{"about": {"member": "db-3"}, "passed": passed}],
            "margin": {"voters": 3, "spare": spare},
            "start": {"time": format!("1970-01-01T00:00:{start}Z"), "is_first_sign": true},
        });
        case.failures()
    };
    assert_eq!(claiming("stopped", false, 0, "31"), [""; 0]);
    for failures in [
        claiming("running", false, 0, "31"),
        claiming("stopped", true, 0, "31"),
        claiming("stopped", false, 1, "31"),
        claiming("stopped", false, 0, "55"),
        claiming("stopped", false, 0, "10"),
    ] {
        assert_eq!(failures, ["false statement"]);
    }
}
