//! `member.mismatch`: a member belongs to, or is configured for, a different cluster than its
//! peers.

mod address;
mod cluster_ids;
mod founded;

use std::collections::{BTreeMap, BTreeSet};

use address::{add_wrong_entries, by_address, by_first_start, by_old_name, by_row, by_swap};
use cluster_ids::by_ids;
use founded::by_versions;

use super::prelude::*;
use crate::{
    facts::{address_of, host_of},
    parse::etcdctl::Status,
};

/// Messages of starts that conflict with the cluster's member list, each with its reason.
const REFUSED: &[(MessageId, &str)] = &[
    (emptied::BOOTSTRAPPED, EMPTIED),
    (
        msg::START_DISCOVERY_REGISTERED,
        "the discovery service already knows this name, but the data directory is empty",
    ),
    (emptied::MEMBER_COUNT, "its initial cluster does not match the members of the cluster"),
    (msg::START_NAMES_TWICE, "two members in its initial cluster have the same name"),
    (msg::START_NOT_LISTED, "its own data does not name it as a member"),
];
/// The start failures that a correct member list fixes.
const UNEQUAL: &[MessageId] = &[emptied::MEMBER_COUNT, msg::START_NAMES_TWICE];
const EMPTIED: &str = "its data directory is empty, but the cluster already knows this member";

/// Peer URLs that differ from the cluster's. Failed name lookups are a different fault and are
/// excluded.
const OTHER_URLS: Lines = Lines {
    worded: &[Line {
        messages: &[msg::START_PEER_URLS],
        but: &["lookup ", "no such host", "server misbehaving", "i/o timeout", "failed to resolve"],
        ..LINE
    }],
    ..LINES
};

/// Peers that reach a different member ID than they expect: two members share an address, or a
/// member returned with a new ID. The line does not show which ID is right.
const OTHER_IDS: Lines = Lines {
    // A removed member also sees the ID of its replacement at its address.
    worded: &[Line {
        messages: &[msg::PEER_ID_MISMATCH],
        without: &[msg::PEER_SAYS_REMOVED],
        ..LINE
    }],
    course: Course::StopsLater,
    ..LINES
};

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let mut drafts = refused_starts(facts);
    // Without enough data for a quorum no setting helps and no member can be replaced:
    // `quorum.lost` reports that.
    if let Some((gone, _)) = emptied::without_quorum(facts) {
        drafts.retain(|draft| !gone.iter().any(|emptied| draft.members.contains(&emptied.member)));
        if drafts.is_empty() {
            return RuleResult::Pass;
        }
    }
    for draft in
        drafts.iter_mut().filter(|draft| draft.members.iter().any(|at| facts.is_non_member(*at)))
    {
        draft.at_most(Severity::Warning);
    }
    drafts.iter_mut().for_each(|draft| add_wrong_row(facts, draft));
    drafts.extend(
        by_ids(facts)
            .into_iter()
            .chain(by_copy(facts))
            .chain(by_swap(facts))
            .chain(by_old_name(facts)),
    );
    if drafts.is_empty() {
        drafts.extend(
            by_row(facts)
                .into_iter()
                .chain(by_split(facts))
                .chain(by_first_start(facts))
                .chain(by_versions(facts)),
        );
    }
    let mut mismatches = facts.sightings(msg::PEER_ID_MISMATCH);
    let are_replayed =
        mismatches.all(|(log, seen)| present::is_of_replayed_member(facts, log, seen));
    if drafts.is_empty() && !are_replayed {
        drafts = OTHER_IDS.search(facts);
        let pairs = unequal_ids(facts);
        for draft in &mut drafts {
            draft
                .at_most(Severity::Warning)
                .demote_members_to_observers("peer-ids", "peer-ids-over");
            if let [(own, other)] = pairs.as_slice() {
                draft
                    .reword_active("two-ids")
                    .value("own-id", own.escaped())
                    .value("other-id", other.escaped());
            }
        }
    }
    for draft in drafts.iter_mut().filter(|draft| draft.has_variant("ids")) {
        add_cluster_state_fix(facts, draft);
    }
    setups::add_outliers(facts, &mut drafts);
    if drafts.is_empty() {
        add_for_remaining_members(facts, &mut drafts, by_address);
    }
    if drafts.is_empty() {
        drafts.extend(by_leaders(facts));
    }
    RuleResult::from_logs(facts, drafts)
}

