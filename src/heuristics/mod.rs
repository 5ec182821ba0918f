//! The second engine. Where the rules name no cause, it looks for signs in every line and sentence,
//! and ranks the causes that have them.
//!
//! A rule knows one diagnosis and reads facts. Signs come from every line, by the tables of
//! `catalog`, and all causes are weighed against each other.

mod classifier;
mod knowledge;
mod measured;
mod prose;
mod rank;
mod scan;
mod signs;

pub use classifier::features::ReportFeatures;
pub use classifier::model::{Classifier, FeatureId, words};
pub use knowledge::{Knowledge, Sifted};
pub use prose::{
    grammar::{Sentence, sentences},
    speech::{Manner, Speech},
};
pub(crate) use rank::MAX_LEADS;
pub(crate) use scan::kubernetes::is_of_other_part;
pub use scan::observed::{ObservedSigns, Sign};
pub use scan::scanner::SignScanner;

use std::collections::BTreeSet;

use rank::Opinion;
use signs::{SignState, Signs};

use crate::{
    catalog::{SignId, Strength, sign},
    diagnosis::{Code, Confidence, Evidence, Finding, Gap, Ground, Impact, Weight},
    facts::Facts,
    rules::{Rule, Trait},
    state::impact::impact_without,
    words::Words,
};

/// The result of the heuristics.
#[derive(Clone, Debug, Default)]
pub struct Judgement {
    /// The likeliest cause, where there is one.
    pub finding: Option<Finding>,
    /// The most likely cause as an open question, for callers that reject the finding.
    pub doubt: Option<Gap>,
    /// Other possible causes, most likely first, each with the command that confirms it.
    pub leads: Vec<Gap>,
    /// A healthy verdict that the signs allow.
    pub health: Option<Health>,
    /// Lines that may be ignored, each with the reason.
    pub harmless: Vec<Ground>,
}

/// A healthy verdict and its basis.
#[derive(Clone, Copy, Debug)]
pub struct Health {
    /// `healthy` or `healthy.transient`.
    pub code: Code,
    /// Whether a sign shows health, as opposed to the evidence being merely informational.
    pub is_shown: bool,
    /// Whether the user asked a question with a known answer.
    pub is_answer: bool,
    /// Whether the failure came from a wrong endpoint or an outdated command.
    pub is_client_problem: bool,
}

/// Runs the heuristics on the observed signs and the facts.
pub fn judge(
    observed: &ObservedSigns,
    facts: &Facts,
    knowledge: &Knowledge,
    words: &Words,
) -> Judgement {
    let signs = signs::signs(observed, facts, knowledge);
    let harmless = signs
        .values()
        .filter(|state| !state.kind.why.is_empty())
        .map(|standing| harmless(standing, words))
        .collect();
    let mut out = Judgement { harmless, ..Judgement::default() };
    let lead = |cause: &Rule| {
        cause.question(
            &lines(cause.signs.own().chain(cause.signs.accounts_for), &signs),
            facts,
            words,
        )
    };
    let leads = |causes: &[&Rule]| causes.iter().filter_map(|cause| lead(cause)).collect();
    let is_user_side =
        [sign::ASKS_AT_HOME, sign::OLD_COMMAND].iter().any(|at| signs.contains_key(at));
    let is_answer = signs.values().any(|state| state.kind.is_question);
    match rank::judge(&signs) {
        Opinion::Named { cause, degree, leads: others } => {
            out.finding = finding(cause, degree, &signs, facts, words);
            out.doubt = lead(cause);
            out.leads = leads(&others);
        }
        Opinion::Open { leads: others } => out.leads = leads(&others),
        Opinion::Recovered => {
            out.health = Some(Health {
                code: Code::TRANSIENT,
                is_shown: true,
                is_answer: false,
                is_client_problem: is_user_side,
            })
        }
        Opinion::Healthy { is_shown } => {
            out.health = Some(Health {
                code: Code::HEALTHY,
                is_shown,
                is_answer,
                is_client_problem: is_user_side,
            })
        }
        Opinion::NoSigns => {}
    }
    out
}

/// The problem signs that support one cause.
#[derive(Debug)]
pub struct CauseSupport {
    /// The code of the cause.
    pub code: Code,
    /// The number of problem signs that the cause explains.
    pub signs: usize,
    /// The total number of problem signs.
    pub total_signs: usize,
    /// One line for each explained sign that has one.
    pub evidence: Vec<Evidence>,
}

