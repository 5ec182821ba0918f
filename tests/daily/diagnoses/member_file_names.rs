//! Tests attributing logs to members when only the file names identify them.

use crate::analysis::diagnose_files;

const DAMAGED: &str = "2021-05-11 14:22:53.536488 I | etcdmain: etcd Version: 3.4.16\n\
    2021-05-11 14:27:53.537896 C | etcdserver: read wal error (walpb: crc mismatch) and cannot be repaired\n";
const HEALTHY: &str = "2021-05-11 14:22:53.536488 I | etcdmain: etcd Version: 3.4.16\n\
    2021-05-11 14:28:54.537896 N | embed: ready to serve client requests\n";
const EARLIER: &str = "2021-05-10 14:22:53.536488 I | etcdmain: etcd Version: 3.4.16\n\
    2021-05-10 14:28:54.537896 N | embed: ready to serve client requests\n";

/// Returns the members of the `wal.corrupt` finding, and all members.
fn damaged_and_all_members(files: &[(&str, &str)]) -> (Vec<String>, Vec<String>) {
    let diagnosis = diagnose_files(files);
    let finding = diagnosis
        .findings
        .iter()
        .find(|finding| finding.code.as_str() == "wal.corrupt")
        .expect("a log is damaged");
    let key = |key: &etcd_triage::text::Untrusted| key.raw().to_owned();
    (
        finding.members.iter().map(key).collect(),
        diagnosis.members.iter().map(|member| key(&member.key)).collect(),
    )
}

#[test]
fn file_names_that_differ_by_one_word_name_the_members() {
    for (damaged, well, member) in [
        ("etcd-main-0.log", "etcd-main-1.log", "etcd-main-0"),
        ("kubectl_logs_etcd-master-1.txt", "kubectl_logs_etcd-master-2.txt", "etcd-master-1"),
        ("etcd-0/log.txt", "etcd-1/log.txt", "etcd-0"),
        ("logs (m1)/etcd.log.gz.txt", "logs (m2)/etcd.log.gz.txt", "m1"),
    ] {
        assert_eq!(
            damaged_and_all_members(&[(damaged, DAMAGED), (well, HEALTHY)]).0,
            [member],
            "{damaged}"
        );
    }
}

#[test]
fn member_names_from_a_pod_listing_take_precedence() {
    let pods = "NAME          READY   STATUS             RESTARTS   AGE\n\
        etcd-main-0   0/1     CrashLoopBackOff   7          3d\netcd-main-1   1/1     Running            0          3d\n";
    let (damaged, all) = damaged_and_all_members(&[
        ("etcd-main-0.log", DAMAGED),
        ("etcd-main-1.log", HEALTHY),
        ("pods.txt", pods),
    ]);
    assert_eq!(
        (damaged, all),
        (vec!["main-0".to_owned()], vec!["main-0".to_owned(), "main-1".to_owned()])
    );
}

#[test]
fn parts_of_one_log_other_programs_and_bare_numbers_are_no_members() {
    let client = "{\"level\":\"warn\",\"ts\":\"2021-05-11T14:23:33.343Z\",\"caller\":\"clientv3/retry_interceptor.go:61\",\"msg\":\"retrying of unary invoker \
        failed\",\"target\":\"endpoint://client-eb8/10.0.0.1:2379\",\"attempt\":98,\"error\":\"rpc error: code = Unavailable desc = etcdserver: no leader\"}\n";
    for (damaged, other, text) in [
        ("etcd.current.log", "etcd.previous.log", EARLIER),
        ("etcd.log", "app.log", client),
        ("1.log", "2.log", HEALTHY),
    ] {
        let (members, all) = damaged_and_all_members(&[(damaged, DAMAGED), (other, text)]);
        assert!(members.is_empty(), "{damaged}: {members:?}");
        assert!(all.iter().all(|key| key == "10.0.0.1"), "{damaged}: {all:?}");
    }
}
