//! The command line, and its compatibility with earlier releases.

mod as_root;
mod backups;
mod before;
mod cli;
mod each;
mod input_names;
mod plan;
mod released;
mod repair_check;
mod verbs;
mod watch;
