//! Checks what is read from the platforms' own reports on etcd: whole, cut off and in a bad state.

use etcd_triage::facts::{Facts, ReportedState, ReportedState::*};

use crate::analysis::read_files;

/// A report's state, member and time. Unknown values are empty.
type Report = (ReportedState, String, String);

fn reports_of(facts: &Facts) -> Vec<Report> {
    let reports = facts.platform_reports().into_iter().map(|report| {
        let member = report.member.map(|at| facts.key(at).raw().to_owned());
        let when = report.when.and_then(|when| when.instant()).map(|at| at.to_string());
        (report.state, member.unwrap_or_default(), when.unwrap_or_default())
    });
    reports.collect()
}

fn reports(text: &str) -> Vec<Report> {
    reports_of(&read_files(&[("evidence.txt", text)]).facts)
}

fn states(text: &str) -> Vec<ReportedState> {
    reports(text).into_iter().map(|(state, ..)| state).collect()
}

fn report(state: ReportedState, member: &str, when: &str) -> Report {
    (state, member.to_owned(), when.to_owned())
}

/// Returns a text up to the first line that has `words`.
fn cut_before<'t>(text: &'t str, words: &str) -> &'t str {
    let before = &text[..text.find(words).expect("the text has the words")];
    &before[..before.rfind('\n').map_or(0, |at| at + 1)]
}

const LOG_END: &str = "2026-03-04T10:05:00Z";
const LOG: &str = r#"{"level":"info","ts":"2026-03-04T10:00:00.000Z","caller":"etcdserver/server.go:1420","msg":"triggering snapshot","local-member-id":"1f2e3d4c5b6a7988","local-member-applied-index":20002}
{"level":"info","ts":"2026-03-04T10:05:00.000Z","caller":"mvcc/index.go:214","msg":"compact tree index","revision":7100}
"#;

const TALOS_STATE: &str = "\
ID       etcd
STATE    Running
HEALTH   OK
EVENTS   [Running]: Health check successful (3h2m1s ago)
         [Running]: Health check failed: context deadline exceeded (3h2m21s ago)
         [Running]: Started task etcd (PID 2210) for container etcd (3h2m40s ago)
";

const TALOS_SPEC: &str = "\
metadata:
    namespace: etcd
    type: EtcdSpecs.etcd.talos.dev
    id: etcd
spec:
    name: cp-a
    advertisedAddresses:
        - 10.0.0.11
    image: gcr.io/etcd-development/etcd:v3.5.21
";

const TALOS_MEMBER: &str =
    "metadata:\n    type: EtcdMembers.etcd.talos.dev\nspec:\n    memberID: 00000000000077aa\n";

#[test]
fn a_talos_bundle_names_its_member_and_dates_the_check_by_the_log() {
    let facts = read_files(&[
        ("10.0.0.11/service-logs/etcd.state", TALOS_STATE),
        ("10.0.0.11/service-logs/etcd.log", LOG),
        ("10.0.0.11/resources/etcdspecs.etcd.talos.dev.yaml", TALOS_SPEC),
        ("10.0.0.12/resources/etcdmembers.etcd.talos.dev.yaml", TALOS_MEMBER),
        ("10.0.0.12/service-logs/etcd.state", &TALOS_STATE.replace("OK", "Fail")),
    ])
    .facts;
    let mut found = reports_of(&facts);
    found.sort_by_key(|(_, member, _)| member.clone());
    assert_eq!(found, [report(Fails, "10.0.0.12", ""), report(Serves, "cp-a", LOG_END)]);
    let member = facts.members.last().unwrap();
    assert_eq!((facts.members.len(), member.id), (2, Some(0x1f2e_3d4c_5b6a_7988)));
    assert_eq!(facts.members[0].id, Some(0x77aa));
    assert_eq!(member.endpoints[0].raw(), "https://10.0.0.11:2379");
}

