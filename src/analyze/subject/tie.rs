//! Finds what ties a text, a log or a message to etcd. Without a tie, it is no evidence.

use super::{MAX_EXCERPT_LINES, ReadText};
use crate::{
    catalog::{
        self, MessageId, WriterKind, has_etcd_format, is_container_daemon,
        messages::{Class, Form, Wording},
        msg, normalize_line, runs_etcd,
    },
    heuristics::is_of_other_part,
    parse::{
        etcdctl::Answer,
        extract::Passage,
        logbook::{Log, Mark, Sighting, Writer, is_etcd},
    },
    text::Untrusted,
};

/// Errors that Go and the kernel produce for any program.
const GENERIC_ERRORS: [&str; 10] = [
    "address already in use",
    "assertion failed",
    "cannot assign requested address",
    "flag provided but not defined",
    "permission denied",
    "no such file or directory",
    "too many open files",
    "panic: ",
    "x509: ",
    "tls: ",
];

/// The starts of the ids of the messages of raft and bbolt. Docker, containerd, CockroachDB and many
/// others use these libraries.
const OF_LIBRARIES: [&str; 4] = ["raft-", "snap-raft-", "db-page-", "db-closed-early"];

/// The messages of Go, gRPC and web servers, apart from those whose ids begin with `go-` or `grpc-`.
const OF_ANY_SERVER: &[MessageId] = &[
    msg::DB_FAULT,
    msg::DB_BUCKET_MISSING,
    msg::TLS_HANDSHAKE_FAILED,
    msg::HTTP2_BOGUS_GREETING,
    msg::START_FLAGS_INVALID,
    msg::START_LISTENER_FAILED,
    msg::START_CERT_MISSING,
    msg::STOP_SIGNAL,
];

/// Minimum length of fixed words that no other program prints by chance. The texts of signs have
/// the same limit for a piece that stands alone.
const MIN_OWN_WORDS_LEN: usize = 24;

/// The number of different short wordings, such as `name = db-1`, that are no chance either.
const MIN_SHORT_WORDINGS: usize = 3;

/// Whether a text is tied to etcd by its own content: it names etcd, has its log, or a person asks
/// about it.
pub(super) fn is_about_etcd(text: &ReadText) -> bool {
    text.mentions_etcd() || text.has_prose() || own_logs(text).next().is_some()
}

/// Whether the choice of a short text ties its lines to etcd. A bare error or a tool's output leaves
/// its subject open, but a record or a stack frame of another program does not.
pub(super) fn may_be_chosen(text: &ReadText) -> bool {
    let has_log = text.extract.logbook.logs().next().is_some();
    let is_of_tool = |it: &Passage| !has_only_errors(it) && (it.command.is_none() || !has_log);
    !text.has_stranger() || is_about_etcd(text) || text.extract.passages.iter().any(is_of_tool)
}

/// Whether a passage has only errors of a client, which gRPC and most commands word alike.
pub(super) fn has_only_errors(passage: &Passage) -> bool {
    let is_error = |it: &Answer| matches!(it, Answer::Error { .. } | Answer::ClientWarning { .. });
    !passage.answers.is_empty() && passage.answers.iter().all(|answer| is_error(&answer.value))
}

/// Returns the logs that etcd itself wrote.
pub(super) fn own_logs(text: &ReadText) -> impl Iterator<Item = (&Writer, &Log)> {
    text.extract.logbook.logs().filter(|(writer, log)| {
        has_own_wordings(log) || has_own_header(writer, log) || is_tied_by_text(text, writer, log)
    })
}

/// Whether a log has wordings that only etcd prints, under whichever name it runs.
fn has_own_wordings(log: &Log) -> bool {
    let is_own = |seen: &Sighting| is_own_wording(seen) || names_etcd(seen);
    of_server(log).any(is_own)
        || of_server(log).filter(|seen| !is_shared(seen)).count() >= MIN_SHORT_WORDINGS
}

/// Whether the name or the format in the headers of a log is etcd's.
fn has_own_header(writer: &Writer, log: &Log) -> bool {
    let is_named = match writer.kind() {
        WriterKind::Etcd => writer.process.is_some(),
        WriterKind::Embedder => of_server(log).next().is_some(),
        WriterKind::Wrapper | WriterKind::Other => false,
    };
    let others = stored_lines(log).filter(|_| is_etcd(writer));
    is_named || of_server(log).flat_map(ends).chain(others).any(|line| has_etcd_format(&line))
}

