//! `unmask`: restores the real names in a report with pseudonyms. It runs at the site that holds
//! the map.

#![expect(
    clippy::disallowed_methods,
    reason = "the report is read here: it is no evidence, and no limit of evidence holds for it"
)]

use std::{
    fs::File,
    io::{self, BufRead, BufReader, Write},
    path::{Path, PathBuf},
};

use super::{Exit, confined, output::Output, progress, sharing};
use crate::{bundle::Input, redact::Masks, text::escape_path, words::Words};

/// What to turn back, and by which map.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// A report or other text with pseudonyms; - for standard input
    #[arg(value_name = "REPORT")]
    report: PathBuf,
    /// The map that `collect --redact` wrote
    #[arg(long, value_name = "FILE")]
    map: PathBuf,
    /// Write the text to this file
    #[arg(short, long, value_name = "FILE")]
    output: Option<PathBuf>,
    #[command(flatten)]
    confined: confined::Confined,
}

pub(super) fn run(arguments: &Arguments, words: &Words, output: &Output) -> Result<Exit, Exit> {
    let masks = sharing::read_map(&arguments.map).map_err(|words| output.usage_error(words))?;
    let mut report = open(&arguments.report).map_err(|error| {
        output.usage_error(format!("cannot read {}: {error}", escape_path(&arguments.report)))
    })?;
    let to = output.open(arguments.output.as_deref(), &[&arguments.report, &arguments.map])?;
    // No paths need to stay readable: the report is already open, and the map, a trusted local
    // file, is loaded.
    arguments.confined.enter(&[], false, output)?;
    if arguments.report == Path::new("-") {
        progress::prompt_for_paste(&[Input::Stdin], output, &words.shell);
    }
    output.data_to(to, |out| unmask_lines(&masks, &mut report, out))?;
    Ok(Exit::Ok)
}

fn open(report: &Path) -> io::Result<Box<dyn BufRead>> {
    if report == Path::new("-") {
        return Ok(Box::new(io::stdin().lock()));
    }
    let file = File::open(report)?;
    if file.metadata()?.is_dir() {
        return Err(io::ErrorKind::IsADirectory.into());
    }
    Ok(Box::new(BufReader::new(file)))
}

fn unmask_lines(masks: &Masks, report: &mut dyn BufRead, out: &mut dyn Write) -> io::Result<()> {
    let mut line = Vec::new();
    while report.read_until(b'\n', &mut line)? > 0 {
        out.write_all(&masks.unmask(&line))?;
        line.clear();
    }
    Ok(())
}
