//! Rejoins etcdctl tables that a terminal or chat wrapped. A row is complete when it has as many
//! bars as the border has corners.

use unicode_width::UnicodeWidthStr;

/// Maximum number of lines that one table line is wrapped into: `endpoint status` in 3.6 is about
/// 270 columns wide.
const MAX_PIECES: usize = 12;

/// Minimum number of corners and of columns in a border. Anything smaller matches too much other
/// text.
const MIN_CORNERS: usize = 3;
const MIN_BORDER_COLUMNS: usize = 40;

/// A rejoined table line: the index of its first piece, the number of pieces, and the text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct JoinedRow {
    pub(super) at: usize,
    pub(super) count: usize,
    pub(super) text: String,
}

/// A border line above, below or between the rows.
#[derive(Clone, Copy, Debug)]
struct Border {
    pieces: usize,
    /// The width at which the border was wrapped; `None` if only rows are wrapped.
    width: Option<usize>,
    bars: usize,
}

/// Whether the lines contain a wrapped table.
pub(super) fn is_any_broken(lines: &[&str]) -> bool {
    !joined_rows(lines).is_empty()
}

/// Returns the wrapped table lines, rejoined.
pub(super) fn joined_rows(lines: &[&str]) -> Vec<JoinedRow> {
    let (mut at, mut out) = (0, Vec::new());
    let mut frame: Option<Border> = None;
    while at < lines.len() {
        let rest = lines.get(at..).unwrap_or_default();
        if let Some(found) = border_at(rest, frame) {
            let text = glue(rest, found.pieces, found.width);
            out.push(JoinedRow { at, count: found.pieces, text });
            at += found.pieces;
            frame = Some(found);
            continue;
        }
        match frame.and_then(|frame| Some((row_line_count(rest, frame)?, frame))) {
            Some((count, frame)) => {
                out.push(JoinedRow { at, count, text: glue(rest, count, frame.width) });
                at += count;
            }
            None => {
                frame = None;
                at += 1;
            }
        }
    }
    out.retain(|whole| whole.count > 1);
    out
}

fn is_corner(c: char) -> bool {
    matches!(c, '+' | '┌' | '┬' | '┐' | '├' | '┼' | '┤' | '└' | '┴' | '┘')
}

fn is_bar(c: char) -> bool {
    matches!(c, '|' | '│')
}

fn is_border_piece(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| is_corner(c) || matches!(c, '-' | '=' | '─'))
}

/// Parses the border that starts at the first line.
fn border_at(lines: &[&str], before: Option<Border>) -> Option<Border> {
    let first = lines.first()?.trim_end();
    if !first.starts_with(is_corner) || !is_border_piece(first) {
        return None;
    }
    // A corner never follows a corner, so such lines are the borders of two tables, not one wrapped
    // border.
    let mut pieces = 1;
    let max_pieces = before.map_or(MAX_PIECES, |frame| frame.pieces);
    while pieces < max_pieces {
        let (last, next) = (
            lines.get(pieces - 1)?.trim_end(),
            lines.get(pieces).map_or("", |next| next.trim_end()),
        );
        if !is_border_piece(next) || (last.ends_with(is_corner) && next.starts_with(is_corner)) {
            break;
        }
        pieces += 1;
    }
    let whole = glue(lines, pieces, None);
    let bars = whole.chars().filter(|c| is_corner(*c)).count();
    let is_frame =
        bars >= MIN_CORNERS && whole.ends_with(is_corner) && whole.width() >= MIN_BORDER_COLUMNS;
    is_frame.then(|| Border { pieces, width: (pieces > 1).then(|| first.width()), bars })
}

