//! Checks that the name of a program with etcd inside does not turn its other parts into etcd.

use etcd_triage::diagnosis::Code;

use crate::analysis::diagnose_file;

const EMBEDDERS: [&str; 3] = ["k3s", "rke2", "k0s"];

/// The formats of klog and logrus. `{}` is the message.
const FORMATS: [&str; 2] = [
    "E1122 10:10:00.000000       9 cart.go:18] {}",
    "time=\"2026-11-22T10:10:00Z\" level=error msg=\"{}\"",
];

const SERVES: &str = r#"{"level":"info","ts":"2026-11-22T10:00:01.000Z","caller":"etcdserver/server.go:2030","msg":"published local member to cluster through raft","local-member-id":"5f0d"}"#;

/// Returns a journal that is too long to have been picked by hand.
fn journal(program: &str, record: &str) -> String {
    let routine = |n: u8| {
        let [first, second] = [n / 20, n % 20].map(|place| char::from(b'g' + place));
        format!("Nov 22 10:05:00 db-1 shop[7]: sold {first}{second}\n")
    };
    let text: String = (0..210).map(routine).collect();
    text + &format!("Nov 22 10:10:00 db-1 {program}[9]: {record}\n").repeat(20)
}

/// Returns the findings and the possible causes.
fn causes(text: String) -> Vec<Code> {
    let diagnosis = diagnose_file("some.log", text);
    let leads = diagnosis.undecided.iter().filter(|gap| gap.is_possible_cause);
    diagnosis.findings.iter().map(|it| it.code).chain(leads.map(|gap| gap.code)).collect()
}

#[test]
fn the_errors_of_other_parts_are_no_faults_of_etcd() {
    let errors = [
        "write /srv/cart: no space left on device",
        "x509: certificate has expired or is not yet valid",
        "open /var/lib/rancher/k3s/agent/cart: permission denied",
        "read /srv/cart: input/output error",
        "listen tcp :8080: bind: address already in use",
        "dial tcp: lookup shop.example: no such host",
        "unmount /srv/cart: device or resource busy",
        "the file system of the cart has failed",
        "Housekeeping took longer than expected",
    ];
    let mut alarms = Vec::new();
    for (error, program) in errors.iter().zip(EMBEDDERS.iter().cycle()) {
        for record in FORMATS.map(|format| format.replace("{}", error)) {
            for start in [String::new(), format!("Nov 22 10:00:01 db-1 {program}[9]: {SERVES}\n")] {
                let found = causes(format!("{start}{}", journal(program, &record)));
                alarms.extend(found.iter().map(|code| format!("{code:?}: {start}{record}")));
            }
        }
    }
    assert!(alarms.is_empty(), "{alarms:#?}");
}

#[test]
fn a_journal_in_json_has_other_parts_too() {
    let entry = |message: &str| {
        let fields = r#""__CURSOR":"s=1","__REALTIME_TIMESTAMP":"1795342200000000""#;
        format!("{{{fields},\"SYSLOG_IDENTIFIER\":\"k3s\",\"MESSAGE\":{message:?}}}\n")
    };
    for record in FORMATS.map(|format| format.replace("{}", "open /srv/cart: permission denied")) {
        let diagnosis = diagnose_file("some.json", entry(SERVES) + &entry(&record).repeat(110));
        assert!(diagnosis.findings.is_empty(), "{record}");
    }
}

#[test]
fn a_record_counts_if_it_is_fatal_or_about_the_data_store() {
    for (level, message, code) in [
        ("fatal", "write /srv/cart: no space left on device", Code::DISK_FULL),
        (
            "error",
            "10.0.0.1:2379: x509: certificate has expired or is not yet valid",
            Code::TLS_EXPIRED,
        ),
        ("error", "failed to start etcd: no space left on device", Code::DISK_FULL),
        ("error", "write /opt/k3s/server/db/a: no space left on device", Code::DISK_FULL),
        (
            "error",
            "bootstrap data already found and encrypted with different token",
            Code::CONFIG_INVALID,
        ),
    ] {
        let record = format!("time=\"2026-11-22T10:10:00Z\" level={level} msg=\"{message}\"");
        assert!(causes(journal("k3s", &record)).contains(&code), "{record}");
    }
}

#[test]
fn a_line_of_the_unit_that_systemd_ignores_is_no_setting_of_etcd() {
    let record = "/lib/systemd/system/rke2-agent.service:4: Failed to parse weight, ignoring: high";
    assert!(causes(journal("systemd", record)).is_empty());
}

#[test]
fn in_a_list_of_objects_only_messages_about_etcd_count() {
    let list = |field: &str| {
        let etcd = r#"{"apiVersion":"v1","metadata":{"name":"etcd-db-1"}}"#;
        causes(format!(r#"[{etcd},{{"apiVersion":"v1","metadata":{{"name":"shop"}},{field}}}]"#))
    };
    assert!(list(r#""args":["grep","no space left on device"]"#).is_empty());
    assert!(list(r#""message":"write /srv/cart: no space left on device""#).is_empty());
    let of_etcd = list(r#""message":"write /var/lib/etcd/a: no space left on device""#);
    assert!(of_etcd.contains(&Code::DISK_FULL));
}
