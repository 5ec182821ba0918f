//! Archive and compression formats.

pub(super) mod compression;
pub(super) mod gzip;
pub(super) mod name_conflicts;
pub(super) mod tarball;
pub(super) mod zip_directory;
pub(super) mod zip_file;
pub(super) mod zip_stream;
pub(super) mod zip_truncated;
