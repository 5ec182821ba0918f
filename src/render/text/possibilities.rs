//! Prints the causes that fit the symptom in the headline, each with the command that decides.

use std::io::{self, Write};

use super::{Page, steps::command_line};
use crate::words::{Values, fill};

impl Page<'_> {
    /// Writes the possible causes. A command of the first `shown_steps` steps is not printed twice.
    pub(super) fn possibilities(&self, out: &mut dyn Write, shown_steps: usize) -> io::Result<()> {
        let (all, words) = (self.answer.possibilities(), &self.words.answer);
        if all.is_empty() {
            return Ok(());
        }
        self.title(out, words.possibilities)?;
        writeln!(out)?;
        let steps = self.answer.first_steps();
        for cause in all {
            let same = steps.iter().take(shown_steps).position(|it| it.command == cause.command);
            if let Some(at) = same.filter(|_| cause.command.is_some()) {
                let values =
                    Values::from([("says", cause.says.clone()), ("n", (at + 1).to_string())]);
                self.item(out, "- ", &fill(words.see_step, &values))?;
            } else {
                self.item(out, "- ", &cause.says)?;
                cause.command.iter().try_for_each(|command| command_line(out, "     ", command))?;
            }
        }
        Ok(())
    }
}
