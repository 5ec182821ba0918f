//! Finds the files of sysstat and the logs of cron for a time range.

use std::{fs, os::unix::fs::MetadataExt};

use super::{Site, files};
use crate::sort::StableSort;

/// The folders of sysstat on Debian and on Red Hat.
pub(in crate::collect) const SAR_FOLDERS: [&str; 2] = ["/var/log/sysstat", "/var/log/sa"];

/// A file of sysstat is last written a day after its first sample, or an hour more.
pub(in crate::collect) const SAR_FILE_SECS: i64 = 25 * 3600;

/// Fourteen days touch fifteen daily files.
pub(in crate::collect) const MAX_DAYS: usize = 15;

impl Site {
    /// Returns the daily files of sysstat between two times in seconds, oldest first. Their names
    /// have only the day of the month, so the time of the last change tells which month it is.
    pub fn sar_files(&self, [from, to]: [i64; 2]) -> Vec<String> {
        let is_daily = |name: &String| {
            let date = name.strip_prefix("sa").unwrap_or_default();
            matches!(date.len(), 2 | 8) && date.bytes().all(|byte| byte.is_ascii_digit())
        };
        let paths = SAR_FOLDERS.iter().flat_map(|folder| {
            let names = files::names(&files::under_root(&self.root, folder));
            names.into_iter().filter(is_daily).map(move |name| format!("{folder}/{name}"))
        });
        self.changed_between(paths.collect(), from, to.saturating_add(SAR_FILE_SECS))
    }

    /// Returns cron's own logs since a time in seconds, or else the syslog files, oldest first.
    pub fn cron_logs(&self, from: i64) -> Vec<String> {
        let mut names = files::names(&files::under_root(&self.root, "/var/log"));
        let is_current = |name: &str| matches!(name, "cron" | "cron.log");
        if !names.iter().any(|name| is_current(name)) {
            return self.changed_between(self.system_logs(), from, i64::MAX);
        }
        names.retain(|name| {
            let is_rotated = name.starts_with("cron.") || name.starts_with("cron-");
            is_current(name) || is_rotated && name.contains(|c: char| c.is_ascii_digit())
        });
        let paths = names.iter().map(|name| format!("/var/log/{name}"));
        self.changed_between(paths.collect(), from, i64::MAX)
    }

    /// Keeps the readable files that were last changed between two times. Links are left out,
    /// because Debian gives each file of sysstat a second name.
    fn changed_between(&self, paths: Vec<String>, from: i64, to: i64) -> Vec<String> {
        let dated = paths.into_iter().filter_map(|path| {
            let file = files::under_root(&self.root, &path);
            let changed = fs::symlink_metadata(&file).ok().filter(fs::Metadata::is_file)?.mtime();
            ((from..=to).contains(&changed) && files::can_read(&file)).then_some((changed, path))
        });
        let mut dated: Vec<_> = dated.collect();
        dated.stable_sort();
        let surplus = dated.len().saturating_sub(MAX_DAYS);
        dated.into_iter().skip(surplus).map(|(_, path)| path).collect()
    }
}
