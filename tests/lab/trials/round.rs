//! Plays trials side by side, has them judged, and prints the table of the outcomes.

use std::{
    any::Any,
    fs,
    path::{Path, PathBuf},
    sync::{Mutex, PoisonError},
    thread,
    time::{Duration, Instant},
};

use super::{
    figures, first_sight,
    judge::{Verdict, forecast, judge, timeline},
    lot::{self, Trial},
    report::Report,
    schedule::{self, Capacity},
    table::{Row, record, table},
    transcript::Transcript,
    truth::{Collection, Demand, Question, Truth},
};
use crate::base::program;

/// With more void trials than this, in percent, a round of the whole lot says too little to pass.
const VOID_PERCENT: usize = 20;

/// The share of faults drawn by lot that a round must name, in percent.
const NAMED_PERCENT: usize = 90;

/// Which trials are played before they are judged.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Playing {
    All,
    /// Those that the folder lacks.
    Missing,
    None,
}

/// Some trials, and the place for their bundles and transcripts.
pub(super) struct Round {
    pub(super) trials: Vec<Trial>,
    /// The seed by which the trials were drawn.
    pub(super) seed: u64,
    pub(super) folder: PathBuf,
    pub(super) capacity: Capacity,
    /// The time after which no trial starts.
    pub(super) time_limit: Option<Duration>,
}

fn reason_of(panic: &(dyn Any + Send)) -> String {
    let text = panic.downcast_ref::<String>().map(String::as_str);
    let text = text.or(panic.downcast_ref::<&str>().copied()).unwrap_or("the lab failed");
    text.split_whitespace().collect::<Vec<_>>().join(" ").chars().take(400).collect()
}

/// Plays a trial into an empty folder. A trial that the lab cannot play does not stop the others.
pub(super) fn play(trial: &Trial, folder: &Path) {
    let _ = fs::remove_dir_all(folder);
    fs::create_dir_all(folder).expect("a folder for the trial can be made");
    let transcript = Transcript::begin(folder);
    let played = thread::scope(|scope| {
        let named = thread::Builder::new().name(trial.name.clone());
        named.spawn_scoped(scope, || (trial.play)(&transcript)).expect("a thread starts").join()
    });
    let truth = played.unwrap_or_else(|panic| {
        let reason = reason_of(&*panic);
        transcript.note(&format!("LAB failed: {reason}"));
        Truth { breakdown: Some(reason), ..Truth::default() }
    });
    Truth { draw: trial.draw.clone().or(truth.draw), ..truth }.write(folder);
}

fn rows(trial: &Trial, folder: &Path) -> Vec<Row> {
    let truth = Truth::read(folder).expect("the trial was played");
    let only_row = |verdict: Verdict, path: String| Row {
        trial: trial.name.clone(),
        question: String::new(),
        has_past: trial.has_past,
        draw: truth.draw.clone(),
        has_fault: truth.injections.is_some(),
        demand: Demand::Always,
        verdict,
        path,
    };
    if let Some(reason) = &truth.breakdown {
        return vec![only_row(Verdict::void(reason.clone()), String::new())];
    }
    if let Some(injections) = &truth.injections {
        let (verdict, figures) = timeline::judge(folder, &truth, injections);
        return vec![only_row(verdict, figures)];
    }
    let row = |question: &Question| {
        let report = |it: &Collection| Report::compared(folder, &it.bundles, &it.before);
        let reports: Vec<Report> = question.collections.iter().map(report).collect();
        let forecast = reports.first().and_then(|first| forecast(&question.expected, first));
        let pages = truth.repair.iter().flat_map(|repair| &repair.pages).map(String::as_str);
        let path = reports.iter().map(Report::primary).chain(pages).chain(forecast.as_deref());
        Row {
            trial: trial.name.clone(),
            question: question.name.clone(),
            has_past: trial.has_past,
            draw: truth.draw.clone(),
            has_fault: !question.expected.causes.is_empty(),
            demand: question.expected.demand,
            verdict: judge(&truth, question, &reports),
            path: path.collect::<Vec<_>>().join(" > "),
        }
    };
    truth.questions.iter().map(row).collect()
}

