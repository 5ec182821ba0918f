//! `explain`: prints the page of a diagnosis or a procedure. Given evidence, it fills in the
//! commands so that they can be pasted.

use std::path::{Path, PathBuf};

use super::{Exit, analyze::inputs, confined, output::Output, processors::processors, progress};
use crate::{
    analyze::{self, Choice, EXPLAIN, Evidence},
    bundle::Limits,
    diagnosis::{Code, Diagnosis},
    platform::{Platform, platforms, shell_quote},
    render,
    rules::{
        self, RULES, Rule,
        procedures::{PROCEDURES, Procedure},
    },
    words::{Values, Words, fill},
};

/// What to explain.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// A diagnosis such as wal.missing, an alert such as etcdNoLeader, or a procedure:
    /// replace-member, restore-backup, recover-from-member, free-quota, renew-certificates,
    /// stop-and-start
    #[arg(value_name = "CODE")]
    code: String,
    /// Evidence for filling in the commands: folders, archives or text files; - for standard input
    #[arg(value_name = "INPUT")]
    inputs: Vec<PathBuf>,
    /// Also print the sentences that reports use for this diagnosis, and its test cases
    #[arg(long)]
    cases: bool,
    /// The member to run the procedure on: its name, host or ID
    #[arg(long, value_name = "MEMBER", requires = "inputs")]
    member: Option<String>,
    /// The platform to run the procedure on, such as kubeadm or k3s, if the evidence does not show
    /// it
    #[arg(long, value_name = "PLATFORM", value_parser = platform)]
    platform: Option<&'static Platform>,
    #[command(flatten)]
    confined: confined::Confined,
}

/// Verdict codes that a report's last line can show instead of a diagnosis.
const VERDICTS: &[&str] = &[Code::HEALTHY.as_str(), Code::TRANSIENT.as_str(), "undecided"];

/// Returns the lines that explain one of [`VERDICTS`].
fn meaning_of_verdict(code: &str, words: &Words) -> Option<[&'static str; 3]> {
    let meanings = [words.manual.healthy, words.manual.transient, words.manual.undecided];
    VERDICTS.iter().zip(meanings).find(|(known, _)| **known == code).map(|(_, meaning)| meaning)
}

pub(super) fn run(arguments: &Arguments, words: &Words, output: &Output) -> Result<Exit, Exit> {
    let page = match (Procedure::named(&arguments.code), rules::find(&arguments.code)) {
        (Some(procedure), _) => {
            let page = procedure_page(procedure, arguments, words, output)?;
            let hint = placeholder(&page).filter(|_| arguments.inputs.is_empty()).map(|name| {
                let values =
                    Values::from([("code", procedure.name.to_owned()), ("name", name.to_owned())]);
                fill(words.shell.fills_in, &values)
            });
            format!("{}\n\n{}", page.trim_end(), hint.unwrap_or_default())
        }
        (None, Some(_)) if arguments.member.is_some() || arguments.platform.is_some() => {
            return Err(output.usage_error(format!(
                "--member and --platform are for procedures: {}",
                procedure_names()
            )));
        }
        (None, Some(rule)) => rule_page(rule, arguments, words, output)?,
        (None, None) if Path::new(&arguments.code).exists() => {
            return Err(output.usage_error(format!(
                "{} is an input: put a code before it; `etcd-triage analyze` finds the code",
                crate::text::escape(&arguments.code)
            )));
        }
        (None, None) => {
            if let Some(meaning) = meaning_of_verdict(&arguments.code, words) {
                output.write_stderr(&format!("{}\n\n", meaning.join("\n")));
            }
            return Err(output.usage_error(unknown_code_message(&arguments.code)));
        }
    };
    let mut page = with_arguments(page.trim_end(), &arguments.inputs, arguments.platform);
    if let Some(rule) = rules::find(&arguments.code).filter(|_| arguments.cases) {
        let cases = rule.source().strip_prefix(rule.words()).unwrap_or_default();
        page = format!("{page}\n\n{}{}", rule.sentences(words), cases.trim_end());
    }
    // Pipes and files get the page's Markdown source.
    match output.is_terminal() {
        true => output.data(|out| render::text::write_manual(&page, output.width(), out))?,
        false => output.data(|out| writeln!(out, "{page}"))?,
    }
    Ok(Exit::Ok)
}

/// Returns the first placeholder in a page, such as `<MOUNT>`.
fn placeholder(page: &str) -> Option<&str> {
    let is_name =
        |name: &str| name.len() > 1 && name.chars().all(|c| c.is_ascii_uppercase() || c == '_');
    let mut starts = page.match_indices('<').map(|(at, _)| at);
    starts.find_map(|at| {
        page.get(at..=at + page.get(at..)?.find('>')?)
            .filter(|name| is_name(name.trim_matches(['<', '>'])))
    })
}

fn platform(id: &str) -> Result<&'static Platform, String> {
    let ids = || platforms().map(|platform| platform.id).collect::<Vec<_>>().join(", ");
    Platform::of_id(id).ok_or_else(|| format!("the platforms are {}", ids()))
}

