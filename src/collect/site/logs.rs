//! Finds a host's log files: container logs, and syslog files for hosts without a journal.

use std::path::Path;

use super::files;
use crate::sort::StableSort;

/// The kubelet's log folder. It has a folder per pod, a subfolder per container and a file per
/// start.
pub(in crate::collect) const PODS: &str = "/var/log/pods";

/// The base names of syslog files.
pub(in crate::collect) const SYSLOG_NAMES: &[&str] = &["messages", "syslog", "daemon.log"];

/// The log files that etcd or its supervisor writes in older setups and guides.
pub(in crate::collect) const USUAL_ETCD_LOGS: &[&str] = &[
    "/var/log/etcd.log",
    "/var/log/etcd/etcd.log",
    "/var/log/upstart/etcd.log",
    "/var/log/supervisor/etcd.log",
];

/// The maximum number of files of one kind. The newest are kept.
pub(in crate::collect) const MAX_FILES: usize = 40;

/// Returns the logs of the containers called `name`, oldest first by file name:
/// `/var/log/pods/kube-system_etcd-a_…/etcd/0.log.20261122-160000.gz`.
pub(super) fn container_logs(root: &Path, name: &str) -> Vec<String> {
    let mut found = Vec::new();
    for pod in files::names(&files::under_root(root, PODS)) {
        // The folder is `NAMESPACE_POD_UID`, and a static pod is called `etcd-NODE`.
        let pod_matches = pod
            .split('_')
            .nth(1)
            .is_some_and(|pod| pod == name || pod.starts_with(&format!("{name}-")));
        for container in files::names(&files::under_root(root, &format!("{PODS}/{pod}"))) {
            if pod_matches && container == name {
                let folder = format!("{PODS}/{pod}/{container}");
                found.extend(
                    files::names(&files::under_root(root, &folder))
                        .into_iter()
                        .map(|file| format!("{folder}/{file}")),
                );
            }
        }
    }
    found.retain(|path| is_log(path));
    found.stable_sort_by_key(|path| rotation_order(path));
    newest(found)
}

/// Whether a container's log belongs to one of the static pods `others` rather than to `own`. The
/// kubelet appends the node to a pod's name, so `etcd-events-db-1` fits `etcd` too.
pub(super) fn is_of_other_pod(path: &str, own: Option<&str>, others: &[&str]) -> bool {
    let pod = path.split('_').nth(1).unwrap_or_default();
    let fit = |name: &str| pod.starts_with(&format!("{name}-")).then_some(name.len());
    others.iter().filter_map(|name| fit(name)).max() > own.and_then(fit)
}

/// Returns the syslog files, oldest first: `messages-20261115.gz`, `syslog.2.gz`, `syslog.1`,
/// `syslog`.
pub(super) fn system_logs(root: &Path) -> Vec<String> {
    let names = files::names(&files::under_root(root, "/var/log"));
    let Some(base) = SYSLOG_NAMES.iter().find(|base| names.iter().any(|name| name == *base)) else {
        return Vec::new();
    };
    let is_part = |name: &&String| {
        name.strip_prefix(base).is_some_and(|rest| {
            rest.is_empty()
                || rest.starts_with(['-', '.']) && rest.chars().any(|c| c.is_ascii_digit())
        })
    };
    let mut found: Vec<String> =
        names.iter().filter(is_part).map(|name| format!("/var/log/{name}")).collect();
    found.stable_sort_by_key(|path| rotation_order(path));
    newest(found)
}

/// Returns etcd's log files: the targets of its redirected output, the files in its settings, and
/// the usual ones.
pub(super) fn etcd_logs(
    root: &Path,
    output_files: &[String],
    outputs: Option<&str>,
    usual: &[&str],
) -> Vec<String> {
    let named = outputs
        .unwrap_or_default()
        .split(',')
        .map(str::trim)
        .filter(|name| name.starts_with('/'))
        .map(str::to_owned);
    let default_logs = usual.iter().map(|path| (*path).to_owned());
    let mut seen = std::collections::BTreeSet::new();
    let all = output_files.iter().cloned().chain(named).chain(default_logs);
    let is_file =
        |path: &String| !path.starts_with("/dev/") && files::exists(&files::under_root(root, path));
    all.filter(|path| is_file(path) && seen.insert(path.clone())).collect()
}

