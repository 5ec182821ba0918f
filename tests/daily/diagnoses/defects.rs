//! Tests generated from the table of published defects. A defect is the cause when an affected
//! release shows its sign, and never on a fixed release.

use std::sync::Arc;

use etcd_triage::{
    analyze,
    bundle::Limits,
    catalog::{Defect, Harm, Need},
    diagnosis::{Diagnosis, Severity},
    heuristics::Knowledge,
    words::{EN, ZH},
};

use crate::analysis::input_of;

const CODE: &str = "version.known-bug";

/// A row of `defects.tsv`.
struct Row {
    id: &'static str,
    since: Vec<&'static str>,
    fixed: Vec<&'static str>,
    kind: &'static str,
    needs: Vec<&'static str>,
    /// Log texts and states, each with whether it counts only if the defect's `needs` are also met.
    signs: Vec<(&'static str, bool)>,
}

fn rows() -> Vec<Row> {
    let mut lines = include_str!("../../../src/catalog/defects.tsv")
        .lines()
        .map(|line| line.split('\t').collect::<Vec<_>>());
    let head = lines.next().expect("the table has a head");
    let list = |cell: &'static str, by: &str| {
        cell.split(by).map(str::trim).filter(|item| !item.is_empty()).collect::<Vec<_>>()
    };
    let rows = lines.map(|cells| {
        let get = |name: &str| {
            head.iter()
                .position(|column| *column == name)
                .and_then(|at| cells.get(at))
                .copied()
                .unwrap_or("")
        };
        let own = list(get("signs"), ";;").into_iter().map(|text| (text, text.starts_with('(')));
        let hints = list(get("hints"), ";;").into_iter().map(|text| (text, true));
        Row {
            id: get("id"),
            since: list(get("since"), ","),
            fixed: list(get("fixed"), ","),
            kind: get("kind"),
            needs: list(get("needs"), ","),
            signs: own.chain(hints).collect(),
        }
    });
    rows.collect()
}

/// Returns a JSON log line with the timestamp 16:00:`second`.
fn line(second: usize, level: &str, rest: &str) -> String {
    format!(
        "{{\"level\":\"{level}\",\"ts\":\"2026-11-22T16:00:{second:02}.929Z\",\"caller\":\"x/y.go:1\",{rest}}}\n"
    )
}

fn start(release: &str) -> String {
    line(
        10,
        "info",
        &format!(
            "\"msg\":\"starting an etcd server\",\"etcd-version\":\"{release}\",\"name\":\"db-1\",\"data-dir\":\"/var/lib/etcd\""
        ),
    )
}

/// Returns log lines that show the feature or event `need`.
fn lines_for_need(need: &str) -> String {
    let msg = |text: &str| line(5, "info", &format!("\"msg\":\"{text}\""));
    match need {
        "auth" => msg("enabled authentication"),
        "learner" => {
            line(5, "warn", "\"msg\":\"rejecting promote learner: learner is not ready\",\"learner-id\":\"8e9e05c52164694d\"")
        }
        "lease" | "watch" => line(
            5,
            "warn",
            "\"msg\":\"apply request took too long\",\"took\":\"150ms\",\"expected-duration\":\"100ms\",\"prefix\":\"read-only range \",\
             \"request\":\"key:\\\"/registry/pods/a\\\" \",\"response\":\"size:5\",\"error\":\"\"",
        ),
        "crash" => {
            "Nov 22 16:00:05 db-1 kernel: Out of memory: Killed process 2339 (etcd) total-vm:125kB, anon-rss:57kB\n".to_owned()
        }
        "stop" => line(5, "info", "\"msg\":\"received signal; shutting down\",\"signal\":\"terminated\""),
        "defrag" => line(5, "info", "\"msg\":\"defragmenting\",\"path\":\"/var/lib/etcd/member/snap/db\""),
        "snapshot" => line(5, "info", "\"msg\":\"applied snapshot\",\"current-snapshot-index\":5"),
        "member-added" => line(5, "info", "\"msg\":\"added member\",\"added-peer-id\":\"8e9e05c52164694d\""),
        "removal" => line(5, "info", "\"msg\":\"removed member\",\"removed-remote-peer-id\":\"8e9e05c52164694d\""),
        "tls" => flag("cert-file"),
        "single" | "several" | "rare" | "" => String::new(),
        flag_of => flag(flag_of.strip_prefix("flag:").expect("the test knows how each need looks")),
    }
}

fn flag(name: &str) -> String {
    line(
        5,
        "info",
        &format!("\"msg\":\"Running: \",\"args\":[\"etcd\",\"--name=db-1\",\"--{name}=x\"]"),
    )
}

