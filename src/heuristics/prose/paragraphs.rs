//! What people wrote around their evidence, a paragraph at a time: sentences go on over line ends.

use std::{collections::BTreeSet, ops::RangeInclusive};

use super::members_gone::{are_stopped, members_told, named_gone};
use crate::{
    bundle::{Line, Quote},
    catalog::Degree,
    heuristics::{
        Knowledge, Manner,
        scan::observed::{Heard, LAST, Sign, is_within},
        sentences,
    },
};

/// More hosts than any cluster has.
const MOST_NODES: usize = 16;
/// Nobody writes that many lines.
const MOST_LINES: usize = 400;
/// Most lines before or behind a log in which people write.
const MOST_AROUND: u64 = 30;
/// Nor so long a paragraph, in bytes.
const LONGEST: usize = 8000;

/// A paragraph, and where each of its lines begins.
#[derive(Debug, Default)]
struct Passage {
    words: String,
    lines: Vec<(usize, Quote)>,
}

impl Passage {
    fn leave_out(&mut self, measured: &[RangeInclusive<u64>]) {
        let Self { words, lines } = std::mem::take(self);
        let ends = lines.iter().skip(1).map(|(from, _)| *from).chain([words.len()]).collect::<Vec<_>>();
        for ((from, quote), end) in lines.into_iter().zip(ends).filter(|((_, quote), _)| !is_within(measured, quote)) {
            self.lines.push((self.words.len(), quote));
            self.words.push_str(words.get(from..end).unwrap_or_default());
        }
    }
}

/// The prose of a text.
#[derive(Debug, Default)]
pub(crate) struct Prose {
    passages: Vec<Passage>,
    is_within: bool,
    lines: usize,
    /// Hosts that run etcd, by `kubectl get nodes`.
    nodes: BTreeSet<String>,
}

impl Prose {
    /// A line that somebody wrote, and the same spelt plainly.
    pub(crate) fn line(&mut self, line: Line<'_>, words: &str) {
        self.lines += 1;
        if !self.is_open() {
            self.passages.clear();
            return;
        }
        // Items of a list are sentences of their own.
        let item = numbered(words);
        if item.is_some() || ["- ", "* ", "• "].iter().any(|mark| line.text().trim_start().starts_with(mark)) {
            self.edge();
        }
        let words = item.unwrap_or(words);
        if !self.is_within {
            self.passages.push(Passage::default());
            self.is_within = true;
        }
        if let Some(passage) = self.passages.last_mut().filter(|passage| passage.words.len() < LONGEST) {
            if !passage.words.is_empty() {
                passage.words.push(' ');
            }
            passage.lines.push((passage.words.len(), line.quote()));
            passage.words.push_str(words);
        }
    }

    /// A row of a table, spelt plainly.
    pub(crate) fn row(&mut self, words: &str) {
        let mut cells = words.split_whitespace();
        let (Some(name), Some(state), Some(roles)) = (cells.next(), cells.next(), cells.next()) else { return };
        let is_server = roles.split(',').any(|role| matches!(role, "etcd" | "control-plane" | "controlplane" | "master"));
        if is_server && matches!(state, "ready" | "notready") && self.nodes.len() < MOST_NODES {
            self.nodes.insert(name.to_owned());
        }
    }

    /// Something else stands there.
    pub(crate) fn edge(&mut self) {
        self.is_within = false;
    }

    /// Whether the text may still be somebody's.
    pub(crate) fn is_open(&self) -> bool {
        self.lines <= MOST_LINES
    }

    /// Forgets these lines.
    pub(crate) fn leave_out(&mut self, measured: &[RangeInclusive<u64>]) {
        for passage in &mut self.passages {
            if passage.lines.iter().any(|(_, quote)| is_within(measured, quote)) {
                passage.leave_out(measured);
            }
        }
        self.passages.retain(|passage| !passage.lines.is_empty());
    }

    /// Adds what it says. Around a whole log, which ends with the line of that number, people write before its first lines and behind its last ones: what
    /// stands between looks like words, as the comments of a file do.
    pub(crate) fn tell(mut self, whole: Option<u64>, knowledge: &Knowledge, heard: &mut Heard) {
        if let Some(last) = whole {
            let is_around = |line: u64| line <= MOST_AROUND || line + MOST_AROUND > last;
            self.passages.retain(|passage| passage.lines.first().is_some_and(|(_, quote)| is_around(quote.citation().line())));
        }
        let mut all = String::new();
        for passage in &self.passages {
            let speech = knowledge.speech();
            let is_speech = speech.sentence(&passage.words).has(Manner::Person) || !passage.words.is_ascii();
            heard.has_speech |= speech.sentence(&passage.words).tells();
            let mut at = 0;
            for words in sentences(&passage.words) {
                at += passage.words.get(at..).and_then(|rest| rest.find(words)).unwrap_or(0);
                let line = passage.lines.iter().take_while(|(from, _)| *from <= at).last();
                at += words.len();
                if !is_speech {
                    continue;
                }
                let sentence = speech.sentence(words);
                if !sentence.has(Manner::Manual) {
                    all.push_str(words);
                    all.push(' ');
                }
                for (kind, degree) in speech.signs(&sentence) {
                    heard.note(kind, told(degree, line.map(|(_, quote)| quote.clone())));
                }
            }
        }
        let (members, gone) = members_told(&all);
        let listed = u8::try_from(self.nodes.len()).unwrap_or(u8::MAX);
        heard.members = (if members > 1 { members } else { members.max(listed) }, gone.max(named_gone(&all, &self.nodes)));
        heard.is_stopped = are_stopped(&all);
        // Each control plane node runs an etcd, whether or not somebody knows its name.
        const PLANES: [&str; 3] = ["kubectl", "apiserver", "control plane"];
        let is_counted = heard.members.0 > 2 && heard.members.1 > 0;
        heard.is_about_etcd |= is_counted && PLANES.iter().any(|name| all.contains(name));
        let first = self.passages.first().and_then(|passage| passage.lines.first());
        heard.said_gone = first.filter(|_| heard.members.1 > 0).map(|(_, quote)| quote.clone());
    }
}

/// An item of a list without its number, which counts nothing: "3. start it again".
fn numbered(words: &str) -> Option<&str> {
    let digits = words.bytes().take_while(u8::is_ascii_digit).count();
    let item = words.get(digits..).filter(|_| matches!(digits, 1 | 2))?;
    [". ", ") "].iter().find_map(|mark| item.strip_prefix(mark))
}

/// A sign that somebody tells: nothing ends it but what is told too.
pub(crate) fn told(degree: Degree, quote: Option<Quote>) -> Sign {
    Sign {
        degree: degree.max(Degree::Suggests),
        count: 99,
        about: Default::default(),
        quotes: quote.into_iter().collect(),
        is_told: true,
        is_others: false,
        texts: Default::default(),
        first: LAST,
        last: LAST,
        pause: 0,
        silence: 0,
    }
}
