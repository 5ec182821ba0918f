//! Summarizes each entry that was read.

use std::collections::BTreeSet;

use super::Text;
use crate::{
    bundle::{Entry, Quote, Source},
    parse::{
        kinds::{EntryKind, kinds},
        log::When,
        logbook::Mark,
        series::HistoryKind,
    },
    sort::StableSort,
    text::Untrusted,
};

/// An entry that was read.
#[derive(Clone, Debug)]
pub struct EntryRow {
    source: Source,
    /// The kinds of evidence in the entry.
    pub(super) contents: Vec<EntryKind>,
    /// Its length in bytes.
    pub length: u64,
    /// Its CRC-32.
    pub crc32: u32,
    /// Its SHA-256 as hex, if requested.
    pub sha256: Option<String>,
    /// The number of non-blank lines.
    pub lines: u64,
    /// The number of lines that were understood.
    pub understood: u64,
    /// Whether the entry is mostly about other programs, so that at most some lines were parsed.
    pub is_about_other_programs: bool,
    /// The first lines that were not understood.
    pub missed: Vec<Quote>,
    /// The kinds of evidence in the entry, in words.
    pub kinds: Vec<&'static str>,
    /// The hosts or members that the entry belongs to.
    pub whose: Vec<Untrusted>,
    /// The first and the last date of its logs, as written, or of its series.
    pub window: Option<(Untrusted, Untrusted)>,
}

impl EntryRow {
    /// Its path.
    pub fn path(&self) -> &str {
        self.source.path()
    }

    /// Returns the key by which a second reading finds the entry in its input.
    pub(super) fn route(&self) -> String {
        self.source.route()
    }

    /// Summarizes an entry. `node` is the node that the layout assigns to it.
    pub(super) fn from_entry(entry: &Entry<Text>, node: Option<&str>) -> Self {
        let extract = &entry.content.extract;
        let hosts = extract.passages.iter().filter_map(|passage| passage.host.clone());
        let written = || extract.logbook.logs();
        let mut owners: BTreeSet<Untrusted> =
            node.map(Untrusted::from).into_iter().chain(hosts).collect();
        owners.extend(written().filter_map(|(writer, _)| writer.host.clone()));
        // The host that asked Prometheus keeps the series of all members in its folder.
        if let Some(history) = &extract.history
            && let Some(host) = &history.host
            && (owners.is_empty() || history.kind == HistoryKind::PrometheusRecording)
        {
            owners = BTreeSet::from([host.clone()]);
        }
        if owners.is_empty() {
            owners.extend(written().flat_map(|(_, log)| log.names.iter().cloned()));
        }
        if owners.is_empty() {
            owners.extend(written().flat_map(|(_, log)| log.ids.iter().cloned()));
        }
        // Dates of one kind can be compared, and one text rarely has two kinds.
        let mut marks: Vec<&Mark> =
            written().flat_map(|(_, log)| [&log.first, &log.last]).flatten().collect();
        let key = When::sort_key_among(&mut marks.iter().filter_map(|mark| mark.when));
        marks.stable_sort_by_key(|mark| mark.when.map(key));
        let read = |mark: Option<&&Mark>| mark.and_then(|mark| mark.as_read.clone());
        let contents = kinds(extract);
        Self {
            source: entry.source.clone(),
            length: entry.length,
            crc32: entry.crc32,
            sha256: entry.sha256.clone(),
            lines: extract.lines,
            understood: extract.understood,
            is_about_other_programs: extract.is_about_other_programs,
            missed: extract.missed.clone(),
            kinds: contents.iter().map(|kind| kind.as_str()).collect(),
            contents,
            whose: owners.into_iter().collect(),
            window: read(marks.first())
                .zip(read(marks.last()))
                .or_else(|| extract.history.as_ref()?.window()),
        }
    }
}
