//! Measurements over time give episodes, their cause and period, and the program behind them.

use etcd_triage::{
    analyze::checklist,
    diagnosis::{CheckResult, Code, Confidence, Diagnosis, PatternRow, State},
    recording::{
        Sample, Signal,
        format::{Header, Note, Record, Usage, Writer},
    },
    words::{EN, ZH},
};

use crate::{
    analysis::{diagnose_files, read_files},
    made_up_log::{ALL_HEALTHY, MadeUpLog},
};

/// 2026-01-05T00:00:00Z.
const START_SECS: i64 = 1_767_571_200;

/// What happens between two rows, beyond the normal work of a member.
#[derive(Default)]
struct Events {
    increases: Vec<(Signal, i64)>,
    values: Vec<(Signal, i64)>,
    users: Vec<Usage>,
    is_missing: bool,
}

fn writer(unit: &str, kib_written: u64) -> Usage {
    Usage { program: "tar".into(), unit: Some(unit.into()), kib_written, ..Usage::default() }
}

/// Writes a recording with a row every `step` seconds. `at` gives the events of the step that begins
/// at a second.
fn recording(host: &str, secs: i64, step: i64, at: impl Fn(i64) -> Events) -> (String, String) {
    let (mut out, mut text) = (Writer::default(), String::new());
    let header = Header {
        host: host.into(),
        device: Some("sdb".into()),
        step_ms: 2000,
        max_distance_ms: 30_000,
        sees_all_processes: true,
        ..Header::default()
    };
    out.write(&Record::Header(header), &mut text);
    let mut totals = Sample::new(0);
    for second in (-step..secs).step_by(usize::try_from(step).expect("a positive step")) {
        let events = if second < 0 { Events::default() } else { at(second) };
        let normal = [(Signal::Fsyncs, 10), (Signal::FsyncMs, 20), (Signal::ClientKibSent, 50)];
        let quiet = Signal::ALL.iter().filter(|one| one.name().contains("_over_"));
        let more = [
            Signal::EtcdCpuWaitMs,
            Signal::LeaderChanges,
            Signal::SlowApplies,
            Signal::DiskKibWritten,
            Signal::PeerDisconnects,
        ];
        let all = (normal.into_iter().map(|(signal, rate)| (signal, rate * step)))
            .chain(quiet.copied().chain(more).map(|signal| (signal, 0)));
        for (signal, increase) in all.chain(events.increases) {
            totals.set(signal, totals.get(signal).unwrap_or_default() + increase);
        }
        totals.at_ms = (START_SECS + second + step) * 1000;
        let mut sample = totals.clone();
        let usual = [(Signal::Up, 1), (Signal::HasLeader, 1), (Signal::ActivePeers, 2)];
        usual
            .into_iter()
            .chain(events.values)
            .for_each(|(signal, value)| sample.set(signal, value));
        if !events.is_missing {
            out.write(&Record::Sample(Box::new(sample)), &mut text);
            let innocent = writer("indexer.service", 4096 * step.unsigned_abs());
            for usage in events.users.into_iter().chain([innocent]) {
                out.write(&Record::Usage(usage), &mut text);
            }
        }
    }
    (format!("nodes/{host}/history/watch-1.recording"), text)
}

fn quiet(host: &str, secs: i64) -> (String, String) {
    recording(host, secs, 2, |_| Events::default())
}

/// Ten seconds of every two minutes, from the first minute on.
fn is_fault(second: i64) -> bool {
    (60..70).contains(&(second % 120))
}

fn during(is_bad: bool, events: Events) -> Events {
    if is_bad { events } else { Events::default() }
}

fn disk_stall(secs: i64) -> Events {
    let slow = [Signal::FsyncsOver128Ms, Signal::FsyncsOver512Ms, Signal::FsyncsOver1024Ms];
    let mut increases = slow.map(|signal| (signal, 1)).to_vec();
    increases.extend([(Signal::FsyncMs, secs * 1000), (Signal::DiskKibWritten, secs * 50_000)]);
    Events { increases, ..Events::default() }
}

fn backup(secs: i64) -> Events {
    Events {
        users: vec![writer("backup.service", secs.unsigned_abs() * 48_828)],
        ..disk_stall(secs)
    }
}

/// Diagnoses a cluster in which db-2 has these events, and all members are healthy at the end.
fn cluster(secs: i64, at: impl Fn(i64) -> Events) -> Diagnosis {
    let answers = ("terminal.txt".to_owned(), ALL_HEALTHY.to_owned());
    diagnose_files(&[
        quiet("db-1", secs),
        recording("db-2", secs, 2, at),
        quiet("db-3", secs),
        answers,
    ])
}

