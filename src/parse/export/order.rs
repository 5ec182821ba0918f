//! Puts the lines of a log in order of their own time, in bounded memory.

use std::collections::{BTreeMap, BTreeSet};

use super::{Entry, labels::Labels};
use crate::{
    bundle::OwnedLine,
    line::{date, stamp::When},
    parse::{
        journal,
        log::{Body, LogLine, stack_trace::is_stack},
        logbook::Writer,
    },
    sort::StableSort,
};

/// Maximum number of different words in a column that tells writers apart. More are ids of lines.
const MAX_WRITERS: usize = 16;

/// A line with its times.
#[derive(Debug)]
struct Timed {
    entry: Entry,
    /// The time that the program wrote.
    own: Option<When>,
}

impl Timed {
    fn stored(&self) -> Option<When> {
        self.entry.labels.as_ref()?.time
    }

    fn is_of_crash(&self) -> bool {
        let text = self.entry.line.text();
        is_stack(text) || text.starts_with("panic: ") || text.starts_with("fatal error: ")
    }
}

/// Returns the time that the program wrote in a line, or else that of its journal.
pub(super) fn own_time(text: &str) -> Option<When> {
    let entry = journal::Entry::read(text);
    let read = entry.as_ref().map_or_else(|| LogLine::read(text), journal::Entry::line)?;
    let of_zap = if let Body::Zap(zap) = &read.body { zap.ts } else { None };
    Some(of_zap.or(read.stamp)?.when())
}

/// The numbers of steps forward and backward in time from line to line.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Steps {
    forward: usize,
    backward: usize,
    /// Whether the first line is later than the last.
    ends_earlier: bool,
}

impl Steps {
    /// Counts the steps between the times of the most frequent kind. Others cannot be compared.
    pub(super) fn count(times: &[When]) -> Self {
        let kind = usual_kind(times.iter().copied());
        let times: Vec<&When> = times.iter().filter(|when| when.completeness() == kind).collect();
        let pairs = || times.iter().zip(times.iter().skip(1));
        Self {
            forward: pairs().filter(|(a, b)| b.is_surely_after(a)).count(),
            backward: pairs().filter(|(a, b)| a.is_surely_after(b)).count(),
            ends_earlier: times
                .first()
                .zip(times.last())
                .is_some_and(|(a, b)| a.is_surely_after(b)),
        }
    }

    /// Whether the log is newest first. A single step back is no proof: users paste the newest part
    /// first, with each part in order of time.
    pub(super) fn is_newest_first(self) -> bool {
        self.backward > self.forward.max(1)
    }

    /// Whether the log is newest first as a whole, but oldest first in many short runs. A store that
    /// sorts by whole seconds leaves the lines of each second as they came.
    pub(super) fn is_newest_first_in_runs(self, max_run: usize) -> bool {
        const MIN_RUNS: usize = 3;
        // Goroutines overtake each other, so any log has a few steps against its direction.
        let has_runs = self.forward * 10 > self.backward;
        self.ends_earlier
            && has_runs
            && self.backward >= MIN_RUNS.max(self.forward / max_run.max(1))
    }
}

fn usual_kind(times: impl Iterator<Item = When> + Clone) -> u8 {
    let count = |kind: &u8| times.clone().filter(|when| when.completeness() == *kind).count();
    (0..=2).max_by_key(count).unwrap_or_default()
}

/// Holds lines until their order is known.
#[derive(Debug)]
pub struct Sequence {
    held: Vec<Timed>,
    bytes: usize,
    max_bytes: usize,
    /// Whether a log that did not fit into memory is newest first.
    is_long_and_newest_first: Option<bool>,
    /// The position of the last line that was moved.
    position: u64,
}

impl Sequence {
    /// Creates a sequence that holds about `max_bytes`.
    pub fn new(max_bytes: usize) -> Self {
        Self { held: Vec::new(), bytes: 0, max_bytes, is_long_and_newest_first: None, position: 0 }
    }

    /// Adds the next line of the text.
    pub fn push(&mut self, entry: Entry) {
        // A line is held twice: as it is quoted and as it is parsed.
        self.bytes += 2 * entry.line.text().len() + size_of::<Timed>();
        self.held.push(Timed { own: own_time(entry.line.text()), entry });
    }

    /// Whether the lines must be taken before more are added.
    pub fn is_full(&self) -> bool {
        self.bytes > self.max_bytes
    }

