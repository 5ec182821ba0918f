//! NO PROBLEM FOUND needs a log that goes on or a platform's report, and no active fault. Seeded
//! properties hold the verdict against changes of time.

use etcd_triage::diagnosis::{Code, Confidence, Diagnosis, Impact, Status, Verdict};
use jiff::{SignedDuration, Timestamp};
use proptest::{
    prelude::*,
    test_runner::{Config, RngSeed},
};

use crate::{analysis::diagnose_files, made_up_log::MadeUpLog};

fn diagnose(text: String) -> Diagnosis {
    diagnose_files(&[("etcd.log", text)])
}

fn status(log: &MadeUpLog) -> Status {
    diagnose(log.text()).verdict.status
}

#[test]
fn a_log_that_goes_on_earns_the_all_clear_and_says_what_was_not_seen() {
    let diagnosis = diagnose(MadeUpLog::of(1).compactions(1200).text());
    let Verdict { status, primary, impact, confidence, .. } = diagnosis.verdict;
    assert_eq!(
        (status, primary, impact, confidence),
        (Status::NoProblemFound, Some(Code::HEALTHY), Impact::None, Confidence::Medium)
    );
    assert!(diagnosis.undecided[0].why.contains("Missing: the health of all members"));
}

#[test]
fn a_start_alone_or_with_a_resumed_compaction_earns_none() {
    let compaction = r#""compact tree index","revision":7"#;
    assert_eq!(status(&MadeUpLog::of(1)), Status::Unknown);
    let restarted = MadeUpLog::of(1).compactions(1200).stop(1290).start(1300);
    assert_eq!(status(&restarted.line(1303, "info", compaction)), Status::Unknown);
}

