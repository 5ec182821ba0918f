//! Finds the data directory and log of an etcd that was started by hand and no longer runs. No
//! process, unit or configuration file names them, so they are recognised by their content.

#![expect(
    clippy::disallowed_methods,
    reason = "this is the door: folders are looked at here to find what etcd left"
)]

use std::{fs, io::Read, path::Path, time::SystemTime};

use super::files;

/// The file systems to search. Network file systems are excluded, because accessing one can hang.
pub(in crate::collect) const LOCAL_FILE_SYSTEMS: &[&str] =
    &["ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "jfs", "overlay", "tmpfs"];

/// The folders to search in addition to mount points.
pub(in crate::collect) const SEARCH_ROOTS: &[&str] =
    &["/", "/var/lib", "/data", "/srv", "/opt", "/home", "/root", "/mnt"];

/// Virtual file systems, which hold no data directories.
const EXCLUDED_ROOTS: &[&str] = &["/proc", "/sys", "/dev", "/run"];

/// The maximum number of folders to examine.
const MAX_FOLDERS: usize = 4_000;

/// Strings that appear near the start of an etcd log in every version and format, and rarely in
/// other logs.
pub(in crate::collect) const ETCD_LOG_MARKERS: &[&str] =
    &["etcdmain", "etcdserver", "etcd-version"];

/// The number of bytes searched for those markers.
const HEAD_BYTES: u64 = 16 * 1024;

/// Returns the most recently written data directory, at most two levels below a mount point or a
/// search root.
pub(super) fn data_dir(root: &Path) -> Option<String> {
    let mounts = files::text(&files::under_root(root, "/proc/self/mounts")).unwrap_or_default();
    let mounts = mounts.lines().filter_map(|line| {
        let mut words = line.split(' ').skip(1);
        Some((words.next()?.to_owned(), LOCAL_FILE_SYSTEMS.contains(&words.next()?)))
    });
    let (of_disks, others): (Vec<_>, Vec<_>) =
        mounts.partition(|(place, is_disk)| *is_disk && !is_excluded(place));
    let tops = SEARCH_ROOTS
        .iter()
        .map(|top| (*top).to_owned())
        .chain(of_disks.into_iter().map(|(place, _)| place));
    let mut open: Vec<(String, u8)> =
        tops.map(|top| (top.trim_end_matches('/').to_owned(), 2)).collect();
    let (mut seen, mut found) = (std::collections::BTreeSet::new(), Vec::new());
    while let Some((folder, deeper)) = open.pop() {
        if !seen.insert((folder.clone(), deeper)) || seen.len() > MAX_FOLDERS {
            continue;
        }
        let wal = files::under_root(root, &format!("{folder}/member/wal"));
        if let Some(at) = modified_time(&wal).filter(|_| wal.is_dir()) {
            found.push((at, folder));
        } else if deeper > 0 {
            let path = files::under_root(root, &folder);
            // Do not even `stat` excluded mounts: that can hang too.
            let is_other =
                |path: &String| is_excluded(path) || others.iter().any(|(place, _)| place == path);
            let inner = files::names(&path)
                .into_iter()
                .map(|name| format!("{folder}/{name}"))
                .filter(|path| !is_other(path));
            open.extend(
                inner
                    .filter(|path| is_folder(&files::under_root(root, path)))
                    .map(|path| (path, deeper - 1)),
            );
        }
    }
    found.into_iter().max().map(|(_, folder)| folder)
}

/// Returns the etcd log next to or inside a data directory. Prefers one named after the directory,
/// then the most recently written.
pub(super) fn log(root: &Path, data_dir: &str) -> Option<String> {
    let data_dir = data_dir.trim_end_matches('/');
    let (above, own) = data_dir.rsplit_once('/')?;
    let own = own.trim_end_matches(".etcd");
    let of_folder = |folder: &str| {
        let names = files::names(&files::under_root(root, folder)).into_iter();
        let is_log =
            |name: &String| name.contains(".log") && !name.ends_with(".gz") || name == "nohup.out";
        names.filter(is_log).map(|name| format!("{folder}/{name}")).collect::<Vec<_>>()
    };
    let all = of_folder(above)
        .into_iter()
        .chain(of_folder(data_dir))
        .filter(|path| is_etcd_log(&files::under_root(root, path)));
    let named = |path: &String| path.rsplit('/').next().is_some_and(|name| name.contains(own));
    all.max_by_key(|path| (named(path), modified_time(&files::under_root(root, path))))
}

fn is_excluded(path: &str) -> bool {
    EXCLUDED_ROOTS.iter().any(|top| {
        path.strip_prefix(top).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    })
}

fn is_folder(path: &Path) -> bool {
    // Do not follow links; their targets are reached by their real paths.
    fs::symlink_metadata(path).is_ok_and(|metadata| metadata.is_dir())
}

fn modified_time(path: &Path) -> Option<SystemTime> {
    fs::metadata(path).ok()?.modified().ok()
}

fn is_etcd_log(file: &Path) -> bool {
    if !fs::metadata(file).is_ok_and(|metadata| metadata.is_file()) {
        return false;
    }
    let mut head = Vec::new();
    let read = fs::File::open(file).and_then(|open| open.take(HEAD_BYTES).read_to_end(&mut head));
    read.is_ok()
        && ETCD_LOG_MARKERS
            .iter()
            .any(|word| memchr::memmem::find(&head, word.as_bytes()).is_some())
}

#[cfg(test)]
mod tests {
    use super::{super::made_up, *};

    #[test]
    fn data_and_log_of_a_manually_started_etcd_are_found_on_a_separate_disk() {
        let log_of_etcd = "{\"msg\":\"x\",\"etcd-version\":\"3.5.16\"}\n";
        let files = [
            (
                "/proc/self/mounts",
                "/dev/sda1 / ext4 rw 0 0\nnas:/x /mnt/nas nfs rw 0 0\n/dev/sdb1 /disks/b/c xfs rw 0 0\n",
            ),
            ("/disks/b/c/etcd/db-1.log", log_of_etcd),
            ("/disks/b/c/etcd/db-2.log", log_of_etcd),
            ("/disks/b/c/etcd/db-1-backup.log", "copied\n"),
            ("/disks/b/c/etcd/db-1.etcd/member/wal/0.wal", ""),
        ];
        assert_eq!(data_dir(made_up::host(&[], &files[..4]).path()), None);
        let root = made_up::host(&[], &files);
        let found = data_dir(root.path()).unwrap();
        assert_eq!(found, "/disks/b/c/etcd/db-1.etcd");
        assert_eq!(log(root.path(), &found).as_deref(), Some("/disks/b/c/etcd/db-1.log"));
        assert_eq!(log(root.path(), "/var/lib/etcd"), None);
    }
}
