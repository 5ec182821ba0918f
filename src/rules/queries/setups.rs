//! Settings with which members cannot form a cluster: lists of members, tokens and names that do
//! not fit together.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    facts::{MemberSetup, address_of, host_of, is_local},
    rules::checks::prelude::*,
};

/// A member whose settings differ from the others'.
struct Outlier<'a> {
    setup: &'a MemberSetup,
    flag: &'static str,
    /// The page sentence for this difference.
    variant: &'static str,
    own: String,
    theirs: String,
    /// One of the others, and its line to compare.
    other: Option<(&'a MemberSetup, &'static str)>,
}

impl<'a> Outlier<'a> {
    /// Returns the first kind of difference found. Its consequences would look like the later
    /// kinds.
    fn all(facts: &'a Facts) -> Vec<Self> {
        let is_neighbour = |setup: &MemberSetup| {
            setup.member.is_some_and(|at| facts.colocated_main_member(at).is_some())
        };
        let setups: Vec<&MemberSetup> =
            facts.setups.iter().filter(|setup| !setup.joins() && !is_neighbour(setup)).collect();
        let of_names = setups.iter().filter_map(|setup| {
            Self::by_name(setup, &setups).or_else(|| Self::unlisted(setup, &setups))
        });
        let mut all: Vec<Self> = of_names.collect();
        if all.is_empty() {
            all = Self::by_lists(&setups);
        }
        if all.is_empty() {
            all = Self::by_tokens(&setups);
        }
        all
    }

