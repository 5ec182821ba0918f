//! Parses the errors and warnings that etcdctl and its client library write to stderr, which
//! collectors mix into the output.

use serde::Deserialize;

use crate::text::{Untrusted, is_number, strip_all};

use super::{
    Answer, Client,
    words::{host_port, nonempty},
};

/// Phrases that identify an etcdctl error. `Error: ` with one space is not enough: it also starts
/// prose and the errors of many other programs.
const ERROR_WORDS: [&str; 22] = [
    "etcdserver: ",
    "etcdclient: ",
    "etcd cluster",
    "client: ",
    "context deadline exceeded",
    "context canceled",
    "unhealthy cluster",
    "dial tcp",
    "dial unix",
    "rpc error: ",
    "grpc: ",
    "transport: ",
    "x509: ",
    "tls: ",
    "http: ",
    "net/http: ",
    "remote error: ",
    "balancer error",
    "no available endpoints",
    "failed to get",
    "snapshot file integrity check failed",
    "invalid database",
];

/// Parses a trimmed error line.
pub(super) fn error(text: &str) -> Option<Answer> {
    let words = if let Some(rest) = text.strip_prefix("Error:") {
        // v2, and v3 up to 3.3, print two spaces; no other program does.
        let known = rest.starts_with("  ")
            || ERROR_WORDS.iter().any(|w| rest.contains(w))
            || is_file_open_error(rest);
        rest.trim_start().get(..).filter(|_| known && rest.starts_with(' '))?
    } else if let Some(rest) = strip_all(text, "; ").strip_prefix("error #") {
        let (number, words) = rest.split_once(": ")?;
        Some(words).filter(|_| is_number(number))?
    } else if let Some(rest) = text.strip_prefix("details = \"") {
        // gRPC for Python prints a response field by field.
        Some(rest.trim_end_matches('"')).filter(|words| words.starts_with("etcdserver: "))?
    } else {
        // The misspelling is etcdctl's own.
        Some(text).filter(|t| {
            t.starts_with("Recieved an error trying to ") || t.contains("Failed to get leader: ")
        })?
    };
    nonempty(words).map(|text| Answer::Error { text })
}

/// Whether etcdctl failed to open a file that it was given, such as a certificate. etcd logs the
/// same message for its own files, but never after `Error: `.
fn is_file_open_error(rest: &str) -> bool {
    rest.starts_with(" open ")
        && [": no such file or directory", ": permission denied"]
            .iter()
            .any(|end| rest.ends_with(end))
}

#[derive(Deserialize)]
struct ZapLine {
    #[serde(default)]
    logger: String,
    msg: String,
    #[serde(default)]
    target: String,
    #[serde(default)]
    error: String,
}

/// Whether a line is a zap JSON log line rather than an answer.
pub(super) fn is_zap(text: &str) -> bool {
    text.starts_with("{\"level\":")
}

/// Parses a warning from the etcd client. Returns `None` for server log lines.
pub(super) fn zap_warning(text: &str) -> Option<Answer> {
    const RETRY: &str = "retrying of unary invoker failed";
    if !text.contains("client\"") && !text.contains(RETRY) {
        return None;
    }
    let line: ZapLine = serde_json::from_str(text).ok()?;
    // 3.4 has no logger name; from 3.5 on it is `etcd-client` or `client`.
    let client = matches!(line.logger.as_str(), "etcd-client" | "client") || line.msg == RETRY;
    if !client {
        return None;
    }
    let error = if line.error.is_empty() { line.msg } else { line.error };
    let endpoint = target_endpoint(&line.target, &error);
    Some(Answer::ClientWarning {
        by: Client::Zap,
        target: line.target.into(),
        endpoint,
        error: error.into(),
    })
}

