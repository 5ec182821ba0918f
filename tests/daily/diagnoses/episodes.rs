//! A fault is active, over or recurring according to its times, and the report tells them.

use etcd_triage::{
    diagnosis::{Code, Diagnosis, Impact, State, Status},
    render,
    words::{EN, Words, ZH},
};

use crate::{
    analysis::diagnose_files,
    made_up_log::{ALL_HEALTHY, MadeUpLog},
};

const SLOW_DISK: Code = Code::new("disk.slow-fsync");
const DAY: i64 = 86_400;

fn alone(log: &MadeUpLog) -> Diagnosis {
    diagnose_files(&[("etcd.log", log.text())])
}

/// Diagnoses logs together with healthy answers of all members.
fn with_answers(logs: &[MadeUpLog]) -> Diagnosis {
    let paths = ["db-1.log", "db-2.log", "db-3.log"];
    let mut files: Vec<_> = paths.into_iter().zip(logs.iter().map(MadeUpLog::text)).collect();
    files.push(("terminal.txt", ALL_HEALTHY.to_owned()));
    diagnose_files(&files)
}

fn summary(diagnosis: &Diagnosis, words: &Words) -> String {
    let mut out = Vec::new();
    render::text::write_verdict(diagnosis, words, 100, &mut out).expect("memory can be written");
    String::from_utf8(out).expect("UTF-8").split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn a_member_that_is_killed_every_20_seconds_is_not_healthy_in_between() {
    let killed = (1..=5).fold(MadeUpLog::of(1), |log, n| log.start(n * 20));
    let diagnosis = with_answers(std::slice::from_ref(&killed));
    let verdict = &diagnosis.verdict;
    assert_eq!(
        (verdict.primary, verdict.impact),
        (Some(Code::new("member.down")), Impact::Degraded)
    );
    let told = "etcd on db-1 exited without a stop signal and was started again 5 times, about every \
                20 s, last at 2026-03-10 01:01:40 UTC.";
    assert_eq!(summary(&diagnosis, &EN).matches(told).count(), 1, "{}", summary(&diagnosis, &EN));
    let row = &verdict.episodes[0];
    assert_eq!((row.kind, row.state, row.count), ("crash", "recurring", 5));
    assert_eq!(row.period_us.map(|period| period / 1_000_000), Some(20));

    let later = with_answers(&[killed.compactions(900)]).verdict;
    assert_eq!((later.primary, later.episodes[0].state), (Some(Code::TRANSIENT), "over"));
}

#[test]
fn orderly_restarts_are_no_crashes() {
    let restarted = (1..=4).fold(MadeUpLog::of(1), |log, n| log.stop(n * 200 - 5).start(n * 200));
    let verdict = with_answers(&[restarted]).verdict;
    assert_eq!((verdict.status, verdict.episodes), (Status::Healthy, vec![]));
}

#[test]
fn disks_that_stall_together_are_one_recurring_finding() {
    let logs =
        [1, 2, 3].map(|n| MadeUpLog::of(n).slow_fsyncs(&[100, 190, 280], "4.5s").compactions(300));
    let diagnosis = with_answers(&logs);
    let [finding] =
        &diagnosis.findings.iter().filter(|f| f.code == SLOW_DISK).collect::<Vec<_>>()[..]
    else {
        panic!("{:?}", diagnosis.findings)
    };
    assert_eq!((finding.state, finding.members.len()), (State::Active, 3));
    let told = "Recurring: The disks of db-1, db-2 and db-3 stalled 3 times for up to 4.5 s, about every 90 s";
    assert!(summary(&diagnosis, &EN).contains(told), "{}", summary(&diagnosis, &EN));
}

#[test]
fn slow_fsyncs_of_yesterday_are_told_as_the_past() {
    let log = MadeUpLog::of(1).slow_fsyncs(&[100, 130, 170, 190], "3s");
    assert_eq!(alone(&log.clone().compactions(300)).verdict.primary, Some(SLOW_DISK));
    let diagnosis = alone(&log.compactions(DAY / 4));
    let verdict = &diagnosis.verdict;
    assert_eq!((verdict.status, verdict.primary), (Status::NoProblemFound, Some(Code::TRANSIENT)));
    assert!(verdict.headline.contains("stalled, last at"), "{}", verdict.headline);
}

#[test]
fn stalls_at_the_same_time_of_day_are_noted_and_recur_from_the_third_night() {
    let nights = |count: i64| {
        let seconds: Vec<i64> =
            (0..count).flat_map(|n| [4000, 4040].map(|at| n * DAY + at)).collect();
        let log = MadeUpLog::of(1).slow_reads(&seconds, "12s");
        let end = (count - 1) * DAY + 8000;
        alone(&log.line(end, "info", r#""compact tree index","revision":9"#)).verdict
    };
    let two = nights(2);
    assert_eq!((two.status, two.primary), (Status::NoProblemFound, Some(Code::TRANSIENT)));
    assert!(two.episodes[0].says.contains("at about 02:06 UTC on more than one day"), "{two:?}");
    let three = nights(3);
    assert_eq!((three.status, three.episodes[0].state), (Status::Unknown, "recurring"));
    assert!(
        three.episodes[0].says.contains("3 times for up to 12 s, about every 24 h"),
        "{three:?}"
    );
}

#[test]
fn requests_that_keep_stalling_prevent_a_healthy_verdict_and_name_suspects() {
    let diagnosis =
        with_answers(&[MadeUpLog::of(1).slow_reads(&[60, 180, 300], "5s").compactions(300)]);
    assert_eq!((diagnosis.verdict.status, diagnosis.verdict.primary), (Status::Degraded, None));
    assert!(diagnosis.undecided.iter().any(|gap| gap.code == SLOW_DISK));
    assert!(diagnosis.verdict.headline.starts_with("Requests on db-1 stalled 3 times"));
}

#[test]
fn a_stall_that_made_requests_fail_is_told_when_it_is_over() {
    let timeout = r#""timed out waiting for read index response (local node might have slow network)","timeout":"7s""#;
    let log =
        MadeUpLog::of(1).line(107, "warn", timeout).slow_reads(&[135], "35s").compactions(900);
    let diagnosis = with_answers(&[log]);
    assert_eq!(
        (diagnosis.verdict.status, diagnosis.verdict.primary),
        (Status::Healthy, Some(Code::TRANSIENT))
    );
    let told = "Earlier: Requests on db-1 stalled for 35 s, starting at 2026-03-10 01:01:40 UTC. Some timed out.";
    assert!(summary(&diagnosis, &EN).contains(told), "{}", summary(&diagnosis, &EN));
    assert!(summary(&diagnosis, &ZH).contains("此前："));
}

#[test]
fn a_stall_is_as_long_as_its_timeouts_go_on() {
    let timeout = r#""timed out waiting for read index response (local node might have slow network)","timeout":"7s""#;
    let log = [107, 114, 121, 128, 135].into_iter().fold(MadeUpLog::of(1), |log, second| {
        log.line(second, "warn", timeout).slow_reads(&[second], "7s")
    });
    let told = summary(&with_answers(&[log.compactions(900)]), &EN);
    assert!(
        told.contains("Requests on db-1 stalled for 35 s, starting at 2026-03-10 01:01:40"),
        "{told}"
    );
}

#[test]
fn scattered_requests_of_under_a_second_are_no_episode_but_many_are_a_question() {
    let verdict = |seconds: Vec<i64>| {
        alone(&MadeUpLog::of(1).slow_reads(&seconds, "650ms").compactions(7200)).verdict
    };
    let scattered = verdict((100..7200).step_by(90).collect());
    assert_eq!((scattered.status, scattered.episodes), (Status::NoProblemFound, vec![]));
    assert_eq!(verdict((7000..7200).step_by(4).collect()).primary, None);
}

#[test]
fn one_transfer_of_the_leadership_is_maintenance_and_nine_are_told() {
    let moved = |count: i64| {
        let transfer = r#""a1 [term 2] starts to transfer leadership to a2""#;
        with_answers(&[
            (0..count).fold(MadeUpLog::of(1), |log, n| log.line(100 + n * 4, "info", transfer))
        ])
        .verdict
    };
    assert_eq!((moved(1).primary, moved(1).episodes), (Some(Code::HEALTHY), vec![]));
    let nine = moved(9);
    assert_eq!(nine.primary, Some(Code::new("leader.flapping")));
    assert_eq!((nine.episodes[0].kind, nine.episodes[0].count), ("leader-move", 9));
}

#[test]
fn severe_stalls_that_come_in_groups_recur() {
    let seconds: Vec<i64> = (0..4).flat_map(|hour| [600, 960].map(|at| hour * 3600 + at)).collect();
    let verdict = alone(&MadeUpLog::of(1).slow_fsyncs(&seconds, "9s").compactions(14_100)).verdict;
    assert_eq!((verdict.primary, verdict.episodes[0].count), (Some(SLOW_DISK), 4));
    assert!(verdict.episodes[0].says.contains("about every 60 min"), "{verdict:?}");
}

#[test]
fn restarts_by_the_clock_recur_but_a_nightly_power_off_does_not() {
    let probed = (1..=6).fold(MadeUpLog::of(1), |log, n| log.stop(n * 420 - 5).start(n * 420));
    let verdict = alone(&probed.compactions(2700)).verdict;
    assert_eq!((verdict.primary, verdict.episodes[0].kind), (None, "restart"));
    let switched_off = (1..=4).fold(MadeUpLog::of(1), |log, n| log.start(n * DAY));
    let working = switched_off.line(4 * DAY + 7200, "info", r#""compact tree index","revision":9"#);
    assert_eq!(alone(&working).verdict.status, Status::NoProblemFound);
}

#[test]
fn a_peer_that_is_lost_every_20_minutes_prevents_the_all_clear() {
    let lost = r#""peer became inactive (message send to peer failed)","peer-id":"a2","error":"failed to read a2 on stream Message (EOF)""#;
    let flapping = (1..=6).fold(MadeUpLog::of(1), |log, n| {
        log.line(n * 1200, "warn", lost).line(
            n * 1200 + 3,
            "info",
            r#""peer became active","peer-id":"a2""#,
        )
    });
    let verdict = alone(&flapping.compactions(8100)).verdict;
    assert_ne!(verdict.status, Status::NoProblemFound);
    assert_eq!((verdict.episodes[0].kind, verdict.episodes[0].state), ("peer-loss", "recurring"));
}

#[test]
fn a_severe_stall_is_told_even_if_the_disk_explains_all_others() {
    let log = MadeUpLog::of(1).slow_fsyncs(&[100, 200], "3s").slow_reads(&[100, 200], "3s");
    let kinds = |log: MadeUpLog| -> Vec<&str> {
        alone(&log.compactions(9000)).verdict.episodes.iter().map(|row| row.kind).collect()
    };
    assert_eq!(kinds(log.clone()), ["disk-stall"]);
    assert_eq!(kinds(log.slow_reads(&[5000], "40s")), ["request-stall", "disk-stall"]);
}

#[test]
fn the_impact_beside_a_past_stall_speaks_only_of_the_present() {
    let quiet = MadeUpLog::of(1).compactions(3000);
    assert!(summary(&alone(&quiet), &EN).contains("Impact: none seen."));
    let stalled = quiet.slow_reads(&[135], "35s");
    assert!(summary(&alone(&stalled), &EN).contains("Impact: none now."));
    let answered = with_answers(&[stalled]);
    assert!(summary(&answered, &EN).contains("Impact: none now."));
    assert!(summary(&answered, &ZH).contains("目前没有。"));
}

#[test]
fn a_stall_at_the_beginning_of_a_cut_log_may_be_older() {
    let whole = MadeUpLog::of(1).slow_reads(&[200, 1500], "12s").compactions(4000);
    assert!(!summary(&alone(&whole), &EN).contains("or earlier"));
    let text = whole.text();
    let rest: Vec<&str> = text.lines().skip_while(|line| !line.contains("too long")).collect();
    let cut = diagnose_files(&[("etcd.log", rest.join("\n"))]);
    let told = "first at 2026-03-10 01:03:08 UTC or earlier (already when the log begins), last";
    assert!(summary(&cut, &EN).contains(told), "{}", summary(&cut, &EN));
}

#[test]
fn the_doubt_about_an_all_clear_reads_neither_as_a_cause_nor_as_health() {
    let diagnosis = alone(&MadeUpLog::of(1).compactions(1200));
    let doubt = "This evidence cannot show every fault. Missing: ";
    assert!(diagnosis.undecided[0].why.starts_with(doubt));
    assert!(summary(&diagnosis, &EN).contains(&format!("Likely, but not certain: {doubt}")));
}

#[test]
fn stalls_on_two_nights_make_the_daily_job_the_next_step() {
    let nights = [4000, 4040, DAY + 4000, DAY + 4040];
    let end = r#""compact tree index","revision":9"#;
    let log = MadeUpLog::of(1).slow_reads(&nights, "12s").line(DAY + 8000, "info", end);
    let with_finding = alone(&log.clone().slow_fsyncs(&[4000, 4010, 4020, 4040], "3s"));
    assert!(with_finding.findings[0].steps[0].step.starts_with("Look for a daily job"));
    for diagnosis in [alone(&log), with_finding] {
        let mut out = Vec::new();
        render::text::write(&diagnosis, &EN, 100, &mut out).unwrap();
        let text = String::from_utf8(out).unwrap();
        assert_eq!(text.matches("Look for a daily job around 02:06 UTC").count(), 1, "{text}");
        assert!(text.contains("next: look for a daily job around 02:06 UTC"), "{text}");
    }
}

#[test]
fn the_stalls_of_a_member_are_counted_together_whatever_line_tells_them() {
    let log = MadeUpLog::of(1).slow_fsyncs(&[100, 160], "4s");
    assert_eq!(with_answers(std::slice::from_ref(&log)).verdict.status, Status::Healthy);
    let verdict = with_answers(&[log.slow_reads(&[220], "3s")]).verdict;
    let rows: Vec<_> = verdict.episodes.iter().map(|it| (it.kind, it.state, it.count)).collect();
    assert_eq!((verdict.primary, rows), (Some(SLOW_DISK), vec![("stall", "recurring", 3)]));
}

#[test]
fn lost_connections_count_as_stalls_of_a_member_only_if_they_keep_the_rhythm() {
    const LATE: &str = r#""leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk","to":"a2","heartbeat-interval":"100ms","expected-duration":"200ms","exceeded-duration":"3.9s""#;
    const LOST: &str = r#""peer became inactive (message send to peer failed)","peer-id":"a1","error":"failed to read a1 on stream Message (i/o timeout)""#;
    let told = |paused_at: i64| {
        let peer = [540, 580, 620].into_iter().fold(MadeUpLog::of(2), |log, at| {
            log.line(at, "warn", LOST).line(
                at + 1,
                "info",
                r#""peer became active","peer-id":"a1""#,
            )
        });
        let paused = MadeUpLog::of(1).line(paused_at, "warn", LATE);
        with_answers(&[paused, peer]).verdict.episodes[0].says.clone()
    };
    assert!(
        told(500).starts_with("etcd on db-1 stalled 4 times, about every 40 s"),
        "{}",
        told(500)
    );
    assert!(told(100).starts_with("db-2 lost the connection to db-1 3 times"), "{}", told(100));
}

#[test]
fn a_stall_between_the_samples_of_a_collection_is_not_over() {
    const COMMANDS: &str = "file\tcommand\trc\tstart
metrics-1.txt\tcurl http://10.0.0.1:2379/metrics\t0\t2026-03-10T01:05:00.000Z
metrics-2.txt\tcurl http://10.0.0.1:2379/metrics\t0\t2026-03-10T01:05:15.000Z
";
    let state = |second: i64| {
        let log = MadeUpLog::of(1).slow_reads(&[second], "3s").text();
        let diagnosis = diagnose_files(&[
            ("terminal.txt", ALL_HEALTHY),
            ("nodes/db-1/commands.tsv", COMMANDS),
            ("nodes/db-1/metrics-1.txt", "etcd_server_has_leader 1\netcd_mvcc_put_total 5\n"),
            ("nodes/db-1/metrics-2.txt", "etcd_server_has_leader 1\netcd_mvcc_put_total 9\n"),
            ("nodes/db-1/etcd.log", log.as_str()),
        ]);
        diagnosis.verdict.episodes[0].state
    };
    assert_eq!([state(250), state(308)], ["over", "active"]);
}

#[test]
fn a_log_that_begins_with_a_recent_restart_shows_no_impact_only_since_then() {
    let told = |log: MadeUpLog| summary(&with_answers(&[log]), &EN);
    assert!(told(MadeUpLog::of(1)).contains("Impact: none seen since etcd last started."));
    let founding = r#""starting local member","local-member-id":"a1","cluster-id":"c1""#;
    assert!(told(MadeUpLog::of(1).line(0, "info", founding)).contains("Impact: none seen."));
}

#[test]
fn a_failed_start_is_not_counted_among_later_crashes() {
    let failure = r#""listener failed","error":"tls: failed to parse private key""#;
    let log = MadeUpLog::of(1).line(2, "fatal", failure);
    let log = (1..=4).fold(log, |log, n| log.start(n * 20));
    let episodes = with_answers(&[log]).verdict.episodes;
    assert_eq!((episodes[0].kind, episodes[0].count), ("crash", 3));
}
