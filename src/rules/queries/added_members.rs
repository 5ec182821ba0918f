//! Members that were added to the cluster but have not joined it, and their settings.

use crate::{
    facts::{address_of, is_local},
    rules::checks::prelude::*,
};

/// Whether a member list shows that none of these members has ever started. A log alone may only
/// lack the lines of their start.
pub(in crate::rules) fn are_all_awaited(facts: &Facts, members: &[MemberIndex]) -> bool {
    let is_awaited = |at: &MemberIndex| {
        let started = facts.member(*at).and_then(|member| member.started.as_ref());
        started.is_some_and(|known| !known.value) && !shows_a_start(facts, *at)
    };
    facts.listed && !members.is_empty() && members.iter().all(is_awaited)
}

/// Whether a member runs or has run. A list that calls it unstarted is then from before its start.
fn shows_a_start(facts: &Facts, at: MemberIndex) -> bool {
    let was_seen = |id: u64| {
        facts.was_listed_as_started(id)
            || facts.sightings(msg::PEER_ACTIVE).any(|(_, seen)| seen.peer_id() == Some(id))
    };
    facts.is_running(at)
        || facts.answers_of(at).any(|answer| answer.is_answer())
        || facts.member(at).and_then(|member| member.id).is_some_and(was_seen)
}

/// A member whose start is refused, and the row of the member list that was meant for it.
pub(in crate::rules) struct WronglyAdded<'f> {
    pub(in crate::rules) member: MemberIndex,
    /// The URL that the member advertises.
    pub(in crate::rules) own_url: &'f str,
    /// The row, which counts as a member that never started.
    pub(in crate::rules) row: MemberIndex,
    pub(in crate::rules) listed_id: u64,
    pub(in crate::rules) listed_url: &'f Untrusted,
    pub(in crate::rules) quote: &'f Quote,
}

/// Returns the member whose `--initial-cluster` differs from the member list only in its own URL.
/// Without a quorum the list cannot be corrected, so the cluster must serve.
pub(in crate::rules) fn wrongly_added(facts: &Facts) -> Option<WronglyAdded<'_>> {
    facts.sightings(msg::START_PEER_URLS).filter(|_| facts.is_served()).find_map(|(log, _)| {
        let member = log.member?;
        let own_url = setting(facts, member, "initial-advertise-peer-urls")?;
        let entries = setting(facts, member, "initial-cluster")?.split(',');
        let expected: Vec<&str> = entries.filter_map(|it| Some(it.split_once('=')?.1)).collect();
        let is_expected = |urls: &[Untrusted]| {
            urls.iter().any(|url| url.raw() != own_url && expected.contains(&url.raw()))
        };
        let mut others = facts.listed_peers().filter(|(_, urls, _)| !is_expected(urls));
        let (Some((listed_id, [listed_url], quote)), None) = (others.next(), others.next()) else {
            return None;
        };
        let row = facts.members.iter().position(|it| it.id == Some(listed_id))?;
        let has_started = facts.member(row)?.started.as_ref().is_none_or(|known| known.value);
        let is_only_difference =
            facts.listed_peers().count() == expected.len() && listed_url.raw() != own_url;
        (is_only_difference && !has_started && listens_at(facts, member, own_url))
            .then_some(WronglyAdded { member, own_url, row, listed_id, listed_url, quote })
    })
}

/// The differences between a new member's `--initial-cluster` and the member list.
pub(in crate::rules) struct WrongList {
    /// Entries that belong to no member.
    pub(in crate::rules) surplus: Vec<Untrusted>,
    /// The entries of the members that it lacks.
    pub(in crate::rules) missing: Vec<Untrusted>,
    /// The value that matches the member list.
    pub(in crate::rules) right: Untrusted,
}

/// Compares the lists for a member that was added with its own URL and has never started. One that
/// has run before must not join again without its data.
pub(in crate::rules) fn wrong_list(facts: &Facts, at: MemberIndex) -> Option<WrongList> {
    let member = facts.member(at).filter(|_| facts.is_served())?;
    member.started.as_ref().filter(|started| !started.value)?;
    let own_url = setting(facts, at, "initial-advertise-peer-urls")?;
    facts.listed_peers().find(|(id, urls, _)| {
        Some(*id) == member.id && urls.iter().any(|url| url.raw() == own_url)
    })?;
    let mut surplus: Vec<&str> = setting(facts, at, "initial-cluster")?.split(',').collect();
    let (mut right, mut missing) = (Vec::new(), Vec::new());
    for (id, urls, _) in facts.listed_peers() {
        for url in urls {
            let end = format!("={}", url.raw());
            if let Some(found) = surplus.iter().position(|entry| entry.ends_with(&end)) {
                right.push(surplus.remove(found).to_owned());
            } else {
                let name = facts.members.iter().find(|it| it.id == Some(id))?.name.as_ref()?;
                let entry = format!("{}{end}", name.raw());
                missing.push(Untrusted::from(entry.as_str()));
                right.push(entry);
            }
        }
    }
    let surplus: Vec<Untrusted> = surplus.into_iter().map(Untrusted::from).collect();
    let right = Untrusted::new(right.join(","));
    (!surplus.is_empty() || !missing.is_empty()).then_some(WrongList { surplus, missing, right })
}

fn setting<'f>(facts: &'f Facts, at: MemberIndex, flag: &str) -> Option<&'f str> {
    let described = facts.instance(at).and_then(|instance| instance.next_start.value(flag));
    let logged = || facts.setups.iter().find(|setup| setup.member == Some(at))?.value(flag);
    described.or_else(|| facts.flag_of(at, flag)).map(Untrusted::raw).or_else(logged)
}

/// Whether a member listens at a URL that others can reach. etcd binds it before it compares the
/// lists, so the address is that of its host.
fn listens_at(facts: &Facts, at: MemberIndex, url: &str) -> bool {
    let on_all = url.rsplit_once(':').map(|(_, port)| format!("0.0.0.0:{port}"));
    let mut urls = setting(facts, at, "listen-peer-urls").unwrap_or_default().split(',');
    !is_local(address_of(url))
        && urls.any(|own| own == url || Some(address_of(own)) == on_all.as_deref())
}