fn only_pattern(diagnosis: &Diagnosis) -> &PatternRow {
    let patterns = &diagnosis.history.as_ref().expect("a history").patterns;
    assert_eq!(patterns.len(), 1, "{patterns:#?}");
    patterns.first().expect("one pattern")
}

#[test]
fn an_hourly_stall_is_told_with_its_minute_and_its_writer() {
    let is_stall = |second: i64| (1020..1060).contains(&(second % 3600));
    let files = [recording("db-2", 6 * 3600, 10, |second| during(is_stall(second), backup(10)))];
    let diagnosis = diagnose_files(&files);
    assert_eq!(diagnosis.verdict.primary, Some(Code::new("disk.slow-fsync")));
    assert_eq!(
        diagnosis.verdict.headline,
        "The disk of db-2 stalls for 40 s every hour at :17 (6 of 6 hours), last at \
         2026-01-05T05:16:54Z. Each time, backup.service wrote about 2.0 GB to that disk."
    );
    let chinese = etcd_triage::analyze::judge(&read_files(&files), &ZH).verdict.headline;
    assert!(chinese.contains("每小时第 17 分") && chinese.contains("backup.service"), "{chinese}");
}

#[test]
fn a_program_that_always_runs_is_not_named() {
    let diagnosis = cluster(600, |second| during(is_fault(second), disk_stall(2)));
    let pattern = only_pattern(&diagnosis);
    assert_eq!((pattern.period_us, &pattern.suspect), (Some(120_000_000), &None));
}

#[test]
fn one_episode_is_over_and_its_writer_may_be_a_coincidence() {
    let diagnosis = cluster(600, |second| during((60..70).contains(&second), backup(2)));
    let says = &only_pattern(&diagnosis).says;
    assert!(says.contains("At the same time, backup.service") && !says.contains("Each"), "{says}");
    assert_eq!(diagnosis.verdict.primary, Some(Code::TRANSIENT));
}

#[test]
fn three_episodes_recur_but_have_no_period() {
    let diagnosis = cluster(400, |second| during(is_fault(second), disk_stall(2)));
    let pattern = only_pattern(&diagnosis);
    assert_eq!((pattern.count, pattern.state, pattern.period_us), (3, "recurring", None));
}

#[test]
fn a_fault_is_over_after_two_missed_episodes_but_not_after_a_gap() {
    let stalls = |second| during(second < 600 && is_fault(second), disk_stall(2));
    let state = |diagnosis: Diagnosis| diagnosis.findings.first().map(|finding| finding.state);
    assert_eq!(state(cluster(700, stalls)), Some(State::Active));
    assert_eq!(state(cluster(1200, stalls)), Some(State::Recovered));
    let gap = cluster(1200, |second| Events {
        is_missing: (600..1150).contains(&second),
        ..stalls(second)
    });
    let says = &gap.history.as_ref().unwrap().says;
    assert!(says.contains("There is no data on db-2 for 9 min"), "{says}");
    assert_eq!(state(gap), Some(State::Active));
}

#[test]
fn causes_that_also_make_fsyncs_slow_are_not_blamed_on_the_disk() {
    let with = |increases: &[(Signal, i64)], values: &[(Signal, i64)]| {
        let diagnosis = cluster(600, |second| {
            let mut events = disk_stall(2);
            events.increases.extend(increases);
            events.values.extend(values);
            during(is_fault(second), events)
        });
        let pattern = only_pattern(&diagnosis);
        assert_eq!(pattern.members, ["db-2"]);
        (pattern.kind, diagnosis.verdict.primary.map(Code::as_str))
    };
    assert_eq!(with(&[], &[(Signal::EtcdPaused, 1)]), ("pause", Some("cpu.starvation")));
    assert_eq!(
        with(&[(Signal::EtcdCpuWaitMs, 5000)], &[]),
        ("cpu-shortage", Some("cpu.starvation"))
    );
    assert_eq!(
        with(&[(Signal::ClientKibSent, 100_000), (Signal::SlowApplies, 10)], &[]),
        ("large-lists", Some("load.expensive-requests"))
    );
}

#[test]
fn a_member_that_alone_loses_its_leader_is_cut_off() {
    let leaderless = || Events { values: vec![(Signal::HasLeader, 0)], ..Events::default() };
    let diagnosis = cluster(600, |second| during(is_fault(second), leaderless()));
    assert_eq!(diagnosis.verdict.primary, Some(Code::new("net.partition")));

    // Without the other members, they may all have failed instead.
    let alone = recording("db-2", 600, 2, |second| during(is_fault(second), leaderless()));
    let diagnosis = diagnose_files(&[alone, ("terminal.txt".into(), ALL_HEALTHY.to_owned())]);
    assert_eq!(only_pattern(&diagnosis).kind, "network-loss");
    assert_eq!(diagnosis.verdict.confidence, Confidence::Low);

    // A short time without a leader also follows a stall of the leader.
    let short = recording("db-2", 600, 2, |second| during(second % 120 == 60, leaderless()));
    let diagnosis = diagnose_files(&[short, ("terminal.txt".into(), ALL_HEALTHY.to_owned())]);
    assert_eq!((only_pattern(&diagnosis).kind, diagnosis.verdict.primary), ("election", None));
    assert_eq!(diagnosis.undecided.first().unwrap().ask, "etcd-triage watch");
}

