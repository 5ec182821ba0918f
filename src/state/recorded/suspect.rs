//! Finds the program or job that was active during episodes and hardly between them.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    median,
    track::{Span, amount},
};
use crate::{
    bundle::Quote,
    facts::{Facts, MemberIndex, Series},
    parse::series::{Job, JobRun, Step, User},
    recording::Signal,
    sort::StableSort,
    state::limits::MIN_RECURRENCES,
    text::Untrusted,
};

/// The share of the episodes in which a suspect must be active, in per cent.
const MIN_PERCENT: usize = 70;

/// The kernel writes dirty pages back after up to 30 s (`vm.dirty_expire_centisecs`), so a writer
/// can have finished that long before the disk stalls.
const WRITEBACK_MS: i64 = 30_000;

/// A job whose end is not logged counts as running for this long.
const JOB_MS: i64 = 120_000;

/// Starts that are this close have no order: cron logs whole seconds.
const SAME_START_MS: i64 = 1000;

/// A longer list of jobs that fit equally points to none of them.
const MAX_JOBS: usize = 6;

/// With less quiet time, nothing shows that a program rests between the episodes.
const MIN_QUIET_MS: i64 = 20_000;

/// The resource that the members were short of.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Resource {
    /// Their disk.
    Disk,
    /// CPU time.
    Cpu,
}

/// The activity of a suspect during the episodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Activity {
    /// It wrote this much in a typical episode.
    Wrote {
        /// The amount.
        kib: i64,
        /// Whether etcd's disk took that much. A process is only counted over all disks.
        is_to_disk_of_etcd: bool,
    },
    /// It read this many KiB.
    Read(i64),
    /// It used this many milliseconds of CPU time.
    Computed(i64),
    /// It is a job that was started.
    Ran,
    /// etcd compacted its database.
    Compacted,
}

/// A program or job that was active during episodes.
#[derive(Clone, Debug)]
pub struct Suspect<'f> {
    /// The unit, pod or program.
    pub name: Untrusted,
    /// The other jobs that fit the episodes equally well.
    pub rivals: Vec<Untrusted>,
    /// Its activity.
    pub activity: Activity,
    /// The number of episodes in which it was active.
    pub hits: usize,
    /// The line of its activity in the last of them.
    pub quote: &'f Quote,
}

impl Suspect<'_> {
    /// Whether it was active in too few episodes to rule out a coincidence.
    pub fn may_be_coincidence(&self) -> bool {
        self.hits < MIN_RECURRENCES
    }
}

/// How busy the disk or the CPUs of a host were, in per cent.
#[derive(Clone, Debug)]
pub struct HostLoad<'f> {
    /// The resource.
    pub resource: Resource,
    /// The series that shows it.
    pub series: &'f Series,
    /// The load in the samples with episodes.
    pub during: i64,
    /// The load in all others.
    pub otherwise: i64,
}

/// The episodes for which a suspect is sought.
#[derive(Clone, Copy, Debug)]
pub struct Search<'a, 'f> {
    /// The facts.
    pub facts: &'f Facts,
    /// The members on whose hosts to look; on all hosts if it is empty.
    pub members: &'a [MemberIndex],
    /// The times of the episodes, oldest first.
    pub episodes: &'a [Span],
    /// The time in which an episode would have been seen.
    pub observed: Span,
}

/// The use of a resource by one program, in each episode and between them.
struct Tally<'f> {
    during: Vec<i64>,
    between: i64,
    quote: Option<&'f Quote>,
}

