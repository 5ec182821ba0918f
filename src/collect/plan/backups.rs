//! Resolves the row of the plan table for the backups that the operator names.

use std::path::Path;

use super::{
    Options, Plan, Step, StepAction, file_name,
    table::{self, PlanValues},
};
use crate::collect::figures::{FILES, FileSource};

/// The length of a backup's name in the bundle. With its endings it stays within the 64 characters
/// that an imported bundle keeps of a name.
const MAX_NAME_CHARS: usize = 50;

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
    /// Adds the steps for backups, and moves the reading of etcd's files to the end: it may take
    /// all the time that is left, and would show in the samples of the disk's counters.
    pub fn add_backups(&mut self, files: &[String], options: &Options) {
        self.steps.extend(table::steps(options, &Backups(files)));
        self.steps.sort_by_key(|step| step.kind == FILES);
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
