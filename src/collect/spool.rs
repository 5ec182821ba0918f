//! The private folder that holds a collection until it is packed, next to the final archive. If
//! left behind, it is an unfinished bundle.

#![expect(
    clippy::disallowed_methods,
    reason = "this is the door: the collection's own folder is made, packed and removed here"
)]

use std::{
    borrow::Cow,
    fs::{self, DirBuilder, File},
    io::{self, BufRead, BufReader, BufWriter, Read, Write},
    ops::ControlFlow,
    os::unix::fs::DirBuilderExt,
    path::{Path, PathBuf},
};

use rustix::fs::{FlockOperation, flock};

use super::{
    record::{create, sha256_of},
    share::files,
};
use crate::{
    bundle::{ArchiveFormat, FileToSeal, MANIFEST, Manifest, seal},
    sort::StableSort,
};

/// The suffix of a spool folder.
const UNFINISHED: &str = ".unfinished";

/// The suffix of an archive that is still being written.
const PARTIAL: &str = ".partial";

/// The prefix of bundle names.
pub(super) const PREFIX: &str = "etcd-triage_";

/// The folder of one collection. It is removed when this is dropped.
#[derive(Debug)]
pub(super) struct Spool {
    folder: PathBuf,
    /// Held while the collection runs, so that another run does not mistake this folder for a
    /// leftover.
    _lock: Option<File>,
    /// The user to whom the archive is given.
    pub(super) recipient: Option<u32>,
}

/// Where the archive goes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Target {
    /// The folder that will contain the archive.
    pub folder: PathBuf,
    /// The file name without its extension; also the name of the top folder in the archive.
    pub name: String,
    /// The archive format.
    pub form: ArchiveFormat,
}

impl Target {
    /// Returns a target in `folder` with an unused name. A second collection in the same second
    /// gets the suffix `-2`.
    pub fn with_unused_name(folder: &Path, name: &str, form: ArchiveFormat) -> Self {
        let numbered = (2..).map(|n| format!("{name}-{n}"));
        let targets = std::iter::once(name.to_owned()).chain(numbered).map(|name| Self {
            folder: folder.to_owned(),
            name,
            form,
        });
        let is_free = |target: &Self| !target.path().exists() && !target.spool().exists();
        let mut targets = targets.skip_while(|target| !is_free(target));
        // The sequence is endless, so an unused name is always found.
        targets.next().unwrap_or_else(|| Self {
            folder: folder.to_owned(),
            name: name.to_owned(),
            form,
        })
    }

    /// Returns the path of the spool folder.
    pub(super) fn spool(&self) -> PathBuf {
        self.folder.join(format!("{}{UNFINISHED}", self.name))
    }

    /// Returns the path of the archive while it is being written.
    pub(super) fn partial(&self) -> PathBuf {
        self.folder.join(format!("{}{PARTIAL}", self.name))
    }

    /// Returns the final path of the archive.
    pub fn path(&self) -> PathBuf {
        self.folder.join(format!("{}{}", self.name, self.form.extension()))
    }
}

/// Returns the spool folders of unfinished earlier collections that no process has locked.
pub(super) fn leftovers(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let is_leftover = |path: &PathBuf| {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let is_ours = name.starts_with(PREFIX) && name.ends_with(UNFINISHED);
        is_ours
            && File::open(path).is_ok_and(|folder| {
                flock(&folder, FlockOperation::NonBlockingLockExclusive).is_ok()
            })
    };
    let mut found: Vec<PathBuf> = entries.map(|entry| entry.path()).filter(is_leftover).collect();
    found.stable_sort();
    found
}

/// Whether a folder is the user's own, or everybody's like `/tmp`. Elsewhere, a file that the user
/// can rewrite could pass for one of root's, and in `/etc/bash_completion.d` root would run it.
fn is_open_to(folder: &Path, user: u32) -> bool {
    let stat = rustix::fs::stat(folder.join("."));
    stat.is_ok_and(|stat| stat.st_uid == user || stat.st_mode & 0o7777 == 0o1777)
}

impl Spool {
    /// Creates the folder, accessible only to its owner.
    pub(super) fn new(target: &Target, sudo_user: Option<u32>) -> io::Result<Self> {
        let folder = target.spool();
        DirBuilder::new().mode(0o700).create(&folder)?;
        let lock = File::open(&folder)
            .ok()
            .filter(|file| flock(file, FlockOperation::NonBlockingLockExclusive).is_ok());
        let recipient = sudo_user.filter(|user| is_open_to(&target.folder, *user));
        Ok(Self { folder, _lock: lock, recipient })
    }

    /// Returns the path on disk of a bundle entry and creates its parent folder.
    pub(super) fn prepare_path(&self, path: &str) -> io::Result<PathBuf> {
        let place = self.folder.join(path);
        if let Some(folder) = place.parent() {
            DirBuilder::new().mode(0o700).recursive(true).create(folder)?;
        }
        Ok(place)
    }

    /// Writes the current manifest, so that a leftover folder has one too.
    pub(super) fn write_manifest(&self, manifest: &Manifest) -> io::Result<()> {
        let (path, next) = (self.folder.join(MANIFEST), self.folder.join("manifest.json.next"));
        // Remove a stale temporary file; usually there is none.
        let _ = fs::remove_file(&next);
        let mut file = create(&next)?;
        file.write_all(manifest.to_text()?.as_bytes())?;
        fs::rename(next, path)
    }

