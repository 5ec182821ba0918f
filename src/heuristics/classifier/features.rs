//! What earlier reports with such signs and words turned out to have.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::RangeInclusive,
};

use crate::{
    bundle::{Line, Quote},
    catalog::{Degree, SignAt, sign},
    diagnosis::{Code, Confidence, Evidence, Finding, Impact},
    facts::Facts,
    heuristics::{
        FeatureAt, Knowledge, Manner,
        measured::measured,
        scan::observed::{Heard, is_within},
        sentences,
        signs::{MORE, Standing, signs},
    },
    rules::{RULES, Rule},
    words::Words,
};

/// Most lines that a finding shows.
const MOST_LINES: usize = 3;

/// In more different lines than this stand the words of all causes: that is a log, and no report.
const MOST_SPOKEN: usize = 200;

/// Most lines that are kept to show what a report has in common with others.
const MOST_TELLING: usize = 6;

/// Signs of an etcd that ended, or does not start again.
const ENDS: [SignAt; 6] =
    [sign::PROCESS_ENDED, sign::HOLDER_ENDED, sign::START_FAILED, sign::START_HANGS, sign::START_BREAKS_OFF, sign::ENDS_AGAIN];

/// Words and ideas with which people and programs say that something went wrong.
const COMPLAINTS: &[&str] = &[
    "<failed>",
    "<broken>",
    "<refused>",
    "<in-vain>",
    "<complains>",
    "<wrong>",
    "<dead>",
    "<lacks>",
    "error",
    "errors",
    "failed",
    "cannot",
    "unable",
    "timeout",
];

/// Further ideas with which people say so. What somebody merely did, as to renew, remove or restart, is none.
const TROUBLES: &[&str] = &[
    "<slow>",
    "<busy>",
    "<full>",
    "<gone>",
    "<grows>",
    "<suffers>",
    "<stalls>",
    "<differ>",
    "<disagree>",
    "<is-kept>",
    "<expired>",
    "<large>",
    "<many>",
    "<lag>",
    "<taken>",
    "<oom>",
    "not",
    "never",
    "only",
];

/// The different lines of a text, spelt plainly, until it shows whether they are few: a long log need not be compared with any report.
#[derive(Debug, Default)]
pub(crate) struct Draft {
    lines: Vec<Kept>,
    count: usize,
}

#[derive(Debug)]
struct Kept {
    quote: Quote,
    words: String,
    is_programs: bool,
}

/// What texts have in common with earlier reports: words and ideas.
#[derive(Clone, Debug, Default)]
pub(crate) struct Common {
    features: BTreeSet<FeatureAt>,
    /// Those of what somebody wrote. "Should we worry?" is left out: most who ask so need not, which says nothing of this one.
    written: BTreeSet<FeatureAt>,
    /// In how many lines that stands.
    lines: usize,
    /// The lines that say most.
    telling: Vec<Telling>,
}

/// A line and what earlier reports had of it.
#[derive(Clone, Debug)]
struct Telling {
    quote: Quote,
    features: BTreeSet<FeatureAt>,
    loudness: f64,
}

impl Draft {
    pub(crate) fn keep(&mut self, line: Line<'_>, words: impl FnOnce() -> String, is_programs: bool) {
        self.count += 1;
        if self.count <= MOST_SPOKEN {
            self.lines.push(Kept { quote: line.quote(), words: words(), is_programs });
        } else {
            self.lines = Vec::new();
        }
    }

    /// Forgets these lines.
    pub(crate) fn leave_out(&mut self, measured: &[RangeInclusive<u64>]) {
        self.lines.retain(|line| !is_within(measured, &line.quote));
    }

    /// How many different lines there were.
    pub(crate) fn lines(&self) -> usize {
        self.count
    }

    /// The questions that somebody asks, in words or by what was typed and shown.
    pub(crate) fn questions(&self, knowledge: &Knowledge) -> Vec<(SignAt, Quote)> {
        let own: Vec<&Kept> = self.lines.iter().filter(|line| !line.is_programs).collect();
        if own.is_empty() {
            return Vec::new();
        }
        let asked = knowledge.speech().questions(own.iter().map(|line| &*line.words));
        asked.into_iter().filter_map(|(sign, at)| Some((sign, own.get(at)?.quote.clone()))).collect()
    }

