//! The timeline: its story, its windows, and the lines behind it.

mod activity;
