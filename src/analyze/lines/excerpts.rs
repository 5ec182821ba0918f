//! Copies the context of citations and the lines of windows in one reading, without a disk.

use std::{cmp::Reverse, collections::BTreeMap};

use super::{
    CitedPlace, MergedLines, body, context::Capture, file::Job, owners::Owners, results,
    selection::Selection, trimmer::Trimmer,
};
use crate::{
    analyze::SecondReading,
    bundle::{Limits, OpenError, Scratch, Spool},
    diagnosis::{
        axis::Window,
        excerpts::{Excerpts, LineLevel, MergedLine, WindowLines},
        log_record::Dating,
    },
    facts::clocks::Clocks,
    sort::StableSort,
};

/// The memory for the lines from which those of the windows are chosen: about 150,000 of etcd's.
const MEMORY_BYTES: usize = 48 << 20;

/// The limits on the size and the content of excerpts.
#[derive(Clone, Copy, Debug)]
pub struct ExcerptLimits {
    /// The number of lines before and after a citation.
    pub context_lines: u64,
    /// Maximum number of lines of a window.
    pub window_lines: usize,
    /// Maximum number of characters of a line.
    pub line_chars: usize,
    /// Whether secrets and stored values are removed.
    pub is_redacted: bool,
}

/// Returns the lines around each citation, and the merged lines of each window.
///
/// # Errors
/// When an input cannot be read again.
pub fn excerpts(
    reading: SecondReading<'_>,
    clocks: &Clocks,
    cited: &[CitedPlace],
    windows: &[Window],
    limits: ExcerptLimits,
) -> Result<Excerpts, OpenError> {
    // If the memory runs out, it must do so at the same line in every run.
    let in_order = Limits { threads: 1, ..reading.limits.clone() };
    let reading = SecondReading { limits: &in_order, ..reading };
    let mut job = Job {
        owners: Owners::new(reading, clocks),
        selection: Selection::new(windows, &[]),
        scratch: Scratch::new(Spool::default(), MEMORY_BYTES),
        sort_bytes: in_order.sort_bytes,
    };
    job.selection.window_lines = Some(limits.window_lines);
    let read = reading.read(|lines, row| {
        let row = row?;
        let mut capture = Capture::new(row, cited, limits);
        let file = if windows.is_empty() { None } else { job.read(lines, row, &mut capture) };
        capture.read(lines);
        lines.skip_rest();
        Some((file, (!capture.is_empty()).then(|| (row.path(), Box::new(capture)))))
    })?;
    let (files, captures): (Vec<_>, Vec<_>) = results(read).into_iter().unzip();
    let files: Vec<_> = files.into_iter().flatten().map(|file| *file).collect();
    let captures: BTreeMap<&str, Box<Capture>> = captures.into_iter().flatten().collect();
    let context = |place: &CitedPlace| match captures.get(place.path.as_str()) {
        Some(capture) => capture.context(place),
        None => Capture::default().context(place),
    };
    let choice = |(at, window): (usize, &Window)| Choice {
        window: *window,
        kinds: BTreeMap::new(),
        kept: BTreeMap::new(),
        seen: files.iter().filter_map(|file| file.shares.refused.get(&at)).sum(),
    };
    let is_incomplete = files.iter().any(|file| file.failure.is_some());
    let mut choices: Vec<Choice> = windows.iter().enumerate().map(choice).collect();
    choose(&MergedLines::new(job, files, reading.evidence), &mut choices, cited, limits);
    Ok(Excerpts {
        contexts: cited.iter().map(context).collect(),
        windows: choices.into_iter().map(|choice| choice.finish(is_incomplete)).collect(),
    })
}

/// The order in which lines are kept.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    is_cited: Reverse<bool>,
    /// The number of the member's earlier lines with this message.
    repeat: usize,
    is_warning: Reverse<bool>,
    position: u64,
}

/// The best lines of a window so far.
struct Choice {
    window: Window,
    /// The number of lines by member and kind of message.
    kinds: BTreeMap<(u64, u64), usize>,
    kept: BTreeMap<Rank, MergedLine>,
    seen: u64,
}

impl Choice {
    fn finish(self, is_incomplete: bool) -> WindowLines {
        let mut kept: Vec<_> = self.kept.into_iter().collect();
        kept.stable_sort_by_key(|(rank, _)| rank.position);
        let left_out = self.seen.saturating_sub(kept.len() as u64);
        WindowLines {
            lines: kept.into_iter().map(|(_, line)| line).collect(),
            left_out,
            is_incomplete,
        }
    }
}

fn choose(
    merged: &MergedLines,
    choices: &mut [Choice],
    cited: &[CitedPlace],
    limits: ExcerptLimits,
) {
    let mut text = String::new();
    let mut trimmers: BTreeMap<String, Trimmer> = BTreeMap::new();
    // The lines are in memory, so reading them cannot fail.
    let _ = merged.for_each(|record| {
        let Some(time) = record.time else { return Ok(()) };
        text.clear();
        record.body.push_readable(&merged.names, &mut text);
        let trimmer =
            trimmers.entry(record.path.to_owned()).or_insert_with(|| Trimmer::new(limits));
        let line = MergedLine {
            time,
            is_dated: record.dating != Dating::Undated,
            member: record.label.into(),
            level: record.level,
            text: trimmer.line(&text).into(),
            path: record.path.into(),
            line: record.line,
        };
        let is_cited = cited.iter().any(|it| it.line == record.line && it.path == record.path);
        let kind = (body::hash(record.label), body::kind(record.body.message));
        for choice in choices.iter_mut().filter(|choice| choice.window.contains(time)) {
            let repeat = choice.kinds.entry(kind).or_default();
            let rank = Rank {
                is_cited: Reverse(is_cited),
                repeat: *repeat,
                is_warning: Reverse(record.level >= Some(LineLevel::Warn)),
                position: choice.seen,
            };
            (*repeat, choice.seen) = (*repeat + 1, choice.seen + 1);
            choice.kept.insert(rank, line.clone());
            if choice.kept.len() > limits.window_lines {
                choice.kept.pop_last();
            }
        }
        Ok(())
    });
}
