//! Sets up the limits for the commands that read evidence.

use super::place::temporary_folders;
use crate::bundle::{Limits, Spool};

/// Returns the default limits with a spool file. It must be called before the sandbox is entered,
/// in which no file can be created.
pub(super) fn with_spool() -> Limits {
    Limits { spool: Spool::open(temporary_folders()), ..Limits::default() }
}
