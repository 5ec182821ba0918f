//! etcd's settings: on its command line, in units and in configuration files.

pub mod cmdline;
pub mod setup;
pub mod timeouts;