    /// Returns the lines, oldest first, each with the writer that its labels name. Text before and
    /// after the log stays where it is.
    ///
    /// The parts of a log that does not fit into memory keep its direction, so that they join up.
    /// The logbook turns its summary round.
    pub fn take(&mut self) -> Vec<(OwnedLine, Writer)> {
        let is_full = self.is_full();
        let mut before = std::mem::take(&mut self.held);
        self.bytes = 0;
        let is_log =
            |line: &Timed| line.own.is_some() || line.entry.labels.is_some() || line.is_of_crash();
        let after = before.split_off(before.iter().rposition(is_log).map_or(0, |last| last + 1));
        let log = before.split_off(before.iter().position(is_log).unwrap_or_default());
        let first = log.first().map_or(0, |line| line.entry.line.line().number());
        let times: Vec<When> = log.iter().filter_map(|line| line.own).collect();
        // Where most lines have no time, the dated ones head entries of many lines each, as in
        // `journalctl -o verbose`.
        let is_lines = 2 * log.iter().filter(|line| is_log(line)).count() >= log.len();
        let steps = if is_lines { Steps::count(&times) } else { Steps::default() };
        let is_export = log.iter().any(|line| line.entry.labels.is_some());
        let (mut log, is_moved) = if is_export || steps.is_newest_first_in_runs(usize::MAX) {
            (self.sort_export(log, is_full), true)
        } else {
            let is_long = is_full || self.is_long_and_newest_first.is_some();
            self.is_long_and_newest_first = is_long.then_some(true);
            turn_plain_log(log, !is_long && steps.is_newest_first())
        };
        if is_moved {
            self.position = self.position.max(first.saturating_sub(1));
            for (line, _) in &mut log {
                self.position += 1;
                line.move_to(self.position);
            }
        }
        self.is_long_and_newest_first = self.is_long_and_newest_first.filter(|_| is_full);
        before
            .into_iter()
            .map(unlabelled)
            .chain(log)
            .chain(after.into_iter().map(unlabelled))
            .collect()
    }

    /// Orders each stream by itself, and then merges them.
    fn sort_export(&mut self, log: Vec<Timed>, is_full: bool) -> Vec<(OwnedLine, Writer)> {
        let mut streams = streams(log);
        streams.values_mut().for_each(|lines| date_by_store(lines));
        let steps: Vec<Steps> = streams.values().map(|lines| steps_of(lines)).collect();
        let sum = |of: fn(&Steps) -> usize| steps.iter().map(of).sum::<usize>();
        let runs_backward = sum(|steps| steps.backward) > sum(|steps| steps.forward);
        if is_full {
            let ends_earlier = 2 * sum(|steps| usize::from(steps.ends_earlier)) > steps.len();
            self.is_long_and_newest_first.get_or_insert(ends_earlier);
        }
        let mut all = Vec::new();
        for ((writer, mut lines), steps) in streams.into_iter().zip(steps) {
            // A stream without a direction of its own follows the others.
            if steps.backward > steps.forward || steps.backward == steps.forward && runs_backward {
                reverse(&mut lines);
            }
            all.extend(with_keys(lines).map(|(key, line)| (key, line, writer.clone())));
        }
        let key = When::sort_key_among(&mut all.iter().filter_map(|((own, _), ..)| *own));
        all.stable_sort_by_cached_key(|((own, stored), ..)| (own.map(key), stored.map(key)));
        if self.is_long_and_newest_first == Some(true) {
            all.reverse();
        }
        all.into_iter().map(|(_, line, writer)| (line, writer)).collect()
    }
}

fn unlabelled(line: Timed) -> (OwnedLine, Writer) {
    (line.entry.line, Writer::default())
}

/// Reverses a log without labels if it is newest first, and returns whether it did. It is not
/// sorted: its order is more exact than its times, as when the clock was set back.
fn turn_plain_log(mut log: Vec<Timed>, is_newest_first: bool) -> (Vec<(OwnedLine, Writer)>, bool) {
    if is_newest_first {
        reverse(&mut log);
    }
    (log.into_iter().map(unlabelled).collect(), is_newest_first)
}

/// Groups lines by the writer that their labels name.
fn streams(mut log: Vec<Timed>) -> BTreeMap<Writer, Vec<Timed>> {
    let labels = || log.iter().filter_map(|line| line.entry.labels.as_ref());
    let is_etcd = |program: &&str| program.contains("etcd");
    // A container may have any name, so a name means another program only beside one called etcd.
    let names_etcd = labels().filter_map(|of| of.program.as_deref()).any(|name| is_etcd(&name));
    let column = column_of_writers(&labels().collect::<Vec<_>>());
    let mut streams: BTreeMap<Writer, Vec<Timed>> = BTreeMap::new();
    for line in log.drain(..) {
        let writer = line.entry.labels.as_ref().map_or_else(Writer::default, |labels| {
            let host = labels.host();
            let label = column.filter(|_| host.is_none()).and_then(|at| labels.word_in(at));
            let process = labels.program.as_deref().filter(|name| names_etcd && !is_etcd(name));
            let [host, label, process] = [host, label, process].map(|it| it.map(Into::into));
            Writer { host, label, process }
        });
        streams.entry(writer).or_default().push(line);
    }
    streams
}

