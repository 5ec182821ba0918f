//! Collects the lines that known etcd bugs print. A rule decides whether a bug is the cause, based
//! on the releases in use.

use super::observed::{ObservedSigns, Sign};
use crate::{
    bundle::Quote,
    catalog::{Defect, SignId, Strength, sign},
    facts::{DefectLine, Defects},
    heuristics::Knowledge,
    rules::{RULES, Trait},
};

impl ObservedSigns {
    /// Returns the matching lines of each known bug, and all releases mentioned in the evidence.
    pub fn defects(&self, knowledge: &Knowledge) -> Defects {
        let line = |(sign, occurrence): (&SignId, &Sign)| {
            let is_unique_to_defect = occurrence.strength == Strength::Proves;
            // An ordinary error message can also have causes other than a bug.
            let first = occurrence.quotes.first()?;
            let is_panic = first.excerpt().raw().contains("panic");
            let is_unlike_others = is_unique_to_defect && is_panic && !self.shows_a_cause(first);
            let (defect, quotes) = (knowledge.defect_of(*sign)?, occurrence.quotes.clone());
            Some(DefectLine {
                defect,
                is_unique: is_unique_to_defect,
                is_unique_panic: is_unlike_others,
                is_from_prose: false,
                quotes,
                last_line: occurrence.last.1,
            })
        };
        let reported_line = |(defect, known): (usize, &Defect)| {
            let occurrence = self.signs.get(&knowledge.sign(known.reported_sign.as_deref()?)?)?;
            let quotes = occurrence.quotes.clone();
            Some(DefectLine {
                defect,
                is_unique: true,
                is_unique_panic: false,
                is_from_prose: occurrence.is_from_prose,
                quotes,
                last_line: occurrence.last.1,
            })
        };
        let lines = self
            .signs
            .iter()
            .filter_map(line)
            .chain(knowledge.defects.iter().enumerate().filter_map(reported_line))
            .collect();
        Defects {
            all: knowledge.defects.clone(),
            lines,
            releases: self.releases.iter().copied().collect(),
        }
    }

    /// Whether a line shows a cause other than a bug. An exit or an unresponsive member is not a
    /// cause.
    fn shows_a_cause(&self, quote: &Quote) -> bool {
        let is_cause = |sign: &SignId| {
            RULES
                .iter()
                .any(|rule| !rule.has_trait(Trait::State) && rule.signs.proved_by.contains(sign))
        };
        let is_cause_in_quote = |(sign, occurrence): (&SignId, &Sign)| {
            occurrence.strength <= Strength::Suggests
                && occurrence.quotes.iter().any(|own| own.citation() == quote.citation())
                && is_cause(sign)
        };
        self.signs.iter().any(is_cause_in_quote)
    }
}

/// Adds a weak sign for a line that a known bug prints, if the evidence mentions no release.
pub(crate) fn add_sign_without_release(observed: &mut ObservedSigns, knowledge: &Knowledge) {
    // A line that is known to be harmless needs no bug to explain it.
    let is_harmless = |line: &Sign| {
        let same = |sign: &Sign| {
            sign.quotes
                .first()
                .zip(line.quotes.first())
                .is_some_and(|(a, b)| a.citation() == b.citation())
        };
        observed
            .signs
            .values()
            .any(|sign| sign.strength == Strength::Harmless && !sign.is_from_prose && same(sign))
    };
    let is_unique_to_defect = |sign: &Sign| sign.strength == Strength::Proves && !is_harmless(sign);
    let line = observed
        .signs
        .iter()
        .find(|(sign, heard)| knowledge.defect_of(**sign).is_some() && is_unique_to_defect(heard));
    let found =
        line.map(|(_, occurrence)| occurrence.clone()).filter(|_| observed.releases.is_empty());
    if let Some(sign) = found {
        observed.note(sign::DEFECT_KNOWN, Sign { strength: Strength::Weak, ..sign });
    }
}
