//! The operator, who knows the report and nothing else: reads the printed text, pastes its commands
//! on the hosts that it names, and stops where a check fails.

mod conditions;
mod deeds;
mod doubt;
mod editor;
mod hands;
mod hosts;
mod page;
mod requests;
pub(super) mod situation;
mod step;

use std::collections::BTreeSet;

use hands::Typing;
use page::Page;
use situation::Situation;
use step::{Condition, Step, warnings_in};

use super::{
    desk::Desk,
    probe::{Probe, now_ms},
    transcript::plain,
    truth::{Act, Collection, Warning},
};

/// The procedures after which the cluster is another one than the report describes.
const REBUILDS: [&str; 2] = ["recover-from-member", "restore-backup"];

/// The operator's account of the work.
#[derive(Default)]
pub(super) struct Account {
    /// The collections that reports asked for.
    pub(super) collections: Vec<Collection>,
    pub(super) acts: Vec<Act>,
    /// The pages of `explain` that were followed.
    pub(super) pages: Vec<String>,
    /// The reason why the operator could not go on.
    pub(super) stop: Option<String>,
    /// Whether a step asked for a restart of the clients that watch keys.
    pub(super) has_restarted_clients: bool,
}

/// A person at a desk that has a bundle.
pub(super) struct Operator<'a> {
    desk: Desk<'a>,
    /// Shows whether a member answers, for steps that say to wait for it.
    probe: &'a Probe,
    situation: Situation,
    /// The host for commands whose step names none.
    default_host: usize,
    /// The hosts of the last step that named some.
    last_hosts: Vec<usize>,
    /// The output of the last command, from which the next step may take a value.
    last_output: String,
    has_last_failed: bool,
    is_in_procedure: bool,
    typing: Typing,
    /// A failed check of the outcome, which may pass once another fault is mended too.
    unmet_check: Option<Step>,
    /// The members' entries for `--initial-cluster`, where a step asked to write them down.
    written_down: BTreeSet<String>,
    /// Whether the last step was skipped, as a step that begins with "Then" is too.
    has_skipped: bool,
    /// The pages, requests and deeds so far, none of which is followed twice.
    followed: BTreeSet<String>,
    account: Account,
}

/// The reason why a list of steps was left before its end.
enum Exit {
    /// There is new evidence, and so a new report.
    NewReport,
    Stop(String),
}

impl<'a> Operator<'a> {
    pub(super) fn new(desk: Desk<'a>, probe: &'a Probe, situation: Situation) -> Self {
        let (default_host, followed, account) = (desk.home, BTreeSet::new(), Account::default());
        let (last_hosts, has_skipped) = (Vec::new(), false);
        Self {
            desk,
            probe,
            situation,
            default_host,
            last_hosts,
            last_output: String::new(),
            has_last_failed: false,
            is_in_procedure: false,
            typing: Typing::AsPrinted,
            unmet_check: None,
            written_down: BTreeSet::new(),
            has_skipped,
            followed,
            account,
        }
    }

    /// Follows the report, and each report that it leads to.
    pub(super) fn repair(mut self) -> Account {
        self.account.collections.extend(self.desk.repeat_as_root());
        if self.desk.inputs().is_empty() {
            return Account { stop: Some("there is no bundle".to_owned()), ..self.account };
        }
        loop {
            self.account.stop = None;
            match self.follow_report() {
                Err(Exit::NewReport) => {}
                Err(Exit::Stop(reason)) => return Account { stop: Some(reason), ..self.account },
                Ok(()) => return self.account,
            }
        }
    }

    /// Follows only the reports' requests for evidence, and returns those collections.
    pub(super) fn investigate(mut self) -> Vec<Collection> {
        while !self.desk.inputs().is_empty() {
            let page = self.read_report();
            if !matches!(self.follow_requests(&page), Err(Exit::NewReport)) {
                break;
            }
        }
        self.account.collections
    }

    /// Follows a procedure that no fault calls for. `arguments` are those of `explain`.
    pub(super) fn maintain(mut self, arguments: &str) -> Account {
        let mut step = Step::new("Print the procedure, as the manual says.");
        step.add_command_line(&format!("etcd-triage explain {arguments} {}", self.desk.inputs()));
        if let Err(Exit::Stop(reason)) = self.follow_procedure(&step) {
            self.account.stop = Some(reason);
        }
        self.account
    }

    /// Reads the first page, and the full report if that page leaves out steps or has a second fault.
    fn read_report(&mut self) -> Page {
        let mut analyze = |flags: &str| {
            let command =
                format!("etcd-triage analyze --color always{flags} {}", self.desk.inputs());
            self.desk.run(self.desk.home, &command).printed
        };
        let text = analyze("");
        let mut page = Page::of_report(&text);
        page.lists.truncate(1);
        let text = plain(&text);
        let is_cut =
            text.lines().any(|line| line.contains(": etcd-triage") && line.ends_with(" -v"));
        let has_second_fault = text.lines().any(|line| line.trim_start().starts_with("Also: "));
        if !is_cut && !has_second_fault {
            return page;
        }
        let full = analyze(" -v");
        if is_cut {
            // The full report has a list for each cause.
            let mut lists = Page::of_report(&full).lists;
            lists.sort_by_key(|list| list.first() != page.steps().first());
            page.lists = lists.into_iter().take(1).collect();
        }
        if has_second_fault {
            let active: Vec<&str> =
                full.lines().take_while(|it| plain(it) != "Recovered").collect();
            let mut lists = Page::of_report(&active.join("\n")).lists;
            lists.retain(|list| !list.iter().all(|step| page.steps().contains(step)));
            page.lists.extend(lists);
        }
        page
    }

