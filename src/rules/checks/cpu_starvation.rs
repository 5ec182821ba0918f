//! `cpu.starvation`: etcd is starved of CPU by its quota or by other workloads, or was paused.

use std::{cmp::Ordering, time::Duration};

use jiff::SignedDuration;

use super::prelude::*;
use crate::{
    facts::{ClientError, DEFAULT_ELECTION, DEFAULT_HEARTBEAT, Machine},
    parse::{
        host::kernel::{Amount, Resource},
        log::When,
        tool_output::CpuShares,
    },
    rules::queries::{
        late_heartbeats::LateHeartbeats,
        wal_syncs::{self, Kind},
    },
    rules::thresholds::SLOW_FSYNC_SECS,
    state::{
        episodes,
        history::{self, History},
    },
};

/// Share of throttled periods at which the CPU quota is etcd's main delay. Healthy Go programs are
/// throttled occasionally, because garbage collection uses all CPUs at once: 3% was seen in a
/// healthy cluster.
const MIN_THROTTLED_SHARE: f64 = 0.25;
/// Pairs of throttled share and period count that need no other evidence: half of five seconds at
/// the usual 100 ms period, or nearly all.
const MOSTLY_THROTTLED: &[(f64, u64)] = &[(0.5, 50), (0.8, 10)];
/// Minimum number of periods for a meaningful share.
const MIN_PERIODS: u64 = 10;

/// Share of steal time that cloud providers and RHEL's tuning guide call contention.
const MIN_STEAL_SHARE: f64 = 0.1;

/// CPU pressure and run queue length that confirm starvation when the leader stalled. Alone they
/// prove nothing: healthy clusters were recorded at 97% pressure and eleven tasks per CPU.
const MIN_PRESSURE_PERCENT: f64 = 50.0;
const MIN_TASKS_PER_CPU: f64 = 4.0;

/// Limits for saturated CPUs, in percent: almost no idle time and little I/O wait.
const MAX_IDLE_PERCENT: f64 = 5.0;
const MAX_IOWAIT_PERCENT: f64 = 10.0;

/// Minimum number of severe stalls; fewer are noise.
const MIN_SEVERE_STALLS: u64 = 3;

/// A stall of this many election timeouts means a paused process or machine. One such stall is
/// enough.
const PAUSE_ELECTION_TIMEOUTS: u32 = 3;

/// Shortest stall that an unlogged fsync (under one second) cannot explain, allowing for two
/// heartbeat intervals and other work.
const MIN_UNEXPLAINED_STALL: Duration = Duration::from_millis(1700);

/// An unusual number of watches on one member. Kubernetes API servers hold one per resource type;
/// 50 to 130 per member were seen.
const MANY_WATCHES: f64 = 1000.0;

/// Time after a single pause within which a collection has certainly taken its samples. This
/// program samples 15 s apart.
const MIN_TIME_SINCE_PAUSE: SignedDuration = SignedDuration::from_secs(20);

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let lates = LateHeartbeats::all(facts);
    let mut suspects = Vec::new();
    for at in 0..facts.members.len() {
        let late = lates
            .iter()
            .filter(|late| late.log.member == Some(at))
            .max_by_key(|late| (late.severe, late.moments));
        suspects.push(Suspect { facts, member: Some(at), late, machine: facts.machine_of(at) });
    }
    let others = lates.iter().filter(|late| late.log.member.is_none());
    suspects.extend(others.map(|late| Suspect {
        facts,
        member: None,
        late: Some(late),
        machine: facts.machine_of_log(late.log),
    }));
    let (mut drafts, mut open, mut is_known) = (Vec::new(), None, false);
    for suspect in &suspects {
        match suspect.assess() {
            Assessment::Starved(draft) => drafts.push(*draft),
            Assessment::Open(gap) => open = open.or(Some(gap)),
            Assessment::Fine => is_known |= suspect.member.is_some(),
            Assessment::Unknown => {}
        }
    }
    if drafts.is_empty() && facts.members.is_empty() {
        drafts.extend(facts.machines.iter().filter_map(|machine| by_quota(machine, None)));
    }
    // These lines show that the process did not run when raft's clock ticked.
    let missed =
        facts.sightings(msg::RAFT_TICK_MISSED).map(|(_, sighting)| sighting.count).sum::<u64>();
    match open {
        _ if !drafts.is_empty() => RuleResult::Fail(drafts),
        Some(open) => RuleResult::Unknown(Some(open)),
        None if !is_known && missed > 0 && facts.all_healthy().is_none() => RuleResult::open(
            "ticks",
            Values::from([("count", missed.to_string())]),
            vec!["metrics, twice", "cpu pressure and quota"],
        ),
        None => RuleResult::from_findings(None, is_known),
    }
}

