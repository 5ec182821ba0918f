//! Captures: what a person wants to see of the minute before a trigger and the 30 s after it.

use std::{
    collections::{BTreeMap, VecDeque},
    fmt::Write,
    sync::mpsc::{self, Sender},
    thread::Scope,
};

use jiff::Timestamp;

use super::{
    STEP_MS,
    command::Commands,
    member::{Command, Member},
    thinning::SAMPLES_AROUND_TRIGGER,
    usage::{Program, Usages},
};
use crate::{
    collect::{NICENESS, ring::Ring},
    recording::{Trigger, Triggers},
    redact::Redactor,
    text::escape,
};

/// The samples of the minute before a trigger.
const SAMPLES_BEFORE: usize = 30;

const CAPTURES_AN_HOUR: usize = 3;
const SAMPLES_AN_HOUR: u64 = 3_600_000 / STEP_MS;

/// The most programs in a table for the disks, and the most for the CPUs.
const PROGRAMS_IN_TABLE: usize = 10;
const MAX_BLOCKED_PROGRAMS: usize = 50;
const MAX_COMMAND_BYTES: usize = 96 << 10;

/// A capture whose 30 s are not over.
#[derive(Debug, Default)]
struct Capture {
    at_ms: i64,
    triggers: Triggers,
    /// The number of triggers in all its samples.
    severity: u64,
    before: Usages,
    after: Usages,
    samples: usize,
    /// For each program, how often one of its processes was found in uninterruptible sleep.
    blocked: BTreeMap<Program, u64>,
    /// The first answer at or after the trigger.
    metrics: Option<String>,
}

/// The work of the thread that runs programs for captures.
#[derive(Debug)]
enum Task {
    /// Run these commands, and keep their output for the next capture.
    Run(Vec<Command>),
    /// Add the journal since this time. The member's settings are read here, since that may hang.
    ReadJournal(Box<Member>, i64),
    Store(Box<Capture>),
}

/// The part of a capture that comes from one sample.
#[derive(Debug)]
pub(super) struct Moment<'a> {
    pub at_ms: i64,
    pub triggers: Triggers,
    pub used: &'a Usages,
    pub blocked: Vec<Program>,
    pub metrics: Option<String>,
}

/// Takes up to three captures an hour.
#[derive(Debug)]
pub(super) struct Captures {
    tasks: Sender<Task>,
    last_minute: VecDeque<Usages>,
    open: Option<Capture>,
    samples: u64,
    /// The numbers of the samples at which the captures of the last hour began.
    taken: VecDeque<u64>,
}

impl Captures {
    /// Starts the thread that stores captures, which ends when this is dropped.
    pub(super) fn start<'s>(
        scope: &'s Scope<'s, '_>,
        commands: &'s Commands,
        ring: &'s Ring,
    ) -> Self {
        let (tasks, received) = mpsc::channel();
        scope.spawn(move || {
            // On Linux this lowers only this thread and the programs that it starts.
            let _ = rustix::process::setpriority_process(None, NICENESS);
            let mut outputs = String::new();
            for task in received {
                match task {
                    Task::Run(all) => all.iter().for_each(|it| run(commands, it, &mut outputs)),
                    Task::ReadJournal(member, since_ms) => {
                        outputs.push_str(&journal(commands, &member, since_ms));
                    }
                    Task::Store(capture) => {
                        let text = capture.text(&std::mem::take(&mut outputs));
                        ring.add_capture(capture.at_ms, capture.severity, text);
                    }
                }
            }
        });
        Self { tasks, last_minute: VecDeque::new(), open: None, samples: 0, taken: VecDeque::new() }
    }

    /// Takes a sample. `begins_episode` is false while earlier trouble goes on, so that one long
    /// fault does not use up the captures of every hour.
    pub(super) fn add(&mut self, moment: Moment<'_>, begins_episode: bool, member: &Member) {
        self.samples += 1;
        self.taken.retain(|at| self.samples - at < SAMPLES_AN_HOUR);
        if begins_episode && self.open.is_none() && self.taken.len() < CAPTURES_AN_HOUR {
            self.taken.push_back(self.samples);
            let mut capture = Capture { at_ms: moment.at_ms, ..Capture::default() };
            self.last_minute.iter().for_each(|used| capture.before.merge(used));
            self.open = Some(capture);
            let _ = self.tasks.send(Task::Run(member.connection_commands()));
        }
        if self.last_minute.len() == SAMPLES_BEFORE {
            self.last_minute.pop_front();
        }
        self.last_minute.push_back(moment.used.clone());
        let Some(capture) = &mut self.open else { return };
        capture.add(moment);
        if capture.samples > SAMPLES_AROUND_TRIGGER {
            let since_ms = capture.at_ms.saturating_sub(60_000);
            let _ = self.tasks.send(Task::ReadJournal(Box::new(member.clone()), since_ms));
            self.store();
        }
    }

    /// Stores the open capture as it is.
    pub(super) fn store(&mut self) {
        if let Some(capture) = self.open.take() {
            let _ = self.tasks.send(Task::Store(Box::new(capture)));
        }
    }
}