#[test]
fn only_a_passed_check_of_a_running_talos_service_shows_a_leader() {
    let described = format!("NODE     10.0.0.11\n{TALOS_STATE}");
    assert_eq!(reports(&described), [report(Serves, "10.0.0.11", "")]);
    assert_eq!(states(cut_before(&described, "HEALTH")), [Runs]);
    assert_eq!(states(&described.replace("OK", "?")), [Runs]);
    assert_eq!(states(&described.replace("STATE    Running", "STATE    Finished")), [Fails]);
    assert_eq!(states(&described.replace("etcd", "kubelet")), []);
    let table = "\
NODE        SERVICE   STATE       HEALTH   LAST CHANGE   LAST EVENT
10.0.0.11   apid      Running     Fail     3h2m ago      Health check failed
10.0.0.11   etcd      Running     OK       3h2m ago      Health check successful
10.0.0.12   etcd      Running     Fail     41s ago       Health check failed: context deadline exceeded
10.0.0.13   etcd      Preparing   ?        9m3s ago      Running pre state
";
    let expected = [(Serves, "10.0.0.11"), (Fails, "10.0.0.12"), (Fails, "10.0.0.13")];
    assert_eq!(reports(table), expected.map(|(state, node)| report(state, node, "")));
}

#[test]
fn a_later_command_replaces_the_state_of_an_earlier_one() {
    let session = |first: &str, second: &str| {
        let ask = |health: &str| {
            let state = TALOS_STATE.replace("OK", health);
            format!("$ talosctl service etcd\nNODE     10.0.0.11\n{state}")
        };
        states(&(ask(first) + &ask(second)))
    };
    assert_eq!(session("OK", "Fail"), [Fails]);
    assert_eq!(session("Fail", "OK"), [Serves]);
}

const MINIKUBE: &str = "\
==> container status <==
CONTAINER       IMAGE           CREATED          STATE     NAME   ATTEMPT   POD ID          POD
aaaaaaaaaaaa1   0123456789abc   5 minutes ago    Running   etcd   2         cccccccccccc1   etcd-minikube
bbbbbbbbbbbb1   0123456789abc   20 minutes ago   Exited    etcd   1         dddddddddddd1   etcd-minikube

==> describe nodes <==
Name:               minikube
Lease:
  HolderIdentity:  minikube
  RenewTime:       Wed, 04 Mar 2026 10:06:30 +0000
Conditions:
  Type    Status  LastHeartbeatTime                 LastTransitionTime                Reason
  Ready   True    Wed, 04 Mar 2026 10:02:00 +0000   Wed, 04 Mar 2026 09:40:00 +0000   KubeletReady

==> etcd [aaaaaaaaaaaa] <==
";

#[test]
fn only_the_newest_container_of_minikube_counts() {
    let (whole, renewed) = (format!("{MINIKUBE}{LOG}"), "2026-03-04T10:06:30Z");
    let facts = read_files(&[("logs.txt", &whole)]).facts;
    assert_eq!(
        reports_of(&facts),
        [report(Runs, "minikube", renewed), report(ClusterServes, "", renewed)]
    );
    assert!(facts.members.len() == 1 && facts.is_running(0), "{:?}", facts.members);
    assert_eq!(states(&whole.replace("Running", "Exited ")), [Fails, ClusterServes]);
    assert_eq!(states(cut_before(&whole, "describe nodes")), [Runs]);
    let without_lease = reports(&whole.replace("RenewTime", "AcquireTime"));
    assert_eq!(without_lease[1], report(ClusterServes, "", "2026-03-04T10:02:00Z"));
}

#[test]
fn docker_lists_the_runs_of_a_pod_and_the_result_of_a_health_check() {
    let list = "\
CONTAINER ID   IMAGE          COMMAND   CREATED       STATUS                   PORTS   NAMES
aaaaaaaaaaaa   0123456789ab   \"etcd\"    1 hour ago    Up 1 hour                        k8s_etcd_etcd-cp-a_kube-system_77aa_3
bbbbbbbbbbbb   0123456789ab   \"etcd\"    2 hours ago   Exited (2) 1 hour ago            k8s_etcd_etcd-cp-a_kube-system_77aa_2
";
    assert_eq!(states(list), [Runs]);
    assert_eq!(states(&list.replace("Up 1 hour", "Up 1 hour (healthy)")), [Runs]);
    assert_eq!(states(&list.replace("Up 1 hour", "Up 1 hour (unhealthy)")), [Fails]);
}