/// Starts that the cluster refused, each with its reason.
fn refused_starts(facts: &Facts) -> Vec<FindingBuilder> {
    let gone = emptied::members(facts);
    let mut drafts = Vec::new();
    for (id, reason) in REFUSED {
        for mut draft in (Lines { messages: std::slice::from_ref(id), ..LINES }).search(facts) {
            let is_gone = gone.iter().any(|emptied| draft.members.contains(&emptied.member));
            if *id == emptied::BOOTSTRAPPED || *id == emptied::MEMBER_COUNT && is_gone {
                draft.value("reason", EMPTIED).value("wiped", "");
                setups::add_earlier_data_dir(facts, &mut draft);
            } else {
                draft
                    .value("reason", reason)
                    .values
                    .extend(UNEQUAL.contains(id).then(|| ("unequal", String::new())));
            }
            add_address_change(facts, &mut draft);
            drafts.push(draft);
        }
    }
    // Report one reason per start: for differing lists, 3.5 logs both the difference and a peer URL
    // error.
    let mut by_urls = OTHER_URLS.search(facts);
    by_urls.retain(|draft| {
        !drafts.iter().any(|existing: &FindingBuilder| {
            existing.members == draft.members && existing.other_hosts == draft.other_hosts
        })
    });
    for draft in &mut by_urls {
        draft
            .value("reason", "its peer address is not the one that the cluster knows")
            .value("unequal", "");
    }
    drafts.extend(by_urls);
    drafts
}

/// Names the row of the member list that has a wrong URL for a refused member.
fn add_wrong_row(facts: &Facts, draft: &mut FindingBuilder) {
    if draft.is_over() || !draft.values.contains_key("unequal") {
        return;
    }
    draft.value(defining_lines::REFUSED_SETTINGS, "--initial-cluster");
    let added = added_members::wrongly_added(facts).filter(|it| draft.members == [it.member]);
    let Some(added) = added else { return add_wrong_entries(facts, draft) };
    draft.values.remove("unequal");
    draft.reword("added-wrongly").confirm([Evidence::of(added.quote.clone())]).harms(Harm::Slow);
    draft
        .value(defining_lines::REFUSED_SETTINGS, "--initial-advertise-peer-urls")
        .value("added-id", format!("{:x}", added.listed_id))
        .value("old-url", added.listed_url.escaped())
        .value("new-url", text::escape(added.own_url));
}

/// Returns the distinct pairs of the actual and the expected member ID at an address.
fn unequal_ids(facts: &Facts) -> Vec<(Untrusted, Untrusted)> {
    let pairs = facts.sightings(msg::PEER_ID_MISMATCH).flat_map(|(_, seen)| &seen.mismatched_ids);
    pairs.cloned().collect::<BTreeSet<_>>().into_iter().collect()
}

const STATE: &str = "initial-cluster-state";

/// Whether members that should have joined bootstrapped their own cluster with state `new`. The
/// others then list an unstarted member.
fn bootstrapped_instead_of_joining(facts: &Facts, odd: &BTreeSet<MemberIndex>) -> bool {
    let is_new = |at: &MemberIndex| facts.flag_of(*at, STATE).is_some_and(|state| *state == *"new");
    let is_awaited = facts
        .members
        .iter()
        .any(|member| member.started.as_ref().is_some_and(|started| !started.value));
    is_awaited && !odd.is_empty() && odd.iter().all(is_new)
}

/// Adds the correct `--initial-cluster-state` for members that bootstrapped instead of joining.
fn add_cluster_state_fix(facts: &Facts, draft: &mut FindingBuilder) {
    if bootstrapped_instead_of_joining(facts, &draft.members.iter().copied().collect()) {
        draft
            .value("setting", format!("--{STATE}=new"))
            .value("theirs", "existing")
            .value("formed", "yes");
    }
}

