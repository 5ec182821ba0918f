//! Member lists, and contradictions between lists or between the rows of one list.

use std::collections::{BTreeMap, BTreeSet};

use jiff::{SignedDuration, Timestamp};

use crate::{
    bundle::Quote,
    catalog::msg,
    facts::{Facts, Member, MemberIndex, address_of, host_of, is_local},
    parse::{
        etcdctl::{Answer, Quoted, hex_id},
        log::When,
    },
    text::Untrusted,
};

/// A member list as it was printed once.
#[derive(Clone, Debug)]
pub struct MemberList {
    rows: Vec<Row>,
    /// When it was asked for, where that is known.
    when: Option<When>,
    /// Whether all its addresses for clients are plain HTTP.
    is_plain_http: bool,
    /// Its first line.
    pub quote: Quote,
}

#[derive(Clone, Debug)]
struct Row {
    id: u64,
    name: Option<Untrusted>,
    peers: Vec<Untrusted>,
    clients: Vec<Untrusted>,
    is_learner: Option<bool>,
    quote: Quote,
}

/// Maximum time between two lists that should agree. Lists further apart may both have been
/// correct.
const MAX_LIST_GAP: SignedDuration = SignedDuration::from_mins(10);

impl MemberList {
    /// The list among the answers of one command, if there is one.
    pub(in crate::facts) fn of(answers: &[Quoted<Answer>], when: Option<When>) -> Option<Self> {
        let rows: Vec<Row> = answers
            .iter()
            .filter_map(|answer| match &answer.value {
                Answer::Member { id, name, peer_urls, client_urls, is_learner, .. } => Some(Row {
                    id: *id,
                    name: name.clone(),
                    peers: peer_urls.clone(),
                    clients: client_urls.clone(),
                    is_learner: *is_learner,
                    quote: answer.quote.clone(),
                }),
                _ => None,
            })
            .collect();
        let quote = rows.first()?.quote.clone();
        let urls = answers.iter().filter_map(|answer| match &answer.value {
            Answer::Member { client_urls, .. } => Some(client_urls),
            _ => None,
        });
        let mut urls = urls.flatten().peekable();
        let is_plain_http =
            urls.peek().is_some() && urls.all(|url| url.raw().starts_with("http://"));
        Some(Self { rows, when, is_plain_http, quote })
    }

    /// The row of a member.
    pub(in crate::facts) fn row_of(&self, id: u64) -> Option<&Quote> {
        self.rows.iter().find(|row| row.id == id).map(|row| &row.quote)
    }

    /// The row with a member's ID, else the only one with its peer address, else the only one with
    /// its name.
    fn row_for(&self, member: &Member) -> Option<&Row> {
        let only = |fits: &dyn Fn(&Row) -> bool| {
            let mut rows = self.rows.iter().filter(|row| fits(row));
            rows.next().filter(|_| rows.next().is_none())
        };
        let is_own = |url: &Untrusted| {
            member.peers.iter().any(|own| address_of(own.raw()) == address_of(url.raw()))
        };
        let by_id = self.rows.iter().find(|row| Some(row.id) == member.id);
        by_id
            .or_else(|| only(&|row| row.peers.iter().any(is_own)))
            .or_else(|| only(&|row| row.name.is_some() && row.name == member.name))
    }

    /// Whether this list was requested before `other`.
    fn is_before(&self, other: &Self) -> bool {
        let (own, theirs) = (self.quote.citation(), other.quote.citation());
        if own.path() == theirs.path() {
            return own.line() < theirs.line();
        }
        self.when
            .zip(other.when)
            .and_then(|(own, theirs)| theirs.difference(&own))
            .is_some_and(|gap| gap.is_positive())
    }

    fn ids(&self) -> BTreeSet<u64> {
        self.rows.iter().map(|row| row.id).collect()
    }

    /// Returns the name or peer URL shared by two rows with different ids, and the second row. This
    /// happens if a member is re-added without removing the old entry.
    fn duplicate(&self) -> Option<(&Untrusted, &Quote)> {
        self.rows.iter().enumerate().find_map(|(at, row)| {
            let earlier = self.rows.iter().take(at).filter(|other| other.id != row.id);
            let shared = |other: &Row| {
                let name = row.name.as_ref().filter(|_| row.name == other.name);
                name.or_else(|| row.peers.iter().find(|url| other.peers.contains(url)))
            };
            earlier.into_iter().find_map(shared).map(|shared| (shared, &row.quote))
        })
    }
}

