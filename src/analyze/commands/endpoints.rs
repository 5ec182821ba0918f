//! Finds the calls of etcdctl in a command line, and gives them their endpoints.

use std::collections::BTreeSet;

/// Whether the shell itself runs etcdctl in this command, rather than another program running it
/// elsewhere.
pub(super) fn runs_etcdctl(command: &str) -> bool {
    command.match_indices("etcdctl ").any(|(at, _)| {
        command
            .get(..at)
            .is_some_and(|before| is_command_start(before) || ends_with_variable(before))
    })
}

/// Whether a new shell command starts after `before`.
fn is_command_start(before: &str) -> bool {
    let before = before.trim_end();
    before.is_empty() || before.ends_with([';', '|', '&', '(', '!']) || before.ends_with(" do")
}

/// Whether `before` ends with an `ETCDCTL_` variable assignment.
fn ends_with_variable(before: &str) -> bool {
    before.trim_end().rsplit([' ', '(']).next().is_some_and(|word| word.starts_with("ETCDCTL_"))
}

/// Turns `etcdctl defrag` into `ETCDCTL_ENDPOINTS=A etcdctl defrag`, for subcommands that begin
/// with `subcommand` and have no endpoint yet.
pub(super) fn with_url(command: &str, url: &str, subcommand: &str) -> String {
    let mut parts = command.split("etcdctl ");
    let mut out = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        if is_command_start(&out) && part.starts_with(subcommand) {
            out.push_str(&format!("ETCDCTL_ENDPOINTS={url} "));
        }
        out.push_str("etcdctl ");
        out.push_str(part);
    }
    out
}

/// Turns `ETCDCTL_ENDPOINTS=A,B etcdctl member list` into `etcdctl member list` if A and B are
/// exported, in any order.
pub(super) fn without_urls(command: &str, exported: &str) -> String {
    let all = |urls: &str| {
        urls.split(',')
            .map(|url| url.rsplit("//").next().unwrap_or(url).to_owned())
            .collect::<BTreeSet<_>>()
    };
    let mut parts = command.split("ETCDCTL_ENDPOINTS=");
    let mut out = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        match part.split_once(' ').filter(|(urls, _)| all(urls) == all(exported)) {
            Some((_, rest)) => out.push_str(rest),
            None => out.push_str(&format!("ETCDCTL_ENDPOINTS={part}")),
        }
    }
    out
}

#[test]
fn a_lone_endpoint_is_prefixed_to_each_command() {
    let with_url =
        |command| with_url(&crate::rules::with_endpoints_variable(command), "10.0.0.1:2379", "");
    assert_eq!(
        with_url("etcdctl member list"),
        "ETCDCTL_ENDPOINTS=10.0.0.1:2379 etcdctl member list"
    );
    assert_eq!(
        with_url("etcdctl --endpoints=a defrag; df"),
        "ETCDCTL_ENDPOINTS=a etcdctl defrag; df"
    );
    assert_eq!(
        with_url("etcdctl compact $(etcdctl x)"),
        "ETCDCTL_ENDPOINTS=10.0.0.1:2379 etcdctl compact $(ETCDCTL_ENDPOINTS=10.0.0.1:2379 etcdctl x)"
    );
}

#[test]
fn commands_do_not_repeat_exported_endpoints() {
    let exported = "https://10.0.0.1:2379,https://10.0.0.2:2379";
    let without = |command| without_urls(command, exported);
    assert_eq!(
        without(
            "ETCDCTL_ENDPOINTS=https://10.0.0.2:2379,https://10.0.0.1:2379 etcdctl member list"
        ),
        "etcdctl member list"
    );
    let of_one = "df; ETCDCTL_ENDPOINTS=https://10.0.0.2:2379 etcdctl defrag";
    assert_eq!(without(of_one), of_one);
}

#[test]
fn a_snapshot_is_taken_of_one_member() {
    let with_url =
        |command| with_url(&with_url(command, "a:2379", "snapshot "), "a:2379,b:2379", "");
    assert_eq!(
        with_url("etcdctl snapshot save x.db; etcdctl member list"),
        "ETCDCTL_ENDPOINTS=a:2379 etcdctl snapshot save x.db; ETCDCTL_ENDPOINTS=a:2379,b:2379 etcdctl member list"
    );
}

#[test]
fn a_shell_needs_etcdctl_only_where_it_runs_it_itself() {
    for own in [
        "etcdctl member list",
        "df -h; etcdctl alarm list",
        "for e in a b; do ETCDCTL_ENDPOINTS=$e etcdctl defrag; done",
    ] {
        assert!(runs_etcdctl(own), "{own}");
    }
    for other in
        ["docker exec etcd etcdctl defrag", "etcd-triage explain data.lost", "journalctl -u etcd"]
    {
        assert!(!runs_etcdctl(other), "{other}");
    }
}
