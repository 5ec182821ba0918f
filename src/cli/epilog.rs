//! The exit codes and examples at the end of `--help` and of the manual pages.

use clap::Command;

use crate::words::HelpWords;

/// The end of a command's help.
struct Epilog {
    /// The name of the subcommand, or of the program itself.
    command: &'static str,
    /// The meanings of exit codes 0 to 4.
    exits: [&'static str; 5],
    /// Command lines to paste.
    examples: [&'static str; 2],
}

const EPILOGS: &[Epilog] = &[
    Epilog {
        command: "etcd-triage",
        exits: [
            "no problem",
            "a problem was found",
            "wrong usage, or an input cannot be opened",
            "the evidence is not enough",
            "the output cannot be written",
        ],
        examples: ["etcd-triage collect", "etcd-triage analyze bundle.tar.gz"],
    },
    Epilog {
        command: "analyze",
        exits: [
            "no problem",
            "a problem was found: an active finding at or above --fail-on",
            "wrong usage, or an input cannot be opened",
            "the evidence is not enough for an answer",
            "the output cannot be written",
        ],
        examples: [
            "etcd-triage analyze node1/ node2/ extra.log",
            "journalctl -u etcd | etcd-triage analyze -",
        ],
    },
    Epilog {
        command: "collect",
        exits: [
            "the bundle is complete, whatever its diagnosis says",
            "a problem was found (only with --fail-on)",
            "wrong usage",
            "the bundle is incomplete",
            "no bundle was written",
        ],
        examples: ["etcd-triage collect", "etcd-triage collect --ssh db-2,db-3 -o /var/tmp"],
    },
];

/// Adds the exit codes and examples to the help of each command that has them, translated if
/// `words` is given.
pub(super) fn add_to(program: Command, words: Option<&HelpWords>) -> Command {
    let with_epilog =
        |command: Command, name: &str| match EPILOGS.iter().find(|epilog| epilog.command == name) {
            Some(epilog) => command.after_long_help(epilog.text(words)),
            None => command,
        };
    with_epilog(program, "etcd-triage").mut_subcommands(|command| {
        let name = command.get_name().to_owned();
        with_epilog(command, &name)
    })
}

/// Returns a command's exit codes and examples as manual page sections, or an empty string if it
/// has none.
pub(super) fn roff(command: &str) -> String {
    let Some(epilog) = EPILOGS.iter().find(|epilog| epilog.command == command) else {
        return String::new();
    };
    let exits =
        (0..).zip(epilog.exits).map(|(code, means)| format!(".TP\n{code}\n{}\n", escaped(means)));
    let examples = epilog.examples.map(escaped).join("\n");
    format!(
        ".SH \"EXIT STATUS\"\n{}.SH EXAMPLES\n.nf\n{examples}\n.fi\n",
        exits.collect::<String>()
    )
}

/// Escapes hyphens, which roff would otherwise print as typographic ones that no shell accepts.
fn escaped(text: &str) -> String {
    text.replace('-', "\\-")
}

impl Epilog {
    fn text(&self, words: Option<&HelpWords>) -> String {
        let [exit_codes, examples] =
            words.map_or(["Exit codes:", "Examples:"], |words| words.epilog);
        let known = words
            .and_then(|words| words.exits.iter().find(|(command, ..)| *command == self.command));
        let exits = known.map_or(self.exits, |&(_, a, b, c, d, e)| [a, b, c, d, e]);
        let exits: String =
            (0..).zip(exits).map(|(code, means)| format!("\n  {code}  {means}")).collect();
        format!("{exit_codes}{exits}\n\n{examples}\n  {}", self.examples.join("\n  "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::words::LANGUAGES;

    #[test]
    fn every_language_translates_the_exit_codes_of_each_command() {
        for words in LANGUAGES.iter().filter_map(|(_, words)| words.help) {
            let known: Vec<&str> = words.exits.iter().map(|(command, ..)| *command).collect();
            assert_eq!(known, EPILOGS.iter().map(|epilog| epilog.command).collect::<Vec<_>>());
        }
    }
}
