//! Data decides which members are right, and a majority does not.

mod by_lot;
mod made_up;

use etcd_triage::{
    analyze::{self, Choice, Evidence},
    diagnosis::{Code, Diagnosis, Status},
    facts::{DataPlace, Known, MissingMount, OtherCopy},
    rules::procedures::Procedure,
    state::copies::{Copies, Stake},
    words::EN,
};
use made_up::{Log, Member, Run, evidence};

/// Returns the page of a procedure, or `None` if the evidence lacks the member.
fn explain(evidence: &Evidence, name: &str, member: Option<&str>) -> Option<String> {
    let choice = Choice { member, platform: None };
    analyze::procedure(Procedure::named(name)?, Some(evidence), choice, &EN).ok()
}

fn commands(diagnosis: &Diagnosis) -> Vec<&str> {
    let steps = diagnosis.findings.iter().take(1).flat_map(|finding| &finding.steps);
    steps.filter_map(|step| step.command.as_deref()).collect()
}

/// Whether commands with these parts follow each other in this order.
fn are_in_order(commands: &[&str], parts: &[&str]) -> bool {
    let mut rest = commands.iter();
    parts.iter().all(|part| rest.any(|command| command.contains(part)))
}

/// Gives a member's host a place for its data.
fn with_place(mut evidence: Evidence, name: &str, place: DataPlace) -> Evidence {
    let at = evidence.facts.member_on(&name.into()).expect("the member is known");
    evidence.facts.data_places.insert(at, place);
    evidence
}

fn known<T>(value: T) -> Known<T> {
    let any_line = evidence(&[Member::old(2, 2)]).facts.membership;
    Known { value, quote: any_line.expect("the evidence has a member list") }
}

fn missing_mount() -> DataPlace {
    let mount = MissingMount { mount_point: "/srv".into(), unit: None };
    DataPlace { missing_mount: Some(known(mount)), ..DataPlace::default() }
}

fn two_emptied(log: Log) -> [Member; 3] {
    [Member::old(21, 32), Member::new(1, 32).with_log(log), Member::new(1, 32)]
}

#[test]
fn two_empty_members_do_not_outvote_the_one_with_the_data() {
    for log in [Log::Missing, Log::SinceBoot, Log::Whole] {
        let evidence = evidence(&two_emptied(log));
        let diagnosis = analyze::judge(&evidence, &EN);
        assert_eq!(diagnosis.verdict.primary, Some(Code::DATA_LOST), "{log:?}");
        assert_eq!(diagnosis.findings[0].members, ["db-2", "db-3"]);
        assert!(diagnosis.verdict.headline.contains("still on db-1"));
        let order = ["snapshot save", "find / ", "explain recover-from-member --member db-1"];
        assert!(are_in_order(&commands(&diagnosis), &order), "{:#?}", commands(&diagnosis));
        let page = explain(&evidence, "replace-member", Some("db-1")).unwrap();
        assert!(page.contains("Do not replace db-1") && !page.contains("member remove"), "{page}");
        let page = explain(&evidence, "replace-member", Some("db-2")).unwrap();
        assert!(page.contains("old data is on db-1") && !page.contains("member remove"), "{page}");
        let page = explain(&evidence, "recover-from-member", None).unwrap();
        assert!(page.contains("--name=db-1"), "{page}");
        let page = explain(&evidence, "recover-from-member", Some("db-2")).unwrap();
        assert!(!page.contains("snapshot restore"), "{page}");
    }
}

#[test]
fn a_member_that_the_new_cluster_stopped_has_not_lost_its_data() {
    let mut members = two_emptied(Log::Whole);
    members[0] = Member { run: Run::Panicked, log: Log::Whole, ..members[0] };
    let diagnosis = analyze::judge(&evidence(&members), &EN);
    let lost = diagnosis.findings.iter().filter(|it| it.code == Code::DATA_LOST);
    assert_eq!(lost.flat_map(|it| it.members.clone()).collect::<Vec<_>>(), ["db-2", "db-3"]);
    let all = diagnosis.findings.iter().flat_map(|it| &it.steps);
    assert!(all.filter_map(|step| step.command.as_ref()).all(|it| !it.contains("replace-member")));
}

#[test]
fn a_missing_disk_is_mounted_and_nothing_is_restored() {
    let empty = Member::new(1, 9);
    let all = evidence(&[empty.with_log(Log::SinceBoot), empty, empty]);
    let diagnosis = analyze::judge(&with_place(all, "db-1", missing_mount()), &EN);
    assert_eq!(diagnosis.findings[0].members, ["db-1", "db-2", "db-3"]);
    let commands = commands(&diagnosis);
    assert!(are_in_order(&commands, &["systemctl stop", "mount /srv &&", "systemctl start"]));
    assert!(commands.iter().all(|command| !command.contains("explain")), "{commands:#?}");
}

