//! Tests the healthy verdict. It requires a healthy answer from every voter and no contrary
//! evidence. Harmless or resolved problems raise no alarm.

use etcd_triage::{
    diagnosis::{Code, Confidence, Diagnosis, Severity},
    render,
    words::EN,
};

use crate::analysis::diagnose_files;

const HEALTHY: &str = "$ etcdctl endpoint health --cluster
http://10.0.0.1:2379 is healthy: successfully committed proposal: took = 2.1ms
http://10.0.0.2:2379 is healthy: successfully committed proposal: took = 2.4ms
http://10.0.0.3:2379 is healthy: successfully committed proposal: took = 2.2ms
";

const MEMBERS: &str = "$ etcdctl member list
1d05e4, started, db-1, http://10.0.0.1:2380, http://10.0.0.1:2379, false
2f1c8a, started, db-2, http://10.0.0.2:2380, http://10.0.0.2:2379, false
3a77b0, started, db-3, http://10.0.0.3:2380, http://10.0.0.3:2379, false
";

fn diagnose(text: &str) -> Diagnosis {
    diagnose_files(&[("input.txt", text.to_owned())])
}

#[test]
fn healthy_answers_from_all_voters_give_a_healthy_verdict() {
    let verdict = diagnose(&format!("{MEMBERS}{HEALTHY}")).verdict;
    assert_eq!(verdict.primary.map(|code| code.to_string()).as_deref(), Some("healthy"));
    assert!(verdict.headline.starts_with("All 3 members reported healthy, but"), "{verdict:?}");
    // Only a log reveals intermittent problems.
    assert_eq!(verdict.confidence, Confidence::Low);
    let log = "May 01 10:00:00 db-1 etcd[812]: ready to serve client requests\n";
    let verdict = diagnose_files(&[
        ("a.txt", format!("{MEMBERS}{HEALTHY}")),
        ("journal.txt", log.to_owned()),
    ])
    .verdict;
    assert_eq!(verdict.confidence, Confidence::Medium);
}

#[test]
fn a_member_that_reads_and_cannot_write_is_not_healthy() {
    let node = |n: u8, path: &str| format!("nodes/db-{n}/{path}");
    let mut files: Vec<(String, String)> = (1..=3)
        .map(|n| (node(n, "http/health.json"), "{\"health\":\"true\",\"reason\":\"\"}".to_owned()))
        .collect();
    files.push((node(1, "etcdctl/member-list.txt"), MEMBERS.to_owned()));
    let state = |files: &[(String, String)]| {
        let files: Vec<(&str, String)> =
            files.iter().map(|(path, text)| (path.as_str(), text.clone())).collect();
        let diagnosis = diagnose_files(&files);
        let row = diagnosis
            .members
            .iter()
            .find(|row| row.key.escaped().to_string() == "db-3")
            .and_then(|row| row.health);
        (diagnosis.verdict.primary == Some(Code::HEALTHY), row)
    };
    assert_eq!(state(&files), (true, Some("healthy")));
    let failed = "http://10.0.0.3:2379 is unhealthy: failed to commit proposal: Unable to fetch the alarm list\n";
    files.push((node(3, "etcdctl/endpoint-health.txt"), failed.to_owned()));
    assert_eq!(state(&files), (false, Some("unhealthy")));
}

#[test]
fn fragmentation_is_not_urgent_far_below_the_quota() {
    let is_calm = |quota: &str| {
        let sizes = "etcd_mvcc_db_total_size_in_bytes 1.5e+08\netcd_mvcc_db_total_size_in_use_in_bytes 1e+07\n";
        let metrics = format!("{sizes}etcd_server_quota_backend_bytes {quota}\n");
        let files =
            [("nodes/db-1/metrics.txt", metrics), ("terminal.txt", format!("{MEMBERS}{HEALTHY}"))];
        diagnose_files(&files).verdict.is_calm
    };
    assert!(is_calm("2.147483648e+09") && !is_calm("2e+08"));
}

#[test]
fn a_restart_of_all_members_just_before_the_collection_is_reported() {
    let journal = |n: u8| {
        let line = |second: u8, words: &str| {
            format!("2026-11-22T15:4{n}:{second}+0000 db-{n} etcd[81{n}]: {words}\n")
        };
        line(34, "received terminated signal, shutting down...")
            + &line(38, "etcd Version: 3.4.23")
            + &line(39, "ready to serve client requests")
    };
    let table = |minute: u8| {
        format!("file\tcommand\trc\tstart\nuptime.txt\tuptime\t0\t2026-11-22T15:{minute}:00.000Z\n")
    };
    let headline = |minute: u8| {
        let files = [
            ("nodes/db-1/journal/etcd.log", journal(1)),
            ("nodes/db-2/journal/etcd.log", journal(2)),
            ("nodes/db-3/journal/etcd.log", journal(3)),
            ("nodes/db-1/terminal.txt", format!("{MEMBERS}{HEALTHY}")),
            ("nodes/db-1/commands.tsv", table(minute)),
        ];
        diagnose_files(&files).verdict.headline
    };
    let restarted = "All 3 members are healthy. All of them were restarted, the last one at 2026-11-22T15:43:38Z.";
    assert_eq!([headline(45), headline(59)], [restarted, "All 3 members are healthy."]);
}

