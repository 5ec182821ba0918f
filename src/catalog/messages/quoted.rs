//! Recognizes messages by key phrases, either at the end of another program's error or quoted in a
//! sentence.
//!
//! A log line is recognizable by its format, but a sentence is not. The phrases are therefore long,
//! specific to etcd or the kernel, and name a fault by themselves, so only a user who has seen them
//! would write them. A runbook, changelog or question can still quote one without a real incident.
//! So a sentence counts only if it reports an observation or is a bare error, and not if it is a
//! hypothesis, question or advice. `facts::quoted` describes how such a sighting is used.

use std::{borrow::Cow, ops::Range, sync::LazyLock};

use super::{
    Hit, by_id,
    claim::{is_hypothetical, reports, sentence},
};
use crate::{
    automaton::Automaton,
    catalog::{MessageId, msg},
};

/// A phrase that identifies a message.
struct Phrase {
    text: &'static str,
    /// For a generic phrase such as a kernel error, the line must also contain one of these words.
    context_words: &'static [&'static str],
    /// The id of the message.
    id: MessageId,
}

const fn phrase(text: &'static str, id: MessageId) -> Phrase {
    Phrase { text, context_words: &[], id }
}

const fn errno(text: &'static str, id: MessageId) -> Phrase {
    Phrase { text, context_words: ETCD_CONTEXT, id }
}

/// Words that tie a system error to etcd.
const ETCD_CONTEXT: &[&str] =
    &["etcd", "wal", "/member/", ".snap", ":2379", ":2380", ":4001", ":7001"];

