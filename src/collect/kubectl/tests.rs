//! Tests the search for pods, and the commands that query them.

use super::*;
use crate::collect::Options;

const LISTED: &str = r#"{"items":[
  {"metadata":{"name":"etcd-db-1"},"spec":{"nodeName":"db-1","containers":[{"name":"etcd","command":["etcd","--listen-client-urls=https://127.0.0.1:2379,https://10.0.0.1:2379","--trusted-ca-file=/pki/ca.crt","--cert-file=/pki/server.crt","--key-file=/pki/server.key","--listen-metrics-urls=http://127.0.0.1:2381"]}]},"status":{"containerStatuses":[{"name":"etcd","restartCount":3}]}},
  {"metadata":{"name":"-oops"},"spec":{"containers":[{"name":"etcd"}]}},
  {"metadata":{"name":"etcd-db-2"},"spec":{"nodeName":"db-2","containers":[{"name":"etcdctl"},{"name":"etcd","command":["/bin/sh","-c","exec etcd --cert-file=/x --name=${NAME}"]}]}}]}"#;

#[test]
fn pods_are_parsed_with_their_flags_and_invalid_names_are_skipped() {
    let pods = parse_pod_list(LISTED.as_bytes(), "kube-system");
    assert_eq!(
        pods.iter().map(|pod| (pod.name.as_str(), pod.was_restarted)).collect::<Vec<_>>(),
        [("etcd-db-1", true), ("etcd-db-2", false)]
    );
    let options = Options { command_timeout: Duration::from_secs(5), ..Options::default() };
    let health = ["endpoint", "health"].map(str::to_owned);
    assert_eq!(
        pods[0].etcdctl("kubectl", &options, &health).unwrap().join(" "),
        "kubectl -n kube-system exec etcd-db-1 -c etcd -- etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/pki/ca.crt --cert=/pki/server.crt --key=/pki/server.key --command-timeout=5000ms endpoint health"
    );
    assert!(
        pods[0]
            .fetch("kubectl", &options, "/metrics")
            .unwrap()
            .join(" ")
            .ends_with("-- curl -q -sS --max-time 5 http://127.0.0.1:2381/metrics")
    );
    assert_eq!(
        pods[1].etcdctl("oc", &options, &["member", "list"].map(str::to_owned)).unwrap().join(" "),
        "oc -n kube-system exec etcd-db-2 -c etcdctl -- etcdctl --command-timeout=5000ms member list"
    );
    assert_eq!(
        pods[1].flags.keys().map(String::as_str).collect::<Vec<_>>(),
        ["cert-file"],
        "a variable is no value"
    );
    assert_eq!(parse_pod_list(b"not json", "x"), []);
}

/// Returns a pod that runs the command line `words`.
fn pod(words: &str) -> Pod {
    let words = words.split(' ').map(|word| format!("{word:?}")).collect::<Vec<_>>().join(",");
    let list = format!(
        r#"{{"items":[{{"metadata":{{"name":"etcd-a"}},"spec":{{"nodeName":"a","containers":[{{"name":"etcd","command":[{words}]}}]}}}}]}}"#
    );
    parse_pod_list(list.as_bytes(), "x").remove(0)
}

#[test]
fn endpoints_certificates_and_metrics_are_found_where_a_shell_or_a_file_has_them() {
    let options = Options { command_timeout: Duration::from_secs(5), ..Options::default() };
    let openshift = pod(
        "exec etcd --cert-file=/c/a.crt --key-file=/c/a.key --trusted-ca-file=/c/ca.crt --listen-client-urls=https://0.0.0.0:2379,unixs://${NODE_a_IP}:0 --listen-metrics-urls=https://0.0.0.0:9978",
    );
    let asked = openshift.fetch("oc", &options, "/metrics").unwrap().join(" ");
    assert!(
        asked.ends_with(
            "--cacert /c/ca.crt --cert /c/a.crt --key /c/a.key https://127.0.0.1:9978/metrics"
        ),
        "{asked}"
    );
    assert_eq!(openshift.url().as_deref(), Some("https://127.0.0.1:2379"));
    let rke2 = pod("etcd --config-file=/var/lib/rancher/rke2/server/db/etcd/config");
    let asked = rke2.etcdctl("kubectl", &options, &[]).unwrap().join(" ");
    assert!(
        asked.contains("--endpoints=https://127.0.0.1:2379 --cacert=/var/lib/rancher/rke2/server/tls/etcd/server-ca.crt")
    );
    let asked = rke2.port_forward_command("kubectl", &options).unwrap().join(" ");
    assert!(asked.contains("port-forward --address 127.0.0.1 pod/etcd-a :2381 "), "{asked}");
    let unknown = pod("etcd --config-file=/etc/etcd/etcd.yml");
    assert_eq!(unknown.etcdctl("kubectl", &options, &[]), None, "plain HTTP would be a guess");
}

