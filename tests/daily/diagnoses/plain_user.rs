//! A collection that lacked the rights on a member is asked for again, as root.

use serde_json::json;

use crate::analysis::diagnose_files;

/// Returns the questions about a bundle whose journal and data directory are in these states.
fn questions(journal: &str, data_dir: &str) -> String {
    let manifest = json!({
        "format": "etcd-triage/bundle/1.0", "tool": { "name": "etcd-triage" }, "host": "db-1",
        "rows": [
            { "path": "nodes/db-1/journal/etcd.log", "kind": "journal", "state": journal },
            { "path": "nodes/db-1/host/data-dir.txt", "kind": "host", "state": data_dir },
        ],
    });
    let diagnosis = diagnose_files(&[("manifest.json", format!("{manifest:#}\n"))]);
    json!(diagnosis.undecided).to_string()
}

#[test]
fn root_is_asked_for_only_if_something_was_denied() {
    let on_member = questions("denied", "denied");
    assert!(on_member.contains("as root on db-1"), "{on_member}");
    let unseen = questions("denied", "not found");
    assert!(unseen.contains("as root") && !unseen.contains("found no etcd"), "{unseen}");
    assert!(!questions("empty", "not found").contains("as root"));
}

#[test]
fn a_member_with_only_its_journal_denied_is_not_asked_for_the_raw_journal() {
    let manifest = json!({
        "format": "etcd-triage/bundle/1.0", "tool": { "name": "etcd-triage" }, "host": "db-1",
        "rows": [{ "path": "nodes/db-1/journal/etcd.log", "kind": "journal", "state": "denied" }],
    });
    let list = "a1, started, db-1, http://10.0.0.1:2380, http://10.0.0.1:2379, false\n";
    let files = [("manifest.json", format!("{manifest:#}\n")), ("list.txt", list.to_owned())];
    let questions = diagnose_files(&files).undecided;
    assert!(!questions.is_empty());
    assert!(questions.iter().all(|it| it.ask == "etcd-triage collect"), "{questions:?}");
}

#[test]
fn a_collection_that_reached_no_pod_is_followed_by_one_on_a_member() {
    let manifest = json!({
        "format": "etcd-triage/bundle/1.0", "tool": { "name": "etcd-triage" }, "host": "desk",
        "rows": [{ "path": "nodes/desk/logs/etcd-pod.log", "kind": "log", "state": "not found" }],
    });
    let paste = "$ etcdctl endpoint health\nbash: etcdctl: command not found\n";
    let files = [("manifest.json", format!("{manifest:#}\n")), ("output.txt", paste.to_owned())];
    for diagnosis in [diagnose_files(&files[..1]), diagnose_files(&files)] {
        let question = &diagnosis.undecided[0];
        assert!(question.why.contains("reached no member"), "{question:?}");
        assert_eq!(question.ask, "etcd-triage collect");
        assert!(!diagnosis.verdict.headline.contains("no current fault"));
    }
}
