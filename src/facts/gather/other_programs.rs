//! Other programs in a host's journal: a port that is taken, a certificate that has expired and a flag that is unknown are theirs, though in etcd's words.

use crate::{
    catalog::{is_of_etcd, messages::Class, plain},
    parse::logbook::{Log, Sighting, Writer, is_etcd},
};

/// Most lines that somebody chooses to send: of these each is there for a reason.
const MOST_CHOSEN: u64 = 100;

/// The same around a start of etcd that went well.
const MOST_PICKED: u64 = 60;

/// What Go and the kernel tell any program.
const ANYBODYS: [&str; 9] = [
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

/// Takes out of the logs of a text of so many lines what other programs say of themselves.
pub(super) fn leave_out(logs: &mut [(Writer, Log)], lines: u64) {
    let serves =
        |(writer, log): &(Writer, Log)| is_etcd(writer) && log.sightings().any(|seen| seen.message.class == Class::Serving);
    if lines <= if logs.iter().any(serves) { MOST_PICKED } else { MOST_CHOSEN } {
        return;
    }
    for (writer, log) in logs {
        let Some(program) = &writer.process else { continue };
        // etcd may write under any name, such as the id of its container: then it says more than that.
        let is_stranger = !is_etcd(writer) && log.sightings().filter(|seen| is_worded_as_etcd(seen)).all(is_anybodys);
        // A container's runtime passes on etcd's lines, and writes its own with a level in front.
        let is_runtime = ["containerd", "dockerd"].contains(&program.raw());
        let is_its_own = |seen: &Sighting| is_stranger || is_runtime && both(seen).all(|line| line.contains(" level="));
        log.retain(|seen| !(is_worded_as_etcd(seen) && is_anybodys(seen) && is_its_own(seen)));
    }
}

/// The first and the last line of a message, spelt plainly.
fn both(seen: &Sighting) -> impl Iterator<Item = String> {
    [&seen.first, &seen.last].into_iter().map(|mark| plain(mark.quote.excerpt().raw()))
}

fn is_anybodys(seen: &Sighting) -> bool {
    both(seen).all(|line| !is_of_etcd(&line) && ANYBODYS.iter().any(|words| line.contains(words)))
}

/// The catalogue knows lines of the kernel, of systemd and of the kubelet as theirs.
fn is_worded_as_etcd(seen: &Sighting) -> bool {
    seen.message.wordings.iter().all(|wording| wording.since.starts_with(|c: char| c.is_ascii_digit()))
}
