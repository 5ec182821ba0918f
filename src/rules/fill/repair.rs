//! The values and preconditions of procedures: which members there are, whether they have a quorum,
//! and what their release can do.

use std::collections::BTreeSet;

use super::StepContext;
use crate::{
    catalog::release,
    facts::MemberIndex,
    rules::finding_builder::list,
    state::impact::{has_no_copy_source, quorum},
    text::{Untrusted, is_masked},
};

/// The flags that etcd's guide "Disaster recovery" recommends for a restore. Watchers then get
/// "compacted" instead of missing writes. A billion revisions cover a week at 1,500 writes a
/// second.
const BUMP_FLAGS: &str = " --bump-revision=1000000000 --mark-compacted";

impl StepContext<'_> {
    /// A value of a procedure for a sentence.
    pub(super) fn repair_words(&self, name: &str) -> Option<String> {
        let hosts = |members: Vec<MemberIndex>| {
            let hosts: Vec<Untrusted> = members.into_iter().map(|at| self.host(at)).collect();
            (!hosts.is_empty()).then(|| self.words.value(&list(&hosts)))
        };
        match name {
            "platform" => Some(self.platform().name.to_owned()),
            "other-host" => hosts(Vec::from_iter(self.other_member())),
            "all-hosts" => hosts(self.all_members()),
            "listed-id" => self.unquoted_value("id"),
            "other-ip" => self.in_shell("healthy-ip", 0),
            "guide" | "token-file" | "join-port" | "initial-cluster" => self.in_shell(name, 0),
            "unlisted" => (!self.facts.listed).then(String::new),
            "frees-space" | "only-member" => self.holds(name).then(String::new),
            _ => None,
        }
    }

    /// A value of a procedure for a command. It consists of characters that need no quoting.
    pub(super) fn repair_value(&self, name: &str) -> Option<String> {
        match name {
            "restore-tool" if self.facts.has_older([3, 5, 0]) => {
                Some("ETCDCTL_API=3 env etcdctl".to_owned())
            }
            "restore-tool" => Some("etcdutl".to_owned()),
            "bump-flags" => Some(if self.can_bump_revision() { BUMP_FLAGS } else { "" }.to_owned()),
            "endpoints-under-alarm" if !self.facts.alarms.is_empty() => {
                self.unquoted_value("healthy-endpoints")
            }
            "initial-cluster" => self.initial_cluster(),
            _ => None,
        }
    }

    /// The value of `--initial-cluster` for the members that the cluster has after this step.
    fn initial_cluster(&self) -> Option<String> {
        let entry = |at: &MemberIndex| {
            let of_member = StepContext { members: std::slice::from_ref(at), ..*self };
            let id = self.facts.member(*at)?.id;
            // etcd compares all URLs of a member, and only one is known here.
            if self
                .facts
                .listed_peers()
                .any(|(listed, urls, _)| Some(listed) == id && urls.len() > 1)
            {
                return None;
            }
            let (name, url) = (of_member.evidence("name")?, of_member.evidence("peer-url")?);
            let is_plain = |text: &str| {
                !is_masked(text)
                    && text.chars().all(|c| c.is_ascii_alphanumeric() || ".:/_-[]".contains(c))
            };
            (is_plain(name.raw()) && is_plain(url.raw()))
                .then(|| format!("{}={}", name.raw(), url.raw()))
        };
        let entries: Vec<String> = self.cluster.iter().map(entry).collect::<Option<_>>()?;
        (!entries.is_empty()).then(|| entries.join(","))
    }

    /// Returns all voters, or nothing if the membership is uncertain. Learners are left out: a
    /// restore makes every member a voter.
    pub(in crate::rules) fn all_members(&self) -> Vec<MemberIndex> {
        let facts = self.facts;
        // The flags of a cluster's first member name that member alone, also after others have
        // joined.
        let has_strangers = !facts.listed
            && facts
                .members
                .iter()
                .any(|member| !member.expected && member.possible_matches.is_empty());
        if facts.is_membership_inferred && !self.has_settings_of_all_asked() || has_strangers {
            return Vec::new();
        }
        facts.expected().filter(|at| self.is_voter(*at)).collect()
    }

    /// Whether three or more members were asked, and the name and peer URL of each are known. When
    /// no member can start, nobody prints a member list, but `collect` asks all members that the
    /// settings name, and the bundle of each host has the rest.
    fn has_settings_of_all_asked(&self) -> bool {
        let is_known = |at: MemberIndex| {
            let of_member = StepContext { members: &[at], ..*self };
            of_member.evidence("name").is_some() && of_member.evidence("peer-url").is_some()
        };
        self.facts.expected().count() >= 3 && self.facts.expected().all(is_known)
    }

    fn is_voter(&self, at: MemberIndex) -> bool {
        self.facts
            .member(at)
            .is_some_and(|member| !member.learner.as_ref().is_some_and(|learner| learner.value))
    }

    /// Whether this is one of the members to act on. A recreated member can have a second entry
    /// with the same key.
    pub(in crate::rules) fn is_chosen(&self, at: MemberIndex) -> bool {
        self.members.iter().any(|chosen| self.facts.key(*chosen) == self.facts.key(at))
    }

    /// The member on whose host etcdctl is run while the chosen one is stopped.
    pub(in crate::rules) fn other_member(&self) -> Option<MemberIndex> {
        let is_other = |at: &MemberIndex| !self.members.is_empty() && !self.is_chosen(*at);
        self.healthy()
            .find(is_other)
            .or_else(|| self.facts.expected().filter(is_other).find(|at| !self.is_down(*at)))
    }

    /// Whether the cluster has one member, and the evidence knows of no other.
    pub(super) fn is_only_member(&self) -> bool {
        let facts = self.facts;
        let rows =
            (0..facts.members.len()).filter(|at| !facts.is_non_member(*at) || self.is_chosen(*at));
        let keys: BTreeSet<Untrusted> = rows.map(|at| facts.key(at)).collect();
        facts.voters() == Some(1) && !facts.is_membership_inferred && keys.len() == 1
    }

    /// Whether the evidence shows that too few members run to commit anything without the chosen
    /// one.
    pub(super) fn lacks_majority(&self) -> bool {
        let facts = self.facts;
        let is_silent = |at: MemberIndex| {
            let mut answers = facts.answers_of(at).peekable();
            answers.peek().is_some()
                && !answers.any(|answer| answer.is_answer())
                && !facts.is_running(at)
        };
        let is_stopped = |at: MemberIndex| {
            facts.healthy_answer(at).is_none() && (self.is_down(at) || is_silent(at))
        };
        let is_left =
            |at: &MemberIndex| !(self.members.len() == 1 && self.is_chosen(*at) || is_stopped(*at));
        let voters = self.all_members();
        has_no_copy_source(self.facts)
            || voters.len() > 1
                && voters.iter().copied().filter(is_left).count() < quorum(voters.len())
    }

    /// Whether a majority of several voters answered healthy.
    pub(super) fn has_majority(&self) -> bool {
        let healthy =
            self.facts.expected().filter(|at| self.facts.healthy_answer(*at).is_some()).count();
        self.facts.voters().is_some_and(|voters| voters > 1 && healthy >= quorum(voters))
    }

    /// Whether the restore has `--bump-revision`: from 3.4.27 and 3.5.10 on. An unknown release is
    /// taken for a current one, since an older program refuses the flag and changes nothing.
    pub(super) fn can_bump_revision(&self) -> bool {
        let mut releases =
            self.facts.members.iter().filter_map(|member| release(member.version.as_ref()?.raw()));
        !releases.any(|release| release < [3, 4, 27] || ([3, 5, 0]..[3, 5, 10]).contains(&release))
    }
}