#[test]
fn a_list_of_pods_shows_no_probe_and_a_guard_is_no_member() {
    let list = "\
NAME              READY   STATUS    RESTARTS   AGE
etcd-cp-a         4/4     Running   0          9d
etcd-cp-b         3/4     Running   0          9d
etcd-guard-cp-a   1/1     Running   0          9d
";
    assert_eq!(reports(list), [report(Runs, "cp-a", ""), report(Fails, "cp-b", "")]);
}

const HEARTBEAT: &str = "2026-03-04T10:03:00Z";

fn pretty(object: &serde_json::Value) -> String {
    serde_json::to_string_pretty(object).expect("JSON") + "\n"
}

fn nodes() -> String {
    let node = |time| serde_json::json!({"status": {"conditions": [{"lastHeartbeatTime": time}]}});
    let items = [node(HEARTBEAT), node("2026-03-04T10:01:00Z")];
    pretty(&serde_json::json!({"apiVersion": "v1", "kind": "NodeList", "items": items}))
}

/// Returns a list with etcd's pod, whose readiness probe asks for `path`.
fn pods(path: &str) -> String {
    let pod = serde_json::json!({
        "metadata": {"name": "etcd-cp-a", "namespace": "kube-system"},
        "spec": {
            "nodeName": "cp-a",
            "containers": [{
                "name": "etcd",
                "command": ["etcd", "--name=cp-a", "--cert-file=/etc/kubernetes/pki/etcd/a.crt"],
                "readinessProbe": {"httpGet": {"path": path}},
                "startupProbe": {"httpGet": {"path": "/readyz"}},
            }],
        },
        "status": {
            "conditions": [
                {"type": "Ready", "status": "True"},
                {"type": "ContainersReady", "status": "True"},
            ],
            "containerStatuses": [{
                "name": "etcd",
                "ready": true,
                "state": {"running": {"startedAt": "2026-03-01T08:00:00Z"}},
            }],
        },
    });
    pretty(&serde_json::json!({"apiVersion": "v1", "kind": "PodList", "items": [pod]}))
}

fn dumped_log() -> String {
    let edge =
        |edge| format!("==== {edge} logs for container etcd of pod kube-system/etcd-cp-a ====\n");
    edge("START") + LOG + &edge("END")
}

#[test]
fn a_dump_was_answered_after_the_last_line_of_the_log_in_it() {
    let dump = nodes() + &pods("/readyz") + &dumped_log();
    let expected = [
        report(Serves, "cp-a", LOG_END),
        report(ClusterServes, "", HEARTBEAT),
        report(ClusterServes, "", LOG_END),
    ];
    assert_eq!(reports(&dump), expected);
    let utf16 = "\u{feff}".to_owned() + &dump.replace('\n', "\r\n");
    let utf16: Vec<u8> = utf16.encode_utf16().flat_map(u16::to_le_bytes).collect();
    assert_eq!(reports_of(&read_files(&[("dump.txt", utf16)]).facts), expected);
    assert_eq!(
        reports(cut_before(&dump, "==== END")),
        [report(Serves, "cp-a", HEARTBEAT), report(ClusterServes, "", HEARTBEAT)]
    );
    assert_eq!(states(&dumped_log().replace(LOG, "Request log error: no route to host\n")), []);
    let folder = read_files(&[
        ("nodes.json", nodes()),
        ("kube-system/pods.json", pods("/readyz")),
        ("kube-system/etcd-cp-a/logs.txt", dumped_log()),
    ]);
    let found = reports_of(&folder.facts);
    assert_eq!((found.len(), &found[0]), (3, &report(Serves, "cp-a", "")));
    assert!(expected[1..].iter().all(|report| found.contains(report)), "{found:?}");
}

#[test]
fn the_api_server_says_nothing_about_the_etcd_of_an_application() {
    assert_eq!(states(&nodes()), []);
    assert_eq!(states(&(nodes() + &pods("/readyz").replace("kube-system", "shop"))), [Serves]);
}

