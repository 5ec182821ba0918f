//! Healthy members earn no all-clear while applications fail, and keep it through ordinary noise.

use etcd_triage::diagnosis::{Code, Diagnosis, Status};
use serde_json::json;

use crate::analysis::diagnose_files;

/// The time of the collection, which is 1772532060 seconds since 1970.
const NOW: &str = "2026-03-03T10:01:00Z";

const LOG: &str = r#"{"level":"info","ts":"2026-03-03T09:00:00.000Z","msg":"starting an etcd server","etcd-version":"3.5.30","name":"db-1"}
{"level":"info","ts":"2026-03-03T09:00:01.000Z","msg":"ready to serve client requests"}
"#;

/// Diagnoses a bundle of db-1 with three healthy members, after adding lines to some of its files.
fn diagnose(more: &[(&str, String)]) -> Diagnosis {
    diagnose_since(NOW, more)
}

/// Diagnoses that bundle, with the first samples of the metrics taken at `first`.
fn diagnose_since(first: &str, more: &[(&str, String)]) -> Diagnosis {
    let each = |line: &str| ["1", "2", "3"].map(|n| line.replace('#', n)).concat();
    let health = each("http://db-#:2379 is healthy: successfully committed proposal: took = 2ms\n");
    let list = each("a00000000000000#, started, db-#, http://db-#:2380, http://db-#:2379, false\n");
    let metrics = |n: u8| {
        format!(
            "etcd_server_id{{server_id=\"a00000000000000{n}\"}} 1\netcd_server_has_leader 1\n\
             process_open_fds 40\nprocess_start_time_seconds 1772528400\n"
        )
    };
    let parts = [
        ("etcdctl/endpoint-health-cluster.txt", "etcdctl endpoint health --cluster", health),
        ("etcdctl/member-list.txt", "etcdctl member list", list),
        ("journal/etcd.log", "journalctl -u etcd", LOG.to_owned()),
        ("journal/kernel.log", "journalctl -k", String::new()),
        ("host/client-errors.txt", "journalctl -o json", String::new()),
        ("host/instance.txt", "cat /proc/9/cgroup", String::new()),
        ("host/listeners.txt", "ss -lntp", String::new()),
        ("host/etcd-cmdline.txt", "cat /proc/9/cmdline", "etcd --name=db-1".to_owned()),
        ("http/v2-second.txt", "curl http://db-2:2379/v2/stats/store", String::new()),
        ("http/v2-third.txt", "curl http://db-3:2379/v2/stats/store", String::new()),
        ("metrics/1.prom", "curl http://db-1:2379/metrics", metrics(1)),
        ("metrics/2.prom", "curl http://db-1:2379/metrics", metrics(1)),
        ("metrics/db-2_2379-1.prom", "curl http://db-2:2379/metrics", metrics(2)),
        ("metrics/db-2_2379-2.prom", "curl http://db-2:2379/metrics", metrics(2)),
    ];
    let (mut rows, mut files) = (Vec::new(), Vec::new());
    for (name, command, mut text) in parts {
        text.extend(more.iter().filter(|(part, _)| name.contains(part)).map(|it| it.1.as_str()));
        let at = if name.ends_with("1.prom") { first } else { NOW };
        rows.push(json!({
            "path": format!("nodes/db-1/{name}"), "kind": name.split('/').next(), "started": at,
            "argv": command.split(' ').collect::<Vec<_>>(), "state": "collected", "exit_code": 0,
        }));
        files.push((format!("b/nodes/db-1/{name}"), text));
    }
    let manifest = json!({
        "format": "etcd-triage/bundle/1.0", "host": "db-1", "started": NOW, "finished": NOW,
        "rows": rows,
    });
    files.push(("b/manifest.json".to_owned(), manifest.to_string()));
    diagnose_files(&files)
}