fn is_log(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or_default();
    name.contains(".log") && !name.ends_with(".tmp")
}

/// Returns a key that sorts rotated logs oldest first. In kubelet logs the number counts container
/// starts, and rotated parts have a date suffix. In syslog files a higher number is older, and
/// dates sort chronologically. A file with neither is the current one.
fn rotation_order(path: &str) -> (String, i64, String) {
    let (folder, name) = path.rsplit_once('/').unwrap_or_default();
    let name = name.strip_suffix(".gz").unwrap_or(name);
    if let Some((start, rest)) =
        name.split_once(".log").and_then(|(start, rest)| Some((start.parse::<i64>().ok()?, rest)))
    {
        let part = if rest.is_empty() { "~".to_owned() } else { rest.to_owned() };
        return (folder.to_owned(), start, part);
    }
    let digits = name.rsplit(['.', '-']).next().unwrap_or_default();
    match digits.parse::<i64>() {
        Ok(number) if digits.len() < 6 => (folder.to_owned(), -number, String::new()),
        Ok(date) => (folder.to_owned(), date - i64::from(i32::MAX), String::new()),
        Err(_) => (folder.to_owned(), i64::MAX, String::new()),
    }
}

fn newest(mut paths: Vec<String>) -> Vec<String> {
    let surplus = paths.len().saturating_sub(MAX_FILES);
    paths.split_off(surplus)
}

#[cfg(test)]
mod tests {
    use super::{super::made_up, *};

    fn made(paths: &[&str]) -> tempfile::TempDir {
        made_up::host(&[], &paths.iter().map(|path| (*path, "x\n")).collect::<Vec<_>>())
    }

    #[test]
    fn logs_of_a_container_are_found_in_the_order_in_which_they_were_written() {
        let root = made(&[
            "/var/log/pods/kube-system_etcd-db-1_77/etcd/1.log",
            "/var/log/pods/kube-system_etcd-db-1_77/etcd/0.log.20261122-160000.gz",
            "/var/log/pods/kube-system_etcd-db-1_77/etcd/0.log",
            "/var/log/pods/kube-system_etcd-db-1_77/etcd/0.log.20261121-160000.gz",
            "/var/log/pods/kube-system_kube-proxy-x_78/kube-proxy/0.log",
            "/var/log/pods/shop_etcdash_79/etcd/0.log",
        ]);
        let names: Vec<String> = container_logs(root.path(), "etcd")
            .iter()
            .map(|path| path.rsplit('/').next().unwrap().to_owned())
            .collect();
        assert_eq!(
            names,
            ["0.log.20261121-160000.gz", "0.log.20261122-160000.gz", "0.log", "1.log"]
        );
    }

    #[test]
    fn files_of_the_systems_logger_are_found_oldest_first() {
        let root = made(&[
            "/var/log/syslog",
            "/var/log/syslog.1",
            "/var/log/syslog.10.gz",
            "/var/log/syslog.2.gz",
            "/var/log/syslog-ng.conf",
        ]);
        assert_eq!(
            system_logs(root.path()),
            [
                "/var/log/syslog.10.gz",
                "/var/log/syslog.2.gz",
                "/var/log/syslog.1",
                "/var/log/syslog"
            ]
        );
        let root = made(&[
            "/var/log/messages",
            "/var/log/messages-20261115",
            "/var/log/messages-20261108.gz",
        ]);
        assert_eq!(
            system_logs(root.path()),
            ["/var/log/messages-20261108.gz", "/var/log/messages-20261115", "/var/log/messages"]
        );
    }

    #[test]
    fn configured_log_files_are_found_and_devices_are_skipped() {
        let root = made(&["/data/log/etcd.log", "/dev/stderr"]);
        let printed_to =
            ["/dev/null".to_owned(), "/data/log/etcd.log".to_owned(), "/gone.log".to_owned()];
        assert_eq!(
            etcd_logs(root.path(), &printed_to, Some("stderr,/data/log/etcd.log,/dev/stderr"), &[]),
            ["/data/log/etcd.log"]
        );
    }
}
