//! The table of a round's outcomes, and their sums.

use super::{
    judge::{Named, Verdict},
    truth::Demand,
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

/// The columns up to this one have outcomes that must not occur.
const BAD_COLUMNS: usize = 6;

/// The verdict on one question of a trial.
pub(super) struct Row {
    pub(super) trial: String,
    pub(super) question: String,
    pub(super) has_past: bool,
    pub(super) has_fault: bool,
    pub(super) demand: Demand,
    pub(super) verdict: Verdict,
    /// The codes of the reports, and the pages that the operator followed.
    pub(super) path: String,
}

impl Row {
    pub(super) fn title(&self) -> String {
        format!("{} {}", self.trial, self.question).trim_end().to_owned()
    }

    fn cells(&self) -> [&'static str; 8] {
        let verdict = &self.verdict;
        if verdict.void.is_some() {
            return ["YES", "", "", "", "", "", "", ""];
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

/// Returns a line for each row, and the sums of all rows, those without a past and those with one.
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
    lines.push(format!("\n{:22}{:>16}{:>16}{:>16}\n", "", "all", "without a past", "with a past"));
    let (with, without): (Vec<&Row>, Vec<&Row>) = rows.iter().partition(|row| row.has_past);
    let all: Vec<&Row> = rows.iter().collect();
    for ((all, without), with) in sums(&all).into_iter().zip(sums(&without)).zip(sums(&with)) {
        lines.push(format!("{:22}{:>16}{:>16}{:>16}\n", all.0, all.1, without.1, with.1));
    }
    lines.concat()
}

/// Returns the name and the figure of each sum. A void trial counts in no share.
fn sums(rows: &[&Row]) -> Vec<(&'static str, String)> {
    let count = |column: usize| rows.iter().filter(|row| row.cells()[column] == "YES").count();
    let share = |among: fn(&Row) -> bool, holds: fn(&Verdict) -> bool| {
        let whole = rows.iter().filter(|row| row.verdict.void.is_none() && among(row));
        format!("{} of {}", whole.clone().filter(|row| holds(&row.verdict)).count(), whole.count())
    };
    let mut sums = vec![("answers", rows.len().to_string())];
    sums.extend((0..BAD_COLUMNS).map(|column| (COLUMNS[column], count(column).to_string())));
    sums.extend([
        ("named at once", share(|row| row.has_fault, |it| it.named == Ok(Named::AtOnce))),
        ("named or led to", share(|row| row.has_fault, |it| it.named.is_ok())),
        ("sound, and called so", share(|row| !row.has_fault, |it| it.named.is_ok())),
        ("cured", share(|row| row.verdict.cured.is_some(), |it| it.cured == Some(Ok(())))),
    ]);
    sums
}
