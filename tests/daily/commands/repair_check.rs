//! `--before`: whether the fault is gone, and whether this is still the old data.

use etcd_triage::{
    analyze::{self, Evidence},
    diagnosis::{Changes, Reply},
    facts::{DataPlace, Known},
    words::EN,
};
use proptest::prelude::*;
use serde_json::{Value, json};

use crate::{
    analysis::read_files,
    site::{self, Site},
};

/// A member at the time of a collection. Times are minutes after noon.
#[derive(Clone, Copy, Debug)]
struct Member {
    id: u64,
    revision: i64,
    index: u64,
    started: i64,
    is_down: bool,
}

/// A start in the log of the first member.
#[derive(Clone, Copy, Debug)]
enum Start {
    Empty,
    WithData,
    Forced,
    Restored(i64),
}

/// A cluster of three, collected on its first member.
#[derive(Clone, Debug)]
struct Cluster {
    minute: i64,
    id: u64,
    term: u64,
    members: [Member; 3],
    starts: Vec<(i64, Start)>,
    /// The birth of the first member's data directory.
    created: Option<i64>,
}

fn time(minute: i64) -> jiff::Timestamp {
    jiff::Timestamp::from_second(1_741_608_000 + minute * 60).expect("it is in 2025")
}

fn cluster(minute: i64, revision: i64, index: u64, started: i64) -> Cluster {
    let member = |id| Member { id, revision, index, started, is_down: false };
    let members = [0xa1, 0xa2, 0xa3].map(member);
    Cluster { minute, id: 0xabc, term: 4, members, starts: Vec::new(), created: None }
}

/// The cluster before the repair.
fn old() -> Cluster {
    cluster(0, 500, 600, -5000)
}

/// The cluster an hour later, after all members were restarted.
fn restarted(revision: i64, index: u64) -> Cluster {
    cluster(60, revision, index, 30)
}

