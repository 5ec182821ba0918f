//! Draws the trials of faults that recur. `benches/watch.md` has the method and the figures.

use crate::base::dice::Dice;

const VERSIONS: [&str; 5] = ["3.4.23", "3.5.16", "3.5.30", "3.6.17", "3.7.5"];
const RUNS_OF_EACH_FAULT: usize = 4;
const SHORT_QUIET_RUNS: usize = 9;

/// The quiet time before the first episode and after the last one, in seconds.
pub(in crate::trials) const QUIET_SECS: u64 = 30;

/// What goes wrong in an episode.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::trials) enum Kind {
    /// A neighbour writes to etcd's disk, whose bandwidth is limited.
    Disk,
    /// A neighbour computes within the CPU limit that it shares with etcd.
    Cpu,
    /// etcd gets SIGSTOP.
    Stop,
    /// etcd's control group is frozen.
    Freeze,
    /// The network device goes down.
    LinkDown,
    /// The packets of peers are dropped.
    PacketLoss,
    /// Clients list all keys.
    Lists,
}

/// A program that runs beside etcd.
pub(in crate::trials) struct Job {
    pub(in crate::trials) program: String,
    pub(in crate::trials) unit: Option<String>,
}

impl Job {
    fn new((program, unit): (&str, &str), has_unit: bool) -> Self {
        Self { program: program.to_owned(), unit: has_unit.then(|| unit.to_owned()) }
    }

    /// Returns the name by which an operator knows the job.
    pub(in crate::trials) fn name(&self) -> &str {
        self.unit.as_ref().unwrap_or(&self.program)
    }
}

/// A recurring fault.
pub(in crate::trials) struct Fault {
    pub(in crate::trials) kind: Kind,
    /// Whether the member is the leader when the first episode begins.
    pub(in crate::trials) on_leader: bool,
    pub(in crate::trials) period_secs: u64,
    pub(in crate::trials) length_secs: u64,
    pub(in crate::trials) episodes: u64,
    /// From 1 to 3.
    pub(in crate::trials) strength: u64,
    pub(in crate::trials) neighbour: Option<Job>,
}

/// One cluster, and what happens to it.
pub(in crate::trials) struct Run {
    pub(in crate::trials) name: String,
    pub(in crate::trials) seed: u64,
    pub(in crate::trials) version: &'static str,
    pub(in crate::trials) tls: bool,
    pub(in crate::trials) watch_secs: u64,
    /// The scrape interval of Prometheus, if the run has one.
    pub(in crate::trials) scrape_secs: Option<u64>,
    pub(in crate::trials) innocent: Job,
    pub(in crate::trials) fault: Option<Fault>,
}

/// Returns all runs. The longest comes first, and the kinds alternate.
pub(in crate::trials) fn draw(seed: u64) -> Vec<Run> {
    let dice = &mut Dice::new(seed);
    let mut runs = vec![quiet("quiet-hour".to_owned(), 3600, Some(15), dice)];
    let first_version = dice.index(VERSIONS.len());
    for round in 0..RUNS_OF_EACH_FAULT {
        let either = |kinds: [Kind; 2]| kinds[round / 2];
        let kinds = [
            ("disk", Kind::Disk),
            ("cpu", Kind::Cpu),
            ("pause", either([Kind::Stop, Kind::Freeze])),
            ("link", either([Kind::LinkDown, Kind::PacketLoss])),
            ("lists", Kind::Lists),
        ];
        for (at, (name, kind)) in kinds.into_iter().enumerate() {
            let scrape_secs = [Some(5), None, Some(15), None][round];
            let fault = fault(kind, (round + at) % 2 == 0, round, scrape_secs, dice);
            let secs = (fault.episodes - 1) * fault.period_secs + fault.length_secs;
            let name = format!("{name}-{}", round + 1);
            runs.push(Run {
                version: VERSIONS[(first_version + round + at) % VERSIONS.len()],
                fault: Some(fault),
                ..quiet(name, secs + 2 * QUIET_SECS, scrape_secs, dice)
            });
        }
    }
    for number in 1..=SHORT_QUIET_RUNS {
        let scrape_secs = [None, Some(5), None, Some(15)][number % 4];
        runs.push(quiet(format!("quiet-{number}"), dice.between(180, 300), scrape_secs, dice));
    }
    runs
}

fn quiet(name: String, watch_secs: u64, scrape_secs: Option<u64>, dice: &mut Dice) -> Run {
    let innocents = [("logship", "log-shipper.service"), ("meterd", "metering.service")];
    Run {
        name,
        seed: dice.roll(),
        version: VERSIONS[dice.index(VERSIONS.len())],
        tls: dice.index(3) == 0,
        watch_secs,
        scrape_secs,
        innocent: Job::new(innocents[dice.index(2)], dice.index(2) == 0),
        fault: None,
    }
}

fn fault(kind: Kind, on_leader: bool, round: usize, scrape: Option<u64>, dice: &mut Dice) -> Fault {
    let neighbours = match kind {
        Kind::Disk => Some([("dumpdb", "backup.service"), ("mirrorsync", "mirror.service")]),
        Kind::Cpu => Some([("reindex", "search-index.service"), ("transcode", "media.service")]),
        _ => None,
    };
    Fault {
        kind,
        on_leader,
        // Prometheus shows a period only from ten samples up.
        period_secs: dice.between(if scrape == Some(5) { 52 } else { 40 }, 70),
        length_secs: dice.between(6, 14),
        episodes: dice.between(5, 6),
        strength: dice.between(1, 3),
        neighbour: neighbours.map(|jobs| Job::new(jobs[dice.index(2)], matches!(round, 0 | 3))),
    }
}
