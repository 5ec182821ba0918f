//! Follows each member through its logs, for the charts: its roles, its states and its complaints.

use std::{collections::BTreeMap, time::Duration};

use super::{
    Detail, Happening, Who, account::Account, clients, complaints, gaps::times_of_lines, log_gaps,
    roles, runs::Runs, spans::Spans,
};
use crate::{
    catalog::messages::Class,
    diagnosis::{Claims, Complaint, Condition, LogState, MsRange, PartState, StoryKind, Subject},
    facts::{Facts, clocks::Clocks},
    state::witness::Witness,
};

/// The tracks of all members and hosts, and the errors of clients.
#[derive(Debug, Default)]
pub struct Tracks {
    /// The track of each member or host.
    pub members: BTreeMap<Who, Track>,
    /// The lines in which clients failed at etcd.
    pub client_errors: Vec<Batch>,
}

/// The logs' account of one member over time.
#[derive(Debug, Default)]
pub struct Track {
    /// The time from the first line of its etcd to the last.
    pub logged: Option<MsRange>,
    /// The times for which its log is missing.
    pub gaps: Vec<MsRange>,
    /// The times in each role.
    pub roles: BTreeMap<Condition, Vec<MsRange>>,
    /// The times in each other state.
    pub states: BTreeMap<LogState, Vec<MsRange>>,
    /// The lines of each kind.
    pub complaints: BTreeMap<Complaint, Vec<Batch>>,
}

/// Lines whose times were not kept apart.
#[derive(Clone, Copy, Debug)]
pub struct Batch {
    /// The time from the first line to the last.
    pub range: MsRange,
    /// The number of lines.
    pub count: u64,
    /// The time of the line with the longest duration, and that duration.
    pub longest: Option<(i64, Duration)>,
}

impl From<&Happening> for Batch {
    fn from(lines: &Happening) -> Self {
        Self { range: MsRange::between(lines.from, lines.until), count: lines.count, longest: None }
    }
}

impl Tracks {
    /// Builds the tracks. `all` are the happenings, by their beginning.
    pub fn of(facts: &Facts, clocks: &Clocks, all: &[Happening], claims: &Claims) -> Self {
        let mut tracks = Self::default();
        let mut lines: BTreeMap<Who, Vec<_>> = BTreeMap::new();
        for witness in Witness::all(facts) {
            let host = witness.logs().find_map(|log| log.writer.host.as_ref());
            let own = lines.entry(Who::of(witness.member, host, facts)).or_default();
            own.extend_from_slice(times_of_lines(&witness, clocks).as_slice());
        }
        let lines: BTreeMap<Who, Spans> =
            lines.into_iter().map(|(who, times)| (who, Spans::from_iter(times))).collect();
        for (who, times) in &lines {
            let ends = times.as_slice().first().zip(times.as_slice().last());
            let Some((first, last)) = ends else { continue };
            tracks.track(who).logged = Some(MsRange::between(first.0, last.1));
        }
        for gap in log_gaps(facts, clocks, all) {
            let mut members = tracks.members.iter_mut();
            let own = members.find(|(who, _)| who.key(facts).as_ref() == Some(&gap.member));
            own.into_iter().for_each(|(_, track)| track.gaps.push(gap.span.into()));
        }
        let (accounts, elections) = (Account::all(facts, clocks), roles::elections(all));
        let nameless = accounts.iter().filter(|it| it.who == Who::Unknown && it.has_server).count();
        let end = clocks.span_of_etcd().map(|span| span.until);
        let mut client_errors = Vec::new();
        for account in &accounts {
            let runs = Runs::of(account);
            client_errors.extend(tracks.add_complaints(account, &runs));
            let is_mixed = account.is_shared || account.who == Who::Unknown && nameless > 1;
            if let Some(lines) = lines.get(&account.who).filter(|_| !is_mixed) {
                let at_end = end.zip(state_at_end(&account.who, facts, claims));
                let log = roles::Log { account, runs: &runs, lines, at_end };
                log.add_roles(&mut tracks, &elections, facts);
            }
        }
        all.iter().for_each(|it| tracks.add_event(it));
        let client_errors = clients::errors(client_errors, facts, clocks);
        Self { client_errors: client_errors.iter().map(Batch::from).collect(), ..tracks }
    }

    pub(super) fn track(&mut self, who: &Who) -> &mut Track {
        self.members.entry(who.clone()).or_default()
    }

    /// Adds the complaints of a member, and returns those of the clients in its logs.
    fn add_complaints(&mut self, account: &Account<'_>, runs: &Runs) -> Vec<Happening> {
        use StoryKind as K;
        let mut of_clients = Vec::new();
        let mut add = |complaint, batch| {
            self.track(&account.who).complaints.entry(complaint).or_default().push(batch);
        };
        for trace in account.traces.iter().filter(|it| !complaints::is_replayed(it, runs)) {
            let complaint = match complaints::kind_of(account, trace).map(|(kind, _)| kind) {
                Some(K::RequestStall | K::SlowRequests) => Complaint::SlowRequest,
                Some(K::DiskStall) => Complaint::SlowFsync,
                Some(K::Fault | K::Warning | K::FailedRequests | K::LateHeartbeat) => {
                    Complaint::Error
                }
                Some(K::ClientErrors) => {
                    of_clients.push(account.happening(K::ClientErrors, trace));
                    continue;
                }
                _ if trace.is_undated => continue,
                _ if matches!(trace.message.class, Class::Fault | Class::PeerDown) => {
                    Complaint::Error
                }
                _ => continue,
            };
            let range = MsRange::between(trace.first, trace.last);
            let longest = trace
                .worst
                .as_ref()
                .map(|worst| (worst.at.as_millisecond().max(range.from).min(range.to), worst.took));
            add(complaint, Batch { range, count: trace.count, longest });
        }
        account.unknown.iter().for_each(|it| add(Complaint::Error, Batch::from(it)));
        of_clients
    }

    fn add_event(&mut self, event: &Happening) {
        let range = MsRange::between(event.from, event.until);
        let (state, range) = match event.kind {
            StoryKind::NoLeader => {
                let roles = &mut self.track(&event.who).roles;
                return roles.entry(Condition::NoLeader).or_default().push(range);
            }
            StoryKind::PeerLoss => (LogState::Unreachable, range),
            StoryKind::Start => (LogState::Started, MsRange { to: range.from, ..range }),
            // The time of this crash is not known.
            StoryKind::Crash if event.detail == Detail::EndNotLogged => return,
            StoryKind::Crash | StoryKind::OutOfMemory | StoryKind::FailedStart => {
                (LogState::Crashed, MsRange { from: range.to, ..range })
            }
            _ => return,
        };
        self.track(&event.who).states.entry(state).or_default().push(range);
    }
}

fn state_at_end(who: &Who, facts: &Facts, claims: &Claims) -> Option<PartState> {
    let member = Subject::Member(who.key(facts)?);
    claims.states.iter().find(|claim| claim.about == member).map(|claim| claim.value.state)
}
