//! Times the events around etcd: boots, systemd's actions, jobs, and the errors of clients. They are
//! not in the catalogue of messages, so the timeline tells them and no verdict rests on them.

mod wording;

use std::collections::{BTreeMap, BTreeSet};

pub(in crate::parse) use wording::{CLIENT_RETRY, WORDS_OF_CLIENTS, host_event, may_report_event};

use super::{CurrentLine, Logbook, ParsedLine, Writer, activity::Activity, writer::confirm_keys};
use crate::{
    bundle::Line,
    catalog::{MessageId, msg},
    parse::log::{LogLine, When},
    text::Untrusted,
};

/// Maximum number of distinct events per text. Jobs count apart, so that they displace no others.
const MAX_EVENTS: usize = 512;

/// The kind of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum EventKind {
    /// The kernel's first line.
    Boot,
    /// The first line after journalctl's mark of a boot. In one unit's journal it may be much later.
    FirstLineAfterBoot,
    /// The last line before such a mark, in a journal that has its newest line first.
    LastLineBeforeBoot,
    /// The host begins to reboot or to power off.
    Shutdown,
    /// systemd begins to start etcd's unit.
    UnitStarting,
    /// systemd regards etcd's unit as started.
    UnitStarted,
    /// systemd begins to stop etcd's unit on request.
    UnitStopping,
    /// etcd's unit has stopped. systemd also logs this before it restarts a crashed one.
    UnitStopped,
    /// cron runs a command.
    CronJob,
    /// systemd starts a service that runs to an end, as those of timers do.
    JobStarted,
    /// Such a service has finished.
    JobFinished,
    /// A client reports that it failed at etcd.
    ClientError,
    /// The first event of a text that was dropped, because the text has too many distinct ones.
    FirstDropped,
}

/// All lines of one writer that report one event.
#[derive(Clone, Debug)]
pub struct Event {
    /// The host and the program.
    pub writer: Writer,
    /// The kind of the event.
    pub kind: EventKind,
    /// The unit or the job. Older releases of systemd print a unit's description instead.
    pub name: Option<Untrusted>,
    /// The lines; there is at least one.
    pub activity: Activity,
}

/// The events of one text.
#[derive(Clone, Debug, Default)]
pub(super) struct Events {
    activities: BTreeMap<(Writer, EventKind, Option<Untrusted>), Activity>,
    /// The number of activities that are about jobs.
    jobs: usize,
    /// The position of the line behind journalctl's last mark of a boot.
    after_boot: Option<u64>,
    is_newest_first: bool,
    has_dropped: bool,
}

impl Events {
    pub(super) fn activities(&mut self) -> impl Iterator<Item = &mut Activity> {
        self.activities.values_mut()
    }

    pub(super) fn confirm_labels(&mut self, is_host: &dyn Fn(&Untrusted) -> bool) {
        confirm_keys(&mut self.activities, |(writer, ..)| writer, is_host);
    }

    /// Corrects the order for a newest-first text.
    pub(super) fn reverse(&mut self) {
        self.is_newest_first = true;
        self.activities().for_each(Activity::reverse);
    }

    /// Records the events of a fully parsed line. `message` is its match in the catalogue.
    pub(super) fn line(
        &mut self,
        writer: &Writer,
        read: &LogLine<'_>,
        message: Option<MessageId>,
        line: &ParsedLine<'_>,
    ) {
        let Some(when) = line.when() else { return };
        if self.after_boot == Some(line.line.number()) {
            self.add(writer, (EventKind::FirstLineAfterBoot, None), (when, 1), line);
        }
        // A sighting times its own lines, but that of retries mixes outages with routine errors.
        let is_timed = message.is_some_and(|id| id != msg::CLIENT_RETRY_FAILED);
        if wording::is_unserved_request(read) {
            self.add(writer, (EventKind::ClientError, None), (when, read.repeats), line);
        } else if !is_timed && let Some(event) = wording::event_of(writer, read) {
            self.add(writer, event, (when, read.repeats), line);
        }
    }

    fn add(
        &mut self,
        writer: &Writer,
        (kind, name): (EventKind, Option<&str>),
        (when, count): (When, u64),
        line: &dyn CurrentLine,
    ) {
        use EventKind::{CronJob, JobFinished, JobStarted};
        let key = (writer.clone(), kind, name.map(Untrusted::from));
        if let Some(activity) = self.activities.get_mut(&key) {
            return activity.note(when, count, line);
        }
        let is_job = matches!(kind, CronJob | JobStarted | JobFinished);
        let kept = if is_job { self.jobs } else { self.activities.len() - self.jobs };
        if kept < MAX_EVENTS {
            self.jobs += usize::from(is_job);
            self.activities.entry(key).or_default().note(when, count, line);
        } else if !self.has_dropped {
            self.has_dropped = true;
            let key = (key.0, EventKind::FirstDropped, None);
            self.activities.entry(key).or_default().note(when, count, line);
        }
    }
}

impl Logbook {
    /// Removes and returns the events.
    pub fn take_events(&mut self) -> Vec<Event> {
        let Events { activities, is_newest_first, .. } = std::mem::take(&mut self.events);
        let ends = activities.keys().filter(|(_, kind, _)| *kind == EventKind::JobFinished);
        let finished: BTreeSet<_> = ends.map(|(.., name)| name.clone()).collect();
        let events = activities.into_iter().filter_map(|((writer, kind, name), activity)| {
            let kind = match kind {
                // systemd starts daemons with the same words.
                EventKind::JobStarted if !finished.contains(&name) => return None,
                EventKind::FirstLineAfterBoot if is_newest_first => EventKind::LastLineBeforeBoot,
                kind => kind,
            };
            Some(Event { writer, kind, name, activity })
        });
        events.collect()
    }

    /// Records one of journalctl's own notes. Those that mark a boot have no date.
    pub(in crate::parse) fn note_remark(&mut self, line: Line<'_>) {
        let begins = |mark: &&str| line.text().trim_start().starts_with(*mark);
        let is_boot = ["-- Reboot ", "-- Boot "].iter().any(begins);
        self.events.after_boot = is_boot.then(|| line.number().saturating_add(1));
    }

    /// Records a line of etcd's client library that belongs to no log.
    pub(in crate::parse) fn note_client_line(&mut self, line: Line<'_>, host: Option<&Untrusted>) {
        let Some(read) = LogLine::read(line.text()) else { return };
        let parsed = ParsedLine { line, stamp: read.stamp.as_ref() };
        self.events.line(&Writer::from_line(&read, host), &read, None, &parsed);
    }

    /// Records the event of a line on the fast path that matches no known message.
    pub(in crate::parse) fn note_repeated_event(
        &mut self,
        writer: &Writer,
        read: &LogLine<'_>,
        when: impl FnOnce() -> Option<When>,
        line: &dyn CurrentLine,
    ) {
        if let Some(event) = wording::event_of(writer, read)
            && let Some(when) = when()
        {
            self.events.add(writer, event, (when, 1), line);
        }
    }
}
