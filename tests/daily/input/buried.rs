//! Evidence in the middle of a long journal gives the same diagnosis as it does alone.

use etcd_triage::diagnosis::Diagnosis;
use serde_json::{Value, json};

use crate::analysis::diagnose_file;

/// Formats a record, which is `program: message`, as a line of a journal.
type Format = fn(&str) -> String;

/// The name must not pass for that of etcd's pod in the kubelet's lines.
const HOST: &str = "etcd-node-1";

/// Each cause, and the records that show it.
const FAULTS: &[(&str, &[&str])] = &[
    ("mem.oom", &["kernel: Out of memory: Killed process 81 (etcd) total-vm:9kB, anon-rss:8kB"]),
    (
        "disk.io-error",
        &[
            "kernel: blk_update_request: I/O error, dev sdb, sector 2048",
            "etcd: failed to save state and entries error: input/output error",
        ],
    ),
    (
        "config.invalid",
        &[
            "systemd: etcd.service: Main process exited, code=exited, status=203/EXEC",
            "systemd: etcd.service: Failed with result 'exit-code'.",
        ],
    ),
    (
        "wal.missing",
        &["store: 2026-11-22 15:00:00.000000 C | etcdserver: open wal error: wal: file not found"],
    ),
    (
        "disk.slow-fsync",
        &[
            "CRON: (root) CMD (/usr/local/bin/backup.sh)",
            r#"k3s: {"level":"warn","ts":"2026-11-22T15:00:00.000Z","caller":"wal/wal.go:805","msg":"slow fdatasync","took":"8.2s","expected-duration":"1s"}"#,
        ],
    ),
    (
        "db.quota-exceeded",
        &["kube-apiserver: E1122 15:00:00.000000 7 status.go:71] \
           etcdserver: mvcc: database space exceeded"],
    ),
    ("load.large-request", &["shop: put failed: etcdserver: request is too large"]),
    (
        "clock.skew",
        &[
            "chronyd: System clock was stepped by 93.2 seconds",
            "etcd: the clock difference against peer 8e9e05c52164694d is too high [1m33s > 1s]",
        ],
    ),
];

fn as_text(record: &str) -> String {
    format!("2026-11-22T15:00:00+0000 {HOST} {}\n", record.replacen(": ", "[7]: ", 1))
}

fn as_json(record: &str) -> String {
    let (program, message) = record.split_once(": ").unwrap_or_default();
    let entry = json!({
        "MESSAGE": message,
        "SYSLOG_IDENTIFIER": program,
        "_HOSTNAME": HOST,
        "_PID": "7",
        "__REALTIME_TIMESTAMP": "1795359600000000",
    });
    format!("{entry}\n")
}

/// Returns a routine record. Records that differ only in digits would not make a text long.
fn routine(number: u16) -> String {
    let letter = |place: u16| char::from(b'g' + (number / place % 20) as u8);
    let name: String = [1, 20, 400].map(letter).iter().collect();
    match number % 4 {
        0 => format!("kubelet: I1122 15:00:00.000000 7 pods.go:18] synced shop/{name}"),
        1 => format!("kubelet: I1122 15:00:00.000000 7 pods.go:18] synced kube-system/{name}"),
        2 => format!("kernel: device {name} left promiscuous mode"),
        _ => format!("shop: sold {name}"),
    }
}

/// Returns all of a diagnosis but the line numbers and the digest of the input.
fn without_places(diagnosis: &Diagnosis) -> Value {
    fn strip(value: &mut Value) {
        match value {
            Value::Object(fields) => {
                fields.retain(|key, _| !["line", "end_line", "digest"].contains(&key.as_str()));
                fields.values_mut().for_each(strip);
            }
            Value::Array(items) => items.iter_mut().for_each(strip),
            _ => {}
        }
    }
    let mut value = serde_json::to_value(diagnosis).expect("a diagnosis is JSON");
    strip(&mut value);
    value
}

#[test]
fn routine_records_around_a_fault_do_not_change_its_diagnosis() {
    for format in [as_text as Format, as_json] {
        let [before, after]: [String; 2] =
            [0..300, 300..400].map(|numbers| numbers.map(|it| format(&routine(it))).collect());
        for (cause, records) in FAULTS {
            let fault: String = records.iter().copied().map(format).collect();
            let alone = without_places(&diagnose_file("syslog", &fault));
            let buried = diagnose_file("syslog", format!("{before}{fault}{after}"));
            assert_eq!(alone.pointer("/verdict/primary"), Some(&json!(cause)), "{fault}");
            assert_eq!(without_places(&buried), alone, "{fault}");
        }
    }
}
