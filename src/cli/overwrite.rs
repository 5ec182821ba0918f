//! Detects an output file that would overwrite an input, which is often the only copy of the
//! evidence.

#![expect(
    clippy::disallowed_methods,
    reason = "the folders of the evidence are looked through here, and only the file that would be overwritten is opened"
)]

use std::{
    fs::{self, Metadata},
    io::{self, Read},
    os::unix::fs::{DirEntryExt, MetadataExt},
    path::{Path, PathBuf},
};

use serde::{Deserialize, Serialize};

use crate::analyze::{BEGINNING, is_report};

/// Identifies a file by device and inode, which are the same under all of its names.
#[derive(Clone, Copy, PartialEq, Eq, Deserialize, Serialize)]
pub(super) struct Identity {
    device: u64,
    inode: u64,
}

impl Identity {
    fn from_metadata(file: &Metadata) -> Self {
        Self { device: file.dev(), inode: file.ino() }
    }
}

/// Whether the file at `output` is one of the inputs, or is inside an input folder.
pub(super) fn is_input(output: &Path, read: &[&Path]) -> bool {
    // A missing file, a device or a pipe has no content to lose.
    let Some(file) = fs::metadata(output).ok().filter(Metadata::is_file) else { return false };
    // Allow `analyze DIR -o DIR/report.txt` to replace its own earlier report.
    if is_earlier_report(output) {
        return false;
    }
    let file = Identity::from_metadata(&file);
    read.iter().any(|path| {
        if *path == Path::new("-") { stdin() == Some(file) } else { contains_file(path, file) }
    })
}

/// Whether the file at `output` has content other than a report of this program.
pub(super) fn has_data(output: &Path) -> bool {
    fs::metadata(output).is_ok_and(|file| file.is_file() && file.len() > 0)
        && !is_earlier_report(output)
}

/// Returns the identity of the output file, or else of stdout.
pub(super) fn destination(output: Option<&Path>) -> Option<Identity> {
    let file = output.map_or_else(|| rustix::fs::fstat(io::stdout()), rustix::fs::stat).ok()?;
    Some(Identity { device: file.st_dev, inode: file.st_ino })
}

/// Whether `path` is a regular file with this identity.
pub(super) fn is_same(path: &Path, file: Option<Identity>) -> bool {
    fs::metadata(path).is_ok_and(|it| it.is_file() && Some(Identity::from_metadata(&it)) == file)
}

/// Whether a file begins like a report of this program, or like the lines of `--each`.
fn is_earlier_report(output: &Path) -> bool {
    let mut beginning = Vec::new();
    let read = fs::File::open(output)
        .and_then(|file| file.take(BEGINNING as u64).read_to_end(&mut beginning));
    let beginning = String::from_utf8_lossy(&beginning);
    let is_lines = beginning.starts_with("{\"given\":\"") && beginning.contains("\",\"exit\":");
    read.is_ok() && (is_lines || is_report(&beginning))
}

/// Returns the identity of stdin, which can be a file: `analyze - <c.log -o c.log`.
fn stdin() -> Option<Identity> {
    let file = rustix::fs::fstat(io::stdin()).ok()?;
    Some(Identity { device: file.st_dev, inode: file.st_ino })
}

/// Whether `path` is `file`, or a folder that contains it at any depth. Symlinks inside folders are
/// not followed, because the analysis does not follow them.
fn contains_file(path: &Path, file: Identity) -> bool {
    let Ok(top) = fs::metadata(path) else { return false };
    if !top.is_dir() {
        return Identity::from_metadata(&top) == file;
    }
    let mut folders: Vec<PathBuf> = vec![path.to_owned()];
    while let Some(folder) = folders.pop() {
        for child in fs::read_dir(folder).into_iter().flatten().flatten() {
            let Ok(kind) = child.file_type() else { continue };
            // Look up the device only if the inode matches.
            let is_same_file =
                || child.metadata().is_ok_and(|found| Identity::from_metadata(&found) == file);
            if kind.is_dir() {
                folders.push(child.path());
            } else if kind.is_file() && child.ino() == file.inode && is_same_file() {
                return true;
            }
        }
    }
    false
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::symlink;

    use super::*;

    #[test]
    fn an_input_is_recognized_under_any_name_and_at_any_depth() {
        let folder = tempfile::tempdir().unwrap();
        let at = |name: &str| folder.path().join(name);
        fs::create_dir_all(at("in/nodes/a")).unwrap();
        for name in ["in/nodes/a/etcd.log", "in/c.log", "beside.log"] {
            fs::write(at(name), "x").unwrap();
        }
        symlink(at("in/c.log"), at("link")).unwrap();
        fs::hard_link(at("in/nodes/a/etcd.log"), at("hard")).unwrap();
        let (whole, alone) = (at("in"), at("in/c.log"));
        for (output, read, expected) in [
            ("in/c.log", &whole, true),
            ("in/../in/c.log", &alone, true),
            ("link", &alone, true),
            ("hard", &whole, true),
            ("hard", &alone, false),
            ("beside.log", &whole, false),
            ("in/new.txt", &whole, false),
        ] {
            assert_eq!(
                is_input(&at(output), &[Path::new("/nowhere"), read]),
                expected,
                "{output} {}",
                read.display()
            );
        }
        fs::write(at("in/report.txt"), "OUTAGE: No quorum.\n\nImpact: All writes fail.\n").unwrap();
        assert!(!is_input(&at("in/report.txt"), &[&whole]), "an earlier report may be replaced");
        assert!(!is_input(Path::new("/dev/null"), &[Path::new("/dev/null")]));
    }
}
