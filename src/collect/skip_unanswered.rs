//! Skips requests that are certain to fail. Members that timed out are not queried again, which
//! keeps a collection short when members are dead. A rejected certificate or password is not
//! retried, because etcd logs each attempt and the next diagnosis would read those lines.

use std::collections::BTreeSet;

use super::{
    pace::SLOW_MS,
    plan::{Step, StepAction},
    spool::Spool,
};
use crate::bundle::{Row, RowState, STDERR};

/// Text that etcdctl prints for an endpoint that responded, even if others did not.
pub(super) const ANSWERS: &[&str] = &["\"Endpoint\"", " is healthy"];

/// Error messages of a certificate mismatch, in lower case. Expiry is not listed: it is a fault of
/// the cluster, so every request is still made.
pub(super) const CERTIFICATE_REFUSED: &[&str] = &[
    "alert bad certificate",
    "certificate required",
    "unknown ca",
    "certificate unknown",
    "local issuer certificate",
    "self signed certificate",
    "self-signed certificate",
    "wrong version number",
];

/// Further errors of a failed handshake, in lower case. One of them is evidence enough of another
/// member, whose log would get a line for each attempt.
pub(super) const CERTIFICATE_INVALID: &[&str] =
    &["curl: (35)", "curl: (51)", "curl: (58)", "curl: (60)", "alert certificate"];

/// etcd's error for a wrong user name or password.
pub(super) const LOGIN_REFUSED: &[&str] = &["authentication failed"];

/// etcd's errors for a client certificate that matches no user. Versions 3.3 to 3.5 return the
/// second for hash requests.
pub(super) const NO_USER: &[&str] = &["user name not found", "auth: user not found"];

/// Tracks the rows that got no response and the credentials that were rejected.
#[derive(Debug, Default)]
pub(super) struct FailedRequests {
    rows: BTreeSet<String>,
    /// The number of endpoints queried for their version; `refused` counts those that rejected the
    /// certificate.
    asked: usize,
    refused: usize,
    /// The URLs of other members at which a certificate was not accepted, by either side.
    refusing: BTreeSet<String>,
    /// Whether etcd rejected the user name and password.
    is_login_refused: bool,
    /// Whether etcd requires a login.
    is_login_required: bool,
}

impl FailedRequests {
    /// Records a row that was run. A quick failure is cheap to retry, so it does not count as a
    /// missing response.
    pub(super) fn record(&mut self, step: &Step, row: &Row, spool: &Spool) {
        let is_version = step.member.is_none() && row.started.is_some() && is_version(&row.path);
        self.asked += usize::from(is_version);
        let is_of_login = row.path.ends_with("/etcdctl/login.txt");
        if !is_of_login && !matches!(row.state, Some(RowState::Failed | RowState::TimedOut)) {
            return;
        }
        let outputs = [row.path.clone(), format!("{}{STDERR}", row.path)]
            .map(|path| spool.read(&path).unwrap_or_default());
        let contains_any = |words: &[&str]| {
            words.iter().any(|words| {
                outputs.iter().any(|output| output.to_ascii_lowercase().contains(words))
            })
        };
        self.refused += usize::from(is_version && contains_any(CERTIFICATE_REFUSED));
        if let Some(asked) = &step.member
            && (contains_any(CERTIFICATE_REFUSED) || contains_any(CERTIFICATE_INVALID))
        {
            self.refusing.insert(asked.url.clone());
        }
        self.is_login_required |= is_of_login && contains_any(NO_USER);
        self.is_login_refused |= row.kind == "etcdctl" && contains_any(LOGIN_REFUSED);
        if row.ms.unwrap_or_default() >= SLOW_MS
            && !ANSWERS.iter().any(|words| outputs.iter().any(|output| output.contains(words)))
        {
            self.rows.insert(row.path.clone());
        }
    }

    /// Returns the state and the reason to record for a row that is certain to fail, or `None` if
    /// it should run.
    pub(super) fn reason_to_skip(&mut self, step: &Step, row: &Row) -> Option<(RowState, String)> {
        if let StepAction::Run { argv, login, .. } = &step.action {
            let has_tls = || argv.iter().any(|word| word.contains("https://"));
            // Peer URLs get another certificate.
            let is_client = step.node.is_none() && !step.has_option("peer");
            if is_client && self.refused > 0 && self.refused == self.asked && has_tls() {
                return Some((RowState::Failed, CERTIFICATE_WHY.to_owned()));
            }
            if step.member.as_ref().is_some_and(|asked| self.refusing.contains(&asked.url)) {
                return Some((RowState::Failed, HANDSHAKE_WHY.to_owned()));
            }
            if *login && self.is_login_refused {
                return Some((RowState::Failed, LOGIN_WHY.to_owned()));
            }
            // A health check reads a key, and etcd logs the refusal as an error.
            if step.node.is_none()
                && self.is_login_required
                && argv.iter().any(|word| word == "health")
            {
                return Some((RowState::Failed, NO_USER_WHY.to_owned()));
            }
        }
        let node = row.path.strip_suffix(&step.path)?;
        let silent = |need: &str| {
            let mut rows = self.rows.iter().filter_map(|row| row.strip_prefix(node));
            rows.find(|row| is_named(row, need)).map(str::to_owned)
        };
        let needs: Vec<String> =
            step.option_values("needs").into_iter().map(silent).collect::<Option<_>>()?;
        if needs.is_empty() {
            return None;
        }
        // Rows that depend on this one are skipped too.
        self.rows.insert(row.path.clone());
        let why = format!("not asked, because there was no answer for {}", needs.join(" and "));
        Some((RowState::TimedOut, why))
    }
}

/// The reason recorded for rows skipped after the certificate was rejected.
pub(super) const CERTIFICATE_WHY: &str = "not asked again, because etcd does not accept this certificate: choose another one with --cacert, --cert and --key";

/// The reason recorded for rows skipped after a handshake with another member failed.
pub(super) const HANDSHAKE_WHY: &str = "not asked again, because the TLS handshake failed";

/// The reason recorded for rows skipped after the login was rejected.
pub(crate) const LOGIN_WHY: &str =
    "not asked again, because etcd refused this user name and password";

/// The reason recorded for health checks skipped for lack of a login.
pub(crate) const NO_USER_WHY: &str =
    "not asked, because etcd requires a login and would log the refusal as an error";

/// Whether `name`, as the option `needs` gives it, stands for the row at `path`.
pub(super) fn is_named(path: &str, name: &str) -> bool {
    path.contains(&format!("/{name}."))
}

/// Whether `path` is a `/version` row, the first request to an endpoint.
fn is_version(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or_default();
    path.ends_with("/http/version.json")
        || path.contains("/http/version-") && name.ends_with(".json")
}
