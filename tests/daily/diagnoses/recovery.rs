//! Tests the advice from the files of members: what to start, or from which member to recover.

#![expect(clippy::unwrap_used, reason = "what fails here fails the test, with its place")]

use etcd_triage::{
    diagnosis::Diagnosis,
    storage::{
        digests::Builder,
        figures::{
            Damage, DamageKind, Database, EntryDigests, EntryRun, Figure, FileKind, HardState,
            Header, Id, Member, MemberAction, MemberChange, RaftSnapshot, Unread, Wal, to_text,
        },
    },
    text::Untrusted,
};

use crate::{analysis::diagnose_files, made_up_log::MadeUpLog};

/// The files of the member `db-ID`, with a raft snapshot at index 10.
#[derive(Clone)]
struct Dir {
    id: u64,
    voters: Vec<u64>,
    learners: Vec<u64>,
    /// The term and index of the last entry.
    last: (u64, u64),
    commit: u64,
    applied: Option<u64>,
    wal_folder: &'static str,
    /// The first index in the name of the WAL file.
    wal_from: u64,
    wal_damage: Option<DamageKind>,
    db_damage: Option<DamageKind>,
    snap_damage: Option<DamageKind>,
    unread: Option<Unread>,
    has_received_db: bool,
    change: Option<(u64, MemberAction, u64)>,
    /// The digest of the entry at index 15.
    entry: u32,
    /// The value at revision 7.
    value: &'static str,
}

fn dir(id: u64) -> Dir {
    Dir {
        id,
        voters: vec![1, 2, 3],
        learners: Vec::new(),
        last: (2, 20),
        commit: 20,
        applied: Some(20),
        wal_folder: "member/wal",
        wal_from: 0,
        wal_damage: None,
        db_damage: None,
        snap_damage: None,
        unread: None,
        has_received_db: false,
        change: None,
        entry: 1,
        value: "same",
    }
}

fn member(id: u64) -> Member {
    let peer_urls = vec![format!("http://10.0.0.{id}:2380")];
    Member { id: Id(id), name: Some(format!("db-{id}")), peer_urls, ..Member::default() }
}

impl Dir {
    fn files(&self) -> Vec<(String, String)> {
        let file = |path: &str, kind, damage: Option<DamageKind>, mut figures: Vec<Figure>| {
            let header = Header { format: 1, kind, bytes: 1, packed: None, unread: self.unread };
            figures.insert(0, Figure::EtcdFile(header));
            figures.extend(damage.map(|kind| Figure::Damage(Damage { kind, byte: 8, page: None })));
            (format!("db-{}/{path}.figures", self.id), to_text(&figures))
        };
        let ids = |ids: &[u64]| ids.iter().copied().map(Id).collect();
        let (voters, learners) = (ids(&self.voters), ids(&self.learners));
        let snapshot = RaftSnapshot { index: 10, term: 1, voters, learners, cluster_version: None };
        let snapshot = Figure::RaftSnapshot(snapshot);
        let wal = Figure::Wal(Wal {
            member: Some(Id(self.id)),
            cluster: Some(Id(0xc1)),
            runs: vec![
                EntryRun { term: 1, first: self.wal_from.max(1), last: 10 },
                EntryRun { term: self.last.0, first: 11, last: self.last.1 },
            ],
            hard_state: Some(HardState { term: self.last.0, commit: self.commit }),
            ..Wal::default()
        });
        let digests = Figure::EntryDigests(EntryDigests { entries: vec![(15, self.entry)] });
        let mut log = vec![wal, snapshot.clone(), digests];
        log.extend(self.change.map(|(index, action, id)| {
            Figure::MemberChange(MemberChange { index, action, member: member(id) })
        }));
        let wal_path = format!("{}/{:016x}-{:016x}.wal", self.wal_folder, 0, self.wal_from);
        let snap = Vec::from_iter(self.snap_damage.is_none().then_some(snapshot));
        let snap_path = "member/snap/0000000000000001-000000000000000a.snap";
        let mut files = vec![
            file(&wal_path, FileKind::Wal, self.wal_damage, log),
            file(snap_path, FileKind::RaftSnapshot, self.snap_damage, snap),
        ];
        files.extend(self.applied.map(|applied| {
            file("member/snap/db", FileKind::Database, self.db_damage, self.database(applied))
        }));
        files.extend(self.has_received_db.then(|| {
            let path = "member/snap/000000000000000a.snap.db";
            file(path, FileKind::Database, None, self.database(10))
        }));
        files
    }

    fn database(&self, applied: u64) -> Vec<Figure> {
        let mut digests = Builder::default();
        for revision in (2..=applied.cast_signed()).rev() {
            let value = if revision == 7 { self.value } else { "other" };
            digests.add(revision, &revision.to_be_bytes(), value.as_bytes());
        }
        let mut figures = vec![Figure::Database(Database {
            is_etcd: true,
            revision: applied.cast_signed(),
            consistent_index: Some(applied),
            cluster_version: Some("3.5.0".to_owned()),
            ..Database::default()
        })];
        let members = self.voters.iter().chain(&self.learners);
        figures.extend(members.map(|id| Figure::Member(member(*id))));
        figures.extend(digests.finish().into_iter().map(Figure::RecordDigests));
        figures
    }
}

