//! Tests that a report is no surer than its evidence: look-alikes, refuted guesses, and the extent
//! of an all-clear.

use etcd_triage::{
    diagnosis::{Code, Confidence, Diagnosis},
    render,
    words::EN,
};
use serde_json::json;

use crate::{
    analysis::{diagnose_file, diagnose_files},
    fixtures::fixture,
    violations::violations,
};

fn page(diagnosis: &Diagnosis) -> String {
    let mut out = Vec::new();
    render::text::write(diagnosis, &EN, 100, &mut out).expect("memory can be written");
    String::from_utf8_lossy(&out).split_whitespace().collect::<Vec<_>>().join(" ")
}

fn possible(diagnosis: &Diagnosis) -> Vec<&str> {
    let finding = diagnosis.findings.first().expect("there is a finding");
    finding.possibilities.iter().map(|it| it.code.as_str()).collect()
}

fn offers(diagnosis: &Diagnosis, code: Code) -> bool {
    diagnosis.verdict.primary == Some(code) || diagnosis.undecided.iter().any(|it| it.code == code)
}

/// Diagnoses one file of m1, beside the member list and the health checks.
fn from_m1(name: &str, text: &str, is_m3_healthy: bool) -> Diagnosis {
    let member = |n: u8| {
        format!("{n}d01e4, started, m{n}, http://10.0.0.{n}:2380, http://10.0.0.{n}:2379, false\n")
    };
    let health = |n: u8| {
        let result = if n < 3 || is_m3_healthy {
            "healthy: successfully committed proposal: took = 2ms"
        } else {
            "unhealthy: failed to commit proposal: context deadline exceeded"
        };
        format!("http://10.0.0.{n}:2379 is {result}\n")
    };
    diagnose_files(&[
        ("nodes/m1/members.txt".to_owned(), [1, 2, 3].map(member).concat()),
        ("nodes/m1/health.txt".to_owned(), [1, 2, 3].map(health).concat()),
        (format!("nodes/m1/{name}"), text.to_owned()),
    ])
}

fn failing_dials(error: &str) -> Diagnosis {
    let line = |second: u8| {
        format!(
            "2026-03-09 10:30:{second}.000000 W | rafthttp: health check for peer 3d01e4 could not \
             connect: dial tcp 10.0.0.3:2380: {error}\n"
        )
    };
    from_m1("etcd.log", &[10, 15, 20, 25].map(line).concat(), false)
}

#[test]
fn a_peer_that_times_out_is_cut_off_only_if_it_is_seen_to_run() {
    let alone = failing_dials("i/o timeout");
    assert_eq!(alone.verdict.headline, "m1 cannot reach m3: connections time out.");
    assert_eq!(possible(&alone), ["net.partition", "member.down", "net.partition"]);
    assert_eq!(alone.verdict.confidence, Confidence::Medium);
    let whole = fixture("lab-partition-3.5.30");
    assert_eq!((whole.verdict.confidence, possible(&whole).len()), (Confidence::High, 0));
}

#[test]
fn a_report_that_is_too_sure_is_found() {
    let sound = serde_json::to_value(failing_dials("i/o timeout")).unwrap();
    assert_eq!(violations(&sound, ""), [""; 0]);
    let cut_off = "m3 is cut off from the other members: connections time out.";
    for (field, spoiled) in [("confidence", "high"), ("says", cut_off)] {
        let mut report = sound.clone();
        report["findings"][0][field] = json!(spoiled);
        assert!(!violations(&report, "").is_empty(), "{field}");
    }
    assert!(!violations(&sound, "UNKNOWN: There is a problem, but").is_empty());
}

#[test]
fn every_format_has_the_command_that_decides() {
    let diagnosis = failing_dials("connect: connection refused");
    assert_eq!(possible(&diagnosis), ["member.down", "config.invalid"]);
    let (mut markdown, mut html) = (Vec::new(), Vec::new());
    render::markdown::write(&diagnosis, &EN, &mut markdown).unwrap();
    render::html::write(&diagnosis, &EN, &mut html).unwrap();
    for report in [markdown, html, page(&diagnosis).into_bytes()] {
        assert!(String::from_utf8_lossy(&report).contains("-tlnp"));
    }
}

#[test]
fn a_read_only_file_system_has_three_possible_causes() {
    let line = "Mar 09 10:30:00 m1 etcd[31]: cannot access data directory: open \
                /var/lib/etcd/.touch: read-only file system\n";
    let diagnosis = diagnose_file("etcd.log", line);
    assert_eq!(possible(&diagnosis), ["disk.io-error", "config.permission", "config.permission"]);
}

#[test]
fn slow_round_trips_from_one_end_may_be_pauses() {
    let name = "etcd_network_peer_round_trip_time_seconds";
    let bucket = |(le, n): (&str, u8)| format!("{name}_bucket{{To=\"3d01e4\",le=\"{le}\"}} {n}\n");
    let buckets = [("0.1024", 4), ("0.2048", 4), ("0.4096", 14), ("+Inf", 14)].map(bucket).concat();
    let totals = format!("{name}_sum{{To=\"3d01e4\"}} 3.1\n{name}_count{{To=\"3d01e4\"}} 14\n");
    let diagnosis = from_m1("metrics.txt", &(buckets + &totals), true);
    assert_eq!(diagnosis.verdict.headline, "Many round trips from m1 to m3 took over 200 ms.");
    assert_eq!(possible(&diagnosis), ["net.latency", "cpu.starvation"]);
}

