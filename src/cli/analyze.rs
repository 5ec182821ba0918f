//! `analyze`: diagnoses one cluster.

mod around;

use std::{
    path::{Path, PathBuf},
    sync::Arc,
};

use clap::ValueEnum;
use serde::{Deserialize, Serialize};

use super::{
    Exit, confined, each, explain, limits, output::Output, processors::processors, progress,
    window::WindowFlags,
};
use crate::{
    analyze,
    bundle::{Input, Limits},
    diagnosis::{Confidence, Diagnosis, Readiness, Severity},
    heuristics::Knowledge,
    render,
    text::escape_path,
    upgrade::{self, Release},
    words::{EN, Words},
};

/// The arguments that exclude `--from`. Those that exclude `--each` are repeated, because clap drops
/// the need for `--each` when one of them is given.
const NOT_WITH_FROM: [&str; 11] = [
    "around",
    "inputs",
    "format",
    "verbose",
    "quiet",
    "width",
    "knowledge",
    "why",
    "before",
    "checklist",
    "upgrade_to",
];

/// What to analyse, and how to tell it.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// Evidence from one cluster: folders, archives (.tar, .tar.gz, .tar.xz, .tar.zst, .tar.bz2,
    /// .zip), text files, snapshots, db files or data directories; - for standard input
    #[arg(required_unless_present = "from", value_name = "INPUT")]
    inputs: Vec<PathBuf>,
    /// Analyze each input separately, and print one line of JSON for each
    #[arg(long, conflicts_with_all = ["format", "verbose", "quiet", "width", "knowledge"], help_heading = "Many clusters")]
    each: bool,
    /// With --each, read the names of the inputs from this file, separated by newlines or NUL; -
    /// for standard input
    #[arg(long, value_name = "FILE", requires = "each", conflicts_with_all = NOT_WITH_FROM, help_heading = "Many clusters")]
    from: Option<PathBuf>,
    /// Output format [default: text]
    #[arg(long, value_enum, help_heading = "Output")]
    format: Option<Format>,
    /// Write the report to this file
    #[arg(short, long, value_name = "FILE", help_heading = "Output")]
    output: Option<PathBuf>,
    /// Print the full report: all findings and evidence, the timeline, measurements and missing
    /// files (text only)
    #[arg(short, long, help_heading = "Output")]
    verbose: bool,
    /// Print only the verdict (text only)
    #[arg(short, long, conflicts_with = "verbose", help_heading = "Output")]
    quiet: bool,
    /// Explain the verdict: the evidence for the cause, its consequences, and why other causes rank
    /// lower (a collapsed section in Markdown and HTML, `why` in JSON)
    #[arg(long, conflicts_with_all = ["each", "verbose", "quiet", "upgrade_to"], help_heading = "Other questions")]
    why: bool,
    /// Compare with this earlier bundle of the same cluster: whether its fault is gone, whether its
    /// data is still there, and what changed. Can be repeated: the latest
    /// bundle is compared, and all are used for forecasts
    #[arg(long, value_name = "OLD", conflicts_with_all = ["each", "upgrade_to", "why"], help_heading = "Other questions")]
    before: Vec<PathBuf>,
    /// Diagnose a past moment, such as 02:14 or "2026-03-10 02:14": its cause, members and impact,
    /// without steps for a repair
    #[arg(long, value_name = "TIME", allow_hyphen_values = true, conflicts_with_all = ["each", "why", "before", "checklist", "upgrade_to"], help_heading = "Other questions")]
    around: Option<String>,
    /// List every check as passed, failed or not checked, with its value and limit (use --format
    /// html for a printable page)
    #[arg(long, conflicts_with_all = ["each", "verbose", "quiet", "why", "upgrade_to"], help_heading = "Other questions")]
    checklist: bool,
    /// Wrap text at this width [default: the terminal's width, or 100]
    #[arg(long, value_name = "COLUMNS", value_parser = clap::value_parser!(u16).range(40..=1000), help_heading = "Output")]
    width: Option<u16>,
    /// Load a table of your own programs' log messages, or of etcd defects (see docs/knowledge.md)
    #[arg(long, value_name = "FILE")]
    knowledge: Option<PathBuf>,
    /// Check whether the cluster is ready for an upgrade to this minor release, such as 3.6. Exits
    /// with 0 if it is, 1 if something must be done first, and 3 if the evidence is not enough
    #[arg(long, value_name = "RELEASE", value_parser = release, conflicts_with_all = ["each", "verbose", "quiet", "fail_on"], help_heading = "Other questions")]
    upgrade_to: Option<Release>,
    /// Exit with 1 if there is an active finding of this severity or higher
    #[arg(long, value_enum, default_value = "warning", value_name = "SEVERITY")]
    fail_on: FailOn,
    #[command(flatten)]
    confined: confined::Confined,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Format {
    /// For the terminal. In Jira, paste it between {noformat} lines
    Text,
    /// For programs; see docs/diagnosis.schema.json
    Json,
    /// For a ticket (GitHub Flavored Markdown)
    #[value(alias = "md")]
    Markdown,
    /// A page with charts, for a browser
    Html,
    /// Metrics for node_exporter's textfile collector
    Prometheus,
}

