//! Finds the changes that every member applies and logs: those of members, alarms and settings.

use std::collections::{BTreeMap, BTreeSet};

use jiff::SignedDuration;

use super::{
    Detail, Happening, Who, account::Account, happening::joined, runs::Runs, trace::Trace,
};
use crate::{
    catalog::msg, diagnosis::StoryKind, facts::Facts, parse::logbook::bursts::MAX_GAP,
    sort::StableSort,
};

/// Whether the lines are told as a change of the cluster.
pub(super) fn tells(trace: &Trace<'_>) -> bool {
    change_of(trace).is_some()
}

fn change_of(trace: &Trace<'_>) -> Option<(StoryKind, Detail)> {
    let alarm = || {
        let logged = trace.value.map_or("", |alarm| alarm.raw());
        let name = ["NOSPACE", "CORRUPT"].into_iter().find(|name| logged.contains(name));
        name.map_or(Detail::None, |name| Detail::Name(name.into()))
    };
    Some(match trace.message.id {
        msg::MEMBER_ADDED => (StoryKind::MemberAdded, Detail::None),
        msg::MEMBER_REMOVED => (StoryKind::MemberRemoved, Detail::None),
        msg::QUOTA_ALARM_RAISED => (StoryKind::Alarm, Detail::Name("NOSPACE".into())),
        msg::CORRUPT_ALARM_RAISED => (StoryKind::Alarm, Detail::Name("CORRUPT".into())),
        msg::ALARM_RAISED => (StoryKind::Alarm, alarm()),
        msg::ALARM_DISARMED => (StoryKind::AlarmCleared, alarm()),
        id @ (msg::CLUSTER_VERSION_UPDATED | msg::AUTH_ENABLED | msg::AUTH_DISABLED) => {
            (StoryKind::Setting, Detail::Message(id))
        }
        _ => return None,
    })
}

pub(super) fn happenings(members: &[(Account<'_>, Runs)], facts: &Facts) -> Vec<Happening> {
    let (mut of_members, mut others) = (Vec::new(), Vec::new());
    for (account, runs) in members {
        // A starting member logs old changes again, and a new one those of the cluster's founding.
        let changes = account.traces.iter().filter(|trace| tells(trace));
        for trace in changes.filter(|trace| !runs.starting.contain(trace.first)) {
            let Some((kind, detail)) = change_of(trace) else { continue };
            let mut change = Happening::at(kind, Who::Unknown, trace.first, trace.first_line);
            change.add_witness(&account.who);
            let is_of_member = matches!(kind, StoryKind::MemberAdded | StoryKind::MemberRemoved);
            match trace.named() {
                Some(id) if is_of_member => of_members.push((id, change)),
                None if is_of_member => {}
                id => {
                    let member = id.and_then(|id| facts.member_by_any_id(id));
                    change.who = member.map_or(Who::Unknown, Who::Member);
                    others.push(change.with(detail));
                }
            }
        }
    }
    let mut all = joined(others, MAX_GAP, u64::max);
    name_disarmed(&mut all);
    // An id joins and leaves only once. A member that was cut off logs that when it catches up.
    of_members.stable_sort_by_key(|(id, _)| *id);
    for same_id in of_members.chunk_by(|a, b| a.0 == b.0) {
        let who = same_id.first().map_or(Who::Unknown, |(id, _)| Who::of_id(*id, facts));
        let changes = same_id.iter().map(|(_, change)| change.clone()).collect();
        let changes = joined(changes, SignedDuration::MAX, u64::max).into_iter();
        all.extend(changes.map(|it| Happening { who: who.clone(), until: it.from, ..it }));
    }
    for change in &mut all {
        change.seen_by.retain(|witness| *witness != change.who);
    }
    all
}

/// Puts each disarming on the member for which that alarm was raised, or on each of several.
fn name_disarmed(all: &mut Vec<Happening>) {
    all.stable_sort_by_key(|it| it.from);
    let mut raised: BTreeMap<Detail, BTreeSet<Who>> = BTreeMap::new();
    for it in std::mem::take(all) {
        if it.kind == StoryKind::Alarm {
            raised.entry(it.detail.clone()).or_default().insert(it.who.clone());
        } else if it.kind == StoryKind::AlarmCleared
            && let Some(members) = raised.remove(&it.detail)
        {
            all.extend(members.into_iter().map(|who| Happening { who, ..it.clone() }));
            continue;
        }
        all.push(it);
    }
}
