//! Reduces the errors that the host's services log about etcd to their time, unit and fixed words.
//!
//! An application's line can hold keys, values and passwords, so no part of its message is copied.
//! `script/jobs.sh` does the same.

use serde_json::Value;

use super::job_runs::{is_name, journal_header};
use crate::catalog::application_errors::{NO_V2_API, OTHER, TEXTS};

/// Programs that run etcd, pass its lines on, quote commands, or have a row of their own.
pub(super) const OTHER_WRITERS: &str = "etcd etcd-triage systemd sudo sshd cron crond kubelet \
    kubelite kube-apiserver containerd crio conmon docker dockerd dockerd-current podman k3s \
    k3s-server rke2 k0s patroni";

/// Marks of a request to etcd. The word `etcd` alone may be part of a path or of a job's name.
pub(super) const REQUEST_MARKS: &[&str] =
    &[":2379", "/2379:", "port 2379", "port=2379", "etcdserver: ", "etcd-endpoints:", "clientv3"];

/// Words of a failure, for errors that the catalogue lacks.
pub(super) const FAILURE_MARKS: &[&str] = &["error:", "failed ", "failed:", "cannot ", "unable to"];

/// Errors that a working client gets too.
pub(super) const ROUTINE_MARKS: &[&str] =
    &["context canceled", "key not found", "authentication is not enabled", "compare failed"];

/// The ways in which clients write status 404.
pub(super) const NOT_FOUND_MARKS: &[&str] = &[": 404", "404 page", "404 not", "code 404"];

/// Returns the line that stands for an entry of the journal, if that is an error about etcd.
pub(super) fn client_error(line: &[u8]) -> Option<String> {
    let entry: Value = serde_json::from_slice(line).ok()?;
    let field = |name: &str| entry.get(name).and_then(Value::as_str).unwrap_or_default();
    let (unit, program) = (field("_SYSTEMD_UNIT"), field("_COMM"));
    let is_service = unit.ends_with(".service") && is_name(unit, "_.@:-");
    if !is_service || unit.contains("etcd") || OTHER_WRITERS.split(' ').any(|it| it == program) {
        return None;
    }
    let error = error_in(&field("MESSAGE").to_ascii_lowercase(), program)?;
    Some(format!("{} {unit}: {error}", journal_header(&entry)?))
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
