//! Which programs write in one text, and until when: one that writes on and does not complain any more has no complaint.

use std::collections::BTreeMap;

use super::observed::Heard;
use crate::{
    bundle::Line,
    catalog::SignAt,
    line::{month::month, time::LineTime},
};

/// Most programs of one text that are told apart.
const MOST_PROGRAMS: usize = 64;

/// The programs of a text.
#[derive(Debug, Default)]
pub(crate) struct Programs {
    /// Each with the time of its last line.
    all: Vec<(Name, LineTime)>,
    /// The lines that are headings: below each of them is another log.
    headings: Vec<u64>,
    /// Who printed the last line of a sign.
    told_by: BTreeMap<SignAt, usize>,
    /// The number of the current line and the index of its program, so that each sign in the line need not look it up again.
    current: Option<(u64, usize)>,
}

#[derive(Debug, PartialEq, Eq)]
struct Name {
    part: usize,
    name: Box<str>,
}

impl Programs {
    /// Takes a line in. `time` is its own.
    pub(crate) fn line(&mut self, line: Line<'_>, time: Option<LineTime>) {
        // `==> kube-apiserver [5d0f] <==`, as minikube and `tail` write it
        if line.text().starts_with("==> ") && self.headings.len() < MOST_PROGRAMS && self.headings.last() < Some(&line.number()) {
            self.headings.push(line.number());
        }
        self.current = None;
        let Some(time) = time else { return };
        let known = self.of(line);
        self.current = known.map(|index| (line.number(), index));
        if let Some((_, end)) = known.and_then(|place| self.all.get_mut(place)) {
            *end = time.max(*end);
        } else if self.all.len() < MOST_PROGRAMS {
            self.all.push((Name { part: self.part(line), name: name(line.text()).into() }, time));
        }
    }

    /// Which log a line belongs to. The last lines of their kinds come after all others.
    fn part(&self, line: Line<'_>) -> usize {
        self.headings.partition_point(|heading| *heading <= line.number())
    }

    /// The place of the program that wrote a line.
    fn of(&self, line: Line<'_>) -> Option<usize> {
        if let Some((_, index)) = self.current.filter(|(number, _)| *number == line.number()) {
            return Some(index);
        }
        let (part, name) = (self.part(line), name(line.text()));
        self.all.iter().position(|(known, _)| known.part == part && *known.name == *name)
    }

    /// Notes who complains. Without a line it is not known when that was, and so not whether it is over.
    pub(crate) fn complains(&mut self, sign: SignAt, line: Option<Line<'_>>) {
        if let Some(place) = line.and_then(|line| self.of(line)) {
            self.told_by.insert(sign, place);
        } else if line.is_none() {
            self.told_by.remove(&sign);
        }
    }

    /// Tells for how long each program went on without its complaint.
    pub(crate) fn tell(&self, heard: &mut Heard) {
        heard.end = self.all.iter().map(|(_, end)| *end).max();
        for (sign, place) in &self.told_by {
            let Some(sign) = heard.signs.get_mut(sign) else { continue };
            sign.silence = self.all.get(*place).map_or(0, |(_, end)| end.seconds_since(sign.last.0));
        }
    }
}

/// The program that a line names before its words; nothing where all lines are of one.
fn name(line: &str) -> &str {
    // `etcd-1  | 2026-08-28 …`, as Compose writes it
    let trimmed = line.trim_start();
    let len = memchr::memchr2(b' ', b'|', trimmed.as_bytes()).filter(|len| *len > 0);
    if let Some((name, _)) =
        len.and_then(|len| trimmed.split_at_checked(len)).filter(|(_, rest)| rest.trim_start().starts_with('|'))
    {
        return name.trim_end();
    }
    let mut words = line.split_ascii_whitespace();
    // `Aug 28 09:36:01 db-1 etcd[812]:` and `2026-08-28T09:36:01+0000 db-1 etcd[812]:`
    let place = if words.next().and_then(month).is_some() { 3 } else { 1 };
    let program = words.nth(place).and_then(|word| word.strip_suffix(':'));
    let program = program.map(|word| word.split_once('[').map_or(word, |(name, _)| name));
    program.filter(|name| name.starts_with(|c: char| c.is_ascii_alphabetic())).unwrap_or_default()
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
