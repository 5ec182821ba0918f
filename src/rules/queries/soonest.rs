//! Which of the missing members is back soonest: one that was merely killed runs again within a minute, one with a damaged disk or damaged data has to be
//! repaired first.

use crate::{
    catalog::{
        MessageId,
        messages::{Class, Message},
        msg,
    },
    facts::{Facts, HealthAnswer, MemberAt},
    rules::finding_builder::{Draft, list},
    text::Untrusted,
};

/// The kernel's words on a disk that fails, which is nobody's end by itself.
const KERNEL: &[MessageId] = &[msg::KERNEL_IO_ERROR, msg::KERNEL_FS_ERROR];

/// Files of a member, by the beginning of the messages' names; with a fatal one it cannot start as it is.
const FILES: &[&str] = &["wal-", "snap-", "db-", "disk-"];

/// Fatal messages of these names that tell of another process, and not of damage.
const LOCKED: &str = "-locked";

/// Puts those first that can start as they are: the steps begin with a finding's first member. Who has to be repaired is told as `damaged`, and those of the
/// others that come after the first as `later`.
pub(in crate::rules) fn first(facts: &Facts, draft: &mut Draft) {
    // One that never started needs its settings first, and perhaps its host.
    let is_new =
        |at: &MemberAt| facts.member(*at).is_some_and(|member| member.started.as_ref().is_some_and(|known| !known.value));
    // A process that was only stopped by a signal goes on at once.
    let is_halted = |at: &MemberAt| facts.halted(*at).is_some();
    // Of one that nobody asked it is not known that it does not run.
    let is_seen = |at: &MemberAt| {
        facts.member(*at).is_some_and(|member| member.stands_still.is_some())
            || facts.answers_of(*at).any(HealthAnswer::is_refused)
    };
    draft.members.sort_by_key(|at| (is_new(at), !is_halted(at), !is_seen(at)));
    if draft.members.first().is_some_and(is_halted) {
        draft.value("halted", "");
    }
    // A typing error in `member add` made it, or its host never came. It counts for the quorum all the same.
    if let Some(unstarted) = draft.members.iter().skip(1).copied().find(is_new) {
        draft.value("unstarted", facts.key(unstarted).escaped());
    }
    let (damaged, sound): (Vec<MemberAt>, Vec<MemberAt>) = draft.members.iter().partition(|at| is_damaged(facts, **at));
    if damaged.is_empty() || sound.is_empty() {
        return;
    }
    let keys = |members: &[MemberAt]| members.iter().map(|at| facts.key(*at)).collect::<Vec<Untrusted>>();
    draft.value("damaged", list(&keys(&damaged)));
    if let Some(later) = sound.get(1..).filter(|later| !later.is_empty()) {
        draft.value("later", list(&keys(later)));
    }
    draft.members = sound.into_iter().chain(damaged).collect();
}

fn is_damaged(facts: &Facts, at: MemberAt) -> bool {
    let is_sign = |message: &Message| {
        let is_of_files = message.fatal && FILES.iter().any(|family| message.id.as_str().starts_with(family));
        KERNEL.contains(&message.id) || is_of_files && !message.id.as_str().ends_with(LOCKED)
    };
    let of_host = |host: Option<&Untrusted>| host.and_then(|host| facts.member_on(host));
    let mut own = facts.logs.iter().filter(|log| log.member.or_else(|| of_host(log.writer.host.as_ref())) == Some(at));
    let is_emptied = super::emptied::members(facts).iter().any(|emptied| emptied.member == at);
    is_emptied
        || own.any(|log| {
            let serving = || log.log.sightings().filter(|s| s.message.class == Class::Serving);
            log.log.sightings().any(|s| is_sign(s.message) && !serving().any(|up| s.last.is_before(&up.last)))
        })
}