#[test]
fn the_request_for_a_missing_log_names_its_host() {
    let log = "May 01 10:00:00 db-1 etcd[812]: ready to serve client requests\n".repeat(2);
    let found = diagnose_files(&[("a.txt", format!("{MEMBERS}{HEALTHY}")), ("journal.txt", log)]);
    assert!(
        found.undecided.iter().any(|gap| gap.hosts == ["db-2", "db-3"]),
        "{:?}",
        found.undecided
    );
}

#[test]
fn normal_host_output_is_not_a_problem() {
    for text in [
        "Filesystem      Size  Used Avail Use% Mounted on\n/dev/vda        252G   34G   58G  37% /var/lib/etcd\n",
        "etcdctl version: 3.5.30\nAPI version: 3.5\n",
        "{\"etcdserver\":\"3.6.5\",\"etcdcluster\":\"3.6.0\",\"storage\":\"3.6.0\"}\n",
        "/usr/local/bin/etcd --name etcd-1 --data-dir /var/lib/etcd/data --listen-peer-urls http://10.0.0.1:2380\n",
        // Debian's etcdctl draws tables with these characters.
        "│        ID        │ STATUS  │  NAME  │       PEER ADDRS      │      CLIENT ADDRS     │ IS LEARNER │\n\
         ├──────────────────┼─────────┼────────┼───────────────────────┼───────────────────────┼────────────┤\n\
         │  5a4d6a3a2515bc2 │ started │ etcd-2 │ http://10.0.0.2:2380  │ http://10.0.0.2:2379  │      false │\n",
    ] {
        let verdict = diagnose(text).verdict;
        assert_eq!(verdict.primary, None, "{text}{verdict:?}");
        assert_eq!(verdict.headline, "The evidence is not enough to judge the cluster.", "{text}");
    }
}

#[test]
fn unexplained_evidence_prevents_a_healthy_verdict() {
    let more: String = (4..12)
        .map(|n| {
            format!(
                "{n}c05e4, started, db-{n}, http://10.0.0.{n}:2380, http://10.0.0.{n}:2379, false\n"
            )
        })
        .collect();
    let twin = "4b88c1, started, db-3, http://10.0.0.3:2380, http://10.0.0.3:2379, false\n";
    for (what, text, why) in [
        ("eleven members, of which three answer", format!("{MEMBERS}{more}{HEALTHY}"), "Only 3 of 11 members"),
        ("a member that is listed twice", format!("{MEMBERS}{twin}{HEALTHY}"), "share db-3"),
        (
            "a log that ends with a stop",
            "May 01 10:00:00 db-1 etcd[812]: ready to serve client requests\n\
             May 01 12:00:00 db-1 etcd[812]: received terminated signal, shutting down...\n"
                .to_owned(),
            "has not started again",
        ),
        (
            "the same of zap",
            "{\"level\":\"info\",\"ts\":\"2024-05-01T10:00:00.000Z\",\"caller\":\"embed/serve.go:104\",\"msg\":\"ready to serve client requests\"}\n\
             {\"level\":\"info\",\"ts\":\"2024-05-01T12:00:01.100Z\",\"caller\":\"embed/etcd.go:371\",\"msg\":\"closed etcd server\",\"name\":\"db-1\"}\n"
                .to_owned(),
            "has not started again",
        ),
        (
            "late heartbeats",
            "etcd_server_has_leader 1\netcd_server_is_leader 1\netcd_server_heartbeat_send_failures_total 499\n".to_owned(),
            "499 heartbeats",
        ),
    ] {
        let found = diagnose(&text);
        assert_eq!(found.verdict.primary, None, "{what}: {}", found.verdict.headline);
        assert!(found.undecided.iter().any(|gap| gap.why.contains(why)), "{what}: {:?}", found.undecided);
    }
}

#[test]
fn a_panic_reported_by_the_user_prevents_a_healthy_verdict() {
    let found = diagnose(&format!(
        "Since yesterday our etcd logs panic: failed to open database, and restarts.\n\n{HEALTHY}"
    ));
    assert_eq!(
        (found.verdict.primary, found.verdict.confidence),
        (Some(Code::new("db.corrupt")), Confidence::Low)
    );
}

