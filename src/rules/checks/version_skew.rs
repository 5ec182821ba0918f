//! `version.skew`: a program's version does not fit the cluster's, so it ends or its peers refuse
//! it.

use std::collections::{BTreeMap, BTreeSet};

use super::prelude::*;
use crate::catalog::application_errors::NO_V2_API;
use crate::words::ITEM_SEPARATOR;

/// The page variant for leftover v2 API data.
const V2_DATA: &str = "v2-data";

/// Messages of members that reject a peer, or are rejected, because of a version.
const BY_PEERS: Lines =
    Lines { messages: &[msg::PEER_VERSION_INCOMPATIBLE], course: Course::StopsLater, ..LINES };

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let mut drafts = lines::VERSION_SKEW.search(facts);
    drafts.iter_mut().filter(|draft| draft.has_variant(V2_DATA)).for_each(|draft| {
        draft.value(V2_DATA, "");
    });
    for draft in drafts.iter_mut().filter(|draft| draft.has_variant("active")) {
        let versions = draft.lines().find_map(versions).map(|versions| versions.map(str::to_owned));
        versions.into_iter().for_each(|[own, agreed]| add_versions(facts, draft, &own, &agreed));
    }
    if drafts.is_empty() {
        add_for_remaining_members(facts, &mut drafts, by_last_start);
    }
    if drafts.is_empty() {
        // Both sides of a rejected link log these lines, and they do not show which version is
        // wrong.
        drafts = BY_PEERS.search(facts);
        drafts
            .iter_mut()
            .for_each(|draft| draft.demote_members_to_observers("peers", "peers-over"));
    }
    if drafts.is_empty() {
        drafts.extend(by_service(facts).or_else(|| by_client(facts)).or_else(|| mixed(facts)));
    }
    RuleResult::from_logs(facts, drafts)
}

/// Parses the member's and the cluster's version from
/// `current version: 3.3.25 is lower than determined cluster version: 3.4`, or from the fields of
/// 3.4 and later.
fn versions(line: &str) -> Option<[&str; 2]> {
    let version_after = |names: [&str; 2]| {
        let (_, rest) = names.iter().find_map(|name| line.split_once(name))?;
        let version = rest.trim_start_matches(['"', ':', '\\', ' ']);
        let end = version.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(version.len());
        version
            .get(..end)
            .map(|version| version.trim_end_matches('.'))
            .filter(|version| !version.is_empty())
    };
    let own = version_after(["current version:", "current-server-version"])?;
    Some([own, version_after(["determined cluster version:", "determined-cluster-version"])?])
}

/// Names both versions, and the one to install: that of the other members where they have one in
/// common.
fn add_versions(facts: &Facts, draft: &mut FindingBuilder, own: &str, agreed: &str) {
    let others = facts.expected().filter(|at| !draft.members.contains(at));
    let other_versions: BTreeSet<&Untrusted> =
        others.filter_map(|at| facts.member(at)?.version.as_ref()).collect();
    let other_version = other_versions
        .first()
        .filter(|_| other_versions.len() == 1)
        .map(|only| only.escaped().to_string());
    draft
        .value("own", own)
        .value("agreed", agreed)
        .value("theirs", other_version.unwrap_or_else(|| agreed.to_owned()));
    draft.reword_active("older");
}

/// A client that speaks the API of etcd 2: off since 3.4 unless `--enable-v2` is given, and gone in
/// 3.6.
fn by_client(facts: &Facts) -> Option<FindingBuilder> {
    let (log, sighting) = facts.sightings(msg::CLIENT_API_ABSENT).next()?;
    let mut draft = FindingBuilder::new("api", line_of(facts, log, &sighting.last));
    draft.harms(Harm::None).counted(sighting.count);
    Some(draft)
}

/// Reports a service that gets status 404 from the v2 API, if the member on its host does not serve
/// that API. Otherwise the status means a missing key.
fn by_service(facts: &Facts) -> Option<FindingBuilder> {
    let mut draft = applications::draft(facts, "api", |error| error.text == NO_V2_API)?;
    let at = *draft.seen_by.first()?;
    let version = facts.member(at)?.version.as_ref()?.raw();
    let is_on_by_default = text::starts_with_any(version, &["2.", "3.0.", "3.1.", "3.2.", "3.3."]);
    let setting = || facts.running_setting(at, "enable-v2");
    if setting().on().is_some() || is_on_by_default && setting().set().is_none() {
        return None;
    }
    if is_on_by_default || text::starts_with_any(version, &["3.4.", "3.5."]) {
        let line = setting().set().map(|it| member_evidence(facts, at, &it.quote));
        draft.reword("v2-off").for_members([at]).show(line);
    }
    Some(draft)
}

