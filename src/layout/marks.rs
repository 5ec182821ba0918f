//! Removes the prefixes that mail, chats, documents and pagers add to lines: quote marks, line
//! numbers and list bullets.

use super::{
    opening::is_opening,
    prompt::{prompt, runs_known_program},
};

/// Whether a line is quoted: `> text`, `>> text`, `>`.
pub(super) fn is_quoted(text: &str) -> bool {
    unquoted(text).is_some()
}

fn unquoted(text: &str) -> Option<&str> {
    let rest = text.trim_start().strip_prefix('>')?;
    (rest.is_empty() || rest.starts_with([' ', '>', '\t']))
        .then(|| rest.strip_prefix(' ').unwrap_or(rest))
}

/// Returns the line at `at` without its quote marks, including nested ones. Keeps a `>` that is a
/// shell prompt, a continuation prompt after a backslash, or curl's request marker.
pub(super) fn without_quote_mark<'a>(texts: &[&'a str], at: usize) -> Option<&'a str> {
    let is_quoted_at = |at: usize| texts.get(at).is_some_and(|text| is_quoted(text));
    let mut text = unquoted(texts.get(at)?)?;
    let before =
        at.checked_sub(1).and_then(|before| texts.get(before)).copied().unwrap_or_default();
    if before.trim_end().ends_with('\\') && !is_quoted(before) {
        return None;
    }
    // A block of commands without output would look like a quotation, but is rare. Only an isolated
    // `>` counts as a prompt.
    let is_alone = !is_quoted_at(at + 1) && !is_quoted(before);
    if is_alone && runs_known_program(text) || is_request(text, before) {
        return None;
    }
    // After a backslash, the remaining `>` is the shell's continuation prompt.
    let is_continued = unquoted(before).is_some_and(|before| before.trim_end().ends_with('\\'));
    while let Some(inner) = unquoted(text).filter(|_| !is_continued && prompt(text).is_none()) {
        text = inner;
    }
    Some(text)
}

/// Whether a line is a request line from `curl -v`, such as `> GET /health HTTP/1.1`, or one of its
/// headers.
fn is_request(text: &str, before: &str) -> bool {
    let is_header = |text: &str| {
        text.split_once(": ")
            .is_some_and(|(name, _)| ["Host", "User-Agent", "Accept"].contains(&name))
    };
    text.ends_with(" HTTP/1.1")
        || text.ends_with(" HTTP/2")
        || is_header(text)
        || (text.is_empty() && unquoted(before).is_some_and(is_header))
}

/// Minimum number of lines needed to recognize file name prefixes.
const MIN_PREFIXED_LINES: usize = 4;

/// Extensions of files that people commonly grep. Other words before a colon are not taken as file
/// names.
const FILE_EXTENSIONS: [&str; 9] =
    [".txt", ".log", ".json", ".out", ".err", ".yaml", ".yml", ".md", ".tsv"];

/// Splits the output of `grep -r "" .`, such as `df.txt:Filesystem …`, into pairs of file and line.
pub(super) fn split_file_prefixes<'a>(texts: &[&'a str]) -> Option<Vec<(&'a str, &'a str)>> {
    let named = |text: &&'a str| {
        let (path, line) = text.split_once(':')?;
        (FILE_EXTENSIONS.iter().any(|end| path.ends_with(end))
            && !path.contains(char::is_whitespace))
        .then_some((path, line))
    };
    let lines: Vec<_> = texts.iter().map(named).collect::<Option<_>>()?;
    let is_of_several = lines.first()?.0 != lines.last()?.0;
    // `grep -n` adds the number.
    let number = |line: &'a str| {
        line.split_once(':')
            .filter(|(number, _)| number.parse::<u64>().is_ok())
            .map(|(_, line)| line)
    };
    let is_numbered = lines.iter().all(|(_, line)| number(line).is_some());
    let bare = |(path, line): (&'a str, &'a str)| {
        (path, number(line).filter(|_| is_numbered).unwrap_or(line))
    };
    (lines.len() >= MIN_PREFIXED_LINES && is_of_several)
        .then(|| lines.into_iter().map(bare).collect())
}

/// Minimum number of consecutively numbered lines needed to recognize line numbers.
const MIN_NUMBERED_LINES: usize = 3;

/// The separators between a line number and the line.
const NUMBER_SEPARATORS: &[&str] = &[": ", "\t", " | ", "| ", " │ ", "│ ", ":\t", "  "];

/// Returns the index and unnumbered text of each line in a run of consecutively numbered lines.
pub(super) fn strip_line_numbers<'a>(texts: &[&'a str]) -> Vec<(usize, &'a str)> {
    let mut out = Vec::new();
    let mut run: Vec<(usize, &'a str)> = Vec::new();
    let mut last: Option<(u64, &str)> = None;
    for (at, text) in texts.iter().enumerate() {
        if run.is_empty() && !text.trim_start().starts_with(|c: char| c.is_ascii_digit()) {
            continue;
        }
        let found = last
            .and_then(|(number, sign)| {
                number_of(text, sign)
                    .filter(|(next, _)| *next == number + 1)
                    .map(|(next, rest)| (next, sign, rest))
            })
            .or_else(|| {
                let signs = if may_be_numbered(text) { NUMBER_SEPARATORS } else { &[] };
                signs.iter().find_map(|sign| {
                    number_of(text, sign).map(|(number, rest)| (number, *sign, rest))
                })
            });
        let goes_on = matches!((last, found), (Some((number, sign)), Some((next, same, _))) if next == number + 1 && same == sign);
        if !goes_on {
            out.extend(if run.len() >= MIN_NUMBERED_LINES {
                std::mem::take(&mut run)
            } else {
                Vec::new()
            });
            run.clear();
        }
        last = found.map(|(number, sign, rest)| {
            run.push((at, rest));
            (number, sign)
        });
    }
    if run.len() >= MIN_NUMBERED_LINES {
        out.extend(run);
    }
    out
}

/// Whether the leading digits are followed by the start of one of the [`NUMBER_SEPARATORS`]. The
/// year of a date is not.
fn may_be_numbered(text: &str) -> bool {
    let text = text.trim_start();
    text.trim_start_matches(|c: char| c.is_ascii_digit()).starts_with([':', '\t', ' ', '|', '│'])
}

fn number_of<'a>(text: &'a str, separator: &str) -> Option<(u64, &'a str)> {
    let text = text.trim_start();
    let end = text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len());
    let (digits, behind) = text.split_at(end);
    if digits.is_empty() || digits.len() > 6 {
        return None;
    }
    // An empty line with trimmed trailing whitespace has only its number left.
    let rest = behind
        .strip_prefix(separator)
        .or_else(|| (behind == separator.trim_end() && !behind.is_empty()).then_some(""))?;
    Some((digits.parse().ok()?, rest))
}

