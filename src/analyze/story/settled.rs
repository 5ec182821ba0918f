//! Keeps settled events out of a report's few rows, where they would be taken for the cause.

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};

use super::quoted::Quoted;
use crate::{
    diagnosis::{Code, Diagnosis, Finding, Importance, PartState, State, StoryKind, Subject},
    facts::Facts,
    state::{
        limits::{MIN_RECURRENCES, START_GRACE},
        story::{Detail, Happening, Who},
        witness::Witness,
    },
};

/// The faults that a start without data can cause.
const OF_EMPTY_START: [Code; 2] = [Code::DATA_LOST, Code::MEMBER_MISMATCH];

/// Removes the founding of the cluster, and the boots, failed starts and lost connections that were
/// over before the fault began. `all` are sorted by their beginning.
pub(super) fn remove(
    all: &mut Vec<Happening>,
    diagnosis: &Diagnosis,
    quoted: &Quoted<'_>,
    facts: &Facts,
) {
    let lead = diagnosis.leading_finding();
    let has_failed_check = diagnosis.claims.effects.iter().any(|it| !it.value.passed);
    let has_fault = lead.is_some() || has_failed_check || !diagnosis.verdict.episodes.is_empty();
    let past = Past { facts, lead, has_fault, lives: lives(all) };
    let survived: BTreeMap<&Who, Timestamp> = (past.lives.iter())
        .filter_map(|(who, life)| {
            Some((who, start_after_survived_boot(who, life, all, diagnosis, facts)?))
        })
        .collect();
    all.retain(|it| !past.has_settled(it) || quoted.has(it));
    if lead.is_none_or(|lead| lead.state == State::Active) {
        remove_ended_losses(all, diagnosis, quoted, facts);
    }
    all.retain(|it| !is_of_survived_boot(it, &survived) || quoted.has(it));
}

/// Removes the losses that ended well before the lasting loss of a failing member, with which they
/// would share a row. The losses of a link that keeps failing stay.
fn remove_ended_losses(
    all: &mut Vec<Happening>,
    diagnosis: &Diagnosis,
    quoted: &Quoted<'_>,
    facts: &Facts,
) {
    let fails = |who: &Who| {
        let member = who.key(facts).map(Subject::Member);
        let mut failed = diagnosis.claims.effects.iter().filter(|it| !it.value.passed);
        failed.any(|it| Some(&it.about) == member.as_ref())
    };
    let mut open = all.iter().filter(|it| it.kind == StoryKind::PeerLoss && it.longest.is_none());
    let Some(lost_at) = open.find(|it| fails(&it.who)).map(|it| it.from) else { return };
    let first_seen = diagnosis.leading_finding().and_then(|lead| lead.first_seen.as_ref()?.at);
    let onset = first_seen.map_or(lost_at, |at| at.min(lost_at));
    let has_ended = |it: &Happening| {
        it.kind == StoryKind::PeerLoss
            && it.longest.is_some()
            && onset.duration_since(it.until) > START_GRACE
    };
    let mut counts: BTreeMap<Who, usize> = BTreeMap::new();
    for loss in all.iter().filter(|it| has_ended(it)) {
        *counts.entry(loss.who.clone()).or_default() += 1;
    }
    let recurs = |who: &Who| counts.get(who).is_some_and(|count| *count >= MIN_RECURRENCES);
    all.retain(|it| !has_ended(it) || recurs(&it.who) || quoted.has(it));
}

/// Returns the start after a host's last boot, if the member served after it and is stopped now.
/// That boot did not stop it, although it may be the last event in the logs.
fn start_after_survived_boot(
    who: &Who,
    life: &Life,
    all: &[Happening],
    diagnosis: &Diagnosis,
    facts: &Facts,
) -> Option<Timestamp> {
    let Who::Member(at) = *who else { return None };
    diagnosis.leading_finding().filter(|lead| lead.code.is_absence())?;
    if diagnosis.claims.state_of(&Subject::Member(facts.key(at))) != Some(PartState::Stopped) {
        return None;
    }
    let boot = all.iter().rfind(|it| it.kind == StoryKind::Reboot && it.who == *who)?;
    let start = life.starts.iter().find(|start| **start >= boot.until)?;
    let has_served = Witness::of_member(facts, at)?.runs().last()?.served.is_some();
    (has_served && Some(start) == life.starts.last()).then_some(*start)
}

/// Whether an event is part of a survived boot, or is an older one that is no failure. `starts` has
/// the start after each such boot.
fn is_of_survived_boot(it: &Happening, starts: &BTreeMap<&Who, Timestamp>) -> bool {
    starts.get(&it.who).is_some_and(|start| match it.kind {
        StoryKind::Election | StoryKind::LeaderFound => {
            it.until.duration_since(*start) <= START_GRACE
        }
        StoryKind::Crash => it.detail == Detail::EndNotLogged && it.from == *start,
        _ => it.until <= *start && it.importance < Importance::Failure,
    })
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
