//! Advice on how to get evidence that a collection missed. It is given once per reason, with
//! commands to paste.

use std::collections::BTreeSet;

use crate::{
    bundle::{Row, RowState},
    collect::{FILES, LOGIN_WHY, NO_USER_WHY, Prometheus, SCRIPT_REASON, WITHOUT_SUDO},
    words::{CollectWords, Values, fill},
};

/// A piece of advice.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Advice {
    /// The advice, as a sentence.
    pub text: String,
    /// Commands that carry out the advice.
    pub commands: Vec<String>,
}

/// Error texts for a missing or wrong etcd user name, and the manifest's reasons for the requests
/// that were then skipped.
const LOGIN_ERRORS: &[&str] = &[
    "user name is empty",
    "user name not found",
    "auth: user not found",
    NO_USER_WHY,
    "authentication failed",
    "etcdserver: permission denied",
    "invalid auth token",
    LOGIN_WHY,
];

/// etcd's error for a wrong password (`ErrAuthFailed` in 3.0 to 3.7).
const WRONG_LOGIN: &str = "authentication failed, invalid user ID or password";

/// Returns the advice for the rows of a manifest, most useful first.
pub(super) fn for_rows(rows: &[Row], words: &CollectWords) -> Vec<Advice> {
    let asked_by_ssh = nodes_by_ssh(rows);
    let missing: Vec<&Row> = rows.iter().filter(|row| row.is_missing()).collect();
    let mut all = Vec::new();
    let unreached: Vec<&Row> = missing
        .iter()
        .copied()
        .filter(|row| row.kind == "ssh" && row.exit_code == Some(255))
        .collect();
    if !unreached.is_empty() {
        // Take the host as the user typed it: in the ssh command it follows `--`.
        let host = |row: &&Row| {
            let value_after = |flag: &str| row.argv.iter().skip_while(|word| *word != flag).nth(1);
            let port = value_after("-p").map(|port| format!("-p {port} ")).unwrap_or_default();
            value_after("--").map(|host| format!("ssh {port}{host} true"))
        };
        all.push(Advice {
            text: words.unreached.to_owned(),
            commands: unreached.iter().filter_map(host).collect(),
        });
    }
    if missing.iter().any(|row| wants_login(row)) {
        let is_wrong = missing
            .iter()
            .any(|row| row.why.as_deref().is_some_and(|why| why.contains(WRONG_LOGIN)));
        let sentence = if is_wrong { words.wrong_login } else { words.wants_login };
        all.push(Advice { text: sentence.to_owned(), commands: Vec::new() });
    }
    let without_sudo = |node: &&str| {
        let mut ssh_rows = rows.iter().filter(|row| row.kind == "ssh" && node_of(row) == *node);
        ssh_rows.any(|row| row.why.as_deref().is_some_and(|why| why.contains(WITHOUT_SUDO)))
    };
    let nodes = denied_nodes(rows).filter(|node| asked_by_ssh.contains(node));
    let (no_sudo, no_rights): (BTreeSet<&str>, BTreeSet<&str>) = nodes.partition(without_sudo);
    for (nodes, sentence) in [(no_rights, words.rights_there), (no_sudo, words.no_sudo)] {
        if !nodes.is_empty() {
            let nodes = nodes.into_iter().collect::<Vec<_>>().join(", ");
            all.push(Advice {
                text: fill(sentence, &Values::from([("nodes", nodes)])),
                commands: Vec::new(),
            });
        }
    }
    let by_script = rows.iter().filter(|row| row.why.as_deref() == Some(SCRIPT_REASON));
    let nodes: Vec<&str> = by_script.map(node_of).collect();
    if !nodes.is_empty() {
        let text = fill(words.files_there, &Values::from([("nodes", nodes.join(", "))]));
        all.push(Advice { text, commands: Vec::new() });
    }
    if asked_by_ssh.is_empty()
        && rows
            .iter()
            .any(|row| row.bytes.is_some() && row.kind != FILES && !Prometheus::has_row(row))
        && !rows.iter().any(is_log)
    {
        let sentence =
            if rows.iter().any(Row::found_no_data_dir) { words.no_etcd } else { words.no_log };
        all.push(Advice { text: sentence.to_owned(), commands: Vec::new() });
    }
    all
}

/// Whether the user who collected lacked a right on that same host.
pub(super) fn needs_root(rows: &[Row]) -> bool {
    let asked_by_ssh = nodes_by_ssh(rows);
    denied_nodes(rows).any(|node| !asked_by_ssh.contains(node))
}

fn nodes_by_ssh(rows: &[Row]) -> BTreeSet<&str> {
    rows.iter().filter(|row| row.kind == "ssh").map(node_of).collect()
}

/// Yields the node of each row that a host denied, rather than etcd.
fn denied_nodes(rows: &[Row]) -> impl Iterator<Item = &str> {
    let is_denied = |row: &&Row| row.is_missing() && row.state == Some(RowState::Denied);
    rows.iter().filter(is_denied).filter(|row| !wants_login(row)).map(node_of)
}

