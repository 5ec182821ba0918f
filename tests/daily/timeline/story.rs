//! The story tells each event once, on its member, and folds repeats without joining incidents.

use etcd_triage::{
    analyze::{self, SCREEN_ROWS, StoryOptions},
    diagnosis::{GapPlace, Importance, Story, StoryKind, axis::Window},
    words::{EN, Words, ZH},
};
use jiff::{SignedDuration, Timestamp};

use crate::{
    analysis::read_files,
    made_up_log::{BEGIN, MadeUpLog},
};

const DAY: i64 = 86_400;

fn at(second: i64) -> Timestamp {
    BEGIN.parse::<Timestamp>().expect("a time") + SignedDuration::from_secs(second)
}

fn files(logs: &[MadeUpLog]) -> Vec<(String, String)> {
    logs.iter().zip('a'..).map(|(log, name)| (format!("{name}.log"), log.text())).collect()
}

fn tell(files: &[(String, String)], options: &StoryOptions, words: &Words) -> Story {
    let evidence = read_files(files);
    analyze::story(&evidence, &analyze::judge(&evidence, words), options, words)
}

/// Returns the rows after the first start, as `second members: sentence`.
fn rows(story: &Story) -> Vec<String> {
    let rows = story.rows.iter().filter(|row| row.from >= at(1)).map(|row| {
        let members: Vec<&str> = row.members.iter().map(|it| it.raw()).collect();
        format!("{} {}: {}", row.from.duration_since(at(0)).as_secs(), members.join(","), row.says)
    });
    rows.collect()
}

fn unfolded(files: &[(String, String)]) -> Vec<String> {
    rows(&tell(files, &StoryOptions { max_rows: None, ..StoryOptions::default() }, &EN))
}

fn folded(logs: &[MadeUpLog]) -> Story {
    tell(&files(logs), &StoryOptions::default(), &EN)
}

