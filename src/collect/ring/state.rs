//! The file that a recorder locks while it runs, and in which it keeps what a restart needs.
//!
//! No process id is stored. The kernel tells who holds the lock, so the id is never out of date.

use std::{
    fs::File,
    io::{self, Read},
    os::unix::fs::FileExt,
    path::Path,
};

use rustix::{
    fs::{FlockOperation, OFlags, fcntl_lock},
    io::Errno,
    process::{
        Flock, FlockType, PidfdFlags, Signal, fcntl_getlk, kill_process, pidfd_open,
        pidfd_send_signal,
    },
};
use serde::{Deserialize, Serialize};

use super::{RingError, folder::Folder};

const FILE_NAME: &str = "ring-state.txt";

/// The text before the JSON. It tells the file from a foreign one of the same name.
const BEGINNING: &str = "etcd-triage ring ";

/// The state is padded to this size and written over the old one, which needs no free space.
const STATE_BYTES: usize = 256;

/// The state that a recorder leaves for the next one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct State {
    /// The time of the first start with this end, in milliseconds since 1970.
    pub began_ms: Option<i64>,
    /// The time at which recording ends, in milliseconds since 1970.
    pub ends_ms: Option<i64>,
    /// The kernel's id of the boot in which the recorder started.
    pub boot_id: String,
    /// Whether rows waited in memory for space on the disk.
    pub is_disk_full: bool,
}

impl State {
    /// Returns `None` if the file holds something else. A power failure may leave only zeros.
    fn read(file: &File) -> Option<Self> {
        let mut text = Vec::new();
        file.take(STATE_BYTES as u64).read_to_end(&mut text).ok()?;
        if text.iter().all(|byte| *byte == 0) {
            return Some(Self::default());
        }
        serde_json::from_slice(text.strip_prefix(BEGINNING.as_bytes())?).ok()
    }
}

/// The locked state file.
#[derive(Debug)]
pub(super) struct StateFile {
    file: File,
    saved: Option<State>,
}

impl StateFile {
    /// Locks a folder, and returns the state that the last recorder left there.
    pub(super) fn lock(folder: &Folder) -> Result<(Self, State), RingError> {
        let in_use = || RingError::InUse {
            folder: folder.path.clone(),
            pid: status(&folder.path).ok().and_then(|status| status.pid),
        };
        if folder.is_held_by_another() {
            return Err(in_use());
        }
        let opened = folder.open_file(FILE_NAME, OFlags::RDWR | OFlags::CREATE);
        let file = opened.map_err(|why| folder.error(why))?;
        match fcntl_lock(&file, FlockOperation::NonBlockingLockExclusive) {
            Err(Errno::AGAIN | Errno::ACCESS) => return Err(in_use()),
            locked => locked.map_err(|why| folder.error(why))?,
        }
        let foreign = || io::Error::other(format!("{FILE_NAME} does not belong to the recorder"));
        let state = State::read(&file).ok_or_else(|| folder.error(foreign()))?;
        Ok((Self { file, saved: None }, state))
    }

    /// Writes the state if it has changed, or if writing it failed before.
    pub(super) fn save(&mut self, state: &State) {
        // A process loses this kind of lock when it closes any descriptor of the file.
        let _ = fcntl_lock(&self.file, FlockOperation::NonBlockingLockExclusive);
        if self.saved.as_ref() != Some(state) {
            let line = BEGINNING.to_owned() + &serde_json::to_string(state).unwrap_or_default();
            let text = format!("{line:<width$}\n", width = STATE_BYTES - 1);
            self.saved = self.file.write_all_at(text.as_bytes(), 0).ok().map(|()| state.clone());
        }
    }
}

/// The status of a ring, as another process sees it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Status {
    /// Whether a recorder is writing to it.
    pub is_running: bool,
    /// The recorder's process, unless it runs in a PID namespace that this process cannot see.
    pub pid: Option<u32>,
    /// The time at which recording began. A restart before the end does not change it.
    pub began_ms: Option<i64>,
    /// The time at which recording ends, in milliseconds since 1970.
    pub ends_ms: Option<i64>,
}

/// Returns the status of the ring in a folder. A missing folder has the default status.
///
/// # Errors
/// Fails if the folder cannot be read, or if others could have written to it.
pub fn status(folder: &Path) -> Result<Status, RingError> {
    let Some(file) = open_state(folder)? else { return Ok(Status::default()) };
    let (lock, state) = (lock_on(&file), State::read(&file).unwrap_or_default());
    Ok(Status {
        is_running: lock.is_some(),
        pid: lock.and_then(|lock| u32::try_from(lock.pid?.as_raw_pid()).ok()),
        began_ms: state.began_ms,
        ends_ms: state.ends_ms,
    })
}

/// Sends a signal to the recorder of a folder. Returns its process id, or `None` if none runs.
///
/// # Errors
/// Fails if the folder cannot be read, or if the recorder cannot be reached from here.
pub fn signal_recorder(folder: &Path, signal: Signal) -> Result<Option<u32>, RingError> {
    let failed = |why: io::Error| RingError::Io { folder: folder.to_owned(), why };
    let Some(file) = open_state(folder)? else { return Ok(None) };
    let Some(lock) = lock_on(&file) else { return Ok(None) };
    let Some(pid) = lock.pid.filter(|pid| pid.as_raw_pid() > 0) else {
        return Err(failed(io::Error::other("its recorder runs in another PID namespace")));
    };
    // The descriptor stays with one process. If the id still has the lock, that is the recorder.
    let process = pidfd_open(pid, PidfdFlags::empty());
    if lock_on(&file).and_then(|lock| lock.pid) != Some(pid) {
        return Ok(None);
    }
    // Kernels before 5.3 have no such descriptors.
    match process.map_or_else(|_| kill_process(pid, signal), |it| pidfd_send_signal(it, signal)) {
        Ok(()) => Ok(u32::try_from(pid.as_raw_pid()).ok()),
        Err(Errno::SRCH) => Ok(None),
        Err(why) => Err(failed(why.into())),
    }
}

fn open_state(path: &Path) -> Result<Option<File>, RingError> {
    let opened = Folder::open(path).and_then(|folder| {
        folder.open_file(FILE_NAME, OFlags::RDONLY).map_err(|why| folder.error(why))
    });
    match opened {
        Err(RingError::Io { why, .. }) if why.kind() == io::ErrorKind::NotFound => Ok(None),
        opened => opened.map(Some),
    }
}

fn lock_on(file: &File) -> Option<Flock> {
    fcntl_getlk(file, &Flock::from(FlockType::WriteLock)).ok().flatten()
}
