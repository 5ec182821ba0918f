//! Generates completions for fish. clap's own need fish 3.2, whose `argparse` accepts options
//! without a short name.

use clap::{Arg, Command, builder::StyledStr};

use super::{commands, options, options_with_value, positional_values, takes_value, values};

const HEAD: &str = r#"# Whether this command was given, and so many arguments at most; without one whether none was given yet.
function __etcd_triage_at
    set -l words (commandline -opc)
    set -e words[1]
    set -l places
    set -l is_value 0
    for word in $words
        if test $is_value = 1
            set is_value 0
        else if contains -- $word @with_value@
            set is_value 1
        else if test "x$word" = x-; or not string match -q -- '-*' $word
            set places $places $word
        end
    end
    test "x$places[1]" = "x$argv[1]"
    or return 1
    test (count $argv) -lt 2
    or test (count $places) -le (math $argv[2] + 1)
end

"#;

pub(super) fn script(program: &Command) -> String {
    let mut script = HEAD.replace("@with_value@", &options_with_value(program).join(" "));
    let mut line = |at: &str, rest: &str| {
        script.push_str(&format!("complete -c etcd-triage -n '__etcd_triage_at{at}'{rest}\n"))
    };
    for command in program.get_subcommands() {
        line("", &format!(" -f -a {}{}", command.get_name(), about(command.get_about())));
    }
    options(program).for_each(|option| line("", &option_spec(option)));
    for command in commands(program) {
        let at = format!(" {}", command.get_name());
        if command.get_positionals().next().is_none() {
            line(&at, " -f");
        }
        for (before, values) in positional_values(command) {
            line(&format!("{at} {before}"), &format!(" -f -a '{}'", values.join(" ")));
        }
        options(command).for_each(|option| line(&at, &option_spec(option)));
    }
    let names: Vec<&str> = commands(program).map(Command::get_name).collect();
    line(" help", &format!(" -f -a '{}'", names.join(" ")));
    script
}

fn option_spec(option: &Arg) -> String {
    let short = option.get_short().map(|short| format!(" -s {short}")).unwrap_or_default();
    let long = option.get_long().map(|long| format!(" -l {long}")).unwrap_or_default();
    let values = match values(option) {
        known if !known.is_empty() => format!(" -r -f -a '{}'", known.join(" ")),
        _ if takes_value(option) => " -r".to_owned(),
        _ => String::new(),
    };
    format!("{short}{long}{values}{}", about(option.get_help()))
}

/// Returns the `-d` argument of `complete`: the description, quoted and on one line.
fn about(words: Option<&StyledStr>) -> String {
    let words = words.map(StyledStr::to_string).unwrap_or_default();
    let words = words
        .split_whitespace()
        .collect::<Vec<_>>()
        .join(" ")
        .replace('\\', "\\\\")
        .replace('\'', "\\'");
    format!(" -d '{words}'")
}