/// All causes that account for any sign of trouble, the likelier first.
pub fn weigh(observed: &ObservedSigns, facts: &Facts, knowledge: &Knowledge) -> Vec<CauseSupport> {
    let signs = signs::signs(observed, facts, knowledge);
    let (of, causes) = rank::weigh(&signs);
    let weighed = |(cause, sign_ids): (&Rule, BTreeSet<SignId>)| {
        let quotes = sign_ids.iter().filter_map(|at| signs.get(at)?.sign.quotes.first().cloned());
        CauseSupport {
            code: cause.code,
            signs: sign_ids.len(),
            total_signs: of,
            evidence: quotes.map(Evidence::of).collect(),
        }
    };
    causes.into_iter().map(weighed).collect()
}

fn harmless(state: &SignState<'_>, words: &Words) -> Ground {
    let evidence = state.sign.quotes.iter().cloned().map(Evidence::of).collect();
    Ground {
        says: words.translate(&state.kind.why),
        weight: Weight::Support,
        evidence,
        is_excuse: true,
    }
}

/// Filters `ids` to the signs of ongoing problems.
fn active<'s, 'k>(
    ids: impl Iterator<Item = &'s SignId>,
    signs: &'s Signs<'k>,
) -> impl Iterator<Item = &'s SignState<'k>> {
    ids.filter_map(|at| signs.get(at)).filter(|state| state.is_active())
}

/// Maximum number of lines shown in a finding.
const MAX_EVIDENCE_LINES: usize = 6;

/// Returns the first distinct lines of the active signs among `ids`.
fn lines<'s>(ids: impl Iterator<Item = &'s SignId>, signs: &'s Signs<'_>) -> Vec<Evidence> {
    let mut lines: Vec<Evidence> = Vec::new();
    for quote in active(ids, signs).flat_map(|state| &state.sign.quotes) {
        if lines.len() < MAX_EVIDENCE_LINES
            && lines.iter().all(|shown| shown.quote.excerpt() != quote.excerpt())
        {
            lines.push(Evidence::of(quote.clone()));
        }
    }
    lines
}

/// Builds the finding for a cause, with its evidence.
fn finding(
    cause: &Rule,
    degree: Strength,
    signs: &Signs<'_>,
    facts: &Facts,
    words: &Words,
) -> Option<Finding> {
    let all = || cause.signs.own().chain(cause.signs.accounts_for);
    let is_only_prose = active(all(), signs).all(|state| state.sign.is_from_prose);
    let (shown, every) = (lines(cause.signs.own(), signs), lines(all(), signs));
    // A state seen in only one line may be momentary, as during an election.
    let is_once = cause.has_trait(Trait::State) && every.len() == 1;
    let sure = confidence(degree, is_only_prose || is_once);
    let sign =
        cause.signs.own().copied().find(|at| signs.get(at).is_some_and(SignState::is_active));
    // Show the consequences only if the cause has no lines of its own.
    cause.likely(
        if shown.is_empty() { every } else { shown },
        (sure, impact(cause, sure, observed_impact(signs), facts)),
        sign,
        facts,
        words,
    )
}

/// Returns the confidence in a cause named by signs. A line unique to the cause gives medium
/// confidence; shared wording, prose or a momentary state gives low.
fn confidence(degree: Strength, is_weak: bool) -> Confidence {
    if degree == Strength::Proves && !is_weak { Confidence::Medium } else { Confidence::Low }
}

/// Returns the client impact that the signs show, regardless of the cause.
fn observed_impact(signs: &Signs<'_>) -> Impact {
    let lasts = |at: &SignId| signs.get(at).is_some_and(|state| !state.is_over);
    if [sign::OUTAGE_TOLD, sign::ALL_UNREACHED].iter().any(lasts) {
        Impact::Outage
    } else if signs.values().any(|state| !state.is_over && state.kind.affects_clients) {
        Impact::Degraded
    } else {
        Impact::Unknown
    }
}

/// Returns the client impact of a cause named by single lines. One client's own problem does not
/// affect the others.
fn impact(cause: &Rule, sure: Confidence, felt: Impact, facts: &Facts) -> Impact {
    let is_absence = cause.code.is_absence();
    match cause.impact() {
        Some(impact) if impact == Impact::None || sure > Confidence::Low => impact,
        _ if is_absence && impact_without(facts, &[]) == Impact::Outage => Impact::Outage,
        // Degraded means that writes succeed, which failed requests to a missing member do not show.
        _ if is_absence && felt == Impact::Degraded && !facts.is_served() => Impact::Unknown,
        _ => felt,
    }
}
