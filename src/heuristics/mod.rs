//! The second engine. Where the rules name no cause, it looks for signs in every line and sentence, and ranks the causes that have them.
//!
//! A rule knows one diagnosis and reads facts. Signs come from every line, by the tables of `catalog`, and all causes are weighed against each other.

mod classifier;
mod knowledge;
mod measured;
mod prose;
mod rank;
mod scan;
mod signs;

pub use classifier::features::Similar;
pub use classifier::model::{FeatureAt, Likeness, words};
pub use knowledge::Knowledge;
pub use prose::grammar::{Manner, Sentence, Speech, sentences};
pub(crate) use rank::MOST_LEADS;
pub use scan::observed::{Heard, Sign};
pub use scan::scanner::Listener;

use std::collections::BTreeSet;

use rank::Opinion;
use signs::{Signs, Standing};

use crate::{
    catalog::{Degree, SignAt, sign},
    diagnosis::{Code, Confidence, Evidence, Finding, Gap, Ground, Impact, Weight},
    facts::Facts,
    rules::{Rule, Trait},
    words::Words,
};

/// What the signs come to.
#[derive(Clone, Debug, Default)]
pub struct Judgement {
    /// The likeliest cause, where there is one.
    pub finding: Option<Finding>,
    /// The question whether it is this, for whoever has reason to doubt it.
    pub doubt: Option<Gap>,
    /// Further causes that could be it, the likeliest first, each with the command that decides.
    pub leads: Vec<Gap>,
    /// A healthy verdict that the signs allow.
    pub health: Option<Health>,
    /// Lines that may be ignored, each with the reason.
    pub harmless: Vec<Ground>,
}

/// What speaks for health.
#[derive(Clone, Copy, Debug)]
pub struct Health {
    /// `healthy` or `healthy.transient`.
    pub code: Code,
    /// Whether a sign shows it, or merely nothing but information is there.
    pub is_shown: bool,
    /// Whether somebody asked a question that has an answer.
    pub is_answer: bool,
    /// Whether what failed was asked at the wrong place, or by a command of long ago.
    pub is_of_asker: bool,
}

/// Judges what lines said, beside what facts know.
pub fn judge(heard: &Heard, facts: &Facts, knowledge: &Knowledge, words: &Words) -> Judgement {
    let signs = signs::signs(heard, facts, knowledge);
    let harmless =
        signs.values().filter(|standing| !standing.kind.why.is_empty()).map(|standing| harmless(standing, words)).collect();
    let mut out = Judgement { harmless, ..Judgement::default() };
    let lead = |cause: &Rule| cause.question(&lines(cause.signs.own().chain(cause.signs.accounts_for), &signs), facts, words);
    let leads = |causes: &[&Rule]| causes.iter().filter_map(|cause| lead(cause)).collect();
    let is_of_asker = [sign::ASKS_AT_HOME, sign::OLD_COMMAND].iter().any(|at| signs.contains_key(at));
    let is_answer = signs.values().any(|standing| standing.kind.is_question);
    match rank::judge(&signs) {
        Opinion::Named { cause, degree, leads: others } => {
            out.finding = finding(cause, degree, &signs, facts, words);
            out.doubt = lead(cause);
            out.leads = leads(&others);
        }
        Opinion::Open { leads: others } => out.leads = leads(&others),
        Opinion::Over => out.health = Some(Health { code: Code::TRANSIENT, is_shown: true, is_answer: false, is_of_asker }),
        Opinion::Sound { is_shown } => out.health = Some(Health { code: Code::HEALTHY, is_shown, is_answer, is_of_asker }),
        Opinion::Silent => {}
    }
    out
}

/// What speaks for a cause among the signs of trouble.
#[derive(Debug)]
pub struct Weighed {
    /// Its code.
    pub code: Code,
    /// How many signs it accounts for.
    pub signs: usize,
    /// How many there are.
    pub of: usize,
    /// A line of each that has one.
    pub evidence: Vec<Evidence>,
}