impl Facts {
    /// The id of the member that the newest list has at a host, if it is the only one there.
    pub fn listed_at(&self, host: &str) -> Option<u64> {
        let is_there =
            |row: &&Row| row.peers.iter().any(|url| host_of(address_of(url.raw())) == host);
        let mut rows = self.lists.last()?.rows.iter().filter(is_there);
        rows.next().filter(|_| rows.next().is_none()).map(|row| row.id)
    }

    /// Returns a loopback client URL that several members of the newest list advertise, with its
    /// line. A request to it reaches whichever member is local.
    pub fn shared_address(&self) -> Option<(&Untrusted, &Quote)> {
        let rows = &self.lists.last()?.rows;
        // If the peer URLs are local too, all members share one machine and the address is valid.
        let is_apart = |row: &Row| !row.peers.iter().any(|url| is_local(address_of(url.raw())));
        let has = |row: &Row, url: &Untrusted| row.clients.contains(url) && is_apart(row);
        rows.iter().enumerate().find_map(|(at, row)| {
            let is_shared = |url: &&Untrusted| {
                is_local(address_of(url.raw()))
                    && rows.iter().skip(at + 1).any(|other| other.id != row.id && has(other, url))
            };
            Some((row.clients.iter().find(is_shared)?, &row.quote))
        })
    }

    /// The ID by which the rest of the cluster knows a member, for `member remove` and
    /// `member update`.
    ///
    /// A member that was started for another cluster has another ID in its own log and its own
    /// list, so the lists of healthy members decide. There is no ID if those lists do not have the
    /// member, or if lists of two clusters disagree and neither is known to be the healthy one.
    pub fn id_among_others(&self, at: MemberIndex) -> Option<u64> {
        let member = self.member(at)?;
        if self.lists.is_empty() {
            return member
                .id
                .filter(|id| self.listed && member.expected || !self.is_only_own_id(at, *id));
        }
        let healthy = self.ids_of_healthy(at);
        let mut lists: Vec<&MemberList> =
            self.lists.iter().filter(|list| !list.ids().is_disjoint(&healthy)).collect();
        if lists.is_empty() {
            // A member that was restored as a cluster of one lists only itself.
            let is_alone =
                |list: &MemberList| list.rows.len() == 1 && list.row_for(member).is_some();
            let are_all_alone = self.lists.iter().all(is_alone);
            lists = self.lists.iter().filter(|list| are_all_alone || !is_alone(list)).collect();
        }
        let found: Vec<(&MemberList, u64)> =
            lists.into_iter().filter_map(|list| Some((list, list.row_for(member)?.id))).collect();
        // A removed member is in no list, and that contradicts nothing.
        let is_removed = || {
            self.is_removed(member)
                || self.sightings(msg::PEER_SAYS_REMOVED).any(|(log, _)| log.member == Some(at))
        };
        let Some((newest, id)) = found.last() else { return member.id.filter(|_| is_removed()) };
        // Lists of one cluster share a member, even across a replacement.
        found.iter().all(|(list, _)| !list.ids().is_disjoint(&newest.ids())).then_some(*id)
    }

    /// The IDs that healthy members other than this one give as their own, in a status or in their
    /// logs.
    fn ids_of_healthy(&self, but: MemberIndex) -> BTreeSet<u64> {
        let is_healthy = |at: MemberIndex| at != but && self.healthy_answer(at).is_some();
        let answered = self
            .statuses
            .iter()
            .filter(|(at, _)| is_healthy(*at))
            .filter_map(|(_, status)| status.value.member_id);
        let logs = self.logs.iter().filter(|log| log.member.is_some_and(is_healthy));
        answered
            .chain(logs.flat_map(|log| &log.log.ids).filter_map(|id| hex_id(id.raw())))
            .collect()
    }