    /// Detects two members with one name. The name belongs to the member whose address is listed
    /// for it.
    fn by_name(setup: &'a MemberSetup, all: &[&'a MemberSetup]) -> Option<Self> {
        let name = setup.value("name")?;
        let place = |of: &MemberSetup| {
            Some(of.advertised()?.iter().map(|url| (*url).to_owned()).collect::<BTreeSet<_>>())
        };
        let twin = all.iter().find(|other| {
            let are_apart = place(setup).zip(place(other)).is_some_and(|(a, b)| a.is_disjoint(&b));
            !std::ptr::eq(**other, setup) && other.value("name") == Some(name) && are_apart
        })?;
        let is_listed = |of: &MemberSetup| {
            let listed = all.iter().filter_map(|setup| setup.cluster()?.remove(name));
            listed.flatten().any(|url| place(of).is_some_and(|place| place.contains(url)))
        };
        (is_listed(twin) && !is_listed(setup)).then(|| Self {
            setup,
            flag: "name",
            variant: "named-alike",
            own: name.to_owned(),
            theirs: String::new(),
            other: Some((twin, "name")),
        })
    }

    /// Detects a member that is missing from its own `--initial-cluster`.
    fn unlisted(setup: &'a MemberSetup, all: &[&'a MemberSetup]) -> Option<Self> {
        let (name, place) = (setup.value("name")?, setup.advertised());
        setup.cluster().filter(|list| !list.contains_key(name))?;
        // The name under which the others list its address.
        let called = |of: &MemberSetup| {
            let shares_url = |urls: &BTreeSet<&str>| {
                place.as_ref().is_some_and(|place| !place.is_disjoint(urls))
            };
            Some(of.cluster()?.into_iter().find(|(_, urls)| shares_url(urls))?.0.to_owned())
        };
        let other = all
            .iter()
            .copied()
            .find(|other| !std::ptr::eq(*other, setup) && called(other).is_some());
        Some(Self {
            setup,
            flag: "name",
            variant: "unlisted",
            own: name.to_owned(),
            theirs: called(other.unwrap_or(setup)).unwrap_or_default(),
            other: other.map(|other| (other, "initial-cluster")),
        })
    }

    /// Detects lists that differ in an entry. The majority decides, and each member's advertised
    /// address counts as a vote.
    fn by_lists(all: &[&'a MemberSetup]) -> Vec<Self> {
        let lists: Vec<(&'a MemberSetup, List<'a>)> =
            all.iter().filter_map(|setup| Some((*setup, setup.cluster()?))).collect();
        let names: BTreeSet<&str> =
            lists.iter().flat_map(|(_, list)| list.keys().copied()).collect();
        let mut mismatches: Vec<Self> = Vec::new();
        for name in names {
            let own = all
                .iter()
                .filter(|setup| setup.value("name") == Some(name))
                .filter_map(|setup| setup.advertised());
            let votes = lists.iter().map(|(_, list)| list.get(name).cloned()).chain(own.map(Some));
            let Some((right, is_clear)) = most_frequent(votes) else { continue };
            let Some((other, _)) = lists.iter().find(|(_, list)| list.get(name) == right.as_ref())
            else {
                continue;
            };
            let entry = |urls: Option<&BTreeSet<&str>>| {
                let rows = urls.into_iter().flatten().map(|url| format!("{name}={url}"));
                rows.collect::<Vec<_>>().join(",")
            };
            for (setup, list) in lists.iter().filter(|(_, list)| list.get(name) != right.as_ref()) {
                // One entry of a list is enough to show.
                if mismatches.iter().any(|odd| std::ptr::eq(odd.setup, *setup)) {
                    continue;
                }
                // A new member that is not in the others' lists.
                if setup.value("name") == Some(name) && right.is_none() {
                    continue;
                }
                let variant = match (list.get(name), &right) {
                    (None, _) => "lacks",
                    (_, None) => "has-more",
                    _ if is_clear => "differs",
                    _ => "apart",
                };
                let (own, theirs) = (entry(list.get(name)), entry(right.as_ref()));
                let other = Some((*other, "initial-cluster"));
                mismatches.push(Self {
                    setup,
                    flag: "initial-cluster",
                    variant,
                    own,
                    theirs,
                    other,
                });
            }
        }
        mismatches
    }

    /// Detects cluster tokens that differ from the most common one.
    fn by_tokens(all: &[&'a MemberSetup]) -> Vec<Self> {
        let with_tokens: Vec<(&'a MemberSetup, &str)> = all
            .iter()
            .filter(|setup| setup.cluster().is_some())
            .filter_map(|setup| Some((*setup, setup.token()?)))
            .collect();
        let Some((token, is_clear)) = most_frequent(with_tokens.iter().map(|(_, token)| *token))
        else {
            return Vec::new();
        };
        let Some((right, _)) = with_tokens.iter().find(|(_, other)| *other == token) else {
            return Vec::new();
        };
        let line = if right.quote(TOKEN).is_some() { TOKEN } else { "initial-cluster" };
        let differ =
            with_tokens.iter().filter(|(_, other)| *other != token).map(|(setup, own)| Self {
                setup,
                flag: TOKEN,
                variant: if is_clear { "differs" } else { "apart" },
                own: (*own).to_owned(),
                theirs: token.to_owned(),
                other: Some((right, line)),
            });
        differ.collect()
    }

    /// Whether a finding is about this member.
    fn is_of(&self, facts: &Facts, draft: &FindingBuilder) -> bool {
        let (at, name) = (member_of(facts, self.setup), self.name());
        let is_member =
            |member: &MemberIndex| Some(*member) == at || Some(*member) == self.setup.member;
        draft.members.iter().any(is_member)
            || draft.other_hosts.iter().any(|other| Some(other) == name.as_ref())
    }

    fn name(&self) -> Option<Untrusted> {
        self.setup.display_name(self.is_twin())
    }

    fn is_twin(&self) -> bool {
        self.variant == "named-alike"
    }

    /// The line with a flag of a member. A log has all settings in one long line.
    fn shown(&self, setup: &MemberSetup, flag: &str) -> Option<Evidence> {
        let line =
            Evidence::of(setup.quote(flag)?.clone()).member(setup.display_name(self.is_twin()));
        let value = setup.value(flag).filter(|_| setup.is_logged);
        Some(match value {
            Some(value) => line.note(format!("--{flag}={}", word(value))),
            None => line,
        })
    }

    fn line(&self) -> Option<Evidence> {
        self.shown(self.setup, self.flag).or_else(|| self.shown(self.setup, "initial-cluster"))
    }

    /// Adds the member's setting and the others' setting to a finding.
    fn add_to(&self, draft: &mut FindingBuilder) {
        let other = self.other.and_then(|(other, flag)| self.shown(other, flag));
        draft.reword_active(self.variant).show_first(self.line().into_iter().chain(other));
        draft.value("setting", format!("--{}", self.flag)).value("own", word(&self.own));
        if !self.theirs.is_empty() {
            draft.value("theirs", word(&self.theirs));
        }
    }
}

fn word(text: &str) -> String {
    Untrusted::from(text).escaped().to_string()
}

/// Adds the fix for a member whose `--initial-cluster` entry differs from its advertised address.
/// etcd prints both without knowing which is wrong.
pub(in crate::rules) fn add_address_fix(facts: &Facts, draft: &mut FindingBuilder) {
    let name = draft.lines().find_map(shared_name).map(word);
    if let Some(name) = name {
        draft.value("one-name", name).reword_active("one-name");
        return;
    }
    let Some([name, listed, advertised]) = draft.lines().find_map(two_addresses) else { return };
    let others = || facts.setups.iter().filter(|setup| setup.value("name") != Some(&name));
    let is_known = |url: &str| {
        others()
            .filter_map(MemberSetup::cluster)
            .any(|list| list.get(name.as_str()).is_some_and(|urls| urls.contains(url)))
            || facts.listed_peers().any(|(_, urls, _)| urls.iter().any(|known| *known == *url))
    };
    // Prefer the address that the peers know, and otherwise a non-local one.
    let is_better = |one: &str, other: &str| match (is_known(one), is_known(other)) {
        (true, false) => true,
        (false, true) => false,
        _ => !is_local(address_of(one)) && is_local(address_of(other)),
    };
    let is_single = !listed.contains(',') && !advertised.contains(',');
    if is_single && is_better(&listed, &advertised) {
        draft.value("set-to", format!("--initial-advertise-peer-urls={}", word(&listed)));
    } else if is_single && is_better(&advertised, &listed) {
        draft.value("entry", format!("{}={}", word(&name), word(&advertised)));
    }
    draft
        .reword_active("advertised")
        .value("own", word(&advertised))
        .value("listed", word(&listed))
        .value("advertised", "");
}

/// Returns the name that etcd's error lists with several different hosts, which means that all
/// members were given the same name.
pub(in crate::rules) fn shared_name(line: &str) -> Option<&str> {
    let (listed, _) = line.split_once("--initial-cluster has ")?.1.split_once(" but missing")?;
    let mut entries = listed.split(',').map(|entry| entry.trim().split_once('='));
    let (name, first) = entries.next()??;
    let is_another = |entry: Option<(&str, &str)>| {
        entry.is_some_and(|(other, url)| {
            other == name && host_of(address_of(url)) != host_of(address_of(first))
        })
    };
    let mut others = entries.map(is_another).peekable();
    (others.peek().is_some() && others.all(|is_another| is_another)).then_some(name)
}

/// Name, listed and advertised address in `--initial-cluster has db-1=URL but missing from
/// --initial-advertise-peer-urls=URL (…)`, as etcd says from 3.3 on.
fn two_addresses(line: &str) -> Option<[String; 3]> {
    let (_, rest) = line.split_once("--initial-cluster has ")?;
    let (listed, rest) = rest.split_once(" but missing from --initial-advertise-peer-urls=")?;
    let (name, _) = listed.split_once('=')?;
    let listed = listed.replace(&format!("{name}="), "");
    Some([name.to_owned(), listed, rest.split([' ', '"', '\\']).next()?.to_owned()])
}

/// Adds the specific mistake to findings about starts that failed on the initial cluster list.
pub(in crate::rules) fn complete_refused(facts: &Facts, drafts: &mut [FindingBuilder]) {
    let names_list = |draft: &FindingBuilder| {
        draft
            .lines()
            .any(|line| line.contains("initial-cluster") || line.contains("initial cluster"))
    };
    for odd in Outlier::all(facts)
        .into_iter()
        .filter(|odd| matches!(odd.variant, "unlisted" | "named-alike"))
    {
        let Some(draft) =
            drafts.iter_mut().find(|draft| odd.is_of(facts, draft) && names_list(draft))
        else {
            continue;
        };
        odd.add_to(draft);
        // The peers expect it under the name in their lists.
        if let Some(at) = member_of(facts, odd.setup)
            .filter(|at| facts.member(*at).is_some_and(|member| member.expected))
        {
            draft.members = vec![at];
        }
    }
}

/// Reports members that cannot form a cluster with the others because of a different list or token,
/// or a duplicate name.
pub(in crate::rules) fn add_outliers(facts: &Facts, drafts: &mut Vec<FindingBuilder>) {
    for odd in Outlier::all(facts).into_iter().filter(|odd| odd.variant != "unlisted") {
        // If etcd itself rejects the settings, the fault is an invalid configuration.
        if own_logs(facts, odd.setup)
            .flat_map(|log| log.log.sightings())
            .any(|seen| seen.message.id == msg::START_NAME_UNKNOWN)
        {
            continue;
        }
        let known = drafts.iter().position(|draft| odd.is_of(facts, draft));
        if known.is_none() && takes_part(facts, odd.setup) {
            continue;
        }
        let Some(line) = odd.line() else { continue };
        let place = known.unwrap_or_else(|| {
            let mut draft = FindingBuilder::new(odd.variant, line);
            draft
                .for_host(member_of(facts, odd.setup), odd.name().as_ref())
                .harms(Harm::Missing)
                .confirmed_if(odd.setup.is_logged);
            drafts.push(draft);
            drafts.len() - 1
        });
        let Some(draft) = drafts.get_mut(place) else { continue };
        odd.add_to(draft);
        // The member started with these settings and has the data of its own cluster, as its log or
        // WAL shows.
        let names_cluster = |log: &MemberLog| {
            !log.log.clusters.is_empty() || log.log.has_message(msg::PEER_CLUSTER_ID_MISMATCH)
        };
        let has_wal = || odd.setup.host.as_ref().is_some_and(|host| facts.has_wal(host));
        if own_logs(facts, odd.setup).any(names_cluster) || has_wal() {
            draft.value("formed", "");
        }
    }
}

/// Whether a member's settings prevent the cluster from forming, which means that it is still being
/// set up.
pub(in crate::rules) fn is_being_set_up(facts: &Facts) -> bool {
    Outlier::all(facts).iter().any(|odd| {
        matches!(odd.variant, "unlisted" | "named-alike") || !takes_part(facts, odd.setup)
    })
}

const TOKEN: &str = "initial-cluster-token";

/// Members by name, with their addresses.
type List<'a> = BTreeMap<&'a str, BTreeSet<&'a str>>;

/// Returns the most frequent value, and whether it is the only one with that count.
fn most_frequent<T: Ord>(votes: impl Iterator<Item = T>) -> Option<(T, bool)> {
    let mut counts: BTreeMap<T, usize> = BTreeMap::new();
    votes.for_each(|vote| *counts.entry(vote).or_default() += 1);
    let highest = counts.values().copied().max()?;
    let mut first = counts.into_iter().filter(|(_, count)| *count == highest).map(|(vote, _)| vote);
    Some((first.next()?, first.next().is_none()))
}

fn member_of(facts: &Facts, setup: &MemberSetup) -> Option<MemberIndex> {
    setup.host.as_ref().and_then(|host| facts.member_on(host)).or(setup.member)
}

/// Returns the member's logs. The host distinguishes members with the same name.
fn own_logs<'a>(facts: &'a Facts, setup: &'a MemberSetup) -> impl Iterator<Item = &'a MemberLog> {
    facts.logs.iter().filter(|log| match (&setup.host, &log.writer.host) {
        (Some(own), Some(host)) => own == host,
        _ => setup.member.is_some() && log.member == setup.member,
    })
}

/// Whether the member belongs to the cluster that the others formed, so that its data overrides its
/// settings. Settings files alone prove nothing against a serving cluster.
fn takes_part(facts: &Facts, setup: &MemberSetup) -> bool {
    if member_of(facts, setup).is_some_and(|at| facts.healthy_answer(at).is_some()) {
        return true;
    }
    let is_own = |log: &MemberLog| own_logs(facts, setup).any(|own| std::ptr::eq(own, log));
    let others: Vec<&MemberLog> = facts.logs.iter().filter(|log| !is_own(log)).collect();
    let own: BTreeSet<&Untrusted> =
        own_logs(facts, setup).flat_map(|log| &log.log.clusters).collect();
    let shared = own
        .iter()
        .filter(|cluster| others.iter().any(|log| log.log.clusters.contains(**cluster)))
        .count();
    if shared == 0 {
        return !setup.is_logged && facts.is_served();
    }
    // A cluster recreated with the same settings gets the same ID, so the member must have
    // published itself since.
    let marks = |log: &'_ MemberLog, id: MessageId| -> Vec<Mark> {
        log.log.sightings_of(id).flat_map(|seen| [seen.first.clone(), seen.last.clone()]).collect()
    };
    let formed: Vec<Mark> =
        others.iter().flat_map(|log| marks(log, msg::MEMBER_STARTING_NEW)).collect();
    let published = own_logs(facts, setup).flat_map(|log| marks(log, msg::SERVING_PUBLISHED));
    shared == own.len()
        || published.into_iter().any(|mark| formed.iter().all(|formed| formed.is_before(&mark)))
}

/// Rewords a finding about missing data if the member previously ran with a different data
/// directory.
pub(in crate::rules) fn add_earlier_data_dir(facts: &Facts, draft: &mut FindingBuilder) {
    if let [at] = *draft.members
        && !draft.is_over()
        && let Some(dir) = facts.earlier_data_dir_of(at)
    {
        draft.reword("elsewhere").value("earlier-dir", dir.escaped());
    }
}