#[test]
fn http_requests_avoid_a_grpc_only_port() {
    let asked = |command: &str, path: &str| {
        pod(command).fetch("kubectl", &Options::default(), path).unwrap().pop().unwrap()
    };
    let apart = "etcd --listen-client-urls=https://0.0.0.0:2379 --listen-client-http-urls=https://0.0.0.0:2381";
    assert_eq!(asked(apart, "/health"), "https://127.0.0.1:2381/health");
    assert_eq!(asked(apart, "/metrics"), "https://127.0.0.1:2381/metrics");
    let rke2 = "etcd --config-file=/var/lib/rancher/rke2/server/db/etcd/config";
    assert_eq!(asked(rke2, "/health"), "http://127.0.0.1:2381/health");
    assert_eq!(
        asked("etcd --listen-client-urls=https://0.0.0.0:2379", "/health"),
        "https://127.0.0.1:2379/health"
    );
}

#[test]
fn pods_are_searched_by_default_or_given_namespace_and_selector() {
    let commands = |pods: &Pods| {
        pods.searches("kubectl").iter().map(|argv| argv.join(" ")).collect::<Vec<_>>()
    };
    assert_eq!(
        commands(&Pods::default()),
        [
            "kubectl -n kube-system get pods -l component=etcd -o json --request-timeout=10s",
            "kubectl -n openshift-etcd get pods -l app=etcd -o json --request-timeout=10s"
        ]
    );
    let given = Pods { namespace: Some("tenant-a".into()), selector: Some("app=etcd-a".into()) };
    assert_eq!(
        commands(&given),
        ["kubectl -n tenant-a get pods -l app=etcd-a -o json --request-timeout=10s"]
    );
    let given = Pods { namespace: Some("openshift-etcd".into()), selector: None };
    assert_eq!(
        commands(&given),
        ["kubectl -n openshift-etcd get pods -l app=etcd -o json --request-timeout=10s"]
    );
}

#[test]
fn a_flag_is_left_out_if_the_pod_sets_its_variable() {
    let env = r#""env":[{"name":"ETCDCTL_ENDPOINTS"},{"name":"ETCDCTL_CACERT"}],"command""#;
    let pods = parse_pod_list(LISTED.replace(r#""command""#, env).as_bytes(), "x");
    let question = ["endpoint", "health", "--cluster"].map(str::to_owned);
    let mut argv = pods[0].etcdctl("kubectl", &Options::default(), &question).unwrap();
    crate::collect::learners::restrict_to_endpoints("https://10.0.0.1:2379", &mut argv);
    let line = argv.join(" ");
    assert!(line.contains("etcdctl --cert=") && !line.contains("--endpoints"), "{line}");
}

#[test]
fn the_log_and_the_description_of_a_pod_lose_the_secrets_of_its_settings() {
    let list = r#"{"items":[{"metadata":{"name":"etcd-a"},"spec":{"containers":[{"name":"etcd",
        "args":["--name","ledger-east","--pin","hush0815"],
        "env":[{"name":"HOOK","value":"hush4711"}]}]}}]}"#;
    let root = crate::collect::site::made_up::host(&[], &[]);
    let (site, pods) =
        (Site::inspect_root(root.path(), None), parse_pod_list(list.as_bytes(), "x"));
    let mut plan = crate::collect::Plan::default();
    plan.add_pods(&site, &pods, String::new(), &Options::default());
    let mut redactor = crate::redact::Redactor::new(b"").withholding(&plan.withheld);
    let left = redactor.without_withheld(b"ledger-east: hush0815 HOOK: hush4711");
    assert_eq!(&*left, b"ledger-east: [value removed] HOOK: [value removed]");
}
