//! Exported series keep their history, or the report says what was not used.

#![expect(clippy::unwrap_used, reason = "a failure here fails the test, with its place")]

use etcd_triage::diagnosis::Diagnosis;
use jiff::Timestamp;

use crate::analysis::{diagnose_file, diagnose_files};

const METRIC: &str = "etcd_disk_wal_fsync_duration_seconds";
const LOCAL: &str = "%Y-%m-%d %H:%M:%S";
const MILLIS: &str = "%s000";

/// Yields the time, sum and count of 20 scrapes. Three of them include a stall.
fn scrapes(format: &str, stall_secs: f64) -> impl Iterator<Item = (String, f64, i32)> {
    (1..=20).map(move |n| {
        let at = Timestamp::from_second(1_795_659_240 + i64::from(n) * 15).unwrap();
        let sum = f64::from(n) * 0.125 + f64::from(n / 6) * stall_secs;
        (at.strftime(format).to_string(), sum, n * 40)
    })
}

fn name(part: &str) -> String {
    format!(r#""{METRIC}_{part}{{instance=""10.0.0.1:2379""}}""#)
}

fn wide(format: &str, stall_secs: f64) -> String {
    let rows =
        scrapes(format, stall_secs).map(|(at, sum, count)| format!("{at},{sum},{count}\r\n"));
    format!("\"Time\",{},{}\r\n{}", name("sum"), name("count"), rows.collect::<String>())
}

fn long(format: &str, row: impl Fn(&str, &str, f64) -> String) -> String {
    let both = |(at, sum, count): (String, f64, i32)| {
        row(&at, "sum", sum) + &row(&at, "count", count.into())
    };
    scrapes(format, 5.0).map(both).collect()
}

#[track_caller]
fn assert_says(diagnosis: &Diagnosis, words: &str) {
    let all = serde_json::to_string(diagnosis).unwrap();
    assert!(all.contains(words), "{words}: {all}");
}

fn has_stalls(diagnosis: &Diagnosis) -> bool {
    diagnosis.history.as_ref().is_some_and(|history| !history.patterns.is_empty())
}

#[test]
fn every_shape_of_grafanas_csv_shows_the_stalls() {
    let old = long("%Y-%m-%dT%H:%M:%S+00:00", |at, part, n| format!("{};{at};{n}\n", name(part)));
    let explored = long(MILLIS, |at, part, n| format!("{at},{METRIC}_{part},10.0.0.1:2379,{n}\n"));
    for table in [
        wide(MILLIS, 5.0),
        wide(MILLIS, 5.0).replace(',', "\t") + "1795659555000\tnull\t\n",
        format!("\u{feff}sep=,\r\n{}", wide(LOCAL, 5.0)),
        format!("sep=;\nSeries;Time;Value\n{old}"),
        format!("\"Time\",\"__name__\",\"instance\",\"Value\"\n{explored}"),
    ] {
        let headline = diagnose_file("panel.csv", &table).verdict.headline;
        assert!(headline.contains("stalled 3 times"), "{headline}\n{table}");
    }
}

#[test]
fn quiet_sums_show_no_stall_and_say_what_they_may_hide() {
    let diagnosis = diagnose_file("panel.csv", wide(MILLIS, 0.5));
    assert!(!has_stalls(&diagnosis));
    assert_says(&diagnosis, "has no `_bucket` series");
}

#[test]
fn local_times_are_used_only_if_nothing_else_is_dated() {
    let table = wide(LOCAL, 5.0);
    assert_says(&diagnose_file("panel.csv", &table), "as if they were UTC");
    let log = "2026-11-26T02:14:00+0000 db-1 etcd[7]: ready to serve client requests\n";
    let both = diagnose_files(&[("panel.csv", table.as_str()), ("etcd.log", log)]);
    assert!(!has_stalls(&both));
    assert_says(&both, "only its first and last row");
}

#[test]
fn rounded_counters_are_not_taken_for_stalls() {
    for unit in ["", " s", " K"] {
        let rows =
            scrapes(LOCAL, 5.0).map(|(at, sum, n)| format!("{at},{:.0}{unit},{n}\n", sum + 500.0));
        let table = format!("Time,{},{}\n{}", name("sum"), name("count"), rows.collect::<String>());
        let diagnosis = diagnose_file("panel.csv", table);
        assert!(!has_stalls(&diagnosis));
        assert_says(&diagnosis, "rounded values");
    }
}

#[test]
fn a_size_is_read_with_its_unit() {
    let table = "Time,\"etcd_mvcc_db_total_size_in_bytes{instance=\"\"10.0.0.1:2379\"\"}\"\n\
        2026-11-26 02:14:00,900 MiB\n2026-11-26 02:15:00,1.50 GiB\n";
    assert_says(&diagnose_file("panel.csv", table), "1610612736");
}

#[test]
fn a_format_that_loses_its_history_says_so() {
    let dump =
        long(MILLIS, |at, part, n| format!("{METRIC}_{part}{{instance=\"a:2379\"}} {n} {at}\n"));
    assert_says(&diagnose_file("dump.txt", dump), "only the first and last value");
}

#[test]
fn unusable_files_of_sar_get_the_command_that_converts_them() {
    let binary = [b"\x96\xd5\x75\x21".as_slice(), &[0; 400]].concat();
    assert_says(&diagnose_file("sa01", binary), "sadf -d FILE");
    let text = "Linux 5.14.0 (db-1) \t11/26/2026 \t_x86_64_\t(4 CPU)\n\n\
        02:00:01 CPU %user %nice %system %iowait %steal %idle\n\
        02:10:01 all 1.00 0.00 1.00 55.00 0.00 43.00\n";
    assert_says(&diagnose_file("sar26", text), "sadf -d FILE");
}