impl Cluster {
    fn log(&self) -> String {
        let line = |minute: i64, mut fields: Value| {
            let own = fields.as_object_mut().expect("it is an object");
            let message = own.remove("msg").expect("it has a message");
            let rest = fields.to_string().replacen('{', ",", 1).replace(",}", "}");
            let head = format!(r#""level":"info","ts":"{:.3}","caller":"a/b.go:1""#, time(minute));
            format!("{{{head},\"msg\":{message}{rest}\n")
        };
        let (id, cluster) = (format!("{:x}", self.members[0].id), format!("{:x}", self.id));
        let mut text = String::new();
        for (minute, start) in &self.starts {
            let (message, term, index, revision) = match start {
                Start::Empty => ("starting local member", 0, 0, 1),
                Start::WithData => ("restarting local member", 4, 600, 500),
                Start::Forced => ("forcing restart member", 4, 600, 500),
                Start::Restored(revision) => ("restarting local member", 1, 3, *revision),
            };
            let raft = format!(
                "newRaft {id} [peers: [], term: {term}, commit: {index}, applied: 0, \
                 lastindex: {index}, lastterm: {term}]"
            );
            let own = json!({"msg": message, "cluster-id": cluster, "local-member-id": id,
                "commit-index": index});
            let loaded = json!({"msg": "kvstore restored", "current-rev": revision});
            text.extend([own, json!({"msg": raft}), loaded].map(|fields| line(*minute, fields)));
        }
        text + &line(self.minute, json!({"msg": "compact tree index", "revision": 1}))
    }

    fn evidence(&self) -> Evidence {
        let url = |n: usize, port: u16| format!("http://10.0.0.{n}:{port}");
        let mut files = vec![("nodes/db-1/etcd.log".to_owned(), self.log())];
        let (mut statuses, mut listed, mut health) = (Vec::new(), Vec::new(), String::new());
        for (n, member) in (1..).zip(&self.members) {
            let endpoint = url(n, 2379);
            listed.push(json!({"ID": member.id, "name": format!("db-{n}"),
                "peerURLs": [url(n, 2380)], "clientURLs": [endpoint]}));
            if member.is_down {
                health += &format!(
                    "{endpoint} is unhealthy: failed to commit proposal: context deadline exceeded\n"
                );
                continue;
            }
            health +=
                &format!("{endpoint} is healthy: successfully committed proposal: took = 2ms\n");
            let header = json!({"cluster_id": self.id, "member_id": member.id,
                "revision": member.revision, "raft_term": self.term});
            statuses.push(json!({"Endpoint": endpoint, "Status": {"header": header,
                "version": "3.5.30", "dbSize": 20480, "leader": self.members[0].id,
                "raftIndex": member.index, "raftAppliedIndex": member.index,
                "raftTerm": self.term}}));
            let started = time(member.started).as_second();
            let metrics =
                format!("etcd_server_has_leader 1\nprocess_start_time_seconds {started}\n");
            files.push((format!("nodes/db-{n}/metrics.txt"), metrics));
        }
        let list = json!({"header": {"cluster_id": self.id}, "members": listed});
        files.push(("nodes/db-1/member-list.json".to_owned(), format!("{list}\n")));
        files
            .push(("nodes/db-1/endpoint-status.json".to_owned(), format!("{}\n", json!(statuses))));
        files.push(("nodes/db-1/endpoint-health.txt".to_owned(), health));
        let mut evidence = read_files(&files);
        let facts = &mut evidence.facts;
        let quote = facts.membership.clone().expect("the members are listed");
        let created = self.created.map(|minute| Known { value: time(minute), quote });
        facts.data_places.insert(0, DataPlace { created, ..DataPlace::default() });
        evidence
    }

    fn with(mut self, starts: &[(i64, Start)]) -> Self {
        self.starts = starts.to_vec();
        self
    }

    fn born(self, minute: i64) -> Self {
        Self { created: Some(minute), ..self }
    }

    fn member(mut self, at: usize, change: impl FnOnce(&mut Member)) -> Self {
        change(self.members.get_mut(at).expect("there are three members"));
        self
    }
}

fn compare(old: &Cluster, new: &Cluster) -> Changes {
    let (old, new) = (old.evidence(), new.evidence());
    analyze::changes(&old, &new, &analyze::judge(&new, &EN), &EN).expect("both have a time")
}

#[track_caller]
fn assert_data(old: &Cluster, new: &Cluster, answer: Reply, reason: &str) -> String {
    let data = compare(old, new).data;
    assert_eq!((data.answer, data.reason), (answer, reason), "{}", data.says);
    data.says
}

#[test]
fn the_old_data_needs_a_process_a_directory_or_a_log_as_its_witness() {
    assert_data(&old(), &cluster(60, 500, 610, -5000), Reply::Yes, "same-process");
    assert_data(&old(), &restarted(700, 900).born(-9000), Reply::Yes, "same-files");
    let starts = [(-5000, Start::WithData), (30, Start::WithData)];
    assert_data(&old(), &restarted(700, 900).with(&starts), Reply::Yes, "unbroken-log");
    assert_data(&old(), &restarted(700, 900).with(&starts[1..]), Reply::Unknown, "no-witness");
    let swapped = restarted(700, 900).with(&starts).born(-7000);
    assert_data(&old().born(-9000), &swapped, Reply::Unknown, "no-witness");
}

#[test]
fn a_member_that_could_not_be_asked_is_known_again_by_its_directory() {
    let silent = (0..3).fold(old().born(-9000), |all, at| all.member(at, |it| it.is_down = true));
    assert_data(&silent, &restarted(700, 900).born(-9000), Reply::Yes, "same-files");
    assert_data(&silent, &restarted(700, 900).born(30), Reply::Unknown, "no-witness");
}

#[test]
fn an_emptied_cluster_with_the_old_ids_is_not_the_old_data_however_full_it_is() {
    for (revision, index) in [(1, 9), (499, 700), (90_000, 95_000)] {
        let new = restarted(revision, index).with(&[(30, Start::Empty)]);
        assert_data(&old(), &new, Reply::No, "founded");
    }
    assert_data(&old(), &restarted(499, 700), Reply::No, "lower-revision");
    assert_data(&old(), &restarted(520, 540).born(30), Reply::Unknown, "new-history");
    let lower_term = Cluster { term: 2, ..restarted(900, 950).born(-9000) };
    assert_data(&old(), &lower_term, Reply::Unknown, "new-history");
}

#[test]
fn the_highest_revision_counts_and_not_the_majority() {
    let empty = |member: &mut Member| (member.revision, member.index, member.started) = (1, 9, -10);
    let outvoted = old().member(1, empty).member(2, empty);
    let replaced = cluster(60, 9000, 9100, -10).member(0, |it| (it.id, it.started) = (0xb1, 30));
    assert_data(&outvoted, &replaced, Reply::No, "still-emptied");
    assert_data(&outvoted, &restarted(499, 700).born(-9000), Reply::No, "lower-revision");
    assert_data(&outvoted, &restarted(500, 700).born(-9000), Reply::Yes, "same-files");
}

#[test]
fn after_an_emptied_cluster_only_older_data_is_a_success() {
    let emptied = cluster(0, 1, 9, -10).with(&[(-10, Start::Empty)]);
    assert_data(&emptied, &restarted(1, 20), Reply::Unknown, "empty-before");
    assert_data(&emptied, &cluster(60, 800, 900, -10), Reply::Unknown, "empty-before");
    assert_data(&emptied, &restarted(800, 900).born(-10), Reply::Unknown, "empty-before");
    assert_data(&emptied, &restarted(21, 60).born(-9000), Reply::Yes, "came-back");
    let restored_long_ago = restarted(1_000_000_400, 60).born(-9000);
    assert_data(&emptied, &restored_long_ago, Reply::Yes, "came-back");
    assert_data(&emptied, &restarted(21, 60), Reply::Unknown, "no-old-revision");
}

#[test]
fn a_restore_is_told_with_the_revision_of_its_backup() {
    for (id, bump) in [(0xabc, 0), (0xdef, 0), (0xabc, 1_000_000_000), (0xdef, 1_000_000_000)] {
        let restored = |revision: i64| {
            let starts = [(30, Start::Restored(revision + bump))];
            Cluster { id, term: 2, ..restarted(revision + bump + 300, 320).with(&starts) }
        };
        let says = assert_data(&old(), &restored(400), Reply::No, "restored");
        assert!(says.contains("restored from a backup at revision 400"), "{says}");
        assert!(says.contains("later writes are lost"), "{says}");
        assert_eq!(says.contains("billion"), bump > 0, "{says}");
        assert_data(&old(), &restored(500), Reply::Yes, "restored");
        assert_data(&old(), &restored(800), Reply::Unknown, "restored");
    }
    let says = assert_data(&old(), &restarted(1_000_000_410, 20), Reply::No, "restored");
    assert!(says.contains("at revision 410 or lower"), "{says}");
}

#[test]
fn a_replaced_member_is_vouched_for_by_the_others() {
    let new = cluster(60, 700, 900, -5000).member(0, |it| (it.id, it.started) = (0xb1, 30));
    let says = assert_data(&old(), &new.with(&[(30, Start::Empty)]), Reply::Yes, "same-process");
    assert!(says.contains("db-2"), "{says}");
}

#[test]
fn a_recovery_keeps_the_data_only_if_its_member_was_up_to_date() {
    let rebuilt = restarted(700, 900).member(1, |it| it.id = 0xb2).member(2, |it| it.id = 0xb3);
    let rebuilt = rebuilt.born(-9000);
    assert_data(&old(), &rebuilt.clone().with(&[(20, Start::Forced)]), Reply::Yes, "same-files");
    let mut lagging = old().member(0, |it| (it.revision, it.index) = (450, 550)).evidence();
    // Without a quorum, nothing says that the member would have caught up.
    lagging.facts.health.clear();
    let new = rebuilt.evidence();
    let data = analyze::changes(&lagging, &new, &analyze::judge(&new, &EN), &EN).unwrap().data;
    assert_eq!((data.answer, data.reason), (Reply::Unknown, "recovered"), "{}", data.says);
}

#[test]
fn a_fault_is_gone_only_if_the_later_bundle_refutes_it() {
    let down = |cluster: Cluster, at| cluster.member(at, |it| it.is_down = true);
    let later = || cluster(60, 500, 610, -5000);
    for (old, new, answer, reason) in [
        (down(old(), 2), later(), Reply::Yes, "gone"),
        (down(old(), 2), down(later(), 2), Reply::No, "remains"),
        (old(), later(), Reply::Yes, "no-fault"),
        (old(), down(later(), 1), Reply::No, "new-fault"),
    ] {
        let fault = compare(&old, &new).fault;
        assert_eq!((fault.answer, fault.reason), (answer, reason), "{}", fault.says);
    }
    let only_log = read_files(&[("nodes/db-1/etcd.log", later().log())]);
    let diagnosis = analyze::judge(&only_log, &EN);
    let changes = analyze::changes(&down(old(), 2).evidence(), &only_log, &diagnosis, &EN).unwrap();
    assert_eq!([changes.fault.answer, changes.data.answer], [Reply::Unknown; 2], "{changes:?}");
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 48, ..ProptestConfig::default() })]

    #[test]
    fn no_cluster_that_was_founded_since_passes_for_the_old_one(
        revision in 1..2000_i64,
        idle_entries in 8..1000_u64,
        term in 2..8_u64,
        id in prop::sample::select(vec![0xabc, 0xdef]),
        starts in prop::sample::subsequence(vec![(20, Start::Empty), (30, Start::WithData)], 0..=2),
        created in prop::option::of(Just(20)),
    ) {
        let new = restarted(revision, revision.unsigned_abs() + idle_entries);
        let data = compare(&old(), &Cluster { id, term, starts, created, ..new }).data;
        prop_assert_ne!(data.answer, Reply::Yes, "{}", data.says);
    }
}

