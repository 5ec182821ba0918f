//! Recognizes the lines that report an event around etcd.

use std::sync::LazyLock;

use memchr::memmem::Finder;

use super::EventKind;
use crate::{
    automaton::Automaton,
    catalog::{WriterKind, is_container_daemon, runs_etcd},
    parse::{
        api_server::OUTAGE_ERRORS,
        log::{Body, Form, LogLine},
        logbook::{Writer, is_etcd_line},
        series::{is_cron, is_job, started_by_cron},
    },
};

/// The message of etcd's client library for a failed request (3.4 to 3.7).
pub(in crate::parse) const CLIENT_RETRY: &str = "retrying of unary invoker failed";

/// Maximum length of the name of a unit or job: systemd's `UNIT_NAME_MAX`.
const MAX_NAME_BYTES: usize = 256;

/// Programs that name etcd as a pod, a user or a package, by the start of their names.
const NO_CLIENTS: &[&str] = &["ansible", "audit", "crio", "kubelet", "sshd", "sudo", "systemd"];

/// Words of such programs, for logs that do not name their writer.
const WORDS_OF_SUPERVISORS: &[&str] = &["pod=", " pod ", "container", "probe"];

/// The words of Go, gRPC, libc and client libraries for a server that does not serve. A bare
/// `failed` or `error` is not enough: clients also report missing keys and conflicts.
const FAILURES: &[&str] = &[
    ": timeout",
    "broken pipe",
    "cannot connect",
    "connection refused",
    "connection reset",
    "could not connect",
    "deadline exceeded",
    "deadline_exceeded",
    "failed to connect",
    "i/o timeout",
    "no healthy",
    "no leader",
    "no route to host",
    "no such host",
    "not reachable",
    "not responding",
    "timed out",
    "unable to connect",
    "unavailable",
    "unhealthy",
    "unreachable",
];

const CLIENT_PORT: &str = ":2379";

/// Every error of a client has one of these words.
pub(in crate::parse) const WORDS_OF_CLIENTS: [&str; 3] = ["tcd", "ETCD", CLIENT_PORT];

/// Whether etcd's client library reports a request that etcd did not serve.
pub(super) fn is_unserved_request(read: &LogLine<'_>) -> bool {
    let Body::Zap(zap) = &read.body else { return false };
    let is_outage = |error: &str| OUTAGE_ERRORS.iter().any(|words| error.contains(words));
    read.words() == CLIENT_RETRY && zap.field("error").is_some_and(|error| is_outage(&error))
}

/// Whether this line, or one that differs only in its numbers, may report an event.
pub(in crate::parse) fn may_report_event(writer: &Writer, read: &LogLine<'_>) -> bool {
    is_of_other_program(writer, read)
        && (has_failure(&read.words().to_ascii_lowercase()) || event_of(writer, read).is_some())
}

/// Returns the event of a line without a known message, and the name of its unit or job.
pub(super) fn event_of<'a>(
    writer: &Writer,
    read: &'a LogLine<'_>,
) -> Option<(EventKind, Option<&'a str>)> {
    let program = writer.process.as_ref().map_or("", |name| name.raw());
    host_event(program, read.words()).or_else(|| {
        let is_error = is_of_other_program(writer, read) && reports_failure(read);
        (is_error && may_be_client(program)).then_some((EventKind::ClientError, None))
    })
}

/// Like [`event_of`], for the events that the kernel, systemd and cron report.
pub(in crate::parse) fn host_event<'a>(
    program: &str,
    words: &'a str,
) -> Option<(EventKind, Option<&'a str>)> {
    let words = words.trim_ascii();
    let named = |(kind, name): (EventKind, &'a str)| {
        (name.len() <= MAX_NAME_BYTES).then_some((kind, Some(name)))
    };
    match program {
        "kernel" => is_kernel_banner(words).then_some((EventKind::Boot, None)),
        "systemd" => unit_event(words).and_then(named),
        "systemd-logind" => is_shutdown(words).then_some((EventKind::Shutdown, None)),
        program if is_cron(program) => named((EventKind::CronJob, started_by_cron(words)?)),
        _ => None,
    }
}

