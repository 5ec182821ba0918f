//! What to do now, what the evidence leaves open, and where there is more to read.

use std::io::{self, Write};

use super::{BAD, FAINT, HEAD, Page, scale};
use crate::{
    diagnosis::{Code, Confidence, Risk, Step},
    render::{commands, instant::in_sentence},
    text::escape,
    words::{Values, fill},
};

/// Most open questions beside a cause.
const MOST_QUESTIONS: usize = 1;

impl Page<'_> {
    /// The first steps, so many at most.
    pub(super) fn steps(&self, out: &mut dyn Write, most: usize) -> io::Result<()> {
        let steps = self.answer.steps();
        if steps.is_empty() {
            return Ok(());
        }
        self.title(out, self.words.text.do_)?;
        // What etcdctl has to be told stands before the command that needs it, and counts as none.
        let is_told = |at: &usize| steps.get(*at).is_some_and(|step| step.is_setup);
        let mut most = most + (0..steps.len().min(most)).filter(is_told).count();
        // Who takes a risk has to see what comes next: a member that was removed is added again.
        while most < steps.len()
            && most.checked_sub(1).and_then(|last| steps.get(last)).is_some_and(|step| step.risk != Risk::None)
        {
            most += 1;
        }
        for (step, n) in steps.iter().take(most).zip(1..) {
            writeln!(out)?;
            self.step_line(out, &format!("{n}. "), step)?;
            if let Some(command) = &step.command {
                writeln!(out)?;
                command_line(out, "     ", command)?;
            }
        }
        if let Some(more) = steps.len().checked_sub(most).filter(|more| *more > 0) {
            let says = fill(self.words.text.more_steps, &Values::from([("n", more.to_string())]));
            writeln!(out, "\n{FAINT}{}{FAINT:#}", escape(&says))?;
        }
        Ok(())
    }

    /// The sentence of a step; what it can do to the cluster stands before it.
    pub(super) fn step_line(&self, out: &mut dyn Write, number: &str, step: &Step) -> io::Result<()> {
        let (risk, style) = match step.risk {
            Risk::None => return self.item(out, number, &in_sentence(&step.step)),
            Risk::Careful => ("careful", HEAD),
            Risk::Dangerous => ("dangerous", BAD),
        };
        let mark = scale::named(self.words.text.risks, risk);
        let mut written = Vec::new();
        self.item(&mut written, number, &format!("{mark}{}{}", self.words.marks.colon, in_sentence(&step.step)))?;
        // The mark is the first word, so it stands on the first line, where it can be coloured once the line is laid out.
        write!(out, "{}", String::from_utf8_lossy(&written).replacen(mark, &format!("{style}{mark}{style:#}"), 1))
    }

    /// What only more evidence can tell, with the command for it.
    pub(super) fn questions(&self, out: &mut dyn Write) -> io::Result<()> {
        let words = &self.words.text;
        let verdict = &self.diagnosis.verdict;
        let is_open = verdict.primary.is_none();
        let is_healthy = matches!(verdict.primary, Some(Code::HEALTHY | Code::TRANSIENT));
        // More evidence would only confirm that all members are healthy.
        if is_healthy && verdict.confidence > Confidence::Low {
            return Ok(());
        }
        for (n, gap) in self.diagnosis.undecided.iter().take(MOST_QUESTIONS).enumerate() {
            writeln!(out)?;
            // The first is the reason why there is no verdict, or none that is sure, and stands at the top already.
            if n > 0 || !(is_open || is_healthy) {
                let why = in_sentence(&gap.why);
                let says = if gap.is_possible_cause { why } else { fill(words.open_question, &Values::from([("why", why)])) };
                self.item(out, "", &says)?;
            }
            self.item(out, "", words.ask)?;
            writeln!(out)?;
            command_line(out, "     ", &gap.ask)?;
        }
        Ok(())
    }

    /// Where there is more.
    pub(super) fn more_to_see(&self, out: &mut dyn Write) -> io::Result<()> {
        let words = &self.words.text;
        writeln!(out)?;
        match self.answer.finding() {
            Some(finding) => self.item(out, "", &fill(words.more_of_code, &Values::from([("code", finding.code.to_string())]))),
            None => self.item(out, "", words.more_in_report),
        }
    }
}

/// Never wrapped, and without a prompt: it is there to be pasted.
pub(super) fn command_line(out: &mut dyn Write, indent: &str, command: &str) -> io::Result<()> {
    commands::lines(command).into_iter().try_for_each(|line| writeln!(out, "{indent}{HEAD}{}{HEAD:#}", escape(line)))
}
