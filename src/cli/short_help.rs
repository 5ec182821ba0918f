//! `-h` of a command: the flags that most people need and two examples, on one screen. clap's own
//! short page repeats every heading of `--help`, and cannot wrap Chinese.

use clap::{Arg, Command};

use super::{completions::spellings, epilog};
use crate::{
    render::wrap,
    words::{Values, Words, fill},
};

/// The width of a standard terminal.
const COLUMNS: usize = 80;

/// Whether help is asked for with `-h` rather than `--help`. This reads the raw arguments, because
/// clap prints the help while it parses them.
pub(super) fn is_requested() -> bool {
    let first = std::env::args_os().find(|word| word == "-h" || word == "--help");
    first.is_some_and(|word| word == "-h")
}

/// Replaces the help of the program and of each command with its short page.
pub(super) fn add_to(program: Command, words: &Words) -> Command {
    let name = program.get_bin_name().unwrap_or(epilog::PROGRAM).to_owned();
    let mut program = program.bin_name(name);
    // Building gives each command its full name and the global flags.
    program.build();
    let text = page(&mut program, words);
    program.override_help(text).mut_subcommands(|mut command| {
        let text = page(&mut command, words);
        command.override_help(text)
    })
}

fn page(command: &mut Command, words: &Words) -> String {
    let usage = command.render_usage().to_string();
    let usage = usage.lines().next().unwrap_or_default().trim_start_matches("Usage: ");
    let values = Values::from([
        ("usage", usage.to_owned()),
        ("command", command.get_bin_name().unwrap_or_default().to_owned()),
    ]);
    let parts = [
        command.get_about().map(ToString::to_string).unwrap_or_default(),
        fill(words.short_help.usage, &values),
        table(&command_rows(command)),
        table(&argument_rows(command, words)),
        epilog::first_examples(command.get_name(), words.help).unwrap_or_default(),
        fill(words.short_help.more, &values),
    ];
    parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join("\n\n")
}

fn command_rows(program: &Command) -> Vec<(String, String)> {
    let listed =
        program.get_subcommands().filter(|it| !it.is_hide_set() && it.get_name() != "help");
    listed.filter_map(|it| Some((it.get_name().to_owned(), it.get_about()?.to_string()))).collect()
}

fn argument_rows(command: &Command, words: &Words) -> Vec<(String, String)> {
    let row = |&(key, says): &(&'static str, &'static str)| {
        let id = key.strip_prefix(command.get_name())?.strip_prefix(' ')?;
        Some((label(command.get_arguments().find(|arg| arg.get_id() == id)?), says.to_owned()))
    };
    words.short_help.arguments.iter().filter_map(row).collect()
}

/// Aligns labels and their descriptions in two columns.
fn table(rows: &[(String, String)]) -> String {
    let width = rows.iter().map(|(label, _)| label.len()).max().unwrap_or_default();
    let next_line = format!("\n{}", " ".repeat(width + 4));
    let line = |(label, says): &(String, String)| {
        let lines = wrap::lines(says, COLUMNS.saturating_sub(width + 4));
        format!("  {label:width$}  {}", lines.join(&next_line))
    };
    rows.iter().map(line).collect::<Vec<_>>().join("\n")
}

/// Returns an argument as it is typed, such as `-o, --output <FILE>`.
fn label(arg: &Arg) -> String {
    match spellings(arg).as_slice() {
        [short, _] => format!("{short}, {arg}"),
        [_] => format!("    {arg}"),
        _ => arg.get_value_names().into_iter().flatten().map(ToString::to_string).collect(),
    }
}
