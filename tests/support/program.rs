//! Selects the binary for tests that run it on many fixtures.

use std::path::PathBuf;

/// Returns `ETCD_TRIAGE_PROGRAM`, which `tests/run` sets to its release build. Defaults to the
/// unoptimized test build, which is five times slower.
#[expect(clippy::disallowed_methods, reason = "who runs the tests says which program")]
pub(crate) fn program() -> PathBuf {
    std::env::var_os("ETCD_TRIAGE_PROGRAM")
        .map_or_else(|| env!("CARGO_BIN_EXE_etcd-triage").into(), PathBuf::from)
}
