//! `rules`: lists every diagnosis with its meaning, the evidence that it reads and its alerts.

use unicode_width::UnicodeWidthStr;

use super::{Exit, output::Output};
use crate::{
    render::wrap::item,
    rules::{RULES, Rule},
    words::EN,
};

/// Column headings. Evidence and alerts go below the meaning, because more columns do not fit.
const HEAD: [&str; 3] = ["code", "severity", "meaning"];

/// The last line of the list.
const MORE: &str = "For the steps of a diagnosis or an alert: etcd-triage explain CODE";

/// Nothing can be chosen.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {}

pub(super) fn run(_: &Arguments, output: &Output) -> Result<Exit, Exit> {
    let row = |rule: &Rule| {
        let severity = format!("{:?}", rule.severity).to_ascii_lowercase();
        let mut lines = vec![rule.summary(&EN), format!("Evidence: {}", rule.reads.join("; "))];
        let alerts = &rule.page().alerts;
        lines.extend((!alerts.is_empty()).then(|| format!("Alerts: {}", alerts.join(", "))));
        [rule.code.as_str().to_owned(), severity, lines.join("\n")]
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
        for [code, severity, text] in &rows {
            let mut start = format!("{}{}", padded(code, codes), padded(severity, severities));
            for line in text.lines() {
                item(out, output.width(), &start, line)?;
                start = " ".repeat(start.width());
            }
        }
        writeln!(out)?;
        item(out, output.width(), "", MORE)
    })?;
    Ok(Exit::Ok)
}
