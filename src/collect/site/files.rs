//! Reads small host files, such as settings and `/proc` entries, up to a size limit.

#![expect(
    clippy::disallowed_methods,
    reason = "this is the door: files of the host are read here to find etcd"
)]

use std::{
    fs::{self, File},
    io::Read,
    path::{Path, PathBuf},
};

use crate::sort::StableSort;

/// The number of bytes that are read of a file with settings.
pub(in crate::collect) const MAX_FILE_BYTES: u64 = 256 * 1024;

/// Returns the text of a readable file. Reads only regular files, which include those in `/proc`,
/// because a pipe might never end.
pub(super) fn text(path: &Path) -> Option<String> {
    text_up_to(path, MAX_FILE_BYTES)
}

/// Returns the text of a table of mounts, which has several long lines for each container.
pub(super) fn long_text(path: &Path) -> Option<String> {
    text_up_to(path, 16 * MAX_FILE_BYTES)
}

fn text_up_to(path: &Path, max_bytes: u64) -> Option<String> {
    if !fs::metadata(path).ok()?.is_file() {
        return None;
    }
    let mut bytes = Vec::new();
    File::open(path).ok()?.take(max_bytes).read_to_end(&mut bytes).ok()?;
    Some(String::from_utf8_lossy(&bytes).into_owned())
}

/// Resolves an absolute path under `root`.
pub(super) fn under_root(root: &Path, path: &str) -> PathBuf {
    root.join(path.trim_start_matches('/'))
}

/// The names in a folder, sorted.
pub(super) fn names(folder: &Path) -> Vec<String> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let mut names: Vec<String> =
        entries.filter_map(|entry| entry.file_name().into_string().ok()).collect();
    names.stable_sort();
    names
}

/// Whether `path` exists.
pub(super) fn exists(path: &Path) -> bool {
    fs::metadata(path).is_ok()
}

/// Whether a file can be opened for reading.
pub(super) fn can_read(path: &Path) -> bool {
    File::open(path).is_ok()
}

/// Whether opening a file fails for lack of permission.
pub(super) fn is_denied(path: &Path) -> bool {
    File::open(path).is_err_and(|error| error.kind() == std::io::ErrorKind::PermissionDenied)
}

/// Whether reading a symbolic link fails for lack of permission.
pub(super) fn is_hidden(link: &Path) -> bool {
    fs::read_link(link).is_err_and(|error| error.kind() == std::io::ErrorKind::PermissionDenied)
}
