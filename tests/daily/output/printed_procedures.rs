//! The procedures as `explain` prints them for a cluster.

use etcd_triage::{
    analyze::{self, Choice, Evidence},
    platform::{Platform, platforms},
    rules::procedures::{PROCEDURES, Procedure},
    words::EN,
};

use super::procedures::{DESTRUCTIVE_COMMANDS, MEMBER_LIST, cluster};
use crate::analysis::read_files;

fn printed(
    name: &str,
    evidence: &Evidence,
    member: Option<&str>,
    platform: Option<&str>,
) -> String {
    let choice = Choice { member, platform: platform.and_then(Platform::of_id) };
    let procedure = Procedure::named(name).expect("the procedure exists");
    analyze::procedure(procedure, Some(evidence), choice, &EN).expect("the member exists")
}

#[track_caller]
fn assert_in_order(text: &str, parts: &[&str]) {
    let mut rest = text;
    for part in parts {
        assert!(rest.contains(part), "`{part}` is missing or out of order in\n{text}");
        rest = rest.split_once(part).map_or("", |(_, behind)| behind);
    }
}

#[test]
fn without_evidence_the_steps_for_other_members_cannot_be_taken_for_the_survivor() {
    let procedure = Procedure::named("recover-from-member").unwrap();
    let page = analyze::procedure(procedure, None, Choice::default(), &EN).unwrap();
    let renames_old_data = |step: &&str| step.contains("empty data directory");
    let step = page.lines().rfind(renames_old_data).unwrap();
    assert!(step.contains(EN.procedure.joining_host), "{step}");
}

#[test]
fn a_restore_names_the_flag_for_a_backup_without_a_hash() {
    let evidence = cluster(3, 1, "3.5.30");
    for (platform, flag) in
        [("kubeadm", "--skip-hash-check"), ("talos", "--recover-skip-hash-check")]
    {
        let page = printed("restore-backup", &evidence, None, Some(platform));
        assert!(page.contains(flag), "{page}");
    }
}

#[test]
fn a_member_is_removed_by_its_listed_id_after_the_others_have_shown_a_quorum() {
    let evidence = cluster(3, 1, "3.5.30");
    let steps = analyze::judge(&evidence, &EN).findings.remove(0).steps;
    assert!(
        steps.iter().any(|step| step.command.as_deref()
            == Some("etcd-triage explain replace-member --member db-3")),
        "{steps:?}"
    );
    let page = printed("replace-member", &evidence, None, None);
    let parts = [
        "snapshot save",
        "On db-3, stop etcd",
        "endpoint health && ETCDCTL_ENDPOINTS=https://10.0.0.1:2379 etcdctl member remove a3",
        "mv /srv/etcd/member /srv/etcd/member.old-",
        "--initial-cluster=db-1=https://10.0.0.1:2380,db-2=https://10.0.0.2:2380,db-3=https://10.0.0.3:2380",
        "ETCDCTL_ENDPOINTS=https://10.0.0.1:2379 etcdctl member add db-3 --peer-urls=https://10.0.0.3:2380",
        "systemctl start --no-block etcd",
        "member promote",
        "On db-1, check that the fault is gone",
    ];
    assert_in_order(&page, &parts);
}

#[test]
fn the_only_member_and_a_member_without_a_majority_are_not_replaced() {
    for (evidence, member, instead) in [
        (cluster(1, 1, "3.5.30"), "db-1", "explain restore-backup"),
        (cluster(3, 2, "3.5.30"), "db-3", "explain recover-from-member"),
    ] {
        for platform in platforms() {
            let page = printed("replace-member", &evidence, Some(member), Some(platform.id));
            assert!(
                page.contains(instead)
                    && !DESTRUCTIVE_COMMANDS.iter().any(|words| page.contains(words)),
                "{page}"
            );
        }
        let diagnosis = analyze::judge(&evidence, &EN);
        let commands: String = diagnosis
            .findings
            .iter()
            .flat_map(|finding| &finding.steps)
            .flat_map(|step| step.command.clone())
            .collect();
        assert!(commands.contains(instead) && !commands.contains("replace-member"), "{commands}");
    }
}

