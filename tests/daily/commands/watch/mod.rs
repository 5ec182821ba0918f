//! Tests the recorder of `watch`.

#![expect(clippy::disallowed_methods, reason = "made-up hosts are files, and the program is run")]
#![expect(clippy::unwrap_used, reason = "what fails here fails the test, with its place")]

mod command;
mod host;
mod made_up_host;
mod programs;
mod thinning;