/// Returns the log line that shows a sign, given as a text or a state.
fn sign_line(text: &str) -> String {
    let fields = match text {
        "(differ)" => "\"msg\":\"found hash mismatch\",\"revision-1\":39,\"hash-1\":1,\"revision-2\":39,\"hash-2\":2".to_owned(),
        "(damage)" => return "panic: page 12 already freed\n".to_owned(),
        "(backwards)" => return "panic: store.keyindex: put with unexpected smaller revision [{4 0} / {5 0}]\n".to_owned(),
        text => format!("\"msg\":\"{}\"", text.replace("{}", "\",\"error\":\"")),
    };
    line(40, "panic", &fields)
}

const DUPLICATE_MEMBER_LIST: &str = "\
8e9e05c52164694d, started, db-1, http://10.0.0.1:2380, http://10.0.0.1:2379, false
91bc3c398fb3c146, started, db-1, http://10.0.0.1:2380, http://10.0.0.1:2379, false
";

/// Two member lists: db-2 is a voter in the first and a learner in the second.
const DEMOTED: &str = "\
8e9e05c52164694d, started, db-1, http://10.0.0.1:2380, http://10.0.0.1:2379, false
91bc3c398fb3c146, started, db-2, http://10.0.0.2:2380, http://10.0.0.2:2379, false
$ etcdctl --endpoints=10.0.0.2:2379 member list
8e9e05c52164694d, started, db-1, http://10.0.0.1:2380, http://10.0.0.1:2379, false
91bc3c398fb3c146, unstarted, , http://10.0.0.2:2380, , true
";

/// Returns the member list that shows `state`, if it is a membership state.
fn member_list_for(state: &str) -> Option<String> {
    let rows = match state {
        "(doubled)" => DUPLICATE_MEMBER_LIST,
        "(demoted)" => DEMOTED,
        _ => return None,
    };
    Some(format!("$ etcdctl member list\n{rows}"))
}

/// A member list that lacks its last cell. The caller appends whether db-2 is a learner.
const UNFINISHED_MEMBER_LIST: &str = "\
8e9e05c52164694d, started, db-1, http://10.0.0.1:2380, http://10.0.0.1:2379, false
91bc3c398fb3c146, started, db-2, http://10.0.0.2:2380, http://10.0.0.2:2379, ";

fn diagnose(files: &[(&str, String)], knowledge: &Arc<Knowledge>) -> Diagnosis {
    let read = analyze::read_with(&[input_of(files)], &Limits::default(), knowledge)
        .expect("memory can be read");
    analyze::judge(&read, &EN)
}

/// Diagnoses evidence with a defect's sign on `release`. If `needs_more` is set, the log also meets
/// the defect's `needs`.
fn diagnose_sign(row: &Row, text: &str, needs_more: bool, release: &str) -> Diagnosis {
    let needs: String = if needs_more {
        row.needs.iter().map(|need| lines_for_need(need)).collect()
    } else {
        String::new()
    };
    let mut files = vec![];
    if let "(voters-left)" | "(learners-left)" = text {
        let forced = "\"msg\":\"forcing restart member\",\"cluster-id\":\"50006427b7308f\",\"local-member-id\":\"8e9e05c52164694d\",\"commit-index\":16";
        files.push((
            "member-list.txt",
            format!(
                "$ etcdctl member list\n{UNFINISHED_MEMBER_LIST}{}\n",
                text == "(learners-left)"
            ),
        ));
        files.push(("etcd.log", start(release) + &line(12, "info", forced)));
    } else if let Some(list) = member_list_for(text) {
        files.push(("member-list.txt", list));
        files.push(("etcd.log", start(release)));
    } else if text.starts_with('[') {
        files.push(("report.txt", format!("We run etcd {release}. {}\n", user_description(text))));
    } else {
        files.push(("etcd.log", needs + &start(release) + &sign_line(text)));
    }
    diagnose(&files, &Knowledge::built_in())
}

/// Returns a user's description of a sign that no program prints. A sign that is missing here fails
/// the test of its row.
fn user_description(sign: &str) -> &'static str {
    match sign {
        "[removed-return]" => {
            "Since yesterday's reboot the removed members are back in the list, and nothing can be written."
        }
        "[defrag-crashes]" => {
            "It panics when I run defrag against all members while our clients write."
        }
        "[grown-by-defrag]" => "After etcdctl defrag the database was twice as large as before.",
        "[followers-swell]" => {
            "The memory of the two followers grows and grows, but the leader is fine."
        }
        "[not-in-own-list]" => {
            "The variables that etcdctl member add prints have an ETCD_INITIAL_CLUSTER without the new member."
        }
        "[proxy-ends-watches]" => {
            "Through the grpc-proxy each watch ends at once with context canceled. Sent directly to a member, it stays open."
        }
        "[tracing-swells]" => {
            "Since we switched on distributed tracing the memory of etcd grows until it is killed."
        }
        _ => "",
    }
}