#[test]
fn stalls_do_not_explain_a_stop_on_request() {
    let begin = jiff::Timestamp::from_second(START_SECS).unwrap();
    let ps = "root@db-2:~# ps -C etcd\n    PID TTY          TIME CMD\n";
    let answers = ALL_HEALTHY.replace(
        "healthy: successfully committed proposal: took = 2.4ms",
        "unhealthy: failed to connect: dial tcp 10.0.0.2:2379: connect: connection refused",
    );
    let log = crate::made_up_log::MadeUpLog::of(2);
    for (log, is_explained) in [(log.clone(), true), (log.stop(610), false)] {
        let diagnosis = diagnose_files(&[
            recording("db-2", 600, 2, |second| during(is_fault(second), disk_stall(2))),
            ("nodes/db-2/journal/etcd.log".into(), log.text_from(begin)),
            ("nodes/db-2/host/ps.txt".into(), ps.into()),
            ("terminal.txt".into(), answers.clone()),
        ]);
        let down = diagnosis.findings.iter().find(|it| it.code == Code::MEMBER_DOWN).unwrap();
        assert_eq!(down.explained_by.is_some(), is_explained);
    }
}

#[test]
fn an_old_recording_is_not_the_present() {
    let old = recording("db-2", 600, 2, |second| during(is_fault(second), disk_stall(2)));
    let today = r#"{"level":"info","ts":"2026-03-05T00:00:00.000Z","msg":"ready to serve client requests"}"#;
    let diagnosis =
        diagnose_files(&[old, ("nodes/db-2/journal/etcd.log".into(), today.to_owned())]);
    assert_eq!(only_pattern(&diagnosis).state, "over");
    assert!(diagnosis.history.unwrap().says.contains("since then were not measured"));
}

#[test]
fn a_slow_answer_alone_is_no_episode() {
    let slow = || Events { values: vec![(Signal::AnswerMs, 1500)], ..Events::default() };
    let diagnosis = cluster(600, |second| during(is_fault(second), slow()));
    assert_eq!(diagnosis.history.unwrap().patterns, []);
}

#[test]
fn scattered_slow_fsyncs_are_no_episode() {
    let slow = || Events { increases: vec![(Signal::FsyncsOver128Ms, 1)], ..Events::default() };
    let diagnosis = cluster(600, |second| during(second % 14 == 0, slow()));
    assert_eq!(diagnosis.history.unwrap().patterns, []);
    assert_eq!(diagnosis.verdict.primary, Some(Code::HEALTHY));
}

#[test]
fn a_gap_is_told_with_its_reason() {
    let missing = |second| Events { is_missing: (100..200).contains(&second), ..Events::default() };
    let (path, mut text) = recording("db-2", 300, 2, missing);
    let note =
        Note { at_ms: (START_SECS + 200) * 1000, what: Note::DISK_FULL.into(), detail: None };
    Writer::default().write(&Record::Note(note), &mut text);
    let says = diagnose_files(&[(path, text)]).history.unwrap().says;
    assert!(says.contains("from 2026-01-05T00:01:40Z: the recorder's disk was full."), "{says}");
}

#[test]
fn the_signal_that_moves_first_is_named_only_if_samples_lie_between() {
    let writes =
        || Events { increases: vec![(Signal::DiskKibWritten, 90_000)], ..Events::default() };
    let early = cluster(600, |second| match second % 120 {
        50..60 => writes(),
        _ => during(is_fault(second), disk_stall(2)),
    });
    let order = only_pattern(&early).moved_first.clone().unwrap();
    assert!(
        order.starts_with("First sign: more writes to the disk, about 9 s before slow"),
        "{order}"
    );
    let together = cluster(600, |second| during(is_fault(second), disk_stall(2)));
    assert_eq!(only_pattern(&together).moved_first, None);
}

