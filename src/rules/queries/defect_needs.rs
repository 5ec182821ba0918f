//! Checks the preconditions of published defects: the features that a cluster uses and the events
//! that it had.

use crate::{
    catalog::{Event, MessageId, Need, State, WriterKind, msg},
    diagnosis::Evidence,
    facts::{Facts, MemberLog, SampledMetrics},
    parse::{etcdctl::AlarmKind, logbook::Sighting, metrics::Metric},
    rules::finding_builder::{line_of, member_evidence},
};

const CRASH_MESSAGES: &[MessageId] = &[
    msg::SYSTEMD_OOM_KILLED,
    msg::SYSTEMD_MAIN_SIGKILL,
    msg::GO_PANIC,
    msg::GO_OUT_OF_MEMORY,
    msg::DB_FAULT,
];
const STOP: &[MessageId] = &[msg::STOP_SIGNAL, msg::STOP_CLOSING, msg::STOP_CLOSED];
const DEFRAG: &[MessageId] = &[msg::DB_DEFRAG_STARTED, msg::DB_DEFRAG_FINISHED];
const SNAPSHOT: &[MessageId] = &[msg::SNAP_RECEIVING, msg::SNAP_RECEIVED, msg::SNAP_APPLIED];
const AUTH: &[MessageId] = &[
    msg::AUTH_ENABLED,
    msg::AUTH_AUTHORIZED,
    msg::AUTH_REVISION_OLD,
    msg::CLIENT_INVALID_TOKEN,
    msg::CLIENT_PERMISSION,
    msg::CLIENT_AUTH_FAILED,
    msg::CLIENT_AUTH_INVALID_REQUEST,
];
const LEARNER: &[MessageId] = &[msg::LEARNER_NOT_READY, msg::LEARNER_REFUSED, msg::LEARNER_ASKED];
const DIFFER: &[MessageId] = &[
    msg::CORRUPT_ALARM_RAISED,
    msg::CONTENT_DIFFERS,
    msg::CONTENT_CHECK_FAILED_AT_START,
    msg::DB_TXN_FAILED_MIDWAY,
];
const DAMAGE: &[MessageId] = &[
    msg::DB_PAGE_FREED,
    msg::DB_PAGE_DAMAGED,
    msg::DB_RESTORE_FAILED,
    msg::DB_REVISION_MISSING,
    msg::DB_REVISION_BACKWARDS,
];
const BACKWARDS: &[MessageId] = &[msg::CONTENT_REVISION_AHEAD, msg::DB_REVISION_BACKWARDS];

/// The first of these messages that was seen.
fn first_evidence(facts: &Facts, ids: &[MessageId]) -> Option<Evidence> {
    ids.iter().find_map(|id| {
        facts.sightings(*id).next().map(|(log, seen)| line_of(facts, log, &seen.last))
    })
}

/// A line of this message that a restart did not merely replay.
fn live_evidence(facts: &Facts, id: MessageId) -> Option<Evidence> {
    facts.live_sightings(id).next().map(|(log, seen)| line_of(facts, log, &seen.last))
}

/// Whether a cluster uses what a defect needs. An event can hit any cluster.
pub(in crate::rules) fn is_used(facts: &Facts, need: &Need) -> bool {
    let flags = || facts.flags.iter().map(|(_, known)| &known.value);
    let members = || facts.expected().filter_map(|at| facts.member(at));
    match need {
        // A single member may be all that a defect has left of a cluster.
        Need::Event(_) | Need::Several => true,
        Need::Rare => false,
        Need::Auth => first_evidence(facts, AUTH).is_some(),
        Need::Learner => {
            let is_demoted = facts.demoted_member().is_some();
            is_demoted
                || first_evidence(facts, LEARNER).is_some()
                || members().any(|member| member.learner.as_ref().is_some_and(|known| known.value))
        }
        Need::Lease => {
            let granted = |measured: &SampledMetrics| {
                Some(measured.last()?.labelled(Metric::LeasesGranted).last()?.value())
            };
            facts.holds_kubernetes()
                || facts.measured.iter().filter_map(granted).any(|granted| granted > 0.0)
        }
        Need::Watch => facts.holds_kubernetes(),
        Need::Tls => {
            members()
                .flat_map(|member| &member.endpoints)
                .any(|url| url.raw().starts_with("https://"))
                || flags().any(|flags| flags.value("cert-file").is_some())
        }
        Need::Single => facts.expected().count() == 1 && !facts.is_membership_inferred,
        // Usually it is gone again from the command line.
        Need::Flag(name)
            if &**name == "force-new-cluster"
                && first_evidence(facts, &[msg::MEMBER_FORCED_RESTART]).is_some() =>
        {
            true
        }
        // On the command line, or in a file of settings.
        Need::Flag(name) => {
            flags().any(|flags| flags.all.iter().any(|(flag, _)| flag.raw() == &**name))
                || facts.setups.iter().any(|setup| setup.value(name).is_some())
        }
    }
}

