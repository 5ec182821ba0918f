//! Groups etcd's own files into the data directories of members.

use std::collections::BTreeMap;

use super::files::{DataFile, FileRole};
use crate::{
    bundle::{Quote, Unread},
    catalog::{Release, release},
    facts::{Facts, MemberIndex, times::is_below},
    parse::etcdctl::Quoted,
    storage::figures::{DamageKind, Database, Id, RaftSnapshot},
    text::Untrusted,
};

/// Maximum number of data directories that are judged. They are compared in pairs.
const MAX_DATA_DIRS: usize = 64;

/// The files of one member.
#[derive(Clone, Debug, Default)]
pub struct DataDir {
    /// The member, if the files or their place tell.
    pub member: Option<MemberIndex>,
    /// The folder that holds the files, as cited.
    pub folder: Untrusted,
    /// The host on which they were collected, if the layout tells.
    pub node: Option<Untrusted>,
    /// `snap/db`.
    pub database: Option<DataFile>,
    /// The databases that were received from a leader.
    pub received: Vec<DataFile>,
    /// The files of the WAL, in order.
    pub wal: Vec<DataFile>,
    /// The `.snap` files, in order.
    pub snaps: Vec<DataFile>,
    /// Whether files of it may have been lost on the way, as in an archive that is cut off.
    pub may_lack_files: bool,
}

impl DataDir {
    /// Yields all its files, the WAL first.
    pub fn files(&self) -> impl Iterator<Item = &DataFile> {
        self.wal.iter().chain(&self.database).chain(&self.snaps).chain(&self.received)
    }

    /// Returns the id of the member that wrote the WAL.
    pub fn id(&self) -> Option<Id> {
        self.wal.iter().rev().find_map(|file| file.figures.wal.as_ref()?.value.member)
    }

    /// Returns the id of that member's cluster.
    pub fn cluster(&self) -> Option<Id> {
        self.wal.iter().rev().find_map(|file| file.figures.wal.as_ref()?.value.cluster)
    }

    /// Whether `collect` read it, which leaves out no file.
    pub fn is_collected(&self) -> bool {
        self.folder.raw().ends_with("files/member")
    }

    /// Returns the state in its database, if all of that was read and is sound. bbolt opens a file
    /// that has one valid meta page.
    pub fn sound_database(&self) -> Option<&Quoted<Database>> {
        let figures = &self.database.as_ref().filter(|file| file.is_read())?.figures;
        let is_sound = figures.damage.iter().all(|it| it.value.kind == DamageKind::OneMetaPage);
        figures.database.as_ref().filter(|database| is_sound && database.value.is_etcd)
    }

    /// Yields the raft snapshots of its sound `.snap` files.
    pub fn snap_files(&self) -> impl Iterator<Item = &Quoted<RaftSnapshot>> {
        self.snaps.iter().flat_map(|file| &file.figures.raft_snapshots)
    }

    /// Returns the cluster version that it stores, such as `[3, 5, 0]`.
    pub fn release(&self) -> Option<Release> {
        let stored = self.database.iter().filter_map(|file| file.figures.database.as_ref());
        let of_database = stored.filter_map(|it| it.value.cluster_version.as_deref());
        let of_snaps = self.snap_files().filter_map(|it| it.value.cluster_version.as_deref());
        of_snaps.chain(of_database).last().and_then(release)
    }

    /// Returns the line that shows the end of its log, or else the state of its database.
    pub fn quote(&self) -> Option<&Quote> {
        let of_wal = self.wal.iter().rev().find_map(|file| file.figures.wal.as_ref());
        let of_database = || self.sound_database().map(|it| &it.quote);
        let header = || self.files().next().map(|file| &file.figures.header.quote);
        of_wal.map(|it| &it.quote).or_else(of_database).or_else(header)
    }

