//! Turns a procedure into the steps for one cluster: chooses the variant, puts in the parts, and
//! repeats steps for each member.

use super::{Procedure, Section, Subject, part};
use crate::{
    diagnosis::Step,
    facts::MemberIndex,
    rules::{
        PageEvidence,
        fill::StepContext,
        finding_builder::list,
        page::{Mark, Planned, Values},
    },
    state::preconditions::known_voters,
    text::Untrusted,
    words::Words,
};

/// A procedure as it applies to one cluster.
#[derive(Debug)]
pub struct Plan {
    /// The conditions that must hold before the first step.
    pub requires: Vec<String>,
    /// The guide that the steps follow.
    pub source: Option<&'static str>,
    /// The steps. If the evidence contradicts a precondition, there is one step that says what to
    /// do instead. If it leaves one open, its check comes first.
    pub steps: Vec<PlannedStep>,
    /// The host on which etcdctl can be run throughout.
    pub shell_host: Option<Untrusted>,
}

/// A step of a plan.
#[derive(Clone, Debug)]
pub struct PlannedStep {
    /// The step, ready to paste.
    pub step: Step,
    /// Whether it checks a precondition or the result.
    pub is_check: bool,
}

impl Procedure {
    /// The procedure for the cluster of the evidence.
    pub fn plan(&self, read: PageEvidence<'_>, words: &Words) -> Plan {
        let values = Values::new();
        let context = StepContext {
            members: read.members,
            ..StepContext::of_cluster(read.facts, &values, read.is_outage, words)
        };
        if let Some(step) = self.instead(&context) {
            let steps = vec![PlannedStep { step, is_check: false }];
            return Plan { requires: Vec::new(), source: None, steps, shell_host: None };
        }
        let document = self.document(words);
        let requires = document.sections.get("Requires").map_or(&[][..], Section::steps);
        Plan {
            requires: context.steps(requires).into_iter().map(|step| step.step).collect(),
            source: document.variant(context.platform()).and_then(|(_, section)| section.source),
            steps: [self.open_checks(&context), self.at_stake(&context), self.steps(&context)]
                .concat(),
            shell_host: self.lasting_member(&context).map(|at| context.host(at)),
        }
    }

    /// The member on whose host etcdctl and the collections run, because it keeps its data.
    fn lasting_member(&self, context: &StepContext<'_>) -> Option<MemberIndex> {
        if self.is_for_faulty_member() && !context.holds("only-member") {
            context.other_member()
        } else {
            context.members.first().copied()
        }
    }

    /// The checks for the preconditions that the evidence leaves open.
    pub(in crate::rules) fn open_checks(&self, context: &StepContext<'_>) -> Vec<PlannedStep> {
        self.section("Check first", context)
    }

    /// The steps that say which data is given up, or find out whether any is.
    pub(in crate::rules) fn at_stake(&self, context: &StepContext<'_>) -> Vec<PlannedStep> {
        self.section("At stake", context)
    }

    fn section(&self, heading: &str, context: &StepContext<'_>) -> Vec<PlannedStep> {
        let section = self.document(context.words).sections.get(heading);
        let checks = section.into_iter().flat_map(Section::steps);
        let fill = |planned: &Planned| PlannedStep {
            step: { *context }.next_step(&planned.step),
            is_check: planned.marks.contains(&Mark::Check),
        };
        checks.filter(|planned| context.applies(planned)).map(fill).collect()
    }

    /// The steps of the platform's variant.
    pub(in crate::rules) fn steps(&self, context: &StepContext<'_>) -> Vec<PlannedStep> {
        let Some((_, variant)) = self.document(context.words).variant(context.platform()) else {
            return Vec::new();
        };
        let is_restore = self.name == "restore-backup";
        let all = if is_restore { context.restored_voters() } else { known_voters(context.facts) };
        let others: Vec<MemberIndex> =
            all.iter().copied().filter(|at| !context.preconditions().is_chosen(*at)).collect();
        let chosen = context.members.get(..1).unwrap_or_default();
        let mut values = context.values.clone();
        values.extend(is_restore.then(|| ("of-restore", String::new())));
        let lasting = self.lasting_member(context);
        values.extend(lasting.map(|at| ("lasting-host", list(&[context.host(at)]))));
        let cluster = match self.subject {
            Subject::Cluster => all.clone(),
            Subject::Faulty if all.is_empty() || chosen.is_empty() => Vec::new(),
            Subject::Faulty => [others.as_slice(), chosen].concat(),
            Subject::Survivor => {
                // Members that answered before the recovery belong to the old cluster.
                let endpoint = chosen.first().and_then(|at| context.endpoint(*at));
                values.insert(
                    "healthy-endpoints",
                    endpoint.unwrap_or_else(|| "<ENDPOINT>".to_owned()),
                );
                chosen.to_vec()
            }
        };
        // Without a chosen member, the other members are unknown.
        let others = if chosen.is_empty() { Vec::new() } else { others };
        let mut planner = Planner { all, others, is_stopped: false, steps: Vec::new() };
        planner.add(
            variant.steps(),
            StepContext { values: &values, cluster: &cluster, ..*context },
            false,
        );
        planner.steps
    }
}

