//! Removes the signs in other programs' lines, so that they name no cause and give no lead.

use std::mem::take;

use super::{MAX_STARTUP_EXCERPT_LINES, ReadText, trouble::Troubles};
use crate::{
    catalog::{Kind, SignId, Strength, sign},
    heuristics::{Knowledge, ObservedSigns, Sign},
};

/// Signs that only record that a line has the level info, or that it was not recognized.
const UNSPECIFIC: [SignId; 3] = [sign::ROUTINE, sign::UNREAD, sign::UNREAD_PRINT];

/// How a text relates to etcd and to the user.
#[derive(Clone, Copy)]
pub(super) struct Origin {
    /// Whether the text has a log that etcd wrote.
    pub(super) has_own_log: bool,
    /// Whether a person assembled the evidence, and so may have written in it.
    pub(super) is_by_hand: bool,
}

/// Removes the signs that are not about etcd. Returns whether one that names etcd remains.
pub(super) fn drop_other_programs(
    text: &mut ReadText,
    Origin { has_own_log, is_by_hand }: Origin,
    troubles: &Troubles,
    knowledge: &Knowledge,
) -> bool {
    let (mentions_etcd, is_long) = (text.mentions_etcd(), text.is_long());
    let has_prose = text.has_prose();
    let Some(observed) = &mut text.signs else { return false };
    let (mut others, only_others) = (take(&mut observed.others), take(&mut observed.only_others));
    let keeps_prose = has_own_log || is_by_hand && has_prose && (mentions_etcd || !is_long);
    // Without a log of etcd, the log of its client or installer is the best witness there is. Its
    // good signs show that its own errors are over.
    let is_only_witness = mentions_etcd && !troubles.has_log;
    let is_good = |id| knowledge.kind(id).is_some_and(|kind| kind.is_good);
    let serves = observed.signs.contains_key(&sign::MEMBER_SERVES);
    let is_complete = observed.is_long || serves && text.extract.lines > MAX_STARTUP_EXCERPT_LINES;
    let is_of_sound_run = observed.is_long && serves;
    for (id, sign) in take(&mut observed.signs) {
        let counts = if sign.is_from_prose {
            keeps_prose
        } else if has_own_log {
            let has_tie = |kind: &Kind| is_tied_in_complete_log(kind, &sign, is_of_sound_run);
            // The signs of published defects have no kind, and their wordings are etcd's.
            !only_others.contains(&id) && (!is_complete || knowledge.kind(id).is_none_or(has_tie))
        } else {
            mentions_etcd
                && !sign.is_from_other_program
                && !troubles.is_far_from_logs(sign.first.0, sign.last.0)
        };
        if counts { &mut observed.signs } else { &mut others }.insert(id, sign);
    }
    if !has_own_log && !keeps_prose && !is_only_witness {
        **observed = ObservedSigns {
            signs: take(&mut observed.signs),
            end: observed.end,
            ..ObservedSigns::default()
        };
    }
    let host = text.node.as_deref();
    for (id, sign) in others {
        let is_near = [sign.first.0, sign.last.0].iter().any(|time| troubles.is_near(host, *time));
        let is_support = is_near && knowledge.kind(id).is_some_and(|kind| kind.is_host_wide);
        if is_support || is_only_witness && is_good(id) && !sign.is_from_prose {
            observed.note(id, sign);
        }
    }
    let names_etcd =
        |(id, sign): (&SignId, &Sign)| !UNSPECIFIC.contains(id) && !sign.is_from_other_program;
    let has_signs = observed.signs.iter().any(names_etcd);
    observed.is_about_etcd |= has_signs && mentions_etcd;
    has_signs
}

/// Whether a sign in a complete log, where unrelated errors stand between etcd's lines, is etcd's: it
/// names etcd, concerns the whole host, or has a specific wording while etcd does not serve.
fn is_tied_in_complete_log(kind: &Kind, sign: &Sign, serves: bool) -> bool {
    let is_specific = !kind.is_generic_error && sign.strength != Strength::Weak;
    let needs_no_name = kind.is_host_wide || kind.is_good;
    !sign.is_from_other_program || needs_no_name || is_specific && !serves
}

/// Removes mere hints about the host from a tool's output, such as a clock without a time service. A
/// collector runs the tool on every host, so nobody chose the line.
pub(super) fn drop_hints_of_host(text: &mut ReadText, knowledge: &Knowledge) {
    let Some(observed) = &mut text.signs else { return };
    observed.signs.retain(|id, sign| {
        let is_of_host = knowledge.kind(*id).is_some_and(|kind| kind.is_host_wide);
        !(is_of_host && sign.is_from_other_program && sign.strength == Strength::Weak)
    });
}
