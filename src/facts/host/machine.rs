//! Kernel counters that show etcd being starved: CPU throttling, steal time, pressure and the run
//! queue.

use std::time::Duration;

use crate::{
    bundle::Quote,
    facts::{Facts, MemberIndex, MemberLog},
    parse::{
        host::kernel::{Amount, Kernel, Pressure, Resource, RunQueue, Throttle},
        log::When,
    },
    sort::StableSort,
    text::Untrusted,
};

/// The kernel counters of one host.
#[derive(Clone, Debug, Default)]
pub struct Machine {
    /// The host name, if known.
    pub host: Option<Untrusted>,
    /// Readings in order of time.
    readings: Vec<Kernel>,
    /// The command behind each reading. `cat /proc/pressure/cpu` names the resource, which the file
    /// itself does not.
    commands: Vec<Option<Untrusted>>,
}

/// The CPU throttling of a control group.
#[derive(Clone, Debug, PartialEq)]
pub struct Throttling {
    /// The number of periods in which the group was runnable.
    pub periods: u64,
    /// The number of periods in which it was throttled.
    pub throttled: u64,
    /// The total throttled time, in microseconds.
    pub throttled_us: Option<u64>,
    /// Whether the counts are between two readings rather than since the group was created.
    pub is_recent: bool,
    /// The lines.
    pub quotes: Vec<Quote>,
}

impl Throttling {
    /// Returns the share of periods in which the group was throttled.
    pub fn share(&self) -> f64 {
        if self.periods == 0 { 0.0 } else { self.throttled as f64 / self.periods as f64 }
    }
}

/// Time that the hypervisor gave to others, between two readings.
#[derive(Clone, Debug, PartialEq)]
pub struct Steal {
    /// The share of total CPU time, from 0 to 1.
    pub share: f64,
    /// The lines.
    pub quotes: Vec<Quote>,
}

/// TCP retransmissions between two readings.
#[derive(Clone, Debug, PartialEq)]
pub struct Retransmission {
    /// Segments sent.
    pub sent: u64,
    /// Segments retransmitted.
    pub retransmitted: u64,
    /// The lines.
    pub quotes: Vec<Quote>,
}

/// How long tasks of a host waited for a resource, between two readings.
#[derive(Clone, Debug, PartialEq)]
pub struct StallTime {
    /// The time during which at least one task was waiting.
    pub time: Duration,
    /// The lines.
    pub quotes: Vec<Quote>,
}

/// Minimum number of segments between two readings for a meaningful retransmission rate.
const MIN_SEGMENTS: u64 = 500;

/// Minimum number of periods between two readings: one second at the usual 100 ms.
const MIN_PERIODS: u64 = 10;

/// Minimum number of CPU ticks between two readings: one second of one processor at 100 Hz.
const MIN_TICKS: u64 = 100;

impl Machine {
    /// Returns the throttling of etcd's control group: between two readings if possible, otherwise
    /// since its creation.
    pub fn throttling(&self) -> Option<Throttling> {
        let groups: Vec<&Throttle> =
            self.readings.iter().flat_map(Kernel::groups_of_etcd).collect();
        let newest = groups.last()?;
        let counters_of = |group: &Throttle| Some((group.periods?, group.throttled?));
        let (periods, throttled) = counters_of(newest)?;
        let quotes = |group: &Throttle| {
            group.periods_quote.iter().chain(&group.quote).cloned().collect::<Vec<_>>()
        };
        let whole = Throttling {
            periods,
            throttled,
            throttled_us: newest.throttled_us,
            is_recent: false,
            quotes: quotes(newest),
        };
        let first =
            groups.iter().find(|group| group.path == newest.path && counters_of(group).is_some());
        let between = first.filter(|first| !std::ptr::eq(**first, *newest)).and_then(|first| {
            let (before, stood) =
                (counters_of(first)?, newest.throttled_us.zip(first.throttled_us));
            let (periods, throttled) =
                (periods.checked_sub(before.0)?, throttled.checked_sub(before.1)?);
            let quotes = first.quote.iter().cloned().chain(quotes(newest)).collect();
            let stood_us = stood.and_then(|(now, then)| now.checked_sub(then));
            (periods >= MIN_PERIODS).then_some(Throttling {
                periods,
                throttled,
                throttled_us: stood_us,
                is_recent: true,
                quotes,
            })
        });
        Some(between.unwrap_or(whole))
    }

    /// Stolen time between the first and the last reading.
    pub fn steal(&self) -> Option<Steal> {
        let times = || {
            self.readings.iter().flat_map(|reading| reading.cpu_before.iter().chain(&reading.cpu))
        };
        let (first, last) = (times().next()?, times().next_back()?);
        let share = last.since(first).filter(|share| share.total >= MIN_TICKS)?;
        Some(Steal {
            share: share.steal as f64 / share.total as f64,
            quotes: vec![first.quote.clone(), last.quote.clone()],
        })
    }

    /// Segments sent again between the first and the last reading.
    pub fn retransmission(&self) -> Option<Retransmission> {
        let readings = || self.readings.iter().flat_map(|reading| &reading.segments);
        let (first, last) = (readings().next()?, readings().next_back()?);
        let (sent, again) = last.since(first).filter(|(sent, _)| *sent >= MIN_SEGMENTS)?;
        Some(Retransmission {
            sent,
            retransmitted: again,
            quotes: vec![first.quote.clone(), last.quote.clone()],
        })
    }

