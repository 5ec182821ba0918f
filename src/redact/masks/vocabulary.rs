//! Tells the words that any site has from those that may be somebody's name.

use std::{collections::BTreeSet, sync::LazyLock};

/// The length from which a mix of capitals and digits is a generated ID. Docker's layers have 26.
const MIN_ID_LEN: usize = 26;

/// The digits of a staff number such as `z00123`. klog's `W1228` and ports have fewer.
const MIN_STAFF_DIGITS: usize = 5;

/// The two letters before the number of a device, a distribution's release or an algorithm.
const NUMBERED: &str = "br dm el es gb hs ky lv md oe pg ps rc rs sp vg";

static WORDS: LazyLock<BTreeSet<&str>> =
    LazyLock::new(|| vocabulary_lines().flat_map(str::split_ascii_whitespace).collect());

/// Yields the lines of the vocabulary, each with several words.
pub(crate) fn vocabulary_lines() -> impl Iterator<Item = &'static str> {
    let lines = include_str!("vocabulary.txt").lines();
    lines.filter(|line| !line.is_empty() && !line.starts_with('#'))
}

/// Whether the vocabulary has a word, which is given in lower case.
pub(crate) fn is_in_vocabulary(word: &str) -> bool {
    WORDS.contains(word)
}

/// Whether a run of letters and digits says nothing about the site.
pub(super) fn is_ordinary(word: &str) -> bool {
    if !word.is_ascii() {
        return WORDS.contains(word);
    }
    if !word.contains(|c: char| c.is_ascii_digit()) {
        // Three such letters are more often a name than a number: Ada, Abe.
        return is_known(word) || word.len() != 3 && is_hex(word);
    }
    // Units and abbreviations stand between digits, as in `1m30s` and `el7`.
    let is_plain = |letters: &str| letters.len() <= 2 || is_known(letters);
    is_generated(word)
        || !is_initials_and_number(word) && word.split(|c: char| c.is_ascii_digit()).all(is_plain)
}

fn is_hex(word: &str) -> bool {
    word.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// Whether a word is a number, a digest, or the ID of a pod, its interface or a layer.
fn is_generated(word: &str) -> bool {
    let is_behind = |prefix: &&str| word.strip_prefix(*prefix).is_some_and(is_hex);
    let is_layer = word.len() >= MIN_ID_LEN && !word.contains(char::is_lowercase);
    is_layer || ["", "0x", "pod", "veth", "cali"].iter().any(is_behind)
}

/// Whether a word is a login or a staff number such as `li01` or `z00123`.
fn is_initials_and_number(word: &str) -> bool {
    let initials = word.trim_end_matches(|c: char| c.is_ascii_digit());
    if !initials.bytes().all(|byte| byte.is_ascii_alphabetic()) {
        return false;
    }
    match (initials.len(), word.len() - initials.len()) {
        (1 | 2, MIN_STAFF_DIGITS..) => true,
        (2, 2..) => !NUMBERED.split(' ').any(|it| it.eq_ignore_ascii_case(initials)),
        _ => false,
    }
}

fn is_known(letters: &str) -> bool {
    is_listed(letters) || is_disk(letters) || is_file_mode(letters) || is_compound(letters)
}

fn is_listed(letters: &str) -> bool {
    letters.len() < 2 || WORDS.contains(letters.to_ascii_lowercase().as_str())
}

fn is_disk(letters: &str) -> bool {
    let is_kind = |kind: &&str| letters.strip_prefix(*kind).is_some_and(|rest| rest.len() <= 2);
    ["sd", "vd", "xvd", "hd", "dasd", "mpath"].iter().any(is_kind)
}

fn is_file_mode(letters: &str) -> bool {
    letters.contains(['r', 'w', 'x']) && letters.chars().all(|c| "dlrwxsStT".contains(c))
}

/// Whether a word such as `OOMScoreAdjust` consists of listed ones.
fn is_compound(letters: &str) -> bool {
    let has = |at: usize, case: fn(&u8) -> bool| letters.as_bytes().get(at).is_some_and(case);
    let begins_word = |at: &usize| {
        has(*at, u8::is_ascii_uppercase)
            && (has(at - 1, u8::is_ascii_lowercase) || has(at + 1, u8::is_ascii_lowercase))
    };
    let mut start = 0;
    let mut ends = (1..letters.len()).filter(begins_word).chain([letters.len()]);
    ends.all(|end| letters.get(std::mem::replace(&mut start, end)..end).is_some_and(is_listed))
}
