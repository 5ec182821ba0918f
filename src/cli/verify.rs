//! `verify`: checks that stored fixtures still get their expected diagnosis.

#![expect(
    clippy::disallowed_methods,
    reason = "fixtures are looked for here, their expectations are read and, with --bless, written"
)]

use std::{
    collections::BTreeMap,
    fs, io,
    path::{Path, PathBuf},
    sync::{
        atomic::{AtomicUsize, Ordering},
        mpsc,
    },
    thread,
};

use serde_json::Value;

use super::{Exit, confined, output::Output, processors::processors};
use crate::{
    analyze,
    bundle::{Input, Limits},
    compare::{Difference, differences, expectation, is_same_conclusion},
    render::json,
    sort::StableSort,
    text::escape_path,
    words::Words,
};

/// What to verify.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// Case folders, or folders to search recursively for cases
    #[arg(required = true, value_name = "DIR")]
    folders: Vec<PathBuf>,
    /// Show the differences and store the new results. Review them before you commit
    #[arg(long, conflicts_with = "require_sandbox")]
    bless: bool,
    /// Also fail on new notes, changed numbers and open questions that are now answered
    #[arg(long)]
    strict: bool,
    #[command(flatten)]
    confined: confined::Confined,
}

/// The result of verifying one fixture.
enum FixtureResult {
    Same,
    /// The conclusion is as expected, but these details differ.
    Details(Vec<Difference>),
    Differs(Vec<Difference>),
    Unreadable(String),
}

pub(super) fn run(arguments: &Arguments, words: &Words, output: &Output) -> Result<Exit, Exit> {
    let limits = super::limits::with_spool();
    // `--bless` writes into the fixture folders, which the sandbox would block.
    if !arguments.bless {
        arguments.confined.enter(&arguments.folders, false, output)?;
    }
    let mut fixtures = Vec::new();
    for folder in &arguments.folders {
        let found = find(folder, &mut fixtures);
        found.map_err(|error| {
            output.usage_error(format!("cannot list {}: {error}", escape_path(folder)))
        })?;
    }
    if fixtures.is_empty() {
        let message = "no fixture found: a fixture is a folder with expected.json next to input, input.tar.gz or input.txt";
        return Err(output.usage_error(message));
    }
    let mut count = Count::default();
    output.data(|out| {
        let mut written = Ok(());
        verify_all(&fixtures, &limits, words, arguments, |fixture, result| {
            let lines = count.record(fixture, &result, arguments.bless);
            // Print each result as it arrives. If the output is closed, carry on: the exit code
            // covers all fixtures.
            if written.is_ok() {
                written = out.write_all(lines.as_bytes()).and_then(|()| out.flush());
            }
        });
        written?;
        let Count { same, details, differ, broken } = count;
        if details > 0 {
            writeln!(out, "Only details changed in {details} of the fixtures: --bless stores them, --strict fails on them.")?;
        }
        let label = if arguments.bless { "blessed" } else { "differ" };
        writeln!(out, "{} fixtures: {same} same, {differ} {label}, {broken} cannot be read", fixtures.len())
    })?;
    Ok(match (count.broken, count.differ) {
        (1.., _) => Exit::Usage,
        (0, 1..) if !arguments.bless => Exit::Found,
        _ => Exit::Ok,
    })
}

/// The number of fixtures with each result.
#[derive(Clone, Copy, Default)]
struct Count {
    same: usize,
    /// The part of `same` with changed details.
    details: usize,
    differ: usize,
    broken: usize,
}

impl Count {
    /// Counts a result and returns the lines that report it.
    fn record(&mut self, fixture: &Path, result: &FixtureResult, bless: bool) -> String {
        match result {
            FixtureResult::Same => {
                self.same += 1;
                format!("same     {}\n", escape_path(fixture))
            }
            FixtureResult::Details(found) => {
                self.same += 1;
                self.details += 1;
                format!(
                    "same     {}\n{}",
                    escape_path(fixture),
                    found.iter().map(format_difference).collect::<String>()
                )
            }
            FixtureResult::Differs(found) => {
                self.differ += 1;
                let word = if bless { "blessed " } else { "DIFFERS " };
                format!(
                    "{word} {}\n{}",
                    escape_path(fixture),
                    found.iter().map(format_difference).collect::<String>()
                )
            }
            FixtureResult::Unreadable(why) => {
                self.broken += 1;
                format!("BROKEN   {}: {why}\n", escape_path(fixture))
            }
        }
    }
}

