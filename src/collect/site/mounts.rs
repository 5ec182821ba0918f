//! Reads the mounts of the host and of a process, and the mounts that the host's files configure.

use std::{collections::VecDeque, fs, path::Path};

use super::{
    LOCAL_FILE_SYSTEMS, files,
    places::{UNIT_FOLDERS, text},
};

/// The number of symbolic links that Linux follows in one path (`MAXSYMLINKS`).
const MAX_LINKS: usize = 40;

/// A line of `/proc/PID/mountinfo`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Mount {
    device: String,
    /// The folder of the file system that is mounted: `/`, except for a bind mount.
    folder: String,
    /// The place at which it is mounted.
    pub point: String,
    kind: String,
}

impl Mount {
    /// Whether its files are lost at the next boot.
    pub(super) fn is_in_memory(&self) -> bool {
        matches!(self.kind.as_str(), "tmpfs" | "ramfs")
    }
}

/// The mounts that one process sees.
#[derive(Clone, Debug, Default)]
pub(super) struct Mounts(Vec<Mount>);

impl Mounts {
    /// Reads the mounts of a process, given by its id or as `self`.
    pub(super) fn of(root: &Path, process: &str) -> Self {
        let path = files::under_root(root, &format!("/proc/{process}/mountinfo"));
        let mount = |line: &str| {
            let mut words = line.split(' ').skip(2);
            let (device, folder, point) = (words.next()?, words.next()?, words.next()?);
            let kind = words.skip_while(|word| *word != "-").nth(1)?.to_owned();
            let (folder, point) = (with_spaces(folder), with_spaces(point));
            Some(Mount { device: device.to_owned(), folder, point, kind })
        };
        Self(files::long_text(&path).unwrap_or_default().lines().filter_map(mount).collect())
    }

    /// Returns the mount that holds a path. A later mount hides an earlier one at the same place.
    pub(super) fn holding(&self, path: &str) -> Option<&Mount> {
        let above = self.0.iter().filter(|mount| below(&mount.point, path).is_some());
        above.max_by_key(|mount| mount.point.len())
    }

    /// Whether a process with these mounts has another root folder than one with `other`.
    pub(super) fn has_other_root(&self, other: &Self) -> bool {
        let top =
            |mounts: &Self| mounts.holding("/").map(|it| (it.device.clone(), it.folder.clone()));
        top(self) != top(other)
    }

    /// Returns the path among these mounts of `path`, which another process sees in `mount`. A
    /// folder can be mounted in several places; its path in that process is preferred.
    pub(super) fn path_of(&self, mount: &Mount, path: &str) -> Option<String> {
        let stored = joined(&mount.folder, below(&mount.point, path)?);
        let visible = |own: &Mount| {
            let path = joined(&own.point, below(&own.folder, &stored)?);
            (self.holding(&path) == Some(own)).then_some(path)
        };
        // The kernel marks a folder that was deleted while it was mounted.
        let is_there = !mount.folder.ends_with("//deleted");
        let alike = self.0.iter().filter(|own| is_there && own.device == mount.device);
        let paths: Vec<String> = alike.filter_map(visible).collect();
        paths.iter().find(|own| *own == path).or(paths.first()).cloned()
    }

    /// Whether a file server or an automounter is mounted at a path. Looking at it can hang.
    pub(super) fn is_remote(&self, path: &str) -> bool {
        let is_local = |mount: &Mount| LOCAL_FILE_SYSTEMS.contains(&mount.kind.as_str());
        self.0.iter().any(|mount| mount.point == path && !is_local(mount))
    }

    /// Follows the symbolic links in a path below `top`, even if their targets are missing, as they
    /// are when a disk is not mounted.
    pub(super) fn resolved(&self, top: &Path, path: &str) -> String {
        let mut open: VecDeque<String> = path.split('/').map(str::to_owned).collect();
        let (mut done, mut links) = (String::new(), 0);
        while let Some(part) = open.pop_front() {
            match part.as_str() {
                "" | "." => continue,
                ".." => {
                    done.truncate(done.rfind('/').unwrap_or_default());
                    continue;
                }
                _ => {}
            }
            let next = format!("{done}/{part}");
            if self.is_remote(&next) {
                links = MAX_LINKS;
            }
            let link = (links < MAX_LINKS).then(|| fs::read_link(files::under_root(top, &next)));
            let Some(Ok(target)) = link else {
                done = next;
                continue;
            };
            links += 1;
            if target.is_absolute() {
                done.clear();
            }
            target.to_string_lossy().rsplit('/').for_each(|part| open.push_front(part.to_owned()));
        }
        if done.is_empty() { "/".to_owned() } else { done }
    }

    /// Returns the mount point, and the file that configures it, of a mount that would hold `path`
    /// if it were mounted.
    pub(super) fn missing_above(&self, root: &Path, path: &str) -> Option<(String, String)> {
        let mounted = &self.holding(path)?.point;
        let points = configured(root).into_iter().map(|(at, by)| (self.resolved(root, &at), by));
        let is_missing = |at: &str| at.len() > mounted.len() && below(at, path).is_some();
        points.filter(|(at, _)| is_missing(at)).min_by_key(|(at, _)| path.len() - at.len())
    }
}

/// Returns the mount points in fstab and in mount units, each with its file. Sources and options
/// are not kept, since they can hold passwords. A tmpfs holds no old data.
fn configured(root: &Path) -> Vec<(String, String)> {
    let of_line = |line: &str| {
        let mut words = line.split_whitespace();
        words.next().filter(|source| !source.starts_with('#'))?;
        let point = with_spaces(words.next()?);
        (words.next() != Some("tmpfs")).then(|| (point, "/etc/fstab".to_owned()))
    };
    let mut points: Vec<_> = text(root, "/etc/fstab").lines().filter_map(of_line).collect();
    for folder in UNIT_FOLDERS {
        let names = files::names(&files::under_root(root, folder)).into_iter();
        for path in names.filter(|it| it.ends_with(".mount")).map(|it| format!("{folder}/{it}")) {
            let text = text(root, &path);
            let value = |key: &str| text.lines().find_map(|line| line.trim().strip_prefix(key));
            let point = value("Where=").filter(|_| value("Type=") != Some("tmpfs"));
            points.extend(point.map(|point| (point.to_owned(), path.clone())));
        }
    }
    points.retain(|(point, _)| point.starts_with('/'));
    points
}

/// Returns the rest of `path` if it is `folder` or lies in it: empty, or starting with a slash.
pub(super) fn below<'p>(folder: &str, path: &'p str) -> Option<&'p str> {
    let rest = path.strip_prefix(folder.trim_end_matches('/'))?;
    (rest.is_empty() || rest.starts_with('/')).then(|| rest.trim_end_matches('/'))
}

/// Appends the result of [`below`] to a folder.
pub(super) fn joined(folder: &str, rest: &str) -> String {
    let path = format!("{}{rest}", folder.trim_end_matches('/'));
    if path.is_empty() { "/".to_owned() } else { path }
}

/// Decodes the spaces in a path of mountinfo or fstab.
fn with_spaces(path: &str) -> String {
    path.replace("\\040", " ")
}
