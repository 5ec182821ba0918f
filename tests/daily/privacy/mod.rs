//! Secrets and names are removed from collected evidence.

mod history;
mod names;
mod pseudonyms;
mod secrets;
mod sharing;
