//! Ends a collection early on a signal or at its deadline.

#![expect(clippy::disallowed_methods, reason = "the deadline of a collection is measured here")]

use std::{
    io,
    path::PathBuf,
    sync::{
        Arc, Mutex, PoisonError,
        atomic::{AtomicBool, Ordering},
    },
    thread,
    time::{Duration, Instant},
};

use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM};

use super::spool::discard;
use crate::bundle::EndedBy;

/// The exit code after a second signal, as shells report for an interrupted program.
const INTERRUPTED: i32 = 130;

/// The time allowed for writing the archive after a second signal.
const FINAL_GRACE: Duration = Duration::from_secs(1);

/// Signals within this time count as one: `timeout` sends its signal twice, to the program and to
/// its group.
const SIGNAL_DEBOUNCE: Duration = Duration::from_millis(300);

const SIGNAL_POLL_INTERVAL: Duration = Duration::from_millis(20);

/// The notice shown to the user after a signal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StopNotice {
    /// The collection ends soon, with an archive.
    Finishing,
    /// The program exits now, after a second signal. Contains the archive, if one was finished.
    Aborted(Option<PathBuf>),
}

/// The files and folders that the collection has created.
#[derive(Debug, Default)]
struct CreatedPaths {
    /// The paths to remove if the program exits now.
    unfinished: Vec<PathBuf>,
    archive: Option<PathBuf>,
}

/// The shared signal state and deadline of a collection.
#[derive(Clone, Debug)]
pub struct Stop {
    signal: Arc<AtomicBool>,
    /// Whether a second signal came.
    at_once: Arc<AtomicBool>,
    /// Whether a thread is already ending the program after the second signal.
    is_ending: Arc<AtomicBool>,
    created: Arc<Mutex<CreatedPaths>>,
    began: Instant,
    /// When the last command must have ended.
    work_deadline: Instant,
}

/// The time needed to finish up on a busy host, however short the deadline is.
const MIN_WIND_DOWN: Duration = Duration::from_secs(3);

impl Stop {
    /// Starts the clock for a collection that must end within `whole`. Part of that time is
    /// reserved for packing and analysis.
    pub fn within(whole: Duration) -> Self {
        let began = Instant::now();
        let [signal, at_once, is_ending] = [(); 3].map(|()| Arc::new(AtomicBool::new(false)));
        Self {
            signal,
            at_once,
            is_ending,
            created: Arc::default(),
            began,
            work_deadline: began + Self::time_for_commands(whole),
        }
    }

    /// Returns the part of the total time that is available for commands.
    pub(super) fn time_for_commands(whole: Duration) -> Duration {
        whole.saturating_sub((whole / 5).min(Duration::from_secs(10)))
    }

    /// Installs handlers for Ctrl-C, SIGTERM and, with `heeds_hangup`, SIGHUP. The first signal
    /// requests a stop. A second one requests an immediate stop, and ends the program if that takes
    /// more than a second. `notify` is called with the notices for the user.
    ///
    /// # Errors
    /// Fails if the handlers cannot be installed.
    pub fn handle_signals(
        &self,
        heeds_hangup: bool,
        notify: impl Fn(&StopNotice) + Send + 'static,
    ) -> io::Result<()> {
        let [came, is_late] = [(); 2].map(|()| Arc::new(AtomicBool::new(false)));
        for signal in [SIGINT, SIGTERM].into_iter().chain(heeds_hangup.then_some(SIGHUP)) {
            signal_hook::flag::register_conditional_shutdown(
                signal,
                INTERRUPTED,
                Arc::clone(&is_late),
            )?;
            signal_hook::flag::register(signal, Arc::clone(&self.signal))?;
            signal_hook::flag::register(signal, Arc::clone(&came))?;
        }
        let stop = self.clone();
        thread::Builder::new().name("signals".to_owned()).spawn(move || {
            let await_signal = || {
                while !came.swap(false, Ordering::Relaxed) {
                    thread::sleep(SIGNAL_POLL_INTERVAL);
                }
            };
            await_signal();
            notify(&StopNotice::Finishing);
            thread::sleep(SIGNAL_DEBOUNCE);
            came.store(false, Ordering::Relaxed);
            await_signal();
            stop.at_once.store(true, Ordering::Relaxed);
            thread::sleep(FINAL_GRACE);
            // Cleanup can hang on an unresponsive disk, so from now on a signal exits directly.
            is_late.store(true, Ordering::Relaxed);
            notify(&stop.clean_up());
            signal_hook::low_level::exit(INTERRUPTED);
        })?;
        Ok(())
    }

    /// Whether a second signal asked to stop at once.
    pub fn is_immediate(&self) -> bool {
        self.at_once.load(Ordering::Relaxed)
    }

    /// Removes unfinished files before the program exits on a second signal, and returns the notice
    /// for the user. Never returns if another thread is already doing so.
    pub fn clean_up(&self) -> StopNotice {
        while self.is_ending.swap(true, Ordering::Relaxed) {
            thread::park();
        }
        let traces = self.created.lock().unwrap_or_else(PoisonError::into_inner);
        traces.unfinished.iter().for_each(|path| discard(path));
        StopNotice::Aborted(traces.archive.clone())
    }

    /// Registers paths to remove if the program has to exit immediately.
    pub(super) fn remove_on_abort(&self, paths: impl IntoIterator<Item = PathBuf>) {
        self.created.lock().unwrap_or_else(PoisonError::into_inner).unfinished.extend(paths);
    }

    /// Registers the finished archive, which is kept however the program ends.
    pub(super) fn keep_archive(&self, archive: PathBuf) {
        let mut traces = self.created.lock().unwrap_or_else(PoisonError::into_inner);
        traces.unfinished.clear();
        traces.archive = Some(archive);
    }

    /// Requests a stop, as a signal does.
    pub(super) fn request(&self) {
        self.signal.store(true, Ordering::Relaxed);
    }

    /// Whether a signal asked to stop.
    pub fn is_requested(&self) -> bool {
        self.signal.load(Ordering::Relaxed)
    }

    /// Returns the reason to stop now, if any.
    pub(super) fn reason(&self) -> Option<EndedBy> {
        if self.is_requested() {
            Some(EndedBy::Signal)
        } else {
            (Instant::now() >= self.work_deadline).then_some(EndedBy::Deadline)
        }
    }

    /// Returns the deadline for a task with the timeout `longest`, no later than the deadline for
    /// all commands.
    pub(super) fn deadline(&self, longest: Duration) -> Instant {
        (Instant::now() + longest).min(self.work_deadline)
    }

    /// Returns the time at which a task must start to wind down. Part of the remaining time, at
    /// most `longest`, is reserved for that.
    pub(super) fn wind_down_deadline(&self, longest: Duration) -> Instant {
        let left = self.work_deadline.saturating_duration_since(Instant::now());
        self.work_deadline - (left / 4).max(MIN_WIND_DOWN.min(left / 2)).min(longest)
    }

    /// Returns the time since the collection started.
    pub(super) fn elapsed(&self) -> Duration {
        self.began.elapsed()
    }
}
