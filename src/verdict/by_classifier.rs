//! Where nothing is proved, what earlier reports with such signs and words turned out to have decides.
//!
//! A cause that a rule or the judge names with low confidence counts as a further sign: it stays where earlier reports agree, and is one of several leads where
//! they do not. Where nobody tells what happened lines know more, and reports give leads alone; where a member answered, they can only doubt a thin "healthy". The bounds were chosen on reports
//! that neither the rules nor the table had seen (`docs/knowledge.md`).

use super::{Case, Trial};
use crate::{
    catalog::Release,
    diagnosis::{Code, Confidence, Gap, Severity},
    heuristics::{MOST_LEADS, Similar},
    rules::{self, Nature, Rule, Trait, has_read, is_refused_itself},
};

/// From this chance on a cause is named.
const NAMES: f64 = 0.4;

/// From this chance on nothing is wrong: a wrong "healthy" ends the search.
const WELL: f64 = 0.95;

/// Below this chance nothing shows that all is well but a measurement, or that each line of complaint is known to be harmless.
const LEAST_WELL: f64 = 0.2;

/// How many times likelier a cause is that a rule or the judge names, though with low confidence.
const SAID: f64 = 5.0;

/// The same of health that has a reason: a line that is known to be harmless, a measurement, a fault that is over; and of a cause that a count, a
/// figure or the whole text shows.
const REASONED: f64 = 50.0;

/// Words and signs that earlier reports have too, from which on a text that does not name etcd is about it all the same.
const FAMILIAR: usize = 15;

/// Most texts that somebody puts together by hand. Of what a collector wrote it is known what is missing.
const MOST_TEXTS: usize = 8;

/// The chance below which no lead helps.
const LEADS: f64 = 0.05;

/// The diagnosis of a published defect of etcd.
const DEFECT: Code = Code::VERSION_KNOWN_BUG;

/// What earlier reports make of this one.
enum Opinion {
    /// They agree with what is said, or have nothing to add.
    Agrees,
    /// Nothing is wrong.
    Well,
    /// It has this cause.
    Is(Code),
    /// It may have several.
    Open,
}

impl<'e> Case<'e> {
    /// A report beside earlier ones, where no member was asked.
    fn compared(self) -> Option<Similar<'e>> {
        (!self.facts.has_answers()).then(|| self.report()).flatten()
    }

    /// The same of whatever somebody put together by hand.
    fn report(self) -> Option<Similar<'e>> {
        if !self.is_chosen || self.texts > MOST_TEXTS {
            return None;
        }
        let similar = Similar::of(self.heard, self.facts, self.knowledge)?;
        let is_told = || self.heard.has_speech && similar.features().len() >= FAMILIAR;
        (self.heard.is_about_etcd || is_told()).then_some(similar)
    }

    /// How likely each diagnosis was by earlier reports, where no cause was named and they had a say. `is_open` is whether rules left a question.
    pub fn chances(self, is_open: bool) -> Vec<(Code, f64)> {
        (!is_open || self.heard.has_speech)
            .then(|| self.compared())
            .flatten()
            .map(|similar| similar.chances())
            .unwrap_or_default()
    }
}

impl<'e> Trial<'e> {
    /// Names the likeliest cause, or leaves it open, and hands over the leads, the likeliest first.
    pub(super) fn by_likeness(&mut self, leads: Vec<Gap>) -> Vec<Gap> {
        let Some(similar) = self.similar(&leads) else { return leads };
        let Some(chances) = self.chances(&similar) else { return leads };
        let doubted = match self.opinion(&similar, &chances) {
            Opinion::Agrees => None,
            Opinion::Is(code) if self.says(code) => None,
            Opinion::Is(code) => {
                let doubted = self.withdraw();
                if !self.says(code) {
                    self.name(similar.finding(code, self.case.facts, self.words));
                }
                doubted
            }
            Opinion::Well => {
                let doubted = self.withdraw();
                if self.ranked.primary.is_none() {
                    self.acquit(Code::HEALTHY, Vec::new());
                    return Vec::new();
                }
                doubted
            }
            Opinion::Open => self.withdraw(),
        };
        self.leads(&similar, &chances, &leads, doubted)
    }

