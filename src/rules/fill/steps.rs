//! Turns the planned steps of a page or procedure into steps that are ready to paste.

use super::StepContext;
use crate::{
    diagnosis::{Risk, Step},
    facts::{HostToolOutput, MemberIndex},
    parse::tool_output::RunState,
    platform::{Kind, flags_in},
    rules::{
        page::{Mark, Place, Planned, Values},
        procedures::{Procedure, part},
    },
    state::preconditions::is_down,
    words::{ITEM_SEPARATOR, append, fill},
};

/// Commands that leave etcd running.
const STARTS: [&str; 4] = ["{start}", "{restart}", "{apply-settings}", "{apply-unit}"];

/// Commands that change etcd's settings.
const EDITS: [&str; 3] = ["{apply-settings}", "{edit-settings}", "{join-settings}"];

/// Commands that stop etcd.
const STOPS: [&str; 3] = ["{stop}", "{disable}", "{put-data-aside}"];

/// Whether a command starts or stops etcd, or changes its settings.
pub(super) fn controls_etcd(command: &str) -> bool {
    STARTS.iter().chain(&EDITS).chain(&STOPS).any(|name| command.contains(name))
}

/// Whether a step of a page takes a member's data out of use.
fn gives_up_data(planned: &Planned) -> bool {
    planned.step.command.as_deref().is_some_and(|command| command.contains("{put-data-aside}"))
}

/// Removes the sentences that have one of the `marks`. The first one is the action, and stays.
fn without_remarks(step: &str, marks: &str) -> String {
    let mut sentences = step.split_inclusive(". ").flat_map(|part| part.split_inclusive('。'));
    let action = sentences.next();
    let others = sentences.filter(|sentence| !marks.split('|').any(|mark| sentence.contains(mark)));
    action.into_iter().chain(others).collect::<String>().trim_end().to_owned()
}