/// From which severity on a diagnosis ends the program with 1.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, ValueEnum)]
pub(super) enum FailOn {
    Info,
    Warning,
    Critical,
    /// No finding causes exit code 1
    Never,
}

impl FailOn {
    /// Whether the diagnosis has an active finding at or above this severity.
    pub(super) fn is_met(self, diagnosis: &Diagnosis) -> bool {
        let min_severity = match self {
            FailOn::Info => Severity::Info,
            FailOn::Warning => Severity::Warning,
            FailOn::Critical => Severity::Critical,
            FailOn::Never => return false,
        };
        diagnosis.has_active(min_severity)
    }
}

/// Parses a minor release for which upgrade checks exist.
fn release(text: &str) -> Result<Release, String> {
    let is_known = |release: &Release| upgrade::is_known(*release);
    Release::read(text)
        .filter(is_known)
        .ok_or_else(|| format!("the known releases are {}", upgrade::known_series()))
}

pub(super) fn inputs(paths: &[PathBuf]) -> Vec<Input> {
    paths
        .iter()
        .map(|path| if path.as_os_str() == "-" { Input::Stdin } else { Input::Path(path.clone()) })
        .collect()
}

/// Returns the built-in knowledge, extended by the table given with `--knowledge`.
#[expect(clippy::disallowed_methods, reason = "a table that the site keeps is no evidence")]
fn knowledge(file: Option<&Path>) -> Result<Arc<Knowledge>, String> {
    let Some(file) = file else { return Ok(Knowledge::built_in()) };
    let name = escape_path(file);
    let table =
        std::fs::read_to_string(file).map_err(|error| format!("cannot read {name}: {error}"))?;
    let known = Knowledge::built_in().with(&name, &table).map_err(|error| error.to_string())?;
    Ok(Arc::new(known))
}

