//! Prints the next steps, the open questions, and pointers to further information.

use std::io::{self, Write};

use super::{BAD, HEAD, Page, scale};
use crate::{
    diagnosis::{Code, Confidence, Risk, Step},
    render::{commands, first_steps::needs_next_step, instant::in_sentence},
    text::escape,
    words::{Values, fill},
};

/// Maximum number of open questions on the first page.
const MAX_QUESTIONS: usize = 1;

impl Page<'_> {
    /// Writes the first steps, normally up to `limit` of them.
    pub(super) fn steps(&self, out: &mut dyn Write, limit: usize) -> io::Result<()> {
        if self.answer.all_steps().is_empty() {
            return Ok(());
        }
        let steps = self.answer.first_steps();
        self.title(out, self.words.text.do_)?;
        if let Some(says) = self.answer.danger_ahead() {
            writeln!(out)?;
            self.item(out, "", &says)?;
        }
        // A step that sets up etcdctl precedes the command that needs it and does not count towards
        // the limit.
        let is_setup_step = |at: &usize| steps.get(*at).is_some_and(|step| step.is_setup);
        let mut limit = limit + (0..steps.len().min(limit)).filter(is_setup_step).count();
        // Lack of room never cuts a warning. The steps before it stay too, because it can refer to
        // them.
        limit = limit.max(steps.iter().rposition(|step| step.is_warning).map_or(0, |at| at + 1));
        limit = limit.min(steps.len());
        let last_of = |limit: usize| steps.get(limit.checked_sub(1)?).copied();
        while limit < steps.len() && last_of(limit).is_some_and(needs_next_step) {
            limit += 1;
        }
        for (step, n) in steps.iter().take(limit).zip(1..) {
            writeln!(out)?;
            self.step_line(out, &format!("{n}. "), step)?;
            if let Some(command) = &step.command {
                writeln!(out)?;
                command_line(out, "     ", command)?;
            }
        }
        let Some(later) = self.answer.later_steps(limit) else { return Ok(()) };
        // This line is not wrapped, so that its command can be pasted.
        let (says, colon) = (escape(&later.says), self.words.marks.colon);
        writeln!(out, "\n{says}{colon}{HEAD}{}{HEAD:#}", escape(&later.command))?;
        for (says, command) in later.warnings {
            writeln!(out)?;
            self.item(out, "", &says)?;
            if let Some(command) = command {
                writeln!(out)?;
                command_line(out, "     ", command)?;
            }
        }
        Ok(())
    }

    /// Writes the sentence of a step, preceded by its risk.
    pub(super) fn step_line(
        &self,
        out: &mut dyn Write,
        number: &str,
        step: &Step,
    ) -> io::Result<()> {
        let (risk, style) = match step.risk {
            Risk::None => return self.item(out, number, &in_sentence(&step.step)),
            Risk::Careful => ("careful", HEAD),
            Risk::Dangerous => ("dangerous", BAD),
        };
        let mark = scale::lookup_text(self.words.text.risks, risk);
        let mut written = Vec::new();
        self.item(
            &mut written,
            number,
            &format!("{mark}{}{}", self.words.marks.colon, in_sentence(&step.step)),
        )?;
        // Add the colour after wrapping. The mark is the first word, so it is on the first line.
        write!(
            out,
            "{}",
            String::from_utf8_lossy(&written).replacen(mark, &format!("{style}{mark}{style:#}"), 1)
        )
    }

    /// Writes the open questions with the commands that settle them.
    pub(super) fn questions(&self, out: &mut dyn Write) -> io::Result<()> {
        let words = &self.words.text;
        let verdict = &self.diagnosis.verdict;
        let is_open = verdict.primary.is_none();
        let is_healthy = matches!(verdict.primary, Some(Code::HEALTHY | Code::TRANSIENT));
        // More evidence would only confirm that all members are healthy.
        if is_healthy && verdict.confidence > Confidence::Low {
            return Ok(());
        }
        // The steps have the commands of these questions.
        if self.diagnosis.separate_clusters.is_some() {
            return Ok(());
        }
        for (n, gap) in self.diagnosis.undecided.iter().take(MAX_QUESTIONS).enumerate() {
            writeln!(out)?;
            // If the verdict is missing or an uncertain healthy one, the first question is already
            // shown at the top as the reason.
            if n > 0 || !(is_open || is_healthy) {
                let why = in_sentence(&gap.why);
                let says = if gap.is_possible_cause {
                    why
                } else {
                    fill(words.open_question, &Values::from([("why", why)]))
                };
                self.item(out, "", &says)?;
            }
            self.item(out, "", gap.how.as_deref().unwrap_or(words.ask))?;
            writeln!(out)?;
            command_line(out, "     ", &gap.ask)?;
        }
        Ok(())
    }

    /// Writes the pointers to further commands, and the last line.
    pub(super) fn closing_lines(
        &self,
        out: &mut dyn Write,
        names_timeline: bool,
    ) -> io::Result<()> {
        let words = &self.words.text;
        let code = self.answer.finding().map(|finding| ("code", finding.code.to_string()));
        let sentence = match (code.is_some(), names_timeline) {
            (true, true) => words.more_of_code_and_events,
            (true, false) => words.more_of_code,
            (false, true) => words.more_of_events,
            (false, false) => words.more_in_report,
        };
        self.item(out, "", &fill(sentence, &Values::from_iter(code)))?;
        self.last_line(out)
    }
}

/// Writes a command without wrapping or a prompt, so that it can be pasted.
pub(super) fn command_line(out: &mut dyn Write, indent: &str, command: &str) -> io::Result<()> {
    commands::lines(command)
        .into_iter()
        .try_for_each(|line| writeln!(out, "{indent}{HEAD}{}{HEAD:#}", escape(line)))
}