    /// A harmless line or a table in good order says nothing of what somebody complains of beside it. Where such complaints were hardly ever harmless,
    /// health that little shows is taken back, and their causes are the leads.
    pub(super) fn by_complaint(&mut self, leads: Vec<Gap>) -> Vec<Gap> {
        let is_thin = self.is_healthy() && self.ranked.confidence == Confidence::Low && self.case.heard.has_speech;
        let similar = is_thin.then(|| self.case.report()).flatten().filter(|similar| !similar.is_answered && !similar.is_curious);
        let Some(similar) = similar.filter(Similar::has_complaint) else { return leads };
        let chances = similar.chances_of_complaint();
        // Whoever fears what the evidence rules out has his answer.
        let has_leader = self.case.facts.statuses.iter().any(|(_, status)| status.value.is_leader == Some(true));
        let is_ruled_out =
            |code: Code| code == Code::QUORUM_LOST && has_leader || similar.is_running && rules::is(code, Trait::OfTheStart);
        let ruled_out: f64 = chances.iter().filter(|(code, _)| is_ruled_out(*code)).map(|(_, chance)| chance).sum();
        // Whatever puzzled somebody was a defect at times: that speaks for neither side.
        let others = 1.0 - together(&chances, DEFECT);
        if chances.is_empty() || of_health(&chances) + ruled_out >= LEAST_WELL * others {
            return leads;
        }
        self.wellbeing.all_known = false;
        // What rules denied on as little is open again.
        if self.case.facts.measured.is_empty() {
            self.denied.clear();
        }
        self.withdraw();
        self.leads(&similar, &chances, &leads, None)
    }

    /// The likeliest causes as questions, in the words of those that are `known`. `doubted` is the cause that was taken back.
    fn leads(&self, similar: &Similar<'_>, chances: &[(Code, f64)], known: &[Gap], doubted: Option<Code>) -> Vec<Gap> {
        let likely = chances.iter().filter(|(_, chance)| *chance > LEADS).map(|(code, _)| *code);
        let lead = |code: Code| {
            let rule = Rule::of(code).filter(|_| !(similar.is_running && rules::is(code, Trait::OfTheStart)));
            known.iter().find(|lead| lead.code == code).cloned().or_else(|| rule?.resemblance(self.case.facts, self.words))
        };
        likely.filter(|code| self.is_worth_asking(*code, doubted)).take(MOST_LEADS).filter_map(lead).collect()
    }

