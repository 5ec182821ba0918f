//! Compares the diagnoses of recorded bundles with the tickets' faults.

use std::{fs, path::Path};

use serde_json::Value;

use crate::{program::run, record::program};

/// The expectations of one report.
struct Expected {
    /// The bundles that are analysed together, without `.tar.gz`.
    bundles: &'static str,
    /// The acceptable codes; `none` is a report that names no cause.
    codes: &'static str,
    /// The members that the cause must name, if it is about some.
    members: &'static str,
    /// Words that the short report must have, separated by `|`.
    says: &'static str,
}

const HEALTHY: &str = "healthy healthy.transient";
const ALL_GONE: &str = "data-gone-cp1 data-gone-cp2 data-gone-cp3";
const ALL_PAUSE: &str = "patroni-pause-cp1 patroni-pause-pg1 patroni-pause-pg2";
const ALL_RESTART: &str = "patroni-restart-cp1 patroni-restart-cp2 patroni-restart-cp3";
const NO_API_SERVER: &str = "API server on cp1 cannot start|apiserver-etcd-client";

const fn expect(bundles: &'static str, codes: &'static str, says: &'static str) -> Expected {
    Expected { bundles, codes, members: "", says }
}

const EXPECTED: &[Expected] = &[
    expect("idle-cp1", HEALTHY, "Clients are not affected"),
    expect("idle-cp1-kubectl", HEALTHY, "Clients are not affected"),
    Expected { members: "cp2", ..expect("slow-leader-cp1", "disk.slow-fsync", "move-leader") },
    Expected { members: "cp3", ..expect("slow-follower-cp1", "disk.slow-fsync", "cp3") },
    expect("frozen-cp1", "healthy.transient disk.slow-commit", "stalled for 3|timed out"),
    expect("frozen-cp2", "healthy.transient disk.slow-commit", "stalled for 3|timed out"),
    expect("stalls-cp1", "disk.slow-fsync", "3 times"),
    expect("stalls-cp1 stalls-cp2", "disk.slow-fsync", "3 times"),
    expect("data-gone-cp1", "quorum.lost", "Do not delete"),
    expect("data-gone-cp2", "quorum.lost member.mismatch", "data"),
    Expected { members: "cp2 cp3", ..expect(ALL_GONE, "quorum.lost", "recover-from-member") },
    Expected { members: "cp2", ..expect("rejoined-cp3", "member.down", "Writes succeed") },
    Expected {
        members: "cp2",
        ..expect("rejoined-cp1 rejoined-cp2 rejoined-cp3", "member.mismatch", "is empty")
    },
    expect("wrong-ca-cp1", "tls.bad-cert", NO_API_SERVER),
    expect("wrong-ca-restarted-cp1", "tls.bad-cert", NO_API_SERVER),
    expect("expired-cp1", "tls.expired", NO_API_SERVER),
    expect("renewed-cp1", HEALTHY, "certificate"),
    expect("quota-events-cp1", "db.quota-exceeded", "events"),
    expect("quota-events-cp1-kubectl", "db.quota-exceeded", "events"),
    expect("quota-configmap-cp1-kubectl", "db.quota-exceeded", "configmaps"),
    expect("no-compaction-cp1", "db.quota-near", "--etcd-compaction-interval"),
    expect("lists-cp1", "load.expensive-requests", "events"),
    expect("lists-cp1-kubectl", "load.expensive-requests", "events"),
    expect("patroni-pause-pg1", "healthy.transient", "demoted the primary|primary again"),
    expect("patroni-pause-pg2", "healthy.transient", "could not reach etcd"),
    expect(ALL_PAUSE, "healthy.transient", "demoted the primary|stalled"),
    expect(ALL_RESTART, HEALTHY, "Clients are not affected"),
    expect("patroni-restart-pg1", HEALTHY, "Clients are not affected"),
];

impl Expected {
    /// Returns what is wrong with the report on the bundles in `folder`.
    fn faults(&self, folder: &Path) -> Vec<String> {
        let path = |name| folder.join(format!("{name}.tar.gz")).to_string_lossy().into_owned();
        let paths: Vec<String> = self.bundles.split(' ').map(path).collect();
        if paths.iter().any(|path| !fs::exists(path).unwrap_or_default()) {
            return vec!["not recorded".to_owned()];
        }
        let (json, text) = (analyze("json", &paths), analyze("text", &paths));
        let report: Value = serde_json::from_str(&json).expect("the report is JSON");
        let code = report["verdict"]["primary"].as_str().unwrap_or("none");
        let list = |value: &Value| value.as_array().cloned().unwrap_or_default();
        let cause = list(&report["findings"]).into_iter().find(|finding| finding["code"] == code);
        let named = cause.map(|cause| list(&cause["members"])).unwrap_or_default();
        let named = named.iter().filter_map(Value::as_str).collect::<Vec<_>>().join(" ");
        let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
        let mut faults = Vec::new();
        if self.codes.split(' ').all(|known| known != code) {
            faults.push(format!("says {code}"));
        }
        if !self.members.is_empty() && named != self.members {
            faults.push(format!("names `{named}`"));
        }
        let missing = self.says.split('|').filter(|words| !text.contains(words));
        faults.extend(missing.map(|words| format!("lacks `{words}`")));
        faults
    }
}

fn analyze(format: &str, paths: &[String]) -> String {
    let program = program().to_string_lossy().into_owned();
    let command = [program.as_str(), "analyze", "--format", format];
    let argv: Vec<&str> = command.into_iter().chain(paths.iter().map(String::as_str)).collect();
    let output = run(&argv, &[], Vec::new(), std::time::Duration::from_secs(240));
    String::from_utf8_lossy(&output.stdout).into_owned()
}

#[test]
#[ignore = "judges the recorded tickets, where ETCD_TRIAGE_TICKETS is set"]
fn tickets_are_judged_where_the_environment_asks_for_it() {
    if std::env::var_os("ETCD_TRIAGE_TICKETS").is_none() {
        return;
    }
    let is_wrong = |expected: &&Expected| {
        let faults = expected.faults(&super::folder());
        let outcome = if faults.is_empty() { "ok".to_owned() } else { faults.join(", ") };
        println!("{}: {outcome}", expected.bundles);
        !faults.is_empty()
    };
    let wrong = EXPECTED.iter().filter(is_wrong).count();
    assert_eq!(wrong, 0, "{wrong} of {} reports are wrong", EXPECTED.len());
}