pub(super) fn run(arguments: &Arguments, words: &Words, output: &Output) -> Result<Exit, Exit> {
    let paths = [arguments.inputs.as_slice(), arguments.before.as_slice()].concat();
    let (all_inputs, inputs) = (inputs(&paths), inputs(&arguments.inputs));
    if all_inputs.iter().filter(|input| matches!(input, Input::Stdin)).count() > 1 {
        return Err(output.usage_error("standard input (-) can be used only once"));
    }
    if arguments.each {
        let arguments = each::Arguments {
            inputs: &arguments.inputs,
            list: arguments.from.as_deref(),
            output: arguments.output.as_deref(),
            fail_on: arguments.fail_on,
            confined: arguments.confined,
        };
        return each::run(&arguments, words, output);
    }
    let moment = past_time(arguments, words).map_err(|error| output.usage_error(error))?;
    let knowledge =
        knowledge(arguments.knowledge.as_deref()).map_err(|error| output.usage_error(error))?;
    // Create no output file if an input is missing.
    let will_write_report = paths.iter().all(|path| path.as_os_str() == "-" || path.exists());
    let read: Vec<&Path> = paths.iter().chain(&arguments.knowledge).map(PathBuf::as_path).collect();
    let to = output.open(arguments.output.as_deref().filter(|_| will_write_report), &read)?;
    let has_close_ups = matches!(arguments.format, Some(Format::Html)) && !arguments.checklist;
    let reads_twice = has_close_ups || moment.is_some();
    let limits = if reads_twice { limits::for_second_reading() } else { limits::with_spool() };
    arguments.confined.enter(&paths, arguments.verbose, output)?;
    let limits = Limits { threads: processors(), ..limits };
    let format = arguments.format.unwrap_or(Format::Text);
    // JSON is read by programs, so it is always in English.
    let report_words = if matches!(format, Format::Json) { &EN } else { words };
    let past = moment.as_ref().map(|_| [words, report_words].map(Words::in_past));
    let [words, report_words] = past.as_ref().map_or([words, report_words], |both| both.each_ref());
    // A report that is passed on must not depend on where the files are, nor disclose it.
    let shows_names = matches!(format, Format::Text) && arguments.output.is_none();
    let judge = |(mut evidence, baseline): (analyze::Evidence, analyze::Baseline)| {
        let old = baseline.evidence;
        if shows_names {
            evidence.show_names_of(&inputs);
        }
        let named = match format {
            Format::Json => None,
            _ if shows_names => explain::input_words(&arguments.inputs),
            _ => Some("<INPUT>".to_owned()),
        };
        let reading =
            analyze::SecondReading { inputs: &inputs, limits: &limits, evidence: &evidence };
        let finish = |shown: &analyze::Evidence, diagnosis: Diagnosis| {
            let close_ups =
                has_close_ups.then(|| analyze::close_ups(reading, shown, &diagnosis, words));
            (diagnosis, close_ups.unwrap_or_default(), baseline.new_id)
        };
        if let Some(time) = &moment {
            let inputs = named.as_deref().unwrap_or("<INPUT>");
            let past = around::diagnose(time, reading, inputs, report_words, words);
            return past.map(|past| finish(&past.evidence, past.diagnosis));
        }
        let judge = if has_close_ups { analyze::judge } else { analyze::judge_without_charts };
        let mut diagnosis = judge(&evidence, report_words);
        diagnosis.upgrade = arguments
            .upgrade_to
            .and_then(|to| upgrade::check(&evidence.facts, &diagnosis, to, report_words));
        diagnosis.changes =
            old.and_then(|old| analyze::changes(&old, &evidence, &diagnosis, report_words));
        diagnosis.why = arguments.why.then(|| analyze::why(&evidence, &diagnosis, report_words));
        diagnosis.checklist = (arguments.checklist || matches!(format, Format::Prometheus))
            .then(|| analyze::checklist(&evidence, &diagnosis, report_words));
        if let Some(inputs) = named {
            explain::add_inputs_to_explain_commands(&mut diagnosis, &inputs);
        }
        diagnosis.input.arguments = evidence_arguments(arguments).filter(|_| shows_names);
        let finished = finish(&evidence, diagnosis);
        // The process ends after the report, which frees the evidence faster than dropping it.
        std::mem::forget(evidence);
        Ok(finished)
    };
    let read = progress::watch(&limits.meter, &all_inputs, output, &words.shell, || {
        read_with_earlier(&inputs, &arguments.before, &limits, &knowledge).and_then(judge)
    });
    let (diagnosis, close_ups, new_id) = read.map_err(|error| output.usage_error(error))?;
    let upgrade = diagnosis.upgrade.as_ref();
    let width =
        arguments.width.map_or_else(|| output.width_for(arguments.output.as_deref()), usize::from);
    output.data_to(to, |out| match (format, upgrade) {
        (Format::Prometheus, _) => write_checklist(&diagnosis, format, words, width, out),
        _ if arguments.checklist => write_checklist(&diagnosis, format, words, width, out),
        (Format::Text, Some(upgrade)) => render::upgrade::text_with_names(
            upgrade,
            &diagnosis.input.names,
            &words.upgrade,
            width,
            out,
        ),
        (Format::Markdown, Some(upgrade)) => {
            render::upgrade::markdown(upgrade, &words.upgrade, out)
        }
        (Format::Json, _) => render::json::write(&diagnosis, out),
        (Format::Markdown, None) => render::markdown::write(&diagnosis, words, out),
        (Format::Html, _) => render::html::write_with(&diagnosis, &close_ups, words, out),
        (Format::Text, None) if arguments.quiet => {
            render::text::write_verdict(&diagnosis, words, width, out)
        }
        (Format::Text, None) if arguments.why => {
            render::text::write_why(&diagnosis, words, width, out)
        }
        (Format::Text, None) if arguments.verbose => {
            render::text::write_all(&diagnosis, words, width, out)
        }
        (Format::Text, None) => render::text::write(&diagnosis, words, width, out),
    })?;
    if let (None, Some(path)) = (arguments.format, &arguments.output) {
        warn_if_extension_differs(path, output);
    }
    // The report answers for a restored cluster too, but scripts rely on the exit code.
    if let Some(mismatch) = new_id {
        return Err(output.usage_error(mismatch));
    }
    Ok(upgrade.map_or_else(
        || exit(&diagnosis, arguments.fail_on),
        |upgrade| upgrade_exit(upgrade.answer),
    ))
}

