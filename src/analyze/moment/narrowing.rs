//! Gathers the facts of a window. Answers, metrics, files and the state of hosts count only if they
//! were collected in it. Names, zones and the platform come from the whole evidence.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;

use crate::{
    catalog::msg,
    diagnosis::axis::Window,
    facts::{
        Facts, FactsBuilder, HostJobs, MemberIndex, Series,
        clocks::Clocks,
        times::{Text, is_below},
    },
    parse::{
        api_server::ApiServerFile,
        config::cmdline::Origin,
        extract::{Extract, Passage},
        log::When,
        logbook::{Log, Writer},
        series::{Job, JobRun, Step},
    },
    state::members::voters,
    text::Untrusted,
};

/// A window of evidence that was read as a whole before.
#[derive(Clone, Copy)]
pub(in crate::analyze) struct Narrowing<'a> {
    /// The facts of the whole evidence.
    pub(super) whole: &'a Facts,
    pub(super) clocks: &'a Clocks,
    pub(super) window: Window,
}

/// The logs of the whole evidence, by their cited path.
type LogsByPath<'a> = BTreeMap<&'a str, Vec<(&'a Writer, &'a Log)>>;

impl Narrowing<'_> {
    /// Gathers the facts from texts whose logs were read with a filter of time.
    pub(in crate::analyze) fn gather(&self, mut texts: Vec<Text>) -> Facts {
        let mut logs = LogsByPath::new();
        for known in &self.whole.logs {
            if let Some(path) = path_of(&known.log) {
                logs.entry(path).or_default().push((&known.writer, &known.log));
            }
        }
        let collections = self.collections_within(&texts);
        for (path, _, extract) in &mut texts {
            if !collections.iter().any(|folder| folder.is_empty() || is_below(path, folder)) {
                **extract = only_logs(std::mem::take(&mut **extract));
            }
            extract.history = None;
            extract.logbook.reclaim_activities();
            extract.logbook.retain(|writer, log| identify(writer, log, &logs).is_some());
        }
        let mut facts = FactsBuilder::gather_knowing(texts, &self.whole.members);
        facts.platform.clone_from(&self.whole.platform);
        facts.foreign_logs.clone_from(&self.whole.foreign_logs);
        // The alarms are those of the end.
        facts.separate_clusters.clone_from(&self.whole.separate_clusters);
        facts.separate_clusters.iter_mut().for_each(|cluster| cluster.alarms.clear());
        facts.series = self.whole.series.iter().filter_map(|it| self.series(it, &facts)).collect();
        facts.jobs = self.whole.jobs.iter().map(|jobs| self.jobs(jobs, &facts)).collect();
        if !self.has_later_change_of_members() {
            self.take_membership(&mut facts);
        }
        let clocks = self.clocks.narrowed(self.window, |at| self.member_in(&facts, Some(at)));
        Facts { clocks_of_window: Some(clocks), ..facts }
    }

    /// Returns the folders of the collections that began and ended in the window.
    fn collections_within(&self, texts: &[Text]) -> Vec<String> {
        let clock = self.clocks.of_member(None);
        let folders = texts.iter().filter_map(|(path, _, extract)| {
            let planned = extract.planned.iter().flat_map(|planned| &planned.commands);
            let times = planned.chain(&extract.commands).filter_map(|row| {
                let began = clock.place(row.started.as_ref()?.0);
                Some([began, began.checked_add(row.took.unwrap_or_default()).ok()?])
            });
            let ran = Window::enclosing(times.flatten())?;
            let folder = path.rsplit_once('/').map_or("", |(folder, _)| folder);
            (self.window.contains(ran.since) && self.window.contains(ran.until)).then_some(folder)
        });
        folders.map(str::to_owned).collect()
    }

    /// Returns the index in `facts` of a member of the whole evidence.
    fn member_in(&self, facts: &Facts, at: Option<MemberIndex>) -> Option<MemberIndex> {
        facts.same_member(self.whole.member(at?)?)
    }

    fn series(&self, whole: &Series, facts: &Facts) -> Option<Series> {
        let clock = self.clocks.of_series(whole);
        let is_within = |at_ms: i64| self.window.contains(clock.place_ms(at_ms));
        let steps: Vec<Step> =
            whole.steps.iter().filter(|step| is_within(step.interval.to_ms())).cloned().collect();
        (!steps.is_empty()).then(|| Series {
            member: self.member_in(facts, whole.member),
            host: whole.host.clone(),
            device: whole.device.clone(),
            steps,
            notes: whole.notes.iter().filter(|(note, _)| is_within(note.at_ms)).cloned().collect(),
            ..*whole
        })
    }

    /// Earlier runs stay, because they show whether a job is too frequent to be suspected.
    fn jobs(&self, whole: &HostJobs, facts: &Facts) -> HostJobs {
        let clock = self.clocks.of_member(whole.member);
        let has_begun = |run: &&JobRun| clock.place_ms(run.from_ms) <= self.window.until;
        let jobs = whole.jobs.iter().map(|job| Job {
            name: job.name.clone(),
            runs: job.runs.iter().filter(has_begun).cloned().collect(),
            ..*job
        });
        HostJobs {
            member: self.member_in(facts, whole.member),
            host: whole.host.clone(),
            jobs: jobs.filter(|job| !job.runs.is_empty()).collect(),
            timer_runs: whole
                .timer_runs
                .iter()
                .filter(|(_, run)| has_begun(&run))
                .cloned()
                .collect(),
            boots: whole
                .boots
                .iter()
                .filter(|(at_ms, _)| clock.place_ms(*at_ms) <= self.window.until)
                .cloned()
                .collect(),
        }
    }

    fn has_later_change_of_members(&self) -> bool {
        let is_later = |at: Timestamp| at > self.window.until;
        let changes = [msg::MEMBER_ADDED, msg::MEMBER_REMOVED, msg::MEMBER_FORCED_RESTART];
        changes.into_iter().flat_map(|id| self.whole.sightings(id)).any(|(log, seen)| {
            seen.last.when.map(|when| self.clocks.of_log(log).place(when)).is_none_or(is_later)
        })
    }

    /// Takes from the whole evidence the ids by which peers know the members, and the voters if the
    /// logs begin after the members' starts.
    fn take_membership(&self, facts: &mut Facts) {
        for known in self.whole.members.iter().filter(|it| it.expected) {
            if let Some(member) = facts.same_member(known).and_then(|at| facts.members.get_mut(at))
            {
                member.id = known.id.or(member.id);
            }
        }
        let has_unmatched = self.whole.members.iter().any(|it| !it.possible_matches.is_empty());
        if facts.voters().is_some() || has_unmatched {
            return;
        }
        for voter in voters(self.whole) {
            let at = self.member_in(facts, Some(voter));
            if let Some(member) = at.and_then(|at| facts.members.get_mut(at)) {
                member.expected = true;
            }
        }
        facts.is_membership_inferred = self.whole.is_membership_inferred;
    }
}

