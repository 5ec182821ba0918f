//! The flags that a step sets, for the platforms whose commands write them into the settings.
//!
//! A page names them behind the command: `{apply-settings} --quota-backend-bytes=8589934592`. If a
//! value is unknown, or the platform has no such command, the step opens an editor instead.

use std::cell::Cell;

use super::StepContext;
use crate::{
    platform::variable_of,
    words::{Values, fill_command_with},
};

/// The value that holds a step's flags as `name=value`, separated by spaces.
const FLAGS: &str = "flags-to-set";

/// The commands that take flags.
const SETTERS: [&str; 2] = ["{edit-settings}", "{apply-settings}"];

/// Writes a flag's name and value in one syntax.
type Spelling = fn((&str, &str)) -> String;

impl StepContext<'_> {
    /// Returns a command without its flags. If all of these are known, also returns the values with
    /// which the platform's command writes them.
    pub(super) fn take_flags(&self, command: &str) -> (String, Option<Values>) {
        let mut values = None;
        let mut parts = Vec::new();
        for part in command.split("; ") {
            match part.split_once(" --").filter(|(setter, _)| SETTERS.contains(setter)) {
                Some((setter, flags)) => {
                    values = self.values_with(flags);
                    parts.push(setter);
                }
                None => parts.push(part),
            }
        }
        (parts.join("; "), values)
    }

    fn values_with(&self, flags: &str) -> Option<Values> {
        // Other characters would need escapes for the shell, sed, YAML and systemd.
        let is_plain = |c: char| c.is_ascii_alphanumeric() || "./:_-=,[]".contains(c);
        let value = |name: &str| self.in_shell(name, 0).filter(|it| it.chars().all(is_plain));
        let is_whole = Cell::new(true);
        let unknown = |_: &str| {
            is_whole.set(false);
            String::new()
        };
        let flags: Vec<String> =
            flags.split(" --").map(|flag| fill_command_with(flag, &value, &unknown)).collect();
        is_whole.get().then(|| {
            let mut values = self.values.clone();
            values.insert(FLAGS, flags.join(" "));
            values
        })
    }

    /// Whether a command writes its flags itself, so that the reader need not.
    pub(super) fn writes_flags(&self, command: &str) -> bool {
        self.take_flags(command).1.is_some()
            && (self.has_command("variables-file") || self.has_command("write-flags"))
    }

    /// Returns the step's flags in the form that a platform's command needs.
    pub(super) fn flags_value(&self, name: &str) -> Option<String> {
        let flags = self.values.get(FLAGS)?.split(' ').filter_map(|flag| flag.split_once('='));
        let (form, separator): (Spelling, _) = match name {
            "variable-names" => (|(flag, _)| variable_of(flag), "|"),
            "variables" => (|(flag, value)| format!("'{}={value}'", variable_of(flag)), " "),
            "flag-names" => (|(flag, _)| flag.to_owned(), "|"),
            // For sed, which has the indentation and the dash of a list item in its first group.
            "flag-lines" => (|(flag, value)| format!(r"\n\1--{flag}={value}"), ""),
            _ => return None,
        };
        Some(flags.map(form).collect::<Vec<_>>().join(separator))
    }
}