/// Extracts the endpoint from `endpoint://client-…/host:port` (3.4),
/// `passthrough:///http://host:port` (3.4) or `etcd-endpoints://0x…/host:port` (3.5 on). 3.5.0
/// lists all its endpoints, `…/#initially=[a:2379;b:2379]`; if there are several, returns the one
/// dialled in `error`.
fn target_endpoint(target: &str, error: &str) -> Option<Untrusted> {
    let (_, rest) = target.split_once("://")?;
    let (_, endpoint) = rest.split_once('/')?;
    let Some(all) = endpoint.strip_prefix("#initially=[") else { return nonempty(endpoint) };
    let all = all.trim_end_matches(']');
    let dialled = || error.split_once("dial tcp ")?.1.split_once(": ").map(|(address, _)| address);
    let is_meant =
        |one: &&str| !all.contains(';') || dialled().is_some_and(|address| one.ends_with(address));
    nonempty(all.split(';').find(is_meant)?)
}

/// Parses a warning that the gRPC library of 3.0 to 3.3 writes through Go's standard log:
/// `2026/11/22 16:20:53 grpc: …`.
pub(super) fn grpc_warning(text: &str) -> Option<Answer> {
    let words = after_time(text)?;
    let known = words.starts_with("grpc: addrConn.")
        || words.starts_with("transport: ")
        || words.starts_with("Failed to dial ");
    if !known {
        return None;
    }
    let target = words
        .split_once("Reconnecting to {\"")
        .and_then(|(_, rest)| rest.split_once('"'))
        .or_else(|| words.strip_prefix("Failed to dial ")?.split_once(": "))
        .map_or("", |(address, _)| address)
        .trim();
    let endpoint = host_port(target).map(|_| Untrusted::from(target));
    Some(Answer::ClientWarning {
        by: Client::Grpc,
        target: target.into(),
        endpoint,
        error: words.into(),
    })
}

