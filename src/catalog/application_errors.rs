//! The errors that other programs log about etcd. A bundle has these fixed words in place of their
//! lines, so a text that was released must stay in the table.

use super::messages::Reason;

/// The kernel's error for a connection that gets no local port.
pub const NO_LOCAL_PORT: &str = "cannot assign requested address";
/// The kernel's error for a program at its own limit of open files.
pub const NO_DESCRIPTOR: &str = "too many open files";
/// etcd's error for a lease that has ended.
pub const NO_LEASE: &str = "requested lease not found";
/// etcd's error for a transaction over `--max-txn-ops`.
pub const MANY_OPERATIONS: &str = "too many operations in txn request";
/// The words that stand for status 404 from a path of the v2 API.
pub const NO_V2_API: &str = "404 from the v2 api";
/// The words that stand for any error that is not in [`TEXTS`].
pub const OTHER: &str = "other error";

/// The errors in lower case, each with its reason. The first match counts, so causes come before
/// the timeouts that wrap them.
pub const TEXTS: &[(&str, Option<Reason>)] = &[
    ("authentication failed", Some(Reason::AuthRefused)),
    ("etcdserver: permission denied", Some(Reason::AuthRefused)),
    ("user name is empty", Some(Reason::AuthRefused)),
    ("invalid auth token", None),
    ("revision of auth store is old", None),
    ("request is too large", Some(Reason::RequestTooLarge)),
    (MANY_OPERATIONS, Some(Reason::RequestTooLarge)),
    ("send message larger than max", Some(Reason::RequestTooLarge)),
    ("received message larger than max", None),
    ("required revision has been compacted", Some(Reason::Compacted)),
    ("required revision is a future revision", None),
    (NO_LEASE, None),
    ("database space exceeded", None),
    ("too many requests", None),
    ("too_many_pings", None),
    ("not supported for learner", None),
    ("certificate has expired", Some(Reason::CertOutsideTime)),
    ("expired certificate", Some(Reason::CertOutsideTime)),
    ("certificate signed by unknown authority", Some(Reason::CertAuthority)),
    ("certificate verify failed", Some(Reason::CertAuthority)),
    ("unknown certificate authority", Some(Reason::CertRefused)),
    ("certificate is valid for", Some(Reason::CertRefused)),
    ("bad certificate", Some(Reason::CertRefused)),
    ("certificate required", Some(Reason::CertRefused)),
    ("does not look like a tls handshake", Some(Reason::Plaintext)),
    ("wrong version number", Some(Reason::Plaintext)),
    ("protocol version", None),
    ("handshake failure", None),
    ("handshake failed", None),
    ("proxyconnect", Some(Reason::Proxied)),
    ("no such host", Some(Reason::NameUnresolved)),
    ("could not resolve host", Some(Reason::NameUnresolved)),
    (NO_LOCAL_PORT, None),
    (NO_DESCRIPTOR, None),
    ("connection refused", None),
    ("connection reset", None),
    ("no route to host", None),
    ("network is unreachable", None),
    ("etcdserver: no leader", None),
    ("404 page not found", None),
    ("error: 404", None),
    ("deadline exceeded", None),
    ("i/o timeout", None),
    ("timed out", None),
];

/// Programs that run etcd, pass its lines on, quote commands, or have a row of their own.
pub const OTHER_WRITERS: &str = "etcd etcd-triage systemd sudo sshd cron crond kubelet \
    kubelite kube-apiserver containerd crio conmon docker dockerd dockerd-current podman k3s \
    k3s-server rke2 k0s patroni";

/// Marks of a request to etcd. The word `etcd` alone may be part of a path or of a job's name.
pub const REQUEST_MARKS: &[&str] =
    &[":2379", "/2379:", "port 2379", "port=2379", "etcdserver: ", "etcd-endpoints:", "clientv3"];

/// Words of a failure, for errors that the catalogue lacks.
pub const FAILURE_MARKS: &[&str] = &["error:", "failed ", "failed:", "cannot ", "unable to"];

/// Errors that a working client gets too.
pub const ROUTINE_MARKS: &[&str] =
    &["context canceled", "key not found", "authentication is not enabled", "compare failed"];

/// The ways in which clients write status 404.
pub const NOT_FOUND_MARKS: &[&str] = &[": 404", "404 page", "404 not", "code 404"];

/// Returns the entry for the words that a bundle has in place of a line.
pub fn entry(words: &str) -> Option<(&'static str, Option<Reason>)> {
    let mut all = TEXTS.iter().copied().chain([(NO_V2_API, None), (OTHER, None)]);
    all.find(|(text, _)| *text == words)
}
