//! Reads and parses the small files of `/proc` and `/sys`.

#![expect(clippy::disallowed_methods, reason = "the recorder reads /proc and /sys here")]

use std::{
    fs::{self, File},
    io::Read,
    path::{Path, PathBuf},
};

/// `/proc/stat` and `/proc/diskstats` of a very large host stay below this size.
const MAX_FILE_BYTES: u64 = 1 << 20;

/// The unit of CPU times in `/proc`: `USER_HZ` is 100 on every architecture that etcd supports.
pub(super) const MS_PER_CLOCK_TICK: u64 = 10;

/// `PF_KTHREAD` in the flags of a process.
const KERNEL_THREAD: u64 = 0x0020_0000;

/// A host's file system: `/`, except in tests.
#[derive(Clone, Debug)]
pub(super) struct Root(pub PathBuf);

impl Root {
    /// Resolves an absolute path.
    pub(super) fn path(&self, path: &str) -> PathBuf {
        self.0.join(path.trim_start_matches('/'))
    }

    /// Returns the text of a file.
    pub(super) fn text(&self, path: &str) -> Option<String> {
        let mut bytes = Vec::with_capacity(1024);
        File::open(self.path(path)).ok()?.take(MAX_FILE_BYTES).read_to_end(&mut bytes).ok()?;
        Some(
            String::from_utf8(bytes)
                .unwrap_or_else(|error| String::from_utf8_lossy(error.as_bytes()).into_owned()),
        )
    }

    /// Returns the IDs of the processes or threads in a folder, in ascending order.
    pub(super) fn ids(&self, folder: &str) -> Vec<u32> {
        let mut ids: Vec<u32> = names(&self.path(folder)).flat_map(|name| name.parse()).collect();
        ids.sort_unstable();
        ids
    }

    /// Reads the `stat` file in the folder of a process or thread.
    pub(super) fn stat(&self, folder: &str) -> Option<Stat> {
        Stat::parse(&self.text(&format!("{folder}/stat"))?)
    }
}

/// Yields the names in a folder.
pub(super) fn names(folder: &Path) -> impl Iterator<Item = String> + use<> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    entries.filter_map(|entry| entry.file_name().into_string().ok())
}

/// Returns the number after `name` in a text with one name and one number a line.
pub(super) fn number_after(text: &str, name: &str) -> Option<u64> {
    text.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' ')?.trim().parse().ok())
}

/// The fields of `/proc/PID/stat` that the recorder uses.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Stat {
    pub name: String,
    /// `R`, `S`, `D`, `T` and so on.
    pub state: char,
    pub parent: u32,
    pub is_kernel_thread: bool,
    /// Whether this is a further thread of a process.
    pub is_thread: bool,
    pub threads: u64,
    pub faults: u64,
    /// The page faults of finished children. Every child that ends adds some.
    pub child_faults: u64,
    pub cpu_ms: u64,
    /// The CPU time of finished children.
    pub child_cpu_ms: u64,
    /// The start, in clock ticks since the boot.
    pub started: u64,
}

impl Stat {
    fn parse(text: &str) -> Option<Self> {
        // The name may contain spaces and brackets.
        let (head, rest) = text.rsplit_once(") ")?;
        let fields: Vec<&str> = rest.split(' ').take(36).collect();
        // The fields are numbered as in proc(5).
        let field = |number: usize| fields.get(number - 3).copied();
        let number = |number: usize| field(number)?.parse::<u64>().ok();
        let ms = |user, system| {
            Some(number(user)?.saturating_add(number(system)?).saturating_mul(MS_PER_CLOCK_TICK))
        };
        Some(Self {
            name: head.split_once('(')?.1.to_owned(),
            state: field(3)?.chars().next()?,
            parent: field(4)?.parse().ok()?,
            is_kernel_thread: number(9)? & KERNEL_THREAD != 0,
            is_thread: field(38) == Some("-1"),
            threads: number(20)?,
            faults: number(10)?,
            child_faults: number(11)?,
            cpu_ms: ms(14, 15)?,
            child_cpu_ms: ms(16, 17)?,
            started: number(22)?,
        })
    }

    /// Whether the process has ended, and only waits for its parent.
    pub(super) fn is_zombie(&self) -> bool {
        matches!(self.state, 'Z' | 'X')
    }
}
