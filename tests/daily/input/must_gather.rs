//! Most of a must-gather is about other programs. Checks that reading only the lines that concern
//! etcd gives the answer that reading all of them gives.

use etcd_triage::diagnosis::Diagnosis;
use serde_json::{Value, json};

use crate::{
    analysis::{diagnose_files, read_files},
    made_up_must_gather::{NODES, TOP, event, files, klog},
};

const NO_SPACE: &str =
    "status.go:71] apiserver received an error: etcdserver: mvcc: database space exceeded";

/// Returns the status, the cause, and the line of its first evidence.
fn answer(diagnosis: &Diagnosis) -> Value {
    let all = serde_json::to_value(diagnosis).expect("a diagnosis is JSON");
    let at = |pointer| all.pointer(pointer).cloned();
    let places = ["/verdict/status", "/verdict/primary", "/findings/0/evidence/0/line"];
    json!(places.map(at))
}

/// Diagnoses a file twice: in the API server's namespace, and in one that is read whole.
fn selected_and_whole(path: &str, text: &str) -> (Value, Value) {
    let in_namespace = |namespace: &str| {
        let other =
            ("namespaces/openshift-etcd/openshift-etcd.yaml".to_owned(), "kind: Namespace\n");
        answer(&diagnose_files(&[(format!("namespaces/{namespace}/{path}"), text), other]))
    };
    (in_namespace("openshift-kube-apiserver"), in_namespace("kube-system"))
}

#[test]
fn a_healthy_must_gather_stays_healthy_whatever_other_components_say() {
    let mut files = files(1);
    for path in ["kube-system/core/secrets.yaml", "openshift-monitoring/core/configmaps.yaml"] {
        files.push((format!("{TOP}/namespaces/{path}"), klog(2999, 'E', NO_SPACE)));
    }
    let diagnosis = serde_json::to_value(diagnose_files(&files)).unwrap();
    assert_eq!(diagnosis["input"]["layout"], "must-gather");
    assert_eq!(diagnosis["verdict"]["primary"], "healthy", "{}", diagnosis["verdict"]);
    assert_eq!(diagnosis["coverage"]["members_seen"], NODES.len());
    let entries = read_files(&files).entries;
    let secrets =
        entries.iter().find(|entry| entry.path().ends_with("kube-system/core/secrets.yaml"));
    assert!(secrets.is_some_and(|entry| entry.is_about_other_programs && entry.lines == 0));
}

#[test]
fn an_error_of_etcd_is_found_at_its_line_in_the_log_of_the_api_server() {
    // The log is longer than the buffer in which lines are skipped.
    let routine = format!("httplog.go:89] verb=\"GET\" URI=\"/{}\" resp=200", "a".repeat(200));
    let line = |second| match second {
        1190.. => klog(second, 'E', NO_SPACE),
        _ => klog(second, 'I', &routine),
    };
    let log: String = (0..1200).map(line).collect();
    let (selected, whole) = selected_and_whole("pods/a/api/api/logs/current.log", &log);
    assert_eq!(selected, whole);
    assert_eq!(selected[1], "db.quota-exceeded");
    assert!(selected[2].as_u64().is_some_and(|line| line > 1190), "{selected}");
}

#[test]
fn an_old_error_is_judged_by_the_end_of_the_log() {
    let line = |n: u64| match n {
        1..4 => klog(n * 20, 'E', NO_SPACE),
        _ => klog(n * 20, 'I', &format!("httplog.go:89] verb=\"GET\" URI=\"/{n:x}\" resp=200")),
    };
    let log: String = (0..150).map(line).collect();
    let (selected, whole) = selected_and_whole("pods/a/api/api/logs/current.log", &log);
    assert_eq!(selected, whole);
}

#[test]
fn an_error_of_etcd_is_found_in_the_message_of_an_event() {
    let message =
        "'Failed to update ConfigMap/config:\n    etcdserver: mvcc: database space exceeded'";
    let events: String = (0..10)
        .map(|n| event(n * 10, "operator-1", if n == 9 { message } else { "Pulled image" }, n))
        .map(|event| event.replace("operator-1", "etcd-client-1"))
        .collect();
    let (selected, whole) =
        selected_and_whole("core/events.yaml", &format!("apiVersion: v1\nitems:\n{events}"));
    assert_eq!(selected, whole);
    assert_eq!(selected[1], "db.quota-exceeded");
}
