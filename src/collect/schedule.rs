//! Runs the steps of a plan in order. Requests to other members, and requests that may hang, run in
//! background threads, so that any number of dead members costs one timeout.

use std::{
    cell::RefCell,
    collections::BTreeMap,
    io,
    ops::ControlFlow,
    path::Path,
    sync::{Condvar, Mutex, MutexGuard, PoisonError},
    thread::{self, Scope},
    time::{Duration, Instant},
};

use super::{
    ByteBudget, DEADLINE_REASON, Event, NO_ROOM_REASON, Plan, SIGNAL_REASON, Step, StepAction,
    When,
    conditions::Conditions,
    figures::{self, FileSource},
    other_members::{MAX_MEMBERS, Member, Membership, NO_OTHER_MEMBERS_REASON, NONE_LISTED_REASON},
    pace::Pace,
    plan::{AskedMember, file_name},
    prometheus::{self, Prometheus},
    redact_text,
    ring::pack::pack,
    row::{self, Runner, clock, is_log_kind},
    skip_unanswered::{FailedRequests, is_named},
};
use crate::bundle::{EndedBy, Manifest, Row, RowState};

/// The time between two checks for signals and for finished background rows.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// The knowledge that all rows share.
struct State {
    conditions: Conditions,
    failed: FailedRequests,
    pace: Pace,
    room: ByteBudget,
    /// The background rows that have not finished, by their index.
    pending: BTreeMap<usize, Pending>,
    /// The background rows that have finished and are not yet in the manifest.
    finished: Vec<(usize, io::Result<Row>)>,
}

/// An unfinished background row.
struct Pending {
    path: String,
    queue: Option<Queue>,
}

/// A set of background rows that run one at a time.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Queue {
    /// The requests to the other member with this index.
    Member(usize),
    /// The logins at other members. A wrong password must be tried only once.
    Login,
}

impl Queue {
    fn of(step: &Step) -> Option<Self> {
        let has_login = matches!(step.action, StepAction::Run { login: true, .. });
        let login = (has_login && step.when == When::NoHealthyMember).then_some(Self::Login);
        step.member.as_ref().map(|asked| Self::Member(asked.index)).or(login)
    }
}

struct Shared {
    state: Mutex<State>,
    /// Notified whenever a background row finishes.
    changed: Condvar,
}

impl Shared {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Waits for the earlier background rows that the step at `index` needs or queues behind.
    fn await_turn(&self, index: usize, step: &Step) {
        let (needs, queue) = (step.option_values("needs"), Queue::of(step));
        let must_wait = |state: &mut State| {
            state.pending.range(..index).any(|(_, row)| {
                queue.is_some() && row.queue == queue
                    || needs.iter().any(|name| is_named(&row.path, name))
            })
        };
        drop(self.changed.wait_while(self.lock(), must_wait));
    }

    /// Collects one row, or records why it is left out. Fails only if the output cannot be written.
    fn collect(&self, step: &Step, runner: &Runner<'_>, row: &mut Row) -> io::Result<()> {
        let prepared = match runner.stop.reason() {
            Some(reason) => Err((RowState::Skipped, stop_reason(reason).to_owned())),
            None => self.lock().prepare(step, row),
        };
        match prepared {
            Ok(prepared) => runner.gather(&prepared, row)?,
            Err((state, why)) => {
                row::set_state(row, state, why);
                return Ok(());
            }
        }
        let mut state = self.lock();
        state.room.spend(step.kind, row.bytes.unwrap_or_default());
        state.conditions.record(step, row, runner.spool);
        state.failed.record(step, row, runner.spool);
        // A dead member delays a request to the whole cluster, but does not make the others slow.
        let has_missed_member = !row.is_obtained() && step.path.contains("-cluster.");
        if step.member.is_none() && !has_missed_member {
            state.pace.record(step.kind, row.ms, row.is_obtained());
        }
        Ok(())
    }
}

