//! Describes the certainty of the answer with its reason: the kinds of the quoted lines, or the
//! evidence that is missing.

use super::{answer::Answer, instant::in_sentence, names::lookup_text};
use crate::{
    diagnosis::{Confidence, Diagnosis, Evidence, HeadlineKind, Status, Unreadable},
    words::{Values, fill},
};

/// Maximum number of unreadable files named in a sentence.
const MAX_UNREAD_FILES: usize = 3;

impl Answer<'_> {
    /// Returns the sentence on certainty with its reason, or `None` if the headline already states
    /// the open question. Its first words are the verdict's confidence.
    pub(super) fn certainty_sentence(&self) -> Option<String> {
        let (verdict, first) = (&self.diagnosis.verdict, self.diagnosis.undecided.first());
        let [certain, likely, open, unproved] = self.words.sure;
        let sentence = match verdict.confidence {
            _ if verdict.primary.is_none() => open,
            Confidence::High => certain,
            Confidence::Medium if verdict.status == Status::NoProblemFound => {
                self.words.likely_no_problem
            }
            Confidence::Medium => likely,
            Confidence::Low => unproved,
        };
        let why = match (verdict.primary, first) {
            // Without any sign of etcd there is no cluster whose health could be in doubt.
            (None, _) if verdict.headline_kind == HeadlineKind::NoEvidence => return None,
            (None, _) if self.is_about_unread_input() => {
                let (row, colon) = (self.refused_input()?, self.language.marks.colon);
                return Some(format!("{}{colon}{}", row.path.escaped(), row.why));
            }
            (None, Some(gap)) if gap.why == verdict.headline => return None,
            (None, Some(gap)) if gap.is_possible_cause => return Some(in_sentence(&gap.why)),
            (None, Some(gap)) => in_sentence(&gap.why),
            (None, None) => self.words.open.to_owned(),
            (Some(_), _) if self.is_healthy() => self.reason_for_health(),
            (Some(_), _) => self.reason_for_cause(),
        };
        Some(fill(sentence, &Values::from([("why", why)])))
    }

    pub(super) fn is_about_unread_input(&self) -> bool {
        self.diagnosis.verdict.headline_kind.is_about_unread_input()
    }

    /// Returns the file whose reason follows a headline about unread input. Files that were read in
    /// part have their own sentences.
    pub(super) fn refused_input(&self) -> Option<&Unreadable> {
        let mut rows = self.diagnosis.coverage.unread.iter();
        rows.find(|row| row.is_lost && !row.is_cut).filter(|_| self.is_about_unread_input())
    }

    /// Returns the evidence that a healthy verdict rests on, or the evidence that it lacks.
    fn reason_for_health(&self) -> String {
        let (verdict, words) = (&self.diagnosis.verdict, self.words);
        let gap = self.diagnosis.undecided.first().map(|gap| in_sentence(&gap.why));
        let [complete, partial, thin] = words.healthy;
        match (verdict.status, verdict.confidence) {
            (Status::Healthy, Confidence::High) => complete.to_owned(),
            (Status::Healthy, _) if verdict.is_slowed => words.healthy_slowed.to_owned(),
            (Status::Healthy, _) => partial.to_owned(),
            _ => self.unread_files().or(gap).unwrap_or_else(|| thin.to_owned()),
        }
    }

    /// Returns a sentence that names the files that could not be read completely, if there are any.
    fn unread_files(&self) -> Option<String> {
        let mut rows: Vec<&Unreadable> =
            self.diagnosis.coverage.unread.iter().filter(|row| row.is_lost).collect();
        rows.dedup_by_key(|row| &row.path);
        // Naming the files missing from a truncated archive is more useful than naming the archive.
        if rows.iter().any(|row| !row.path.is_empty()) {
            rows.retain(|row| !row.path.is_empty());
        }
        let name = |row: &Unreadable| {
            let path = row.path.escaped().to_string();
            if !row.is_cut {
                return path;
            }
            fill(
                self.words.part_of,
                &Values::from_iter((!path.is_empty()).then_some(("path", path))),
            )
        };
        let lost: Vec<String> = rows.into_iter().map(name).collect();
        let files = match lost.len() {
            0 => return None,
            1..=MAX_UNREAD_FILES => {
                self.listed(&lost.iter().map(String::as_str).collect::<Vec<_>>())
            }
            n => fill(self.words.files, &Values::from([("n", n.to_string())])),
        };
        Some(fill(self.words.lost, &Values::from([("files", files)])))
    }

    /// Returns the kinds of the lines that the report quotes for the named cause, and the evidence
    /// that the coverage lacks.
    fn reason_for_cause(&self) -> String {
        let (words, verdict) = (self.words, &self.diagnosis.verdict);
        let Some(cause) = self.finding() else { return words.open.to_owned() };
        if cause.evidence.iter().all(|shown| shown.is_alike) {
            return words.seen_similar.to_owned();
        }
        let names: Vec<&str> =
            kinds(&cause.evidence).iter().map(|kind| lookup_text(words.kinds, kind)).collect();
        let sentence =
            if verdict.confidence == Confidence::Low { words.suggested } else { words.seen };
        let seen = fill(sentence, &Values::from([("kinds", self.listed(&names))]));
        let missing = self.missing_evidence().filter(|_| verdict.confidence < Confidence::High);
        [seen].into_iter().chain(missing.map(str::to_owned)).collect::<Vec<_>>().join(words.list[2])
    }

    /// Returns a sentence on the main kind of evidence that is absent. It does not matter for etcd's
    /// own files.
    fn missing_evidence(&self) -> Option<&'static str> {
        let Diagnosis { coverage, members, files, .. } = self.diagnosis;
        let was_asked = members.iter().any(|row| row.health.is_some());
        match (coverage.has_log, coverage.has_metrics || was_asked) {
            _ if files.is_some() => None,
            (false, _) => Some(self.words.no_log),
            (true, false) => Some(self.words.only_log),
            (true, true) => None,
        }
    }
}

/// Returns the distinct kinds of evidence among the lines.
fn kinds(evidence: &[Evidence]) -> Vec<&'static str> {
    let mut kinds = Vec::new();
    for kind in evidence.iter().filter_map(|shown| shown.kind) {
        if !kinds.contains(&kind) {
            kinds.push(kind);
        }
    }
    kinds
}
