//! The schema of a row, and the entries that rows add to other tables. The header of
//! `src/rules/rows.toml` documents the keys.

use std::collections::BTreeMap;

use serde::Deserialize;
use toml::Spanned;

pub(super) const FILE: &str = "src/rules/rows.toml";
pub(super) const PAGES: &str = "src/rules/pages";

/// The name of the list of consequences common to all kinds of slowness.
pub(super) const SLOWNESS: &str = "@slowness";

/// The variant of the page sentence that explains the row's own message.
pub(super) const MEANING: &str = "line";

/// All rows in file order, with the lists and pages that they refer to.
#[derive(Default)]
pub(crate) struct Rows {
    pub(super) all: Vec<Row>,
    pub(super) lists: Lists,
    /// The texts of the pages, by the names of their files.
    pub(super) pages: BTreeMap<String, String>,
}

type Lists = BTreeMap<String, Vec<String>>;

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Row {
    #[serde(skip)]
    pub(super) code: String,
    #[serde(skip)]
    pub(super) line: usize,
    /// The line of `prints`.
    #[serde(skip)]
    prints_line: usize,
    pub(super) severity: Option<Severity>,
    pub(super) nature: Nature,
    pub(super) reads: Option<Vec<String>>,
    pub(super) explains: Vec<String>,
    pub(super) harm: Option<Harm>,
    pub(super) compare: Option<String>,
    pub(super) rivals: Vec<String>,
    pub(super) is: Vec<Trait>,
    pub(super) prints: Option<Spanned<String>>,
    pub(super) anybodys: bool,
    pub(super) messages: Vec<String>,
    pub(super) lines: Vec<Line>,
    pub(super) course: Course,
    pub(super) fewest: Option<u64>,
    pub(super) minutes: Option<u32>,
    pub(super) beside: bool,
    pub(super) listing: Option<String>,
    pub(super) unless: Option<String>,
    pub(super) refusal: Option<Refusal>,
    pub(super) measures: Option<String>,
    pub(super) measures_in: Vec<String>,
    pub(super) texts: Vec<String>,
    pub(super) proved_by: Vec<String>,
    pub(super) suggested_by: Vec<String>,
    pub(super) against: Vec<String>,
    pub(super) given: Vec<String>,
    pub(super) accounts_for: Option<Vec<String>>,
    pub(super) sentences: Vec<Sentence>,
}

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Severity {
    Critical,
    Warning,
    Info,
}

#[derive(Clone, Copy, Debug, Default, Deserialize, PartialEq)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Nature {
    #[default]
    Why,
    That,
    ThatOfAll,
    Note,
}

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Harm {
    None,
    Slow,
    Missing,
    All,
    Data,
}

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Trait {
    State,
    Slowness,
    OfClients,
    OfAMachine,
    OfFiles,
    OfTheStart,
    NamedByALine,
    AnAnswer,
    ARisk,
}