/// All causes that account for any sign of trouble, the likelier first.
pub fn weigh(heard: &Heard, facts: &Facts, knowledge: &Knowledge) -> Vec<Weighed> {
    let signs = signs::signs(heard, facts, knowledge);
    let (of, causes) = rank::weigh(&signs);
    let weighed = |(cause, its): (&Rule, BTreeSet<SignAt>)| {
        let quotes = its.iter().filter_map(|at| signs.get(at)?.sign.quotes.first().cloned());
        Weighed { code: cause.code, signs: its.len(), of, evidence: quotes.map(Evidence::of).collect() }
    };
    causes.into_iter().map(weighed).collect()
}

fn harmless(standing: &Standing<'_>, words: &Words) -> Ground {
    let evidence = standing.sign.quotes.iter().cloned().map(Evidence::of).collect();
    Ground { says: words.elsewhere(&standing.kind.why), weight: Weight::Support, evidence, is_excuse: true }
}

/// Those of some signs that speak of trouble that goes on.
fn active<'s, 'k>(some: impl Iterator<Item = &'s SignAt>, signs: &'s Signs<'k>) -> impl Iterator<Item = &'s Standing<'k>> {
    some.filter_map(|at| signs.get(at)).filter(|standing| standing.is_active())
}

/// Most lines that a finding shows.
const MOST_LINES: usize = 6;

/// The first lines of some signs.
fn lines<'s>(some: impl Iterator<Item = &'s SignAt>, signs: &'s Signs<'_>) -> Vec<Evidence> {
    let mut lines: Vec<Evidence> = Vec::new();
    for quote in active(some, signs).flat_map(|standing| &standing.sign.quotes) {
        if lines.len() < MOST_LINES && lines.iter().all(|shown| shown.quote.excerpt() != quote.excerpt()) {
            lines.push(Evidence::of(quote.clone()));
        }
    }
    lines
}

/// A cause with the lines that show it: what proves it comes first, what follows from it last.
fn finding(cause: &Rule, degree: Degree, signs: &Signs<'_>, facts: &Facts, words: &Words) -> Option<Finding> {
    let all = || cause.signs.own().chain(cause.signs.accounts_for);
    let is_told = active(all(), signs).all(|standing| standing.sign.is_told);
    let (shown, every) = (lines(cause.signs.own(), signs), lines(all(), signs));
    // A state that one line tells of may last a moment, as in an election.
    let is_once = cause.is(Trait::State) && every.len() == 1;
    let sure = confidence(degree, is_told || is_once);
    let sign = cause.signs.own().copied().find(|at| signs.get(at).is_some_and(Standing::is_active));
    // What follows from a cause shows nothing more where that has lines of its own.
    cause.likely(if shown.is_empty() { every } else { shown }, (sure, impact(cause, sure, felt(signs))), sign, facts, words)
}

/// How sure a cause is that signs name: a line that only it prints is more than a word that others use too; a sentence, or a moment, proves nothing.
fn confidence(degree: Degree, is_weak: bool) -> Confidence {
    if degree == Degree::Proves && !is_weak { Confidence::Medium } else { Confidence::Low }
}

/// What clients have of it by the signs, whatever the cause.
fn felt(signs: &Signs<'_>) -> Impact {
    if signs.get(&sign::OUTAGE_TOLD).is_some_and(|standing| !standing.is_over) {
        Impact::Outage
    } else if signs.values().any(|standing| !standing.is_over && standing.kind.is_felt) {
        Impact::Degraded
    } else {
        Impact::Unknown
    }
}

/// What clients have of a cause that single lines name. Where the trouble is one client's own, the others have nothing of it.
fn impact(cause: &Rule, sure: Confidence, felt: Impact) -> Impact {
    match cause.impact() {
        Some(impact) if impact == Impact::None || sure > Confidence::Low => impact,
        // The sentence itself says what is lost with it, if it is lost.
        _ if cause.code == Code::QUORUM_LOST && felt == Impact::Degraded => Impact::Unknown,
        _ => felt,
    }
}
