//! The ranked findings with the verdict on them. Other modules can read them, and change them only
//! through [`Standing::conclude`].

use std::ops::Deref;

use super::Pass;
use crate::diagnosis::{Code, Confidence, Finding, Impact, Ranked};

/// The verdict as a pass left it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Conclusion {
    /// The pass that changed the verdict.
    pub pass: Pass,
    /// The primary cause, a healthy code, or `None` if undecided.
    pub primary: Option<Code>,
    /// The certainty of the verdict.
    pub confidence: Confidence,
    /// The effect on clients.
    pub impact: Impact,
}

/// A change of the ranked result.
pub(super) enum Change {
    /// A new ranking, which replaces all earlier changes.
    Ranking(Ranked),
    /// The cluster is healthy, although the rules could not show it.
    Healthy(Code),
    /// The verdict is open.
    Undecided,
    /// The verdict names a finding that the ranking did not put first.
    Named(Code, Confidence),
    Confidence(Confidence),
    Impact(Impact),
    /// Findings that were kept out of the ranking return: `findings` behind the causes, and
    /// `notes` at the end.
    PutBack {
        findings: Vec<Finding>,
        notes: Vec<Finding>,
    },
}

/// The ranked result, and the passes that changed its verdict.
pub(super) struct Standing {
    ranked: Ranked,
    conclusions: Vec<Conclusion>,
}

impl Default for Standing {
    fn default() -> Self {
        let ranked = Ranked {
            findings: Vec::new(),
            primary: None,
            also: Vec::new(),
            impact: Impact::Unknown,
            confidence: Confidence::Low,
            because: Vec::new(),
        };
        Self { ranked, conclusions: Vec::new() }
    }
}

impl Deref for Standing {
    type Target = Ranked;

    fn deref(&self) -> &Ranked {
        &self.ranked
    }
}

impl Standing {
    /// Applies a change, and records the pass if the verdict is now another one.
    pub(super) fn conclude(&mut self, pass: Pass, change: Change) {
        let before = self.conclusion(pass);
        let ranked = &mut self.ranked;
        match change {
            Change::Ranking(new) => *ranked = new,
            Change::Healthy(code) => {
                ranked.primary = Some(code);
                ranked.confidence = Confidence::Low;
            }
            Change::Undecided => ranked.primary = None,
            Change::Named(code, confidence) => {
                ranked.primary = Some(code);
                ranked.confidence = confidence;
                ranked.because = vec![code];
            }
            Change::Confidence(confidence) => ranked.confidence = confidence,
            Change::Impact(impact) => ranked.impact = impact,
            Change::PutBack { findings, notes } => put_back(ranked, findings, notes),
        }
        let after = self.conclusion(pass);
        if after != before {
            self.conclusions.pop_if(|last| last.pass == pass);
            self.conclusions.push(after);
        }
    }

    fn conclusion(&self, pass: Pass) -> Conclusion {
        let Ranked { primary, confidence, impact, .. } = self.ranked;
        Conclusion { pass, primary, confidence, impact }
    }

    /// Returns the result, and the verdict after each pass that changed it.
    pub(super) fn finish(self) -> (Ranked, Vec<Conclusion>) {
        (self.ranked, self.conclusions)
    }
}

/// Inserts findings without ranking anew. Beside a named cause, they are further causes.
fn put_back(ranked: &mut Ranked, findings: Vec<Finding>, notes: Vec<Finding>) {
    if let Some(primary) = ranked.primary.filter(|code| !code.is_healthy()) {
        for cause in findings.iter().filter(|finding| finding.is_cause()) {
            if cause.code != primary && !ranked.also.contains(&cause.code) {
                ranked.also.push(cause.code);
            }
        }
    }
    let causes = ranked.findings.iter().take_while(|finding| finding.is_cause()).count();
    ranked.findings.splice(causes..causes, findings);
    ranked.findings.extend(notes);
}
