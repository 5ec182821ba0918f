//! Holds the names that wait for a worker, and the lines that wait for earlier ones. Both are
//! bounded, so a list may have any length.

use std::{
    collections::{BTreeMap, VecDeque},
    path::{Path, PathBuf},
    sync::{Condvar, Mutex, MutexGuard, PoisonError},
};

use super::line::Line;

/// Maximum memory for waiting names, in bytes. The list is not read further until there is room.
const MAX_NAMES_BYTES: usize = 1 << 20;

/// Maximum memory for waiting lines, in bytes for each worker. A batch of usual lines takes 5 MB.
const MAX_LINES_BYTES: usize = 8 << 20;

/// Maximum length of the names of one batch, in bytes. They are passed as arguments, for which
/// Linux guarantees 128 KiB.
const MAX_BATCH_BYTES: usize = 64 << 10;

/// Consecutive inputs for one worker.
pub(super) struct Batch {
    /// The position of the first one among all inputs.
    pub(super) first: usize,
    pub(super) names: Vec<PathBuf>,
}

#[derive(Default)]
struct State {
    names: VecDeque<PathBuf>,
    names_bytes: usize,
    /// Whether no more names will be added.
    has_all_names: bool,
    /// Why the list could not be read to its end.
    list_error: Option<String>,
    /// The number of inputs that workers have taken.
    taken: usize,
    /// Finished lines that wait for earlier ones, by the position of their input.
    lines: BTreeMap<usize, Line>,
    lines_bytes: usize,
    /// The number of lines that the writer has taken.
    written: usize,
    /// Whether the writer has finished or failed, so that the workers should stop.
    is_stopped: bool,
}

/// The state that the list's reader, the workers and the writer share.
pub(super) struct Queue {
    workers: usize,
    state: Mutex<State>,
    changed: Condvar,
}

/// Returns the memory that a waiting name takes, in bytes.
fn bytes_of(name: &Path) -> usize {
    name.as_os_str().len() + size_of::<PathBuf>()
}

impl Queue {
    pub(super) fn new(workers: usize, names: &[PathBuf]) -> Self {
        let state = State {
            names: names.iter().cloned().collect(),
            names_bytes: names.iter().map(|name| bytes_of(name)).sum(),
            ..State::default()
        };
        Self { workers, state: Mutex::new(state), changed: Condvar::new() }
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        // The state is consistent after every change, so it remains usable if a thread panicked.
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn wait_until(&self, is_ready: impl Fn(&State) -> bool) -> MutexGuard<'_, State> {
        let waited = self.changed.wait_while(self.lock(), |state| !is_ready(state));
        waited.unwrap_or_else(PoisonError::into_inner)
    }

    /// Adds a name as soon as there is room for it.
    pub(super) fn add_input(&self, name: PathBuf) {
        let mut state = self.wait_until(|state| state.names_bytes < MAX_NAMES_BYTES);
        state.names_bytes += bytes_of(&name);
        state.names.push_back(name);
        self.changed.notify_all();
    }

    /// Records that no more names will be added, with the reason if the list broke off.
    pub(super) fn end_inputs(&self, error: Option<String>) {
        let mut state = self.lock();
        (state.has_all_names, state.list_error) = (true, error);
        self.changed.notify_all();
    }

    pub(super) fn list_error(&self) -> Option<String> {
        self.lock().list_error.clone()
    }

    /// Takes up to `wanted` names. It waits only for the first, so that a slowly written list is
    /// answered at once. Returns `None` if there is no more work.
    pub(super) fn take_batch(&self, wanted: usize) -> Option<Batch> {
        let mut state = self
            .wait_until(|state| state.is_stopped || state.has_all_names || !state.names.is_empty());
        // The last names are shared among the workers, in parts that are still worth a process.
        let share = state.names.len().div_ceil(self.workers).max(wanted / 8);
        let (mut names, mut bytes) = (Vec::new(), 0);
        while !state.is_stopped && names.len() < wanted.min(share) && bytes < MAX_BATCH_BYTES {
            let Some(name) = state.names.pop_front() else { break };
            bytes += bytes_of(&name);
            names.push(name);
        }
        let first = state.taken;
        state.taken += names.len();
        state.names_bytes -= bytes;
        self.changed.notify_all();
        (!names.is_empty()).then_some(Batch { first, names })
    }

    /// Adds the line of the input at `position` as soon as there is room for it. There is always
    /// room for the line that the writer needs next.
    pub(super) fn add_line(&self, position: usize, line: Line) {
        let mut state = self.wait_until(|state| {
            state.is_stopped
                || position == state.written
                || state.lines_bytes < MAX_LINES_BYTES * self.workers
        });
        state.lines_bytes += line.json.len();
        state.lines.insert(position, line);
        self.changed.notify_all();
    }

    /// Waits for the next line in input order. Returns `None` after the last one.
    pub(super) fn next_line(&self) -> Option<Line> {
        let mut state = self.wait_until(|state| {
            state.lines.contains_key(&state.written)
                || state.has_all_names && state.names.is_empty() && state.written == state.taken
        });
        let position = state.written;
        let line = state.lines.remove(&position)?;
        state.written += 1;
        state.lines_bytes -= line.json.len();
        self.changed.notify_all();
        Some(line)
    }

    pub(super) fn written(&self) -> usize {
        self.lock().written
    }

    /// Tells the workers that no more lines are needed.
    pub(super) fn stop(&self) {
        self.lock().is_stopped = true;
        self.changed.notify_all();
    }

    pub(super) fn is_stopped(&self) -> bool {
        self.lock().is_stopped
    }
}
