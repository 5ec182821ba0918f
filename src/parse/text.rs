//! Reads one text line by line. Each line goes to the parser that accepts it, and output stays
//! linked to the command that printed it.

mod filter;
mod flags;
mod foreign;
mod json_entry;
mod run;
mod take;

use std::ops::{Range, RangeInclusive};

pub use filter::{Admission, RecordFilter};
pub use run::Taken;

use super::{
    alerts::Alerts,
    commands,
    config::setup::Setups,
    etcdctl::{self, Place, Quoted},
    extract::{Extract, MAX_MISSED_LINES, Passage},
    host::rows::{LeadingRows, Row, row},
    journal,
    log::{
        GrpcErrorJoiner, LogLine, Part, Span,
        container_runtime::{Unwrapped, Unwrapper},
        stack_trace::is_stack,
    },
    logbook::Writer,
    metrics::{
        MemberMetrics, diagnosis_report::ReportMetrics, is_progress_meter, json_behind_meter,
    },
    repeated::RepeatedLines,
    series::AnswerSeries,
    tool_output::{Pod, ToolOutput, ToolOutputParser},
};
use crate::{
    bundle::{Line, OwnedLine},
    sort::StableSort,
    text::Untrusted,
};

/// Whether a line is one of journalctl's own notes: `-- No entries --`, `-- Logs begin at … --`,
/// `-- Reboot --`.
fn is_remark(text: &str) -> bool {
    let text = text.trim();
    let is_known = || {
        ["No entries", "Logs begin", "Journal begins", "Reboot", "Boot "]
            .iter()
            .any(|words| text.contains(words))
    };
    text.starts_with("-- ") && text.ends_with(" --") && is_known()
}

fn is_dated(text: &str) -> bool {
    LogLine::read(text).is_some_and(|read| read.stamp.is_some())
}

/// Maximum number of passages per text; a pasted terminal session has a few dozen.
const MAX_PASSAGES: usize = 2_000;

/// Reads a text line by line.
pub struct Reader {
    extract: Extract,
    passage: Passage,
    etcdctl: etcdctl::Reader,
    screens: ToolOutputParser,
    setups: Setups,
    commands: commands::Table,
    reported: ReportMetrics,
    alerts: Alerts,
    unwrapper: Unwrapper,
    spread: GrpcErrorJoiner,
    blocks: journal::Blocks,
    repeated: RepeatedLines,
    /// The logged arguments behind the passage's newest command line. Most starts have the same
    /// ones, so they are not parsed again.
    args: Option<Box<str>>,
    /// The numbers and byte ranges of the last run's lines that the heuristics scan.
    to_scan: Vec<(u64, Range<usize>)>,
    /// The kind of the most recent lines, which selects the fast path.
    context: LineContext,
    /// The value of `context` before the current line.
    previous_context: LineContext,
    /// Whether the fast paths are disabled.
    is_full: bool,
    /// The time range of the current journal.
    span: Option<Span>,
    /// The host and program that an export's labels name for the current line.
    labelled: Writer,
    /// The choice of log records, unless all are kept.
    filter: Option<Box<dyn RecordFilter>>,
    /// The lines that the filter has admitted, until the caller takes them.
    admitted: Vec<OwnedLine>,
}

/// The kind of the lines directly before the current one.
#[derive(Clone, Copy, Debug, Default)]
struct LineContext {
    /// The previous line was a log line.
    log: bool,
    /// Only log lines have followed a text log line, so no table or block of fields is open.
    text: bool,
    /// The previous line was an entry of a journal in JSON.
    json_entry: bool,
    /// The previous line was a metric.
    metrics: bool,
    /// The previous line was this row of a kernel file.
    row: Option<Row>,
}

