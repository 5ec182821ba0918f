//! Reads one text: the layout module finds prompts and commands, and the parsers read the output.

mod api_server;
mod applications;
mod export;
mod history;
mod instance;
mod journal;
mod kubelet;
mod observers;
mod peer_sockets;
mod routing;
mod selected;

use std::sync::Arc;

pub(super) use self::export::{ExportReader, unpack_export};
use self::{
    export::read_export,
    observers::LineObservers,
    routing::{flush_pods, observe, read_paste, take, take_ahead},
};
use super::own_reports::{BEGINNING, is_report};
use crate::{
    bundle::{Lines, ManifestError, STDERR},
    facts::PlatformHints,
    heuristics::{Knowledge, ObservedSigns},
    layout::{
        PASTE_PROBE_BYTES, Relevance, Transcript, has_no_chat_header, is_collected,
        is_command_output, is_hostname_file, is_manifest, is_package_log, is_peer_response,
        is_v2_response, is_vars_response, is_version_file, looks_pasted, relevance,
    },
    parse::{
        api_server::ApiServerFile,
        export::detect_export,
        extract::Extract,
        figures,
        logged_writes::LoggedWrites,
        manifest,
        responses::{read_peer, read_v2, read_vars},
        series::{Sar, Store},
        text::{Reader, RecordFilter},
        tool_output::Pods,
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
    if is_v2_response(lines.source().path()) {
        return Text { extract: Box::new(read_v2(lines)), ..Text::default() };
    }
    if is_peer_response(lines.source().path()) {
        return Text { extract: Box::new(read_peer(lines)), ..Text::default() };
    }
    if let Some(text) = instance::read_alone(lines).or_else(|| kubelet::read_alone(lines)) {
        return text;
    }
    if let Some(text) = applications::read_alone(lines) {
        return text;
    }
    if let Some(text) = peer_sockets::read_alone(lines) {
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
    // The stderr of a collected command is about the collection, not about etcd.
    observers.is_unrelated =
        lines.source().path().ends_with(STDERR) || is_package_log(lines.source().path());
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
        let line = lines.source().line(last.number, last.text);
        observers.scanner.last_of_kind(line, last.count, last.pause_secs);
    }
    let cluster_statuses = pods.finish();
    flush_pods(&mut reader, &mut observers, &mut pods);
    reader.add_tool_outputs(cluster_statuses);
    let mut extract = Box::new(reader.finish());
    extract.api_server = observers.api_server_log.take().map(Box::new);
    extract.kubelet = observers.kubelet_log.take();
    extract.history = answers.or_else(|| observers.sar.take()?.finish(store)).map(Box::new);
    extract.logged_writes = observers.writes.take().unwrap_or_default();
    let may_be_report = !is_collected(lines.source().path());
    let observations = (extract.lines > 0 && !observers.is_unrelated).then(|| {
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
