//! Decides on which hosts a step's command runs, and names them where the page does not.

use super::StepContext;
use crate::{
    diagnosis::Step,
    facts::MemberIndex,
    platform::is_host_local,
    rules::{
        finding_builder::{distinct, list},
        page::{Mark, Place, Planned, Values},
    },
    text::Untrusted,
    words::{append, fill},
};

/// The placeholders by which a sentence names members of its finding.
const PLACEHOLDERS: [(&str, Place); 3] =
    [("{host", Place::Members), ("{first", Place::First), ("{others", Place::Others)];

/// The words by which an English sentence names another place than the finding's members.
const OTHER_PLACES: &[&str] = &[
    "all members",
    "all hosts",
    "each member",
    "each host",
    "every member",
    "both hosts",
    "on both",
    "in both",
    "another member",
    "other members",
    "other hosts",
    "the members one by one",
    "the leader's host",
    "log of the leader",
    "the client's",
    "for the client",
    "the client got",
    "new member",
    "that node",
    "that program",
    "that machine",
    "the host that",
    "the host where",
    "Where ",
    "On {",
    "network team about",
    "the backup",
    "API server",
];

/// Returns the place that an English sentence names first.
fn place_in(sentence: &str) -> Option<Place> {
    let first_member = PLACEHOLDERS
        .into_iter()
        .filter_map(|(name, place)| Some((sentence.find(name)?, place)))
        .min_by_key(|(at, _)| *at);
    let before = first_member.and_then(|(at, _)| sentence.get(..at)).unwrap_or(sentence);
    if OTHER_PLACES.iter().any(|words| before.contains(words)) {
        return Some(Place::Elsewhere);
    }
    first_member.map(|(_, place)| place)
}

/// Marks the steps of a page in any language with the places that the English page names.
pub(in crate::rules) fn with_places(steps: &[Planned], english: &[Planned]) -> Vec<Planned> {
    let mut steps = steps.to_vec();
    for (planned, english) in steps.iter_mut().zip(english) {
        planned.marks.push(Mark::Place(place_in(&english.step.step)));
    }
    steps
}

impl StepContext<'_> {
    /// Sets the hosts of a step that was filled from `planned`. A step whose sentence names no
    /// place runs where the `previous` one did.
    pub(super) fn locate(&self, mut step: Step, planned: &Planned, previous: &mut Place) -> Step {
        let named = planned.marks.iter().find_map(|mark| match mark {
            Mark::Place(place) => Some(*place),
            _ => None,
        });
        let Some(named) = named.filter(|_| step.command.as_deref().is_some_and(is_host_local))
        else {
            return step;
        };
        *previous = named.unwrap_or(*previous);
        let members = match *previous {
            Place::Members => self.members,
            Place::First => self.members.get(..1).unwrap_or_default(),
            Place::Others => self.members.get(1..).unwrap_or_default(),
            Place::Elsewhere => &[],
        };
        step.hosts = distinct(members.iter().map(|at| self.host(*at)));
        if named.is_none() {
            self.name_hosts(&mut step.step, members);
        }
        step
    }

    /// Sets the hosts of a step that runs on all members to act on.
    pub(super) fn locate_on_members(&self, mut step: Step) -> Step {
        if step.command.as_deref().is_some_and(is_host_local) {
            step.hosts = distinct(self.members.iter().map(|at| self.host(*at)));
            self.name_hosts(&mut step.step, self.members);
        }
        step
    }

    /// Fills a confirmation, and names the hosts unless the `english` line names a place.
    pub(in crate::rules) fn confirm_at_place(&self, line: &str, english: &str) -> Option<String> {
        let mut filled = self.confirm(line)?;
        if let Some((command, shows)) = english.split_once(": ")
            && place_in(shows).is_none()
            && self.command(command).is_some_and(|command| is_host_local(&command))
        {
            self.name_hosts(&mut filled, self.members);
        }
        Some(filled)
    }

    fn name_hosts(&self, sentence: &mut String, members: &[MemberIndex]) {
        if let Some(hosts) = (StepContext { members, ..*self }).in_words("host-of")
            && !members.is_empty()
        {
            let values = Values::from([("hosts", hosts)]);
            append(sentence, &format!(" {}", fill(self.words.next.on_host, &values)));
        }
    }
}

/// Returns the names by which people find the hosts of members, and these names as a phrase.
pub fn hosts_of(
    facts: &crate::facts::Facts,
    members: &[MemberIndex],
    words: &crate::words::Words,
) -> (Vec<Untrusted>, String) {
    let values = Values::new();
    let context = StepContext { members, ..StepContext::of_cluster(facts, &values, false, words) };
    let hosts = distinct(members.iter().map(|at| context.host(*at)));
    let phrase = context.in_words("host-of").unwrap_or_else(|| list(&hosts));
    (hosts, phrase)
}

#[test]
fn a_host_of_several_members_is_named_once() {
    let hosts = ["vm", "db-2", "vm"].map(Untrusted::from);
    assert_eq!(crate::words::EN.value(&list(&hosts)), "vm and db-2");
}
