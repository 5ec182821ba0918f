//! Reads one text: the layout module finds prompts and commands, and the parsers read the output.

mod api_server;
mod export;
mod history;
mod instance;
mod journal;
mod kubelet;
mod selected;

use std::{collections::BTreeSet, sync::Arc};

use self::export::read_export;
pub(super) use self::export::{ExportReader, unpack_export};
use super::own_reports::{BEGINNING, is_report};
use crate::{
    bundle::{Line, Lines, ManifestError, STDERR},
    facts::PlatformHints,
    heuristics::{Knowledge, ObservedSigns, SignScanner},
    layout::{
        LineRole, PASTE_PROBE_BYTES, Piece, Relevance, Transcript, has_no_chat_header,
        is_collected, is_command_output, is_hostname_file, is_manifest, is_package_log,
        is_peer_response, is_vars_response, is_version_file, looks_pasted, relevance, repair_paste,
    },
    parse::{
        api_server::ApiServerFile,
        export::detect_export,
        extract::Extract,
        figures,
        journal::Entry,
        kubelet::KubeletLog,
        logged_writes::LoggedWrites,
        manifest,
        responses::{read_peer, read_vars},
        series::{Sar, Store},
        text::{Reader, RecordFilter, Taken},
        tool_output::{Pods, Visibility},
    },
    text::Untrusted,
};

/// The result of reading one entry.
#[derive(Default)]
pub(crate) struct Text {
    /// The parsed content. Boxed because many texts are empty and are still moved.
    pub extract: Box<Extract>,
    /// The number of shell prompts seen.
    pub prompts: usize,
    /// The error, if the file looks like a manifest but cannot be used.
    pub refused: Option<ManifestError>,
    /// Whether the text is a report of this program.
    pub is_report: bool,
    /// The lines of a short file that identifies the host or the bundle's tool.
    pub identity_lines: Vec<Untrusted>,
    /// The observations, if the text has any lines. An archive can hold a hundred thousand empty
    /// files.
    pub observations: Option<Box<Observations>>,
}

impl Text {
    /// Puts the text's lines and their times under the memory limits that all texts share.
    fn deposited_in(mut self, store: &Store, knowledge: &Knowledge) -> Self {
        if let Some(observations) = &mut self.observations {
            observations.signs.text_features.limit_pending(&store.pending_bytes, knowledge);
        }
        store.activities.deposit(&mut self.extract.logbook);
        self
    }
}

/// The results of scanning the lines, separate from parsing them.
#[derive(Default)]
pub(crate) struct Observations {
    /// The signs from the knowledge tables.
    pub signs: ObservedSigns,
    /// The mentions of the platform.
    pub mentions: PlatformHints,
}

/// Reads a text to its end.
pub(super) fn read_text(lines: &mut Lines<'_>, knowledge: &Knowledge, store: &Store) -> Text {
    read_with(lines, None, knowledge, store).deposited_in(store, knowledge)
}

/// Reads a text, and keeps only some records of its logs. No other line is searched for signs.
pub(super) fn read_filtered(
    lines: &mut Lines<'_>,
    filter: Box<dyn RecordFilter>,
    knowledge: &Knowledge,
    store: &Store,
) -> Text {
    read_with(lines, Some(Reader::with_filter(filter)), knowledge, store)
        .deposited_in(store, knowledge)
}