/// Returns the content of a list item, inline code or bold text if it is evidence:
/// `- [root@h ~]# df`, `1. {"level":…`, `` `member 1 is …` ``, `**panic: …**`.
pub(super) fn without_list_mark(text: &str) -> Option<&str> {
    let text = text.trim();
    if !text.starts_with(|c: char| c.is_ascii_digit() || "-*•+`".contains(c)) {
        return None;
    }
    let end = text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len());
    let is_numbered = (1..=2).contains(&end);
    let behind_number = text
        .get(end..)
        .filter(|_| is_numbered)
        .and_then(|rest| rest.strip_prefix(". ").or_else(|| rest.strip_prefix(") ")));
    let after_bullet = ["- ", "* ", "• ", "+ "]
        .iter()
        .find_map(|mark| text.strip_prefix(mark))
        .or(behind_number)
        .map(str::trim);
    let point = after_bullet.unwrap_or(text);
    let inner = ["`", "**"].iter().find_map(|sign| between(point, sign)).or(after_bullet)?;
    (!inner.is_empty() && is_opening(inner)).then_some(inner)
}

/// Returns the text between a pair of markup delimiters. The closing one may be missing, because
/// the markup can span several lines.
fn between<'a>(text: &'a str, delimiter: &str) -> Option<&'a str> {
    let rest = text.strip_prefix(delimiter)?;
    let inner = rest.strip_suffix(delimiter).unwrap_or(rest);
    (!inner.contains(delimiter)).then_some(inner)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn unmarked(text: &str) -> Vec<&str> {
        let lines: Vec<&str> = text.lines().collect();
        (0..lines.len()).map(|at| without_quote_mark(&lines, at).unwrap_or(lines[at])).collect()
    }

    #[test]
    fn quote_marks_are_removed_but_shell_and_curl_markers_stay() {
        assert_eq!(unmarked("> a\n>> b\n> > c\n>\nd"), ["a", "b", "c", "", "d"]);
        assert_eq!(unmarked("> etcdctl version\n3.5"), ["> etcdctl version", "3.5"]);
        assert_eq!(unmarked("$ etcdctl \\\n> version"), ["$ etcdctl \\", "> version"]);
        assert_eq!(unmarked("> $ etcdctl \\\n> > version"), ["$ etcdctl \\", "> version"]);
        let curl =
            "* Connected\n> GET /health HTTP/1.1\n> Host: a\n> Accept: */*\n>\n< HTTP/1.1 200 OK";
        assert_eq!(unmarked(curl), curl.lines().collect::<Vec<_>>());
        assert_eq!(unmarked("-> a\n>b"), ["-> a", ">b"]);
    }

    #[test]
    fn numbers_come_off_only_where_they_count_up() {
        let without_numbers = |text: &'static str| {
            strip_line_numbers(&text.lines().collect::<Vec<_>>())
                .into_iter()
                .map(|(_, rest)| rest)
                .collect::<Vec<_>>()
        };
        assert_eq!(without_numbers("9: a\n10: b\n11:\n12: c"), ["a", "b", "", "c"]);
        assert_eq!(without_numbers("     1\ta\n     2\t  b\n     3\tc"), ["a", "  b", "c"]);
        assert_eq!(without_numbers(" 7 | a\n 8 | b\n 9 | c\nend"), ["a", "b", "c"]);
        for text in [
            "1: a\n3: b\n4: c",
            "01:00:00 a\n02:00:00 b\n03:00:00 c",
            "1: lo\n2: eth0",
            "0 etcd_a 1\n2 etcd_b 2\n3 etcd_c 3",
        ] {
            assert!(without_numbers(text).is_empty(), "{text}");
        }
    }

    #[test]
    fn list_markers_are_removed_only_from_evidence() {
        assert_eq!(without_list_mark("- [root@h ~]# df"), Some("[root@h ~]# df"));
        assert_eq!(without_list_mark("2. `{\"level\":\"warn\"}`"), Some("{\"level\":\"warn\"}"));
        assert_eq!(
            without_list_mark("**panic: page 7 already freed**"),
            Some("panic: page 7 already freed")
        );
        // The inline code continues on a later line.
        assert_eq!(
            without_list_mark("`panic: page 7 already freed"),
            Some("panic: page 7 already freed")
        );
        for text in [
            "- name: etcd",
            "* Connected to a",
            "1. Look at the log",
            "`etcd`",
            "-- No entries --",
            "etcd_a 1",
        ] {
            assert_eq!(without_list_mark(text), None, "{text}");
        }
    }
}
