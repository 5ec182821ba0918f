//! Leaves out what only the finished facts show to be a neighbour's: the kill of another etcd
//! process, and the state of a host that is no member.

use super::{
    ReadText,
    logs::OOM_MESSAGES,
    tie::{is_worded_as_etcd, names_etcd},
    trouble::{may_be_same_host, time_of},
};
use crate::{
    bundle::Quote,
    catalog::{messages::Class, msg},
    facts::{Facts, Health, MemberLog},
    heuristics::ObservedSigns,
    line::time::LineTime,
    parse::logbook::Sighting,
    text::Untrusted,
};

/// The time by which a process must be older than a kill, in seconds. `ps` and `dmesg -T` compute
/// their times from the uptime, which drifts from the clock.
const MIN_AGE_SECS: u64 = 60;

/// A process of etcd in the output of `ps`.
#[derive(Debug)]
pub(super) struct Process {
    host: Option<Untrusted>,
    /// Its id and its start, if the columns have them.
    identity: Option<(u64, LineTime)>,
}

/// Returns the etcd processes in all texts.
pub(super) fn processes(texts: &[ReadText]) -> Vec<Process> {
    let mut all = Vec::new();
    for text in texts {
        for passage in &text.extract.passages {
            let host = passage.host.clone().or_else(|| text.node.as_deref().map(Untrusted::from));
            let header = passage.ps.header.as_ref().map_or("", |it| it.excerpt().raw());
            let column = header.split_whitespace().position(|word| word == "PID");
            for process in &passage.ps.etcd {
                let row = process.quote.excerpt().raw();
                let pid = column.and_then(|at| row.split_whitespace().nth(at)?.parse::<u64>().ok());
                all.push(Process { host: host.clone(), identity: pid.zip(LineTime::find(row)) });
            }
        }
    }
    all
}

/// Removes the kernel's kills of an etcd through which the host's member kept running. Containers
/// share their kernel's log. Returns the host and the last line of each.
pub(super) fn drop_other_kills(
    processes: &[Process],
    facts: &mut Facts,
    signs: &mut ObservedSigns,
) -> Vec<(Untrusted, Quote)> {
    let kills: Vec<_> = facts.logs.iter().map(|log| other_kill(log, processes, facts)).collect();
    for (log, kill) in facts.logs.iter_mut().zip(&kills) {
        let Some((_, quote)) = kill else { continue };
        let is_oom = |seen: &Sighting| OOM_MESSAGES.contains(&seen.message.id);
        let lines = log.log.sightings().filter(|seen| is_oom(seen));
        let first = lines.map(|seen| seen.first.quote.citation().position()).min();
        let lines = first.unwrap_or_default()..=quote.citation().position();
        forget(signs, |it| {
            it.citation().path() == quote.citation().path()
                && lines.contains(&it.citation().position())
        });
        log.log.retain(|seen| !is_oom(seen));
    }
    kills.into_iter().flatten().collect()
}

fn other_kill(log: &MemberLog, processes: &[Process], facts: &Facts) -> Option<(Untrusted, Quote)> {
    let host = log.writer.host.as_ref()?;
    let is_here = |other: &Option<Untrusted>| {
        may_be_same_host(other.as_ref().map(Untrusted::raw), Some(host.raw()))
    };
    let is_kill = |seen: &&Sighting| seen.message.id == msg::KERNEL_OOM_KILLED && names_etcd(seen);
    let kill = log.log.sightings().find(is_kill)?;
    let (time, killed) =
        (time_of(&kill.first)?, [pid_in(&kill.first.quote)?, pid_in(&kill.last.quote)?]);
    let has_survived = |process: &Process| {
        let is_older = |started| time.seconds_since(started) >= MIN_AGE_SECS;
        process.identity.is_some_and(|(pid, started)| !killed.contains(&pid) && is_older(started))
    };
    let running = || processes.iter().filter(|it| it.host.is_some() && is_here(&it.host));
    let logs = facts.logs.iter().filter(|it| is_here(&it.writer.host));
    let starts =
        logs.flat_map(|it| it.log.sightings()).filter(|it| it.message.class == Class::Start);
    let has_restarted = starts.filter_map(|seen| time_of(&seen.last)).any(|start| start >= time);
    // The survivor may be the neighbour, and the member the one that was killed.
    let is_member_missing = facts.neighbours.iter().any(|(of, _)| of == host)
        || facts.members.iter().enumerate().any(|(at, member)| {
            let fails = || facts.answers_of(at).any(|answer| answer.health != Health::Healthy);
            is_here(&member.host) && (member.not_running.is_some() || fails())
        });
    let have_all_survived = running().next().is_some() && running().all(has_survived);
    (have_all_survived && !has_restarted && !is_member_missing)
        .then(|| (host.clone(), kill.last.quote.clone()))
}

/// Returns the id in `Killed process 21782 (etcd)`.
fn pid_in(quote: &Quote) -> Option<u64> {
    quote.excerpt().raw().split_once(" process ")?.1.split(' ').next()?.parse().ok()
}

/// Removes the disks, the load and the kernel's log of hosts that are no members. Their clients'
/// logs stay, and so does all of a host with Patroni, whose own load can explain a demotion. Returns
/// the hosts of which something was removed, each with its list of processes.
pub(super) fn drop_other_hosts(
    facts: &mut Facts,
    signs: &mut ObservedSigns,
) -> Vec<(Untrusted, Quote)> {
    let size = |facts: &Facts| facts.file_systems.len() + facts.machines.len() + facts.logs.len();
    let mut hosts = facts.hosts_without_etcd.clone();
    hosts.retain(|(host, _)| {
        let is_here = |of: &Option<Untrusted>| of.as_ref() == Some(host);
        if facts.member_on(host).is_some() || facts.patroni.iter().any(|of| is_here(&of.host)) {
            return false;
        }
        let is_of_host = |log: &MemberLog| {
            is_here(&log.writer.host)
                && !log.log.sightings().any(|it| is_worded_as_etcd(it) || names_etcd(it))
        };
        let lines =
            facts.logs.iter().filter(|log| is_of_host(log)).flat_map(|it| it.log.sightings());
        let lines: Vec<_> = lines.map(|seen| seen.first.quote.citation().clone()).collect();
        forget(signs, |quote| lines.contains(quote.citation()));
        let before = size(facts);
        facts.file_systems.retain(|(of, _)| !is_here(of));
        facts.machines.retain(|machine| !is_here(&machine.host));
        facts.logs.retain(|log| !is_of_host(log));
        size(facts) < before
    });
    hosts
}

/// Removes the signs all of whose quoted lines were left out.
fn forget(signs: &mut ObservedSigns, is_left_out: impl Fn(&Quote) -> bool) {
    signs.signs.retain(|_, sign| sign.quotes.is_empty() || !sign.quotes.iter().all(&is_left_out));
}