    pub(crate) fn compared(self, knowledge: &Knowledge) -> Common {
        let mut common = Common { lines: self.count, ..Common::default() };
        let worry = knowledge.likeness.feature("<worry>");
        for Kept { quote, words, is_programs } in self.lines {
            let features: BTreeSet<FeatureAt> = knowledge.features(&words).collect();
            common.features.extend(&features);
            let is_spoken = !is_programs && is_spoken(&words, knowledge);
            for sentence in sentences(&words).filter(|_| is_spoken) {
                let its: Vec<FeatureAt> = knowledge.features(sentence).collect();
                if !sentence.ends_with('?') || worry.is_none_or(|worry| !its.contains(&worry)) {
                    common.written.extend(its);
                }
            }
            let loudness = features.iter().map(|feature| knowledge.likeness.loudness(*feature)).sum();
            common.telling.push(Telling { quote, features, loudness });
        }
        common.tell_most();
        common
    }
}

/// Whether a person wrote a line. What etcdctl answers has one or two of people's small words too, beside a text that is known.
fn is_spoken(words: &str, knowledge: &Knowledge) -> bool {
    let sentence = knowledge.speech().sentence(words);
    sentence.tells() || (!words.is_ascii() || sentence.has(Manner::Person)) && knowledge.find(words).0.is_empty()
}

impl Common {
    pub(crate) fn add(&mut self, other: Self) {
        self.features.extend(other.features);
        self.written.extend(other.written);
        self.lines = self.lines.saturating_add(other.lines);
        self.telling.extend(other.telling);
        self.tell_most();
    }

    fn tell_most(&mut self) {
        self.telling.sort_by(|a, b| b.loudness.total_cmp(&a.loudness).then_with(|| a.quote.citation().cmp(b.quote.citation())));
        self.telling.truncate(MOST_TELLING);
    }
}

/// What a report has in common with earlier ones.
#[derive(Debug)]
pub struct Similar<'k> {
    knowledge: &'k Knowledge,
    features: BTreeSet<FeatureAt>,
    /// Those of what somebody wrote, and of the signs of trouble in it.
    written: BTreeSet<FeatureAt>,
    /// The lines of each feature that tells something.
    lines: Vec<(Quote, BTreeSet<FeatureAt>)>,
    /// Whether it has a line that is known to be harmless, with the reason.
    pub is_excused: bool,
    /// Whether all complaints in it are such lines.
    pub is_explained: bool,
    /// Whether somebody says that all works, and only asks about such lines.
    pub is_curious: bool,
    /// Whether it asks a question that has an answer.
    pub is_answered: bool,
    /// Whether a program's own line shows trouble that goes on, or somebody tells that writes fail.
    pub is_hurt: bool,
    /// Whether programs' own lines show a member that serves under a leader, and no trouble.
    pub is_serving: bool,
    /// Whether they show one that serves under a leader, and no end of it.
    pub is_running: bool,
    /// What is counted, measured or recognised by a whole text: that is more than words.
    firm: BTreeSet<Code>,
    /// What signs speak against.
    refuted: BTreeSet<Code>,
}

