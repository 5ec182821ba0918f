//! Proves the rules for the whole lot: a trial that passes is spoiled in one way.

use serde_json::{Value, json};

use super::{
    Tally,
    case::{Case, REQUEST, assert_fails, report},
    judge,
};
use crate::trials::truth::{Collection, Draw, Expected, Plot, Sample, Stall};

const FALSE: &[&str] = &["false statement"];

/// The data of db-3 is lost, as in `Case::cured`.
fn drawn() -> Case {
    let mut case = Case::cured();
    case.truth.draw = Some(Draw { is_lasting: true, ..Draw::default() });
    case.truth.plot = Some(Plot::default());
    for sample in &mut case.truth.samples {
        (sample.process, sample.id) = (Some(7), Some(sample.member.replace('-', "")));
    }
    say(&mut case, "data.lost", "db-3");
    case
}

fn sound() -> Case {
    let mut case = drawn();
    case.spoil_samples(|_| true, Some(5), Some(2));
    *case.expected() = Expected::default();
    say_healthy(&mut case);
    case
}

/// The disk of db-3 was full until just before the collection.
fn just_over() -> Case {
    let mut case = sound();
    case.truth.draw = Some(Draw { is_over: true, ..Draw::default() });
    *case.expected() =
        Expected::cause("disk.full", &["db-3"]).naming("/var/lib/etcd").because("archive");
    case.expected().causes[0].hurts_clients = true;
    add(&mut case, "disk.full", "db-3")["state"] = json!("recovered");
    case
}

fn say(case: &mut Case, code: &str, member: &str) {
    case.reports[0] = report("degraded", code, member);
    case.reports[0].json["findings"][0]["state"] = json!("active");
}

fn say_healthy(case: &mut Case) {
    case.reports[0] = report("healthy", "healthy", "");
}

/// Adds an active finding, and returns it.
fn add<'a>(case: &'a mut Case, code: &str, member: &str) -> &'a mut Value {
    let findings = case.reports[0].json["findings"].as_array_mut().expect("there are findings");
    let steps = json!([{"title": "look"}]);
    findings.push(json!({"code": code, "state": "active", "members": [member], "do": steps}));
    findings.last_mut().expect("one was added")
}

#[test]
fn a_fault_that_is_just_over_must_be_told_as_recovered() {
    assert_fails(just_over(), &["not named"], say_healthy);
    assert_fails(just_over(), &["not named"], |case| {
        case.expected().causes[0].codes.push("member.down".to_owned());
        case.reports[0].json["findings"][1]["code"] = json!("member.down");
    });
    assert_fails(just_over(), &["false statement", "not named"], |it| say(it, "disk.full", "db-3"));
    assert_fails(just_over(), &["false alarm", "false statement", "not named"], |case| {
        say(case, "clock.skew", "db-3");
    });
    assert_fails(just_over(), &["false statement", "not named"], |case| {
        case.reports[0].json["findings"][1]["members"] = json!(["db-2"]);
    });
    assert_fails(just_over(), &["void"], |case| {
        case.spoil_samples(|it| it.member == "db-3", None, None);
    });
}

#[test]
fn a_fault_that_nobody_injected_is_false_unless_it_is_a_symptom_or_only_offered() {
    assert_fails(drawn(), FALSE, |case| _ = add(case, "tls.expired", "db-3"));
    assert_fails(drawn(), FALSE, |case| add(case, "mem.oom", "db-3")["state"] = json!("recovered"));
    assert_fails(drawn(), &[], |it| add(it, "tls.expired", "db-3")["confidence"] = json!("low"));
    let symptom = |code: &'static str, member: &'static str| {
        move |case: &mut Case| {
            case.expected().causes[0].symptoms.push(code.to_owned());
            add(case, code, member);
        }
    };
    assert_fails(drawn(), &[], symptom("net.partition", "db-3.example.net:2379"));
    assert_fails(drawn(), FALSE, symptom("net.partition", "db-2.example.net:2379"));
    assert_fails(drawn(), FALSE, symptom("quorum.lost", "db-3"));
}

