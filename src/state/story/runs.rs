//! Finds the starts and ends of a member's process. Several lines report each of them.

use jiff::{SignedDuration, Timestamp};

use super::{
    Detail, Happening,
    account::Account,
    spans::{Spans, moved},
    trace::Trace,
};
use crate::{
    catalog::{MessageId, messages::Class, msg, runs_etcd},
    diagnosis::StoryKind,
    state::{limits::STOP_GRACE, witness::PUBLISHED},
};

/// The messages of a start, in the order in which they are logged. An excerpt may lack any of them.
const STAGES: [&[MessageId]; 3] = [
    &[msg::START_ARGS, msg::START_VERSION],
    &[msg::START_SERVER],
    &[msg::MEMBER_RESTARTING, msg::MEMBER_STARTING_NEW, msg::MEMBER_FORCED_RESTART],
];

const LOCKED_OUT: &[MessageId] =
    &[msg::DB_LOCKED, msg::DB_WAITING_FOR_EXIT, msg::WAL_LOCKED, msg::START_PORT_IN_USE];

/// The longest start: the limit of kubeadm's startup probe.
const MAX_START: SignedDuration = SignedDuration::from_mins(4);

/// The longest stop: systemd's `DefaultTimeoutStopSec`.
const MAX_STOP: SignedDuration = SignedDuration::from_secs(90);

/// etcd, the kernel and systemd report one end within this time. Our own value.
const ONE_END: SignedDuration = SignedDuration::from_secs(5);

/// The statuses with which systemd reports an orderly stop: success, SIGINT and SIGTERM.
const ORDERLY_EXITS: [&str; 3] = ["0", "130", "143"];
const ORDERLY_SIGNALS: [&str; 2] = ["2", "15"];

/// The starts and ends of one member.
#[derive(Debug)]
pub(super) struct Runs {
    pub(super) happenings: Vec<Happening>,
    /// The times from each start until the member served, in which it replays old entries.
    pub(super) starting: Spans,
    /// The times in which the member closes its connections.
    pub(super) stopping: Spans,
    /// The times of all starts and ends.
    pub(super) changes: Spans,
}

/// How much a line says about the end of a process, the least first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum EndSign {
    Closed,
    Stopped,
    Status,
    Undated,
    Fatal,
    OutOfMemory,
}

/// One run of the process, or several whose times were not kept apart.
#[derive(Default)]
struct Run {
    start: Option<Happening>,
    /// The first of the late lines of a start, which may be all that an excerpt has of it.
    loaded: Option<Timestamp>,
    served: Option<Timestamp>,
    /// Whether it did a running member's work. The log may begin after its start.
    has_worked: bool,
    /// Whether another process held its files or ports, which may be the run before it.
    is_locked_out: bool,
    ends: Vec<(EndSign, Happening)>,
}

impl Runs {
    pub(super) fn of(account: &Account<'_>) -> Self {
        let runs = split(account);
        let (mut happenings, mut starting, mut stopping) = (Vec::new(), Vec::new(), Vec::new());
        let mut previous: Option<&Run> = None;
        for (at, run) in runs.iter().enumerate() {
            let next = runs.get(at + 1).and_then(|next| next.start.as_ref());
            let next = next.map_or(Timestamp::MAX, |start| start.from);
            let unended = previous.filter(|it| it.ends.is_empty() && account.is_one_etcd);
            let unended = unended.filter(|_| run.served.is_some() || !run.is_locked_out);
            happenings.extend(run.happenings(unended));
            starting.extend(run.time_of_start(next));
            let ends = run.ends.iter().filter(|(sign, _)| *sign != EndSign::Undated);
            let ends = ends.filter(|_| !account.is_shared);
            stopping.extend(ends.map(|(_, end)| (end.from, moved(end.from, MAX_STOP).min(next))));
            previous = Some(run);
        }
        Self {
            changes: Spans::of(&happenings, |_| true),
            happenings,
            starting: Spans::from_iter(starting),
            stopping: Spans::from_iter(stopping),
        }
    }
}

