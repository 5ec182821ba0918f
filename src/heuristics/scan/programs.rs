//! Tracks which programs log in one text, and until when. If a program keeps logging without
//! repeating an error, the error is over.

use std::collections::BTreeMap;

use super::{journal_end::JournalEnd, observed::ObservedSigns};
use crate::{
    bundle::Line,
    catalog::{
        SignId, WriterKind, has_etcd_format, may_write_etcd_lines, mentions_etcd, normalize_line,
    },
    haystack::Haystack,
    line::{kind::starts_with_uptime, month::month, time::LineTime},
};

/// Maximum number of programs tracked per text.
const MAX_PROGRAMS: usize = 64;

/// Maximum number of changes between etcd's sections of a dump and those of other programs.
const MAX_SECTIONS: usize = 4096;

/// The programs of a text.
#[derive(Debug, Default)]
pub(crate) struct Programs {
    /// Each program with the time of its last line.
    all: Vec<(Name, LineTime)>,
    /// The line numbers of headings, each of which starts another log.
    headings: Vec<u64>,
    /// The first line of each section of a dump, and whether the section is another program's.
    sections: Vec<(u64, bool)>,
    /// For each sign, the index of the program that printed it last.
    printed_by: BTreeMap<SignId, usize>,
    /// The number of the current line and the index of its program, so that each sign in the line
    /// need not look it up again.
    current: Option<(u64, usize)>,
    /// The journal's lines that show how long etcd has been silent.
    journal_end: JournalEnd,
}

#[derive(Debug, PartialEq, Eq)]
struct Name {
    part: usize,
    name: Box<str>,
}

impl Programs {
    /// Records a line. `time` is the line's own timestamp.
    pub(crate) fn line(&mut self, line: Line<'_>, time: Option<LineTime>) {
        // `==> kube-apiserver [5d0f] <==`, as minikube and `tail` write it
        if line.text().starts_with("==> ")
            && self.headings.len() < MAX_PROGRAMS
            && self.headings.last() < Some(&line.number())
        {
            self.headings.push(line.number());
        }
        self.current = None;
        self.journal_end.remark(line);
        let Some(time) = time else { return };
        let (part, name) = (self.part(line), name(line.text()));
        self.journal_end.entry(name, line, time);
        let known = self.position(part, name);
        self.current = known.map(|index| (line.number(), index));
        if let Some((_, end)) = known.and_then(|place| self.all.get_mut(place)) {
            *end = time.max(*end);
        } else if self.all.len() < MAX_PROGRAMS {
            self.all.push((Name { part, name: name.into() }, time));
        }
    }

    /// Records that a section of a dump begins at this line, with its program if it names one.
    pub(crate) fn section(&mut self, number: u64, program: Option<&str>) {
        let is_other = program.is_some_and(|name| !may_write_etcd_lines(name));
        let was_other = self.sections.last().is_some_and(|(_, was_other)| *was_other);
        // The limit never leaves the rest of the text to another program.
        if is_other != was_other && (was_other || self.sections.len() < MAX_SECTIONS) {
            self.sections.push((number, is_other));
        }
    }

    /// Whether the section or header of a line that is not about etcd shows that another program
    /// wrote it.
    pub(crate) fn is_of_other_program(&self, line: Line<'_>) -> bool {
        let next = self.sections.partition_point(|(first, _)| *first <= line.number());
        let section = next.checked_sub(1).and_then(|at| self.sections.get(at));
        let text = line.text();
        let is_named = || journal_program(text).is_some_and(is_other_writer);
        section.is_some_and(|(_, is_other)| *is_other)
            || starts_with_uptime(text)
            || text.starts_with("kern: ")
            || is_named() && !has_etcd_format(&normalize_line(text))
    }

    /// Returns the index of the log that contains a line. Lines can arrive out of order: the last
    /// line of each kind comes at the end.
    fn part(&self, line: Line<'_>) -> usize {
        self.headings.partition_point(|heading| *heading <= line.number())
    }