impl<'k> Similar<'k> {
    /// Nothing for a log, in which the words of all causes stand.
    pub fn of(heard: &Heard, facts: &Facts, knowledge: &'k Knowledge) -> Option<Self> {
        if heard.common.lines > MOST_SPOKEN {
            return None;
        }
        let (mut features, mut written) = (heard.common.features.clone(), heard.common.written.clone());
        let mut lines: Vec<_> = heard.common.telling.iter().map(|line| (line.quote.clone(), line.features.clone())).collect();
        let signs = signs(heard, facts, knowledge);
        let is_excused = signs.values().any(|standing| !standing.kind.why.is_empty());
        let is_wrong = |(at, standing): (&SignAt, &Standing<'_>)| standing.is_bad && !standing.is_over || MORE.contains(at);
        let is_explained = is_excused && !signs.iter().any(is_wrong);
        let is_answered = signs.values().any(|standing| standing.kind.is_question);
        let is_hurt = signs.values().any(|standing| {
            standing.is_bad && !standing.is_over && !standing.sign.is_told && standing.sign.degree < Degree::Points
        });
        let is_hurt = is_hurt || signs.contains_key(&sign::OUTAGE_TOLD);
        let has = |at: SignAt| signs.contains_key(&at);
        let is_curious = is_explained && has(sign::SAYS_IT_WORKS) && has(sign::ASKS_IF_HARMLESS);
        let serves = has(sign::MEMBER_SERVES) && has(sign::LEADER_THERE);
        let is_serving = serves && !signs.iter().any(is_wrong);
        let is_running = serves && !ENDS.iter().any(|at| has(*at));
        let counted = [sign::MAJORITY_GONE].into_iter().chain(measured(facts).into_iter().map(|(at, _)| at));
        // What is made of a recognised sign is as firm.
        let is_made = |standing: &Standing<'_>| standing.kind.all_of.iter().any(|part| heard.recognised.contains(part));
        let made = signs.iter().filter(|(_, standing)| is_made(standing)).map(|(at, _)| *at);
        let firm: BTreeSet<SignAt> =
            counted.chain(made).chain(heard.recognised.iter().copied()).filter(|at| signs.contains_key(at)).collect();
        let firm = RULES.iter().filter(|rule| rule.signs.own().any(|at| firm.contains(at))).map(|rule| rule.code).collect();
        let is_refuted = |rule: &&Rule| rule.signs.against.iter().any(|at| signs.contains_key(at));
        let refuted = RULES.iter().filter(is_refuted).map(|rule| rule.code).collect();
        for standing in signs.values() {
            let name =
                if standing.is_over { format!("[{} over]", standing.kind.name) } else { format!("[{}]", standing.kind.name) };
            let Some(feature) = knowledge.likeness.feature(&name) else { continue };
            features.insert(feature);
            written.extend(Some(feature).filter(|_| standing.is_bad && standing.sign.is_told));
            for quote in &standing.sign.quotes {
                match lines.iter_mut().find(|(known, _)| known.citation() == quote.citation()) {
                    Some((_, features)) => features.extend([feature]),
                    None => lines.push((quote.clone(), BTreeSet::from([feature]))),
                }
            }
        }
        Some(Self {
            knowledge,
            features,
            written,
            lines,
            is_excused,
            is_explained,
            is_curious,
            is_answered,
            is_hurt,
            is_serving,
            is_running,
            firm,
            refuted,
        })
    }

    /// What the report has of the table of likeness.
    pub fn features(&self) -> &BTreeSet<FeatureAt> {
        &self.features
    }

    /// Whether something in it is said to have gone wrong.
    pub fn complains(&self) -> bool {
        let is_in = |name: &&str| self.knowledge.likeness.feature(name).is_some_and(|feature| self.features.contains(&feature));
        COMPLAINTS.iter().any(is_in)
    }

    /// Whether somebody says so in words of their own.
    pub fn has_complaint(&self) -> bool {
        let is_in = |name: &&str| self.knowledge.likeness.feature(name).is_some_and(|feature| self.written.contains(&feature));
        COMPLAINTS.iter().chain(TROUBLES).any(is_in)
    }

    /// How likely each diagnosis is, the likeliest first.
    pub fn chances(&self) -> Vec<(Code, f64)> {
        self.chances_by(&self.features)
    }

    /// The same by the complaint alone, without the harmless lines beside it.
    pub fn chances_of_complaint(&self) -> Vec<(Code, f64)> {
        self.chances_by(&self.written)
    }

    fn chances_by(&self, features: &BTreeSet<FeatureAt>) -> Vec<(Code, f64)> {
        let codes: BTreeMap<&str, Code> = RULES
            .iter()
            .map(|rule| rule.code)
            .chain([Code::HEALTHY, Code::TRANSIENT])
            .map(|code| (code.as_str(), code))
            .collect();
        let chances = self.knowledge.likeness.chances(features);
        chances.into_iter().filter_map(|(code, chance)| Some((*codes.get(code)?, chance))).collect()
    }

    /// Whether more than words shows a diagnosis.
    pub fn is_firm(&self, code: Code) -> bool {
        self.firm.contains(&code)
    }

    /// Whether something speaks against a diagnosis.
    pub fn is_refuted(&self, code: Code) -> bool {
        self.refuted.contains(&code)
    }

    /// The diagnosis with the lines that speak most for it.
    pub fn finding(&self, code: Code, facts: &Facts, words: &Words) -> Option<Finding> {
        let weight = |features: &BTreeSet<FeatureAt>| -> f64 {
            features.iter().map(|feature| self.knowledge.likeness.weight(*feature, code.as_str())).sum()
        };
        let mut lines: Vec<(f64, &Quote)> = self.lines.iter().map(|(quote, features)| (weight(features), quote)).collect();
        lines.sort_by(|a, b| b.0.total_cmp(&a.0).then_with(|| a.1.citation().cmp(b.1.citation())));
        let speaking = lines.iter().filter(|(weight, _)| *weight > 0.0).take(MOST_LINES);
        // Something stands in each report, though it be its end that decides.
        let shown = speaking.chain(lines.first().filter(|(weight, _)| *weight <= 0.0));
        let evidence = shown.map(|(_, quote)| Evidence::alike((*quote).clone())).collect();
        // What clients have of something else says nothing of a guess.
        Rule::of(code)?.likely(evidence, (Confidence::Low, Impact::Unknown), None, facts, words)
    }
}
