//! Revises an open question, so that it asks for what is missing and says where to run it.

use super::{NextSteps, collection::NextCollection, held::Held};
use crate::{
    diagnosis::{Code, Gap},
    facts::{Collection, MemberIndex, instance::Supervisor},
    platform::{Output, Pipeline, is_host_local, pipelines},
    rules,
    words::{Values, fill},
};

/// The commands for a member of which the evidence has no log, on a site without etcd-triage.
const METRICS_AND_LOG: &str = "{metrics}; sleep 15; {metrics}; {last-logs}";

/// The command for the kernel functions in which etcd's threads wait.
const WAITING_THREADS: &str = "ps -L -C etcd -o pid,stat,wchan:32";

impl NextSteps<'_> {
    pub(in crate::analyze) fn revise_question(&self, gap: &mut Gap) {
        let members = self.members_named(&gap.of);
        let Some(held) = self.held.filter(|_| gap.how.is_none()) else {
            return self.name_hosts(gap, &members);
        };
        let missing = self.uncollected(members.iter().copied());
        let ask = gap.ask.clone();
        let parts = pipelines(&ask);
        let needs_their_hosts = is_host_local(&ask)
            || parts
                .iter()
                .any(|part| matches!(part.output(), Some(Output::Log | Output::Metrics)));
        // A question without members arose from the hosts that were collected.
        let collected: Vec<MemberIndex> =
            (0..self.facts.members.len()).filter(|at| held.has_host_of(*at)).collect();
        let subjects = if members.is_empty() { &collected } else { &members };
        let remaining = remaining(&parts, held, subjects);
        self.drop_held_kinds(gap, &parts, held, subjects);
        if needs_their_hosts && self.ask_for_collection(gap, &missing) {
            return;
        }
        if remaining.len() == parts.len() {
            return self.name_hosts(gap, subjects);
        }
        let others = self.uncollected(self.facts.expected());
        // The logs of the other members tell more than another tool on the same host.
        if missing.is_empty() && (remaining.is_empty() || members.is_empty()) && !others.is_empty()
        {
            gap.missing = vec![self.words.kinds.other_logs];
            if !self.ask_for_collection(gap, &others) {
                self.ask_for_other_member(gap, &others, held);
            }
        } else if !remaining.is_empty() {
            gap.ask = remaining.join("; ");
            self.name_hosts(gap, subjects);
        } else {
            self.ask_during_fault(gap, subjects);
        }
    }

    /// Asks for root's rights if a member's log is missing for lack of them. Any other command would
    /// fail for the same user, and root's output of it would not be redacted.
    pub(super) fn ask_for_root(&self, gap: &mut Gap) {
        let lacks_rights = |it: &Collection| {
            let is_member = || self.facts.member_on(&it.host).is_some();
            it.scope.is_data_dir_denied || it.scope.is_journal_denied && is_member()
        };
        let is_denied = self.facts.collections.iter().all(lacks_rights);
        if let Some(site) = self.site.as_ref().filter(|_| is_denied && !self.facts.has_logs()) {
            ask_for(gap, site.again_as_root());
        }
    }

    /// Asks for the collection of `members`, and returns whether there is one.
    fn ask_for_collection(&self, gap: &mut Gap, members: &[MemberIndex]) -> bool {
        let site = self.site.as_ref().filter(|_| !members.is_empty());
        let Some(next) = site.and_then(|site| site.collection_of(members, self.is_outage)) else {
            return false;
        };
        if gap.missing.is_empty() {
            gap.missing.push(self.words.kinds.log);
        }
        ask_for(gap, next);
        true
    }

    /// Asks with plain commands for one of `others`: the leader, through which all writes go.
    fn ask_for_other_member(&self, gap: &mut Gap, others: &[MemberIndex], held: Held<'_>) {
        let leads = |at: &&MemberIndex| {
            let leader = self.facts.member(**at).and_then(|member| member.leader.as_ref());
            leader.is_some_and(|leader| leader.value)
        };
        let Some(&at) = others.iter().find(leads).or(others.first()) else { return };
        let ask = rules::question(self.facts, Some(at), METRICS_AND_LOG, self.words);
        gap.ask = remaining(&pipelines(&ask), held, &[at]).join("; ");
        self.name_hosts(gap, &[at]);
    }

    /// Asks for a measurement while the fault occurs, when the evidence has everything else.
    fn ask_during_fault(&self, gap: &mut Gap, members: &[MemberIndex]) {
        gap.missing = vec![self.words.kinds.during_fault];
        let hung = members.iter().copied().find(|at| self.hangs(*at));
        if let Some(at) = hung.filter(|_| gap.code == Code::HEALTHY) {
            let (hosts, phrase) = rules::hosts_of(self.facts, &[at], self.words);
            let sentence =
                fill(self.words.next.waiting_threads, &Values::from([("hosts", phrase)]));
            let command = WAITING_THREADS.to_owned();
            return ask_for(gap, NextCollection { sentence, command, hosts });
        }
        if let Some(next) = self.site.as_ref().and_then(|site| site.recording()) {
            return ask_for(gap, next);
        }
        let members = if is_host_local(&gap.ask) { members } else { &[] };
        let (hosts, phrase) = rules::hosts_of(self.facts, members, self.words);
        let values = Values::from_iter((!hosts.is_empty()).then_some(("hosts", phrase)));
        (gap.how, gap.hosts) = (Some(fill(self.words.next.during_fault, &values)), hosts);
    }

    /// Whether a process named etcd runs, and gives not even its own host a status. This fault is
    /// there now, so nobody needs to wait for it.
    fn hangs(&self, at: MemberIndex) -> bool {
        let facts = self.facts;
        let is_own_process =
            facts.instance(at).is_some_and(|it| it.supervisor != Some(Supervisor::K3s));
        let runs = is_own_process && facts.is_running(at);
        let answers = facts.answers_of(at).any(|answer| answer.is_answer() || answer.is_refused())
            || facts.statuses.iter().any(|(of, _)| *of == at);
        // etcdctl also reports a timeout if it cannot connect, and gives the reason in a warning.
        let mut warnings = facts.warnings.iter().filter(|it| it.asked.is_none_or(|of| of == at));
        if warnings.any(|warning| warning.error.raw().contains("connection error")) {
            return false;
        }
        let own = facts.answers_of(at).filter(|answer| answer.asked_by == Some(at));
        let mut errors = own.filter_map(|answer| answer.error.as_ref());
        runs && !answers && errors.any(|error| error.raw().contains("deadline exceeded"))
    }

    /// Says on which hosts the question's command runs, if that matters.
    fn name_hosts(&self, gap: &mut Gap, members: &[MemberIndex]) {
        if gap.how.is_none() && !members.is_empty() && is_host_local(&gap.ask) {
            let (hosts, phrase) = rules::hosts_of(self.facts, members, self.words);
            gap.how = Some(fill(self.words.next.ask_on_host, &Values::from([("hosts", phrase)])));
            gap.hosts = hosts;
        }
    }

    /// Removes from the list of missing evidence the kinds that are there.
    fn drop_held_kinds(
        &self,
        gap: &mut Gap,
        parts: &[Pipeline<'_>],
        held: Held<'_>,
        members: &[MemberIndex],
    ) {
        let kinds = &self.words.kinds;
        for part in parts.iter().filter(|part| held.has(part, members)) {
            let present: &[&str] = match part.output() {
                Some(Output::Log) => &[kinds.log, kinds.any_log],
                Some(Output::Metrics) => &[kinds.metrics, kinds.metrics_twice],
                Some(Output::Health) => &[kinds.health],
                Some(Output::Alarms) => &[kinds.alarms],
                _ => &[],
            };
            gap.missing.retain(|kind| !present.contains(kind));
        }
    }
}

fn ask_for(gap: &mut Gap, next: NextCollection) {
    (gap.how, gap.ask, gap.hosts) = (Some(next.sentence), next.command, next.hosts);
}

/// Returns the pipelines whose output the evidence lacks, with the pauses that they need.
fn remaining<'c>(parts: &[Pipeline<'c>], held: Held<'_>, members: &[MemberIndex]) -> Vec<&'c str> {
    let is_pause = |part: &Pipeline<'_>| part.output() == Some(Output::Pause);
    // A bundle has one status of each member, and a comparison needs two.
    let is_compared = |part: &Pipeline<'_>| {
        part.output() == Some(Output::Status)
            && parts.iter().filter(|other| other.text == part.text).count() > 1
    };
    let mut kept: Vec<&Pipeline<'c>> = Vec::new();
    for part in parts {
        let is_needed = if is_pause(part) {
            !kept.is_empty()
        } else {
            is_compared(part) || !held.has(part, members)
        };
        kept.extend(is_needed.then_some(part));
    }
    while kept.pop_if(|last| is_pause(last)).is_some() {}
    kept.into_iter().map(|part| part.text).collect()
}
