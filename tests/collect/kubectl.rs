//! Tests collection from pods with a fake kubectl that records its arguments and imitates the real
//! output. Not run against a real kubectl.

use std::fs;

use serde_json::Value;

use crate::site::{self, Run, Site, rows, state_of};

const KUBECTL: &str = r#"printf '%s\n' "$*" >>"$RAN.kubectl"; echo "$KUBECONFIG" >>"$RAN.config"
    case "$*" in
      *'-o json'*) case "$*" in *kube-system*) cat "$ANSWERS/pods";; *) echo '{"items":[]}';; esac;;
      *'logs etcd-db-1'*--previous*) echo '2026-11-26T08:00:00.000000000Z {"level":"info","ts":"2026-11-26T08:00:00.000Z","msg":"received signal; shutting down","signal":"terminated"}';;
      *'logs etcd-db-'*) echo '2026-11-26T09:00:00.000000000Z {"level":"info","ts":"2026-11-26T09:00:00.000Z","msg":"ready to serve client requests"}';;
      *curl*) echo 'error: exec: "curl": executable file not found in $PATH' >&2; exit 1;;
      *describe*) echo 'Name: etcd'; echo '    ROOT_PASSWORD: hunter2';;
      *'exec etcd-db-'*) case "$*" in
        *'endpoint health'*) echo 'https://127.0.0.1:2379 is healthy: successfully committed proposal: took = 2.1ms';;
        *'member list'*) echo '{"header":{"cluster_id":77,"member_id":17,"raft_term":2},"members":[{"ID":17,"name":"db-1","peerURLs":["https://10.0.0.1:2380"],"clientURLs":["https://10.0.0.1:2379"]},{"ID":18,"name":"db-2","peerURLs":["https://10.0.0.2:2380"],"clientURLs":["https://10.0.0.2:2379"]}]}';;
        *'alarm list'*) echo '{"header":{"cluster_id":77,"member_id":17,"raft_term":2}}';;
        *'endpoint status'*) echo '[{"Endpoint":"https://10.0.0.1:2379","Status":{"header":{"cluster_id":77,"member_id":17,"revision":5,"raft_term":2},"version":"3.5.16","dbSize":20480,"leader":17,"raftIndex":9,"raftTerm":2}},{"Endpoint":"https://10.0.0.2:2379","Status":{"header":{"cluster_id":77,"member_id":18,"revision":6,"raft_term":2},"version":"3.5.16","dbSize":20480,"leader":17,"raftIndex":9,"raftTerm":2}}]';;
        *) echo '[]';; esac;;
      *) echo 'NAME READY';;
    esac"#;

const PODS: &str = r#"{"items":[
  {"metadata":{"name":"etcd-db-1"},"spec":{"nodeName":"db-1","containers":[{"name":"etcd","command":["etcd","--listen-client-urls=https://127.0.0.1:2379,https://10.0.0.1:2379","--trusted-ca-file=/pki/ca.crt","--cert-file=/pki/server.crt","--key-file=/pki/server.key"],"env":[{"name":"ROOT_PASSWORD","value":"hunter3"}]}]},"status":{"containerStatuses":[{"name":"etcd","restartCount":3}]}},
  {"metadata":{"name":"etcd-db-2"},"spec":{"nodeName":"db-2","containers":[{"name":"etcd","command":["etcd","--listen-client-urls=https://127.0.0.1:2379"]}]}}]}"#;

const API_SERVER_METRICS: &str = "get --raw /metrics --request-timeout=10s";

const PROMETHEUS_SEARCHES: [&str; 2] = [
    "get services --all-namespaces -l operated-prometheus=true -o json --request-timeout=10s",
    "get services --all-namespaces -l app.kubernetes.io/name=prometheus -o json --request-timeout=10s",
];

fn site() -> Site {
    let site = Site::healthy();
    site.tool("kubectl", KUBECTL);
    site.answer("pods", PODS);
    site
}

fn kubectl_calls(site: &Site) -> String {
    fs::read_to_string(site.ran().with_extension("kubectl")).unwrap_or_default()
}

fn collect(site: &Site, more: &[&str]) -> Run {
    site.collect(&[&["--interval", "0s", "--kubectl", "--since", "@1795600000"], more].concat())
}