fn errors(text: &str, seconds: &[u8]) -> (&'static str, String) {
    let line = |second: &u8| format!("2026-03-03T10:00:{second}+0000 db-1 shop.service: {text}\n");
    ("client-errors", seconds.iter().map(line).collect())
}

/// Diagnoses db-2 with 1,000 good requests between the samples, and these counts of failed ones.
fn with_failures(method: &str, code: &str, [before, after]: [u32; 2]) -> Diagnosis {
    let row = |code: &str, n: u32| {
        format!("grpc_server_handled_total{{grpc_code=\"{code}\",grpc_method=\"{method}\"}} {n}\n")
    };
    diagnose(&[
        ("2379-1", row("OK", 90_000) + &row(code, before)),
        ("2379-2", row("OK", 91_000) + &row(code, after)),
    ])
}

#[track_caller]
fn assert_withheld(diagnosis: &Diagnosis, words: &str) {
    assert_eq!(diagnosis.verdict.status, Status::Unknown, "{words}");
    let questions = &diagnosis.undecided;
    assert!(questions.iter().any(|gap| gap.why.contains(words)), "{questions:?}");
}

#[track_caller]
fn assert_healthy(diagnosis: &Diagnosis) {
    assert_eq!(diagnosis.verdict.status, Status::Healthy, "{:?}", diagnosis.undecided);
}

#[test]
fn the_error_of_a_service_names_its_cause() {
    for (text, code) in [
        ("authentication failed", Code::CLIENT_AUTH),
        ("request is too large", Code::LOAD_LARGE_REQUEST),
        ("requested lease not found", Code::CLIENT_LEASE),
        ("required revision has been compacted", Code::CLIENT_COMPACTED),
        ("bad certificate", Code::TLS_BAD_CERT),
        ("certificate has expired", Code::TLS_EXPIRED),
        ("wrong version number", Code::TLS_PLAINTEXT),
        ("proxyconnect", Code::CLIENT_PROXY),
        ("too many open files", Code::FD_EXHAUSTED),
        ("404 from the v2 api", Code::VERSION_SKEW),
    ] {
        assert_eq!(diagnose(&[errors(text, &[50, 54, 58])]).verdict.primary, Some(code), "{text}");
    }
}

#[test]
fn any_error_of_a_service_counts_only_while_it_goes_on() {
    for text in ["connection refused", "other error"] {
        assert_withheld(&diagnose(&[errors(text, &[50, 54, 58])]), "shop.service on db-1");
        assert_healthy(&diagnose(&[errors(text, &[30, 34, 38])]));
        assert_healthy(&diagnose(&[errors(text, &[58, 58, 59])]));
    }
}

#[test]
fn a_lowered_limit_is_named_instead_of_the_request() {
    for (text, flag) in [
        ("request is too large", "max-request-bytes"),
        ("too many operations in txn request", "max-txn-ops"),
    ] {
        let found = diagnose(&[errors(text, &[50, 54, 58]), ("cmdline", format!(" --{flag}=64"))]);
        assert!(found.findings[0].says.contains(&format!("{flag}` is only 64")), "{flag}");
    }
}

#[test]
fn failed_requests_on_another_member_are_told_from_noise() {
    let logins = with_failures("Authenticate", "InvalidArgument", [9, 14]);
    assert_eq!(logins.verdict.primary, Some(Code::CLIENT_AUTH));
    assert_withheld(&with_failures("Put", "NotFound", [9, 14]), "Put requests to db-2");
    assert_withheld(&with_failures("Txn", "Unavailable", [9, 200]), "Txn requests to db-2");
    assert_healthy(&with_failures("Txn", "Unavailable", [9_000, 9_000]));
    assert_healthy(&with_failures("Range", "Canceled", [9, 14]));
    assert_healthy(&with_failures("Watch", "Unavailable", [9, 900]));
    assert_healthy(&with_failures("Put", "NotFound", [9, 10]));
}

