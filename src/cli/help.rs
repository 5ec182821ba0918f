//! Translates `--help`: the flags come from the clap definition, their descriptions from the
//! selected language.

use clap::{Arg, Command};

use super::epilog::PROGRAM;
use crate::{
    render::wrap,
    words::{HelpWords, Values, fill},
};

/// Width in columns of the description below a flag. It is wrapped here because clap breaks lines
/// only at spaces.
const DESCRIPTION_COLUMNS: usize = 68;

/// Returns the clap definition with translated help texts.
pub(super) fn translated(mut command: Command, words: &'static HelpWords) -> Command {
    command.build();
    translate_command(command, words)
}

fn translate_command(command: Command, words: &'static HelpWords) -> Command {
    let name = command.get_name().to_owned();
    let about = words.commands.iter().find(|(known, _)| *known == name).map(|(_, about)| *about);
    let [commands, ..] = words.groups;
    let mut command = command
        .mut_args(|arg| translate_argument(arg, &name, words))
        .subcommand_help_heading(commands)
        .help_template(format!("{{about}}\n\n{}\n\n{{all-args}}{{after-help}}", words.usage))
        .next_line_help(name != PROGRAM);
    if let Some(about) = about {
        command =
            command.about(about).long_about(wrap::lines(about, DESCRIPTION_COLUMNS).join("\n"));
    }
    command.mut_subcommands(|command| translate_command(command, words))
}

/// Returns the translated description of an argument. Arguments common to all commands are listed
/// without a command name.
fn argument_description(
    argument: &str,
    command: &str,
    words: &'static HelpWords,
) -> Option<&'static str> {
    // These two commands share their arguments.
    let command = if command == "watch" { "collect" } else { command };
    let is_match = |(known, _): &&(&str, &str)| {
        *known == argument || known.strip_prefix(command) == Some(&format!(" {argument}"))
    };
    words.arguments.iter().find(is_match).map(|(_, says)| *says)
}

fn translate_argument(arg: Arg, command: &str, words: &'static HelpWords) -> Arg {
    let Some(description) = argument_description(arg.get_id().as_str(), command, words) else {
        return arg;
    };
    let [_, positional, option] = words.groups;
    let heading = match arg.get_help_heading() {
        Some(english) => words
            .headings
            .iter()
            .find(|(known, _)| *known == english)
            .map_or(option, |(_, heading)| heading),
        None if arg.is_positional() => positional,
        None => option,
    };
    let takes_value = arg.get_action().takes_values();
    let defaults: Vec<String> =
        arg.get_default_values().iter().map(|value| value.to_string_lossy().into_owned()).collect();
    let values: Vec<String> =
        arg.get_possible_values().iter().map(|value| value.get_name().to_owned()).collect();
    let mut description = description.to_owned();
    if takes_value && !defaults.is_empty() {
        description.push_str(&fill(words.default, &Values::from([("value", defaults.join(" "))])));
    }
    let mut lines = wrap::lines(&description, DESCRIPTION_COLUMNS);
    if takes_value && !values.is_empty() {
        lines.extend(wrap::lines(
            &fill(words.values, &Values::from([("values", values.join("、"))])),
            DESCRIPTION_COLUMNS,
        ));
    }
    let description = lines.join("\n");
    arg.help(description.clone())
        .long_help(description)
        .help_heading(heading)
        .hide_default_value(true)
        .hide_possible_values(true)
}

/// Replaces the ASCII colon that clap prints after each heading with a full-width one, to match the
/// usage line.
pub(super) fn with_wide_colons(help: &str, words: &HelpWords) -> String {
    let headings = words.groups.iter().chain(words.headings.iter().map(|(_, heading)| heading));
    headings.fold(help.to_owned(), |help, heading| {
        help.replace(&format!("{heading}:"), &format!("{heading}："))
    })
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;
    use crate::words::LANGUAGES;

    #[test]
    fn every_command_and_flag_has_words_in_each_language() {
        for words in LANGUAGES.iter().filter_map(|(_, words)| words.help) {
            let mut program = crate::cli::Arguments::command();
            program.build();
            for command in std::iter::once(&program).chain(program.get_subcommands()) {
                let name = command.get_name();
                assert!(
                    words.commands.iter().any(|(known, _)| *known == name),
                    "src/words: --help has no words for {name}"
                );
                for arg in command.get_arguments().filter(|_| name != "help") {
                    let id = arg.get_id().as_str();
                    assert!(
                        argument_description(id, name, words).is_some(),
                        "src/words: --help has no words for {name} {id}"
                    );
                    let heading = arg.get_help_heading().unwrap_or_default();
                    let is_known = heading.is_empty()
                        || words.headings.iter().any(|(known, _)| *known == heading);
                    assert!(is_known, "src/words: --help has no words for the heading {heading}");
                }
            }
        }
    }

    #[test]
    fn chinese_help_contains_no_english_text_from_clap() {
        let zh = LANGUAGES
            .iter()
            .find(|(name, _)| *name == "zh")
            .and_then(|(_, words)| words.help)
            .unwrap();
        let mut program = translated(crate::cli::Arguments::command(), zh);
        let mut pages = vec![program.render_long_help().to_string()];
        pages.extend(
            program.get_subcommands_mut().map(|command| command.render_long_help().to_string()),
        );
        for page in pages {
            let page = with_wide_colons(&page, zh);
            assert!(
                page.contains("用法：") && !page.lines().any(|line| line.ends_with(':')),
                "{page}"
            );
            for word in [
                "Usage",
                "Options",
                "Arguments",
                "Commands",
                "default:",
                "possible values",
                "Possible values",
                "Print ",
            ] {
                assert!(!page.contains(word), "{word} is left in:\n{page}");
            }
        }
    }
}
