//! Describes the members' files for the sentences and steps of a page.

use crate::{
    diagnosis::Evidence,
    facts::{Facts, MemberIndex},
    rules::finding_builder::{FindingBuilder, list},
    state::files::{
        cluster::{MemberFiles, Role, StoredCluster},
        members::{Condition, Fault},
        recovery::Recovery,
    },
    text::Untrusted,
    words::ITEM_SEPARATOR,
};

/// Maximum number of data directories that a finding quotes. etcd recommends at most seven members.
const MAX_QUOTED: usize = 9;

/// Returns the line that shows a member's fault, or else the end of its log.
pub(in crate::rules) fn evidence(member: &MemberFiles<'_>) -> Option<Evidence> {
    let quote = match member.condition {
        Condition::Damaged(_, quote) => quote,
        _ => member.dir.quote()?,
    };
    Some(Evidence::of(quote.clone()).member(Some(member.name.clone())))
}

/// Returns the members' places in the facts.
pub(in crate::rules) fn indexes(members: &[&MemberFiles<'_>]) -> Vec<MemberIndex> {
    members.iter().filter_map(|member| member.dir.member).collect()
}

/// Sets a value to the names of members, if there are any.
pub(in crate::rules) fn name(
    draft: &mut FindingBuilder,
    value: &'static str,
    members: &[&MemberFiles<'_>],
) {
    let names: Vec<Untrusted> = members.iter().map(|member| member.name.clone()).collect();
    draft.values.extend((!names.is_empty()).then(|| (value, list(&names))));
}

/// Starts a finding that gives an advice, with the values that all pages about recovery use.
pub(in crate::rules) fn finding(
    variant: &'static str,
    facts: &Facts,
    cluster: &StoredCluster<'_>,
    recovery: &Recovery<'_, '_>,
) -> Option<FindingBuilder> {
    let groups = [&recovery.conflicting, &recovery.damaged, &recovery.sound];
    let mut lines = groups.into_iter().flatten().filter_map(|member| evidence(member));
    let mut draft = FindingBuilder::new(variant, lines.next()?);
    draft.show(lines.take(MAX_QUOTED - 1));
    let is_stopped = |it: &&MemberFiles<'_>| !it.dir.member.is_some_and(|at| facts.is_running(at));
    let stopped: Vec<_> = recovery.sound.iter().copied().filter(is_stopped).collect();
    let those = |is_wanted: fn(&MemberFiles<'_>) -> bool| -> Vec<&MemberFiles<'_>> {
        cluster.members.iter().filter(|it| is_wanted(it)).collect()
    };
    name(&mut draft, "sound", &recovery.sound);
    name(&mut draft, "to-start", &stopped);
    name(&mut draft, "damaged", &recovery.damaged);
    name(&mut draft, "former", &those(|it| it.role == Role::Removed && it.id.is_some()));
    let unjudged = those(|it| it.is_member() && !it.is_sound() && !it.condition.is_damaged());
    name(&mut draft, "unjudged", &unjudged);
    let absent: Vec<Untrusted> = recovery.absent.iter().map(|at| facts.key(*at)).collect();
    draft.values.extend((!absent.is_empty()).then(|| ("absent", list(&absent))));
    let faults: Vec<String> = recovery.damaged.iter().filter_map(|it| fault(it)).collect();
    let faults = faults.join(&ITEM_SEPARATOR.to_string());
    draft.values.extend((!faults.is_empty()).then_some(("faults", faults)));
    let conditions = [
        ("serving", recovery.is_serving),
        ("conditional", recovery.is_conditional),
        ("pending", recovery.has_pending_change()),
    ];
    let holding = conditions.into_iter().filter(|(_, holds)| *holds);
    draft.values.extend(holding.map(|(name, _)| (name, "yes".to_owned())));
    draft.value("committed", recovery.committed).number("committed_index", recovery.committed);
    draft.value("voters", recovery.voters).number("voters", recovery.voters);
    Some(draft)
}

fn fault(member: &MemberFiles<'_>) -> Option<String> {
    let Condition::Damaged(fault, _) = member.condition else { return None };
    let name = member.name.escaped();
    Some(match fault {
        Fault::WalDamaged => format!("the WAL of {name} is damaged"),
        Fault::WalHole => format!("the WAL of {name} has a hole"),
        Fault::WalMissing => format!("a WAL file of {name} is missing"),
        Fault::WalShort => format!("the WAL of {name} has lost its end"),
        Fault::SnapMissing => format!("a .snap file of {name} is missing or damaged"),
        Fault::DbDamaged => format!("the database of {name} is damaged"),
        Fault::DbMissing => format!("the database of {name} is missing or empty"),
        Fault::DbOutdated => format!("the database of {name} is older than its raft snapshot"),
        Fault::DataDiffers => format!("the data of {name} differs from that of the others"),
    })
}
