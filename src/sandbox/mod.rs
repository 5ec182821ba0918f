//! Sandboxes the process before it reads evidence, so that an exploited parser can reach only the
//! evidence and the report.

mod bounds;
mod calls;
mod files;

use std::path::PathBuf;

/// The restrictions that the kernel enforces, and those that it does not.
#[derive(Debug, Default)]
pub struct Confinement {
    /// The active restrictions, each phrased as the end of a sentence.
    pub enforced: Vec<&'static str>,
    /// The restrictions that could not be applied, each with the reason.
    pub unavailable: Vec<String>,
}

impl Confinement {
    /// Whether all restrictions are enforced.
    pub fn is_complete(&self) -> bool {
        self.unavailable.is_empty()
    }

    fn note(&mut self, what: &'static str, result: Result<(), String>) {
        match result {
            Ok(()) => self.enforced.push(what),
            Err(why) => self.unavailable.push(format!("{what} ({why})")),
        }
    }
}

/// Permanently confines this thread and all threads that it starts. The paths in `readable` and
/// everything below them can still be read, and open descriptors stay open. Each restriction is
/// applied as far as the kernel supports it.
pub fn confine(readable: &[PathBuf]) -> Confinement {
    let mut out = Confinement::default();
    out.note("memory and file limits", bounds::set());
    out.note("no other file can be opened", files::restrict(readable));
    out.note("no network, no other programs, no file changes", calls::filter());
    out
}