#[test]
fn a_log_that_ends_with_a_stop_or_long_after_its_last_write_earns_none() {
    let log = MadeUpLog::of(1).compactions(1200);
    assert_eq!(status(&log.clone().stop(1210)), Status::Unknown);
    assert_eq!(status(&log.line(9000, "info", r#""purged","path":"/a.wal""#)), Status::Unknown);
}

#[test]
fn every_member_with_a_log_must_serve_at_the_end() {
    let status = |until: i64| {
        let logs = [MadeUpLog::of(1).compactions(7200), MadeUpLog::of(2).compactions(until)];
        diagnose_files(&[("a.log", logs[0].text()), ("b.log", logs[1].text())]).verdict.status
    };
    assert_eq!((status(7200), status(1200)), (Status::NoProblemFound, Status::Unknown));
}

#[test]
fn an_unknown_warning_counts_only_while_it_is_recent() {
    let warned =
        |second| MadeUpLog::of(1).line(second, "warn", r#""the gizmo is bent""#).compactions(1800);
    assert_eq!(
        (status(&warned(600)), status(&warned(1790))),
        (Status::NoProblemFound, Status::Unknown)
    );
}

#[test]
fn warnings_of_an_orderly_stop_are_over_when_the_member_serves_again() {
    let log =
        MadeUpLog::of(1).stop(1700).line(1701, "warn", r#""the gizmo is closed""#).start(1720);
    assert_eq!(status(&log.compactions(1800)), Status::NoProblemFound);
}

#[test]
fn an_alarm_does_not_end_because_compactions_go_on() {
    let alarm = r#""alarm raised","alarm":"NOSPACE","from":"a1""#;
    let verdict =
        diagnose(MadeUpLog::of(1).line(100, "warn", alarm).compactions(7200).text()).verdict;
    assert_eq!(verdict.primary, Some(Code::new("db.quota-exceeded")));
}

#[test]
fn a_session_that_shows_a_later_failure_or_only_a_part_of_the_log_earns_none() {
    let log = MadeUpLog::of(1).compactions(1800).text();
    let status =
        |command: &str, after: &str| diagnose(format!("$ {command}\n{log}{after}")).verdict.status;
    assert_eq!(status("kubectl logs etcd-db-1", ""), Status::NoProblemFound);
    assert_ne!(status("kubectl logs etcd-db-1 --previous", ""), Status::NoProblemFound);
    for later in [
        "$ kubectl get nodes\nError from server: etcdserver: no leader\n",
        "$ kubectl get nodes\nError from server: etcdserver: request timed out\n",
        "$ systemctl is-active etcd\nfailed\n",
        "$ date\nThu Mar 12 09:00:00 UTC 2026\n",
    ] {
        assert_ne!(status("kubectl logs etcd-db-1", later), Status::NoProblemFound, "{later}");
    }
}

#[test]
fn an_unknown_warning_that_comes_every_ten_minutes_is_not_over_in_between() {
    let warned = (1..=8)
        .fold(MadeUpLog::of(1), |log, n| log.line(n * 600, "warn", r#""the gizmo is bent""#));
    assert_eq!(status(&warned.clone().compactions(5400)), Status::Unknown);
    assert_eq!(status(&warned.compactions(9000)), Status::NoProblemFound);
}

/// Returns a journal in which etcd works until 01:30.
fn journal() -> String {
    let log = MadeUpLog::of(1).compactions(1800).text();
    log.lines().map(|line| format!("Mar 10 {} db-1 etcd[812]: {line}\n", &line[33..41])).collect()
}

#[test]
fn a_journal_that_goes_on_for_hours_without_etcd_earns_none() {
    let status = |time: &str| {
        diagnose(format!("{}Mar 10 {time} db-1 cron[90]: session opened\n", journal()))
            .verdict
            .status
    };
    assert_eq!((status("01:31:00"), status("09:00:00")), (Status::NoProblemFound, Status::Unknown));
}

#[test]
fn a_journal_whose_header_ends_hours_after_etcd_earns_none() {
    let status = |time: &str| {
        let begin = "-- Logs begin at Mon 2026-03-09 01:00:00 UTC";
        diagnose(format!("{begin}, end at Tue 2026-03-10 {time} UTC. --\n{}", journal()))
            .verdict
            .status
    };
    assert_eq!((status("01:31:00"), status("09:00:00")), (Status::NoProblemFound, Status::Unknown));
}

#[test]
fn a_reboot_or_a_stop_by_systemd_counts_only_after_the_last_line_of_etcd() {
    let reversed = |text: &str| text.lines().rev().map(|line| format!("{line}\n")).collect();
    let stop =
        |time: &str| format!("Mar 10 {time} db-1 systemd[1]: Stopped etcd - key value store.\n");
    for (before, after) in [
        ("-- Reboot --\n".to_owned(), "-- Reboot --\n".to_owned()),
        ("-- Boot 0a1b --\n".to_owned(), "-- Boot 2c3d --\n".to_owned()),
        (stop("00:59:00"), stop("01:31:00")),
    ] {
        let running = format!("{before}{}", journal());
        let ended = format!("{running}{after}");
        for text in [reversed(&running), running] {
            assert_eq!(diagnose(text).verdict.status, Status::NoProblemFound, "{before}");
        }
        for text in [reversed(&ended), ended] {
            assert_ne!(diagnose(text).verdict.status, Status::NoProblemFound, "{after}");
        }
    }
}

/// The length of the logs of the properties, in seconds.
const LENGTH: i64 = 1800;

/// Returns a log with stalls, kills and warnings at random times.
fn eventful_log() -> impl Strategy<Value = MadeUpLog> {
    let event = (0..5_u8, 20..LENGTH - 5);
    prop::collection::vec(event, 0..7).prop_map(|events| {
        events.into_iter().fold(MadeUpLog::of(1), |log, (kind, second)| match kind {
            0 => log.slow_fsyncs(&[second], "2.5s"),
            1 => log.slow_reads(&[second], "6s"),
            2 => log.slow_reads(&[second], "300ms"),
            3 => log.start(second),
            _ => log.line(second, "warn", r#""the gizmo is bent""#),
        })
    })
}

fn is_all_clear(verdict: &Verdict) -> bool {
    matches!(verdict.status, Status::Healthy | Status::NoProblemFound)
}

fn config() -> Config {
    let mut config = Config { cases: 24, ..Config::default() };
    if config.rng_seed == RngSeed::Random {
        config.rng_seed = RngSeed::Fixed(1);
    }
    config
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn shifting_all_times_over_new_year_changes_only_the_times(log in eventful_log(), before in 0..LENGTH) {
        let log = log.compactions(LENGTH);
        let meaning = |verdict: Verdict| {
            let episodes: Vec<_> = verdict.episodes.iter().map(|row| (row.kind, row.state, row.count)).collect();
            (verdict.status, verdict.primary, verdict.impact, verdict.confidence, episodes)
        };
        let new_year: Timestamp = "2027-01-01T00:00:00Z".parse().unwrap();
        let shifted = log.text_from(new_year - SignedDuration::from_secs(before));
        prop_assert_eq!(meaning(diagnose(shifted).verdict), meaning(diagnose(log.text()).verdict));
    }

    #[test]
    fn hours_of_later_writes_end_every_stall_and_crash(log in eventful_log()) {
        let verdict = diagnose(log.compactions(5 * LENGTH).text()).verdict;
        prop_assert!(is_all_clear(&verdict), "{:?}", verdict);
    }

    #[test]
    fn earlier_writes_never_end_a_fault(log in eventful_log()) {
        let stalled = log.compactions(LENGTH).slow_fsyncs(&[LENGTH + 1, LENGTH + 4, LENGTH + 7], "2.5s");
        let verdict = diagnose(stalled.text()).verdict;
        prop_assert!(!is_all_clear(&verdict), "{:?}", verdict);
    }

    #[test]
    fn the_first_word_agrees_with_code_impact_and_confidence(log in eventful_log()) {
        let verdict = diagnose(log.compactions(LENGTH).text()).verdict;
        let is_proved_healthy =
            verdict.primary.is_some_and(Code::is_healthy) && verdict.confidence > Confidence::Low;
        prop_assert_eq!(is_all_clear(&verdict), is_proved_healthy);
        prop_assert!(!is_proved_healthy || verdict.impact == Impact::None);
        prop_assert_eq!(verdict.status == Status::Degraded, verdict.impact == Impact::Degraded);
    }
}

#[test]
fn a_member_with_a_log_is_counted_without_a_member_list() {
    let named = MadeUpLog::of(1).compactions(1200).text();
    let unnamed = named.lines().skip(3).collect::<Vec<_>>().join("\n");
    for log in [named, unnamed] {
        let coverage = diagnose(log).coverage;
        assert_eq!((coverage.members_seen, coverage.members_expected), (1, None));
    }
}
