//! Holds each row against the truth.

use super::{Known, Row, Span, TOLERANCE_MS, meet, traces::ANY_LINE};
use crate::trials::injections::Action;

/// Peers report a member as lost until their next probe or read timeout: 5 s in etcd's rafthttp.
const RECONNECTION_MS: u64 = 5000;

/// Kinds whose rows count events, where others count log lines.
const COUNTED: [&str; 10] = [
    "reboot",
    "stop",
    "crash",
    "start",
    "restart",
    "member-added",
    "member-removed",
    "defragmentation",
    "election",
    "leader-move",
];

fn require(holds: bool, otherwise: &str) -> Result<(), String> {
    if holds { Ok(()) } else { Err(otherwise.to_owned()) }
}

impl Known<'_> {
    /// Fails with the reason if the truth contradicts a row.
    pub(super) fn check(&self, row: &Row) -> Result<(), String> {
        let all: Vec<String> = self.injections.names.values().cloned().collect();
        for name in row.members.iter().chain(&row.peers) {
            require(all.contains(name), &format!("no member is called {name}"))?;
        }
        let (mut occasions, is_about_anyone) = (Vec::new(), row.members.is_empty());
        for member in if is_about_anyone { &all } else { &row.members } {
            let mut own = self.occasions(row, member)?;
            own.retain(|span| meet(*span, (row.from_ms, row.to_ms)));
            require(is_about_anyone || !own.is_empty(), &format!("not so on {member}"))?;
            occasions.extend(own);
        }
        let happened_at = |at: u64| occasions.iter().any(|span| meet(*span, (at, at)));
        require(happened_at(row.from_ms), "it did not begin then")?;
        if row.kind == "no-leader" {
            return require(!self.takes_writes_during(row), "a write succeeded meanwhile");
        }
        require(row.kind == "job" || happened_at(row.to_ms), "it did not end then")?;
        let is_counted = COUNTED.contains(&row.kind.as_str());
        require(!is_counted || row.count <= occasions.len() as u64, "it happened less often")
    }

    /// Returns the times at which an event of the row's kind happened to a member. The journals
    /// decide on the effects, which a busy machine can cause too.
    fn occasions(&self, row: &Row, member: &str) -> Result<Vec<Span>, String> {
        let injected = |actions: &[Action]| self.injected(actions, member);
        // A slow operation is logged at its end.
        let logged = |kind: &str| -> Vec<Span> {
            let times = self.traced(&[kind], member).into_iter();
            times.map(|at| (at.saturating_sub(row.longest_ms), at)).collect()
        };
        Ok(match row.kind.as_str() {
            "reboot" => self.boots(member),
            "start" => injected(&[Action::Start]),
            "stop" => injected(&[Action::Stop, Action::Remove]),
            "restart" => self.until_back(&[Action::Stop], member),
            "member-added" => injected(&[Action::Add]),
            "member-removed" => injected(&[Action::Remove]),
            "defragmentation" => injected(&[Action::Defragmentation]),
            "compaction" => injected(&[Action::Compaction]),
            "alarm" => self.periods(&[Action::Alarm], &[Action::Disarm], member),
            "alarm-cleared" => injected(&[Action::Disarm]),
            "peer-loss" => self.losses(row, member),
            "request-stall" => logged("slow-requests"),
            "crash" | "failed-start" | "job" | "disk-stall" | "late-heartbeat"
            | "slow-requests" | "peer-back" | "no-leader" | "election" | "leader-move"
            | "leader-found" | "snapshot" => logged(&row.kind),
            "fault" | "failed-requests" | "setting" | "warning" => logged(ANY_LINE),
            // The trials have no memory limit, no client with a log, no series and no saved snapshot.
            "out-of-memory" | "client-errors" | "client-change" | "measured" | "backup" => {
                Vec::new()
            }
            other => return Err(format!("the judge does not know the kind {other}")),
        })
    }

    fn injected(&self, actions: &[Action], member: &str) -> Vec<Span> {
        let events = self.injections.events.iter();
        let own = events.filter(|it| it.member == member && actions.contains(&it.action));
        own.map(|event| (event.from_ms, event.to_ms)).collect()
    }

    /// Returns the boots of a host, each from the beginning of its shutdown.
    fn boots(&self, member: &str) -> Vec<Span> {
        let stops = self.injected(&[Action::Stop], member);
        let with_shutdown = |boot: Span| {
            let stop = stops.iter().find(|stop| (stop.0..=stop.1).contains(&boot.0));
            (stop.unwrap_or(&boot).0, boot.1)
        };
        let boots = self.injected(&[Action::FirstBoot, Action::Reboot], member);
        boots.into_iter().map(with_shutdown).collect()
    }

    /// Returns the spans from each opening action to the next closing one, if there is one.
    fn periods(&self, opening: &[Action], closing: &[Action], member: &str) -> Vec<Span> {
        let ends = self.injected(closing, member);
        let period = |(from, to): Span| {
            (from, ends.iter().find(|end| end.0 >= from).map_or(to, |end| end.1))
        };
        self.injected(opening, member).into_iter().map(period).collect()
    }

    fn until_back(&self, actions: &[Action], member: &str) -> Vec<Span> {
        self.periods(actions, &[Action::Start, Action::Release], member)
    }

    /// Returns the times at which a member could be lost. A peer that is cut off loses all others.
    fn losses(&self, row: &Row, member: &str) -> Vec<Span> {
        let cuts = [Action::Freeze, Action::Partition, Action::Remove];
        let absences = [Action::Stop, Action::Kill, Action::Add, Action::FirstBoot, Action::Start];
        let mut spans = self.until_back(&[&cuts[..], &absences[..]].concat(), member);
        spans.extend(row.peers.iter().flat_map(|peer| self.until_back(&cuts, peer)));
        spans.into_iter().map(|(from, to)| (from, to + RECONNECTION_MS)).collect()
    }

    /// Whether a write went through each of the row's members well within its one period.
    fn takes_writes_during(&self, row: &Row) -> bool {
        let wrote = |member: &String| {
            let own = self.samples.iter().filter(|sample| sample.member == *member);
            // A look can hang before its write begins, so only the next look dates the write's end.
            own.clone().zip(own.skip(1)).any(|(look, next)| {
                look.write_ms.is_some()
                    && look.at_ms > row.from_ms + TOLERANCE_MS
                    && next.at_ms + TOLERANCE_MS < row.to_ms
            })
        };
        row.count == 1 && !row.members.is_empty() && row.members.iter().all(wrote)
    }
}
