//! The recorder's loop: a sample every two seconds, and quick checks between them.

#![expect(clippy::disallowed_methods, reason = "the pace of the samples is kept here")]

use std::{
    sync::mpsc::SyncSender,
    thread,
    time::{Duration, Instant},
};

use super::{
    Ending, MAX_DISTANCE_MS, Recorder, Report, STEP_MS,
    capture::{Captures, Moment},
    scraper::{Answer, Scraper, millis},
    signals::Signals,
    thinning::Thinning,
    usage::{Program, Usages},
};
use crate::{
    collect::{now, ring::Ring, site::may_be_etcd},
    recording::{Differences, Sample, Signal, format::Record, metrics::member_id_of_scrape},
};

const STEP: Duration = Duration::from_millis(STEP_MS);

/// The time between two checks for new processes, a paused etcd and signals.
const CHECK_INTERVAL: Duration = Duration::from_millis(200);

/// The time within which a signal's handler has run.
const SIGNAL_DELIVERY: Duration = Duration::from_millis(20);

/// A process that may be the member, but could not be used, is examined again after this many samples.
const SAMPLES_BETWEEN_SEARCHES: u64 = 15;

/// Triggers belong to one episode unless this many quiet samples, or 10 s, lie between them.
const QUIET_SAMPLES_BETWEEN_EPISODES: u64 = 5;

/// The host's part of a sample, which waits for etcd's answer.
#[derive(Debug)]
struct Measured {
    sample: Sample,
    used: Usages,
    blocked: Vec<Program>,
}

/// The state of the loop.
#[derive(Debug)]
pub(super) struct Sampler<'a> {
    recorder: Recorder,
    ring: &'a Ring,
    scraper: Scraper,
    captures: Captures,
    reports: SyncSender<Report>,
    differences: Differences,
    thinning: Thinning,
    /// The processes that were last examined for being the member.
    candidates: Vec<u32>,
    samples_without_process: u64,
    quiet_samples: u64,
}

impl<'a> Sampler<'a> {
    pub(super) fn new(
        recorder: Recorder,
        ring: &'a Ring,
        (scraper, captures): (Scraper, Captures),
        reports: SyncSender<Report>,
    ) -> Self {
        Self {
            recorder,
            ring,
            scraper,
            captures,
            reports,
            differences: Differences::new(MAX_DISTANCE_MS),
            thinning: Thinning::default(),
            candidates: Vec::new(),
            samples_without_process: 0,
            quiet_samples: QUIET_SAMPLES_BETWEEN_EPISODES,
        }
    }

    /// Samples until the end time or a signal, and writes what was held back.
    pub(super) fn run(mut self, ends_ms: i64, signals: &Signals) -> Ending {
        let (mut due, mut delay) = (Instant::now(), Duration::ZERO);
        let mut waiting: Option<Measured> = None;
        let ending = loop {
            let is_over = || (now().as_millisecond() >= ends_ms).then_some(Ending::TimeIsUp);
            if let Some(ending) = signals.ending().or_else(is_over) {
                break ending;
            }
            let began = Instant::now();
            let sleep = CHECK_INTERVAL.min(due.saturating_duration_since(began));
            let answer = self.scraper.wait(sleep);
            let woke = Instant::now();
            let late = woke.saturating_duration_since(due.min(began + sleep));
            // Another thread may still have to run the signal's handler.
            if late > STEP / 4 {
                thread::sleep(SIGNAL_DELIVERY);
            }
            // The user suspended the recorder, which is no stall of the host or of etcd.
            if signals.was_continued() && late.max(delay) > STEP / 4 {
                self.scraper.disregard_request();
                (waiting, due, delay) = (None, woke, Duration::ZERO);
                continue;
            }
            delay = delay.max(late);
            if answer.is_some() || woke >= due {
                self.complete(waiting.take(), answer);
            }
            if woke < due {
                self.recorder.processes.read_new();
                self.recorder.host.check_for_pause();
                continue;
            }
            waiting = Some(self.measure(std::mem::take(&mut delay)));
            // Samples that were missed are not made up for.
            due = if late < STEP / 2 { due + STEP } else { woke + STEP };
        };
        // A request that has just begun says nothing about etcd.
        let has_waited = Instant::now() + STEP / 2 > due;
        self.complete(waiting.filter(|_| has_waited), None);
        self.ring.append(&self.thinning.finish());
        self.captures.store();
        ending
    }

