//! Judges etcd's own files by their figures.

pub mod backup;
pub mod cluster;
pub mod comparison;
pub mod conflicts;
pub mod contents;
pub mod members;
pub mod recovery;
pub mod resources;