/// Splits a member's lines at each start.
fn split(account: &Account<'_>) -> Vec<Run> {
    let stages = STAGES.map(|ids| account.times(ids));
    let (mut runs, mut run) = (Vec::new(), Run::default());
    for trace in &account.traces {
        let id = trace.message.id;
        run.is_locked_out |= LOCKED_OUT.contains(&id);
        if let Some(stage) = STAGES.iter().position(|ids| ids.contains(&id)) {
            let is_past_start = run.is_single() && run.served.is_some();
            let since = if is_past_start { trace.first } else { moved(trace.first, -MAX_START) };
            if !stages.iter().take(stage).any(|earlier| earlier.touch(since, trace.last)) {
                let start = Some(account.happening(StoryKind::Start, trace));
                runs.push(std::mem::replace(&mut run, Run { start, ..Run::default() }));
            }
            match (id, run.start.as_mut().filter(|start| start.count == trace.count)) {
                (msg::MEMBER_STARTING_NEW, Some(start)) => start.detail = Detail::NoData,
                (msg::MEMBER_FORCED_RESTART, Some(start)) => start.detail = Detail::Forced,
                _ => {}
            }
        } else if PUBLISHED.contains(&id) {
            run.served = run.served.or(Some(trace.first));
        } else if trace.message.class == Class::Serving || id == msg::RAFT_NEW {
            run.loaded = run.loaded.or(Some(trace.first));
        } else if let Some((sign, kind, detail)) = end_of(trace) {
            run.add_end(sign, account.happening(kind, trace).with(detail));
        } else {
            run.has_worked |= matches!(trace.message.class, Class::PeerUp | Class::PeerDown)
                || matches!(id, msg::DB_COMPACTION_FINISHED | msg::APPLY_TOO_LONG);
        }
    }
    runs.push(run);
    runs
}

/// Whether the lines report the end of etcd's process.
pub(super) fn is_end(trace: &Trace<'_>) -> bool {
    end_of(trace).is_some()
}

fn end_of(trace: &Trace<'_>) -> Option<(EndSign, StoryKind, Detail)> {
    let id = trace.message.id;
    let status = || trace.value.and_then(|status| status.raw().split('/').next());
    let is_one_of = |orderly: &[&str]| status().is_some_and(|status| orderly.contains(&status));
    let stop = |sign| Some((sign, StoryKind::Stop, Detail::None));
    let exit = |detail: Option<Detail>| {
        Some((EndSign::Status, StoryKind::Crash, detail.unwrap_or(Detail::None)))
    };
    match id {
        msg::STOP_SIGNAL => stop(EndSign::Stopped),
        msg::STOP_CLOSING => stop(EndSign::Closed),
        msg::SYSTEMD_MAIN_EXITED if is_one_of(&ORDERLY_EXITS) => stop(EndSign::Closed),
        msg::SYSTEMD_MAIN_KILLED if is_one_of(&ORDERLY_SIGNALS) => stop(EndSign::Closed),
        msg::SYSTEMD_MAIN_EXITED => exit(trace.value.cloned().map(Detail::Status)),
        msg::SYSTEMD_MAIN_KILLED => exit(trace.value.cloned().map(Detail::Signal)),
        msg::SYSTEMD_MAIN_SIGKILL => exit(Some(Detail::Signal("9/KILL".into()))),
        msg::KERNEL_OOM_KILLED | msg::SYSTEMD_OOM_KILLED => {
            let is_etcd = trace.peer.is_some_and(|victim| runs_etcd(victim.raw()));
            is_etcd.then_some((EndSign::OutOfMemory, StoryKind::OutOfMemory, Detail::None))
        }
        // A removed member shuts down in order.
        msg::PEER_SAYS_REMOVED if trace.other_program.is_none() => {
            Some((EndSign::Fatal, StoryKind::Stop, Detail::Message(id)))
        }
        msg::SYSTEMD_SPAWN_FAILED => {
            Some((EndSign::Fatal, StoryKind::FailedStart, Detail::Message(id)))
        }
        _ if !trace.message.fatal || trace.other_program.is_some() => None,
        _ if trace.is_undated => Some((EndSign::Undated, StoryKind::Crash, Detail::Undated(id))),
        _ if id.as_str().starts_with("start-") => {
            Some((EndSign::Fatal, StoryKind::FailedStart, Detail::Message(id)))
        }
        _ => Some((EndSign::Fatal, StoryKind::Crash, Detail::Message(id))),
    }
}