#[test]
fn refused_logins_are_over_once_the_next_is_overdue() {
    let until = |end: u8| {
        let line = |second: u8| {
            let time = format!("2026-03-03T10:00:{second}.000Z");
            let message = r#""msg":"invalid password","user-name":"shop""#;
            format!("{{\"level\":\"info\",\"ts\":\"{time}\",{message}}}\n")
        };
        let counter = "grpc_server_handled_total{grpc_code=\"OK\",grpc_method=\"Put\"} 7\n";
        let lines = (10..end).step_by(2).map(line).collect();
        diagnose(&[("etcd.log", lines), (".prom", counter.to_owned())])
    };
    assert_eq!(until(60).verdict.primary, Some(Code::CLIENT_AUTH));
    assert_healthy(&until(40));
}

#[test]
fn a_few_refusals_among_very_many_requests_keep_the_all_clear() {
    let counters = |passed: u32, refused: u32| {
        let name = "grpc_server_handled_total{grpc_method=\"Txn\",grpc_code";
        format!("{name}=\"OK\"}} {passed}\n{name}=\"NotFound\"}} {refused}\n")
    };
    let with =
        |passed| diagnose(&[("2379-1", counters(90_000, 9)), ("2379-2", counters(passed, 14))]);
    assert_withheld(&with(91_000), "Txn requests to db-2");
    assert_healthy(&with(140_000));
}

#[test]
fn a_member_that_stands_out_is_asked_for() {
    let with = |lines: &str| diagnose(&[("db-2", format!("{lines}\n"))]);
    assert_withheld(&with("process_open_fds 900"), "db-2 has 900 open files");
    assert_healthy(&with("process_open_fds 900\netcd_debugging_mvcc_watcher_total 800"));
    assert_healthy(&with("process_open_fds 480"));
    let busy = |n: u32| {
        let name = "grpc_server_handled_total{grpc_code=\"OK\",grpc_method=\"Range\"}";
        format!("process_open_fds 900\n{name} {n}\n")
    };
    assert_healthy(&diagnose(&[("2379-1", busy(5_000)), ("2379-2", busy(6_000))]));
    // Scripts check the cluster between the steps of a rolling restart.
    assert_healthy(&with("process_start_time_seconds 1772532000"));
}

#[test]
fn unknown_warnings_count_only_if_they_go_on_until_the_end() {
    let until = |end: u8| {
        let line = |second: u8| {
            let time = format!("2026-03-03T10:00:{second}.000Z");
            format!("{{\"level\":\"warn\",\"ts\":\"{time}\",\"msg\":\"the gizmo is bent\"}}\n")
        };
        diagnose(&[("etcd.log", (10..end).step_by(2).map(line).collect())])
    };
    assert_withheld(&until(60), "go on until its end");
    assert_healthy(&until(40));
}

#[test]
fn a_full_table_of_the_kernel_counts_only_while_it_drops_packets() {
    for text in [
        "nf_conntrack: table full, dropping packet",
        "neighbour: arp_cache: neighbor table overflow!",
    ] {
        let during = |minute: &str, from: u8| {
            let line =
                |second: u8| format!("2026-03-03T{minute}:{second}+0000 db-1 kernel: {text}\n");
            diagnose(&[("kernel.log", (from..60).step_by(2).map(line).collect())])
        };
        assert_withheld(&during("10:00", 10), "kernel.log");
        assert_healthy(&during("10:00", 58));
        assert_healthy(&during("09:30", 10));
    }
}

#[test]
fn a_restart_and_departing_clients_keep_the_all_clear() {
    let restart = || ("db-2", "process_start_time_seconds 1772532045\n".to_owned());
    let refused = |seconds: &[u8]| diagnose(&[errors("connection refused", seconds), restart()]);
    assert_healthy(&refused(&[10, 20, 40]));
    assert_withheld(&refused(&[20, 40, 58]), "shop.service on db-1");
    let line = |second: u8| {
        let time = format!("2026-03-03T10:00:{second}.000Z");
        let message = "failed to receive lease keepalive request from gRPC stream";
        format!("{{\"level\":\"warn\",\"ts\":\"{time}\",\"msg\":\"{message}\"}}\n")
    };
    assert_healthy(&diagnose(&[("etcd.log", (10..60).step_by(2).map(line).collect())]));
    assert_healthy(&with_failures("Range", "Unauthenticated", [9_000, 9_001]));
}

