//! The timeline: its story, its windows, and the lines behind it.

mod activity;
mod clocks;
mod exported_series;
mod typed_times;
