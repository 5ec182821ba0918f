//! Judges from a program's exit status and messages whether its row was collected.

use std::{io, process::ExitStatus};

use super::{MAX_REASON_CHARS, absent, set_state};
use crate::{
    bundle::{Row, RowState},
    collect::{
        plan::Step,
        process::{Ended, exit_code_and_signal, failure},
        record::Recorded,
    },
    text::without_errno,
};

/// Error messages about missing permissions. Some programs print them and still exit with 0.
pub(in crate::collect) const DENIED: &[&str] = &[
    "permission denied",
    "not seeing messages from other users",
    "insufficient permissions",
    "operation not permitted",
    "access denied",
    "authentication is required",
    "unable to set private key file",
];

/// The messages of journalctl when there is no journal at all.
pub(in crate::collect) const NO_JOURNAL: &[&str] =
    &["no journal files were found", "no journal files were opened"];

/// Messages of journalctl that report no failure: the errors of old versions when no entry matches,
/// and the warning about a damaged file that it skips.
pub(in crate::collect) const JOURNAL_NOTICES: &[&str] =
    &["cannot assign requested address", "no data available", "ignoring file"];

/// Error messages which show that a command does not apply here, mostly because systemd is not
/// running. The last is the API server's for a user who may not read its metrics.
pub(in crate::collect) const NOT_APPLICABLE: &[&str] = &[
    "not been booted with systemd",
    "failed to connect to bus",
    "failed to create bus connection",
    "executable file not found",
    "cannot get path",
];

/// The entire output of journalctl when no entry matches.
const NO_ENTRIES: &str = "-- No entries --";

/// Sets the state of a row from the program's exit status and output.
pub(super) fn record_outcome(
    step: &Step,
    ended: &Ended,
    cut_on_purpose: bool,
    out: &Recorded,
    err: &Recorded,
    row: &mut Row,
) {
    let stderr_head = err.head.to_ascii_lowercase();
    let hints = |words: &[&str]| words.iter().any(|words| stderr_head.contains(words));
    // etcdctl prints its error last, after the JSON warnings of its client library.
    let error_lines = || err.head.lines().map(str::trim).filter(|line| !line.is_empty());
    let first_words = || {
        let plain = error_lines()
            .find(|line| !line.starts_with('{'))
            .or_else(|| error_lines().next())
            .unwrap_or_default();
        plain.chars().take(MAX_REASON_CHARS).collect::<String>()
    };
    let status = match ended {
        Ended::NotStarted(error) => {
            let state = if error.kind() == io::ErrorKind::PermissionDenied {
                RowState::Denied
            } else {
                RowState::Failed
            };
            return set_state(
                row,
                state,
                format!("could not be started: {}", without_errno(error)),
            );
        }
        Ended::TimedOut => {
            return set_state(
                row,
                RowState::TimedOut,
                format!("did not end within {} s", step.timeout.as_secs()),
            );
        }
        Ended::Stopped => {
            return set_state(
                row,
                RowState::Skipped,
                "the collection was stopped while this ran".to_owned(),
            );
        }
        Ended::Exited(status) => *status,
    };
    (row.exit_code, row.signal) =
        if cut_on_purpose { (None, None) } else { exit_code_and_signal(status) };
    let is_answer =
        cut_on_purpose || is_accepted_exit(step, status) && !has_journal_failed(row, &stderr_head);
    let is_empty = out.bytes == 0 || out.head.trim() == NO_ENTRIES;
    // The etcdctl client library logs a refusal even when etcdctl treats it as a valid response,
    // since it proves that the member is reachable.
    let has_etcdctl_response = step.kind == "etcdctl" && is_answer && !is_empty;
    if hints(DENIED) && !has_etcdctl_response {
        set_state(row, RowState::Denied, first_words());
    } else if hints(NO_JOURNAL) && is_empty {
        set_state(row, absent(step), first_words());
    } else if step.has_option("optional") && hints(NOT_APPLICABLE) {
        set_state(row, RowState::Skipped, first_words());
    } else if !is_answer {
        set_state(row, RowState::Failed, failure(status, &first_words()));
    } else {
        row.state =
            Some(if is_empty && err.bytes == 0 { RowState::Empty } else { RowState::Collected });
    }
}

/// Whether journalctl failed. Old versions also exit with 1 if no entry matches, so only its
/// messages, here in lower case, tell.
fn has_journal_failed(row: &Row, stderr: &str) -> bool {
    let is_error =
        |line: &str| !line.is_empty() && !JOURNAL_NOTICES.iter().any(|words| line.contains(words));
    row.argv.first().is_some_and(|program| program == "journalctl")
        && row.exit_code != Some(0)
        && stderr.lines().any(is_error)
}

fn is_accepted_exit(step: &Step, status: ExitStatus) -> bool {
    status.code().is_some_and(|code| {
        code == 0 || step.option_values("exit").iter().any(|known| known.parse() == Ok(code))
    })
}