    /// The newest line of pressure.
    pub fn pressure(&self, resource: Resource, amount: Amount) -> Option<&Pressure> {
        self.pressures(resource, amount).next_back()
    }

    /// The first line of pressure of each reading.
    fn pressures(
        &self,
        resource: Resource,
        amount: Amount,
    ) -> impl DoubleEndedIterator<Item = &Pressure> {
        self.readings.iter().zip(&self.commands).filter_map(move |(reading, command)| {
            let by_command = command.as_ref().and_then(|command| only_resource(command.raw()));
            reading
                .pressure
                .iter()
                .find(|p| p.amount == amount && p.resource.or(by_command) == Some(resource))
        })
    }

    /// Returns how long tasks waited for a resource between the first and the last reading.
    pub fn stall_time(&self, resource: Resource) -> Option<StallTime> {
        let mut lines = self.pressures(resource, Amount::Some);
        let (first, last) = (lines.next()?, lines.next_back()?);
        let time = Duration::from_micros(last.total_us.checked_sub(first.total_us)?);
        Some(StallTime { time, quotes: vec![first.quote.clone(), last.quote.clone()] })
    }

    /// The newest reading of the run queue, and how many processors there are.
    pub fn run_queue(&self) -> Option<(&RunQueue, u64)> {
        let queue = self.readings.iter().rev().find_map(|reading| reading.run_queue.as_ref())?;
        let processors =
            self.readings.iter().map(|reading| reading.processors).max().filter(|n| *n > 0)?;
        Some((queue, processors))
    }
}

/// The resource of a command that names exactly one file of pressure.
fn only_resource(command: &str) -> Option<Resource> {
    let mut named = command
        .split_whitespace()
        .filter(|word| word.contains("pressure"))
        .filter_map(Resource::in_path);
    named.next().filter(|_| named.next().is_none())
}

impl Kernel {
    /// The groups that can be etcd's: those whose path names it, else the only one.
    fn groups_of_etcd(&self) -> impl Iterator<Item = &Throttle> {
        let names_it = |group: &&Throttle| group.path.contains("etcd");
        let any = self.groups.iter().any(|group| names_it(&group));
        let mut paths: Vec<&str> = self.groups.iter().map(|group| group.path.as_str()).collect();
        paths.sort_unstable();
        paths.dedup();
        let is_alone = paths.len() == 1;
        self.groups.iter().filter(move |group| if any { names_it(group) } else { is_alone })
    }
}

/// Readings of hosts, put in order of time.
#[derive(Debug, Default)]
pub(in crate::facts) struct Readings {
    all: Vec<Reading>,
}

/// The kernel counters of a host from one text or command.
#[derive(Debug)]
struct Reading {
    host: Option<Untrusted>,
    when: Option<When>,
    command: Option<Untrusted>,
    kernel: Kernel,
}

impl Readings {
    pub(in crate::facts) fn push(
        &mut self,
        host: Option<Untrusted>,
        when: Option<When>,
        command: Option<Untrusted>,
        kernel: Kernel,
    ) {
        if !kernel.is_empty() {
            self.all.push(Reading { host, when, command, kernel });
        }
    }

    /// Groups the readings by host, in time order. Undated readings come last and keep their order.
    pub(in crate::facts) fn machines(mut self) -> Vec<Machine> {
        self.all.stable_sort_by_key(|reading| {
            (reading.when.is_none(), reading.when.map(|when| when.sort_key()))
        });
        let mut machines: Vec<Machine> = Vec::new();
        for Reading { host, command, kernel, .. } in self.all {
            let at =
                machines.iter().position(|machine| machine.host == host).unwrap_or_else(|| {
                    machines.push(Machine { host, ..Machine::default() });
                    machines.len() - 1
                });
            if let Some(machine) = machines.get_mut(at) {
                machine.readings.push(kernel);
                machine.commands.push(command);
            }
        }
        machines.stable_sort_by(|a, b| a.host.cmp(&b.host));
        machines
    }
}

impl Facts {
    /// The host of a member.
    pub fn machine_of(&self, at: MemberIndex) -> Option<&Machine> {
        let is_member_machine = |machine: &&Machine| {
            machine.host.as_ref().and_then(|host| self.member_on(host)) == Some(at)
        };
        self.machines
            .iter()
            .find(is_member_machine)
            .or_else(|| self.lone_machine().filter(|_| self.members.len() == 1))
    }

    /// The host on which a log was written.
    pub fn machine_of_log(&self, log: &MemberLog) -> Option<&Machine> {
        let of_member = || log.member.and_then(|at| self.machine_of(at));
        let of_host = || {
            self.machines
                .iter()
                .find(|machine| machine.host.is_some() && machine.host == log.writer.host)
        };
        of_member()
            .or_else(of_host)
            .or_else(|| self.lone_machine().filter(|_| self.logs.len() == 1))
    }

    /// Returns the only host's counters if its name is unknown. They can only be attributed if
    /// there is a single log or member.
    fn lone_machine(&self) -> Option<&Machine> {
        let [machine] = self.machines.as_slice() else { return None };
        Some(machine).filter(|machine| machine.host.is_none())
    }
}