impl Capture {
    fn add(&mut self, moment: Moment<'_>) {
        self.samples += 1;
        self.triggers = self.triggers.union(moment.triggers);
        self.severity += moment.triggers.iter().count() as u64;
        self.after.merge(moment.used);
        for program in moment.blocked {
            if self.blocked.len() < MAX_BLOCKED_PROGRAMS || self.blocked.contains_key(&program) {
                *self.blocked.entry(program).or_default() += 1;
            }
        }
        self.metrics = self.metrics.take().or(moment.metrics);
    }

    /// Returns the text. The metrics come last, since the ring cuts the end of a long capture.
    fn text(&self, outputs: &str) -> String {
        let at = Timestamp::from_millisecond(self.at_ms).unwrap_or_default();
        let triggers: Vec<_> = self.triggers.iter().map(Trigger::name).collect();
        let mut text = format!("etcd-triage capture at {at:.0}: {}\n", triggers.join(", "));
        write_users("in the minute before", &self.before, &mut text);
        let seconds = self.samples as u64 * STEP_MS / 1000;
        write_users(&format!("in the {seconds} s from the trigger on"), &self.after, &mut text);
        let _ =
            writeln!(text, "\n## Processes in uninterruptible sleep, in {} samples", self.samples);
        let _ = writeln!(text, "{:>10}  program (unit)", "times");
        for (program, times) in &self.blocked {
            let _ =
                writeln!(text, "{times:>10}  {}", label(&program.name, program.unit.as_deref()));
        }
        text.push_str(outputs);
        text.push_str("\n## The first metrics from the trigger on\n");
        text.push_str(self.metrics.as_deref().unwrap_or("etcd did not answer\n"));
        text
    }
}

fn write_users(when: &str, used: &Usages, text: &mut String) {
    let _ = writeln!(text, "\n## The largest users of disks and CPUs {when}, without etcd");
    let _ =
        writeln!(text, "{:>10} {:>12} {:>12}  program (unit)", "CPU ms", "KiB read", "KiB written");
    for user in used.largest(PROGRAMS_IN_TABLE, 0) {
        let (cpu, read, written) = (user.cpu_ms, user.kib_read, user.kib_written);
        let label = label(&user.program, user.unit.as_deref());
        let _ = writeln!(text, "{cpu:>10} {read:>12} {written:>12}  {label}");
    }
}

/// A process chooses its own name, which may contain a line break.
fn label(program: &str, unit: Option<&str>) -> String {
    let unit = unit.map(|unit| format!(" ({})", escape(unit))).unwrap_or_default();
    format!("{}{unit}", escape(program))
}

/// Returns the journal without the values that are withheld from the member's settings. They may
/// have changed by the time a bundle is made, and the ring must not store them.
fn journal(commands: &Commands, member: &Member, since_ms: i64) -> String {
    let mut text = String::new();
    member.journal_commands(since_ms).iter().for_each(|it| run(commands, it, &mut text));
    let mut redactor = Redactor::new(&[]).withholding(&member.withheld());
    String::from_utf8_lossy(&redactor.without_withheld(text.as_bytes())).into_owned()
}

fn run(commands: &Commands, command: &Command, text: &mut String) {
    if commands.stop.is_requested() {
        return;
    }
    let ran = commands.run(command, MAX_COMMAND_BYTES);
    let _ = writeln!(text, "\n## {}", command.argv.join(" "));
    // The size limit may have cut the last line, and a part of a secret might not be recognised.
    text.extend(ran.output.split_inclusive('\n').filter(|line| line.ends_with('\n')));
    if ran.code != Some(0) && ran.output.is_empty() {
        let _ = writeln!(text, "{}", ran.error);
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::collect::{Options, Site, Stop, site::made_up::host};

    #[test]
    fn the_journal_of_a_capture_has_no_value_that_is_withheld_from_the_settings() {
        let unit = "[Service]\nExecStartPre=/opt/unlock hush4711\n\
                    ExecStart=/usr/bin/etcd --listen-client-urls=http://127.0.0.1:2379\n";
        // This journalctl prints its arguments, one of which is the folder of the journal.
        let files =
            [("/etc/systemd/system/etcd.service", unit), ("/usr/bin/journalctl", "-> /bin/echo")];
        let root = host(&["curl"], &files);
        let options = Options { journal: Some("got hush4711".to_owned()), ..Options::default() };
        let member = Member::find(&Site::inspect_root(root.path(), None), &options, true).unwrap();
        let commands =
            Commands { env: BTreeMap::new(), stop: Stop::within(Duration::from_secs(60)) };
        let text = journal(&commands, &member, 0);
        assert!(!text.contains("hush") && text.contains("\n--no-pager"), "{text}");
        assert!(text.contains("got [value removed] --unit=etcd"), "{text}");
    }
}