/// Returns which of the unlabelled words in each line labels its writer: one that tells a few
/// streams apart, or the name of an etcd pod. It may as well be the ID of a boot or a process.
fn column_of_writers(all: &[&Labels]) -> Option<usize> {
    let columns = all.iter().map(|labels| labels.names.len()).max()?;
    (0..columns).find(|column| {
        let names: BTreeSet<&str> =
            all.iter().filter_map(|labels| labels.names.get(*column)).map(|name| &**name).collect();
        let is_pod =
            |name: &&str| name.starts_with("etcd") && name.contains(|c: char| c.is_ascii_digit());
        (2..=MAX_WRITERS.min(all.len() / 2)).contains(&names.len())
            || names.len() <= MAX_WRITERS && names.iter().all(is_pod)
    })
}

/// Writes the store's time before the lines of a stream that has mostly none of its own, as etcd up
/// to 3.4 logs to a journal.
fn date_by_store(lines: &mut [Timed]) {
    let undated = || {
        let is_undated = |line: &&Timed| line.own.is_none() && !line.is_of_crash();
        lines.iter().filter(is_undated).filter(|line| line.stored().is_some())
    };
    let is_known = |line: &&Timed| {
        LogLine::read(line.entry.line.text()).is_some_and(|read| read.message().is_some())
    };
    // raft dates its own lines, and is the louder one during an election. A table of comments has
    // times too, but no messages of etcd.
    let count = undated().count();
    if count * 10 <= lines.len() || undated().filter(is_known).count() * 5 < count {
        return;
    }
    for line in lines {
        let is_better =
            |stored: &When| line.own.is_none_or(|own| own.completeness() < stored.completeness());
        let stored = line.stored().filter(is_better);
        if let Some(date) = stored.as_ref().and_then(date::to_iso) {
            line.entry.line.set_text(format!("{date} {}", line.entry.line.text()));
            line.own = stored;
        }
    }
}

/// Counts the steps of a stream by its own times, or else by the store's.
fn steps_of(lines: &[Timed]) -> Steps {
    let count = |time: fn(&Timed) -> Option<When>| {
        Steps::count(&lines.iter().filter_map(time).collect::<Vec<_>>())
    };
    let own = count(|line| line.own);
    if own.forward == own.backward { count(Timed::stored) } else { own }
}

/// Reverses lines, but not those within one string or cell, nor other output between the log's
/// lines: a table, or the rest of a journal's entry.
fn reverse(lines: &mut [Timed]) {
    let is_other_output = |line: &Timed| {
        let is_blank = line.entry.line.text().trim().is_empty();
        line.entry.labels.is_none() && line.own.is_none() && !line.is_of_crash() && !is_blank
    };
    let is_one_piece = |line: &Timed, next: &Timed| {
        // journalctl indents the further lines of a message.
        let is_indented = || next.entry.line.text().starts_with("    ");
        next.entry.continues || is_other_output(next) && (is_other_output(line) || is_indented())
    };
    lines.chunk_by_mut(is_one_piece).for_each(<[Timed]>::reverse);
    lines.reverse();
}

/// A line's own time, and the store's, which decides between lines of the same millisecond.
type SortKey = (Option<When>, Option<When>);

/// Gives each line of a stream its key. A line without a comparable time stays behind the line
/// before it, and so does a line whose time was cut to the second.
fn with_keys(lines: Vec<Timed>) -> impl Iterator<Item = (SortKey, OwnedLine)> {
    let kind = usual_kind(lines.iter().filter_map(|line| line.own));
    let key_of = move |line: &Timed| {
        Some((line.own.filter(|own| own.completeness() == kind)?, line.stored()))
    };
    let mut last = lines.iter().find_map(key_of);
    lines.into_iter().map(move |line| {
        let is_cut_short = |own: &When| {
            last.is_some_and(|(last, _)| {
                last.order_within(own).is_some_and(|order| order.is_gt())
                    && !last.is_surely_after(own)
            })
        };
        last = key_of(&line).filter(|(own, _)| !is_cut_short(own)).or(last);
        (last.map_or((None, None), |(own, stored)| (Some(own), stored)), line.entry.line)
    })
}
