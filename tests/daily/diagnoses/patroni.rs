//! Patroni's log shows what etcd's trouble did to PostgreSQL. The lines follow Patroni 4.1.

use crate::{analysis::diagnose_files, made_up_log::ALL_HEALTHY};

const LEADS: &str = "INFO: no action. I am (pg-1), the leader with the lock";
const FOLLOWS: &str = "INFO: no action. I am (pg-2), a secondary, and following a leader (pg-1)";
const FAILED: [&str; 3] = [
    "ERROR: Request to server https://10.0.0.1:2379 failed: ReadTimeoutError(\"Read timed out.\")",
    "ERROR: Request to server https://10.0.0.2:2379 failed: ReadTimeoutError(\"Read timed out.\")",
    "ERROR: Request to server https://10.0.0.3:2379 failed: ReadTimeoutError(\"Read timed out.\")",
];
const NO_STORE: &str = "ERROR: Error communicating with DCS";
const DEMOTED: &str = "INFO: demoting self because DCS is not accessible and I was a leader";

/// Formats lines, each with its second after 01:00.
fn log(lines: &[(u32, &str)]) -> String {
    let line = |(second, text): &(u32, &str)| {
        format!("2026-03-10 01:{:02}:{:02},100 {text}\n", second / 60, second % 60)
    };
    lines.iter().map(line).collect()
}

/// Returns what the report says about clients, beside healthy members.
fn told(log: String) -> Vec<String> {
    let files = [("nodes/pg/patroni.log", log), ("terminal.txt", ALL_HEALTHY.to_owned())];
    diagnose_files(&files).verdict.clients.into_iter().map(|client| client.says).collect()
}

#[test]
fn a_demotion_is_told_with_its_end() {
    let promoted = "INFO: promoted self to leader by acquiring session lock";
    let lines = [(0, LEADS), (13, FAILED[0]), (18, NO_STORE), (18, DEMOTED), (47, promoted)];
    assert_eq!(
        told(log(&lines)),
        ["Patroni on pg demoted the primary at 2026-03-10 01:00:18. \
          It was the primary again at 2026-03-10 01:00:47."]
    );
}

#[test]
fn a_replica_that_answers_from_its_cache_is_not_served() {
    let cycle =
        |at: u32| [(at, FAILED[0]), (at + 3, FAILED[1]), (at + 5, FAILED[2]), (at + 5, FOLLOWS)];
    let lines = [&[(0, FOLLOWS)][..], &cycle(13), &cycle(26), &[(47, FOLLOWS)]].concat();
    assert_eq!(
        told(log(&lines)),
        ["Patroni on pg could not reach etcd at 2026-03-10 01:00:13. \
          It reached etcd again at 2026-03-10 01:00:47."]
    );
}

#[test]
fn retries_during_a_rolling_restart_are_no_outage() {
    let cycles = (0..).zip(FAILED).flat_map(|(n, failed)| [(n * 20, failed), (n * 20, FOLLOWS)]);
    assert_eq!(told(log(&cycles.collect::<Vec<_>>())), [""; 0]);
}

#[test]
fn the_failure_of_another_store_is_not_told() {
    let traceback = "Traceback (most recent call last):\n  \
        File \"/usr/lib/python3/dist-packages/patroni/dcs/consul.py\", line 423, in _load_cluster\n";
    let text = log(&[(0, LEADS)]) + traceback + &log(&[(18, NO_STORE), (18, DEMOTED)]);
    assert_eq!(told(text), [""; 0]);
}
