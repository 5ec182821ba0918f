//! Tests the upgrade check: whether a cluster can be upgraded, and which requirements block it.

#![expect(clippy::disallowed_methods, reason = "what people send is written to a folder here")]
#![expect(clippy::unwrap_used, reason = "what fails here fails the test, with its place")]

use std::fs;

use etcd_triage::{
    analyze,
    bundle::{Input, Limits},
    diagnosis::{Readiness, Upgrade},
    upgrade::{self, Release},
    words::EN,
};

/// Returns the evidence of three healthy members with the given releases and flags.
fn cluster(releases: [&str; 3], flags: &str) -> Vec<(String, String)> {
    let mut files = Vec::new();
    let mut status = String::from(
        "$ etcdctl endpoint status --cluster -w table\n+---+\n|          ENDPOINT          |        ID        | VERSION | DB SIZE | IS LEADER | IS LEARNER | RAFT TERM | RAFT INDEX | RAFT APPLIED INDEX | ERRORS |\n+---+\n",
    );
    let mut health = String::from("$ etcdctl endpoint health --cluster\n");
    for (n, release) in (1..).zip(releases) {
        status += &format!(
            "| http://10.0.0.{n}:2379 | 8211f1d0f64f326{n} | {release} | 20 kB | {} | false | 2 | 9 | 9 | |\n",
            n == 1
        );
        health += &format!(
            "http://10.0.0.{n}:2379 is healthy: successfully committed proposal: took = 2.1ms\n"
        );
        let ps = format!(
            "    PID COMMAND\n    {n}17 etcd --name=m{n} --data-dir=/var/lib/etcd --advertise-client-urls=http://10.0.0.{n}:2379 {flags}\n"
        );
        files.push((format!("nodes/m{n}/ps.txt"), ps));
    }
    files.push((
        "status.txt".to_owned(),
        status + "+---+\n" + &health + "$ etcdctl alarm list\n$\n",
    ));
    files
}