/// Collects the steps of a plan in order.
struct Planner {
    /// All members; empty if they are not known.
    all: Vec<MemberIndex>,
    /// All members but the chosen one.
    others: Vec<MemberIndex>,
    /// Whether the steps so far have left etcd stopped.
    is_stopped: bool,
    steps: Vec<PlannedStep>,
}

impl Planner {
    /// Adds the steps that apply. With `for_each_member`, each of them is done on all members
    /// before the next.
    fn add(&mut self, steps: &[Planned], context: StepContext<'_>, for_each_member: bool) {
        for planned in steps.iter().filter(|planned| context.applies(planned)) {
            let for_each_member = for_each_member || planned.marks.contains(&Mark::EachMember);
            let for_each_other = planned.marks.contains(&Mark::EachOther);
            if for_each_other && context.holds("only-member") {
                continue;
            }
            let included = planned.marks.iter().find_map(|mark| match mark {
                Mark::Part(name) => Some(part(name, context.words)),
                _ => None,
            });
            match included {
                Some(steps) if for_each_other => self.add_member_by_member(steps, context),
                Some(steps) => self.add(steps, context, for_each_member),
                None if for_each_other => self.add_for_each(planned, context, &self.others.clone()),
                None if for_each_member => self.add_for_each(planned, context, &self.all.clone()),
                None => self.push(planned, context),
            }
        }
    }

    /// Adds all the steps for one other member, then for the next. The cluster grows by one member
    /// each time.
    fn add_member_by_member(&mut self, steps: &[Planned], context: StepContext<'_>) {
        if self.others.is_empty() {
            // "Its host" would be taken for that of the member whose data is kept.
            let mut values = context.values.clone();
            values.insert("members", context.words.procedure.joining_host.to_owned());
            let context = StepContext { members: &[], cluster: &[], values: &values, ..context };
            self.add(steps, context, false);
        }
        let mut cluster = context.members.to_vec();
        for at in self.others.clone() {
            cluster.push(at);
            self.add(steps, StepContext { members: &[at], cluster: &cluster, ..context }, false);
        }
    }

    /// Adds a step for several members. Successive members with the same command share one.
    fn add_for_each(
        &mut self,
        planned: &Planned,
        context: StepContext<'_>,
        members: &[MemberIndex],
    ) {
        let command_of = |at: &MemberIndex| {
            let mut of_member = StepContext {
                members: std::slice::from_ref(at),
                is_stopped: self.is_stopped,
                ..context
            };
            of_member.next_step(&planned.step).command
        };
        let groups: Vec<&[MemberIndex]> =
            members.chunk_by(|one, next| command_of(one) == command_of(next)).collect();
        if groups.is_empty() {
            return self.push(planned, StepContext { members, ..context });
        }
        let was_stopped = self.is_stopped;
        for members in groups {
            self.is_stopped = was_stopped;
            self.push(planned, StepContext { members, ..context });
        }
    }

    fn push(&mut self, planned: &Planned, context: StepContext<'_>) {
        let mut context = StepContext { is_stopped: self.is_stopped, ..context };
        for step in context.repairs_before(planned) {
            let is_new = self.steps.iter().all(|earlier| earlier.step != step);
            self.steps.extend(is_new.then_some(PlannedStep { step, is_check: false }));
        }
        for step in context.moves_of_copies(planned) {
            if self.steps.iter().all(|earlier| earlier.step != step) {
                self.steps.push(PlannedStep { step, is_check: false });
            }
        }
        let mut removals = context.steps_against_split(planned);
        removals.retain(|step| self.steps.iter().all(|earlier| earlier.step != *step));
        self.steps.extend(removals.into_iter().map(|step| PlannedStep { step, is_check: false }));
        for planned in
            context.checks_before(planned).map(|check| -> &Planned { check }).chain([planned])
        {
            let step = context.next_step(&planned.step);
            self.steps.push(PlannedStep { step, is_check: planned.marks.contains(&Mark::Check) });
        }
        self.is_stopped = context.is_stopped;
    }
}
