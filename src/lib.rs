//! etcd-triage reads the logs and bundles of a misbehaving etcd cluster and names the cause, citing
//! the lines that show it.
//!
//! `docs/architecture.md` lists the modules and their dependencies, and
//! `tests/daily/project/architecture/mod.rs` checks the code against that list.

pub mod address;
pub mod analyze;
mod automaton;
pub mod bundle;
pub mod catalog;
pub mod cli;
pub mod collect;
pub mod compare;
pub mod definition;
pub mod diagnosis;
pub mod facts;
pub mod haystack;
pub mod heuristics;
pub mod layout;
pub mod line;
pub mod parse;
pub mod platform;
pub mod recording;
pub mod redact;
pub mod render;
pub mod rules;
pub mod sandbox;
mod sort;
pub mod state;
pub mod storage;
pub mod text;
pub mod upgrade;
pub mod verdict;
pub mod words;