enum Assessment {
    Starved(Box<FindingBuilder>),
    Open(OpenQuestion),
    Fine,
    Unknown,
}

/// One member and the evidence that it may be starved.
struct Suspect<'a> {
    facts: &'a Facts,
    member: Option<MemberIndex>,
    late: Option<&'a LateHeartbeats<'a>>,
    machine: Option<&'a Machine>,
}

impl Suspect<'_> {
    fn assess(&self) -> Assessment {
        // A process suspended by a signal is down, regardless of its timing and disk metrics.
        if self.member.is_some_and(|at| self.facts.halted(at).is_some()) {
            return Assessment::Unknown;
        }
        let syncs = wal_syncs::of_member(self.facts, self.member);
        // The disk was slow at the time of the late heartbeats, although it has recovered.
        if syncs
            .as_ref()
            .is_some_and(|(measured, _)| wal_syncs::slow_before(self.facts, measured).is_some())
        {
            return Assessment::Fine;
        }
        let kind = syncs.as_ref().map(|(_, syncs)| syncs.kind);
        // A few long stalls hardly move the p99, but the log has a line for each.
        let is_slow_disk = kind == Some(Kind::Slow)
            || kind != Some(Kind::Starved) && wal_syncs::has_slow_lines(self.facts, self.member);
        let by_host = self
            .machine
            .and_then(|machine| by_quota(machine, Some(self)).or_else(|| by_steal(machine, self)));
        let by_host = by_host
            .or_else(|| self.by_steal_in_tool_output())
            .or_else(|| self.by_idle(kind))
            .or_else(|| self.by_trips(kind));
        if let Some(draft) = by_host.or_else(|| self.by_syncs(kind)) {
            return Assessment::Starved(Box::new(self.with_context(draft)));
        }
        let Some(late) = self.late else {
            return match kind {
                Some(Kind::Fine) => Assessment::Fine,
                Some(Kind::Stalls) => Assessment::Open(self.stalls()),
                Some(Kind::Slow | Kind::Starved) | None => Assessment::Unknown,
            };
        };
        // A shorter pause counts if it recurred during the collection.
        let is_again = late.longest.is_some_and(|(away, _)| away >= self.stop_limit() / 2)
            && self.has_local_timeout();
        let is_stop = is_again || late.longest.is_some_and(|(away, _)| away >= self.stop_limit());
        let is_grave =
            late.severe >= MIN_SEVERE_STALLS || late.is_dense || (is_stop && late.severe > 0);
        match kind {
            _ if is_slow_disk => Assessment::Unknown,
            Some(Kind::Fine) if late.timeout_meanwhile().is_some() => Assessment::Unknown,
            Some(_) if is_grave => {
                Assessment::Starved(Box::new(self.with_context(self.by_stalls(late, is_stop))))
            }
            Some(_) => Assessment::Fine,
            None if stalls_without_slow_fsync(late)
                && (late.severe >= MIN_SEVERE_STALLS || self.facts.all_healthy().is_none()) =>
            {
                Assessment::Starved(Box::new(self.with_context(self.by_log_alone(late))))
            }
            None if (late.is_dense || late.severe > 0 && !late.is_over)
                && self.facts.all_healthy().is_none() =>
            {
                Assessment::Open(self.question(late))
            }
            None => Assessment::Unknown,
        }
    }

    fn stop_limit(&self) -> Duration {
        self.facts
            .election_of(self.member)
            .max(DEFAULT_ELECTION)
            .saturating_mul(PAUSE_ELECTION_TIMEOUTS)
    }

    /// Whether etcd's own data shows a stall: a late heartbeat or stalled fsyncs.
    fn is_affected(&self) -> bool {
        let stalls = wal_syncs::of_member(self.facts, self.member)
            .is_some_and(|(_, syncs)| syncs.kind != Kind::Fine);
        self.late.is_some_and(|late| !late.is_over && is_late_by_default_interval(late)) || stalls
    }

    /// Whether a request made on the member's own host timed out.
    fn has_local_timeout(&self) -> bool {
        const LATE: &[&str] = &["exceeded header timeout", "deadline exceeded", "timed out"];
        let is_late = |error: &ClientError| {
            error.host == self.member && LATE.iter().any(|words| error.text.raw().contains(words))
        };
        self.member.is_some() && self.facts.errors.iter().any(is_late)
    }

    /// Reports a leader that stalled repeatedly, or once for long, while its disk was fast.
    fn by_stalls(&self, late: &LateHeartbeats<'_>, is_stop: bool) -> FindingBuilder {
        let is_single = is_stop && late.severe < MIN_SEVERE_STALLS;
        let variant = if is_single { "stopped" } else { "away" };
        let longest = late.longest.map_or(late.last, |(_, mark)| mark);
        let mut draft = FindingBuilder::new(variant, line_of(self.facts, late.log, longest));
        self.show_late(late, &mut draft);
        self.show_syncs(&mut draft);
        let by_host: Vec<Evidence> = self
            .machine
            .map(cpu_pressure_evidence)
            .unwrap_or_default()
            .into_iter()
            .chain(self.long_run_queue())
            .collect();
        draft.confirmed_if(!by_host.is_empty()).show(by_host).at_most(Severity::Warning);
        if is_single && self.has_recovered(late) && !self.is_recurring(late) {
            draft.recovered_if(true);
        }
        let calm = present::speed_after(self.facts, late.log, late.last);
        if !is_single && draft.ended_by(calm).is_over() {
            draft.reword("over");
        }
        draft
    }

    /// Reports steal time shown by `top`, `vmstat` or `iostat`.
    fn by_steal_in_tool_output(&self) -> Option<FindingBuilder> {
        let seen = self
            .facts
            .cpu_shares()
            .filter(|(shown, shares)| !shares.since_boot && self.is_on(shown.host.as_ref()));
        let (shown, shares) = seen
            .last()
            .filter(|(_, shares)| shares.steal >= MIN_STEAL_SHARE * 100.0 && self.is_affected())?;
        let mut draft = FindingBuilder::new("stolen", Evidence::of(shown.quote.clone()));
        draft
            .value("steal", format!("{:.0}", shares.steal))
            .number("steal_permille", (shares.steal * 10.0).round() as i64);
        draft.at_most(Severity::Warning);
        Some(with_effects(draft, Some(self), true))
    }

    /// Reports saturated CPUs in tool output, if the leader had a severe stall and the disk is not
    /// slow.
    fn by_idle(&self, kind: Option<Kind>) -> Option<FindingBuilder> {
        let late = self.late.filter(|late| {
            late.severe > 0 && !late.is_over && kind.is_none_or(|kind| kind == Kind::Stalls)
        })?;
        let seen = self
            .facts
            .cpu_shares()
            .filter(|(shown, shares)| !shares.since_boot && self.is_on(shown.host.as_ref()));
        let is_used_up = |shares: &CpuShares| {
            shares.idle <= MAX_IDLE_PERCENT && shares.iowait <= MAX_IOWAIT_PERCENT
        };
        let (shown, shares) = seen.last().filter(|(_, shares)| is_used_up(shares))?;
        if wal_syncs::has_slow_lines(self.facts, self.member)
            || self
                .facts
                .sightings(wal_syncs::SLOW_FSYNC_MESSAGE)
                .any(|(log, _)| log.member.is_none())
        {
            return None;
        }
        let mut draft = FindingBuilder::new("busy", Evidence::of(shown.quote.clone()));
        draft.value("idle", format!("{:.0}", shares.idle)).at_most(Severity::Warning);
        self.show_late(late, &mut draft);
        Some(draft)
    }

    /// Reports a member that repeatedly answers probes late while its own probes return at once.
    /// The link and the disk are fast, so the process itself stalls.
    fn by_trips(&self, kind: Option<Kind>) -> Option<FindingBuilder> {
        let at = self.member.filter(|_| {
            kind == Some(Kind::Fine) && !wal_syncs::has_slow_lines(self.facts, self.member)
        })?;
        let late = round_trips::probed(self.facts)
            .late
            .into_iter()
            .filter(|way| way.to == at)
            .map(|way| way.line);
        let mut draft = FindingBuilder::from_lines("stopped", late)?;
        draft.at_most(Severity::Warning);
        if let Some(late) = self.late.filter(|late| !late.is_over) {
            self.show_late(late, &mut draft);
        }
        self.show_syncs(&mut draft);
        let is_missed = self.has_local_timeout() || self.late.is_some_and(|late| !late.is_over);
        if let Some(answer) = round_trips::prompt_answer(self.facts, at).filter(|_| !is_missed) {
            draft.recovered_if(true).show([member_evidence(self.facts, at, &answer.quote)]);
        }
        Some(draft)
    }

    /// Reports fsyncs that only appear slow: the host waits for CPU and hardly for the disk.
    fn by_syncs(&self, kind: Option<Kind>) -> Option<FindingBuilder> {
        let (measured, syncs) = wal_syncs::of_member(self.facts, self.member)
            .filter(|_| kind == Some(Kind::Starved))?;
        let [cpu, disk] = wal_syncs::waited_for_cpu(self.facts, measured)?;
        let evidence_of =
            |quote: &Quote, note| member_evidence(self.facts, self.member, quote).note(note);
        let cpu = cpu
            .quotes
            .iter()
            .rev()
            .map(|quote| evidence_of(quote, "how long processes waited for CPU"));
        let disk = disk
            .quotes
            .iter()
            .rev()
            .map(|quote| evidence_of(quote, "how long processes waited for the disk"));
        let mut draft = FindingBuilder::from_lines("unserved", cpu.chain(disk))?;
        draft.show(
            measured
                .last()
                .and_then(|sample| sample.total_quote(Metric::WalFsync))
                .map(Evidence::of),
        );
        draft.value("mean", seconds(Duration::from_secs_f64(syncs.histogram.mean()?)));
        if let Some(late) = self.late.filter(|late| !late.is_over) {
            self.show_late(late, &mut draft);
        }
        // Pressure cannot confirm the cause: it is that of the whole host, and not every wait for
        // storage counts as I/O.
        Some(draft)
    }

    /// Returns tool output that shows a run queue far longer than the number of CPUs.
    fn long_run_queue(&self) -> Option<Evidence> {
        let cpus = self
            .facts
            .cpus()
            .filter(|(shown, _)| self.is_on(shown.host.as_ref()))
            .last()
            .map(|(_, cpus)| *cpus)?;
        let (shown, load) =
            self.facts.loads().filter(|(shown, _)| self.is_on(shown.host.as_ref())).last()?;
        (cpus > 0 && load.one >= MIN_TASKS_PER_CPU * cpus as f64)
            .then(|| Evidence::of(shown.quote.clone()))
    }

    /// Whether tool output comes from this member's host. Output without a host matches if there is
    /// at most one log.
    fn is_on(&self, host: Option<&Untrusted>) -> bool {
        match (host, self.member) {
            (Some(host), Some(at)) => self.facts.member_on(host) == Some(at),
            (Some(host), None) => {
                self.late.is_some_and(|late| late.log.writer.host.as_ref() == Some(host))
            }
            (None, _) => self.facts.logs.len() <= 1,
        }
    }

    /// Whether a pause is over. A later healthy response proves that, and so do normal metrics
    /// collected well after the last sign.
    fn has_recovered(&self, late: &LateHeartbeats<'_>) -> bool {
        let in_bounds = wal_syncs::of_member(self.facts, self.member).is_some_and(|(_, syncs)| {
            syncs.window == Window::BetweenSamples && syncs.kind == Kind::Fine
        });
        let collected = self.facts.collected.as_ref().map(|(when, _)| *when);
        let since = collected.zip(late.last.when).and_then(|(end, last)| end.difference(&last));
        let is_later = |answer: &HealthAnswer| match (answer.when, late.last.when) {
            (Some(answered), Some(last)) => answered.order_within(&last) == Some(Ordering::Greater),
            _ => true,
        };
        if self.has_local_timeout() {
            return false;
        }
        let answers =
            self.member.and_then(|at| self.facts.healthy_answer(at)).is_some_and(is_later);
        answers || in_bounds && since.is_some_and(|since| since >= MIN_TIME_SINCE_PAUSE)
    }

    /// Whether the last pause falls into elections or request stalls that keep returning. Each
    /// pause deposes the leader, so a single member's log shows only some of them.
    fn is_recurring(&self, late: &LateHeartbeats<'_>) -> bool {
        let Some(((away, _), resumed)) = late.longest.zip(late.last.when) else { return false };
        let is_close =
            |when: &When| resumed.difference(when).is_some_and(|gap| gap.unsigned_abs() <= away);
        History::all(self.facts).iter().any(|history| {
            matches!(
                history.kind,
                episodes::Kind::Election | episodes::Kind::RequestStall | episodes::Kind::Stall
            ) && history.course == history::Course::Recurring
                && history.episodes.iter().any(|one| is_close(&one.from) || is_close(&one.until))
        })
    }

    /// Reports from the log alone: the leader stalled so long that a slow fsync would have been
    /// logged, and none was.
    fn by_log_alone(&self, late: &LateHeartbeats<'_>) -> FindingBuilder {
        let longest = late.longest.map_or(late.last, |(_, mark)| mark);
        let mut draft = FindingBuilder::new("silent-disk", line_of(self.facts, late.log, longest));
        self.show_late(late, &mut draft);
        draft.uncertain_if(true).at_most(Severity::Warning);
        draft
    }

    fn show_late(&self, late: &LateHeartbeats<'_>, draft: &mut FindingBuilder) {
        draft.show([late.first, late.last].map(|mark| line_of(self.facts, late.log, mark)));
        if let Some((away, mark)) = late.longest {
            draft.show([line_of(self.facts, late.log, mark)]).number("away_us", away.as_micros());
        }
        draft.values.extend(late.late_by.map(|late| ("away", seconds(late))));
        draft.value("moments", late.moments).value("grave", late.severe).counted(late.lines);
        draft.time_range(moment(late.first), moment(late.last));
        if late.is_over {
            draft.recovered_if(true);
        }
    }

    /// Adds the histogram buckets that show that nearly all fsyncs were fast.
    fn show_syncs(&self, draft: &mut FindingBuilder) {
        let Some((measured, syncs)) = wal_syncs::of_member(self.facts, self.member) else { return };
        let Some(sample) = measured.last() else { return };
        let buckets = [0.128, 0.256, 1.024]
            .into_iter()
            .filter_map(|le| sample.bucket_quote(Metric::WalFsync, le));
        draft.show(buckets.map(Evidence::of));
        if let Some((within, of)) = syncs.histogram.within(SLOW_FSYNC_SECS) {
            draft.value("fast", within).value("syncs", of);
        }
    }

    fn with_context(&self, mut draft: FindingBuilder) -> FindingBuilder {
        // A slow request can identify the client that uses the CPU time.
        // A single one, or one that waited for a paused process, is only a consequence.
        let is_repeated = [msg::APPLY_TOO_LONG, msg::REQUEST_STATS]
            .into_iter()
            .flat_map(|id| self.facts.sightings(id))
            .any(|(log, seen)| log.member == self.member && seen.count > 1);
        if is_repeated && !draft.has_variant("stopped") {
            draft.show(clients::slow_request(self.facts, self.member));
        }
        draft.harms(Harm::Slow);
        let sample = self
            .facts
            .measured
            .iter()
            .find(|m| m.member == self.member)
            .and_then(SampledMetrics::last);
        if let Some((watches, quote)) =
            sample.and_then(|s| s.gauge(Metric::Watchers)).filter(|(n, _)| *n >= MANY_WATCHES)
        {
            draft.show([Evidence::of(quote.clone())]).value("watches", watches);
        }
        if draft.has_variant("stopped") {
            draft.value("paused", "");
        } else if self.machine.and_then(Machine::throttling).is_none()
            && !draft.values.contains_key("steal")
        {
            draft.value("limit-unknown", "");
        }
        draft.for_host(self.member, self.late.and_then(|late| late.log.writer.host.as_ref()));
        draft
    }

    /// Returns the open question for rare stalls of a follower. Only host data distinguishes a
    /// stalling disk from CPU starvation.
    fn stalls(&self) -> OpenQuestion {
        OpenQuestion::new(
            "stalls",
            Values::new(),
            vec!["cpu pressure and quota", "disk statistics"],
        )
        .for_members(self.facts, self.member)
    }

    fn question(&self, late: &LateHeartbeats<'_>) -> OpenQuestion {
        let mut values = Values::from([("moments", late.moments.to_string())]);
        values.extend(late.late_by.map(|late| ("away", seconds(late))));
        let missing = vec!["metrics, twice", "cpu pressure and quota", "disk statistics"];
        OpenQuestion::new("late", values, missing).for_host(
            self.facts,
            self.member,
            late.log.writer.host.as_ref(),
        )
    }
}