    /// Follows the steps for each fault of a report, and then its requests for evidence.
    fn follow_report(&mut self) -> Result<(), Exit> {
        let page = self.read_report();
        let (procedures, mut stop, mut unmet) = (self.account.pages.len(), None, Vec::new());
        for (at, list) in page.lists.iter().enumerate() {
            (self.last_hosts, self.unmet_check) = (Vec::new(), None);
            match self.follow_list(list) {
                Err(Exit::Stop(reason)) if self.unmet_check.is_some() => {
                    self.account.stop = Some(reason)
                }
                result => result?,
            }
            let is_rebuilt = self.account.pages.iter().any(|it| REBUILDS.contains(&it.as_str()));
            let is_last = is_rebuilt || at + 1 == page.lists.len();
            match (self.account.stop.take(), self.unmet_check.take()) {
                (Some(_), Some(check)) if !is_last => unmet.push(check),
                (reason, _) => stop = stop.or(reason),
            }
            if is_last {
                break;
            }
        }
        self.account.stop =
            stop.or_else(|| unmet.iter().find_map(|check| self.carry_out(check, false).err()));
        if self.account.pages.len() == procedures {
            self.follow_requests(&page)?;
        }
        if page.lists.is_empty() { self.add_outputs(&page) } else { Ok(()) }
    }

    /// Follows the steps for one fault. A failed check that guards later steps ends them. After any
    /// other failure, only requests and steps with a condition are left, which may deal with it.
    fn follow_list(&mut self, steps: &[Step]) -> Result<(), Exit> {
        for step in steps {
            self.is_in_procedure = false;
            let is_way_out =
                step.is_request() || matches!(step.conditions()[..], [Condition::Only(_), ..]);
            if self.account.stop.is_some() && !is_way_out || !self.applies(step) {
                continue;
            }
            if step.is_request() {
                self.collect_more(step)?;
            } else if step.page().is_some() {
                self.unmet_check = None;
                self.follow_procedure(step)?;
            } else if let Err(reason) = self.carry_out(step, step.only_looks()) {
                self.account.stop.get_or_insert(reason);
                if step.only_reads() && !step.checks_the_outcome() {
                    break;
                }
            } else if step.says("still fails") {
                self.account.stop = None;
            } else if step.says("healthy\", stop here") && self.last_output.contains("is healthy") {
                break;
            }
        }
        Ok(())
    }

    /// Prints the page that a step refers to, and follows it. There, any failure ends the work.
    fn follow_procedure(&mut self, step: &Step) -> Result<(), Exit> {
        let Some(page) = self.read_procedure(step)? else { return Ok(()) };
        let name = step.page().unwrap_or_default();
        // The page of a code, such as `disk.full`, has the steps of a report.
        if name.contains('.') {
            return self.follow_list(page.steps());
        }
        self.is_in_procedure = true;
        for step in page.steps() {
            if !self.applies(step) {
                continue;
            }
            if step.page().is_some() {
                // A procedure refers to another one only in place of its own steps.
                return self.follow_procedure(step);
            } else if step.is_request() {
                self.collect_more(step)?;
            } else {
                self.carry_out(step, false).map_err(Exit::Stop)?;
            }
        }
        // The conditions of the report's remaining steps are about the time before this repair.
        if name == "replace-member" || REBUILDS.contains(&name) {
            self.situation.lost.clear();
            self.situation.is_displaced = false;
        }
        self.account.stop = None;
        Ok(())
    }

    /// Returns the page, or `None` if it was followed before.
    fn read_procedure(&mut self, step: &Step) -> Result<Option<Page>, Exit> {
        let (name, command) = (step.page().unwrap_or_default(), step.command.as_deref());
        let command = command.unwrap_or_default();
        self.note_words(step);
        if !self.followed.insert(command.to_owned()) {
            return Ok(None);
        }
        let mut page = self.print(command)?;
        let naming = page.preface.split('`').find(|code| code.contains("--member MEMBER"));
        if let Some((command, member)) = naming.zip(self.member_for(name)) {
            page = self.print(&command.replace("MEMBER", &member))?;
        }
        self.account.pages.push(name.to_owned());
        // An outage counts as announced only by the step that causes it, or an earlier step.
        let mut warnings = warnings_in(&page.preface);
        warnings.retain(|warning| *warning != Warning::Outage);
        let (sentence, at_ms) = (format!("the preface of {name}"), now_ms());
        let act = Act { from_ms: at_ms, to_ms: at_ms, sentence, warnings, ..Act::default() };
        self.account.acts.push(act);
        Ok(Some(page))
    }

    fn print(&mut self, command: &str) -> Result<Page, Exit> {
        let outcome = self.desk.run(self.desk.home, command);
        if outcome.exit_code != Some(0) {
            return Err(Exit::Stop(format!("`{command}` failed: {}", outcome.summary())));
        }
        Ok(Page::of_manual(&outcome.printed))
    }

    /// Names the member for a page that asks for one: a survivor to recover from, or else a member
    /// that has lost its data.
    fn member_for(&self, procedure: &str) -> Option<String> {
        let (site, wants_survivor) = (self.desk.site, procedure == "recover-from-member");
        let fits = |host: &usize| self.situation.lost.contains(host) != wants_survivor;
        site.all().into_iter().find(fits).map(|host| site.hosts[host].name.clone())
    }
}
