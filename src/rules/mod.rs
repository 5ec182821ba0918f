//! The diagnoses that can be made: a row of `rows.toml` for each, and a page in `pages/` with its words and the cases that prove it.
//!
//! What lines of a log prove, a row says. Where something has to be measured or compared, a file in `checks/` does so.

mod checks;
mod exact_sentence;
mod fill;
mod finding_builder;
pub mod health;
mod manual;
pub mod page;
pub mod procedures;
mod queries;
mod row;
pub(crate) mod thresholds;
mod unproven;

use jiff::Timestamp;

use crate::{
    bundle::Quote,
    catalog::{MessageId, SignAt},
    diagnosis::{Code, Evidence, Finding, Impact, Kinship, State, Step},
    facts::{Facts, MemberLog},
    parse::logbook::Sighting,
    words::{Words, fill},
};

pub use fill::{answering, etcdctl, shows, usual_path};
pub use manual::{Read, by_variable, numbered};
use page::Values;
pub use row::{CAUSES, Nature, RULES, Rule, Signs, Trait};

/// Whether the row of a code says so.
pub fn is(code: Code, what: Trait) -> bool {
    Rule::of(code).is_some_and(|rule| rule.is(what))
}

/// Whether a sign proves any diagnosis.
pub fn is_proof(sign: SignAt) -> bool {
    RULES.iter().any(|rule| rule.signs.proved_by.contains(&sign))
}

/// The rule of a code, or of an alert of the etcd mixin.
pub fn find(name: &str) -> Option<&'static Rule> {
    // The rules of 2.3 to 3.2 have the same alerts without etcd's name in front, or with it as a word.
    let plain = |alert: &str| {
        let own = alert.get(..4).filter(|start| start.eq_ignore_ascii_case("etcd")).and_then(|_| alert.get(4..));
        own.unwrap_or(alert).to_owned()
    };
    let is_alert = |rule: &&Rule| rule.page().alerts.iter().any(|alert| plain(alert).eq_ignore_ascii_case(&plain(name)));
    RULES.iter().find(|rule| rule.code.as_str().eq_ignore_ascii_case(name)).or_else(|| RULES.iter().find(is_alert))
}

/// A finding of an earlier collection that a later one does not have any more.
pub fn told_before(mut finding: Finding, at: Timestamp, words: &Words) -> Finding {
    finding.state = State::Recovered;
    finding.impact = Impact::None;
    let values = Values::from([("time", format!("{at:.0}")), ("says", finding.says.clone())]);
    finding.says = fill(words.told_before, &values);
    let page = Rule::of(finding.code).map(|rule| rule.page_in(words));
    // What its commands were filled with is not known any more.
    let steps = page.into_iter().flat_map(|page| &page.steps_afterwards).filter(|planned| planned.conditions.is_empty());
    let step = |step: &Step| Step { step: fill(&step.step, &Values::new()), command: None, risk: step.risk, is_setup: false };
    finding.steps = steps.map(|planned| step(&planned.step)).collect();
    finding
}

/// Whether a rule reads a message, so that a finding says what it means for the cluster.
fn is_read(message: MessageId) -> bool {
    RULES.iter().any(|rule| rule.messages.contains(&message))
}

/// Where the messages were seen that a row names.
fn named_lines<'f>(facts: &'f Facts, code: Code) -> impl Iterator<Item = (&'f MemberLog, &'f Sighting)> {
    Rule::of(code).into_iter().flat_map(|rule| rule.messages).flat_map(move |id| facts.sightings(*id))
}

/// A line of each message by which the rule of a code goes: that of the longest delay, else the last one.
pub fn lines_of(code: Code, facts: &Facts) -> impl Iterator<Item = Evidence> {
    let worst = |seen: &'_ Sighting| seen.longest.as_ref().map_or(&seen.last, |(_, mark)| mark).clone();
    named_lines(facts, code).map(move |(log, seen)| finding_builder::line_of(facts, log, &worst(seen)))
}

/// Whether the rule of a code had lines to judge by. One that also goes by the reasons in lines may always have had some.
pub fn has_read(code: Code, facts: &Facts) -> bool {
    Rule::of(code).is_none_or(|rule| rule.messages.is_empty() && !rule.is_of_lines())
        || code == Code::NET_CORRUPTION
        || has_seen(code, facts)
}

/// Whether one of the messages is there by which the rule of a code goes.
pub fn has_seen(code: Code, facts: &Facts) -> bool {
    Rule::of(code).is_some_and(|rule| rule.messages.iter().any(|id| facts.sightings(*id).next().is_some()))
}

/// Whether lines tell of trouble with certificates that hurts nobody: etcd's own gateway is refused.
pub fn is_of_gateway(facts: &Facts) -> bool {
    queries::peer_complaints::are_of_gateway(facts) || is_refused_itself(facts)
}

/// Whether a cause that hurts no client needs nobody to act now.
pub fn can_wait(code: Code, facts: &Facts) -> bool {
    match code {
        Code::DB_FRAGMENTED => checks::db_fragmented::can_wait(facts),
        Code::CLIENT_COMPACTED => queries::client_refusals::are_watches(facts),
        _ => false,
    }
}

/// Whether no client is refused for its certificate but etcd's own gateway.
pub fn is_refused_itself(facts: &Facts) -> bool {
    queries::client_failures::are_of_gateway(facts)
}

/// The line by which a member shows that it refuses good tokens, since it is slow to apply the logins that gave them, and whether another line tells of
/// such a token.
pub fn late_login(facts: &Facts) -> Option<(&Quote, impl Fn(&Quote) -> bool)> {
    let is_its = |line: &Quote| queries::client_refusals::is_late(facts, line.excerpt());
    Some((queries::client_refusals::late_login(facts)?, is_its))
}

/// What the ranking needs to know of the rules.
pub struct Kin;

impl Kinship for Kin {
    fn explains(&self, code: Code) -> &'static [Code] {
        Rule::of(code).map_or(&[], |rule| rule.explains)
    }

    fn says_why(&self, code: Code) -> bool {
        Rule::of(code).is_some_and(|rule| rule.nature == Nature::Why)
    }

    fn concerns_all(&self, code: Code) -> bool {
        Rule::of(code).is_some_and(|rule| rule.nature == Nature::ThatOfAll)
    }
}