impl Round {
    pub(super) fn folder_of(&self, trial: &str) -> PathBuf {
        self.folder.join(trial.replace('/', "_"))
    }

    /// Returns the number of the round of the whole lot to which all trials belong, if they do.
    fn number(&self) -> Option<&str> {
        let number = round_number(&self.trials.first()?.name)?;
        let belongs = |it: &Trial| it.draw.is_some() && round_number(&it.name) == Some(number);
        self.trials.iter().all(belongs).then_some(number)
    }

    /// Plays and judges the trials, prints the table, and fails unless the outcomes are good enough.
    pub(super) fn run(mut self, playing: Playing) {
        if playing == Playing::None {
            self.take_recorded_names();
        }
        let whole_lot = self.number().map(|it| lot::select(&format!("round-{it}"), self.seed));
        let recorded = whole_lot.as_deref().filter(|_| playing == Playing::Missing);
        self.claim_folder(playing, recorded);
        let rows = self.settle_all(playing, recorded);
        if whole_lot.is_some() && recorded.is_none() {
            self.write("judged.tsv", &record(&rows));
        }
        let failures: Vec<String> = rows.iter().filter_map(|row| self.failure(row)).collect();
        println!("\n{}{}\n{}", failures.concat(), table(&rows), figures::sums(&rows));

        let is_unplayed = |trial: &&Trial| rows.iter().all(|row| row.trial != trial.name);
        let unplayed = self.trials.iter().filter(is_unplayed).count();
        assert!(unplayed == 0, "{unplayed} of {} trials are not played yet", self.trials.len());
        if whole_lot.is_some_and(|trials| trials.len() == self.trials.len()) {
            let void = rows.iter().filter(|row| row.verdict.void.is_some()).count();
            assert!(void * 100 <= rows.len() * VOID_PERCENT, "{void} void trials are too many");
            let missed = figures::missed_goals(&rows);
            assert!(missed.is_empty(), "goals are missed: {}", missed.join(", "));
            return;
        }
        assert!(failures.is_empty(), "{} of {} answers failed", failures.len(), rows.len());
        let drawn: Vec<&Row> = rows.iter().filter(|row| row.demand == Demand::Mostly).collect();
        let named = drawn.iter().filter(|row| row.verdict.named.is_ok()).count();
        assert!(named * 100 >= drawn.len() * NAMED_PERCENT, "{named} of {} are named", drawn.len());
    }

    /// Finds the recorded trials by their numbers, since changed kinds may give the seed another draw.
    fn take_recorded_names(&mut self) {
        let folders = fs::read_dir(&self.folder).into_iter().flatten().flatten();
        for row in folders.filter_map(|folder| first_sight::read(&folder.path())).flatten() {
            let is_same =
                |it: &&mut Trial| it.name.split('/').next() == row.trial.split('/').next();
            if let Some(trial) = self.trials.iter_mut().find(is_same) {
                (trial.name, trial.has_past) = (row.trial, row.has_past);
            }
        }
    }

    /// Refuses a folder whose record this run would overwrite, or mix with another.
    fn claim_folder(&self, playing: Playing, recorded: Option<&[Trial]>) {
        let refuse = |why: &str| panic!("{}: {why}; choose another folder", self.folder.display());
        let mut origin = vec![("seed", self.seed.to_string())];
        origin.extend(self.number().map(|number| ("round", number.to_owned())));
        let has_round = first_sight::has_round(&self.folder);
        if let Some(trials) = recorded {
            let draw = crc32fast::hash(listing(trials).as_bytes());
            origin.extend([("program", program_identity()), ("draw", format!("{draw:08x}"))]);
            if !has_round && trials.iter().any(|it| self.folder_of(&it.name).exists()) {
                refuse("it has trials of an unknown seed and program");
            }
            first_sight::begin(&self.folder, &origin);
        } else if has_round && playing != Playing::None {
            refuse("it has the record of a round");
        }
        if let Some(difference) = first_sight::difference(&self.folder, &origin) {
            refuse(&difference);
        }
    }

    fn write(&self, name: &str, text: &str) {
        let file = self.folder.join(name);
        fs::write(&file, text).unwrap_or_else(|error| panic!("{}: {error}", file.display()));
    }