/// Returns a site whose member has run for an hour, and a bundle of it.
fn collected_site() -> (Site, String) {
    let site = Site::healthy();
    site.answer("curl", "etcd_server_has_leader 1\nprocess_start_time_seconds 1741608000\n");
    site.tool("journalctl", &format!("echo '{}'", old().log().trim_end()));
    let old = site.home().join("old.tar.gz").to_string_lossy().into_owned();
    site.collect(&["--interval", "0s", "-o", &old]);
    (site, old)
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn collect_and_analyze_open_with_the_same_answers_in_every_format() {
    let (site, old) = collected_site();
    let run = site.collect(&["--interval", "1s", "--before", &old]);
    let (answers, _) = run.stdout.split_once("\n\n").unwrap();
    assert!(run.code == 0 && answers.starts_with("Is the fault gone? Yes"), "{}", run.describe());
    let new = site.bundle().to_string_lossy().into_owned();
    let analyze = |more: &[&str]| site::run(&[&["analyze", "--before", &old, &new], more].concat());
    for flags in [&[][..], &["-q"], &["-v"]] {
        assert!(analyze(flags).stdout.starts_with(answers), "{flags:?}");
    }
    let report: Value = serde_json::from_str(&analyze(&["--format", "json"]).stdout).unwrap();
    let schema = serde_json::from_str(include_str!("../../../docs/diagnosis.schema.json")).unwrap();
    assert!(jsonschema::is_valid(&schema, &report), "{report}");
    for format in ["markdown", "html"] {
        for more in [&["--format", format][..], &["--format", format, "--checklist"]] {
            let says = report["changes"]["data"]["says"].as_str().unwrap();
            assert!(analyze(more).stdout.contains(says), "{more:?}");
            let chinese = analyze(&[more, &["--lang", "zh"]].concat()).stdout;
            assert!(chinese.contains("是否仍是原有数据？是。"), "{more:?}");
        }
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn collect_fails_if_the_data_is_lost_or_not_shown() {
    let (site, old) = collected_site();
    site.answer("curl", "etcd_server_has_leader 1\n");
    let etcdctl = site.home().join("bin/etcdctl").to_string_lossy().into_owned();
    for (revision, code, says) in [(7, 3, "old data? Cannot tell"), (2, 1, "old data? No")] {
        #[expect(clippy::disallowed_methods, reason = "the made-up etcdctl is a file")]
        let script = std::fs::read_to_string(&etcdctl).unwrap();
        let now = format!("\"revision\":{revision}");
        site.tool(
            "etcdctl",
            &script.replace("\"revision\":5", &now).replace("\"revision\":7", &now),
        );
        let run = site.collect(&["--interval", "1s", "--before", &old]);
        assert!(run.code == code && run.stdout.contains(says), "{}", run.describe());
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn the_check_of_a_restore_fails_while_the_old_data_is_in_use() {
    let (site, old) = collected_site();
    let run = site.collect(&["--interval", "1s", "--before", &old, "--restored"]);
    assert!(run.code == 1 && run.stdout.contains("old data? Yes"), "{}", run.describe());
}

#[test]
fn the_earlier_bundle_is_checked_before_anything_is_collected() {
    let site = Site::healthy();
    let old = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/released/e472cc2a/script.tar.gz");
    let undated = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/released/e472cc2a/knowledge.tsv");
    for (flags, message) in [
        (&["--before", "none.tar.gz"][..], "cannot open none.tar.gz"),
        (&["--before", undated], "no timestamp"),
        (&["--before", old, "-o", old], "overwrite the earlier bundle"),
        (&["--before", old, "--fail-on", "never"], "--fail-on"),
        (&["--restored"], "--before"),
    ] {
        let run = site.collect(flags);
        assert!(run.code == 2 && run.stderr.contains(message), "{}", run.describe());
    }
    assert!(!site.was_run() && site.entries_in_out() == 0);
}