#[derive(Clone, Copy, Debug, Default, Deserialize, PartialEq)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Course {
    #[default]
    Stops,
    StopsLater,
    StopsWhenRead,
    RunsOn,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Line {
    pub(super) messages: Vec<String>,
    pub(super) says: Vec<String>,
    pub(super) but: Vec<String>,
    pub(super) or_nothing: bool,
    pub(super) until: Vec<String>,
    pub(super) without: Vec<String>,
    pub(super) listed: bool,
    pub(super) only: Option<String>,
    pub(super) variant: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Refusal {
    pub(super) reason: String,
    pub(super) fewest: Option<u64>,
    pub(super) code: String,
    #[serde(default)]
    pub(super) methods: Vec<String>,
    #[serde(default)]
    pub(super) unless: String,
    pub(super) more: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Sentence {
    pub(super) variant: String,
    pub(super) text: Option<String>,
    pub(super) sign: Option<String>,
    #[serde(default)]
    pub(super) values: BTreeMap<String, String>,
}

impl Rows {
    /// # Errors
    /// Returns a message with the line number for invalid TOML or an unknown key.
    pub(crate) fn read(text: &str, pages: BTreeMap<String, String>) -> Result<Self, String> {
        let line_of = |at: usize| text.get(..at).unwrap_or_default().matches('\n').count() + 1;
        let format_error = |error: toml::de::Error| {
            format!(
                "{FILE}:{}: {}",
                line_of(error.span().unwrap_or_default().start),
                error.message()
            )
        };
        let mut rows = Self { pages, ..Self::default() };
        for (code, table) in toml::de::DeTable::parse(text).map_err(format_error)?.into_inner() {
            let table = toml::de::ValueDeserializer::from(table);
            if code.get_ref() == "lists" {
                rows.lists = Lists::deserialize(table).map_err(format_error)?;
                continue;
            }
            if !code.get_ref().contains('.') {
                let line = line_of(code.span().start);
                return Err(format!(
                    "{FILE}:{line}: a row begins with its code in quotation marks: `[\"family.name\"]`"
                ));
            }
            let row = Row::deserialize(table).map_err(format_error)?;
            let prints_line = row.prints.as_ref().map_or(0, |prints| line_of(prints.span().start));
            rows.all.push(Row {
                line: line_of(code.span().start),
                code: code.into_inner().into_owned(),
                prints_line,
                ..row
            });
        }
        rows.all.sort_by_key(|row| row.line);
        Ok(rows)
    }

    /// The codes of all diagnoses.
    pub(crate) fn codes(&self) -> impl Iterator<Item = &str> {
        self.all.iter().map(|row| row.code.as_str())
    }

    /// Returns `names` with each `@name` replaced by the items of that list.
    pub(super) fn expand<'r>(&'r self, names: &'r [String]) -> impl Iterator<Item = &'r str> {
        let items = |name: &'r String| {
            let list = name.strip_prefix('@').and_then(|name| self.lists.get(name));
            list.map_or(std::slice::from_ref(name), Vec::as_slice)
        };
        names.iter().flat_map(items).map(String::as_str)
    }

    pub(super) fn row(&self, code: &str) -> Option<&Row> {
        self.all.iter().find(|row| row.code == code)
    }

    /// Returns a sentence of a row's page. `language` is `None` for English.
    pub(super) fn sentence(
        &self,
        row: &Row,
        language: Option<&str>,
        variant: &str,
    ) -> Option<&str> {
        let (_, says) = self.pages.get(&row.page(language))?.split_once("\n## Says\n")?;
        let mut lines = says.lines().take_while(|line| !line.starts_with("## "));
        lines.find_map(|line| line.strip_prefix("- ")?.strip_prefix(variant)?.strip_prefix(": "))
    }

    /// Returns each message that a row defines as a catalog file, padded so that its line numbers
    /// match those in the table.
    pub(crate) fn messages(&self) -> impl Iterator<Item = (String, String)> {
        self.all.iter().filter_map(|row| {
            let (prints, above) =
                (row.prints.as_ref()?.get_ref(), "\n".repeat(row.prints_line.saturating_sub(2)));
            let class = if row.course == Course::RunsOn { "symptom" } else { "fault, fatal" };
            // A missing sentence is reported separately.
            let means = self
                .sentence(row, None, MEANING)
                .filter(|means| means.ends_with('.'))
                .unwrap_or("Unknown.");
            Some((
                FILE.to_owned(),
                format!("{above}[{}] {class}\n{means}\n{prints}", row.message()),
            ))
        })
    }

    /// Returns the meanings of the rows' messages in `language`, as rows of its translation table.
    pub(crate) fn meanings(&self, language: &str) -> String {
        let meaning = |row: &Row| {
            Some(format!("{}\t{}\n", row.message(), self.sentence(row, Some(language), MEANING)?))
        };
        self.all.iter().filter(|row| row.prints.is_some()).filter_map(meaning).collect()
    }

    /// Returns the signs for the rows' own texts, as sections of `signs.toml`. Each sign ends under
    /// the same condition as its row's lines.
    pub(crate) fn signs(&self) -> String {
        let sign = |row: &Row| {
            let end = match row.course {
                Course::RunsOn => format!(
                    "repeats = {}\nleast = {}\n",
                    row.minutes() * 60,
                    row.fewest.unwrap_or(1)
                ),
                Course::Stops => "over_by = [\"member-serves\"]\n".to_owned(),
                Course::StopsLater | Course::StopsWhenRead => String::new(),
            };
            // Such a sign ignores lines about programs other than etcd.
            format!("\n[\"{}\"]\nwhole = true\nanybodys = {}\n{end}", row.code, !row.anybodys)
        };
        self.all.iter().filter(|row| !row.texts.is_empty()).map(sign).collect()
    }

    /// Returns the rows' own texts as file, line number of the row, sign name and text.
    pub(crate) fn texts(&self) -> impl Iterator<Item = (&'static str, usize, &str, &str)> {
        self.all.iter().flat_map(|row| {
            row.texts.iter().map(|text| (FILE, row.line, row.code.as_str(), text.as_str()))
        })
    }
}

impl Row {
    /// Returns the file name of the row's page.
    pub(super) fn page(&self, language: Option<&str>) -> String {
        language.map_or_else(
            || format!("{}.md", self.code),
            |language| format!("{}.{language}.md", self.code),
        )
    }

    /// Returns the name of the row's module, used if it has code.
    pub(super) fn module(&self) -> String {
        self.code.replace(['.', '-'], "_")
    }

    /// Returns the id of the message that the row defines.
    pub(super) fn message(&self) -> String {
        self.code.replace('.', "-")
    }

    /// Returns the messages that prove the diagnosis, including the row's own.
    pub(super) fn proofs(&self) -> Vec<String> {
        self.messages.iter().cloned().chain(self.prints.as_ref().map(|_| self.message())).collect()
    }

    /// Returns the signs that prove the diagnosis, including the row's own.
    pub(super) fn proving_signs(&self) -> Vec<String> {
        self.proved_by
            .iter()
            .cloned()
            .chain((!self.texts.is_empty()).then(|| self.code.clone()))
            .collect()
    }

    pub(super) fn has_lines(&self) -> bool {
        self.refusal.is_none() && !(self.proofs().is_empty() && self.lines.is_empty())
    }

    pub(super) fn has_signs(&self) -> bool {
        !self.proving_signs().is_empty() || !self.suggested_by.is_empty()
    }

    /// Returns the signs and diagnoses that follow from this diagnosis.
    pub(super) fn consequences(&self) -> &[String] {
        self.accounts_for.as_deref().unwrap_or(if self.has_signs() { &self.explains } else { &[] })
    }

    /// Returns the minutes without a matching line after which the problem is over
    /// (`docs/contracts.md`, "recovered").
    pub(super) fn minutes(&self) -> u32 {
        self.minutes.unwrap_or(10)
    }
}
