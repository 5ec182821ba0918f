//! The folder of a ring, and the names of the files that belong to it.
//!
//! All files are reached through the open folder and never through a link, so nobody can redirect
//! a recorder that runs as root.

use std::{
    fs::{DirBuilder, File},
    io,
    os::{fd::OwnedFd, unix::fs::DirBuilderExt},
    path::{Path, PathBuf},
};

use jiff::{Timestamp, civil::DateTime, tz::TimeZone};
use rustix::{
    fs::{self, AtFlags, Dir, FileType, FlockOperation, Mode, OFlags, Stat},
    io::Errno,
    process::geteuid,
};

use super::RingError;
use crate::{collect::budget::spare_bytes, sort::StableSort};

/// The default folder of root.
pub(in crate::collect) const FOLDER_OF_ROOT: &str = "/var/lib/etcd-triage-watch";

/// The default folder of any user, before the user's id. Unlike `/tmp`, it survives a reboot.
pub(in crate::collect) const FOLDER_OF_USER: &str = "/var/tmp/etcd-triage-watch-";

const TIME_FORMAT: &str = "%Y%m%dT%H%M%SZ";

/// Returns the folders in which this user's recorder writes unless it is told otherwise.
pub fn default_folders() -> Vec<PathBuf> {
    folders_of(geteuid().as_raw())
}

/// Returns the default folder that already has a ring, else one on another disk than etcd's data.
pub fn default_folder(data_dir: Option<&Path>) -> PathBuf {
    let disk_of = |path: &Path| fs::stat(path).ok().map(|stat| stat.st_dev);
    let of_etcd = data_dir.and_then(disk_of);
    let rank = |folder: &PathBuf| {
        let own = Folder::open(folder).ok().filter(Folder::is_mine);
        let parent = folder.parent().unwrap_or(folder);
        // Another user may have taken the name in `/var/tmp`.
        let is_free =
            fs::lstat(folder).is_err() && fs::access(parent, fs::Access::WRITE_OK).is_ok();
        let is_usable = own.is_some() || is_free;
        (own.is_none_or(|own| own.list().is_empty()), !is_usable, disk_of(parent) == of_etcd)
    };
    default_folders().into_iter().min_by_key(rank).unwrap_or_default()
}

pub(super) fn folders_of(uid: u32) -> Vec<PathBuf> {
    let of_root = (uid == 0).then(|| FOLDER_OF_ROOT.into());
    of_root.into_iter().chain([format!("{FOLDER_OF_USER}{uid}").into()]).collect()
}

/// The kind of a file in a ring.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    /// A recording as text.
    Plain,
    /// A finished recording. It is only known to be whole once the plain one is gone.
    Gzipped,
    /// A gzipped capture.
    Capture {
        /// How bad the moment was.
        severity: u64,
    },
}

/// The name of a file of a ring. Names sort by age.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Name {
    /// The beginning, in seconds since 1970.
    pub at_secs: i64,
    pub kind: Kind,
}

impl Name {
    /// Accepts only names that [`Self::text`] gives.
    fn parse(text: &str) -> Option<Self> {
        let (time, ending) = text.strip_prefix("ring-")?.split_once('.')?;
        let time = TimeZone::UTC.to_timestamp(DateTime::strptime(TIME_FORMAT, time).ok()?).ok()?;
        let kind = match ending {
            "recording" => Kind::Plain,
            "recording.gz" => Kind::Gzipped,
            _ => Kind::Capture { severity: ending.strip_suffix(".capture.gz")?.parse().ok()? },
        };
        Some(Self { at_secs: time.as_second(), kind }).filter(|name| name.text() == text)
    }

    pub(super) fn text(self) -> String {
        let time = self.time();
        match self.kind {
            Kind::Plain => format!("ring-{time}.recording"),
            Kind::Gzipped => format!("ring-{time}.recording.gz"),
            Kind::Capture { severity } => format!("ring-{time}.{severity}.capture.gz"),
        }
    }

    /// Returns the file's name in a bundle.
    pub(super) fn in_bundle(self) -> String {
        let time = self.time();
        if self.is_capture() { format!("{time}.txt") } else { format!("watch-{time}.recording") }
    }

    pub(super) fn time(self) -> String {
        Timestamp::from_second(self.at_secs).unwrap_or_default().strftime(TIME_FORMAT).to_string()
    }

    pub(super) fn is_capture(self) -> bool {
        matches!(self.kind, Kind::Capture { .. })
    }

    pub(super) fn with_kind(self, kind: Kind) -> Self {
        Self { kind, ..self }
    }
}

/// A file of a ring.
#[derive(Clone, Copy, Debug)]
pub(super) struct Listed {
    pub name: Name,
    /// The space that it takes on the disk.
    pub bytes: u64,
    /// Its length, without the space that is allocated ahead.
    pub length: u64,
}

/// An open folder in which only its owner can create files.
#[derive(Debug)]
pub(super) struct Folder {
    pub path: PathBuf,
    fd: OwnedFd,
    pub owner: u32,
}

impl Folder {
    /// Opens an existing folder.
    pub(super) fn open(path: &Path) -> Result<Self, RingError> {
        // A slash at the end would make the kernel follow a link.
        let path: PathBuf = path.components().collect();
        let refused = |why| RingError::Unsafe { folder: path.clone(), why };
        let failed = |why: Errno| RingError::Io { folder: path.clone(), why: why.into() };
        let flags = OFlags::DIRECTORY | OFlags::NOFOLLOW | OFlags::CLOEXEC;
        let fd = match fs::open(&path, flags, Mode::empty()) {
            Err(_) if path.is_symlink() => return Err(refused("it is a symbolic link")),
            opened => opened.map_err(failed)?,
        };
        let stat = fs::fstat(&fd).map_err(failed)?;
        if Mode::from_raw_mode(stat.st_mode).intersects(Mode::WGRP | Mode::WOTH) {
            return Err(refused("other users can write to it"));
        }
        Ok(Self { path, fd, owner: stat.st_uid })
    }

