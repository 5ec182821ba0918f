//! The edit that a step makes: in the file that holds the setting on its member, or else in the file
//! that a search on the host finds.

mod container;
mod file;
mod lines;
mod search;
mod settings;
mod syntax;

pub(super) use file::RELOAD;

use super::{
    StepContext,
    flags::{Change, SET_DIRECTIVE},
    steps::{EDITS, runs},
};
use crate::{
    diagnosis::EditedLine,
    facts::{MemberIndex, instance::Instance},
    rules::{
        page::{Place, Planned},
        queries::defining_lines::REFUSED_SETTINGS,
    },
    state::preconditions::known_voters,
    words::Values,
};

/// Commands that change another line than one of etcd's settings.
pub(super) const LINE_EDITS: [&str; 3] = ["{edit-file}", "{comment-out-line}", SET_DIRECTIVE];

/// The value that holds the command of a step's edit.
const EDIT_COMMAND: &str = "edit-command";

/// The edit of one step.
#[derive(Default)]
pub(super) struct Edit {
    /// The command in place of the platform's. An empty one means that there is none.
    command: Option<String>,
    /// The sentences that say where and how the setting is written.
    pub(super) notes: Vec<String>,
    /// The lines that change.
    pub(super) lines: Vec<EditedLine>,
}

impl StepContext<'_> {
    /// Returns the edit for a page's command, or `None` if the platform's own command serves.
    pub(super) fn edit(&self, command: &str, place: Option<Place>) -> Option<Edit> {
        if runs(command, &LINE_EDITS) {
            return self.edit_of_line(command);
        }
        // Other platforms write etcd's files themselves, and would undo an edit.
        let has_own_files = || self.has_command("self-managed") || self.is_of_rancher();
        if !runs(command, &EDITS) || !has_own_files() {
            return None;
        }
        let mut changes = self.changes(command);
        if changes.is_empty() {
            changes = self.changes_of_value(REFUSED_SETTINGS, false);
        }
        self.shared_edit(command, &changes, place).or_else(|| self.search(command, &changes))
    }

    fn is_of_rancher(&self) -> bool {
        self.has_command("rancher-config")
    }

    /// Returns the edit if all members of a step are described, and one command fits them all.
    fn shared_edit(&self, command: &str, changes: &[Change], place: Option<Place>) -> Option<Edit> {
        let instances = self.instances_at(place)?;
        let mut edits = instances.into_iter().map(|it| self.edit_of_instance(it, command, changes));
        let mut shared = edits.next()??;
        for edit in edits {
            let edit = edit.filter(|edit| edit.command == shared.command)?;
            shared.notes.retain(|note| edit.notes.contains(note));
            shared.lines.extend(edit.lines);
        }
        Some(shared)
    }

    /// Returns the descriptions of all members at a place, or `None` if one is missing.
    fn instances_at(&self, place: Option<Place>) -> Option<Vec<&Instance>> {
        let facts = self.facts;
        let members = match place {
            Some(Place::Elsewhere) => known_voters(facts),
            // A pasted file names no member.
            Some(_) if facts.members.len() <= 1 && facts.instances.len() == 1 => {
                return Some(facts.instances.iter().collect());
            }
            Some(place) => self.members_at(place),
            None => self.members.to_vec(),
        };
        members.into_iter().map(|at| facts.instance(at)).collect()
    }

    /// Returns the members of a step in groups that need the same edit, if there are several groups.
    pub(super) fn groups_by_edit(&self, planned: &Planned) -> Option<Vec<Vec<MemberIndex>>> {
        let command = planned.step.command.as_deref().filter(|command| runs(command, &EDITS))?;
        let place = planned.place.filter(|place| *place == Place::Members)?;
        let command_of = |at: &MemberIndex| {
            let of_member = StepContext { members: std::slice::from_ref(at), ..*self };
            of_member.edit(command, Some(place)).and_then(|edit| edit.command)
        };
        let groups = self.members.chunk_by(|one, next| command_of(one) == command_of(next));
        Some(groups.map(<[MemberIndex]>::to_vec).collect::<Vec<_>>()).filter(|all| all.len() > 1)
    }

    /// Returns the values with which a step's command makes this edit.
    pub(super) fn values_for(&self, edit: &Edit) -> Values {
        let mut values = self.values.clone();
        values.extend(edit.command.clone().map(|command| (EDIT_COMMAND, command)));
        values
    }

    /// Returns the command of the step's edit, if `name` stands for it.
    pub(super) fn edit_command(&self, name: &str) -> Option<&str> {
        let command = self.values.get(EDIT_COMMAND)?;
        let is_line_edit = LINE_EDITS.iter().any(|it| it.trim_matches(['{', '}']) == name);
        (name == "edit-settings" || is_line_edit).then_some(command.as_str())
    }
}
