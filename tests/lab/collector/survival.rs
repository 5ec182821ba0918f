//! A recorder that is killed, and one whose disk is full, lose at most the last minute.

#![expect(clippy::disallowed_macros, reason = "the trial prints its figures")]

use std::{sync::Arc, thread, time::Duration};

use etcd_triage::{
    collect::ring::{self, Ring},
    recording::{
        Sample,
        format::{Header, Note, Reader, Record},
    },
};
use serde_json::Value;

use crate::bare::{
    ONE, PROGRAM, bring_program, cluster::DATA, faults::disk::fill, healthy, journal::now_us,
    node::Node, task::Task,
};

const MAX_LOSS_MS: i64 = 60_000;

/// Rows that are further apart have a gap between them.
const MAX_DISTANCE_MS: i64 = 30_000;

/// The time between a kill and the next start. It is long enough to be a gap.
const PAUSE: Duration = Duration::from_secs(35);

/// The time for the collection that ends a recording, by a debug build on a busy machine.
const COLLECTION: Duration = Duration::from_secs(300);

/// Files of the operator in the ring's folder.
const FOREIGN: [&str; 2] = ["notes.txt", "ring-20200101T000000Z.recording.bak"];

fn now_ms() -> i64 {
    i64::try_from(now_us() / 1000).expect("the clock is sane")
}

fn sleep(secs: u64) {
    thread::sleep(Duration::from_secs(secs));
}

/// The folder of a ring in a node, and what was done to its recorders.
struct Watch<'a> {
    node: &'a Arc<Node>,
    folder: String,
    /// The start and the kill of each recorder that was killed.
    killed: Vec<(i64, i64)>,
}

impl<'a> Watch<'a> {
    fn new(node: &'a Arc<Node>, folder: String) -> Self {
        node.shell(&format!("mkdir -m 700 {folder}; cd {folder}; touch {}", FOREIGN.join(" ")));
        Self { node, folder, killed: Vec::new() }
    }

    fn start(&self) -> (Task, i64) {
        let flags = ["--watch", "1h", "--watch-dir", &self.folder, "--interval", "1s"];
        let argv = [&[PROGRAM, "collect", "-o", &self.bundle()][..], &flags].concat().join(" ");
        let argv: Vec<&str> = argv.split(' ').collect();
        (Task::start(self.node, &argv, &[], Box::new(|_, _, _| {}), Box::new(|_| {})), now_ms())
    }

    fn bundle(&self) -> String {
        format!("/tmp/bundle{}.tar.gz", self.folder.replace('/', "-"))
    }

    fn kill(&mut self, (mut recorder, began_ms): (Task, i64)) {
        assert!(!recorder.await_end(Duration::ZERO), "{}: the recorder has ended", self.folder);
        recorder.signal("KILL");
        self.killed.push((began_ms, now_ms()));
        assert!(recorder.await_end(COLLECTION));
    }

    /// Ends the last recorder, and checks its bundle. Returns the time that each kill has cost, and
    /// the history in the diagnosis.
    fn finish(self, _recorder: (Task, i64)) -> (Vec<i64>, Value) {
        let stop = [PROGRAM, "collect", "--watch-stop", "--watch-dir", &self.folder];
        let stopped = self.node.run_within(&stop, &[], COLLECTION);
        assert!(stopped.status.success(), "{}", String::from_utf8_lossy(&stopped.stderr));
        self.node.shell(&format!("cd {}; ls {}", self.folder, FOREIGN.join(" ")));
        let unpack = format!("tar -xzOf {} --wildcards '*/watch-*.recording'", self.bundle());
        let (rows, _) = rows_and_notes(&self.node.shell(&unpack));
        let loss = |(began_ms, killed_ms): &(i64, i64)| {
            let own: Vec<i64> =
                rows.iter().copied().filter(|at| (began_ms..=killed_ms).contains(&at)).collect();
            assert!(own.windows(2).all(|two| two[1] - two[0] <= MAX_DISTANCE_MS), "{own:?}");
            killed_ms - own.last().unwrap_or(began_ms)
        };
        let analyze = [PROGRAM, "analyze", "--format", "json", &self.bundle()];
        let report = self.node.run_within(&analyze, &[], COLLECTION).stdout;
        let report: Value = serde_json::from_slice(&report).expect("the report is JSON");
        let losses: Vec<i64> = self.killed.iter().map(loss).collect();
        println!("{}: lost {losses:?} ms | {}", self.folder, report["history"]["says"]);
        (losses, report["history"].clone())
    }
}

