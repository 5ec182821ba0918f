//! A report states a measurement no more exactly than its samples allow.

use etcd_triage::{diagnosis::Diagnosis, render, words::EN};
use serde_json::json;

use super::consistency::{first_page, fsyncs};
use crate::{
    analysis::{diagnose_file, diagnose_files},
    made_up_log::{ALL_HEALTHY, MadeUpLog},
    violations::violations,
};

/// Diagnoses a cluster in which db-2 has had this many fsyncs, all of nearly a second.
fn slow_disk(samples: u32) -> Diagnosis {
    diagnose_files(&[
        ("terminal.txt", ALL_HEALTHY.to_owned()),
        ("nodes/db-1/metrics.txt", fsyncs(4000, 0, 1)),
        ("nodes/db-2/metrics.txt", fsyncs(0, samples, 1024)),
    ])
}

fn as_commits(fsyncs: &str) -> String {
    fsyncs.replace("wal_fsync", "backend_commit")
}

#[test]
fn a_p99_needs_a_hundred_samples() {
    let few = first_page(&slow_disk(99));
    for part in ["half of all WAL fsyncs", "(slowest of 99 since start)", "0.512–1.024 s (max)"] {
        assert!(few.contains(part), "{part}: {few}");
    }
    let enough = first_page(&slow_disk(100));
    assert!(
        enough.contains("p99 WAL fsync is over 512 ms") && !enough.contains("(max)"),
        "{enough}"
    );

    let metrics = fsyncs(4000, 0, 1) + as_commits(&fsyncs(0, 40, 1024)).as_str();
    let headline = diagnose_file("metrics.txt", metrics).verdict.headline;
    assert!(headline.contains("half of all backend commits took over 512 ms"), "{headline}");
}

#[test]
fn the_margin_names_a_slow_member() {
    let page = first_page(&slow_disk(500));
    assert!(page.contains("can still lose 1 of its 3 members, but db-2 is slow."), "{page}");
}

#[test]
fn a_spoiled_member_time_or_count_of_a_measurement_is_found() {
    let diagnosis = slow_disk(99);
    let (sound, page) = (serde_json::to_value(&diagnosis).unwrap(), first_page(&diagnosis));
    assert_eq!(violations(&sound, &page), [""; 0]);
    for (pointer, spoiled) in [
        ("/claims/measurements/1/about/member", json!("db-1")),
        ("/claims/measurements/1/window", json!("between samples")),
        ("/claims/measurements/1/slowest/gt", json!(0.004)),
        ("/claims/measurements/1/samples", json!(98)),
        ("/claims/measurements/1/quantity", json!("backend_commit")),
        ("/claims/margin/slow/0", json!("db-1")),
        ("/findings/0/says", json!("The p99 WAL fsync is over 512 ms.")),
    ] {
        let mut report = sound.clone();
        *report.pointer_mut(pointer).expect(pointer) = spoiled;
        assert!(!violations(&report, &page).is_empty(), "{pointer} was spoiled unnoticed");
    }
    let quoted = format!("{page} WAL fsync p99 4–8 ms (31 since start)");
    assert!(!violations(&sound, &quoted).is_empty());
}

#[test]
fn several_searches_of_one_metrics_page_are_one_sample() {
    let page = fsyncs(100, 900, 1024) + as_commits(&fsyncs(900, 0, 1)).as_str();
    let grep = |word: &str| {
        let found: Vec<&str> = page.lines().filter(|line| line.contains(word)).collect();
        format!("$ curl -s http://10.0.0.1:2379/metrics | grep {word}\n{}\n", found.join("\n"))
    };
    for words in [["wal_fsync", "backend_commit"], ["backend_commit", "wal_fsync"]] {
        let diagnosis = diagnose_file("terminal.txt", words.map(grep).concat());
        assert_eq!(diagnosis.verdict.primary.unwrap().as_str(), "disk.slow-fsync", "{words:?}");
        assert_eq!(diagnosis.claims.measurements.len(), 2, "{words:?}");
    }
}

#[test]
fn a_histogram_that_was_cut_off_gives_no_share_of_fast_fsyncs() {
    let head: String = fsyncs(500, 500, 1024).split_inclusive('\n').take(6).collect();
    let files = [("terminal.txt", ALL_HEALTHY), ("nodes/db-1/metrics.txt", head.as_str())];
    let page = first_page(&diagnose_files(&files));
    assert!(!page.contains("within 8 ms"), "{page}");
}

#[test]
fn one_slow_operation_is_told_as_one_and_quoted_with_its_duration() {
    let page = |log: MadeUpLog| first_page(&diagnose_file("etcd.log", log.text()));
    let fsync = page(MadeUpLog::of(1).slow_fsyncs(&[100], "1.4s"));
    assert!(fsync.contains("stalled: 1 WAL fsync took 1.40 s"), "{fsync}");
    let read = page(MadeUpLog::of(1).slow_reads(&[100], "3s").compactions(1800));
    assert!(read.contains("A request on db-1 took 3 s") && read.contains("(took=3s"), "{read}");
}

#[test]
fn a_log_without_a_zone_is_not_said_to_lack_the_year() {
    let log = "2019-03-01 10:00:00.000000 I | etcdmain: etcd Version: 3.3.10
2019-03-01 10:04:00.000000 W | wal: sync duration of 2.5s, expected less than 1s
2019-03-01 10:05:00.000000 N | pkg/osutil: received terminated signal, shutting down...
";
    let mut html = Vec::new();
    render::html::write(&diagnose_file("etcd.log", log), &EN, &mut html).unwrap();
    let html = String::from_utf8(html).unwrap();
    assert!(html.contains("name no time zone") && !html.contains("no year"));
}

#[test]
fn the_quoted_fsync_is_the_one_whose_duration_the_headline_states() {
    let log = MadeUpLog::of(1).slow_fsyncs(&[100, 190], "1.1s").slow_fsyncs(&[130], "9s");
    let page = first_page(&diagnose_file("etcd.log", log.text()));
    assert!(page.contains("the longest 9.00 s") && page.contains("(took=9s)"), "{page}");
}