/// Returns the path by which a log is cited.
pub(super) fn path_of(log: &Log) -> Option<&str> {
    Some(log.first.as_ref()?.quote.citation().path())
}

/// Gives a log the host, name and zone that it has in the whole evidence. Returns `None` if it was left
/// out there, as a copy or as the log of another cluster.
fn identify(writer: &mut Writer, log: &mut Log, whole: &LogsByPath<'_>) -> Option<()> {
    let is_same = |other: &Writer| {
        let has_name = |name| other.host_or_label() == Some(name);
        other.process == writer.process && writer.host_or_label().is_none_or(has_name)
    };
    let (other, known) = whole.get(path_of(log)?)?.iter().find(|(other, _)| is_same(other))?;
    // The lines that confirm a label may lie outside the window.
    if writer.label.is_some() && writer.host.is_none() {
        writer.host.clone_from(&other.host);
    }
    let complete = |own: &mut BTreeSet<Untrusted>, all: &BTreeSet<Untrusted>| {
        if own.is_empty() && all.len() == 1 {
            own.clone_from(all);
        }
    };
    complete(&mut log.names, &known.names);
    complete(&mut log.ids, &known.ids);
    complete(&mut log.peer_urls, &known.peer_urls);
    let zone = |of: &Log| of.first.as_ref()?.when.as_ref().and_then(When::offset);
    if let (None, Some(zone)) = (zone(log), zone(known)) {
        log.assume_zone(zone);
    }
    Some(())
}

/// Keeps the parts of a text that went through the filter of time. All others are dropped, so a new
/// kind of evidence cannot pass for the state in the window.
fn only_logs(extract: Extract) -> Extract {
    let logged_flags = extract.passages.into_iter().filter_map(|mut passage| {
        passage.flags.retain(|flags| flags.value.origin == Origin::Log);
        let Passage { host, flags, .. } = passage;
        (!flags.is_empty()).then(|| Passage { host, flags, ..Passage::default() })
    });
    let lines = extract.logbook.logs().map(|(_, log)| log.lines).sum();
    Extract {
        passages: logged_flags.collect(),
        guessed_hosts: extract.guessed_hosts,
        is_about_other_programs: extract.is_about_other_programs,
        logbook: extract.logbook,
        patroni: extract.patroni,
        api_server: extract.api_server.filter(|file| matches!(**file, ApiServerFile::Log(_))),
        lines,
        understood: lines,
        ..Extract::default()
    }
}
