//! Orders missing members by how soon they can return. A killed member restarts within a minute;
//! one with a damaged disk or data needs repair first.

use crate::{
    catalog::{
        MessageId,
        messages::{Class, Message},
        msg,
    },
    facts::{Facts, HealthAnswer, MemberIndex},
    rules::finding_builder::{FindingBuilder, list},
    sort::StableSort,
    text::Untrusted,
};

/// Kernel messages of a failing disk, which are not fatal by themselves.
const KERNEL: &[MessageId] = &[msg::KERNEL_IO_ERROR, msg::KERNEL_FS_ERROR];

/// Prefixes of messages about a member's files. After a fatal one, the member cannot start without
/// repair.
const FILES: &[&str] = &["wal-", "snap-", "db-", "disk-"];

/// The suffix of fatal messages that indicate another process rather than damage.
const LOCKED: &str = "-locked";

/// Puts the members that can start without repair first, because the steps begin with the first
/// member. Sets `damaged` to those that need repair, and `startable` to the others, if some
/// members cannot simply be started.
pub(in crate::rules) fn order_by_recovery_time(facts: &Facts, draft: &mut FindingBuilder) {
    // A member that never started needs its settings first, and perhaps a host.
    let is_new = |at: &MemberIndex| {
        facts
            .member(*at)
            .is_some_and(|member| member.started.as_ref().is_some_and(|known| !known.value))
    };
    // A process that was only stopped by a signal goes on at once.
    let is_halted = |at: &MemberIndex| facts.halted(*at).is_some();
    // A member that was never queried may still be running.
    let is_seen = |at: &MemberIndex| {
        facts.member(*at).is_some_and(|member| member.not_running.is_some())
            || facts.answers_of(*at).any(HealthAnswer::is_refused)
    };
    draft.members.stable_sort_by_key(|at| (is_new(at), !is_halted(at), !is_seen(at)));
    if draft.members.first().is_some_and(is_halted) {
        draft.value("halted", "");
    }
    // An unstarted member comes from a typo in `member add` or a host that never arrived. It still
    // counts for the quorum.
    if let Some(unstarted) = draft.members.iter().skip(1).copied().find(is_new) {
        draft.value("unstarted", facts.key(unstarted).escaped());
    }
    let (damaged, sound): (Vec<MemberIndex>, Vec<MemberIndex>) =
        draft.members.iter().partition(|at| is_damaged(facts, **at));
    let keys = |members: &[MemberIndex]| {
        members.iter().map(|at| facts.key(*at)).collect::<Vec<Untrusted>>()
    };
    let startable: Vec<MemberIndex> = sound.iter().copied().filter(|at| !is_new(at)).collect();
    if !startable.is_empty() && startable.len() < draft.members.len() {
        draft.value("startable", list(&keys(&startable)));
    }
    if damaged.is_empty() || sound.is_empty() {
        return;
    }
    draft.value("damaged", list(&keys(&damaged)));
    draft.members = sound.into_iter().chain(damaged).collect();
}

fn is_damaged(facts: &Facts, at: MemberIndex) -> bool {
    let is_sign = |message: &Message| {
        let is_of_files =
            message.fatal && FILES.iter().any(|family| message.id.as_str().starts_with(family));
        KERNEL.contains(&message.id) || is_of_files && !message.id.as_str().ends_with(LOCKED)
    };
    let of_host = |host: Option<&Untrusted>| host.and_then(|host| facts.member_on(host));
    let mut own = facts
        .logs
        .iter()
        .filter(|log| log.member.or_else(|| of_host(log.writer.host.as_ref())) == Some(at));
    let is_emptied = super::emptied::members(facts).iter().any(|emptied| emptied.member == at);
    is_emptied
        || own.any(|log| {
            let serving = || log.log.sightings().filter(|s| s.message.class == Class::Serving);
            log.log
                .sightings()
                .any(|s| is_sign(s.message) && !serving().any(|up| s.last.is_before(&up.last)))
        })
}