impl Run {
    fn add_end(&mut self, sign: EndSign, mut end: Happening) {
        let starts = self.start.as_ref().map_or(1, |start| start.count);
        if starts == 1 && end.length() <= ONE_END {
            (end.count, end.until) = (1, end.from);
        }
        end.longest = None;
        let Some((known_sign, known)) = self.ends.last_mut() else {
            // Most runs have one end, and a crash loop has a thousand runs.
            self.ends.reserve_exact(1);
            return self.ends.push((sign, end));
        };
        let distance = end.from.duration_since(known.until);
        let is_same_end = match *known_sign {
            _ if end.kind == StoryKind::Stop => distance <= MAX_STOP,
            // A stop that ends badly is two events.
            EndSign::Stopped => false,
            EndSign::Closed => distance <= STOP_GRACE,
            EndSign::Undated => true,
            // A process that logs no start shows each new attempt only by repeating its last line.
            _ if self.start.is_none() && known.detail == end.detail => distance <= STOP_GRACE,
            _ => distance <= ONE_END || starts > 1,
        };
        if !is_same_end {
            self.ends.push((sign, end));
        } else if let (Detail::Undated(id), EndSign::Status) = (&known.detail, sign) {
            // systemd's line dates the panic.
            (known.detail, *known_sign) = (Detail::Message(*id), EndSign::Fatal);
            (known.from, known.until) = (end.from, end.until);
            known.lines.extend(end.lines.pop());
        } else if sign > *known_sign {
            (*known_sign, *known) = (sign, end);
        }
    }

    /// Returns the run's start and ends. `unended` is the run before it, if no line shows its end.
    fn happenings(&self, unended: Option<&Self>) -> Vec<Happening> {
        let mut all: Vec<Happening> = self.ends.iter().map(|(_, end)| end.clone()).collect();
        let Some(mut start) = self.start.clone() else { return all };
        let failure = all.first_mut().filter(|end| self.fails_to_start(&start, end));
        let unlogged = unended.filter(|it| it.is_single() && it.served.is_some()).map(|_| {
            let crash = |line| Happening::at(StoryKind::Crash, start.who.clone(), start.from, line);
            start.lines.first().map(|line| crash(line).with(Detail::EndNotLogged))
        });
        if let Some(end) = failure {
            (end.kind, end.from, end.count) = (StoryKind::FailedStart, start.from, start.count);
            end.until = end.until.max(start.until);
            if let Detail::Undated(id) = end.detail {
                end.detail = Detail::Message(id);
            }
        } else {
            let has_worked = unended.is_some_and(|it| it.start.is_none() && it.has_worked);
            if has_worked && unlogged.is_none() && start.detail == Detail::None {
                start.detail = Detail::EndNotLogged;
            }
            all.push(start);
        }
        all.extend(unlogged.flatten());
        all
    }

    fn is_single(&self) -> bool {
        self.start.as_ref().is_some_and(|start| start.count == 1)
    }

    /// Whether the process ended by itself before it served.
    fn fails_to_start(&self, start: &Happening, end: &Happening) -> bool {
        self.served.is_none()
            && matches!(end.detail, Detail::Message(_) | Detail::Undated(_) | Detail::Status(_))
            && end.from.duration_since(start.until) <= MAX_START
    }

    /// Returns the time in which the member was starting. `next` is the time of the next start.
    fn time_of_start(&self, next: Timestamp) -> Option<(Timestamp, Timestamp)> {
        let Some(start) = &self.start else {
            let until = self.served.or(self.loaded.map(|at| moved(at, MAX_START).min(next)))?;
            return Some((moved(self.loaded.unwrap_or(until).min(until), -MAX_START), until));
        };
        let served = self.served.filter(|served| *served >= start.until);
        Some((start.from, served.unwrap_or(moved(start.until, MAX_START).min(next))))
    }
}
