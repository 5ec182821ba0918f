//! The outcomes of each trial, as a table to read and as a record to keep.

use serde::{Deserialize, Serialize};

use super::{
    judge::{Named, Verdict},
    truth::{Demand, Draw},
};

const COLUMNS: [&str; 8] = [
    "void",
    "false statement",
    "wrong all-clear",
    "false alarm",
    "Certain wrong",
    "harm",
    "named",
    "cured",
];

/// The verdict on one question of a trial.
#[derive(Serialize, Deserialize)]
pub(super) struct Row {
    pub(super) trial: String,
    pub(super) question: String,
    pub(super) draw: Option<Draw>,
    pub(super) has_past: bool,
    pub(super) has_fault: bool,
    pub(super) demand: Demand,
    pub(super) verdict: Verdict,
    /// The codes of the reports, the pages that the operator followed, and a forecast.
    pub(super) path: String,
}

impl Row {
    pub(super) fn title(&self) -> String {
        format!("{} {}", self.trial, self.question).trim_end().to_owned()
    }

    pub(super) fn platform(&self) -> &str {
        self.trial.split('/').nth(1).unwrap_or_default()
    }

    pub(super) fn is_new(&self) -> bool {
        self.draw.as_ref().is_some_and(|draw| draw.is_new)
    }

    /// Whether an operator followed the steps for a fault that would have stayed.
    pub(super) fn needs_cure(&self) -> bool {
        let lasts = |draw: &Draw| self.has_fault && draw.is_lasting && !draw.is_over;
        self.verdict.cured.is_some() && self.draw.as_ref().is_none_or(lasts)
    }

    /// Lists the outcomes that fail this row. In the whole lot, each miss is worth a look.
    pub(super) fn failures(&self) -> Vec<String> {
        self.verdict.failures(if self.draw.is_some() { Demand::Always } else { self.demand })
    }

    /// Returns the set of the fault's kind, and the fault's course.
    fn fault(&self) -> [&'static str; 2] {
        let kind = if self.is_new() { "new" } else { "known" };
        match &self.draw {
            Some(draw) if draw.is_over => [kind, "over"],
            Some(draw) if draw.is_lasting => [kind, "lasting"],
            _ if self.has_fault || self.is_new() => [kind, "recurring"],
            _ => ["", ""],
        }
    }

    fn cells(&self) -> [&'static str; 8] {
        let verdict = &self.verdict;
        if verdict.void.is_some() {
            return ["YES", "", "", "", "", verdict.harm.as_ref().map_or("", |_| "YES"), "", ""];
        }
        let bad = |outcome: &Option<String>| if outcome.is_some() { "YES" } else { "no" };
        let named = match verdict.named {
            Ok(Named::AtOnce) => "yes",
            Ok(Named::OnRequest) => "led to",
            Err(_) => "NO",
        };
        let cured = verdict.cured.as_ref().map_or("", |it| if it.is_ok() { "yes" } else { "NO" });
        [
            "no",
            bad(&verdict.false_statement),
            bad(&verdict.wrong_all_clear),
            bad(&verdict.false_alarm),
            bad(&verdict.wrongly_certain),
            bad(&verdict.harm),
            named,
            cured,
        ]
    }
}

/// Returns a line for each row.
pub(super) fn table(rows: &[Row]) -> String {
    let width = rows.iter().map(|row| row.title().len()).max().unwrap_or_default();
    let line = |title: &str, cells: &[&str], path: &str| {
        let cells = cells.iter().zip(COLUMNS);
        let cells = cells.map(|(cell, head)| format!("{cell:0$}", head.len().max("led to".len())));
        let line = format!("{title:width$}  {}  {path}", cells.collect::<Vec<_>>().join("  "));
        format!("{}\n", line.trim_end())
    };
    let mut lines = vec![line("trial", &COLUMNS, "reports > pages")];
    lines.extend(rows.iter().map(|row| line(&row.title(), &row.cells(), &row.path)));
    lines.concat()
}

/// Returns the rows as tab-separated values. Reasons are left out, since they quote local paths.
pub(super) fn record(rows: &[Row]) -> String {
    let mut lines = vec![format!(
        "trial\tkind\tcourse\t{}\treports\tfalse reports\tCertain reports\t\
         wrong Certain reports\treports > pages\tdraw\n",
        COLUMNS.join("\t")
    )];
    for row in rows {
        let tally = &row.verdict.reports;
        let counts = [tally.all, tally.with_false_statement, tally.certain, tally.wrongly_certain];
        let cells = [
            row.title(),
            row.fault().join("\t"),
            row.cells().join("\t"),
            counts.map(|count| count.to_string()).join("\t"),
            row.path.clone(),
            row.draw.as_ref().map(|draw| draw.summary.clone()).unwrap_or_default(),
        ];
        lines.push(format!("{}\n", cells.join("\t")));
    }
    lines.concat()
}
