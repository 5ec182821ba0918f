//! Tests the first customer's paste and question: is `wal: file not found` on one node harmful?

use etcd_triage::{
    analyze,
    bundle::{Input, Limits},
    diagnosis::{Code, Confidence, Diagnosis, Impact, Severity, State, Weight},
    render,
    words::{EN, ZH},
};

use crate::fixtures::fixture;

fn pasted() -> Diagnosis {
    fixture("cloudos-wal-not-found")
}

fn text_at(width: usize) -> String {
    let mut out = anstream::StripStream::new(Vec::new());
    render::text::write(&pasted(), &EN, width, &mut out).expect("memory takes all");
    String::from_utf8(out.into_inner()).expect("a report is UTF-8")
}

#[test]
fn the_cluster_is_healthy_and_one_member_has_recovered() {
    let verdict = pasted().verdict;
    assert_eq!(verdict.primary, Some(Code::TRANSIENT));
    assert_eq!((verdict.impact, verdict.confidence), (Impact::None, Confidence::Medium));
    assert_eq!(verdict.because, [Code::new("wal.missing")]);
    assert!(!pasted().has_active(Severity::Info));
}

#[test]
fn the_line_is_found_in_the_prose_with_its_host_and_its_time_and_no_year_is_invented() {
    let diagnosis = pasted();
    let [finding] = diagnosis.findings.as_slice() else { panic!("one finding") };
    assert_eq!((finding.code, finding.state), (Code::new("wal.missing"), State::Recovered));
    assert!(matches!(finding.members.as_slice(), [member] if *member == "cloudos18803"));
    let line = &finding.evidence[0];
    assert_eq!(
        line.quote.excerpt().raw(),
        "Aug 28 09:36:01 cloudos18803 etcd: open wal error: wal: file not found"
    );
    let when = line.when.as_ref().unwrap();
    assert_eq!((when.as_read.raw(), when.at), ("Aug 28 09:36:01", None));
    let json = serde_json::to_string(&diagnosis).unwrap();
    assert!(
        !json.contains("\"time\":") && !json.contains("first_seen"),
        "a time without a year is no instant"
    );
}

#[test]
fn the_syncs_are_counted_though_a_progress_meter_runs_through_them() {
    let diagnosis = pasted();
    let [syncs] = diagnosis.measurements.as_slice() else { panic!("one histogram") };
    let eight = syncs.within.iter().find(|w| (w.le - 0.008).abs() < 1e-9).unwrap();
    assert_eq!((eight.n, eight.of, syncs.count), (292_001, 292_136, 292_136));
    let p99 = syncs.p99.unwrap();
    assert_eq!((p99.gt, p99.le), (0.0, Some(0.001)));
    assert!(
        diagnosis
            .verdict
            .grounds
            .iter()
            .any(|g| g.says.contains("292001 of 292136") && g.says.contains("99.95 %"))
    );
    assert!(
        diagnosis
            .coverage
            .gaps
            .iter()
            .any(|gap| gap == "Metric lines that were split by other output and repaired: 10.")
    );
}

#[test]
fn three_members_are_healthy_by_their_ids_and_the_host_may_be_any_of_them() {
    let diagnosis = pasted();
    let healthy: Vec<_> = diagnosis
        .members
        .iter()
        .filter(|m| m.health == Some("healthy"))
        .filter_map(|m| m.id.clone())
        .collect();
    assert_eq!(healthy, ["77963b585bad0299", "2c2b493165507658", "b76cd1893e469993"]);
    let host = diagnosis.members.iter().find(|m| m.key == "cloudos18803").unwrap();
    assert_eq!((host.maybe.len(), &host.id), (3, &None));
    assert_eq!(
        (diagnosis.coverage.members_expected, diagnosis.coverage.members_seen),
        (Some(3), 3)
    );
}

#[test]
fn an_empty_grep_is_support_but_not_proof() {
    let grounds = pasted().verdict.grounds;
    let silence = grounds.iter().find(|g| g.says.contains("grep unhealthy")).unwrap();
    assert_eq!(silence.weight, Weight::Support);
    assert!(silence.says.contains("On cloudos18803") && silence.says.contains("printed nothing"));
    assert!(
        grounds.iter().any(|g| g.weight == Weight::Proof && g.says.starts_with("3 of 3 members"))
    );
}

