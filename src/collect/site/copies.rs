//! Finds the member's own folder and other data of etcd near it, which may be its old data.

use std::{
    collections::BTreeSet,
    fs,
    path::PathBuf,
    sync::mpsc::{Sender, channel},
    time::Duration,
};

use super::{DATA_DIRS, Place, Site, files, instance::RANCHER, mounts::Mounts};
use crate::collect::row::clock;

/// The number of entries of one folder that are looked at.
pub(in crate::collect) const MAX_ENTRIES: usize = 200;

/// The number of folders like `member` that are reported.
pub(in crate::collect) const MAX_FOLDERS: usize = 16;

/// The time after which the search is given up, because the disk hangs.
const TIMEOUT: Duration = Duration::from_secs(5);

/// The format in which `stat` describes each file. The device and inode show if two paths lead to
/// the same folder.
pub(in crate::collect) const STAT_FORMAT: &str = "born %w, written %y, %s bytes, file %d/%i, %n";

impl Site {
    /// Returns the member's folder `member` and others like it, each followed by its database and
    /// its first and last WAL file. Looks in and beside the data directory, the path that etcd's
    /// flag names, and the platform's default.
    pub(in crate::collect) fn data_files(&self, place: &Place) -> Vec<String> {
        if !place.named.starts_with('/') {
            return Vec::new();
        }
        let (found, paths) = channel();
        let mounts = Mounts::of(&self.root, "self");
        let mut search = Search { root: self.root.clone(), mounts, seen: BTreeSet::new(), found };
        let place = place.clone();
        std::thread::spawn(move || search.around(&place));
        let until = clock() + TIMEOUT;
        let next = || paths.recv_timeout(until.saturating_duration_since(clock())).ok();
        std::iter::from_fn(next).collect()
    }
}

struct Search {
    root: PathBuf,
    mounts: Mounts,
    /// The folders that were reported.
    seen: BTreeSet<String>,
    found: Sender<String>,
}

impl Search {
    fn around(&mut self, place: &Place) {
        if let Some(own) = &place.readable {
            self.take(&format!("{}/member", own.trim_end_matches('/')));
        }
        let is_of_rancher = place.named.ends_with("/server/db/etcd");
        let is_default = |dir: &&str| dir.starts_with(RANCHER) == is_of_rancher;
        let defaults = DATA_DIRS.iter().copied().filter(is_default);
        let tops = place.on_host.as_deref().into_iter().chain([place.named.as_str()]);
        for top in tops.chain(defaults) {
            let top = self.mounts.resolved(&self.root, top);
            let (above, _) = top.rsplit_once('/').unwrap_or_default();
            self.look_at(&top, true);
            for beside in self.folders_in(above) {
                let name = beside.rsplit('/').next().unwrap_or_default();
                self.look_at(&beside, name.contains("etcd") || beside.starts_with(&top));
            }
        }
    }

    /// Looks at a folder and its `member` and, if `is_deep`, at the same in each folder in it.
    fn look_at(&mut self, folder: &str, is_deep: bool) {
        self.take(folder);
        self.take(&format!("{folder}/member"));
        for inner in if is_deep { self.folders_in(folder) } else { Vec::new() } {
            self.look_at(&inner, false);
        }
    }

    fn folders_in(&self, folder: &str) -> Vec<String> {
        let names = files::names(&files::under_root(&self.root, folder)).into_iter();
        let names = names.filter(|name| !name.starts_with('.')).take(MAX_ENTRIES);
        let is_folder = |path: &String| {
            !self.mounts.is_remote(path)
                && !path.contains('\n')
                && fs::symlink_metadata(files::under_root(&self.root, path))
                    .is_ok_and(|metadata| metadata.is_dir())
        };
        names.map(|name| format!("{folder}/{name}")).filter(is_folder).collect()
    }

    /// Reports a folder if it has a database or a WAL.
    fn take(&mut self, folder: &str) {
        if self.seen.len() >= MAX_FOLDERS || self.seen.contains(folder) {
            return;
        }
        let mut wal = files::names(&files::under_root(&self.root, &format!("{folder}/wal")));
        wal.retain(|name| name.ends_with(".wal"));
        let ends = wal.first().into_iter().chain(wal.last().filter(|_| wal.len() > 1));
        let database = Some(format!("{folder}/snap/db"))
            .filter(|path| files::under_root(&self.root, path).is_file());
        let paths: Vec<String> =
            database.into_iter().chain(ends.map(|name| format!("{folder}/wal/{name}"))).collect();
        if !paths.is_empty() {
            self.seen.insert(folder.to_owned());
            for path in std::iter::once(folder.to_owned()).chain(paths) {
                // The receiver is gone if the search timed out.
                let _ = self.found.send(path);
            }
        }
    }
}