/// Collects the fixtures in or below a folder, sorted by name.
fn find(folder: &Path, fixtures: &mut Vec<PathBuf>) -> io::Result<()> {
    if folder.join("expected.json").is_file() || folder.join("provenance.md").is_file() {
        fixtures.push(folder.to_owned());
        return Ok(());
    }
    let mut children = fs::read_dir(folder)?.collect::<io::Result<Vec<_>>>()?;
    children.stable_sort_by_key(fs::DirEntry::file_name);
    for child in children {
        if child.file_type()?.is_dir() {
            find(&child.path(), fixtures)?;
        }
    }
    Ok(())
}

/// Verifies the fixtures in parallel, since they are independent. Calls `on_result` in fixture
/// order, as soon as all earlier ones are done.
fn verify_all(
    fixtures: &[PathBuf],
    limits: &Limits,
    words: &Words,
    arguments: &Arguments,
    mut on_result: impl FnMut(&Path, FixtureResult),
) {
    let next = AtomicUsize::new(0);
    let (done, results) = mpsc::channel();
    thread::scope(|scope| {
        for _ in 0..processors() {
            let (done, next) = (done.clone(), &next);
            scope.spawn(move || {
                while let Some((at, fixture)) =
                    fixtures.iter().enumerate().nth(next.fetch_add(1, Ordering::Relaxed))
                {
                    if done.send((at, verify(fixture, limits, words, arguments))).is_err() {
                        return;
                    }
                }
            });
        }
        drop(done);
        let mut waiting = BTreeMap::new();
        let mut rest = fixtures.iter().enumerate().peekable();
        for (at, result) in results {
            waiting.insert(at, result);
            while let Some((fixture, result)) =
                rest.peek().and_then(|(at, fixture)| Some((*fixture, waiting.remove(at)?)))
            {
                rest.next();
                on_result(fixture, result);
            }
        }
    });
}

fn verify(fixture: &Path, limits: &Limits, words: &Words, arguments: &Arguments) -> FixtureResult {
    let Arguments { bless, strict, .. } = *arguments;
    let diagnosis = match analyze::analyze(&[Input::Path(fixture.to_owned())], limits, words) {
        Ok(diagnosis) => diagnosis,
        Err(error) => return FixtureResult::Unreadable(error.to_string()),
    };
    let got = expectation(&diagnosis);
    let file = fixture.join("expected.json");
    let expected = match fs::read_to_string(&file) {
        Ok(text) => match serde_json::from_str::<Value>(&text) {
            Ok(expected) => expected,
            Err(error) => return FixtureResult::Unreadable(format!("expected.json: {error}")),
        },
        Err(error) if error.kind() == io::ErrorKind::NotFound && bless => Value::Null,
        Err(error) => {
            return FixtureResult::Unreadable(format!(
                "expected.json: {error} (--bless writes it)"
            ));
        }
    };
    let found = differences(&expected, &got);
    if found.is_empty() {
        return FixtureResult::Same;
    }
    if !bless && !strict && is_same_conclusion(&expected, &got) {
        return FixtureResult::Details(found);
    }
    if bless {
        let mut text = Vec::new();
        if let Err(error) = json::write_value(&got, &mut text).and_then(|()| fs::write(&file, text))
        {
            return FixtureResult::Unreadable(format!("expected.json cannot be written: {error}"));
        }
    }
    FixtureResult::Differs(found)
}

fn format_difference(difference: &Difference) -> String {
    let or_nothing = |value: &Option<String>| value.clone().unwrap_or_else(|| "nothing".to_owned());
    let at = if difference.at.is_empty() { "all" } else { &difference.at };
    format!(
        "           {at}: expected {}, got {}\n",
        or_nothing(&difference.expected),
        or_nothing(&difference.got)
    )
}
