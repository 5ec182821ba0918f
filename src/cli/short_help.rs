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

/// Replaces the help of each command with its short page.
pub(super) fn add_to(program: Command, words: &Words) -> Command {
    let name = program.get_bin_name().unwrap_or(epilog::PROGRAM).to_owned();
    let mut program = program.bin_name(name);
    // Building gives each command its full name and the global flags.
    program.build();
    program.mut_subcommands(|mut command| {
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
        argument_lines(command, words).join("\n"),
        epilog::first_examples(command.get_name(), words.help).unwrap_or_default(),
        fill(words.short_help.more, &values),
    ];
    parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join("\n\n")
}

fn argument_lines(command: &Command, words: &Words) -> Vec<String> {
    let row = |&(key, says): &(&'static str, &'static str)| {
        let id = key.strip_prefix(command.get_name())?.strip_prefix(' ')?;
        Some((label(command.get_arguments().find(|arg| arg.get_id() == id)?), says))
    };
    let rows: Vec<(String, &str)> = words.short_help.arguments.iter().filter_map(row).collect();
    let width = rows.iter().map(|(label, _)| label.len()).max().unwrap_or_default();
    let next_line = format!("\n{}", " ".repeat(width + 4));
    let line = |(label, says): (String, &str)| {
        let lines = wrap::lines(says, COLUMNS.saturating_sub(width + 4));
        format!("  {label:width$}  {}", lines.join(&next_line))
    };
    rows.into_iter().map(line).collect()
}

/// Returns an argument as it is typed, such as `-o, --output <FILE>`.
fn label(arg: &Arg) -> String {
    match spellings(arg).as_slice() {
        [short, _] => format!("{short}, {arg}"),
        [_] => format!("    {arg}"),
        _ => arg.get_value_names().into_iter().flatten().map(ToString::to_string).collect(),
    }
}
