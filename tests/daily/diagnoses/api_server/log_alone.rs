//! An API server's log that somebody sends without any evidence from etcd.

use etcd_triage::catalog::msg;

use crate::analysis::read_files;

/// Returns a log with 40 timeouts from 03:00 on, and a routine line at the hour `end`.
fn log(end: Option<u8>) -> String {
    let line = |level: char, time: String, rest: &str| {
        format!("2026-03-10T{time}.5Z stderr F {level}0310 {time}.500000       1 {rest}\n")
    };
    let errors = [
        r#"status.go:71] "Unhandled Error" err="apiserver received an error that is not an metav1.Status: rpctypes.EtcdError{code:0xe, desc:\"etcdserver: request timed out\"}: etcdserver: request timed out" logger="UnhandledError""#,
        r#"controller.go:195] "Failed to update lease" err="etcdserver: request timed out""#,
        r#"writers.go:122] "Unhandled Error" err="apiserver was unable to write a JSON response: http: Handler timeout" logger="UnhandledError""#,
    ];
    let failed = (0..60).zip(errors.iter().cycle());
    let failed = failed.map(|(second, error)| line('E', format!("03:00:{second:02}"), error));
    let routine = "controller.go:615] quota admission added evaluator for: jobs.batch";
    failed.chain(end.map(|hour| line('I', format!("{hour:02}:00:00"), routine))).collect()
}

#[test]
fn timeouts_in_structured_lines_are_counted() {
    let evidence = read_files(&[("api.log", log(None))]);
    let seen = evidence.facts.sightings(msg::CLIENT_REQUEST_TIMEOUT);
    assert_eq!(seen.map(|(_, seen)| seen.count).sum::<u64>(), 40);
}

#[test]
fn it_is_not_called_a_log_of_etcd() {
    assert_eq!(read_files(&[("api.log", log(None))]).entries[0].kinds, ["log of a client"]);
}
