//! An API server's log that somebody sends without any evidence from etcd.

use etcd_triage::{catalog::msg, diagnosis::Code};

use crate::analysis::{diagnose_file, read_files};

/// Returns a log with 40 timeouts at 01:00 and 12:00, and a routine line at the hour `end`.
fn log(end: Option<u8>) -> String {
    let line = |level: char, time: String, rest: &str| {
        format!("2026-03-10T{time}.5Z stderr F {level}0310 {time}.500000       1 {rest}\n")
    };
    let errors = [
        r#"status.go:71] "Unhandled Error" err="apiserver received an error that is not an metav1.Status: rpctypes.EtcdError{code:0xe, desc:\"etcdserver: request timed out\"}: etcdserver: request timed out" logger="UnhandledError""#,
        r#"writers.go:122] "Unhandled Error" err="apiserver was unable to write a JSON response: http: Handler timeout" logger="UnhandledError""#,
    ];
    let times = [1, 12].map(|hour| (0..40).map(move |second| format!("{hour:02}:00:{second:02}")));
    let failed = times.into_iter().flatten().zip(errors.iter().cycle());
    let failed = failed.map(|(time, error)| line('E', time, error));
    let routine = "controller.go:615] quota admission added evaluator for: jobs.batch";
    // Many different lines make it a whole log, which the classifier does not judge.
    let groups = ('g'..='z').flat_map(|a| ('g'..='z').map(move |b| format!("{a}{b}.example.org")));
    let start = groups.map(|group| {
        let added = format!("handler.go:286] Adding GroupVersion {group} v1 to ResourceManager");
        line('I', "00:00:00".to_owned(), &added)
    });
    let end = end.map(|hour| line('I', format!("{hour:02}:00:00"), routine));
    start.chain(failed).chain(end).collect()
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

#[test]
fn timeouts_that_ended_hours_before_the_log_suggest_no_lost_quorum() {
    let suggests_it = |end| {
        let diagnosis = diagnose_file("api.log", log(end));
        assert_eq!(diagnosis.verdict.primary, None);
        diagnosis.undecided.iter().any(|gap| gap.code == Code::QUORUM_LOST)
    };
    assert!(suggests_it(None));
    assert!(!suggests_it(Some(20)));
}