/// Whether the headers of a log leave its program open, and the rest of the text shows that it is
/// etcd.
fn is_tied_by_text(text: &ReadText, writer: &Writer, log: &Log) -> bool {
    let name = writer.process.as_ref().map_or("", Untrusted::raw);
    let is_container_id = name.bytes().all(|byte| byte.is_ascii_hexdigit());
    if is_container_daemon(name) || !(is_etcd(writer) || is_container_id) {
        return false;
    }
    if log.sightings().next().is_none() && log.ids.is_empty() {
        // A log that ends at the start may have a single line, which no catalogue lists.
        let is_named = |line: String| line.contains("etcd") && catalog::names_etcd(&line);
        return log.lines <= MAX_EXCERPT_LINES
            && (text.has_etcd_path() || stored_lines(log).any(is_named));
    }
    let has_server = text.signs.as_ref().is_some_and(|signs| signs.writers.has_server);
    // The long log of any program of a cluster may mention etcd somewhere.
    let is_named = text.mentions_etcd() && !(text.is_long() && text.has_stranger());
    let is_of_etcd = has_server || is_named || text.has_etcd_path();
    is_of_etcd && (of_server(log).next().is_some() || !log.ids.is_empty())
        || !text.has_stranger() && of_server(log).any(is_of_library)
}

/// Whether one of etcd's messages counts in the log of another program, such as a client.
pub(super) fn is_tied(seen: &Sighting, is_text_about_etcd: bool) -> bool {
    let is_about_etcd = || ends(seen).any(|line| catalog::is_about_etcd(&line));
    names_etcd(seen)
        || is_text_about_etcd && (!is_shared(seen) || seen.is_of_client() && is_about_etcd())
}

/// Yields the messages that etcd's server can print.
fn of_server(log: &Log) -> impl Iterator<Item = &Sighting> {
    log.sightings().filter(|seen| is_worded_as_etcd(seen) && !seen.is_of_client())
}

/// Whether only etcd prints a message with these words.
fn is_own_wording(seen: &Sighting) -> bool {
    let is_in = |wording: &Wording, line: &str| {
        let words = wording.text.to_ascii_lowercase();
        let is_whole = || words.contains(' ') && line.contains(&format!("\"{words}\""));
        let is_long = |piece: &str| piece.len() >= MIN_OWN_WORDS_LEN && line.contains(piece);
        words.split(['{', '}']).any(is_long) || wording.form == Form::Zap && is_whole()
    };
    let has_words = |line: String| seen.message.wordings.iter().any(|it| is_in(it, &line));
    let is_of_etcd = !is_shared(seen) && seen.message.id != msg::ANSWER_TOO_LARGE;
    is_of_etcd && (seen.message.class == Class::Fault || ends(seen).any(has_words))
}

fn is_of_library(seen: &Sighting) -> bool {
    OF_LIBRARIES.iter().any(|start| seen.message.id.as_str().starts_with(start))
}

/// Whether other programs print the same message.
pub(super) fn is_shared(seen: &Sighting) -> bool {
    let id = seen.message.id;
    let is_of_go = ["go-", "grpc-"].iter().any(|start| id.as_str().starts_with(start));
    let is_generic = |line: String| GENERIC_ERRORS.iter().any(|words| line.contains(words));
    is_of_library(seen) || is_of_go || OF_ANY_SERVER.contains(&id) || ends(seen).all(is_generic)
}

/// Whether a message is an error that any program can have, and another part of a program with
/// etcd inside printed it.
pub(super) fn is_error_of_other_part(writer: &Writer, seen: &Sighting) -> bool {
    // etcd's libraries and gRPC may use the logger of the program around them.
    let may_be_of_etcd = || is_of_library(seen) || seen.message.id.as_str().starts_with("grpc-");
    let is_of_any_program = || is_worded_as_etcd(seen) && is_shared(seen) && !may_be_of_etcd();
    writer.kind() == WriterKind::Embedder
        && is_of_any_program()
        && ends(seen).all(|line| is_of_other_part(line.as_str().into()))
}

/// Whether a message names etcd's process or endpoint.
pub(super) fn names_etcd(seen: &Sighting) -> bool {
    seen.peer.as_ref().is_some_and(|process| runs_etcd(process.raw()))
        || seen.devices.iter().flat_map(|(_, program)| program).any(|name| name.raw() == "etcd")
        || ends(seen).any(|line| catalog::names_etcd(&line))
}

/// Whether the catalogue attributes the message to etcd rather than to the kernel, systemd or the
/// kubelet.
pub(super) fn is_worded_as_etcd(seen: &Sighting) -> bool {
    let mut wordings = seen.message.wordings.iter();
    wordings.any(|wording| wording.since.starts_with(|c: char| c.is_ascii_digit()))
}

/// Yields the normalized first and last line of a message.
pub(super) fn ends(seen: &Sighting) -> impl Iterator<Item = String> {
    [&seen.first, &seen.last].into_iter().map(normalized)
}

/// Yields the normalized lines that a log keeps apart from its messages.
fn stored_lines(log: &Log) -> impl Iterator<Item = String> {
    log.first.iter().chain(&log.last).chain(&log.unknown).map(normalized)
}

fn normalized(mark: &Mark) -> String {
    normalize_line(mark.quote.excerpt().raw())
}
