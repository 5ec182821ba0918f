//! Chooses the number of worker threads.

use std::{num::NonZero, thread};

/// Maximum number of threads. All share one disk, and each needs its own part of the process's
/// limited memory.
const MAX_THREADS: usize = 16;

/// Returns the number of processors available, up to `MAX_THREADS`. The number affects only speed,
/// never the result.
pub(super) fn processors() -> usize {
    thread::available_parallelism().map_or(1, NonZero::get).min(MAX_THREADS)
}