#[test]
fn the_advice_is_to_investigate_the_restart_and_names_the_missing_evidence() {
    let diagnosis = pasted();
    let finding = &diagnosis.findings[0];
    assert!(finding.means.starts_with("etcd cannot start without its"));
    assert!(finding.steps[0].step.contains("find out why etcd was restarted at that time"));
    assert!(
        finding.steps.iter().any(|s| s.step.starts_with("Check the WAL files"))
            && !finding.confirm.is_empty()
    );
    let [open] = diagnosis.undecided.as_slice() else { panic!("one open question") };
    assert!(open.ask.starts_with("journalctl -u etcd"));
}

#[test]
fn files_for_each_command_get_the_same_answer_with_the_same_id() {
    assert_eq!(fixture("cloudos-wal-not-found-files").id, pasted().id);
}

#[test]
fn the_first_lines_on_a_narrow_terminal_answer_the_customer() {
    let text = text_at(80);
    let first = text
        .lines()
        .take(16)
        .collect::<Vec<_>>()
        .join(" ")
        .split_whitespace()
        .collect::<Vec<_>>()
        .join(" ");
    let step = &pasted().findings[0].steps[0].step;
    for sentence in ["HEALTHY: All 3 members are healthy. ", "Impact: none now.", step] {
        assert!(first.contains(sentence), "{sentence:?} is not in the first 16 lines:\n{text}");
    }
}

#[test]
fn every_format_and_language_shows_the_share_of_fast_fsyncs_and_asks_about_the_network() {
    let path =
        std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("fixtures/cloudos-wal-not-found");
    for (words, share, network) in [
        (
            &EN,
            "99.95 % of WAL fsyncs within 8 ms (292001 of 292136)",
            "Check the network at that time",
        ),
        (&ZH, "99.95% 的 WAL fsync 不超过 8 ms（292001 / 292136）", "那一分钟的网络"),
    ] {
        let diagnosis =
            analyze::analyze(&[Input::Path(path.clone())], &Limits::default(), words).unwrap();
        let mut all = [const { Vec::new() }; 4];
        render::text::write(&diagnosis, words, 80, &mut all[0]).unwrap();
        render::markdown::write(&diagnosis, words, &mut all[1]).unwrap();
        render::html::write(&diagnosis, words, &mut all[2]).unwrap();
        render::json::write(&diagnosis, &mut all[3]).unwrap();
        let [text, markdown, html, json] = all.map(|bytes| String::from_utf8(bytes).unwrap());
        assert!(text.lines().count() <= 45, "{text}");
        for first_screen in
            [&text, &markdown.replace('\\', ""), html.split_once("</section>").unwrap().0]
        {
            assert!(
                first_screen.contains(share) && first_screen.contains(network),
                "{first_screen}"
            );
        }
        assert!(
            json.contains("99.95") && json.contains("292001") && json.contains(network),
            "{json}"
        );
    }
}

#[test]
fn a_healthy_report_shows_the_share_even_if_most_fsyncs_took_longer() {
    let answer = |n| {
        format!(
            "http://10.0.0.{n}:2379 is healthy: successfully committed proposal: took = 2.1ms\n"
        )
    };
    let bucket =
        |(le, n)| format!("etcd_disk_wal_fsync_duration_seconds_bucket{{le=\"{le}\"}} {n}\n");
    let buckets =
        [("0.004", 100), ("0.008", 400), ("0.016", 1000), ("+Inf", 1000)].map(bucket).concat();
    let pasted = (1..=3).map(answer).collect::<String>()
        + &buckets
        + "etcd_disk_wal_fsync_duration_seconds_count 1000\n";
    let diagnosis = crate::analysis::diagnose_file("input", pasted);
    let mut out = Vec::new();
    render::text::write(&diagnosis, &EN, 80, &mut out).unwrap();
    let text = String::from_utf8(out).unwrap();
    assert!(
        text.contains("All 3 members reported healthy")
            && text.contains("40.00 % of WAL fsyncs within 8 ms (400 of 1000)"),
        "{text}"
    );
}

#[test]
fn the_report_reads_as_it_was_read_before() {
    for width in [80, 140] {
        insta::assert_snapshot!(format!("first_customer_{width}"), text_at(width));
    }
}
