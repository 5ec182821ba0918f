//! The signals that end or suspend a watch.

use std::{
    io,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

use signal_hook::{
    consts::{SIGCONT, SIGHUP, SIGINT, SIGTERM},
    flag::register,
};

use super::Ending;

/// The signals that have arrived.
#[derive(Debug, Default)]
pub struct Signals {
    interrupted: Arc<AtomicBool>,
    terminated: Arc<AtomicBool>,
    continued: Arc<AtomicBool>,
}

impl Signals {
    /// Installs the handlers. SIGHUP is ignored, so that the watch outlasts a logout.
    ///
    /// # Errors
    /// Fails if a handler cannot be installed.
    pub fn install() -> io::Result<Self> {
        let signals = Self::default();
        register(SIGINT, Arc::clone(&signals.interrupted))?;
        register(SIGTERM, Arc::clone(&signals.terminated))?;
        register(SIGCONT, Arc::clone(&signals.continued))?;
        register(SIGHUP, Arc::default())?;
        Ok(signals)
    }

    /// Whether the recorder was continued since the last call, as after Ctrl-Z and `bg`.
    pub(super) fn was_continued(&self) -> bool {
        self.continued.swap(false, Ordering::Relaxed)
    }

    pub(super) fn ending(&self) -> Option<Ending> {
        let all =
            [(&self.terminated, Ending::Terminated), (&self.interrupted, Ending::Interrupted)];
        all.into_iter().find(|(came, _)| came.load(Ordering::Relaxed)).map(|(_, ending)| ending)
    }
}
