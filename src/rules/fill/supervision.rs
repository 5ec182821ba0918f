//! The steps that systemd, Docker or Podman needs on any page: before etcd is started, and in place
//! of a change of limits that one of the unit's files would undo.

use super::{
    StepContext,
    edit::RELOAD,
    steps::{STARTS, runs},
};
use crate::{
    diagnosis::{Code, Risk, Step},
    facts::MemberIndex,
    rules::{
        page::{Place, Planned},
        procedures::part,
        supervision::{Hindrance, Service},
    },
};

/// The commands about a limit, each with the diagnosis that the limit causes.
const OF_LIMITS: [(&str, Code); 4] = [
    ("{remove-cpu-limit}", Code::CPU_STARVATION),
    ("{raise-memory-limit}", Code::MEM_OOM),
    ("{io-limit}", Code::DISK_SLOW_FSYNC),
    ("{apply-unit}", Code::FD_EXHAUSTED),
];

impl StepContext<'_> {
    /// Adds the steps that the members' supervisors need before a planned step. Returns whether
    /// they replace it.
    pub(super) fn prepare_supervisors(&self, planned: &Planned, steps: &mut Vec<Step>) -> bool {
        let command = planned.step.command.as_deref().unwrap_or_default();
        let lifts = self.lifts_of_limit(command);
        let is_replaced = !lifts.is_empty();
        for step in self.repairs_before(planned).into_iter().chain(lifts) {
            steps.extend((!steps.contains(&step)).then_some(step));
        }
        is_replaced
    }

    /// Returns the steps without which a planned start would fail, or last only until the next boot.
    pub(in crate::rules) fn repairs_before(&self, planned: &Planned) -> Vec<Step> {
        let command = planned.step.command.as_deref().unwrap_or_default();
        if !runs(command, &STARTS) && !command.contains("{start-briefly}") {
            return Vec::new();
        }
        let members = planned.place.map_or_else(|| self.members.to_vec(), |it| self.members_at(it));
        let mut found = Vec::new();
        for service in Service::of(self.facts, &members) {
            found.extend(service.hindrances().into_iter().map(|it| (service.instance.member, it)));
        }
        // A page that knows of the missing disk mounts it itself.
        found.retain(|(_, it)| it.cure != "mount" || !self.values.contains_key("mount-point"));
        self.cures(&found)
    }

    /// Returns the steps that lift a limit, if the unit of each member sets it.
    fn lifts_of_limit(&self, command: &str) -> Vec<Step> {
        let Some(&(_, code)) = OF_LIMITS.iter().find(|row| row.0 == command) else {
            return Vec::new();
        };
        let mut found = Vec::new();
        for service in Service::of(self.facts, self.members) {
            let Some(mut limit) = service.limit_behind(code) else { continue };
            limit.values.extend(runs(command, &STARTS).then(|| ("renew", String::new())));
            found.push((service.instance.member, limit));
        }
        if found.len() < self.members.len() { Vec::new() } else { self.cures(&found) }
    }

    /// Fills the steps of the hindrances, once for neighbours in the list that need the same.
    fn cures(&self, found: &[(Option<MemberIndex>, Hindrance)]) -> Vec<Step> {
        let mut steps: Vec<Step> = Vec::new();
        for alike in found.chunk_by(|(_, a), (_, b)| a.cure == b.cure && a.values == b.values) {
            let Some((_, first)) = alike.first() else { continue };
            let members: Vec<MemberIndex> = alike.iter().filter_map(|(at, _)| *at).collect();
            let (variant, values) = (first.cure, &first.values);
            let context = StepContext { members: &members, variant, values, ..*self };
            let cure = part("mend-supervisor", self.words).iter();
            for planned in cure.filter(|planned| context.applies(planned)) {
                let placed = Planned { place: Some(Place::Members), ..planned.clone() };
                if planned.step.command.as_deref().is_some_and(|it| it.contains("{restart}")) {
                    let checks = context.checks_before(planned);
                    steps.extend(checks.map(|check| { context }.next_step(&check.step)));
                }
                steps.push({ context }.next_placed_step(&placed));
            }
        }
        steps.dedup_by(|step, before| repeats_reload(step, before));
        steps
    }
}

/// Whether a step only repeats the reload that ends the step before it. The reader may skip a step
/// with a risk, so its reload does not count.
fn repeats_reload(step: &Step, before: &Step) -> bool {
    let has_reloaded = before.risk == Risk::None
        && before.command.as_deref().is_some_and(|command| command.ends_with(RELOAD));
    has_reloaded && step.hosts == before.hosts && step.command.as_deref() == Some(RELOAD)
}
