//! The timeline: its story, its windows, and the lines behind it.

mod activity;
pub(crate) mod agreement;
mod around;
mod charts;
mod clocks;
mod command;
mod exported_series;
mod first_page;
mod lines;
mod merged_lines;
mod story;
mod typed_times;