/// Returns the number of lines in the row that starts at the first line.
fn row_line_count(lines: &[&str], frame: Border) -> Option<usize> {
    if !lines.first()?.trim_start().starts_with(is_bar) {
        return None;
    }
    let mut bars = 0;
    for (line, count) in lines.iter().zip(1..=MAX_PIECES) {
        if line.trim().is_empty()
            || (count > 1 && border_at(lines.get(count - 1..)?, None).is_some())
        {
            return None;
        }
        bars += line.chars().filter(|c| is_bar(*c)).count();
        if bars == frame.bars {
            return Some(count);
        }
        if bars > frame.bars {
            return None;
        }
    }
    None
}

/// Concatenates pieces. After a hard wrap, restores the trailing spaces that copying lost;
/// otherwise inserts one space, except within a border.
fn glue(lines: &[&str], count: usize, width: Option<usize>) -> String {
    let mut out = String::new();
    for (at, line) in lines.iter().take(count).enumerate() {
        let is_last = at + 1 == count;
        match width {
            Some(width) if !is_last => {
                out.push_str(line);
                out.extend(std::iter::repeat_n(' ', width.saturating_sub(line.width())));
            }
            Some(_) => out.push_str(line.trim_end()),
            None => {
                out.push_str(line.trim());
                if !is_last && !is_border_piece(line.trim()) {
                    out.push(' ');
                }
            }
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    const TABLE: &str = "\
+----------------------+------------------+---------+---------+-----------+------------+-----------+
|       ENDPOINT       |        ID        | VERSION | DB SIZE | IS LEADER | IS LEARNER | RAFT TERM |
+----------------------+------------------+---------+---------+-----------+------------+-----------+
| http://10.0.0.1:2379 | 5dd3053ed692fcca |  3.4.23 |   25 MB |     false |      false |         2 |
| http://10.0.0.2:2379 | e4e3ac90f9a8dd32 |  3.4.23 |   25 MB |      true |      false |         2 |
+----------------------+------------------+---------+---------+-----------+------------+-----------+";

    fn rejoined(text: &str) -> Vec<String> {
        let lines: Vec<&str> = text.lines().collect();
        let (mut at, mut out) = (0, Vec::new());
        for whole in joined_rows(&lines) {
            out.extend(lines[at..whole.at].iter().map(|line| (*line).to_owned()));
            at = whole.at + whole.count;
            out.push(whole.text);
        }
        out.extend(lines[at..].iter().map(|line| (*line).to_owned()));
        out
    }

    fn hard(text: &str, width: usize) -> String {
        let cut = |line: &str| {
            line.chars()
                .collect::<Vec<_>>()
                .chunks(width)
                .map(|c| c.iter().collect::<String>())
                .collect::<Vec<_>>()
        };
        text.lines().flat_map(cut).collect::<Vec<_>>().join("\n")
    }

    #[test]
    fn a_terminal_of_any_width_leaves_a_table_that_can_be_put_together() {
        let whole: Vec<&str> = TABLE.lines().collect();
        for width in [41, 50, 60, 80, 89] {
            let wrapped = hard(TABLE, width);
            assert_eq!(rejoined(&wrapped), whole, "{width}");
            let trimmed = wrapped.lines().map(str::trim_end).collect::<Vec<_>>().join("\n");
            assert_eq!(rejoined(&trimmed), whole, "{width}, without the blanks at the ends");
        }
    }

    #[test]
    fn a_chat_breaks_rows_at_blanks_and_leaves_the_frame() {
        let soft = TABLE.replace("|   25 MB |", "|\n25 MB |");
        let joined = rejoined(&soft);
        assert_eq!(joined.len(), 6);
        assert!(
            joined[3].ends_with("|     false |      false |         2 |")
                && joined[3].contains("| 25 MB |"),
            "{joined:?}"
        );
    }

    #[test]
    fn whole_tables_two_of_them_and_torn_ones_stay_as_they_are() {
        let two = format!("{TABLE}\n{TABLE}");
        for text in [
            TABLE,
            two.as_str(),
            "+-+\n| a |\n",
            "+---\n| a\n",
            &TABLE.replace("false |         2 |", "false |"),
        ] {
            assert_eq!(rejoined(text), text.lines().collect::<Vec<_>>());
        }
    }
}