    /// Opens a folder of this user for writing, and creates it if it is missing.
    pub(super) fn create(path: &Path) -> Result<Self, RingError> {
        let created = DirBuilder::new().mode(0o700).recursive(true).create(path);
        let folder = match (Self::open(path), created) {
            (Err(RingError::Io { folder, .. }), Err(why)) if !path.exists() => {
                return Err(RingError::Io { folder, why });
            }
            (opened, _) => opened?,
        };
        if !folder.is_mine() {
            return Err(RingError::Unsafe {
                folder: folder.path.clone(),
                why: "another user owns it",
            });
        }
        Ok(folder)
    }

    pub(super) fn is_mine(&self) -> bool {
        self.owner == geteuid().as_raw()
    }

    /// Whether somebody has deleted the folder.
    pub(super) fn is_gone(&self) -> bool {
        fs::fstat(&self.fd).is_ok_and(|stat| stat.st_nlink == 0)
    }

    /// Whether another recorder holds the folder. If none does, this one holds it from now on.
    pub(super) fn is_held_by_another(&self) -> bool {
        fs::flock(&self.fd, FlockOperation::NonBlockingLockExclusive) == Err(Errno::WOULDBLOCK)
    }

    pub(super) fn error(&self, why: impl Into<io::Error>) -> RingError {
        RingError::Io { folder: self.path.clone(), why: why.into() }
    }

    /// Whether the ring can have written a file. A second name may belong to any file of the disk.
    fn is_own(&self, stat: &Stat) -> bool {
        FileType::from_raw_mode(stat.st_mode) == FileType::RegularFile
            && stat.st_uid == self.owner
            && stat.st_nlink == 1
    }

    /// Returns the files of the ring, oldest first. Nothing else is ever read or deleted.
    pub(super) fn list(&self) -> Vec<Listed> {
        let entries = Dir::read_from(&self.fd).into_iter().flatten().map_while(Result::ok);
        let listed = entries.filter_map(|entry| {
            let name = Name::parse(entry.file_name().to_str().ok()?)?;
            let stat = fs::statat(&self.fd, entry.file_name(), AtFlags::SYMLINK_NOFOLLOW).ok()?;
            let bytes = u64::try_from(stat.st_size.max(stat.st_blocks.saturating_mul(512))).ok()?;
            let length = u64::try_from(stat.st_size).ok()?;
            self.is_own(&stat).then_some(Listed { name, bytes, length })
        });
        let mut files: Vec<Listed> = listed.collect();
        files.stable_sort_by_key(|file| file.name);
        files
    }

    /// Opens a file of the ring. Without `O_NONBLOCK`, opening a named pipe would never return.
    pub(super) fn open_file(&self, name: &str, flags: OFlags) -> io::Result<File> {
        let flags = flags | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
        let foreign = || io::Error::other(format!("{name} does not belong to the recorder"));
        let fd = match fs::openat(&self.fd, name, flags, Mode::RUSR | Mode::WUSR) {
            Err(Errno::LOOP) => return Err(foreign()),
            opened => opened?,
        };
        if self.is_own(&fs::fstat(&fd)?) { Ok(fd.into()) } else { Err(foreign()) }
    }

    pub(super) fn read(&self, name: Name) -> io::Result<File> {
        self.open_file(&name.text(), OFlags::RDONLY)
    }

    /// Creates a file that only its owner can read. Fails if the name is taken.
    pub(super) fn create_file(&self, name: Name) -> io::Result<File> {
        self.open_file(&name.text(), OFlags::WRONLY | OFlags::CREATE | OFlags::EXCL)
    }

    /// Deletes a file that [`Self::list`] gave or [`Self::create_file`] made.
    pub(super) fn remove(&self, name: Name) -> bool {
        fs::unlinkat(&self.fd, name.text(), AtFlags::empty()).is_ok()
    }

    /// Returns the size of the file system, if it is known.
    pub(super) fn disk_bytes(&self) -> Option<u64> {
        let disk = fs::fstatvfs(&self.fd).ok()?;
        Some(disk.f_blocks.saturating_mul(disk.f_frsize)).filter(|bytes| *bytes > 0)
    }

    /// Fails unless `bytes` can be written without using the space that is left free for etcd.
    pub(super) fn check_room(&self, bytes: u64) -> io::Result<()> {
        let (Ok(disk), Some(size)) = (fs::fstatvfs(&self.fd), self.disk_bytes()) else {
            return Ok(());
        };
        let has_room = spare_bytes(disk.f_bavail.saturating_mul(disk.f_frsize), size) >= bytes;
        if has_room { Ok(()) } else { Err(io::ErrorKind::StorageFull.into()) }
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        // A child process shares the lock until it runs its program, so closing is not enough.
        let _ = fs::flock(&self.fd, FlockOperation::Unlock);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_copy_of_the_descriptor_does_not_keep_the_folder_locked() {
        let top = tempfile::tempdir().unwrap();
        let [first, second] = [(); 2].map(|()| Folder::create(&top.path().join("ring")).unwrap());
        assert!(!first.is_held_by_another() && second.is_held_by_another());
        let _inherited = first.fd.try_clone().unwrap();
        drop(first);
        assert!(!second.is_held_by_another());
    }
}