fn diagnose(dirs: &[Dir], others: &[(&str, &str)]) -> Diagnosis {
    let files: Vec<(String, String)> = dirs.iter().flat_map(Dir::files).collect();
    let files = files.iter().map(|(path, text)| (path.as_str(), text.as_str()));
    diagnose_files(&files.chain(others.iter().copied()).collect::<Vec<_>>())
}

/// Returns the advice, the members to recover from, and the condition of each unsound member.
fn advice_with(dirs: &[Dir], others: &[(&str, &str)]) -> String {
    let files = diagnose(dirs, others).files.unwrap();
    let recovery = files.recovery.unwrap_or_default();
    let from = recovery.from.iter().map(|name| format!("from {}", name.raw()));
    let unsound = files.members.iter().filter(|row| row.condition != "sound");
    let unsound = unsound.map(|row| format!("{} {}", row.member.raw(), row.condition));
    let advice = if recovery.advice.is_empty() { "none" } else { recovery.advice };
    [advice.to_owned()].into_iter().chain(from).chain(unsound).collect::<Vec<_>>().join(", ")
}

fn advice(dirs: &[Dir]) -> String {
    advice_with(dirs, &[])
}

fn beside_two_sound(third: Dir) -> String {
    advice(&[dir(1), dir(2), third])
}

#[test]
fn what_etcd_mends_at_its_start_is_no_damage() {
    for third in [
        Dir { applied: Some(12), ..dir(3) },
        Dir { commit: 18, ..dir(3) },
        Dir { applied: Some(5), has_received_db: true, ..dir(3) },
        Dir { snap_damage: Some(DamageKind::Checksum), ..dir(3) },
        Dir { db_damage: Some(DamageKind::OneMetaPage), ..dir(3) },
        Dir { wal_folder: "fast-disk", ..dir(3) },
    ] {
        assert_eq!(beside_two_sound(third), "start-them");
    }
}

#[test]
fn a_damaged_member_beside_a_quorum_is_replaced() {
    for (third, fault) in [
        (Dir { wal_damage: Some(DamageKind::Hole), ..dir(3) }, "wal-hole"),
        (Dir { last: (2, 17), commit: 17, ..dir(3) }, "wal-short"),
        (Dir { db_damage: Some(DamageKind::Page), ..dir(3) }, "db-damaged"),
        (Dir { applied: Some(5), ..dir(3) }, "db-outdated"),
        (Dir { applied: None, ..dir(3) }, "db-missing"),
        (Dir { snap_damage: Some(DamageKind::Checksum), wal_from: 8, ..dir(3) }, "snap-missing"),
        (Dir { value: "changed", ..dir(3) }, "data-differs"),
    ] {
        assert_eq!(beside_two_sound(third), format!("start-the-sound-ones, db-3 {fault}"));
    }
}

#[test]
fn files_that_were_not_sent_or_not_read_lead_to_no_recovery() {
    assert_eq!(advice(&[Dir { applied: None, ..dir(1) }]), "none, 1 incomplete");
    let unread = Dir { unread: Some(Unread::Deadline), ..dir(2) };
    assert_eq!(advice(&[dir(1), unread]), "none, db-2 not-read");
}

#[test]
fn the_best_log_has_the_highest_term_and_not_the_most_entries() {
    let tail = Dir { last: (2, 30), commit: 10, applied: Some(10), entry: 9, ..dir(1) };
    let files = diagnose(&[tail, Dir { last: (3, 20), ..dir(2) }], &[]).files.unwrap();
    let recovery = files.recovery.unwrap();
    assert_eq!((recovery.advice, recovery.best), ("start-them", vec![Untrusted::from("db-2")]));
}

#[test]
fn without_a_quorum_the_member_that_keeps_most_is_chosen() {
    let broken = |id, applied| Dir { wal_damage: Some(DamageKind::Checksum), applied, ..dir(id) };
    let behind = Dir { last: (2, 16), commit: 16, applied: Some(12), ..dir(1) };
    let faults = "db-2 wal-damaged, db-3 wal-damaged";
    let with = |applied| advice(&[behind.clone(), broken(2, Some(14)), broken(3, Some(applied))]);
    assert_eq!(with(16), format!("recover-from-one, from db-1, {faults}"));
    assert_eq!(with(17), format!("restore-from-the-db, from db-3, {faults}"));
    let of_five = |id| Dir { voters: vec![1, 2, 3, 4, 5], ..dir(id) };
    assert_eq!(advice(&[of_five(1), of_five(2)]), "recover-from-one, from db-1, from db-2");
    assert_eq!(advice(&[of_five(1), of_five(2), of_five(5)]), "start-them");
}

