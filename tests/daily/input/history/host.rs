//! The history of a host: sar's reports and the runs of jobs.

use etcd_triage::{
    facts::Facts,
    recording::{Signal, format::Origin},
};
use serde_json::json;

use super::{Files, covered, facts_of, file, members, owners};
use crate::{
    analysis::{diagnose_files, read_files},
    made_up_history::{HOUR_MS, START_MS},
};

/// Returns a bundle of `db-2` with a file in its history. With `has_zone`, it shows that the host's
/// clock is eight hours ahead of UTC.
fn collected(name: &str, text: &str, has_zone: bool) -> Files {
    let row = json!({
        "path": "nodes/db-2/host/clock.txt", "kind": "host", "argv": ["timedatectl", "status"],
        "state": "collected", "exit_code": 0, "started": "2026-03-03T00:00:00Z",
    });
    let manifest = json!({
        "format": "etcd-triage/bundle/1.0", "host": "db-2", "started": "2026-03-03T00:00:00Z",
        "rows": [row],
    });
    let mut files = members();
    files.push(file("b/manifest.json", manifest.to_string()));
    files.push(file(&format!("b/nodes/db-2/history/{name}"), text));
    let zone = if has_zone { "Time zone: Asia/Shanghai (CST, +0800)\n" } else { "" };
    let clock =
        format!("Universal time: Tue 2026-03-03 00:00:00 UTC\n{zone}NTP synchronized: yes\n");
    files.push(file("b/nodes/db-2/host/clock.txt", clock));
    files
}

const SADF: &str = "\
# hostname;interval;timestamp;CPU;%user;%nice;%system;%iowait;%steal;%idle
vm;600;2026-03-02 00:10:00 UTC;-1;10.00;0.00;5.00;1.00;60.00;24.00
vm;600;2026-03-02 00:20:01 UTC;-1;10.00;0.00;5.00;1.00;0.00;84.00
vm;-1;2026-03-02 00:25:00 UTC;LINUX-RESTART\t(2 CPU)
vm;600;2026-03-02 00:40:00 UTC;-1;10.00;0.00;5.00;1.00;0.00;84.00
# hostname;interval;timestamp;tps;rtps;wtps;bread/s;bwrtn/s
vm;600;2026-03-02 00:10:00 UTC;9.00;0.00;9.00;0.00;9000.00
vm;600;2026-03-02 00:20:01 UTC;9.00;0.00;9.00;0.00;20.00
# hostname;interval;timestamp;DEV;tps;rkB/s;wkB/s;dkB/s;areq-sz;aqu-sz;await;%util
vm;600;2026-03-02 00:10:00 UTC;vda;1.00;0.00;4000.00;0.00;4.00;0.00;9.00;50.00
vm;600;2026-03-02 00:10:00 UTC;vdb;1.00;0.00;500.00;0.00;4.00;0.00;1.00;2.00
vm;600;2026-03-02 00:20:01 UTC;vda;1.00;0.
vm;2147483647;0001-01-01 00:00:00 UTC;vda;1.00;0.00;inf;0.00;4.00;0.00;1.00;NaN
";

#[test]
fn sadf_gives_the_signals_of_the_host_with_its_busiest_disk_and_no_signs() {
    let evidence = read_files(&collected("sar_sa02.txt", SADF, false));
    let series = &evidence.facts.series[0];
    assert_eq!((series.origin, series.step_ms), (Origin::Sar, 600_000));
    assert_eq!(owners(&evidence.facts), [Some("db-2".to_owned())]);
    let minute = |minutes: i64| START_MS + minutes * 60_000;
    assert_eq!(covered(series), [(START_MS, minute(20) + 1000), (minute(30), minute(40))]);
    let signals = [Signal::CpuTotalMs, Signal::CpuBusyMs, Signal::CpuStealMs, Signal::DiskBusyMs];
    let first = &series.steps[0];
    assert_eq!(signals.map(|it| first.interval.amount(it)), [600_000, 90_000, 360_000, 300_000]);
    let written = series.steps.iter().map(|step| step.interval.get(Signal::DiskKibWritten));
    assert_eq!(written.collect::<Vec<_>>(), [Some(2_400_000), Some(6000), None]);
    assert!(first.quote.excerpt().raw().contains(";vda;"));
    let row = evidence.entries.iter().find(|row| row.kinds == ["history of sar"]).unwrap();
    assert_eq!(row.missed.len(), 2);
    let alone = read_files(&[("sent.csv", SADF)]);
    assert_eq!(owners(&alone.facts), [None]);
    assert!(alone.facts.members.is_empty());
    assert!(diagnose_files(&[("sent.csv", SADF)]).findings.is_empty());
}

