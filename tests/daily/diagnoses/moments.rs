//! Answers of different moments in one piece of evidence: the newest decides.

use etcd_triage::diagnosis::{Code, Diagnosis, Impact, State};
use proptest::{
    prelude::*,
    test_runner::{Config, RngSeed},
};

use crate::analysis::{diagnose_file, diagnose_files};

/// The answer of one member.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Is {
    Well,
    Leaderless,
    Refusing,
    Silent,
    Unasked,
}

use Is::{Leaderless, Refusing, Silent, Unasked, Well};

pub(super) const ALL_WELL: [Is; 3] = [Well; 3];
const ALONE: [Is; 3] = [Unasked, Leaderless, Unasked];

fn id(member: usize) -> String {
    format!("{member}c5e07a9b3d1f24{member}")
}

/// Returns a table of `endpoint status`. The first member that is well leads.
pub(super) fn status(members: [Is; 3], term: u64, index: u64) -> String {
    let border = "+---+---+---+---+---+---+---+---+---+---+\n";
    let (mut errors, mut rows) = (String::new(), String::new());
    let leader = members.iter().position(|is| *is == Well).map(|at| at + 1);
    for (n, is) in (1..).zip(members) {
        let (url, leads) = (format!("http://10.0.0.{n}:2379"), leader == Some(n));
        let error = if is == Leaderless { "etcdserver: no leader" } else { "" };
        match is {
            Well | Leaderless => rows.push_str(&format!(
                "| {url} | {} | 3.5.30 | 25 MB | {leads} | false | {term} | {index} | {index} | {error} |\n",
                id(n)
            )),
            Refusing | Silent => errors.push_str(&format!(
                "Failed to get the status of endpoint {url} ({})\n",
                failure(is, n)
            )),
            Unasked => {}
        }
    }
    let head = "| ENDPOINT | ID | VERSION | DB SIZE | IS LEADER | IS LEARNER | RAFT TERM | RAFT INDEX | RAFT APPLIED INDEX | ERRORS |\n";
    format!("{errors}{border}{head}{border}{rows}{border}")
}

fn failure(is: Is, member: usize) -> String {
    match is {
        Refusing => format!("dial tcp 10.0.0.{member}:2379: connect: connection refused"),
        Leaderless => "etcdserver: no leader".to_owned(),
        _ => "context deadline exceeded".to_owned(),
    }
}

/// Returns the lines of `endpoint health`.
pub(super) fn health(members: [Is; 3]) -> String {
    let line = |(n, is): (usize, Is)| match is {
        Unasked => String::new(),
        Well => format!(
            "http://10.0.0.{n}:2379 is healthy: successfully committed proposal: took = 2.1ms\n"
        ),
        _ => format!(
            "http://10.0.0.{n}:2379 is unhealthy: failed to commit proposal: {}\n",
            failure(is, n)
        ),
    };
    (1..).zip(members).map(line).collect()
}

fn paste(parts: &[String]) -> Diagnosis {
    diagnose_file("paste.txt", parts.join("\n"))
}

fn is_healthy(diagnosis: &Diagnosis) -> bool {
    diagnosis.verdict.primary.is_some_and(Code::is_healthy)
}

fn states_of(diagnosis: &Diagnosis, code: Code) -> Vec<State> {
    diagnosis.findings.iter().filter(|f| f.code == code).map(|f| f.state).collect()
}

#[track_caller]
fn assert_outage(diagnosis: &Diagnosis) {
    let verdict = &diagnosis.verdict;
    assert_eq!((verdict.primary, verdict.impact), (Some(Code::QUORUM_LOST), Impact::Outage));
    assert!(diagnosis.members.iter().all(|row| row.role != Some("leader")));
    assert!(diagnosis.members.iter().all(|row| row.health != Some("healthy")));
}

#[test]
fn a_member_without_a_leader_outdates_the_earlier_answers_of_all() {
    let diagnosis = paste(&[status(ALL_WELL, 4, 900), health(ALL_WELL), status(ALONE, 4, 900)]);
    assert_outage(&diagnosis);
    assert_eq!(
        diagnosis.verdict.headline,
        "Possible cause: The cluster has probably lost its quorum: 10.0.0.2 had a leader earlier, but not in the \
         last output. That output has no answer from 10.0.0.1 and 10.0.0.3."
    );
}

