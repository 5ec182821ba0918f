//! Checks that steps lead to a cure: they change something, check it, and reach the right etcd.

use etcd_triage::{
    analyze::{self, Choice},
    diagnosis::Risk,
    rules::{
        Nature, RULES, Trait, has_trait,
        page::{Mark, Page, Planned},
        procedures::PROCEDURES,
    },
    words::EN,
};

use crate::analysis::{diagnose_files, read_files};

fn runs(planned: &Planned, parts: &[&str]) -> bool {
    planned.step.command.as_deref().is_some_and(|it| parts.iter().any(|part| it.contains(part)))
}

/// Whether steps order a change, and check it afterwards. A procedure does both.
fn cures_and_checks(steps: &[Planned]) -> bool {
    let is_cure = |it: &Planned| {
        let is_by_hand = it.step.command.is_none() && !it.marks.contains(&Mark::After);
        let is_marked = it.step.risk != Risk::None || it.marks.contains(&Mark::Change);
        is_by_hand || is_marked || runs(it, &["start}", "-settings}", "etcd-triage explain "])
    };
    let checks = ["-health}", "{endpoint-status}", "etcd-triage "];
    let mut rest = steps.iter().skip_while(|it| !is_cure(it));
    rest.any(|it| it.marks.contains(&Mark::After) || runs(it, &checks))
}

#[test]
fn the_page_of_each_fault_orders_a_cure_and_checks_it() {
    let faults = RULES.iter().filter(|it| it.nature != Nature::Note);
    let present = faults.filter(|it| !has_trait(it.code, Trait::ARisk));
    let lacking = present.filter(|it| !cures_and_checks(&it.page().steps));
    // A backup is a file, and no fault of the cluster.
    let codes: Vec<&str> =
        lacking.map(|it| it.code.as_str()).filter(|it| !it.starts_with("backup.")).collect();
    assert!(codes.is_empty(), "{codes:?}");
}

#[test]
fn a_page_that_only_looks_or_never_checks_is_noticed() {
    let holds = |[first, second]: [&str; 2]| {
        let page = format!("# a.b\n\n## Do\n\n1. Do. `{first}`\n2. Do. `{second}`\n");
        cures_and_checks(&Page::read(&page).steps)
    };
    assert!(holds(["{start}", "{endpoint-health}"]));
    assert!(!holds(["{logs}", "{endpoint-health}"]));
    assert!(!holds(["{endpoint-health}", "{start}"]));
}

/// Returns the steps of all findings for three members, of which db-3 is stopped and db-2 may
/// be too.
fn steps(is_second_down: bool, more: &[(&str, &str)]) -> String {
    let row = |n| {
        format!("a{n}, started, db-{n}, https://10.0.0.{n}:2380, https://10.0.0.{n}:2379, false\n")
    };
    let health = |n| {
        let answer = match (n, is_second_down) {
            (1 | 2, false) => "healthy: successfully committed proposal: took = 5ms",
            (1, true) => "unhealthy: failed to commit proposal: etcdserver: no leader",
            _ => "unhealthy: failed to commit proposal: connect: connection refused",
        };
        format!("https://10.0.0.{n}:2379 is {answer}\n")
    };
    let (list, health) = ([1, 2, 3].map(row).concat(), [1, 2, 3].map(health).concat());
    let mut files = vec![("members.txt", list.as_str()), ("health.txt", health.as_str())];
    files.extend_from_slice(more);
    let diagnosis = diagnose_files(&files);
    let steps = diagnosis.findings.iter().flat_map(|finding| &finding.steps);
    let lines =
        steps.map(|it| format!("{} {}", it.step, it.command.as_deref().unwrap_or_default()));
    lines.collect::<Vec<_>>().join("\n")
}

#[test]
fn etcdctl_in_a_container_gets_the_certificates_that_all_members_have() {
    for (file, printed) in [("server", "/pki/server.crt"), ("db-3", "<CLIENT_CERT>")] {
        let fields = format!(
            "Id=0123456789ab Name=/etcd Path=etcd Args.0=--name=db-3 \
             Args.1=--cert-file=/pki/{file}.crt Args.2=--trusted-ca-file=/pki/ca.crt \
             HostConfig.AutoRemove=false State.Status=exited "
        );
        let container = fields.replace(' ', "\n");
        let steps = steps(false, &[("nodes/db-3/host/container-0123456789ab.txt", &container)]);
        let wanted = format!("--env=ETCDCTL_CACERT=/pki/ca.crt --env=ETCDCTL_CERT={printed} ");
        assert!(steps.contains(&wanted), "{steps}");
    }
}