fn blamed_defects(diagnosis: &Diagnosis) -> Vec<&str> {
    let warnings = diagnosis
        .findings
        .iter()
        .filter(|f| f.code.as_str() == CODE && f.severity >= Severity::Warning);
    warnings.flat_map(|finding| &finding.defects).map(|defect| defect.id.as_str()).collect()
}

/// Returns the release that shows the defect. For an upgrade defect, that is the minor release
/// after `release`.
fn failing_release(row: &Row, release: &str) -> String {
    if row.kind != "upgrade" {
        return release.to_owned();
    }
    let mut parts = release.split('.').map(|part| part.parse::<u8>().expect("a number"));
    let (major, minor) = (parts.next().unwrap_or_default(), parts.next().unwrap_or_default());
    format!("{major}.{}.9", minor + 1)
}

#[test]
fn a_defect_with_its_sign_is_the_cause_on_a_release_that_has_it() {
    let (rows, mut wrong, mut tried) = (rows(), Vec::new(), 0);
    for row in &rows {
        for (text, needs_more) in &row.signs {
            for release in &row.since {
                tried += 1;
                let diagnosis =
                    diagnose_sign(row, text, *needs_more, &failing_release(row, release));
                // Two defects can print the same text. Either one is accepted.
                let alike = |id: &&str| {
                    rows.iter().any(|other| {
                        other.id == *id && other.signs.iter().any(|(own, _)| own == text)
                    })
                };
                let is_named =
                    blamed_defects(&diagnosis).iter().any(|id| *id == row.id || alike(id));
                // The full disk is the cause; the defect only turns it into a crash.
                let cause =
                    if text.ends_with("no space left on device") { "disk.full" } else { CODE };
                if diagnosis.verdict.primary.map(|code| code.as_str()) != Some(cause) || !is_named {
                    wrong.push(format!(
                        "{} on {release}, {text}: {:?}, {:?}",
                        row.id,
                        diagnosis.verdict.primary,
                        blamed_defects(&diagnosis)
                    ));
                }
            }
        }
    }
    assert!(tried > 40 && wrong.is_empty(), "{tried} tried\n{}", wrong.join("\n"));
}

#[test]
fn a_fixed_release_is_never_blamed() {
    let (mut wrong, mut tried) = (Vec::new(), 0);
    for row in rows().iter().filter(|row| row.kind != "upgrade") {
        for (text, needs_more) in &row.signs {
            for release in &row.fixed {
                tried += 1;
                let diagnosis = diagnose_sign(row, text, *needs_more, release);
                if blamed_defects(&diagnosis).contains(&row.id) {
                    wrong.push(format!("{} on {release}, {text}", row.id));
                }
            }
        }
    }
    assert!(tried > 40 && wrong.is_empty(), "{tried} tried\n{}", wrong.join("\n"));
}

#[test]
fn a_failed_upgrade_is_not_blamed_on_a_fixed_old_release() {
    for row in rows().iter().filter(|row| row.kind == "upgrade") {
        assert!(!row.signs.is_empty(), "{}: what stops an upgrade has a sign", row.id);
        for (release, (text, _)) in
            row.fixed.iter().flat_map(|release| row.signs.iter().map(move |sign| (release, sign)))
        {
            let other = start(release).replace("db-1", "db-2");
            let list = member_list_for(text);
            let log = start(&failing_release(row, release))
                + &if list.is_some() { String::new() } else { sign_line(text) };
            let files = [
                ("db-1/etcd.log", log),
                ("db-2/etcd.log", other),
                ("db-1/member-list.txt", list.unwrap_or_default()),
            ];
            let diagnosis = diagnose(&files, &Knowledge::built_in());
            assert!(!blamed_defects(&diagnosis).contains(&row.id), "{} with {release}", row.id);
        }
    }
}