#[test]
fn a_ready_pod_only_shows_a_leader_if_its_probe_needs_one() {
    let described = |path: &str| {
        format!(
            "Name:         etcd-cp-a\nNode:         cp-a/10.0.0.11\nContainers:\n  etcd:\n    \
             State:      Running\n    Ready:      True\n    \
             Readiness:  http-get http://127.0.0.1:2381{} delay=0s timeout=15s\nConditions:\n  \
             Ready             True\n  ContainersReady   True\n",
            path.replace('?', "%3F")
        )
    };
    for (path, state) in [
        ("/readyz", Serves),
        ("/health?exclude=NOSPACE", Serves),
        ("/health?serializable=true", Runs),
        ("/readyz?exclude=linearizable_read", Runs),
        ("/livez", Runs),
    ] {
        assert_eq!(states(&pods(path)), [state], "{path}");
        assert_eq!(states(&described(path)), [state], "{path}");
    }
    let pod = pods("/readyz");
    let serves = read_files(&[("pods.json", &pod)]).facts.platform_reports().remove(0);
    assert!(serves.quote.excerpt().raw().contains("\"ready\": true"), "{serves:?}");
    assert_eq!(states(&pod.replace("readinessProbe", "livenessProbe")), [Runs]);
    assert_eq!(states(&pod.replace("\"ready\": true", "\"ready\": false")), [Fails]);
    // The node is lost: only the pod's own condition changes.
    assert_eq!(states(&pod.replacen("True", "False", 1)), [Fails]);
    let lost = described("/readyz").replace("Ready             True", "Ready             False");
    assert_eq!(states(&lost), [Fails]);
}

const OPERATOR: &str = r#"apiVersion: config.openshift.io/v1
kind: ClusterOperator
metadata:
  name: etcd
status:
  conditions:
  - reason: AsExpected
    status: "False"
    type: Degraded
  - message: |-
      StaticPodsAvailable: 3 nodes are active
      EtcdMembersAvailable: 3 members are available
    status: "True"
    type: Available
"#;

#[test]
fn the_operator_of_openshift_judges_all_members() {
    let resource = OPERATOR
        .replace("ClusterOperator", "Etcd")
        .replace("name: etcd", "name: cluster")
        .replace("type: ", "type: EtcdMembers");
    for object in [OPERATOR, &resource] {
        assert_eq!(states(object), [AllHealthy]);
        assert_eq!(states(cut_before(object, "\"True\"")), []);
        assert_eq!(states(&object.replace("False", "True")), [ClusterDegraded]);
        assert_eq!(states(&object.replace("True", "False")), [ClusterDegraded]);
        assert_eq!(states(&object.replace("3 members", "2 of 3 members")), [ClusterDegraded]);
        assert_eq!(states(&object.replace("False", "Unknown")), []);
    }
    assert_eq!(states(&OPERATOR.replace("name: etcd", "name: dns")), []);
    let json = serde_json::json!({"metadata": {"name": "etcd"}, "status": {"conditions": [
        {"type": "Degraded", "status": "False"},
        {"type": "Available", "status": "True", "message": "EtcdMembersAvailable: 3 members are available"},
    ]}});
    assert_eq!(states(&json.to_string()), [AllHealthy]);
    assert_eq!(states(&pretty(&json)), [AllHealthy]);
    let row = |cells: &str| {
        states(&format!("dns    4.16.3   False   False   True   2d\netcd   {cells}\n"))
    };
    assert_eq!(row("4.16.3   True    False   False   2d"), [AllHealthy]);
    assert_eq!(row("4.16.3   True    False   True    2d"), [ClusterDegraded]);
    assert_eq!(row("         False   True    False   2d"), [ClusterDegraded]);
    assert_eq!(row("4.16.3   True"), []);
}

#[test]
fn a_snapshot_of_rke2_shows_a_running_member_but_no_quorum() {
    let line = r#"2026-03-04T12:00:02+0000 cp-a rke2[901]: {"level":"info","msg":"fetched snapshot","endpoint":"https://127.0.0.1:2379","size":"40 MB","took":"1.2s"}"#;
    assert_eq!(reports(line), [report(Runs, "cp-a", "2026-03-04T12:00:02Z")]);
    assert_eq!(states(&line.replace("127.0.0.1", "10.0.0.12")), []);
}
