//! `data.inconsistent`: members hold different content at one revision.

use std::collections::{BTreeMap, BTreeSet};

use super::prelude::*;
use crate::{
    facts::{AlarmSeen, KeyspaceHash, RevisionAt},
    parse::etcdctl::AlarmKind,
    state::files::cluster::{StoredCluster, name_of},
    words::ITEM_SEPARATOR,
};

/// Whether a member runs 3.5.0 to 3.5.2 (etcd-io/etcd#13766), or no version is known.
fn may_run_early_3_5(facts: &Facts) -> bool {
    let mut versions = facts.members.iter().filter_map(|member| member.version.as_ref()).peekable();
    versions.peek().is_none()
        || versions.any(|version| ["3.5.0", "3.5.1", "3.5.2"].contains(&version.raw()))
}

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let (odd, hashed) = by_hashes(facts);
    let (odd_by_revision, revisions) = by_revisions(facts);
    // Members that agree at an early revision can differ later, so use the larger set.
    let is_wider = odd_by_revision.len() > odd.len();
    let none_agree = is_wider && !odd.is_empty();
    let outliers = if is_wider { odd_by_revision } else { odd };
    // Status responses show it more clearly than metrics.
    let (revisions, entries) = match facts.outrunning_revisions() {
        Some((outrunning, entries)) if revisions.is_empty() => (outrunning, Some(entries)),
        _ => (revisions, None),
    };
    let outliers =
        if outliers.is_empty() && entries.is_some() { outnumbered(&revisions) } else { outliers };
    // Members that agree on a lower revision may have lost the same writes.
    let ahead = outvoted(&revisions, &outliers);
    let outliers = if ahead.is_some() { behind(&revisions) } else { outliers };
    let alarms: Vec<_> =
        facts.alarms.iter().filter(|alarm| alarm.kind == AlarmKind::Corrupt).collect();
    let logged: Vec<_> = named_lines(facts, Code::DATA_INCONSISTENT).collect();
    let client_errors = facts
        .errors
        .iter()
        .filter(|error| error.text.raw().contains("etcdserver: corrupt cluster"));
    let failures = facts.answered_failures();
    let lacking: Vec<_> = failures.iter().filter(|failure| failure.lacks_data()).collect();

    let dissent = facts.hash_outlier().filter(|_| hashed.is_empty());
    let sure = dissent.as_ref().filter(|dissent| dissent.is_sure);
    let outliers = if outliers.is_empty() {
        sure.map(|dissent| dissent.member).into_iter().collect()
    } else {
        outliers
    };

    let mut shown: Vec<Evidence> =
        hashed.iter().map(|h| member_evidence(facts, h.member, &h.quote)).collect();
    shown.extend(revisions.iter().map(|r| member_evidence(facts, r.member, &r.quote)));
    shown.extend(
        sure.iter()
            .flat_map(|dissent| &dissent.hashes)
            .map(|h| member_evidence(facts, h.member, &h.quote)),
    );
    shown.extend(alarms.iter().map(|alarm| member_evidence(facts, alarm.member, &alarm.quote)));
    shown
        .extend(lacking.iter().map(|failure| member_evidence(facts, failure.asked, failure.quote)));
    shown.extend(client_errors.map(|error| Evidence::of(error.quote.clone())));
    shown.extend(logged.iter().map(|(log, sighting)| line_of(facts, log, &sighting.last)));
    let variant = match (hashed.is_empty(), revisions.is_empty(), entries) {
        _ if none_agree => "revisions",
        _ if are_alarms_stale(facts, &alarms)
            && hashed.is_empty()
            && revisions.is_empty()
            && sure.is_none() =>
        {
            "left"
        }
        (false, ..) => "hashes",
        (true, false, None) => "revisions",
        (true, false, Some(_)) => "outrun",
        (true, true, _) if sure.is_some() => "alone",
        (true, true, _) if !lacking.is_empty() && alarms.is_empty() && logged.is_empty() => {
            "lacking"
        }
        (true, true, _) => "told",
    };
    let Some(mut draft) = FindingBuilder::from_lines(variant, shown.into_iter().take(9)) else {
        if let Some(draft) = by_files(facts).or_else(|| by_failed_compactions(facts)) {
            return RuleResult::Fail(vec![draft]);
        }
        if let Some(open) = dissent
            .map(|dissent| unsure(facts, dissent.member))
            .or_else(|| future_revision_question(facts))
        {
            return RuleResult::Unknown(Some(open));
        }
        let is_compared = |group: &Vec<&KeyspaceHash>| {
            group.iter().any(|h| group.iter().any(|other| h.member != other.member))
        };
        return RuleResult::from_findings(None, facts.comparable_hashes().iter().any(is_compared));
    };
    // A healthy response does not resolve this: each member works, but with different data.
    draft.harms(if variant == "left" { Harm::All } else { Harm::Data });
    draft.values.extend((variant == "left").then(|| ("left", String::new())));
    draft.values.extend((none_agree || ahead.is_some()).then(|| ("none-agree", String::new())));
    draft.values.extend(ahead.map(|at| ("ahead", list(&[facts.key(at)]))));
    draft.values.extend((!revisions.is_empty()).then(|| ("fewer", String::new())));
    if !alarms.is_empty() {
        draft.value("alarm", "");
    }
    if may_run_early_3_5(facts) {
        draft.value("early", "");
    }
    draft.values.extend(entries.map(|entries| ("entries", entries.to_string())));
    if let Some(r) = revisions.first() {
        let format_revision =
            |r: &RevisionAt| format!("{} {}", facts.key(r.member).escaped(), r.revision);
        draft.value("index", r.index);
        draft.value(
            "revisions",
            revisions
                .iter()
                .map(format_revision)
                .collect::<Vec<_>>()
                .join(&ITEM_SEPARATOR.to_string()),
        );
    }
    if let Some(h) = hashed.first() {
        draft.value("revision", h.revision).number("revision", h.revision);
    }
    let named = || {
        alarms
            .iter()
            .filter_map(|alarm| alarm.member)
            .chain(lacking.iter().filter_map(|failure| failure.asked))
    };
    draft.for_members(if outliers.is_empty() { named().collect() } else { outliers });
    let unseen = unseen_majority(facts, &draft.members);
    draft.values.extend(unseen.map(|at| ("unseen", list(&[facts.key(at)]))));
    draft.confirmed_if(are_several([
        !hashed.is_empty() || sure.is_some(),
        !revisions.is_empty(),
        !alarms.is_empty(),
        !logged.is_empty(),
    ]));
    if let Some((_, sighting)) = logged.first() {
        draft.time_range(moment(&sighting.first), moment(&sighting.last));
    }
    RuleResult::Fail(vec![draft])
}