#[test]
fn pods_get_only_read_only_commands_and_are_filed_under_their_nodes() {
    let site = site();
    let run = collect(&site, &[]);
    let text = site.whole_text();
    let (manifest, _) = site.take();
    let of = |path: &str| state_of(&manifest, path);
    assert_eq!(of("db-1/logs/etcd-pod.log")["state"], "collected", "{}", run.describe());
    assert_eq!(of("db-1/logs/etcd-pod-previous.log")["state"], "collected", "it was restarted");
    assert_eq!(of("db-2/etcdctl/member-list.json")["state"], "collected");
    assert_eq!(of("db-2/metrics/pod-1.prom")["state"], "skipped", "the image has no curl");
    assert!(
        !rows(&manifest).iter().any(|row| row["path"] == "nodes/db-2/logs/etcd-pod-previous.log")
    );
    assert!(text.contains("ready to serve client requests") && !text.contains("hunter"));
    let asked = kubectl_calls(&site);
    for line in [
        "-n kube-system get pods -l component=etcd -o json --request-timeout=10s",
        "-n kube-system logs etcd-db-1 -c etcd --timestamps --since-time=2026-11-25T09:46:40Z --tail=200000",
        "-n kube-system logs etcd-db-1 -c etcd --timestamps --previous --tail=200000",
        "-n kube-system describe pod etcd-db-2 --request-timeout=10s",
        "-n kube-system exec etcd-db-1 -c etcd -- etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/pki/ca.crt --cert=/pki/server.crt --key=/pki/server.key --command-timeout=5000ms alarm list -w json",
        "-n kube-system exec etcd-db-1 -c etcd -- etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/pki/ca.crt --cert=/pki/server.crt --key=/pki/server.key --command-timeout=5000ms endpoint hashkv --cluster --rev=5 -w json",
    ] {
        assert!(asked.lines().any(|asked| asked == line), "{line} is not in\n{asked}");
    }
    let is_of_cluster =
        |line: &&str| *line == API_SERVER_METRICS || PROMETHEUS_SEARCHES.contains(line);
    for line in asked.lines().filter(|line| !is_of_cluster(line)) {
        let verb = line.split(' ').nth(2).unwrap();
        assert!(
            verb != "get" || line.contains(" get pods -l "),
            "of the cluster nothing else is looked at: {line}"
        );
        assert!(["get", "logs", "describe", "exec"].contains(&verb), "{line}");
        let inside = line.split_once(" -- ").map_or("", |(_, words)| words);
        assert!(
            verb != "exec" || inside.starts_with("etcdctl ") || inside.starts_with("curl "),
            "{line}"
        );
        assert!(
            !["put", "del", "defrag", "compact", "snapshot"]
                .iter()
                .any(|word| inside.contains(word)),
            "{line}"
        );
    }
}

#[test]
fn only_the_api_servers_series_about_resources_are_kept() {
    let site = site();
    let events = "apiserver_storage_objects{resource=\"events\"} 3254";
    let other = "authenticated_user_requests{username=\"alice\"} 7";
    site.answer("api", &format!("{other}\n{events}\n"));
    let metrics = "*'--raw /metrics'*) cat \"$ANSWERS/api\";;\n      *describe*)";
    site.tool("kubectl", &KUBECTL.replace("*describe*)", metrics));
    collect(&site, &[]);
    for sample in [1, 2] {
        assert_eq!(site.text(&format!("apiserver-metrics-{sample}.prom")).trim_end(), events);
    }
    assert_eq!(kubectl_calls(&site).lines().filter(|line| *line == API_SERVER_METRICS).count(), 2);
}

/// The output of `kubectl describe` for a pod that was OOM-killed.
const DESCRIBED: &str = "\
Name:                 etcd-db-1
Namespace:            kube-system
Node:                 db-1/10.0.0.1
Labels:               component=etcd
Status:               Running
Containers:
  etcd:
    Container ID:  containerd://1a2b
    Image:         registry.k8s.io/etcd:3.5.16-0
    Command:
      etcd
      --advertise-client-urls=https://10.0.0.1:2379
      --name=db-1
    State:          Waiting
      Reason:       CrashLoopBackOff
    Last State:     Terminated
      Reason:       OOMKilled
      Exit Code:    137
      Started:      Thu, 26 Nov 2026 08:00:00 +0000
      Finished:     Thu, 26 Nov 2026 08:07:47 +0000
    Ready:          False
    Restart Count:  7
    Environment:
      ROOT_PASSWORD:  hunter2
Conditions:
  Type              Status
  Ready             False
Events:
  Type     Reason     Age                 From     Message
  ----     ------     ----                ----     -------
  Warning  Unhealthy  3m (x12 over 20m)   kubelet  Liveness probe failed: HTTP probe failed with statuscode: 503
";