#[test]
fn the_raft_index_orders_tables_against_their_position_and_across_files() {
    let (before, after) = (status(ALL_WELL, 4, 900), status(ALONE, 4, 950));
    assert_outage(&paste(&[after.clone(), before.clone()]));
    assert_outage(&diagnose_files(&[("a.txt", &after), ("b.txt", &before)]));
    assert_outage(&diagnose_files(&[("a.txt", &before), ("b.txt", &status(ALONE, 4, 900))]));
}

#[test]
fn a_session_that_restores_a_backup_ends_well_although_the_index_falls() {
    let typed = |table: String| format!("$ etcdctl endpoint status -w table\n{table}");
    let diagnosis = paste(&[typed(status(ALONE, 40, 90_000)), typed(status(ALL_WELL, 2, 9))]);
    assert_eq!(diagnosis.verdict.primary, Some(Code::TRANSIENT));
}

#[test]
fn a_good_table_after_an_outage_tells_it_as_over() {
    let outage = [Refusing, Leaderless, Silent];
    let diagnosis = paste(&[health(outage), status(outage, 30, 900), status(ALL_WELL, 61, 910)]);
    assert_eq!(diagnosis.verdict.primary, Some(Code::TRANSIENT));
    assert_eq!(states_of(&diagnosis, Code::QUORUM_LOST), [State::Recovered]);
}

#[test]
fn a_member_that_answers_again_is_told_as_over() {
    let diagnosis = paste(&[health([Well, Well, Refusing]), health(ALL_WELL)]);
    assert_eq!(states_of(&diagnosis, Code::MEMBER_DOWN), [State::Recovered]);
}

#[test]
fn an_earlier_status_does_not_show_that_a_refusing_member_runs() {
    let diagnosis =
        paste(&[health(ALL_WELL), status(ALL_WELL, 4, 900), health([Well, Well, Refusing])]);
    let verdict = &diagnosis.verdict;
    assert_eq!((verdict.primary, verdict.impact), (Some(Code::MEMBER_DOWN), Impact::Degraded));
}

#[test]
fn a_member_that_is_absent_from_the_newest_table_is_unknown() {
    let diagnosis = paste(&[status(ALL_WELL, 4, 900), status([Unasked, Well, Well], 5, 950)]);
    let roles: Vec<_> = diagnosis.members.iter().map(|row| row.role).collect();
    assert_eq!(roles, [None, Some("leader"), Some("follower")]);
}

#[test]
fn one_member_without_a_leader_beside_a_leader_is_neither_healthy_nor_an_outage() {
    let diagnosis = paste(&[status(ALL_WELL, 4, 900), status([Well, Well, Leaderless], 4, 950)]);
    assert!(!is_healthy(&diagnosis) && diagnosis.verdict.impact != Impact::Outage);
}

#[test]
fn many_terms_between_two_tables_are_elections() {
    let after = |term, index| {
        let parts = [status(ALL_WELL, 4, 900), status(ALL_WELL, term, index), health(ALL_WELL)];
        paste(&parts).verdict.primary
    };
    assert_eq!(after(44, 2_000), Some(Code::new("leader.flapping")));
    // A rolling restart, and the elections of many months.
    assert_eq!([after(7, 2_000), after(44, 90_000_000)], [Some(Code::HEALTHY); 2]);
}

#[test]
fn a_later_table_without_the_alarm_ends_it() {
    let full = status(ALL_WELL, 4, 900).replace("|  |", "| memberID:7 alarm:NOSPACE |");
    let state = |parts: &[String]| states_of(&paste(parts), Code::new("db.quota-exceeded"));
    assert_eq!(state(&[full.clone(), status(ALL_WELL, 4, 950)]), [State::Recovered]);
    assert_eq!(state(&[status(ALL_WELL, 4, 800), full]), [State::Active]);
}

