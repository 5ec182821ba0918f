//! A repair waits for what the evidence does not show: a precondition, or the cause itself.

use etcd_triage::{
    analyze::{self, Choice, Evidence},
    diagnosis::{Confidence, Risk, Step},
    platform::platforms,
    rules::{Rule, procedures::Procedure},
    state::preconditions::{Answer, Preconditions},
    words::EN,
};

use crate::{
    analysis::{diagnose_file, read_files},
    page_cases,
};

const CRASH: &str = "\
2026-11-22 16:09:00.000000 I | etcdmain: etcd Version: 3.4.23
2026-11-22 16:09:01.000000 I | embed: name = db-1
2026-11-22 16:09:02.000000 C | mvcc/backend: cannot open database at /var/lib/etcd/member/snap/db (invalid database)
";

/// The log of db-1, which cannot start, with a list of `size` members. The answers are those of the
/// members from db-2 on.
fn damaged_member(size: usize, answers: &[&str]) -> Evidence {
    let row = |n| {
        format!("a{n}, started, db-{n}, http://10.0.0.{n}:2380, http://10.0.0.{n}:2379, false\n")
    };
    let answer = |(n, answer)| format!("http://10.0.0.{n}:2379 {answer}\n");
    read_files(&[
        ("nodes/db-1/logs/etcd.log", CRASH.to_owned()),
        ("member-list.txt", (1..=size).map(row).collect()),
        ("health.txt", (2..).zip(answers).map(answer).collect()),
    ])
}

const HEALTHY: &str = "is healthy: successfully committed proposal: took = 5ms";
const DOWN: &str = "is unhealthy: failed to commit proposal: connect: connection refused";

fn steps(evidence: &Evidence) -> Vec<Step> {
    analyze::judge(evidence, &EN).findings.remove(0).steps
}

fn position(steps: &[Step], command: &str) -> Option<usize> {
    steps.iter().position(|step| step.command.as_ref().is_some_and(|own| own.contains(command)))
}

#[test]
fn each_precondition_holds_fails_or_is_unknown() {
    use Answer::{No, Unknown, Yes};
    for (size, answers, expected) in [
        (3, &[HEALTHY, HEALTHY][..], [Yes, Yes, Yes]),
        (3, &[HEALTHY], [Unknown, Yes, Yes]),
        (3, &[DOWN], [No, Yes, Yes]),
        (1, &[], [No, No, Yes]),
        (0, &[], [Unknown, Unknown, Unknown]),
    ] {
        let facts = damaged_member(size, answers).facts;
        let member = facts.member_on(&"db-1".into()).expect("db-1 is known");
        let asked = Preconditions { facts: &facts, members: &[member] };
        let got = [asked.others_have_quorum(), asked.has_other_copy(), asked.is_listed()];
        assert_eq!(got, expected, "{size} members, {answers:?}");
    }
}

#[test]
fn a_member_that_may_be_the_only_one_is_offered_a_restore_before_a_replacement() {
    let steps = steps(&damaged_member(0, &[]));
    let order = ["member list", "explain restore-backup", "explain replace-member"]
        .map(|command| position(&steps, command).expect(command));
    assert!(order.is_sorted(), "{steps:#?}");
    assert!(steps[order[2]].step.ends_with(EN.waits_for_check), "{steps:#?}");
}

#[test]
fn the_only_member_with_a_damaged_database_is_restored_from_a_backup() {
    let steps = steps(&damaged_member(1, &[]));
    assert_eq!(position(&steps, "explain restore-backup"), Some(steps.len() - 1), "{steps:#?}");
    assert_eq!(position(&steps, "-member"), None, "{steps:#?}");
}

#[test]
fn the_first_page_says_that_it_leaves_out_a_restore() {
    let mut page = Vec::new();
    let diagnosis = analyze::judge(&damaged_member(1, &[]), &EN);
    etcd_triage::render::text::write(&diagnosis, &EN, 100, &mut page).unwrap();
    let page = String::from_utf8(page).unwrap();
    assert!(!page.contains("restore-backup") && page.contains("analyze <INPUT> -v"), "{page}");
}

#[test]
fn a_replacement_waits_for_the_quorum_of_the_others_only_while_it_is_unknown() {
    let waits = |answers: &[&str]| {
        let steps = steps(&damaged_member(3, answers));
        assert_eq!(position(&steps, "restore-backup"), None);
        let at = position(&steps, "explain replace-member").expect("the member is replaced");
        // Health checks do not show that the others have the data, so that check is always there.
        assert_eq!(position(&steps, "endpoint status -w json"), Some(at - 1), "{steps:#?}");
        assert!(steps[at].step.ends_with(EN.waits_for_check));
        let procedure = Procedure::named("replace-member").unwrap();
        let choice = Choice { member: Some("db-1"), platform: None };
        let page = analyze::procedure(procedure, Some(&damaged_member(3, answers)), choice, &EN);
        page.unwrap().contains("have a quorum without db-1")
    };
    assert!(waits(&[HEALTHY]) && !waits(&[HEALTHY, HEALTHY]));
}

#[test]
fn on_every_platform_a_replacement_begins_with_the_open_checks() {
    let evidence = damaged_member(0, &[]);
    let procedure = Procedure::named("replace-member").unwrap();
    for platform in platforms().map(Some).chain([None]) {
        let choice = Choice { member: Some("db-1"), platform };
        let page = analyze::procedure(procedure, Some(&evidence), choice, &EN).unwrap();
        // The check that leads to a restore is marked too, but changes nothing itself.
        let page = page.replace("(dangerous) If db-1 is the only member", "");
        let before = page.split("(careful)").next().unwrap().split("(dangerous)").next().unwrap();
        for words in ["this is the only member", "restore-backup", "have a quorum without db-1"] {
            assert!(before.contains(words), "{words}:\n{page}");
        }
        assert_eq!(before.contains("prints etcd's systemd unit"), platform.is_none(), "{page}");
    }
}

