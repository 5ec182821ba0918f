//! An etcd under systemd, Docker or Podman: its state, its last end, and its host's log lines.

use jiff::{SignedDuration, Timestamp};

use crate::{
    bundle::Quote,
    catalog::{MessageId, msg, runs_etcd},
    facts::{
        Facts, MemberIndex, MemberLog,
        instance::{Directive, Exit, Instance, Supervisor, Unit},
    },
    parse::logbook::{Mark, Sighting},
    state::age::is_silent_for,
    text::Untrusted,
};

/// A restarted etcd that has run for this long is taken to stay up. It is systemd's default
/// timeout for a start (`DefaultTimeoutStartSec`).
const MIN_TIME_UP: SignedDuration = SignedDuration::from_secs(90);

/// An instance with the rest of the evidence.
#[derive(Clone, Copy)]
pub(in crate::rules) struct Service<'f> {
    pub(super) facts: &'f Facts,
    pub(in crate::rules) instance: &'f Instance,
}

/// Whether a path is a folder or lies below it.
pub(in crate::rules) fn is_within(path: &str, folder: &str) -> bool {
    let rest = path.strip_prefix(folder.trim_end_matches('/')).filter(|_| folder.starts_with('/'));
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// Returns the last directive of one of these names that is in force and not switched off.
pub(super) fn last_of<'u>(unit: &'u Unit, names: &[&str]) -> Option<&'u Directive> {
    const OFF: [&str; 6] = ["", "no", "false", "off", "0", "infinity"];
    let last = names.iter().filter_map(|name| unit.directive(name));
    let on: Vec<&Directive> = last.filter(|it| !OFF.contains(&it.value.raw())).collect();
    unit.directives.iter().rfind(|it| on.iter().any(|other| std::ptr::eq(*it, *other)))
}

impl<'f> Service<'f> {
    pub(in crate::rules) fn all(facts: &'f Facts) -> impl Iterator<Item = Self> {
        let services = facts.instances.iter().map(move |instance| Self { facts, instance });
        // A unit that belongs to no member says nothing about a cluster that serves.
        services.filter(move |it| it.instance.member.is_some() || !facts.is_served())
    }

    /// Returns the services of some members, or that of a paste which names no member.
    pub(in crate::rules) fn of(facts: &'f Facts, members: &[MemberIndex]) -> Vec<Self> {
        Self::all(facts).filter(|service| service.is_among(members)).collect()
    }

    pub(super) fn is_among(&self, members: &[MemberIndex]) -> bool {
        match self.instance.member {
            Some(at) => members.contains(&at),
            None => members.is_empty() && self.facts.instances.len() == 1,
        }
    }