/// Returns the defect ids in info findings, when `defect` is the only known defect.
fn noted_defects(defect: &Defect, files: &[(&str, String)]) -> Vec<String> {
    let mut only = (*Knowledge::built_in()).clone();
    only.defects = vec![defect.clone()].into();
    let diagnosis = diagnose(files, &Arc::new(only));
    let notes = diagnosis
        .findings
        .iter()
        .filter(|f| f.code.as_str() == CODE && f.severity == Severity::Info);
    notes.flat_map(|note| &note.defects).map(|defect| defect.id.clone()).collect()
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn a_defect_without_a_sign_is_noted_only_if_its_preconditions_are_met() {
    let known = Knowledge::built_in();
    let two = "$ etcdctl member list\n8e9e05c52164694d, started, db-1, http://10.0.0.1:2380, http://10.0.0.1:2379, false\n\
               91bc3c398fb3c146, started, db-2, http://10.0.0.2:2380, http://10.0.0.2:2379, false\n";
    let one = two.split_inclusive('\n').take(2).collect::<String>();
    for (row, defect) in rows().iter().zip(known.defects.iter()) {
        assert_eq!(row.id, &*defect.id);
        let release = row.since.first().expect("a defect begins somewhere");
        let plain = [("member-list.txt", two.to_owned()), ("etcd.log", start(release))];
        let needs: String = row.needs.iter().map(|need| lines_for_need(need)).collect();
        let list = if row.needs.contains(&"single") { one.clone() } else { two.to_owned() };
        let using = [("member-list.txt", list), ("etcd.log", needs + &start(release))];
        let affects_any_cluster =
            defect.needs.iter().all(|need| matches!(need, Need::Event(_) | Need::Several));
        let is_hidden = defect.needs.contains(&Need::Rare);
        assert_eq!(
            !noted_defects(defect, &plain).is_empty(),
            affects_any_cluster,
            "{}: a cluster that uses nothing in particular",
            row.id
        );
        assert_eq!(
            !noted_defects(defect, &using).is_empty(),
            !is_hidden,
            "{}: a cluster that uses what it needs",
            row.id
        );
    }
    assert!(known.defects.iter().any(|defect| defect.harms == Harm::Security));
}

#[test]
fn a_site_adds_a_defect_without_a_compiler() {
    let table = "id\tsince\tfixed\tkind\tneeds\tsigns\thints\tharm\tcure\tsource\n\
                 ours-1\t3.5.9\t3.5.10\tcrash\t\tour own patch gave up\t\tThe patch of our build crashes etcd.\tUse build 7.\tticket 12\n";
    let known =
        Arc::new(Knowledge::built_in().with("site.tsv", table).expect("the table can be read"));
    let log = |release: &str| [("etcd.log", start(release) + &sign_line("our own patch gave up"))];
    let diagnosis = diagnose(&log("3.5.9"), &known);
    assert_eq!(blamed_defects(&diagnosis), ["ours-1"]);
    assert_eq!(
        diagnosis.verdict.headline,
        "This is a known defect of etcd 3.5.9. The patch of our build crashes etcd."
    );
    assert!(blamed_defects(&diagnose(&log("3.5.10"), &known)).is_empty());
}

/// A defect, releases that have it, and releases that do not.
type Releases<'a> = (&'a str, &'a [[u8; 3]], &'a [[u8; 3]]);

