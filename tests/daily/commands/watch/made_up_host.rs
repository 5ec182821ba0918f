//! A made-up `/proc` and `/sys`.

use std::{fs, path::PathBuf};

use tempfile::TempDir;

pub(super) struct Host(TempDir);

/// A process with one thread. Times are in clock ticks, and traffic in MiB.
#[derive(Clone, Copy, Default)]
pub(super) struct Process {
    pub pid: u32,
    pub name: &'static str,
    pub parent: u32,
    pub group: &'static str,
    pub state: Option<char>,
    pub is_kernel_thread: bool,
    pub started: u64,
    pub cpu: u64,
    pub written: u64,
    pub child_cpu: u64,
    pub child_written: u64,
    pub children_ended: u64,
}

impl Process {
    pub(super) fn new(pid: u32, name: &'static str, parent: u32, group: &'static str) -> Self {
        Self { pid, name, parent, group, started: u64::from(pid) * 100, ..Self::default() }
    }
}

impl Host {
    pub(super) fn new() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    pub(super) fn root(&self) -> PathBuf {
        self.0.path().to_owned()
    }

    pub(super) fn write(&self, path: &str, text: &str) {
        let path = self.root().join(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }

    pub(super) fn set(&self, process: Process) {
        let Process { pid, name, parent, cpu, child_cpu, children_ended, started, .. } = process;
        let state = process.state.unwrap_or('S');
        let flags = if process.is_kernel_thread { 0x0020_0040 } else { 0x0040_0000 };
        // A process that writes also touches memory.
        let faults = process.written;
        let stat = format!(
            "{pid} ({name}) {state} {parent} 1 1 0 -1 {flags} {faults} {children_ended} 0 0 \
             {cpu} 0 {child_cpu} 0 20 0 1 0 {started} {}17 0 0\n",
            "0 ".repeat(15)
        );
        let io = |mib: u64| format!("wchar: 9\nread_bytes: 0\nwrite_bytes: {}\n", mib << 20);
        self.write(&format!("proc/{pid}/stat"), &stat);
        self.write(&format!("proc/{pid}/task/{pid}/stat"), &stat);
        self.write(&format!("proc/{pid}/io"), &io(process.written + process.child_written));
        self.write(&format!("proc/{pid}/task/{pid}/io"), &io(process.written));
        self.write(&format!("proc/{pid}/cgroup"), &format!("{}\n", process.group));
    }

    pub(super) fn end(&self, pid: u32) {
        fs::remove_dir_all(self.root().join(format!("proc/{pid}"))).unwrap();
    }
}
