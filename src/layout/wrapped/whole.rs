//! Rejoins texts that were wrapped as a whole, including prose: by a terminal at its width, or by a
//! mail program between words.

use super::{
    Joined, MAX_RECORD_LINES, STANDARD_COLUMNS, glue, is_full, may_follow, overflows, width,
};
use crate::line::date_prefix::is_dated;

/// Minimum wrap width in columns, for word wrapping in general and for mail programs.
const MIN_WORD_WRAP_COLUMNS: usize = 60;
const MIN_MAIL_COLUMNS: usize = 72;

/// The way a text was wrapped, with the width in columns.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum WrapStyle {
    /// In the last column, as a terminal does.
    Hard(usize),
    /// Before the first word that did not fit.
    Words(usize),
}

impl WrapStyle {
    /// Detects wrapping of the whole text: no line exceeds a width, several reach it, and the lines
    /// after those do not start a record.
    pub(super) fn detect(lines: &[&str]) -> Option<Self> {
        // A word that is longer than the width is alone on its line.
        let of_words = lines
            .iter()
            .filter(|line| line.trim().contains(' '))
            .map(|line| width(line.trim_end()))
            .try_fold(0, |widest, wide| (wide <= STANDARD_COLUMNS).then_some(wide.max(widest)));
        let wide = of_words.filter(|wide| *wide >= MIN_WORD_WRAP_COLUMNS)?;
        let goes_on =
            |way: Self, at: usize| lines.get(at..).is_some_and(|rest| way.continues(rest));
        let (mut broken, mut ragged, mut long, mut long_broken) = (0, 0, 0, 0);
        for (at, line) in lines.iter().enumerate().filter(|(at, _)| goes_on(Self::Words(0), *at)) {
            let is_broken = goes_on(Self::Words(wide), at);
            let is_long = width(line) * 4 >= wide * 3;
            broken += usize::from(is_broken);
            ragged += usize::from(is_broken && width(line.trim_end()) + 1 < wide);
            long += usize::from(is_long);
            long_broken += usize::from(is_long && is_broken);
        }
        if broken >= 3 && ragged >= 2 && long_broken * 10 >= long * 8 {
            return Some(Self::Words(wide));
        }
        // Rows that a terminal truncated are all full width; the remainder of a wrapped line is
        // shorter.
        let hard = Self::Hard(STANDARD_COLUMNS);
        let is_last = |at: &usize| {
            goes_on(hard, *at)
                && lines.get(at + 1).is_some_and(|next| width(next) + 1 < STANDARD_COLUMNS)
        };
        let ends: Vec<usize> = (0..lines.len()).filter(is_last).collect();
        // People who split a line by hand do so before an opening bracket.
        let is_within_word = |at: &usize| {
            lines.get(at + 1).is_some_and(|next| next.starts_with(char::is_alphanumeric))
        };
        let is_hard = lines.iter().map(|line| width(line)).max() == Some(STANDARD_COLUMNS)
            && (ends.len() >= 2 || (ends.iter().any(is_within_word) && ragged == 0));
        is_hard.then_some(hard)
    }

    /// Returns the wrapping of a quoted mail, given the width of its widest line that contains a
    /// space.
    pub(super) fn for_mail(widest: usize) -> Self {
        Self::Words(widest.max(MIN_MAIL_COLUMNS))
    }

    /// Joins the first line with its continuation lines. Returns `None` if it has none.
    pub(super) fn join(self, lines: &[&str]) -> Option<Joined> {
        let goes_on = |at: &usize| lines.get(*at..).is_some_and(|rest| self.continues(rest));
        let count = 1 + (0..MAX_RECORD_LINES).take_while(goes_on).count();
        let wide = if let Self::Hard(wide) = self { Some(wide) } else { None };
        (count > 1).then(|| glue(lines, count, wide))
    }

    fn continues(self, lines: &[&str]) -> bool {
        let [line, next, ..] = lines else { return false };
        let is_broken = match self {
            Self::Hard(wide) => is_full(lines, 0, wide),
            // Word wrapping removes the space at the break.
            Self::Words(wide) => overflows(line, next, wide) && !next.starts_with([' ', '\t']),
        };
        let is_row =
            || are_rows(line, next) || lines.get(2).is_some_and(|third| begin_alike(next, third));
        let is_rest = !next.trim().is_empty() && !is_row() && !starts_prefixed_record(next);
        is_broken
            && is_rest
            && (may_follow(line, next)
                || CONTINUATION_PREFIXES.iter().any(|words| next.starts_with(words)))
    }
}

/// Prefixes that can start a line of a stack trace or command output, but are far more common in
/// mid-line.
const CONTINUATION_PREFIXES: &[&str] = &["error:", "context deadline", "raft"];

/// Whether the lines are table rows: one has a border, or both have columns. Such rows are usually
/// truncated rather than wrapped.
fn are_rows(line: &str, next: &str) -> bool {
    let is_framed = |line: &str| line.starts_with(['|', '+', '│', '├', '┌', '└']);
    let has_columns =
        |line: &str| line.split("  ").filter(|column| !column.trim().is_empty()).count() > 2;
    is_framed(line)
        || is_framed(next)
        || (has_columns(line) && has_columns(next))
        || begin_alike(line, next)
}

/// Whether two lines begin alike except for numbers, like output about several members:
/// `1d05e4, started, …`, `http://10.0.0.1:2379 is healthy`.
fn begin_alike(line: &str, next: &str) -> bool {
    let words = |line: &str| -> Vec<String> {
        line.split_whitespace()
            .take(2)
            .map(|word| word.replace(|c: char| c.is_ascii_hexdigit(), ""))
            .collect()
    };
    let has_number = |word: &str| word.contains(|c: char| c.is_ascii_digit());
    line.split_whitespace().next().is_some_and(has_number) && words(line) == words(next)
}

/// Whether a line starts a record with a name or level and a time: `etcd_1 | 2021-…`,
/// `10:26:00 etcd1 | …`, `INFO[2020-…`, `etcd[18]: E0602 …`.
fn starts_prefixed_record(line: &str) -> bool {
    const MAX_PREFIX_CHARS: usize = 40;
    let begins_with_clock = || {
        line.split(' ')
            .next()
            .is_some_and(|word| word.len() >= 8 && word.as_bytes().get(2) == Some(&b':'))
    };
    let names = line
        .char_indices()
        .take(MAX_PREFIX_CHARS)
        .filter(|(_, c)| matches!(c, '|' | '[' | ':' | '"'));
    let mut after_names = names.filter_map(|(at, _)| line.get(at + 1..)).map(str::trim_start);
    line.starts_with(|c: char| c.is_ascii_digit()) && begins_with_clock()
        || after_names.any(is_dated)
}