#[test]
fn a_pod_description_contributes_to_the_diagnosis_of_its_member() {
    let site = site();
    site.answer("described", DESCRIBED);
    let described = "*'describe pod etcd-db-1'*) cat \"$ANSWERS/described\";;\n      *describe*)";
    site.tool("kubectl", &KUBECTL.replace("*describe*)", described));
    let run = collect(&site, &[]);
    assert!(!site.whole_text().contains("hunter2"), "{}", run.describe());
    let (_, diagnosis) = site.take();
    let findings = diagnosis["findings"].as_array().unwrap();
    let oom = findings
        .iter()
        .find(|finding| finding["code"] == "mem.oom")
        .unwrap_or_else(|| panic!("{diagnosis:#}"));
    assert_eq!(oom["members"], serde_json::json!(["db-1"]), "{oom:#}");
    assert!(oom["evidence"].to_string().contains("kubernetes/describe-pod.txt"), "{oom:#}");
}

#[test]
fn a_dry_run_shows_what_would_be_run_for_a_pod_and_runs_nothing() {
    let site = site();
    let run = collect(&site, &["--dry-run"]);
    assert_eq!(run.code, 0, "{}", run.describe());
    for words in [
        "kubectl -n kube-system get pods -l component=etcd -o json",
        "kubectl -n kube-system logs POD -c etcd --timestamps",
        "exec POD -c etcd -- etcdctl",
    ] {
        assert!(run.stdout.contains(words), "{words} is not in\n{}", run.stdout);
    }
    assert_eq!(kubectl_calls(&site), "");
}

#[test]
fn finding_no_pod_is_reported_as_a_missing_row() {
    let site = site();
    let run =
        collect(&site, &["--kubectl-namespace", "tenant-a", "--kubectl-selector", "app=etcd-a"]);
    assert_eq!(run.code, 3, "{}", run.describe());
    assert!(
        kubectl_calls(&site).starts_with("-n tenant-a get pods -l app=etcd-a -o json"),
        "{}",
        kubectl_calls(&site)
    );
    let (manifest, _): (Value, Value) = site.take();
    assert_eq!(state_of(&manifest, "logs/etcd-pod.log")["state"], "not found");
    let wrong = site::run(&["collect", "--kubectl", "--kubectl-namespace=-x"]);
    assert_eq!(wrong.code, 2, "{}", wrong.describe());
}

#[test]
fn ssh_is_suggested_when_the_api_server_is_down() {
    let site = Site::healthy();
    let log =
        "E1221 02:30:00.123456 4242 memcache.go:265] \\\"Unhandled Error\\\" err=\\\"refused\\\"";
    let says = "The connection to the server 10.0.0.1:6443 was refused - did you specify the right host or port?";
    site.tool("kubectl", &format!("echo \"{log}\" >&2; echo '{says}' >&2; exit 1"));
    let run = collect(&site, &[]);
    assert!(run.stdout.contains("--ssh HOST"), "{}", run.stdout);
    let (manifest, _) = site.take();
    let why = state_of(&manifest, "logs/etcd-pod.log")["why"].clone();
    assert!(why.as_str().unwrap().contains("10.0.0.1:6443 was refused"), "{why}");
}

#[test]
fn metrics_of_a_pod_without_curl_come_through_kubectl() {
    let site = site();
    site.answer(
        "pods",
        &PODS.replace(
            "\"--cert-file=",
            "\"--listen-metrics-urls=http://127.0.0.1:2381\",\"--cert-file=",
        ),
    );
    let forwards = "*port-forward*) echo 'Forwarding from 127.0.0.1:40123 -> 2381'; sleep 7651;;\n      *describe*)";
    site.tool("kubectl", &KUBECTL.replacen("*describe*)", forwards, 1));
    let run = collect(&site, &[]);
    let (manifest, _) = site.take();
    let row = state_of(&manifest, "db-1/metrics/pod-1.prom");
    assert!(
        row["state"] == "collected" && row["bytes"].as_u64() > Some(50),
        "{row} {}",
        run.describe()
    );
    assert!(
        kubectl_calls(&site).contains("port-forward --address 127.0.0.1 pod/etcd-db-1 :2381"),
        "{}",
        kubectl_calls(&site)
    );
    assert_eq!(site::processes_with(&["7651"]), Vec::<String>::new(), "kubectl ends with it");
}

#[test]
fn a_missing_kubeconfig_is_no_outage() {
    let site = Site::healthy();
    let says = "The connection to the server localhost:8080 was refused - did you specify the right host or port?";
    site.tool("kubectl", &format!("echo '{says}' >&2; exit 1"));
    let run = collect(&site, &[]);
    assert!(run.stdout.contains("KUBECONFIG"), "{}", run.stdout);
    let why = state_of(&site.take().0, "logs/etcd-pod.log")["why"].to_string();
    assert!(why.contains("no configuration") && !why.contains("API server"), "{why}");
}