#[test]
fn conflicting_member_lists_prevent_a_healthy_verdict() {
    let other = MEMBERS.replace("3a77b0, started, db-3", "4b88c1, started, db-4");
    let found = diagnose_files(&[
        ("nodes/db-1/a.txt", format!("{MEMBERS}{HEALTHY}")),
        ("nodes/db-2/a.txt", other),
    ]);
    assert_eq!(
        found.verdict.primary,
        Some(Code::new("member.mismatch")),
        "{}",
        found.verdict.headline
    );
}

#[test]
fn a_member_that_restarted_after_a_stop_is_healthy() {
    let found = diagnose(
        "May 01 12:00:00 db-1 etcd[812]: received terminated signal, shutting down...\n\
         May 01 12:00:05 db-1 etcd[901]: etcd Version: 3.4.23\n\
         May 01 12:00:06 db-1 etcd[901]: ready to serve client requests\n",
    );
    assert_eq!(
        found.verdict.primary.map(|code| code.to_string()).as_deref(),
        Some("healthy"),
        "{}",
        found.verdict.headline
    );
}

#[test]
fn harmless_lines_are_named_with_the_reason_and_raise_no_alarm() {
    for (text, why) in [
        (
            r#"{"level":"warn","ts":"2024-05-01T10:00:00.000Z","caller":"embed/config_logging.go:169","msg":"rejected connection","remote-addr":"10.0.0.9:51234","server-name":"","error":"EOF"}"#,
            "port check",
        ),
        (
            r#"2020-05-01 10:00:00.000000 I | embed: rejected connection from "10.0.0.9:4000" (error "read tcp 10.0.0.1:2379->10.0.0.9:4000: read: connection reset by peer", ServerName "")"#,
            "port check",
        ),
        (
            r#"2020-05-01 10:00:00.000000 W | etcdmain: check file permission: directory "/var/lib/etcd" exist, but the permission is "drwxr-xr-x". The recommended permission is "-rwx------" to prevent possible unprivileged access to the data."#,
            "",
        ),
        (
            "2016-09-01 10:00:00.000000 W | etcdmain: expected IP in URL for binding (http://etcd-0:2380)",
            "host name",
        ),
        (
            r#"{"level":"info","ts":"2024-05-01T10:00:00.000Z","caller":"etcdserver/corrupt.go:95","msg":"initial corruption checking passed; no corruption","local-member-id":"8e9e05c52164694d"}"#,
            "compare their data",
        ),
        (
            r#"{"level":"warn","ts":"2024-05-01T10:00:00.000Z","caller":"v3rpc/watch.go:473","msg":"failed to receive watch request from gRPC stream","error":"rpc error: code = Canceled desc = context canceled"}"#,
            "disconnected",
        ),
    ] {
        let found = diagnose(&format!("{text}\n"));
        let verdict = &found.verdict;
        assert_eq!(
            verdict.headline,
            "The evidence shows no current fault, but is not enough to call the cluster healthy.",
            "{text}: {:?}",
            found.undecided
        );
        assert_eq!(verdict.confidence, Confidence::Low, "{text}");
        assert!(!found.has_active(Severity::Warning), "{text}");
        assert!(
            why.is_empty() || verdict.grounds.iter().any(|ground| ground.says.contains(why)),
            "{text}: {:?}",
            verdict.grounds
        );
        assert!(
            found.undecided.iter().any(|gap| gap.why.contains("health of all members")),
            "{text}: {:?}",
            found.undecided
        );
    }
}

#[test]
fn an_auth_error_shows_that_a_member_serves_but_gives_no_healthy_verdict() {
    let answer = |n: u8| {
        format!(
            "http://10.0.0.{n}:2379 is unhealthy: failed to commit proposal: etcdserver: user name is empty\n"
        )
    };
    let answers: String = (1..=3).map(answer).collect();
    let found = diagnose(&format!(
        "{MEMBERS}$ etcdctl endpoint health --cluster\n{answers}Error: unhealthy cluster\n"
    ));
    assert_ne!(found.verdict.primary, Some(Code::HEALTHY));
    assert!(
        found.members.iter().all(|member| member.health == Some("healthy")),
        "{:?}",
        found.members
    );
    assert_eq!(found.cluster.and_then(|cluster| cluster.healthy), Some(3));
}