/// Whether a complete log shows a stall that needs an fsync of well over a second, but no such
/// fsync. etcd 3.0 and later log every fsync over one second; an excerpt may omit those lines, and
/// 2.x logs none.
fn stalls_without_slow_fsync(late: &LateHeartbeats<'_>) -> bool {
    let log = &late.log.log;
    let has = |class: Class| log.sightings().any(|s| s.message.class == class);
    let is_whole = has(Class::Start)
        && has(Class::Serving)
        && log.start.version.as_ref().is_some_and(|version| version.raw().starts_with('3'));
    let has_slow_sync_line = log.has_message(wal_syncs::SLOW_FSYNC_MESSAGE);
    is_whole
        && !has_slow_sync_line
        && late.longest.is_some_and(|(away, _)| away >= MIN_UNEXPLAINED_STALL)
}

/// Reports a cgroup that is throttled by its CPU quota.
fn by_quota(machine: &Machine, suspect: Option<&Suspect<'_>>) -> Option<FindingBuilder> {
    let throttling = machine.throttling().filter(|t| t.periods >= MIN_PERIODS)?;
    let is_felt = suspect.is_some_and(Suspect::is_affected);
    let is_mostly = MOSTLY_THROTTLED
        .iter()
        .any(|(share, periods)| throttling.share() >= *share && throttling.periods >= *periods);
    if !(is_mostly || is_felt && throttling.share() >= MIN_THROTTLED_SHARE) {
        return None;
    }
    let variant = if throttling.is_recent { "throttled-recent" } else { "throttled" };
    let mut draft =
        FindingBuilder::from_lines(variant, throttling.quotes.iter().cloned().map(Evidence::of))?;
    draft.at_most(if is_felt { Severity::Critical } else { Severity::Warning });
    draft.value("throttled", throttling.throttled).number("throttled", throttling.throttled);
    draft.value("periods", throttling.periods).number("periods", throttling.periods);
    if let Some(stood) = throttling.throttled_us {
        draft.value("stood", seconds(Duration::from_micros(stood))).number("throttled_us", stood);
    }
    Some(with_effects(draft, suspect, is_felt))
}

