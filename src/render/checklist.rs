//! Lays out the checklist of an inspection, and writes it as terminal text or Markdown.

use std::io::{self, Write};

use jiff::Timestamp;

use super::{
    answer::Answer,
    changes,
    instant::in_sentence,
    markdown::plain,
    names::lookup_text,
    table::{self, Cell},
    wrap,
};
use crate::{
    diagnosis::{Check, CheckResult, Checklist, Diagnosis, Severity, State},
    sort::StableSort,
    text::escape,
    words::{Values, Words, fill},
};

/// The texts of a checklist, which all formats share.
pub(super) struct Sheet {
    /// Cluster, time, verdict and totals, each with its label.
    pub(super) summary: [(&'static str, String); 4],
    /// Lists of sentences, each with its title.
    pub(super) lists: Vec<(String, Vec<String>)>,
    /// The measured checks: title, result, value, limit.
    pub(super) measured: Vec<(CheckResult, [String; 4])>,
    /// The other checks: group, result, titles.
    pub(super) others: Vec<(CheckResult, [String; 3])>,
    /// The program and the diagnosis.
    pub(super) footer: String,
}

impl Sheet {
    pub(super) fn of(diagnosis: &Diagnosis, checklist: &Checklist, words: &Words) -> Self {
        let (own, marks, answer) = (&words.checklist, words.marks, Answer::of(diagnosis, words));
        let names: Vec<_> = diagnosis.members.iter().map(|member| member.key.raw()).collect();
        let names = (!names.is_empty()).then(|| names.join(marks.item));
        let time = checklist.unix_time.and_then(|time| Timestamp::from_second(time).ok());
        let time = time.map(|time| time.strftime("%Y-%m-%d %H:%M:%S UTC").to_string());
        let totals = Values::from([
            ("passed", checklist.count(CheckResult::Passed).to_string()),
            ("failed", checklist.count(CheckResult::Failed).to_string()),
            ("open", checklist.count(CheckResult::NotChecked).to_string()),
        ]);
        let [cluster, evidence, verdict, checks] = own.labels;
        let summary = [
            (cluster, names.unwrap_or_else(|| own.unknown.to_owned())),
            (evidence, time.unwrap_or_else(|| own.unknown.to_owned())),
            (verdict, format!("{}{}{}", answer.state(), marks.colon, answer.headline())),
            (checks, fill(own.totals, &totals)),
        ];
        let mut found: Vec<String> = Vec::new();
        for says in checklist.checks.iter().filter_map(|check| check.says.as_ref()) {
            if !answer.is_coming_up(says) && !found.contains(&in_sentence(says)) {
                found.push(in_sentence(says));
            }
        }
        let risks = diagnosis.coming_up.iter().map(|row| in_sentence(&row.says)).collect();
        let mut lists = vec![
            (own.before_sharing.to_owned(), checklist.unredacted.iter().cloned().collect()),
            (words.repair.title.to_owned(), changes::answers(diagnosis)),
            (words.backups.title.to_owned(), super::backups::sentences(diagnosis, words)),
            (own.findings.to_owned(), found),
            (words.coming_up.title.to_owned(), risks),
        ];
        lists.extend(
            diagnosis
                .changes
                .iter()
                .map(|it| (changes::title(it, words), changes::sentences(it, words))),
        );
        lists.retain(|(_, sentences)| !sentences.is_empty());
        let (measured, others): (Vec<&Check>, Vec<&Check>) =
            checklist.checks.iter().partition(|check| check.group == Check::MEASURED);
        let row = |check: &Check| {
            let value: Vec<_> =
                check.value.clone().into_iter().chain(needs(check, words)).collect();
            let limit = check.limit.clone().unwrap_or_default();
            let cells =
                [check.title.clone(), result(check, words), value.join(marks.clause), limit];
            (check.result, cells)
        };
        let tool = Values::from([
            ("name", diagnosis.tool.name.to_owned()),
            ("version", diagnosis.tool.version.to_owned()),
            ("id", diagnosis.id.clone()),
        ]);
        Self {
            summary,
            lists,
            measured: measured.into_iter().map(row).collect(),
            others: grouped(&others, words),
            footer: fill(own.footer, &tool),
        }
    }
}

fn result(check: &Check, words: &Words) -> String {
    let name = match check.result {
        CheckResult::Passed => "passed",
        CheckResult::NotChecked => "not-checked",
        CheckResult::Failed if check.state == Some(State::Recovered) => "earlier",
        CheckResult::Failed if check.severity == Some(Severity::Info) => "note",
        CheckResult::Failed => "failed",
    };
    lookup_text(words.checklist.results, name).to_owned()
}

fn needs(check: &Check, words: &Words) -> Option<String> {
    Some(fill(words.checklist.needs, &Values::from([("what", check.missing.clone()?)])))
}

/// Joins the checks of a group that have the same result and lack the same evidence.
fn grouped(checks: &[&Check], words: &Words) -> Vec<(CheckResult, [String; 3])> {
    let mut rows = Vec::new();
    for group in checks.chunk_by(|a, b| a.group == b.group) {
        let mut group = group.to_vec();
        let key = |check: &Check| (result(check, words), check.missing.clone());
        group.stable_sort_by_cached_key(|it| {
            (it.result != CheckResult::Failed, it.result != CheckResult::Passed, key(it))
        });
        for same in group.chunk_by(|a, b| key(a) == key(b)) {
            let Some(first) = same.first() else { continue };
            let titles: Vec<&str> = same.iter().map(|check| check.title.as_str()).collect();
            let lacks = needs(first, words).map(|needs| words.marks.aside(&needs));
            let titles = titles.join(words.marks.item) + &lacks.unwrap_or_default();
            let name = lookup_text(words.checklist.groups, first.group).to_owned();
            rows.push((first.result, [name, result(first, words), titles]));
        }
    }
    rows
}

/// Writes the checklist for a terminal.
///
/// # Errors
/// When the output cannot be written.
pub fn text(
    diagnosis: &Diagnosis,
    checklist: &Checklist,
    words: &Words,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    let (sheet, own, marks) =
        (Sheet::of(diagnosis, checklist, words), &words.checklist, words.marks);
    let item = |out: &mut dyn Write, mark: &str, text: &str| {
        wrap::item(out, width, mark, &escape(text).to_string())
    };
    writeln!(out, "{}\n", own.title)?;
    for (label, text) in &sheet.summary {
        item(out, "", &format!("{label}{}{text}", marks.colon))?;
    }
    for (title, sentences) in &sheet.lists {
        writeln!(out, "\n{}", escape(title))?;
        sentences.iter().try_for_each(|says| item(out, "- ", says))?;
    }
    let cells = |row: &[String; 4]| row.iter().map(|text| Cell::from(text.as_str())).collect();
    let mut rows: Vec<Vec<Cell>> = vec![own.columns.map(Cell::from).to_vec()];
    rows.extend(sheet.measured.iter().map(|(_, row)| cells(row)));
    writeln!(out, "\n{}", own.measured_title)?;
    table::write(out, "  ", width, &rows)?;
    writeln!(out, "\n{}", own.others_title)?;
    let mut last = "";
    for (_, [group, result, titles]) in &sheet.others {
        if std::mem::replace(&mut last, group) != group {
            writeln!(out, "  {group}")?;
        }
        item(out, "  - ", &format!("{result}{}{titles}", marks.colon))?;
    }
    writeln!(out)?;
    item(out, "", &sheet.footer)
}

/// Writes the checklist as Markdown.
///
/// # Errors
/// When the output cannot be written.
pub fn markdown(
    diagnosis: &Diagnosis,
    checklist: &Checklist,
    words: &Words,
    out: &mut dyn Write,
) -> io::Result<()> {
    let (sheet, own) = (Sheet::of(diagnosis, checklist, words), &words.checklist);
    writeln!(out, "## {}\n", own.title)?;
    for (label, text) in &sheet.summary {
        writeln!(out, "- **{label}**{}{}", words.marks.colon, plain(text))?;
    }
    for (title, sentences) in &sheet.lists {
        writeln!(out, "\n### {}\n", plain(title))?;
        sentences.iter().try_for_each(|says| writeln!(out, "- {}", plain(says)))?;
    }
    markdown_table(own.measured_title, own.columns, &sheet.measured, out)?;
    markdown_table(own.others_title, own.other_columns, &sheet.others, out)?;
    writeln!(out, "\n{}", plain(&sheet.footer))
}

fn markdown_table<const N: usize>(
    title: &str,
    columns: [&str; N],
    rows: &[(CheckResult, [String; N])],
    out: &mut dyn Write,
) -> io::Result<()> {
    writeln!(out, "\n### {title}\n\n| {} |\n|{}", columns.join(" | "), " --- |".repeat(N))?;
    for (_, cells) in rows {
        // A bar ends a cell even inside a code span.
        let cell = |text: &String| plain(&text.replace('|', "¦"));
        writeln!(out, "| {} |", cells.iter().map(cell).collect::<Vec<_>>().join(" | "))?;
    }
    Ok(())
}
