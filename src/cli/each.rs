//! `analyze --each`: analyses unrelated inputs separately and in parallel. Prints one line of JSON
//! for each, in the order given.

use std::{
    collections::BTreeMap,
    io::{self, Write},
    sync::{Condvar, Mutex, PoisonError},
    thread,
};

use serde::Serialize;

use super::{Exit, analyze::FailOn, processors::processors};
use crate::{
    analyze,
    bundle::{Input, Limits},
    diagnosis::Diagnosis,
    render::json,
    words::Words,
};

/// Maximum number of inputs, per worker, that may be taken ahead of a slow one. Their lines wait in
/// memory.
const MAX_AHEAD_PER_WORKER: usize = 32;

/// The output line of one input.
#[derive(Serialize)]
struct Row {
    /// The input as it was given.
    given: String,
    /// The exit code that this input alone would have produced.
    exit: u8,
    #[serde(skip_serializing_if = "Option::is_none")]
    diagnosis: Option<Diagnosis>,
    #[serde(skip_serializing_if = "Option::is_none")]
    error: Option<String>,
}

/// State shared between the workers and the writer.
#[derive(Default)]
struct State {
    /// The index of the next input to analyse.
    next: usize,
    /// The number of lines written.
    written: usize,
    /// Finished lines that wait for earlier ones, by input index.
    done: BTreeMap<usize, (Vec<u8>, Exit)>,
    /// Whether the writer has finished or failed, so that the workers should stop.
    is_over: bool,
}

struct Work<'a> {
    inputs: &'a [Input],
    fail_on: FailOn,
    words: &'a Words,
    limits: &'a Limits,
    workers: usize,
    state: Mutex<State>,
    changed: Condvar,
}

/// Analyses each input and writes its line. Returns the worst exit code of all inputs.
///
/// # Errors
/// When the output cannot be written.
pub(super) fn run(
    inputs: &[Input],
    fail_on: FailOn,
    limits: &Limits,
    words: &Words,
    out: &mut dyn Write,
) -> io::Result<Exit> {
    let workers = processors().min(inputs.len());
    let work = Work {
        inputs,
        fail_on,
        words,
        limits,
        workers,
        state: Mutex::new(State::default()),
        changed: Condvar::new(),
    };
    thread::scope(|scope| {
        for _ in 0..workers {
            scope.spawn(|| while work.analyze_next().is_some() {});
        }
        let written = work.write(out);
        work.lock().is_over = true;
        work.changed.notify_all();
        written
    })
}

/// Returns the more important of two exit codes. A finding outranks an unreadable input, which
/// outranks an undecided verdict.
fn worst(a: Exit, b: Exit) -> Exit {
    let rank = |exit| match exit {
        Exit::Stopped => 5,
        Exit::Output => 4,
        Exit::Found => 3,
        Exit::Usage => 2,
        Exit::Unsure => 1,
        Exit::Ok => 0,
    };
    if rank(b) > rank(a) { b } else { a }
}

