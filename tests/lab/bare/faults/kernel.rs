//! Copies this machine's kernel messages about a node to that node's journal, as if it had its own
//! kernel.

use crate::{bare::node::Node, base::program::must};

/// Returns the time of the latest kernel message, in microseconds since boot. A line count would
/// not work, because the ring buffer drops old lines.
pub(crate) fn mark() -> u64 {
    dmesg_lines().iter().rev().find_map(|line| parse_line(line)).map_or(0, |(at_us, ..)| at_us)
}

/// Copies the lines since `mark` that hold one of `words` to the node's journal.
pub(crate) fn copy(node: &Node, mark: u64, words: &[&str]) -> usize {
    let lines = dmesg_lines();
    let lines = lines.iter().filter_map(|line| parse_line(line));
    let new: Vec<_> = lines
        .filter(|(at_us, _, text)| *at_us > mark && words.iter().any(|word| mentions(text, word)))
        .collect();
    for (at_us, priority, text) in &new {
        node.journal().kernel_since_boot(*at_us, *priority, text);
    }
    new.len()
}

/// Whether a text has the word with no digit after it: `loop12` is the disk of another node than
/// `loop1`.
fn mentions(text: &str, word: &str) -> bool {
    text.split(word).skip(1).any(|rest| !rest.starts_with(|next: char| next.is_ascii_digit()))
}

/// Time, priority and text of a line as `dmesg --raw` writes it: `<3>[  123.456789] text`.
fn parse_line(line: &str) -> Option<(u64, u8, &str)> {
    let (priority, rest) = line.strip_prefix('<')?.split_once('>')?;
    let (stamp, text) = rest.strip_prefix('[')?.split_once("] ")?;
    let (seconds, fraction) = stamp.trim().split_once('.')?;
    let at_us = seconds.parse::<u64>().ok()? * 1_000_000 + fraction.parse::<u64>().ok()?;
    Some((at_us, priority.parse::<u8>().ok()? & 7, text))
}

fn dmesg_lines() -> Vec<String> {
    must(&["dmesg", "--raw"], Vec::new()).lines().map(str::to_owned).collect()
}