/// Asserts for each defect which releases have it, and which do not.
fn assert_releases(cases: &[Releases<'_>]) {
    let known = Knowledge::built_in();
    for (id, with, without) in cases {
        let defect = known
            .defects
            .iter()
            .find(|defect| &*defect.id == *id)
            .expect("the defect is in the table");
        assert!(with.iter().all(|release| defect.affects(*release)), "{id} is in {with:?}");
        assert!(
            !without.iter().any(|release| defect.affects(*release)),
            "{id} is not in {without:?}"
        );
    }
}

#[test]
fn a_fix_counts_in_the_series_that_got_it_and_in_no_other() {
    assert_releases(&[
        (
            "snapshot-directory-not-synced",
            &[[3, 5, 34], [3, 6, 14], [3, 7, 1]],
            &[[3, 5, 35], [3, 6, 15], [3, 7, 2]],
        ),
        ("txn-lease-panic", &[[3, 5, 37], [3, 7, 5]], &[[3, 6, 16]]),
    ]);
}

#[test]
fn older_series_that_got_a_fix_had_the_defect() {
    assert_releases(&[
        ("cve-2018-16886-gateway-common-name", &[[3, 2, 25]], &[[3, 1, 20], [3, 2, 26]]),
        ("wal-file-removed-at-shutdown", &[[3, 2, 27]], &[[3, 2, 28]]),
        ("defrag-leftover-file-corruption", &[[3, 2, 28]], &[[3, 2, 29]]),
        ("future-watch-panic-3-3", &[[3, 1, 15], [3, 2, 20]], &[[3, 1, 16], [3, 2, 21]]),
    ]);
}

#[test]
fn a_chinese_headline_refers_to_no_member_that_it_has_not_introduced() {
    let rows = include_str!("../../../src/catalog/defects.tsv").lines().skip(1);
    for harm in rows.map(|row| ZH.translate(row.split('\t').nth(7).unwrap())) {
        let before = harm.split_once("成员").map_or("", |(before, _)| before);
        assert!(!before.ends_with('该'), "{harm}");
    }
}

/// Returns the sentence and the step of each note, for members that run these releases with TLS.
fn notes_for(releases: &[&str], data_dir: &str) -> Vec<(String, String)> {
    let log = |(at, release): (usize, &&str)| {
        let text = lines_for_need("tls") + &start(release).replace("/var/lib/etcd", data_dir);
        text.replace("db-1", &format!("db-{}", at + 1))
    };
    let logs = releases.iter().enumerate().map(log);
    let files: Vec<_> = ["db-1/etcd.log", "db-2/etcd.log"].into_iter().zip(logs).collect();
    let risks = diagnose(&files, &Knowledge::built_in()).coming_up.into_iter();
    let notes = risks.filter(|risk| risk.code.as_str() == CODE);
    notes.map(|note| (note.says, note.step.map(|step| step.step).unwrap_or_default())).collect()
}

#[test]
fn each_version_has_one_note_and_all_have_one_target() {
    let notes = notes_for(&["3.5.9", "3.5.31"], "/srv/etcd");
    assert_eq!(notes.len(), 2, "{notes:?}");
    for (says, step) in &notes {
        assert!(says.contains("CVE-2026-73500") && !says.contains("no fix"), "{says}");
        assert!(step.starts_with("Upgrade to 3.5.33 or later"), "{step}");
    }
    let notes = notes_for(&["3.4.20", "3.5.9"], "/srv/etcd");
    assert!(notes[0].0.ends_with("have no fix in 3.4.") && notes[0].1.is_empty(), "{notes:?}");
    assert!(notes[1].1.starts_with("Upgrade to 3.5.33 or later"), "{notes:?}");
}

#[test]
fn no_patch_release_is_advised_if_none_has_a_fix() {
    let (says, step) = notes_for(&["3.4.45"], "/srv/etcd").remove(0);
    assert!(says.ends_with("There is no fix in 3.4."), "{says}");
    assert!(step.starts_with("Upgrade to a newer minor version"), "{step}");
}

#[test]
fn a_distribution_is_upgraded_rather_than_its_etcd() {
    let data_dir = "/var/lib/rancher/k3s/server/db/etcd";
    let (_, step) = notes_for(&["3.5.9"], data_dir).remove(0);
    assert_eq!(step, "Upgrade k3s to a release with etcd 3.5.33 or later.");
    let log = start("3.5.0").replace("/var/lib/etcd", data_dir) + &sign_line("mvcc.kvsToEvents");
    let steps = diagnose(&[("etcd.log", log)], &Knowledge::built_in()).findings.remove(0).steps;
    // 3.5.2 has the fix, but a crash makes its members differ.
    let cure = "Upgrade to a release of k3s with etcd 3.5.30 or later.";
    assert!(steps.iter().any(|step| step.step.starts_with(cure)), "{steps:?}");
    assert!(!ZH.translate(cure).contains("release"));
}

#[test]
fn a_cluster_of_one_gets_no_note_on_a_defect_that_needs_several_members() {
    let known = Knowledge::built_in();
    let two = format!("$ etcdctl member list\n{UNFINISHED_MEMBER_LIST}false\n");
    let one: String = two.split_inclusive('\n').take(2).collect();
    let peer = |id: &str| format!("etcd_network_known_peers{{Local=\"a1\",Remote=\"{id}\"}} 1\n");
    let version = "etcd_server_has_leader 1\netcd_server_version{server_version=\"3.6.4\"} 1\n";
    for id in ["stale-read-at-leader-change", "snapshot-during-defrag-corruption"] {
        let defect = known.defects.iter().find(|defect| &*defect.id == id).unwrap();
        let by_list = |list: &str| {
            let files = [("member-list.txt", list.to_owned()), ("etcd.log", start("3.6.4"))];
            noted_defects(defect, &files).len()
        };
        assert_eq!((by_list(&one), by_list(&two)), (0, 1), "{id}");
        let by_metrics =
            |peers: String| noted_defects(defect, &[("metrics.txt", peers + version)]).len();
        assert_eq!((by_metrics(peer("a1")), by_metrics(peer("a1") + &peer("b2"))), (0, 1), "{id}");
    }
}