fn wants_login(row: &Row) -> bool {
    row.why.as_deref().is_some_and(|why| LOGIN_ERRORS.iter().any(|words| why.contains(words)))
}

fn node_of(row: &Row) -> &str {
    row.path.split('/').nth(1).unwrap_or_default()
}

/// Whether a row contains lines of etcd's own log, or is such a log that was denied or withheld.
fn is_log(row: &Row) -> bool {
    let name = row.path.splitn(3, '/').nth(2).unwrap_or_default();
    let is_other_program = ["journal/kernel", "journal/kube", "journal/rke2", "logs/kube"]
        .iter()
        .any(|other| name.starts_with(other));
    let has_lines = row.bytes.is_some()
        && !matches!(row.state, Some(RowState::Empty | RowState::NotFound | RowState::Skipped));
    let is_kept_back = matches!(row.state, Some(RowState::Denied | RowState::Withheld));
    matches!(row.kind.as_str(), "journal" | "log")
        && !is_other_program
        && (has_lines || is_kept_back)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::words::EN;

    fn row(path: &str, state: RowState, argv: &[&str], why: &str) -> Row {
        let kind = if path.ends_with("/ssh") { "ssh" } else { "host" };
        Row {
            path: format!("nodes/{path}"),
            kind: kind.to_owned(),
            state: Some(state),
            argv: argv.iter().map(|word| (*word).to_owned()).collect(),
            why: Some(why.to_owned()),
            ..Row::default()
        }
    }

    #[test]
    fn root_is_needed_only_for_what_this_host_denied() {
        let denied = |path, why| row(path, RowState::Denied, &["journalctl"], why);
        let by_ssh = row("db-2/ssh", RowState::Collected, &["ssh", "--", "db-2", "sh -s"], "");
        let others = [
            by_ssh,
            denied("db-2/journal/etcd.log", ""),
            denied("db-1/etcdctl/alarm-list.json", "etcdserver: permission denied"),
        ];
        assert!(!needs_root(&others));
        assert!(needs_root(&[&others[..], &[denied("db-1/journal/etcd.log", "")]].concat()));
    }

    #[test]
    fn unreachable_hosts_and_missing_permissions_get_separate_advice() {
        let lost = row(
            "db-2/ssh",
            RowState::Failed,
            &["ssh", "-T", "--", "ops@db-2", "sh -s"],
            "ended with 255: Permission denied",
        );
        let rows = [
            Row { exit_code: Some(255), ..lost },
            row("db-3/ssh", RowState::Collected, &["ssh", "--", "db-3", "sh -s"], ""),
            row(
                "db-3/host/data-dir.txt",
                RowState::Denied,
                &["ls", "/var/lib/etcd"],
                "Permission denied",
            ),
            row(
                "db-3/etcdctl/member-list.json",
                RowState::Failed,
                &["etcdctl"],
                "Error: etcdserver: user name is empty",
            ),
        ];
        let all = for_rows(&rows, &EN.collect);
        assert_eq!(all[0].commands, ["ssh ops@db-2 true"]);
        assert!(all[1].text.contains("--password-file"), "{all:?}");
        assert!(
            all[2].text.contains("--ssh-sudo")
                && all[2].text.contains("db-3")
                && all[2].commands.is_empty(),
            "{all:?}"
        );
        assert_eq!(all.len(), 3, "{all:?}");
    }

    #[test]
    fn a_wrong_password_is_not_reported_as_a_missing_one() {
        let why =
            "ended with 2: Error: etcdserver: authentication failed, invalid user ID or password";
        let all = for_rows(
            &[row("db-1/etcdctl/endpoint-status.json", RowState::Failed, &["etcdctl"], why)],
            &EN.collect,
        );
        assert_eq!(all[0].text, EN.collect.wrong_login);
    }

    #[test]
    fn ssh_sudo_is_not_suggested_after_sudo_failed() {
        let rows = [
            row("db-3/ssh", RowState::Collected, &["ssh", "--", "db-3", "sh -s"], WITHOUT_SUDO),
            row(
                "db-3/host/data-dir.txt",
                RowState::Denied,
                &["ls", "/var/lib/etcd"],
                "Permission denied",
            ),
        ];
        let all = for_rows(&rows, &EN.collect);
        assert!(
            all.len() == 1 && !all[0].text.contains("--ssh-sudo") && all[0].text.contains("root@"),
            "{all:?}"
        );
    }

    #[test]
    fn the_command_for_a_host_has_its_port() {
        let lost = row(
            "db-2/ssh",
            RowState::Failed,
            &["ssh", "-T", "-p", "2222", "--", "db-2", "sh -s"],
            "",
        );
        assert_eq!(
            for_rows(&[Row { exit_code: Some(255), ..lost }], &EN.collect)[0].commands,
            ["ssh -p 2222 db-2 true"]
        );
    }
}
