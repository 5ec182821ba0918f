//! Tests the report on a member that a defect ends after every start.

use etcd_triage::{
    analyze::{self, Choice},
    diagnosis::{Diagnosis, Finding, Risk},
    render,
    rules::procedures::Procedure,
    words::{EN, ZH},
};

use crate::analysis::{diagnose_file, read_files};

const REMOVED: &str = "c3c3c3c3c3c3c3c3";

fn line(minute: u8, second: u8, level: &str, fields: &str) -> String {
    let time = format!("2026-11-22T16:{minute:02}:{second:02}.100Z");
    format!(r#"{{"level":"{level}","ts":"{time}","caller":"x/y.go:1",{fields}}}"#) + "\n"
}

/// Returns the start of db-1, one of two members.
fn start(minute: u8) -> String {
    let server = r#""msg":"starting an etcd server","etcd-version":"3.5.0","name":"db-1""#;
    let stored = |id: &str, n: u8| {
        let fields = format!(
            r#""msg":"recovered/added member from store","cluster-id":"e5e5e5e5e5e5e5e5","local-member-id":"a1a1a1a1a1a1a1a1","recovered-remote-peer-id":"{id}","recovered-remote-peer-urls":["https://10.0.0.{n}:2380"]"#
        );
        line(minute, 2, "info", &fields)
    };
    [line(minute, 1, "info", server), stored("a1a1a1a1a1a1a1a1", 1), stored("b2b2b2b2b2b2b2b2", 2)]
        .concat()
}

/// Returns a start that ends in a panic when it replays a removal.
fn failed_run(minute: u8) -> String {
    let skipped = format!(
        r#""msg":"skipped removing already removed member","cluster-id":"e5e5e5e5e5e5e5e5","local-member-id":"a1a1a1a1a1a1a1a1","removed-remote-peer-id":"{REMOVED}""#
    );
    let panic = format!(
        r#""msg":"unexpected removal of unknown remote peer","remote-peer-id":"{REMOVED}""#
    );
    let listens = line(
        minute,
        7,
        "info",
        r#""msg":"now serving peer/client/metrics","local-member-id":"a1a1a1a1a1a1a1a1""#,
    );
    [start(minute), listens, line(minute, 8, "warn", &skipped), line(minute, 9, "panic", &panic)]
        .concat()
}

fn crash_loop() -> String {
    [1, 2, 3].map(failed_run).concat()
}

fn finding<'d>(diagnosis: &'d Diagnosis, code: &str) -> &'d Finding {
    diagnosis.findings.iter().find(|finding| finding.code.as_str() == code).expect(code)
}

#[test]
fn a_member_whose_removal_is_replayed_is_neither_listed_nor_offered_for_a_recovery() {
    let evidence = read_files(&[("etcd.log", crash_loop())]);
    let diagnosis = analyze::judge(&evidence, &EN);
    let ids: Vec<_> = diagnosis.members.iter().filter_map(|row| row.id.as_deref()).collect();
    assert!(ids.len() == 2 && !ids.contains(&REMOVED), "{ids:?}");
    let procedure = Procedure::named("recover-from-member").unwrap();
    let page = analyze::procedure(procedure, Some(&evidence), Choice::default(), &EN).unwrap();
    assert!(page.contains("db-1") && !page.contains(REMOVED), "{page}");
    let cause = finding(&diagnosis, "version.known-bug");
    assert_eq!(diagnosis.verdict.primary, Some(cause.code));
}

/// Returns the sentence about the member's end, and the time at which that began.
fn end_in(log: &str) -> (String, Option<String>) {
    let diagnosis = diagnose_file("etcd.log", log);
    let down = finding(&diagnosis, "member.down");
    (down.says.clone(), down.first_seen.as_ref().and_then(|first| Some(first.at?.to_string())))
}

#[test]
fn a_crash_loop_is_called_one_and_begins_with_its_first_crash() {
    let (says, began) = end_in(&crash_loop());
    assert_eq!(says, "etcd on db-1 stops with an error after each start.");
    assert_eq!(began.as_deref(), Some("2026-11-22T16:01:09.1Z"));
    assert!(end_in(&failed_run(1)).0.ends_with("did not start again."));
    assert!(end_in(&[failed_run(1), start(2)].concat()).0.contains("It was started again"));
}

#[test]
fn a_crash_after_which_the_member_served_is_no_part_of_a_loop() {
    let serves = line(2, 9, "info", r#""msg":"ready to serve client requests""#);
    let (says, began) = end_in(&[failed_run(1), start(2), serves, failed_run(3)].concat());
    assert!(says.ends_with("did not start again."), "{says}");
    assert_eq!(began.as_deref(), Some("2026-11-22T16:03:09.1Z"));
}

/// Returns a terminal on a host of RKE1, with a list of containers that has lost its header.
fn terminal() -> String {
    let containers = r#"root@db-1:~# ls /opt/rke/etcd-snapshots
root@db-1:~# docker ps -a | grep etcd
0a1b2c3d4e5f   rancher/rke-tools:v0.1.80   "/docker-entrypoint.…"   9 minutes ago   Up 9 minutes   etcd-rolling-snapshots
1b2c3d4e5f6a   rancher/mirrored-coreos-etcd:v3.5.0   "/usr/local/bin/etcd…"   9 minutes ago   Restarting (2) 5 seconds ago   etcd
root@db-1:~# docker logs etcd
"#;
    [containers, &crash_loop()].concat()
}

#[test]
fn a_restarting_container_is_read_without_a_header_and_beside_a_running_tool() {
    let diagnosis = diagnose_file("paste.txt", terminal());
    let down = finding(&diagnosis, "member.down");
    assert!(down.evidence.iter().any(|it| it.quote.citation().line() == 4), "{down:?}");
    assert!(down.says.ends_with("stops with an error after each start."), "{}", down.says);
}

#[test]
fn the_repair_copies_the_data_and_then_changes_the_image_within_the_minor_version() {
    let diagnosis = diagnose_file("paste.txt", terminal());
    let steps = &finding(&diagnosis, "version.known-bug").steps;
    let first = steps[0].command.as_deref().unwrap();
    assert!(first.starts_with("docker stop etcd && cp -a /var/lib/etcd "), "{steps:?}");
    let upgrade = steps.iter().rfind(|step| step.risk == Risk::Careful).unwrap();
    for words in ["every member", "Stay on 3.5.", "image", "system_images.etcd"] {
        assert!(upgrade.step.contains(words), "{}", upgrade.step);
    }
    assert!(steps.iter().any(|step| step.step.contains("issue 13119")), "{steps:?}");
}

#[test]
fn the_first_page_gives_a_note_in_words_and_not_as_a_code() {
    let diagnosis = analyze::judge(&read_files(&[("paste.txt", terminal())]), &ZH);
    let mut page = Vec::new();
    render::text::write(&diagnosis, &ZH, 140, &mut page).unwrap();
    let page = String::from_utf8(page).unwrap();
    let (note, _) = finding(&diagnosis, "cluster.fragile").says.split_once('。').unwrap();
    assert!(page.contains(note) && !page.contains("cluster.fragile"), "{page}");
}