#[test]
fn only_committed_voters_count_for_the_quorum() {
    let with_learner = |id| Dir { voters: vec![1, 2], learners: vec![3], ..dir(id) };
    assert_eq!(advice(&[with_learner(1), with_learner(3)]), "recover-from-one, from db-1");
    assert_eq!(advice(&[with_learner(3)]), "restore-from-the-db, from db-3");
    let removing = |index| Dir {
        last: (2, 21),
        change: Some((index, MemberAction::Remove, 2)),
        ..with_learner(1)
    };
    assert_eq!(advice(&[removing(20)]), "start-them");
    assert_eq!(advice(&[removing(21)]), "recover-from-one, from db-1");
}

#[test]
fn of_directories_that_contradict_each_other_none_is_chosen() {
    assert_eq!(beside_two_sound(Dir { entry: 2, ..dir(3) }), "do-not-choose");
    assert_eq!(advice(&[dir(1), Dir { value: "changed", ..dir(2) }]), "do-not-choose");
    let later = Dir { last: (2, 30), commit: 30, ..dir(3) };
    assert_eq!(beside_two_sound(later.clone()), "do-not-choose");
    assert_eq!(beside_two_sound(Dir { voters: vec![3], ..later }), "do-not-choose");
}

#[test]
fn the_comparison_names_the_odd_member_and_the_first_revision() {
    let diagnosis = diagnose(&[dir(1), Dir { value: "changed", ..dir(2) }, dir(3)], &[]);
    assert_eq!(diagnosis.verdict.primary.unwrap().as_str(), "data.inconsistent");
    let comparison = diagnosis.files.unwrap().comparison.unwrap();
    assert_eq!((comparison.odd, comparison.revision), (vec![Untrusted::from("db-2")], Some(7)));
}

/// Diagnoses a collection on the host of a stopped member, which asked nobody else.
fn collected_alone(log: &MadeUpLog) -> Diagnosis {
    let manifest = r#"{"format":"etcd-triage/bundle/1.0","collection":"00000000000000a1","tool":{"name":"etcd-triage"},"host":"db-1","started":"2026-03-10T01:05:00Z","finished":"2026-03-10T01:05:16Z","rows":[]}"#;
    let mut files = dir(1).files();
    files.push(("db-1/journal/etcd.log".into(), log.text().replace("\"a1\"", "\"1\"")));
    files.iter_mut().for_each(|(path, _)| path.insert_str(0, "nodes/"));
    files.push(("manifest.json".into(), manifest.into()));
    diagnose_files(&files)
}

#[test]
fn members_that_a_collection_did_not_ask_are_not_lost() {
    let rebuilds =
        |it: Diagnosis| it.findings.iter().any(|f| f.code.as_str() == "recovery.rebuild");
    assert!(rebuilds(diagnose(&[dir(1)], &[])));
    assert!(!rebuilds(collected_alone(&MadeUpLog::of(1).stop(200))));
}

#[test]
fn a_logged_alarm_is_over_if_the_collected_database_has_none() {
    let raised = r#""alarm raised","alarm":"NOSPACE","from":"1""#;
    let found = collected_alone(&MadeUpLog::of(1).line(100, "warn", raised).stop(200)).findings;
    assert!(!found.iter().find(|it| it.code.as_str() == "db.quota-exceeded").unwrap().is_cause());
}

#[test]
fn a_cluster_that_serves_is_never_rebuilt() {
    let health = "$ etcdctl endpoint health\n\
        http://10.0.0.2:2379 is healthy: successfully committed proposal: took = 2.1ms\n";
    let others = [("health.txt", health)];
    assert_eq!(advice_with(&[dir(1)], &others), "start-them");
    let damaged = Dir { wal_damage: Some(DamageKind::Checksum), ..dir(1) };
    assert_eq!(advice_with(&[damaged], &others), "start-the-sound-ones, db-1 wal-damaged");
}

#[test]
fn a_cause_from_a_log_gives_the_steps_that_follow_from_the_files() {
    let log = "2021-05-11 14:22:53.536488 I | etcdmain: etcd Version: 3.4.16\n\
        2021-05-11 14:22:53.536490 I | etcdserver: name = db-3\n\
        2021-05-11 14:22:53.537896 C | etcdserver: read wal error (walpb: crc mismatch) and cannot be repaired\n";
    let damaged = Dir { wal_damage: Some(DamageKind::Checksum), ..dir(3) };
    let diagnosis = diagnose(&[dir(1), dir(2), damaged], &[("db-3/etcd.log", log)]);
    let cause = diagnosis.findings.first().unwrap();
    assert_eq!((cause.code.as_str(), diagnosis.members.len()), ("wal.corrupt", 3));
    assert!(diagnosis.verdict.also.is_empty());
    assert!(cause.steps.iter().any(|it| it.step.contains("db-1 and db-2, start etcd")));
}
