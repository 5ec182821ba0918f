//! Checks that a log gets the same diagnosis when a paste shows some of its lines twice.

use etcd_triage::diagnosis::Code;

use crate::analysis::diagnose_file;

const FIRST_START: [&str; 5] = [
    "etcd Version: 3.3.25",
    "starting member a1a1a1a1a1a1a1a1 in cluster c1c1c1c1c1c1c1c1",
    "a1a1a1a1a1a1a1a1 became leader at term 2",
    "published {Name:db-1 ClientURLs:[http://10.0.0.1:2379]} to cluster c1c1c1c1c1c1c1c1",
    "ready to serve client requests",
];

const SLOW_FSYNC: &str = "sync duration of 4.2s, expected less than 1s";

/// Returns the lines of a journal from one second.
fn logged(minute: u8, messages: &[&str]) -> Vec<String> {
    messages.iter().map(|it| format!("Mar 03 10:{minute:02}:00 db-1 etcd[812]: {it}\n")).collect()
}

fn session(outputs: &[&[String]]) -> String {
    let output =
        |lines: &&[String]| format!("[root@db-1 ~]# journalctl -u etcd\n{}", lines.concat());
    outputs.iter().map(output).collect::<Vec<_>>().concat()
}

fn summary(outputs: &[&[String]]) -> String {
    let diagnosis = diagnose_file("paste.txt", session(outputs));
    let findings: Vec<_> =
        diagnosis.findings.iter().map(|it| (it.code, it.state, it.count, &it.says)).collect();
    format!("{:?} {findings:?}", diagnosis.verdict.primary)
}

#[test]
fn a_repeated_part_of_a_log_changes_nothing() {
    let start = logged(0, &FIRST_START);
    let slow = [1, 2, 3].map(|minute| logged(minute, &[SLOW_FSYNC])).concat();
    let wiped = [start.clone(), logged(9, &FIRST_START)].concat();
    for log in [[start.clone(), slow].concat(), start, wiped] {
        let whole = log.as_slice();
        let (head, tail) = (&log[..log.len() - 1], &log[log.len() - 3..]);
        let cut: Vec<_> = tail.iter().map(|it| format!("{}>\n", &it[..it.len() - 4])).collect();
        let expected = summary(&[whole]);
        for part in [whole, head, tail, cut.as_slice()] {
            assert_eq!(summary(&[part, whole]), expected, "{part:?} before");
            assert_eq!(summary(&[whole, part]), expected, "{part:?} after");
        }
        assert_eq!(summary(&[head, tail]), expected);
    }
}

#[test]
fn only_service_in_an_earlier_second_shows_lost_data() {
    for (minute, is_lost) in [(0, false), (9, true)] {
        let text = [logged(0, &FIRST_START[2..]), logged(minute, &FIRST_START)].concat().concat();
        let primary = diagnose_file("paste.txt", text).verdict.primary;
        assert_eq!(primary == Some(Code::DATA_LOST), is_lost, "{primary:?}");
    }
}

#[test]
fn equal_lines_of_two_hosts_both_count() {
    let output = |host: &str| {
        format!(
            "[root@{host} ~]# tail etcd.log\n2026-03-03 10:00:00.000000 W | wal: {SLOW_FSYNC}\n"
        )
    };
    let diagnosis = diagnose_file("paste.txt", ["db-1", "db-2"].map(output).concat());
    let slow = diagnosis.findings.iter().filter(|it| it.code == Code::DISK_SLOW_FSYNC);
    assert_eq!(slow.flat_map(|it| &it.members).count(), 2);
}

#[test]
fn an_old_start_between_two_outputs_does_not_end_their_trouble() {
    let election = "a1a1a1a1a1a1a1a1 is starting a new election at term 5";
    let end = [7, 8, 9].map(|minute| logged(minute, &[election])).concat();
    let start = logged(0, &FIRST_START);
    let text = session(&[end.as_slice(), start.as_slice(), &end[2..]]);
    let verdict = diagnose_file("paste.txt", text).verdict;
    assert!(!verdict.primary.is_some_and(Code::is_healthy), "{}", verdict.headline);
}