#[test]
fn a_job_is_named_if_it_runs_in_the_episodes_and_not_between_them() {
    let line = |minute: i64, program: &str| {
        format!("2026-01-05T00:{minute:02}:00+0000 db-2 CRON[4711]: (-) CMD ({program})\n")
    };
    let runs = (0..50).flat_map(|minute| {
        [line(minute, "ping.sh")]
            .into_iter()
            .chain((minute % 10 == 1).then(|| line(minute, "dump.sh")))
    });
    let stalls = |second| during((62..72).contains(&(second % 600)), disk_stall(2));
    let jobs = ("nodes/db-2/history/jobs-cron.txt".to_owned(), runs.collect());
    let diagnosis = diagnose_files(&[recording("db-2", 3000, 2, stalls), jobs]);
    let says = &only_pattern(&diagnosis).says;
    assert!(says.ends_with("Each time, the job dump.sh ran."), "{says}");
}

#[test]
fn a_long_recording_gets_a_close_view_of_its_worst_episode() {
    let length = |second: i64| if second / 3600 == 1 { 60 } else { 20 };
    let is_stall = |second: i64| (1020..1020 + length(second)).contains(&(second % 3600));
    let files = [recording("db-2", 3 * 3600, 10, |second| during(is_stall(second), backup(10)))];
    let (_, close) = diagnose_files(&files).charts.and_then(|it| it.close).expect("a close view");
    let worst_ms = (START_SECS + 3600 + 1050) * 1000;
    assert!((close.range.from..close.range.to).contains(&worst_ms), "{:?}", close.range);
    assert!(close.range.length() < 300_000, "{:?}", close.range);
}

#[test]
fn a_stall_that_only_the_log_shows_counts_if_it_keeps_the_rhythm() {
    let pattern = |read_at: i64| {
        let log = MadeUpLog::of(2).slow_reads(&[read_at], "3s");
        let log = log.text_from(jiff::Timestamp::from_second(START_SECS).unwrap());
        let diagnosis = diagnose_files(&[
            recording("db-2", 320, 2, |at| during(at < 200 && is_fault(at), disk_stall(2))),
            ("nodes/db-2/journal/etcd.log".to_owned(), log),
            ("terminal.txt".to_owned(), ALL_HEALTHY.to_owned()),
        ]);
        let pattern = only_pattern(&diagnosis);
        (pattern.count, pattern.state, pattern.says.contains("1 of these is counted by its timing"))
    };
    assert_eq!([pattern(303), pattern(240)], [(3, "recurring", true), (2, "over", false)]);
}

#[test]
fn a_duration_that_is_counted_in_samples_is_a_range() {
    for (secs, told) in [(6, "paused for 2 s to 6 s"), (2, "paused for at most 2 s")] {
        let paused = || Events { values: vec![(Signal::EtcdPaused, 1)], ..Events::default() };
        let diagnosis = cluster(200, |second| during((60..60 + secs).contains(&second), paused()));
        let says = &only_pattern(&diagnosis).says;
        assert!(says.contains(told), "{says}");
    }
}

#[test]
fn jobs_that_start_together_are_all_named_and_none_is_blamed() {
    let lines = |minute: i64| {
        let line =
            |job| format!("2026-01-05T00:{minute:02}:00+0000 db-2 CRON[47]: (-) CMD ({job})\n");
        ["audit.sh", "dump.sh"].map(line).concat()
    };
    let jobs = ("nodes/db-2/history/jobs-cron.txt".to_owned(), [1, 11, 21].map(lines).concat());
    let stalls = |second| during((62..72).contains(&(second % 600)), disk_stall(2));
    let diagnosis = diagnose_files(&[recording("db-2", 1800, 2, stalls), jobs]);
    let pattern = only_pattern(&diagnosis);
    assert!(pattern.says.ends_with("the jobs audit.sh and dump.sh ran."), "{}", pattern.says);
    assert_eq!(pattern.suspect, None);
}

#[test]
fn stalled_commits_fail_their_own_check_and_not_that_of_fsyncs() {
    let slow = || Events { increases: vec![(Signal::CommitsOver1024Ms, 1)], ..Events::default() };
    let files = [recording("db-2", 400, 2, |second| during(is_fault(second), slow()))];
    let checks = checklist(&read_files(&files), &diagnose_files(&files), &EN).checks;
    let fails = |id: &str| checks.iter().any(|it| it.id == id && it.result == CheckResult::Failed);
    assert_eq!((fails("commit"), fails("fsync")), (true, false));
}

#[test]
fn the_samples_of_a_failing_member_are_not_called_quiet() {
    let is_called_quiet = |answers: String| {
        let diagnosis = diagnose_files(&[quiet("db-2", 60), ("health.txt".to_owned(), answers)]);
        diagnosis.history.unwrap().says.contains("no episode")
    };
    assert!(is_called_quiet(ALL_HEALTHY.to_owned()));
    assert!(!is_called_quiet(ALL_HEALTHY.replace(
        "healthy: successfully committed proposal: took = 2.4ms",
        "unhealthy: failed to commit proposal: context deadline exceeded",
    )));
}
