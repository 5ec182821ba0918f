//! Collects the user's prose into paragraphs, since sentences continue across lines.

use std::{collections::BTreeSet, ops::RangeInclusive};

use super::members_gone::{are_stopped, count_named_down, member_counts};
use crate::{
    bundle::{Line, Quote},
    catalog::Strength,
    haystack::Haystack,
    heuristics::{
        Knowledge, Manner,
        scan::observed::{LAST, ObservedSigns, Sign, is_within},
        sentences,
    },
};

/// More hosts than any cluster has.
const MAX_NODES: usize = 16;
/// Maximum number of prose lines; a longer text was not written by hand.
const MAX_PROSE_LINES: usize = 400;
/// Maximum number of lines at the start or end of a log that can be the user's prose.
const MAX_SURROUNDING_LINES: u64 = 30;
/// Maximum length of a paragraph, in bytes.
const MAX_PARAGRAPH_LEN: usize = 8000;

/// A paragraph, and where each of its lines begins.
#[derive(Debug, Default)]
struct Paragraph {
    words: String,
    lines: Vec<(usize, Quote)>,
}

impl Paragraph {
    fn leave_out(&mut self, measured: &[RangeInclusive<u64>]) {
        let Self { words, lines } = std::mem::take(self);
        let ends =
            lines.iter().skip(1).map(|(from, _)| *from).chain([words.len()]).collect::<Vec<_>>();
        for ((from, quote), end) in
            lines.into_iter().zip(ends).filter(|((_, quote), _)| !is_within(measured, quote))
        {
            self.lines.push((self.words.len(), quote));
            self.words.push_str(words.get(from..end).unwrap_or_default());
        }
    }
}

/// The prose of a text.
#[derive(Debug, Default)]
pub(crate) struct Prose {
    passages: Vec<Paragraph>,
    in_paragraph: bool,
    lines: usize,
    /// Hosts that run etcd, by `kubectl get nodes`.
    nodes: BTreeSet<String>,
}

impl Prose {
    /// Adds a line of prose. `words` is its normalized text.
    pub(crate) fn line(&mut self, line: Line<'_>, words: &str) {
        self.lines += 1;
        if !self.is_within_limit() {
            self.passages.clear();
            return;
        }
        // Items of a list are sentences of their own.
        let item = strip_list_number(words);
        if item.is_some()
            || ["- ", "* ", "• "].iter().any(|mark| line.text().trim_start().starts_with(mark))
        {
            self.end_paragraph();
        }
        let words = item.unwrap_or(words);
        if !self.in_paragraph {
            self.passages.push(Paragraph::default());
            self.in_paragraph = true;
        }
        if let Some(passage) =
            self.passages.last_mut().filter(|passage| passage.words.len() < MAX_PARAGRAPH_LEN)
        {
            if !passage.words.is_empty() {
                passage.words.push(' ');
            }
            passage.lines.push((passage.words.len(), line.quote()));
            passage.words.push_str(words);
        }
    }

    /// Records the node in a normalized row of `kubectl get nodes`.
    pub(crate) fn row(&mut self, words: &str) {
        let mut cells = words.split_whitespace();
        let (Some(name), Some(state), Some(roles)) = (cells.next(), cells.next(), cells.next())
        else {
            return;
        };
        let is_server = roles
            .split(',')
            .any(|role| matches!(role, "etcd" | "control-plane" | "controlplane" | "master"));
        if is_server && matches!(state, "ready" | "notready") && self.nodes.len() < MAX_NODES {
            self.nodes.insert(name.to_owned());
        }
    }

    /// Ends the current paragraph.
    pub(crate) fn end_paragraph(&mut self) {
        self.in_paragraph = false;
    }

    /// Whether the text is still short enough to be handwritten.
    pub(crate) fn is_within_limit(&self) -> bool {
        self.lines <= MAX_PROSE_LINES
    }

    /// Removes the lines in these ranges.
    pub(crate) fn leave_out(&mut self, measured: &[RangeInclusive<u64>]) {
        for passage in &mut self.passages {
            if passage.lines.iter().any(|(_, quote)| is_within(measured, quote)) {
                passage.leave_out(measured);
            }
        }
        self.passages.retain(|passage| !passage.lines.is_empty());
    }

    /// Records the signs in the prose. `whole` is the last line number if the text is a complete
    /// log. Then only paragraphs near the start or end count; the rest merely looks like prose, as
    /// file comments do.
    pub(crate) fn record_signs(
        mut self,
        whole: Option<u64>,
        knowledge: &Knowledge,
        observed: &mut ObservedSigns,
    ) {
        if let Some(last) = whole {
            let is_around =
                |line: u64| line <= MAX_SURROUNDING_LINES || line + MAX_SURROUNDING_LINES > last;
            self.passages.retain(|passage| {
                passage
                    .lines
                    .first()
                    .is_some_and(|(_, quote)| is_around(quote.citation().position()))
            });
        }
        if self.passages.is_empty() && self.nodes.is_empty() {
            return;
        }
        let mut all = String::new();
        for passage in &self.passages {
            let speech = knowledge.speech();
            let paragraph = speech.sentence(&passage.words);
            observed.has_prose |= paragraph.is_narrative();
            if !paragraph.has(Manner::Person) && passage.words.is_ascii() {
                continue;
            }
            let mut at = 0;
            for words in sentences(&passage.words) {
                at += passage
                    .words
                    .get(at..)
                    .and_then(|rest| Haystack::from(rest).find(words))
                    .unwrap_or(0);
                let line = passage.lines.iter().take_while(|(from, _)| *from <= at).last();
                at += words.len();
                let sentence = speech.sentence(words);
                if !sentence.has(Manner::Manual) {
                    all.push_str(words);
                    all.push(' ');
                }
                for (kind, degree) in speech.signs(&sentence) {
                    observed
                        .note(kind, reported_sign(degree, line.map(|(_, quote)| quote.clone())));
                }
            }
        }
        let (members, gone) = member_counts(&all);
        let listed = u8::try_from(self.nodes.len()).unwrap_or(u8::MAX);
        observed.members = (
            if members > 1 { members } else { members.max(listed) },
            gone.max(count_named_down(&all, &self.nodes)),
        );
        observed.is_stopped = are_stopped(&all);
        // Each control plane node runs etcd, even if the user does not mention it.
        const PLANES: [&str; 3] = ["kubectl", "apiserver", "control plane"];
        let is_counted = observed.members.0 > 2 && observed.members.1 > 0;
        observed.is_about_etcd |= is_counted && PLANES.iter().any(|name| all.contains(name));
        let first = self.passages.first().and_then(|passage| passage.lines.first());
        observed.members_down_quote =
            first.filter(|_| observed.members.1 > 0).map(|(_, quote)| quote.clone());
    }
}

/// Strips the number from a list item such as "3. start it again", so that it is not read as a
/// count.
fn strip_list_number(words: &str) -> Option<&str> {
    let digits = words.bytes().take_while(u8::is_ascii_digit).count();
    let item = words.get(digits..).filter(|_| matches!(digits, 1 | 2))?;
    [". ", ") "].iter().find_map(|mark| item.strip_prefix(mark))
}

/// Creates a sign reported by the user. Only another user-reported sign can end it.
pub(crate) fn reported_sign(degree: Strength, quote: Option<Quote>) -> Sign {
    Sign {
        strength: degree.max(Strength::Suggests),
        count: 99,
        hosts: Default::default(),
        quotes: quote.into_iter().collect(),
        is_from_prose: true,
        is_from_other_program: false,
        texts: Default::default(),
        first: LAST,
        last: LAST,
        pause: 0,
        silence: 0,
    }
}
