//! Detects members that run with another member's identity because the data directory was copied,
//! as on a cloned machine.

use super::identity::is_member_host;
use crate::{
    catalog::{MessageId, msg},
    facts::{Facts, Member, MemberIndex, MemberLog},
    parse::logbook::{Log, Sighting, is_etcd},
    text::Untrusted,
};

/// The message logged when peers address a member by an id other than its own.
const ID_MISMATCH: MessageId = msg::PEER_ID_MISMATCH;
/// An error about `--initial-cluster`, which etcd only reads if it has no data.
const WITHOUT_DATA: MessageId = msg::START_NAME_UNKNOWN;

/// Whether a log shows that peers expect a different id than `id`.
pub(in crate::facts) fn peers_expect_other_id(log: &Log, id: &Untrusted) -> bool {
    let meant = log.sightings_of(ID_MISMATCH);
    meant.flat_map(|s| &s.mismatched_ids).any(|(own, meant)| own == id && meant != id)
}

/// Whether a member's name or URLs have this host.
pub(in crate::facts) fn is_home_of(host: &Untrusted, member: &Member) -> bool {
    let urls: Vec<Untrusted> = member.endpoints.iter().chain(&member.peers).cloned().collect();
    is_member_host(host, member.name.as_ref(), &urls)
}

/// Reassigns a log to its own host if it uses the name of a member known to run elsewhere. This
/// happens when a machine is cloned with its data or the configuration is copied.
pub(in crate::facts) fn separate_clones(facts: &mut Facts) {
    let is_at_home = |log: &MemberLog| {
        let member = log.member.and_then(|at| facts.members.get(at));
        log.writer.host.as_ref().zip(member).is_some_and(|(host, member)| is_home_of(host, member))
    };
    let homes: Vec<MemberIndex> = facts
        .logs
        .iter()
        .filter(|log| is_etcd(&log.writer) && is_at_home(log))
        .filter_map(|log| log.member)
        .collect();
    // A host can be collected under two names, which yields the same log twice.
    let is_seen_at_home = |log: &MemberLog| {
        facts
            .logs
            .iter()
            .any(|home| home.member == log.member && is_at_home(home) && begins_alike(home, log))
    };
    let clone = |log: &MemberLog| {
        let original_member = log
            .member
            .filter(|at| homes.contains(at) && is_etcd(&log.writer) && !is_at_home(log))?;
        if is_seen_at_home(log) {
            return None;
        }
        Some((log.writer.host.clone()?, original_member))
    };
    let clones: Vec<(usize, (Untrusted, MemberIndex))> =
        facts.logs.iter().enumerate().filter_map(|(at, log)| Some((at, clone(log)?))).collect();
    for (log, (host, of)) in clones {
        let has_data = facts.logs.get(log).is_some_and(|log| {
            log.log.sightings().all(|sighting| sighting.message.id != WITHOUT_DATA)
        });
        let is_host_placeholder = |member: &Member| {
            member.host.as_ref() == Some(&host) && member.name.is_none() && !member.expected
        };
        let listed = facts.member_on(&host).filter(|at| !has_data && *at != of);
        let at = listed
            .or_else(|| facts.members.iter().position(is_host_placeholder))
            .unwrap_or_else(|| {
                facts.members.push(Member {
                    key: host.clone(),
                    host: Some(host.clone()),
                    ..Member::default()
                });
                facts.members.len() - 1
            });
        if let Some(log) = facts.logs.get_mut(log) {
            (log.member, log.copy_of) = (Some(at), has_data.then_some(of));
        }
    }
}

/// Whether two logs have the same first line, with its time.
fn begins_alike(a: &MemberLog, b: &MemberLog) -> bool {
    let first = |log: &MemberLog| {
        log.log.first.as_ref().map(|mark| (mark.when, mark.quote.excerpt().clone()))
    };
    first(a).is_some() && first(a) == first(b)
}

/// A member that uses another member's id.
#[derive(Clone, Copy, Debug)]
pub struct CopiedData<'a> {
    /// The member that runs on copied data.
    pub member: MemberIndex,
    /// The member whose data was copied.
    pub original: MemberIndex,
    /// The log that shows it.
    pub log: &'a MemberLog,
    /// The message.
    pub sighting: &'a Sighting,
}

impl Facts {
    /// Yields the members whose logs show another member's id, while peers address them by their
    /// own.
    pub fn copied_data(&self) -> impl Iterator<Item = CopiedData<'_>> {
        let clones = self.logs.iter().filter_map(|log| {
            let last = log
                .log
                .sightings()
                .reduce(|a, b| if a.last.is_before(&b.last) || b.message.fatal { b } else { a })?;
            Some(CopiedData { member: log.member?, original: log.copy_of?, log, sighting: last })
        });
        clones.chain(self.sightings(ID_MISMATCH).filter_map(|(log, sighting)| {
            let member = log.member?;
            let original_member = sighting.mismatched_ids.iter().find_map(|(own, meant)| {
                let (own, meant) = (self.member_of_id(own.raw())?, self.member_of_id(meant.raw())?);
                (own != member && meant == member).then_some(own)
            })?;
            Some(CopiedData { member, original: original_member, log, sighting })
        }))
    }
}
