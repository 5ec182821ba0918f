//! The first page tells the events that bear on its finding.

use etcd_triage::diagnosis::{Code, Diagnosis, StoryKind};

use crate::{
    analysis::diagnose_files,
    made_up_log::{ALL_HEALTHY, MadeUpLog},
};

fn founded(member: u8) -> MadeUpLog {
    let line =
        format!(r#""starting local member","local-member-id":"a{member}","cluster-id":"c1""#);
    MadeUpLog::of(member).line(0, "info", &line)
}

fn kinds(diagnosis: &Diagnosis) -> Vec<StoryKind> {
    diagnosis.happened.rows.iter().map(|row| row.kind).collect()
}

#[test]
fn the_founding_is_told_only_while_nothing_else_has_happened() {
    let told = |log: MadeUpLog| kinds(&diagnose_files(&[("a.log", log.text())]));
    assert_eq!(told(founded(1)), [StoryKind::Start]);
    assert_eq!(told(founded(1).slow_fsyncs(&[900, 903, 906], "2.5s")), [StoryKind::DiskStall]);
}

#[test]
fn the_restart_before_a_fault_outranks_the_old_trouble_of_another_member() {
    let own = founded(1).stop(9000).start(9002).slow_fsyncs(&[9030, 9033, 9036], "2.5s");
    let lost =
        r#""peer became inactive (message send to peer failed)","peer-id":"a3","error":"EOF""#;
    let back = r#""peer became active","peer-id":"a3""#;
    let other = founded(2).start(300).line(600, "warn", lost).line(630, "info", back);
    let told = kinds(&diagnose_files(&[("a.log", own.text()), ("b.log", other.text())]));
    assert!(told.ends_with(&[StoryKind::Restart, StoryKind::DiskStall]), "{told:?}");
}

#[test]
fn requests_that_only_waited_for_a_leader_do_not_lead_once_it_is_back() {
    let timeout = r#""timed out waiting for read index response (local node might have slow network)","timeout":"7s""#;
    let election = r#""a1 is starting a new election at term 2""#;
    let verdict = |from: i64, until: i64| {
        let log =
            MadeUpLog::of(1).line(1, "info", r#""raft.node: a1 elected leader a2 at term 2""#);
        let log = log.line(600, "info", r#""raft.node: a1 lost leader a2 at term 2""#);
        let log = (600..660).step_by(5).fold(log, |log, at| log.line(at, "info", election));
        let log = (from..=until).step_by(5).fold(log, |log, at| log.line(at, "warn", timeout));
        let text = log.line(660, "info", r#""raft.node: a1 elected leader a2 at term 3""#).text();
        diagnose_files(&[("a.log", text.as_str()), ("health.txt", ALL_HEALTHY)]).verdict
    };
    let cured = verdict(605, 660);
    assert_eq!(cured.primary, Some(Code::TRANSIENT), "{}", cured.headline);
    assert_eq!(cured.because, [Code::QUORUM_LOST]);
    for open in [verdict(560, 660), verdict(605, 690)] {
        assert!(open.headline.contains("stalled"), "{}", open.headline);
    }
}

#[test]
fn an_ended_loss_does_not_date_a_lasting_one_unless_it_recurs() {
    let lost =
        r#""peer became inactive (message send to peer failed)","peer-id":"a3","error":"EOF""#;
    let back = r#""peer became active","peer-id":"a3""#;
    let answers = ALL_HEALTHY.replace(
        "healthy: successfully committed proposal: took = 2.2ms",
        "unhealthy: failed to commit proposal: context deadline exceeded",
    );
    let losses = |earlier: &[i64]| -> u64 {
        let log = founded(1).line(600, "warn", lost);
        let log = earlier
            .iter()
            .fold(log, |log, at| log.line(*at, "warn", lost).line(at + 3, "info", back));
        let diagnosis = diagnose_files(&[("a.log", log.text()), ("health.txt", answers.clone())]);
        let rows = diagnosis.happened.rows.iter();
        rows.filter(|row| row.kind == StoryKind::PeerLoss).map(|row| row.count).sum()
    };
    assert_eq!(losses(&[560]), 1);
    assert_eq!(losses(&[480, 520, 560]), 4);
}

#[test]
fn a_boot_is_not_told_of_a_stopped_member_that_served_after_it() {
    let boot = "2026-03-10T01:04:50+0000 db-1 kernel: Linux version 5.14.0\n";
    let status = "$ systemctl status etcd\n● etcd.service - etcd\n   Active: inactive (dead)\n";
    let answers = ALL_HEALTHY.replace(
        "healthy: successfully committed proposal: took = 2.1ms",
        "unhealthy: dial tcp 10.0.0.1:2379: connect: connection refused",
    );
    let told = |log: MadeUpLog| {
        kinds(&diagnose_files(&[
            ("nodes/db-1/etcd.log", log.text().as_str()),
            ("nodes/db-1/kernel.log", boot),
            ("nodes/db-1/status.txt", status),
            ("health.txt", answers.as_str()),
        ]))
    };
    assert!(told(MadeUpLog::of(1)).contains(&StoryKind::Reboot));
    assert_eq!(told(MadeUpLog::of(1).start(300)), []);
}
