//! Requests etcd's metrics on a thread of its own, one request at a time, so that the host is still
//! measured while a request hangs.

#![expect(clippy::disallowed_methods, reason = "the duration of a request is measured here")]

use std::{
    path::{Path, PathBuf},
    sync::mpsc::{self, Receiver, RecvTimeoutError, Sender},
    thread::{self, Scope},
    time::{Duration, Instant},
};

use super::{
    command::Commands,
    member::{Command, Member},
};
use crate::recording::{Sample, Signal, metrics::sample_of_scrape};

/// The same limit as for the metrics in an ordinary collection.
const MAX_ANSWER_BYTES: usize = 8 << 20;

/// The exit codes with which curl and wget say that nothing listens. Such a request costs etcd
/// nothing, so it is repeated at every sample.
const NOT_LISTENING: [i32; 2] = [7, 4];

/// A failure that took this long was a timeout.
const MIN_TIMEOUT: Duration = Duration::from_secs(1);

/// etcd logs each connection that it rejects, so after this many in a row, requests are spaced out.
const MAX_REJECTIONS: u32 = 3;
const PAUSE_AFTER_REJECTIONS: Duration = Duration::from_secs(9);

/// The result of a request.
#[derive(Debug)]
pub(super) struct Answer {
    /// etcd's signals, with `Up`, `AnswerMs` and `DiskFreeMib`.
    pub sample: Sample,
    /// The metrics, or the reason why there are none.
    pub text: Result<String, String>,
    took: Duration,
    code: Option<i32>,
}

/// The state of the requests.
#[derive(Debug)]
pub(super) struct Scraper {
    requests: Sender<(Command, Option<PathBuf>)>,
    answers: Receiver<Answer>,
    /// The start of the latest request.
    asked_at: Instant,
    is_waiting: bool,
    /// Whether the answer that is awaited must not be used.
    is_void: bool,
    has_failed: bool,
    has_timed_out: bool,
    rejections: u32,
}

impl Scraper {
    /// Starts the thread, which ends when the scraper is dropped.
    pub(super) fn start<'s>(scope: &'s Scope<'s, '_>, commands: &'s Commands) -> Self {
        let (requests, asked) = mpsc::channel::<(Command, Option<PathBuf>)>();
        let (answered, answers) = mpsc::channel();
        scope.spawn(move || {
            for (command, folder) in asked {
                let _ = answered.send(scrape(commands, &command, folder.as_deref()));
            }
        });
        Self {
            requests,
            answers,
            asked_at: Instant::now(),
            is_waiting: false,
            is_void: false,
            has_failed: false,
            has_timed_out: false,
            rejections: 0,
        }
    }

    /// Starts a request, unless one is under way or it is too early for another.
    pub(super) fn ask(&mut self, member: &Member) {
        let is_early =
            self.rejections >= MAX_REJECTIONS && self.asked_at.elapsed() < PAUSE_AFTER_REJECTIONS;
        if self.is_waiting || is_early {
            return;
        }
        let command = if self.has_timed_out { &member.patient_request } else { &member.request };
        self.is_waiting = self.requests.send((command.clone(), member.folder.clone())).is_ok();
        self.asked_at = Instant::now();
    }

    /// Waits for the answer, at most for `longest`.
    pub(super) fn wait(&mut self, longest: Duration) -> Option<Answer> {
        let answer = match self.answers.recv_timeout(longest) {
            Ok(answer) => answer,
            Err(RecvTimeoutError::Timeout) => return None,
            Err(RecvTimeoutError::Disconnected) => {
                thread::sleep(longest);
                return None;
            }
        };
        self.is_waiting = false;
        if std::mem::take(&mut self.is_void) {
            return None;
        }
        self.has_failed = answer.text.is_err();
        self.has_timed_out = self.has_failed && answer.took >= MIN_TIMEOUT;
        let is_rejected = self.has_failed
            && !self.has_timed_out
            && !answer.code.is_some_and(|code| NOT_LISTENING.contains(&code));
        self.rejections = if is_rejected { self.rejections.saturating_add(1) } else { 0 };
        Some(answer)
    }

    /// Gives up the request that is under way, because its duration says nothing about etcd.
    pub(super) fn disregard_request(&mut self) {
        (self.is_void, self.asked_at) = (self.is_waiting, Instant::now());
    }

    /// Sets what is known of etcd in a sample that got no answer of its own.
    pub(super) fn describe_silence(&self, sample: &mut Sample) {
        sample.set(Signal::Up, self.has_failed.then_some(0));
        sample.set(Signal::AnswerMs, self.is_waiting.then(|| millis(self.asked_at.elapsed())));
    }
}

/// Converts a duration to milliseconds.
pub(super) fn millis(time: Duration) -> i64 {
    i64::try_from(time.as_millis()).unwrap_or(i64::MAX)
}

/// Requests the metrics, and the free space in `folder`.
pub(super) fn scrape(commands: &Commands, command: &Command, folder: Option<&Path>) -> Answer {
    let began = Instant::now();
    let ran = commands.run(command, MAX_ANSWER_BYTES);
    let took = began.elapsed();
    // A part of the metrics could end in the middle of a number.
    let mut sample = sample_of_scrape(if ran.code == Some(0) { &ran.output } else { "" }, 0);
    let text = match ran.code {
        Some(0) if sample != Sample::new(0) => Ok(ran.output),
        Some(0) => Err("the response has no etcd metrics".to_owned()),
        _ => Err(ran.error),
    };
    sample.set(Signal::Up, i64::from(text.is_ok()));
    sample.set(Signal::AnswerMs, millis(took));
    // This is asked here because it can hang on a network file system.
    let disk = folder.and_then(|folder| rustix::fs::statvfs(folder).ok());
    let free_mib = disk.map(|disk| disk.f_bavail.saturating_mul(disk.f_frsize) >> 20);
    sample.set(Signal::DiskFreeMib, free_mib.and_then(|mib| i64::try_from(mib).ok()));
    Answer { sample, text, took, code: ran.code }
}