impl State {
    /// Returns the step as it is to be run, or the state and the reason to record in its place.
    fn prepare(&mut self, step: &Step, row: &mut Row) -> Result<Step, (RowState, String)> {
        let not_applicable = self.conditions.reason_to_skip(step);
        if not_applicable.is_none()
            && let Some(failure) = self.failed.reason_to_skip(step, row)
        {
            return Err(failure);
        }
        let step = self.conditions.resolve_step(step, row);
        let reads_all = matches!(step.when, When::SmallDatabase | When::AnyDatabase);
        let too_slow = self.pace.reason_to_skip_full_read().filter(|_| reads_all);
        if let Some(why) = too_slow.or(not_applicable) {
            return Err((RowState::Skipped, why));
        }
        // The answers of all members can arrive at once, before any of them is counted.
        let room = if step.member.is_some() { self.room.per_node(MAX_MEMBERS) } else { self.room };
        let keep = room
            .keep(step.kind, step.keep)
            .ok_or_else(|| (RowState::Skipped, NO_ROOM_REASON.to_owned()))?;
        Ok(Step { keep, ..step })
    }
}

/// The run of a plan, as the main thread sees it.
struct Schedule<'a> {
    plan: &'a Plan,
    runner: &'a Runner<'a>,
    shared: &'a Shared,
    manifest: &'a mut Manifest,
    watch: &'a mut dyn FnMut(Event<'_>),
    /// The steps, with the same indices as the manifest's rows.
    steps: Vec<Step>,
    /// The other members, once they have been looked for. Both samples must ask the same ones.
    members: Option<Vec<Member>>,
    /// The time of the second samples.
    second_sample: Instant,
}

