//! The values of procedures: the hosts, the initial cluster, and the tools and flags of a release.

use super::StepContext;
use crate::{
    catalog::release,
    facts::MemberIndex,
    platform::Kind,
    rules::finding_builder::list,
    state::files::backup::{Backup, backups},
    state::preconditions::{is_down, known_voters},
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
            "all-hosts" => hosts(known_voters(self.facts)),
            "listed-id" => self.unquoted_value("id"),
            "other-ip" => self.in_shell("healthy-ip", 0),
            // Other platforms choose the image themselves.
            "image" => match self.platform().kind {
                Kind::Container(_) => Some(String::new()),
                Kind::StaticPod(_) if self.has_command("self-managed") => Some(String::new()),
                _ => None,
            },
            "guide" | "image-setting" | "token-file" | "join-port" | "initial-cluster" => {
                self.in_shell(name, 0)
            }
            "without-list" => (!self.facts.listed).then(String::new),
            "blocked-api-server" => {
                (self.is_outage && self.holds("kubernetes-data") && !self.holds("control-plane"))
                    .then(String::new)
            }
            "frees-space" | "only-member" => self.holds(name).then(String::new),
            _ => self.file_words(name),
        }
    }

    /// A value of a procedure for a command. It consists of characters that need no quoting.
    pub(super) fn repair_value(&self, name: &str) -> Option<String> {
        match name {
            "restore-tool" if self.facts.has_older([3, 5, 0]) || self.has_only_old_backup() => {
                Some("ETCDCTL_API=3 env etcdctl".to_owned())
            }
            "restore-tool" => Some("etcdutl".to_owned()),
            "bump-flags" => Some(if self.can_bump_revision() { BUMP_FLAGS } else { "" }.to_owned()),
            "endpoints-under-alarm" if !self.facts.alarms.is_empty() => {
                self.unquoted_value("healthy-endpoints")
            }
            "initial-cluster" => self.initial_cluster(),
            "saved-backup" => self.saved_backup(),
            _ => None,
        }
    }

    /// Whether no member's version is known, and the newest backup is from before etcdutl existed.
    fn has_only_old_backup(&self) -> bool {
        let release = backups(self.facts).first().and_then(Backup::release);
        self.facts.members.iter().all(|member| member.version.is_none())
            && release.is_some_and(|release| release < (3, 5))
    }

    /// The file that `{backup}` has written, if that is in the current folder.
    fn saved_backup(&self) -> Option<String> {
        let is_here = self.platform().kind != Kind::Pods
            && self.commands("backup").last()?.ends_with(" {backup-name}");
        is_here.then(|| "$(ls -t before-repair-*.db | head -n1)".to_owned())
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

    /// The member on whose host etcdctl is run while the chosen one is stopped.
    pub(in crate::rules) fn other_member(&self) -> Option<MemberIndex> {
        let is_other =
            |at: &MemberIndex| !self.members.is_empty() && !self.preconditions().is_chosen(*at);
        self.healthy()
            .find(is_other)
            .or_else(|| self.facts.expected().filter(is_other).find(|at| !is_down(self.facts, *at)))
    }

    /// Whether the restore has `--bump-revision`: from 3.4.27 and 3.5.10 on. An unknown release is
    /// taken for a current one, since an older program refuses the flag and changes nothing.
    pub(super) fn can_bump_revision(&self) -> bool {
        let mut releases =
            self.facts.members.iter().filter_map(|member| release(member.version.as_ref()?.raw()));
        let lacks_it =
            |release: [u8; 3]| release < [3, 4, 27] || ([3, 5, 0]..[3, 5, 10]).contains(&release);
        !releases.any(lacks_it) && !self.facts.has_older([3, 4, 0])
    }
}
