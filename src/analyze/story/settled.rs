//! Keeps settled events out of a report's few rows, where they would be taken for the cause.

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};

use super::quoted::Quoted;
use crate::{
    diagnosis::{Code, Diagnosis, Finding, Importance, State, StoryKind},
    facts::Facts,
    state::{
        limits::START_GRACE,
        story::{Detail, Happening, Who},
    },
};

/// The faults that a start without data can cause.
const OF_EMPTY_START: [Code; 2] = [Code::DATA_LOST, Code::MEMBER_MISMATCH];

/// Removes the founding of the cluster, and the boots and failed starts that were over before the
/// fault began. `all` are sorted by their beginning.
pub(super) fn remove(
    all: &mut Vec<Happening>,
    diagnosis: &Diagnosis,
    quoted: &Quoted<'_>,
    facts: &Facts,
) {
    let lead = diagnosis.leading_finding();
    let has_fault = lead.is_some() || !diagnosis.verdict.episodes.is_empty();
    let past = Past { facts, lead, has_fault, lives: lives(all) };
    all.retain(|it| !past.has_settled(it) || quoted.has(it));
}

/// The runs of one member.
#[derive(Default)]
struct Life {
    starts: Vec<Timestamp>,
    /// The start without data, if no other run came before it.
    founded: Option<Timestamp>,
    last_stop: Option<Timestamp>,
}

fn lives(all: &[Happening]) -> BTreeMap<Who, Life> {
    use StoryKind as K;
    let mut lives: BTreeMap<Who, Life> = BTreeMap::new();
    let of_runs =
        all.iter().filter(|it| matches!(it.kind, K::Start | K::Stop | K::Crash | K::OutOfMemory));
    for it in of_runs.filter(|it| it.who != Who::Unknown) {
        let founded = (it.detail == Detail::NoData).then_some(it.from);
        let life =
            lives.entry(it.who.clone()).or_insert_with(|| Life { founded, ..Life::default() });
        match it.kind {
            K::Start => life.starts.push(it.from),
            K::Stop => life.last_stop = Some(it.from),
            _ => {}
        }
    }
    lives
}

struct Past<'a> {
    facts: &'a Facts,
    lead: Option<&'a Finding>,
    has_fault: bool,
    lives: BTreeMap<Who, Life>,
}

impl Past<'_> {
    fn has_settled(&self, it: &Happening) -> bool {
        let Some(life) = self.lives.get(&it.who) else { return false };
        let next = life.starts.get(life.starts.partition_point(|start| *start < it.until)).copied();
        let calm = next.and_then(|start| self.time_to_fault(start));
        let founded = life.founded.filter(|_| !self.does_founding_matter(&it.who, life));
        let is_of_founding = founded.is_some_and(|at| it.until.duration_since(at) <= START_GRACE);
        match it.kind {
            StoryKind::FailedStart => {
                let is_active = self.lead.is_some_and(|lead| lead.state == State::Active);
                is_active && next.is_some() && calm.is_none_or(|it| it.is_positive())
            }
            StoryKind::Reboot if next.is_none() => false,
            // The first start without its boot would read as a loss of data.
            StoryKind::Reboot if next == life.founded => founded.is_some(),
            StoryKind::Reboot if next < life.last_stop => calm.is_none_or(|it| it > START_GRACE),
            StoryKind::Reboot => !self.is_blamed(&it.who) && calm > Some(START_GRACE),
            StoryKind::Start => founded == Some(it.from),
            StoryKind::Election => is_of_founding,
            _ => is_of_founding && it.importance <= Importance::Minor,
        }
    }

    /// Whether a member's first start can be the fault, or is all that there is to tell.
    fn does_founding_matter(&self, who: &Who, life: &Life) -> bool {
        let is_of_data = self.lead.is_some_and(|lead| OF_EMPTY_START.contains(&lead.code));
        let is_uneventful = !self.has_fault && life.last_stop.is_none();
        is_uneventful || is_of_data && self.is_blamed(who)
    }

    fn is_blamed(&self, who: &Who) -> bool {
        self.lead.zip(who.key(self.facts)).is_some_and(|(lead, key)| lead.members.contains(&key))
    }

    fn time_to_fault(&self, from: Timestamp) -> Option<SignedDuration> {
        Some(self.lead?.first_seen.as_ref()?.at?.duration_since(from))
    }
}
