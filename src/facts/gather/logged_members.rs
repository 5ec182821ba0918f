//! Infers the membership from a member's log if there is no member list, which cannot be fetched
//! without a leader.

use std::{cmp::Reverse, collections::BTreeSet};

use super::{FactsBuilder, MemberFact, hosts::has_ended};
use crate::{
    bundle::Quote,
    catalog::{MessageId, messages::Class, msg},
    facts::{
        Known, address_of, is_local,
        members::identity::{Claim, MemberRef},
    },
    parse::{
        etcdctl::{Answer, Quoted, hex_id},
        extract::Extract,
        logbook::Log,
    },
    sort::StableSort,
    text::Untrusted,
};

/// The messages logged by a member that was removed from the cluster.
const REMOVED: &[MessageId] = &[msg::PEER_SAYS_REMOVED, msg::DATA_DIR_MUST_GO];

/// Returns the loopback addresses that identify members. Several of them in one initial cluster or
/// log mean that all members share a machine. A single one could be any host's.
pub(super) fn identifying_loopback_urls(extract: &Extract) -> Vec<Untrusted> {
    let flags =
        extract.passages.iter().flat_map(|passage| &passage.flags).map(|quoted| &quoted.value);
    let flags = flags.chain(
        extract.passages.iter().flat_map(|passage| &passage.ps.etcd).map(|quoted| &quoted.value),
    );
    let mut places = Vec::new();
    for flags in flags {
        let cluster = among_several(flags.initial_cluster.iter().map(|(_, url)| url));
        if !cluster.is_empty() {
            places.extend(cluster);
            places.extend(flags.client_urls.iter().chain(&flags.peer_urls).cloned());
        }
    }
    for (_, log) in extract.logbook.logs() {
        let pairs =
            log.start.initial_cluster.iter().flat_map(|(cluster, _)| cluster.raw().split(','));
        let urls: Vec<Untrusted> =
            pairs.filter_map(|pair| pair.split_once('=')).map(|(_, url)| url.into()).collect();
        places.extend(among_several(urls.iter()));
        places.extend(among_several(log.membership.members().flat_map(|(_, urls, _)| urls)));
    }
    places
}

/// The loopback addresses among URLs, if there are several.
fn among_several<'a>(urls: impl Iterator<Item = &'a Untrusted>) -> Vec<Untrusted> {
    let mut local: Vec<Untrusted> =
        urls.filter(|url| is_local(address_of(url.raw()))).cloned().collect();
    local.stable_sort();
    local.dedup();
    if local.len() > 1 { local } else { Vec::new() }
}

/// Returns the loopback address and id of the local member, if the status answers show exactly one.
pub(super) fn local_member(answers: &[Quoted<Answer>]) -> Option<(Untrusted, u64)> {
    let statuses = answers.iter().filter_map(|answer| match &answer.value {
        Answer::EndpointStatus(status) => {
            Some((address_of(status.endpoint.raw()), status.member_id?))
        }
        _ => None,
    });
    let local_statuses: BTreeSet<(&str, u64)> =
        statuses.filter(|(address, _)| is_local(address)).collect();
    local_statuses
        .first()
        .filter(|_| local_statuses.len() == 1)
        .map(|(address, id)| ((*address).into(), *id))
}

