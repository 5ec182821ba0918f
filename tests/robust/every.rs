//! Truncates and flips every fixture a given number of times, both as stored and decompressed.

use std::{
    collections::BTreeMap,
    fs,
    io::Read,
    path::{Path, PathBuf},
    sync::{
        Mutex,
        atomic::{AtomicU64, AtomicUsize, Ordering},
    },
    thread,
    time::{Duration, Instant},
};

use etcd_triage::bundle::Input;
use flate2::read::MultiGzDecoder;

use super::{
    MAX_ANALYSIS_TIME, MAX_MEMORY_KIB, analyze_and_render,
    damage::{SplitMix, damage},
    peak,
};

/// How often each fixture is damaged, and for how long at most.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Plan {
    pub(crate) seed: u64,
    pub(crate) cuts: u64,
    pub(crate) flips: u64,
    pub(crate) until: Option<Instant>,
}

/// The statistics of a run.
#[derive(Debug, Default)]
pub(crate) struct Done {
    /// Executions: cut, flipped.
    pub(crate) kinds: [u64; 2],
    /// The number of fixtures tested, and the fewest executions for any fixture.
    pub(crate) fixtures: usize,
    pub(crate) least: u64,
    pub(crate) longest: Duration,
    /// The peak memory of the process.
    pub(crate) peak_kib: u64,
    /// The failures, each with the file that reproduces it.
    pub(crate) findings: Vec<String>,
}

/// One damaged file: the fixture, the kind of damage, and a number that selects the form and seeds
/// the damage.
struct Run {
    fixture: usize,
    kind: usize,
    number: u64,
}

/// Returns all runs in rounds that each cover every fixture, so that a time limit affects all
/// fixtures equally.
fn runs(plan: Plan, fixtures: usize) -> Vec<Run> {
    let rounds = plan.cuts.max(1);
    let share = |of: u64, round: u64| of * round / rounds;
    let first = usize::try_from(plan.seed % fixtures as u64).expect("it is less than an usize");
    let mut out = Vec::new();
    for round in 0..rounds {
        for fixture in (0..fixtures).map(|n| (n + first) % fixtures) {
            for (kind, of) in [plan.cuts, plan.flips].into_iter().enumerate() {
                let numbers = share(of, round)..share(of, round + 1);
                out.extend(numbers.map(|number| Run { fixture, kind, number }));
            }
        }
    }
    out
}

/// Returns the fixture as stored for even numbers, and decompressed for odd ones, because a changed
/// byte usually ends a compressed stream.
fn form(bytes: &[u8], number: u64) -> Vec<u8> {
    let mut plain = Vec::new();
    let is_packed = number % 2 == 1
        && MultiGzDecoder::new(bytes).take(64 << 20).read_to_end(&mut plain).is_ok();
    if is_packed { plain } else { bytes.to_vec() }
}

/// Damages each fixture as the plan says.
pub(crate) fn every(plan: Plan, fixtures: &[(PathBuf, Vec<u8>)], keep: &Path) -> Done {
    let runs = runs(plan, fixtures.len());
    let next = AtomicUsize::new(0);
    let counts: Vec<AtomicU64> = fixtures.iter().map(|_| AtomicU64::new(0)).collect();
    let done = Mutex::new(Done::default());
    // Track each worker's current input, because memory is measured for all workers together.
    let under_way = Mutex::new(BTreeMap::new());
    let home = tempfile::tempdir().expect("a folder can be made");
    let work = |worker: usize| {
        let file = home.path().join(format!("input-{worker}"));
        while plan.until.is_none_or(|until| Instant::now() < until) {
            let Some(run) = runs.get(next.fetch_add(1, Ordering::Relaxed)) else { return };
            let (path, bytes) = &fixtures[run.fixture];
            let mut bytes = form(bytes, run.number);
            let place = (run.fixture as u64) << 32 | (run.kind as u64) << 31 | run.number;
            let how = damage(
                &mut bytes,
                run.kind,
                &mut SplitMix(plan.seed ^ place.wrapping_mul(0x9e37_79b9_7f4a_7c15)),
            );
            fs::write(&file, &bytes).expect("a file can be written");
            under_way
                .lock()
                .expect("nobody panics with it")
                .insert(worker, format!("{} {how}", path.display()));
            let begun = Instant::now();
            let answered = thread::scope(|scope| {
                scope.spawn(|| analyze_and_render(&[Input::Path(file.clone())])).join()
            });
            let took = begun.elapsed();
            counts[run.fixture].fetch_add(1, Ordering::Relaxed);
            let mut done = done.lock().expect("nobody panics with it");
            done.kinds[run.kind] += 1;
            done.longest = done.longest.max(took);
            let peak_kib = peak::since_last();
            done.peak_kib = done.peak_kib.max(peak_kib);
            let what = match answered {
                Err(_) => "it panicked".to_owned(),
                Ok(()) if took > MAX_ANALYSIS_TIME => format!("it took {took:?}"),
                Ok(()) if peak_kib > MAX_MEMORY_KIB => {
                    format!(
                        "{} MiB of memory, where these were read: {:?}",
                        peak_kib >> 10,
                        under_way.lock().expect("nobody panics with it")
                    )
                }
                Ok(()) => continue,
            };
            let kept = keep.join(format!("damaged-{}-{}-{}", run.fixture, run.kind, run.number));
            fs::copy(&file, &kept).expect("the file can be kept");
            done.findings.push(format!(
                "{what}: {} {how}, kept as {}",
                path.display(),
                kept.display()
            ));
        }
    };
    let cores = thread::available_parallelism().map_or(1, usize::from);
    thread::scope(|scope| (0..cores).for_each(|worker| drop(scope.spawn(move || work(worker)))));
    let mut done = done.into_inner().expect("nobody panicked with it");
    let counts: Vec<u64> = counts.into_iter().map(AtomicU64::into_inner).collect();
    done.fixtures = counts.iter().filter(|n| **n > 0).count();
    done.least = counts.iter().copied().min().unwrap_or_default();
    done
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_fixture_is_cut_and_flipped_as_often_as_was_asked_and_all_of_them_before_one_is_taken_again()
     {
        let plan = Plan { seed: 5, cuts: 3, flips: 7, until: None };
        let runs = runs(plan, 4);
        let count = |fixture, kind| {
            runs.iter().filter(|run| run.fixture == fixture && run.kind == kind).count()
        };
        for fixture in 0..4 {
            assert_eq!((count(fixture, 0), count(fixture, 1)), (3, 7));
        }
        let met: Vec<usize> =
            runs.iter().filter(|run| run.kind == 0).map(|run| run.fixture).collect();
        assert_eq!(met, [1, 2, 3, 0, 1, 2, 3, 0, 1, 2, 3, 0]);
    }
}