#[test]
fn of_two_answers_the_newer_one_counts() {
    let status = |term: u32, leads: [bool; 3]| {
        let row = |n: usize, leads: bool| {
            format!(
                "http://10.0.0.{n}:2379, {n}d05e4, 3.5.9, 20 MB, {leads}, false, {term}, 900{term}00, 900{term}00, \n"
            )
        };
        (1..).zip(leads).map(|(n, leads)| row(n, leads)).collect::<String>()
    };
    let moved = format!(
        "$ etcdctl endpoint status\n{}$ etcdctl move-leader 2d05e4\n$ etcdctl endpoint status\n{}{HEALTHY}",
        status(5, [true, false, false]),
        status(6, [false, true, false])
    );
    let found = diagnose(&moved);
    assert_eq!(
        found.verdict.primary.map(|code| code.to_string()).as_deref(),
        Some("healthy"),
        "{:?}",
        found.undecided
    );
}

/// Returns two outputs of `endpoint health`, with the given latencies for db-3.
fn health_outputs(of_db_3: [&str; 2]) -> [String; 2] {
    of_db_3.map(|took| HEALTHY.replace("2.2ms", took))
}

const SERVES: &str = "2026-03-04T09:00:00+0000 db-1 etcd[81]: ready to serve client requests\n";

#[test]
fn a_minority_of_slow_health_checks_is_not_a_problem() {
    let asked = |slow: usize| {
        let took = |n: usize| if n < slow { "1.2s" } else { "4ms" };
        let files: Vec<_> = (0..4)
            .map(|n| (format!("nodes/db-1/health-{n}.txt"), HEALTHY.replace("2.2ms", took(n))))
            .collect();
        let mut files: Vec<(&str, String)> =
            files.iter().map(|(path, text)| (path.as_str(), text.clone())).collect();
        files.extend([
            ("nodes/db-1/members.txt", MEMBERS.to_owned()),
            ("nodes/db-1/journal.txt", SERVES.to_owned()),
        ]);
        diagnose_files(&files).undecided.iter().any(|gap| gap.why.contains("took 1.2 s"))
    };
    assert!(!asked(2));
    assert!(asked(3), "most of its answers were late");
}

#[test]
fn a_command_that_does_not_trust_the_certificate_of_etcd_is_no_trouble_of_the_cluster() {
    let line = |minute: usize, error: &str| {
        format!(
            "{{\"level\":\"warn\",\"ts\":\"2026-12-21T02:{minute:02}:02.043Z\",\"caller\":\"embed/config_logging.go:170\",\"msg\":\"rejected \
             connection on client endpoint\",\"remote-addr\":\"127.0.0.1:39040\",\"server-name\":\"\",\"error\":\"{error}\"}}\n"
        )
    };
    let serves = "{\"level\":\"info\",\"ts\":\"2026-12-21T02:00:00Z\",\"caller\":\"embed/serve.go:103\",\"msg\":\"ready to serve client requests\"}\n";
    let is_troubled =
        |lines: String| diagnose(&format!("{serves}{lines}")).verdict.primary.is_none();
    for error in
        ["local error: tls: bad record MAC", "remote error: tls: unknown certificate authority"]
    {
        assert!(!is_troubled(line(5, error)), "{error}");
        assert!(
            is_troubled((5..59).map(|minute| line(minute, error)).collect()),
            "an application: {error}"
        );
    }
}

