//! `rules`: lists every diagnosis with the evidence that it reads and its related alerts.

use unicode_width::UnicodeWidthStr;

use super::{Exit, output::Output};
use crate::{
    render::wrap::item,
    rules::{RULES, Rule},
};

/// Column headings. Alerts share the evidence column, because the longest alert name would leave no
/// space for the evidence.
const HEAD: [&str; 3] = ["code", "severity", "evidence; alerts"];

/// Nothing can be chosen.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {}

pub(super) fn run(_: &Arguments, output: &Output) -> Result<Exit, Exit> {
    let row = |rule: &Rule| {
        let severity = format!("{:?}", rule.severity).to_ascii_lowercase();
        let alerts = &rule.page().alerts;
        let sources: Vec<&str> =
            rule.reads.iter().copied().chain(alerts.iter().map(String::as_str)).collect();
        [rule.code.as_str().to_owned(), severity, sources.join("; ")]
    };
    let rows: Vec<[String; 3]> =
        std::iter::once(HEAD.map(str::to_owned)).chain(RULES.iter().map(row)).collect();
    let widest = |at: usize| {
        rows.iter().filter_map(|row| row.get(at)).map(|cell| cell.width()).max().unwrap_or_default()
    };
    let (codes, severities) = (widest(0), widest(1));
    let padded = |cell: &str, width: usize| {
        format!("{cell}{}", " ".repeat(width.saturating_sub(cell.width()) + 2))
    };
    output.data(|out| {
        rows.iter().try_for_each(|[code, severity, sources]| {
            item(
                out,
                output.width(),
                &format!("{}{}", padded(code, codes), padded(severity, severities)),
                sources,
            )
        })
    })?;
    Ok(Exit::Ok)
}
