//! Words the certainty of the answer: its reason, the possible causes, and the extent of an
//! all-clear.

use super::{
    answer::{Answer, MAX_PHRASE_COLUMNS},
    instant::{in_sentence, span},
    names::lookup_text,
    wrap,
};
use crate::{
    diagnosis::{Basis, Confidence, Covered, Lack, Possibility, Status, Unreadable},
    text::Untrusted,
    words::{Values, fill},
};

/// Maximum number of unreadable files named in a sentence.
const MAX_UNREAD_FILES: usize = 3;

/// Maximum number of members named for one kind of evidence. More are counted.
const MAX_COVERED_MEMBERS: usize = 3;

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
        let [complete, partial] = self.words.healthy;
        let why = match &verdict.basis {
            Basis::Headline => return None,
            Basis::UnreadInput => {
                let (row, colon) = (self.refused_input()?, self.language.marks.colon);
                return Some(format!("{}{colon}{}", row.path.escaped(), row.why));
            }
            // The sentence of a possible cause begins with its own word of certainty.
            Basis::Question if verdict.primary.is_none() && first?.is_possible_cause => {
                return Some(in_sentence(&first?.why));
            }
            Basis::Question => in_sentence(&first?.why),
            Basis::UnreadFiles => self.unread_files()?,
            Basis::TooLittle => self.words.open.to_owned(),
            Basis::SimilarReports => self.words.seen_similar.to_owned(),
            Basis::Lines { kinds, lacks } => self.seen_in(kinds, *lacks),
            Basis::CompleteHealth => complete.to_owned(),
            Basis::SlowedHealth => self.words.healthy_slowed.to_owned(),
            Basis::PartialHealth => partial.to_owned(),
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

    /// Words the kinds of the quoted lines, and the evidence that is absent.
    fn seen_in(&self, kinds: &[&'static str], lacks: Option<Lack>) -> String {
        let words = self.words;
        let names: Vec<&str> = kinds.iter().map(|kind| lookup_text(words.kinds, kind)).collect();
        let is_proved = self.diagnosis.verdict.confidence > Confidence::Low;
        let sentence = if is_proved { words.seen } else { words.suggested };
        let seen = fill(sentence, &Values::from([("kinds", self.listed(&names))]));
        match lacks {
            None => seen,
            Some(Lack::Log) => [seen.as_str(), words.no_log].join(words.list[2]),
            Some(Lack::Answers) => [seen.as_str(), words.only_log].join(words.list[2]),
        }
    }

    /// Returns the causes that fit the symptom in the headline.
    pub(super) fn possibilities(&self) -> &[Possibility] {
        self.finding().map(|finding| finding.possibilities.as_slice()).unwrap_or_default()
    }

    /// Returns the sentence on the members, times and kinds of evidence that an all-clear covers.
    pub(super) fn covers_sentence(&self) -> Option<String> {
        let parts: Vec<String> =
            self.diagnosis.verdict.covers.iter().map(|it| self.covered(it)).collect();
        let mut values = Values::from([("what", parts.join(self.language.marks.clause))]);
        let unseen = self.names_or_count(&self.members_without_log());
        let sentence = if unseen.is_some() { self.words.covers_some } else { self.words.covers };
        values.extend(unseen.map(|members| ("unseen", members)));
        (!parts.is_empty()).then(|| fill(sentence, &values))
    }

    /// Returns the healthy members without a log, if the logs are known to be those of the others.
    fn members_without_log(&self) -> Vec<Untrusted> {
        let [mut healthy, logged] = ["health", "log"].map(|kind| {
            let found = self.diagnosis.verdict.covers.iter().find(|it| it.kind == kind);
            found.map(|it| it.members.clone()).unwrap_or_default()
        });
        let are_matched = !logged.is_empty() && logged.iter().all(|key| healthy.contains(key));
        healthy.retain(|key| are_matched && !logged.contains(key));
        healthy
    }

    fn names_or_count(&self, members: &[Untrusted]) -> Option<String> {
        let names: Vec<String> = members.iter().map(shown).collect();
        match names.len() {
            0 => None,
            1..=MAX_COVERED_MEMBERS => {
                Some(self.listed(&names.iter().map(String::as_str).collect::<Vec<_>>()))
            }
            n => Some(fill(self.words.members, &Values::from([("n", n.to_string())]))),
        }
    }

    fn covered(&self, covered: &Covered) -> String {
        let mut values = Values::from([("n", covered.members.len().max(1).to_string())]);
        values.extend(self.names_or_count(&covered.members).map(|members| ("members", members)));
        if let Some((from, to)) = covered.from.as_ref().zip(covered.to.as_ref()) {
            let ([from, to], text) = (span(&shown(from), &shown(to)), &self.language.text);
            let window = if from == to { text.moment } else { text.window };
            values.insert("time", fill(window, &Values::from([("from", from), ("to", to)])));
        }
        fill(lookup_text(self.words.covered, covered.kind), &values)
    }
}

fn shown(text: &Untrusted) -> String {
    wrap::cut(&text.escaped().to_string(), MAX_PHRASE_COLUMNS)
}