impl<'f> Search<'_, 'f> {
    /// Returns the suspect. A program that was measured is better evidence than a job that was only
    /// started, and etcd's own work is ruled out before a job is named.
    pub fn suspect(&self, resource: Option<Resource>) -> Option<Suspect<'f>> {
        let program = || self.series().find_map(|series| self.program(series, resource?));
        let compaction = || self.series().find_map(|series| self.compaction(series));
        program().or_else(compaction).or_else(|| self.job())
    }

    /// Returns the load of a host, if it was at least 30 % and twice as high as otherwise.
    pub fn host_load(&self, resource: Resource) -> Option<HostLoad<'f>> {
        self.series().find_map(|series| {
            let (mut during, mut otherwise) = ((0, 0), (0, 0));
            for step in &series.steps {
                let (busy, all) = match resource {
                    Resource::Disk => (Signal::DiskBusyMs, Span::of(step).length_ms()),
                    Resource::Cpu => {
                        (Signal::CpuBusyMs, amount(&step.interval, Signal::CpuTotalMs))
                    }
                };
                if step.interval.get(busy).is_some() {
                    let is_during = episode_at(self.episodes, Span::of(step)).is_some();
                    let sums = if is_during { &mut during } else { &mut otherwise };
                    *sums = (sums.0 + amount(&step.interval, busy), sums.1 + all);
                }
            }
            let percent = |(busy, all): (i64, i64)| {
                busy.saturating_mul(100).checked_div(all).map(|percent| percent.min(100))
            };
            let (during, otherwise) = (percent(during)?, percent(otherwise)?);
            (during >= (otherwise * 2).max(30)).then_some(HostLoad {
                resource,
                series,
                during,
                otherwise,
            })
        })
    }

    fn is_own(&self, member: Option<MemberIndex>) -> bool {
        self.members.is_empty() || member.is_some_and(|at| self.members.contains(&at))
    }

    fn series(&self) -> impl Iterator<Item = &'f Series> {
        self.facts.series.iter().filter(|series| self.is_own(series.member))
    }

    /// Returns the episodes with up to `lead_ms` before each, but not most of the time between them.
    fn windows(&self, lead_ms: i64) -> Vec<Span> {
        let pairs = self.episodes.iter().zip(self.episodes.iter().skip(1));
        let quiet_ms = median(pairs.map(|(one, next)| next.from_ms - one.to_ms));
        let lead_ms = quiet_ms.map_or(lead_ms, |quiet_ms| lead_ms.min(quiet_ms / 6));
        self.episodes.iter().map(|span| span.widened(lead_ms.max(0), 0)).collect()
    }

    fn program(&self, series: &'f Series, resource: Resource) -> Option<Suspect<'f>> {
        let by = |least, used: fn(&User) -> u64| {
            self.largest_user(series, least, &|step| {
                let bounded = |user| i64::from(u32::try_from(used(user)).unwrap_or(u32::MAX));
                step.users.iter().map(|user| (name_of(user), bounded(user), &user.quote)).collect()
            })
        };
        match resource {
            Resource::Cpu => {
                let (suspect, ms) = by(100, |user| user.cpu_ms)?;
                Some(Suspect { activity: Activity::Computed(ms), ..suspect })
            }
            Resource::Disk => {
                let read = by(16 << 10, |user| user.kib_read);
                let written = by(512, |user| user.kib_written)
                    // A write costs a disk more than a read, and holds up fsyncs.
                    .filter(|(_, kib)| read.as_ref().is_none_or(|(_, read)| kib * 4 >= *read));
                let Some((suspect, kib)) = written else {
                    return read.map(|(one, kib)| Suspect { activity: Activity::Read(kib), ..one });
                };
                let on_disk = self.windows(WRITEBACK_MS).into_iter().map(|span| {
                    let steps = series.between(span.from_ms, span.to_ms).iter();
                    steps.map(|step| amount(&step.interval, Signal::DiskKibWritten)).sum()
                });
                let is_to_disk_of_etcd =
                    series.device.is_some() && median(on_disk).is_some_and(|all| all * 2 >= kib);
                Some(Suspect { activity: Activity::Wrote { kib, is_to_disk_of_etcd }, ..suspect })
            }
        }
    }

    fn compaction(&self, series: &'f Series) -> Option<Suspect<'f>> {
        let etcd = Untrusted::from("etcd");
        let (suspect, _) = self.largest_user(series, 500, &|step| {
            vec![(&etcd, amount(&step.interval, Signal::CompactionMs), &step.quote)]
        })?;
        Some(Suspect { activity: Activity::Compacted, ..suspect })
    }

    /// Returns the largest of the users that reach `least` in most episodes and use much less
    /// between them, with its amount in a typical episode.
    fn largest_user<'n>(
        &self,
        series: &'f Series,
        least: i64,
        users: &dyn Fn(&'f Step) -> Vec<(&'n Untrusted, i64, &'f Quote)>,
    ) -> Option<(Suspect<'f>, i64)> {
        let windows = self.windows(WRITEBACK_MS);
        let (mut during_ms, mut between_ms) = (0, 0);
        let mut tallies: BTreeMap<&Untrusted, Tally<'f>> = BTreeMap::new();
        for step in &series.steps {
            let episode = episode_at(&windows, Span::of(step));
            *(if episode.is_some() { &mut during_ms } else { &mut between_ms }) +=
                Span::of(step).length_ms();
            for (name, used, quote) in users(step).into_iter().filter(|(_, used, _)| *used > 0) {
                let tally = tallies.entry(name).or_insert_with(|| Tally {
                    during: Vec::new(),
                    between: 0,
                    quote: None,
                });
                let Some(episode) = episode else {
                    tally.between += used;
                    continue;
                };
                tally.during.resize(windows.len(), 0);
                tally.during.get_mut(episode).into_iter().for_each(|sum| *sum += used);
                tally.quote = Some(quote);
            }
        }
        let total = |tally: &Tally<'_>| tally.during.iter().sum::<i64>();
        let of_all: i64 = tallies.values().map(total).sum();
        // Among one or two episodes, a program that works in short bursts stands out by chance.
        let factor = if windows.len() < MIN_RECURRENCES { 10 } else { 4 };
        let suspects = tallies.iter().filter_map(|(name, tally)| {
            let active = || tally.during.iter().copied().filter(|used| *used >= least);
            let rests_between = i128::from(total(tally)) * i128::from(between_ms)
                >= i128::from(tally.between) * i128::from(during_ms) * factor;
            let hits = active().count();
            let is_suspect = between_ms >= MIN_QUIET_MS
                && rests_between
                && hits * 100 >= windows.len() * MIN_PERCENT
                && total(tally) * 10 >= of_all;
            let suspect = Suspect {
                name: (*name).clone(),
                rivals: Vec::new(),
                activity: Activity::Ran,
                hits,
                quote: tally.quote?,
            };
            Some((suspect, median(active()).filter(|_| is_suspect)?))
        });
        suspects.max_by_key(|(_, typical)| *typical)
    }

    /// Returns the job that ran in most episodes. Of several, it is the one that started closest to
    /// them, with those that started at the same time.
    fn job(&self) -> Option<Suspect<'f>> {
        let hosts = self.facts.jobs.iter().filter(|host| self.is_own(host.member));
        let fits = hosts.flat_map(|host| &host.jobs).filter_map(|job| self.fit(job));
        let mut fits: Vec<(Suspect<'f>, i64)> = fits.collect();
        fits.stable_sort_by_key(|(suspect, delay)| (std::cmp::Reverse(suspect.hits), *delay));
        let (best, least_delay) = fits.first()?;
        let equal = fits.iter().filter(|(other, delay)| {
            other.hits == best.hits
                && delay - least_delay <= SAME_START_MS
                && other.name != best.name
        });
        let rivals: BTreeSet<Untrusted> = equal.map(|(other, _)| other.name.clone()).collect();
        (rivals.len() < MAX_JOBS)
            .then(|| Suspect { rivals: Vec::from_iter(rivals), ..best.clone() })
    }

    /// Returns the job as a suspect, with the usual time from its start to an episode.
    fn fit(&self, job: &'f Job) -> Option<(Suspect<'f>, i64)> {
        let pairs = self.episodes.iter().zip(self.episodes.iter().skip(1));
        let distance_ms = median(pairs.map(|(one, next)| next.from_ms - one.from_ms));
        let assumed_ms = distance_ms.map_or(JOB_MS, |ms| JOB_MS.min(ms / 4));
        let time = |run: &JobRun| {
            let ended = run.to_ms.map(|to_ms| to_ms.saturating_add(WRITEBACK_MS.min(assumed_ms)));
            let to_ms = ended.unwrap_or(run.from_ms.saturating_add(assumed_ms));
            Span { from_ms: run.from_ms, to_ms }
        };
        // A log may begin with its only stall, but the job's earlier runs still show how often it runs.
        let observed = self.observed.widened(JOB_MS * 10, 0);
        let runs: Vec<&JobRun> =
            job.runs.iter().filter(|run| time(run).overlaps(observed)).collect();
        let seen = runs.iter().filter(|run| time(run).overlaps(self.observed)).count();
        let matches: Vec<(&JobRun, i64)> = (self.episodes.iter())
            .filter_map(|episode| {
                let started = runs.partition_point(|run| run.from_ms <= episode.from_ms + 2000);
                let run = *runs.get(started.checked_sub(1)?)?;
                (time(run).to_ms >= episode.from_ms).then(|| (run, episode.from_ms - run.from_ms))
            })
            .collect();
        let running_ms: i64 = runs.iter().map(|run| time(run).shared_ms(observed)).sum();
        let compared = if matches.len() < MIN_RECURRENCES { runs.len() } else { seen };
        let is_suspect = matches.len() * 100 >= self.episodes.len() * MIN_PERCENT
            && matches.len() * 2 >= compared
            && running_ms * 3 <= observed.length_ms();
        let quote = &matches.last().filter(|_| is_suspect)?.0.quote;
        let suspect = Suspect {
            name: job.name.clone(),
            rivals: Vec::new(),
            activity: Activity::Ran,
            hits: matches.len(),
            quote,
        };
        Some((suspect, median(matches.iter().map(|(_, delay)| delay.abs()))?))
    }
}

/// Returns the index of the first episode that overlaps a span.
fn episode_at(episodes: &[Span], span: Span) -> Option<usize> {
    let first = episodes.partition_point(|episode| episode.to_ms <= span.from_ms);
    episodes.get(first).is_some_and(|episode| episode.overlaps(span)).then_some(first)
}

/// Returns the unit or pod of a program, unless all kinds of programs run in that unit.
fn name_of(user: &User) -> &Untrusted {
    const SHARED: [&str; 6] = ["cron", "atd.", "ssh", "session-", "user@", "init."];
    let is_specific = |unit: &&Untrusted| !SHARED.iter().any(|start| unit.raw().starts_with(start));
    user.unit.as_ref().filter(is_specific).unwrap_or(&user.program)
}