const PHRASES: &[Phrase] = &[
    phrase("database space exceeded", msg::QUOTA_SPACE_EXCEEDED),
    phrase("etcdserver: no space", msg::QUOTA_REQUEST_REFUSED),
    phrase("alarm:NOSPACE", msg::QUOTA_ALARM_RAISED),
    phrase("alarm: NOSPACE", msg::QUOTA_ALARM_RAISED),
    phrase("alarm NOSPACE", msg::QUOTA_ALARM_RAISED),
    phrase("NOSPACE alarm", msg::QUOTA_ALARM_RAISED),
    phrase("Active Alarm(s): NOSPACE", msg::QUOTA_ALARM_RAISED),
    phrase("Active Alarm(s): CORRUPT", msg::CORRUPT_ALARM_RAISED),
    phrase("alarm:CORRUPT", msg::CORRUPT_ALARM_RAISED),
    phrase("etcdserver: corrupt cluster", msg::CLUSTER_CORRUPT),
    phrase("etcdserver: request is too large", msg::CLIENT_REQUEST_TOO_LARGE),
    phrase("etcdserver: too many operations in txn request", msg::CLIENT_TOO_MANY_OPERATIONS),
    phrase("etcdserver: too many requests", msg::CLIENT_TOO_MANY_REQUESTS),
    // OpenShift's operator reports this when p99 fsync exceeds one second. The misspelling is in
    // the original.
    phrase("etcd disk metrics exceeded known tresholds", msg::WAL_SLOW_FSYNC),
    phrase("wal: file not found", msg::WAL_FILE_NOT_FOUND),
    phrase("open wal error: bad file descriptor", msg::WAL_OPEN_FAILED),
    phrase("max entry size limit exceeded", msg::WAL_UNREADABLE),
    phrase("walpb: crc mismatch", msg::WAL_UNREADABLE),
    phrase("snap: snapshot file doesn't exist", msg::SNAP_DB_NOT_FOUND),
    phrase("unexpected empty snapshot", msg::SNAP_EMPTY),
    phrase("snapshot missing hash but --skip-hash-check=false", msg::RESTORE_FILE_DAMAGED),
    phrase("is out of range [lastIndex(", msg::RAFT_TOCOMMIT_OUT_OF_RANGE),
    phrase("freepages: failed to get all reachable pages", msg::DB_PAGE_DAMAGED),
    phrase("invalid freelist page", msg::DB_PAGE_DAMAGED),
    phrase("assertion failed: Page expected to be", msg::DB_PAGE_DAMAGED),
    phrase("file descriptor limit is used", msg::FD_80_PERCENT),
    phrase("x509: certificate has expired or is not yet valid", msg::CLIENT_TLS_FAILED),
    phrase("the certificate is not valid yet", msg::CLIENT_TLS_FAILED),
    phrase("member has been permanently removed from the cluster", msg::PEER_SAYS_REMOVED),
    phrase("member count is unequal", msg::START_MEMBER_COUNT),
    phrase("unmatched member while checking PeerURLs", msg::START_PEER_URLS),
    phrase("has already been bootstrapped", msg::START_ALREADY_BOOTSTRAPPED),
    phrase("in the initial cluster configuration", msg::START_NAME_UNKNOWN),
    phrase("request cluster ID mismatch", msg::PEER_CLUSTER_ID_MISMATCH),
    phrase("cannot be downgraded", msg::START_DOWNGRADE),
    phrase("required revision has been compacted", msg::CLIENT_COMPACTED),
    phrase("etcdserver: unhealthy cluster", msg::MEMBER_CHANGE_REFUSED),
    phrase(
        "etcdserver: re-configuration failed due to not enough started members",
        msg::MEMBER_CHANGE_REFUSED,
    ),
    phrase(
        "can only promote a learner member which is in sync with leader",
        msg::LEARNER_NOT_READY,
    ),
    phrase("etcdserver: too many learner members in cluster", msg::LEARNER_REFUSED),
    phrase("membership: too many learner members in cluster", msg::START_TOO_MANY_LEARNERS),
    phrase("detected disallowed v2 WAL for stage", msg::START_V2_CONTENT),
    phrase("detected disallowed custom content in v2store", msg::START_V2_CONTENT),
    phrase("etcdserver: rpc not supported for learner", msg::LEARNER_ASKED),
    // Patroni's error, including the escaped newline that Python prints.
    phrase(r"EtcdException('Bad response : 404 page not found\n'", msg::CLIENT_API_ABSENT),
    phrase("etcdserver: permission denied", msg::CLIENT_PERMISSION),
    phrase("etcdserver: user name is empty", msg::CLIENT_PERMISSION),
    phrase("etcdserver: requested lease not found", msg::CLIENT_LEASE_NOT_FOUND),
    phrase("mutex: Locked by another session", msg::CLIENT_LOCK_HELD),
    phrase("client: etcd cluster is unavailable or misconfigured", msg::CLIENT_RETRY_FAILED),
    errno("file already locked", msg::WAL_LOCKED),
    errno("cannot assign requested address", msg::START_CANNOT_BIND),
    errno("bind: address already in use", msg::START_PORT_IN_USE),
    errno("too many open files", msg::FD_EXHAUSTED),
    errno("no space left on device", msg::DISK_FULL),
    errno("structure needs cleaning", msg::DISK_IO_ERROR_FATAL),
    errno("input/output error", msg::DISK_IO_ERROR_FATAL),
    errno("read-only file system", msg::DISK_READ_ONLY),
];

static WORDS: LazyLock<Automaton> =
    LazyLock::new(|| Automaton::new(PHRASES.iter().map(|phrase| phrase.text)));

/// The container that RKE uses to test whether ports are free. On a running node they are in use,
/// which is expected.
const PORT_TEST: &str = "port-listener";

/// Like `str::find`, but faster for words that are rarely present.
fn find(text: &str, words: &str) -> Option<usize> {
    text.contains(words).then(|| text.find(words))?
}

/// Returns the first phrase in a text, and its range.
fn first(text: &str) -> Option<(&'static Phrase, Range<usize>)> {
    if text.contains(PORT_TEST) {
        return None;
    }
    // Skip matches that overlap an earlier one.
    let mut end = 0;
    WORDS
        .find_all(text)
        .filter_map(|(at, found)| {
            end = Some(found.end).filter(|_| found.start >= end)?;
            Some((PHRASES.get(at)?, found))
        })
        .find(|(phrase, _)| {
            phrase.context_words.is_empty()
                || phrase.context_words.iter().any(|word| text.to_ascii_lowercase().contains(word))
        })
        .or_else(|| alarm(text))
        .or_else(|| panic(text))
}