#[test]
fn the_line_that_stands_for_an_error_is_marked_as_a_summary() {
    let [named, open] =
        ["proxyconnect", "other error"].map(|it| diagnose(&[errors(it, &[50, 54, 58])]));
    for shown in [&named.findings[0].evidence[0], &open.verdict.signs[0]] {
        assert_eq!(shown.note.as_deref(), Some("summarized by collect"));
    }
}

#[test]
fn the_clients_of_a_second_etcd_keep_the_all_clear() {
    let row = |(port, pid): (u16, u8)| {
        format!("LISTEN 0 4096 127.0.0.1:{port} 0.0.0.0:* users:((\"etcd\",pid={pid},fd=7))\n")
    };
    let rows = [(2379, 9), (4001, 9), (2479, 20), (2480, 20), (2579, 30)].map(row).concat();
    let at = |port: u16| {
        let text = format!("timed out, port {port}");
        let second = ("instance", "data-dir: /var/lib/etcd\nother-process: 20\n".to_owned());
        diagnose(&[errors(&text, &[50, 54, 58]), ("listeners", rows.clone()), second])
    };
    assert_healthy(&at(2479));
    // A proxy that serves metrics has two ports too.
    let of_proxy = [errors("timed out, port 2479", &[50, 54, 58]), ("listeners", rows.clone())];
    assert_withheld(&diagnose(&of_proxy), "shop.service on db-1");
    // These are a further port of the member, a proxy, and a mistake.
    for port in [4001, 2579, 2397] {
        assert_withheld(&at(port), "shop.service on db-1");
    }
}

/// Diagnoses db-2 with these counters in its two samples, a minute or an hour after its start.
fn with_counters(is_young: bool, counters: &[(&str, &str, [u32; 2])]) -> Diagnosis {
    let start = if is_young { "process_start_time_seconds 1772532000\n" } else { "" };
    let mut more = vec![("db-2", format!("{start}etcd_server_leader_changes_seen_total 1\n"))];
    for (method, code, [before, after]) in counters {
        let name =
            format!("grpc_server_handled_total{{grpc_code=\"{code}\",grpc_method=\"{method}\"}}");
        more.extend([
            ("2379-1", format!("{name} {before}\n")),
            ("2379-2", format!("{name} {after}\n")),
        ]);
    }
    diagnose(&more)
}

#[test]
fn failures_of_any_method_and_code_withhold_the_all_clear() {
    for (method, code) in [
        ("Put", "Unauthenticated"),
        ("Txn", "DeadlineExceeded"),
        ("LeaseGrant", "OutOfRange"),
        ("Watch", "Unauthenticated"),
        ("Snapshot", "Canceled"),
        ("Lock", "Unknown"),
        ("Novel", "DataLoss"),
    ] {
        let words = format!("{method} requests to db-2");
        assert_withheld(&with_counters(true, &[(method, code, [9, 9])]), &words);
        assert_withheld(&with_counters(false, &[(method, code, [9, 14])]), &words);
    }
    assert_withheld(&with_failures("Txn", "FailedPrecondition", [60, 61]), "Txn requests");
}

#[test]
fn the_failures_of_working_clients_keep_the_all_clear() {
    assert_healthy(&with_counters(
        false,
        &[
            ("Watch", "Canceled", [900, 990]),
            ("LeaseKeepAlive", "Unavailable", [900, 990]),
            ("LeaseRevoke", "NotFound", [900, 990]),
            ("Lock", "DeadlineExceeded", [900, 990]),
            ("Lock", "OK", [50, 50]),
            ("Put", "Unauthenticated", [900, 910]),
            ("Authenticate", "OK", [950, 960]),
        ],
    ));
    assert_healthy(&with_counters(true, &[("MemberPromote", "FailedPrecondition", [9, 9])]));
}

