//! The times that one reading keeps of messages and of the events around etcd.

#![expect(clippy::unwrap_used, reason = "a failure here fails the test, with its place")]

use std::{collections::BTreeSet, fs, time::Duration};

use etcd_triage::{
    catalog::{
        MessageId,
        messages::{self, Class},
        msg,
    },
    facts::Facts,
    parse::logbook::{
        activity::{Activity, MAX_SLICES, Slice, TOLD_CONTEXT},
        budget::{MAX_SLICES_OF_ALL, MAX_SLICES_OF_TEXT},
        events::EventKind,
    },
};
use jiff::tz::Offset;

use crate::analysis::read_files;

fn facts_of(text: &str) -> Facts {
    read_files(&[("nodes/db-1/journal/etcd.log", text)]).facts
}

fn activity_of(facts: &Facts, id: MessageId) -> &Activity {
    let mut sightings = facts.logs.iter().flat_map(|it| it.log.sightings());
    &sightings.find(|seen| seen.message.id == id).unwrap().activity
}

fn clock(second: u64) -> String {
    format!("{:02}:{:02}:{:02}", second / 3600, second / 60 % 60, second % 60)
}

fn capnslog(second: u64, text: &str) -> String {
    format!("2026-11-22 {}.250000 W | {text}\n", clock(second))
}

fn journal(second: u64, text: &str) -> String {
    format!("Nov 22 {} etcd-1 {text}\n", clock(second))
}

fn slow_sync(second: u64) -> String {
    let took = 1 + second * 7 % 13;
    capnslog(second, &format!("wal: sync duration of {took}s, expected less than 1s"))
}

fn count(activity: &Activity) -> u64 {
    activity.slices().iter().map(|slice| slice.count).sum()
}

#[test]
fn slices_are_the_same_in_any_order_and_cite_their_lines() {
    const LINES: u64 = 3001;
    // The steps give the lines forwards, backwards and shuffled.
    for step in [1, LINES - 1, 1237] {
        let seconds: Vec<u64> = (1..=LINES).map(|at| at * step % LINES).collect();
        let facts = facts_of(&seconds.iter().map(|at| slow_sync(*at)).collect::<String>());
        let activity = activity_of(&facts, msg::WAL_SLOW_FSYNC);
        assert_eq!((activity.width().as_secs(), count(activity)), (4, LINES), "step {step}");
        for (slice, first) in activity.slices().iter().zip((0_u64..).step_by(4)) {
            let last = (first + 3).min(LINES - 1);
            let worst = (first..=last).max_by_key(|second| second * 7 % 13).unwrap();
            let (took, longest) = slice.longest.as_deref().unwrap();
            assert_eq!(*took, Duration::from_secs(1 + worst * 7 % 13));
            for (line, second) in [(&slice.first, first), (&slice.last, last), (longest, worst)] {
                assert_eq!(line.when.time().to_string(), format!("{}.25", clock(second)));
                assert_eq!(seconds[line.citation.line() as usize - 1], second, "step {step}");
            }
        }
    }
}

#[test]
fn rare_lines_keep_their_times_and_values_among_frequent_ones() {
    let mut text = String::new();
    for second in 0..3000 {
        text += &journal(second, "etcd[7]: sync duration of 2s, expected less than 1s");
        if second % 500 == 1 {
            let exit = "systemd[1]: etcd.service: Main process exited, code=exited";
            text += &journal(second, &format!("{exit}, status={}/FAILURE", 1 + second / 500));
        }
    }
    let facts = facts_of(&text);
    let shown = |it: &Slice| format!("{} {}", it.first.when.time(), it.value().unwrap().raw());
    let exits: Vec<_> =
        activity_of(&facts, msg::SYSTEMD_MAIN_EXITED).slices().iter().map(|it| shown(it)).collect();
    let expected = (0..6).map(|at| format!("{} {}/FAILURE", clock(at * 500 + 1), at + 1));
    assert_eq!(exits, expected.collect::<Vec<_>>());
}

