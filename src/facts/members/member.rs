//! A member, and the ways to find one by its id, host or address.

use crate::{
    bundle::Quote,
    facts::{Facts, Known, MemberIndex, MemberLog, address_of, host_of},
    parse::etcdctl::hex_id,
    text::Untrusted,
};

/// A member, or a host or endpoint that could not be matched to one.
#[derive(Clone, Debug, Default)]
pub struct Member {
    /// The display key: the first known of name, host, endpoint host and id.
    pub key: Untrusted,
    /// etcd's `--name`.
    pub name: Option<Untrusted>,
    /// Its id; the listed one where several were seen.
    pub id: Option<u64>,
    /// Its host.
    pub host: Option<Untrusted>,
    /// Client URLs.
    pub endpoints: Vec<Untrusted>,
    /// Peer URLs.
    pub peers: Vec<Untrusted>,
    /// The indexes of other entries that may be the same member.
    pub possible_matches: Vec<MemberIndex>,
    /// Whether it is part of the cluster's membership.
    pub expected: bool,
    /// Whether it has published its name once.
    pub started: Option<Known<bool>>,
    /// Whether it is a learner.
    pub learner: Option<Known<bool>>,
    /// Whether it is the leader.
    pub leader: Option<Known<bool>>,
    /// Its version.
    pub version: Option<Untrusted>,
    /// Evidence from its host that it is running.
    pub runs: Option<Quote>,
    /// Evidence from its host that its process exists but was stopped by a signal.
    pub halted: Option<Quote>,
    /// Evidence from its host that it is not running.
    pub not_running: Option<Quote>,
}

impl Facts {
    /// Returns a member by index.
    pub fn member(&self, at: MemberIndex) -> Option<&Member> {
        self.members.get(at)
    }

    /// The member of an id, as etcd prints it.
    pub fn member_of_id(&self, id: &str) -> Option<MemberIndex> {
        let id = hex_id(id)?;
        self.members.iter().position(|m| m.id == Some(id))
    }

    /// Returns the member that has this id, or had it before its data was recreated or restored.
    pub fn member_by_any_id(&self, id: u64) -> Option<MemberIndex> {
        let of_id = || self.members.iter().position(|m| m.id == Some(id));
        let is_own = |log: &&MemberLog| log.log.ids.iter().any(|own| hex_id(own.raw()) == Some(id));
        let by_log = || self.logs.iter().filter(is_own).find_map(|log| log.member);
        of_id()
            .filter(|at| self.member(*at).is_some_and(|m| m.expected))
            .or_else(by_log)
            .or_else(of_id)
    }

    /// Finds a member of other facts about the same cluster.
    pub fn same_member(&self, other: &Member) -> Option<MemberIndex> {
        let has_id = |member: &Member| other.id.is_some() && member.id == other.id;
        let by_key = || self.members.iter().position(|member| member.key == other.key);
        self.members.iter().position(has_id).or_else(by_key)
    }

    /// A member's key.
    pub fn key(&self, at: MemberIndex) -> Untrusted {
        self.members.get(at).map(|m| m.key.clone()).unwrap_or_default()
    }

    /// Returns the member that runs on a host or is named after it.
    pub fn member_on(&self, host: &Untrusted) -> Option<MemberIndex> {
        let is = |name: &Option<Untrusted>| name.as_ref() == Some(host);
        self.members
            .iter()
            .position(|m| is(&m.host))
            .or_else(|| self.members.iter().position(|m| is(&m.name)))
    }

    /// Returns the member on a host, unless the host has several.
    pub fn only_member_on(&self, host: &Untrusted) -> Option<MemberIndex> {
        let is_here = |member: &&Member| member.host.as_ref() == Some(host);
        self.member_on(host).filter(|_| self.members.iter().filter(is_here).count() < 2)
    }

    /// Yields the indexes of the cluster's members, or nothing if the membership is unknown.
    pub fn expected(&self) -> impl Iterator<Item = MemberIndex> {
        self.members.iter().enumerate().filter(|(_, m)| m.expected).map(|(at, _)| at)
    }

    /// Number of voting members, where it is known.
    pub fn voters(&self) -> Option<usize> {
        let voters = self
            .members
            .iter()
            .filter(|m| m.expected && !m.learner.as_ref().is_some_and(|l| l.value))
            .count();
        (voters > 0).then_some(voters)
    }

    /// Returns the line showing that a member's process was stopped by a signal, unless it has a
    /// healthy answer.
    pub fn halted(&self, at: MemberIndex) -> Option<&Quote> {
        self.member(at)?.halted.as_ref().filter(|_| self.healthy_answer(at).is_none())
    }

    /// Whether a member's host shows its process, or the member answered a request for its status.
    pub fn is_running(&self, at: MemberIndex) -> bool {
        let member = self.member(at).filter(|member| member.not_running.is_none());
        member.is_some_and(|member| {
            member.runs.is_some() || self.statuses.iter().any(|(of, _)| *of == at)
        })
    }

    /// The members at the host of an address.
    pub fn members_at<'a>(&'a self, address: &str) -> impl Iterator<Item = &'a Member> + use<'a> {
        let host = host_of(address_of(address)).to_owned();
        let is_at = move |url: &Untrusted| host_of(address_of(url.raw())) == host;
        self.members
            .iter()
            .filter(move |member| member.endpoints.iter().chain(&member.peers).any(&is_at))
    }

    /// Returns evidence from the host at `address` that its member is running.
    pub fn runs_at(&self, address: &str) -> Option<&Quote> {
        self.members_at(address).next()?.runs.as_ref()
    }

    /// Whether the full membership is known and this member is definitely not part of it.
    pub fn is_non_member(&self, at: MemberIndex) -> bool {
        self.listed && self.member(at).is_some_and(|m| !m.expected && m.possible_matches.is_empty())
    }

    /// Whether a log shows that a member was removed, matched by id or peer URL, and it is no
    /// longer in the membership.
    pub fn is_removed(&self, member: &Member) -> bool {
        self.removal_of(member).is_some()
    }

    /// Returns the line that reports the removal of a member that is not in the cluster.
    pub fn removal_of(&self, member: &Member) -> Option<&Quote> {
        let memberships = self.logs.iter().map(|log| &log.log.membership);
        memberships.filter(|_| !member.expected).find_map(|membership| {
            let is_it = |id: &Untrusted| {
                hex_id(id.raw()).is_some_and(|id| Some(id) == member.id)
                    || membership.urls_of(id).iter().any(|url| member.peers.contains(url))
            };
            membership.removed().find(|(id, _)| is_it(id)).map(|(_, mark)| &mark.quote)
        })
    }
}