#[test]
fn stalled_watchers_and_failures_of_the_v2_api_withhold_the_all_clear() {
    let with = |name: &str, before: u32, after: u32| {
        diagnose(&[
            ("2379-1", format!("{name} {before}\n")),
            ("2379-2", format!("{name} {after}\n")),
        ])
    };
    let events =
        "etcd_debugging_mvcc_slow_watcher_total 1\netcd_debugging_mvcc_pending_events_total";
    assert_withheld(&with(events, 130, 130), "slow watchers on db-2");
    assert_healthy(&with(events, 300, 130));
    assert_healthy(&with(&format!("etcd_debugging_mvcc_watcher_total 0\n{events}"), 130, 130));
    let v2 = |code: u16| format!("etcd_http_failed_total{{code=\"{code}\",method=\"PUT\"}}");
    assert_withheld(&with(&v2(401), 9, 14), "PUT requests to db-2");
    assert_healthy(&with(&v2(412), 9, 14));
}

#[test]
fn a_token_that_is_never_renewed_is_named_with_its_service() {
    let name = "grpc_server_handled_total{grpc_code=\"Unauthenticated\",grpc_method=\"Put\"}";
    let service = errors("invalid auth token", &[50, 54, 58]);
    let found =
        diagnose(&[service, ("2379-1", format!("{name} 9\n")), ("2379-2", format!("{name} 14\n"))]);
    assert!(found.findings[0].says.contains("must log in again"), "{}", found.findings[0].says);
}

#[test]
fn a_client_that_compacts_often_is_told_to_do_so_less_often() {
    for (compactions, is_blamed) in [(360, true), (12, false)] {
        let counters = [("Range", "OutOfRange", [9, 14]), ("Compact", "OK", [compactions; 2])];
        let steps = format!("{:?}", with_counters(false, &counters).findings[0].steps);
        assert_eq!(steps.contains("less often"), is_blamed, "{steps}");
    }
}

#[test]
fn a_member_that_alone_lacks_the_v2_api_is_asked_for() {
    let absent = "404 page not found\n";
    let beside =
        |third: &str| diagnose(&[("second", absent.to_owned()), ("third", third.to_owned())]);
    assert_withheld(&beside("{\"getsSuccess\":4}\n"), "db-2 does not serve the v2 API");
    assert_healthy(&beside(absent));
}

#[test]
fn tokens_that_were_renewed_after_a_restart_keep_the_all_clear() {
    let lines = "process_start_time_seconds 1772532000\n\
        grpc_server_handled_total{grpc_code=\"Unauthenticated\",grpc_method=\"Put\"} 40\n\
        grpc_server_handled_total{grpc_code=\"OK\",grpc_method=\"Authenticate\"} 40\n";
    assert_healthy(&diagnose_since("2026-03-03T10:00:45Z", &[("db-2", lines.to_owned())]));
}

#[test]
fn a_user_and_a_service_are_not_listed_as_two_clients() {
    let line = |second: u8| {
        let message = r#""msg":"invalid password","user-name":"till""#;
        format!("{{\"level\":\"info\",\"ts\":\"2026-03-03T10:00:{second}.000Z\",{message}}}\n")
    };
    for (log, client) in
        [([50, 54, 58].map(line).concat(), "till"), (String::new(), "shop.service")]
    {
        let found = diagnose(&[errors("authentication failed", &[50, 54, 58]), ("etcd.log", log)]);
        let clients = found.findings[0].clients.iter().map(|it| it.escaped().to_string());
        assert_eq!(clients.collect::<Vec<_>>(), [client]);
    }
}
