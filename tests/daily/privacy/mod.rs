//! Secrets and names are removed from collected evidence.

mod history;
mod pseudonyms;
mod secrets;
mod sharing;