#[test]
fn beside_a_member_with_the_data_the_others_come_back_one_at_a_time() {
    let evidence = with_place(evidence(&two_emptied(Log::SinceBoot)), "db-2", missing_mount());
    let steps = analyze::judge(&evidence, &EN).findings.remove(0).steps;
    let is_start = |command: &String| command.contains("systemctl start");
    let starts = steps.iter().filter(|step| step.command.as_ref().is_some_and(is_start));
    assert_eq!(
        starts.map(|step| step.hosts.clone()).collect::<Vec<_>>(),
        [["db-1"], ["db-2"], ["db-3"]]
    );
}

#[test]
fn older_data_on_the_host_shows_an_earlier_life_of_a_refilled_cluster() {
    let refilled = || evidence(&[Member::new(230, 260).with_log(Log::SinceBoot)]);
    let beside = |written: &str| {
        let copy = OtherCopy {
            path: "/srv/before".into(),
            is_renamed: false,
            written: written.parse().ok(),
            database_bytes: Some(1 << 20),
            quote: known(()).quote,
        };
        let place = DataPlace { other_copies: vec![copy], ..DataPlace::default() };
        analyze::judge(&with_place(refilled(), "db-1", place), &EN).verdict
    };
    let verdict = beside("2026-03-04T11:59:00Z");
    assert_eq!(verdict.status, Status::DataRisk);
    assert!(verdict.headline.contains("Older data is in /srv/before"), "{}", verdict.headline);
    // Another etcd is still writing there.
    assert_eq!(beside("2026-03-04T12:00:40Z").status, Status::Healthy);
}

#[test]
fn without_a_sign_of_an_earlier_life_a_cluster_is_said_to_be_new_and_empty() {
    let headline = |revision| {
        let member = Member::new(revision, 90);
        let members = [member.with_log(Log::SinceBoot), member, member];
        analyze::judge(&evidence(&members), &EN).verdict.headline
    };
    assert!(headline(1).contains("new and empty: it was founded 50 s ago"), "{}", headline(1));
    assert_eq!(headline(40), "All 3 members are healthy.");
}

#[test]
fn the_old_data_that_came_back_ends_the_finding() {
    let member = Member::new(21, 40);
    let mut files = made_up::files(&[member.with_log(Log::Whole), member, member], true);
    let log = files.iter_mut().find(|(path, _)| path.ends_with("etcd.log")).unwrap();
    log.1 += r#"{"level":"info","ts":"2026-03-04T12:05:00.250Z","caller":"etcdserver/raft.go:1","msg":"restarting local member","local-member-id":"a1","cluster-id":"c1"}"#;
    let is_lost = |created: &str| {
        let created = Some(known(created.parse().unwrap()));
        let place = DataPlace { created, ..DataPlace::default() };
        let evidence = with_place(crate::analysis::read_files(&files), "db-1", place);
        analyze::judge(&evidence, &EN).verdict.primary == Some(Code::DATA_LOST)
    };
    assert!(is_lost("2026-03-04T12:00:00Z") && !is_lost("2026-03-04T10:00:00Z"));
}

#[test]
fn a_higher_revision_is_not_called_wrong_because_two_members_agree() {
    let evidence = evidence(&[Member::old(900, 950), Member::old(700, 950), Member::old(700, 950)]);
    let finding = analyze::judge(&evidence, &EN).findings.remove(0);
    assert_eq!(finding.code, Code::DATA_INCONSISTENT);
    assert_eq!(finding.members, ["db-2", "db-3"]);
    let page = explain(&evidence, "replace-member", Some("db-1")).unwrap();
    let (before, _) = page.split_once("member remove").unwrap();
    assert!(before.contains("gives up its data (revision 900)"), "{page}");
}

#[test]
fn the_stake_of_a_copy_follows_from_the_evidence() {
    let (old, stopped) = (Member::old(500, 600), Run::Stopped);
    let stake = |first: Member| Copies::of(&evidence(&[first, old, old]).facts).stake(0);
    assert_eq!(stake(old), Stake::Nothing);
    assert_eq!(
        stake(Member { run: Run::Panicked, log: Log::Whole, ..Member::new(1, 0) }),
        Stake::Nothing
    );
    assert_eq!(stake(Member { run: stopped, ..old }), Stake::Unknown);
    assert_eq!(
        stake(Member { cluster: 0xc2, ..Member::new(16, 30) }),
        Stake::OwnWrites(vec![1, 2])
    );
    let ahead = Member { run: stopped, log: Log::Whole, ..Member::old(900, 950) };
    assert_eq!(stake(ahead), Stake::OwnWrites(vec![1, 2]));
}
