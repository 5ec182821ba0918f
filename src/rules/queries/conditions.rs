//! The functions that rows name in `only`, `listing` and `unless`.

use super::{disk_errors::by_kernel, log_lines::is_written_by_etcd};
use crate::{
    bundle::Quote,
    catalog::{messages::Class, msg},
    facts::{Facts, MemberLog},
    parse::logbook::Sighting,
    text::Untrusted,
};

/// Command-line clients that run on cluster hosts and can fail with the same errors as etcd.
const CLIENTS: &[&str] = &["kubectl", "oc", "helm", "etcdctl"];

/// Whether a generic Go error comes from etcd, and not from another process in the journal or a
/// client command typed above it.
pub(in crate::rules) fn is_etcds_own(facts: &Facts, log: &MemberLog, sighting: &Sighting) -> bool {
    let at = sighting.last.quote.citation();
    let above = facts.typed_commands.iter().filter(|echo| {
        let typed = echo.quote.citation();
        typed.path() == at.path() && typed.line() < at.line()
    });
    let command =
        above.max_by_key(|echo| echo.quote.citation().line()).map(|echo| echo.command.raw());
    let is_client = |command: &str| {
        let names = |name: &&str| command.split(' ').any(|word| word == *name);
        CLIENTS.iter().any(names) && !names(&"logs")
    };
    is_written_by_etcd(log) && !command.is_some_and(is_client)
}

/// Whether the kernel on the same host reports disk errors.
pub(in crate::rules) fn has_disk_errors(facts: &Facts, log: &MemberLog, _: &Sighting) -> bool {
    log.writer.host.is_some()
        && by_kernel(facts).any(|(other, _)| other.writer.host == log.writer.host)
}

/// Whether the line says why a peer cannot be reached.
pub(in crate::rules) fn is_of_lost_link(_: &Facts, _: &MemberLog, sighting: &Sighting) -> bool {
    sighting.message.class == Class::PeerDown
}

/// A line of a listing, and what to note on it.
pub(in crate::rules) type Listed<'f> = Option<(&'f Quote, &'static str)>;

pub(in crate::rules) fn only_broken_snapshots<'f>(
    facts: &'f Facts,
    host: Option<&Untrusted>,
) -> Listed<'f> {
    Some((facts.has_only_broken_snapshots(host)?, "no other snapshot is left"))
}

pub(in crate::rules) fn no_snapshots<'f>(facts: &'f Facts, host: Option<&Untrusted>) -> Listed<'f> {
    Some((
        facts.lacks_snapshots(host?)?,
        "the first WAL file that is left, without a snapshot before it",
    ))
}

pub(in crate::rules) fn hole_in_wal<'f>(facts: &'f Facts, host: Option<&Untrusted>) -> Listed<'f> {
    Some((facts.lacks_wal(host?)?, "the file before it is missing"))
}

/// Finds a gap in the WAL files, or an emptied WAL directory. The latter differs from a new one
/// only in that the cluster already knows the member.
pub(in crate::rules) fn wal_lacking<'f>(facts: &'f Facts, host: Option<&Untrusted>) -> Listed<'f> {
    let is_known = facts.sightings(msg::START_ALREADY_BOOTSTRAPPED).next().is_some();
    let emptied =
        || Some((facts.has_emptied_wal(host?).filter(|_| is_known)?, "no WAL file in this folder"));
    hole_in_wal(facts, host).or_else(emptied)
}