    /// Whether a note concerns an archive around it, or a file of it that was not read at all.
    fn may_have_lost(&self, note: &Unread) -> bool {
        let (path, folder) = (note.path.raw().trim_end_matches('/'), self.folder.raw());
        if path.is_empty() || path == folder || is_below(folder, path) {
            return note.is_cut;
        }
        let is_own = ["wal", "snap"].iter().any(|name| {
            let own = format!("{folder}/{name}");
            let own = own.trim_start_matches('/');
            path == own || is_below(path, own)
        });
        is_own && note.may_contain_evidence() && self.files().all(|file| file.path() != path)
    }

    fn has_only_wal(&self) -> bool {
        self.files().count() == self.wal.len()
    }
}

impl Facts {
    /// Marks the data directories that may have had more files than were read.
    pub(crate) fn note_lost_files(&mut self, unread: &[Unread]) {
        for dir in &mut self.data_dirs {
            dir.may_lack_files = unread.iter().any(|note| dir.may_have_lost(note));
        }
    }

    /// Returns the lowest cluster version that a data directory stores.
    pub fn stored_release(&self) -> Option<Release> {
        self.data_dirs.iter().filter_map(DataDir::release).min()
    }
}

/// Groups files, which are sorted by path. A `db` beside WAL files becomes their member's database.
pub(in crate::facts) fn group(files: &mut [DataFile]) -> Vec<DataDir> {
    let is_wal = |file: &&DataFile| file.role == FileRole::Wal;
    let with_wal: Vec<Untrusted> =
        files.iter().filter(is_wal).map(|it| it.folder.clone()).collect();
    let mut by_folder: BTreeMap<Untrusted, DataDir> = BTreeMap::new();
    for file in files {
        if file.name.raw() == "db" && with_wal.contains(&file.folder) {
            file.role = FileRole::Database;
        }
        if matches!(file.role, FileRole::Backup | FileRole::Leftover) {
            continue;
        }
        let dir = by_folder.entry(file.folder.clone()).or_default();
        (dir.folder, dir.node) = (file.folder.clone(), file.node.clone());
        match file.role {
            FileRole::Database => dir.database = Some(file.clone()),
            FileRole::ReceivedDatabase => dir.received.push(file.clone()),
            FileRole::Wal => dir.wal.push(file.clone()),
            _ => dir.snaps.push(file.clone()),
        }
    }
    let mut dirs: Vec<DataDir> = by_folder.into_values().take(MAX_DATA_DIRS).collect();
    join_wal_dirs(&mut dirs);
    // A database that comes alone is judged as a backup.
    if matches!(&dirs[..], [dir] if dir.wal.is_empty() && !dir.is_collected()) {
        dirs.clear();
    }
    dirs
}

/// Joins each folder of `--wal-dir` with the data directory that lies nearest, if that holds both
/// ways. A WAL under `member` is in its usual place, so its database was not sent.
fn join_wal_dirs(dirs: &mut Vec<DataDir>) {
    let is_apart = |dir: &DataDir| dir.has_only_wal() && !dir.folder.raw().ends_with("member");
    let nearest = |to: &DataDir, is_wanted: &dyn Fn(&DataDir) -> bool| {
        let shared = |dir: &DataDir| {
            let parts = dir.folder.raw().split('/').zip(to.folder.raw().split('/'));
            parts.take_while(|(a, b)| a == b).count()
        };
        let wanted = || dirs.iter().enumerate().filter(|(_, dir)| is_wanted(dir));
        let most = wanted().map(|(_, dir)| shared(dir)).max()?;
        let mut found = wanted().filter(|(_, dir)| shared(dir) == most);
        found.next().filter(|_| found.next().is_none())
    };
    let pair = |(at, dir): (usize, &DataDir)| {
        let (to, data) = nearest(dir, &|other| other.wal.is_empty())?;
        (nearest(data, &is_apart)?.0 == at).then_some((at, to))
    };
    let pairs: Vec<(usize, usize)> = dirs.iter().enumerate().filter_map(pair).collect();
    for (from, to) in pairs {
        let wal = dirs.get_mut(from).map(|dir| std::mem::take(&mut dir.wal)).unwrap_or_default();
        if let Some(dir) = dirs.get_mut(to) {
            dir.wal = wal;
        }
    }
    dirs.retain(|dir| dir.files().next().is_some());
}
