//! `analyze --each`: analyses unrelated inputs separately and in parallel. Prints one line of JSON
//! for each, in the order given.
//!
//! A stack overflow or a failed allocation ends a whole process, so the inputs are read by worker
//! processes, in batches. Each worker confines itself to its batch. This process reads no evidence:
//! it hands out the names and puts the lines in order.

mod batch;
mod line;
mod list;
mod process;
mod queue;
pub(super) mod worker;

use std::{
    io::{self, Write},
    path::{Path, PathBuf},
    sync::Arc,
    thread,
};

use super::{
    Exit, analyze::FailOn, confined::Confined, output::Output, overwrite, processors::processors,
    progress,
};
use crate::{text::escape_path, words::Words};
use list::List;
use queue::Queue;
use worker::Settings;

/// The arguments of `analyze` that apply to `--each`.
pub(super) struct Arguments<'a> {
    /// The inputs on the command line. There are none if there is a list.
    pub(super) inputs: &'a [PathBuf],
    /// The file that lists the inputs, or `-`.
    pub(super) list: Option<&'a Path>,
    pub(super) output: Option<&'a Path>,
    pub(super) fail_on: FailOn,
    pub(super) confined: Confined,
}

/// Analyses each input and writes its line. Returns the worst exit code of all inputs.
pub(super) fn run(arguments: &Arguments<'_>, words: &Words, output: &Output) -> Result<Exit, Exit> {
    let list = arguments.list.map(List::open).transpose();
    let list = list.map_err(|error| output.usage_error(error))?;
    // The names of a list are not known yet, so any file could be among them.
    if let Some(path) = arguments.output.filter(|to| list.is_some() && overwrite::has_data(to)) {
        return Err(output.usage_error(format!(
            "{} exists and could be in the list: remove it, or choose another file with -o",
            escape_path(path)
        )));
    }
    let read: Vec<&Path> = arguments.inputs.iter().map(PathBuf::as_path).collect();
    let to = output.open(arguments.output, &read)?;
    let processors = processors();
    let workers = if list.is_some() { processors } else { read.len().clamp(1, processors) };
    let settings = Settings {
        fail_on: arguments.fail_on,
        confined: arguments.confined,
        threads: processors / workers,
        is_listed: list.is_some(),
        output: overwrite::destination(arguments.output),
    };
    if arguments.confined.is_required() {
        process::check(&mut settings.command(&[])).map_err(|error| output.usage_error(error))?;
    }
    let queue = Arc::new(Queue::new(workers, arguments.inputs));
    match list {
        Some(list) => read_in_background(list, Arc::clone(&queue)),
        None => queue.end_inputs(None),
    }
    let is_typed =
        progress::prompt_for_paste(&super::analyze::inputs(arguments.inputs), output, &words.shell);
    // A progress line would be mixed with typed text, or with the lines.
    let is_terminal_used = is_typed || arguments.output.is_none() && output.is_terminal();
    let mut exit = Exit::Ok;
    output.data_to(to, |out| {
        let mut work = || analyze_all(&queue, workers, &settings, out);
        exit = if is_terminal_used {
            work()
        } else {
            progress::count(&|| queue.written(), output, &words.shell, work)
        }?;
        Ok(())
    })?;
    if let Some(error) = queue.list_error() {
        return Err(output.usage_error(error));
    }
    if queue.written() == 0 {
        output.print_error(words.shell.empty_list);
    }
    Ok(exit)
}

/// Moves the names of the list into the queue. The thread is never joined, because it may still
/// wait for the list's writer when the output has been closed.
fn read_in_background(mut list: List, queue: Arc<Queue>) {
    thread::spawn(move || {
        let error = loop {
            match list.next_name() {
                Ok(Some(name)) => queue.add_input(name),
                Ok(None) => break None,
                Err(error) => break Some(error),
            }
        };
        queue.end_inputs(error);
    });
}

fn analyze_all(
    queue: &Queue,
    workers: usize,
    settings: &Settings,
    out: &mut dyn Write,
) -> io::Result<Exit> {
    thread::scope(|scope| {
        for _ in 0..workers {
            scope.spawn(|| batch::run_all(queue, settings));
        }
        let written = write_lines(queue, out);
        queue.stop();
        written
    })
}

/// Writes the lines in input order, each as soon as it is available.
fn write_lines(queue: &Queue, out: &mut dyn Write) -> io::Result<Exit> {
    let mut exit = Exit::Ok;
    while let Some(line) = queue.next_line() {
        out.write_all(&line.json)?;
        out.flush()?;
        exit = worst(exit, line.exit);
    }
    Ok(exit)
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

#[cfg(test)]
mod tests {
    use super::*;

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
