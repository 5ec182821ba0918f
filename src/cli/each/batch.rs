//! Runs batches of inputs in worker processes, and finds the input that made a worker fail.

use std::{
    path::PathBuf,
    slice,
    time::{Duration, Instant},
};

use super::{
    line::{self, Line},
    process::{Failure, MAX_IDLE, Process},
    queue::{Batch, Queue},
    worker::Settings,
};

/// Maximum number of inputs in a batch. Starting a worker costs about as much as one small bundle.
const MAX_INPUTS: usize = 256;

/// The time that a batch should take. Longer batches leave processors idle at the end of the list.
const BATCH_TIME: Duration = Duration::from_secs(3);

/// Maximum growth from one batch to the next, because a few quick inputs say little about the rest.
const MAX_GROWTH: usize = 16;

/// Takes batches from the queue and adds their lines to it, until there is no more work.
#[expect(clippy::disallowed_methods, reason = "the time sets the size of batches, never a line")]
pub(super) fn run_all(queue: &Queue, settings: &Settings) {
    let mut wanted = 1;
    while let Some(batch) = queue.take_batch(wanted) {
        let start = Instant::now();
        run(&batch, queue, settings);
        wanted = next_size(batch.names.len(), start.elapsed());
    }
}

fn next_size(inputs: usize, took: Duration) -> usize {
    let fitting = inputs as u128 * BATCH_TIME.as_millis() / took.as_millis().max(1);
    usize::try_from(fitting).unwrap_or(MAX_INPUTS).min(inputs * MAX_GROWTH).clamp(1, MAX_INPUTS)
}

/// Adds one line for each input. After a failure, each remaining input gets a process of its own,
/// so an input is blamed only if it fails alone.
fn run(batch: &Batch, queue: &Queue, settings: &Settings) {
    let mut position = batch.first;
    // Standard input cannot be read a second time, so it is alone from the start.
    let has_stdin = batch.names.iter().any(|name| settings.is_stdin(name));
    if !has_stdin && run_together(&batch.names, &mut position, queue, settings).is_ok() {
        return;
    }
    for name in batch.names.iter().skip(position - batch.first) {
        if queue.is_stopped() {
            return;
        }
        if let Err(failure) = run_together(slice::from_ref(name), &mut position, queue, settings) {
            let given = line::given(&settings.input(name));
            queue.add_line(position, Line::of_error(&given, &format!("{given} {failure}")));
            position += 1;
        }
    }
}

/// Runs one worker for these names, and advances `position` with each line.
fn run_together(
    names: &[PathBuf],
    position: &mut usize,
    queue: &Queue,
    settings: &Settings,
) -> Result<(), Failure> {
    // The program that writes to standard input may pause for any time.
    let max_idle = (!names.iter().any(|name| settings.is_stdin(name))).then_some(MAX_IDLE);
    let is_stopped = || queue.is_stopped();
    let mut process = Process::start(&mut settings.command(names), max_idle, &is_stopped)?;
    for _ in names {
        let line = Line::from_message(process.read_line()?).ok_or_else(|| process.failure())?;
        queue.add_line(*position, line);
        *position += 1;
    }
    Ok(())
}

#[test]
fn batches_grow_with_quick_inputs_and_shrink_with_slow_ones() {
    let size = |inputs, millis| next_size(inputs, Duration::from_millis(millis));
    assert_eq!([size(1, 0), size(16, 160), size(256, 2000)], [16, 256, 256]);
    assert_eq!([size(256, 25_600), size(16, 600_000)], [30, 1]);
}