/// Whether etcd did not write a line. Behind a bare date, etcd 2.0 and 2.1 name a package.
fn is_of_other_program(writer: &Writer, read: &LogLine<'_>) -> bool {
    let has_only_date = matches!(read.form, Form::GoLog | Form::Dated) && read.package.is_none();
    has_only_date && writer.process.is_none() || !is_etcd_line(writer, read.form)
}

fn may_be_client(program: &str) -> bool {
    let is_of_host = program == "kernel" || is_cron(program) || is_container_daemon(program);
    !is_of_host && !NO_CLIENTS.iter().any(|start| program.starts_with(start))
}

/// Whether a line is `Linux version …`, with or without the time since the boot before it.
fn is_kernel_banner(words: &str) -> bool {
    let timed = words.strip_prefix('[').and_then(|rest| rest.split_once("] "));
    timed.map_or(words, |(_, rest)| rest).starts_with("Linux version ")
}

fn is_shutdown(words: &str) -> bool {
    let Some(action) = words.strip_prefix("System is ") else { return false };
    ["rebooting", "powering down", "halting"].iter().any(|verb| action.starts_with(verb))
}

/// Parses `Starting etcd.service - Etcd Server...`, which may lack the unit or the description.
fn unit_event(words: &str) -> Option<(EventKind, &str)> {
    let (verb, rest) = words.split_once(' ')?;
    let (of_etcd, of_job) = match verb {
        "Starting" => (Some(EventKind::UnitStarting), Some(EventKind::JobStarted)),
        "Started" => (Some(EventKind::UnitStarted), None),
        "Stopping" => (Some(EventKind::UnitStopping), None),
        "Stopped" => (Some(EventKind::UnitStopped), None),
        "Finished" => (None, Some(EventKind::JobFinished)),
        _ => return None,
    };
    let name = rest.split(" - ").next()?.trim_end_matches('.');
    let is_unit = name.contains('.') && !name.contains(' ');
    let is_server = match is_unit {
        true => name.ends_with(".service") && runs_etcd(name),
        false => describes_server(name),
    };
    let kind = if is_server { of_etcd } else { of_job.filter(|_| !is_unit || is_job(name)) };
    Some((kind?, name))
}

/// Whether a unit's description is that of etcd, and not of a tool as in `etcd daily backup`.
fn describes_server(description: &str) -> bool {
    let is_server = |name: &str| WriterKind::of(name) == WriterKind::Etcd;
    let mut words = description.split(' ');
    words.next().is_some_and(is_server)
        && words.all(|word| is_server(&format!("etcd-{}", word.to_ascii_lowercase())))
}

fn reports_failure(read: &LogLine<'_>) -> bool {
    let error = match &read.body {
        Body::Zap(zap) => zap.field("error"),
        Body::Text(_) => None,
    };
    match error {
        Some(error) => is_failure_at_etcd(&format!("{}: {error}", read.words())),
        None => is_failure_at_etcd(read.words()),
    }
}

fn is_failure_at_etcd(text: &str) -> bool {
    // This runs on every line of another program, so quick searches rule most of them out.
    static HINTS: LazyLock<[Finder<'_>; 3]> = LazyLock::new(|| WORDS_OF_CLIENTS.map(Finder::new));
    if !HINTS.iter().any(|hint| hint.find(text.as_bytes()).is_some()) {
        return false;
    }
    let text = text.to_ascii_lowercase();
    has_failure(&text)
        && names_server(&text)
        && !WORDS_OF_SUPERVISORS.iter().any(|word| text.contains(word))
}

fn has_failure(lowercase: &str) -> bool {
    static WORDS: LazyLock<Automaton> = LazyLock::new(|| Automaton::new(FAILURES.iter().copied()));
    WORDS.is_match(lowercase)
}

/// Whether a text has etcd's client port, or etcd's name outside a path or a host name.
fn names_server(lowercase: &str) -> bool {
    let is_port = |(before, after): (&str, &str)| {
        !before.ends_with(".go") && !after.starts_with(|c: char| c.is_ascii_digit())
    };
    let mut words = lowercase.split([' ', ':', ',', '"', '\'', '(', ')', '[', ']']);
    lowercase.split_once(CLIENT_PORT).is_some_and(is_port)
        || words.any(|word| matches!(word, "etcd" | "etcd." | "etcd3" | "etcdserver"))
}
