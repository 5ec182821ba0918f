//! Keeps the lines of short texts, and extracts their words and ideas when the classifier needs them.

use std::{
    collections::BTreeSet,
    ops::RangeInclusive,
    sync::{
        OnceLock,
        atomic::{AtomicUsize, Ordering},
    },
};

use crate::{
    bundle::{Line, Quote},
    catalog::SignId,
    heuristics::{FeatureId, Knowledge, Manner, scan::observed::is_within, sentences},
    sort::StableSort,
};

/// Maximum bytes of lines that all texts of an input keep for later: some dozens of long reports.
const MAX_PENDING_BYTES: usize = 2 << 20;

/// Maximum number of distinct lines in a report. A longer text is a log and contains the words of
/// every cause.
const MAX_REPORT_LINES: usize = 200;

/// Maximum length of a line in a report. A longer one is a whole document in JSON, such as all
/// alerting rules of a cluster, and contains the words of every cause.
const MAX_LINE_BYTES: usize = 64 * 1024;

/// Maximum number of lines kept as evidence for the classifier's result.
const MAX_INFORMATIVE_LINES: usize = 6;

/// Buffers the distinct, normalized lines of a text while there are few of them. Long logs are not
/// classified.
#[derive(Debug, Default)]
pub(crate) struct ReportBuffer {
    lines: Vec<ReportLine>,
    count: usize,
}

#[derive(Clone, Debug)]
struct ReportLine {
    quote: Quote,
    words: String,
    is_program_output: bool,
}

/// The classifier features (words and ideas) found in texts.
#[derive(Clone, Debug, Default)]
pub(crate) struct TextFeatures {
    /// The number of distinct lines.
    lines: usize,
    /// The lines whose features have not been extracted yet.
    pending: Vec<ReportLine>,
    /// The features of the other lines.
    extracted: Extracted,
    /// The features of all lines, once they were asked for.
    all: OnceLock<Box<Extracted>>,
}

/// The features of some lines.
#[derive(Clone, Debug, Default)]
pub(super) struct Extracted {
    pub(super) features: BTreeSet<FeatureId>,
    /// The features of the user's prose. "Should we worry?" is excluded: such reports are usually
    /// harmless, but that is no evidence about this one.
    pub(super) written: BTreeSet<FeatureId>,
    /// The most informative lines.
    pub(super) informative: Vec<ScoredLine>,
}

/// A line and its features.
#[derive(Clone, Debug)]
pub(super) struct ScoredLine {
    pub(super) quote: Quote,
    pub(super) features: BTreeSet<FeatureId>,
    score: f64,
}

impl ReportBuffer {
    pub(crate) fn keep(
        &mut self,
        line: Line<'_>,
        words: impl FnOnce() -> String,
        is_programs: bool,
    ) {
        self.count += 1;
        if line.text().len() > MAX_LINE_BYTES {
            return;
        }
        if self.count <= MAX_REPORT_LINES {
            self.lines.push(ReportLine {
                quote: line.quote(),
                words: words(),
                is_program_output: is_programs,
            });
        } else {
            self.lines = Vec::new();
        }
    }

    /// Whether the text has too many distinct lines for a report.
    pub(crate) fn is_full(&self) -> bool {
        self.count > MAX_REPORT_LINES
    }

    /// Counts lines that are not buffered.
    pub(crate) fn count_skipped(&mut self, lines: usize) {
        self.count = self.count.saturating_add(lines);
    }

    /// Removes the lines in these ranges.
    pub(crate) fn leave_out(&mut self, measured: &[RangeInclusive<u64>]) {
        self.lines.retain(|line| !is_within(measured, &line.quote));
    }

    /// Returns the number of distinct lines seen.
    pub(crate) fn lines(&self) -> usize {
        self.count
    }

