//! Completions for bash. The script of `clap_complete` 4.5 offers `<INPUT>...` as a word, and that
//! of 4.6.11 completes nothing after a subcommand if the program's name has a hyphen.

use clap::{Arg, Command};

use super::{
    commands, options, options_with_value, positional_values, spellings, takes_value, values,
};

/// The script's template. If it offers no word, `-o default` makes bash offer files.
const SCRIPT: &str = r#"_etcd_triage() {
    local current="${COMP_WORDS[COMP_CWORD]}" before="${COMP_WORDS[COMP_CWORD - 1]}" sub="" given=0 words="" i
    # bash takes the = of --format=json for a word.
    if [[ $current == "=" ]]; then
        current=""
    elif [[ $before == "=" ]]; then
        before="${COMP_WORDS[COMP_CWORD - 2]}"
    fi
    for ((i = 1; i < COMP_CWORD; i++)); do
        case "${COMP_WORDS[i]}" in
            @with_value@)
                if [[ ${COMP_WORDS[i + 1]} == "=" ]]; then
                    i=$((i + 1))
                fi
                i=$((i + 1))
                ;;
            -?*) ;;
            *)
                if [[ -z $sub ]]; then
                    sub="${COMP_WORDS[i]}"
                else
                    given=$((given + 1))
                fi
                ;;
        esac
    done
    case "$sub $before" in
@values@
        *)
            case "$sub $given $current" in
@places@
            esac
            ;;
    esac
    COMPREPLY=($(compgen -W "$words" -- "$current"))
}
complete -F _etcd_triage -o bashdefault -o default etcd-triage
"#;

pub(super) fn script(program: &Command) -> String {
    let (mut of_options, mut of_places) = (String::new(), String::new());
    let mut place = |at: &str, words: &[String]| {
        of_places.push_str(&format!("                {at}) words=\"{}\" ;;\n", words.join(" ")));
    };
    let all = std::iter::once(("", program))
        .chain(commands(program).map(|command| (command.get_name(), command)));
    for (name, command) in all {
        // Global options are listed once, not for each command.
        let is_own = |option: &&Arg| name.is_empty() || !option.is_global_set();
        let before = if name.is_empty() { "*" } else { name };
        let mut free = Vec::new();
        for option in options(command).filter(is_own).filter(|option| takes_value(option)) {
            let is_it = spellings(option).into_iter().map(|typed| format!("{before}\" {typed}\""));
            match values(option).join(" ") {
                any if any.is_empty() => free.extend(is_it),
                known => {
                    let is_it: Vec<String> = is_it.collect();
                    of_options.push_str(&format!(
                        "        {}) words=\"{known}\" ;;\n",
                        is_it.join(" | ")
                    ));
                }
            }
        }
        if !free.is_empty() {
            of_options.push_str(&format!("        {}) ;;\n", free.join(" | ")));
        }
        let flags: Vec<String> = options(command).flat_map(spellings).collect();
        place(&format!("\"{name} \"*\" -\"*"), &flags);
        positional_values(command)
            .for_each(|(before, values)| place(&format!("\"{name} {before} \"*"), &values));
        if !name.is_empty() && command.get_positionals().next().is_none() {
            place(&format!("\"{name} \"*"), &flags);
        }
    }
    let names: Vec<String> =
        program.get_subcommands().map(|command| command.get_name().to_owned()).collect();
    place("\" 0 \"* | \"help 0 \"*", &names);
    SCRIPT
        .replace("@with_value@", &options_with_value(program).join(" | "))
        .replace("@values@\n", &of_options)
        .replace("@places@\n", &of_places)
}