/// Adds a host's old and new address, if the lines of a failed start name them.
fn add_address_change(facts: &Facts, draft: &mut FindingBuilder) {
    let hosts: Vec<Untrusted> =
        draft.members.iter().map(|at| facts.key(*at)).chain(draft.other_hosts.clone()).collect();
    let Some((old, new)) = draft.lines().find_map(|line| parse_address_change(line, &hosts)) else {
        return;
    };
    let word = |url: &str| Untrusted::from(url).escaped().to_string();
    let old_host = host_of(address_of(&old)).to_owned();
    draft.value("moved-away", "yes").value("old", word(&old_host)).reword_active("moved");
    let Some(new) = new else { return };
    let new_host = host_of(address_of(&new)).to_owned();
    draft.value("new", word(&new_host));
    // An address of the other IP family is not a new address; the host already had it.
    if old_host.contains(':') == new_host.contains(':') {
        draft.value("new-url", word(&new));
    }
}

/// Parses the old and new peer URL from the k3s or RKE2 error that lists the found members and the
/// expected entry (`ETCD.Test`, pkg/etcd/etcd.go). Older releases omit scheme and port. If the line
/// is truncated, the member is found by its name, which starts with the host name.
fn parse_address_change(line: &str, hosts: &[Untrusted]) -> Option<(String, Option<String>)> {
    let (_, found) = line.split_once("Found [")?;
    let (found, wanted) = found.split_once("], expect: ").unwrap_or((found, ""));
    let wanted = wanted
        .split(['"', ' '])
        .next()
        .filter(|wanted| !wanted.ends_with('…'))
        .and_then(|row| row.split_once('='));
    let is_of_host = |name: &str| {
        hosts.iter().any(|host| name.strip_prefix(host.raw()).is_some_and(|id| id.starts_with('-')))
    };
    let is_own = |name: &str| wanted.map_or_else(|| is_of_host(name), |(own, _)| own == name);
    let mut rows =
        found.split(' ').filter(|row| !row.ends_with('…')).filter_map(|row| row.split_once('='));
    let (_, old) = rows.find(|(name, _)| is_own(name))?;
    let whole = |new: &str| {
        if new.contains("://") {
            new.to_owned()
        } else {
            old.replace(host_of(address_of(old)), new)
        }
    };
    Some((old.to_owned(), wanted.map(|(_, new)| whole(new))))
}

/// Reports a member that runs on a copy of another's data, and so votes and acknowledges under that
/// member's ID.
fn by_copy(facts: &Facts) -> Option<FindingBuilder> {
    // Two members with one address also cause ID mismatches.
    if facts.doubled_member().is_some() {
        return None;
    }
    let copy = facts.copied_data().find(|copy| is_fresh(facts, copy.log, &copy.sighting.last))?;
    let seen = copy.sighting;
    // A member that exited at once because its copy is old acknowledges nothing.
    let has_stopped = final_exit(facts, copy.member).is_some();
    let (variant, harm) = if has_stopped { ("clone", Harm::None) } else { ("copy", Harm::Data) };
    let mut draft = FindingBuilder::new(variant, line_of(facts, copy.log, &seen.last));
    draft
        .for_members([copy.member])
        .harms(harm)
        .time_range(moment(&seen.first), moment(&seen.last));
    draft.value("other", facts.key(copy.original).escaped()).value("copied", "yes");
    Some(draft)
}

/// Reports members that became separate single-member clusters, because a snapshot was restored on
/// each host on its own. All are healthy, but writes are not replicated.
fn by_split(facts: &Facts) -> Option<FindingBuilder> {
    let alone: Vec<(MemberIndex, &Quote)> = facts
        .sole_members()
        .into_iter()
        .filter_map(|(id, quote)| {
            Some((facts.members.iter().position(|member| member.id == Some(id))?, quote))
        })
        .collect();
    // Their logs must show that they shared a cluster before.
    let clusters = |at: MemberIndex| {
        facts
            .logs
            .iter()
            .filter(move |log| log.member == Some(at))
            .flat_map(|log| &log.log.clusters)
    };
    let is_parted = |at: MemberIndex| {
        alone.iter().any(|(other, _)| {
            *other != at && clusters(at).any(|id| clusters(*other).any(|c| c == id))
        })
    };
    let parted: Vec<_> =
        alone.iter().filter(|(at, _)| clusters(*at).count() > 1 && is_parted(*at)).collect();
    if parted.len() < 2 {
        return None;
    }
    let mut draft = FindingBuilder::from_lines(
        "split",
        parted.iter().map(|(at, quote)| member_evidence(facts, *at, quote)),
    )?;
    draft.for_members(parted.iter().map(|(at, _)| *at)).harms(Harm::Data).value("split", "yes");
    Some(draft)
}