    /// Reads the first 64 KiB of an entry.
    pub(super) fn read(&self, path: &str) -> Option<String> {
        let mut text = String::new();
        File::open(self.folder.join(path)).ok()?.take(64 * 1024).read_to_string(&mut text).ok()?;
        Some(text)
    }

    /// Calls `take` with each line of an entry, without the newline, until it breaks.
    pub(super) fn lines(
        &self,
        path: &str,
        mut take: impl FnMut(&[u8]) -> ControlFlow<()>,
    ) -> io::Result<()> {
        let mut file = BufReader::new(File::open(self.folder.join(path))?);
        let mut line = Vec::new();
        while file.read_until(b'\n', &mut line)? > 0 {
            if take(line.strip_suffix(b"\n").unwrap_or(&line)).is_break() {
                break;
            }
            line.clear();
        }
        Ok(())
    }

    /// Rewrites an entry line by line to the path `to`, which may be its own. Returns the new
    /// length and SHA-256.
    pub(super) fn rewrite(
        &self,
        path: &str,
        to: &str,
        mut with: impl FnMut(&[u8]) -> Cow<'_, [u8]>,
    ) -> io::Result<(u64, String)> {
        let place = self.prepare_path(to)?;
        let next = place.with_file_name("next.rewritten");
        let (mut out, mut bytes) = (BufWriter::new(create(&next)?), 0);
        let mut file = BufReader::new(File::open(self.folder.join(path))?);
        let mut line = Vec::new();
        while file.read_until(b'\n', &mut line)? > 0 {
            let (text, end) =
                line.strip_suffix(b"\n").map_or((&line[..], &b""[..]), |text| (text, b"\n"));
            let text = with(text);
            out.write_all(&text)?;
            out.write_all(end)?;
            bytes += (text.len() + end.len()) as u64;
            drop(text);
            line.clear();
        }
        out.flush()?;
        self.remove(path)?;
        fs::rename(&next, &place)?;
        Ok((bytes, sha256_of(&place)?))
    }

    /// Removes an entry.
    pub(super) fn remove(&self, path: &str) -> io::Result<()> {
        fs::remove_file(self.folder.join(path))
    }

    /// Packs the folder into an archive with the top folder `top`. The final name appears only once
    /// the archive is complete.
    pub(super) fn seal(
        &self,
        manifest: &Manifest,
        target: &Target,
        top: &str,
        at: u64,
    ) -> io::Result<PathBuf> {
        self.write_manifest(manifest)?;
        let mut paths: Vec<String> = manifest.rows.iter().flat_map(files).collect();
        paths.stable_sort();
        paths.insert(0, MANIFEST.to_owned());
        let (path, partial) = (target.path(), target.partial());
        let _ = fs::remove_file(&partial);
        let packed = self
            .pack(&paths, target.form, top, at, &partial)
            .and_then(|()| fs::rename(&partial, &path));
        if packed.is_err() {
            // A partial archive is useless, and the disk may be full.
            let _ = fs::remove_file(&partial);
        }
        packed.map(|()| path)
    }

    fn pack(
        &self,
        paths: &[String],
        form: ArchiveFormat,
        top: &str,
        at: u64,
        partial: &Path,
    ) -> io::Result<()> {
        type Opener = Box<dyn Fn() -> io::Result<Box<dyn Read>>>;
        let mut openers: Vec<(&str, u64, Opener)> = Vec::new();
        for path in paths {
            let file = self.folder.join(path);
            let length = fs::metadata(&file)?.len();
            let open = move || Ok(Box::new(BufReader::new(File::open(&file)?)) as Box<dyn Read>);
            openers.push((path, length, Box::new(open)));
        }
        let entries: Vec<FileToSeal<'_>> = openers
            .iter()
            .map(|(path, length, open)| FileToSeal { path, length: *length, open: &**open })
            .collect();
        let out = seal(form, top, at, &entries, BufWriter::new(create(partial)?))?;
        let file = out.into_inner().map_err(io::IntoInnerError::into_error)?;
        hand_over(&file, self.recipient);
        // Only a successful fsync proves that everything was written.
        file.sync_all()
    }
}

fn hand_over(file: &File, recipient: Option<u32>) {
    if recipient.is_some() {
        // Only root may give a file away, and not on every file system.
        let _ = std::os::unix::fs::fchown(file, recipient, None);
    }
}

/// Atomically writes or replaces a file that only its owner can read.
pub(super) fn write_atomically(path: &Path, text: &str, recipient: Option<u32>) -> io::Result<()> {
    let mut next = path.as_os_str().to_owned();
    next.push(".next");
    let next = PathBuf::from(next);
    // Remove the temporary file of an interrupted run; usually there is none.
    let _ = fs::remove_file(&next);
    let mut file = create(&next)?;
    file.write_all(text.as_bytes())?;
    hand_over(&file, recipient);
    file.sync_all()?;
    fs::rename(&next, path)
}

/// Removes a file or folder that the collection created, if it exists.
pub(super) fn discard(path: &Path) {
    if fs::remove_file(path).is_err() {
        // Retry, because another thread may still be adding files.
        let _ = (0..3).find(|_| fs::remove_dir_all(path).is_ok() || !path.exists());
    }
}

impl Drop for Spool {
    fn drop(&mut self) {
        // If this fails, the next run reports the folder as a leftover.
        let _ = fs::remove_dir_all(&self.folder);
    }
}
