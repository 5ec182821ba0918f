//! Merges the log lines of all files into one order of time, in bounded memory.
//!
//! Each file is read into records (`text`, `file`), which get a time (`order`) and are stored in
//! sorted runs (`runs`). Then the files of each member are joined (`joints`), and the runs merged
//! (`merge`) without their copies (`copies`).

mod body;
mod cited;
mod context;
mod copies;
mod excerpts;
mod file;
mod joints;
mod merge;
mod order;
mod owners;
mod reversed;
mod rotation;
mod runs;
mod selection;
mod text;
mod trimmer;

pub(super) use cited::can_mean;
pub use cited::{CitedPlace, find_cited};
pub use excerpts::{ExcerptLimits, excerpts};
pub use merge::MergedLines;

use self::{context::Capture, file::Job, owners::Owners, selection::Selection};
use super::SecondReading;
use crate::{
    bundle::{Contents, Limits, NoRoom, OpenError, Scratch},
    diagnosis::axis::Window,
    facts::clocks::Clocks,
    text::Untrusted,
};

/// One second, in the microseconds by which lines are ordered.
const SECOND: i64 = 1_000_000;

/// Maximum number of files that are read at once. An export takes 32 MiB while it is ordered.
const MAX_THREADS: usize = 2;

/// The reason why lines could not be merged.
#[derive(Debug, thiserror::Error)]
pub enum LinesError {
    /// An input could not be read again.
    #[error(transparent)]
    Open(#[from] OpenError),
    /// The lines fit neither into memory nor into [`Limits::sort_spool`].
    #[error(
        "there are too many lines to sort in memory, and {0}: choose a shorter time with --around, \
         or set TMPDIR to a folder with room"
    )]
    NoRoom(NoRoom),
}

/// Reads the log lines of a window. `members` are keys; without any, all lines are read.
///
/// # Errors
/// When an input cannot be read again, or there is no room to sort the lines.
pub fn lines(
    reading: SecondReading<'_>,
    clocks: &Clocks,
    window: Window,
    members: &[Untrusted],
) -> Result<MergedLines, LinesError> {
    let threads = reading.limits.threads.min(MAX_THREADS);
    let limits = Limits { threads, ..reading.limits.clone() };
    let reading = SecondReading { limits: &limits, ..reading };
    let job = Job {
        owners: Owners::new(reading, clocks),
        selection: Selection::new(&[window], members),
        scratch: Scratch::new(limits.sort_spool.clone(), limits.sort_bytes),
        sort_bytes: limits.sort_bytes,
    };
    let read = reading.read(|lines, row| {
        let file = row.and_then(|row| job.read(lines, row, &mut Capture::default()));
        lines.skip_rest();
        file
    })?;
    let files: Vec<_> = results(read).into_iter().map(|file| *file).collect();
    match files.iter().find_map(|file| file.failure) {
        Some(failure) => Err(LinesError::NoRoom(failure)),
        None => Ok(MergedLines::new(job, files, reading.evidence)),
    }
}

/// Returns the results of all entries, including those in nested archives.
fn results<T>(inputs: Vec<Contents<Option<T>>>) -> Vec<T> {
    let entries = inputs.into_iter().flat_map(|input| {
        let nested = input.nested.into_iter().flat_map(|archive| archive.contents.entries);
        input.entries.into_iter().chain(nested)
    });
    entries.filter_map(|entry| entry.content).collect()
}
