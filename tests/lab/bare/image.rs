//! Disk images: an ext4 in a file, which a node mounts through a loop device.

use std::{
    env,
    fs::{self, File},
    io::Write,
    path::{Path, PathBuf},
    sync::atomic::{AtomicU32, Ordering},
};

use crate::{bare::plan::Disk, base::program::must};

/// The memory that backs a frail disk. WAL files are preallocated and use almost none, so this
/// lasts a while.
const FRAIL_MIB: u64 = 96;

/// The overhead in MiB of an in-memory image beyond its content.
const OVERHEAD_MIB: u64 = 16;

/// A disk image that is not mounted yet.
pub(crate) struct Image {
    pub(crate) path: PathBuf,
    /// For an in-memory disk: its tmpfs folder, and a file that can use up the remaining memory.
    beside: Option<(PathBuf, File)>,
}

/// A file that can use up the memory that a frail disk needs for writes.
pub(crate) struct Ballast(File);

impl Image {
    /// Creates an empty, sparse ext4 image. It is kept in memory, so that other writes on this
    /// machine do not look like an etcd problem. With `ETCD_TRIAGE_REAL_DISKS`, healthy disks are in
    /// the build folder, and show real fsync times.
    pub(crate) fn new(mib: u64, disk: Disk) -> Self {
        static NUMBER: AtomicU32 = AtomicU32::new(0);
        let name =
            format!("disk-{}-{}.img", std::process::id(), NUMBER.fetch_add(1, Ordering::Relaxed));
        let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
        let (path, beside) = match disk {
            Disk::Sound if env::var_os("ETCD_TRIAGE_REAL_DISKS").is_some() => (path, None),
            Disk::Sound => in_memory(&path, mib + OVERHEAD_MIB),
            Disk::Frail => in_memory(&path, FRAIL_MIB),
        };
        File::create(&path)
            .and_then(|file| file.set_len(mib << 20))
            .expect("the image of a disk can be made");
        must(
            &["mkfs.ext4", "-q", "-m", "0", "-E", "nodiscard", &path.to_string_lossy()],
            Vec::new(),
        );
        Self { path, beside }
    }

    /// Unlinks the mounted image. The loop device keeps it alive, and nothing is left behind
    /// however the test ends.
    pub(crate) fn unlink(self) -> Option<Ballast> {
        fs::remove_file(&self.path).expect("the image of a disk can be unlinked");
        let (folder, ballast) = self.beside?;
        must(&["umount", "-l", &folder.to_string_lossy()], Vec::new());
        fs::remove_dir(folder).expect("an empty folder can be removed");
        Some(Ballast(ballast))
    }
}

/// Mounts a tmpfs of `mib` MiB for the image. Returns the image path, and the folder with its
/// ballast file.
fn in_memory(path: &Path, mib: u64) -> (PathBuf, Option<(PathBuf, File)>) {
    let folder = path.with_extension("memory");
    fs::create_dir_all(&folder).expect("a folder can be made in the build folder");
    must(
        &["mount", "-t", "tmpfs", "-o", &format!("size={mib}m"), "disk", &folder.to_string_lossy()],
        Vec::new(),
    );
    let ballast = File::create(folder.join("ballast")).expect("a file in memory can be made");
    // After the folder is removed, only this file name identifies the loop device.
    (folder.join(path.file_name().expect("an image has a name")), Some((folder, ballast)))
}

impl Ballast {
    /// Uses up all remaining memory of the tmpfs.
    pub(crate) fn fill(&self) {
        let piece = vec![1; 1 << 16];
        while (&self.0).write_all(&piece).is_ok() {}
    }
}