fn learns(member: u8, leader: u8, term: u8) -> String {
    format!(r#""raft.node: a{member} elected leader a{leader} at term {term}""#)
}

fn loses(log: MadeUpLog, peer: u8, from: i64, until: i64) -> MadeUpLog {
    let lost = format!(
        r#""peer became inactive (message send to peer failed)","peer-id":"a{peer}","error":"i/o timeout""#
    );
    let back = format!(r#""peer became active","peer-id":"a{peer}""#);
    log.line(from, "warn", &lost).line(until, "info", &back)
}

#[test]
fn a_transfer_counts_only_for_the_member_that_takes_over() {
    let taken =
        r#""a3 [term 3] received MsgTimeoutNow from a2 and starts an election to get leadership.""#;
    let two = MadeUpLog::of(2).line(100, "info", r#""a2 became leader at term 3""#);
    let three = MadeUpLog::of(3).line(101, "info", taken).line(
        101,
        "info",
        r#""a3 became leader at term 4""#,
    );
    assert_eq!(
        unfolded(&files(&[two, three])),
        ["100 db-2: elected leader, term 3", "101 db-3: leader by transfer, term 4"]
    );
}

#[test]
fn an_election_is_one_row_however_often_it_is_learned() {
    let [one, two, three] = [1, 2, 3].map(|n| MadeUpLog::of(n).line(100, "info", &learns(n, 2, 3)));
    let two = two.line(100, "info", r#""a2 became leader at term 3""#);
    let three = three.stop(200).start(210).line(211, "info", &learns(3, 2, 3));
    let story = folded(&[one, two, three]);
    assert_eq!(
        rows(&story),
        ["100 db-2: elected leader, term 3", "200 db-3: stopped", "210 db-3: started"]
    );
    assert_eq!(story.rows[1].peers, ["db-1", "db-3"]);
}

#[test]
fn a_leader_that_a_starting_member_finds_was_not_elected_then() {
    let log = MadeUpLog::of(1).line(1, "info", &learns(1, 2, 3));
    assert_eq!(unfolded(&files(&[log, MadeUpLog::of(2)])), ["1 db-1: learned that db-2 leads"]);
}

#[test]
fn a_member_that_was_campaigning_did_not_lead() {
    let mistaken = r#""raft.node: a1 changed leader from a3 to a2 at term 5""#;
    let candidate =
        MadeUpLog::of(2).line(99, "info", r#""a2 is starting a new election at term 4""#);
    let logs = [MadeUpLog::of(1).line(100, "info", mistaken), candidate];
    assert_eq!(unfolded(&files(&logs)), ["99 db-2: no leader"]);
}

#[test]
fn a_second_process_on_the_same_data_is_no_crash_of_the_first() {
    let log = MadeUpLog::of(1)
        .line(100, "info", r#""starting an etcd server","name":"db-1""#)
        .line(110, "info", r#""db file is flocked by another process, or taking too long""#);
    assert_eq!(
        unfolded(&files(&[log])),
        ["100 db-1: started", "110 db-1: database locked or slow to load"]
    );
}

#[test]
fn a_frozen_leader_is_lost_until_it_learns_of_its_successor() {
    let frozen = MadeUpLog::of(1).line(1, "info", r#""a1 became leader at term 2""#).line(
        108,
        "info",
        r#""raft.node: a1 changed leader from a1 to a2 at term 3""#,
    );
    let logs = [frozen, MadeUpLog::of(2).line(100, "info", r#""a2 became leader at term 3""#)];
    assert_eq!(
        unfolded(&files(&logs))[1..],
        ["100 db-1: lost by db-2 for 8 s", "100 db-2: elected leader, term 3"]
    );
}

#[test]
fn changes_that_a_start_replays_are_not_told_again() {
    let added = r#""added member","cluster-id":"c1","added-peer-id":"a2","added-peer-peer-urls":["http://10.0.0.2:2380"]"#;
    let alarm = r#""alarm raised","alarm":"NOSPACE","from":"a1""#;
    let log =
        MadeUpLog::of(1).line(1, "info", added).line(50, "info", added).line(60, "warn", alarm);
    let log = log.stop(200).start(210).line(211, "info", added).line(211, "warn", alarm);
    let log = log.line(300, "warn", &alarm.replace("raised", "disarmed"));
    assert_eq!(
        unfolded(&files(&[log, MadeUpLog::of(2).line(60, "warn", alarm)])),
        [
            "50 db-2: added to the cluster",
            "60 db-1: alarm NOSPACE raised",
            "200 db-1: stopped",
            "210 db-1: started",
            "300 db-1: alarm NOSPACE disarmed"
        ]
    );
}

#[test]
fn lines_that_were_sent_twice_count_once_and_a_stall_begins_before_its_line() {
    let early = MadeUpLog::of(1).slow_fsyncs(&[100, 104], "3s");
    let late =
        early.clone().stop(200).line(210, "info", r#""Running: ","args":["etcd"]"#).start(210);
    assert_eq!(
        unfolded(&files(&[early, late.clone(), late])),
        ["97 db-1: slow fsync, up to 3 s (2×)", "200 db-1: stopped", "210 db-1: started"]
    );
}

#[test]
fn a_kill_without_a_line_is_told_as_it_was_seen() {
    let logs = [MadeUpLog::of(1).start(130), loses(MadeUpLog::of(2), 1, 100, 131)];
    assert_eq!(
        unfolded(&files(&logs)),
        [
            "100 db-1: lost by db-2 for 31 s",
            "130 db-1: had exited without logging a stop",
            "130 db-1: started",
            "131 db-1: connected again to db-2",
        ]
    );
}

#[test]
fn a_member_that_is_cut_off_does_not_make_its_peers_lost() {
    let one = loses(loses(MadeUpLog::of(1), 2, 100, 130), 3, 100, 130);
    let logs = [one, loses(MadeUpLog::of(2), 1, 101, 130), loses(MadeUpLog::of(3), 1, 100, 130)];
    assert_eq!(rows(&folded(&logs)), ["100 db-1: lost by db-3, db-2 for 30 s"]);
}

#[test]
fn the_lines_of_one_end_are_one_event_and_another_victim_is_not_etcd() {
    let journal = "\
2026-03-10T01:00:50+0000 db-1 kernel: Out of memory: Killed process 7 (java) total-vm:9kB
2026-03-10T01:01:40+0000 db-1 kernel: Out of memory: Killed process 8 (etcd) total-vm:9kB
2026-03-10T01:01:40+0000 db-1 systemd[1]: etcd.service: Main process exited, code=killed, status=9/KILL
";
    let mut files = files(&[MadeUpLog::of(1).start(110)]);
    files.push(("journal.log".to_owned(), journal.to_owned()));
    assert_eq!(
        unfolded(&files),
        [
            "50 db-1: OOM kill of another process",
            "100 db-1: killed: out of memory",
            "110 db-1: started"
        ]
    );
}

#[test]
fn a_crash_loop_is_one_row_with_its_rhythm_in_both_languages() {
    let log = (110..310).step_by(10).fold(MadeUpLog::of(1).stop(100), |log, second| {
        log.line(second, "info", r#""starting an etcd server","name":"db-1""#).line(
            second,
            "fatal",
            r#""failed to open WAL","error":"wal: file not found""#,
        )
    });
    let files = files(&[log]);
    let told = |words| rows(&tell(&files, &StoryOptions::default(), words));
    assert_eq!(
        told(&EN),
        ["100 db-1: stopped", "110 db-1: failed to start: WAL file not found (20×, every 10 s)"]
    );
    assert_eq!(told(&ZH)[1], "110 db-1: 启动失败：找不到 WAL 文件（20 次，周期 10 秒）");
}

#[test]
fn a_crash_loop_that_backs_off_has_its_whole_count_and_no_rhythm() {
    let log =
        [110, 112, 116, 124, 140, 172].into_iter().fold(MadeUpLog::of(1).stop(100), |log, at| {
            let log = log.line(at, "info", r#""starting an etcd server","name":"db-1""#);
            log.line(at, "fatal", r#""failed to open WAL","error":"wal: file not found""#)
        });
    assert_eq!(rows(&folded(&[log]))[1], "110 db-1: failed to start: WAL file not found (6×)");
}

#[test]
fn two_nights_stay_apart_with_the_first_member_in_front_and_a_window_shows_more() {
    let nights = |member, delays: [i64; 2]| {
        let first = [3600 + delays[0], DAY + 3600 + delays[1]];
        let stalls: Vec<i64> = first.iter().flat_map(|at| (*at..at + 400).step_by(40)).collect();
        MadeUpLog::of(member).compactions(DAY + 7200).slow_fsyncs(&stalls, "4s")
    };
    let logs = [nights(1, [1, 0]), nights(2, [0, 1])];
    assert_eq!(
        rows(&folded(&logs))[1..],
        [
            "3596 db-2,db-1: slow fsync, up to 4 s (10×, every 40 s)",
            "89996 db-1,db-2: slow fsync, up to 4 s (10×, every 40 s)",
        ]
    );
    let narrow = StoryOptions {
        window: Window { since: at(3610), until: at(3700) },
        members: vec!["db-1".into()],
        ..StoryOptions::default()
    };
    assert_eq!(
        rows(&tell(&files(&logs), &narrow, &EN)),
        ["3637 db-1: slow fsync, 4 s", "3677 db-1: slow fsync, 4 s"]
    );
}

#[test]
fn routine_rows_give_way_first_and_are_counted() {
    let log = MadeUpLog::of(1).compactions(1800).slow_fsyncs(&[100], "2s").stop(200).start(210);
    let files = files(&[log]);
    let within =
        |rows| tell(&files, &StoryOptions { max_rows: Some(rows), ..StoryOptions::default() }, &EN);
    let story = within(3);
    assert_eq!(rows(&story), ["98 db-1: slow fsync, 2 s", "200 db-1: restarted"]);
    assert_eq!((story.left_out, story.left_out_importance), (1, Some(Importance::Routine)));
    let story = within(SCREEN_ROWS);
    assert_eq!((story.left_out, story.rows[4].kind), (0, StoryKind::Compaction));
}

#[test]
fn silence_is_a_gap_only_if_a_running_member_would_have_logged() {
    let quiet = |member| MadeUpLog::of(member).slow_reads(&[4000], "200ms");
    assert_eq!(folded(&[quiet(1), quiet(2)]).gaps, []);
    let story = folded(&[quiet(1).compactions(3600), quiet(2), quiet(3).stop(10).start(3900)]);
    let gaps: Vec<_> = story.gaps.iter().map(|gap| (gap.member.raw(), gap.place)).collect();
    assert_eq!(gaps, [("db-2", GapPlace::Within)]);
}

#[test]
fn each_short_form_belongs_to_a_message() {
    for (id, _) in EN.story.messages {
        assert!(etcd_triage::catalog::messages::all().any(|it| it.id.as_str() == *id), "{id}");
    }
}

#[test]
fn members_share_one_period_only_if_it_holds_for_each() {
    let lost_from = |second| folded(&[loses(loses(MadeUpLog::of(1), 2, 100, 160), 3, second, 160)]);
    for (second, is_staggered) in [(101, false), (140, true)] {
        let row = lost_from(second).rows.pop().unwrap();
        assert_eq!((row.members.len(), row.has_breaks), (2, is_staggered));
        assert_eq!(row.says.ends_with("(2×, times differ)"), is_staggered, "{}", row.says);
    }
}
