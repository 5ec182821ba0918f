//! Secrets and names are removed from collected evidence.

mod pseudonyms;
mod secrets;
mod sharing;