fn rows_and_notes(text: &str) -> (Vec<i64>, Vec<Note>) {
    let (mut reader, mut rows, mut notes) = (Reader::default(), Vec::new(), Vec::new());
    for record in text.lines().filter_map(|line| reader.read(line)) {
        match record {
            Record::Sample(sample) => rows.push(sample.at_ms),
            Record::Note(note) => notes.push(note),
            Record::Header(_) | Record::Usage(_) => {}
        }
    }
    // A file begins with the last row of the one before it.
    rows.dedup();
    (rows, notes)
}

#[track_caller]
fn assert_gap_is_told(history: &Value, why: &str) {
    let gaps = history["sources"][0]["gaps"].as_array().cloned().unwrap_or_default();
    assert!(!gaps.is_empty() && gaps.iter().all(|gap| gap["why"] == why), "{why}: {history:#}");
    assert!(history["says"].as_str().is_some_and(|says| says.contains("There is no data on")));
}

#[test]
#[ignore = "needs ETCD_TRIAGE_SURVIVAL; this takes five minutes"]
fn a_recorder_that_is_killed_at_twenty_moments_loses_less_than_a_minute() {
    crate::base::request::requested("ETCD_TRIAGE_SURVIVAL");
    let cluster = healthy(ONE, 1);
    let node = &cluster.members[0].node;
    bring_program(node);
    // The moments go from the start over all phases of sampling, holding back and appending.
    let lifetime = |moment: u64| Duration::from_millis(50 + moment * 4700);
    let play = |number: u64| {
        let mut watch = Watch::new(node, format!("/tmp/ring-{number}"));
        for moment in [19 - number, number] {
            let recorder = watch.start();
            thread::sleep(lifetime(moment));
            watch.kill(recorder);
            thread::sleep(PAUSE);
        }
        let recorder = watch.start();
        sleep(15 + number * 3);
        watch.finish(recorder)
    };
    let results: Vec<(Vec<i64>, Value)> = thread::scope(|scope| {
        let players: Vec<_> = (0..10).map(|number| scope.spawn(move || play(number))).collect();
        players.into_iter().map(|player| player.join().expect("a player ends")).collect()
    });
    for (losses, history) in results {
        assert!(losses.iter().all(|loss| *loss <= MAX_LOSS_MS), "{losses:?}");
        assert_gap_is_told(&history, "killed");
    }
}

#[test]
#[ignore = "needs ETCD_TRIAGE_SURVIVAL; this takes four minutes"]
fn a_recorder_goes_on_while_etcds_disk_is_full_and_also_after_a_kill() {
    crate::base::request::requested("ETCD_TRIAGE_SURVIVAL");
    let cluster = healthy(ONE, 2);
    let node = &cluster.members[0].node;
    bring_program(node);
    let mut watch = Watch::new(node, format!("{DATA}/ring"));
    let recorder = watch.start();
    sleep(15);
    fill(&cluster, 0);
    sleep(100);
    watch.kill(recorder);
    thread::sleep(PAUSE);
    let recorder = watch.start();
    sleep(75);
    watch.kill(recorder);
    let recorder = watch.start();
    sleep(15);
    let (losses, history) = watch.finish(recorder);
    assert!(losses.iter().all(|loss| *loss <= MAX_LOSS_MS), "{losses:?}");
    assert_gap_is_told(&history, "killed");
}

