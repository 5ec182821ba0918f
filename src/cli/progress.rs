//! Shows reading progress on a terminal for inputs that take over a second, and prompts for input
//! from the keyboard.

#![expect(
    clippy::disallowed_methods,
    reason = "how fast it goes is told to who waits; no diagnosis sees a clock"
)]

use std::{
    io::{self, IsTerminal},
    sync::mpsc::{self, RecvTimeoutError},
    thread,
    time::{Duration, Instant},
};

use super::output::{ERASE, Output};
use crate::{
    bundle::{Input, Meter},
    render::units::bytes,
    words::{ShellWords, Values, fill},
};

/// Delay before progress is shown, so that quick runs print only their answer.
const INITIAL_DELAY: Duration = Duration::from_secs(1);

/// Interval between updates of the progress line.
const REFRESH_INTERVAL: Duration = Duration::from_millis(200);

/// If an input is the keyboard, prints how to end the input and returns true.
pub(super) fn prompt_for_paste(inputs: &[Input], output: &Output, words: &ShellWords) -> bool {
    let is_typed =
        inputs.iter().any(|input| matches!(input, Input::Stdin)) && io::stdin().is_terminal();
    if is_typed {
        output.progress(words.paste);
    }
    is_typed
}

/// Runs `work`, showing its progress on stderr if that is a terminal. The progress line is erased
/// at the end.
pub(super) fn watch<T>(
    meter: &Meter,
    inputs: &[Input],
    output: &Output,
    words: &ShellWords,
    work: impl FnOnce() -> T,
) -> T {
    // A progress line would be mixed with the text that the user types. The total costs a walk
    // through all folders, so it is measured only for a terminal.
    if prompt_for_paste(inputs, output, words) || !io::stderr().is_terminal() {
        return work();
    }
    let total = inputs.iter().map(Input::bytes).sum();
    show(&|elapsed| line(meter.bytes(), total, elapsed, words), output, work)
}

/// Like [`watch`], for a second reading of the bytes that the meter has counted.
pub(super) fn watch_again<T>(
    meter: &Meter,
    output: &Output,
    words: &ShellWords,
    work: impl FnOnce() -> T,
) -> T {
    let total = meter.bytes();
    show(
        &|elapsed| line(meter.bytes().saturating_sub(total), Some(total), elapsed, words),
        output,
        work,
    )
}

/// Like [`watch`], but shows the number of finished inputs.
pub(super) fn count<T>(
    done: &(dyn Fn() -> usize + Sync),
    output: &Output,
    words: &ShellWords,
    work: impl FnOnce() -> T,
) -> T {
    let line = |elapsed| {
        let values = Values::from([("n", done().to_string())]);
        (elapsed >= INITIAL_DELAY).then(|| fill(words.inputs_done, &values))
    };
    show(&line, output, work)
}

/// Runs `work`, and keeps the line for the elapsed time on stderr, if that is a terminal.
fn show<T>(
    line: &(dyn Fn(Duration) -> Option<String> + Sync),
    output: &Output,
    work: impl FnOnce() -> T,
) -> T {
    if !io::stderr().is_terminal() {
        return work();
    }
    let start = Instant::now();
    let (done, wait) = mpsc::channel::<()>();
    thread::scope(|scope| {
        scope.spawn(move || {
            let mut is_shown = false;
            while wait.recv_timeout(REFRESH_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                let Some(line) = line(start.elapsed()) else {
                    continue;
                };
                output.write_stderr(&format!("{ERASE}{line}"));
                is_shown = true;
            }
            if is_shown {
                output.write_stderr(ERASE);
            }
        });
        let result = work();
        drop(done);
        result
    })
}

/// Returns the progress line for the elapsed time, or `None` within the first second.
fn line(done: u64, total: Option<u64>, elapsed: Duration, words: &ShellWords) -> Option<String> {
    if elapsed < INITIAL_DELAY {
        return None;
    }
    let rate =
        u64::try_from(u128::from(done) * 1000 / elapsed.as_millis().max(1)).unwrap_or(u64::MAX);
    let mut values = Values::from([("done", bytes(done)), ("rate", bytes(rate))]);
    match total.filter(|total| *total >= done && rate > 0) {
        Some(total) => {
            values.insert("total", bytes(total));
            values.insert("left", (total - done).div_ceil(rate).to_string());
            Some(fill(words.reading, &values))
        }
        None => Some(fill(words.reading_stream, &values)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::words::EN;

    #[test]
    fn rate_and_remaining_time_are_shown_only_after_a_second() {
        let line_at =
            |done, total, seconds| line(done, total, Duration::from_secs(seconds), &EN.shell);
        assert_eq!(line_at(0, Some(100), 0), None);
        assert_eq!(
            line_at(50_000_000, Some(150_000_000), 2).as_deref(),
            Some("reading: 50.0 MB of 150.0 MB, 25.0 MB/s, 4 s left")
        );
        assert_eq!(line_at(50_000_000, None, 2).as_deref(), Some("reading: 50.0 MB, 25.0 MB/s"));
    }
}
