//! Draws the trials of the timeline. `benches/timeline/trials.md` has the method and the figures.

use crate::{base::dice::Dice, trials::platform::Platform};

const VERSIONS: [&str; 5] = ["3.5.30", "3.4.23", "3.5.16", "3.5.1", "3.3.25"];
const RUNS_UNDER_SYSTEMD: usize = 4;
const PAIRS_OF_BARE_RUNS: usize = 13;

/// One or more injected events, after which three members serve again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::trials) enum Episode {
    Restart,
    Kill,
    MoveLeader,
    Defragmentation,
    Compaction,
    Freeze,
    Partition,
    DiskStall,
    Alarm,
    /// A fourth member is added, started and removed.
    FourthMember,
    /// A member is removed, and added again under its old name.
    Replacement,
    Reboot,
    /// A timer starts a backup that stalls the disk.
    Job,
}

const ON_ANY_PLATFORM: [Episode; 5] = [
    Episode::Restart,
    Episode::Kill,
    Episode::MoveLeader,
    Episode::Defragmentation,
    Episode::Compaction,
];

const ON_BARE_PROCESSES: [Episode; 6] = [
    Episode::Freeze,
    Episode::Partition,
    Episode::DiskStall,
    Episode::Alarm,
    Episode::FourthMember,
    Episode::Replacement,
];

/// One cluster of three members, and its episodes.
pub(in crate::trials) struct Run {
    pub(in crate::trials) platform: Platform,
    pub(in crate::trials) version: &'static str,
    pub(in crate::trials) seed: u64,
    pub(in crate::trials) episodes: Vec<Episode>,
}

fn shuffled(episodes: &[Episode], dice: &mut Dice) -> Vec<Episode> {
    let mut episodes = episodes.to_vec();
    episodes.sort_by_cached_key(|_| dice.roll());
    episodes
}

/// Returns all runs. Two bare runs share all their episodes, so that each meets every version.
pub(in crate::trials) fn draw(seed: u64) -> Vec<Run> {
    let dice = &mut Dice::new(seed);
    let mut runs = Vec::new();
    for version in VERSIONS.into_iter().cycle().take(PAIRS_OF_BARE_RUNS) {
        let (short, long) = (shuffled(&ON_ANY_PLATFORM, dice), shuffled(&ON_BARE_PROCESSES, dice));
        for (short, long) in short.chunks(3).zip(long.chunks(3)) {
            let episodes = shuffled(&[short, long].concat(), dice);
            runs.push(Run { platform: Platform::Bare, version, seed: dice.roll(), episodes });
        }
    }
    let distance = runs.len() / RUNS_UNDER_SYSTEMD;
    for (number, version) in VERSIONS.into_iter().take(RUNS_UNDER_SYSTEMD).enumerate() {
        let any = shuffled(&ON_ANY_PLATFORM, dice);
        let episodes = vec![any[0], Episode::Reboot, any[1], Episode::Job, any[2]];
        let run = Run { platform: Platform::Systemd, version, seed: dice.roll(), episodes };
        // Booting keeps a processor busy, so these runs do not follow each other.
        runs.insert(number * distance, run);
    }
    runs
}

/// Returns a run that is short enough for every change.
pub(in crate::trials) fn short() -> Run {
    let episodes = vec![Episode::MoveLeader, Episode::Kill];
    Run { platform: Platform::Bare, version: VERSIONS[0], seed: 1, episodes }
}
