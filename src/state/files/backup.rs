//! Decides whether a backup can be restored.

use std::{cmp::Reverse, collections::BTreeSet};

use jiff::Timestamp;

use crate::{
    bundle::Quote,
    facts::{DataFile, Facts, FileRole},
    sort::StableSort,
    storage::figures::{Damage, DamageKind, Database, FileKind, SnapshotHash, Unread},
    text::Untrusted,
};

/// Words in the name of a file that make it a backup of etcd, even if its content does not show it.
const BACKUP_NAMES: &[&str] = &["etcd", "snap", "backup"];

/// The state of a backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Condition<'f> {
    /// Its hash is right and all pages are sound.
    Sound,
    /// All pages are sound, but it has no hash that would show a changed value.
    NoHash,
    /// All pages are sound, but its hash is wrong.
    WrongHash,
    /// It is cut, or a page is damaged.
    Damaged(&'f Damage),
    /// It is no database of etcd.
    NotASnapshot,
    /// It was not read to its end. `None` means that its figures are incomplete.
    Unread(Option<Unread>),
}

/// A backup and its state.
#[derive(Clone, Copy, Debug)]
pub struct Backup<'f> {
    /// The file.
    pub file: &'f DataFile,
    /// Its state.
    pub condition: Condition<'f>,
    /// The line of its figures that shows the state.
    pub quote: &'f Quote,
}

impl<'f> Backup<'f> {
    /// Judges a file as a backup.
    pub fn of(file: &'f DataFile) -> Self {
        let figures = &*file.figures;
        let header = &figures.header;
        let with = |condition, quote| Self { file, condition, quote };
        if !file.is_read() {
            return with(Condition::Unread(header.value.unread), &header.quote);
        }
        if header.value.kind != FileKind::Database {
            return with(Condition::NotASnapshot, &header.quote);
        }
        // A cut comes first among the kinds, because it explains the pages that are missing.
        if let Some(damage) = figures.damage.iter().min_by_key(|damage| damage.value.kind) {
            return with(Condition::Damaged(&damage.value), &damage.quote);
        }
        let Some(database) = &figures.database else {
            return with(Condition::Unread(None), &header.quote);
        };
        let condition = match database.value.sha256 {
            SnapshotHash::Wrong => Condition::WrongHash,
            _ if !database.value.is_etcd => Condition::NotASnapshot,
            SnapshotHash::Missing => Condition::NoHash,
            SnapshotHash::Right => Condition::Sound,
        };
        with(condition, &database.quote)
    }

    /// Returns the verdict's name in JSON.
    pub fn verdict(&self) -> &'static str {
        match self.condition {
            Condition::Sound if self.packed().is_some() => "restorable-after-unpacking",
            Condition::Sound => "restorable",
            Condition::NoHash => "no-hash",
            Condition::WrongHash | Condition::Damaged(_) => "damaged",
            Condition::NotASnapshot => "not-a-snapshot",
            Condition::Unread(_) => "not-read",
        }
    }

    /// Returns the compression or archive around it.
    pub fn packed(&self) -> Option<&'f str> {
        self.file.figures.header.value.packed.as_deref()
    }

    /// Returns the state that it holds, if that could be read.
    pub fn database(&self) -> Option<&'f Database> {
        self.file.figures.database.as_ref().map(|it| &it.value).filter(|it| it.is_etcd)
    }

    /// Whether its keys can all be read, so that a restore without the hash check gets them.
    pub fn has_whole_tree(&self) -> bool {
        let is_outside = |kind| matches!(kind, DamageKind::FreeList | DamageKind::OneMetaPage);
        self.database().is_some()
            && self.file.figures.damage.iter().all(|damage| is_outside(damage.value.kind))
    }

    /// Returns the members of the cluster that wrote it, by name or else by id. A restore by etcd 3.4
    /// leaves former members in the bucket, so raft's own list decides where the file has one.
    pub fn member_names(&self) -> Vec<Untrusted> {
        let raft = self.database().filter(|database| !database.voters.is_empty());
        let is_current =
            |id| raft.is_none_or(|it| it.voters.contains(id) || it.learners.contains(id));
        let members = self.file.figures.members.iter().map(|member| &member.value);
        let names: BTreeSet<Untrusted> = members
            .filter(|member| is_current(&member.id))
            .map(|member| member.name.clone().unwrap_or_else(|| member.id.into()).into())
            .collect();
        names.into_iter().collect()
    }

    /// Returns the kinds of alarms that it stores.
    pub fn alarms(&self) -> Vec<Untrusted> {
        let alarms = self.file.figures.alarms.iter().map(|alarm| alarm.value.alarm.as_str());
        alarms.collect::<BTreeSet<_>>().into_iter().map(Untrusted::from).collect()
    }

    /// Returns the ids of its damaged pages, in ascending order.
    pub fn damaged_pages(&self) -> Vec<u64> {
        let pages = self.file.figures.damage.iter().filter_map(|damage| damage.value.page);
        pages.collect::<BTreeSet<_>>().into_iter().collect()
    }

    /// Returns the time of the newest write that a Kubernetes object records.
    pub fn newest_write(&self) -> Option<Timestamp> {
        Timestamp::from_second(self.database()?.newest_write_unix?).ok()
    }

    /// Returns the minor release of the cluster that wrote it, such as `(3, 5)`.
    pub fn release(&self) -> Option<(u32, u32)> {
        let database = self.database()?;
        let version = database.storage_version.as_ref().or(database.cluster_version.as_ref())?;
        let mut parts = version.split('.').map(str::parse);
        Some((parts.next()?.ok()?, parts.next()?.ok()?))
    }
}

/// Returns the backups in the evidence, the one with the highest revision first.
pub fn backups(facts: &Facts) -> Vec<Backup<'_>> {
    let files = facts.files.iter().filter(|file| is_backup(facts, file));
    let mut all: Vec<Backup<'_>> = files.map(Backup::of).collect();
    all.stable_sort_by_key(|it| (Reverse(it.database().map(|it| it.revision)), it.file.path()));
    all
}

fn is_backup(facts: &Facts, file: &DataFile) -> bool {
    match file.role {
        FileRole::Backup => {
            // A report of a whole host also has the bbolt files of containerd and other programs.
            let name = file.name.raw().to_ascii_lowercase();
            file.figures.database.as_ref().is_some_and(|database| database.value.is_etcd)
                || BACKUP_NAMES.iter().any(|word| name.contains(word))
                || file.folder.raw().ends_with("files/backup")
                || facts.entries == facts.files.len() as u64
        }
        // A member's database that was sent without its other files can only be restored.
        FileRole::Database => {
            facts.collections.is_empty()
                && facts.data_dirs.is_empty()
                && facts.files.iter().filter(|other| other.role == FileRole::Database).count() == 1
                && facts.files.iter().filter(|other| other.folder == file.folder).count() == 1
        }
        _ => false,
    }
}
