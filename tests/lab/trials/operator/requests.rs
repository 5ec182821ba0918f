//! Follows a report's requests for more evidence.

use super::{Exit, Operator, page::Page, step::Step};
use crate::trials::truth::Collection;

/// The number of further collections after which a person would call for help.
const MAX_REQUESTS: usize = 2;

/// A recording takes a day by default. This one covers two episodes of any kind of fault.
const SHORT_WATCH: &str = "etcd-triage watch 60s";

impl Operator<'_> {
    pub(super) fn follow_requests(&mut self, page: &Page) -> Result<(), Exit> {
        let mut requests = page.steps().iter().chain(&page.requests).filter(|it| it.is_request());
        requests.try_for_each(|request| self.collect_more(request))
    }

    /// Collects as a step asks, unless that was done before.
    pub(super) fn collect_more(&mut self, step: &Step) -> Result<(), Exit> {
        let Some((hosts, command)) = self.open_request(step).map_err(Exit::Stop)? else {
            return Ok(());
        };
        if step.says("follow that report") {
            self.desk.move_to(hosts[0]);
            self.default_host = hosts[0];
        }
        let command = command.replace("etcd-triage watch", SHORT_WATCH);
        let collection = self.desk.collect(&hosts, &command).map_err(Exit::Stop)?;
        self.answer(step, collection)
    }

    /// Runs a command whose output the report wants among its evidence.
    pub(super) fn add_outputs(&mut self, page: &Page) -> Result<(), Exit> {
        for step in page.requests.iter().filter(|it| it.says("add its output") && !it.is_request())
        {
            if let Ok(Some((hosts, command))) = self.open_request(step) {
                let collection = self.desk.add_output(&hosts, &command);
                return self.answer(step, collection);
            }
        }
        Ok(())
    }

    /// Returns the hosts and the command of a request, unless it is an old one or one too many.
    fn open_request(&mut self, step: &Step) -> Result<Option<(Vec<usize>, String)>, String> {
        let hosts = self.hosts_of(step, self.desk.home)?;
        let command =
            self.filled(step, step.command.as_deref().unwrap_or_default(), self.desk.home)?;
        let is_new = self.followed.insert(format!("{hosts:?} {command}"));
        let earlier = self.account.collections.iter().filter(|it| !it.is_repeated_as_root).count();
        Ok((is_new && earlier < MAX_REQUESTS).then_some((hosts, command)))
    }

    /// Records new evidence under the printed command, by which the judge knows that it was asked for.
    fn answer(&mut self, request: &Step, collection: Collection) -> Result<(), Exit> {
        let command = request.command.clone().unwrap_or_default();
        self.account.collections.push(Collection { command, ..collection });
        Err(Exit::NewReport)
    }
}