    /// What the case has in common with earlier reports, where they have a say.
    fn similar(&self, leads: &[Gap]) -> Option<Similar<'e>> {
        let (said, has_speech) = (self.ranked.primary, self.case.heard.has_speech);
        // Earlier reports with the words of a defect had other causes on other releases: they know nothing of this one.
        let is_defect = self.ranked.findings.first().is_some_and(|first| self.says(first.code) && !first.defects.is_empty());
        let is_proved = said.is_some() && self.ranked.confidence > Confidence::Low || is_defect;
        // What a rule has found in a log, be it over, or asks about it is better than a guess.
        let has_found = self.ranked.findings.iter().any(|finding| finding.severity > Severity::Info);
        let is_read = (!self.open.is_empty() || has_found) && !has_speech;
        if is_proved || is_read {
            return None;
        }
        let similar = self.case.compared()?;
        // Of a log in which a leader is elected and a member serves, and whose complaints are known to be harmless, others' troubles say nothing.
        let is_sound = similar.is_answered || self.is_healthy() && similar.is_serving;
        // What programs print where nothing is amiss stands in reports of all kinds too.
        let is_quiet = !has_speech && !self.wellbeing.is_troubled && said.is_none() && leads.is_empty() && !similar.complains();
        (!is_sound && !is_quiet).then_some(similar)
    }

    /// How likely each diagnosis is, where what is said already counts as a sign.
    fn chances(&self, similar: &Similar<'_>) -> Option<Vec<(Code, f64)>> {
        let (facts, said) = (self.case.facts, self.ranked.primary);
        let mut alike = similar.chances();
        be_one_absence(&mut alike, similar);
        if is_refused_itself(facts) {
            alike.retain(|(code, _)| *code != Code::BAD_CERT);
        }
        // A cause that none of them had is nothing on which they could agree.
        if said.is_some_and(|said| !said.is_healthy() && alike.iter().all(|(code, _)| *code != said)) {
            return None;
        }
        if self.is_healthy() && self.case.heard.has_speech && !similar.is_explained && of_health(&alike) < LEAST_WELL {
            return Some(alike);
        }
        let has_reason = similar.is_excused || !facts.measured.is_empty() || !self.ranked.findings.is_empty();
        let is_reasoned = self.is_healthy() && has_reason || said.is_some_and(|code| similar.is_firm(code));
        Some(with_the_said(alike, said, if is_reasoned { REASONED } else { SAID }))
    }

    fn opinion(&self, similar: &Similar<'_>, chances: &[(Code, f64)]) -> Opinion {
        let Some(&(code, chance)) = chances.first().filter(|_| self.case.heard.has_speech) else { return Opinion::Agrees };
        // That it is some known defect or other helps nobody: such a one is named by what it prints.
        let can_be_named = is_trouble(code) && code != DEFECT;
        // What the whole text shows stands as long as nothing else is likelier that could be named.
        let stands = self.ranked.primary.is_some_and(|said| similar.is_firm(said) && (said == code || !can_be_named));
        if stands || code.is_healthy() && self.is_healthy() && chance > NAMES {
            Opinion::Agrees
        } else if code.is_healthy() && chance > WELL && !self.wellbeing.is_contradicted && !similar.is_hurt {
            Opinion::Well
        } else if can_be_named && together(chances, code) > NAMES && !similar.is_refuted(code) {
            Opinion::Is(code)
        } else {
            Opinion::Open
        }
    }

    /// Whether a likely cause is a lead.
    fn is_worth_asking(&self, code: Code, doubted: Option<Code>) -> bool {
        let facts = self.case.facts;
        // Of what a rule has measured, or read lines, it knows better that it is not the case.
        let is_denied = self.denied.contains(&code) && (!facts.measured.is_empty() || has_read(code, facts));
        // That a release has some defect helps only where it is known which release of etcd that is.
        let is_etcds = |release: &Release| facts.defects.all.iter().any(|defect| defect.is_of_series(*release));
        let has_release = || facts.defects.releases.iter().any(is_etcds) || facts.members.iter().any(|m| m.version.is_some());
        is_trouble(code) && (code != DEFECT || has_release()) && (!is_denied && !self.is_found(code) || doubted == Some(code))
    }
}

/// Whether a code is neither health nor a mere note.
fn is_trouble(code: Code) -> bool {
    Rule::of(code).is_some_and(|rule| rule.nature != Nature::Note)
}

fn of_health(chances: &[(Code, f64)]) -> f64 {
    chances.iter().filter(|(code, _)| code.is_healthy()).map(|(_, chance)| chance).sum()
}

/// How likely a diagnosis is. That one member is away and that too many are is one answer of two degrees: who reports the one often has the other.
fn together(chances: &[(Code, f64)], code: Code) -> f64 {
    chances.iter().filter(|(other, _)| *other == code || code.is_absence() && other.is_absence()).map(|(_, chance)| chance).sum()
}

/// Where something speaks against a lost quorum, reports of one are reports of a member that is away.
fn be_one_absence(chances: &mut [(Code, f64)], similar: &Similar<'_>) {
    let refuted = chances.iter().position(|(code, _)| *code == Code::QUORUM_LOST && similar.is_refuted(*code));
    if let Some(away) = chances.iter().position(|(code, _)| *code == Code::MEMBER_DOWN).filter(|_| refuted.is_some()) {
        let lost = refuted.and_then(|at| chances.get_mut(at)).map_or(0.0, |(_, chance)| std::mem::take(chance));
        chances.get_mut(away).into_iter().for_each(|(_, chance)| *chance += lost);
        chances.sort_by(|a, b| b.1.total_cmp(&a.1).then(a.0.cmp(&b.0)));
    }
}

/// The chances, where what is named already counts as a sign.
fn with_the_said(mut chances: Vec<(Code, f64)>, said: Option<Code>, times: f64) -> Vec<(Code, f64)> {
    chances.iter_mut().filter(|(code, _)| Some(*code) == said).for_each(|(_, chance)| *chance *= times);
    let whole: f64 = chances.iter().map(|(_, chance)| chance).sum();
    chances.iter_mut().for_each(|(_, chance)| *chance /= whole);
    chances.sort_by(|a, b| b.1.total_cmp(&a.1).then(a.0.cmp(&b.0)));
    chances
}