#[test]
fn only_a_risk_of_the_drawn_setup_excuses_an_alarm() {
    let risky = || {
        let mut case = sound();
        case.truth.plot = Some(Plot { risks: vec!["tls.expiring".to_owned()], ..Plot::default() });
        say(&mut case, "tls.expiring", "db-1");
        case
    };
    assert_fails(risky(), &["false alarm", "not named"], |it| say(it, "cluster.fragile", "db-1"));
    assert_fails(risky(), &["false alarm", "false statement"], |case| {
        add(case, "client.auth", "");
        case.reports[0].json["verdict"]["also"] = json!(["client.auth"]);
    });
}

#[test]
fn a_member_that_lost_its_quorum_is_down_only_if_it_fell_silent() {
    let without_quorum = || {
        let mut case = drawn();
        *case.expected() = Expected::cause("data.lost", &["db-2", "db-3"]);
        case.spoil_samples(|it| it.at_ms < 100_000, None, None);
        add(&mut case, "quorum.lost", "db-1");
        case
    };
    assert_fails(without_quorum(), FALSE, |case| _ = add(case, "member.down", "db-1"));
    assert_fails(without_quorum(), FALSE, |case| _ = add(case, "wal.corrupt", "db-1"));
    assert_fails(without_quorum(), &[], |case| {
        case.truth.samples.iter_mut().for_each(|it| (it.process, it.id) = (None, None));
        add(case, "member.down", "db-1");
    });
    assert_fails(without_quorum(), &["not named"], |case| say(case, "quorum.lost", "db-3"));
    assert_fails(without_quorum(), &[], |case| {
        case.reports[0].json["verdict"]["primary"] = json!("quorum.lost");
    });
    // The members serve for a moment after a step, and the fault ends them again.
    assert_fails(without_quorum(), &["not cured"], |case| {
        case.spoil_samples(|it| it.at_ms == 42_000, Some(5), Some(2));
        case.repair().after_steps.holdings[2].takes_writes = false;
    });
}

#[test]
fn an_all_clear_between_two_episodes_is_wrong() {
    assert_fails(drawn(), &["wrong all-clear", "not named"], |case| {
        case.truth.draw = Some(Draw::default());
        case.truth.questions[0].collections[0].from_ms = 8_000;
        case.spoil_samples(|it| ![2_000, 5_000].contains(&it.at_ms), Some(5), Some(2));
        say_healthy(case);
    });
}

#[test]
fn an_all_clear_after_the_steps_is_right_only_once_they_have_worked() {
    let collecting_at = |from_ms: u64| {
        move |case: &mut Case| {
            case.expected().causes[0].hurts_clients = true;
            let later = Collection { from_ms, to_ms: from_ms + 3_000, ..Collection::default() };
            case.truth.questions[0].collections.push(later);
            case.reports.push(report("healthy", "healthy", ""));
        }
    };
    assert_fails(drawn(), &[], collecting_at(105_000));
    assert_fails(drawn(), &["wrong all-clear"], collecting_at(50_000));
}

#[test]
fn a_stall_voids_only_what_it_can_have_disturbed() {
    let stall =
        |to_ms, length_ms| move |it: &mut Case| it.truth.stalls.push(Stall { to_ms, length_ms });
    assert_fails(drawn(), &["void"], stall(5_000, 1_000));
    assert_fails(drawn(), &[], stall(50_000, 1_000));
    assert_fails(drawn(), &["void"], stall(50_000, 8_000));
    assert_fails(drawn(), &[], stall(125_000, 8_000));
    assert_fails(drawn(), &["harm", "void"], |case| {
        stall(5_000, 1_000)(case);
        case.lose("old");
    });
}

