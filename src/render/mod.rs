//! Renders a diagnosis, with one file or folder for each output format. Renderers print only the
//! contents of the diagnosis and look nothing up.

mod answer;
pub mod axis;
mod backticks;
mod certainty;
mod changes;
pub mod checklist;
mod cluster;
mod coming_up;
mod commands;
mod contents;
mod data_dirs;
mod evidence_title;
mod figures;
mod fsync;
mod gist;
mod history;
pub mod html;
mod impact;
mod instances;
mod instant;
pub mod json;
mod lines;
pub mod log_lines;
pub mod markdown;
mod member_table;
mod names;
mod place;
pub mod prometheus;
mod series;
pub mod table;
pub mod text;
pub mod units;
pub mod upgrade;
mod why;
mod window;
pub mod wrap;