/// The evidence of a member of etcd 3.4 that cannot open its database, and so prints no member
/// list. `earlier` is its log before that.
fn damaged_member(earlier: &[String]) -> Evidence {
    let crash = [
        "I | etcdmain: etcd Version: 3.4.23",
        "I | embed: name = db-1",
        "I | embed: advertise client URLs = http://10.0.0.1:2379",
        "I | embed: initial advertise peer URLs = http://10.0.0.1:2380",
        "C | mvcc/backend: cannot open database at /var/lib/etcd/member/snap/db (invalid database)",
    ];
    let lines = earlier.iter().map(String::as_str).chain(crash).enumerate();
    let log: String = lines
        .map(|(second, line)| format!("2026-11-22 16:09:{second:02}.000000 {line}\n"))
        .collect();
    let health = "http://10.0.0.1:2379 is unhealthy: failed to commit proposal: connect: connection refused\n".to_owned();
    read_files(&[("nodes/db-1/logs/etcd.log", log), ("nodes/db-1/health.txt", health)])
}

#[test]
fn without_a_member_list_the_log_tells_whether_a_member_is_the_only_one() {
    let founded_with = |size: usize| {
        let added = |n| {
            format!(
                "I | etcdserver/membership: added member a{n} [http://10.0.0.{n}:2380] to cluster c1"
            )
        };
        let start = "I | etcdserver: starting member a1 in cluster c1".to_owned();
        damaged_member(&[start].into_iter().chain((1..=size).map(added)).collect::<Vec<_>>())
    };
    let alone = founded_with(1);
    let page = printed("replace-member", &alone, Some("db-1"), None);
    assert_in_order(
        &page,
        &["it is the only member", "No member list confirms this", "explain restore-backup"],
    );
    assert!(!page.contains("member remove"), "{page}");
    assert_in_order(
        &printed("restore-backup", &alone, None, None),
        &["--initial-cluster='db-1=http://10.0.0.1:2380'"],
    );
    let page = printed("replace-member", &founded_with(3), Some("db-1"), None);
    assert!(page.contains("member remove a1") && !page.contains("only member"), "{page}");
}

#[test]
fn a_cluster_with_a_quorum_is_not_recovered_from_one_member() {
    let page = printed("recover-from-member", &cluster(3, 1, "3.5.30"), Some("db-1"), None);
    assert!(
        page.contains("the cluster has a quorum") && !page.contains("snapshot restore"),
        "{page}"
    );
}

#[test]
fn a_restore_on_kubeadm_stops_the_api_servers_and_puts_the_data_where_the_volume_is() {
    let page = printed("restore-backup", &cluster(3, 2, "3.5.30"), None, Some("kubeadm"));
    let parts = [
        "name: etcd-data",
        "etcd-restore-tool snapshot restore /root/etcd-restore.db --data-dir=${DATA_DIR:?}/restored --name=db-1",
        "--bump-revision=1000000000 --mark-compacted",
        "--name=db-3 --initial-advertise-peer-urls=https://10.0.0.3:2380",
        "stop the API server",
        "On db-1, db-2 and db-3, stop etcd",
        "chown -R",
        "mv -n /root/etcd.yaml.stopped /etc/kubernetes/manifests/etcd.yaml",
        "start the API server",
        "collect --before",
    ];
    assert_in_order(&page, &parts);
}

#[test]
fn a_release_that_cannot_raise_the_revision_has_its_watchers_restarted() {
    for (version, tool, can_bump) in [
        ("3.4.26", "env etcdctl", false),
        ("3.4.27", "env etcdctl", true),
        ("3.5.9", "etcdutl", false),
    ] {
        let page = printed("restore-backup", &cluster(3, 2, version), None, None);
        assert!(page.contains(&format!("{tool} snapshot restore")), "{page}");
        assert_eq!(
            (page.contains("--bump-revision"), page.contains("Restart every client")),
            (can_bump, !can_bump),
            "{page}"
        );
    }
}

#[test]
fn after_a_recovery_the_others_join_one_by_one() {
    let page = printed("recover-from-member", &cluster(3, 2, "3.6.4"), Some("db-1"), None);
    let parts = [
        "--initial-cluster='db-1=https://10.0.0.1:2380' ",
        "--initial-cluster=db-1=https://10.0.0.1:2380,db-2=https://10.0.0.2:2380 in",
        "ETCDCTL_ENDPOINTS=https://10.0.0.1:2379 etcdctl member add db-2",
        "ETCDCTL_ENDPOINTS=https://10.0.0.1:2379 etcdctl member add db-3",
    ];
    assert_in_order(&page, &parts);
}

