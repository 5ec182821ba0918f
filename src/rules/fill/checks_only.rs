//! The steps for a cause that is not proved: checks, and no step that changes anything.

use super::{StepContext, steps::controls_etcd};
use crate::{
    diagnosis::{Code, Risk, Step},
    rules::{
        page::{Mark, Page, Planned, Values},
        procedures::EXPLAIN,
    },
    words::fill,
};

impl StepContext<'_> {
    /// Returns the checks among the steps of a page, and the command that prints the other steps.
    ///
    /// The page's confirming check comes first if its first step is left out, because the later
    /// steps build on that one.
    pub(in crate::rules) fn checks_only(
        &self,
        code: Code,
        planned: &[Planned],
        page: &Page,
    ) -> Vec<Step> {
        let applying: Vec<&Planned> = planned.iter().filter(|step| self.applies(step)).collect();
        let checks: Vec<Option<Step>> = applying.iter().map(|step| self.as_check(step)).collect();
        let is_complete = checks.iter().all(Option::is_some);
        let begins_with_check = checks.first().is_some_and(Option::is_some);
        let mut steps: Vec<Step> = checks.into_iter().flatten().collect();
        if !begins_with_check && let Some(confirming) = self.confirming_check(page) {
            steps.retain(|step| step.command != confirming.command);
            steps.insert(0, confirming);
        }
        if !is_complete {
            steps.push(
                Step::new(self.words.if_confirmed, Some(format!("{EXPLAIN}{code}")))
                    .titled(self.words.titles.if_confirmed),
            );
        }
        steps
    }

    /// Fills a step that only reads. A step without a command is advice to change something.
    fn as_check(&self, planned: &Planned) -> Option<Step> {
        let follows_repair = planned.marks.contains(&Mark::After);
        let command = planned.step.command.as_deref().filter(|_| !follows_repair)?;
        let changes = planned.marks.contains(&Mark::Change)
            || controls_etcd(command)
            || command.starts_with(EXPLAIN);
        Some({ *self }.next_placed_step(planned)).filter(|step| !changes && step.risk == Risk::None)
    }

    /// Returns the first of the page's confirming commands that the platform has and that is free of
    /// risk.
    fn confirming_check(&self, page: &Page) -> Option<Step> {
        page.confirm.iter().find_map(|confirmation| {
            let values = Values::from([("shows", self.sentence(&confirmation.shows))]);
            let command = self.command_at(&confirmation.command, confirmation.place)?;
            let planned = Planned {
                conditions: Vec::new(),
                marks: Vec::new(),
                place: confirmation.place,
                step: Step::new(&confirmation.shows, Some(confirmation.command.clone())),
            };
            let is_safe = { *self }.next_step(&planned.step).risk == Risk::None;
            let step = Step::new(fill(self.words.confirm_first, &values), Some(command))
                .titled(self.words.titles.confirm);
            is_safe.then(|| self.locate(step, &planned))
        })
    }
}
