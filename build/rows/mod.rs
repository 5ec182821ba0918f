//! Generates the diagnosis constants from `src/rules/rows.toml` and the pages in `src/rules/pages/`.

mod check;
mod constants;
mod form;

use std::collections::BTreeSet;

pub(super) use form::Rows;
use form::{FILE, PAGES};

use super::files::{names, place, read, refuse, write};

/// Reads the rows and their pages. On an error, fails the build and returns no rows.
pub(super) fn find() -> Rows {
    let pages = names(PAGES).into_iter().map(|name| (name.clone(), read(&format!("{PAGES}/{name}")))).collect();
    Rows::read(&read(FILE), pages).unwrap_or_else(|mistake| {
        refuse(&mistake);
        Rows::default()
    })
}

/// Validates the rows and writes their constants. `messages` and `signs` are the names that rows can use; `signs` is in id order.
pub(super) fn compile(rows: &Rows, messages: &BTreeSet<String>, signs: &[String]) {
    let known = check::Known { messages, signs, measures: &names("src/rules/checks") };
    check::mistakes(rows, &known).iter().for_each(|mistake| refuse(mistake));
    write("rows.rs", &constants::rules(rows, signs, &place(PAGES)));
    write("lines.rs", &constants::lines(rows));
}