/// Reads a text. Without a `reader`, it takes the fastest one that suits the text.
fn read_with(
    lines: &mut Lines<'_>,
    reader: Option<Reader>,
    knowledge: &Knowledge,
    store: &Store,
) -> Text {
    if is_manifest(lines.source().path()) {
        return read_manifest(lines);
    }
    if is_vars_response(lines.source().path()) {
        return Text { extract: Box::new(read_vars(lines)), ..Text::default() };
    }
    if is_peer_response(lines.source().path()) {
        return Text { extract: Box::new(read_peer(lines)), ..Text::default() };
    }
    if let Some(text) = instance::read_alone(lines).or_else(|| kubelet::read_alone(lines)) {
        return text;
    }
    let relevance = relevance(lines.source().path());
    if relevance == Relevance::Unrelated {
        return skip_text(lines);
    }
    if figures::are_figures(lines) {
        return read_figures(lines);
    }
    if let Some(extract) = history::read_alone(lines, store) {
        return Text { extract: Box::new(extract), ..Text::default() };
    }
    match relevance {
        Relevance::NeighbourLog if selected::has_times(lines) => {
            return selected::read_log(lines, reader, knowledge);
        }
        Relevance::Objects => return selected::read_objects(lines, false, reader, knowledge),
        Relevance::EtcdEvents => return selected::read_objects(lines, true, reader, knowledge),
        _ => {}
    }
    let api_server_log = match api_server::parser_for(lines.source().path()) {
        log @ (None | Some(ApiServerFile::Log(_))) => log,
        Some(file) => return api_server::read_alone(lines, file),
    };
    let sar = Sar::is_report(lines).then(Box::default);
    let kubelet_log = kubelet::summary_for(lines.source().path());
    // The fast path would hide repeated lines from these parsers.
    let needs_all_lines = api_server_log.is_some() || sar.is_some() || kubelet_log.is_some();
    let reader = reader.or_else(|| needs_all_lines.then(Reader::without_fast_paths));
    let is_report = lines.number() == 0 && is_report(&lines.peek_text(BEGINNING));
    let reader = reader.unwrap_or_else(|| start_reader(lines));
    let (mut transcript, mut reader, mut identity_lines) =
        (Transcript::default(), reader, Vec::new());
    let (mut observers, mut pods) = (LineObservers::new(knowledge, &reader), Pods::default());
    (observers.api_server_log, observers.sar) = (api_server_log, sar);
    observers.kubelet_log = kubelet_log;
    observers.writes = is_collected(lines.source().path()).then(LoggedWrites::default);
    let answers = history::read_answers(lines, store, &mut transcript, &mut reader, &mut observers);
    let may_be_edited = !is_command_output(lines.source().path());
    // A report in JSON quotes log lines in its strings too.
    let is_unread = may_be_edited && lines.number() == 0 && !is_report;
    if let Some(form) =
        is_unread.then(|| detect_export(&lines.peek_text(PASTE_PROBE_BYTES))).flatten()
    {
        read_export(form, lines, &mut transcript, &mut reader, &mut observers, &mut pods);
    }
    if may_be_edited && lines.number() == 0 && looks_pasted(&lines.peek_text(PASTE_PROBE_BYTES)) {
        read_paste(lines, &mut transcript, &mut reader, &mut observers, &mut pods);
    } else if is_hostname_file(lines.source().path()) || is_version_file(lines.source().path()) {
        while let Some(line) = lines.next_line() {
            if identity_lines.len() < MAX_IDENTITY_LINES {
                identity_lines.push(line.text().trim().into());
            }
            observers.line(line);
            take(line, &mut transcript, &mut reader, &mut observers);
        }
    } else {
        while let Some(line) = lines.next_line() {
            if observe(line, &mut reader, &mut observers, &mut pods) {
                take(line, &mut transcript, &mut reader, &mut observers);
            }
            take_ahead(lines, &mut transcript, &mut reader, &mut observers, &mut pods);
        }
    }
    for last in reader.lasts() {
        observers.scanner.last_of_kind(lines.source().line(last.number, last.text), last.count);
    }
    let cluster_statuses = pods.finish();
    flush_pods(&mut reader, &mut observers, &mut pods);
    reader.add_tool_outputs(cluster_statuses);
    // The stderr of a collected command is about the collection, not about etcd.
    let is_unrelated =
        lines.source().path().ends_with(STDERR) || is_package_log(lines.source().path());
    let mut extract = Box::new(reader.finish());
    extract.api_server = observers.api_server_log.take().map(Box::new);
    extract.kubelet = observers.kubelet_log.take();
    extract.history = answers.or_else(|| observers.sar.take()?.finish(store)).map(Box::new);
    extract.logged_writes = observers.writes.take().unwrap_or_default();
    let may_be_report = !is_collected(lines.source().path());
    let observations = (extract.lines > 0 && !is_unrelated).then(|| {
        let signs = observers.scanner.finish(lines.source(), may_be_report, &extract.measured);
        Box::new(Observations { signs, mentions: observers.mentions })
    });
    Text {
        extract,
        prompts: transcript.prompts(),
        refused: None,
        identity_lines,
        observations,
        is_report,
    }
}

/// The scanners that see each line in addition to the parsers.
struct LineObservers<'k> {
    /// Finds signs for the heuristics.
    scanner: SignScanner<'k>,
    /// Finds mentions of the platform that runs etcd.
    mentions: PlatformHints,
    /// The scanner's keys of the lines seen so far.
    seen: BTreeSet<u64>,
    /// Summarizes the text, if it is the log of an API server.
    api_server_log: Option<ApiServerFile>,
    /// Summarizes the text, if it is the log of a kubelet.
    kubelet_log: Option<Box<KubeletLog>>,
    /// Collects the series, if the text is a report of sar.
    sar: Option<Box<Sar>>,
    /// Counts the writes by resource. Only collected files, whose size is limited, pay for this.
    writes: Option<LoggedWrites>,
    /// Whether only the lines count that the reader's filter admits.
    is_filtered: bool,
    /// Whether the records of other programs may be passed over.
    has_fast_paths: bool,
}

