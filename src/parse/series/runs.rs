//! Pairs the starts and ends of each job into runs.

use std::collections::{BTreeMap, BTreeSet};

use super::{Job, JobEvent, JobRun, VALID_TIMES_MS, jobs::Change};
use crate::{bundle::Quote, parse::log::When, sort::StableSort, text::Untrusted};

/// A timer's last run is a logged one if their starts are at most this far apart.
const TIMER_TOLERANCE_MS: u64 = 5000;

/// The unit that every systemd runs once in each boot.
const BOOT_UNIT: &str = "systemd-tmpfiles-setup.service";

/// How far from that unit a start belongs to the shutdown or boot: systemd's
/// `DefaultTimeoutStartSec`.
const BOOT_MS: i64 = 90_000;

/// The time of a line in milliseconds since 1970, what it says, and the line.
type TimedChange = (i64, Change, Quote);

/// Returns the jobs of one host, sorted by name. `millis` gives the time of a line since 1970; lines
/// whose year or zone it does not know are left out.
pub fn jobs_of(events: Vec<JobEvent>, millis: impl Fn(When) -> Option<i64>) -> Vec<Job> {
    let mut by_job: BTreeMap<(Untrusted, bool), Vec<TimedChange>> = BTreeMap::new();
    for JobEvent { name, is_cron, change, when, quote } in events {
        if let Some(at_ms) = millis(when).filter(|at_ms| VALID_TIMES_MS.contains(at_ms)) {
            by_job.entry((name, is_cron)).or_default().push((at_ms, change, quote));
        }
    }
    let of_boots = by_job.get(&(Untrusted::from(BOOT_UNIT), false)).into_iter().flatten();
    let boots: BTreeSet<i64> = of_boots.map(|(at_ms, ..)| *at_ms).collect();
    let jobs = by_job.into_iter().map(|((name, is_cron), mut events)| {
        // Several bundles may hold the same line. Within a second, the order of the lines counts.
        let mut seen = BTreeSet::new();
        events.retain(|(at_ms, change, _)| seen.insert((*at_ms, *change)));
        events.stable_sort_by_key(|(at_ms, ..)| *at_ms);
        let mut runs = runs_of(events);
        runs.retain(|run| is_cron || !is_of_boot(run, &boots));
        Job { name, is_cron, runs }
    });
    jobs.filter(|job| !job.runs.is_empty()).collect()
}

/// Returns the time of each boot with its line. The parameters are those of [`jobs_of`].
pub fn boots_of(events: &[JobEvent], millis: impl Fn(When) -> Option<i64>) -> Vec<(i64, Quote)> {
    let boots =
        events.iter().filter(|it| it.change == Change::Starts && it.name.raw() == BOOT_UNIT);
    boots.filter_map(|it| Some((millis(it.when)?, it.quote.clone()))).collect()
}

/// Returns the last run of each timer, with its unit. Unlike [`jobs_of`], it keeps those near a boot.
pub fn timer_runs_of(
    events: &[JobEvent],
    millis: impl Fn(When) -> Option<i64>,
) -> Vec<(Untrusted, JobRun)> {
    let run = |it: &JobEvent| {
        Some((
            it.name.clone(),
            JobRun { from_ms: millis(it.when)?, to_ms: None, quote: it.quote.clone() },
        ))
    };
    events.iter().filter(|it| it.change == Change::LastRan).filter_map(run).collect()
}

/// Whether a unit started because the host did. Such units are daemons and setup, not jobs.
fn is_of_boot(run: &JobRun, boots: &BTreeSet<i64>) -> bool {
    boots.range(run.from_ms - BOOT_MS..=run.from_ms + BOOT_MS).next().is_some()
}

fn runs_of(events: Vec<TimedChange>) -> Vec<JobRun> {
    let (mut runs, mut of_timers) = (Vec::<JobRun>::new(), Vec::new());
    // The position and time of each `Started` that followed a `Starting`.
    let mut started: Vec<(usize, i64)> = Vec::new();
    let mut previous = Change::Ends;
    for (at_ms, change, quote) in events {
        let run = JobRun { from_ms: at_ms, to_ms: None, quote };
        match (previous, change) {
            (_, Change::LastRan) => {
                of_timers.push(run);
                continue;
            }
            (Change::Starts, Change::Started) => started.push((runs.len() - 1, at_ms)),
            (_, Change::Starts | Change::Started) => runs.push(run),
            (Change::Ends, Change::Ends) => {}
            (_, Change::Ends) => {
                runs.last_mut().into_iter().for_each(|run| run.to_ms = Some(at_ms))
            }
        }
        previous = change;
    }
    // A unit that is started again and again without any end is a oneshot service of an old systemd.
    if started.len() > 1 && runs.iter().all(|run| run.to_ms.is_none()) {
        for (position, at_ms) in started {
            runs.get_mut(position).into_iter().for_each(|run| run.to_ms = Some(at_ms));
        }
    }
    of_timers.retain(|timer| {
        let next = runs.partition_point(|run| run.from_ms < timer.from_ms);
        let mut around = runs.iter().skip(next.saturating_sub(1)).take(2);
        around.all(|run| run.from_ms.abs_diff(timer.from_ms) > TIMER_TOLERANCE_MS)
    });
    runs.append(&mut of_timers);
    runs.stable_sort_by_key(|run| run.from_ms);
    runs
}