fn procedure_names() -> String {
    PROCEDURES.iter().map(|procedure| procedure.name).collect::<Vec<_>>().join(", ")
}

/// Returns the page of a diagnosis, followed by its procedure.
fn rule_page(
    rule: &Rule,
    arguments: &Arguments,
    words: &Words,
    output: &Output,
) -> Result<String, Exit> {
    if let Some(evidence) = read(arguments, words, output)? {
        return Ok(analyze::manual(rule, &evidence, words));
    }
    let below = rule
        .procedure()
        .map(|procedure| procedure_page(procedure, arguments, words, output))
        .transpose()?;
    Ok(format!("{}\n{}", rule.manual(words), below.unwrap_or_default()))
}

fn procedure_page(
    procedure: &Procedure,
    arguments: &Arguments,
    words: &Words,
    output: &Output,
) -> Result<String, Exit> {
    let evidence = read(arguments, words, output)?;
    let choice = Choice { member: arguments.member.as_deref(), platform: arguments.platform };
    let mut page = analyze::procedure(procedure, evidence.as_ref(), choice, words)
        .map_err(|error| output.usage_error(error))?;
    if choice.platform.is_none()
        && evidence
            .is_none_or(|it| it.facts.platform.is_none() && it.facts.separate_clusters.is_empty())
    {
        // The reader has to know the platform before the first step.
        let values = Values::from([("name", procedure.name.to_owned())]);
        let note = fill(words.procedure.choose_platform, &values);
        page = page.replacen("\n## ", &format!("\n{note}\n\n## "), 1);
    }
    Ok(page)
}

/// Passes the inputs and the platform on to each `explain` command of a page, so that the next page
/// is for the same cluster.
fn with_arguments(page: &str, inputs: &[PathBuf], platform: Option<&Platform>) -> String {
    let inputs = input_words(inputs);
    let complete = |text: &str| {
        if !text.trim_start().starts_with(EXPLAIN) {
            return text.to_owned();
        }
        let (command, wanted) =
            text.strip_suffix(" INPUT").map_or((text, None), |command| (command, Some("INPUT")));
        let option = platform
            .filter(|_| Procedure::referred_to_by(command.trim_start()).is_some())
            .map(|platform| format!("--platform {}", platform.id));
        let parts = [Some(command), option.as_deref(), inputs.as_deref().or(wanted)];
        parts.into_iter().flatten().collect::<Vec<_>>().join(" ")
    };
    // A command is a line of its own, or stands between backticks.
    let line = |line: &str| line.split('`').map(complete).collect::<Vec<_>>().join("`");
    page.lines().map(line).collect::<Vec<_>>().join("\n")
}

/// Reads the evidence, if there are any inputs.
fn read(arguments: &Arguments, words: &Words, output: &Output) -> Result<Option<Evidence>, Exit> {
    if arguments.inputs.is_empty() {
        return Ok(None);
    }
    let limits = super::limits::with_spool();
    arguments.confined.enter(&arguments.inputs, false, output)?;
    let limits = Limits { threads: processors(), ..limits };
    let inputs = inputs(&arguments.inputs);
    let read = progress::watch(&limits.meter, &inputs, output, &words.shell, || {
        analyze::read(&inputs, &limits)
    });
    let mut evidence = read.map_err(|error| output.usage_error(error))?;
    evidence.show_names_of(&inputs);
    Ok(Some(evidence))
}

/// Returns the inputs as shell arguments, or `None` if there are none or one cannot be pasted
/// safely.
pub(super) fn input_words(inputs: &[PathBuf]) -> Option<String> {
    let words: Vec<String> =
        inputs.iter().map(|path| shell_quote(path.to_str()?)).collect::<Option<_>>()?;
    (!words.is_empty()).then(|| words.join(" "))
}

/// Appends the inputs to each `explain` command in the steps of the findings.
pub(super) fn add_inputs_to_explain_commands(diagnosis: &mut Diagnosis, inputs: &str) {
    let commands = diagnosis
        .findings
        .iter_mut()
        .flat_map(|finding| &mut finding.steps)
        .chain(diagnosis.coming_up.iter_mut().filter_map(|risk| risk.step.as_mut()))
        .filter_map(|step| step.command.as_mut());
    for command in commands.filter(|command| command.starts_with(EXPLAIN)) {
        *command = format!("{command} {inputs}");
    }
}

/// Returns the error message for an unknown code. It suggests similar codes, or the command that
/// lists all of them.
fn unknown_code_message(code: &str) -> String {
    let name = crate::text::escape(code);
    if VERDICTS.contains(&code) {
        return format!("{name} is not a diagnosis; `etcd-triage analyze -v` shows its evidence");
    }
    let (by_name, by_text) = (similar_names(code), codes_that_mention(code));
    // Several words are more likely a message of etcd than a name.
    let is_message = code.contains(' ') && !by_text.is_empty();
    let near = if by_name.is_empty() || is_message { by_text } else { by_name };
    if code.trim().contains(' ') {
        // One line can have many causes, and only the lines around it tell them apart.
        let advice = format!(
            "{name} is not a code; to explain a log line, give the whole log to `etcd-triage analyze`"
        );
        return if near.is_empty() {
            advice
        } else {
            format!("{advice}; see also: {}", near.join(", "))
        };
    }
    if near.is_empty() {
        return format!("unknown diagnosis {name}; `etcd-triage rules` lists them all");
    }
    format!("unknown diagnosis {name}; similar: {}", near.join(", "))
}

