//! Shows that a watch is alive and what it has caught: on a terminal in a line that changes, and in
//! a log file in a line every ten minutes.

#![expect(clippy::disallowed_methods, reason = "only a terminal gets a line that changes")]

use std::io::{self, IsTerminal};

use jiff::Timestamp;

use super::watch::redacted;
use crate::{
    cli::output::{ERASE, Output},
    collect::{now, ring::Ring, watch::Report},
    recording::{Trigger, Triggers},
    words::{Values, Words, fill},
};

/// A log file gets its first sign of life after 20 s, and then one every ten minutes.
const FIRST_LOG_SAMPLE: u64 = 10;
const SAMPLES_BETWEEN_LOG_LINES: u64 = 300;

/// Bad values that have not ended yet.
struct Episode {
    from_ms: i64,
    to_ms: i64,
    triggers: Triggers,
}

/// The progress of a watch.
pub(super) struct Progress<'a> {
    ring: &'a Ring,
    ends_ms: i64,
    words: &'a Words,
    output: &'a Output,
    samples: u64,
    last_sample_ms: i64,
    episodes: u64,
    episode: Option<Episode>,
    cannot_write: bool,
}

impl<'a> Progress<'a> {
    pub(super) fn new(ring: &'a Ring, ends_ms: i64, words: &'a Words, output: &'a Output) -> Self {
        Self {
            ring,
            ends_ms,
            words,
            output,
            samples: 0,
            last_sample_ms: now().as_millisecond(),
            episodes: 0,
            episode: None,
            cannot_write: false,
        }
    }

    pub(super) fn show(&mut self, report: Report) {
        let words = &self.words.watch;
        match report {
            Report::NoAnswer(why) => {
                self.print(words.no_answer, [("why", redacted(&self.words.translate(&why)))]);
            }
            Report::AnswersAgain => self.print(words.answers, []),
            Report::Found(pid) => self.print(words.found, [("pid", pid.to_string())]),
            Report::Sampled { at_ms, triggers, is_in_episode } => {
                self.follow_episode(at_ms, triggers, is_in_episode);
                self.show_sign_of_life(at_ms);
            }
        }
    }

    /// Prints what the whole watch has caught.
    pub(super) fn finish(self) {
        self.print(self.words.watch.summary, [("caught", self.caught())]);
    }

    fn follow_episode(&mut self, at_ms: i64, triggers: Triggers, is_in_episode: bool) {
        let words = &self.words.watch;
        let from_ms = std::mem::replace(&mut self.last_sample_ms, at_ms);
        match &mut self.episode {
            None if is_in_episode => {
                self.episodes += 1;
                self.episode = Some(Episode { from_ms, to_ms: at_ms, triggers });
                self.print(words.caught, [("what", self.describe(triggers))]);
            }
            Some(episode) if !triggers.is_empty() => {
                (episode.to_ms, episode.triggers) = (at_ms, episode.triggers.union(triggers));
            }
            Some(episode) if !is_in_episode => {
                let seconds = (episode.to_ms - episode.from_ms + 500) / 1000;
                let triggers = episode.triggers;
                self.episode = None;
                let values = [("n", seconds.to_string()), ("what", self.describe(triggers))];
                self.print(words.quiet_again, values);
            }
            _ => {}
        }
    }

    fn show_sign_of_life(&mut self, at_ms: i64) {
        let (words, health) = (&self.words.watch, self.ring.health());
        match (&health.problem, self.cannot_write) {
            (Some(why), false) => {
                self.print(words.cannot_write, [("why", self.words.translate(why))])
            }
            (None, true) => self.print(words.writes_again, []),
            _ => {}
        }
        self.cannot_write = health.problem.is_some();
        self.samples += 1;
        let mut values = Values::from([
            ("left", time_left(self.ends_ms - at_ms)),
            ("n", self.samples.to_string()),
            ("caught", self.caught()),
        ]);
        if is_in_foreground() {
            // The line must not wrap at 80 columns, or it cannot be erased.
            let at = Timestamp::from_millisecond(at_ms).unwrap_or_default();
            values.insert("time", at.strftime("%H:%M:%S UTC").to_string());
            self.output.prompt(&format!("{ERASE}{}", fill(words.alive, &values)));
        } else if self.samples % SAMPLES_BETWEEN_LOG_LINES == FIRST_LOG_SAMPLE {
            self.print(words.alive, values);
        }
    }

    fn caught(&self) -> String {
        let words = &self.words.watch;
        let sentence = if self.episodes == 0 { words.nothing_caught } else { words.some_caught };
        fill(sentence, &Values::from([("n", self.episodes.to_string())]))
    }

    fn describe(&self, triggers: Triggers) -> String {
        let describe = |trigger: Trigger| {
            let known = self.words.watch.triggers.iter().find(|(name, _)| *name == trigger.name());
            known.map_or(trigger.name(), |(_, words)| *words)
        };
        triggers.iter().map(describe).collect::<Vec<_>>().join(self.words.marks.item)
    }

    /// Prints a line that stays, with the current time.
    fn print(&self, sentence: &str, values: impl IntoIterator<Item = (&'static str, String)>) {
        let values = values.into_iter().chain([("time", time(now().as_millisecond()))]).collect();
        let erase = if is_in_foreground() { ERASE } else { "" };
        self.output.progress(&format!("{erase}{}", fill(sentence, &values)));
    }
}

/// Whether stderr is a terminal that this program has to itself. In the background, a line that
/// changes would overwrite what the user types.
pub(super) fn is_in_foreground() -> bool {
    let group = rustix::termios::tcgetpgrp(io::stderr());
    io::stderr().is_terminal() && group.is_ok_and(|group| group == rustix::process::getpgrp())
}

/// Formats a time in milliseconds since 1970.
pub(super) fn time(at_ms: i64) -> String {
    let at = Timestamp::from_millisecond(at_ms).unwrap_or_default();
    at.strftime("%Y-%m-%d %H:%M:%S UTC").to_string()
}

/// Formats a duration in its two largest units, as `watch` takes them.
fn time_left(ms: i64) -> String {
    let seconds = ms.max(0) / 1000;
    let (minutes, hours) = (seconds / 60, seconds / 3600);
    match hours {
        0 => format!("{minutes}m {}s", seconds % 60),
        1..24 => format!("{hours}h {}m", minutes % 60),
        _ => format!("{}d {}h", hours / 24, hours % 24),
    }
}
