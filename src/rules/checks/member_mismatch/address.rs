//! Members that are not at the address their peers expect: a wrong member list entry, a changed
//! address, or swapped addresses or disks.

use std::{cmp::Ordering, net::IpAddr};

use super::cluster_ids::{MAX_CURRENT_FAULT_AGE, MIN_SERVING_TIME};
use crate::{
    address::is_loopback,
    facts::{MemberSetup, Port, address_of, host_of},
    parse::{log::When, logbook::ReasonLines},
    rules::checks::prelude::*,
    state::inspection::settings::listeners,
};

/// The host of a URL.
fn url_host(url: &Untrusted) -> &str {
    host_of(address_of(url.raw()))
}

/// Reports a member list entry whose host is unreachable and not in the member's own settings: a
/// typo in `member update` or `member add`. The member takes part only through the connections that
/// it opens itself.
pub(super) fn by_row(facts: &Facts) -> Option<FindingBuilder> {
    facts.listed_peers().find_map(|(id, urls, row)| {
        let at = facts.members.iter().position(|member| member.id == Some(id))?;
        let flags = facts.flags_of(Some(at))?;
        let listens = flags.value.value("listen-peer-urls");
        let own: Vec<&str> = flags
            .value
            .peer_urls
            .iter()
            .map(url_host)
            .chain(listens.iter().flat_map(|urls| hosts(urls.raw())))
            .collect();
        let is_fixed = |host: &&str| host.parse::<IpAddr>().is_ok_and(|ip| !ip.is_unspecified());
        let [url] = urls else { return None };
        if own.is_empty()
            || !own.iter().all(is_fixed)
            || !is_fixed(&url_host(url))
            || own.contains(&url_host(url))
        {
            return None;
        }
        let in_vain = facts.logs.iter().filter(|log| log.member != Some(at)).flat_map(|log| {
            let of_peer = log
                .log
                .sightings()
                .filter(|s| s.peer_id() == Some(id) && s.message.class == Class::PeerDown);
            of_peer
                .filter(|s| s.last.quote.excerpt().raw().contains(url_host(url)))
                .map(move |s| line_of(facts, log, &s.last))
        });
        let in_vain: Vec<Evidence> = in_vain.take(3).collect();
        // If the peers log no errors, they may reach it through NAT.
        let others = facts.logs.iter().any(|log| log.member.is_some_and(|other| other != at));
        if in_vain.is_empty() && others {
            return None;
        }
        let new = flags.value.peer_urls.first()?;
        let mut draft = FindingBuilder::new("row", Evidence::of(row.clone()));
        draft
            .show([member_evidence(facts, Some(at), &flags.quote)])
            .uncertain_if(in_vain.is_empty())
            .show(in_vain);
        draft.for_members([at]).harms(Harm::Slow).at_most(Severity::Warning);
        draft.value("row", "yes").value("new-url", new.escaped()).value("old-url", url.escaped());
        Some(draft)
    })
}

/// Reports a single-member cluster with the default peer URL whose settings name several members
/// and a network address. etcd was started before it was configured, and reads those settings only
/// for a new cluster.
pub(super) fn by_first_start(facts: &Facts) -> Option<FindingBuilder> {
    let mut listed = facts.listed_peers();
    let (id, urls, row) = listed.next().filter(|_| listed.next().is_none())?;
    let is_inside = |url: &str| is_loopback(address_of(url));
    let at = facts.members.iter().position(|member| member.id == Some(id))?;
    let member = facts.member(at)?;
    let is_member_setup = |setup: &&MemberSetup| {
        let is_named = setup
            .value("name")
            .zip(member.name.as_ref())
            .is_some_and(|(name, own)| name == own.raw());
        is_named || setup.member == Some(at)
    };
    let setup = facts.setups.iter().find(is_member_setup)?;
    let is_for_others =
        setup.cluster()?.len() > 1 && !setup.advertised()?.into_iter().any(is_inside);
    if !is_for_others || urls.is_empty() || !urls.iter().all(|url| is_inside(url.raw())) {
        return None;
    }
    let mut draft = FindingBuilder::new("alone", Evidence::of(row.clone()));
    draft
        .show(setup.quote("initial-cluster").map(|quote| member_evidence(facts, at, quote)))
        .for_members([at])
        .harms(Harm::Untold);
    draft.at_most(Severity::Warning).value("alone", "yes");
    Some(draft)
}

