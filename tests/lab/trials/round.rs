//! Plays trials side by side, has them judged, and prints the table of the outcomes.

use std::{
    any::Any,
    fs,
    path::{Path, PathBuf},
    sync::Mutex,
    thread,
    time::Instant,
};

use super::{
    judge::{Verdict, judge, timeline},
    lot::Trial,
    report::Report,
    table::{Row, table},
    transcript::Transcript,
    truth::{Demand, Question, Truth},
};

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
    pub(super) at_once: usize,
}

fn reason_of(panic: &(dyn Any + Send)) -> String {
    let text = panic.downcast_ref::<String>().map(String::as_str);
    let text = text.or(panic.downcast_ref::<&str>().copied()).unwrap_or("the lab failed");
    text.split_whitespace().collect::<Vec<_>>().join(" ").chars().take(400).collect()
}

/// Plays a trial into an empty folder. A trial that the lab cannot play does not stop the others.
fn play(trial: &Trial, folder: &Path) {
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
    truth.write(folder);
}

fn rows(trial: &Trial, folder: &Path) -> Vec<Row> {
    let not_played =
        || Truth { breakdown: Some("it was not played".to_owned()), ..Truth::default() };
    let truth = Truth::read(folder).unwrap_or_else(not_played);
    let only_row = |verdict: Verdict, path: String| Row {
        trial: trial.name.clone(),
        question: String::new(),
        has_past: trial.has_past,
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
        let collections = question.collections.iter();
        let reports: Vec<Report> = collections.map(|it| Report::of(folder, &it.bundles)).collect();
        let pages = truth.repair.iter().flat_map(|repair| &repair.pages).map(String::as_str);
        Row {
            trial: trial.name.clone(),
            question: question.name.clone(),
            has_past: trial.has_past,
            has_fault: !question.expected.causes.is_empty(),
            demand: question.expected.demand,
            verdict: judge(&truth, question, &reports),
            path: reports.iter().map(Report::primary).chain(pages).collect::<Vec<_>>().join(" > "),
        }
    };
    truth.questions.iter().map(row).collect()
}

impl Round {
    fn folder_of(&self, trial: &str) -> PathBuf {
        self.folder.join(trial.replace('/', "_"))
    }

    /// Plays and judges the trials, prints the table, and fails if any trial does.
    pub(super) fn run(&self, playing: Playing) {
        let waiting = Mutex::new(self.trials.iter().enumerate());
        let next = || waiting.lock().expect("no trial is played under the lock").next();
        let work =
            || std::iter::from_fn(next).map(|(at, it)| (at, self.settle(it, playing))).collect();
        let mut settled: Vec<(usize, Vec<Row>)> = thread::scope(|scope| {
            let workers: Vec<_> = (0..self.at_once).map(|_| scope.spawn(work)).collect();
            let done = workers.into_iter().map(|worker| worker.join().expect("a worker ends"));
            done.flat_map(|rows: Vec<_>| rows).collect()
        });
        settled.sort_by_key(|(at, _)| *at);
        let rows: Vec<Row> = settled.into_iter().flat_map(|(_, rows)| rows).collect();
        println!("\n{}", table(&rows));
        let failures: Vec<String> = rows.iter().filter_map(|row| self.failure(row)).collect();
        failures.iter().for_each(|failure| println!("{failure}"));
        assert!(failures.is_empty(), "{} of {} answers failed", failures.len(), rows.len());
        let drawn: Vec<&Row> = rows.iter().filter(|row| row.demand == Demand::Mostly).collect();
        let named = drawn.iter().filter(|row| row.verdict.named.is_ok()).count();
        assert!(named * 100 >= drawn.len() * NAMED_PERCENT, "{named} of {} are named", drawn.len());
    }

    fn settle(&self, trial: &Trial, playing: Playing) -> Vec<Row> {
        let (folder, begun) = (self.folder_of(&trial.name), Instant::now());
        if playing == Playing::All || playing == Playing::Missing && Truth::read(&folder).is_none()
        {
            play(trial, &folder);
        }
        let rows = rows(trial, &folder);
        for row in &rows {
            let failures = row.verdict.failures(row.demand);
            let miss = row.verdict.named.as_ref().err().map(|reason| format!("missed: {reason}"));
            let outcome = failures.first().or(miss.as_ref()).map_or("ok", String::as_str);
            println!("{} ({} s): {outcome}", row.title(), begun.elapsed().as_secs());
        }
        rows
    }

    /// Describes a row that fails, with the command that plays it again.
    fn failure(&self, row: &Row) -> Option<String> {
        let reasons = row.verdict.failures(row.demand);
        let transcript = self.folder_of(&row.trial).join("transcript.txt");
        (!reasons.is_empty()).then(|| {
            format!(
                "FAILED {}\n  {}\n  read: {}\n  replay: ETCD_TRIAGE_SEED={} ETCD_TRIAGE_TRIALS={} \
                 cargo test --test lab -- --ignored --nocapture trials_are_played\n",
                row.title(),
                reasons.join("\n  "),
                transcript.display(),
                self.seed,
                row.trial
            )
        })
    }
}