/// Runs the plan. Returns the time spent backing off because etcd was slow.
pub(super) fn run(
    plan: &Plan,
    runner: &Runner<'_>,
    manifest: &mut Manifest,
    watch: &mut dyn FnMut(Event<'_>),
) -> io::Result<Duration> {
    let state = State {
        conditions: Conditions::default(),
        failed: FailedRequests::default(),
        pace: Pace::default(),
        room: runner.job.room,
        pending: BTreeMap::new(),
        finished: Vec::new(),
    };
    let shared = Shared { state: Mutex::new(state), changed: Condvar::new() };
    let mut schedule = Schedule {
        plan,
        runner,
        shared: &shared,
        manifest,
        watch: &mut |event| watch(event),
        steps: plan.steps.clone(),
        members: None,
        second_sample: clock() + runner.job.interval,
    };
    thread::scope(|scope| schedule.run(scope))?;
    let waited = shared.lock().pace.waited;
    Ok(waited)
}

impl<'a> Schedule<'a> {
    fn run<'scope>(&mut self, scope: &'scope Scope<'scope, '_>) -> io::Result<()>
    where
        'a: 'scope,
    {
        let mut next = 0;
        loop {
            let index = next;
            next += 1;
            self.expand_members(index);
            let Some(step) = self.steps.get(index).cloned() else { break };
            self.runner.spool.write_manifest(self.manifest)?;
            self.wait_before(&step)?;
            if let Some(reason) = self.runner.stop.reason() {
                for row in self.manifest.rows.iter_mut().skip(index) {
                    row::set_state(row, RowState::Skipped, stop_reason(reason).to_owned());
                }
                break;
            }
            let in_background = self.is_for_background(&step);
            let Some(row) = self.manifest.rows.get_mut(index) else { break };
            (self.watch)(Event::Begins(index + 1, self.steps.len(), row));
            let mut row = row.clone();
            if let StepAction::Figures(source) = &step.action {
                next = index + self.read_files(index, (&step, source), &row)?;
            } else if let StepAction::Ring(folder) = &step.action {
                next = index + self.pack_ring(index, (&step, folder), &row)?;
            } else if let StepAction::Prometheus(prometheus) = &step.action {
                next = index + self.ask_prometheus(index, (&step, prometheus), &row)?;
            } else if !(in_background && self.spawn(scope, index, &step, &row)) {
                self.shared.await_turn(index, &step);
                self.shared.collect(&step, self.runner, &mut row)?;
                self.finish(index, row);
            }
            self.take_finished()?;
        }
        while !self.shared.lock().pending.is_empty() {
            drop(self.shared.changed.wait_timeout(self.shared.lock(), POLL_INTERVAL));
            self.take_finished()?;
        }
        self.take_finished()?;
        if self.manifest.rows.iter().any(super::was_cut_short) {
            self.manifest.ended_by = self.runner.stop.reason();
        }
        Ok(())
    }

    /// Reads etcd's own files, and replaces the step at `index` and its row with one for each file.
    /// Returns their number.
    fn read_files(
        &mut self,
        index: usize,
        (step, source): (&Step, &FileSource),
        planned: &Row,
    ) -> io::Result<usize> {
        let state = self.shared.lock();
        let (is_answering, mut room) = (state.conditions.is_responsive(), state.room);
        drop(state);
        let rows = figures::gather(self.runner, (step, source), planned, is_answering, &mut room)?;
        Ok(self.replace_step(index, step, rows))
    }

    /// Asks a Prometheus, and replaces the step at `index` and its row with one for each recording.
    /// Returns their number.
    fn ask_prometheus(
        &mut self,
        index: usize,
        (step, prometheus): (&Step, &Prometheus),
        planned: &Row,
    ) -> io::Result<usize> {
        let state = self.shared.lock();
        let keep = state.room.keep(step.kind, step.keep).unwrap_or(step.keep.within(0));
        let listed = state.conditions.listed.clone().unwrap_or_default();
        drop(state);
        let step = Step { keep, ..step.clone() };
        let rows = prometheus::gather(self.runner, (&step, prometheus), planned, &listed)?;
        Ok(self.replace_step(index, &step, rows))
    }

    /// Replaces the step at `index` and its row with finished rows. Returns their number.
    fn replace_step(&mut self, index: usize, step: &Step, rows: Vec<Row>) -> usize {
        let (count, bytes) = (rows.len(), rows.iter().filter_map(|row| row.bytes).sum());
        self.shared.lock().room.spend(step.kind, bytes);
        self.steps.splice(index..=index, vec![step.clone(); count]);
        self.manifest.rows.splice(index..=index, rows.clone());
        (index..).zip(rows).for_each(|(index, row)| self.finish(index, row));
        count
    }

    /// Copies a ring, and replaces the step at `index` and its row with one for each file. Returns
    /// their number. There are hundreds, so they are reported as one.
    fn pack_ring(
        &mut self,
        index: usize,
        ring: (&Step, &Path),
        planned: &Row,
    ) -> io::Result<usize> {
        let (begun, room) = (clock(), self.shared.lock().room);
        let rows = pack(self.runner, ring, planned, room)?;
        let (count, bytes) = (rows.len(), rows.iter().filter_map(|row| row.bytes).sum());
        self.shared.lock().room.spend(ring.0.kind, bytes);
        let all = Row {
            state: rows
                .iter()
                .rfind(|row| row.bytes.is_some())
                .or(rows.last())
                .and_then(|row| row.state),
            bytes: Some(bytes).filter(|bytes| *bytes > 0),
            ms: u64::try_from(begun.elapsed().as_millis()).ok(),
            ..planned.clone()
        };
        (self.watch)(Event::Ended(index + 1, self.steps.len(), &all));
        self.steps.splice(index..=index, vec![ring.0.clone(); count]);
        self.manifest.rows.splice(index..=index, rows);
        Ok(count)
    }

    fn is_for_background(&self, step: &Step) -> bool {
        step.member.is_some()
            || step.has_option("beside") && self.shared.lock().conditions.is_stalled
    }

    /// Waits for the time of the second sample, and backs off if etcd has become slow.
    fn wait_before(&mut self, step: &Step) -> io::Result<()> {
        if step.when == When::AfterInterval {
            let left = self.second_sample.saturating_duration_since(clock());
            if !left.is_zero() {
                (self.watch)(Event::Waiting(left));
            }
            self.sleep_until(self.second_sample)?;
        }
        if self.is_for_background(step) {
            return Ok(());
        }
        let mut state = self.shared.lock();
        let wait = state.pace.wait(step.kind);
        state.pace.waited += wait;
        drop(state);
        self.sleep_until(clock() + wait)
    }

    fn sleep_until(&mut self, end: Instant) -> io::Result<()> {
        while clock() < end && self.runner.stop.reason().is_none() {
            thread::sleep(end.saturating_duration_since(clock()).min(POLL_INTERVAL));
            self.take_finished()?;
        }
        Ok(())
    }

    /// Starts a row in a thread. Returns false if the system has no thread to spare.
    fn spawn<'scope>(
        &self,
        scope: &'scope Scope<'scope, '_>,
        index: usize,
        step: &Step,
        row: &Row,
    ) -> bool
    where
        'a: 'scope,
    {
        let (shared, Runner { job, spool, stop, landmarks, .. }) = (self.shared, *self.runner);
        let redactor = self.runner.redactor.borrow().with_same_salt();
        let pending = Pending { path: row.path.clone(), queue: Queue::of(step) };
        shared.lock().pending.insert(index, pending);
        let (step, mut row) = (step.clone(), row.clone());
        let work = move || {
            let runner = Runner { job, spool, stop, redactor: &RefCell::new(redactor), landmarks };
            shared.await_turn(index, &step);
            let result = shared.collect(&step, &runner, &mut row);
            let mut state = shared.lock();
            state.pending.remove(&index);
            state.finished.push((index, result.map(|()| row)));
            shared.changed.notify_all();
        };
        let is_started = thread::Builder::new().spawn_scoped(scope, work).is_ok();
        if !is_started {
            shared.lock().pending.remove(&index);
        }
        is_started
    }

    /// Moves the finished background rows into the manifest.
    fn take_finished(&mut self) -> io::Result<()> {
        let finished = std::mem::take(&mut self.shared.lock().finished);
        if finished.is_empty() {
            return Ok(());
        }
        for (index, row) in finished {
            self.finish(index, row?);
        }
        self.runner.spool.write_manifest(self.manifest)
    }

    fn finish(&mut self, index: usize, row: Row) {
        (self.watch)(Event::Ended(index + 1, self.steps.len(), &row));
        if let Some(planned) = self.manifest.rows.get_mut(index) {
            *planned = row;
        }
    }

    /// Replaces a step that has a placeholder for the other members, and its row, with those for the
    /// members that were found.
    fn expand_members(&mut self, index: usize) {
        let Some(step) = self.steps.get(index).cloned() else { return };
        let Some(port) = step.port_of_members() else { return };
        let is_for_health = step.when == When::NoHealthyMember;
        if is_for_health && self.shared.lock().conditions.reason_to_skip(&step).is_some() {
            return;
        }
        let members = self.members(is_for_health);
        let asked = members.iter().enumerate().filter_map(|(index, member)| {
            Some(AskedMember { index, url: self.plan.others.url(member, port)? })
        });
        let steps = step.for_members(port, &asked.collect::<Vec<_>>());
        if steps.is_empty() {
            let why = if is_for_health { NO_OTHER_MEMBERS_REASON } else { NONE_LISTED_REASON };
            let action = StepAction::Nothing { why: why.into(), missed: false };
            self.steps.splice(index..=index, [Step { action, denied: None, ..step }]);
            return;
        }
        if step.kind == "metrics" && step.when == When::Always {
            // Reading the logs has delayed these samples, and rates need some seconds between two.
            self.second_sample = self.second_sample.max(clock() + self.runner.job.interval * 2 / 3);
        }
        let node = file_name(&self.runner.job.host);
        let mut rows: Vec<Row> = steps.iter().map(|step| row::planned(step, &node)).collect();
        for word in rows.iter_mut().flat_map(|row| &mut row.argv) {
            *word = redact_text(self.runner.redactor, word);
        }
        self.manifest.rows.splice(index..=index, rows);
        row::make_paths_unique(&mut self.manifest.rows);
        self.steps.splice(index..=index, steps);
    }

    /// Returns the other members. This host's files may name former members, so they count only if
    /// its own member gives no list and is in trouble.
    fn members(&mut self, is_unhealthy: bool) -> Vec<Member> {
        if let Some(members) = &self.members {
            return members.clone();
        }
        let state = self.shared.lock();
        let listed = state.conditions.listed.as_ref().map(|list| self.plan.others.in_list(list));
        let is_in_trouble = is_unhealthy || !state.conditions.is_responsive();
        drop(state);
        self.members = listed.or_else(|| {
            is_in_trouble.then(|| self.plan.others.on_this_host(&self.logged_membership()))
        });
        self.members.clone().unwrap_or_default()
    }

    /// Reads the additions and removals of members from the logs collected so far.
    fn logged_membership(&self) -> Membership {
        let mut logged = Membership::default();
        let rows = self.manifest.rows.iter();
        for row in rows.filter(|row| is_log_kind(&row.kind) && row.bytes.is_some()) {
            // An unreadable log just contributes no members.
            let _ = self.runner.spool.lines(&row.path, |line| {
                logged.observe_line(line);
                ControlFlow::Continue(())
            });
        }
        logged
    }
}

fn stop_reason(reason: EndedBy) -> &'static str {
    match reason {
        EndedBy::Signal => SIGNAL_REASON,
        EndedBy::Deadline | EndedBy::Other => DEADLINE_REASON,
    }
}
