//! Tests that the parts of a report agree: headline, steps, evidence and member table.

use etcd_triage::{
    analyze,
    diagnosis::{Diagnosis, Risk},
    render,
    words::{EN, LANGUAGES},
};

use super::text;
use crate::{
    analysis::{diagnose_files, read_files},
    page_cases,
};

const MEMBERS: &str = "\
a1a1a1a1a1a1a1a1, started, db-1, http://10.0.0.1:2380, http://10.0.0.1:2379
b2b2b2b2b2b2b2b2, started, db-2, http://10.0.0.2:2380, http://10.0.0.2:2379
c3c3c3c3c3c3c3c3, started, db-3, http://10.0.0.3:2380, http://10.0.0.3:2379
";

const HEALTHY: &str = "\
http://10.0.0.1:2379 is healthy: successfully committed proposal: took = 2.1ms
http://10.0.0.2:2379 is healthy: successfully committed proposal: took = 2.4ms
http://10.0.0.3:2379 is healthy: successfully committed proposal: took = 2.2ms
";

/// Returns a histogram with `fast` fsyncs of 1 ms, and `slow` ones of nearly `slow_ms`.
pub(super) fn fsyncs(fast: u32, slow: u32, slow_ms: u32) -> String {
    const NAME: &str = "etcd_disk_wal_fsync_duration_seconds";
    let bucket = |ms: u32| {
        let n = if ms < slow_ms { fast } else { fast + slow };
        format!("{NAME}_bucket{{le=\"{}\"}} {n}\n", f64::from(ms) / 1e3)
    };
    let buckets: String = (0..14).map(|power| bucket(1 << power)).collect();
    let (all, sum) = (fast + slow, f64::from(fast + slow * slow_ms) * 0.9e-3);
    format!(
        "process_start_time_seconds 1.7e+09\n{buckets}{NAME}_bucket{{le=\"+Inf\"}} {all}\n\
         {NAME}_sum {sum}\n{NAME}_count {all}\n"
    )
}

pub(super) fn first_page(diagnosis: &Diagnosis) -> String {
    text(render::text::write, diagnosis, 140).split_whitespace().collect::<Vec<_>>().join(" ")
}

fn page_case(title: &str) -> Diagnosis {
    let mut cases = etcd_triage::rules::RULES.iter().flat_map(|rule| rule.cases());
    let case = cases.find(|case| case.title.starts_with(title)).expect("a page has this case");
    analyze::judge(&read_files(&case.files), &EN)
}

#[test]
fn the_evidence_of_a_disk_that_was_slow_shows_the_period_of_the_headline() {
    let page = first_page(&page_case("the disk was slow until a minute ago"));
    assert!(page.contains("WAL fsync p99 over 512 ms (from the start to the first"), "{page}");
    assert!(!page.contains("256–512 ms"), "{page}");
}

#[test]
fn the_table_shows_how_far_a_member_has_applied() {
    let page = first_page(&page_case("it has all entries after a snapshot"));
    assert!(page.contains("45100 (42500 applied)"), "{page}");
    assert_eq!(page.matches(" applied)").count(), 1, "{page}");
}

#[test]
fn a_healthy_report_says_why_it_accepts_a_p99_above_the_recommendation() {
    let evidence = |slow_ms| {
        let metrics = fsyncs(9800, 200, slow_ms);
        read_files(&[
            ("members.txt", MEMBERS),
            ("health.txt", HEALTHY),
            ("nodes/db-1/metrics.txt", metrics.as_str()),
        ])
    };
    for (_, words) in LANGUAGES {
        let mut out = anstream::StripStream::new(Vec::new());
        render::text::write(&analyze::judge(&evidence(32), words), words, 140, &mut out).unwrap();
        let page = String::from_utf8(out.into_inner()).unwrap();
        assert!(["16–32 ms", "10 ms", "500"].iter().all(|part| page.contains(part)), "{page}");
    }
    let fast = first_page(&analyze::judge(&evidence(8), &EN));
    assert!(fast.contains("3 of 3 members reported healthy"), "{fast}");
    assert!(!fast.contains("above the recommended"), "{fast}");
}

#[test]
fn the_setup_of_etcdctl_is_never_the_last_step_on_the_first_page() {
    let mut diagnosis = page_case("the error names the address that the certificate lacks");
    let steps = &mut diagnosis.findings[0].steps;
    let mut step = steps[0].clone();
    step.risk = Risk::None;
    *steps = vec![step; 20];
    for setup in 0..19 {
        let mut diagnosis = diagnosis.clone();
        let steps = &mut diagnosis.findings[0].steps;
        (steps[setup].is_setup, steps[setup].step) = (true, "Set it up.".to_owned());
        steps[setup + 1].step = "Use it.".to_owned();
        let page = first_page(&diagnosis);
        assert_eq!(page.contains("Set it up."), page.contains("Use it."), "{page}");
    }
}