/// Maximum number of remembered line keys.
const MAX_SEEN_LINES: usize = 4096;

impl<'k> LineObservers<'k> {
    fn new(knowledge: &'k Knowledge, reader: &Reader) -> Self {
        Self {
            scanner: SignScanner::new(knowledge),
            mentions: PlatformHints::default(),
            seen: BTreeSet::new(),
            api_server_log: None,
            kubelet_log: None,
            sar: None,
            writes: None,
            is_filtered: reader.has_filter(),
            has_fast_paths: reader.has_fast_paths(),
        }
    }

    fn line(&mut self, line: Line<'_>) {
        if !self.is_filtered {
            self.scan(line);
        }
    }

    /// Scans the lines that the reader's filter has admitted.
    fn follow(&mut self, reader: &mut Reader) {
        reader.take_admitted().iter().for_each(|held| self.scan(held.line()));
    }

    /// Takes a record of another program, unless it must be scanned for signs.
    fn passes_over(&mut self, line: Line<'_>) -> bool {
        let is_passed = self.has_fast_paths && self.scanner.passes_over(line);
        if is_passed {
            self.mentions.foreign_line(line);
        }
        is_passed
    }

    fn scan(&mut self, line: Line<'_>) {
        self.summarize(line);
        if let Some(entry) = Entry::read(line.text()) {
            return self.scan_entry(line, &entry);
        }
        if !self.passes_over(line) {
            let alike = self.scanner.line(line);
            self.find_platform(line, alike);
        }
    }

    /// Passes a line to the summaries that only some kinds of text have.
    fn summarize(&mut self, line: Line<'_>) {
        if let Some(log) = &mut self.api_server_log {
            log.line(line);
        }
        if let Some(log) = &mut self.kubelet_log {
            log.line(line);
        }
        if let Some(sar) = &mut self.sar {
            sar.line(line);
        }
        if let Some(writes) = &mut self.writes {
            writes.add(line.text());
        }
    }

    /// Searches a line for the platform, unless an earlier one had the same key `alike`.
    fn find_platform(&mut self, line: Line<'_>, alike: u64) {
        if self.seen.len() >= MAX_SEEN_LINES {
            self.seen.clear();
        }
        if self.seen.insert(alike) {
            self.mentions.line(line);
        } else {
            self.mentions.skip_line();
        }
    }
}

/// Passes a line to the observers. Returns false if it belongs to a pod description, which only the
/// pod parser reads.
fn observe(
    line: Line<'_>,
    reader: &mut Reader,
    observers: &mut LineObservers<'_>,
    pods: &mut Pods,
) -> bool {
    let is_shared = offer_to_pods(line, reader, observers, pods);
    if is_shared {
        observers.line(line);
    }
    is_shared
}

/// Offers a line to the pod parser. Returns whether the other parsers should read it too.
fn offer_to_pods(
    line: Line<'_>,
    reader: &mut Reader,
    observers: &mut LineObservers<'_>,
    pods: &mut Pods,
) -> bool {
    let share = pods.line(line);
    if share == Visibility::Pod {
        observers.mentions.line(line);
        reader.count_pod_line(line);
    }
    flush_pods(reader, observers, pods);
    share == Visibility::All
}

/// Passes the completed pods to the observers and the reader.
fn flush_pods(reader: &mut Reader, observers: &mut LineObservers<'_>, pods: &mut Pods) {
    while let Some(pod) = pods.take() {
        pod.lines.iter().for_each(|held| observers.line(held.line()));
        reader.pod(pod);
        observers.follow(reader);
    }
}

/// Consumes the buffered lines up to one that needs special handling, using the fast path where
/// possible.
fn take_ahead(
    lines: &mut Lines<'_>,
    transcript: &mut Transcript,
    reader: &mut Reader,
    observers: &mut LineObservers<'_>,
    pods: &mut Pods,
) {
    while !pods.is_open()
        && let Some(mut block) = lines.block()
    {
        let before = block.number;
        loop {
            let taken = if pods.is_open() { Taken::default() } else { reader.run(&block) };
            if taken.lines > 0 {
                if reader.is_within_metrics() {
                    observers.scanner.metrics(&block, taken.bytes);
                } else {
                    observers.scanner.run(&block, taken.lines, reader.lines_to_scan());
                }
                if let Some(writes) = &mut observers.writes {
                    writes
                        .add(block.text.get(block.at..block.at + taken.bytes).unwrap_or_default());
                }
                block.advance(taken.bytes, taken.lines);
                continue;
            }
            let Some(line) = block.next_line() else { break };
            if reader.passes_over(line) {
                observers.line(line);
                continue;
            }
            if !pods.is_open() && journal::take_next_entry(line, reader, observers) {
                continue;
            }
            let is_skipped = !pods.is_open() && reader.skips(line);
            if !is_skipped && observe(line, reader, observers, pods) {
                take(line, transcript, reader, observers);
            }
        }
        reader.finish_block(&block);
        let (bytes, count) = (block.at, block.number - before);
        if count == 0 {
            break;
        }
        lines.advance(bytes, count);
    }
}

