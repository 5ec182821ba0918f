//! The sentences that a step gets on some platforms: how etcd is started there, how its settings are
//! written, and how to read a command's output.

use super::{
    StepContext,
    edit::Edit,
    steps::{EDITS, HEALTH_CHECKS, STARTS, STOPS, runs},
};
use crate::{
    platform::{Flag, FlagsText},
    state::preconditions::known_voters,
    words::{Values, append, fill, join_list},
};

impl StepContext<'_> {
    /// Appends the notes for a page's command to the sentence of its step. The context is that
    /// before the step.
    pub(super) fn with_notes(
        &self,
        mut sentence: String,
        command: &str,
        edit: Option<&Edit>,
    ) -> String {
        let notes = [
            self.note_on_start(command).map(str::to_owned),
            self.note_on_quorum(command).map(str::to_owned),
            self.note_on_settings(command).filter(|_| edit.is_none()).map(str::to_owned),
            self.note_on_copies(command).map(str::to_owned),
            self.note_on_health(command).map(str::to_owned),
            self.note_on_patience(command).map(str::to_owned),
            self.note_on_etcdutl(command).map(str::to_owned),
            // This one ends with a setting, without a full stop.
            self.note_on_syntax(command).filter(|_| edit.is_none()),
        ];
        for note in notes.iter().flatten().chain(edit.into_iter().flat_map(|edit| &edit.notes)) {
            append(&mut sentence, &format!(" {note}"));
        }
        sentence
    }

    fn note_on_start(&self, command: &str) -> Option<&'static str> {
        let only_starts = command.contains("{start}");
        if only_starts && self.is_started_again() {
            Some(self.words.started_again)
        } else if only_starts && self.starts_itself() {
            Some(self.words.starts_itself)
        } else if runs(command, &STARTS) && self.platform().is_unmanaged() {
            Some(self.words.no_systemd)
        } else {
            self.edits_manifest(command).then_some(self.words.pod_is_replaced)
        }
    }

    /// Warns before a serving member is stopped, if the cluster has none to spare.
    fn note_on_quorum(&self, command: &str) -> Option<&'static str> {
        let restarts = runs(&command.replace("{start}", ""), &STARTS);
        let ends = restarts || runs(command, &STOPS) || self.edits_manifest(command);
        if !ends || self.is_stopped || self.is_outage {
            return None;
        }
        let (facts, voters) = (self.facts, known_voters(self.facts));
        let fails = |at: usize| facts.answers_of(at).next().is_some() && !facts.serves(at);
        let left = voters.iter().filter(|at| !fails(**at)).count();
        let is_needed = self.members.iter().any(|at| voters.contains(at) && facts.serves(*at));
        (is_needed && left < voters.len() && left == voters.len() / 2 + 1)
            .then_some(self.words.needed_for_quorum)
    }

    fn note_on_settings(&self, command: &str) -> Option<&'static str> {
        if !runs(command, &EDITS) {
            None
        } else if self.has_command("reset-settings") {
            Some(self.words.settings_of_operator)
        } else {
            self.has_command("rancher-config").then_some(self.words.settings_folder)
        }
    }

    /// Explains the guard against copies of a manifest, with which some commands begin.
    fn note_on_copies(&self, command: &str) -> Option<&'static str> {
        let is_guarded = self.edits_manifest(command)
            || runs(command, &STOPS) && self.has_live_manifest()
            || command.contains("{stop-api-server}");
        is_guarded.then_some(self.words.manifest_copy)
    }

    fn note_on_health(&self, command: &str) -> Option<&'static str> {
        (runs(command, &HEALTH_CHECKS) && self.has_command("health-table"))
            .then_some(self.words.health_table)
    }

    /// Few commands that start etcd return only when it serves.
    fn note_on_patience(&self, command: &str) -> Option<&'static str> {
        let follows_start = self.is_starting || runs(command, &STARTS);
        (runs(command, &HEALTH_CHECKS) && follows_start).then_some(self.words.repeat_check)
    }

    /// Only hosts on which etcd itself is installed can be expected to have its tools.
    fn note_on_etcdutl(&self, command: &str) -> Option<&'static str> {
        (command.contains("etcdutl ") && !self.is_etcd_installed())
            .then_some(self.words.get_etcdutl)
    }

    /// Says how the platform spells the flags of a step, unless the command writes them.
    fn note_on_syntax(&self, command: &str) -> Option<String> {
        if !runs(command, &EDITS) || self.writes_flags(command) {
            return None;
        }
        let [between, last, _] = self.words.answer.list;
        let changes = self.changes(command);
        let added = changes.iter().filter(|change| change.may_add());
        let flags: Vec<Flag<'_>> = added.map(|it| (it.flag.as_str(), it.value())).collect();
        let (note, setting) = match self.platform().format_flags(&flags)? {
            FlagsText::Entry(entry) => (self.words.written_as, entry),
            FlagsText::Lines(lines) => (
                self.words.written_as_lines,
                join_list(lines.iter().map(String::as_str), between, last),
            ),
        };
        Some(fill(note, &Values::from([("setting", setting)])))
    }

    /// Whether the command for a start only shows the pod.
    fn starts_itself(&self) -> bool {
        self.commands("start").first().is_some_and(|command| command.contains(" describe pod"))
    }
}