    /// Returns the known questions that the user asks, in prose or through pasted commands and
    /// output.
    pub(crate) fn questions(&self, knowledge: &Knowledge) -> Vec<(SignId, Quote)> {
        let own: Vec<&ReportLine> =
            self.lines.iter().filter(|line| !line.is_program_output).collect();
        if own.is_empty() {
            return Vec::new();
        }
        let asked = knowledge.speech().questions(own.iter().map(|line| &*line.words));
        asked
            .into_iter()
            .filter_map(|(sign, at)| Some((sign, own.get(at)?.quote.clone())))
            .collect()
    }

    pub(crate) fn into_features(self) -> TextFeatures {
        let pending = if self.count > MAX_REPORT_LINES { Vec::new() } else { self.lines };
        TextFeatures { lines: self.count, pending, ..TextFeatures::default() }
    }
}

/// Whether a person wrote the line. etcdctl output also contains a few function words, but next to
/// a known pattern.
fn is_prose(words: &str, knowledge: &Knowledge) -> bool {
    let sentence = knowledge.speech().sentence(words);
    sentence.is_narrative()
        || (!words.is_ascii() || sentence.has(Manner::Person)) && knowledge.find(words).0.is_empty()
}

impl TextFeatures {
    pub(crate) fn add(&mut self, other: Self) {
        self.lines = self.lines.saturating_add(other.lines);
        self.pending.extend(other.pending);
        if self.lines > MAX_REPORT_LINES {
            self.pending = Vec::new();
        }
        self.extracted.add(other.extracted);
        self.all = OnceLock::new();
    }

    /// Adds the size of the pending lines to `total`, which all texts share. Beyond the limit their
    /// features are extracted at once, which gives the same result in less memory.
    pub(crate) fn limit_pending(&mut self, total: &AtomicUsize, knowledge: &Knowledge) {
        let size = |line: &ReportLine| {
            size_of::<ReportLine>() + line.words.capacity() + line.quote.excerpt().raw().len()
        };
        let bytes: usize = self.pending.iter().map(size).sum();
        if total.fetch_add(bytes, Ordering::Relaxed).saturating_add(bytes) > MAX_PENDING_BYTES {
            self.extracted.add_lines(&std::mem::take(&mut self.pending), knowledge);
        }
    }

    /// Returns the features of all lines, or `None` if they are too many for a report.
    pub(super) fn of_report(&self, knowledge: &Knowledge) -> Option<&Extracted> {
        if self.lines > MAX_REPORT_LINES {
            return None;
        }
        let all = self.all.get_or_init(|| {
            let mut all = Box::new(self.extracted.clone());
            all.add_lines(&self.pending, knowledge);
            all
        });
        Some(all.as_ref())
    }
}

impl Extracted {
    fn add(&mut self, other: Self) {
        self.features.extend(other.features);
        self.written.extend(other.written);
        self.informative.extend(other.informative);
        self.keep_most_informative();
    }

    fn add_lines(&mut self, lines: &[ReportLine], knowledge: &Knowledge) {
        let worry = knowledge.classifier.feature("<worry>");
        for ReportLine { quote, words, is_program_output } in lines {
            let features: BTreeSet<FeatureId> = knowledge.features(words).collect();
            self.features.extend(&features);
            if !is_program_output && is_prose(words, knowledge) {
                for sentence in sentences(words) {
                    let own: Vec<FeatureId> = knowledge.features(sentence).collect();
                    if !sentence.ends_with('?') || worry.is_none_or(|worry| !own.contains(&worry)) {
                        self.written.extend(own);
                    }
                }
            }
            let score =
                features.iter().map(|feature| knowledge.classifier.max_weight(*feature)).sum();
            self.informative.push(ScoredLine { quote: quote.clone(), features, score });
        }
        self.keep_most_informative();
    }

    fn keep_most_informative(&mut self) {
        self.informative.stable_sort_by(|a, b| {
            b.score.total_cmp(&a.score).then_with(|| a.quote.citation().cmp(b.quote.citation()))
        });
        self.informative.truncate(MAX_INFORMATIVE_LINES);
    }
}
