//! Data directories that are gone: under a running member, or on too many members for a quorum.

use etcd_triage::diagnosis::{Code, Diagnosis};

use crate::analysis::diagnose_files;

fn line(second: u32, fields: &str) -> String {
    format!(
        "{{\"level\":\"info\",\"ts\":\"2026-03-04T10:00:{second:02}.250Z\",\"caller\":\"etcdserver/server.go:1\",{fields}}}\n"
    )
}

fn start(second: u32, n: u8, has_data: bool) -> String {
    line(
        second,
        &format!(
            r#""msg":"starting an etcd server","etcd-version":"3.5.30","member-initialized":{has_data},"name":"db-{n}","data-dir":"/srv/etcd""#
        ),
    )
}

fn served(n: u8) -> String {
    let restart = format!(
        r#""msg":"restarting local member","cluster-id":"c1","local-member-id":"a{n}","commit-index":70"#
    );
    start(0, n, true) + &line(1, &restart) + &line(2, r#""msg":"ready to serve client requests""#)
}

fn commands(diagnosis: &Diagnosis) -> String {
    diagnosis
        .findings
        .first()
        .expect("a finding")
        .steps
        .iter()
        .filter_map(|step| step.command.clone())
        .collect()
}

#[test]
fn two_emptied_members_beside_a_restarted_survivor_are_a_lost_quorum() {
    let election = |second| {
        let asked = |n| {
            let vote =
                format!("a1 [logterm: 2, index: 70] sent MsgPreVote request to a{n} at term 2");
            line(second, &format!(r#""msg":"{vote}""#))
        };
        line(second, r#""msg":"a1 is starting a new election at term 2""#) + &asked(2) + &asked(3)
    };
    let survivor = served(1) + &start(10, 1, true) + &(11..20).map(election).collect::<String>();
    for is_refused in [true, false] {
        let emptied = |n: u8| {
            let error = format!(
                r#""msg":"discovery failed","error":"member a{n} has already been bootstrapped""#
            );
            let refusal = line(16, &error).replace("\"info\"", "\"fatal\"");
            served(n) + &start(15, n, false) + if is_refused { &refusal } else { "" }
        };
        let unanswered = |n| {
            format!(
                "http://db-{n}:2379 is unhealthy: failed to commit proposal: context deadline exceeded\n"
            )
        };
        let diagnosis = diagnose_files(&[
            ("nodes/db-1/logs/etcd.log", survivor.clone()),
            ("nodes/db-2/logs/etcd.log", emptied(2)),
            ("nodes/db-3/logs/etcd.log", emptied(3)),
            ("nodes/db-1/etcdctl/endpoint-health.txt", (1..=3).map(unanswered).collect()),
        ]);
        let verdict = &diagnosis.verdict;
        assert_eq!(verdict.primary, Some(Code::QUORUM_LOST), "{}", verdict.headline);
        assert!(
            verdict.headline.contains("lost their data (db-2 and db-3)"),
            "{}",
            verdict.headline
        );
        assert!(commands(&diagnosis).contains("explain recover-from-member"));
    }
}

/// A member that runs and is healthy, with the output of `ls` and the prefix of its log lines.
fn running_member(listing: &str, prefix: &str) -> Diagnosis {
    let process = "USER PID PPID STAT RSS %CPU COMMAND\n\
        etcd 812 1 Ssl 43000 2.0 /usr/bin/etcd --name=db-1 --data-dir=/srv/etcd --advertise-client-urls=http://10.0.0.1:2379\n";
    let health = "http://10.0.0.1:2379 is healthy: successfully committed proposal: took = 5ms\n";
    diagnose_files(&[
        ("nodes/db-1/host/ps.txt", process.to_owned()),
        ("nodes/db-1/host/data-dir.txt", listing.to_owned()),
        ("nodes/db-1/etcdctl/endpoint-health.txt", health.to_owned()),
        (
            "nodes/db-1/logs/etcd.log",
            served(1).lines().map(|line| format!("{prefix}{line}\n")).collect(),
        ),
    ])
}

const JOURNAL: &str = "Mar 04 10:00:00 db-1 etcd[812]: ";
const MISSING: &str = "ls: cannot access '/srv/etcd': No such file or directory\n";

#[test]
fn a_data_directory_that_is_missing_or_empty_under_a_running_member_is_lost_data() {
    let only_lost_and_found =
        "/srv/etcd:\ntotal 16\ndrwx------ 2 root root 16384 Mar  1 08:00 lost+found\n";
    for listing in [MISSING, "/srv/etcd:\ntotal 0\n", only_lost_and_found] {
        let diagnosis = running_member(listing, JOURNAL);
        assert_eq!(diagnosis.verdict.primary, Some(Code::DATA_LOST), "{listing}");
        assert_eq!(diagnosis.findings[0].members, ["db-1"]);
        assert!(commands(&diagnosis).contains("snapshot save"));
    }
}

#[test]
fn another_folder_a_full_one_and_the_path_of_a_container_are_no_lost_data() {
    for (listing, prefix) in [
        ("/var/lib/etcd:\ntotal 0\n", JOURNAL),
        ("/srv/etcd:\ntotal 0\ndrwx------ 4 etcd etcd 29 Mar  1 08:00 member\n", JOURNAL),
        (MISSING, "2026-03-04T10:00:00.250000000Z stderr F "),
    ] {
        let findings = running_member(listing, prefix).findings;
        assert!(findings.iter().all(|finding| finding.code != Code::DATA_LOST), "{listing}");
    }
}