#[test]
fn a_step_that_lists_the_keys_of_an_overloaded_cluster_is_marked() {
    let cases = page_cases::all().iter();
    let findings = cases.flat_map(|case| &case.diagnosis.findings);
    let overloads = findings.filter(|f| f.code.as_str() == "load.expensive-requests");
    let active = overloads.filter(|f| f.state == etcd_triage::diagnosis::State::Active);
    let lists: Vec<_> = active
        .flat_map(|f| &f.steps)
        .filter(|step| step.command.as_ref().is_some_and(|command| command.contains("--keys-only")))
        .collect();
    assert!(!lists.is_empty() && lists.iter().all(|step| step.risk == Risk::Careful), "{lists:?}");
}

#[test]
fn a_member_that_fails_every_check_of_etcdctl_is_not_counted_as_healthy() {
    const COMMANDS: &str = "\
file\tcommand\trc\tstart
health.txt\tetcdctl endpoint health --cluster\t1\t2026-03-04T09:05:00.000Z
health.json\tcurl http://10.0.0.3:2379/health\t0\t2026-03-04T09:05:06.000Z
";
    let checks = HEALTHY.replace(
        "is healthy: successfully committed proposal: took = 2.2ms",
        "is unhealthy: failed to commit proposal: context deadline exceeded",
    );
    let page = first_page(&diagnose_files(&[
        ("members.txt", MEMBERS),
        ("nodes/db-3/commands.tsv", COMMANDS),
        ("nodes/db-3/health.txt", checks.as_str()),
        ("nodes/db-3/health.json", "{\"health\":\"true\"}\n"),
    ]));
    assert!(page.contains("2 needed for a quorum, 2 healthy"), "{page}");
    assert!(page.contains("db-3 unhealthy"), "{page}");
}

#[test]
fn a_refused_api_server_is_not_described_as_slow() {
    let log = r#"{"level":"info","ts":"2026-11-22T16:00:01.051Z","caller":"embed/etcd.go:528","msg":"starting with peer TLS","tls-info":"cert = /etc/kubernetes/pki/etcd/peer.crt"}
{"level":"warn","ts":"2026-11-22T16:01:37.090Z","caller":"embed/config_logging.go:177","msg":"rejected connection on client endpoint","remote-addr":"127.0.0.1:40100","error":"x509: certificate has expired or is not yet valid: current time 2026-11-22T16:01:37Z is after 2026-11-22T15:30:00Z"}
"#;
    let page = first_page(&diagnose_files(&[
        ("members.txt", MEMBERS),
        ("health.txt", HEALTHY),
        ("nodes/db-1/etcd.log", log),
    ]));
    assert!(page.contains("db-1, db-2 and db-3 passed a health check in up to 3 ms."), "{page}");
    assert!(!page.contains("slow"), "{page}");
}

#[test]
fn a_starved_member_is_not_said_to_time_out_without_a_timeout() {
    let log = "May 06 08:10:11 db-3 etcd[81]: failed to send out heartbeat on time (exceeded the 100ms timeout for 802.4ms, to a1a1a1a1a1a1a1a1)\n";
    let page = first_page(&diagnose_files(&[
        ("nodes/db-3/cpu.stat.txt", "nr_periods 54\nnr_throttled 52\nthrottled_time 64483450412\n"),
        ("nodes/db-3/journal.txt", log),
    ]));
    assert!(page.starts_with("DEGRADED") && !page.contains("time out"), "{page}");
}

#[test]
fn a_refused_certificate_does_not_restart_the_member_that_logged_it() {
    let log = "May 06 08:10:11 db-1 etcd[81]: health check for peer c3c3c3c3c3c3c3c3 could not connect: x509: certificate is valid for 10.0.0.9, 127.0.0.1, not 10.0.0.3\n";
    let page = first_page(&diagnose_files(&[("etcd.log", log)]));
    assert!(page.contains("On the host of member c3c3c3c3c3c3c3c3, restart etcd."), "{page}");
}

#[test]
fn a_host_that_cannot_join_is_not_asked_for_the_member_list() {
    let log = "\
May 06 08:10:11 db-4 etcd[81]: name = db-4
May 06 08:10:11 db-4 etcd[81]: error validating peerURLs {ClusterID:5e5e5e5e5e5e5e5e Members:[] RemovedMemberIDs:[]}: member count is unequal
";
    let diagnosis = diagnose_files(&[("nodes/db-4/journal.txt", log)]);
    let mut steps = diagnosis.findings.iter().flat_map(|finding| &finding.steps);
    assert!(steps.any(|step| step.step.contains("Get the list on a healthy member.")));
}

#[test]
fn the_name_of_a_member_is_not_shown_as_its_client_address() {
    let health = r#"{"Alarms":null,"ClusterHealth":[{"MemberID":161,"MemberIDHex":"a1","Name":"one","Err":"","Healthy":true},{"MemberID":178,"MemberIDHex":"b2","Name":"two","Err":"","Healthy":true}]}"#;
    let page = first_page(&diagnose_files(&[("health.json", health)]));
    assert!(page.contains("name state one healthy two healthy"), "{page}");
}
