//! Draws the trials of `collect` on one host: faults, pasts, versions and TLS.
//! `benches/one-host.md` has the method and the figures.

use crate::{
    bare::plan::Plan,
    base::dice::Dice,
    trials::scenarios::bare::{
        Case, Collecting, named,
        past::{CURABLE, Past},
    },
};

/// The number of clusters with faults, and without.
const FAULTS: usize = 48;
const SOUND: usize = 12;
/// The number of clusters with two faults.
const PAIRS: usize = 8;

/// A third of the clusters have a past: this many a cured fault, and the others maintenance.
const CURED: usize = 8;
const MAINTENANCE: [Past; 4] =
    [Past::RollingRestart, Past::Reboot, Past::Replacement, Past::Upgrade];

/// Each minor version gets a quarter of the cases.
const VERSIONS: [&[&str]; 4] = [&["3.4.23"], &["3.5.16", "3.5.30"], &["3.6.17"], &["3.7.5"]];

/// Faults that last until the collection, and that all versions can play.
const SINGLE: &str = "bootstrapped client-refused clock-ahead cpu-quota data-wiped db-cut \
    db-zeroed disk-full disk-full-at-start disk-read-only expired-certificate few-files \
    files-exhausted foreign-certificate foreign-key fragmented future-certificate \
    heartbeat-unequal member-killed member-removed mistaken-certificate other-token partition \
    partition-follower partition-leader permission plain-peer port-taken quorum-lost quota \
    slow-commit slow-fsync wal-corrupt wrong-flag wrong-url";

/// The first of two faults, with the number of members that keeps a quorum after the second.
const FIRST: [(&str, usize); 4] =
    [("slow-disk-follower", 3), ("slow-fsync", 3), ("member-killed", 5), ("partition", 5)];
const SECOND: &str = "disk-read-only member-killed permission port-taken wal-corrupt wrong-flag";

const HEALTHY: &str = "defragmented five-members idle knocking leader-moved load member-added \
    member-came-back one-member rolling-restart tls";

/// Scenarios whose steps also work with TLS. They get it in half of the cases.
const WITH_TLS: &str = "cpu-quota disk-read-only five-members idle load member-came-back \
    member-killed partition partition-follower partition-leader quorum-lost rolling-restart \
    slow-commit slow-disk-follower slow-disk-leader slow-fsync wrong-flag";

/// Slow disks on a member with a given role. Each is played twice.
const SLOW_DISKS: [&str; 2] = ["slow-disk-leader", "slow-disk-follower"];

/// Draws `count` of the words. None comes again before all have come.
fn deal(words: &'static str, count: usize, dice: &mut Dice) -> Vec<&'static str> {
    let mut left = Vec::new();
    let draw_one = |_| {
        if left.is_empty() {
            left.extend(words.split_whitespace());
        }
        left.swap_remove(dice.index(left.len()))
    };
    (0..count).map(draw_one).collect()
}

/// Returns the cases, the sound ones last: they are short, so a round ends evenly.
pub(in crate::trials) fn draw(seed: u64) -> Vec<Case> {
    let dice = &mut Dice::new(seed);
    let alone = |fault| (vec![fault], None);
    let mut drawn: Vec<(Vec<&str>, Option<usize>)> =
        SLOW_DISKS.into_iter().flat_map(|slow| [alone(slow), alone(slow)]).collect();
    for second in deal(SECOND, PAIRS, dice) {
        let (first, members) = FIRST[dice.index(FIRST.len())];
        drawn.push((vec![first, second], Some(members)));
    }
    drawn.extend(deal(SINGLE, FAULTS - drawn.len(), dice).into_iter().map(alone));
    drawn.extend(deal(HEALTHY, SOUND, dice).into_iter().map(alone));
    let case = |(number, (faults, members)): (usize, (Vec<&str>, Option<usize>))| {
        let scenarios: Vec<_> = faults.iter().map(|fault| named(fault)).collect();
        let usual = *scenarios[0].plans.last().expect("a scenario has a plan");
        let versions = VERSIONS[number % VERSIONS.len()];
        let allows_tls = |fault: &&str| WITH_TLS.split_whitespace().any(|name| name == *fault);
        let plan = Plan {
            version: versions[dice.index(versions.len())],
            members: members.unwrap_or(usual.members),
            tls: usual.tls || faults.iter().all(allows_tls) && dice.index(2) == 0,
            ..usual
        };
        let name = format!("{:02}-{}", number + 1, faults.join("+"));
        Case { name, plan, past: None, scenarios, collecting: Collecting::ByLot, seed: dice.roll() }
    };
    let mut cases: Vec<Case> = drawn.into_iter().enumerate().map(case).collect();
    give_pasts(&mut cases, dice);
    cases
}

/// Gives a past to a third of the sound clusters, and to a third of the others.
fn give_pasts(cases: &mut [Case], dice: &mut Dice) {
    let cured = deal(CURABLE, CURED, dice).into_iter().map(Past::Cured);
    let mut pasts: Vec<Past> =
        cured.chain(MAINTENANCE.into_iter().cycle()).take(cases.len() / 3).collect();
    for number in 0..cases.len() / 3 {
        let (past, is_sound) = (pasts.swap_remove(dice.index(pasts.len())), number < SOUND / 3);
        let mut fitting: Vec<&mut Case> = cases
            .iter_mut()
            .filter(|case| case.past.is_none() && case.is_sound() == is_sound)
            .filter(|case| case.scenarios.iter().all(|it| past.can_precede(it, case.plan)))
            .collect();
        let case = fitting.swap_remove(dice.index(fitting.len()));
        case.name = format!("{}-after-{}", case.name, past.name());
        case.past = Some(past);
    }
}

#[test]
fn each_seed_draws_sixty_trials_a_third_with_a_past_and_a_fifth_without_a_fault() {
    for seed in 0..200 {
        let cases = draw(seed);
        let pasts: Vec<Past> = cases.iter().filter_map(|case| case.past).collect();
        let sound = cases.iter().filter(|case| case.is_sound()).count();
        assert_eq!((cases.len(), pasts.len(), sound), (60, 20, 12));
        let mut kinds = CURABLE.split_whitespace().map(Past::Cured).chain(MAINTENANCE);
        assert!(kinds.all(|kind| pasts.contains(&kind)));
    }
}
