//! Tests the charts of logs, and the episodes and contexts that open from an HTML report.

use etcd_triage::{
    analyze::{self, SecondReading},
    bundle::{Input, Limits},
    diagnosis::{CloseUps, Complaint, Condition, Diagnosis, LogState, MemberChart, MsRange},
    render,
    words::{EN, Words, ZH},
};
use jiff::Timestamp;

use crate::analysis::{diagnose_file, diagnose_files, input_of, read_files};

/// 2026-03-01 00:00:00 UTC.
const START: i64 = 1_772_323_200;
const HOUR: i64 = 3600;
const ONE: &str = "8f225d325773c893";
const TWO: &str = "1c70f9bbb41018f2";
const LOG: &str = "nodes/db-1/etcd.log";

fn line(second: i64, level: &str, message: &str, fields: &str) -> String {
    let at = Timestamp::from_second(START + second).expect("a time in 2026");
    let head = format!(r#""level":"{level}","ts":"{at:.3}","caller":"etcdserver/server.go:1""#);
    format!("{{{head},\"msg\":\"{message}\"{fields}}}\n")
}

fn idle(second: i64) -> String {
    line(second, "info", "saved snapshot", r#","snapshot-index":7"#)
}

fn slow(second: i64, took: &str) -> String {
    let fields = format!(r#","took":"{took}","expected-duration":"100ms","request":"<b-evil>""#);
    line(second, "warn", "apply request took too long", &fields)
}

fn elected(second: i64, member: &str, leader: &str, term: u32) -> String {
    let raft = |message: String| line(second, "info", &format!("{message} at term {term}"), "");
    let won = (member == leader).then(|| raft(format!("{member} became leader")));
    won.unwrap_or_default() + &raft(format!("raft.node: {member} elected leader {leader}"))
}

/// Returns a log with a stall at 02:00 of each night, of one slow request a second.
fn nights(count: i64, lines: i64) -> String {
    let night = |n: i64| (0..lines).map(move |at| slow((24 * n + 2) * HOUR + at, "6.5s"));
    idle(0) + &(0..count).flat_map(night).collect::<String>() + &idle(24 * count * HOUR)
}

fn members(diagnosis: Diagnosis) -> Vec<MemberChart> {
    diagnosis.charts.expect("the logs have events").whole.members
}

fn seconds(ranges: &[MsRange]) -> Vec<[i64; 2]> {
    ranges.iter().map(|it| [it.from, it.to].map(|ms| ms / 1000 - START)).collect()
}

/// Diagnoses files, and reads `again` for their lines.
fn read_twice(files: &[(&str, String)], again: Input, words: &Words) -> (CloseUps, String) {
    let evidence = read_files(files);
    let diagnosis = analyze::judge(&evidence, words);
    let reading =
        SecondReading { inputs: &[again], limits: &Limits::default(), evidence: &evidence };
    let (close_ups, mut page) =
        (analyze::close_ups(reading, &evidence, &diagnosis, words), Vec::new());
    render::html::write_with(&diagnosis, &close_ups, words, &mut page).expect("memory takes all");
    (close_ups, String::from_utf8(page).expect("a report is UTF-8"))
}

fn opened(log: String, words: &Words) -> (CloseUps, String) {
    let files = [(LOG, log)];
    read_twice(&files, input_of(&files), words)
}

#[test]
fn each_night_has_its_own_bar_and_peak() {
    let chart = &members(diagnose_file(LOG, nights(2, 40)))[0];
    let counts = &chart.log.complaints[&Complaint::SlowRequest];
    let bars: Vec<_> = counts.bars.iter().map(|(ms, n)| (ms / 1000 - START, *n)).collect();
    assert_eq!(bars, [(2 * HOUR, 40.0), (26 * HOUR, 40.0)]);
    assert!(counts.longest.len() >= 2 && counts.longest.iter().all(|it| it.value == 6.5));
    assert!(chart.conditions.is_empty(), "no line shows a role: {:?}", chart.conditions);
}

#[test]
fn lines_that_were_counted_together_keep_their_number() {
    let chart = &members(diagnose_file(LOG, nights(1, 3000)))[0];
    let counts = &chart.log.complaints[&Complaint::SlowRequest];
    assert_eq!((counts.total(), counts.is_estimate), (3000, false));
}

#[test]
fn a_role_begins_with_its_line_and_ends_with_the_next_term() {
    // db-1 is paused, and learns of the new leader 20 s late.
    let one = idle(0) + &elected(10, ONE, ONE, 2) + &elected(70, ONE, TWO, 3) + &idle(90);
    let two = idle(0) + &elected(10, TWO, ONE, 2) + &elected(50, TWO, TWO, 3) + &idle(100);
    let all = members(diagnose_files(&[(LOG, one), ("nodes/db-2/etcd.log", two)]));
    assert_eq!(seconds(&all[0].conditions[&Condition::Leader]), [[10, 50]]);
    assert_eq!(seconds(&all[0].conditions[&Condition::Follower]), [[70, 90]]);
    assert_eq!(seconds(&all[0].log.states[&LogState::RoleUnknown]), [[0, 10], [50, 70]]);
    assert_eq!(seconds(&all[1].conditions[&Condition::Leader]), [[50, 100]]);
}

#[test]
fn a_member_is_drawn_as_stopped_only_after_a_logged_end() {
    let stop = line(30, "info", "received signal; shutting down", r#","signal":"terminated""#);
    let start = line(60, "info", "Running: ", r#","args":["etcd"]"#);
    for (end, stopped) in [(stop, Some(vec![[30, 60]])), (idle(30), None)] {
        let log = elected(10, ONE, ONE, 2) + &end + &start + &idle(90);
        let chart = &members(diagnose_file(LOG, log))[0];
        assert_eq!(seconds(&chart.conditions[&Condition::Leader]), [[10, 30]]);
        assert_eq!(chart.log.states.get(&LogState::Stopped).map(|it| seconds(it)), stopped);
    }
}

#[test]
fn an_episode_has_its_lines_and_the_command_for_them_in_both_languages() {
    for (words, title) in [(&EN, "<h2>Episode 2: 2026-03-02"), (&ZH, "<h2>时段 2：2026-03-02")] {
        let (close_ups, page) = opened(nights(2, 40), words);
        let [_, second] = &close_ups.episodes[..] else { panic!("{close_ups:?}") };
        assert!(second.lines.lines.iter().map(|it| it.line).eq(42..82), "{:?}", second.lines);
        assert!(
            page.contains(title) && page.contains("--lines --since 2026-03-02T01:59:"),
            "{page}"
        );
        assert!(page.contains("&lt;b-evil&gt;") && !page.contains("<b-evil"));
    }
}

#[test]
fn a_page_is_bounded_and_says_what_it_left_out() {
    let (close_ups, page) = opened(nights(14, 200), &EN);
    assert_eq!(close_ups.episodes.len(), 10);
    assert!(seconds(&[close_ups.episodes[0].range])[0][1] < 3 * HOUR, "the first night is kept");
    assert!(page.contains("4 more episodes are not listed") && page.contains("120 of 200 lines"));
    assert!(page.len() < 700_000, "{} bytes", page.len());
}

#[test]
fn a_quote_of_a_log_opens_the_lines_around_it() {
    let failure = line(20, "fatal", "failed to open WAL", r#","error":"wal: file not found""#);
    let (_, page) = opened((0..9).map(idle).collect::<String>() + &failure + "last words\n", &EN);
    assert!(page.contains("<pre class=\"cited\" data-line=\"10\">"), "{page}");
    assert!(page.contains("<pre data-line=\"11\">last words</pre>"));
    assert!(page.contains("data-line=\"6\"") && !page.contains("data-line=\"5\""));
}

#[test]
fn a_page_says_so_if_its_input_is_gone() {
    let gone = Input::Path("no-such-input".into());
    let (close_ups, page) = read_twice(&[(LOG, nights(2, 40))], gone, &EN);
    assert_eq!(close_ups.episodes.len(), 2);
    assert!(page.contains("could not be read a second time"));
}

#[test]
fn the_lines_beside_an_event_lose_their_secrets_and_keep_key_names() {
    let login = line(19, "info", "login", r#","password":"Tr0ub4dor""#);
    let read = line(19, "info", "read /registry/pods/shop/cart-1", "");
    let (close_ups, page) = opened(idle(0) + &login + &read + &slow(20, "6.5s") + &idle(60), &EN);
    for lines in [format!("{:?}", close_ups.contexts), format!("{:?}", close_ups.episodes)] {
        assert!(lines.contains("login") && lines.contains("shop/cart-1"), "{lines}");
    }
    assert!(!page.contains("Tr0ub4dor"));
}

#[test]
fn the_highest_term_is_drawn_like_any_other() {
    let log = elected(10, ONE, ONE, 2) + &elected(HOUR, ONE, ONE, 3);
    let log = log.replace("term 2", &format!("term {}", u64::MAX));
    assert!(members(diagnose_file(LOG, log))[0].conditions.contains_key(&Condition::Leader));
}

#[test]
fn a_secret_is_removed_wherever_its_line_is_cut() {
    // Only the `@` behind it shows that this is a password.
    let url = format!("https://shop:{}@db.example.org/", "Tr0ub4dor".repeat(5));
    for words in (50..80).step_by(5) {
        let login = line(19, "info", &format!("{}{url}", "word ".repeat(words)), "");
        let (_, page) = opened(idle(0) + &login + &slow(20, "6.5s") + &idle(60), &EN);
        assert!(page.contains("word word") && !page.contains("Tr0u"), "after {words} words");
    }
}

#[test]
fn an_episode_whose_lines_did_not_fit_the_memory_says_so() {
    let (mut close_ups, whole) = opened(nights(1, 40), &EN);
    close_ups.episodes[0].lines.is_incomplete = true;
    let (diagnosis, mut page) = (diagnose_file(LOG, nights(1, 40)), Vec::new());
    render::html::write_with(&diagnosis, &close_ups, &EN, &mut page).expect("memory takes all");
    let note = "whole files may be missing";
    assert!(String::from_utf8_lossy(&page).contains(note) && !whole.contains(note));
}
