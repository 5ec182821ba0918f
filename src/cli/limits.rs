//! Sets up the limits for the commands that read evidence.

use super::place::temporary_folders;
use crate::bundle::{Limits, Spool, StdinCopy};

/// Returns the default limits with a spool file. It must be called before the sandbox is entered,
/// in which no file can be created.
pub(super) fn with_spool() -> Limits {
    Limits { spool: Spool::open(temporary_folders()), ..Limits::default() }
}

/// Like [`with_spool`], for a command that reads its inputs again.
pub(super) fn for_second_reading() -> Limits {
    let spool = || Spool::open(temporary_folders());
    Limits { stdin: StdinCopy::new(spool()), sort_spool: spool(), ..with_spool() }
}
