//! Runs the queries of `docs/many-bundles.md` with DuckDB.

use std::{
    env, fs,
    path::Path,
    process::Command,
    time::{Duration, SystemTime},
};

use jiff::Timestamp;
use serde_json::{Value, json};

use super::{NO_WAL, analyze_in, certificate_until, column};

/// Runs SQL on the database in `folder`, and returns the rows.
fn duckdb(folder: &Path, sql: &str) -> Vec<Value> {
    let program = env::var_os("ETCD_TRIAGE_DUCKDB").unwrap_or_else(|| "duckdb".into());
    let arguments = ["-bail", "-jsonlines", "store.duckdb", sql];
    let output = Command::new(program).current_dir(folder).args(arguments).output().unwrap();
    assert!(output.status.success(), "{sql}\n{}", String::from_utf8_lossy(&output.stderr));
    serde_json::Deserializer::from_slice(&output.stdout).into_iter().map(Result::unwrap).collect()
}

fn certificate_for_days(days: u64) -> String {
    let end = Timestamp::try_from(SystemTime::now() + Duration::from_secs(days * 86_400)).unwrap();
    certificate_until(&end.strftime("%b %d %H:%M:%S %Y").to_string())
}

#[test]
#[ignore = "needs duckdb; tests/run runs it"]
fn the_queries_of_the_manual_give_the_right_rows() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let fixture = |name: &str| fs::read(format!("fixtures/{name}/input.tar.gz")).unwrap();
    let store = [
        ("healthy", fixture("lab-idle-3.5.1")),
        ("port-1", fixture("lab-port-taken-3.5.30")),
        ("port-2", fixture("lab-port-taken-3.5.30")),
        ("cut", fixture("lab-port-taken-3.5.30")[..100].to_vec()),
        ("page", b"<!DOCTYPE html>\n<html>Please log in.</html>\n".to_vec()),
        ("in-29-days", certificate_for_days(29).into_bytes()),
        ("in-31-days", certificate_for_days(31).into_bytes()),
        ("wal", NO_WAL.into()),
    ];
    for (name, content) in &store {
        fs::write(folder.join(name), content).unwrap();
    }
    let names: Vec<&str> = store.iter().map(|(name, _)| *name).chain(["gone"]).collect();
    let (_, mut lines, output) = analyze_in(folder, &names);
    fs::write(folder.join("new.jsonl"), output.stdout).unwrap();
    // Version 0.1 wrote neither `unread` nor `inventory`. Here it also missed one cause.
    lines[7]["diagnosis"]["verdict"]["primary"] = Value::Null;
    for line in &mut lines {
        line.as_object_mut().unwrap().retain(|key, _| key != "unread" && key != "inventory");
    }
    let old: Vec<String> = lines.iter().map(Value::to_string).collect();
    fs::write(folder.join("old.jsonl"), old.join("\n")).unwrap();

    let page = fs::read_to_string("docs/many-bundles.md").unwrap();
    let blocks = page.split("```sql\n").skip(1).map(|rest| rest.split("```").next().unwrap());
    let results: Vec<Vec<Value>> = blocks.map(|sql| duckdb(folder, sql)).collect();
    let [_import, defect, certificates, causes, changed, unanswered] = results.as_slice() else {
        panic!("the page has an import and five queries");
    };
    assert_eq!(column(defect, "/given"), ["healthy"]);
    assert_eq!(column(certificates, "/given"), ["in-29-days"]);
    let port = "config.port-in-use";
    let expected = [
        json!({"month": "2026-11", "platform": "systemd", "cause": port, "bundles": 2}),
        json!({"month": null, "platform": null, "cause": "wal.missing", "bundles": 1}),
    ];
    assert_eq!(causes, &expected);
    assert_eq!(changed, &[json!({"given": "wal", "before": null, "after": "wal.missing"})]);
    assert_eq!(column(unanswered, "/given"), ["cut", "gone", "in-29-days", "in-31-days", "page"]);
    assert_eq!(column(unanswered, "/kind"), ["cut", "", "", "", "no-archive"]);
    assert!(column(unanswered, "/reason")[1].contains("No such file"));
}
