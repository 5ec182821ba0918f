//! Prints the findings: causes with their consequences, recovered faults, and notes.

use std::io::{self, Write};

use super::{Page, name, scale, steps::command_line};
use crate::{
    diagnosis::{Finding, Severity, State, Step, tree},
    render::{commands, instant},
};

/// Maximum number of quotes for an active finding and for a recovered one.
const MAX_QUOTES: usize = 4;
const MAX_PAST_QUOTES: usize = 2;

impl Page<'_> {
    /// Writes the causes with their consequences, then the recovered faults, then the notes.
    pub(super) fn findings(&self, out: &mut dyn Write) -> io::Result<()> {
        let all = &self.diagnosis.findings;
        let tops =
            tree(all).into_iter().filter_map(|top| Some((all.get(top.finding)?, top.below(all))));
        let (notes, faults): (Vec<_>, Vec<_>) =
            tops.partition(|(finding, _)| finding.severity == Severity::Info);
        let (causes, past): (Vec<_>, Vec<_>) =
            faults.into_iter().partition(|(finding, _)| finding.state == State::Active);
        let mut before: Vec<&Finding> = Vec::new();
        for (title, group) in [(self.words.text.cause, causes), (self.words.text.what_it_was, past)]
        {
            if !group.is_empty() {
                self.title(out, title)?;
            }
            for (n, (cause, follow)) in group.into_iter().enumerate() {
                if n > 0 {
                    writeln!(out)?;
                }
                self.finding(out, cause, &follow, &before)?;
                before.push(cause);
            }
        }
        if !notes.is_empty() {
            self.title(out, self.words.text.notes)?;
        }
        notes.into_iter().try_for_each(|(note, _)| self.in_brief(out, "  ", note))?;
        // The first page refers to this report for its steps, even if they are those of a note or
        // of a consequence.
        let is_told = before.iter().any(|finding| self.answer.is_named(finding));
        match self.answer.finding().filter(|named| !is_told && !named.steps.is_empty()) {
            Some(named) => {
                self.title(out, self.words.text.do_)?;
                self.steps_of_finding(out, named)
            }
            None => Ok(()),
        }
    }

    fn steps_of_finding(&self, out: &mut dyn Write, finding: &Finding) -> io::Result<()> {
        let steps = self.answer.steps_of(finding);
        steps.into_iter().zip(1..).try_for_each(|(step, n)| self.step(out, n, step))
    }

    fn finding(
        &self,
        out: &mut dyn Write,
        finding: &Finding,
        follow: &[&Finding],
        before: &[&Finding],
    ) -> io::Result<()> {
        let words = &self.words.text;
        self.code_line(out, "  ", finding)?;
        // Do not repeat the headline.
        if finding.says != self.diagnosis.verdict.headline {
            self.item(out, "  ", &instant::in_sentence(&finding.says))?;
        }
        let limit = if finding.state == State::Recovered { MAX_PAST_QUOTES } else { MAX_QUOTES };
        self.quotes(out, "    ", &finding.evidence, limit)?;
        if !follow.is_empty() {
            self.subtitle(out, words.follows)?;
        }
        follow.iter().try_for_each(|symptom| self.in_brief(out, "    ", symptom))?;
        // Causes with the same code share their advice, so print it only once.
        let was_printed =
            |same: fn(&Finding, &Finding) -> bool| before.iter().any(|other| same(other, finding));
        if !finding.steps.is_empty() && !was_printed(|a, b| a.steps == b.steps) {
            self.subtitle(out, words.do_)?;
            self.steps_of_finding(out, finding)?;
        }
        if !finding.confirm.is_empty() && !was_printed(|a, b| a.confirm == b.confirm) {
            self.subtitle(out, words.settle)?;
            finding.confirm.iter().try_for_each(|line| self.confirm(out, line))?;
        }
        if was_printed(|a, b| a.means == b.means) {
            return Ok(());
        }
        self.subtitle(out, words.means)?;
        self.item(out, "  ", &finding.means)
    }

    fn in_brief(&self, out: &mut dyn Write, indent: &str, finding: &Finding) -> io::Result<()> {
        self.code_line(out, indent, finding)?;
        self.item(out, indent, &instant::in_sentence(&finding.says))?;
        self.brief_quote(out, &format!("{indent}  "), &finding.evidence)
    }

    fn code_line(&self, out: &mut dyn Write, indent: &str, finding: &Finding) -> io::Result<()> {
        let words = &self.words.text;
        let style = scale::style(finding);
        let mut parts = vec![
            scale::lookup_text(words.severities, scale::severity(finding.severity)).to_owned(),
        ];
        // Omit the state of an active note.
        let shows_state = finding.severity != Severity::Info || finding.state == State::Recovered;
        parts.extend(
            shows_state
                .then(|| scale::lookup_text(words.states, scale::state(finding.state)).to_owned()),
        );
        let members: Vec<String> = finding.members.iter().map(name).collect();
        parts.extend((!members.is_empty()).then(|| members.join(", ")));
        writeln!(out, "{indent}{style}{}{style:#} · {}", finding.code, parts.join(" · "))
    }

    pub(super) fn step(&self, out: &mut dyn Write, n: usize, step: &Step) -> io::Result<()> {
        self.step_line(out, &format!("  {n}. "), step)?;
        step.command.as_ref().map_or(Ok(()), |command| command_line(out, "     ", command))
    }

    /// Writes `command: expected result` with the command on its own line, so that it can be
    /// pasted.
    fn confirm(&self, out: &mut dyn Write, line: &str) -> io::Result<()> {
        let Some((command, see)) = commands::split(line) else {
            return self.item(out, "  - ", line);
        };
        command_line(out, "     ", command)?;
        self.item(out, "       ", see)
    }
}