fn check(files: &[(String, String)], to: &str) -> Upgrade {
    let folder = tempfile::tempdir().unwrap();
    for (path, text) in files {
        let path = folder.path().join(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }
    let evidence =
        analyze::read(&[Input::Path(folder.path().to_owned())], &Limits::default()).unwrap();
    let diagnosis = analyze::judge(&evidence, &EN);
    upgrade::check(&evidence.facts, &diagnosis, Release::read(to).unwrap(), &EN).unwrap()
}

const CLEAN: &str = "$ etcdutl check v2store --data-dir=/tmp/copy\nNo custom content found in both v2store and WAL records.\n";

/// Returns a clean `etcdutl check v2store` result for each member.
fn no_old_data() -> Vec<(String, String)> {
    (1..=3).map(|n| (format!("nodes/m{n}/v2.txt"), CLEAN.to_owned())).collect()
}

/// Returns the name and state of each requirement that is not met.
fn unmet(upgrade: &Upgrade) -> Vec<(&str, Readiness)> {
    let open =
        upgrade.requirements.iter().filter(|requirement| requirement.state != Readiness::Ready);
    open.map(|requirement| (requirement.name, requirement.state)).collect()
}

#[test]
fn a_healthy_cluster_on_the_right_release_is_ready_after_the_v2_data_check() {
    let mut files = cluster(["3.5.33"; 3], "");
    let before = check(&files, "3.6");
    assert_eq!(
        (before.answer, unmet(&before)),
        (Readiness::CannotTell, vec![("v2-data", Readiness::CannotTell)])
    );
    files.extend(no_old_data());
    let after = check(&files, "3.6");
    assert_eq!((after.answer, unmet(&after)), (Readiness::Ready, vec![]), "{after:#?}");
    assert_eq!(after.headline, "The cluster can be upgraded from 3.5.33 to 3.6.");
}

#[test]
fn every_member_needs_its_own_check_for_old_data() {
    let with = |releases, checks: &[(String, String)]| {
        check(&[&cluster(releases, ""), checks].concat(), "3.6")
    };
    let (old, each) = (["3.5.33"; 3], no_old_data());
    let one = with(old, &each[..1]);
    assert_eq!(unmet(&one), [("v2-data", Readiness::CannotTell)]);
    assert!(one.requirements[0].says.contains("on m2, m3."), "{one:#?}");
    assert_eq!(
        with(["3.6.17", "3.5.33", "3.5.33"], &each[1..]).answer,
        Readiness::Ready,
        "m1 has started on 3.6"
    );
    let pasted = |text: String| with(old, &[("v2.txt".to_owned(), text)]).answer;
    assert_eq!(pasted(CLEAN.to_owned()), Readiness::CannotTell);
    assert_eq!(
        pasted(CLEAN.repeat(3)),
        Readiness::CannotTell,
        "one directory was checked three times"
    );
    assert_eq!(
        pasted(["a", "b", "c"].map(|copy| CLEAN.replace("copy", copy)).concat()),
        Readiness::Ready
    );
    assert_eq!(
        pasted(["m1", "m2", "m3"].map(|host| format!("root@{host}:~{CLEAN}")).concat()),
        Readiness::Ready
    );
}

#[test]
fn a_v2_check_that_skipped_the_wal_must_be_repeated() {
    let answer = |line: &str| {
        let text = format!("$ etcdutl check v2store --data-dir=/tmp/copy\n{line}\n");
        check(&[cluster(["3.5.33"; 3], ""), vec![("v2.txt".to_owned(), text)]].concat(), "3.6")
    };
    let in_part = answer("No custom content found in v2store.");
    assert_eq!(unmet(&in_part), [("v2-data", Readiness::CannotTell)]);
    assert!(in_part.requirements[0].says.contains("Repeat the check"), "{in_part:#?}");
    let logged = answer("Error: detected custom v2 content in WAL records");
    assert_eq!(unmet(&logged), [("v2-data", Readiness::NotYet)]);
    assert!(logged.headline.contains("--snapshot-count=1"), "{}", logged.headline);
    assert!(
        answer("Error: detected custom content in v2store").headline.contains("Migrate or delete")
    );
}

#[test]
fn upgrade_defects_and_skipped_releases_block_an_upgrade() {
    let old = check(&[cluster(["3.5.33", "3.5.9", "3.5.33"], ""), no_old_data()].concat(), "3.6");
    assert_eq!(unmet(&old), [("version", Readiness::NotYet)]);
    assert!(old.headline.contains("from 3.5.9 to 3.5.32 or later"), "{}", old.headline);
    let version_is_open = |release| {
        unmet(&check(&cluster([release; 3], ""), "3.6")).contains(&("version", Readiness::NotYet))
    };
    assert_eq!(["3.5.26", "3.5.31", "3.5.32"].map(version_is_open), [true, true, false]);
    let skipped = check(&cluster(["3.4.45"; 3], ""), "3.6");
    assert!(skipped.headline.contains("Upgrade to 3.5 first"), "{}", skipped.headline);
    // 3.7.4 does start on data of 3.5, and 3.7.1 does not. And 3.5 would not start with the flags
    // of 3.7.
    let two = check(&cluster(["3.5.33"; 3], "--experimental-corrupt-check-time=1m"), "3.7");
    assert_eq!(unmet(&two), [("version", Readiness::NotYet)]);
    assert!(two.headline.contains("does not support skipping"), "{}", two.headline);
    assert_eq!(
        check(&cluster(["3.6.14"; 3], ""), "3.6").headline,
        "All members already run 3.6.14."
    );
}

#[test]
fn an_older_target_is_a_downgrade_and_the_supported_path_is_reported() {
    let back = |releases: [&str; 3], to: &str| {
        let upgrade = check(&cluster(releases, ""), to);
        assert!(upgrade.downgrade && upgrade.answer == Readiness::NotYet, "{upgrade:#?}");
        (upgrade.headline, upgrade.steps.join("\n"))
    };
    let (headline, steps) = back(["3.6.17"; 3], "3.4");
    assert_eq!(
        headline,
        "m1, m2, m3 run 3.6.17, and 3.4 is older. etcd can only be downgraded one minor release at a time, so go to 3.5 first."
    );
    assert!(
        steps.contains("etcdctl downgrade enable 3.5") && steps.contains("\"etcdcluster\" is 3.5"),
        "{steps}"
    );
    assert!(back(["3.6.17"; 3], "3.5").0.ends_with("etcd supports this downgrade."));
    assert!(back(["3.5.33"; 3], "3.4").1.contains("--next-cluster-version-compatible"));
    // An upgrade that has begun can be taken back.
    assert!(
        back(["3.7.4", "3.6.17", "3.6.17"], "3.6")
            .0
            .starts_with("m1 runs 3.7.4, and 3.6 is older.")
    );
}

/// Whether the steps have these texts, in this order.
fn in_order(upgrade: &Upgrade, texts: &[&str]) -> bool {
    let steps = upgrade.steps.join("\n");
    texts.iter().try_fold(steps.as_str(), |rest, text| Some(rest.split_once(text)?.1)).is_some()
}

#[test]
fn a_downgrade_waits_for_the_storage_version_and_drops_newer_flags() {
    let down = check(&cluster(["3.6.17"; 3], ""), "3.5");
    assert!(
        in_order(
            &down,
            &[
                "downgrade enable 3.5",
                "storage version 3.5",
                "--feature-gates",
                "Replace the binary"
            ]
        ),
        "{down:#?}"
    );
    let down = check(&cluster(["3.7.4"; 3], ""), "3.6");
    assert!(
        in_order(&down, &["downgrade enable 3.6", "storage version 3.6"])
            && !in_order(&down, &["flags"]),
        "{down:#?}"
    );
    assert!(in_order(
        &check(&cluster(["3.5.33"; 3], ""), "3.4"),
        &["flags that 3.4 does not have", "Replace the binary"]
    ));
    let up = check(&cluster(["3.5.33"; 3], ""), "3.6");
    assert!(
        in_order(&up, &["downgrade enable 3.5", "storage version 3.5", "old binary and flags"]),
        "{up:#?}"
    );
    let mixed = check(&cluster(["3.6.17", "3.5.33", "3.5.33"], ""), "3.5");
    assert!(
        !in_order(&mixed, &["downgrade enable"]),
        "the cluster version is still 3.5: {mixed:#?}"
    );
}

#[test]
fn the_steps_name_their_guide() {
    for (from, to, guide) in [
        ("3.3.27", "3.4", "upgrades/upgrade_3_4/"),
        ("3.4.45", "3.5", "upgrades/upgrade_3_5/"),
        ("3.5.33", "3.6", "upgrades/upgrade_3_6/"),
        ("3.6.17", "3.7.4", "upgrades/upgrade_3_7/"),
        ("3.5.33", "3.4", "downgrades/downgrade_3_5/"),
        ("3.7.4", "3.5", "downgrades/downgrade_3_7/"),
    ] {
        let upgrade = check(&cluster([from; 3], ""), to);
        assert!(
            in_order(&upgrade, &[&format!("https://etcd.io/docs/v3.7/{guide}")]),
            "{upgrade:#?}"
        );
    }
}

#[test]
fn flags_that_the_new_release_refuses_are_named_with_what_replaces_them() {
    let flags = "--experimental-initial-corrupt-check=true --max-snapshots=5";
    let upgrade = check(&cluster(["3.6.14"; 3], flags), "3.7");
    assert_eq!(upgrade.answer, Readiness::NotYet);
    assert!(
        upgrade.headline.contains("--experimental-initial-corrupt-check on m1, m2, m3"),
        "{}",
        upgrade.headline
    );
    assert_eq!(unmet(&upgrade), [("flags", Readiness::NotYet)]);
    assert!(
        upgrade.headline.contains("--feature-gates=InitialCorruptCheck=true"),
        "{}",
        upgrade.headline
    );
}

#[test]
fn a_start_failure_on_a_removed_flag_lists_all_removed_flags() {
    let args = r#""args":["etcd","--name=m1","--enable-v2","--v2-deprecation=not-yet","--proxy=off","--log-level=info"]"#;
    let log = format!(
        "{{\"level\":\"info\",\"ts\":\"2026-11-22T16:00:01.929Z\",\"caller\":\"etcdmain/etcd.go:73\",\"msg\":\"Running: \",{args}}}\n\
         flag provided but not defined: -enable-v2\n"
    );
    let evidence = crate::analysis::read_files(&[("etcd.log", log)]);
    let diagnosis = analyze::judge(&evidence, &EN);
    let steps = serde_json::to_string(&diagnosis.findings).unwrap();
    assert!(steps.contains("remove --enable-v2"), "{steps}");
    assert!(
        steps.contains("stops at the next one: --proxy and --v2-deprecation=not-yet."),
        "{steps}"
    );
}

#[test]
fn the_replacement_of_a_flag_that_ended_a_start_keeps_its_value() {
    let steps = |start: &str| {
        let log =
            format!("{start}flag provided but not defined: -experimental-initial-corrupt-check\n");
        let evidence = crate::analysis::read_files(&[("etcd.log", log)]);
        serde_json::to_string(&analyze::judge(&evidence, &EN).findings).unwrap()
    };
    let args = r#"["etcd","--name=m1","--experimental-initial-corrupt-check=false","--experimental-memory-mlock=false"]"#;
    let off = steps(&format!(
        "{{\"level\":\"info\",\"ts\":\"2026-11-22T16:00:01.929Z\",\"caller\":\"etcdmain/etcd.go:73\",\"msg\":\"Running: \",\"args\":{args}}}\n"
    ));
    assert!(
        off.contains("InitialCorruptCheck=false") && off.contains("→ --memory-mlock=false"),
        "{off}"
    );
    let unknown = steps("");
    assert!(unknown.contains("InitialCorruptCheck=<OLD_VALUE>"), "{unknown}");
}

#[test]
fn members_that_three_five_took_for_removed_ones_stop_an_upgrade() {
    let mut files = cluster(["3.5.33"; 3], "");
    files.extend(no_old_data());
    let line = |id: &str| {
        format!(
            "{{\"level\":\"warn\",\"ts\":\"2026-12-22T05:12:28.225Z\",\"caller\":\"membership/cluster.go:794\",\
             \"msg\":\"Removing zombie member from v3store\",\"member\":\"{{ID:{id} RaftAttributes:{{PeerURLs:[http://10.0.0.3:2380] \
             IsLearner:false}} Attributes:{{Name:m3 ClientURLs:[http://10.0.0.3:2379]}}}}\"}}\n"
        )
    };
    files.push(("nodes/m1/etcd.log".to_owned(), line("5423d04f89396ed5")));
    assert_eq!(check(&files, "3.6").answer, Readiness::Ready, "it left long ago");
    files.last_mut().unwrap().1 = line("8211f1d0f64f3263");
    let upgrade = check(&files, "3.6");
    assert_eq!(unmet(&upgrade), [("v2-data", Readiness::NotYet)]);
    assert!(
        upgrade
            .headline
            .contains("Restore the cluster from a snapshot first: its data says that m3"),
        "{}",
        upgrade.headline
    );
}

#[test]
fn the_flags_of_the_running_process_override_those_in_the_log() {
    let mut files = cluster(["3.5.33"; 3], "");
    files.extend(no_old_data());
    let args = r#"["etcd","--name=m1","--data-dir=/var/lib/etcd","--advertise-client-urls=http://10.0.0.1:2379","--enable-v2=true"]"#;
    let line = format!(
        "{{\"level\":\"info\",\"ts\":\"2026-11-22T16:00:01.929Z\",\"caller\":\"etcdmain/etcd.go:73\",\"msg\":\"Running: \",\"args\":{args}}}\n"
    );
    files.push(("nodes/m1/etcd.log".to_owned(), line.clone()));
    assert_eq!(check(&files, "3.6").answer, Readiness::Ready);
    files.retain(|(path, _)| !path.ends_with("m1/ps.txt"));
    assert_eq!(
        unmet(&check(&files, "3.6")),
        [("flags", Readiness::NotYet)],
        "the log alone tells of it"
    );
}

#[test]
fn a_cluster_in_trouble_is_not_upgraded() {
    let mut files = cluster(["3.6.14"; 3], "");
    let status = files.last_mut().unwrap();
    status.1 = status.1.replace(
        "http://10.0.0.3:2379 is healthy: successfully committed proposal: took = 2.1ms",
        "http://10.0.0.3:2379 is unhealthy: failed to commit proposal: context deadline exceeded",
    );
    let upgrade = check(&files, "3.7");
    assert_ne!(upgrade.answer, Readiness::Ready);
    assert!(unmet(&upgrade).iter().any(|(name, _)| *name == "health"), "{upgrade:#?}");
}

#[test]
fn an_upgrade_that_has_begun_goes_on() {
    let mut files = cluster(["3.6.17", "3.5.33", "3.5.33"], "");
    files.extend(no_old_data());
    let upgrade = check(&files, "3.6");
    assert_eq!((upgrade.answer, unmet(&upgrade)), (Readiness::Ready, vec![]), "{upgrade:#?}");
    let version =
        upgrade.requirements.iter().find(|requirement| requirement.name == "version").unwrap();
    assert!(version.says.contains("Already on 3.6: m1. Upgrade m2, m3 next."), "{version:?}");
    // The members on 3.5 still cannot skip to 3.7.
    let skipped = check(&files, "3.7");
    assert_eq!(skipped.answer, Readiness::NotYet);
}

#[test]
fn a_target_before_3_7_4_needs_a_snapshot_written_by_3_6_on_each_member() {
    let mut files = cluster(["3.6.14"; 3], "");
    assert!(unmet(&check(&files, "3.7.3")).contains(&("snapshot", Readiness::CannotTell)));
    assert_eq!(check(&files, "3.7.4").answer, Readiness::Ready);
    let any = check(&files, "3.7");
    assert!(
        any.answer == Readiness::Ready && any.steps[1].contains("Install 3.7.4 or later"),
        "{any:#?}"
    );
    for n in 1..=3 {
        let started = format!(
            "\"msg\":\"starting an etcd server\",\"etcd-version\":\"3.6.14\",\"name\":\"m{n}\",\"data-dir\":\"/var/lib/etcd\""
        );
        let lines =
            [started, "\"msg\":\"saved snapshot to disk\",\"snapshot-index\":10001".to_owned()];
        let line = |rest: &String| {
            format!(
                "{{\"level\":\"info\",\"ts\":\"2026-11-22T16:00:01.929Z\",\"caller\":\"x/y.go:1\",{rest}}}\n"
            )
        };
        files.push((format!("nodes/m{n}/etcd.log"), lines.iter().map(line).collect()));
    }
    assert!(!unmet(&check(&files, "3.7.3")).iter().any(|(name, _)| *name == "snapshot"));
}

/// Returns a cluster's evidence with one more file for its first member.
fn with_file(release: &str, name: &str, text: &str) -> Vec<(String, String)> {
    [cluster([release; 3], ""), vec![(format!("nodes/m1/{name}"), text.to_owned())]].concat()
}

fn auth_revision(revision: u8) -> String {
    format!("# TYPE etcd_debugging_auth_revision gauge\netcd_debugging_auth_revision {revision}\n")
}

#[test]
fn authentication_rules_out_a_rolling_upgrade_to_three_five() {
    let auth = |name: &str, text: &str| {
        let upgrade = check(&with_file("3.4.45", name, text), "3.5");
        let state = upgrade
            .requirements
            .iter()
            .find(|requirement| requirement.says.contains("uthentication"))
            .unwrap()
            .state;
        assert_eq!(upgrade.answer, state, "{upgrade:#?}");
        state
    };
    let status = |is_enabled: bool| {
        format!("$ etcdctl auth status\nAuthentication Status: {is_enabled}\nAuthRevision: 4\n")
    };
    assert_eq!(auth("auth.txt", &status(true)), Readiness::NotYet);
    assert_eq!(auth("auth.txt", &status(false)), Readiness::Ready);
    let [on, off, on_again] =
        [(1, "enabled"), (2, "disabled"), (3, "enabled")].map(|(minute, what)| {
            format!("2026-11-22 16:0{minute}:00.000000 N | auth: Authentication {what}\n")
        });
    assert_eq!(auth("etcd.log", &on), Readiness::NotYet);
    assert_eq!(auth("etcd.log", &format!("{on}{off}")), Readiness::Ready);
    assert_eq!(auth("etcd.log", &format!("{on}{off}{on_again}")), Readiness::NotYet);
    assert_eq!(auth("metrics.txt", &auth_revision(1)), Readiness::Ready);
    assert_eq!(auth("metrics.txt", &auth_revision(4)), Readiness::CannotTell);
    assert_eq!(
        unmet(&check(&cluster(["3.4.45"; 3], ""), "3.5")),
        [("flags", Readiness::CannotTell)]
    );
    assert_eq!(
        check(&with_file("3.6.17", "auth.txt", &status(true)), "3.7").answer,
        Readiness::Ready
    );
}

#[test]
fn the_way_back_to_three_four_removes_the_users_and_brings_them_back() {
    let steps = ["Save a snapshot", "delete all users", "Replace the binary", "add them again"];
    assert!(in_order(&check(&cluster(["3.5.33"; 3], ""), "3.4"), &steps));
    assert!(!in_order(
        &check(&with_file("3.5.33", "metrics.txt", &auth_revision(1)), "3.4"),
        &["users"]
    ));
    let up = check(&cluster(["3.4.45"; 3], ""), "3.5");
    assert!(
        in_order(
            &up,
            &[
                "Do not change users",
                "Replace the binary",
                "auth enable",
                "To roll back",
                "delete all users"
            ]
        ),
        "{up:#?}"
    );
}