    /// Returns the index of the program that wrote a line.
    fn index_of(&self, line: Line<'_>) -> Option<usize> {
        if let Some((_, index)) = self.current.filter(|(number, _)| *number == line.number()) {
            return Some(index);
        }
        self.position(self.part(line), name(line.text()))
    }

    fn position(&self, part: usize, name: &str) -> Option<usize> {
        self.all.iter().position(|(known, _)| known.part == part && *known.name == *name)
    }

    /// Records which program printed a sign. Without a line its time is unknown, so it cannot be
    /// considered over.
    pub(crate) fn record_source(&mut self, sign: SignId, line: Option<Line<'_>>) {
        if let Some(place) = line.and_then(|line| self.index_of(line)) {
            self.printed_by.insert(sign, place);
        } else if line.is_none() {
            self.printed_by.remove(&sign);
        }
    }

    /// Records for each sign how long its program kept logging after the last occurrence.
    pub(crate) fn record_silences(&self, observed: &mut ObservedSigns) {
        observed.end = self.all.iter().map(|(_, end)| *end).max();
        observed.etcd_silence = observed.end.and_then(|end| self.journal_end.etcd_silence(end));
        for (sign, place) in &self.printed_by {
            let Some(sign) = observed.signs.get_mut(sign) else { continue };
            sign.silence =
                self.all.get(*place).map_or(0, |(_, end)| end.seconds_since(sign.last.0));
        }
    }
}

/// Whether a line under this name is another program's if it is not about etcd. A name such as k3s
/// makes all lines about etcd, except those of the program's other parts.
fn is_other_writer(name: &str) -> bool {
    match WriterKind::of(name) {
        WriterKind::Other => true,
        WriterKind::Embedder => mentions_etcd(name),
        WriterKind::Etcd | WriterKind::Wrapper => false,
    }
}

/// Returns the program name in a line's prefix, or an empty string if there is none.
fn name(line: &str) -> &str {
    // `etcd-1  | 2026-08-28 …`, as Compose writes it
    let trimmed = line.trim_start();
    let len = memchr::memchr2(b' ', b'|', trimmed.as_bytes()).filter(|len| *len > 0);
    if let Some((name, _)) = len
        .and_then(|len| trimmed.split_at_checked(len))
        .filter(|(_, rest)| rest.trim_start().starts_with('|'))
    {
        return name.trim_end();
    }
    journal_program(line).unwrap_or_default()
}

/// Returns the program name in the header of a journal line.
pub(super) fn journal_program(line: &str) -> Option<&str> {
    if line.starts_with('{')
        && let Some((_, rest)) = Haystack::from(line).split_once("\"SYSLOG_IDENTIFIER\"")
    {
        return rest.split('"').nth(1);
    }
    let mut words = line.split_ascii_whitespace();
    // `Aug 28 09:36:01 db-1 etcd[812]:` and `2026-08-28T09:36:01+0000 db-1 etcd[812]:`
    let place = if words.next().and_then(month).is_some() { 3 } else { 1 };
    let program = words.nth(place).and_then(|word| word.strip_suffix(':'));
    let program = program.map(|word| word.split_once('[').map_or(word, |(name, _)| name));
    program.filter(|name| name.starts_with(|c: char| c.is_ascii_alphabetic()))
}

#[test]
fn programs_of_one_journal_are_told_apart() {
    for (line, program) in [
        ("Aug 28 09:36:01 db-1 kubelet[812]: E0828 x", "kubelet"),
        ("Jul  7 13:39:29 db-1 systemd: etcd.service failed.", "systemd"),
        ("2026-08-28T09:36:01+0000 db-1 etcd[812]: x", "etcd"),
        ("etcd-1   | 2026-08-28 09:36:01.1 W | etcdserver: x", "etcd-1"),
        ("2026-08-28 09:36:01.1 W | etcdserver: x", ""),
        ("2026/08/28 09:36:01 [warn] 51#51: *1 [lua] x", ""),
        ("E0828 09:36:01.000000       1 x.go:3] y", ""),
    ] {
        assert_eq!(name(line), program, "{line}");
    }
}