/// The prefix of every Go panic.
const PANIC: Phrase = errno("panic: ", msg::GO_PANIC);

fn panic(text: &str) -> Option<(&'static Phrase, Range<usize>)> {
    let at = find(text, PANIC.text).filter(|_| text.to_ascii_lowercase().contains("etcd"))?;
    Some((&PANIC, at..at + PANIC.text.len()))
}

/// The name of the quota alarm. It is unique to etcd, and users often write it alone.
const ALARM: Phrase = phrase("NOSPACE", msg::QUOTA_ALARM_RAISED);

/// Finds `NOSPACE` as a whole word. As part of a longer word it is source code.
fn alarm(text: &str) -> Option<(&'static Phrase, Range<usize>)> {
    let at = find(text, ALARM.text)?;
    let end = at + ALARM.text.len();
    let is_of_word = |c: char| c.is_ascii_alphanumeric() || c == '_';
    let is_apart =
        !text.get(..at)?.ends_with(is_of_word) && !text.get(end..)?.starts_with(is_of_word);
    is_apart.then_some((&ALARM, at..end))
}

/// The maximum number of characters kept of an error: the phrase and the details after it, such as
/// a certificate's dates.
const MAX_ERROR_CHARS: usize = 200;

fn hit(phrase: &'static Phrase, text: &str, at: &Range<usize>) -> Option<Hit<'static>> {
    let message = by_id(phrase.id)?;
    let error: String = text.get(at.start..)?.chars().take(MAX_ERROR_CHARS).collect();
    Some(Hit::new(message, message.wordings.first()?, vec![("error", Cow::Owned(error))]))
}

/// Yields the texts of all phrases.
pub(super) fn phrases() -> impl Iterator<Item = &'static str> {
    PHRASES.iter().map(|phrase| phrase.text).chain([PANIC.text, ALARM.text])
}

/// Whether `text` contains any phrase. Context words are not checked, because they can be numbers
/// that differ between similar texts.
pub fn may_quote(text: &str) -> bool {
    text.contains(PANIC.text) || text.contains(ALARM.text) || WORDS.is_match(text)
}

/// Finds an etcd error at the end of another program's error, as in
/// `Failed to update status for pod "a": etcdserver: …`. Use it for lines with a log header, and
/// [`find_quoted`] for other lines.
pub fn find_embedded(text: &str) -> Option<Hit<'static>> {
    let (phrase, at) = first(text)?;
    is_error(text, &at).then(|| hit(phrase, text, &at)).flatten()
}

/// Finds a message quoted in prose. `before` is the introducing sentence or line, which ends with a
/// colon.
pub fn find_quoted(text: &str, before: &str) -> Option<Hit<'static>> {
    let (phrase, at) = first(text).filter(|_| !CODE.iter().any(|sign| text.contains(sign)))?;
    let (sentence, at) = sentence(text, at);
    let around = [sentence.get(..at.start)?, sentence.get(at.end..)?].join(" ");
    let bare = sentence.trim_start_matches(MARKS);
    let is_report = is_bare(bare) && is_error(bare, &shifted(&at, sentence)) || reports(&around);
    let is_asked = sentence.trim_end().ends_with(['?', '？']);
    (is_report && !is_asked && !is_hypothetical(&around) && !is_hypothetical(before))
        .then(|| hit(phrase, sentence, &at))
        .flatten()
}

/// Texts that occur only in source code and alerting rules.
const CODE: &[&str] = &[
    "status.",
    "errors.New",
    "fmt.",
    ":=",
    "assert",
    "func ",
    "summary:",
    "description:",
    "expr:",
    "annotations",
    "message: \"",
];

/// Markup characters that can precede a line.
const MARKS: [char; 8] = ['#', '>', '*', '-', '_', '`', '"', ' '];