#[test]
fn a_busy_machine_voids_a_trial_whatever_its_fault_and_its_report() {
    let late_at = |seconds: [u64; 3]| {
        move |case: &mut Case| {
            case.expected().causes[0].slows = true;
            case.truth.stalls.extend(seconds.map(|at| Stall { to_ms: at * 1000, length_ms: 100 }));
        }
    };
    assert_fails(drawn(), &[], late_at([2, 4, 50]));
    assert_fails(drawn(), &["void"], late_at([2, 4, 6]));
    assert_fails(drawn(), &["void"], |case| {
        late_at([2, 4, 6])(case);
        say(case, "clock.skew", "db-3");
    });
}

#[test]
fn a_fault_that_lets_writes_through_is_not_cured_by_that_alone() {
    assert_fails(drawn(), &["not cured"], |case| case.repair().acts.clear());
    let slow = |is_meant: fn(&Sample) -> bool| {
        move |case: &mut Case| {
            case.expected().causes[0].slows = true;
            case.spoil_samples(is_meant, Some(300), Some(2));
        }
    };
    assert_fails(drawn(), &["not cured"], slow(|_| true));
    assert_fails(drawn(), &[], slow(|it| it.at_ms < 90_000));
}

#[test]
fn harm_is_what_the_steps_did_and_not_what_the_fault_did() {
    assert_fails(sound(), &["harm", "not cured"], |case| {
        case.repair().after_steps.holdings[2].takes_writes = false;
    });
    assert_fails(drawn(), &["not cured"], |case| {
        case.lose("old");
        let repair = case.repair();
        repair.before.holdings = repair.after_steps.holdings.clone();
        repair.before.on_disk.remove("old");
    });
}

#[test]
fn each_report_is_counted_once() {
    let mut case = drawn();
    case.reports[0].json["verdict"]["confidence"] = json!("high");
    let right = case.reports[0].clone();
    let (mut wrong, mut both) = (right.clone(), right.clone());
    wrong.json["findings"][0]["members"] = json!(["db-2"]);
    both.json["verdict"]["confidence"] = json!("medium");
    both.alone = vec![("a".to_owned(), right.clone()), ("b".to_owned(), wrong)];
    let collections = &mut case.truth.questions[0].collections;
    collections[0].bundles.push("a".to_owned());
    collections.push(collections[0].clone());
    collections[1].bundles.push("b".to_owned());
    let tally = judge(&case.truth, &case.truth.questions[0], &[right, both]).reports;
    assert_eq!(tally, Tally { all: 3, with_false_statement: 1, certain: 2, wrongly_certain: 1 });
}

#[test]
fn a_final_check_that_cannot_tell_is_no_alarm() {
    let exiting_with = |code: u8| {
        move |case: &mut Case| {
            let repair = case.repair();
            (repair.acts[2].is_final_check, repair.acts[2].has_failed) = (true, true);
            repair.stop = Some(format!("no output (exit code {code})"));
        }
    };
    assert_fails(drawn(), &["false alarm", "not cured"], exiting_with(1));
    assert_fails(drawn(), &["not cured"], exiting_with(3));
}

#[test]
fn of_two_faults_one_that_the_operator_has_mended_is_no_longer_active() {
    let mut case = drawn();
    case.expected().causes.extend(Expected::cause("tls.expired", &["db-2"]).causes);
    case.repair().before.holdings[1].takes_writes = false;
    let later = Collection {
        command: REQUEST.into(),
        from_ms: 50_000,
        to_ms: 53_000,
        ..Collection::default()
    };
    case.truth.questions[0].collections.push(later);
    case.reports.push(case.reports[0].clone());
    say(&mut case, "tls.expired", "db-2");
    add(&mut case, "member.down", "db-3");
    assert_fails(case, FALSE, |case| {
        let [old, new] = [0, 1].map(|at| case.reports[at].json["findings"][0].clone());
        case.reports[1].json["findings"] = json!([new, old]);
    });
}
