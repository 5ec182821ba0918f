//! The exit codes and examples at the end of `--help` and of the manual pages.

use clap::Command;

use crate::words::HelpWords;

/// The name of the top-level command.
pub(super) const PROGRAM: &str = "etcd-triage";

/// The end of a command's help.
struct Epilog {
    /// The name of the subcommand, or of the program itself.
    command: &'static str,
    /// The meanings of exit codes 0 to 4, if the help lists them.
    exits: Option<[&'static str; 5]>,
    /// Command lines to paste, each with its purpose. `-h` shows the first two.
    examples: &'static [(&'static str, &'static str)],
}

const EPILOGS: &[Epilog] = &[
    Epilog {
        command: PROGRAM,
        exits: Some([
            "no problem",
            "a problem was found",
            "invalid usage, or an input cannot be opened",
            "the evidence is not enough",
            "the output cannot be written",
        ]),
        examples: &[
            ("etcd-triage collect", "diagnose the local member"),
            ("etcd-triage analyze bundle.tar.gz", "diagnose a bundle or logs"),
            ("etcd-triage timeline bundle.tar.gz", "see what happened"),
            ("etcd-triage analyze snapshot.db", "check a backup"),
            ("etcd-triage collect --checklist", "run a routine inspection"),
            ("etcd-triage watch 1d", "catch an intermittent fault"),
            ("etcd-triage analyze --upgrade-to 3.6 DIR", "check before an upgrade"),
            ("etcd-triage explain etcdNoLeader", "look up an alert"),
        ],
    },
    Epilog {
        command: "analyze",
        exits: Some([
            "no problem",
            "a problem was found: an active finding at or above --fail-on",
            "invalid usage, or an input cannot be opened",
            "the evidence is not enough for a verdict",
            "the output cannot be written",
        ]),
        examples: &[
            ("etcd-triage analyze bundle.tar.gz", "diagnose a bundle or logs"),
            ("journalctl -u etcd | etcd-triage analyze -", "read standard input"),
            ("etcd-triage analyze node1/ node2/ extra.log", "combine several inputs"),
            ("etcd-triage analyze --before old/ new/", "compare two collections"),
        ],
    },
    Epilog {
        command: "collect",
        exits: Some([
            "the bundle is complete, regardless of the diagnosis; with --before: the repair is verified",
            "a problem was found (only with --fail-on or --before), or old data is lost",
            "invalid usage",
            "the bundle is incomplete; with --before: the evidence is not enough",
            "no bundle was written",
        ]),
        examples: &[
            ("etcd-triage collect", "diagnose the local member"),
            ("etcd-triage collect --ssh db-2,db-3 -o /var/tmp", "include other hosts"),
            ("etcd-triage collect --redact ips,hosts", "hide IPs and host names"),
            ("etcd-triage collect --before old.tar.gz", "check a repair"),
        ],
    },
    Epilog {
        command: "timeline",
        exits: Some([
            "the timeline was printed, whatever it shows",
            "not used",
            "invalid usage, or an input, time, member or line is not found",
            "the evidence has no times",
            "the output cannot be written",
        ]),
        examples: &[
            ("etcd-triage timeline bundle.tar.gz", "see what happened"),
            ("etcd-triage timeline logs/ --around 02:14 --lines", "read the lines"),
        ],
    },
    Epilog {
        command: "watch",
        exits: Some([
            "the bundle is complete, or SIGTERM paused the watch",
            "a problem was found (only with --fail-on)",
            "invalid usage, no etcd to watch, or no watch to stop",
            "the bundle is incomplete",
            "the recording or the bundle cannot be written",
        ]),
        examples: &[
            ("etcd-triage watch 3d", "record for three days"),
            ("etcd-triage watch --stop", "end early and get the bundle"),
            ("etcd-triage watch 7d --print-unit", "print a unit that survives reboots"),
        ],
    },
    Epilog {
        command: "explain",
        exits: None,
        examples: &[
            ("etcd-triage explain etcdNoLeader", "look up an alert"),
            ("etcd-triage explain replace-member bundle.tar.gz", "get the steps of a repair"),
        ],
    },
    Epilog {
        command: "rules",
        exits: None,
        examples: &[
            ("etcd-triage rules", "list all diagnoses"),
            ("etcd-triage rules | grep ^disk", "list those of disks"),
        ],
    },
    Epilog {
        command: "inspect",
        exits: None,
        examples: &[
            ("etcd-triage inspect bundle.tar.gz", "list the files"),
            ("etcd-triage inspect --messages etcd.log", "count the known messages"),
        ],
    },
    Epilog {
        command: "unmask",
        exits: None,
        examples: &[
            ("etcd-triage unmask --map map.json report.txt", "restore the names"),
            ("etcd-triage unmask --map map.json -", "read standard input"),
        ],
    },
    Epilog {
        command: "verify",
        exits: None,
        examples: &[
            ("etcd-triage verify cases/", "check all cases"),
            ("etcd-triage verify --bless cases/new", "store a new result"),
        ],
    },
    Epilog {
        command: "completions",
        exits: None,
        examples: &[
            ("etcd-triage completions bash >etcd-triage.bash", "save the script for bash"),
            ("etcd-triage completions fish | source", "load it into fish"),
        ],
    },
    Epilog {
        command: "man",
        exits: None,
        examples: &[
            ("etcd-triage man collect | man -l -", "read one page"),
            ("etcd-triage man -o /usr/local/share/man/man1", "install all pages"),
        ],
    },
];

/// Adds the exit codes and examples to the help of each command that has them, translated if
/// `words` is given.
pub(super) fn add_to(program: Command, words: Option<&HelpWords>) -> Command {
    let with_epilog =
        |command: Command, name: &str| match EPILOGS.iter().find(|epilog| epilog.command == name) {
            // The examples introduce the program, so a bare call shows them too.
            Some(epilog) if name == PROGRAM => command.after_help(epilog.text(words)),
            Some(epilog) => command.after_long_help(epilog.text(words)),
            None => command,
        };
    with_epilog(program, PROGRAM).mut_subcommands(|command| {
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
    let heading = if epilog.exits.is_some() { ".SH \"EXIT STATUS\"\n" } else { "" };
    let exits = (0..)
        .zip(epilog.exits.into_iter().flatten())
        .map(|(code, means)| format!(".TP\n{code}\n{}\n", escaped(means)));
    let examples = escaped(&epilog.example_lines(None).join("\n"));
    format!("{heading}{}.SH EXAMPLES\n.nf\n{examples}\n.fi\n", exits.collect::<String>())
}

/// Returns the first two examples of a command below their title.
pub(super) fn first_examples(command: &str, words: Option<&HelpWords>) -> Option<String> {
    let epilog = EPILOGS.iter().find(|epilog| epilog.command == command)?;
    Some(Epilog { examples: epilog.examples.get(..2)?, ..*epilog }.examples_text(words))
}

/// Escapes hyphens, which roff would otherwise print as typographic ones that no shell accepts.
fn escaped(text: &str) -> String {
    text.replace('-', "\\-")
}

fn titles(words: Option<&HelpWords>) -> [&'static str; 2] {
    words.map_or(["Exit codes:", "Examples:"], |words| words.epilog)
}

impl Epilog {
    fn text(&self, words: Option<&HelpWords>) -> String {
        let Some(english) = self.exits else { return self.examples_text(words) };
        let [exit_codes, _] = titles(words);
        let known = words
            .and_then(|words| words.exits.iter().find(|(command, ..)| *command == self.command));
        let exits = known.map_or(english, |&(_, a, b, c, d, e)| [a, b, c, d, e]);
        let exits: String =
            (0..).zip(exits).map(|(code, means)| format!("\n  {code}  {means}")).collect();
        format!("{exit_codes}{exits}\n\n{}", self.examples_text(words))
    }

    fn examples_text(&self, words: Option<&HelpWords>) -> String {
        let [_, examples] = titles(words);
        format!("{examples}\n  {}", self.example_lines(words).join("\n  "))
    }

    /// Returns the examples, each with its purpose as an aligned shell comment.
    fn example_lines(&self, words: Option<&HelpWords>) -> Vec<String> {
        let width = self.examples.iter().map(|(command, _)| command.len()).max().unwrap_or(0);
        let purposes = words.map(|words| words.purposes).unwrap_or_default();
        let line = |&(command, english): &(&str, &str)| {
            let translated = purposes.iter().find(|(known, _)| *known == english);
            format!("{command:width$}  # {}", translated.map_or(english, |(_, purpose)| *purpose))
        };
        self.examples.iter().map(line).collect()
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
            let with_exits = EPILOGS.iter().filter(|epilog| epilog.exits.is_some());
            assert_eq!(known, with_exits.map(|epilog| epilog.command).collect::<Vec<_>>());
        }
    }

    #[test]
    fn every_language_translates_the_purpose_of_each_example() {
        for words in LANGUAGES.iter().filter_map(|(_, words)| words.help) {
            for (_, purpose) in EPILOGS.iter().flat_map(|epilog| epilog.examples) {
                assert!(words.purposes.iter().any(|(known, _)| known == purpose), "{purpose}");
            }
        }
    }
}