/// Returns a reader that has consumed the first part of a text, if that is only metrics or rows of
/// kernel files and therefore not a paste. Otherwise returns a fresh reader.
fn start_reader(lines: &mut Lines<'_>) -> Reader {
    let path = lines.source().path();
    if is_hostname_file(path) || is_version_file(path) {
        return Reader::default();
    }
    let mut reader = Reader::default();
    let taken = lines
        .first_block(PASTE_PROBE_BYTES)
        .and_then(|block| reader.begin(&block).filter(|_| has_no_chat_header(block.text)));
    match taken {
        Some(taken) => lines.advance(taken.bytes, taken.lines),
        None => reader = Reader::default(),
    }
    reader
}

/// Maximum number of lines kept from a file that identifies a host or tool.
const MAX_IDENTITY_LINES: usize = 32;

/// Maximum number of bytes of a paste that are repaired together.
pub(super) const MAX_PASTE_BYTES: usize = 1024 * 1024;

fn read_paste(
    lines: &mut Lines<'_>,
    transcript: &mut Transcript,
    reader: &mut Reader,
    observers: &mut LineObservers<'_>,
    pods: &mut Pods,
) {
    let mut is_more = true;
    while is_more {
        let (mut held, mut bytes) = (Vec::new(), 0);
        is_more = false;
        while let Some(line) = lines.next_line() {
            bytes += line.text().len();
            if offer_to_pods(line, reader, observers, pods) {
                held.push(line.to_owned_line());
            }
            if bytes > MAX_PASTE_BYTES {
                is_more = true;
                break;
            }
        }
        for piece in repair_paste(held) {
            match piece {
                Piece::Boundary => reader.end_passage(),
                Piece::Line(line) => {
                    observers.line(line.line());
                    take(line.line(), transcript, reader, observers);
                }
            }
        }
    }
}

fn take(
    line: Line<'_>,
    transcript: &mut Transcript,
    reader: &mut Reader,
    observers: &mut LineObservers<'_>,
) {
    take_as(transcript.classify(line.text()), line, reader, observers);
}

fn take_as(
    role: LineRole<'_>,
    line: Line<'_>,
    reader: &mut Reader,
    observers: &mut LineObservers<'_>,
) {
    match role {
        LineRole::Text => {}
        LineRole::Container(name) => observers.scanner.section(line.number(), Some(name)),
        _ => observers.scanner.section(line.number(), None),
    }
    match role {
        LineRole::Prompt(prompt) => reader.prompt(prompt.host, prompt.command, line),
        LineRole::Host(host) => reader.heading(host, line),
        LineRole::Boundary => reader.end_passage(),
        LineRole::Container(name) => reader.container(name),
        LineRole::Text => reader.line(line),
    }
    observers.follow(reader);
}

/// Leaves out a text that is unrelated to etcd.
fn skip_text(lines: &mut Lines<'_>) -> Text {
    lines.skip_rest();
    let extract = Extract { is_about_other_programs: true, ..Extract::default() };
    Text { extract: Box::new(extract), ..Text::default() }
}

fn read_figures(lines: &mut Lines<'_>) -> Text {
    let figures = figures::read(lines).map(Arc::new);
    let understood = if figures.is_some() { lines.number() } else { 0 };
    let extract = Extract { lines: lines.number(), understood, figures, ..Extract::default() };
    Text { extract: Box::new(extract), ..Text::default() }
}

fn read_manifest(lines: &mut Lines<'_>) -> Text {
    let (planned, refused) = match manifest::read(lines) {
        Ok(planned) => (planned, None),
        Err(error) => (None, Some(error)),
    };
    let understood = if planned.is_some() { lines.number() } else { 0 };
    let extract = Extract {
        lines: lines.number(),
        understood,
        planned: planned.map(Box::new),
        ..Extract::default()
    };
    Text { extract: Box::new(extract), refused, ..Text::default() }
}

#[cfg(test)]
mod tests;
