//! Enters the members that etcd's own files name.

use super::{FactsBuilder, MemberFact};
use crate::{
    facts::{
        DataDir, Facts, Known, MemberIndex, best_informed, members::identity::Claim,
        storage::data_dirs::group,
    },
    sort::StableSort,
    storage::figures::{Id, Member},
    text::Untrusted,
};

impl FactsBuilder {
    /// Groups the files, and enters the owner of each data directory. The files give the membership
    /// only if no list, query or log does: those of a stopped member may be old.
    pub(super) fn enter_stored_members(&mut self) {
        self.facts.files.stable_sort_by(|a, b| a.path().cmp(b.path()));
        let dirs = group(&mut self.facts.files);
        for dir in &dirs {
            let Some(id) = dir.id() else { continue };
            let own = described(dir, id, &dirs);
            let host = dir.node.clone().filter(|_| dir.is_collected());
            self.registry.claim(Claim { host, ..claim(own) });
        }
        let is_listed = self.listed.iter().take(2).any(|list| !list.is_empty())
            || self.endpoints_asked.iter().any(|(.., of_all)| *of_all);
        if let Some((dir, membership)) = best_informed(&dirs).filter(|_| !is_listed) {
            let is_logged = !self.listed[2].is_empty();
            for id in membership.all() {
                if is_logged && self.registry.of_id(id.0).is_none() {
                    continue;
                }
                let named = claim(described(dir, id, &dirs));
                let Some(member) = self.registry.claim(Claim { listed: true, ..named }) else {
                    continue;
                };
                let quote = membership.quote.clone();
                self.listed[2].extend((!is_logged).then(|| (member, quote.clone())));
                if membership.learners.contains(&id) {
                    self.about.push((member, MemberFact::Learner(Known { value: true, quote })));
                }
            }
        }
        self.facts.data_dirs = dirs;
    }
}

/// Returns a member as one directory lists it. If it has lost its lists, another may have them.
fn described(dir: &DataDir, id: Id, all: &[DataDir]) -> Member {
    let of = |dir: &DataDir| dir.listed_member(id, dir.committed());
    let mut lists = std::iter::once(dir).chain(all).map(of);
    lists.find(|member| member.name.is_some()).unwrap_or_else(|| of(dir))
}

fn claim(member: Member) -> Claim {
    let urls = |urls: Vec<String>| urls.into_iter().map(Untrusted::from).collect();
    Claim {
        name: member.name.map(Untrusted::from),
        id: Some(member.id.0),
        endpoints: urls(member.client_urls),
        peers: urls(member.peer_urls),
        ..Claim::default()
    }
}

/// Assigns each data directory to its member: by the id in its WAL, else by its host or by the name
/// of a folder.
pub(super) fn assign_data_dirs(facts: &mut Facts) {
    let owner = |dir: &DataDir| -> Option<MemberIndex> {
        let by_name = |name: Option<&str>| {
            let name = Untrusted::from(name?);
            facts.members.iter().position(|member| member.name.as_ref() == Some(&name))
        };
        let by_place = || {
            let by_folder = || dir.folder.raw().rsplit('/').find_map(|part| by_name(Some(part)));
            dir.node.as_ref().and_then(|node| facts.member_on(node)).or_else(by_folder)
        };
        match dir.id() {
            Some(id) => facts
                .member_by_any_id(id.0)
                .or_else(|| by_name(dir.listed_member(id, 0).name.as_deref())),
            None => by_place(),
        }
    };
    let owners: Vec<Option<MemberIndex>> = facts.data_dirs.iter().map(owner).collect();
    for (dir, owner) in facts.data_dirs.iter_mut().zip(owners) {
        dir.member = owner;
    }
    if let Some(owner) = remaining_owner(facts) {
        facts.data_dirs.iter_mut().for_each(|dir| dir.member = dir.member.or(Some(owner)));
    }
}

/// Returns the member of the only directory without one. Only the WAL has a member's own id, but the
/// database lists all members, and each of the others has exactly one directory.
fn remaining_owner(facts: &Facts) -> Option<MemberIndex> {
    let (owned, rest): (Vec<&DataDir>, Vec<&DataDir>) =
        facts.data_dirs.iter().partition(|dir| dir.member.is_some());
    let [dir] = rest[..] else { return None };
    let listed: Vec<MemberIndex> =
        dir.membership()?.all().map(|id| facts.member_by_any_id(id.0)).collect::<Option<_>>()?;
    let mut free = listed.iter().filter(|at| owned.iter().all(|dir| dir.member != Some(**at)));
    let is_one_each = !owned.is_empty() && listed.len() == facts.data_dirs.len();
    free.next().copied().filter(|_| is_one_each && free.next().is_none() && dir.node.is_none())
}