/// Returns one of the other members, if a bundle has the log of none of them. It then cannot show
/// whether they began anew.
fn unseen_majority(facts: &Facts, outliers: &[MemberIndex]) -> Option<MemberIndex> {
    let others = || facts.expected().filter(|at| !outliers.contains(at));
    let has_log = |at: MemberIndex| facts.logs.iter().any(|log| log.member == Some(at));
    let is_open = !facts.collections.is_empty() && !outliers.is_empty() && !others().any(has_log);
    others().next().filter(|_| is_open)
}

/// Returns the finding from the members' own databases, if their records differ.
fn by_files(facts: &Facts) -> Option<FindingBuilder> {
    let comparison = StoredCluster::of(facts).comparison?;
    let (first, last) = comparison.difference?;
    let mut lines = comparison.odd.iter().chain(&comparison.compared).filter_map(|dir| {
        Some(Evidence::of(dir.sound_database()?.quote.clone()).member(Some(name_of(facts, dir))))
    });
    let variant = if comparison.odd.is_empty() { "files-split" } else { "files" };
    let mut draft = FindingBuilder::new(variant, lines.next()?);
    draft.show(lines).harms(Harm::Data).confirmed_if(true);
    draft.value("revision", first).number("revision", first);
    draft.values.extend((last > first).then(|| ("up-to", last.to_string())));
    draft.value(if comparison.odd.is_empty() { "none-agree" } else { "alone" }, "");
    draft.for_members(comparison.odd.iter().filter_map(|dir| dir.member));
    Some(draft)
}

/// Whether all alarms belong to removed members, and the remaining members have the same data.
fn are_alarms_stale(facts: &Facts, alarms: &[&AlarmSeen]) -> bool {
    let is_gone = |alarm: &&AlarmSeen| {
        alarm.member.and_then(|at| facts.member(at)).is_some_and(|member| !member.expected)
    };
    let members = |group: &Vec<&KeyspaceHash>| {
        group.iter().map(|hash| hash.member).collect::<BTreeSet<_>>().len()
    };
    let are_equal = |group: &Vec<&KeyspaceHash>| {
        group.iter().all(|hash| group.first().is_some_and(|first| first.hash == hash.hash))
    };
    let all = facts.expected().count();
    // A rejected request shows only that there is an alarm. The alarm list names the member.
    let mut listed =
        alarms.iter().filter(|alarm| alarm.quote.excerpt().raw().contains("memberID")).peekable();
    listed.peek().is_some()
        && facts.listed
        && listed.all(is_gone)
        && facts.comparable_hashes().iter().any(|group| members(group) == all && are_equal(group))
}

/// Returns the open question for one differing hash that a concurrent write could explain.
fn unsure(facts: &Facts, member: MemberIndex) -> OpenQuestion {
    OpenQuestion::new("unsure", Values::new(), vec!["etcdctl endpoint hashkv at one revision"])
        .for_members(facts, [member])
}

/// Minimum number of compactions that fail on one member only; fewer can be client errors. Each API
/// server that outlives a restore requests one missing revision (`compact`,
/// apiserver/pkg/storage/etcd3/compact.go).
const MIN_FAILED_COMPACTIONS: u64 = 3;

