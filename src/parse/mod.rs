//! Parses bytes into records that cite their source, with one module for each kind of evidence.

mod alerts;
pub mod api_server;
pub mod commands;
pub mod config;
pub mod duration;
pub mod etcdctl;
pub mod export;
pub mod extract;
pub mod figures;
pub mod host;
pub mod http;
pub mod journal;
pub mod kinds;
pub mod kubelet;
pub mod log;
pub mod logbook;
pub mod logged_writes;
pub mod manifest;
pub mod metrics;
pub mod patroni;
pub mod prose;
pub mod records;
mod repeated;
pub mod responses;
pub mod series;
pub mod text;
pub mod tool_output;
