//! Finds the boots of the hosts, and the runs of their jobs.

use std::collections::BTreeSet;

use jiff::SignedDuration;

use super::{Detail, Happening, Who, happening::joined, spans::Spans, trace::of_slice};
use crate::{
    diagnosis::{History, Importance, StoryKind},
    facts::{Facts, clocks::Clocks},
    parse::logbook::events::EventKind,
    recording::format::Note,
};

/// The units of a boot start within this time: systemd's `DefaultTimeoutStartSec`.
const ONE_BOOT: SignedDuration = SignedDuration::from_secs(90);

/// Copies of one line differ by less than this, if one of them has only whole seconds.
const ONE_LINE: SignedDuration = SignedDuration::from_secs(1);

pub(super) fn happenings(
    facts: &Facts,
    clocks: &Clocks,
    history: Option<&History>,
) -> Vec<Happening> {
    let mut all = boots(facts, clocks);
    let shutdowns = logged(EventKind::Shutdown, StoryKind::Reboot, facts, clocks);
    all.extend(shutdowns.into_iter().map(|it| it.with(Detail::Shutdown)));
    // The units that run at a boot or a shutdown are setup, not jobs.
    let boots = Spans::by_member(&all, |_| true);
    let mut jobs = logged(EventKind::JobStarted, StoryKind::Job, facts, clocks);
    jobs.retain(|job| boots.get(&job.who).is_none_or(|own| !own.are_near(job.from, ONE_BOOT)));
    jobs.extend(logged(EventKind::CronJob, StoryKind::Job, facts, clocks));
    jobs.extend(collected_jobs(facts, clocks));
    let patterns = history.into_iter().flat_map(|history| &history.patterns);
    for suspect in patterns.flat_map(|pattern| &pattern.suspect) {
        let name = Detail::Name(suspect.name.clone());
        let own = jobs.iter_mut().filter(|job| job.detail == name);
        own.for_each(|job| job.importance = Importance::Trouble);
    }
    all.extend(joined(jobs, ONE_LINE, u64::max));
    all
}

/// Removes the runs of services that no timer is known to start, unless trouble began with them.
pub(super) fn drop_daemons(all: &mut Vec<Happening>, facts: &Facts) {
    let timers = facts.jobs.iter().flat_map(|host| &host.timer_runs);
    let scheduled: BTreeSet<&str> = timers.map(|(name, _)| name.raw()).collect();
    all.retain(|it| match (it.kind, it.importance, &it.detail) {
        (StoryKind::Job, Importance::Routine, Detail::Name(name)) => {
            !name.raw().ends_with(".service") || scheduled.contains(name.raw())
        }
        _ => true,
    });
}

/// Returns the events of one kind in the journals of the hosts that run etcd or its clients.
fn logged(wanted: EventKind, kind: StoryKind, facts: &Facts, clocks: &Clocks) -> Vec<Happening> {
    let mut all = Vec::new();
    for event in facts.events.iter().filter(|event| event.kind == wanted) {
        let (host, slices) = (event.writer.host.as_ref(), event.activity.slices());
        let Some(path) = slices.first().map(|it| it.first.citation.path()) else { continue };
        let who = Who::of(None, host, facts);
        let has_log = || facts.logs.iter().any(|log| log.writer.host.as_ref() == host);
        if matches!(who, Who::Member(_)) || has_log() {
            let clock = clocks.of_writer(path, &event.writer);
            let name = || event.name.clone().map_or(Detail::None, Detail::Name);
            all.extend(slices.iter().map(|slice| of_slice(kind, &who, slice, clock).with(name())));
        }
    }
    joined(all, ONE_LINE, u64::max)
}

/// Returns the boots, each from the source that dates it best.
fn boots(facts: &Facts, clocks: &Clocks) -> Vec<Happening> {
    let (mut by_units, mut by_recorders) = (Vec::new(), Vec::new());
    for host in &facts.jobs {
        let who = Who::of(host.member, host.host.as_ref(), facts);
        by_units.extend(host.boots.iter().map(|(at_ms, line)| {
            let at = clocks.of_member(host.member).place_ms(*at_ms);
            Happening::at(StoryKind::Reboot, who.clone(), at, line.citation())
        }));
    }
    for series in &facts.series {
        let who = Who::of(series.member, Some(&series.host), facts);
        let notes = series.notes.iter().filter(|(note, _)| note.what == Note::REBOOTED);
        by_recorders.extend(notes.map(|(note, line)| {
            let at = clocks.of_series(series).place_ms(note.at_ms);
            Happening::at(StoryKind::Reboot, who.clone(), at, line.citation())
        }));
    }
    let by_journals = |kind| logged(kind, StoryKind::Reboot, facts, clocks);
    let sources = [
        (by_journals(EventKind::Boot), Detail::None),
        (joined(by_units, ONE_LINE, u64::max), Detail::None),
        (by_journals(EventKind::FirstLineAfterBoot), Detail::AfterBoot),
        (by_recorders, Detail::AfterBoot),
        (by_journals(EventKind::LastLineBeforeBoot), Detail::BeforeBoot),
    ];
    let mut all = Vec::new();
    for (mut boots, detail) in sources {
        let known = Spans::by_member(&all, |_| true);
        boots.retain(|it| known.get(&it.who).is_none_or(|own| !own.are_near(it.from, ONE_BOOT)));
        all.extend(boots.into_iter().map(|boot| boot.with(detail.clone())));
    }
    // The journal of each unit has its own first line after a boot.
    let marks = all.extract_if(.., |boot| boot.detail != Detail::None).collect();
    let marks = joined(marks, ONE_BOOT, u64::max).into_iter();
    all.extend(marks.map(|boot| Happening { until: boot.from, ..boot }));
    all
}

fn collected_jobs(facts: &Facts, clocks: &Clocks) -> Vec<Happening> {
    let mut all = Vec::new();
    for host in &facts.jobs {
        let who = Who::of(host.member, host.host.as_ref(), facts);
        let clock = clocks.of_member(host.member);
        let boots: Spans =
            host.boots.iter().map(|(ms, _)| clock.place_ms(*ms)).map(|at| (at, at)).collect();
        let of_timers = host.timer_runs.iter().map(|(name, run)| (name, run));
        let of_timers =
            of_timers.filter(|(_, run)| boots.are_near(clock.place_ms(run.from_ms), ONE_BOOT));
        let logged =
            host.jobs.iter().flat_map(|job| job.runs.iter().map(move |run| (&job.name, run)));
        all.extend(logged.chain(of_timers).map(|(name, run)| {
            let from = clock.place_ms(run.from_ms);
            Happening {
                until: run.to_ms.map_or(from, |to_ms| clock.place_ms(to_ms).max(from)),
                detail: Detail::Name(name.clone()),
                ..Happening::at(StoryKind::Job, who.clone(), from, run.quote.citation())
            }
        }));
    }
    all
}