    /// Measures the host, and requests the metrics.
    fn measure(&mut self, delay: Duration) -> Measured {
        let mut sample = Sample::new(now().as_millisecond());
        sample.set(Signal::WakeDelayMs, millis(delay));
        if !self.recorder.host.has_process() {
            self.look_for_etcd();
        }
        self.recorder.host.measure(&mut sample);
        let used = self.recorder.processes.scan();
        self.scraper.ask(&self.recorder.member);
        Measured { sample, used, blocked: self.recorder.processes.blocked().cloned().collect() }
    }

    /// Looks for the member among the processes, if one that may be etcd has appeared.
    fn look_for_etcd(&mut self) {
        self.samples_without_process += 1;
        if self.samples_without_process.is_multiple_of(SAMPLES_BETWEEN_SEARCHES) {
            self.candidates.clear();
        }
        self.recorder.processes.read_new();
        let candidates = self.recorder.processes.named(may_be_etcd);
        let has_new = candidates.iter().any(|pid| !self.candidates.contains(pid));
        self.candidates = candidates;
        if let Some(member) = has_new.then(|| self.recorder.member.find_again()).flatten() {
            member.pid.into_iter().for_each(|pid| self.report(Report::Found(pid)));
            self.recorder.member = member;
            self.recorder.follow_member();
        }
    }

    /// Adds etcd's part to a sample, and passes it on to the ring, the captures and the user.
    fn complete(&mut self, measured: Option<Measured>, answer: Option<Answer>) {
        let Some(Measured { mut sample, used, blocked }) = measured else { return };
        let metrics = match answer {
            Some(answer) => self.take_answer(answer, &mut sample),
            None => {
                self.scraper.describe_silence(&mut sample);
                None
            }
        };
        let at_ms = sample.at_ms;
        let triggers = self.differences.next(&sample).map(|it| it.triggers).unwrap_or_default();
        let is_bad = !triggers.is_empty();
        let begins_episode = is_bad && self.quiet_samples >= QUIET_SAMPLES_BETWEEN_EPISODES;
        self.quiet_samples = if is_bad { 0 } else { self.quiet_samples + 1 };
        let moment = Moment { at_ms, triggers, used: &used, blocked, metrics };
        self.captures.add(moment, begins_episode, &self.recorder.member);
        let records = self.thinning.push(sample, used, is_bad);
        if !records.is_empty() {
            self.ring.append(&records);
        }
        let is_in_episode = self.quiet_samples < QUIET_SAMPLES_BETWEEN_EPISODES;
        self.report(Report::Sampled { at_ms, triggers, is_in_episode });
    }

    /// Copies the signals of an answer into a sample, and returns its text.
    fn take_answer(&mut self, answer: Answer, sample: &mut Sample) -> Option<String> {
        for &signal in Signal::ALL {
            sample.set(signal, sample.get(signal).or(answer.sample.get(signal)));
        }
        let was_answered = std::mem::replace(&mut self.recorder.was_answered, answer.text.is_ok());
        let text = match answer.text {
            Ok(text) => text,
            Err(why) => {
                if was_answered {
                    self.report(Report::NoAnswer(why));
                }
                return None;
            }
        };
        // The member answers, so its process is one that was not recognised.
        if sample.get(Signal::EtcdRuns) == Some(0) {
            sample.set(Signal::EtcdRuns, None);
        }
        if !was_answered {
            self.report(Report::AnswersAgain);
            // A member that was removed and added again has another id.
            let mut header = self.recorder.header.clone();
            header.member_id = member_id_of_scrape(&text).or(header.member_id);
            header.device = self.recorder.host.device().map(str::to_owned);
            if header != self.recorder.header {
                self.ring.append(&self.thinning.finish());
                self.ring.append(&[Record::Header(header.clone())]);
                self.recorder.header = header;
            }
        }
        Some(text)
    }

    /// Drops the report if the terminal does not keep up, because sampling must go on.
    fn report(&self, report: Report) {
        let _ = self.reports.try_send(report);
    }
}