#[test]
fn the_text_of_sar_needs_a_zone_and_a_clear_date() {
    let report = |date: &str| {
        format!(
            "Linux 5.14.0 (db-2) \t{date} \t_x86_64_\t(2 CPU)\n\n\
             11:40:00 PM  CPU  %user  %nice  %system  %iowait  %steal  %idle\n\
             11:50:00 PM  all  10.00   0.00     5.00     1.00    0.00  84.00\n\
             11:50:00 PM    0  90.00   0.00     5.00     1.00    0.00   4.00\n\
             12:00:00 AM  all  20.00   0.00     5.00     1.00    0.00  74.00\n\
             Average:     all  15.00   0.00     5.00     1.00    0.00  79.00\n"
        )
    };
    let read = |name, date, has_zone| facts_of(&collected(name, &report(date), has_zone)).series;
    for (name, date, day) in [("sar.txt", "2026-03-02", 0), ("other.txt", "02/28/2026", -2)] {
        let series = read(name, date, true).remove(0);
        let midnight = START_MS + (day * 24 + 16) * HOUR_MS;
        assert_eq!(covered(&series), [(midnight - 1_200_000, midnight)]);
        let busy = series.steps.iter().map(|step| step.interval.amount(Signal::CpuBusyMs));
        assert_eq!(busy.collect::<Vec<_>>(), [90_000, 150_000]);
    }
    assert!(read("sar.txt", "2026-03-02", false).is_empty());
    assert!(read("sar.txt", "03/02/2026", true).is_empty());
}

/// Lists each run with its start and end in seconds after 2026-03-02 00:00 UTC.
fn runs(facts: &Facts) -> Vec<(&str, i64, Option<i64>)> {
    let seconds = |at_ms: i64| (at_ms - START_MS) / 1000;
    let jobs = facts.jobs.iter().flat_map(|host| &host.jobs);
    let runs = jobs.flat_map(|job| job.runs.iter().map(|run| (job.name.raw(), run)));
    runs.map(|(name, run)| (name, seconds(run.from_ms), run.to_ms.map(seconds))).collect()
}

#[test]
fn units_and_timers_give_runs_but_no_log() {
    let lines = [
        (1, "Starting backup.service - Nightly backup..."),
        (2, "Started etcd.service."),
        (3, "etcd.service: Failed with result 'oom-kill'."),
        (4, "Started session-4.scope - Session 4 of User root."),
        (5, "Starting user@0.service..."),
        (6, "Started etcd-defrag.service."),
        (9, "backup.service: Deactivated successfully."),
        (9, "Finished backup.service."),
        (10, "Starting old.service..."),
        (12, "Started old.service."),
        (20, "Starting old.service..."),
        (23, "Started old.service."),
    ];
    let line = |(at, text)| format!("2026-03-02T00:00:{at:02}+0000 db-2 systemd[1]: {text}\n");
    let units = lines.map(line).concat() + "2026-03-02T00:00:30+0000 db-2 systemd[1]: Starting ba";
    let timers = "\
NEXT                        LEFT LAST                        PASSED UNIT         ACTIVATES
Tue 2026-03-03 00:00:00 UTC 9h   Mon 2026-03-02 00:00:00 UTC 9h ago backup.timer backup.service
Tue 2026-03-03 00:00:00 UTC 9h   -                           -      never.timer  never.service
n/a                         n/a  Mon 2026-03-02 08:01:00 +08 9h ago once.timer   once.service

3 timers listed.
";
    let mut files = collected("jobs-units.txt", &units, false);
    files.push(file("b/nodes/db-2/history/jobs-timers.txt", timers));
    files.push(file("c/nodes/db-2/history/jobs-units.txt", &units));
    let evidence = read_files(&files);
    let expected = [
        ("backup.service", 1, Some(9)),
        ("etcd-defrag.service", 6, None),
        ("old.service", 10, Some(12)),
        ("old.service", 20, Some(23)),
        ("once.service", 60, None),
    ];
    assert_eq!(runs(&evidence.facts), expected);
    assert_eq!(evidence.facts.jobs[0].member, Some(1));
    assert!(evidence.facts.logs.is_empty() && evidence.facts.not_understood.is_empty());
    assert_eq!(diagnose_files(&files).verdict.primary, diagnose_files(&members()).verdict.primary);
}

#[test]
fn cron_lines_without_year_and_zone_take_them_from_the_collection() {
    let text = "\
Dec 31 08:00:00 db-2 CROND[4]: (root) CMD (LANG=C /opt/report --password x)
Mar  2 08:17:01 db-2 CROND[7]: (-) CMD (cron.hourly)
Mar  2 08:17:41 db-2 CROND[6]: (-) CMDEND (cron.hourly)
Mar  2 08:18:00 db-2 CROND[8]: (-) CMD (unknown)
2026-03-02T00:20:00.123456+00:00 db-2 CRON[9]: (-) CMD (sync.sh)
";
    let dated = ("sync.sh", 1200, None);
    let facts = facts_of(&collected("jobs-cron-file.txt", text, true));
    let expected = [("cron.hourly", 1021, Some(1061)), ("report", -61 * 86_400, None), dated];
    assert_eq!(runs(&facts), expected);
    assert!(facts.jobs[0].jobs.iter().all(|job| job.is_cron));
    assert_eq!(runs(&facts_of(&collected("jobs-cron-file.txt", text, false))), [dated]);
}

#[test]
fn a_unit_that_starts_with_the_host_is_no_job() {
    let units = "\
2026-03-02T00:00:01+0000 db-2 systemd[1]: Starting systemd-tmpfiles-setup.service...
2026-03-02T00:00:04+0000 db-2 systemd[1]: Started cron.service.
2026-03-02T00:05:00+0000 db-2 systemd[1]: Started backup.service.
";
    let evidence = read_files(&collected("jobs-units.txt", units, false));
    assert_eq!(runs(&evidence.facts), [("backup.service", 300, None)]);
}