#[test]
fn a_slice_keeps_all_leaders_of_its_second_and_takes_the_zone() {
    let (own, other) = ("80f812db72af280e", "fcadb635a762105e");
    let elected = |leader: &str, term: u64| {
        capnslog(5, &format!("raft: raft.node: {own} elected leader {leader} at term {term}"))
    };
    let mut facts = facts_of(&[elected(own, 2), elected(other, 3), elected(own, 4)].concat());
    facts.logs[0].log.assume_zone(Offset::constant(-2));
    let [slice] = activity_of(&facts, msg::RAFT_LEADER_ELECTED).slices() else { panic!() };
    let leaders: Vec<_> =
        slice.values.iter().map(|(id, at)| (id.raw(), at.citation.line())).collect();
    assert_eq!((leaders, slice.term), (vec![(other, 2), (own, 3)], Some(4)));
    for line in [&slice.first, &slice.last, &slice.values[0].1] {
        assert_eq!(line.when.instant().unwrap().to_string(), "2026-11-22T02:00:05.25Z");
    }
}

#[test]
#[expect(clippy::disallowed_methods, reason = "the test reads the source")]
fn the_messages_that_the_story_names_keep_all_their_slices() {
    let files = fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/src/state/story")).unwrap();
    let code: String =
        files.map(|file| fs::read_to_string(file.unwrap().path()).unwrap()).collect();
    let words: BTreeSet<&str> = code.split(|c: char| !c.is_alphanumeric() && c != '_').collect();
    let is_named = |id: &MessageId| words.contains(&*id.as_str().replace('-', "_").to_uppercase());
    let context = messages::all().filter(|it| it.class == Class::Context).map(|it| it.id);
    let named: BTreeSet<MessageId> = context.filter(is_named).collect();
    assert_eq!(Vec::from_iter(named), TOLD_CONTEXT);
}

#[test]
fn merged_lines_count_in_full() {
    let merged = |text: &str| capnslog(1, &format!("{text} [merged 45 repeated lines in 1.89s]"));
    let facts =
        facts_of(&["etcdserver: server is likely overloaded", "wal: odd"].map(merged).concat());
    assert_eq!(count(activity_of(&facts, msg::SERVER_OVERLOADED)), 45);
    assert_eq!(facts.logs[0].log.unknown_activity().map(count), Some(45));
}

#[test]
fn many_writers_and_files_share_a_limit_and_lose_no_line() {
    let lines = MAX_SLICES as u64;
    let log_of = |host: usize| -> String {
        let line =
            |at| format!("Nov 22 {} db-{host} etcd[7]: server is likely overloaded\n", clock(at));
        (0..lines).map(line).collect()
    };
    let one_file = vec![("nodes/db-1/journal/etcd.log".to_owned(), (0..17).map(log_of).collect())];
    let rotated = (0..49).map(|at| (format!("nodes/db-1/journal/etcd.log.{at}"), log_of(at)));
    let cases: [(Vec<(String, String)>, usize); 2] =
        [(one_file, MAX_SLICES_OF_TEXT), (rotated.collect(), MAX_SLICES_OF_ALL)];
    for (files, limit) in cases {
        let mut slices = 0;
        for log in read_files(&files).facts.logs.iter().map(|it| &it.log) {
            for activity in log.sightings().map(|seen| &seen.activity).chain([&log.activity]) {
                assert_eq!((activity.width().as_secs(), count(activity)), (2, lines));
                slices += activity.slices().len();
            }
        }
        assert!((limit / 2..=limit).contains(&slices), "{slices} of {limit}");
    }
}

/// Returns the kind, the name and the number of lines of each event in a text.
fn events_in(text: &str) -> Vec<(EventKind, String, u64)> {
    let events = facts_of(text).events.into_iter().map(|event| {
        let name = event.name.map(|name| name.raw().to_owned()).unwrap_or_default();
        (event.kind, name, count(&event.activity))
    });
    events.collect()
}

/// Repeats a line, so that it takes the fast path too.
fn five_times(line: &str) -> String {
    (0..5).map(|second| journal(second, line)).collect()
}