/// Whether a line starts like an error printed by a program, rather than a sentence about one.
fn is_bare(text: &str) -> bool {
    // Error types as languages print them (`EtcdPermissionDeniedError: 7 PERMISSION_DENIED: …`,
    // `grpc.RpcError: …`), and conditions of OpenShift's operators (`FSyncControllerDegraded: …`).
    if text
        .split(": ")
        .any(|part| ["Error", "Exception", "Degraded"].iter().any(|kind| part.ends_with(kind)))
    {
        return true;
    }
    // Talos writes to the kernel log: `user: warning: [2022-01-27T14:31:25.392352282Z]: [talos]
    // controller failed …`.
    if text.contains("]: [talos] ") {
        return true;
    }
    let text = text.to_ascii_lowercase();
    BARE.iter().any(|start| text.starts_with(start))
        || PHRASES.iter().any(|phrase| text.starts_with(&phrase.text.to_ascii_lowercase()))
}

/// Typical beginnings of a program's error message.
const BARE: &[&str] = &[
    "error",
    "rpc error",
    "failed",
    "fatal",
    "panic",
    "unable to",
    "cannot ",
    "could not ",
    "etcdserver: ",
    "etcd: ",
    "etcd wal: ",
    "etcd failed to ",
    "nospace",
    "wal: ",
    "snap: ",
    "mvcc: ",
    "raft",
    "open ",
    "write ",
    "read ",
    "create ",
    "recovering ",
    "internal error",
    "unexpected error",
    // Go's error for a failed HTTP request: `Get "https://10.0.0.1:2379/health": …`.
    "get http",
    "get \"http",
    "post http",
    "post \"http",
    "tocommit(",
];

fn shifted(at: &Range<usize>, text: &str) -> Range<usize> {
    let marks = text.len() - text.trim_start_matches(MARKS).len();
    at.start.saturating_sub(marks)..at.end.saturating_sub(marks)
}

