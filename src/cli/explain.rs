//! `explain`: prints the page of a diagnosis or a procedure. Given evidence, it fills in the
//! commands so that they can be pasted.

use std::path::PathBuf;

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
    /// Also print the test cases of the diagnosis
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

pub(super) fn run(arguments: &Arguments, words: &Words, output: &Output) -> Result<Exit, Exit> {
    let (name, page, cases) =
        match (Procedure::named(&arguments.code), rules::find(&arguments.code)) {
            (Some(procedure), _) => {
                (procedure.name, procedure_page(procedure, arguments, words, output)?, "")
            }
            (None, Some(_)) if arguments.member.is_some() || arguments.platform.is_some() => {
                return Err(output.usage_error(format!(
                    "--member and --platform are for procedures: {}",
                    procedure_names()
                )));
            }
            (None, Some(rule)) => {
                let cases = rule
                    .source()
                    .strip_prefix(rule.words())
                    .filter(|_| arguments.cases)
                    .unwrap_or_default();
                (rule.code.as_str(), rule_page(rule, arguments, words, output)?, cases)
            }
            (None, None) => return Err(output.usage_error(unknown_code_message(&arguments.code))),
        };
    let hint = placeholder(&page).filter(|_| arguments.inputs.is_empty()).map(|placeholder| {
        let values = Values::from([("code", name.to_owned()), ("name", placeholder.to_owned())]);
        format!("\n\n{}", fill(words.shell.fills_in, &values))
    });
    let page = format!("{}{}", (page + cases).trim_end(), hint.unwrap_or_default());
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
        && evidence.is_none_or(|evidence| evidence.facts.platform.is_none())
    {
        page += &format!(
            "\n{}\n",
            fill(
                words.procedure.choose_platform,
                &Values::from([("name", procedure.name.to_owned())])
            )
        );
    }
    // A step that refers to another procedure needs the same inputs.
    let with_inputs = |line: &str| match input_words(&arguments.inputs) {
        Some(inputs) if line.trim_start().starts_with(EXPLAIN) => format!("{line} {inputs}\n"),
        _ => format!("{line}\n"),
    };
    Ok(page.lines().map(with_inputs).collect())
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
    read.map(Some).map_err(|error| output.usage_error(error))
}

/// Returns the inputs as shell arguments, or `None` if there are none or one cannot be pasted
/// safely.
fn input_words(inputs: &[PathBuf]) -> Option<String> {
    let words: Vec<String> =
        inputs.iter().map(|path| shell_quote(path.to_str()?)).collect::<Option<_>>()?;
    (!words.is_empty()).then(|| words.join(" "))
}

/// Appends the inputs to each `explain` command in the steps of the findings.
pub(super) fn add_inputs_to_explain_commands(diagnosis: &mut Diagnosis, inputs: &[PathBuf]) {
    let Some(inputs) = input_words(inputs) else { return };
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
    let codes = RULES.iter().map(|rule| rule.code.as_str());
    let mut near: Vec<&str> = codes
        .filter(|known| known.split('.').any(|part| code.split('.').any(|word| word == part)))
        .collect();
    let procedures = PROCEDURES.iter().map(|procedure| procedure.name);
    near.extend(
        procedures
            .filter(|known| known.split('-').any(|part| code.split('-').any(|word| word == part))),
    );
    if near.is_empty() {
        return format!("unknown diagnosis {name}; `etcd-triage rules` lists all");
    }
    format!("unknown diagnosis {name}; similar: {}", near.join(", "))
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
    fn an_unknown_code_gets_suggestions() {
        assert_eq!(
            unknown_code_message("wal.mising"),
            "unknown diagnosis wal.mising; similar: wal.corrupt, wal.missing"
        );
        assert_eq!(
            unknown_code_message("slowness"),
            "unknown diagnosis slowness; `etcd-triage rules` lists all"
        );
        assert!(
            unknown_code_message("healthy.transient")
                .starts_with("healthy.transient is not a diagnosis")
        );
    }
}
