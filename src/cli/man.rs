//! `man`: generates manual pages for the program and its commands from the same definition as
//! `--help`.

use std::{io, path::PathBuf};

use clap::{Command, CommandFactory};
use clap_mangen::Man;

use super::{Exit, epilog, output::Output};
use crate::text::escape;

/// Which page, and where to.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// Print the page of this subcommand [default: the main page]
    #[arg(value_name = "COMMAND")]
    command: Option<String>,
    /// Write all pages to this folder
    #[arg(short, long, value_name = "DIR", conflicts_with = "command")]
    output: Option<PathBuf>,
}

pub(super) fn run(arguments: &Arguments, output: &Output) -> Result<Exit, Exit> {
    let pages = pages();
    let name = arguments
        .command
        .as_ref()
        .map_or_else(|| "etcd-triage".to_owned(), |command| format!("etcd-triage-{command}"));
    let Some(folder) = &arguments.output else {
        let Some((_, page)) = pages.iter().find(|(called, _)| *called == name) else {
            let command = escape(arguments.command.as_deref().unwrap_or_default());
            return Err(output.usage_error(format!("unknown command {command}")));
        };
        match page {
            Ok(page) => output.data(|out| out.write_all(page))?,
            Err(error) => {
                output.print_error(&error.to_string());
                return Err(Exit::Output);
            }
        }
        return Ok(Exit::Ok);
    };
    for (name, page) in pages {
        let path = folder.join(format!("{name}.1"));
        output.data_to(output.open(Some(&path), &[])?, |out| out.write_all(&page?))?;
    }
    Ok(Exit::Ok)
}

/// Returns the name and content of the program's page and of each command's page.
fn pages() -> Vec<(String, io::Result<Vec<u8>>)> {
    // Without commit and target, so that the pages are the same in every package.
    let mut program = super::Arguments::command().version(env!("CARGO_PKG_VERSION"));
    program.build();
    let commands: Vec<Command> =
        program.get_subcommands().filter(|command| command.get_name() != "help").cloned().collect();
    let mut all = vec![("etcd-triage".to_owned(), page(program, "etcd-triage"))];
    for command in commands {
        let command_name = command.get_name().to_owned();
        let name = format!("etcd-triage-{command_name}");
        all.push((name.clone(), page(command.display_name(&name), &command_name)));
    }
    all
}

fn page(command: Command, name: &str) -> io::Result<Vec<u8>> {
    let mut page = Vec::new();
    // No date, so that the output is reproducible.
    Man::new(command).date("").render(&mut page)?;
    page.extend(epilog::roff(name).into_bytes());
    Ok(page)
}
