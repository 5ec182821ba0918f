//! Strips the name that multi-node tools put before each line. It may be the only clue to the
//! line's host. Any other word can stand there too, so it is only a label, unless the format is
//! that of one tool.

use std::net::Ipv4Addr;

use super::wrapper::{Outer, capnslog_undated, is_host, is_time, parse_origin};
use crate::{
    catalog::messages::word_before_colon,
    line::date,
    text::{is_number, split_at_mark},
};

/// Strips `[pod/etcd-0/etcd] ` of `kubectl logs --prefix`. The pod name becomes the host.
pub(super) fn pod<'a>(outer: &mut Outer<'a>, text: &'a str) -> Option<&'a str> {
    let (names, rest) = text.strip_prefix("[pod/")?.split_once("] ")?;
    let (pod, _) = names.split_once('/').filter(|(pod, _)| is_host(pod))?;
    outer.host = outer.host.or(Some(pod));
    Some(rest)
}

/// Strips a name that is clearly followed by a log record: `etcd-0 etcd {"level":…}` (stern),
/// `[etcd-0 etcd] {"level":…}` (kubetail), `db-1: Nov 22 …` (pdsh), `db-1 {"level":…}`.
pub(super) fn tool<'a>(outer: &mut Outer<'a>, text: &'a str) -> Option<&'a str> {
    let (name, rest) = match text.strip_prefix('[') {
        Some(inside) => {
            let (names, rest) = split_at_mark(inside, "] ")?;
            let name = names
                .split_once(' ')
                .map_or(names, |(pod, container)| if is_host(container) { pod } else { names });
            (name, rest)
        }
        None => {
            let (first, rest) = text.split_once(' ')?;
            let first = uncoloured(first);
            let first = first.strip_suffix(':').unwrap_or(first);
            // Most lines begin with a date and return here.
            if !is_node_name(first) {
                return None;
            }
            match rest.split_once(' ') {
                Some((container, behind)) if !is_record(rest) && is_host(uncoloured(container)) => {
                    (first, behind)
                }
                _ => (first, rest),
            }
        }
    };
    if !is_node_name(name) || !is_record(rest) {
        return None;
    }
    outer.label = outer.label.or(Some(name));
    Some(rest)
}

/// Strips the path that grep prints for several files: `etcd-1.log:{"level":…}`,
/// `/var/log/pods/…/0.log:17:…`. The file or a folder may be named after a host.
pub(super) fn file<'a>(outer: &mut Outer<'a>, text: &'a str) -> Option<&'a str> {
    let (path, rest) = text.split_once(':').filter(|(path, _)| is_logs_path(path))?;
    let rest =
        rest.split_once(':').filter(|(number, _)| is_number(number)).map_or(rest, |(_, rest)| rest);
    // A container's runtime may have put its date before the record.
    let by_runtime = date::iso(rest).and_then(|(stamp, behind)| {
        let after_stream =
            [" stdout F ", " stderr F "].iter().find_map(|stream| behind.strip_prefix(stream))?;
        Some((stamp, after_stream))
    });
    let rest = match by_runtime {
        Some((stamp, behind)) => {
            outer.stamp = outer.stamp.or(Some(stamp));
            behind
        }
        None if is_record(rest) => rest,
        None => return None,
    };
    outer.label = outer.label.or_else(|| path.rsplit('/').find_map(host_in_path_part));
    Some(rest)
}

/// Whether a word looks like the path of a log file.
fn is_logs_path(word: &str) -> bool {
    if memchr::memchr2(b'.', b'/', word.as_bytes()).is_none() {
        return false;
    }
    let name = word.rsplit('/').next().unwrap_or(word);
    let is_log = name.split('.').skip(1).any(|ending| ending == "log" || ending == "txt")
        || word.starts_with("/var/log/");
    is_log && word.bytes().all(|b| b.is_ascii_alphanumeric() || b"_-./+@".contains(&b))
}

/// Returns the host that a file or folder is named after: `etcd-1.log`, or kubelet's
/// `kube-system_etcd-db-1_0c4d`. Rejects names that contain a date.
fn host_in_path_part(part: &str) -> Option<&str> {
    let name = match *part.split('_').collect::<Vec<_>>() {
        [_, pod, _] => pod,
        _ => part.split('.').next()?,
    };
    let is_dated = name.split(|c: char| !c.is_ascii_digit()).any(|digits| digits.len() > 3);
    let is_of_system = GENERIC_NAMES.contains(&part);
    (is_node_name(name) && !is_dated && !is_of_system).then_some(name)
}

/// Folder and file names that are the same on all hosts.
const GENERIC_NAMES: &[&str] =
    &["must-gather", "kube-system", "openshift-etcd", "etcd-member", "kube-apiserver"];