impl Default for Reader {
    fn default() -> Self {
        Self {
            extract: Extract::default(),
            passage: Passage::default(),
            etcdctl: etcdctl::Reader::new(),
            screens: ToolOutputParser::default(),
            setups: Setups::default(),
            commands: commands::Table::default(),
            reported: ReportMetrics::default(),
            alerts: Alerts::default(),
            unwrapper: Unwrapper::default(),
            spread: GrpcErrorJoiner::default(),
            blocks: journal::Blocks::default(),
            repeated: RepeatedLines::default(),
            args: None,
            to_scan: Vec::new(),
            context: LineContext::default(),
            previous_context: LineContext::default(),
            is_full: false,
            span: None,
            labelled: Writer::default(),
            filter: None,
            admitted: Vec::new(),
        }
    }
}

impl Reader {
    /// Starts a passage at a prompt. The following lines are the output of `command`.
    pub fn prompt(&mut self, host: Option<&str>, command: &str, line: Line<'_>) {
        self.end_passage();
        self.extract.lines += 1;
        self.extract.understood += 1;
        self.passage.host = host.map(Untrusted::from);
        if !command.is_empty() {
            self.passage.command = Some(line.quote());
            self.passage.typed = Some(command.into());
            self.screens.set_command(command);
            self.setups.line(line.with_text(command));
        }
    }

    /// Starts a passage at a heading. The following lines come from `host`.
    pub fn heading(&mut self, host: &str, line: Line<'_>) {
        self.prompt(Some(host), "", line);
    }

    /// Like [`Self::heading`], for a word that only looks like a host's name.
    pub fn guessed_heading(&mut self, host: &str, line: Line<'_>) {
        let is_noted = self.note_guess(host.into());
        self.prompt(is_noted.then_some(host), "", line);
    }

    /// Notes that a host is guessed. Returns false if there are too many: it must then not be used.
    fn note_guess(&mut self, host: Untrusted) -> bool {
        let guessed = &mut self.extract.guessed_hosts;
        guessed.contains(&host) || guessed.len() < MAX_PASSAGES && guessed.insert(host)
    }

    /// Starts a passage of a container whose lines do not name it.
    pub fn container(&mut self, name: &str) {
        self.end_passage();
        self.extract.lines += 1;
        self.extract.understood += 1;
        self.passage.container = Some(name.into());
    }

    /// Sets the host and program of the following log lines, unless they name their own.
    pub fn set_writer(&mut self, writer: Writer) {
        self.labelled = writer;
    }

    /// Ends the current passage.
    pub fn end_passage(&mut self) {
        self.span = None;
        self.context = LineContext::default();
        self.args = None;
        self.repeated.forget();
        let taken = self.blocks.finish();
        self.take_entry(taken);
        let mut passage = std::mem::take(&mut self.passage);
        passage.is_closed = true;
        self.close(passage);
    }

    fn close(&mut self, mut passage: Passage) {
        let reading = std::mem::take(&mut self.etcdctl).finish();
        passage.answers = reading.answers;
        if let Some(held) = reading.unknown {
            passage.metrics.json(&held.text, &Place::Lines(&held));
        }
        self.extract.measured.extend(passage.metrics.take_metric_ranges());
        for MemberMetrics { instance, taken, metrics } in passage.metrics.take_stored() {
            let (host, typed) = (passage.host.clone(), passage.typed.clone());
            self.keep(Passage {
                host,
                typed,
                metrics,
                instance,
                measured: taken,
                ..Passage::default()
            });
        }
        passage.screens = std::mem::take(&mut self.screens).finish();
        passage.setups = std::mem::take(&mut self.setups).finish();
        let has_content = passage.command.is_some()
            || !passage.answers.is_empty()
            || !passage.http.is_empty()
            || passage.ps.header.is_some()
            || !passage.ps.etcd.is_empty()
            || !passage.df.rows.is_empty()
            || !passage.screens.is_empty()
            || !passage.listing.is_empty()
            || passage.listing.folder_without_data().is_some()
            || !passage.services.states.is_empty()
            || passage.services.api_servers.are_all_crashing().is_some()
            || !passage.systemctl.is_empty()
            || !passage.kernel.is_empty()
            || !passage.settings.is_empty()
            || !passage.pings.targets.is_empty()
            || !passage.flags.is_empty()
            || !passage.setups.is_empty()
            || !passage.metrics.is_empty()
            || passage.metrics.unread().is_some()
            || passage.metrics.apiserver_sample().is_some();
        if has_content {
            self.keep(passage);
        }
    }

