//! Judges etcd's own files by their figures.

pub mod backup;
pub mod contents;
pub mod resources;