    /// Whether a member is refused as one of another cluster, and no other member uses this ID for
    /// it.
    fn is_only_own_id(&self, at: MemberIndex, id: u64) -> bool {
        let others = self.logs.iter().filter(|log| log.member != Some(at));
        self.sightings(msg::PEER_CLUSTER_ID_MISMATCH).any(|(log, _)| log.member == Some(at))
            && !others.flat_map(|log| log.log.sightings()).any(|seen| seen.peer_id() == Some(id))
    }

    /// Whether a member is missing from a list that is newer than all lists with it. A majority of
    /// those must be left: otherwise the rest may be a second cluster.
    pub(super) fn was_taken_off_list(&self, member: &Member, rounds: &[Timestamp]) -> bool {
        let (with, without): (Vec<&MemberList>, Vec<&MemberList>) =
            self.lists.iter().partition(|list| list.row_for(member).is_some());
        let follows = |old: &MemberList, new: &MemberList| {
            let kept = old.rows.iter().filter(|row| new.row_of(row.id).is_some()).count();
            old.is_before(new) && kept * 2 > old.rows.len()
        };
        // Within one collection, two lists that differ show members that disagree.
        let is_apart = |old: &MemberList, new: &MemberList| {
            let mut starts = rounds.iter();
            let [then, now] = [old, new].map(|list| list.when.and_then(|when| when.instant()));
            then.zip(now).is_some_and(|(then, now)| starts.any(|at| then < *at && *at <= now))
        };
        !with.is_empty()
            && without
                .iter()
                .any(|new| with.iter().all(|old| follows(old, new) && is_apart(old, new)))
    }

    /// Whether the newest list has a member of this id.
    pub fn is_listed(&self, id: u64) -> bool {
        self.lists.last().is_some_and(|list| list.row_of(id).is_some())
    }

    /// Whether any list has a name for this ID. A member publishes it at its first start.
    pub fn was_listed_as_started(&self, id: u64) -> bool {
        self.lists.iter().flat_map(|list| &list.rows).any(|row| row.id == id && row.name.is_some())
    }

    /// Whether the newest list has client URLs for the member with this ID.
    pub fn lists_client_urls(&self, id: u64) -> bool {
        self.lists
            .last()
            .is_some_and(|list| list.rows.iter().any(|row| row.id == id && !row.clients.is_empty()))
    }

    /// Whether all listed client URLs are plain HTTP.
    pub fn lists_plain_http(&self) -> bool {
        !self.lists.is_empty() && self.lists.iter().all(|list| list.is_plain_http)
    }

    /// Returns two lists from different texts, requested at about the same time, that name
    /// different members.
    pub fn contradicting_lists(&self) -> Option<(&MemberList, &MemberList)> {
        let mut newest: BTreeMap<&str, &MemberList> = BTreeMap::new();
        for list in &self.lists {
            newest.insert(list.quote.citation().path(), list);
        }
        let is_of_one_time = |a: &MemberList, b: &MemberList| {
            let apart = a.when.zip(b.when).and_then(|(a, b)| a.difference(&b));
            apart.is_none_or(|apart| apart.abs() <= MAX_LIST_GAP)
        };
        let lists: Vec<_> = newest.into_values().collect();
        let pairs = lists
            .iter()
            .enumerate()
            .flat_map(|(at, a)| lists.iter().skip(at + 1).map(move |b| (*a, *b)));
        pairs.into_iter().find(|(a, b)| a.ids() != b.ids() && is_of_one_time(a, b))
    }

    /// Returns the row of a learner that was a voter in an earlier list. Voters never become
    /// learners, so the queried member's list is wrong.
    pub fn demoted_member(&self) -> Option<&Quote> {
        let votes = |list: &MemberList, id: u64| {
            list.rows.iter().any(|row| row.id == id && row.is_learner == Some(false))
        };
        self.lists.iter().find_map(|list| {
            let learners = list.rows.iter().filter(|row| row.is_learner == Some(true));
            let was_voter = |row: &&Row| {
                self.lists.iter().any(|other| other.is_before(list) && votes(other, row.id))
            };
            learners.into_iter().find(was_voter).map(|row| &row.quote)
        })
    }

