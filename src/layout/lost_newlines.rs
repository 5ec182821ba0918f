//! Splits records that ran together because a web page or mail program dropped their newlines and
//! inserted its own.

use std::sync::LazyLock;

use memchr::memmem::{self, Finder};

use crate::bundle::OwnedLine;

/// Minimum number of run-together records needed to split a passage.
const MIN_GLUED_RECORDS: usize = 2;

/// Maximum number of lines and of bytes in one passage.
const MAX_PASSAGE_LINES: usize = 2_000;
const MAX_PASSAGE_BYTES: usize = 512 * 1024;

/// The results that `etcdctl endpoint health` prints after an endpoint.
const HEALTH_RESULTS: &[&str] = &[" is healthy: ", " is unhealthy: "];

/// Splits health check results that ran together, before each endpoint.
pub(super) fn split_health_results(text: &str) -> Option<Vec<&str>> {
    if !text.contains("healthy: ") {
        return None;
    }
    let mut ends: Vec<usize> =
        HEALTH_RESULTS.iter().flat_map(|words| memmem::find_iter(text.as_bytes(), words)).collect();
    ends.sort_unstable();
    let start =
        |end: &usize| text.get(..*end).and_then(|before| before.rfind(' ')).map(|blank| blank + 1);
    // Any text before the first result stays with it.
    let starts: Vec<usize> = ends.iter().skip(1).filter_map(start).collect();
    let is_endpoint = |at: &usize| {
        text.get(*at..)
            .is_some_and(|rest| rest.split(' ').next().is_some_and(|word| word.contains(':')))
    };
    if starts.is_empty() || !starts.iter().all(is_endpoint) {
        return None;
    }
    let edges = || std::iter::once(0).chain(starts.iter().copied()).chain([text.len()]);
    Some(
        edges()
            .zip(edges().skip(1))
            .filter_map(|(from, to)| text.get(from..to))
            .map(str::trim)
            .collect(),
    )
}

/// Whether a record begins in the middle of a line, directly after the previous one.
pub(super) fn has_glued_records(text: &str) -> bool {
    unsorted_beginnings(text).any(|at| follows_another_record(text, at))
}

/// Splits passages of run-together records at the start of each record. Other passages are
/// unchanged.
pub(super) fn split_glued_records(lines: Vec<OwnedLine>) -> Vec<OwnedLine> {
    let mut out = Vec::with_capacity(lines.len());
    let mut passage: Vec<OwnedLine> = Vec::new();
    for line in lines {
        let is_blank = line.text().trim().is_empty();
        if !is_blank {
            passage.push(line.clone());
        }
        if is_blank || passage.len() >= MAX_PASSAGE_LINES {
            out.extend(records(std::mem::take(&mut passage)));
        }
        if is_blank {
            out.push(line);
        }
    }
    out.extend(records(passage));
    out
}

/// Returns the records of a passage, each citing the lines from its start to its end.
fn records(passage: Vec<OwnedLine>) -> Vec<OwnedLine> {
    let mut text = String::new();
    let mut starts: Vec<usize> = Vec::with_capacity(passage.len());
    for line in &passage {
        if !text.is_empty() {
            text.push(' ');
        }
        starts.push(text.len());
        text.push_str(line.text().trim());
    }
    let glued = beginnings(&text).filter(|at| follows_another_record(&text, *at)).count();
    if glued < MIN_GLUED_RECORDS || text.len() > MAX_PASSAGE_BYTES {
        return passage;
    }
    let cuts: Vec<usize> =
        std::iter::once(0).chain(beginnings(&text).filter(|at| *at > 0)).collect();
    let line_at = |at: usize| starts.partition_point(|start| *start <= at).saturating_sub(1);
    let ends = cuts.iter().skip(1).copied().chain([text.len()]);
    let mut out = Vec::with_capacity(cuts.len());
    for (from, to) in cuts.iter().copied().zip(ends) {
        let words = text.get(from..to).unwrap_or_default().trim();
        let first = passage.get(line_at(from)).cloned();
        if let (Some(mut first), Some(last)) = (first, passage.get(line_at(to.saturating_sub(1)))) {
            first.join(last, words.to_owned());
            out.push(first);
        }
    }
    out
}

/// Returns the sorted offsets at which records begin: `2018-12-08 06:57:11.726065 W | `,
/// `{"level":"`.
fn beginnings(text: &str) -> impl Iterator<Item = usize> {
    let mut all: Vec<usize> = unsorted_beginnings(text).collect();
    all.sort_unstable();
    all.into_iter()
}

fn unsorted_beginnings(text: &str) -> impl Iterator<Item = usize> {
    static BAR: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new(" | "));
    static RECORD: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new("{\"level\":\""));
    let bars = BAR.find_iter(text.as_bytes()).filter_map(|bar| stamp_before(text, bar));
    bars.chain(RECORD.find_iter(text.as_bytes()))
}

