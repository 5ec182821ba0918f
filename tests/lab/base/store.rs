//! The lab's store of etcd's versions and the hosts' systems.

use std::{
    env,
    path::{Path, PathBuf},
};

/// The folder with all that the lab fetches or builds once.
pub(crate) fn store() -> PathBuf {
    env::var_os("ETCD_TRIAGE_LAB_STORE")
        .map_or_else(|| Path::new(env!("CARGO_TARGET_TMPDIR")).with_file_name("lab"), PathBuf::from)
}

/// Returns the folder with the binaries of an etcd version.
pub(crate) fn programs(version: &str) -> PathBuf {
    let unpacked = store().join("etcd");
    let programs = unpacked.join(version);
    assert!(
        programs.join("etcd").exists(),
        "etcd {version} is not in {}: see tests/lab/README.md",
        unpacked.display()
    );
    programs
}