#[test]
fn a_recent_unexplained_event_lowers_the_confidence() {
    const ASKED: &str =
        "file\tcommand\trc\tstart\nmembers.txt\tetcdctl member list\t0\t2026-03-04T09:05:00.000Z\n";
    const LOST: &str = "2026-03-04T09:04:00+0000 db-1 etcd[81]: peer 3a77b0 became inactive (message send to peer failed)\n";
    const BACK: &str = "2026-03-04T09:04:01+0000 db-1 etcd[81]: peer 3a77b0 became active\n";
    const AGAIN: &str = "2026-03-04T09:00:00+0000 db-1 etcd[81]: etcd Version: 3.4.23\n\
        2026-03-04T09:00:01+0000 db-1 etcd[81]: ready to serve client requests\n\
        2026-03-04T09:03:59+0000 db-1 etcd[81]: received terminated signal, shutting down...\n\
        2026-03-04T09:04:00+0000 db-1 etcd[99]: etcd Version: 3.4.23\n\
        2026-03-04T09:04:01+0000 db-1 etcd[99]: ready to serve client requests\n";
    let found = |log: &str, took: [&str; 2]| {
        let [first, second] = health_outputs(took);
        diagnose_files(&[
            ("nodes/db-1/commands.tsv", ASKED.to_owned()),
            ("nodes/db-1/members.txt", MEMBERS.to_owned()),
            ("nodes/db-1/health-1.txt", first),
            ("nodes/db-1/health-2.txt", second),
            ("nodes/db-1/journal.txt", log.to_owned()),
        ])
    };
    for calm in [SERVES.to_owned(), format!("{SERVES}{LOST}{BACK}")] {
        let verdict = found(&calm, ["2ms", "3ms"]).verdict;
        assert_eq!(
            (verdict.primary, verdict.confidence),
            (Some(Code::HEALTHY), Confidence::Medium),
            "{calm}"
        );
    }
    let stranger = r#"2026-03-04T09:04:00+0000 db-1 etcd[81]: {"level":"warn","ts":"2026-03-04T09:04:00.000Z","caller":"rafthttp/peer_status.go:66","msg":"peer became inactive (message send to peer failed)","peer-id":"3a77b0","error":"failed to dial 3a77b0 on stream Message (peer 3a77b0 failed to find local node 1d05e4)"}"#;
    for (what, log, took, ask) in [
        (
            "one that is back and knew nobody",
            format!("{SERVES}{stranger}\n{BACK}"),
            ["2ms", "3ms"],
            "journalctl -u etcd --no-pager -n 200 on db-3",
        ),
        (
            "a peer that is not back",
            format!("{SERVES}{LOST}"),
            ["2ms", "3ms"],
            "journalctl -u etcd --no-pager -n 200 on db-3",
        ),
        (
            "a member that is always slower",
            SERVES.to_owned(),
            ["240ms", "130ms"],
            "10.0.0.3:2379/metrics",
        ),
        ("a start whose data nobody compared", AGAIN.to_owned(), ["2ms", "3ms"], "endpoint hashkv"),
    ] {
        let found = found(&log, took);
        let verdict = &found.verdict;
        assert_eq!(
            (verdict.primary, verdict.confidence),
            (Some(Code::HEALTHY), Confidence::Low),
            "{what}: {}",
            verdict.headline
        );
        let with_hosts = |gap: &etcd_triage::diagnosis::Gap| {
            gap.hosts.iter().fold(gap.ask.clone(), |ask, host| format!("{ask} on {}", host.raw()))
        };
        assert!(
            found.undecided.iter().any(|gap| with_hosts(gap).contains(ask)),
            "{what}: {:?}",
            found.undecided
        );
    }
}

#[test]
fn a_member_that_repeatedly_loses_its_leader_has_not_recovered() {
    let lost = |minute: u32| {
        let line = |second: u32, says: &str| {
            format!("2026-03-04T09:0{minute}:{second:02}+0000 db-1 etcd[81]: {says}\n")
        };
        let elections: String = (1..9)
            .map(|n| line(n * 3, &format!("1d05e4 is starting a new election at term {n}")))
            .collect();
        format!("{elections}{}", line(28, "raft.node: 1d05e4 elected leader 2f1c8a at term 9"))
    };
    let found = |times: &[u32]| {
        let log: String = times.iter().map(|minute| lost(*minute)).collect();
        diagnose_files(&[
            (
                "nodes/db-1/commands.tsv",
                "file\tcommand\trc\tstart\nmembers.txt\tetcdctl member list\t0\t2026-03-04T09:05:00.000Z\n".to_owned(),
            ),
            ("nodes/db-1/members.txt", MEMBERS.to_owned()),
            ("nodes/db-1/health.txt", HEALTHY.to_owned()),
            ("nodes/db-1/journal.txt", log),
        ])
    };
    assert_eq!(found(&[3]).verdict.primary, Some(Code::TRANSIENT));
    let again = found(&[1, 2, 4]);
    assert_eq!(again.verdict.primary, None, "{}", again.verdict.headline);
}

#[test]
fn requested_output_without_a_host_name_is_matched_by_member_id() {
    let log = r#"{"level":"info","ts":"2026-03-04T09:00:00.334Z","caller":"embed/etcd.go:323","msg":"starting an etcd server","etcd-version":"3.5.30","name":"default","initial-cluster":"default=http://localhost:2380"}
{"level":"info","ts":"2026-03-04T09:00:00.403Z","caller":"etcdserver/raft.go:507","msg":"starting local member","local-member-id":"8e9e05c52164694d","cluster-id":"cdf818194e3a8c32"}
{"level":"info","ts":"2026-03-04T09:00:00.706Z","caller":"embed/serve.go:125","msg":"ready to serve client requests"}
"#;
    let health =
        "http://localhost:2379 is healthy: successfully committed proposal: took = 1.07ms\n";
    let status = |id: &str| {
        format!(
            "[{{\"Endpoint\":\"http://localhost:2379\",\"Status\":{{\"header\":{{\"member_id\":{id}}},\"version\":\"3.5.30\",\"leader\":{id},\"raftTerm\":2}}}}]\n"
        )
    };
    let found = |answer: String| {
        diagnose_files(&[("nodes/box/etcd.log", log.to_owned()), ("asked.txt", answer)]).verdict
    };
    let verdict = found(format!("{health}{}", status("10276657743932975437")));
    assert_eq!(
        (verdict.primary, verdict.confidence),
        (Some(Code::HEALTHY), Confidence::Medium),
        "{}",
        verdict.headline
    );
    let of_another = found(format!("{health}{}", status("4711")));
    assert_ne!(
        (of_another.primary, of_another.confidence),
        (Some(Code::HEALTHY), Confidence::Medium),
        "that is another member's"
    );
}