/// Returns the codes, procedures and alerts that share the most words with a name.
fn similar_names(given: &str) -> Vec<&'static str> {
    let given = words_of(given);
    let shared = |name: &&str| {
        let known = words_of(name);
        given.iter().filter(|word| known.iter().any(|known| is_similar(word, known))).count()
    };
    let mut names: Vec<&str> = RULES.iter().map(|rule| rule.code.as_str()).collect();
    names.extend(PROCEDURES.iter().map(|procedure| procedure.name));
    let alerts = RULES.iter().flat_map(|rule| &rule.page().alerts).map(String::as_str);
    let most = names.iter().map(shared).max().unwrap_or_default();
    // An alert leads to the page of a code, so it is suggested only if it fits better.
    names.extend(alerts.filter(|alert| shared(alert) > most));
    let most = names.iter().map(shared).max().unwrap_or_default();
    names.retain(|name| most > 0 && shared(name) == most);
    names
}

/// Returns the codes whose explanation has this text, such as `NOSPACE`. A text that many of them
/// have is no help.
fn codes_that_mention(text: &str) -> Vec<&'static str> {
    const MAX_CODES: usize = 5;
    let text = text.to_lowercase();
    let rules = RULES.iter().filter(|rule| rule.page().means.to_lowercase().contains(&text));
    let codes: Vec<&str> = rules.map(|rule| rule.code.as_str()).collect();
    if codes.len() > MAX_CODES { Vec::new() } else { codes }
}

/// Splits `disk.slow-fsync` or `etcdNoLeader` into lowercase words, without `etcd`.
fn words_of(name: &str) -> Vec<String> {
    let mut spaced = String::new();
    for (before, c) in std::iter::once(' ').chain(name.chars()).zip(name.chars()) {
        if before.is_ascii_lowercase() && c.is_ascii_uppercase() {
            spaced.push(' ');
        }
        spaced.push(if c.is_ascii_alphanumeric() { c.to_ascii_lowercase() } else { ' ' });
    }
    spaced.split_whitespace().filter(|word| *word != "etcd").map(str::to_owned).collect()
}

/// Whether two words are equal, one begins with the other, or they differ by one typing error.
fn is_similar(one: &str, other: &str) -> bool {
    let shorter = one.len().min(other.len());
    let start = one.bytes().zip(other.bytes()).take_while(|(a, b)| a == b).count();
    let end = one.bytes().rev().zip(other.bytes().rev()).take_while(|(a, b)| a == b).count();
    let is_typing_error =
        one.len().abs_diff(other.len()) <= 1 && start + end + 1 >= one.len().max(other.len());
    one == other || shorter >= 3 && start == shorter || shorter >= 4 && start > 0 && is_typing_error
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_placeholder_is_found() {
        assert_eq!(placeholder("when a < b, `df <MOUNT>; ls <DATA_DIR>`"), Some("<MOUNT>"));
        assert_eq!(placeholder("`<name>` and <X> and 1 < 2"), None);
    }

    #[test]
    fn a_word_or_a_mistyped_name_finds_its_pages() {
        assert_eq!(similar_names("fsync"), ["disk.slow-fsync"]);
        assert_eq!(similar_names("disk.ful"), ["disk.full"]);
        assert_eq!(similar_names("replace_member"), ["replace-member"]);
        assert_eq!(similar_names("etcdNoLeadr"), ["etcdNoLeader"]);
        assert_eq!(similar_names("quota"), ["db.quota-exceeded", "db.quota-near", "free-quota"]);
        assert!(similar_names("").is_empty() && codes_that_mention("").is_empty());
        for message in ["NOSPACE", "database space exceeded"] {
            assert!(unknown_code_message(message).contains("db.quota-exceeded"), "{message}");
        }
    }

    #[test]
    fn the_next_page_gets_the_inputs_and_the_platform() {
        let page = "  etcd-triage explain free-quota\nOr: `etcd-triage explain disk.full INPUT`";
        assert_eq!(with_arguments(page, &[], None), page);
        assert_eq!(
            with_arguments(page, &["a.log".into()], Platform::of_id("k3s")),
            "  etcd-triage explain free-quota --platform k3s a.log\n\
             Or: `etcd-triage explain disk.full a.log`"
        );
    }

    #[test]
    fn an_unknown_code_gets_suggestions() {
        assert_eq!(
            unknown_code_message("wal.mising"),
            "unknown diagnosis wal.mising; similar: wal.missing"
        );
        assert_eq!(
            unknown_code_message("weather"),
            "unknown diagnosis weather; `etcd-triage rules` lists them all"
        );
        assert!(
            unknown_code_message("healthy.transient")
                .starts_with("healthy.transient is not a diagnosis")
        );
    }
}
