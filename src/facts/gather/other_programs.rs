//! Drops other programs' errors from a host's journal. A port in use, an expired certificate or an
//! unknown flag is worded the same as in etcd.

use crate::{
    catalog::{is_about_etcd, messages::Class, normalize_line},
    parse::logbook::{Log, Sighting, Writer, is_etcd},
};

/// Maximum number of lines in a hand-picked excerpt, where every line matters.
const MAX_EXCERPT_LINES: u64 = 100;

/// Maximum number of lines in a hand-picked excerpt of a successful etcd start.
const MAX_STARTUP_EXCERPT_LINES: u64 = 60;

/// Errors that Go and the kernel produce for any program.
const GENERIC_ERRORS: [&str; 9] = [
    "address already in use",
    "cannot assign requested address",
    "flag provided but not defined",
    "permission denied",
    "no such file or directory",
    "too many open files",
    "panic: ",
    "x509: ",
    "tls: ",
];

/// Removes other programs' generic errors from the logs of a text with `lines` lines.
pub(super) fn drop_generic_errors(logs: &mut [(Writer, Log)], lines: u64) {
    let serves = |(writer, log): &(Writer, Log)| {
        is_etcd(writer) && log.sightings().any(|seen| seen.message.class == Class::Serving)
    };
    if lines <= if logs.iter().any(serves) { MAX_STARTUP_EXCERPT_LINES } else { MAX_EXCERPT_LINES }
    {
        return;
    }
    for (writer, log) in logs {
        let Some(program) = &writer.process else { continue };
        // etcd may log under any name, such as its container id, but then it logs more than generic
        // errors.
        let is_stranger = !is_etcd(writer)
            && log.sightings().filter(|seen| is_worded_as_etcd(seen)).all(is_generic_error);
        // A container runtime forwards etcd's lines, and marks its own with `level=`.
        let is_runtime = ["containerd", "dockerd"].contains(&program.raw());
        let is_from_other_program = |seen: &Sighting| {
            is_stranger || is_runtime && first_and_last(seen).all(|line| line.contains(" level="))
        };
        log.retain(|seen| {
            !(is_worded_as_etcd(seen) && is_generic_error(seen) && is_from_other_program(seen))
        });
    }
}

/// Yields the normalized first and last line of a message.
fn first_and_last(seen: &Sighting) -> impl Iterator<Item = String> {
    [&seen.first, &seen.last].into_iter().map(|mark| normalize_line(mark.quote.excerpt().raw()))
}

fn is_generic_error(seen: &Sighting) -> bool {
    first_and_last(seen).all(|line| {
        !is_about_etcd(&line) && GENERIC_ERRORS.iter().any(|words| line.contains(words))
    })
}

/// Whether the catalog attributes the message to etcd rather than to the kernel, systemd or the
/// kubelet.
fn is_worded_as_etcd(seen: &Sighting) -> bool {
    seen.message
        .wordings
        .iter()
        .all(|wording| wording.since.starts_with(|c: char| c.is_ascii_digit()))
}