#[test]
fn with_complete_evidence_slow_fsyncs_are_named_as_the_reason_for_doubt() {
    let sample = |[fast, all]: [u64; 2]| {
        format!(
            "etcd_disk_wal_fsync_duration_seconds_bucket{{le=\"0.008\"}} {fast}\netcd_disk_wal_fsync_duration_seconds_bucket{{le=\"1.024\"}} {all}\n\
             etcd_disk_wal_fsync_duration_seconds_bucket{{le=\"+Inf\"}} {all}\netcd_disk_wal_fsync_duration_seconds_count {all}\n\
             etcd_server_is_leader 1\nprocess_start_time_seconds 1.7e+09\n"
        )
    };
    let found = |second: [u64; 2]| {
        let found = diagnose_files(&[
            (
                "nodes/db-1/members.txt",
                "$ etcdctl member list\n1d05e4, started, db-1, http://10.0.0.1:2380, http://10.0.0.1:2379, false\n".into(),
            ),
            ("nodes/db-1/health.txt", "http://10.0.0.1:2379 is healthy: successfully committed proposal: took = 2.1ms\n".into()),
            ("nodes/db-1/journal.txt", SERVES.to_owned()),
            ("nodes/db-1/metrics/1.prom", sample([200, 200])),
            ("nodes/db-1/metrics/2.prom", sample(second)),
        ]);
        let mut text = Vec::new();
        render::text::write(&found, &EN, 140, &mut text).expect("memory takes it");
        String::from_utf8_lossy(&text).into_owned()
    };
    assert!(
        found([215, 215]).contains("Certain: all members reported healthy"),
        "{}",
        found([215, 215])
    );
    assert!(
        found([214, 215])
            .contains("Likely: all members reported healthy, but a few WAL fsyncs were slow."),
        "{}",
        found([214, 215])
    );
}

#[test]
fn a_member_that_was_removed_is_no_row_of_the_table() {
    let log = "2026-03-04T09:00:00+0000 db-1 etcd[81]: added member 4b88c1 [http://10.0.0.4:2380] to cluster c1\n\
        2026-03-04T09:04:00+0000 db-1 etcd[81]: removed member 4b88c1 from cluster c1\n";
    let setup =
        "etcd --name db-1 --initial-cluster db-1=http://10.0.0.1:2380,db-4=http://10.0.0.4:2380\n";
    let keys = |log: &str| -> Vec<String> {
        let texts = [MEMBERS, HEALTHY, setup].concat();
        let found = diagnose_files(&[
            ("nodes/db-1/asked.txt", texts),
            ("nodes/db-1/journal.txt", format!("{SERVES}{log}")),
        ]);
        found.members.iter().map(|row| row.key.raw().to_owned()).collect()
    };
    assert_eq!(keys(log), ["db-1", "db-2", "db-3"]);
    assert_eq!(keys("").len(), 4, "nothing tells what became of db-4");
}

#[test]
fn a_paste_truncated_in_a_later_health_check_gives_no_healthy_verdict() {
    let asked = "$ etcdctl endpoint health --cluster\n";
    let good = "http://10.0.0.1:2379 is healthy: successfully committed proposal: took = 1.6ms\n";
    let cut = "{\"level\":\"warn\",\"ts\":\"2026-03-13T08:47:16.713Z\",\"logger\":\"etcd-client\",\"caller\":\"v3@v3.5.9/retry_interceptor.go:62\",\
        \"msg\":\"retrying of unary invoker failed\",\"target\":\"etcd-endp\n";
    assert_eq!(diagnose(&[asked, cut, asked, good].concat()).verdict.primary, Some(Code::HEALTHY));
    assert_eq!(diagnose(&[asked, good, asked, cut].concat()).verdict.primary, None);
}