/// Reports a member that repeatedly fails to compact to ever higher revisions that it has not
/// reached. Members apply the same entries in the same order (`applierV3backend.Compaction`, 3.0 to
/// 3.7), so it has less data than the others.
fn by_failed_compactions(facts: &Facts) -> Option<FindingBuilder> {
    let revision = |mark: &Mark| {
        let (_, behind) = mark.quote.excerpt().raw().split_once("compaction:<revision:")?;
        behind.split(|c: char| !c.is_ascii_digit()).next()?.parse::<u64>().ok()
    };
    let mut seen = facts.sightings(msg::REVISION_NOT_REACHED);
    let (Some((log, sighting)), None) = (seen.next(), seen.next()) else { return None };
    let (first, last) = revision(&sighting.first).zip(revision(&sighting.last))?;
    if sighting.count < MIN_FAILED_COMPACTIONS || last <= first || facts.voters() == Some(1) {
        return None;
    }
    let mut draft = FindingBuilder::new("outpaced", line_of(facts, log, &sighting.first));
    draft
        .show([line_of(facts, log, &sighting.last)])
        .for_members(log.member)
        .harms(Harm::Data)
        .counted(sighting.count);
    draft
        .value("from", first)
        .value("to", last)
        .time_range(moment(&sighting.first), moment(&sighting.last));
    draft.values.extend(may_run_early_3_5(facts).then(|| ("early", String::new())));
    Some(draft)
}

/// Returns the open question for a compaction to a future revision. Either a client is wrong, which
/// all members log, or this member lacks data.
fn future_revision_question(facts: &Facts) -> Option<OpenQuestion> {
    let seen: Vec<&MemberLog> =
        facts.sightings(msg::REVISION_NOT_REACHED).map(|(log, _)| log).collect();
    let log = seen.first()?;
    if seen.len() > 1
        && facts
            .logs
            .iter()
            .all(|log| log.log.understood == 0 || seen.iter().any(|same| std::ptr::eq(*same, log)))
    {
        return None;
    }
    let missing = vec!["etcdctl endpoint status and hashkv of all members"];
    Some(OpenQuestion::new("behind", Values::new(), missing).for_members(facts, log.member))
}

/// Returns the members with a minority revision at the same raft index, and every member's
/// revision.
fn by_revisions(facts: &Facts) -> (Vec<MemberIndex>, Vec<RevisionAt>) {
    let revisions = facts.contradicting_revisions();
    let with = |revision: i64| revisions.iter().filter(|r| r.revision == revision).count();
    let most = revisions.iter().map(|r| with(r.revision)).max().unwrap_or(0);
    let of_most: BTreeSet<i64> =
        revisions.iter().map(|r| r.revision).filter(|revision| with(*revision) == most).collect();
    let outliers = revisions
        .iter()
        .filter(|r| of_most.len() > 1 || !of_most.contains(&r.revision))
        .map(|r| r.member)
        .collect();
    (outliers, revisions)
}

/// Returns the member with the highest revision, if the majority would call it wrong.
fn outvoted(revisions: &[RevisionAt], outliers: &[MemberIndex]) -> Option<MemberIndex> {
    let highest = revisions.iter().max_by_key(|it| it.revision)?;
    outliers.contains(&highest.member).then_some(highest.member)
}

/// Returns the members that have fewer revisions than another.
fn behind(revisions: &[RevisionAt]) -> Vec<MemberIndex> {
    let highest = revisions.iter().map(|it| it.revision).max();
    revisions.iter().filter(|it| Some(it.revision) < highest).map(|it| it.member).collect()
}

/// Returns the members whose revision contradicts the most others: the outlier of three, or both of
/// two.
fn outnumbered(revisions: &[RevisionAt]) -> Vec<MemberIndex> {
    let contradicts = |a: &RevisionAt, b: &RevisionAt| {
        a.revision.abs_diff(b.revision) > a.index.abs_diff(b.index) + 10
    };
    let with = |a: &RevisionAt| revisions.iter().filter(|b| contradicts(a, b)).count();
    let most = revisions.iter().map(with).max().unwrap_or(0);
    revisions.iter().filter(|a| most > 0 && with(a) == most).map(|a| a.member).collect()
}

/// Returns the members with a minority hash, and the compared hashes.
fn by_hashes(facts: &Facts) -> (Vec<MemberIndex>, Vec<&KeyspaceHash>) {
    for hashes in facts.comparable_hashes() {
        let mut by_hash: BTreeMap<u32, Vec<&KeyspaceHash>> = BTreeMap::new();
        for hash in &hashes {
            let same = by_hash.entry(hash.hash).or_default();
            if !same.iter().any(|h| h.member == hash.member) {
                same.push(hash);
            }
        }
        if by_hash.len() < 2 {
            continue;
        }
        let most = by_hash.values().map(Vec::len).max().unwrap_or(0);
        let is_one_right = by_hash.values().filter(|same| same.len() == most).count() == 1;
        let outliers = by_hash
            .values()
            .filter(|same| !is_one_right || same.len() < most)
            .flatten()
            .map(|h| h.member)
            .collect();
        return (outliers, by_hash.values().flatten().copied().collect());
    }
    (Vec::new(), Vec::new())
}
