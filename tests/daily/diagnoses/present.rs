//! Tests that a cluster's past neither hides, outranks nor dates its present.

use etcd_triage::diagnosis::{Diagnosis, State};

use super::other_members::{Bundle, active};
use crate::analysis::{diagnose_file, diagnose_files};

const TIMED_OUT: &str = "dial tcp 10.0.0.9:2380: i/o timeout";
const CLOSED: &str = "failed to read on stream Message (unexpected EOF)";

/// Returns a line at a second after 10:20. The bundles are collected at second 600.
pub(super) fn line(second: u32, rest: &str) -> String {
    let time = format!("2026-03-09T10:{}:{:02}.5Z", 20 + second / 60, second % 60);
    format!("{{\"level\":\"info\",\"ts\":\"{time}\",\"caller\":\"a/b.go:1\",\"msg\":{rest}}}\n")
}

pub(super) fn start(second: u32) -> String {
    let published = r#""published local member to cluster through raft","local-member-id":"1d01e4","local-member-attributes":"{Name:m1 ClientURLs:[https://10.0.0.1:2379]}","cluster-id":"c1""#;
    line(second, r#""starting an etcd server","etcd-version":"3.5.30","name":"m1""#)
        + &up(second, 2)
        + &up(second, 3)
        + &line(second + 1, published)
}

pub(super) fn stop(second: u32) -> String {
    line(second, r#""received signal; shutting down","signal":"terminated""#)
}

fn up(second: u32, peer: u8) -> String {
    line(second, &format!(r#""peer became active","peer-id":"{peer}d01e4""#))
}

fn lost(second: u32, peer: u8, error: &str) -> String {
    let message = "peer became inactive (message send to peer failed)";
    line(second, &format!(r#""{message}","peer-id":"{peer}d01e4","error":"{error}""#))
}

/// Returns the loss of a link, and the prober's complaints of the next ten seconds.
pub(super) fn cut(second: u32, peer: u8, error: &str) -> String {
    let probe = format!(
        r#""prober detected unhealthy status","remote-peer-id":"{peer}d01e4","rtt":"0s","error":"{error}""#
    );
    lost(second, peer, error) + &line(second + 5, &probe) + &line(second + 10, &probe)
}

fn election(second: u32, term: u32) -> String {
    let said =
        |verb| line(second, &format!(r#""raft.node: 1d01e4 {verb} leader 2d01e4 at term {term}""#));
    said("lost") + &said("elected")
}

pub(super) fn collected(healthy: &[u8], lines: &[String]) -> Bundle {
    Bundle::new(healthy).with(
        "journal/etcd.log",
        "journalctl -u etcd",
        &(start(0) + &lines.concat()),
    )
}

/// Diagnoses healthy members, with samples that show no election and only fast fsyncs.
pub(super) fn calm(lines: &[String]) -> Diagnosis {
    let sample = |fsyncs: u32| {
        let name = "etcd_disk_wal_fsync_duration_seconds";
        let buckets = ["0.008", "0.128", "0.256", "0.512", "1.024", "+Inf"]
            .map(|le| format!("{name}_bucket{{le=\"{le}\"}} {fsyncs}\n"));
        format!(
            "{}{name}_sum {}\n{name}_count {fsyncs}\netcd_server_leader_changes_seen_total 9\n\
             etcd_network_client_grpc_sent_bytes_total {fsyncs}\nprocess_start_time_seconds 5\n",
            buckets.concat(),
            fsyncs / 1000
        )
    };
    collected(&[1, 2, 3], lines).metrics(1, [&sample(1000), &sample(2000)]).diagnose()
}

pub(super) fn state(diagnosis: &Diagnosis, code: &str) -> Option<State> {
    diagnosis.findings.iter().find(|it| it.code.as_str() == code).map(|it| it.state)
}

#[test]
fn a_healed_partition_neither_names_nor_dates_a_new_one() {
    let log = [cut(100, 2, TIMED_OUT), up(120, 2), cut(585, 3, TIMED_OUT)];
    let diagnosis = collected(&[1, 2], &log).diagnose();
    assert_eq!(active(&diagnosis)[0], "net.partition m3");
    let began = diagnosis.findings[0].first_seen.as_ref().unwrap();
    assert!(began.as_read.raw().contains("10:29:45"), "{began:?}");
}

#[test]
fn a_fault_that_was_cured_before_is_dated_from_its_return() {
    let expired = "x509: certificate has expired or is not yet valid";
    let log = [cut(100, 3, expired), up(120, 3), cut(585, 3, expired)];
    let diagnosis = collected(&[1, 2], &log).diagnose();
    let began = diagnosis.findings[0].first_seen.as_ref().unwrap();
    assert!(began.as_read.raw().contains("10:29:45"), "{began:?}");
}

#[test]
fn a_restart_after_a_healed_partition_is_no_unstable_network() {
    for (error, expected) in [(CLOSED, State::Recovered), (TIMED_OUT, State::Active)] {
        let log = [cut(500, 2, TIMED_OUT), up(520, 2), lost(560, 2, error), up(565, 2)];
        assert_eq!(state(&calm(&log), "net.partition"), Some(expected), "{error}");
    }
}

#[test]
fn a_member_that_loses_all_its_peers_is_named_whichever_it_dials_first() {
    let silent = "read tcp 10.0.0.1:4000->10.0.0.2:2380: i/o timeout";
    let diagnosis = collected(&[], &[lost(585, 2, silent), cut(585, 3, TIMED_OUT)]).diagnose();
    assert_eq!(active(&diagnosis)[0], "net.partition m1");
}

#[test]
fn a_replaced_member_is_not_missed() {
    let removal = r#""removed member","cluster-id":"c1","local-member-id":"1d01e4","removed-remote-peer-id":"9d01e4","removed-remote-peer-urls":["https://10.0.0.9:2380"]"#;
    let diagnosis = calm(&[cut(500, 9, TIMED_OUT), line(520, removal)]);
    assert!(diagnosis.verdict.primary.unwrap().is_healthy(), "{:?}", active(&diagnosis));
}

#[test]
fn elections_at_the_restarts_of_peers_are_no_flapping() {
    let restart = |(second, peer): (u32, u8)| {
        let back = second + 8;
        lost(second, peer, CLOSED)
            + &election(second, second)
            + &up(back, peer)
            + &election(back, back)
    };
    let log = [(480, 2), (500, 3), (570, 2), (585, 3)].map(restart);
    assert_eq!(state(&calm(&log), "leader.flapping"), None);
}

#[test]
fn a_calm_collection_ends_a_fault_unless_it_is_due_again() {
    let late = r#""leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk","to":"2d01e4","heartbeat-interval":"100ms","expected-duration":"200ms","exceeded-duration":"700ms""#;
    let list = r#""apply request took too long","took":"400ms","expected-duration":"100ms","prefix":"read-only range ","request":"key:\"/a\" range_end:\"/b\" ","response":"range_response_count:9000 size:9000000""#;
    let faults = [
        ("leader.flapping", None),
        ("cpu.starvation", Some(late)),
        ("load.expensive-requests", Some(list)),
    ];
    for (code, rest) in faults {
        for (period, expected) in [(3, State::Recovered), (45, State::Active)] {
            let seconds = (0..12).rev().map(|n| 540 - n * period);
            let log: Vec<String> = seconds
                .map(|at| rest.map_or_else(|| election(at, at), |it| line(at, it)))
                .collect();
            assert_eq!(state(&calm(&log), code), Some(expected), "{code} every {period} s");
        }
    }
}

#[test]
fn restarts_are_a_fault_only_by_the_clock() {
    for (seconds, expected) in [([500, 570, 590], None), ([510, 550, 590], Some(State::Active))] {
        let log = seconds.map(|second| stop(second) + &start(second + 1));
        assert_eq!(state(&calm(&log), "member.down"), expected, "{seconds:?}");
    }
}

#[test]
fn names_that_vanish_in_a_shutdown_are_no_cause() {
    let errors = cut(100, 2, "dial tcp: lookup m2 on 127.0.0.11:53: no such host");
    for (stop, expected) in [(stop(99), None), (String::new(), Some(State::Active))] {
        let diagnosis = diagnose_file("etcd.log", start(0) + &stop + &errors);
        assert_eq!(state(&diagnosis, "dns.failure"), expected);
    }
}

fn retry(second: u32, error: &str) -> String {
    let rest = format!(
        r#""retrying of unary invoker failed","target":"etcd-endpoints://0xc000/127.0.0.1:2379","attempt":0,"error":"rpc error: code = Unavailable desc = {error}""#
    );
    line(second, &rest).replace("info", "warn")
}

#[test]
fn errors_of_api_servers_before_etcd_served_are_no_lost_quorum() {
    for (started, is_lost) in [(200, false), (0, true)] {
        let errors = [100, 105, 110].map(|at| retry(at, "etcdserver: no leader")).concat();
        let diagnosis = diagnose_files(&[
            ("kube-apiserver-1.log", errors.clone()),
            ("kube-apiserver-2.log", errors.replace(".5Z", ".7Z")),
            ("etcd.log", start(started)),
        ]);
        assert_eq!(state(&diagnosis, "quorum.lost") == Some(State::Active), is_lost, "{started}");
    }
}

#[test]
fn refusals_end_when_rke2_reaches_etcd() {
    let of_rke2 = |time: &str, text: &str| format!("Mar 09 10:{time} m1 rke2[7]: {text}");
    let refused = "dial tcp 127.0.0.1:2379: connect: connection refused";
    let errors = [10, 25, 40].map(|at| of_rke2(&format!("20:{at}"), &retry(at, refused))).concat();
    let reached =
        "time=\"2026-03-09T10:22:00Z\" level=info msg=\"etcd data store connection OK\"\n";
    assert!(!active(&diagnose_file("rke2.log", &errors)).is_empty());
    assert!(active(&diagnose_file("rke2.log", errors + &of_rke2("22:00", reached))).is_empty());
}

/// Returns the members of the recovered findings with a code.
fn recovered(diagnosis: &Diagnosis, code: &str) -> Vec<String> {
    let over = diagnosis.findings.iter().filter(|it| it.state == State::Recovered);
    let own = over.filter(|it| it.code.as_str() == code);
    own.flat_map(|it| &it.members).map(|key| key.escaped().to_string()).collect()
}

fn is_active(diagnosis: &Diagnosis, code: &str) -> bool {
    diagnosis.findings.iter().any(|it| it.code.as_str() == code && it.state == State::Active)
}

#[test]
fn a_failure_that_systemd_logged_ends_with_the_health_of_its_own_member() {
    let journal = "2026-03-09T10:29:00+0000 m1 (etcd)[9]: etcd.service: Failed at step CHDIR \
        spawning /usr/bin/etcd: No such file or directory\n\
        2026-03-09T10:29:00+0000 m1 systemd[1]: etcd.service: Main process exited, code=exited, \
        status=200/CHDIR\n";
    let with = |healthy: &[u8]| {
        Bundle::new(healthy).with("journal/etcd.log", "journalctl -u etcd", journal).diagnose()
    };
    assert_eq!(recovered(&with(&[1, 2]), "config.invalid"), ["m1"]);
    assert!(is_active(&with(&[2, 3]), "config.invalid"));
}

#[test]
fn refusals_of_an_unknown_address_end_when_a_link_comes_up() {
    let refusal = r#""rejected connection on peer endpoint","remote-addr":"192.0.2.7:4000","server-name":"m1","error":"tls: failed to verify certificate: x509: certificate has expired or is not yet valid: current time 2026-03-09T10:29:00Z is after 2026-03-09T10:28:00Z""#;
    for (last, lasts) in [(570, false), (599, true)] {
        let refusals = |from: u32, to: u32| (from..to).map(|it| line(it, refusal)).collect();
        let lines: [String; 3] = [refusals(550, 570), up(570, 2), refusals(571, last)];
        assert_eq!(is_active(&collected(&[1, 2], &lines).diagnose(), "tls.expired"), lasts);
    }
}

#[test]
fn members_that_were_stopped_together_are_a_past_outage_and_a_rolling_restart_is_none() {
    let with_start_of_m3 = |second: u32| {
        let started = 1_773_051_600 + second;
        let sample = format!("etcd_server_has_leader 1\nprocess_start_time_seconds {started}\n");
        collected(&[1, 2, 3], &[stop(560), start(580)]).metrics(3, [&sample, &sample]).diagnose()
    };
    assert_eq!(recovered(&with_start_of_m3(579), "quorum.lost"), ["m1", "m3"]);
    for rolling in [559, 581].map(with_start_of_m3) {
        assert!(recovered(&rolling, "quorum.lost").is_empty());
        assert_eq!(recovered(&rolling, "member.down"), ["m1"]);
    }
}

#[test]
fn a_repeated_error_ends_with_a_restart_once_it_is_overdue() {
    let refusal = r#""rejected connection on client endpoint","remote-addr":"192.0.2.7:4000","server-name":"","error":"tls: first record does not look like a TLS handshake""#;
    for (pause, is_restarted, lasts) in [(2, true, false), (2, false, true), (30, true, true)] {
        let mut lines: Vec<String> =
            (0..12).rev().map(|n| line(570 - n * pause, refusal)).collect();
        lines.extend(is_restarted.then(|| stop(571) + &start(572)));
        assert_eq!(is_active(&collected(&[1, 2, 3], &lines).diagnose(), "tls.plaintext"), lasts);
    }
}

#[test]
fn a_crash_in_a_log_with_the_timestamps_of_docker_is_a_past_fault() {
    let crash = "2026-03-09T10:29:00.330729738Z runtime: failed to create new OS thread \
        (have 5 already; errno=11)\n";
    let diagnosis = collected(&[1, 2, 3], &[stop(539), crash.to_owned(), start(560)]).diagnose();
    assert_eq!(recovered(&diagnosis, "config.thread-limit"), ["m1"]);
}

#[test]
fn a_member_that_denies_its_health_is_not_counted_on() {
    let claims = |answer: &str| {
        let body = format!("{{\"health\":\"{answer}\"}}\n");
        let command = "curl https://10.0.0.1:2379/health";
        Bundle::new(&[1, 2, 3]).with("http/health.json", command, &body).diagnose().claims
    };
    let (sound, denied) = (claims("true"), claims("false"));
    assert_eq!((sound.states.len(), sound.margin.is_some()), (3, true));
    assert_eq!((denied.states.len(), denied.margin.is_some()), (2, false));
}

#[test]
fn complaints_that_had_ceased_do_not_date_the_next_fault() {
    let refused = r#""failed to apply request","took":"9µs","request":"put","response":"","error":"etcdserver: no space""#;
    let earlier: String = (560..565).map(|second| line(second, refused)).collect();
    let bundle = collected(&[1, 2], &[earlier, cut(585, 3, TIMED_OUT)]);
    let diagnosis = bundle.with("etcdctl/alarm-list.txt", "etcdctl alarm list", "").diagnose();
    assert_eq!(active(&diagnosis)[0], "net.partition m3");
    assert_eq!(diagnosis.claims.start.unwrap().value.time.to_string(), "2026-03-09T10:29:45.5Z");
}

#[test]
fn refusals_before_a_good_run_do_not_explain_a_missing_process() {
    let refusal = r#""rejected connection on peer endpoint","remote-addr":"192.0.2.7:4000","server-name":"m1","error":"tls: failed to verify certificate: x509: certificate signed by unknown authority""#;
    for has_run_since in [true, false] {
        let mut lines: Vec<String> = (500..540).map(|second| line(second, refusal)).collect();
        let without_links = start(550).replace(&up(550, 2), "").replace(&up(550, 3), "");
        lines.extend(has_run_since.then(|| stop(541) + &without_links));
        let no_process = "USER PID STAT %CPU COMMAND\n";
        let bundle = collected(&[2, 3], &lines).with("host/ps.txt", "ps -C etcd", no_process);
        assert_eq!(is_active(&bundle.diagnose(), "tls.bad-cert"), !has_run_since);
    }
}

#[test]
fn a_long_absence_of_a_peer_is_told_in_the_verdict() {
    let sample = |second: u32| {
        format!("etcd_server_has_leader 1\nprocess_start_time_seconds {}\n", 1_773_051_600 + second)
    };
    let (own, peer) = (sample(0), sample(569));
    for (left, verdict) in [(490, "healthy.transient"), (550, "healthy")] {
        let bundle = collected(&[1, 2, 3], &[lost(left, 3, CLOSED), up(570, 3)]);
        let diagnosis = bundle.metrics(1, [&own, &own]).metrics(3, [&peer, &peer]).diagnose();
        assert_eq!(diagnosis.verdict.primary.unwrap().as_str(), verdict);
    }
}

#[test]
fn an_uneven_fault_is_not_over_in_a_pause_that_it_has_made_before() {
    for (pause, lasts) in [(55, true), (20, false)] {
        let ago = [60 + 2 * pause, 40 + 2 * pause, 40 + pause, 20 + pause, 20, 0];
        let crashes = ago.map(|seconds: u32| start(540 - seconds));
        assert_eq!(is_active(&calm(&crashes), "member.down"), lasts, "{pause}");
    }
}

#[test]
fn a_link_that_stutters_as_it_returns_was_lost_once() {
    let dropped = r#""dropped internal Raft message since sending buffer is full (overloaded network)","remote-peer-id":"2d01e4","remote-peer-active":false"#;
    for (error, stutters) in [(CLOSED, 2), (TIMED_OUT, 1), (TIMED_OUT, 4)] {
        let log = [
            cut(550, 2, TIMED_OUT).replacen(TIMED_OUT, error, 1),
            (561..570).map(|second| line(second, dropped)).collect(),
            up(570, 2),
            (lost(570, 2, TIMED_OUT) + &up(570, 2)).repeat(stutters),
        ];
        assert!(!is_active(&calm(&log), "net.partition"), "{error} {stutters}");
    }
}

#[test]
fn a_stale_probe_does_not_undo_the_return_of_a_peer() {
    let refused = "dial tcp 10.0.0.2:2380: connect: connection refused";
    let probe = format!(
        r#""prober detected unhealthy status","remote-peer-id":"2d01e4","rtt":"0s","error":"{refused}""#
    );
    let shutdown = |second: u32| stop(second) + &lost(second, 2, "context canceled");
    for (end, is_down) in
        [(shutdown(517), false), (shutdown(540), false), (cut(540, 2, refused), true)]
    {
        let log = [start(0), cut(500, 2, refused), up(514, 2), line(515, &probe), end];
        let findings = diagnose_file("etcd.log", log.concat()).findings;
        let mut lasting = findings.iter().filter(|it| it.state == State::Active);
        assert_eq!(lasting.any(|it| it.says.contains("refuses connections")), is_down, "{log:?}");
    }
}

#[test]
fn a_cured_fault_neither_explains_nor_outranks_a_later_outage() {
    let failure = "2026-03-09T10:27:00.330729738Z flag provided but not defined: -quota\n";
    let sample = "etcd_server_has_leader 1\nprocess_start_time_seconds 1773052179\n";
    let log = [stop(419), failure.to_owned(), start(430), stop(560), start(580)];
    let diagnosis = collected(&[1, 2, 3], &log).metrics(3, [sample, sample]).diagnose();
    assert_eq!(recovered(&diagnosis, "config.invalid"), ["m1"]);
    assert_eq!(diagnosis.verdict.because[0].as_str(), "quorum.lost");
}

#[test]
fn a_starting_peer_may_ask_for_a_replaced_member() {
    for (asked, lines, is_fault) in [(9, 3, false), (9, 200, true), (2, 3, true)] {
        let request = format!(
            r#""ignored streaming request; ID mismatch","local-member-id":"1d01e4","remote-peer-id-header":"{asked}d01e4""#
        );
        let diagnosis = calm(&[line(598, &request).repeat(lines)]);
        assert_eq!(is_active(&diagnosis, "member.mismatch"), is_fault, "{asked} {lines}");
        assert_eq!(diagnosis.verdict.primary.unwrap().is_healthy(), !is_fault);
    }
}