/// Reports steal time by the hypervisor, if etcd was affected.
fn by_steal(machine: &Machine, suspect: &Suspect<'_>) -> Option<FindingBuilder> {
    let steal =
        machine.steal().filter(|steal| steal.share >= MIN_STEAL_SHARE && suspect.is_affected())?;
    let mut draft =
        FindingBuilder::from_lines("stolen", steal.quotes.iter().cloned().map(Evidence::of))?;
    draft.at_most(Severity::Warning);
    draft
        .value("steal", format!("{:.0}", steal.share * 100.0))
        .number("steal_permille", (steal.share * 1000.0).round() as i64);
    Some(with_effects(draft, Some(suspect), true))
}

/// Adds the effects on etcd as independent evidence.
fn with_effects(
    mut draft: FindingBuilder,
    suspect: Option<&Suspect<'_>>,
    is_felt: bool,
) -> FindingBuilder {
    draft.harms(Harm::Slow).confirmed_if(is_felt);
    if let Some(suspect) = suspect.filter(|_| is_felt) {
        if let Some(late) = suspect.late.filter(|late| !late.is_over) {
            suspect.show_late(late, &mut draft);
        }
        suspect.show_syncs(&mut draft);
    }
    draft
}

/// Whether heartbeats were late enough to be logged at the default interval. A shorter interval
/// logs every small delay.
fn is_late_by_default_interval(late: &LateHeartbeats<'_>) -> bool {
    late.longest.is_some_and(|(away, _)| away >= DEFAULT_HEARTBEAT * 2)
}

/// Returns host evidence of CPU shortage: high pressure or a long run queue.
fn cpu_pressure_evidence(machine: &Machine) -> Vec<Evidence> {
    let pressure = machine
        .pressure(Resource::Cpu, Amount::Some)
        .filter(|p| p.avg60 >= MIN_PRESSURE_PERCENT || p.avg10 >= MIN_PRESSURE_PERCENT);
    let queue = machine
        .run_queue()
        .filter(|(queue, processors)| queue.minute >= MIN_TASKS_PER_CPU * *processors as f64);
    let quotes = pressure
        .map(|p| p.quote.clone())
        .into_iter()
        .chain(queue.map(|(queue, _)| queue.quote.clone()));
    quotes.map(Evidence::of).collect()
}

/// `750 ms`, `14.81 s`.
fn seconds(took: Duration) -> String {
    if took < Duration::from_secs(1) {
        format!("{} ms", took.as_millis())
    } else {
        format!("{:.2} s", took.as_secs_f64())
    }
}