#[test]
fn a_cause_that_is_not_proved_gets_checks_and_explain_has_the_repair() {
    let evidence = read_files(&[(
        "ticket.txt",
        "Failed to update lock: etcdserver: mvcc: database space exceeded\n",
    )]);
    let diagnosis = analyze::judge(&evidence, &EN);
    let finding = &diagnosis.findings[0];
    assert_eq!((finding.code.as_str(), finding.confidence), ("db.quota-exceeded", Confidence::Low));
    assert!(diagnosis.verdict.headline.starts_with("Possible cause: "));
    assert_eq!(position(&finding.steps, "alarm disarm"), None);
    assert_eq!(
        position(&finding.steps, "etcd-triage explain db.quota-exceeded"),
        Some(finding.steps.len() - 1)
    );
    let page = analyze::manual(Rule::of(finding.code).unwrap(), &evidence, &EN);
    assert!(page.contains("alarm disarm"), "{page}");
}

#[test]
fn no_case_of_a_page_changes_anything_for_a_cause_that_is_not_proved() {
    const CHANGES: &[&str] = &[
        "systemctl start",
        "systemctl restart",
        "systemctl stop",
        "systemctl edit",
        "kill ",
        "disarm",
        "defrag",
        "chmod",
        "chown",
        "user add",
        "auth disable",
        "renew",
        "replace-member",
        "recover-from-member",
    ];
    let findings = page_cases::all().iter().flat_map(|case| &case.diagnosis.findings);
    let unproved: Vec<_> = findings.filter(|it| it.steps_if_confirmed.is_some()).collect();
    assert!(unproved.len() > 20);
    for finding in unproved {
        assert!(!finding.steps.is_empty(), "{}", finding.code);
        for step in &finding.steps {
            let command = step.command.as_deref().unwrap_or_default();
            let is_search = command.contains("grep") || command.ends_with(finding.code.as_str());
            let changes = !is_search && CHANGES.iter().any(|words| command.contains(words));
            assert!(step.risk == Risk::None && !changes, "{}: {step:?}", finding.code);
        }
    }
}

#[test]
fn a_benchmark_that_misses_its_throughput_is_no_slow_disk() {
    let diagnosis = diagnose_file(
        "perf.txt",
        "$ etcdctl check perf --load=l\nCompacting with revision 90\nCompacted with revision 90\n\
         FAIL: Throughput too low: 5310 writes/s\n\
         PASS: Slowest request took 0.091s\nPASS: Stddev is 0.003s\nFAIL\n",
    );
    assert_eq!(diagnosis.verdict.primary, None);
    assert!(diagnosis.findings.is_empty());
}

#[test]
fn a_defragmentation_of_unknown_members_asks_for_the_endpoint() {
    let diagnosis = diagnose_file(
        "metrics.txt",
        "etcd_mvcc_db_total_size_in_bytes 2.10e+09\n\
         etcd_mvcc_db_total_size_in_use_in_bytes 3.0e+08\n\
         etcd_server_quota_backend_bytes 2.147483648e+09\n",
    );
    let steps = diagnosis.findings.iter().flat_map(|finding| &finding.steps);
    let mut commands = steps.filter_map(|step| step.command.as_deref());
    let defrag = commands.find(|command| command.contains("60s defrag")).unwrap();
    assert!(defrag.contains("<ENDPOINT>"), "{defrag}");
}

#[test]
fn a_restore_leaves_out_a_voter_that_never_started() {
    let list = "a1, started, db-1, http://10.0.0.1:2380, http://10.0.0.1:2379, false\n\
                a2, unstarted, , http://10.0.0.2:2380, , false\n";
    let evidence = read_files(&[("member-list.txt", list)]);
    let restore = Procedure::named("restore-backup").unwrap();
    let page = analyze::procedure(restore, Some(&evidence), Choice::default(), &EN).unwrap();
    assert!(page.contains("--initial-cluster='db-1=http://10.0.0.1:2380'"), "{page}");
    assert!(page.contains("Leave out 10.0.0.2,"), "{page}");
    assert_eq!(page.matches("10.0.0.2").count(), 1, "{page}");
}

#[test]
fn a_voter_that_started_after_the_list_is_never_left_out() {
    let first = "1d01e4, started, db-1, http://10.0.0.1:2380, http://10.0.0.1:2379, false\n";
    let added = "2d01e4, unstarted, , http://10.0.0.2:2380, , false\n";
    let list = format!("{first}{added}");
    let health = "http://10.0.0.2:2379 is healthy: successfully committed proposal: took = 2ms\n";
    let link = "2026-03-03 10:00:00.000000 I | rafthttp: peer 2d01e4 became active\n";
    let restore = Procedure::named("restore-backup").unwrap();
    for (list, later) in [(list.as_str(), health), (list.as_str(), link), (added, "")] {
        let evidence = read_files(&[("member-list.txt", list), ("later.txt", later)]);
        let page = analyze::procedure(restore, Some(&evidence), Choice::default(), &EN).unwrap();
        assert!(!page.contains("Leave out"), "{list}{later}{page}");
    }
}
