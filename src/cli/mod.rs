//! The command line, with one file for each subcommand. No other module uses stdout, the terminal
//! or the environment.

mod advice;
mod analyze;
mod closing;
mod collect;
mod completions;
mod confined;
mod each;
mod epilog;
mod explain;
mod figures;
mod help;
mod inspect;
mod language;
mod limits;
mod man;
mod missing;
mod output;
mod overwrite;
mod place;
mod processors;
mod progress;
mod remote;
mod rules;
mod sharing;
mod short_help;
mod timeline;
mod unmask;
mod usage;
mod verify;
mod version;
mod window;

use std::process::ExitCode;

use clap::{
    ColorChoice, CommandFactory, FromArgMatches, Parser, Subcommand, builder::PossibleValuesParser,
};

use crate::words::{EN, LANGUAGES};

/// The exit status of a command, as specified in `docs/contracts.md`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Exit {
    /// No problem was found.
    Ok,
    /// There is an active finding at or above `--fail-on`, or `verify` found a difference.
    Found,
    /// The arguments are invalid, or no input could be opened.
    Usage,
    /// No finding reaches `--fail-on`, and the verdict is missing or has low confidence.
    Unsure,
    /// The output could not be written.
    Output,
    /// A second signal stopped the command immediately.
    Stopped,
}

impl Exit {
    /// Returns the numeric exit code.
    fn code(self) -> u8 {
        match self {
            Exit::Ok => 0,
            Exit::Found => 1,
            Exit::Usage => 2,
            Exit::Unsure => 3,
            Exit::Output => 4,
            Exit::Stopped => 130,
        }
    }
}

impl From<Exit> for ExitCode {
    fn from(exit: Exit) -> Self {
        ExitCode::from(exit.code())
    }
}

/// Diagnose an etcd cluster from its logs, metrics, etcdctl output or data files
#[derive(Debug, Parser)]
#[command(name = "etcd-triage", version = version::VERSION, max_term_width = 100, arg_required_else_help = true)]
struct Arguments {
    #[command(subcommand)]
    command: Command,
    /// When to use color
    #[arg(long, global = true, display_order = 100, value_enum, default_value = "auto")]
    color: ColorChoice,
    /// Output language [default: from a UTF-8 locale, otherwise en]
    #[arg(long, global = true, display_order = 100, value_parser = PossibleValuesParser::new(LANGUAGES.iter().map(|(name, _)| *name)))]
    lang: Option<String>,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Diagnose a cluster from a bundle, logs, metrics or a backup
    ///
    /// The analysis is offline: it reads only the inputs and never contacts the cluster. An input
    /// can also be a pasted terminal session or another tool's support bundle.
    // The second usage line shows users who pipe their input that they need the `-`.
    #[command(
        override_usage = "etcd-triage analyze [OPTIONS] <INPUT>...\n       COMMAND | etcd-triage analyze -\n       etcd-triage analyze --each --from <FILE>"
    )]
    Analyze(analyze::Arguments),
    /// Collect evidence from this host into a bundle, and diagnose it
    Collect(Box<collect::Arguments>),
    /// Record this host's member to catch a fault that comes and goes
    ///
    /// It samples the member and its host every 2 s. At the end it collects a bundle and diagnoses
    /// it, as collect does. Run it as root on every member's host.
    #[command(mut_args(collect::for_watch))]
    Watch(Box<collect::Arguments>),
    /// Show what happened on all members, in order, and the log lines behind it
    Timeline(timeline::Arguments),
    /// Explain a diagnosis or an alert, or print a repair procedure
    Explain(explain::Arguments),
    /// List all diagnoses and the evidence that each one needs
    Rules(rules::Arguments),
    /// List the contents of an input without diagnosing it
    Inspect(inspect::Arguments),
    /// Restore the real names in a report that has pseudonyms
    Unmask(unmask::Arguments),
    /// Check that stored cases still get their expected diagnosis
    Verify(verify::Arguments),
    /// Print a shell completion script
    Completions(completions::Arguments),
    /// Print a man page, or write all of them to a folder
    Man(man::Arguments),
}

/// Returns the definition of the command line, which can check arguments without running them.
pub fn definition() -> clap::Command {
    Arguments::command()
}

/// Parses the arguments, with clap's help in the selected language. As a kubectl plugin, the
/// program shows `kubectl etcd-triage` in its help, and `collect` reads from the cluster's pods.
fn parse_arguments() -> Result<Arguments, clap::Error> {
    let is_plugin = version::is_plugin();
    let command =
        if is_plugin { definition().bin_name("kubectl etcd-triage") } else { definition() };
    let words = language::words_for_help();
    let help = words.help;
    let command = epilog::add_to(command, help);
    let command = match help {
        Some(words) => help::translated(command, words),
        None => command,
    };
    let command =
        if short_help::is_requested() { short_help::add_to(command, words) } else { command };
    let matches = command.try_get_matches()?;
    if let Some(("watch", given)) = matches.subcommand() {
        collect::check_watch_flags(given)?;
    }
    let mut arguments = Arguments::from_arg_matches(&matches)?;
    if let Command::Collect(collect) = &mut arguments.command
        && is_plugin
    {
        collect.default_to_kubectl();
    }
    Ok(arguments)
}

/// Runs the command line.
pub fn main() -> ExitCode {
    if let Some(exit) = each::worker::run_if_requested() {
        return exit.into();
    }
    let arguments = match parse_arguments() {
        Ok(arguments) => arguments,
        Err(error) => {
            let words = language::words_for_help();
            let output = output::Output::new(ColorChoice::Auto, words);
            let exit = match usage::translated_error(&error, words) {
                Some(message) => output.usage_error(message),
                None => output.print_clap_message(&error),
            };
            usage::missing_command_hint(&error, words)
                .iter()
                .for_each(|hint| output.progress(hint));
            return exit.into();
        }
    };
    let words = language::words_for(arguments.lang.as_deref());
    let output = output::Output::new(arguments.color, words);
    let exit = match arguments.command {
        Command::Analyze(a) => analyze::run(&a, words, &output),
        Command::Collect(a) | Command::Watch(a) => collect::run(&a, words, &output),
        Command::Timeline(a) => timeline::run(&a, words, &output),
        Command::Explain(a) => explain::run(&a, words, &output),
        Command::Rules(a) => rules::run(&a, &output),
        Command::Inspect(a) => inspect::run(&a, &output),
        Command::Unmask(a) => unmask::run(&a, words, &output),
        Command::Verify(a) => verify::run(&a, &EN, &output),
        Command::Completions(a) => completions::run(&a, &output),
        Command::Man(a) => man::run(&a, &output),
    };
    exit.unwrap_or_else(|exit| exit).into()
}