    /// Writes the first outcomes so far, so that an interrupted round has its record too.
    fn write_record(&self, trials: &[Trial]) {
        static WRITING: Mutex<()> = Mutex::new(());
        let _turn = WRITING.lock().unwrap_or_else(PoisonError::into_inner);
        let kept = trials.iter().filter_map(|it| first_sight::read(&self.folder_of(&it.name)));
        self.write("first-sight.tsv", &record(&kept.flatten().collect::<Vec<_>>()));
    }

    /// Returns the rows of all trials that are stored in the end, in the order of the selection.
    fn settle_all(&self, playing: Playing, recorded: Option<&[Trial]>) -> Vec<Row> {
        let deadline = self.time_limit.map(|limit| Instant::now() + limit);
        let (stored, missing): (Vec<&Trial>, Vec<&Trial>) = self.trials.iter().partition(|it| {
            playing != Playing::All && Truth::read(&self.folder_of(&it.name)).is_some()
        });
        let judge = |trial: &Trial| {
            let folder = self.folder_of(&trial.name);
            let Some(trials) = recorded else { return rows(trial, &folder) };
            let first = first_sight::read(&folder).unwrap_or_else(|| {
                let rows = rows(trial, &folder);
                first_sight::keep(&folder, &rows);
                rows
            });
            self.write_record(trials);
            first
        };
        let mut settled = schedule::run(stored, self.capacity, None, judge);
        if playing != Playing::None {
            settled.extend(schedule::run(missing, self.capacity, deadline, |trial| {
                let begun = Instant::now();
                play(trial, &self.folder_of(&trial.name));
                let rows = judge(trial);
                rows.iter().for_each(|row| announce(row, begun.elapsed()));
                rows
            }));
        }
        let mut rows: Vec<Row> = settled.into_iter().flatten().collect();
        rows.sort_by_key(|row| self.trials.iter().position(|trial| trial.name == row.trial));
        rows
    }

    /// Describes a row that fails, with the command that plays it again.
    fn failure(&self, row: &Row) -> Option<String> {
        let (seed, trial) = (self.seed, &row.trial);
        let mut lines = Some(row.failures()).filter(|reasons| !reasons.is_empty())?;
        lines.extend(row.draw.iter().map(|draw| format!("draw: {}", draw.summary)));
        lines.push(format!("read: {}", self.folder_of(trial).join("transcript.txt").display()));
        lines.push(match (round_number(trial), trial.split('/').next()) {
            (Some(number), Some(short)) => {
                format!("replay: tests/lab/round {number} {seed} --replay {short}")
            }
            _ => format!(
                "replay: ETCD_TRIAGE_SEED={seed} ETCD_TRIAGE_TRIALS={trial} \
                 cargo test --test lab -- --ignored --nocapture trials_are_played"
            ),
        });
        Some(format!("FAILED {}\n  {}\n\n", row.title(), lines.join("\n  ")))
    }
}

/// Returns the round in a trial's name, such as 2 in `r2-07`.
fn round_number(trial: &str) -> Option<&str> {
    let (number, _) = trial.strip_prefix('r')?.split_once('-')?;
    number.parse::<usize>().is_ok().then_some(number)
}

fn announce(row: &Row, took: Duration) {
    let failures = row.failures();
    let miss = row.verdict.named.as_ref().err().map(|reason| format!("missed: {reason}"));
    let outcome = failures.first().or(miss.as_ref()).map_or("ok", String::as_str);
    println!("{} ({} s): {outcome}", row.title(), took.as_secs());
}

/// Returns the version of the program under trial, and a checksum for changes within a commit.
fn program_identity() -> String {
    let path = program::under_trial();
    let version = program::must(&[&path.to_string_lossy(), "--version"], Vec::new());
    let checksum = crc32fast::hash(&fs::read(path).expect("the program can be read"));
    format!("{}, CRC {checksum:08x}", version.lines().next().unwrap_or_default())
}

/// Returns a line for each trial, with a tab between its name and its draw.
pub(super) fn listing(trials: &[Trial]) -> String {
    let line = |trial: &Trial| {
        format!("{}\t{}\n", trial.name, trial.draw.as_ref().map_or("", |draw| &draw.summary))
    };
    trials.iter().map(line).collect()
}