#[test]
#[ignore = "needs ETCD_TRIAGE_SURVIVAL; this takes four minutes"]
fn rows_that_never_reached_a_full_disk_are_told_as_a_gap() {
    crate::base::request::requested("ETCD_TRIAGE_SURVIVAL");
    let cluster = healthy(ONE, 3);
    let node = &cluster.members[0].node;
    bring_program(node);
    node.shell("mkdir /tmp/small; mount -t tmpfs -o size=16m small /tmp/small");
    let mut watch = Watch::new(node, "/tmp/small/ring".to_owned());
    let (mut recorder, _) = watch.start();
    sleep(25);
    recorder.signal("TERM");
    assert!(recorder.await_end(COLLECTION));
    // Compressed by hand, the recording leaves no space that the next recorder could use.
    node.shell("gzip /tmp/small/ring/*.recording; cat /dev/zero >/tmp/small/ballast || true");
    let recorder = watch.start();
    sleep(60);
    watch.kill(recorder);
    let recorder = watch.start();
    sleep(90);
    node.shell("rm /tmp/small/ballast");
    sleep(15);
    let began_ms = recorder.1;
    let (_, history) = watch.finish(recorder);
    assert_gap_is_told(&history, "disk-full");
    let end = history["sources"][0]["gaps"][0]["to"].as_str().and_then(|to| to.parse().ok());
    let end_ms = end.map(jiff::Timestamp::as_millisecond).expect("a gap has an end");
    assert!(end_ms - began_ms < MAX_DISTANCE_MS, "rows that waited in memory are missing");
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn a_ring_takes_nothing_of_the_reserve_and_holds_the_last_hour_in_memory() {
    const HOUR_MS: i64 = 3_600_000;
    let cluster = healthy(ONE, 4);
    let node = &cluster.members[0].node;
    node.shell("mkdir /tmp/small; mount -t tmpfs -o size=16m small /tmp/small");
    let folder = node.path("/tmp/small/ring");
    let ring = Ring::open(&folder, Header::default(), 0).expect("the ring can be opened");
    node.shell("head -c 15M /dev/zero >/tmp/small/ballast");
    let free_blocks = || node.shell("stat -f -c %a /tmp/small");
    let free_before = free_blocks();
    let row = |at_ms| Record::Sample(Box::new(Sample::new(at_ms)));
    (0..4 * HOUR_MS).step_by(10_000).for_each(|at_ms| ring.append(&[row(at_ms)]));
    ring.add_capture(4 * HOUR_MS, 1, "text".to_owned());
    ring.set_end(Some(1));
    let has_caught_up = || ring::status(&folder).is_ok_and(|status| status.ends_ms.is_some());
    cluster.await_that("the ring has taken all rows", has_caught_up);
    assert_eq!(ring.health().problem.as_deref(), Some("the disk is full"));
    assert_eq!(free_blocks(), free_before);
    node.shell("rm /tmp/small/ballast");
    let health = ring.close(4 * HOUR_MS);
    assert_eq!((health.problem, health.waiting_rows, health.captures), (None, 0, 1));
    let (rows, notes) = rows_and_notes(&node.shell("cat /tmp/small/ring/*.recording"));
    let gaps: Vec<&[i64]> = rows.windows(2).filter(|two| two[1] - two[0] != 10_000).collect();
    let [&[from_ms, to_ms]] = gaps[..] else { panic!("there must be one gap: {gaps:?}") };
    assert!(from_ms > HOUR_MS, "the space that was allocated ahead lasted until {from_ms}");
    assert_eq!((to_ms, rows.last()), (3 * HOUR_MS, Some(&(4 * HOUR_MS - 10_000))));
    assert!(notes.iter().any(|note| note.what == Note::DISK_FULL && note.at_ms == to_ms));
}