/// Returns the offset of the timestamp before `W | `. Digits may directly precede it:
/// `at term 102018-12-08 …`.
fn stamp_before(text: &str, bar: usize) -> Option<usize> {
    let (date, level) = text.get(..bar)?.rsplit_once(' ')?;
    let is_level = level.len() == 1 && level.bytes().all(|b| b.is_ascii_uppercase());
    let (date, fraction) = date.rsplit_once('.').filter(|_| is_level)?;
    let at = date.len().checked_sub(DATE.len())?;
    let is_date = date
        .get(at..)?
        .bytes()
        .zip(DATE.bytes())
        .all(|(b, p)| if p == b'0' { b.is_ascii_digit() } else { b == p });
    (is_date && (3..=9).contains(&fraction.len()) && fraction.bytes().all(|b| b.is_ascii_digit()))
        .then_some(at)
}

/// The pattern of a capnslog timestamp without its fraction.
const DATE: &str = "0000-00-00 00:00:00";

/// Maximum length of an ANSI colour sequence, in bytes.
const MAX_COLOUR_SEQUENCE_LEN: usize = 12;

/// Whether a record's start directly follows the end of another record, rather than a space, a bar
/// or a quote as in Docker's JSON.
fn follows_another_record(text: &str, at: usize) -> bool {
    let before = text.get(..at).unwrap_or_default();
    // The end of a terminal's colour: `ESC [ 0 m`.
    let is_colour = before.ends_with('m')
        && before.rfind('\u{1b}').is_some_and(|escape| at - escape <= MAX_COLOUR_SEQUENCE_LEN);
    !is_colour
        && before
            .chars()
            .next_back()
            .is_some_and(|c| c.is_alphanumeric() || matches!(c, ')' | ']' | '}' | '.' | '!'))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::Source;

    fn cut_up(text: &str) -> Vec<String> {
        let source = Source::new("mail.txt");
        let held = text
            .lines()
            .zip(1..)
            .map(|(line, number)| source.line(number, line).to_owned_line())
            .collect();
        let say = |line: &OwnedLine| {
            let place = line.line().quote();
            format!("{}-{} {}", place.citation().line(), place.citation().end_line(), line.text())
        };
        split_glued_records(held).iter().map(say).collect()
    }

    #[test]
    fn records_that_ran_together_are_cut_where_each_begins() {
        let mail = "became leader at term 102018-12-08 06:57:11.726065 W | etcdserver:\n\
                    timed out2018-12-08 06:58:40.003521 W | wal: sync duration of 1.1s2018-12-08\n\
                    06:59:03.397005 I | raft: a";
        assert_eq!(
            cut_up(mail),
            [
                "1-1 became leader at term 10",
                "1-2 2018-12-08 06:57:11.726065 W | etcdserver: timed out",
                "2-2 2018-12-08 06:58:40.003521 W | wal: sync duration of 1.1s",
                "2-3 2018-12-08 06:59:03.397005 I | raft: a",
            ]
        );
        let page =
            r#"{"level":"warn","msg":"a"}{"level":"warn","msg":"b"}{"level":"info","msg":"c"}"#;
        assert_eq!(cut_up(page).len(), 3);
    }

    #[test]
    fn health_results_on_one_line_are_split() {
        let text = "http://a:1 is healthy: took = 4ms http://b:1 is unhealthy: failed to commit Error: unhealthy cluster";
        let apart = [
            "http://a:1 is healthy: took = 4ms",
            "http://b:1 is unhealthy: failed to commit Error: unhealthy cluster",
        ];
        assert_eq!(split_health_results(text).unwrap(), apart);
        assert!(split_health_results("http://a:1 is healthy: took = 4ms").is_none());
        assert!(
            split_health_results(
                "one is healthy: it answers, and the other is unhealthy: it does not"
            )
            .is_none()
        );
    }

    #[test]
    fn lines_with_ends_of_their_own_stay_as_they_are() {
        for text in [
            "2018-12-08 06:57:11.726065 W | a: b\n2018-12-08 06:57:11.726066 W | a: c\n2018-12-08 06:57:11.726067 W | a: d",
            "node1 | 2018-12-08 06:57:11.726065 W | a: b",
            "\u{1b}[36mnode1 |\u{1b}[0m2018-12-08 06:57:11.726065 W | a: b\n\u{1b}[36mnode1 |\u{1b}[0m2018-12-08 06:57:11.726066 W | a: c",
            "> {\"level\":\"warn\"}\n> {\"level\":\"warn\"}",
            "{\"log\":\"2018-12-08 06:57:11.726065 W | a: b\\n\"}\n{\"log\":\"2018-12-08 06:57:11.726066 W | a: c\\n\"}",
        ] {
            assert!(!has_glued_records(text), "{text}");
            assert_eq!(cut_up(text).len(), text.lines().count(), "{text}");
        }
    }
}