#[test]
fn each_platform_replaces_a_member_in_its_own_way_or_points_to_its_guide() {
    let evidence = cluster(3, 1, "3.5.30");
    for (platform, parts, foreign) in [
        ("kubeadm", &["member remove a3", ":2380#' /root/etcd.yaml.stopped"][..], "kubeadm reset"),
        (
            "k3s",
            &[
                "kubectl delete node db-3",
                "server: https://10.0.0.1:6443",
                "'^token(-file)?:'",
                "start --no-block k3s",
            ],
            "member add",
        ),
        (
            "rke2",
            &["rke2-killall.sh", "server: https://10.0.0.1:9345", "start --no-block rke2-server"],
            "member add",
        ),
        (
            "openshift",
            &["UnstableEtcd", "etcd-serving-metrics-db-3", "forceRedeploymentReason"],
            "member add",
        ),
        (
            "talos",
            &[
                "talosctl -n 10.0.0.1 etcd remove-member a3",
                "talosctl -n 10.0.0.3 reset --graceful=false",
            ],
            "systemctl",
        ),
        (
            "k0s",
            &[
                "--enable-worker",
                "drain",
                "delete controlnode",
                "k0s etcd leave --peer-address 10.0.0.3",
            ],
            "member add",
        ),
        ("rke1", &["docker exec ${ETCDCTL_ENDPOINTS:+", "rke up --config cluster.yml"], "env -u"),
        ("bitnami", &["ETCDCTL_USER", "kubectl -n <NAMESPACE> delete pvc data-db-3"], "systemctl"),
        (
            "docker",
            &["DATA_DIR=$(docker inspect", "docker stop etcd", "member add db-3"],
            "systemctl",
        ),
        ("kops", &["kops.sigs.k8s.io"], "member remove"),
    ] {
        let page = printed("replace-member", &evidence, None, Some(platform));
        assert_in_order(&page, parts);
        assert!(!page.contains(foreign), "{platform}:\n{page}");
    }
}

#[test]
fn a_low_quota_that_all_members_share_is_raised_on_all_before_the_alarm_is_disarmed() {
    let metrics = "etcd_mvcc_db_total_size_in_bytes 1.6777216e+07\netcd_server_quota_backend_bytes 1.6777216e+07\n";
    let status = |n: u8| {
        format!(
            "https://10.0.0.{n}:2379, a{n}, 3.5.30, 17 MB, {}, false, 5, 3809, 3809, memberID:161 alarm:NOSPACE \n",
            n == 2
        )
    };
    let mut files = vec![
        ("member-list.txt".to_owned(), MEMBER_LIST.to_owned()),
        ("status.txt".to_owned(), (1..=3).map(status).collect()),
    ];
    files.push(("alarms.txt".to_owned(), "memberID:161 alarm:NOSPACE \n".to_owned()));
    files.extend((1..=3).map(|n| (format!("nodes/db-{n}/metrics.txt"), metrics.to_owned())));
    let evidence = read_files(&files);
    let page = printed("free-quota", &evidence, None, None);
    assert_in_order(
        &page,
        &[
            "On db-1, db-2 and db-3, raise the quota",
            "collect --snapshot",
            "alarm disarm",
            "alarm list",
            "collect --before",
        ],
    );
}

#[test]
fn without_a_member_list_the_settings_show_a_members_name() {
    let procedure = Procedure::named("recover-from-member").unwrap();
    let page = analyze::procedure(procedure, None, Choice::default(), &EN).unwrap();
    let step = page.lines().find(|line| line.contains("to the member list")).unwrap();
    assert!(step.contains("\"systemctl cat etcd\" shows <NAME>"), "{step}");
}

#[test]
fn the_pod_that_runs_etcdctl_has_another_placeholder_than_the_pod_that_is_deleted() {
    let choice = Choice { member: None, platform: Platform::of_id("bitnami") };
    let page =
        analyze::procedure(Procedure::named("replace-member").unwrap(), None, choice, &EN).unwrap();
    assert_in_order(&page, &["exec <HEALTHY_POD> -c etcd", "delete pvc data-<POD>"]);
}

#[test]
fn an_unknown_member_is_refused_with_a_list_of_the_known_ones() {
    let choice = Choice { member: Some("db-9"), platform: None };
    let error = analyze::procedure(&PROCEDURES[0], Some(&cluster(3, 1, "3.5.30")), choice, &EN)
        .expect_err("there is no db-9");
    assert_eq!(
        error.to_string(),
        "the evidence has no member db-9; its members: db-1, db-2 and db-3"
    );
}
