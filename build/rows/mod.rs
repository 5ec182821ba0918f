//! Generates the diagnosis constants from `src/rules/rows.toml` and the pages in
//! `src/rules/pages/`.

mod check;
mod constants;
mod form;
mod steps;

use std::collections::BTreeSet;

pub(super) use form::Rows;
use form::{FILE, PAGES};

use super::files::{fail_build, names, read, source_path, write};

/// Reads the rows and their pages. On an error, fails the build and returns no rows.
pub(super) fn load() -> Rows {
    let pages = names(PAGES)
        .into_iter()
        .map(|name| (name.clone(), read(&format!("{PAGES}/{name}"))))
        .collect();
    Rows::read(&read(FILE), pages).unwrap_or_else(|error| {
        fail_build(&error);
        Rows::default()
    })
}

/// Validates the rows and writes their constants. `messages` and `signs` are the names that rows
/// can use; `signs` is in id order.
pub(super) fn compile(rows: &Rows, messages: &BTreeSet<String>, signs: &[String]) {
    let known = check::Known { messages, signs, measures: &names("src/rules/checks") };
    check::errors(rows, &known).iter().for_each(|error| fail_build(error));
    for (name, text) in &rows.pages {
        steps::errors(text).iter().for_each(|error| fail_build(&format!("{PAGES}/{name}:{error}")));
    }
    write("rows.rs", &constants::rules(rows, signs, &source_path(PAGES)));
    write("lines.rs", &constants::lines(rows));
}
