//! Turns a log round that has its newest line first, whatever its length.

use std::{cmp::Ordering, collections::BTreeMap};

use super::runs::{HEAD_BYTES, Head};
use crate::{
    bundle::{Lines, NoRoom, Scratch},
    diagnosis::log_record::{Dating, RecordBody},
    parse::{
        log::When,
        records::{Record, Records},
    },
};

/// The lead of steps in one direction that ends the search. Goroutines overtake each other only
/// singly.
const DECISIVE_STEPS: i32 = 16;

/// Whether time mostly falls from line to line at the beginning of a text.
pub(super) fn is_newest_first(lines: &mut Lines<'_>) -> bool {
    let (source, mut records) = (lines.source().clone(), Records::default());
    let (mut last_by_host, mut steps) = (BTreeMap::<(Option<String>, u8), When>::new(), 0_i32);
    for text in lines.peek_text(usize::MAX).lines() {
        records.line(source.line(0, text), &mut |Record { read, .. }| {
            let Some(when) = read.stamp.map(|stamp| stamp.when()) else { return };
            let clock = (read.host.map(str::to_owned), when.completeness());
            if let Some(last) = last_by_host.insert(clock, when) {
                steps += step(&last, &when) as i32;
            }
        });
        if steps.abs() >= DECISIVE_STEPS {
            break;
        }
    }
    steps < 0
}

fn step(from: &When, to: &When) -> Ordering {
    to.is_surely_after(from).cmp(&from.is_surely_after(to))
}

/// Holds the lines of a file until its end.
#[derive(Default)]
pub(super) struct Reversed {
    block: Vec<u8>,
    /// The offset and length of each stored block.
    stored: Vec<(u64, usize)>,
    /// The number of hidden lines at the end of the block.
    hidden: usize,
}

impl Reversed {
    pub(super) fn push(
        &mut self,
        head: &Head,
        body: &str,
        scratch: &Scratch,
        block_bytes: usize,
    ) -> Result<(), NoRoom> {
        /// journald cuts a message at 48 KiB.
        const MAX_MESSAGE_BYTES: usize = 1 << 20;
        let slack = if continues_message(head, body) { MAX_MESSAGE_BYTES } else { 0 };
        if self.block.len() > block_bytes + slack {
            let block = std::mem::take(&mut self.block);
            self.hidden = 0;
            self.stored.push((scratch.append(&block)?, block.len()));
        }
        self.hidden = if head.is_hidden { self.hidden + 1 } else { 0 };
        // Only the ends of a stretch of hidden lines give their time to others. They have no body.
        if self.hidden > 2 {
            self.block.truncate(self.block.len().saturating_sub(HEAD_BYTES));
        }
        head.write(&mut self.block);
        self.block.extend_from_slice(body.as_bytes());
        Ok(())
    }

    /// Calls `each` with the lines, last first.
    pub(super) fn replay(
        mut self,
        scratch: &Scratch,
        mut each: impl FnMut(Head, &str),
    ) -> Result<(), NoRoom> {
        loop {
            let lines = lines_of(&self.block);
            let messages = lines.chunk_by(|_, (head, body)| continues_message(head, body));
            messages.rev().flatten().for_each(|(head, body)| each(*head, body));
            let Some((offset, length)) = self.stored.pop() else { return Ok(()) };
            self.block.resize(length, 0);
            scratch.read_at(&mut self.block, offset).map_err(|_| NoRoom::Full)?;
        }
    }
}

/// `journalctl -r` leaves the lines of one message in order, and indents them as far as its header.
fn continues_message(head: &Head, body: &str) -> bool {
    const INDENT: &str = "                ";
    head.dating == Dating::Undated && RecordBody::stored(body).message.starts_with(INDENT)
}

fn lines_of(mut block: &[u8]) -> Vec<(Head, &str)> {
    let next = || {
        let head = Head::read(block)?;
        let (body, rest) = block.get(HEAD_BYTES..)?.split_at_checked(head.bytes as usize)?;
        block = rest;
        Some((head, std::str::from_utf8(body).ok()?))
    };
    std::iter::from_fn(next).collect()
}