#[test]
fn a_member_that_is_merely_down_comes_back_before_a_rebuild() {
    let log = "2026-03-01 10:00:00.000000 C | etcdserver: read wal error (walpb: crc mismatch) \
        and cannot be repaired\n";
    let steps = steps(true, &[("nodes/db-3/etcd.log", log)]);
    let (before, _) = steps.split_once("explain recover-from-member").unwrap();
    assert!(before.contains("Bring back db-2 first"), "{steps}");
}

#[test]
fn a_restart_beside_a_failing_member_announces_the_outage() {
    let metrics = "etcd_server_has_leader 1\nprocess_open_fds 1020\nprocess_max_fds 1024\n";
    let steps = steps(false, &[("nodes/db-1/metrics.txt", metrics)]);
    assert!(steps.contains("writes stop while this one is down"), "{steps}");
}

#[test]
fn the_fault_of_one_member_does_not_hide_the_absence_of_another() {
    let row = |n| {
        format!("a{n}, started, db-{n}, http://10.0.0.{n}:2380, http://10.0.0.{n}:2379, false\n")
    };
    let health = |n| {
        let answer = match n {
            1..=3 => "healthy: successfully committed proposal: took = 5ms",
            _ => "unhealthy: failed to commit proposal: connect: connection refused",
        };
        format!("http://10.0.0.{n}:2379 is {answer}\n")
    };
    let (list, health) = ([1, 2, 3, 4, 5].map(row).concat(), [1, 2, 3, 4, 5].map(health).concat());
    let log = "2026-11-22 16:09:10.000000 C | etcdserver: read wal error (walpb: crc mismatch) \
        and cannot be repaired\n";
    let diagnosis = diagnose_files(&[
        ("members.txt", list.as_str()),
        ("health.txt", health.as_str()),
        ("nodes/db-4/etcd.log", log),
    ]);
    let causes = diagnosis.findings.iter().filter(|it| it.is_cause());
    let named =
        causes.flat_map(|it| it.members.iter().map(move |key| (it.code.as_str(), key.raw())));
    assert_eq!(named.collect::<Vec<_>>(), [("wal.corrupt", "db-4"), ("member.down", "db-5")]);
}

#[test]
fn a_rebuild_adds_only_the_members_that_have_run_before() {
    let list = "a1, started, db-1, http://10.0.0.1:2380, http://10.0.0.1:2379, false\n\
        a2, unstarted, , http://10.0.0.2:2380, , false\n\
        a3, started, db-3, http://10.0.0.3:2380, http://10.0.0.3:2379, false\n";
    let evidence = read_files(&[("members.txt", list)]);
    let rebuild = PROCEDURES.iter().find(|it| it.name == "recover-from-member").unwrap();
    let choice = Choice { member: Some("db-1"), platform: None };
    let page = analyze::procedure(rebuild, Some(&evidence), choice, &EN).unwrap();
    assert!(page.contains("member add db-3 ") && page.contains("Leave out 10.0.0.2"), "{page}");
    assert!(!page.contains("10.0.0.2:2380"), "{page}");
}

#[test]
fn a_path_that_the_terminal_cut_gets_into_no_command() {
    for (end, is_used) in [(".crt", true), (">", false), ("...", false), ("…", false)] {
        let row = format!("  └─812 /usr/bin/etcd --name db-1 --trusted-ca-file=/pki/root{end}\n");
        let steps = steps(false, &[("nodes/db-1/status.txt", &row)]);
        assert_eq!(steps.contains("/pki/root"), is_used, "{steps}");
    }
}

#[test]
fn the_peers_of_a_member_without_a_leader_are_started_first() {
    let election = |term: u8| {
        let head = format!("Mar 03 10:00:0{term} db-1 etcd[812]: a1a1a1a1a1a1a1a1");
        format!(
            "{head} is starting a new election at term {term}\n\
             {head} [logterm: 1, index: 3] sent MsgVote request to b2b2b2b2b2b2b2b2 at term {term}\n"
        )
    };
    let log = [4, 5, 6].map(election).concat();
    let error = "Error:  client: etcd cluster is unavailable or misconfigured\n";
    let diagnosis = diagnose_files(&[("etcd.log", log.as_str()), ("error.txt", error)]);
    let steps: Vec<_> = diagnosis.findings[0].steps.iter().map(|it| &it.step).collect();
    assert!(steps.iter().any(|it| it.contains("beginning with b2b2b2b2b2b2b2b2")), "{steps:?}");
    assert!(!steps.iter().any(|it| it.contains("On db-1, start")), "{steps:?}");
}