    fn keep(&mut self, passage: Passage) {
        if self.extract.passages.len() < MAX_PASSAGES {
            if self.extract.passages.is_empty() {
                // Most texts have one passage, and a passage is large.
                self.extract.passages.reserve_exact(1);
            }
            self.extract.passages.push(passage);
        } else {
            self.extract.dropped += 1;
        }
    }

    /// Whether no parser is in the middle of a multi-line item.
    fn is_idle(&self) -> bool {
        self.blocks.is_idle()
            && self.unwrapper.is_idle()
            && self.spread.is_idle()
            && self.etcdctl.is_idle()
            && self.commands.is_idle()
    }

    /// Reads a line of command output, log or prose.
    pub fn line(&mut self, line: Line<'_>) {
        if self.is_irrelevant(line) {
            return self.count_irrelevant();
        }
        self.previous_context = if self.is_full { LineContext::default() } else { self.context };
        self.context = LineContext::default();
        self.alerts.line(line);
        self.parse_in_full(line);
        self.context.text |= self.previous_context.text && self.context.log;
    }

    /// Creates a reader without fast paths. It gives the same result.
    pub fn without_fast_paths() -> Self {
        Self { is_full: true, ..Self::default() }
    }

    /// Reads a line in full.
    fn parse_in_full(&mut self, line: Line<'_>) {
        let taken = self.blocks.line(line);
        let is_part = taken.is_part;
        self.take_entry(taken);
        if is_part {
            self.extract.lines += u64::from(!line.text().trim().is_empty());
            self.extract.understood += u64::from(!line.text().trim().is_empty());
        } else if line.text().contains('\r') && line.text().split('\r').any(is_dated) {
            // In a recorded console, a program overwrote its own line and a log line came in
            // between.
            line.text().split('\r').for_each(|piece| self.parse_single_line(line.with_text(piece)));
        } else {
            self.parse_single_line(line);
        }
    }

    /// Records a journal entry that was assembled from several lines.
    fn take_entry(&mut self, taken: journal::LineOutcome) {
        if let Some((entry, kept)) = taken.entry
            && let Some(read) = entry.line()
        {
            self.passage.output_lines += 1;
            self.keep_log(kept.line(), &read);
        }
        if let Some(kept) = taken.released {
            self.extract.lines -= 1;
            self.extract.understood -= 1;
            self.parse_single_line(kept.line());
        }
    }

    /// Parses a line that is not part of a multi-line journal entry.
    fn parse_single_line(&mut self, line: Line<'_>) {
        let line = json_behind_meter(line.text()).map_or(line, |json| line.with_text(json));
        if line.text().trim().is_empty() {
            self.etcdctl.line(line);
            return;
        }
        self.extract.lines += 1;
        if is_progress_meter(line.text()) || is_remark(line.text()) {
            self.span = Span::read(line.text()).or(self.span);
            // A boot is dated by the next line, which a filter may leave out.
            if !self.has_filter() {
                self.extract.logbook.note_remark(line);
            }
            self.extract.understood += 1;
            return;
        }
        self.passage.output_lines += 1;
        if let Some(entry) = journal::Entry::read(line.text()) {
            return self.keep_json_entry(line, &entry);
        }
        let is_known = match self.unwrapper.line(line.text()) {
            Unwrapped::Bare => match self.spread.line(line.text()) {
                Part::None => self.take(line),
                Part::Piece => true,
                Part::Whole(text) => {
                    LogLine::read(&text).is_some_and(|read| self.keep_log(line, &read))
                }
            },
            Unwrapped::Piece => true,
            // Quote the original line, with its wrapper.
            Unwrapped::Line(inner, at) => {
                let inner = match self.spread.line(&inner) {
                    Part::None => inner,
                    Part::Piece => return self.count(line, true),
                    Part::Whole(text) => text.into(),
                };
                is_stack(&inner)
                    || self.take_patroni_record(line, &inner)
                    || LogLine::read(&inner).is_some_and(|read| {
                        let read = read.dated_by(at);
                        let is_kept = self.keep_log(line, &read);
                        if is_kept {
                            self.learn_wrapped(line, &inner, &read);
                        }
                        is_kept
                    })
            }
        };
        self.count(line, is_known);
    }