fn hosts(urls: &str) -> impl Iterator<Item = &str> {
    urls.split(',').map(|url| host_of(address_of(url.trim())))
}

/// Reports two members that respond at each other's listed address. No data is lost.
pub(super) fn by_swap(facts: &Facts) -> Option<FindingBuilder> {
    let answers = facts.statuses.iter().filter_map(|(_, status)| {
        let asked = host_of(address_of(status.value.endpoint.raw()));
        let (own, there) = (status.value.member_id?, facts.listed_at(asked)?);
        (own != there && facts.is_listed(own)).then_some((own, there, &status.quote))
    });
    let answers: Vec<(u64, u64, &Quote)> = answers.collect();
    let (one, other, first) = *answers
        .iter()
        .find(|(one, other, _)| answers.iter().any(|(a, b, _)| (a, b) == (other, one)))?;
    let second = answers.iter().find(|(a, b, _)| (*a, *b) == (other, one))?.2;
    let of_id = |id: u64| facts.members.iter().position(|member| member.id == Some(id));
    let variant = match [one, other].iter().find_map(|id| has_other_disk(facts, *id, of_id(*id)?)) {
        Some(true) => "swapped-disks",
        Some(false) => "swapped",
        None => "swapped-something",
    };
    let mut draft = FindingBuilder::new(variant, Evidence::of(first.clone()));
    draft
        .show([Evidence::of(second.clone())])
        .for_members([of_id(one)?, of_id(other)?])
        .harms(Harm::None)
        .value(variant, "yes");
    Some(draft)
}

/// Whether the host runs on another member's disk: its settings give a different address than the
/// member list has for the ID on the disk. With swapped addresses, settings and disk still match.
fn has_other_disk(facts: &Facts, id: u64, at: MemberIndex) -> Option<bool> {
    let flags = &facts.flags_of(Some(at))?.value;
    let (_, own) =
        flags.initial_cluster.iter().find(|(name, _)| Some(name) == flags.name.as_ref())?;
    Some(facts.listed_at(host_of(address_of(own.raw()))) != Some(id))
}

/// Reports a member whose host has a new address while its name still resolves to the old one.
pub(super) fn by_old_name(facts: &Facts) -> Option<FindingBuilder> {
    let unreached = peer_complaints::with_reason(
        facts,
        &[Reason::DialTimeout, Reason::NoRoute, Reason::Refused],
    );
    let found: Vec<_> = unreached
        .iter()
        .filter_map(|complaint| Some((complaint, complaint.old_address(facts)?)))
        .collect();
    let (first, (old, new)) = found.first()?;
    let Some(Party::Member(at)) = first.target else { return None };
    let mut draft = FindingBuilder::from_lines(
        "old-name",
        found.iter().take(3).map(|(complaint, _)| line_of(facts, complaint.log, complaint.last)),
    )?;
    draft
        .for_members([at])
        .harms(Harm::None)
        .at_most(Severity::Warning)
        .counted(found.iter().map(|(complaint, _)| complaint.count).sum());
    draft.value("old", old).value("new", new).value("old-name", "yes");
    draft.seen_by = found.iter().filter_map(|(complaint, _)| complaint.log.member).collect();
    let name = facts
        .member(at)?
        .peers
        .iter()
        .map(|url| host_of(address_of(url.raw())))
        .find(|host| host.parse::<IpAddr>().is_err());
    draft.values.extend(name.map(|name| ("peer-name", name.to_owned())));
    Some(draft)
}

/// Minimum number of refused connections; fewer can be chance.
const MIN_REFUSALS: u64 = 3;

