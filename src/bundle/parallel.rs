//! Reads independent entries on several threads, with the same result as reading them sequentially.

use std::{
    cmp::Reverse,
    io::{self, Read},
    sync::atomic::{AtomicUsize, Ordering},
    thread,
};

use super::{
    decode::lines::Lines,
    entry::{Declared, EntryInput, Outcome, read_entry},
    limits::Limits,
    stream::random_access::Bytes,
    tally::Tally,
    walk::SharedParseFn,
};
use crate::sort::StableSort;

/// Starting a thread and its heap costs about as much as reading a paste of this many bytes.
const MIN_SHARED_WORK: u64 = 8 * 1024;

/// Opens an entry. Bytes read from the input's files are counted in the tally.
type Open = Box<dyn Fn(&Tally, &Limits) -> io::Result<Opened> + Send + Sync>;

/// An entry to be read.
pub(super) struct Opened {
    pub(super) stream: Box<dyn Read>,
    /// Random access to the entry's bytes, if they are stored uncompressed.
    pub(super) bytes: Option<Bytes>,
}

/// An entry that can be read at any time.
pub(super) struct ParallelEntry {
    pub(super) path: String,
    pub(super) declared: Option<Declared>,
    /// The estimated cost, in bytes to read. Expensive entries are started first.
    pub(super) work: u64,
    pub(super) open: Open,
}

impl ParallelEntry {
    /// Opens and reads the entry.
    pub(super) fn read<T>(
        &self,
        tally: &Tally,
        limits: &Limits,
        each: &mut dyn FnMut(&mut Lines<'_>) -> T,
    ) -> Outcome<T> {
        match (self.open)(tally, limits) {
            Ok(Opened { mut stream, bytes }) => {
                let given = EntryInput {
                    name: &self.path,
                    declared: self.declared,
                    from: &mut stream,
                    bytes,
                };
                read_entry(&self.path, given, tally, limits, each)
            }
            Err(error) => Outcome::unread(error.into()),
        }
    }
}

/// Reads entries on several threads and returns their outcomes in the original order.
///
/// Returns `None` if a limit of the whole input may have been reached, because only a sequential
/// read cuts the input at the same point in every run. To detect this, the compression ratio is
/// checked per entry: if no entry exceeds it, the total cannot either.
pub(super) fn read_parallel<T: Send>(
    entries: &[ParallelEntry],
    tally: &Tally,
    limits: &Limits,
    each: SharedParseFn<'_, T>,
) -> Option<Vec<Outcome<T>>> {
    let all = tally.for_parallel_read();
    let mut order: Vec<usize> = (0..entries.len()).collect();
    order.stable_sort_by_key(|at| Reverse(entries.get(*at).map(|entry| entry.work)));
    let next = AtomicUsize::new(0);
    let work = || {
        let mut read = Vec::new();
        while let Some(at) =
            order.get(next.fetch_add(1, Ordering::Relaxed)).filter(|_| !all.may_exceed_limit())
        {
            if let Some(entry) = entries.get(*at) {
                read.push((*at, entry.read(&all.for_entry(), limits, &mut |lines| each(lines))));
            }
        }
        read
    };
    let mut read = thread::scope(|scope| {
        let total = entries.iter().map(|entry| entry.work).fold(0, u64::saturating_add);
        let threads = if total < MIN_SHARED_WORK { 1 } else { limits.threads };
        let others = 1..threads.min(entries.len());
        // If a thread cannot be spawned, the remaining threads do its work.
        let others: Vec<_> = others
            .map_while(|_| {
                thread::Builder::new().name("read".into()).spawn_scoped(scope, work).ok()
            })
            .collect();
        let mut read = work();
        for other in others {
            match other.join() {
                Ok(more) => read.extend(more),
                Err(panic) => std::panic::resume_unwind(panic),
            }
        }
        read
    });
    if all.may_exceed_limit() {
        return None;
    }
    read.stable_sort_by_key(|(at, _)| *at);
    Some(read.into_iter().map(|(_, outcome)| outcome).collect())
}
