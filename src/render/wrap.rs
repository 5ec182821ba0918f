//! Wraps and truncates text by display width. Wide characters count as two columns.

use std::io::{self, Write};

use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use crate::text::escape;

/// Minimum width of the text, however narrow the terminal or wide the prefix.
const MIN_COLUMNS: usize = 20;

/// Chinese and Japanese closing punctuation, which must not begin a line.
const CLOSING: &str = "，。、；：！？）」』》〉】〕…";

/// Chinese and Japanese opening punctuation, which must not end a line.
const OPENING: &str = "（「『《〈【〔";

/// Writes `words` after the prefix `mark`, wrapped at `width` columns, with further lines indented
/// by the width of the prefix.
///
/// # Errors
/// When the output cannot be written.
pub fn item(out: &mut dyn Write, width: usize, mark: &str, words: &str) -> io::Result<()> {
    let room = width.saturating_sub(mark.width()).max(MIN_COLUMNS);
    let words = escape(words).to_string();
    let indent = " ".repeat(mark.width());
    for (n, line) in lines(&words, room).iter().enumerate() {
        writeln!(out, "{}{line}", if n == 0 { mark } else { &indent })?;
    }
    Ok(())
}

/// Wraps text at spaces and between wide characters. A word longer than a line gets its own line.
pub fn lines(words: &str, width: usize) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in words.split_whitespace() {
        for (n, piece) in pieces(word).into_iter().enumerate() {
            let blank = usize::from(n == 0);
            match lines.last_mut() {
                Some(line) if columns(line) + blank + columns(piece) <= width => {
                    line.push_str(if n == 0 { " " } else { "" });
                    line.push_str(piece);
                }
                _ => lines.push(piece.to_owned()),
            }
        }
    }
    avoid_orphan_character(&mut lines);
    lines
}

/// Returns the display width of a text without line ends. Looking up each character is slow.
fn columns(text: &str) -> usize {
    if text.is_ascii() { text.len() } else { text.width() }
}

/// Moves one character down if the last line would hold a single Chinese character, since most
/// Chinese words have two.
fn avoid_orphan_character(lines: &mut [String]) {
    let [.., before, last] = lines else { return };
    let is_letter = |c: &char| is_wide(*c) && !CLOSING.contains(*c) && !OPENING.contains(*c);
    let is_alone = last.chars().next().is_some_and(|c| is_letter(&c))
        && last.chars().skip(1).all(|c| CLOSING.contains(c));
    let mut end = before.chars().rev();
    if let (true, Some(c), Some(_)) =
        (is_alone, end.next().filter(is_letter), end.next().filter(|c| !OPENING.contains(*c)))
    {
        before.truncate(before.len() - c.len_utf8());
        before.truncate(before.trim_end().len());
        last.insert(0, c);
    }
}

/// Splits a word at the possible line breaks next to wide characters, since Chinese is written
/// without spaces.
fn pieces(word: &str) -> Vec<&str> {
    if word.is_ascii() {
        return vec![word];
    }
    let (mut pieces, mut start, mut before) = (Vec::new(), 0, None);
    for (at, c) in word.char_indices() {
        let can_break = before.is_some_and(|b| {
            (is_wide(b) || is_wide(c)) && !CLOSING.contains(c) && !OPENING.contains(b)
        });
        if can_break {
            pieces.extend(word.get(start..at));
            start = at;
        }
        before = Some(c);
    }
    pieces.extend(word.get(start..));
    pieces
}

fn is_wide(c: char) -> bool {
    c.width() == Some(2)
}

/// Wraps a quoted line, keeping all of its text and its inner spacing. Breaks at a separator near
/// the right edge, or else anywhere.
pub(super) fn quoted(words: &str, width: usize) -> Vec<String> {
    let width = width.max(2);
    let (mut lines, mut rest) = (Vec::new(), words);
    loop {
        let (mut taken, mut edge, mut good) = (0, 0, 0);
        // Measure only as much as fits, so that a line of a megabyte is scanned once.
        for (at, c) in rest.char_indices() {
            taken += c.width().unwrap_or(0);
            if taken > width {
                break;
            }
            edge = at + c.len_utf8();
            // A break in the first half would leave too much of the line empty.
            good = if matches!(c, ' ' | ',' | ';' | '&' | '|') && taken * 2 > width {
                edge
            } else {
                good
            };
        }
        if taken <= width {
            break;
        }
        let (line, behind) =
            rest.split_at_checked(if good > 0 { good } else { edge }).unwrap_or((rest, ""));
        lines.push(line.trim_end().to_owned());
        rest = behind.trim_start();
    }
    if !rest.is_empty() || lines.is_empty() {
        lines.push(rest.to_owned());
    }
    lines
}

/// Truncates text to `width` columns, marking the cut with an ellipsis.
pub fn cut(words: &str, width: usize) -> String {
    if words.width() <= width {
        return words.to_owned();
    }
    let (mut out, mut taken) = (String::new(), 1);
    for c in words.chars() {
        taken += c.width().unwrap_or(0);
        if taken > width {
            break;
        }
        out.push(c);
    }
    out.push('…');
    out
}

/// Shortens a member's name to `width` columns. Members mostly differ at the end of the first label,
/// so the domain goes first, and then the middle.
pub(super) fn cut_name(name: &str, width: usize) -> String {
    let is_host = |label: &&str| label.contains(char::is_alphabetic) && !name.contains(':');
    let label = name.split('.').next().filter(is_host).filter(|_| name.width() > width);
    let name = label.unwrap_or(name);
    if name.width() <= width {
        return name.to_owned();
    }
    let mut ends = name.char_indices().filter_map(|(at, _)| name.get(at..));
    let end = ends.find(|end| end.width() <= width / 2).unwrap_or_default();
    cut(name, width - end.width()) + end
}

