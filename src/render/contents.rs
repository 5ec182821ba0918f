//! Builds the tables of what fills a database, which all report formats share.

use super::{
    answer::Answer,
    units::{bytes, grouped},
    wrap,
};
use crate::{
    diagnosis::{Code, DatabaseRow, Finding, PrefixRow, RewrittenKeyRow, Severity, Step},
    text::{InputNames, Untrusted},
    words::{ContentWords, Values, fill},
};

/// Maximum display width of a prefix, a writer or a path. A hostile file can supply a megabyte.
const MAX_NAME_COLUMNS: usize = 80;

/// The shares of a database below which a kind of content and a rewritten key are left out.
const MIN_PART_SHARE: f64 = 0.001;
const MIN_KEY_SHARE: f64 = 0.005;

/// Nobody who sends a data directory asks what fills a smaller database.
const MIN_SHOWN_BYTES: u64 = 500_000;

/// The faults whose cure depends on the contents of the database.
const OF_SIZE: [Code; 3] = [Code::DB_QUOTA_EXCEEDED, Code::DB_QUOTA_NEAR, Code::DB_FRAGMENTED];

/// A table of escaped texts.
pub(super) struct Table {
    pub(super) head: Vec<&'static str>,
    pub(super) rows: Vec<Vec<String>>,
}

impl Table {
    /// Creates a table without the columns that are empty in all rows.
    fn new<const N: usize>(head: [&'static str; N], rows: &[[String; N]]) -> Self {
        let is_used =
            |at: usize| rows.iter().any(|row| row.get(at).is_some_and(|it| !it.is_empty()));
        let cells = |row: &[String; N]| {
            row.iter().zip(0..).filter(|(_, at)| is_used(*at)).map(|(it, _)| it.clone()).collect()
        };
        Self {
            head: head.into_iter().zip(0..).filter(|(_, at)| is_used(*at)).map(|it| it.0).collect(),
            rows: rows.iter().map(cells).collect(),
        }
    }
}

/// One kind of content, with its size.
pub(super) struct Part {
    /// The name of its colour in HTML.
    pub(super) class: &'static str,
    pub(super) bytes: u64,
    /// Its name and size.
    pub(super) label: String,
}

/// The contents of one database in a report's language.
#[derive(Clone, Copy)]
pub(super) struct Contents<'a> {
    pub(super) row: &'a DatabaseRow,
    inputs: &'a InputNames,
    words: &'a ContentWords,
}

impl<'a> Answer<'a> {
    /// Returns the contents of all databases. The finding is about the first.
    pub(super) fn databases(&self) -> Vec<Contents<'a>> {
        let words = &self.language.contents;
        let rows = self.diagnosis.files.iter().flat_map(|files| &files.databases);
        rows.map(|row| Contents { row, inputs: &self.diagnosis.input.names, words }).collect()
    }

    /// Returns the contents for a short report: beside a fault of the database's size, and for a
    /// file unless the verdict is about another fault.
    pub(super) fn main_database(&self) -> Option<Contents<'a>> {
        let first = *self.databases().first()?;
        let named = self.finding().filter(|_| self.has_cause());
        let is_about_files = match named {
            Some(named) if named.code.as_str().starts_with("backup.") => true,
            Some(named) if named.severity != Severity::Info => false,
            _ => first.row.bytes.is_some_and(|size| size >= MIN_SHOWN_BYTES),
        };
        let is_file = first.row.space.is_some() && self.contents_note().is_some();
        (self.is_about_size() || is_about_files && is_file).then_some(first)
    }

    fn is_about_size(&self) -> bool {
        self.diagnosis.verdict.primary.is_some_and(|code| OF_SIZE.contains(&code))
    }

    /// Returns the note on the first database, unless the verdict has its sentence and its cure.
    pub(super) fn contents_note(&self) -> Option<&'a Finding> {
        let mut findings = self.diagnosis.findings.iter();
        findings.find(|it| it.code == Code::DB_CONTENTS).filter(|_| !self.is_about_size())
    }

    /// Returns the steps of that note.
    pub(super) fn contents_steps(&self) -> &'a [Step] {
        self.contents_note().map_or(&[], |note| &note.steps)
    }
}

