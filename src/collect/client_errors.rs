//! Reduces the errors that the host's services log about etcd to their time, unit and fixed words.
//!
//! An application's line can hold keys, values and passwords, so only a port is copied from it.
//! `script/jobs.sh` does the same.

use serde_json::Value;

use super::job_runs::{is_name, journal_header};
use crate::catalog::application_errors::{
    FAILURE_MARKS, NO_V2_API, NOT_FOUND_MARKS, OTHER, OTHER_WRITERS, REQUEST_MARKS, ROUTINE_MARKS,
    TEXTS,
};

/// Returns the line that stands for an entry of the journal, if that is an error about etcd.
pub(super) fn client_error(line: &[u8]) -> Option<String> {
    let entry: Value = serde_json::from_slice(line).ok()?;
    let field = |name: &str| entry.get(name).and_then(Value::as_str).unwrap_or_default();
    let (unit, program) = (field("_SYSTEMD_UNIT"), field("_COMM"));
    let is_service = unit.ends_with(".service") && is_name(unit, "_.@:-");
    if !is_service || unit.contains("etcd") || OTHER_WRITERS.split(' ').any(|it| it == program) {
        return None;
    }
    let message = field("MESSAGE").to_ascii_lowercase();
    let error = error_in(&message, program)?;
    let port = unusual_port(&message).map(|port| format!(", port {port}")).unwrap_or_default();
    Some(format!("{} {unit}: {error}{port}", journal_header(&entry)?))
}

/// Returns the port of the last address, which tells the clients of a second etcd. Digits behind
/// any other name could be a password.
fn unusual_port(message: &str) -> Option<&str> {
    let is_number = |text: &str| !text.is_empty() && text.bytes().all(|it| it.is_ascii_digit());
    let is_host = |host: &str| {
        host == "localhost" || host.split('.').count() == 4 && host.split('.').all(is_number)
    };
    let words = message.rsplit(|c: char| !c.is_ascii_alphanumeric() && !".:@".contains(c));
    let mut pairs = words.filter_map(|word| word.trim_end_matches([':', '.']).split_once(':'));
    let (_, port) = pairs.find(|&(host, port)| is_host(host) && is_number(port))?;
    (port.len() <= 5 && !message.contains(":2379")).then_some(port)
}

fn error_in(message: &str, program: &str) -> Option<&'static str> {
    let has = |marks: &[&str]| marks.iter().any(|mark| message.contains(mark));
    let is_request = program == "etcdctl" || has(REQUEST_MARKS);
    if has(ROUTINE_MARKS) || !(is_request || message.contains("etcd")) {
        return None;
    }
    if is_request && message.contains("/v2/") && has(NOT_FOUND_MARKS) {
        return Some(NO_V2_API);
    }
    let known = TEXTS.iter().map(|(text, _)| *text).find(|text| message.contains(text));
    known.or_else(|| (is_request && has(FAILURE_MARKS)).then_some(OTHER))
}
