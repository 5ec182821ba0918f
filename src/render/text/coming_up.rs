//! Prints the risks that have not struck yet.

use std::io::{self, Write};

use super::{Page, steps::command_line};
use crate::{diagnosis::Severity, render::instant::in_sentence};

impl Page<'_> {
    /// Writes the nearest risks with their steps. Notes get their commands only in the whole report.
    pub(super) fn coming_up(&self, out: &mut dyn Write, limit: usize) -> io::Result<()> {
        let rows = self.answer.coming_up();
        if rows.is_empty() {
            return Ok(());
        }
        self.title(out, self.words.coming_up.title)?;
        writeln!(out)?;
        for row in rows.iter().take(limit) {
            self.item(out, "- ", &self.answer.risk_with_step(row))?;
            let command = row.step.as_ref().and_then(|step| step.command.as_deref());
            // An etcdctl command needs the setup that only the finding's own steps have.
            let stands_alone = |command: &&str| !command.contains("etcdctl ");
            if let Some(command) = command.filter(stands_alone)
                && (self.is_verbose
                    || row.severity > Severity::Info
                    || command.starts_with("etcd-triage"))
            {
                command_line(out, "    ", command)?;
            }
        }
        self.more(out, "  ", rows.len(), limit)
    }

    /// Writes the nearest risk that is a warning, for the answer alone.
    pub(super) fn nearest_warning(&self, out: &mut dyn Write) -> io::Result<()> {
        let warning = self.answer.coming_up().into_iter().find(|row| row.severity > Severity::Info);
        let Some(row) = warning else { return Ok(()) };
        let (title, colon) = (self.words.coming_up.title, self.words.marks.colon);
        self.item(out, "", &format!("{title}{colon}{}", in_sentence(&row.says)))
    }
}
