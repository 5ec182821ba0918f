//! Revises the steps of a finding: one collection replaces the reading of other hosts' logs, and
//! the bundle's files replace commands that would print them again.

use std::collections::BTreeSet;

use super::{NextSteps, collection::NextCollection, held::Held};
use crate::{
    diagnosis::{Code, Confidence, Finding, Impact, Risk, Severity, State, Step},
    facts::MemberIndex,
    platform::{COLLECT, Output, is_host_local, pipelines, shell_quote},
    rules::{Nature, Rule, procedures::Procedure},
    text::escape,
    words::{Values, append, fill},
};

/// Causes that a member's metrics show, while only its host can tell what is behind them.
const OF_HOST: [Code; 3] = [Code::DISK_SLOW_FSYNC, Code::DISK_SLOW_COMMIT, Code::CPU_STARVATION];

/// Causes in a host's environment, which is often rolled out to all members at once.
const OF_ENVIRONMENT: [Code; 2] = [Code::CLIENT_PROXY, Code::DNS_FAILURE];

impl NextSteps<'_> {
    /// Points the steps that would print a file of the bundle again to that file.
    pub(super) fn use_bundle(&self, finding: &mut Finding) {
        let Some(held) = self.held else { return };
        let mut is_unchanged = true;
        for step in &mut finding.steps {
            let parts = pipelines(step.command.as_deref().unwrap_or_default());
            let only_reads = step.risk == Risk::None
                && !parts.is_empty()
                && parts.iter().all(|part| part.output().is_some());
            // A step that changes something makes all outputs new, except the past of the kernel.
            let is_past = parts.iter().all(|part| part.output() == Some(Output::KernelLog));
            is_unchanged &= only_reads;
            if only_reads && (is_unchanged || is_past) {
                self.refer_to_bundle(step, held);
            }
        }
    }

    /// Adds one collection for all hosts that hold the reason of a present fault, and one for each
    /// past fault.
    pub(super) fn add_collections(&self, findings: &mut [Finding]) {
        let is_present = |finding: &Finding| finding.state == State::Active;
        let needs_hosts = |finding: &&Finding| self.place_of_collection(finding).is_some();
        let present = findings.iter().filter(|finding| is_present(finding)).filter(needs_hosts);
        let present = present.chain(findings.iter().filter(|finding| is_absence(finding)));
        let all: BTreeSet<MemberIndex> =
            present.flat_map(|finding| self.missing_of(finding)).collect();
        let all = Vec::from_iter(all);
        for finding in findings {
            let members = if is_present(finding) { all.clone() } else { self.missing_of(finding) };
            self.add_collection(finding, &members);
        }
    }

    /// Returns the members of a finding on whose hosts nothing was collected, or else those
    /// that its impact depends on.
    fn missing_of(&self, finding: &Finding) -> Vec<MemberIndex> {
        let mut own = self.members_named(&finding.members);
        // The reason why a pod is down is often on its node.
        let lacks_node = |at: MemberIndex| {
            is_absence(finding)
                && finding.explained_by.is_none()
                && self.held.is_some_and(|held| held.has_only_pod_of(at))
        };
        own.retain(|at| lacks_node(*at) || !self.uncollected([*at]).is_empty());
        let is_impact_open = finding.code == Code::MEMBER_DOWN
            && finding.state == State::Active
            && finding.impact == Impact::Unknown;
        if !own.is_empty() || !is_impact_open {
            return own;
        }
        // Only the members that were not asked can tell whether the cluster still serves.
        let is_unasked = |at: &MemberIndex| self.facts.answers_of(*at).next().is_none();
        self.uncollected(self.facts.expected().filter(is_unasked))
    }

    /// Whether a step only reads logs of the finding's members, whose hosts were not collected.
    fn reads_missing_logs(&self, step: &Step, finding: &Finding) -> bool {
        let Some(command) = &step.command else { return false };
        // `kubectl logs` runs anywhere, and reads the log of the finding's member.
        let of =
            self.members_named(if is_host_local(command) { &step.hosts } else { &finding.members });
        let own = self.members_named(&finding.members);
        pipelines(command).iter().all(|part| part.output().is_some_and(Output::is_log))
            && !of.is_empty()
            && of.iter().all(|at| own.contains(at))
            && self.uncollected(of.iter().copied()) == of
    }

    /// Returns the position of the collection among a finding's steps, if it needs one.
    fn place_of_collection(&self, finding: &Finding) -> Option<usize> {
        let first_reading =
            finding.steps.iter().position(|step| self.reads_missing_logs(step, finding));
        let is_unproved = finding.confidence == Confidence::Low;
        let is_symptom = Rule::of(finding.code).is_some_and(|rule| rule.nature != Nature::Why);
        let is_of_host = finding.code == Code::NET_PARTITION || OF_HOST.contains(&finding.code);
        let lacks_reason = finding.state == State::Active
            && finding.severity > Severity::Info
            && finding.explained_by.is_none()
            && (is_unproved || is_symptom || is_of_host);
        // Moving the leader away from a slow host helps whatever the reason is.
        let is_relieved = OF_HOST.contains(&finding.code);
        let is_own_missing = !self.uncollected(self.members_named(&finding.members)).is_empty();
        // A member that stopped for a reason stops again, so its log comes first. Without a quorum,
        // or with a host that may be out of reach, the page's first step is more urgent.
        let is_first =
            is_own_missing && !self.is_outage && (is_unproved || finding.code == Code::MEMBER_DOWN)
                || !is_relieved && finding.steps.first().is_none_or(|step| step.risk != Risk::None);
        let early = lacks_reason.then_some(usize::from(!is_first));
        early
            .into_iter()
            .chain(first_reading)
            .min()
            .filter(|_| !self.missing_of(finding).is_empty())
    }

    /// Replaces the steps that read the logs of other hosts by the collection of `members`.
    fn add_collection(&self, finding: &mut Finding, members: &[MemberIndex]) {
        let (Some(site), Some(at)) = (&self.site, self.place_of_collection(finding)) else {
            return;
        };
        let Some(next) = site.collection_of(members, self.is_outage) else { return };
        let mut steps = std::mem::take(&mut finding.steps);
        steps.retain(|step| !self.reads_missing_logs(step, finding));
        finding.steps = steps;
        finding.steps.insert(at.min(finding.steps.len()), self.step_of(next));
    }

    /// Gives the main cause the collection of all failing members whose hosts are missing. The first
    /// page shows no other finding's steps.
    pub(super) fn add_collection_for_other_faults(
        &self,
        primary: Option<Code>,
        findings: &mut [Finding],
    ) {
        let absences = findings.iter().filter(|finding| is_absence(finding));
        let mut members: BTreeSet<MemberIndex> =
            absences.flat_map(|it| self.missing_of(it)).collect();
        let is_cause = |it: &&mut Finding| Some(it.code) == primary && it.state == State::Active;
        let Some(cause) = findings.iter_mut().find(is_cause) else { return };
        let collects = cause.steps.iter().any(is_collection);
        let own = self.missing_of(cause).into_iter();
        members.extend(own.filter(|at| !collects && !self.facts.serves(*at)));
        let may_be_shared = OF_ENVIRONMENT.contains(&cause.code)
            && !cause.members.is_empty()
            && !self.facts.is_served();
        if may_be_shared {
            members.extend(self.uncollected(self.facts.expected()));
        }
        let members = Vec::from_iter(members);
        if let Some(site) = self.site.as_ref().filter(|_| !members.is_empty())
            && self.place_of_collection(cause).is_none()
            && let Some(next) = site.collection_of(&members, self.is_outage)
        {
            // The collection that checks a repair stays the last step.
            let checks = usize::from(cause.steps.last().is_some_and(is_collection));
            let at = if cause.steps.iter().any(gives_up_data) {
                // Those hosts may show a cure that keeps the data. Only saving it is more urgent.
                cause.steps.iter().rposition(|step| step.is_backup).map_or(0, |at| at + 1)
            } else if may_be_shared {
                // The repair of one member would not bring the quorum back.
                0
            } else {
                cause.steps.len().saturating_sub(checks)
            };
            cause.steps.insert(at, self.step_of(next));
        }
    }

    pub(super) fn step_of(&self, next: NextCollection) -> Step {
        Step {
            hosts: next.hosts,
            ..Step::new(next.sentence, Some(next.command)).titled(self.words.titles.collect)
        }
    }

    /// Replaces a step's command by the files of the bundle that hold its output. Filters are kept.
    fn refer_to_bundle(&self, step: &mut Step, held: Held<'_>) {
        let members: Vec<MemberIndex> = self.members_named(&step.hosts);
        let parts = pipelines(step.command.as_deref().unwrap_or_default());
        let readings = parts.iter().flat_map(|part| {
            members.iter().map(move |at| Some((held.file_of(part, *at)?, part.filters())))
        });
        let Some(readings) = readings.collect::<Option<Vec<_>>>().filter(|all| !all.is_empty())
        else {
            return;
        };
        let words = &self.words.next;
        let (note, command) = if readings.iter().all(|(_, filters)| filters.is_empty()) {
            let paths: Vec<String> =
                readings.iter().map(|(path, _)| escape(path).to_string()).collect();
            let values = Values::from([("paths", paths.join(self.words.marks.item))]);
            (fill(words.in_bundle, &values), None)
        } else {
            let command = |(path, filters): &(String, &str)| {
                Some(format!("cat {} {filters}", shell_quote(path)?).trim_end().to_owned())
            };
            let Some(commands) = readings.iter().map(command).collect::<Option<Vec<_>>>() else {
                return;
            };
            (words.search_bundle.to_owned(), Some(commands.join("; ")))
        };
        append(&mut step.step, &format!(" {note}"));
        (step.command, step.hosts) = (command, Vec::new());
    }
}

/// Whether a finding says that members are down. A cause that was seen on another host need not be
/// their only one.
fn is_absence(finding: &Finding) -> bool {
    [Code::MEMBER_DOWN, Code::QUORUM_LOST].contains(&finding.code) && finding.state == State::Active
}

/// Whether a step leads to a procedure that takes the data of a member out of use.
pub(super) fn gives_up_data(step: &Step) -> bool {
    step.command
        .as_deref()
        .and_then(Procedure::referred_to_by)
        .is_some_and(Procedure::gives_up_data)
}

pub(super) fn is_collection(step: &Step) -> bool {
    step.command.as_deref().is_some_and(|command| command.starts_with(COLLECT))
}
