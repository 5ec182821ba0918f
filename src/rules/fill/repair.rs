//! The values of procedures: the hosts, the initial cluster, and the tools and flags of a release.

use super::{StepContext, placeholder};
use crate::{
    catalog::{Release, release},
    facts::{DataPlace, MemberIndex},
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

/// The releases on which a member must not join as a learner, because its promotion is refused
/// (etcd's PR 11640) or makes later starts fail (PR 20387).
const WITHOUT_SAFE_LEARNERS: [std::ops::Range<Release>; 2] =
    [[0, 0, 0]..[3, 4, 4], [3, 6, 0]..[3, 6, 4]];

impl StepContext<'_> {
    /// A value of a procedure for a sentence.
    pub(super) fn repair_words(&self, name: &str) -> Option<String> {
        let hosts = |members: Vec<MemberIndex>| {
            let hosts: Vec<Untrusted> = members.into_iter().map(|at| self.host(at)).collect();
            (!hosts.is_empty()).then(|| self.words.value(&list(&hosts)))
        };
        match name {
            "platform" => Some(self.platform().name.to_owned()),
            "distribution" => self.platform().distribution().map(str::to_owned),
            "rolling" => (!self.holds("only-member")).then(String::new),
            "other-host" => hosts(Vec::from_iter(self.other_member())),
            "all-hosts" => hosts(self.restored_voters()),
            "left-out" => hosts(self.left_out_of_restore()),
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
            "joins-as-learner" => self.joins_as_learner().then(String::new),
            // `member add` prints the list of members, and a learner can wait for its settings.
            "adds-first" => {
                (self.joins_as_learner() && self.initial_cluster().is_none()).then(String::new)
            }
            "unknown-release" => self.releases().next().is_none().then(String::new),
            "own-restore-tool" => (!self.has_command("get-restore-tool")).then(String::new),
            "data-in-container" => hosts(self.members_where(|it| it.in_container_layer.is_some())),
            "data-ends-with-etcd" => hosts(self.erased_by_stop()),
            "data-perhaps-in-container" => {
                let is_contained =
                    matches!(self.platform().kind, Kind::Container(_) | Kind::StaticPod(_));
                hosts(self.members_where(|place| place.is_hidden && is_contained))
            }
            "volume-in-doubt" => self
                .repair_words("data-in-container")
                .or_else(|| self.repair_words("data-perhaps-in-container")),
            "login" => self.facts.requires_login().then(String::new),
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
            "restore-tool" if self.has_command("get-restore-tool") => {
                let api = if self.facts.has_older([3, 4, 0]) { "ETCDCTL_API=3 " } else { "" };
                Some(format!("{api}{}", self.in_shell("copied-tool", 0)?))
            }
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
            "etcdctl-pod" => {
                self.where_etcdctl_runs("pod").or_else(|| Some(placeholder("healthy-pod")))
            }
            "listening-peer-port" => self.listening_peer_port(),
            "unless-second-etcd" => (!self.facts.has_second_etcd()).then(String::new),
            "root-with-data" if self.holds("volume-in-doubt") => self.in_shell("container-root", 0),
            "pods-namespace" => self.argument_of("kubectl", "kubectl -n "),
            "pods-selector" => self.argument_of("select", "-l "),
            _ => self.flags_value(name),
        }
    }

    /// The voters that never started. A restored cluster would wait for them, and they may have no
    /// host. Platforms that manage etcd choose the members themselves.
    pub(super) fn left_out_of_restore(&self) -> Vec<MemberIndex> {
        let mut voters = known_voters(self.facts);
        let all = voters.len();
        voters.retain(|at| {
            let of_member = StepContext { members: std::slice::from_ref(at), ..*self };
            self.has_command("self-managed") && of_member.holds("only-listed")
        });
        // Some member has printed the list, so not all can be unstarted.
        if voters.len() < all { voters } else { Vec::new() }
    }

    /// The members of the cluster after a restore.
    pub(in crate::rules) fn restored_voters(&self) -> Vec<MemberIndex> {
        let left_out = self.left_out_of_restore();
        known_voters(self.facts).into_iter().filter(|at| !left_out.contains(at)).collect()
    }

    /// Returns the rest of a platform's command behind `start`.
    fn argument_of(&self, name: &str, start: &str) -> Option<String> {
        Some(self.in_shell(name, 0)?.strip_prefix(start)?.to_owned())
    }

    /// Returns a value for the member in whose container etcdctl runs, which is a healthy one.
    pub(super) fn where_etcdctl_runs(&self, name: &str) -> Option<String> {
        let of_cluster = StepContext { members: &[], is_at_healthy: false, ..*self };
        let healthy: Vec<MemberIndex> = of_cluster.healthy().take(1).collect();
        let value = StepContext { members: &healthy, ..of_cluster }.in_shell(name, 0)?;
        // <POD> in other steps is the faulty pod, whose volume they may delete.
        Some(value.replace(&placeholder("pod"), &placeholder("healthy-pod")))
    }

    /// The members to act on whose data is in such a place.
    fn members_where(&self, is_so: impl Fn(&DataPlace) -> bool) -> Vec<MemberIndex> {
        let is_meant = |at: &MemberIndex| self.members.is_empty() || self.members.contains(at);
        let is_there = |at: &MemberIndex| self.facts.data_place(*at).is_some_and(&is_so);
        (0..self.facts.members.len()).filter(is_meant).filter(is_there).collect()
    }

    /// The releases of the members that show theirs.
    fn releases(&self) -> impl Iterator<Item = Release> {
        self.facts.members.iter().filter_map(|member| release(member.version.as_ref()?.raw()))
    }

    /// Whether a member joins as a learner, so that the quorum does not depend on it while it
    /// starts. An unknown release is taken for a current one: an older etcdctl refuses the flag.
    fn joins_as_learner(&self) -> bool {
        let is_unsafe = |release| WITHOUT_SAFE_LEARNERS.iter().any(|all| all.contains(&release));
        !self.releases().any(is_unsafe)
            && !self.facts.has_older([3, 4, 0])
            && !self.facts.is_api_2()
    }

    /// Whether no member's version is known, and the newest backup is from before etcdutl existed.
    fn has_only_old_backup(&self) -> bool {
        let release = backups(self.facts).first().and_then(Backup::release);
        self.facts.members.iter().all(|member| member.version.is_none())
            && release.is_some_and(|release| release < (3, 5))
    }

    /// The file that `{backup}` has written, if that is in the current folder.
    fn saved_backup(&self) -> Option<String> {
        let backup = *self.commands("backup").last()?;
        let is_here = backup.ends_with(" {backup-name}") || backup.starts_with("{fetched-backup}");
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
        let lacks_it =
            |release: [u8; 3]| release < [3, 4, 27] || ([3, 5, 0]..[3, 5, 10]).contains(&release);
        !self.releases().any(lacks_it) && !self.facts.has_older([3, 4, 0])
    }
}
