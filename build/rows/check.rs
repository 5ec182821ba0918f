//! Validates rows: finds unknown names, conflicting keys, and sentences missing from a page.

use std::collections::BTreeSet;

use super::form::{Course, FILE, MEANING, Nature, PAGES, Row, Rows};

/// The names defined outside the rows that a row can refer to.
pub(super) struct Known<'k> {
    pub(super) messages: &'k BTreeSet<String>,
    pub(super) signs: &'k [String],
    /// The files in `src/rules/checks`.
    pub(super) measures: &'k [String],
}

/// The columns of the table of members.
const COLUMNS: [&str; 4] = ["wal_fsync", "backend_commit", "db", "index"];

/// Returns all errors, each with its location.
pub(super) fn errors(rows: &Rows, known: &Known<'_>) -> Vec<String> {
    let of_row = |row: &Row| {
        let all =
            names(row, rows, known).into_iter().chain(keys(row, known)).chain(sentences(row, rows));
        all.map(|what| format!("{FILE}:{}: {}: {what}", row.line, row.code)).collect::<Vec<_>>()
    };
    let has_row = |name: &&String| {
        let stem = name.strip_suffix(".md").unwrap_or_default();
        rows.row(stem).or_else(|| rows.row(stem.rsplit_once('.')?.0)).is_some()
    };
    let strays = rows.pages.keys().filter(|name| !has_row(name));
    let strays = strays
        .map(|name| format!("{PAGES}/{name} has no row: add one to {FILE}, or take the page out"));
    rows.all.iter().flat_map(of_row).chain(strays).collect()
}

fn names(row: &Row, rows: &Rows, known: &Known<'_>) -> Vec<String> {
    let mut out = Vec::new();
    let mut look = |lists: &[&[String]], kind: &str, is_known: &dyn Fn(&str) -> bool| {
        let unknown =
            lists.iter().flat_map(|list| rows.expand(list)).filter(|name| !is_known(name));
        out.extend(unknown.map(|name| format!("no {kind} is called `{name}`")));
    };
    let is_code = |name: &str| rows.row(name).is_some();
    let is_sign = |name: &str| known.signs.iter().any(|sign| sign == name);
    let is_message = |name: &str| known.messages.contains(name);
    look(&[&row.explains, &row.rivals], "diagnosis", &is_code);
    look(&[&row.proved_by, &row.suggested_by, &row.against, &row.given], "sign", &is_sign);
    look(&[row.accounts_for.as_deref().unwrap_or_default()], "sign or diagnosis", &|name| {
        is_sign(name) || is_code(name)
    });
    look(&[&row.messages, &row.measures_in], "message", &is_message);
    look(&[row.compare.as_slice()], "column", &|name| COLUMNS.contains(&name));
    for line in &row.lines {
        look(&[&line.messages, &line.until, &line.without], "message", &is_message);
        look(&[&line.says, &line.but], "list", &|words| !words.starts_with('@'));
    }
    let is_row_sign =
        |name: &str| row.proving_signs().iter().chain(&row.suggested_by).any(|sign| sign == name);
    row.sentences
        .iter()
        .for_each(|sentence| look(&[sentence.sign.as_slice()], "sign of this row", &is_row_sign));
    out
}

fn keys(row: &Row, known: &Known<'_>) -> impl Iterator<Item = String> {
    let has_file = known.measures.contains(&format!("{}.rs", row.module()));
    let is_shown =
        row.has_lines() || row.has_signs() || row.refusal.is_some() || row.measures.is_some();
    let is_any_line = row.lines.iter().any(|line| line.messages.is_empty() && line.says.is_empty());
    let has_placeholder = row
        .lines
        .iter()
        .flat_map(|line| line.says.iter().chain(&line.but))
        .any(|words| words.contains("{}"));
    let runs_on = row.course == Course::RunsOn;
    let wrong = [
        (row.severity.is_none(), "it has no `severity`"),
        (
            !is_shown,
            "nothing shows it: it needs `prints`, `messages`, `lines`, `texts`, signs, `refusal` or `measures`",
        ),
        (is_any_line, "one of its `lines` fits any line: it needs `messages` or `says`"),
        (has_placeholder, "`says` and `but` have plain words, without `{}`"),
        (runs_on && row.harm.is_none(), "`runs-on` needs a `harm`"),
        (
            !runs_on && (row.fewest.is_some() || row.minutes.is_some()),
            "`fewest` and `minutes` go with `course = \"runs-on\"`",
        ),
        (runs_on && row.beside, "`beside` does not go with `runs-on`"),
        (
            row.listing.is_none() && row.lines.iter().any(|line| line.listed),
            "`listed` needs a `listing`",
        ),
        (
            row.refusal.is_some() && (row.measures.is_some() || !row.lines.is_empty()),
            "`refusal` goes with `messages` alone",
        ),
        (row.measures.is_some() && !has_file, "`measures` needs its file in src/rules/checks/"),
        (
            row.measures.is_none() && has_file,
            "it has code in src/rules/checks/: say in `measures` what a row cannot",
        ),
        (
            row.measures.is_none() && !row.measures_in.is_empty(),
            "`measures_in` goes with `measures`",
        ),
        (
            row.sentences.iter().any(|s| s.text.is_some() == s.sign.is_some()),
            "each of its `sentences` has a `text` or a `sign`",
        ),
    ];
    wrong.into_iter().filter(|(is_wrong, _)| *is_wrong).map(|(_, what)| what.to_owned())
}

fn sentences(row: &Row, rows: &Rows) -> Vec<String> {
    let page = format!("{PAGES}/{}", row.page(None));
    if !rows.pages.contains_key(&row.page(None)) {
        return vec![format!("it has no page: write {page}")];
    }
    let mut wanted: BTreeSet<&str> =
        row.sentences.iter().map(|sentence| sentence.variant.as_str()).collect();
    wanted.extend(row.lines.iter().filter_map(|line| line.variant.as_deref()));
    wanted.extend(
        (row.nature != Nature::Note)
            .then_some("likely")
            .into_iter()
            .chain(row.prints.as_ref().map(|_| MEANING)),
    );
    wanted.extend(if row.beside { &["beside", "beside-over"][..] } else { &[] });
    wanted.extend(match row.course {
        _ if !row.has_lines() => &[][..],
        Course::RunsOn => &["active", "over"],
        Course::Stops | Course::StopsLater | Course::StopsWhenRead => {
            &["active", "recovered", "restarted", "all-healthy"]
        }
    });
    let lacks = |variant: &&str| {
        rows.sentence(row, None, variant)
            .is_none_or(|says| *variant == MEANING && !says.ends_with('.'))
    };
    wanted
        .into_iter()
        .filter(lacks)
        .map(|variant| format!("{page} needs a sentence `- {variant}: ….` below `## Says`"))
        .collect()
}
