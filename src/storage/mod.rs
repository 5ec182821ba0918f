//! Reads etcd's own files (database, WAL and raft snapshot) into figures. It opens no file itself,
//! and trusts no length, offset or count in what it reads.

pub mod database;
mod detect;
pub mod digests;
pub mod figures;
mod kubernetes;
mod protobuf;
pub mod raft_snapshot;
mod read_at;
pub mod wal;

pub use detect::{DETECT_BYTES, claimed_bytes, detect};
pub use read_at::{FileSlice, ReadAt};