/// Returns the arguments on which the findings depend, or `None` if one cannot be pasted safely.
fn evidence_arguments(arguments: &Arguments) -> Option<String> {
    let earlier = arguments.before.iter().map(|path| ("--before", path));
    let table = arguments.knowledge.iter().map(|path| ("--knowledge", path));
    let mut words = explain::input_words(&arguments.inputs)?;
    for (flag, path) in earlier.chain(table) {
        words += &format!(" {flag} {}", explain::input_words(std::slice::from_ref(path))?);
    }
    Some(words)
}

/// Returns the time of `--around`, checked as far as that is possible without the evidence.
fn past_time(arguments: &Arguments, words: &Words) -> Result<Option<WindowFlags>, String> {
    let Some(time) = arguments.around.as_deref().map(WindowFlags::around) else { return Ok(None) };
    if matches!(arguments.format, Some(Format::Prometheus)) {
        return Err("--around cannot be used with --format prometheus, whose metrics would pass for current ones".to_owned());
    }
    time.check(words).map(|()| Some(time))
}

/// Reads the inputs and each earlier bundle. Returns the evidence, and the latest earlier bundle.
fn read_with_earlier(
    new: &[Input],
    before: &[PathBuf],
    limits: &Limits,
    knowledge: &Arc<Knowledge>,
) -> Result<(analyze::Evidence, analyze::Baseline), String> {
    let read = |inputs: &[Input]| {
        analyze::read_with(inputs, limits, knowledge).map_err(|error| error.to_string())
    };
    let mut evidence = read(new)?;
    let mut earlier = Vec::new();
    for path in before {
        earlier.push((escape_path(path), read(&inputs(std::slice::from_ref(path)))?));
    }
    let old = analyze::baseline(&mut evidence, earlier).map_err(|error| error.to_string())?;
    Ok((evidence, old))
}

fn write_checklist(
    diagnosis: &Diagnosis,
    format: Format,
    words: &Words,
    width: usize,
    out: &mut dyn std::io::Write,
) -> std::io::Result<()> {
    let Some(checklist) = &diagnosis.checklist else { return Ok(()) };
    match format {
        Format::Text => render::checklist::text(diagnosis, checklist, words, width, out),
        Format::Markdown => render::checklist::markdown(diagnosis, checklist, words, out),
        Format::Html => render::html::checklist::write(diagnosis, checklist, words, out),
        Format::Json => render::json::write(diagnosis, out),
        Format::Prometheus => render::prometheus::write(diagnosis, checklist, out),
    }
}

/// Warns if plain text was written to a file whose extension suggests another format.
fn warn_if_extension_differs(path: &Path, output: &Output) {
    let ending = path
        .extension()
        .and_then(|ending| ending.to_str())
        .unwrap_or_default()
        .to_ascii_lowercase();
    let format = match ending.as_str() {
        "json" => "json",
        "html" | "htm" => "html",
        "prom" => "prometheus",
        "md" | "markdown" => "markdown",
        _ => return,
    };
    output.print_error(&format!(
        "{} will contain plain text: for another format, add --format {format}",
        escape_path(path)
    ));
}

/// Returns the exit code for the result of an upgrade check.
fn upgrade_exit(answer: Readiness) -> Exit {
    match answer {
        Readiness::Ready => Exit::Ok,
        Readiness::NotYet => Exit::Found,
        Readiness::CannotTell => Exit::Unsure,
    }
}

/// Returns the exit code for a diagnosis.
pub(super) fn exit(diagnosis: &Diagnosis, fail_on: FailOn) -> Exit {
    if fail_on.is_met(diagnosis) {
        Exit::Found
    } else if diagnosis.verdict.primary.is_none() || diagnosis.verdict.confidence == Confidence::Low
    {
        Exit::Unsure
    } else {
        Exit::Ok
    }
}
