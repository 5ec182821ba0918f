//! Facts about the stored data: alarms, hashes, compaction and data directories.

pub(super) mod alarms;
pub(super) mod compaction;
pub(super) mod data_dirs;
pub(super) mod directories;
pub(super) mod files;
pub(super) mod hashes;
pub(super) mod place;
pub(super) mod raft_log;
