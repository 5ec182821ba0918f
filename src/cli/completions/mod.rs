//! `completions`: prints a shell script that completes commands, options and values.

mod bash;
mod fish;

use clap::{
    Arg, Command, CommandFactory, Id,
    builder::{PossibleValuesParser, Resettable},
};
use clap_complete::Shell;

use super::{Exit, output::Output};
use crate::{
    platform::platforms,
    rules::{RULES, procedures::PROCEDURES},
    sort::StableSort,
};

/// For which shell.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// The shell to print the script for
    #[arg(value_enum, value_name = "SHELL")]
    shell: Shell,
}

pub(super) fn run(arguments: &Arguments, output: &Output) -> Result<Exit, Exit> {
    let mut program = program();
    let script = match arguments.shell {
        Shell::Bash => bash::script(&program).into_bytes(),
        Shell::Fish => fish::script(&program).into_bytes(),
        shell => {
            let mut script = Vec::new();
            clap_complete::generate(shell, &mut program, "etcd-triage", &mut script);
            script
        }
    };
    output.data(|out| out.write_all(&script))?;
    Ok(Exit::Ok)
}

/// Returns the clap definition with possible values added to some arguments. The real definition
/// accepts any text for them, so that the program can print its own error message.
fn program() -> Command {
    let program = super::Arguments::command();
    // clap needs `'static` names. Leaking them is harmless because the program exits after printing
    // the script.
    let names: Vec<&'static str> =
        program.get_subcommands().map(|command| &*command.get_name().to_owned().leak()).collect();
    let procedures = || PROCEDURES.iter().map(|procedure| procedure.name);
    let codes = || {
        PossibleValuesParser::new(RULES.iter().map(|rule| rule.code.as_str()).chain(procedures()))
    };
    let mut program = program.mut_subcommands(|command| {
        without_unlisted(command).mut_args(|arg| match arg.get_id().as_str() {
            "code" => arg.value_parser(codes()),
            "platform" => {
                arg.value_parser(PossibleValuesParser::new(platforms().map(|platform| platform.id)))
            }
            "command" => arg.value_parser(PossibleValuesParser::new(&names)),
            _ => arg,
        })
    });
    program.build();
    program
}

/// Removes the flags that the help does not list, because clap's own scripts would offer them.
fn without_unlisted(command: Command) -> Command {
    if !command.get_arguments().any(Arg::is_hide_set) {
        return command;
    }
    let name: &'static str = command.get_name().to_owned().leak();
    let listed = command.get_arguments().filter(|arg| !arg.is_hide_set());
    Command::new(name)
        .about(command.get_about().cloned().unwrap_or_default())
        .args(listed.map(|arg| arg.clone().conflicts_with(Resettable::<Id>::Reset)))
}

/// Returns the subcommands except `help`, whose only argument is the name of another subcommand.
fn commands(program: &Command) -> impl Iterator<Item = &Command> {
    program.get_subcommands().filter(|command| command.get_name() != "help")
}

/// Returns the spellings of an option, such as `-o` and `--output`.
pub(super) fn spellings(option: &Arg) -> Vec<String> {
    let short = option.get_short().map(|short| format!("-{short}"));
    short.into_iter().chain(option.get_long().map(|long| format!("--{long}"))).collect()
}

fn options(command: &Command) -> impl Iterator<Item = &Arg> {
    command.get_arguments().filter(|arg| !arg.is_positional() && !arg.is_hide_set())
}

fn takes_value(option: &Arg) -> bool {
    option.get_action().takes_values()
}

/// Returns the zero-based position and the possible values of each positional argument that has
/// known values.
fn positional_values(command: &Command) -> impl Iterator<Item = (usize, Vec<String>)> {
    let place = |arg: &Arg| Some((arg.get_index()?.checked_sub(1)?, values(arg)));
    command.get_positionals().filter_map(place).filter(|(_, values)| !values.is_empty())
}

/// Returns the possible values of an argument, if they are known.
fn values(arg: &Arg) -> Vec<String> {
    let values = if takes_value(arg) { arg.get_possible_values() } else { Vec::new() };
    values
        .iter()
        .filter(|value| !value.is_hide_set())
        .map(|value| value.get_name().to_owned())
        .collect()
}

/// Returns the spellings of all listed options that take a value, in any command.
pub(super) fn options_with_value(program: &Command) -> Vec<String> {
    let all = std::iter::once(program).chain(commands(program)).flat_map(options);
    let mut all: Vec<String> =
        all.filter(|option| takes_value(option)).flat_map(spellings).collect();
    all.stable_sort();
    all.dedup();
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_option_takes_a_value_in_one_command_and_none_in_another() {
        let program = program();
        let with_value = options_with_value(&program);
        for command in commands(&program) {
            for option in options(command).filter(|option| !takes_value(option)) {
                let clash: Vec<String> = spellings(option)
                    .into_iter()
                    .filter(|name| with_value.contains(name))
                    .collect();
                assert!(
                    clash.is_empty(),
                    "the scripts would skip what stands behind {clash:?} of {}",
                    command.get_name()
                );
            }
        }
    }
}