/// Whether `text` is an error that ends with the phrase at `at`: a chain of causes precedes it, and
/// no further words follow it.
fn is_error(text: &str, at: &Range<usize>) -> bool {
    let (before, after) =
        (text.get(..at.start).unwrap_or_default(), text.get(at.end..).unwrap_or_default());
    // A prefix like `etcdserver: mvcc: ` belongs to the error, as do the numbers of a limit after
    // it.
    let before = before.trim_end_matches(|c: char| c.is_ascii_lowercase());
    let is_chain = before.is_empty()
        || [": ", "= ", "(", "=\"", ":\"", ": \"", "] ", "=", "=, "]
            .iter()
            .any(|end| before.ends_with(end));
    let tail = after
        .split([',', '(', ')', '[', ']', ':', ';', '，', '；', '。'])
        .next()
        .unwrap_or_default();
    is_chain && !tail.bytes().any(|b| b.is_ascii_alphabetic())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::catalog::messages::is_guide;

    fn quoted(text: &str) -> Option<&'static str> {
        find_quoted(text, "").map(|hit| hit.message.id.as_str())
    }

    #[test]
    fn every_phrase_refers_to_a_catalog_message() {
        for phrase in PHRASES {
            assert!(by_id(phrase.id).is_some(), "{}: {}", phrase.text, phrase.id);
            assert!(phrase.text.len() >= 12, "{} says too little", phrase.text);
        }
    }

    #[test]
    fn a_report_and_a_bare_error_are_sightings() {
        for (text, id) in [
            (
                "rpc error: code = Unknown desc = etcdserver: request is too large",
                "client-request-too-large",
            ),
            (
                "Error: UPGRADE FAILED: create: failed to create: etcdserver: request is too large",
                "client-request-too-large",
            ),
            ("### etcdserver: mvcc: database space exceeded", "quota-space-exceeded"),
            (
                "Since this morning we get `etcdserver: mvcc: database space exceeded` for every write.",
                "quota-space-exceeded",
            ),
            (
                "etcd won't start any more: \"open wal error: wal: file not found\"",
                "wal-file-not-found",
            ),
            (
                "Our etcd leaks (perhaps?) and stops serving: accept tcp [::]:2379: too many open files",
                "fd-exhausted",
            ),
            (
                "(node:81) UnhandledPromiseRejectionWarning: EtcdPermissionDeniedError: 7 PERMISSION_DENIED: etcdserver: permission denied",
                "client-permission",
            ),
            (
                "10.0.0.1: user: warning: [2022-01-27T14:31:25.392352282Z]: [talos] controller failed {\"error\": \"error creating etcd session: etcdserver: mvcc: database space exceeded\"}",
                "quota-space-exceeded",
            ),
            (
                "One node crashed with `failed to write the WAL (no space left on device)`",
                "disk-full",
            ),
            (
                "今天早上开始写入报错 etcdserver: mvcc: database space exceeded",
                "quota-space-exceeded",
            ),
            ("巡检发现 db-2 的 etcd 无法启动，日志显示 wal: file not found", "wal-file-not-found"),
            ("告警 alarm: NOSPACE", "quota-alarm-raised"),
            (
                "Since yesterday all writes fail, the log has NOSPACE all over.",
                "quota-alarm-raised",
            ),
            (
                "etcd failed to commit proposal: Active Alarm(s): NOSPACE； whole cluster crash",
                "quota-alarm-raised",
            ),
            (
                "We encountered \"open wal error: bad file descriptor\" on a new volume.",
                "wal-open-failed",
            ),
            (
                "Our db-2 became unhealthy: 80% of the file descriptor limit is used [used = 9, limit = 10].",
                "fd-80-percent",
            ),
        ] {
            assert_eq!(quoted(text), Some(id), "{text}");
        }
    }

    #[test]
    fn guides_questions_and_code_are_not_sightings() {
        for text in [
            "If you see `etcdserver: mvcc: database space exceeded`, compact and defragment.",
            "What does `wal: file not found` mean?",
            "I am writing about etcd. My favourite is `wal: file not found`.",
            "After a restart, why do I get `etcdserver: mvcc: database space exceeded`? The quota is 2 GB.",
            "We want to be sure we catch `etcdserver: mvcc: database space exceeded`, is there a metric for that?",
            "      description: \"We cannot write: etcdserver: mvcc: database space exceeded\"",
            "My favourite error: wal: file not found",
            "What does it mean that I get `wal: file not found` in an old log?",
            "etcd answers `etcdserver: request is too large` to requests over --max-request-bytes.",
            "- Fix [`wal: file not found` after a purge](https://github.com/etcd-io/etcd/pull/1).",
            "ErrNoSpace = status.Error(codes.ResourceExhausted, \"etcdserver: mvcc: database space exceeded\")",
            "journalctl -u etcd | grep 'wal: file not found'",
            "We never had `etcdserver: mvcc: database space exceeded`.",
            "pb.AlarmType_NOSPACE",
            "docker pull: no space left on device",
            "Error: cannot start rke-etcd-port-listener: listen tcp 0.0.0.0:2380: bind: address already in use",
            "如果出现 etcdserver: mvcc: database space exceeded，请先压缩再整理碎片",
            "报错 wal: file not found 是什么意思",
            "出现 wal: file not found 表示缺少日志段",
            "巡检未发现 etcdserver: mvcc: database space exceeded",
            "为什么会出现 wal: file not found？",
            "We use alarms so that `etcdserver: mvcc: database space exceeded` is returned before the disk is full.",
        ] {
            assert_eq!(quoted(text), None, "{text}");
        }
        assert!(
            find_quoted(
                "Error: etcdserver: mvcc: database space exceeded",
                "When the quota is reached, clients see:"
            )
            .is_none()
        );
        assert!(
            is_guide("# etcd runbook")
                && is_guide("Troubleshooting")
                && !is_guide("We have a problem with etcd")
        );
    }

    #[test]
    fn an_error_of_another_program_ends_with_etcds_words() {
        let id = |text| find_embedded(text).map(|hit| hit.message.id.as_str());
        assert_eq!(
            id("Failed to update status for pod \"a\": etcdserver: mvcc: database space exceeded"),
            Some("quota-space-exceeded")
        );
        assert_eq!(
            id(
                "Failed to reconcile with temporary etcd: wal: max entry size limit exceeded, recBytes: 8, fileSize(9)"
            ),
            Some("wal-unreadable")
        );
        assert_eq!(id("the words wal: file not found are looked for"), None);
    }
}