impl Work<'_> {
    fn lock(&self) -> std::sync::MutexGuard<'_, State> {
        // The state is consistent after every change, so it remains usable if a thread panicked.
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Takes the next input and analyses it. Returns `None` if none is left.
    fn analyze_next(&self) -> Option<()> {
        let (at, input) = {
            let is_too_far = |state: &mut State| {
                !state.is_over && state.next >= state.written + MAX_AHEAD_PER_WORKER * self.workers
            };
            let mut state = self
                .changed
                .wait_while(self.lock(), is_too_far)
                .unwrap_or_else(PoisonError::into_inner);
            let at = state.next;
            let input = self.inputs.get(at).filter(|_| !state.is_over)?;
            state.next += 1;
            (at, input)
        };
        let line = self.line(input);
        self.lock().done.insert(at, line);
        self.changed.notify_all();
        Some(())
    }

    fn line(&self, input: &Input) -> (Vec<u8>, Exit) {
        let (exit, diagnosis, error) =
            match analyze::analyze(std::slice::from_ref(input), self.limits, self.words) {
                Ok(diagnosis) => {
                    (super::analyze::exit(&diagnosis, self.fail_on), Some(diagnosis), None)
                }
                Err(error) => (Exit::Usage, None, Some(error.to_string())),
            };
        let mut line = Vec::new();
        // Writing into memory does not fail.
        let _ = json::write_line(
            &Row { given: input.name(), exit: exit.code(), diagnosis, error },
            &mut line,
        );
        (line, exit)
    }

    /// Writes the lines in input order as they become available.
    fn write(&self, out: &mut dyn Write) -> io::Result<Exit> {
        let mut exit = Exit::Ok;
        for at in 0..self.inputs.len() {
            let line = {
                let is_missing = |state: &mut State| !state.done.contains_key(&at);
                let mut state = self
                    .changed
                    .wait_while(self.lock(), is_missing)
                    .unwrap_or_else(PoisonError::into_inner);
                state.written = at + 1;
                state.done.remove(&at)
            };
            self.changed.notify_all();
            let Some((line, input_exit)) = line else { continue };
            out.write_all(&line)?;
            exit = worst(exit, input_exit);
        }
        Ok(exit)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::words::EN;

    fn input(text: &str) -> Input {
        Input::Memory(vec![("etcd.log".into(), text.into())])
    }

    #[test]
    fn lines_are_in_input_order_and_an_unreadable_input_does_not_stop_the_others() {
        let bad = Input::Path("/nowhere/at all".into());
        let inputs: Vec<Input> = (0..200)
            .map(|n| if n % 7 == 3 { bad.clone() } else { input(&"x\n".repeat(n)) })
            .collect();
        let mut out = Vec::new();
        let exit = run(&inputs, FailOn::Never, &Limits::default(), &EN, &mut out).unwrap();
        assert_eq!(exit, Exit::Usage);
        let lines: Vec<serde_json::Value> = String::from_utf8(out)
            .unwrap()
            .lines()
            .map(|line| serde_json::from_str(line).unwrap())
            .collect();
        assert_eq!(lines.len(), 200);
        for (n, line) in lines.iter().enumerate() {
            let is_bad = n % 7 == 3;
            assert_eq!(line["exit"], if is_bad { 2 } else { 3 }, "{n}");
            assert_eq!(line["error"].is_string(), is_bad);
            assert_eq!(line["diagnosis"].is_object(), !is_bad);
        }
        let digest = |text: &str| {
            let alone = analyze::analyze(&[input(text)], &Limits::default(), &EN).unwrap();
            alone.input.digest
        };
        assert_eq!(
            lines[151]["diagnosis"]["input"]["digest"].as_str(),
            Some(digest(&"x\n".repeat(151)).as_str())
        );
    }

    #[test]
    fn a_closed_pipe_stops_the_workers() {
        struct Closed;
        impl Write for Closed {
            fn write(&mut self, _: &[u8]) -> io::Result<usize> {
                Err(io::ErrorKind::BrokenPipe.into())
            }
            fn flush(&mut self) -> io::Result<()> {
                Ok(())
            }
        }
        let inputs: Vec<Input> = (0..5000).map(|_| input("x\n")).collect();
        let error = run(&inputs, FailOn::Never, &Limits::default(), &EN, &mut Closed).unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::BrokenPipe);
    }

    #[test]
    fn a_finding_outranks_an_unreadable_input_which_outranks_an_undecided_verdict() {
        let ends = [Exit::Ok, Exit::Unsure, Exit::Usage, Exit::Found];
        for (at, lesser) in ends.iter().enumerate() {
            for greater in &ends[at..] {
                assert_eq!(
                    (worst(*lesser, *greater), worst(*greater, *lesser)),
                    (*greater, *greater)
                );
            }
        }
    }
}
