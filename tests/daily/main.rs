//! The tests for daily work. They need no root, no network and no other package.
//!
//! They are one program because each test program links the whole library. Slow sweeps are marked
//! `#[ignore]`. `tests/run` includes them all, and `tests/run quick` those whose reason names it.

mod commands;
mod diagnoses;
mod input;
mod output;
mod privacy;
mod project;
mod timeline;

#[path = "../support/analysis.rs"]
mod analysis;
#[path = "../support/archives.rs"]
mod archives;
#[path = "../support/bbolt.rs"]
mod bbolt;
#[path = "../support/fixtures.rs"]
mod fixtures;
#[path = "../support/made_up_history.rs"]
mod made_up_history;
#[path = "../support/made_up_log.rs"]
mod made_up_log;
#[path = "../support/made_up_must_gather.rs"]
mod made_up_must_gather;
#[path = "../support/page_cases.rs"]
mod page_cases;
#[path = "../support/program.rs"]
mod program;
#[path = "../support/recorded.rs"]
mod recorded;
#[path = "../support/secrets.rs"]
mod secrets;
#[path = "../support/site.rs"]
#[expect(dead_code, reason = "the tests of `collect` use the rest")]
#[expect(clippy::disallowed_methods, reason = "a mock site is made of files and programs")]
mod site;
#[path = "../support/violations.rs"]
#[expect(clippy::indexing_slicing, reason = "a missing key of a JSON value is null")]
mod violations;
