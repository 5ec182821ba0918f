//! The text of `--version`, and detection of running as a kubectl plugin.

use std::{env, ffi::OsStr, path::Path};

/// Version, commit and target; the last two come from `build/origin.rs`.
pub(super) const VERSION: &str =
    concat!(env!("CARGO_PKG_VERSION"), " (", env!("ETCD_TRIAGE_ORIGIN"), ")");

/// The name of the executable that `kubectl etcd-triage` runs.
const PLUGIN: &str = "kubectl-etcd_triage";

/// Whether the program was started under its kubectl plugin name.
pub(super) fn is_plugin() -> bool {
    env::args_os()
        .next()
        .is_some_and(|name| Path::new(&name).file_stem() == Some(OsStr::new(PLUGIN)))
}
