//! The impact follows from the voters and their states. Unknown members stay unknown.

use etcd_triage::diagnosis::{Code, Diagnosis, Impact};

use super::moments::{
    ALL_WELL,
    Is::{Leaderless, Refusing, Silent, Unasked, Well},
    health, status,
};
use crate::analysis::{diagnose_file, diagnose_files};

fn verdict(diagnosis: &Diagnosis) -> (Option<&str>, Impact) {
    (diagnosis.verdict.primary.map(Code::as_str), diagnosis.verdict.impact)
}

const UNREACHABLE: &str = "failed to check the health of member 3c5e07a9b3d1f243 on http://10.0.0.3:2379: Get http://10.0.0.3:2379/health: dial tcp 10.0.0.3:2379: getsockopt: connection refused\n\
    member 3c5e07a9b3d1f243 is unreachable: [http://10.0.0.3:2379] are all unreachable\n";

#[test]
fn one_dead_member_is_an_outage_only_if_it_is_known_to_be_the_only_one() {
    let excerpt = diagnose_file("paste.txt", UNREACHABLE);
    assert_eq!(verdict(&excerpt), (Some("member.down"), Impact::Unknown));
    let whole = diagnose_file("paste.txt", format!("{UNREACHABLE}cluster is unavailable\n"));
    assert_eq!(whole.verdict.impact, Impact::Outage);
}

#[test]
fn a_refusing_member_is_an_outage_if_no_api_server_is_left() {
    let with_pods = |states: &[&str]| {
        let row = |(n, state)| format!("kube-apiserver-cp-{n}   0/1   {state}   9   50m\n");
        let rows: String = states.iter().enumerate().map(row).collect();
        let pods = format!(
            "$ kubectl -n kube-system get pods\nNAME   READY   STATUS   RESTARTS   AGE\n{rows}"
        );
        diagnose_files(&[("pods.txt", pods.as_str()), ("health.txt", UNREACHABLE)]).verdict.impact
    };
    assert_eq!(with_pods(&["CrashLoopBackOff"]), Impact::Outage);
    assert_eq!(with_pods(&["CrashLoopBackOff", "Running", "Running"]), Impact::Unknown);
}

#[test]
fn one_of_two_asked_members_failing_is_no_outage() {
    let diagnosis = diagnose_file("paste.txt", health([Well, Refusing, Unasked]));
    assert_eq!(verdict(&diagnosis), (Some("member.down"), Impact::Degraded));
}

#[test]
fn all_asked_members_failing_is_an_outage_unless_the_asker_is_refused() {
    let failing = health([Refusing, Silent, Silent]);
    assert_eq!(diagnose_file("paste.txt", failing).verdict.impact, Impact::Outage);
    let distrusted = health([Silent; 3])
        .replace("context deadline exceeded", "x509: certificate signed by unknown authority");
    assert_eq!(diagnose_file("paste.txt", distrusted).verdict.impact, Impact::Unknown);
}

#[test]
fn a_member_without_a_leader_is_an_outage_for_its_clients() {
    let diagnosis = diagnose_file("paste.txt", status([Unasked, Leaderless, Unasked], 4, 900));
    assert_eq!(verdict(&diagnosis), (Some("quorum.lost"), Impact::Outage));
}

#[test]
fn expired_certificates_on_all_members_are_an_outage_once_clients_fail() {
    let with_answers = |answers: String| {
        let certificate = |n: u32| {
            format!(
                "$ openssl x509 -noout -subject -enddate -ext subjectAltName -in /etc/etcd/server.crt\n\
                 subject=CN = etcd-{n}\nnotAfter=Mar  1 10:00:00 2026 GMT\n\
                 X509v3 Subject Alternative Name:\n    IP Address:10.0.0.{n}\n$ date -u\nMon Mar  2 10:00:00 UTC 2026\n"
            )
        };
        let mut files = vec![("health.txt".to_owned(), answers)];
        files.extend((1..=3).map(|n| (format!("certificate-{n}.txt"), certificate(n))));
        diagnose_files(&files)
    };
    let failing = with_answers(health([Silent; 3]));
    assert_eq!(verdict(&failing), (Some("tls.expired"), Impact::Outage));
    assert!(failing.verdict.headline.starts_with("The certificates of all members have expired"));
    assert_eq!(verdict(&with_answers(health(ALL_WELL))), (Some("tls.expired"), Impact::None));
}

#[test]
fn a_client_that_gives_up_on_several_members_shows_an_outage() {
    let log = |hosts: &[u32]| {
        let line = |n: &u32| {
            format!(
                "2026-03-02 10:00:0{n},100 ERROR: Request to server http://10.0.0.{n}:2379 failed: OSError: [Errno 113] No route to host\n"
            )
        };
        hosts.iter().map(line).collect::<String>()
            + "2026-03-02 10:00:09,100 ERROR: Error communicating with DCS\n"
    };
    let all = diagnose_file("patroni.log", log(&[1, 2, 3]));
    assert_eq!(verdict(&all), (Some("quorum.lost"), Impact::Outage));
    assert_ne!(diagnose_file("patroni.log", log(&[1])).verdict.impact, Impact::Outage);
}

#[test]
fn a_name_that_leads_the_client_to_its_own_host_does_not_show_a_member_down() {
    let dialling = |address: &str| {
        let answers = health([Refusing, Well, Well]).replace("http://10.0.0.", "http://db-");
        diagnose_file("paste.txt", answers.replace("10.0.0.1", address))
    };
    assert_eq!(verdict(&dialling("10.0.0.1")), (Some("member.down"), Impact::Degraded));
    let at_home = dialling("127.0.1.1");
    assert!(at_home.findings.is_empty() && at_home.verdict.primary == Some(Code::HEALTHY));
    assert!(at_home.undecided[0].why.contains("db-1 resolves to 127.0.1.1"));
    assert!(at_home.undecided[0].how.as_ref().is_some_and(|how| how.contains("on another host")));
}

#[test]
fn a_step_does_not_take_a_member_id_for_a_host() {
    let dropped = |second: u32| {
        format!(
            r#"{{"level":"warn","ts":"2026-03-02T10:00:0{second}.100Z","caller":"rafthttp/peer.go:267","msg":"dropped internal Raft message since sending buffer is full (overloaded network)","message-type":"MsgHeartbeat","local-member-id":"1a4c07a9b3d1f241","from":"1a4c07a9b3d1f241","remote-peer-id":"3c5e07a9b3d1f243","remote-peer-active":false}}"#
        ) + "\n"
    };
    let found = diagnose_file("etcd.log", dropped(1) + &dropped(2));
    let mut steps = found.findings.iter().flat_map(|finding| &finding.steps);
    assert!(steps.any(|step| step.step.contains("the host of member 3c5e07a9b3d1f243,")));
}

#[test]
fn a_bad_backup_hides_no_fault_of_the_cluster() {
    let beside = |name: &str, text: String| {
        diagnose_files(&[(name, text), ("backup.db", "upload failed\n".to_owned())]).verdict
    };
    let line = "2026-03-02 10:00:00.000000 C | etcdmain: \
                listen tcp 10.0.0.1:2380: bind: address already in use\n";
    let failing = beside("etcd.log", line.to_owned());
    assert_eq!(failing.primary, Some(Code::CONFIG_PORT_IN_USE));
    assert_eq!(failing.also, [Code::BACKUP_UNUSABLE]);
    assert_eq!(beside("health.txt", health(ALL_WELL)).primary, Some(Code::BACKUP_UNUSABLE));
}
