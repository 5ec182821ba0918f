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
    let Some(observed) = &mut text.signs else { return false };
    let (mut others, only_others) = (take(&mut observed.others), take(&mut observed.only_others));
    let keeps_prose =
        has_own_log || is_by_hand && observed.has_prose && (mentions_etcd || !is_long);
    // Without a log of etcd, the log of its client or installer is the best witness there is. Its
    // good signs show that its own errors are over.
    let is_only_witness = mentions_etcd && !troubles.has_log;
    let is_good = |id| knowledge.kind(id).is_some_and(|kind| kind.is_good);
    for (id, sign) in take(&mut observed.signs) {
        let counts = if sign.is_from_prose {
            keeps_prose
        } else if has_own_log {
            !only_others.contains(&id)
        } else {
            mentions_etcd
                && !sign.is_from_other_program
                && !troubles.is_far_from_logs(sign.first.0, sign.last.0)
        };
        if counts { &mut observed.signs } else { &mut others }.insert(id, sign);
    }
    drop_unnamed(observed, text.extract.lines, knowledge);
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

/// Removes the signs in lines that neither name their program nor mention etcd. A complete log has
/// unrelated errors among them. If etcd logs that it serves, only problems of the whole host count.
fn drop_unnamed(observed: &mut ObservedSigns, lines: u64, knowledge: &Knowledge) {
    let (is_long, serves) = (observed.is_long, observed.signs.contains_key(&sign::MEMBER_SERVES));
    if !(is_long || serves && lines > MAX_STARTUP_EXCERPT_LINES) {
        return;
    }
    let is_unrelated = |kind: &Kind, sign: &Sign| {
        !kind.is_host_wide
            && !kind.is_good
            && (kind.is_generic_error || is_long && serves || sign.strength == Strength::Weak)
    };
    observed.signs.retain(|id, sign| {
        !sign.is_from_other_program
            || sign.is_from_prose
            || !knowledge.kind(*id).is_some_and(|kind| is_unrelated(kind, sign))
    });
}