/// Returns the text after a timestamp such as `2026/11/22 16:20:53 `, with or without microseconds.
fn after_time(text: &str) -> Option<&str> {
    if !text.starts_with(|c: char| c.is_ascii_digit()) {
        return None;
    }
    let (date, rest) = text.split_once(' ')?;
    let (time, words) = rest.split_once(' ')?;
    let shaped = |word: &str, mark: char| {
        word.matches(mark).count() == 2
            && word.chars().all(|c| c.is_ascii_digit() || c == mark || (c == '.' && mark == ':'))
    };
    if shaped(date, '/') && shaped(time, ':') { Some(words) } else { None }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(text: &str) -> Option<String> {
        match error(text) {
            Some(Answer::Error { text }) => Some(text.raw().to_owned()),
            _ => None,
        }
    }

    #[test]
    fn errors_of_all_versions_are_read_with_their_continuation_lines() {
        for (line, expected) in [
            (
                "Error:  client: etcd cluster is unavailable or misconfigured",
                "client: etcd cluster is unavailable or misconfigured",
            ),
            (
                "error #0: dial tcp 127.0.0.1:2379: connect: connection refused",
                "dial tcp 127.0.0.1:2379: connect: connection refused",
            ),
            (
                "; error #1: client: endpoint http://127.0.0.1:2379 exceeded header timeout",
                "client: endpoint http://127.0.0.1:2379 exceeded header timeout",
            ),
            ("Error:  100: Key not found (/foo) [5]", "100: Key not found (/foo) [5]"),
            ("Error: context deadline exceeded", "context deadline exceeded"),
            ("Error: unhealthy cluster", "unhealthy cluster"),
            ("Error: open /pki/a.key: permission denied", "open /pki/a.key: permission denied"),
            (
                "Error: etcdserver: mvcc: database space exceeded",
                "etcdserver: mvcc: database space exceeded",
            ),
            (
                "Failed to get leader: client: etcd cluster is unavailable or misconfigured",
                "Failed to get leader: client: etcd cluster is unavailable or misconfigured",
            ),
            (
                "Recieved an error trying to remove member 1f: client: etcd cluster is unavailable or misconfigured",
                "Recieved an error trying to remove member 1f: client: etcd cluster is unavailable or misconfigured",
            ),
            (
                "Error: failed to fetch endpoints from etcd cluster member list: context deadline exceeded",
                "failed to fetch endpoints from etcd cluster member list: context deadline exceeded",
            ),
        ] {
            assert_eq!(words(line).as_deref(), Some(expected), "{line}");
        }
        for line in [
            "Error: the disk was full that day.",
            "Error:",
            "Error:   ",
            "error #x: y",
            "error: etcdserver: no",
            "An Error:  x",
        ] {
            assert_eq!(words(line), None, "{line}");
        }
    }

    #[test]
    fn client_warnings_are_distinguished_from_server_log_lines() {
        for (target, endpoint) in [
            ("endpoint://client-fe0c1/10.0.0.1:2379", "10.0.0.1:2379"),
            ("passthrough:///http://10.0.0.1:2379", "http://10.0.0.1:2379"),
            ("etcd-endpoints://0xc0003745a0/10.0.0.1:2379", "10.0.0.1:2379"),
        ] {
            let line = format!(
                r#"{{"level":"warn","ts":"2026-11-22T16:11:37.733Z","caller":"clientv3/retry_interceptor.go:62","msg":"retrying of unary invoker failed","target":"{target}","attempt":0,"error":"rpc error: code = DeadlineExceeded desc = context deadline exceeded"}}"#
            );
            let error =
                "rpc error: code = DeadlineExceeded desc = context deadline exceeded".into();
            let expected = Answer::ClientWarning {
                by: Client::Zap,
                target: target.into(),
                endpoint: Some(endpoint.into()),
                error,
            };
            assert_eq!(zap_warning(&line), Some(expected));
        }
        let server = r#"{"level":"warn","ts":"2026-11-22T16:11:37.733Z","caller":"embed/config_logging.go:198","msg":"rejected connection","remote-addr":"10.0.0.9:53160","server-name":"","error":"EOF"}"#;
        assert!(is_zap(server) && zap_warning(server).is_none());
    }

    #[test]
    fn the_dialled_endpoint_is_chosen_among_several() {
        const TWO: &str =
            "etcd-endpoints://0xc0003d4700/#initially=[http://10.0.0.1:2379;http://10.0.0.2:2379]";
        let refused = "connection error: desc = \"transport: Error while dialing dial tcp 10.0.0.2:2379: connect: connection refused\"";
        assert_eq!(target_endpoint(TWO, refused), Some("http://10.0.0.2:2379".into()));
        assert_eq!(target_endpoint(TWO, "context deadline exceeded"), None);
        let one = "etcd-endpoints://0xc0003d4700/#initially=[10.0.0.1:2379]";
        assert_eq!(target_endpoint(one, "context deadline exceeded"), Some("10.0.0.1:2379".into()));
    }

    #[test]
    fn grpc_lines_in_gos_standard_log_are_warnings() {
        let line = r#"2026/11/22 16:20:53 grpc: addrConn.resetTransport failed to create client transport: connection error: desc = "transport: dial tcp 10.65.18.12:2379: connect: connection refused"; Reconnecting to {"10.65.18.12:2379" <nil>}"#;
        let Some(Answer::ClientWarning { by: Client::Grpc, endpoint, .. }) = grpc_warning(line)
        else {
            panic!()
        };
        assert_eq!(endpoint, Some("10.65.18.12:2379".into()));
        let line =
            "2026/11/22 16:20:53 Failed to dial 10.65.18.12:2379: context canceled; please retry.";
        let Some(Answer::ClientWarning { endpoint: Some(endpoint), .. }) = grpc_warning(line)
        else {
            panic!()
        };
        assert_eq!(endpoint, "10.65.18.12:2379");
        for other in [
            "2018/03/01 10:00:00 etcdserver: starting",
            "grpc: addrConn.x",
            "2018-03-01 10:00:00.123456 I | grpc: addrConn.resetTransport x",
        ] {
            assert_eq!(grpc_warning(other), None, "{other}");
        }
    }
}
