//! Finds texts that people word freely: descriptions of units, and names of backups. The analysis
//! needs no word of theirs that is also a person's name.

use std::{ops::Range, sync::LazyLock};

use aho_corasick::AhoCorasick;

use super::{spelling::each_word, words::is_name_byte};
use crate::redact::shape::part;

/// The words of the vocabulary that are also names, in English or pinyin.
const ALSO_NAMES: &str =
    "chan grace grant hang jan jun long mark max may min page pam pat ping su sun val will";

/// The longest name of a file: `NAME_MAX` of Linux.
const MAX_FILE_NAME_LEN: usize = 255;

/// The matcher for the texts before a unit's description.
static DESCRIPTION: LazyLock<Option<AhoCorasick>> =
    LazyLock::new(|| AhoCorasick::new(["Description=", ".service - ", " systemd[1]: "]).ok());

/// Returns the end of a line, if it may describe a unit.
pub(super) fn description(line: &[u8]) -> Option<Range<usize>> {
    Some(DESCRIPTION.as_ref()?.find(line)?.end()..line.len())
}

/// Returns the spans of names such as Max. A description writes a name with a capital.
pub(super) fn ordinary_names(line: &[u8]) -> Vec<Range<usize>> {
    let mut names = description(line).map(|text| names_in(line, text)).unwrap_or_default();
    names.retain(|name| matches!(part(line, name.clone()), [b'A'..=b'Z', b'a'..=b'z', ..]));
    for end in memchr::memmem::find_iter(line, b".db") {
        let before = part(line, 0..end).iter().rev().take(MAX_FILE_NAME_LEN);
        let length = before.take_while(|byte| is_name_byte(**byte)).count();
        names.extend(names_in(line, end - length..end));
    }
    names
}

fn names_in(line: &[u8], text: Range<usize>) -> Vec<Range<usize>> {
    let mut names = Vec::new();
    each_word(part(line, text.clone()), |span, word| {
        if ALSO_NAMES.split(' ').any(|name| name.eq_ignore_ascii_case(word)) {
            names.push(text.start + span.start..text.start + span.end);
        }
    });
    names
}
