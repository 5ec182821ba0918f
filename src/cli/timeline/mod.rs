//! `timeline`: tells what happened on all members, or prints the lines behind it.

mod lines;
mod next;
mod story;

use std::path::{Path, PathBuf};

use clap::ValueEnum;

use super::{
    Exit,
    analyze::inputs,
    confined::Confined,
    limits,
    output::Output,
    processors::processors,
    progress,
    window::{Chosen, WindowFlags},
};
use crate::{
    analyze::{self, SecondReading},
    bundle::{Input, Limits},
    diagnosis::Diagnosis,
    facts::clocks::Clocks,
    text::Untrusted,
    words::{EN, Words},
};

/// The evidence, and the part of it to show.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// Bundles, folders or logs of one cluster; - for standard input
    #[arg(required = true, value_name = "INPUT")]
    inputs: Vec<PathBuf>,
    #[command(flatten)]
    window: WindowFlags,
    /// Show only this member: a name, host or ID. Can be repeated
    #[arg(long, value_name = "MEMBER", value_delimiter = ',')]
    member: Vec<String>,
    /// Show every event, instead of one screen
    #[arg(long, conflicts_with_all = ["lines", "at"])]
    all: bool,
    /// Print the log lines of all members, merged by time
    #[arg(long, help_heading = "Logs")]
    lines: bool,
    /// Print a cited line and the lines around it
    #[arg(long, value_name = "PATH:LINE", value_parser = lines::citation, conflicts_with_all = ["around", "since", "until"], help_heading = "Logs")]
    at: Option<analyze::CitedPlace>,
    /// Lines before and after that of --at
    #[arg(
        short = 'C',
        long,
        value_name = "N",
        requires = "at",
        default_value_t = 10,
        help_heading = "Logs"
    )]
    context: u64,
    /// Output format
    #[arg(long, value_enum, default_value = "text", help_heading = "Output")]
    format: Format,
    /// Write to this file
    #[arg(short, long, value_name = "FILE", help_heading = "Output")]
    output: Option<PathBuf>,
    /// Wrap events at this width [default: the terminal's, or 100]
    #[arg(long, value_name = "COLUMNS", value_parser = clap::value_parser!(u16).range(40..=1000), help_heading = "Output")]
    width: Option<u16>,
    #[command(flatten)]
    confined: Confined,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Format {
    /// For the terminal
    Text,
    /// One record a line; see docs/timeline.schema.json
    Json,
    /// For a ticket (GitHub Flavored Markdown)
    #[value(alias = "md")]
    Markdown,
}

impl Arguments {
    /// Whether the output may name the inputs. One that is passed on must not disclose where the
    /// files are.
    fn shows_names(&self) -> bool {
        self.format == Format::Text && self.output.is_none()
    }

    fn may_read_twice(&self) -> bool {
        self.lines || self.at.is_some() || self.window.is_set()
    }
}

/// The arguments, resolved against the evidence.
struct Request<'r> {
    arguments: &'r Arguments,
    reading: SecondReading<'r>,
    diagnosis: Diagnosis,
    chosen: Chosen,
    /// The keys of the chosen members; empty for all.
    members: Vec<Untrusted>,
    /// The language of the data. JSON is read by programs, so it is always in English.
    words: &'r Words,
}

pub(super) fn run(arguments: &Arguments, words: &Words, output: &Output) -> Result<Exit, Exit> {
    let (paths, inputs) = (&arguments.inputs, inputs(&arguments.inputs));
    if inputs.iter().filter(|input| matches!(input, Input::Stdin)).count() > 1 {
        return Err(output.usage_error("standard input (-) can be used only once"));
    }
    arguments.window.check(words).map_err(|error| output.usage_error(error))?;
    // Create no output file if an input is missing.
    let will_write = paths.iter().all(|path| path.as_os_str() == "-" || path.exists());
    let read: Vec<&Path> = paths.iter().map(PathBuf::as_path).collect();
    let to = output.open(arguments.output.as_deref().filter(|_| will_write), &read)?;
    let limits = if arguments.may_read_twice() {
        limits::for_second_reading()
    } else {
        limits::with_spool()
    };
    arguments.confined.enter(paths, false, output)?;
    let limits = Limits { threads: processors(), ..limits };
    let read = || analyze::read(&inputs, &limits);
    let mut evidence = progress::watch(&limits.meter, &inputs, output, &words.shell, read)
        .map_err(|error| output.usage_error(error))?;
    if arguments.shows_names() {
        evidence.show_names_of(&inputs);
    }
    let clocks = Clocks::of(&evidence.facts);
    let reading = SecondReading { inputs: &inputs, limits: &limits, evidence: &evidence };
    let request = Request::resolve(arguments, reading, &clocks, words)
        .map_err(|error| output.usage_error(error))?;
    if let Some(typed) = &arguments.at {
        return lines::print_cited(&request, typed, &clocks, to, words, output);
    }
    if arguments.lines {
        return lines::print(&request, &clocks, to, words, output);
    }
    story::print(&request, to, words, output)
}

impl<'r> Request<'r> {
    fn resolve(
        arguments: &'r Arguments,
        reading: SecondReading<'r>,
        clocks: &Clocks,
        words: &'r Words,
    ) -> Result<Self, String> {
        let chosen = arguments.window.resolve(clocks, words)?;
        let words = if arguments.format == Format::Json { &EN } else { words };
        let diagnosis = analyze::judge_without_charts(reading.evidence, words);
        let mut members = Vec::new();
        for given in &arguments.member {
            let keys = analyze::member_keys(reading.evidence, &diagnosis.story, given);
            members.extend(keys.map_err(|error| error.to_string())?);
        }
        Ok(Self { arguments, reading, diagnosis, chosen, members, words })
    }
}