/// Reports two leaders of one term in one status output. Raft allows one leader per term, so they
/// belong to two clusters. Repeated hosts are ignored: some platforms run two clusters on the same
/// hosts.
fn by_leaders(facts: &Facts) -> Option<FindingBuilder> {
    let lines: BTreeSet<(&str, u64)> =
        facts.statuses.iter().map(|(_, status)| line_and_path(status)).collect();
    let is_one_answer = |a: (&str, u64), b: (&str, u64)| {
        a.0 == b.0 && (a.1..=b.1).all(|line| lines.contains(&(a.0, line)))
    };
    let leads = |status: &&(MemberIndex, Known<Status>)| status.1.value.is_leader == Some(true);
    let leaders: Vec<_> = facts.statuses.iter().filter(leads).collect();
    let pairs = leaders.iter().flat_map(|a| leaders.iter().map(move |b| (a, b)));
    let ((one, first), (other, second)) = pairs.into_iter().find(|((one, a), (other, b))| {
        let (x, y) = (line_and_path(a), line_and_path(b));
        let is_distinct =
            one != other && a.value.member_id.zip(b.value.member_id).is_some_and(|(a, b)| a != b);
        is_distinct
            && a.value.term.is_some()
            && a.value.term == b.value.term
            && x <= y
            && is_one_answer(x, y)
    })?;
    let host = |status: &Known<Status>| host_of(address_of(status.value.endpoint.raw())).to_owned();
    let hosts: BTreeMap<MemberIndex, String> =
        facts.statuses.iter().map(|(at, status)| (*at, host(status))).collect();
    let is_twice = |host: &String| hosts.values().filter(|other| *other == host).count() > 1;
    if hosts.values().any(is_twice) {
        return None;
    }
    let mut draft = FindingBuilder::new("leaders", member_evidence(facts, *one, &first.quote));
    draft
        .show([member_evidence(facts, *other, &second.quote)])
        .value("term", first.value.term.unwrap_or_default());
    draft.value("leaders", list(&[facts.key(*one), facts.key(*other)]));
    draft.seen_by = vec![*one, *other];
    Some(draft)
}

fn line_and_path(status: &Known<Status>) -> (&str, u64) {
    let place = status.quote.citation();
    (place.path(), place.line())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_address_change_from_complete_and_truncated_lines() {
        let moved = |line: &str| parse_address_change(line, &["srv-a".into()]);
        let both = |old: &str, new: &str| Some((old.to_owned(), Some(new.to_owned())));
        assert_eq!(
            moved(
                "Found [srv-b-1=https://10.0.0.2:2380 srv-a-2=https://10.0.0.1:2380], expect: srv-a-2=https://10.0.0.9:2380\""
            ),
            both("https://10.0.0.1:2380", "https://10.0.0.9:2380")
        );
        assert_eq!(
            moved("Found [srv-a-2=https://10.0.0.1:2380], expect: srv-a-2=10.0.0.9\""),
            both("https://10.0.0.1:2380", "https://10.0.0.9:2380")
        );
        let cut = "Found [srv-b-1=https://10.0.0.2:2380 srv-a-2=https://10.0.0.1:2380 srv-c-3=https://10.0…";
        assert_eq!(moved(cut), Some(("https://10.0.0.1:2380".to_owned(), None)));
        assert_eq!(
            moved("Found [srv-b-1=https://10.0.0.2:2380], expect: srv-a-2=https://10.0.0.1:2380\""),
            None
        );
        assert_eq!(moved("failed to find local ID in cluster members"), None);
    }
}