/// Reports a healthy member whose listed peer address refuses connections. It takes part through
/// the streams that it opens itself.
pub(super) fn by_address(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    // `config.invalid` reports a member whose settings show the reason.
    if listeners::unheard(facts, at, Port::Peer).is_some() {
        return None;
    }
    let answer = facts.healthy_answer(at)?;
    let id = facts.member(at)?.id?;
    let own =
        facts.logs.iter().filter(|log| log.member == Some(at)).flat_map(|log| log.log.sightings());
    let serving =
        own.filter(|s| s.message.class == Class::Serving).flat_map(|s| [&s.first, &s.last]);
    // Logs without a time zone may be in different zones, so only absolute times are compared.
    let instant = |mark: &Mark| mark.when.filter(|when| when.instant().is_some());
    let serving = serving
        .filter_map(instant)
        .reduce(|a, b| if a.order_within(&b) == Some(Ordering::Less) { b } else { a })?;
    let refused =
        facts.logs.iter().filter(|log| log.member.is_some() && log.member != Some(at)).flat_map(
            |log| {
                let of_peer = log
                    .log
                    .sightings()
                    .filter(|s| s.peer_id() == Some(id) && s.message.class == Class::PeerDown);
                of_peer.filter_map(move |s| Some((log, s.reasons.get(&Reason::Refused)?)))
            },
        );
    // A member that was down and is back also caused refusals, so only current ones count.
    let is_present = |(log, refusals): &(&MemberLog, &ReasonLines)| {
        let since = |from: &When, to: &When| to.difference(from);
        let end = log.log.last.as_ref().and_then(|end| end.when);
        instant(&refusals.last).is_some_and(|last| {
            since(&serving, &last).is_some_and(|served| served >= MIN_SERVING_TIME)
                && end.is_some_and(|end| {
                    since(&last, &end).is_some_and(|gap| gap <= MAX_CURRENT_FAULT_AGE)
                })
        })
    };
    let seen: Vec<(&MemberLog, &ReasonLines)> = refused.filter(is_present).collect();
    let count = seen.iter().map(|(_, refusals)| refusals.count).sum::<u64>();
    let (_, refusals) = seen.first().filter(|_| count >= MIN_REFUSALS)?;
    let mut draft = FindingBuilder::from_lines(
        "address",
        seen.iter().take(5).map(|(log, s)| line_of(facts, log, &s.last)),
    )?;
    draft
        .show([member_evidence(facts, at, &answer.quote)])
        .for_members([at])
        .harms(Harm::None)
        .at_most(Severity::Warning);
    draft.counted(count).time_range(moment(&refusals.first), moment(&refusals.last));
    draft.seen_by = seen.iter().filter_map(|(log, _)| log.member).collect();
    draft.value("moved-away", "yes");
    // A configured address that no peer dials is the new one.
    let own = facts.flags_of(Some(at)).and_then(|flags| flags.value.peer_urls.first());
    let own = own.filter(|url| host_of(address_of(url.raw())).parse::<IpAddr>().is_ok());
    let is_looked_for =
        |host: &str| seen.iter().any(|(_, s)| s.last.quote.excerpt().raw().contains(host));
    if let Some(url) = own.filter(|url| !is_looked_for(host_of(address_of(url.raw())))) {
        draft.value("new-url", url.escaped());
    }
    Some(draft)
}

/// Names the entries by which a refused member's `--initial-cluster` differs from the member list.
pub(super) fn add_wrong_entries(facts: &Facts, draft: &mut FindingBuilder) {
    let (&[at], true) = (draft.members.as_slice(), draft.has_variant("active")) else { return };
    let Some(wrong) = added_members::wrong_list(facts, at) else { return };
    draft.values.remove("unequal");
    draft.reword("wrong-list").value("right-list", wrong.right.escaped());
    for (name, entries) in [("surplus-entries", wrong.surplus), ("missing-entries", wrong.missing)]
    {
        draft.values.extend((!entries.is_empty()).then(|| (name, list(&entries))));
    }
}