impl StepContext<'_> {
    /// The steps that apply, ready to paste.
    pub(in crate::rules) fn steps(&self, planned: &[Planned]) -> Vec<Step> {
        self.steps_if(planned, &|name| self.holds(name))
    }

    /// Whether all conditions of a step hold.
    pub(in crate::rules) fn applies(&self, planned: &Planned) -> bool {
        planned.conditions.iter().all(|(wanted, name)| self.holds(name) == *wanted)
    }

    /// The steps whose conditions hold, ready to paste.
    pub(in crate::rules) fn steps_if(
        &self,
        planned: &[Planned],
        holds: &dyn Fn(&str) -> bool,
    ) -> Vec<Step> {
        let applies = |planned: &&Planned| {
            planned.conditions.iter().all(|(wanted, name)| holds(name) == *wanted)
        };
        let (mut context, mut place) = (*self, Place::Members);
        let mut steps: Vec<Step> = Vec::new();
        for planned in planned.iter().filter(applies) {
            if let Some(members) = self.members_of_step(planned) {
                let marks = planned.marks.iter().filter(|mark| !matches!(mark, Mark::On(_)));
                let own = Planned { marks: marks.cloned().collect(), ..planned.clone() };
                let mut own = StepContext { members: &members, ..context }.steps_if(&[own], holds);
                // A report names no survivor unless the step says which one.
                if let ([at], Some(step)) = (&members[..], own.last_mut())
                    && step.command == planned.step.command
                    && let Some(procedure) =
                        step.command.as_deref().and_then(Procedure::referred_to_by)
                {
                    step.command = Some(procedure.command_for(&self.facts.key(*at)));
                }
                steps.extend(own);
                continue;
            }
            match planned.step.command.as_deref().and_then(Procedure::referred_to_by) {
                Some(procedure) if planned.marks.contains(&Mark::Inline) => {
                    steps.extend(procedure.steps(self).into_iter().map(|planned| planned.step));
                }
                Some(procedure) if !planned.marks.contains(&Mark::NoMember) => {
                    context.add_reference(procedure, &planned.step, &mut steps);
                }
                _ if gives_up_data(planned) => {
                    let warnings = context.steps(part("give-up-data", self.words));
                    steps.extend(warnings);
                    // The later steps build on this one.
                    if context.holds("data-of-member-is-last") {
                        break;
                    }
                    steps.push(self.locate(context.next_step(&planned.step), planned, &mut place));
                }
                _ => steps.push(self.locate(context.next_step(&planned.step), planned, &mut place)),
            }
        }
        steps
    }

    /// Returns the members of a step that is marked `[on NAME]`.
    fn members_of_step(&self, planned: &Planned) -> Option<Vec<MemberIndex>> {
        let name = planned.marks.iter().find_map(|mark| match mark {
            Mark::On(name) => Some(name.as_str()),
            _ => None,
        })?;
        let find = |key: &str| {
            let mut all = self.facts.expected().chain(0..self.facts.members.len());
            all.find(|at| self.facts.key(*at).escaped().to_string() == key)
        };
        let keys = self.values.get(name).into_iter().flat_map(|list| list.split(ITEM_SEPARATOR));
        Some(keys.filter_map(find).collect())
    }

    /// Adds a step that refers to a procedure. If the evidence contradicts a precondition of the
    /// procedure, the step says what to do instead. If it leaves one open, the check comes first,
    /// and the step says that the procedure waits for it.
    fn add_reference(&mut self, procedure: &Procedure, step: &Step, steps: &mut Vec<Step>) {
        if let Some(instead) = procedure.instead(self) {
            // Several references can turn into the same warning.
            return steps.extend((!steps.contains(&instead)).then_some(instead));
        }
        let mut step = self.next_step(step);
        let checks = procedure.open_checks(self);
        // The report has the first check and its consequence; `explain` has all of them.
        let first_check = checks.chunk_by(|_, next| !next.is_check).next().unwrap_or_default();
        let at_stake = procedure.at_stake(self);
        for check in first_check.iter().chain(&at_stake) {
            let is_new = steps.iter().all(|earlier| {
                *earlier != check.step
                    && (earlier.command.is_none() || earlier.command != check.step.command)
            });
            steps.extend(is_new.then(|| check.step.clone()));
        }
        if !checks.is_empty() || at_stake.iter().any(|planned| planned.is_check) {
            append(&mut step.step, &format!(" {}", self.words.waits_for_check));
        }
        if let Some((first, others)) = self.members.split_first()
            && others.iter().all(|other| self.facts.key(*other) == self.facts.key(*first))
            && procedure.is_for_faulty_member()
        {
            step.command = Some(procedure.command_for(&self.facts.key(*first)));
        }
        steps.extend((!steps.contains(&step)).then_some(step));
    }

    /// Fills one step, and notes whether it leaves etcd stopped: later commands depend on that.
    pub(in crate::rules) fn next_step(&mut self, step: &Step) -> Step {
        let text = step.command.as_deref().unwrap_or_default();
        self.is_stopped |= STOPS.iter().any(|stop| text.contains(stop));
        let (mut sentence, command) = (self.sentence(&step.step), self.command(text));
        if command.is_none() && !text.is_empty() {
            sentence = without_remarks(&sentence, self.words.about_command);
        }
        let mut filled = Step {
            step: self.with_platform_notes(sentence, step.command.as_deref()),
            command,
            risk: step.risk,
            hosts: Vec::new(),
            is_setup: false,
            is_warning: step.is_warning,
        };
        // `hashByRev` holds the store's read lock for its whole scan (mvcc/kvstore.go, 3.4 to 3.7).
        if text.contains("{hashkv}") && filled.command.is_some() {
            append(&mut filled.step, &format!(" {}", self.words.hash_blocks_writes));
            filled.risk = if step.risk == Risk::None { Risk::Careful } else { step.risk };
        }
        self.is_stopped &= !STARTS.iter().any(|start| text.contains(start));
        filled
    }

    /// Appends platform notes to a step, such as how to write the flags or that the platform
    /// restarts etcd itself.
    fn with_platform_notes(&self, mut sentence: String, command: Option<&str>) -> String {
        if command.is_some_and(|command| command.contains("{start}")) && self.is_started_again() {
            append(&mut sentence, &format!(" {}", self.words.started_again));
        } else if command.is_some_and(|command| command.contains("{start}")) && self.starts_itself()
        {
            append(&mut sentence, &format!(" {}", self.words.starts_itself));
        } else if command.is_some_and(|command| STARTS.iter().any(|start| command.contains(start)))
            && self.platform().is_unmanaged()
        {
            append(&mut sentence, &format!(" {}", self.words.no_systemd));
        }
        let is_setting =
            command.is_some_and(|command| EDITS.iter().any(|edit| command.contains(edit)));
        if is_setting && self.has_command("reset-settings") {
            append(&mut sentence, &format!(" {}", self.words.settings_of_operator));
        }
        let written = Some(flags_in(&sentence))
            .filter(|_| is_setting)
            .and_then(|flags| self.platform().format_flags(&flags));
        if let Some(setting) = written {
            let values = Values::from([("setting", setting)]);
            append(&mut sentence, &format!(" {}", fill(self.words.written_as, &values)));
        }
        sentence
    }

    /// Whether the kubelet already keeps restarting etcd's pod, so that no manual start is needed.
    pub(super) fn is_started_again(&self) -> bool {
        let is_here = |shown: &HostToolOutput| {
            let host = self.members.first().and_then(|at| self.facts.member(*at)?.host.as_ref());
            host.is_none() || shown.host.as_ref().is_none_or(|of| Some(of) == host)
        };
        !self.is_stopped
            && matches!(self.platform().kind, Kind::StaticPod(_))
            && self
                .facts
                .containers()
                .any(|(shown, container)| container.run == RunState::Down && is_here(shown))
    }

    /// Whether etcd is down on all members to act on, so that nothing needs stopping before a
    /// start.
    pub(super) fn are_down(&self) -> bool {
        !self.members.is_empty() && self.members.iter().all(|at| is_down(self.facts, *at))
    }

    /// Whether the command for a start only shows the pod.
    fn starts_itself(&self) -> bool {
        self.commands("start").first().is_some_and(|command| command.contains(" describe pod"))
    }
}
