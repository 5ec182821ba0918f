//! Describes the certainty of the answer with its reason: the kinds of evidence that agree, or the
//! evidence that is missing.

use super::{answer::Answer, instant::in_sentence, names::lookup_text};
use crate::{
    diagnosis::{Code, Confidence, Evidence, Unreadable},
    words::{Values, fill},
};

/// Maximum number of unreadable files named in a sentence.
const MAX_UNREAD_FILES: usize = 3;

/// The certainty of an answer. The variants are indexes into `AnswerWords::sure`.
#[derive(Clone, Copy)]
enum Certainty {
    Certain,
    Likely,
    /// No cause is named.
    Open,
    /// A cause is named but not proved.
    Doubtful,
}

impl Answer<'_> {
    /// Returns the sentence on certainty with its reason, or `None` if the headline already states
    /// the open question.
    pub(super) fn certainty_sentence(&self) -> Option<String> {
        let (verdict, first) = (&self.diagnosis.verdict, self.diagnosis.undecided.first());
        if verdict.primary.is_none() && first.is_some_and(|gap| gap.why == verdict.headline) {
            return None;
        }
        let by_confidence = match verdict.confidence {
            Confidence::High => Certainty::Certain,
            Confidence::Medium => Certainty::Likely,
            Confidence::Low if self.are_all_healthy() => Certainty::Likely,
            Confidence::Low => Certainty::Open,
        };
        let (sure, why) = match verdict.primary {
            Some(Code::HEALTHY | Code::TRANSIENT)
                if verdict.is_slowed && matches!(by_confidence, Certainty::Likely) =>
            {
                (by_confidence, self.words.healthy_slowed.to_owned())
            }
            Some(Code::HEALTHY)
                if matches!(by_confidence, Certainty::Likely) && self.has_no_healthy_answer() =>
            {
                (by_confidence, self.words.healthy_by_log.to_owned())
            }
            Some(Code::HEALTHY | Code::TRANSIENT) => {
                let default_wording =
                    self.words.healthy.get(by_confidence as usize).copied().unwrap_or_default();
                let gap = first
                    .filter(|_| matches!(by_confidence, Certainty::Open))
                    .map(|gap| in_sentence(&gap.why));
                (
                    by_confidence,
                    self.unread_files().or(gap).unwrap_or_else(|| default_wording.to_owned()),
                )
            }
            Some(_) => self.cause_certainty(),
            None => (
                Certainty::Open,
                first.map_or_else(|| self.words.open.to_owned(), |gap| in_sentence(&gap.why)),
            ),
        };
        if first.is_some_and(|gap| gap.is_possible_cause && in_sentence(&gap.why) == why) {
            return Some(why);
        }
        Some(fill(
            self.words.sure.get(sure as usize).copied().unwrap_or_default(),
            &Values::from([("why", why)]),
        ))
    }

    /// Whether no member answered a health check.
    fn has_no_healthy_answer(&self) -> bool {
        self.diagnosis
            .cluster
            .as_ref()
            .is_some_and(|row| row.healthy.is_none_or(|healthy| healthy == 0))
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

    /// Returns the certainty of the named cause and the evidence for it. Several agreeing kinds of
    /// evidence prove a cause, and so does one kind if the others were provided too.
    fn cause_certainty(&self) -> (Certainty, String) {
        let (words, confidence) = (self.words, self.diagnosis.verdict.confidence);
        let Some(cause) = self.finding() else { return (Certainty::Open, words.open.to_owned()) };
        let mut kinds = kinds(&cause.evidence);
        if confidence == Confidence::Low {
            let is_alike = cause.evidence.iter().all(|shown| shown.is_alike);
            let why = self.missing(&kinds).filter(|_| !is_alike);
            return (
                Certainty::Doubtful,
                why.unwrap_or_else(|| {
                    if is_alike { words.seen_similar } else { words.seen_alike }.to_owned()
                }),
            );
        }
        let with_kinds = |sentence: &str, kinds: &[&'static str]| {
            let names: Vec<&str> =
                kinds.iter().map(|kind| lookup_text(words.kinds, kind)).collect();
            fill(sentence, &Values::from([("kinds", self.listed(&names))]))
        };
        if confidence == Confidence::Medium && kinds.len() > 1 {
            return (Certainty::Likely, with_kinds(words.seen_only, &kinds));
        }
        // The evidence of a consequence also supports the cause. Mention it only if the cause has
        // fewer than two kinds of its own.
        let is_alone = kinds.len() < 2;
        let follow = self
            .diagnosis
            .findings
            .iter()
            .filter(|f| is_alone && f.explained_by == Some(cause.code));
        for kind in follow.flat_map(|f| self::kinds(&f.evidence)).filter(|kind| *kind != "text") {
            if !kinds.contains(&kind) {
                kinds.push(kind);
            }
        }
        match self.missing(&kinds).filter(|_| confidence == Confidence::Medium && kinds.len() < 2) {
            Some(missing) => (Certainty::Likely, missing),
            None => {
                let [together, alone] = words.seen;
                (
                    Certainty::Certain,
                    with_kinds(if kinds.len() < 2 { alone } else { together }, &kinds),
                )
            }
        }
    }

    /// Returns a sentence about evidence that was not provided and could confirm these kinds.
    fn missing(&self, kinds: &[&'static str]) -> Option<String> {
        let (words, missing) = (self.words, &self.language.coverage);
        let lacks = |sentence: &str| self.diagnosis.coverage.gaps.iter().any(|gap| gap == sentence);
        match kinds {
            ["log" | "system-log"]
                if lacks(missing.no_metrics)
                    && self.diagnosis.members.iter().all(|row| row.health.is_none()) =>
            {
                let host = match self.diagnosis.input.hosts.as_slice() {
                    [host] => Some((
                        "host",
                        super::wrap::cut(
                            &host.escaped().to_string(),
                            super::lines::MAX_MEMBER_COLUMNS,
                        ),
                    )),
                    _ => None,
                };
                Some(fill(words.only_log, &host.into_iter().collect()))
            }
            ["log" | "system-log"] => None,
            _ if lacks(missing.no_log) => Some(words.no_log.to_owned()),
            ["text"] => Some(words.only_quoted.to_owned()),
            _ => None,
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