impl FactsBuilder {
    /// Records the members in the newest log, unless a member list or a cluster-wide query names
    /// them.
    pub(super) fn enter_logged_members(&mut self) {
        let is_listed = self.listed.iter().take(2).any(|list| !list.is_empty())
            || self.endpoints_asked.iter().any(|(.., of_all)| *of_all);
        if is_listed {
            return;
        }
        let end = |log: &Log| {
            let (vague, date) = log.last.as_ref()?.when?.sort_key();
            Some((Reverse(vague), date))
        };
        let member_logs = self.logs.iter().filter_map(|(member, _, log)| Some(((*member)?, log)));
        // A removed member has an outdated view of the membership.
        let is_removed =
            |log: &Log| log.sightings().any(|sighting| REMOVED.contains(&sighting.message.id));
        let membership_logs =
            member_logs.filter(|(_, log)| !members_of(log).is_empty() && !is_removed(log));
        let Some((own, log)) = membership_logs.max_by_key(|(_, log)| end(log)) else { return };
        let (own_ids, logged_members, never) =
            (log.ids.clone(), members_of(log), never_connected(log));
        let is_last_word = has_ended(log)
            && logged_members.iter().all(|counted| own_ids.contains(&counted.id))
            && !has_peers(log);
        let mut list: Vec<(MemberRef, Quote)> = Vec::new();
        let mut awaited: Vec<(MemberRef, Quote)> = Vec::new();
        for LoggedMember { id, urls, quote } in logged_members {
            let peers =
                urls.into_iter().filter(|url| self.registry.identifies_member(url.raw())).collect();
            let member =
                self.registry.claim(Claim { id: hex_id(id.raw()), peers, ..Claim::default() });
            if own_ids.contains(&id) {
                list.push((own, quote));
                continue;
            }
            awaited.extend(
                member.zip(never.iter().find(|(of, _)| *of == id).map(|(_, added)| added.clone())),
            );
            list.extend(member.map(|member| (member, quote)));
        }
        // If at least as many endpoints were queried, use their answers even without ids. The
        // exception is a cluster that has grown: its initial members would take precedence and omit
        // the new one.
        let asked: Vec<(MemberRef, ())> =
            self.endpoints_asked.iter().map(|(member, ..)| (*member, ())).collect();
        let has_grown = (1..list.len()).contains(&self.registry.distinct(&self.listed[3]));
        // A single endpoint says nothing about other members. A log that counts only its own member
        // and ends with a crash is the last word on them.
        let is_alone = is_last_word
            && list.len() == 1
            && self.registry.distinct(&asked) == 1
            && self.listed[3].is_empty();
        if self.registry.distinct(&asked) >= list.len() && !has_grown && !is_alone {
            return;
        }
        // A member that was added later, has no log and was never reached has not started yet.
        let first = self.registry.distinct(&self.listed[3]);
        for (member, quote) in awaited.into_iter().filter(|_| has_grown) {
            let with_it: Vec<(MemberRef, Quote)> =
                self.listed[3].iter().cloned().chain([(member, quote.clone())]).collect();
            if self.registry.distinct(&with_it) > first {
                self.about.push((member, MemberFact::Started(Known { value: false, quote })));
            }
        }
        // Bare ids add nothing to an initial cluster of the same size, which has names.
        let has_names = list.iter().all(|(member, _)| self.registry.has_name_or_address(*member));
        if has_names || self.registry.distinct(&list) != self.registry.distinct(&self.listed[3]) {
            self.listed[2] = list;
        }
    }
}

/// A member as recorded in a log.
struct LoggedMember {
    id: Untrusted,
    urls: Vec<Untrusted>,
    quote: Quote,
}

/// Whether a log names a peer of its member.
fn has_peers(log: &Log) -> bool {
    log.sightings()
        .filter_map(|sighting| sighting.peer.as_ref())
        .any(|peer| !log.ids.contains(peer))
}

/// The members to which a log shows no connection, each with the line that added it.
fn never_connected(log: &Log) -> Vec<(Untrusted, Quote)> {
    let met: Vec<&Untrusted> = log
        .sightings()
        .filter(|s| s.message.class == Class::PeerUp)
        .filter_map(|s| s.peer.as_ref())
        .collect();
    let members = log.membership.members().filter(|(id, ..)| !met.contains(id));
    members.map(|(id, _, mark)| (id.clone(), mark.quote.clone())).collect()
}

/// Returns the voters in a log's last elections, including the writer, or else all members that the
/// log mentions.
fn members_of(log: &Log) -> Vec<LoggedMember> {
    let urls = |id: &Untrusted| log.membership.urls_of(id).to_vec();
    let mut voters: Vec<LoggedMember> = log
        .membership
        .voters()
        .map(|(id, mark)| LoggedMember {
            id: id.clone(),
            urls: urls(id),
            quote: mark.quote.clone(),
        })
        .collect();
    if let (Some(first), Some(own)) = (voters.first(), log.ids.first()) {
        let quote = first.quote.clone();
        voters.push(LoggedMember { id: own.clone(), urls: urls(own), quote });
        return voters;
    }
    let members = log.membership.members();
    members
        .map(|(id, urls, mark)| LoggedMember {
            id: id.clone(),
            urls: urls.to_vec(),
            quote: mark.quote.clone(),
        })
        .collect()
}
