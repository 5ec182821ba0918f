//! Lines that published defects print. Whether one of them is the cause says a rule: it knows which releases are there.

use super::observed::{Heard, Sign};
use crate::{
    bundle::Quote,
    catalog::{Defect, Degree, SignAt, sign},
    facts::{DefectLine, Defects},
    heuristics::Knowledge,
    rules::{RULES, Trait},
};

impl Heard {
    /// The lines by defect, and the releases that are named anywhere.
    pub fn defects(&self, knowledge: &Knowledge) -> Defects {
        let line = |(sign, heard): (&SignAt, &Sign)| {
            let is_its_own = heard.degree == Degree::Proves;
            // What etcd merely reports has reasons without a defect.
            let first = heard.quotes.first()?;
            let is_panic = first.excerpt().raw().contains("panic");
            let is_unlike_others = is_its_own && is_panic && !self.shows_a_cause(first);
            let (defect, quotes) = (knowledge.defect_of(*sign)?, heard.quotes.clone());
            Some(DefectLine { defect, is_its_own, is_unlike_others, is_told: false, quotes })
        };
        let told = |(defect, known): (usize, &Defect)| {
            let heard = self.signs.get(&knowledge.sign(known.told.as_deref()?)?)?;
            let quotes = heard.quotes.clone();
            Some(DefectLine { defect, is_its_own: true, is_unlike_others: false, is_told: heard.is_told, quotes })
        };
        let lines = self.signs.iter().filter_map(line).chain(knowledge.defects.iter().enumerate().filter_map(told)).collect();
        Defects { all: knowledge.defects.clone(), lines, releases: self.releases.iter().copied().collect() }
    }

    /// Whether a line shows a cause that needs no defect. That something ended, or does not answer, is none.
    fn shows_a_cause(&self, quote: &Quote) -> bool {
        let is_cause = |sign: &SignAt| RULES.iter().any(|rule| !rule.is(Trait::State) && rule.signs.proved_by.contains(sign));
        let is_it = |(sign, heard): (&SignAt, &Sign)| {
            heard.degree <= Degree::Suggests
                && heard.quotes.iter().any(|own| own.citation() == quote.citation())
                && is_cause(sign)
        };
        self.signs.iter().any(is_it)
    }
}

/// Where no release is named, a line that a defect prints is a lead and no more.
pub(crate) fn unplaced(heard: &mut Heard, knowledge: &Knowledge) {
    // What is known to be harmless by its whole line needs no defect either.
    let is_harmless = |line: &Sign| {
        let same = |sign: &Sign| sign.quotes.first().zip(line.quotes.first()).is_some_and(|(a, b)| a.citation() == b.citation());
        heard.signs.values().any(|sign| sign.degree == Degree::Harmless && !sign.is_told && same(sign))
    };
    let is_its_own = |sign: &Sign| sign.degree == Degree::Proves && !is_harmless(sign);
    let line = heard.signs.iter().find(|(sign, heard)| knowledge.defect_of(**sign).is_some() && is_its_own(heard));
    let found = line.map(|(_, heard)| heard.clone()).filter(|_| heard.releases.is_empty());
    if let Some(sign) = found {
        heard.note(sign::DEFECT_KNOWN, Sign { degree: Degree::Points, ..sign });
    }
}
