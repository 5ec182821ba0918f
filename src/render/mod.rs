//! One file for each output format. A presenter prints what the diagnosis says and looks nothing up.

mod answer;
mod certain;
mod cluster;
mod commands;
mod fsync;
mod gist;
pub mod html;
mod instant;
pub mod json;
mod lines;
pub mod markdown;
mod names;
pub mod table;
pub mod text;
pub mod units;
pub mod upgrade;
mod who;
mod why;
pub mod wrap;
