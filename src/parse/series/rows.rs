//! Holds the rows of a recording until it is known which of them stay whole. Most rows of a long
//! recording are joined, and need no quote and no names of their own.

use std::{collections::BTreeMap, ops::Range};

use super::{
    Step, User,
    coarsen::{self, add_amounts},
    piece::{ALLOCATION_BYTES, PIECE_ITEMS},
    short_name,
};
use crate::{
    bundle::{Line, Quote, Source},
    recording::{Interval, format::Usage},
    text::Untrusted,
};

/// The number of programs, and the bytes of text, from which a new piece begins.
const PIECE_PROGRAMS: usize = 256;
const PIECE_TEXT_BYTES: usize = 4 << 20;

/// The rows of an hour, after which the recorder begins a new file.
const USUAL_ROWS: usize = 512;

/// Maximum number of users of one row. The recorder writes about ten.
const MAX_ROW_USERS: usize = 64;

/// The part of a line that is enough for its quote.
const MAX_LINE_BYTES: usize = 2048;

/// The intervals of one piece, with their lines and users.
#[derive(Default)]
pub(super) struct Rows {
    intervals: Vec<Interval>,
    /// The line of each interval, and the position of its first user.
    lines: Vec<(HeldLine, usize)>,
    users: Vec<HeldUser>,
    /// The names of the programs and their units.
    programs: Vec<(Untrusted, Option<Untrusted>)>,
    /// The position in `programs`, by the part of a line before its amounts.
    by_beginning: BTreeMap<Box<str>, usize>,
    text: String,
}

/// The number of a line, and its place in the held text.
struct HeldLine(u64, Range<usize>);

struct HeldUser {
    program: usize,
    /// The CPU time, the reads and the writes.
    amounts: [u64; 3],
    line: HeldLine,
}

impl Rows {
    pub(super) fn is_full(&self) -> bool {
        self.intervals.len() >= PIECE_ITEMS
            || self.programs.len() >= PIECE_PROGRAMS
            || self.text.len() >= PIECE_TEXT_BYTES
    }

    /// Returns the memory that the steps need at most if none is joined.
    pub(super) fn whole_bytes(&self) -> usize {
        let per_line = 2 * ALLOCATION_BYTES;
        self.intervals.len() * (size_of::<Step>() + per_line)
            + self.users.len() * (size_of::<User>() + per_line)
            + 2 * self.text.len()
    }

    pub(super) fn push(&mut self, interval: Interval, line: Line<'_>) {
        if self.intervals.is_empty() {
            self.intervals.reserve(USUAL_ROWS);
        }
        let line = self.hold(line);
        self.intervals.push(interval);
        self.lines.push((line, self.users.len()));
    }

    /// Whether the last row has room for another user.
    pub(super) fn has_room_for_user(&self) -> bool {
        self.lines.last().is_some_and(|(_, first)| self.users.len() - first < MAX_ROW_USERS)
    }

    /// Adds a user to the last row, if its line differs from an earlier one only in the amounts.
    /// That saves parsing its JSON.
    pub(super) fn push_known_user(&mut self, line: Line<'_>) -> bool {
        let Some((beginning, amounts)) = split_amounts(line.text()) else { return false };
        let Some(&program) = self.by_beginning.get(beginning) else { return false };
        let line = self.hold(line);
        self.users.push(HeldUser { program, amounts, line });
        true
    }

    /// Adds a user to the last row.
    pub(super) fn push_user(&mut self, usage: Usage, line: Line<'_>) {
        let amounts = [usage.cpu_ms, usage.kib_read, usage.kib_written];
        let names = (short_name(usage.program).into(), usage.unit.map(|it| short_name(it).into()));
        let program = self.programs.iter().position(|known| *known == names).unwrap_or_else(|| {
            self.programs.push(names);
            self.programs.len() - 1
        });
        if let Some((beginning, at_end)) = split_amounts(line.text())
            && at_end == amounts
            && beginning.len() <= MAX_LINE_BYTES
        {
            self.by_beginning.insert(beginning.into(), program);
        }
        let line = self.hold(line);
        self.users.push(HeldUser { program, amounts, line });
    }

    fn hold(&mut self, line: Line<'_>) -> HeldLine {
        let (text, start) = (line.text(), self.text.len());
        let cut = (0..=MAX_LINE_BYTES.min(text.len())).rev().find_map(|end| text.get(..end));
        self.text.push_str(cut.unwrap_or_default());
        HeldLine(line.number(), start..self.text.len())
    }

    /// Returns the steps as [`coarsen::join_quiet`] would leave them at a level, and how many of them
    /// a higher level may join.
    pub(super) fn into_steps(self, source: &Source, level: u8) -> (Vec<Step>, usize) {
        let quote = |HeldLine(number, place): &HeldLine| -> Quote {
            source.line(*number, self.text.get(place.clone()).unwrap_or_default()).quote()
        };
        let (is_joined, joinable) = coarsen::plan(self.intervals.iter(), level, true);
        let (mut steps, mut row) = (Vec::new(), 0);
        // Each chunk is the rows of one step.
        for chunk in is_joined.chunk_by(|_, is_joined| *is_joined) {
            let rows = row..row + chunk.len();
            row = rows.end;
            let (Some([first, rest @ ..]), Some((last_line, _))) =
                (self.intervals.get(rows.clone()), self.lines.get(rows.end - 1))
            else {
                continue;
            };
            let mut interval = first.clone();
            rest.iter().for_each(|next| interval.extend(next));
            let first_user = |row| self.lines.get(row).map_or(self.users.len(), |(_, at)| *at);
            let held = self.users.get(first_user(rows.start)..first_user(rows.end));
            let mut sums: Vec<(&HeldUser, [u64; 3])> = Vec::new();
            for user in held.unwrap_or_default() {
                match sums.iter_mut().find(|(known, _)| known.program == user.program) {
                    Some((_, sum)) => add_amounts(sum.each_mut(), user.amounts),
                    None => sums.push((user, user.amounts)),
                }
            }
            let mut users = Vec::with_capacity(sums.len());
            users.extend(sums.into_iter().filter_map(|(held, [cpu_ms, kib_read, kib_written])| {
                let (program, unit) = self.programs.get(held.program)?.clone();
                Some(User {
                    program,
                    unit,
                    cpu_ms,
                    kib_read,
                    kib_written,
                    quote: quote(&held.line),
                })
            }));
            steps.push(Step { interval, quote: quote(last_line), users });
        }
        (steps, joinable)
    }
}

/// Splits a `use` line into its beginning and the amounts at its end, in the recorder's order.
fn split_amounts(line: &str) -> Option<(&str, [u64; 3])> {
    let mut rest = line.strip_suffix('}')?;
    let mut amounts = [0; 3];
    let names = [",\"cpu_ms\":", ",\"kib_read\":", ",\"kib_written\":"];
    for (amount, name) in amounts.iter_mut().zip(names).rev() {
        let digits = rest.bytes().rev().take_while(u8::is_ascii_digit).count();
        let (before, number) = rest.split_at_checked(rest.len() - digits)?;
        if let Some(before) = before.strip_suffix(name) {
            (*amount, rest) = (number.parse().ok()?, before);
        }
    }
    Some((rest, amounts))
}
