//! The conditions of steps: `[if name]` and `[if no name]` on pages and in procedures.

use super::StepContext;
use crate::{
    facts::Health,
    parse::etcdctl::AlarmKind,
    rules::queries::{
        added_members::are_all_awaited,
        certificate_errors::{Refusal, refusal},
        quotas,
    },
    state::preconditions::{Answer, Preconditions, is_down},
};

impl StepContext<'_> {
    /// Returns the reason in a client's certificate error.
    fn refusal(&self) -> Option<Refusal<'_>> {
        refusal(self.values.get("error")?)
    }

    /// The preconditions of steps for the members to act on.
    pub(in crate::rules) fn preconditions(&self) -> Preconditions<'_> {
        Preconditions { facts: self.facts, members: self.members }
    }

    /// Whether no member is healthy and etcd is known to have ended. A snapshot needs a member that
    /// runs.
    fn is_snapshot_unlikely(&self) -> bool {
        let facts = self.facts;
        let has_healthy_answer = facts.health.iter().any(|answer| answer.health == Health::Healthy);
        let mut services = facts.services().map(|(_, service)| service.running).peekable();
        let all_stopped = services.peek().is_some() && services.all(|runs| !runs);
        let has_ended = |at| is_down(facts, at) || self.is_outage && facts.last_stop(at).is_some();
        !has_healthy_answer && (all_stopped || (0..facts.members.len()).any(has_ended))
    }

    /// Whether the evidence has the IDs of several members, although it may have no list of all.
    fn names_several_members(&self) -> bool {
        let facts = self.facts;
        let members = facts.members.iter().filter(|it| it.id.is_some() && !facts.is_removed(it));
        let mut keys = members.map(|member| &member.key);
        keys.next().is_some_and(|first| keys.any(|key| key != first))
    }

    /// Whether a step's condition holds.
    pub(in crate::rules) fn holds(&self, name: &str) -> bool {
        let preconditions = self.preconditions();
        match name {
            // With several members, stopping the second one loses the quorum.
            "spared" => {
                self.members.len() == 1
                    && !self.is_outage
                    && preconditions.others_have_quorum() == Answer::Yes
            }
            "no-majority" => preconditions.others_have_quorum() == Answer::No,
            "majority-unknown" => preconditions.others_have_quorum() == Answer::Unknown,
            // The quorum of a new cluster is no reason to give up the old one.
            "has-majority" => {
                preconditions.is_quorum_shown() && !self.holds("data-of-member-is-last")
            }
            "only-member" => preconditions.has_other_copy() == Answer::No,
            // The check of the others' quorum then comes first, and an only member fails it.
            "others-unknown" => {
                preconditions.has_other_copy() == Answer::Unknown
                    && !self.names_several_members()
                    && !self.values.contains_key("has-peers")
            }
            // Only its own host can tell the name of such a member, and there may be no host.
            "only-listed" => {
                are_all_awaited(self.facts, self.members) && self.evidence("name").is_none()
            }
            "removed" => preconditions.is_listed() == Answer::No,
            "listing-unknown" => preconditions.is_listed() == Answer::Unknown,
            "platform-known" => preconditions.is_platform_known() == Answer::Yes,
            "stopped" => self.is_outage,
            "none-healthy" => {
                let fails = |at| {
                    self.facts.answers_of(at).next().is_some()
                        && self.facts.healthy_answer(at).is_none()
                };
                self.is_outage || self.facts.voters().is_some() && self.facts.expected().all(fails)
            }
            "copy-first" => self.is_snapshot_unlikely(),
            "stops-container" => {
                self.holds("container-settings")
                    && (self.holds("copy-first") || self.holds("may-need-copy"))
            }
            "recreated-by-hand" => {
                let edit = "{edit-settings} --initial-cluster-state";
                self.holds("container-settings") && self.edit(edit, None).is_none()
            }
            "may-need-copy" => {
                (self.holds("ends") || self.holds("crashed"))
                    && !self.facts.is_served()
                    && !self.is_snapshot_unlikely()
            }
            "kubernetes" => self.facts.holds_kubernetes() || self.holds("kubernetes-data"),
            // Authentication was just enabled, which locks out Kubernetes: it has no password.
            "needless" => self.facts.holds_kubernetes() && self.in_words("enabled").is_some(),
            // `_etcd-server._tcp.example.org` has no address.
            "srv" => self.values.get("host-name").is_some_and(|name| name.starts_with('_')),
            "localhost" if self.values.get("host-name").is_some_and(|it| it == "localhost") => true,
            // The addresses of pods change, so they do not belong in /etc/hosts.
            "service-name" => self.values.get("host-name").is_some_and(|it| it.contains(".svc")),
            // The API server compacts every five minutes. Without compaction, old revisions fill
            // the database.
            "history" => {
                !self.facts.holds_kubernetes()
                    || self.facts.was_never_compacted()
                    || self.holds("compaction-off")
            }
            // etcd sees only the API server, not the program that asks it.
            "through-api-server" => {
                self.facts.holds_kubernetes()
                    && self.values.get("who").is_none_or(|who| who.contains("kube-apiserver"))
            }
            "own-root" => self.facts.data_root.is_some(),
            // The first compaction of a new API server is still to come.
            "uncompacted" => {
                (self.facts.was_never_compacted() || self.holds("no-compaction"))
                    && !self.facts.has_compacting_api_server()
            }
            // The figures of the database, which name a filler, show how much can be freed.
            "full" if self.holds("filler") => !self.holds("reclaimable"),
            // If there is history, compaction frees space first.
            "full" => !self.holds("history") && self.is_full(),
            // If the quota is raised through the API server, that must come last: it cannot write
            // during the alarm.
            "raise-first" => {
                // While writes still work, there is time to delete what has piled up.
                let can_delete = self.holds("near") && self.holds("has-pile");
                self.holds("full") && !can_delete && self.commands("raise-quota").is_empty()
            }
            "sizes-known" => self.holds("has-figures") && self.holds("all-running"),
            "has-pile" => self.holds("piled-keys") || self.holds("piled-leases"),
            // A deleted key stays in the database until a compaction.
            "needs-compaction" => {
                !self.holds("filler") || self.holds("has-history") || self.holds("piled-keys")
            }
            "match-quota" => {
                let others_quota =
                    self.values.get("their-bytes").and_then(|bytes| bytes.parse::<u64>().ok());
                // A low quota is not worth copying from the other members.
                !self.holds("leftover") && others_quota.is_some_and(|bytes| bytes > quotas::LOW)
            }
            "frees-space" => {
                // Under a low quota, freeing space is worth it if figures show what to free.
                let is_too_low = self.holds("tiny") && !(self.holds("low") && self.holds("filler"));
                let is_settings = is_too_low || self.holds("leftover") || self.holds("match-quota");
                !is_settings && (!self.holds("raise-first") || self.holds("largest"))
            }
            "raises-quota" => {
                let is_excluded =
                    ["match-quota", "raise-quota", "largest"].iter().any(|name| self.holds(name));
                !is_excluded && (self.holds("small") || !self.holds("leftover"))
            }
            "may-be-ca" => self.refusal().is_none_or(|why| why == Refusal::Authority),
            "may-be-name" => self.refusal().is_none_or(|why| matches!(why, Refusal::Name(_))),
            "is-unfit" => matches!(self.refusal(), Some(Refusal::Usage | Refusal::Other(_))),
            "may-be-remote" => self.refusal().is_none_or(|why| why == Refusal::Remote),
            "api-2" => self.facts.is_api_2(),
            "non-member" => self.subject().is_some_and(|at| self.facts.is_non_member(at)),
            // A member is added only if the member list in the evidence lacks it.
            "cluster-known" => {
                preconditions.is_quorum_shown()
                    && (!self.holds("unequal") || self.holds("non-member"))
            }
            "lists-keys" => {
                self.command("{count-keys}").is_some_and(|command| !command.contains("/metrics"))
            }
            "all-running" => {
                self.facts.listed && self.facts.expected().all(|at| self.facts.is_running(at))
            }
            "member-runs" => self.subject().is_some_and(|at| self.facts.is_running(at)),
            "corrupt-alarm" => {
                self.facts.alarms.iter().any(|alarm| alarm.kind == AlarmKind::Corrupt)
            }
            // "kvstore restored" names the revision from 3.5 on.
            "logs-revision" => !self.facts.has_older([3, 5, 0]),
            "bump-revision" => self.can_bump_revision(),
            "needs-restart" => {
                !self.has_command("renewal-restarts")
                    && (self.has_command("renew-certificates") || self.has_command("self-managed"))
            }
            name if name == self.variant => true,
            name => self.in_words(name).is_some() || self.has_command(name),
        }
    }
}
