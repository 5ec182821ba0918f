//! Masks the files about the past: recordings, captures, the runs of jobs, and sar's tables. Their
//! numbers and fixed words stay, whatever a host or a job is called.

use std::{borrow::Cow, collections::BTreeMap, ops::Range};

use super::{Hide, Masks, apply_replacements, jobs::is_unit, places::NameKind};
use crate::redact::{Content, recording};

/// The line that replaces a torn one, in which a part of a name would not be recognised. A reader
/// takes it for torn too.
const TORN_LINE: &[u8] = b"use torn";

/// The kind of a name in a file under `history/`.
#[derive(Clone, Copy)]
enum Subject {
    Host,
    Job,
}

type Names = Vec<(Range<usize>, Subject)>;

impl Masks {
    /// Keeps a unit from becoming a job. Its journal is collected, and is read by its name.
    pub fn keep_unit(&mut self, name: &str) {
        self.jobs.keep(name);
    }

    /// Learns the names and addresses in a line of a file.
    pub fn learn_in(&mut self, content: Content, line: &[u8]) {
        match content {
            Content::Figures => self.learn_figure(line),
            Content::Recording => {
                recording::replace_strings(line, |field, text| {
                    if let Some(names) = names_in_field(field, text) {
                        self.learn_with(text.as_bytes(), names);
                    }
                    text.to_owned()
                });
            }
            Content::Log => {
                self.learn_cluster(line);
                if self.hides.contains(&Hide::SiteWords) {
                    self.site_words.learn_logged(line);
                }
            }
            Content::Sar if line.starts_with(b"# hostname;") => {}
            _ => self.learn_with(line, names_in_line(content, line)),
        }
    }

    /// Masks a line of a file, and adds the replacements to `counts` by kind.
    pub fn mask_in<'a>(
        &self,
        content: Content,
        line: &'a [u8],
        counts: &mut BTreeMap<String, u64>,
    ) -> Cow<'a, [u8]> {
        match content {
            Content::Figures => self.mask_figure(line, counts),
            Content::Recording => {
                let masked = recording::replace_strings(line, |field, text| {
                    let Some(names) = names_in_field(field, text) else { return text.to_owned() };
                    String::from_utf8_lossy(&self.mask_with(text.as_bytes(), names, counts)).into()
                });
                let has_strings = || line.contains(&b'"');
                masked
                    .unwrap_or_else(|| Cow::Borrowed(if has_strings() { TORN_LINE } else { line }))
            }
            Content::Sar if line.starts_with(b"# hostname;") => Cow::Borrowed(line),
            _ => self.mask_with(line, names_in_line(content, line), counts),
        }
    }

    fn learn_with(&mut self, text: &[u8], names: Names) {
        self.learn(text);
        for (span, subject) in names {
            match subject {
                Subject::Host => self.learn_host(at(text, span)),
                Subject::Job if self.hides.contains(&Hide::JobNames) => {
                    self.jobs.learn(at(text, span));
                }
                Subject::Job => {}
            }
        }
    }

    fn mask_with<'a>(
        &self,
        text: &'a [u8],
        names: Names,
        counts: &mut BTreeMap<String, u64>,
    ) -> Cow<'a, [u8]> {
        let mut swaps = Vec::new();
        for (span, subject) in names {
            let (start, name) = (span.start, at(text, span.clone()));
            match subject {
                Subject::Host if self.hides.contains(&Hide::Hosts) => {
                    let found = self.name(name, NameKind::Host);
                    swaps.extend(found.map(|(with, hide)| (span, with, hide)));
                }
                Subject::Job if self.hides.contains(&Hide::JobNames) => {
                    swaps.extend(self.jobs.replacements(name).into_iter().map(|(stem, with)| {
                        (start + stem.start..start + stem.end, with, Hide::JobNames)
                    }));
                }
                Subject::Host | Subject::Job => {}
            }
        }
        for (_, _, hide) in &swaps {
            *counts.entry(hide.label().to_owned()).or_default() += 1;
        }
        match apply_replacements(text, swaps) {
            Cow::Borrowed(text) => self.mask(text, counts),
            Cow::Owned(text) => Cow::Owned(self.mask(&text, counts).into_owned()),
        }
    }
}

fn at(text: &[u8], span: Range<usize>) -> &str {
    text.get(span).and_then(|name| std::str::from_utf8(name).ok()).unwrap_or_default()
}

/// Returns the names in a string of a recording, or `None` if the recorder made the string itself.
fn names_in_field(field: &str, text: &str) -> Option<Names> {
    match field {
        "origin" | "member_id" | "what" | "detail" => None,
        // Prometheus knows a member as `HOST:PORT`.
        "host" => Some(vec![(0..text.find(':').unwrap_or(text.len()), Subject::Host)]),
        "program" | "unit" => Some(vec![(0..text.len(), Subject::Job)]),
        _ => Some(Vec::new()),
    }
}

fn names_in_line(content: Content, line: &[u8]) -> Names {
    let text = || std::str::from_utf8(line).unwrap_or_default();
    let jobs = |spans: Vec<Range<usize>>| spans.into_iter().map(|it| (it, Subject::Job)).collect();
    match content {
        Content::Capture => jobs(in_table_row(text()).unwrap_or_default()),
        Content::Jobs => jobs(in_job_line(text())),
        Content::Sar => text().find(';').map(|end| (0..end, Subject::Host)).into_iter().collect(),
        Content::Text | Content::Log | Content::Figures | Content::Recording => Vec::new(),
    }
}

/// Finds the program and the unit in `       900      204800  tar (backup.service)`. No other line
/// of a capture begins with a number that is aligned to the right.
fn in_table_row(line: &str) -> Option<Vec<Range<usize>>> {
    let is_in_numbers = |c: char| c == ' ' || c.is_ascii_digit();
    let numbers = line.strip_suffix(line.trim_start_matches(is_in_numbers))?;
    // The name of the program may begin with a digit.
    let start = numbers.rfind("  ")? + 2;
    let has_number = numbers.get(..start)?.contains(|c: char| c.is_ascii_digit());
    (line.starts_with(' ') && has_number).then_some(())?;
    Some(match line.strip_suffix(')').and_then(|label| label.rfind(" (")) {
        Some(end) if end > start => vec![start..end, end + 2..line.len() - 1],
        _ => std::iter::once(start..line.len()).collect(),
    })
}

/// Finds the program in `(-) CMD (backup.sh)`, and all units.
fn in_job_line(line: &str) -> Vec<Range<usize>> {
    let command =
        [" CMD (", " CMDEND ("].iter().find_map(|lead| Some(line.find(lead)? + lead.len()));
    let mut spans: Vec<_> =
        command.map(|start| start..line.trim_end_matches(')').len()).into_iter().collect();
    let mut start = 0;
    for word in line.split(' ') {
        let name = word.trim_end_matches(['.', ':']);
        spans.extend(is_unit(name).then(|| start..start + name.len()));
        start += word.len() + 1;
    }
    spans
}
