//! Decides the conditions of steps, from the probe, the last output and the situation.

use std::time::Duration;

use super::{
    Operator,
    doubt::Doubt,
    hands::PACE,
    step::{Condition, Step},
};
use crate::trials::{platform::Platform, probe::holds_within};

/// Prints the end of etcd's log on any platform.
const LAST_LINES: &str = "(journalctl -u etcd -n 30; docker logs --tail 30 etcd
    tail -n 30 /var/log/pods/kube-system_etcd-*/etcd/*.log; true) 2>&1";

impl Operator<'_> {
    /// Decides the conditions of a step. A step that begins with a condition is skipped unless the
    /// operator can tell that it holds.
    pub(super) fn applies(&mut self, step: &Step) -> bool {
        let applies = step.conditions().iter().all(|condition| {
            let answer = self.holds(step, condition.clause());
            match condition {
                Condition::Only(_) => answer == Some(true),
                Condition::Provided(_) => answer != Some(false),
                Condition::Unless(_) => answer != Some(true),
            }
        });
        let deletes_needed_data =
            step.says("that nobody needs, through") && !self.situation.is_cued_by(&step.words);
        let continues_skipped_step = self.has_skipped && step.words.starts_with("Then ");
        let applies = applies && !deletes_needed_data && !continues_skipped_step;
        self.has_skipped = !applies;
        let mark = if applies { "" } else { "(does not apply) " };
        self.desk.transcript.note(&format!("STEP {mark}{}", step.words));
        applies
    }

    /// Answers a condition, or returns `None` if the operator does not understand it.
    pub(super) fn holds(&self, step: &Step, clause: &str) -> Option<bool> {
        let (situation, site) = (&self.situation, self.desk.site);
        let Some(doubt) = Doubt::of(clause) else {
            self.desk.transcript.note(&format!("the operator cannot tell if {clause}"));
            return None;
        };
        let (members, meant) = (site.all(), self.members_meant_by(step));
        let samples = || members.iter().map(|at| self.probe.latest(*at));
        Some(match doubt {
            Doubt::Settled(answer) => answer,
            Doubt::AtAGlance => situation.is_cued_by(&step.words),
            Doubt::AllDataLost => situation.lost.len() == members.len(),
            Doubt::MajorityLost => situation.lost.len() * 2 > members.len(),
            Doubt::DataLost => self.is_data_lost(step),
            Doubt::SomeDataLeft => (1..members.len()).contains(&situation.lost.len()),
            Doubt::DataElsewhere => situation.is_displaced,
            Doubt::NewAddress => situation.new_peer_url.is_some(),
            Doubt::OnlyMember => members.len() == 1,
            Doubt::NoSuchHost => self.hosts_named_in(clause).is_empty(),
            Doubt::NoSmallQuota => situation.quota_bytes.is_none(),
            Doubt::RoomInQuota => {
                self.probe.sees(&members, PACE, |sample| sample.database_bytes.is_some());
                let largest = samples().filter_map(|it| it.database_bytes).max();
                situation.quota_bytes.is_none_or(|quota| largest < Some(quota / 5 * 4))
            }
            Doubt::StillFailing => !self.come_to_answer(step, &meant),
            Doubt::FailsWith(pattern) => {
                let search = format!("{LAST_LINES} | grep -iE '{pattern}'");
                !self.come_to_answer(step, &meant)
                    && meant.iter().any(|at| site.ask(*at, &search).is_some())
            }
            Doubt::Runs(runs) => {
                runs == self.probe.sees(&meant, PACE / 2, |it| it.process.is_some())
            }
            Doubt::SomeAnswer => samples().any(|it| it.database_bytes.is_some()),
            Doubt::NoneHealthy => samples().all(|it| it.write_ms.is_none()),
            Doubt::HasSpaceAlarm => samples().any(|it| it.is_full),
            Doubt::HasTrouble => {
                samples().any(|it| it.write_ms.is_none()) || !situation.deeds.is_empty()
            }
            Doubt::ApiServerDown => !holds_within(self.start_time(), || {
                members.iter().all(|at| site.has_ready_clients(*at))
            }),
            Doubt::LastFailed(failed) => self.has_last_failed == failed,
            Doubt::Printed(words) => self.last_output.contains(words),
            Doubt::HasExpired => self.has_printed_past_expiry(),
            Doubt::NotListed => self.lacks_a_member(),
        })
    }

    /// With two faults, the loss of one member's data is no reason to replace the other member.
    fn is_data_lost(&self, step: &Step) -> bool {
        let command = step.command.as_deref().filter(|_| step.page() == Some("replace-member"));
        let (named, lost) =
            (self.hosts_named_in(command.unwrap_or_default()), &self.situation.lost);
        !lost.is_empty() && named.iter().all(|host| lost.contains(host))
    }

    /// Returns the time for which a person waits for a program that was started.
    fn start_time(&self) -> Duration {
        Duration::from_secs(if self.desk.site.platform == Platform::Kubeadm { 60 } else { 15 })
    }

    /// Whether members answer. Nobody waits long only to decide whether to read a log.
    fn come_to_answer(&self, step: &Step, members: &[usize]) -> bool {
        let limit = if step.only_reads() { PACE / 2 } else { self.start_time() };
        self.probe.sees(members, limit, |it| it.database_bytes.is_some())
    }

    fn has_printed_past_expiry(&self) -> bool {
        let mut dates = self.last_output.lines().filter_map(|line| line.strip_prefix("notAfter="));
        dates.any(|date| {
            let is_past = format!("[ $(date -d '{date}' +%s) -lt $(date +%s) ]");
            self.desk.site.ask(self.desk.home, &is_past).is_some()
        })
    }

    fn lacks_a_member(&self) -> bool {
        let site = self.desk.site;
        let serving = site.all().into_iter().filter(|at| self.probe.latest(*at).write_ms.is_some());
        let lists = serving.map(|at| site.outside(&format!("{} member list", site.etcdctl(at))));
        let longest = lists.map(|list| String::from_utf8_lossy(&list.stdout).lines().count()).max();
        longest.is_some_and(|count| count < site.members)
    }
}