/// Whether a defect needs other members, and the cluster is shown to have none.
pub(in crate::rules) fn lacks_members_for(facts: &Facts, need: &Need) -> bool {
    let needs_others = matches!(
        need,
        Need::Several | Need::Event(Event::Snapshot | Event::Addition | Event::Removal)
    );
    needs_others && (is_used(facts, &Need::Single) || knows_no_peer(facts))
}

/// Whether the only member in the evidence lists just itself in its metrics.
fn knows_no_peer(facts: &Facts) -> bool {
    let mut samples = facts.measured.iter().filter_map(|measured| measured.last());
    facts.expected().count() <= 1
        && samples.any(|metrics| match metrics.labelled(Metric::KnownPeers) {
            [only] => only.label("Local") == only.label("Remote"),
            _ => false,
        })
}

/// The line of an event that a defect needs.
pub(in crate::rules) fn line_of_event(facts: &Facts, event: Event) -> Option<Evidence> {
    match event {
        Event::Crash => first_evidence(facts, CRASH_MESSAGES).or_else(|| {
            let is_etcd = |seen: &Sighting| {
                seen.peer
                    .as_ref()
                    .is_some_and(|process| WriterKind::of(process.raw()) == WriterKind::Etcd)
            };
            let killed = facts.sightings(msg::KERNEL_OOM_KILLED).find(|(_, seen)| is_etcd(seen));
            killed.map(|(log, seen): (&MemberLog, _)| line_of(facts, log, &seen.last))
        }),
        Event::Stop => first_evidence(facts, STOP),
        Event::Defrag => first_evidence(facts, DEFRAG),
        Event::Snapshot => first_evidence(facts, SNAPSHOT),
        Event::Addition => live_evidence(facts, msg::MEMBER_ADDED),
        Event::Removal => live_evidence(facts, msg::MEMBER_REMOVED),
    }
}

/// The line that shows a state.
pub(in crate::rules) fn line_of_state(facts: &Facts, state: State) -> Option<Evidence> {
    let left = |learners| {
        let (at, quote) = facts.left_by_force(learners).into_iter().next()?;
        Some(member_evidence(facts, at, quote))
    };
    match state {
        State::Differ => {
            let hashes = facts.differing_hashes();
            let by_hash = hashes.map(|(a, _)| member_evidence(facts, a.member, &a.quote));
            let alarm = || facts.alarms.iter().find(|alarm| alarm.kind == AlarmKind::Corrupt);
            let by_alarm =
                || alarm().map(|alarm| member_evidence(facts, alarm.member, &alarm.quote));
            by_hash.or_else(by_alarm).or_else(|| first_evidence(facts, DIFFER))
        }
        State::Damage => first_evidence(facts, DAMAGE),
        State::Backwards => first_evidence(facts, BACKWARDS),
        State::VotersLeft => left(false),
        State::LearnersLeft => left(true),
        State::Demoted => facts
            .demoted_member()
            .map(|quote| Evidence::of(quote.clone()).note("a voter in the list before")),
        State::Doubled => facts.doubled_member().map(|(_, quote)| Evidence::of(quote.clone())),
    }
}