    fn count(&mut self, line: Line<'_>, is_known: bool) {
        self.extract.understood += u64::from(is_known);
        // Every record of zap names its caller, however it is encoded.
        if !is_known && line.text().contains("caller") && line.text().contains(".go") {
            self.extract.unread_records.get_or_insert_with(|| (0, line.quote())).0 += 1;
        }
        if !is_known && self.extract.missed.len() < MAX_MISSED_LINES {
            self.extract.missed.push(line.quote());
        }
    }

    /// Counts a line that is parsed elsewhere: with its pod description, or in another output.
    pub fn count_line(&mut self, line: Line<'_>) {
        let is_any = u64::from(!line.text().trim().is_empty());
        self.extract.lines += is_any;
        self.extract.understood += is_any;
        self.passage.output_lines += is_any;
        self.context = LineContext::default();
    }

    /// Counts the lines of an answer of Prometheus, which is parsed separately as a stream.
    pub fn count_answer_lines(&mut self, numbers: RangeInclusive<u64>) {
        let count = (numbers.end() + 1).saturating_sub(*numbers.start());
        self.extract.lines += count;
        self.extract.understood += count;
        self.passage.output_lines += count;
        self.passage.metrics.record_metric_lines(numbers);
        self.context = LineContext::default();
    }

    /// Adds the first and last value of a series in such an answer.
    pub fn add_series(&mut self, series: &AnswerSeries) {
        self.passage.metrics.add_series(series);
    }

    /// Records the values of a series that could not be used.
    pub fn add_unread_metrics(&mut self, unread: (super::metrics::Unread, crate::bundle::Quote)) {
        self.passage.metrics.add_unread(unread);
    }

    /// Adds a pod as a separate passage of its node, with the last lines that its containers
    /// logged.
    pub fn pod(&mut self, pod: Pod) {
        let (host, typed) = (self.passage.host.clone(), self.passage.typed.clone());
        let (lines, understood) = (self.extract.lines, self.extract.understood);
        self.end_passage();
        self.passage.host = pod.node.or_else(|| host.clone());
        self.passage.flags.extend(pod.flags);
        pod.lines.iter().for_each(|held| self.line(held.line()));
        pod.container.into_iter().for_each(|container| self.screens.add(container));
        self.end_passage();
        // These lines were already counted when they were first read.
        (self.extract.lines, self.extract.understood) = (lines, understood);
        (self.passage.host, self.passage.typed) = (host, typed);
    }

    /// Adds records that another parser found in lines that were already counted.
    pub fn add_tool_outputs(&mut self, records: Vec<Quoted<ToolOutput>>) {
        self.extract.understood = self.extract.understood.max(records.len() as u64);
        records.into_iter().for_each(|record| self.screens.add(record));
    }

    /// Returns everything that was parsed from the text.
    pub fn finish(mut self) -> Extract {
        let taken = self.blocks.finish();
        self.take_entry(taken);
        let passage = std::mem::take(&mut self.passage);
        self.close(passage);
        if self.extract.logbook.finish() {
            self.extract.passages.iter_mut().for_each(|passage| passage.flags.reverse());
        }
        self.extract.patroni.finish();
        let (is_report, found) = self.reported.finish();
        self.extract.is_etcd_diagnosis = is_report;
        for (endpoint, metrics) in found {
            let typed = Some(format!("{}/metrics", endpoint.raw()).into());
            self.extract.passages.push(Passage { typed, metrics, ..Passage::default() });
        }
        self.extract.measured.extend(self.alerts.finish());
        self.extract.measured.stable_sort_by_key(|lines| *lines.start());
        self.extract.commands = self.commands.rows().to_vec();
        self.extract
    }
}