#[test]
fn a_healthy_answer_does_not_hide_a_later_end_of_the_log() {
    let log = |command: &str| {
        format!(
            "$ {command}\n\
             2026-03-02 10:00:01.000000 I | raft: {} became follower at term 4\n\
             2026-03-02 10:00:02.000000 C | etcdserver: raft save state and entries error: write /var/lib/etcd/member/wal/0.tmp: no space left on device\n",
            id(3)
        )
    };
    let answers =
        format!("$ etcdctl endpoint status\n{}{}", status(ALL_WELL, 4, 9), health(ALL_WELL));
    let whole = log("journalctl -u etcd -n 2 -o cat");
    assert_eq!(paste(&[answers.clone(), whole.clone()]).verdict.primary, Some(Code::DISK_FULL));
    assert!(is_healthy(&paste(&[whole, answers.clone()])));
    // A search also finds what is long over.
    assert!(is_healthy(&paste(&[answers, log("journalctl -u etcd -o cat | grep -B1 space")])));
}

#[test]
fn a_removed_member_no_longer_counts() {
    let list = |members: usize| {
        let row = |n| {
            let urls = format!("http://10.0.0.{n}:2380, http://10.0.0.{n}:2379");
            format!("{}, started, db-{n}, {urls}, false\n", id(n))
        };
        format!("$ etcdctl member list\n{}", (1..=members).map(row).collect::<String>())
    };
    assert_eq!(paste(&[list(4), list(3)]).cluster.map(|cluster| cluster.voters), Some(3));
}

/// The outputs of one look at the cluster.
#[derive(Clone, Copy, Debug)]
struct Look {
    has_status: bool,
    has_health: bool,
    has_prompts: bool,
}

impl Look {
    fn at(self, members: [Is; 3], term: u64, index: u64) -> String {
        let output = |wanted: bool, command: &str, text: String| match (wanted, self.has_prompts) {
            (false, _) => String::new(),
            (true, true) => format!("$ etcdctl endpoint {command}\n{text}"),
            (true, false) => text,
        };
        output(self.has_status, "status -w table", status(members, term, index))
            + &output(self.has_health, "health", health(members))
    }
}

fn any_look() -> impl Strategy<Value = Look> {
    (1..4_u8, any::<bool>()).prop_map(|(kinds, has_prompts)| Look {
        has_status: kinds & 1 != 0,
        has_health: kinds & 2 != 0,
        has_prompts,
    })
}

/// Members of which at least one is in trouble, in a way that one cluster can show.
fn any_trouble() -> impl Strategy<Value = [Is; 3]> {
    let lost = || prop::sample::select(vec![Refusing, Silent, Leaderless]);
    let gone = || prop::sample::select(vec![Refusing, Silent, Leaderless, Unasked]);
    let members = prop_oneof![
        lost().prop_map(|one| [one, Well, Well]),
        (lost(), gone(), gone()).prop_map(<[Is; 3]>::from),
    ];
    (members, 0..3_usize).prop_map(|(mut members, turns)| {
        members.rotate_left(turns);
        members
    })
}

proptest! {
    #![proptest_config(Config { cases: 48, rng_seed: RngSeed::Fixed(1), ..Config::default() })]

    #[test]
    fn earlier_good_answers_never_make_a_verdict_better(
        members in any_trouble(), then in any_look(), now in any_look(), written in 0..2_u64,
    ) {
        let trouble = now.at(members, 4, 900 + written);
        let alone = paste(std::slice::from_ref(&trouble));
        let both = paste(&[then.at(ALL_WELL, 4, 900), trouble]);
        prop_assert!(!is_healthy(&both) || is_healthy(&alone), "{}", both.verdict.headline);
        prop_assert!(both.verdict.impact != Impact::None);
        if alone.verdict.impact == Impact::Outage {
            prop_assert_eq!(both.verdict.impact, Impact::Outage, "{}", both.verdict.headline);
        }
    }

    #[test]
    fn later_good_answers_end_the_trouble(members in any_trouble(), look in any_look()) {
        let both = paste(&[look.at(members, 4, 900), look.at(ALL_WELL, 6, 910)]);
        prop_assert!(is_healthy(&both), "{}", both.verdict.headline);
        prop_assert!(both.findings.iter().all(|finding| !finding.is_cause()));
    }
}
