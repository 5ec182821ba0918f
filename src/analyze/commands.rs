//! Makes commands ready to paste: adds the etcdctl setup for this cluster, and a lookup command for
//! each placeholder.

mod container;
mod endpoints;
mod instance;
mod setup;

use self::{endpoints::runs_etcdctl, instance::keep_choice, setup::EtcdctlSetup};
use crate::{
    diagnosis::{Finding, Gap, Impact, Step},
    facts::Facts,
    rules,
    text::Untrusted,
    words::{Values, Words, append, fill},
};

/// Placeholders whose lookup prints the same on every host, so that one hint serves all steps.
const LOOKED_UP_ONCE: [&str; 11] = [
    "NAMESPACE",
    "PODS_SELECTOR",
    "POD",
    "HEALTHY_POD",
    "NODE",
    "IP",
    "IPS",
    "PEER",
    "PEER_IP",
    "ENDPOINT",
    "HEALTHY_ENDPOINTS",
];

/// Inserts the etcdctl setup before the commands that need it.
pub(super) fn prepare(findings: &mut [Finding], gaps: &mut [Gap], facts: &Facts, words: &Words) {
    for finding in findings {
        if let Some(steps) = &mut finding.steps_if_confirmed {
            prepare_steps(steps, &mut [], facts, finding.impact == Impact::Outage, None, words);
        }
        prepare_steps(
            &mut finding.steps,
            &mut finding.confirm,
            facts,
            finding.impact == Impact::Outage,
            None,
            words,
        );
    }
    gaps.iter_mut().for_each(|gap| keep_choice(&mut gap.ask, facts));
    let setup = EtcdctlSetup::new(facts, false);
    for gap in gaps.iter_mut().filter(|gap| runs_etcdctl(&gap.ask)) {
        setup.apply_to(&mut gap.ask);
        let mut lines = setup.lines_before(&gap.ask);
        lines.push(std::mem::take(&mut gap.ask));
        gap.ask = lines.join("\n");
    }
}

/// Prepares steps, and the commands that confirm a finding. A procedure names the `shell_host`, on
/// which etcdctl works through all of its steps.
///
/// Every list of steps passes through here, and none passes while the evidence mixes clusters.
pub(super) fn prepare_steps(
    steps: &mut Vec<Step>,
    confirm: &mut [String],
    facts: &Facts,
    is_outage: bool,
    shell_host: Option<&Untrusted>,
    words: &Words,
) {
    if let Some(collections) = super::mixed::steps(facts, words) {
        *steps = collections;
        return;
    }
    let setup = EtcdctlSetup::new(facts, is_outage);
    let commands = steps.iter_mut().filter_map(|step| step.command.as_mut()).chain(&mut *confirm);
    for command in commands {
        setup.apply_to(command);
        keep_choice(command, facts);
    }
    insert_setup(steps, confirm, &setup, facts, shell_host, words);
    let mut explained = Vec::new();
    steps.iter_mut().for_each(|step| explain_placeholders(step, &mut explained, facts, words));
    let is_of_systemd = |step: &&mut Step| {
        let commands = step
            .command
            .as_deref()
            .unwrap_or_default()
            .split([';', '|', '&', '('])
            .map(str::trim_start);
        let mut commands = commands.map(|command| command.trim_start_matches("LC_ALL=C "));
        commands.any(|command| {
            command.starts_with("systemctl ") && !command.contains("chronyd")
                || command.starts_with("journalctl -u ")
        })
    };
    if let Some(step) = steps.iter_mut().find(is_of_systemd).filter(|_| facts.platform.is_none()) {
        append(&mut step.step, &format!(" {}", words.for_systemd));
    }
}

/// Puts the etcdctl setup before the first step or confirming command that needs it.
fn insert_setup(
    steps: &mut Vec<Step>,
    confirm: &mut [String],
    setup: &EtcdctlSetup,
    facts: &Facts,
    shell_host: Option<&Untrusted>,
    words: &Words,
) {
    let first = steps.iter().position(|step| step.command.as_deref().is_some_and(runs_etcdctl));
    let lines = setup.lines();
    if lines.is_empty() {
        return;
    }
    // Confirmation commands come after all steps and are not in every report, so they get the setup
    // inline.
    if first.is_none()
        && let Some(command) = confirm.iter_mut().find(|line| runs_etcdctl(line))
    {
        *command = setup.inlined(command);
    }
    if let Some(at) = first {
        let sentence = setup.sentence(shell_host, words);
        let mut setup_step = Step {
            is_setup: true,
            ..Step::new(sentence, Some(lines.join("\n"))).titled(words.titles.setup)
        };
        if lacks_etcdctl(facts) {
            append(&mut setup_step.step, &format!(" {}", words.get_etcdctl));
        }
        steps.insert(at, setup_step);
    }
}

/// Whether the platform installs no etcdctl, and the evidence does not show that the user has one.
fn lacks_etcdctl(facts: &Facts) -> bool {
    let platform = facts.platform.as_ref().map(|known| known.value);
    !facts.connection.is_answered()
        && platform.is_some_and(|platform| !platform.commands("lacks-etcdctl", false).is_empty())
}

/// Prepares a command outside the steps. It gets the etcdctl setup in front, unless a step has
/// already set up the shell.
pub(super) fn prepare_command(
    command: &mut String,
    is_set_up: bool,
    facts: &Facts,
    is_outage: bool,
) {
    let setup = EtcdctlSetup::new(facts, is_outage);
    setup.apply_to(command);
    keep_choice(command, facts);
    let lines = setup.lines();
    if !is_set_up && !lines.is_empty() && runs_etcdctl(command) {
        *command = format!("{}; {command}", lines.join("; "));
    }
}

/// Appends to a step how to find the value of each placeholder in its command, except for those
/// that an earlier step has `explained`.
fn explain_placeholders(
    step: &mut Step,
    explained: &mut Vec<String>,
    facts: &Facts,
    words: &Words,
) {
    let Some(command) = &step.command else { return };
    // Each lookup command, with the placeholders it resolves.
    let mut open: Vec<(String, Vec<String>)> = Vec::new();
    for name in
        command.split('<').skip(1).filter_map(|part| part.split_once('>')).map(|(name, _)| name)
    {
        let Some(shown_by) = rules::command_for_placeholder(facts, name) else { continue };
        if explained.iter().any(|known| known == name) {
            continue;
        }
        if LOOKED_UP_ONCE.contains(&name) {
            explained.push(name.to_owned());
        }
        let name = format!("<{name}>");
        match open.iter_mut().find(|(known, _)| *known == shown_by) {
            Some((_, names)) if names.contains(&name) => {}
            Some((_, names)) => names.push(name),
            None => open.push((shown_by, vec![name])),
        }
    }
    for (shown_by, names) in open {
        let values =
            Values::from([("name", names.join(words.answer.list[0])), ("command", shown_by)]);
        append(&mut step.step, &format!(" {}", fill(words.find_value, &values)));
    }
}
