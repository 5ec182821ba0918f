//! Prints the explanation of the verdict on one screen.

use std::io::{self, Write};

use super::{Page, steps::command_line};
use crate::{
    diagnosis::Why,
    render::{
        lines::signs,
        why::{Item, parts},
    },
    words::{Values, fill},
};

/// Maximum number of output lines for one evidence line.
const MAX_FACT_LINES: usize = 2;

/// Maximum number of commands. After running three, the user should reassess.
const MAX_COMMANDS: usize = 3;

impl Page<'_> {
    /// Writes the answer, its evidence, its consequences, and the reasons against other causes.
    pub(super) fn why(&self, out: &mut dyn Write, why: &Why) -> io::Result<()> {
        let words = &self.words.answer;
        let state = self.answer.state();
        let first = fill(
            words.first,
            &Values::from([("state", state.to_owned()), ("headline", self.answer.headline())]),
        );
        self.highlighted(out, state, self.style(), &first)?;
        self.answer.certainty_sentence().iter().try_for_each(|says| self.item(out, "", says))?;
        self.answer.remarks().try_for_each(|says| self.item(out, "", &says))?;
        let signs = signs(self.diagnosis, &self.answer, &self.words.text);
        if !signs.is_empty() {
            self.title(out, self.words.why.shown)?;
            self.facts(out, &signs, MAX_FACT_LINES)?;
        }
        let mut commands = MAX_COMMANDS;
        for part in parts(self.diagnosis, why, &self.answer, self.words) {
            self.title(out, part.title)?;
            writeln!(out)?;
            self.reasons(out, "  - ", &part.items, &mut commands)?;
        }
        writeln!(out)?;
        self.last_line(out)
    }

    fn reasons(
        &self,
        out: &mut dyn Write,
        mark: &str,
        items: &[Item],
        commands: &mut usize,
    ) -> io::Result<()> {
        let marks = self.words.marks;
        for item in items {
            let place =
                if item.place.is_empty() { String::new() } else { marks.aside(&item.place) };
            self.item(out, mark, &format!("{}{}{place}", item.title(marks), item.text))?;
            if let Some(command) = item.command.as_ref().filter(|_| *commands > 0) {
                *commands -= 1;
                command_line(out, "     ", command)?;
            }
            self.reasons(out, &format!("  {mark}"), &item.below, commands)?;
        }
        Ok(())
    }
}