#[test]
fn a_shortened_name_keeps_the_part_that_tells_members_apart() {
    assert_eq!(cut_name("etcd-2.etcd.default.svc.cluster.local", 20), "etcd-2");
    assert_eq!(cut_name("billing-production-etcd-2", 20), "billing-p…ion-etcd-2");
    assert_eq!(cut_name("db-1.example.com", 20), "db-1.example.com");
    assert_eq!(cut_name("192.168.100.101:22379", 20), "192.168.1….101:22379");
}

/// Shortens a path to `width` columns by its first folders, which the files of a bundle share. The
/// path stays whole if even its file name is too long.
pub(super) fn cut_path(path: &str, width: usize) -> String {
    let mut ends = path.match_indices('/').filter_map(|(at, _)| path.get(at..));
    match ends.find(|end| end.width() < width) {
        Some(end) if path.width() > width => format!("…{end}"),
        _ => path.to_owned(),
    }
}

/// Minimum columns left for the beginning of a line when its reason is kept.
const MIN_PREFIX_COLUMNS: usize = 12;

/// Returns the final reason of an error chain of the form `context: context: reason`.
pub(super) fn reason(words: &str) -> Option<&str> {
    let is_reason = |part: &&str| {
        part.contains(' ') && part.chars().all(|c| c.is_alphabetic() || " '/-.".contains(c))
    };
    let parts = words
        .split(": ")
        .skip(1)
        .map(|part| part.split(['"', '(', ')', ',']).next().unwrap_or_default().trim());
    parts.filter(is_reason).last()
}

/// Truncates text to `width` columns. If it contains a reason, keeps the reason and cuts the text
/// before it.
pub(super) fn cut_keeping_reason(words: &str, width: usize) -> String {
    match reason(words).filter(|reason| reason.width() + MIN_PREFIX_COLUMNS < width) {
        Some(reason) if !cut(words, width).contains(reason) => {
            format!("{} {reason}", cut_at_word(words, width - reason.width() - 1))
        }
        _ => cut(words, width),
    }
}

/// Truncates text to `width` columns at a word boundary, unless that would waste half of the width.
pub(super) fn cut_at_word(words: &str, width: usize) -> String {
    let cut = cut(words, width);
    let whole = cut
        .strip_suffix('…')
        .filter(|_| cut != words)
        .and_then(|cut| Some(cut.rsplit_once(' ')?.0));
    match whole.filter(|whole| whole.width() * 2 > width) {
        Some(whole) => format!("{}…", whole.trim_end_matches([',', ':', ' '])),
        None => cut,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_are_wrapped_at_blanks_and_wide_ones_count_twice() {
        assert_eq!(lines("one two three", 7), ["one two", "three"]);
        assert_eq!(lines("averyveryverylongword x", 8), ["averyveryverylongword", "x"]);
        assert_eq!(lines("集群 正常 运行", 9), ["集群 正常", "运行"]);
    }

    #[test]
    fn a_cut_line_keeps_its_reason() {
        let refused = "failed to dial 8e940cdc23cc3c0f on stream MsgApp (x509: certificate has expired or is not yet valid: current time 2026)";
        assert_eq!(
            cut_keeping_reason(refused, 64),
            "failed to dial… certificate has expired or is not yet valid"
        );
        assert_eq!(cut_keeping_reason("no reason stands in these words", 12), "no reason s…");
        assert_eq!(
            cut_keeping_reason("failed to apply: no space (request=put, size=4096)", 36),
            "failed to apply: no space (request=…"
        );
        assert_eq!(cut_keeping_reason("short: it fits", 20), "short: it fits");
    }

    #[test]
    fn chinese_without_blanks_is_broken_and_no_line_begins_with_its_full_stop() {
        assert_eq!(lines("集群正常运行，没有问题。", 12), ["集群正常运", "行，没有", "问题。"]);
        assert_eq!(lines("db-1 的 CPU 不足。", 14), ["db-1 的 CPU", "不足。"]);
        assert_eq!(lines("成员db-1（主）停止", 10), ["成员db-1", "（主）停止"]);
    }

    #[test]
    fn a_quoted_line_keeps_its_blanks_and_all_of_its_words() {
        assert_eq!(quoted("USER  PID   PPID", 40), ["USER  PID   PPID"]);
        let zap = r#"{"level":"warn","caller":"rafthttp/probing_status.go:68","msg":"prober"}"#;
        let broken = quoted(zap, 30);
        assert_eq!(
            broken,
            [
                r#"{"level":"warn","#,
                r#""caller":"rafthttp/probing_sta"#,
                r#"tus.go:68","msg":"prober"}"#
            ]
        );
        assert_eq!(broken.concat(), zap);
        assert_eq!(quoted("无法打开文件", 5), ["无法", "打开", "文件"]);
    }

    #[test]
    fn words_are_cut_with_a_mark_and_wide_ones_count_twice() {
        assert_eq!(cut("集群正常", 5), "集群…");
        assert_eq!(cut("short", 5), "short");
        assert_eq!(cut_at_word("check the members, then go", 22), "check the members…");
        assert_eq!(cut_at_word("a averyveryverylongword", 12), "a averyvery…");
    }

    #[test]
    fn further_lines_are_indented_to_the_first_word() {
        let mut out = Vec::new();
        item(&mut out, 24, "  - ", "one two three four five\u{1b}[2J").unwrap();
        let text = String::from_utf8(out).unwrap();
        assert!(text.starts_with("  - one two three four\n    five"), "{text}");
        assert!(!text.contains('\u{1b}'), "{text}");
    }
}
