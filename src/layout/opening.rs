//! How what is evidence begins: a line that begins so continues no other.

use super::{heading::heading, prompt::prompt};
use crate::{
    line::{
        date_prefix::{has_syslog_date, is_dated},
        metric::starts_like_metric,
    },
    text::starts_with_any,
};

/// The prefixes, other than dates, of lines of command output and logs.
const BEGINNINGS: &[&str] = &[
    "```",
    "~~~",
    "{",
    "}",
    "[{",
    "|",
    "+-",
    "# HELP",
    "# TYPE",
    "cluster is ",
    "cluster may ",
    "drwx",
    "-rw",
    "total ",
    "Filesystem",
    "/dev/",
    "tmpfs",
    "goroutine ",
    "panic:",
    "Error:",
    "error:",
    "% Total",
    "-- ",
    "etcdctl ",
    "raft",
    "unhealthy ",
    "alarm:",
    "failed to ",
    "Failed to ",
    "context deadline",
];

/// Whether a line begins like a record, an answer, a row or a prompt.
pub(super) fn is_opening(text: &str) -> bool {
    let text = text.trim_end();
    text.trim().is_empty()
        // A log that somebody indented.
        || is_dated(text.trim_start())
        || starts_with_any(text, BEGINNINGS)
        || is_answer(text)
        || starts_like_metric(text)
        || is_value(text)
        || prompt(text).is_some()
        || heading(text).is_some()
}

/// Whether a line can be the beginning of what goes on in the next.
pub(super) fn can_go_on(text: &str) -> bool {
    !text.trim().is_empty()
        && !text.starts_with(['|', '+'])
        && (is_opening(text) || has_syslog_date(text))
}

/// `member 2c2b493165507658 is …`, `2c2b493165507658, started, …`, `2c2b493165507658: name=…`,
/// `http://10.0.0.1:2379 is …`.
fn is_answer(text: &str) -> bool {
    let is_id =
        |word: &str| (8..=16).contains(&word.len()) && word.bytes().all(|b| b.is_ascii_hexdigit());
    let (first, rest) = text.split_at(text.find([' ', ',', ':', '[']).unwrap_or(text.len()));
    (first == "member" && rest.get(1..).and_then(|rest| rest.split(' ').next()).is_some_and(is_id))
        // In JSON that broke within a number `74366996,"peerURLs"` may begin a line.
        || (is_id(first) && (rest.starts_with([':', '[']) || rest.starts_with(", ")))
        || ((text.starts_with("http://") || text.starts_with("https://"))
            && text.split(' ').nth(1).is_some_and(|word| word == "is"))
        || (text.starts_with("http") && text.contains(", "))
}

/// `0.796 @[1780999700]`, as `promtool query range` writes each value below its series.
fn is_value(text: &str) -> bool {
    let is_time =
        |time: &str| time.strip_suffix(']').is_some_and(|time| time.parse::<f64>().is_ok());
    text.ends_with(']')
        && text
            .split_once(" @[")
            .is_some_and(|(value, time)| value.parse::<f64>().is_ok() && is_time(time))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_of_json_that_was_broken_begins_nothing() {
        assert!(!is_opening(
            "74366996,\"peerURLs\":[\"http://10.0.0.1:2380\"]},{\"ID\":9160012389481971595"
        ));
    }

    #[test]
    fn records_answers_rows_and_prompts_begin_something() {
        for text in [
            "2020-04-07 00:04:00.932220 I | embed: a",
            "2021-03-01T10:15:02.123Z info x",
            "Aug 28 09:36:01 db-1 etcd: a",
            "<30>Aug  8 09:36:01 db-1 etcd: a",
            "I0407 00:04:00.932220 1 a.go:1] x",
            "[   12.345678] Out of memory",
            "{\"level\":\"warn\"}",
            "member 2c2b493165507658 is healthy: got healthy result from http://10.0.0.2:2379",
            "2c2b493165507658, started, a, http://10.0.0.1:2380, http://10.0.0.1:2379, false",
            "https://10.0.0.1:2379 is healthy: successfully committed",
            "etcd_x_bucket{le=\"0.001\"} 3",
            "go_goroutines 50",
            "0.796 @[1780999700.123]",
            "[root@h ~]# df",
            "| ID |",
        ] {
            assert!(is_opening(text), "{text}");
        }
        assert!(can_go_on("the log: Aug 28 09:36:01 db-1 etcd: open"));
    }

    #[test]
    fn what_a_wrap_leaves_begins_nothing() {
        for text in [
            "79",
            "http://10.0.0.2:2379",
            "0.001\"} 291808",
            "healthy result from x",
            "(error \"EOF\")",
            "_seconds_sum 12.5 x",
        ] {
            assert!(!is_opening(text), "{text}");
        }
    }
}