#[test]
fn an_all_clear_names_its_members_and_times() {
    let log = "2026-03-09 10:30:00.000000 I | embed: ready to serve client requests\n\
               2026-03-09 10:35:00.000000 I | mvcc: store.index: compact 812\n";
    let page = page(&from_m1("etcd.log", log, true));
    let covers = "Covers: health checks of m1, m2 and m3; the log of m1 (2026-03-09 10:30:00 to";
    assert!(page.contains(covers), "{page}");
    let unwrapped = page.replace('\n', " ");
    assert!(unwrapped.contains("Not seen: the logs of m2 and m3. If an application"), "{page}");
}

#[test]
fn a_member_that_listens_elsewhere_is_not_down() {
    let text = include_str!("passes/refused-beside-listener/session.txt");
    let diagnosis = diagnose_file("session.txt", text);
    assert!(!offers(&diagnosis, Code::MEMBER_DOWN) && offers(&diagnosis, Code::CONFIG_INVALID));
    let remote = text.replace("tcp 127.0.0.1", "tcp 10.0.0.2");
    assert!(offers(&diagnose_file("session.txt", remote), Code::MEMBER_DOWN));
}

#[test]
fn a_single_voter_has_not_lost_its_quorum() {
    let text = "Failed to get the status of endpoint http://m1:2379 (context deadline exceeded)\n\
        Mar 09 10:30:00 m1 etcd[31]: added member 1d01e4 [http://localhost:2380] to cluster c1a5\n\
        Mar 09 10:30:01 m1 etcd[31]: 1d01e4 is starting a new election at term 1\n\
        Mar 09 10:30:01 m1 etcd[31]: 1d01e4 became candidate at term 2\n";
    assert!(!offers(&diagnose_file("paste.txt", text), Code::QUORUM_LOST));
}

#[test]
fn a_compacted_revision_explains_no_timeout() {
    let error = "etcdserver: mvcc: required revision has been compacted\n";
    let timeouts =
        "[talos] service[etcd](Running): Health check failed: context deadline exceeded\n";
    assert!(offers(&diagnose_file("paste.txt", error), Code::CLIENT_COMPACTED));
    let both = diagnose_file("paste.txt", timeouts.repeat(3) + error);
    assert!(!offers(&both, Code::CLIENT_COMPACTED));
}

#[test]
fn a_promotion_of_another_patroni_shows_that_etcd_serves() {
    let text = "2026-03-09 10:30:00,100 INFO: no action. I am (pg1), the leader with the lock\n\
        2026-03-09 10:30:20,100 ERROR: Error communicating with DCS\n\
        2026-03-09 10:30:21,100 INFO: demoted self because DCS is not accessible and I was a leader\n\
        2026-03-09 10:30:31,100 INFO: promoted self to leader by acquiring session lock\n\
        2026-03-09 10:30:32,100 INFO: no action. I am (pg2), the leader with the lock\n";
    let diagnosis = diagnose_file("paste.txt", text);
    assert!(!offers(&diagnosis, Code::QUORUM_LOST) && !offers(&diagnosis, Code::CLIENT_LEASE));
    assert!(!page(&diagnosis).contains("primary again"));
}

#[test]
fn a_lost_quorum_is_no_second_guess_if_a_proposal_was_committed() {
    let text = r#"W0304 10:00:01.100000       1 clientconn.go:1120] grpc: addrConn.createTransport failed to connect to {https://10.0.0.3:2379 0  <nil>}. Err :connection error: desc = "transport: Error while dialing dial tcp 10.0.0.3:2379: connect: connection refused". Reconnecting...
The check fails to connect to one node and reports the cluster as unhealthy:
$ etcdctl endpoint health
{"level":"warn","ts":"2026-03-04T10:00:05.100Z","caller":"clientv3/retry_interceptor.go:61","msg":"retrying of unary invoker failed","target":"endpoint://client-1/10.0.0.3:2379","attempt":0,"error":"rpc error: code = DeadlineExceeded desc = context deadline exceeded"}
https://10.0.0.1:2379 is healthy: successfully committed proposal: took = 4.1ms
"#;
    let diagnosis = diagnose_file("notes.txt", text);
    assert!(offers(&diagnosis, Code::MEMBER_DOWN) && !offers(&diagnosis, Code::QUORUM_LOST));
}

#[test]
fn the_headline_counts_the_members_with_damaged_files() {
    let files = [1, 2, 3].map(|n| {
        let start = format!("2026-03-01 10:00:00.000000 I | etcdserver: name = db-{n}\n");
        (format!("nodes/db-{n}/etcd.log"), start + "panic: page 12 already freed\n")
    });
    let headline = crate::analysis::diagnose_files(&files).verdict.headline;
    assert!(headline.ends_with("is corrupt. In all, 3 members have this fault."), "{headline}");
}
