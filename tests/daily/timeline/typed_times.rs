//! Times are taken as people type them, and as the program prints them.

#![expect(clippy::unwrap_used, reason = "a failure here fails the test, with its place")]
#![expect(clippy::disallowed_methods, reason = "the tests run the program on a file")]

use std::process::Command;

use etcd_triage::{
    diagnosis::axis::TimeAxis,
    facts::clocks::Clocks,
    render::axis,
    words::{EN, ZH},
};

use crate::{analysis::read_files, program::program};

const NIGHT: &[&str] =
    &["2026-11-26T07:50:00+0800", "2026-11-26T10:14:07+0800", "2026-11-26T11:00:00+0800"];

fn log(dates: &[&str]) -> String {
    let line = |(date, n): (&&str, u8)| {
        format!("{date} db-1 etcd[7]: sync duration of {n}.5s, expected less than 1s\n")
    };
    dates.iter().zip(1..).map(line).collect()
}

/// Returns the numbers of the lines that the flags select, or the error.
fn selected(dates: &[&str], flags: &[&str]) -> Result<Vec<u8>, String> {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, log(dates)).unwrap();
    let mut command = Command::new(program());
    command.args(["timeline", "--lines", "--lang=en"]).arg(file.path()).args(flags);
    let output = command.env("TZ", "America/Lima").output().unwrap();
    if output.status.code() == Some(2) {
        return Err(String::from_utf8(output.stderr).unwrap());
    }
    let lines = String::from_utf8(output.stdout).unwrap();
    Ok((1..9).filter(|n| lines.contains(&format!("of {n}.5s"))).collect())
}

#[test]
fn every_usual_form_finds_the_same_line() {
    let forms = "02:14|2:14:07|2:14am|Nov 26 02:14|26 November 2026, 2:14 UTC|2026/11/26 02:14:07,250\
        |10:14 +8|10:14+08:00|10:14 Asia/Shanghai|Thu Nov 26 10:14:07 CST 2026|10:14\
        |2026-11-26 10:14:07 +0800 CST|W1126 02:14:07.000001|20261126T021407Z|@1795659247\
        |1795659247000|2026年11月26日 2点14分|11 月 26 号凌晨2：14|北京时间上午10点14分|11月 26 02:14:07";
    for form in forms.split('|') {
        assert_eq!(selected(NIGHT, &["--around", form]), Ok(vec![2]), "{form}");
    }
}

#[test]
fn a_window_includes_its_last_unit_and_may_pass_midnight_or_the_evidence() {
    for (flags, lines) in [
        ("--since 23:00 --until 02:14", vec![1, 2]),
        ("--until 02:14:06", vec![1]),
        ("--since 23:00", vec![1, 2, 3]),
        ("--around 2026-11-26", vec![2, 3]),
        ("--zone America/New_York --since 21:30", vec![3]),
    ] {
        assert_eq!(selected(NIGHT, &flags.split(' ').collect::<Vec<_>>()), Ok(lines), "{flags}");
    }
}

fn precise(on: &TimeAxis, at: jiff::Timestamp) -> String {
    let mut time = String::new();
    axis::push_precise(&mut time, on, at);
    time
}

#[test]
fn every_printed_form_is_taken_back() {
    for dates in [NIGHT, &["Dec 31 23:00:00", "Jan  1 00:30:00", "Jan  1 02:00:00"]] {
        let clocks = Clocks::of(&read_files(&[("etcd.log", log(dates))]).facts);
        let (on, span) = (clocks.axis(), clocks.span().unwrap());
        for print in [axis::time, precise, axis::machine, axis::argument] {
            let time = print(on, span.since);
            assert_eq!(selected(dates, &["--around", &time]), Ok(vec![1]), "{time}");
        }
        for range in [&EN, &ZH].map(|words| axis::span(on, span, words)) {
            assert_eq!(selected(dates, &["--around", &range]), Ok(vec![1, 2, 3]), "{range}");
        }
    }
}

#[test]
fn each_choice_for_an_ambiguous_time_can_be_pasted() {
    for (dates, typed) in [
        (["Nov 25 02:14:00", "Nov 26 02:14:00"], "02:14"),
        (["2026-11-26T02:14:00+0000", "2026-11-26T16:14:00+0000"], "Nov 26 10:14 CST"),
        (["2026-10-25T02:30:00+0200", "2026-10-25T02:30:00+0100"], "02:30 Europe/Berlin"),
    ] {
        let error = selected(&dates, &["--around", typed]).unwrap_err();
        let pasted =
            |choice: &str| selected(&dates, &choice.split_whitespace().collect::<Vec<_>>());
        let found: Vec<_> = error.lines().skip(1).map(pasted).collect();
        assert_eq!(found, [Ok(vec![1]), Ok(vec![2])], "{error}");
    }
}

#[test]
fn a_time_that_cannot_be_used_gets_the_reason() {
    for (flags, says) in [
        ("--around=15:00", "covers 2026-11-25 23:50:00 to 2026-11-26 03:00:00 UTC"),
        ("--since=9999-12-31", "outside the evidence"),
        ("--since=02:30|--until=02:00", "ends before it begins"),
        ("--around=02:14 Mars", "cannot read"),
        ("--around=03/04/2026", "cannot read"),
        ("--around=Feb 30", "cannot read"),
        ("--since=-2h", "cannot read"),
        ("--zone=CST", "\n  --zone +08:00\n  --zone -06:00"),
        ("--zone=+25", "unknown time zone"),
    ] {
        let error = selected(NIGHT, &flags.split('|').collect::<Vec<_>>()).unwrap_err();
        assert!(error.contains(says), "{flags}: {error}");
    }
    let error = selected(&["Nov 26 02:14:00"], &["--around=02:14Z"]).unwrap_err();
    assert!(error.contains("name no time zone"), "{error}");
}
