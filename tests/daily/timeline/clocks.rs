//! Logs with and without a year or zone get one order, and each assumption is told.

#![expect(clippy::unwrap_used, reason = "a failure here fails the test, with its place")]

use etcd_triage::{facts::clocks::Clocks, render::axis, words::EN};

use crate::analysis::read_files;

const SLOW: &str = "sync duration of 2s, expected less than 1s";

fn id(member: u8) -> String {
    format!("a{member}").repeat(8)
}

/// Returns a line of etcd, in the format that has such a date.
fn line(member: u8, date: &str, message: &str) -> String {
    if date.starts_with('2') && !date.contains('T') {
        format!("{date}.000000 W | etcdserver: {message}\n")
    } else {
        format!("{date} db-{member} etcd[7]: {message}\n")
    }
}

fn slow(member: u8, dates: &[&str]) -> String {
    dates.iter().map(|date| line(member, date, SLOW)).collect()
}

fn elected(member: u8, date: &str, term: u8) -> String {
    line(
        member,
        date,
        &format!("raft.node: {} elected leader {} at term {term}", id(member), id(1)),
    )
}

/// Places the logs of db-1, db-2 and so on. Returns their span, and the notes.
fn placed(logs: &[String]) -> (String, String) {
    let files: Vec<_> = logs
        .iter()
        .zip(1..)
        .map(|(log, n)| (format!("nodes/db-{n}/journal/etcd.log"), log))
        .collect();
    let clocks = Clocks::of(&read_files(&files).facts);
    let span = axis::span(clocks.axis(), clocks.span().unwrap(), &EN);
    (span, axis::notes(clocks.axis(), &EN).join("\n"))
}

#[track_caller]
fn check(logs: &[String], span: &str, note: &str) {
    let (found, notes) = placed(logs);
    assert_eq!(found, span, "{notes}");
    assert!(notes.contains(note), "{notes}");
}

#[test]
fn december_comes_before_january_with_or_without_a_known_year() {
    let turn = slow(1, &["Dec 20 23:59:00", "Jan 15 00:01:00"]);
    let logs = [turn.clone(), slow(2, &["Jan 16 00:00:00"])];
    check(&logs, "Dec 20 23:59:00 to Jan 16 00:00:00", "same zone");
    let logs = [turn, slow(2, &["2025-12-30T00:00:00+0000"])];
    check(&logs, "2025-12-20 23:59:00 to 2026-01-15 00:01:00 UTC", "end in 2026");
}

#[test]
fn a_journal_of_eleven_months_stays_in_one_year() {
    let long = slow(1, &["Jan 10 00:00:00", "Jun 10 00:00:00", "Dec 10 00:00:00"]);
    let logs = [long, slow(2, &["2026-12-10T00:00:00+0000"])];
    check(&logs, "2026-01-10 00:00:00 to 2026-12-10 00:00:00 UTC", "end in 2026");
}

#[test]
fn february_has_a_leap_day_only_if_a_line_has() {
    let span = "Feb 28 23:00:00 to Mar 01 01:00:00";
    check(&[slow(1, &["Feb 28 23:00:00", "Mar  1 01:00:00"])], span, "28 days");
    let leap = slow(1, &["Feb 28 23:00:00", "Feb 29 12:00:00", "Mar  1 01:00:00"]);
    assert_eq!(placed(std::slice::from_ref(&leap)), (span.to_owned(), String::new()));
    let logs = [leap, slow(2, &["2025-01-05T00:00:00+0000"])];
    check(&logs, "2024-02-28 23:00:00 to 2025-01-05 00:00:00 UTC", "end in 2024");
}

#[test]
fn hosts_in_different_zones_are_shown_in_utc() {
    let logs = [slow(1, &["2026-11-26T10:14:00+0800"]), slow(2, &["2026-11-25T21:15:00-0500"])];
    check(&logs, "2026-11-26 02:14:00 to 02:15:00 UTC", "db-1 logs in UTC+08:00");
}

#[test]
fn a_shared_election_shows_a_missing_zone() {
    let local = elected(2, "2026-11-26 07:44:01", 5);
    let logs = [elected(1, "2026-11-26T02:14:00+0000", 5), local.clone()];
    check(&logs, "2026-11-26 02:14:00 to 02:14:01 UTC", "UTC+05:30, where the elections match");
    let logs = [elected(1, "2026-11-26 02:14:00", 5), local];
    check(&logs, "2026-11-26 02:14:00 to 02:14:01", "moved by -5.5 h");
}

#[test]
fn a_member_that_returns_an_hour_after_an_election_is_not_in_another_zone() {
    let stayed = elected(1, "2026-11-26 02:14:00", 5) + &slow(1, &["2026-11-26 03:13:30"]);
    let logs = [stayed, elected(2, "2026-11-26 03:14:00", 5)];
    check(&logs, "2026-11-26 02:14:00 to 03:14:00", "same zone");
}

#[test]
fn a_zone_that_nothing_confirms_is_told_as_a_guess() {
    let logs = [slow(1, &["2026-11-26T10:14:00+0800"]), slow(2, &["Nov 26 10:15:00"])];
    check(&logs, "2026-11-26 02:14:00 to 02:15:00 UTC", "UTC+08:00, and may be hours off");
}

#[test]
fn a_line_with_two_dates_shows_the_zone_of_the_journal() {
    let record = r#"{"level":"warn","ts":"2026-11-26T02:14:00.100Z","caller":"wal/wal.go:805","msg":"slow fdatasync","took":"2s","expected-duration":"1s"}"#;
    let journal = line(1, "Nov 26 10:14:00", record)
        + "Nov 26 10:14:09 db-1 systemd[1]: etcd.service: Main process exited, code=killed, status=9/KILL\n";
    check(&[journal], "2026-11-26 02:14:00 to 02:14:09 UTC", "UTC+08:00, as elsewhere on the host");
}

#[test]
fn a_wrong_clock_is_corrected_unless_it_agreed_or_either_may_be_right() {
    let at = |clock: &str| format!("2026-11-26T{clock}+0000");
    let warning = |peer: u8| {
        let says = format!("the clock difference against peer {} is too high [20s > 1s]", id(peer));
        line(3, &at("03:00:20"), &says)
    };
    let cluster = |third_elected: &str, warnings: &str| {
        let right = |member| elected(member, &at("02:00:00"), 5);
        [right(1), right(2), elected(3, &at(third_elected), 5) + warnings]
    };
    for elected in ["02:00:20", "02:00:00"] {
        let logs = cluster(elected, &(warning(1) + &warning(2)));
        check(&logs, "2026-11-26 02:00:00 to 03:00:00 UTC", "db-3 was up to 20.0 s ahead");
    }
    check(
        &cluster("02:00:20", &warning(1)),
        "2026-11-26 02:00:00 to 03:00:20 UTC",
        "not corrected",
    );
}

#[test]
fn a_clock_difference_does_not_begin_before_its_line() {
    let says = format!("the clock difference against peer {} is too high [7m0s > 1s]", id(2));
    let log = line(1, "2026-11-26T02:14:00+0000", &says);
    let story = crate::analysis::diagnose_file("etcd.log", log).story;
    let times: Vec<_> = story.rows.iter().map(|row| axis::clock(&story.axis, row.from)).collect();
    assert_eq!(times, ["02:14:00"]);
}