impl Contents<'_> {
    /// Returns the database's path and size, and the number of equal ones.
    pub(super) fn caption(&self) -> String {
        let (row, equal) = (self.row, self.row.equal_paths.len());
        let path = row.path.raw().trim_end_matches(".figures");
        let mut values = Values::new();
        values.extend((path != "input").then(|| ("path", name(&self.inputs.path(path)))));
        values.extend(row.bytes.map(|size| ("size", bytes(size))));
        values.extend((equal > 0).then(|| ("equal", (equal + 1).to_string())));
        fill(if row.space.is_some() { self.words.of_file } else { self.words.of_counts }, &values)
    }

    /// Returns the share of the database that some bytes are.
    pub(super) fn share(&self, bytes: u64) -> f64 {
        bytes as f64 / self.row.bytes.unwrap_or_default().max(1) as f64
    }

    /// Returns the kinds of content that take up a visible part.
    pub(super) fn parts(&self) -> Vec<Part> {
        let Some(space) = self.row.space else { return Vec::new() };
        let [live, old, free, leases, other] = self.words.parts;
        let all = [
            ("live", live, space.live_bytes),
            ("old", old, space.old_bytes),
            ("free", free, space.free_bytes),
            ("leases", leases, space.lease_bytes),
            ("other", other, space.other_bytes),
        ];
        let part = |(class, label, size): (&'static str, &str, u64)| Part {
            class,
            bytes: size,
            label: format!("{label} {}", bytes(size)),
        };
        all.into_iter().filter(|(.., size)| self.share(*size) >= MIN_PART_SHARE).map(part).collect()
    }

    /// Returns the parts in one line.
    pub(super) fn parts_line(&self) -> Option<String> {
        let labels: Vec<String> = self.parts().into_iter().map(|part| part.label).collect();
        (!labels.is_empty()).then(|| labels.join(" · "))
    }

    /// Returns the remarks on how to read the figures.
    pub(super) fn remarks(&self) -> Vec<String> {
        let Some(space) = self.row.space else { return Vec::new() };
        let unused = Values::from([("size", bytes(space.unused_bytes))]);
        let unused = (space.unused_bytes > 0).then(|| fill(self.words.unused, &unused));
        let estimate = self.row.is_estimate.then(|| self.words.estimate.to_owned());
        unused.into_iter().chain(estimate).collect()
    }

    /// Returns the name of a prefix or resource.
    pub(super) fn name_of(&self, row: &PrefixRow) -> String {
        let own = row.prefix.as_ref().or(row.resource.as_ref());
        own.map_or_else(|| self.words.other_keys.to_owned(), name)
    }

    /// Returns the number of prefixes that have at least a share of the file. All resources count,
    /// since their sizes may be unknown.
    pub(super) fn prefixes_from(&self, least: f64) -> usize {
        let is_large = |row: &&PrefixRow| {
            let size = row.live_bytes.unwrap_or(0).saturating_add(row.old_bytes.unwrap_or(0));
            self.row.space.is_none() || self.share(size) >= least
        };
        self.row.prefixes.iter().filter(is_large).count()
    }

    /// Returns the table of the `limit` largest prefixes or resources.
    pub(super) fn prefixes(&self, limit: usize) -> Table {
        let cells = |row: &PrefixRow| {
            [
                self.name_of(row),
                grouped(row.live_keys),
                row.live_bytes.map(bytes).unwrap_or_default(),
                row.old_bytes.filter(|size| *size > 0).map(bytes).unwrap_or_default(),
                row.writer.as_ref().map(name).unwrap_or_default(),
            ]
        };
        let rows: Vec<[String; 5]> = self.row.prefixes.iter().take(limit).map(cells).collect();
        let mut head = self.words.prefix_columns;
        if self.row.space.is_none() {
            [head[0], head[1], head[2]] = self.words.resource_columns;
        }
        Table::new(head, &rows)
    }

    /// Returns the table of the `limit` keys with the most bytes in old revisions.
    pub(super) fn rewritten_keys(&self, limit: usize) -> Table {
        let cells = |key: &RewrittenKeyRow| {
            [
                key.revision.to_string(),
                key.create_revision.map(|it| it.to_string()).unwrap_or_default(),
                key.prefix.as_ref().map(name).unwrap_or_default(),
                grouped(key.old_revisions),
                bytes(key.old_bytes),
                key.writer.as_ref().map(name).unwrap_or_default(),
            ]
        };
        let keys = self.row.rewritten_keys.iter();
        let keys = keys.filter(|key| self.share(key.old_bytes) >= MIN_KEY_SHARE);
        let rows: Vec<[String; 6]> = keys.take(limit).map(cells).collect();
        Table::new(self.words.key_columns, &rows)
    }
}

fn name(name: &Untrusted) -> String {
    wrap::cut(&name.escaped().to_string(), MAX_NAME_COLUMNS)
}