    /// The members of the newest list, each with its addresses for peers and its line.
    pub fn listed_peers(&self) -> impl Iterator<Item = (u64, &[Untrusted], &Quote)> {
        self.lists
            .last()
            .into_iter()
            .flat_map(|list| &list.rows)
            .map(|row| (row.id, &*row.peers, &row.quote))
    }

    /// When the newest list was asked for.
    pub fn listed_when(&self) -> Option<When> {
        self.lists.last()?.when
    }

    /// Returns the members that are the only entry of a list, by id.
    pub fn sole_members(&self) -> BTreeMap<u64, &Quote> {
        let rows = self.lists.iter().filter_map(|list| match &*list.rows {
            [row] => Some((row.id, &row.quote)),
            _ => None,
        });
        rows.collect()
    }

    /// Returns two lists with no member in common, which therefore belong to different clusters.
    pub fn disjoint_lists(&self) -> Option<(&MemberList, &MemberList)> {
        let pairs = self
            .lists
            .iter()
            .enumerate()
            .flat_map(|(at, a)| self.lists.iter().skip(at + 1).map(move |b| (a, b)));
        let is_whole = |list: &MemberList| list.rows.iter().all(|row| !row.peers.is_empty());
        pairs.into_iter().find(|(a, b)| is_whole(a) && is_whole(b) && a.ids().is_disjoint(&b.ids()))
    }

    /// Returns a name or peer URL that two members of the newest list share, although it must be
    /// unique.
    pub fn doubled_member(&self) -> Option<(&Untrusted, &Quote)> {
        self.lists.last().and_then(MemberList::duplicate)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        bundle::Source,
        facts::{Health, HealthAnswer, MemberLog},
        parse::logbook::{Log, Writer},
    };

    #[test]
    fn a_member_that_left_is_removed_by_the_id_that_the_others_know() {
        let source = Source::new("members.txt");
        let list = |rows: &[(u64, &str)]| {
            let rows: Vec<Row> = rows
                .iter()
                .map(|(id, url)| Row {
                    id: *id,
                    name: None,
                    peers: vec![(*url).into()],
                    clients: Vec::new(),
                    is_learner: None,
                    quote: source.line(1, "").quote(),
                })
                .collect();
            MemberList { rows, when: None, is_plain_http: true, quote: source.line(1, "").quote() }
        };
        let (first, second) = ("http://10.0.0.1:2380", "http://10.0.0.2:2380");
        let member = Member { id: Some(7), peers: vec![first.into()], ..Member::default() };
        let among = |lists: Vec<MemberList>| {
            Facts { lists, members: vec![member.clone()], ..Facts::default() }.id_among_others(0)
        };
        assert_eq!(among(vec![list(&[(1, first), (2, second)]), list(&[(7, first)])]), Some(1));
        // It was added again.
        assert_eq!(
            among(vec![list(&[(1, first), (2, second)]), list(&[(7, first), (2, second)])]),
            Some(7)
        );
        assert_eq!(among(vec![list(&[(7, first)])]), Some(7));
        assert_eq!(among(Vec::new()), Some(7));
        // The list has neither its ID nor its address.
        assert_eq!(among(vec![list(&[(2, second)])]), None);
        // Two clusters list it, and nothing shows which of them is healthy.
        assert_eq!(
            among(vec![list(&[(1, first), (2, second)]), list(&[(7, first), (8, second)])]),
            None
        );
        // The second member is healthy and gives its ID as 2, so the list with that ID counts,
        // though the other is newer.
        let (mut log, quote) = (Log::default(), source.line(1, "").quote());
        log.ids.insert("2".into());
        let answer = HealthAnswer {
            member: 1,
            health: Health::Healthy,
            error: None,
            asked_by: None,
            when: None,
            took: None,
            quote,
        };
        let facts = Facts {
            lists: vec![list(&[(1, first), (2, second)]), list(&[(7, first), (8, second)])],
            members: vec![member.clone(), Member::default()],
            logs: vec![MemberLog {
                member: Some(1),
                writer: Writer::default(),
                log,
                until: None,
                is_prose: false,
                copy_of: None,
            }],
            health: vec![answer],
            ..Facts::default()
        };
        assert_eq!(facts.id_among_others(0), Some(1));
    }
}
