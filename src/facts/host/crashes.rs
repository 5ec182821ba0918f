//! Detects exits that etcd did not log, because it was killed or its host failed. The next start
//! reveals them.

use jiff::SignedDuration;

use crate::{
    catalog::{MessageId, messages::Class, msg},
    facts::{Facts, MemberIndex, MemberLog},
    parse::{
        log::When,
        logbook::{Mark, Sighting},
    },
};

/// A member that exited without logging a reason and was restarted.
#[derive(Clone, Debug)]
pub struct Crash<'a> {
    /// The member.
    pub member: MemberIndex,
    /// Its log.
    pub log: &'a MemberLog,
    /// The start.
    pub start: &'a Mark,
}

/// The messages logged once per start: by zap, and by older releases.
const STARTS: &[MessageId] = &[msg::START_SERVER, msg::START_VERSION];

impl Facts {
    /// Yields the last start of each member that served before and logged no reason for its exit.
    pub fn crashes(&self) -> impl Iterator<Item = Crash<'_>> {
        self.logs.iter().filter_map(|log| {
            Some(Crash { member: log.member?, log, start: start_after_crash(log)? })
        })
    }
}

/// How long before the collection a restart is still relevant.
const RECENT_RESTART_WINDOW: SignedDuration = SignedDuration::from_mins(10);

impl Facts {
    /// Returns the last start, if every member was stopped by a signal and restarted shortly before
    /// the collection.
    pub fn restart_of_all(&self) -> Option<&Mark> {
        let again = |at: MemberIndex| {
            let own = || {
                self.logs
                    .iter()
                    .filter(move |log| log.member == Some(at))
                    .flat_map(|log| log.log.sightings())
            };
            let stop =
                Mark::latest(own().filter(|s| s.message.id == msg::STOP_SIGNAL).map(|s| &s.last))?;
            let start =
                Mark::latest(own().filter(|s| STARTS.contains(&s.message.id)).map(|s| &s.last))?;
            stop.is_before(start).then_some(start)
        };
        let starts: Option<Vec<&Mark>> = self.expected().map(again).collect();
        let last = Mark::latest(starts.filter(|starts| starts.len() > 1)?)?;
        let (end, _) = self.collected.as_ref()?;
        last.when
            .and_then(|when| end.difference(&when))
            .is_some_and(|since| since.abs() <= RECENT_RESTART_WINDOW)
            .then_some(last)
    }
}

fn start_after_crash(log: &MemberLog) -> Option<&Mark> {
    if log.is_prose || !log.shows_runs_of_one_etcd() {
        return None;
    }
    let sightings = || log.log.sightings();
    let started = STARTS.iter().find_map(|id| sightings().find(|s| s.message.id == *id))?;
    let mut starts = started.pace.recent().rev().map(|beat| beat.when);
    let (last, before) = (starts.next()?, starts.next()?);
    let is_after = |mark: &Mark, when: &When| {
        mark.when.and_then(|of| of.difference(when)).is_some_and(|gap| gap.is_positive())
    };
    let has_served = |s: &Sighting| {
        s.message.class == Class::Serving && !is_after(&s.first, &last) && is_after(&s.last, &last)
    };
    let ends = |s: &Sighting| s.message.class == Class::Stop || s.message.fatal;
    let has_logged_exit = sightings()
        .filter(|s| ends(s))
        .map(|s| &s.last)
        .chain(&log.log.unknown)
        .any(|mark| is_after(mark, &before));
    (sightings().any(has_served) && !has_logged_exit).then_some(&started.last)
}