    /// Returns the unit that starts etcd.
    pub(super) fn unit(&self) -> Option<&'f Unit> {
        match self.instance.supervisor? {
            Supervisor::Systemd | Supervisor::K3s | Supervisor::Rke2 => self.instance.unit.as_ref(),
            Supervisor::Kubelet | Supervisor::Docker | Supervisor::Podman => None,
        }
    }

    pub(super) fn is_healthy(&self) -> bool {
        self.instance.member.is_some_and(|at| self.facts.healthy_answer(at).is_some())
    }

    pub(super) fn has_process(&self) -> bool {
        self.instance.member.is_some_and(|at| self.facts.is_running(at))
    }

    /// Whether neither the unit nor anything else runs a working etcd.
    pub(super) fn is_down(&self) -> bool {
        let is_stopped = match self.unit() {
            Some(unit) => unit.value("ActiveState").is_some() && !unit.is_active(),
            None => !self.has_process(),
        };
        is_stopped && !self.is_healthy()
    }

    /// Returns the data directory of the next start, if its path is absolute.
    pub(super) fn data_dir(&self) -> Option<&'f str> {
        let path = self.instance.next_start.value("data-dir").map(Untrusted::raw);
        path.filter(|path| path.starts_with('/'))
    }

    /// Whether the next start uses the folder of the last one, and that folder has data.
    pub(super) fn finds_its_data(&self) -> bool {
        let Some(at) = self.instance.member else { return false };
        // Data in the bare folder of a missing disk is left over from an earlier mistake.
        if self.facts.data_place(at).is_some_and(|place| place.missing_mount.is_some()) {
            return false;
        }
        let has_data = self.facts.listings_of(at).any(|listing| listing.data_dir().is_some());
        has_data && self.data_dir().is_some() && self.facts.host_data_dir_of(at).is_some()
    }

    pub(super) fn logs(&self) -> Vec<&'f MemberLog> {
        let Instance { member, host, .. } = self.instance;
        let is_own = |log: &&MemberLog| match log.member {
            Some(_) => log.member == *member,
            None => log.writer.host == *host,
        };
        self.facts.logs.iter().filter(|log| !log.is_prose).filter(is_own).collect()
    }

    /// Returns the newest lines of these messages, unless they are about another unit.
    pub(super) fn sighting(&self, ids: &[MessageId]) -> Option<&'f Sighting> {
        let all = self.logs().into_iter().flat_map(|log| log.log.sightings());
        let is_other = |name: &Untrusted| name.raw().contains(".service") && !runs_etcd(name.raw());
        all.filter(|it| ids.contains(&it.message.id) && !it.peer.as_ref().is_some_and(is_other))
            .reduce(|a, b| if a.last.is_before(&b.last) { b } else { a })
    }

    /// Returns the time at which etcd last became ready, unless its log level hides that.
    pub(super) fn last_ready(&self) -> Option<Timestamp> {
        let level = self.instance.next_start.value("log-level");
        let is_logged = level.is_none_or(|it| matches!(it.raw(), "info" | "debug"));
        let ready = self.sighting(&[msg::SERVING_READY, msg::SERVING_PUBLISHED]);
        ready.filter(|_| is_logged)?.last.when?.instant()
    }

    /// Whether etcd has not become ready since a line.
    pub(super) fn is_current(&self, line: &Mark) -> bool {
        let ready = self.sighting(&[msg::SERVING_READY, msg::SERVING_PUBLISHED]);
        ready.is_none_or(|ready| !line.is_before(&ready.last))
    }

    /// Returns the newest line with one of these errors since etcd was last ready.
    pub(super) fn error(&self, errors: &[&str]) -> Option<&'f Mark> {
        let has = |text: &Untrusted| errors.iter().any(|error| text.raw().contains(error));
        let mut lines = Vec::new();
        for log in self.logs() {
            let known = log.log.sightings();
            let known = known.filter(|it| has(it.last.quote.excerpt()) || it.error.iter().any(has));
            lines.extend(known.map(|it| &it.last));
            let others = log.log.sightings().map(|it| &it.first).chain(&log.log.unknown);
            lines.extend(others.filter(|it| has(it.quote.excerpt())));
        }
        Mark::latest(lines).filter(|line| self.is_current(line))
    }

    /// Whether the unit has failed without a fatal line of etcd. journald does not attribute the
    /// lines of a process to its unit if the process is gone before they are read.
    pub(super) fn fails_silently(&self) -> bool {
        let mut all = self.logs().into_iter().flat_map(|log| log.log.sightings());
        let is_own_end = |it: &Sighting| {
            it.message.fatal
                && it.message.id != msg::SYSTEMD_SPAWN_FAILED
                && self.is_current(&it.last)
        };
        self.is_down() && self.exit().is_some() && !all.any(is_own_end)
    }

    /// Returns the journal's line about the last run, while systemd restarts etcd or has given up.
    /// The unit's properties then no longer describe that run.
    fn line_of_loop(&self, ids: &[MessageId]) -> Option<&'f Mark> {
        // A process that could not be set up is no turn of a loop in which etcd gets to serve.
        let holds = |seen: &&Sighting| {
            seen.message.id != msg::SYSTEMD_SPAWN_FAILED || self.is_current(&seen.last)
        };
        let (unit, line) = (self.unit()?, &self.sighting(ids).filter(holds)?.last);
        let is_restarted = unit.number("NRestarts").is_none_or(|it| it.value > 0)
            && matches!(unit.value("ActiveState"), Some("active" | "activating" | "deactivating"));
        let is_old = self.logs().iter().any(|it| is_silent_for(self.facts, it, line, MIN_TIME_UP));
        (is_restarted && !is_old || unit.start_limit_hit().is_some()).then_some(line)
    }

    /// Returns the line which shows that the last run had this `Result=`.
    pub(super) fn result(&self, result: &str) -> Option<&'f Quote> {
        self.unit()?.shows("Result", result).or_else(|| {
            let line = &self.line_of_loop(&[msg::SYSTEMD_FAILED])?.quote;
            line.excerpt().raw().contains(&format!("'{result}'")).then_some(line)
        })
    }

    /// Returns the end of the main process, if the last run failed by it.
    pub(super) fn exit(&self) -> Option<(Exit, &'f Quote)> {
        let unit = self.unit()?;
        // `ExecMainStatus` outlasts the run that it describes.
        if matches!(unit.value("Result"), Some("exit-code" | "signal" | "core-dump" | "oom-kill")) {
            return Some((unit.main_exit()?.value, &unit.property("ExecMainStatus")?.quote));
        }
        let line = self.line_of_loop(&[
            msg::SYSTEMD_MAIN_EXITED,
            msg::SYSTEMD_MAIN_KILLED,
            msg::SYSTEMD_MAIN_SIGKILL,
            msg::SYSTEMD_SPAWN_FAILED,
        ])?;
        let (before, status) = line.quote.excerpt().raw().rsplit_once(", status=")?;
        let number = status.split('/').next()?.parse().ok()?;
        let exit =
            if before.ends_with("exited") { Exit::Status(number) } else { Exit::Signal(number) };
        Some((exit, &line.quote))
    }

    /// Returns the line which shows that this signal ended the last run.
    pub(super) fn killed_by(&self, signal: u32) -> Option<&'f Quote> {
        self.exit().filter(|(exit, _)| *exit == Exit::Signal(signal)).map(|(_, line)| line)
    }
}