/// Reports a stopped member that was just started with a version older than the cluster version.
/// etcd exits in that case (`mustDetectDowngrade`, `cluster.go` of 2.1 to 3.7), but the error may
/// be missing if it does not go to the journal.
fn by_last_start(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    let agreed = facts.cluster_version.as_ref()?;
    let member = facts.member(at).filter(|member| member.expected && member.runs.is_none())?;
    let still = member.not_running.as_ref().filter(|_| facts.healthy_answer(at).is_none())?;
    let own = facts.logs.iter().filter(|log| log.member == Some(at));
    let starts = own.flat_map(|log| {
        log.log.sightings().filter(|s| STARTS.contains(&s.message.id)).map(move |s| (log, &s.last))
    });
    let (log, start) = starts.reduce(|a, b| if a.1.is_before(b.1) { b } else { a })?;
    let version = log.log.start.version.as_ref().filter(|_| is_collected_soon(facts, start))?;
    if release(version)? >= release(&agreed.value)? {
        return None;
    }
    let mut draft = FindingBuilder::new("active", line_of(facts, log, start));
    draft.show([
        Evidence::of(agreed.quote.clone()).note("the version of the cluster"),
        member_evidence(facts, at, still),
    ]);
    draft.for_members([at]).harms(Harm::Missing).time_range(moment(start), moment(start));
    add_versions(
        facts,
        &mut draft,
        &version.escaped().to_string(),
        &agreed.value.escaped().to_string(),
    );
    Some(draft)
}

/// Parses the major and minor version numbers.
fn release(version: &Untrusted) -> Option<(u32, u32)> {
    let mut numbers = version.raw().split('.').map(|number| number.parse::<u32>().ok());
    Some((numbers.next()??, numbers.next()??))
}

/// `3.5` of `3.5.16`.
fn minor(version: &Untrusted) -> &str {
    version
        .raw()
        .match_indices('.')
        .nth(1)
        .and_then(|(at, _)| version.raw().get(..at))
        .unwrap_or(version.raw())
}

/// Members that answered with different versions: a note where only patch levels differ. Different
/// minor versions are the middle of an upgrade, which should not last: features and checks of the
/// newer one stay off.
fn mixed(facts: &Facts) -> Option<FindingBuilder> {
    let answered: BTreeMap<MemberIndex, (&Untrusted, &Quote)> = facts
        .statuses
        .iter()
        .filter(|(at, _)| facts.member(*at).is_some_and(|member| member.expected))
        .filter_map(|(at, status)| Some((*at, (status.value.version.as_ref()?, &status.quote))))
        .collect();
    let all = answered.len();
    let mut by_version: BTreeMap<&Untrusted, (Vec<MemberIndex>, &Quote)> = BTreeMap::new();
    for (at, (version, quote)) in answered {
        by_version.entry(version).or_insert((Vec::new(), quote)).0.push(at);
    }
    // All responses can come from one host's command, so attribute each to the member that gave it.
    let shown = by_version
        .values()
        .map(|(members, quote)| member_evidence(facts, members.first().copied(), quote));
    let mut note = FindingBuilder::from_lines("mixed", shown.filter(|_| by_version.len() > 1))?;
    let minors: BTreeSet<&str> = by_version.keys().map(|version| minor(version)).collect();
    note.harms(Harm::None).at_most(if minors.len() > 1 {
        Severity::Warning
    } else {
        Severity::Info
    });
    let version_groups = by_version.iter().map(|(version, (members, _))| {
        let members: Vec<String> =
            members.iter().map(|at| facts.key(*at).escaped().to_string()).collect();
        format!("{} ({})", version.escaped(), members.join(", "))
    });
    note.value("versions", version_groups.collect::<Vec<_>>().join(&ITEM_SEPARATOR.to_string()));
    // Name the minority: the upgrade has just begun with these members, or has not reached them.
    let few =
        by_version.values().map(|(members, _)| members).filter(|members| members.len() * 2 < all);
    note.for_members(few.flatten().copied());
    Some(note)
}
