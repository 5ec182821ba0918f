//! Resolves the row of the plan table for the backups that the operator names.

use std::{path::Path, time::Duration};

use super::{
    Options, Plan, Site, Step, StepAction, file_name,
    table::{self, PlanValues},
};
use crate::{
    collect::figures::{BackupFolders, FILES, FileSource, SHARED_FOLDER},
    sort::StableSort,
};

/// The length of a backup's name in the bundle. With its endings it stays within the 64 characters
/// that an imported bundle keeps of a name.
const MAX_NAME_CHARS: usize = 50;

/// The folders into which k3s, RKE2, RKE and OpenShift's documented command save snapshots.
pub(in crate::collect) const PLATFORM_FOLDERS: [&str; 4] = [
    "/var/lib/rancher/k3s/server/db/snapshots",
    "/var/lib/rancher/rke2/server/db/snapshots",
    "/opt/rke/etcd-snapshots",
    "/home/core/assets/backup",
];

/// The largest snapshot that is read without `--backup-dir` or `--deep`. It takes a few seconds.
const MAX_UNASKED_BYTES: u64 = 256 << 20;

/// The timeout for a snapshot that the operator asked for, as for `--snapshot`.
const ASKED_TIMEOUT: Duration = Duration::from_secs(3600);

/// Returns the folders of snapshots that this host has.
fn platform_folders(site: &Site) -> Vec<String> {
    let is_of_etcd =
        |entry: std::fs::DirEntry| entry.file_name().to_string_lossy().contains("etcd");
    #[expect(clippy::disallowed_methods, reason = "the plan depends on the folders of this host")]
    let has_shared = std::fs::read_dir(SHARED_FOLDER)
        .is_ok_and(|entries| entries.flatten().take(10_000).any(is_of_etcd));
    // A configured folder may be on a server that hangs, so only the reading thread touches it.
    let mut folders = site.snapshot_folders();
    let usual = PLATFORM_FOLDERS.into_iter().map(|folder| site.moved(folder));
    folders.extend(usual.filter(|folder| Path::new(folder).is_dir()));
    folders.extend(has_shared.then(|| SHARED_FOLDER.to_owned()));
    folders.stable_sort();
    folders.dedup();
    folders
}

impl PlanValues for BackupFolders {
    fn values(&self, name: &str, _: &str) -> Vec<String> {
        self.folders.first().filter(|_| name == "last_backup").cloned().into_iter().collect()
    }

    fn set_action(&self, step: &mut Step, _: &str, _: &str, _: Vec<String>) {
        step.action = StepAction::Figures(FileSource::LastBackup(self.clone()));
    }
}

struct Backups<'a>(&'a [String]);

impl PlanValues for Backups<'_> {
    fn values(&self, name: &str, item: &str) -> Vec<String> {
        match name {
            "backup_file" => self.0.to_vec(),
            "backup_name" => {
                let name = Path::new(item).file_name().unwrap_or_default().to_string_lossy();
                vec![file_name(&name).chars().take(MAX_NAME_CHARS).collect()]
            }
            _ => Vec::new(),
        }
    }

    fn set_action(&self, step: &mut Step, item: &str, _: &str, _: Vec<String>) {
        step.action = StepAction::Figures(FileSource::Backup(item.to_owned()));
    }
}

impl Plan {
    /// Adds the step for the newest snapshot in the given folder, or else in the platform's.
    pub fn add_last_backup(&mut self, site: &Site, options: &Options) {
        let is_local = self.steps.iter().any(|step| step.kind == "host" && step.node.is_none());
        let folders = match &options.backup_dir {
            Some(folder) => vec![folder.clone()],
            None if is_local => platform_folders(site),
            None => return,
        };
        let is_given = options.backup_dir.is_some();
        let is_asked = is_given || options.deep;
        let max_bytes = if is_asked { u64::MAX } else { MAX_UNASKED_BYTES };
        for mut step in table::steps(options, &BackupFolders { folders, max_bytes, is_given }) {
            step.timeout = if is_asked { ASKED_TIMEOUT } else { step.timeout };
            self.steps.push(step);
        }
    }

    /// Adds the steps for backups, and moves the reading of etcd's files to the end: it may take
    /// all the time that is left, and would show in the samples of the disk's counters.
    pub fn add_backups(&mut self, files: &[String], options: &Options) {
        self.steps.extend(table::steps(options, &Backups(files)));
        self.steps.stable_sort_by_key(|step| step.kind == FILES);
    }

    /// Whether the plan has a data directory with a member in it. Packages leave an empty one on
    /// hosts that have only etcdctl.
    pub fn has_data_dir(&self) -> bool {
        let is_member = |step: &Step| match &step.action {
            StepAction::Figures(FileSource::Member(folders)) => {
                // Without root, a folder that cannot be entered may well have a member.
                let member = std::path::Path::new(&folders.data).join("member");
                member.try_exists().unwrap_or(true)
            }
            _ => false,
        };
        self.steps.iter().any(is_member)
    }

    /// Returns an empty plan, for a host that has backups and no etcd.
    pub fn backups_only() -> Self {
        let found = "this host: no etcd is found here, so only the backup is read";
        Self { found: vec![found.to_owned()], ..Self::default() }
    }
}