#[test]
fn startup_and_shutdown_messages_of_3_6_are_harmless() {
    for text in [
        r#"{"level":"error","ts":"2026-12-24T04:35:15.327Z","caller":"version/monitor.go:120","msg":"failed to update storage version","cluster-version":"3.6.0","error":"cannot detect storage schema version: missing term information","stacktrace":"go.etcd.io/etcd/server/v3/etcdserver/version.(*Monitor).UpdateStorageVersionIfNeeded"}"#,
        r#"{"level":"info","ts":"2026-12-24T05:29:11.438Z","caller":"membership/cluster.go:605","msg":"Detected member only in v3store but missing in v2store","member":"{ID:3041ceb9197ec5cd RaftAttributes:{PeerURLs:[http://10.0.0.1:2380] IsLearner:false} Attributes:{Name:db-1 ClientURLs:[http://10.0.0.1:2379]}}"}"#,
        // The port number must not be read as an HTTP status.
        r#"{"level":"error","ts":"2026-12-24T04:02:29.610Z","caller":"embed/etcd.go:912","msg":"setting up serving from embedded etcd failed.","error":"accept tcp 127.0.0.1:34042: use of closed network connection","stacktrace":"go.etcd.io/etcd/server/v3/embed.(*Etcd).errHandler"}"#,
    ] {
        let found = diagnose(&format!("{text}\n"));
        assert!(
            found.findings.iter().all(|finding| finding.severity == Severity::Info),
            "{text}{:?}",
            found.verdict
        );
        assert!(
            found.verdict.headline.starts_with("The evidence shows no current fault"),
            "{text}{:?}",
            found.verdict
        );
    }
}

/// Diagnoses a bundle in which one command failed with the error `answer`.
fn diagnose_failed_command(command: &str, answer: &str) -> Diagnosis {
    let row = format!(
        r#"{{"path":"nodes/db-1/etcdctl/{command}","kind":"etcdctl","argv":["etcdctl"],"state":"failed","exit_code":1,"started":"2026-12-24T05:09:36Z","ms":90}}"#
    );
    let manifest = format!(
        r#"{{"format":"etcd-triage/bundle/1.0","tool":{{"name":"etcd-triage","version":"0.1.0"}},"host":"db-1","started":"2026-12-24T05:09:35Z","rows":[
    {row}
  ]}}"#
    );
    let stderr = format!("nodes/db-1/etcdctl/{command}.stderr");
    diagnose_files(&[("manifest.json", manifest), (&stderr, answer.to_owned())])
}

#[test]
fn errors_returned_to_the_collector_are_not_client_problems() {
    for (command, answer) in [
        ("endpoint-hashkv.json", "Error: etcdserver: mvcc: required revision has been compacted\n"),
        (
            "endpoint-status.json",
            "Failed to get the status of endpoint http://10.0.0.1:2379 (etcdserver: permission denied)\n",
        ),
    ] {
        let found = diagnose_failed_command(command, answer);
        assert_eq!(found.verdict.primary, None, "{command}: {:?}", found.verdict);
        assert!(found.findings.is_empty(), "{command}: {:?}", found.findings);
    }
}

#[test]
fn a_log_that_ends_with_a_crash_is_not_healthy() {
    let log = "{\"level\":\"info\",\"ts\":\"2026-11-22T16:00:01.929Z\",\"caller\":\"embed/etcd.go:307\",\"msg\":\"starting an etcd server\",\"name\":\"db-1\"}\n\
               {\"level\":\"info\",\"ts\":\"2026-11-22T16:00:02.240Z\",\"caller\":\"embed/serve.go:103\",\"msg\":\"ready to serve client requests\"}\n";
    let primary = |text: String| diagnose(&text).verdict.primary.map(|code| code.to_string());
    assert_eq!(primary(log.to_owned()).as_deref(), Some("healthy"));
    assert_eq!(
        primary(format!("{log}panic: nobody knows these words\n\ngoroutine 31 [running]:\n")),
        None
    );
}

#[test]
fn a_retry_with_the_right_certificate_overrides_the_failed_check() {
    let found_none = "$ etcdctl cluster-health\ncluster may be unhealthy: failed to list members\n\
                      Error:  client: etcd cluster is unavailable or misconfigured\n\
                      error #0: dial tcp 10.0.0.1:2379: getsockopt: connection refused\n\n";
    let healthy = "$ etcdctl --ca-file=ca.crt --cert-file=a.crt --key-file=a.key cluster-health\n\
                   member 1d05e4 is healthy: got healthy result from https://10.0.0.1:2379\n\
                   member 2f1c8a is healthy: got healthy result from https://10.0.0.2:2379\n\
                   member 3a77b0 is healthy: got healthy result from https://10.0.0.3:2379\ncluster is healthy\n\n";
    let primary = |text: String| diagnose(&text).verdict.primary.map(|code| code.to_string());
    assert_eq!(primary(format!("{found_none}{healthy}")).as_deref(), Some("healthy"));
    // The last result counts.
    assert_ne!(primary(format!("{healthy}{found_none}")).as_deref(), Some("healthy"));
}