/// Strips ANSI colour codes around a word.
fn uncoloured(word: &str) -> &str {
    const BEGIN: &str = "\u{1b}[";
    if word.bytes().all(|byte| byte != 0x1b) {
        return word;
    }
    let mut word = word;
    while let Some((codes, rest)) = word.strip_prefix(BEGIN).and_then(|rest| rest.split_once('m')) {
        if !codes.bytes().all(|b| b.is_ascii_digit() || b == b';') {
            break;
        }
        word = rest;
    }
    word.split(BEGIN).next().unwrap_or(word)
}

/// Whether a word can identify one node among several: an IPv4 address, or a name with a digit or
/// hyphen. Versions and dates cannot.
pub(in crate::parse) fn is_node_name(word: &str) -> bool {
    match word.as_bytes() {
        // Rejects dates, which also begin with a digit.
        [b'0'..=b'9', ..] => word.parse::<Ipv4Addr>().is_ok(),
        [b'v', b'0'..=b'9', ..] => false,
        [first, rest @ ..] if first.is_ascii_alphabetic() => {
            rest.iter().any(|b| b.is_ascii_digit() || *b == b'-') && is_host(word)
        }
        _ => false,
    }
}

/// Whether the text begins with a zap record, a capnslog record or a journal header.
fn is_record(text: &str) -> bool {
    if text.starts_with("{\"level\":\"") {
        return true;
    }
    if let Some((_, rest)) = date::iso(text) {
        let has_journal_header = || {
            rest.strip_prefix(' ')
                .and_then(parse_origin)
                .is_some_and(|(host, _, pid, _)| host.is_some() && pid.is_some())
        };
        return rest.strip_prefix(' ').is_some_and(capnslog_undated) || has_journal_header();
    }
    let journal = date::syslog(text).and_then(|(_, rest)| rest.strip_prefix(' '));
    journal.and_then(parse_origin).is_some_and(|(host, ..)| host.is_some())
}

/// Strips `etcd1_1  | ` (compose), `01:47:46 etcd2 | ` (goreman) or
/// `stack_etcd.1.srj6vee@node-7    | ` (Docker services).
pub(super) fn compose<'a>(outer: &mut Outer<'a>, text: &'a str) -> Option<&'a str> {
    let text = text.trim_start();
    let (before, rest) = split_at_mark(text, "|")
        .filter(|(before, _)| before.len() <= 96 && before.ends_with(' '))?;
    let name = match before.split_once(' ') {
        Some((time, name)) if is_time(time) => name,
        _ => before,
    }
    .trim_end();
    // Two characters at least: `W | rafthttp: …` is a record without its date.
    let (task, node) = name.split_once('@').map_or((name, None), |(task, node)| (task, Some(node)));
    let is_word = |word: &str| {
        word.len() > 1 && word.bytes().all(|b| b.is_ascii_alphanumeric() || b"_-.".contains(&b))
    };
    let is_name = is_word(task) && node.is_none_or(is_word);
    if is_name {
        outer.host = node.or(outer.host);
        // A service with one container is usually called `etcd`, which identifies no host.
        outer.container = outer.container.or_else(|| Some(task).filter(|task| is_node_name(task)));
    }
    is_name.then(|| rest.strip_prefix(' ').unwrap_or(rest))
}

/// Strips the node that talosctl, stern and Ansible print: `10.0.0.1: {"level":…}`,
/// `node-1: {"level":…}`. A plain word such as `PUT:` is stripped too, but is not a host.
pub(super) fn node<'a>(outer: &mut Outer<'a>, text: &'a str) -> Option<&'a str> {
    let (name, rest) = word_before_colon(text).filter(|(_, rest)| rest.starts_with("{\""))?;
    let is_name =
        !name.is_empty() && name.bytes().all(|b| b.is_ascii_alphanumeric() || b"-_.".contains(&b));
    let is_host =
        is_name && (name.contains(['.', '-']) || name.bytes().any(|b| b.is_ascii_digit()));
    if is_host {
        outer.label = outer.label.or(Some(name));
    }
    is_name.then_some(rest)
}

/// Strips the header of `talosctl dmesg`:
/// `node-1: kern:     err: [2026-11-22T15:46:32.123456Z]: text`.
pub(super) fn talos<'a>(outer: &mut Outer<'a>, text: &'a str) -> Option<&'a str> {
    const FACILITIES: &[&str] = &["kern", "user", "daemon"];
    let (name, rest) = word_before_colon(text).filter(|(name, _)| is_host(name))?;
    let (facility, rest) =
        word_before_colon(rest).filter(|(facility, _)| FACILITIES.contains(facility))?;
    let (_, rest) = rest.split_once(": [")?;
    let (stamp, rest) = date::iso(rest)?;
    (outer.host, outer.stamp) = (outer.host.or(Some(name)), outer.stamp.or(Some(stamp)));
    outer.process = outer.process.or((facility == "kern").then_some("kernel"));
    rest.strip_prefix("]: ")
}