#[test]
fn events_around_etcd_are_recognized() {
    use EventKind::*;
    for (line, kind, name) in [
        ("kernel: Linux version 5.14.0 (builder@example.org)", Boot, ""),
        ("kernel: [    0.000000] Linux version 3.10.0", Boot, ""),
        ("systemd-logind[5]: System is rebooting.", Shutdown, ""),
        ("systemd: Starting Etcd Server...", UnitStarting, "Etcd Server"),
        ("systemd[1]: Started etcd.service - etcd - a store.", UnitStarted, "etcd.service"),
        ("systemd[1]: Stopping etcd - highly-available key value store...", UnitStopping, "etcd"),
        ("systemd[1]: Stopped k3s.service - Lightweight Kubernetes.", UnitStopped, "k3s.service"),
        ("CROND[9]: (root) CMD (/usr/local/bin/dump2 --all)", CronJob, "dump2"),
        ("systemd[1]: Finished etcd-backup.service - Backup.", JobFinished, "etcd-backup.service"),
        ("shop[9]: Request to server http://db:2379 failed: timed out", ClientError, ""),
        ("shop[9]: cart: http://10.0.0.1:2379 is unreachable", ClientError, ""),
        ("shop[9]: E1122 00:00:01.000001       9 cart.go:7] etcd is unavailable", ClientError, ""),
    ] {
        assert_eq!(events_in(&five_times(line)), [(kind, name.to_owned(), 5)], "{line}");
    }
}

#[test]
fn lines_that_only_resemble_events_are_none() {
    for line in [
        "systemd[1]: Started etcd daily Backup.",
        "systemd[1]: Started etcd-backup.service - etcd.",
        "systemd[1]: Stopped etcd.timer.",
        "systemd[1]: Starting nginx.service - A web server...",
        "shop[9]: etcd-1:5432 is unreachable",
        "shop[9]: 10.0.0.1:23790 is unreachable",
        "shop[9]: connected to etcd, timeout 5s, errors 0",
        "kubelet[9]: status of etcd is unavailable",
        "etcd[9]: something at 10.0.0.1:2379 is unreachable",
    ] {
        assert!(events_in(&five_times(line)).is_empty(), "{line}");
    }
}

#[test]
fn a_long_log_of_a_client_has_all_its_failures_at_etcd() {
    let retry = r#"{"level":"warn","ts":"2026-11-22TCLOCK.1Z","logger":"etcd-client","caller":"v3/retry_interceptor.go:63","msg":"retrying of unary invoker failed","error":"rpc error: code = PART desc = x"}"#;
    for (line, [other, of_etcd]) in [
        ("2026/11/22 CLOCK [error] 7#7: no healthy PART endpoint", ["redis", "etcd"]),
        ("2026-11-22 CLOCK,123 ERROR cart at 10.0.0.1:PART is unreachable", ["6379", "2379"]),
        (
            "2026/11/22 CLOCK [warn] 7#7: *9 [lua] v3.lua:64: request_chunk(): http://db:2379: PART. Retrying, x",
            ["invalid token", "connection refused"],
        ),
        (retry, ["Canceled", "Unavailable"]),
    ] {
        let line_at = |second: u64| {
            let part = if second % 2 == 1 { of_etcd } else { other };
            line.replace("CLOCK", &clock(second)).replace("PART", part) + "\n"
        };
        let events = events_in(&(0..240).map(line_at).collect::<String>());
        assert_eq!(events, [(EventKind::ClientError, String::new(), 120)], "{line}");
    }
}

#[test]
fn the_mark_of_a_boot_is_dated_by_the_line_next_to_it() {
    let line = |second| journal(second, "etcd[7]: server is likely overloaded");
    let mut lines = [1, 2, 3, 4, 0, 60, 61, 62, 63].map(line);
    lines[4] = "-- Reboot --\n".into();
    for _ in ["forwards", "backwards"] {
        let facts = facts_of(&lines.concat());
        let [event] = facts.events.as_slice() else { panic!("{:?}", facts.events) };
        let second = if event.kind == EventKind::FirstLineAfterBoot { 60 } else { 4 };
        assert_eq!(event.activity.slices()[0].first.when.time().to_string(), clock(second));
        lines.reverse();
    }
}