#[test]
fn a_member_that_has_hundreds_of_entries_to_apply_is_not_called_healthy() {
    let table = |applied: u64| {
        let row = |host: u8, id: &str, leads: bool, applied: u64| {
            format!(
                "http://10.0.0.{host}:2379, {id}, 3.4.7, 3.2 GB, {leads}, false, 9, 70000, {applied}, \n"
            )
        };
        let rows = [
            row(1, "1d05e4", true, 70000),
            row(2, "2f1c8a", false, applied),
            row(3, "3a77b0", false, 70000),
        ];
        format!("$ etcdctl endpoint status --cluster\n{}", rows.concat())
    };
    assert_eq!(diagnose(&table(69_997)).verdict.primary, Some(Code::HEALTHY));
    let verdict = diagnose(&table(69_100)).verdict;
    assert!(
        verdict.primary.is_none() && verdict.headline.contains("900 entries behind in applying"),
        "{verdict:?}"
    );
}

#[test]
fn a_minor_warning_does_not_hide_a_member_without_a_leader() {
    let warning = "2026-03-02 17:32:07.000000 W | etcdserver: 80% of the file descriptor limit is used [used = 898, limit = 1024]\n";
    let election = |term: u32| {
        format!(
            "2026-03-02 17:32:{term}.000000 I | raft: f508e663f151ce09 is starting a new election at term {term}\n"
        )
    };
    assert_eq!(diagnose(warning).verdict.primary.map(|code| code.as_str()), Some("fd.exhausted"));
    let verdict =
        diagnose(&(10..20).map(election).fold(warning.to_owned(), |log, line| log + &line)).verdict;
    assert!(
        verdict.headline.contains("no leader") || verdict.headline.contains("quorum"),
        "{verdict:?}"
    );
}

#[test]
fn harmless_evidence_does_not_dismiss_a_complaint() {
    const HARMLESS: &str =
        "2026-03-02 17:32:07.000000 W | auth: simple token is not cryptographically signed\n";
    const TABLE: &str = "https://10.0.0.1:2379, 1d05e4, 3.3.25, 136 MB, false, 9, 70000
https://10.0.0.2:2379, 2f1c8a, 3.3.25, 136 MB, true, 9, 70000
https://10.0.0.3:2379, 3a77b0, 3.3.25, 136 MB, false, 9, 70000
";
    let complaint = "We have three etcd nodes behind our Kubernetes, and I fetched every key from each node in turn. \
        The first two return exactly the same. The last still has objects which I had deleted with kubectl.\n";
    let question = "We have three etcd nodes, and all of them work. This is what I see. Is that normal, or should we worry?\n";
    for beside in [HARMLESS, TABLE] {
        let with = |words: &str| {
            diagnose_files(&[("mail.txt", words.to_owned()), ("more.txt", beside.to_owned())])
        };
        let diagnosis = with(complaint);
        let mut causes = diagnosis
            .verdict
            .primary
            .into_iter()
            .chain(diagnosis.undecided.iter().map(|gap| gap.code));
        assert!(causes.any(|code| code.as_str() == "data.inconsistent"), "{beside}");
        assert!(!diagnosis.verdict.primary.is_some_and(Code::is_healthy), "{beside}");
        assert_eq!(with(question).verdict.primary, Some(Code::HEALTHY), "{beside}");
    }
    let done = "We renewed the certificates and restarted all of our etcd members. Is the cluster in order now?\n";
    assert_eq!(
        diagnose_files(&[("mail.txt", done.to_owned()), ("more.txt", HEALTHY.to_owned())])
            .verdict
            .primary,
        Some(Code::HEALTHY)
    );
}

#[test]
fn managed_kubernetes_explains_only_false_alerts() {
    let alerts = "We run our cluster on EKS, and there the alert etcdInsufficientMembers is firing since we installed Prometheus.";
    assert_eq!(diagnose(alerts).verdict.primary, Some(Code::HEALTHY));
    let growth = "Our cluster on GKE was quiet for two weeks. Then the database of etcd began to grow, and our alert says 4 GB.";
    let own = "We run our own etcd on EKS as a StatefulSet. Since this morning the alert etcdInsufficientMembers is firing.";
    for words in [growth, own] {
        assert_ne!(diagnose(words).verdict.primary, Some(Code::HEALTHY), "{words}");
    }
}

#[test]
fn unproved_health_and_an_all_clear_have_different_ids() {
    let answers = ("a.txt", format!("{MEMBERS}{HEALTHY}"));
    let log = "May 01 10:00:00 db-1 etcd[812]: ready to serve client requests\n";
    let unproved = diagnose(&answers.1);
    let proved = diagnose_files(&[answers, ("journal.txt", log.to_owned())]);
    assert_eq!(unproved.verdict.primary, proved.verdict.primary);
    assert_ne!(unproved.id, proved.id);
}
