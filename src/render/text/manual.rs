//! Prints the Markdown page of a diagnosis on a terminal. Text is wrapped, and each command gets
//! its own line so that it can be pasted.

use std::io::{self, Write};

use super::{HEAD, MAX_PROSE_COLUMNS, steps::command_line};
use crate::render::wrap::item;

/// The indentation of a command in the page's Markdown.
const CODE_BLOCK: &str = "        ";

/// The indentation of a command below its step.
const COMMAND_INDENT: &str = "     ";

/// Writes a page wrapped to `width` columns. Fenced blocks are left unchanged.
///
/// # Errors
/// When the output cannot be written.
pub fn write_manual(page: &str, width: usize, out: &mut dyn Write) -> io::Result<()> {
    let (width, mut open, mut fence) = (width.min(MAX_PROSE_COLUMNS), String::new(), None);
    let mut lines = page.lines().peekable();
    while let Some(line) = lines.next() {
        let marks = line
            .get(..line.len() - line.trim_start_matches('`').len())
            .filter(|marks| marks.len() >= 3);
        if fence.is_some() || marks.is_some() {
            block(&std::mem::take(&mut open), width, out)?;
            writeln!(out, "{line}")?;
            fence = match fence {
                None => marks,
                Some(begun) if marks == Some(begun) => None,
                begun => begun,
            };
            continue;
        }
        // Only Markdown needs an empty line between a step and its command.
        let is_command_next = lines.peek().is_some_and(|next| next.starts_with(CODE_BLOCK));
        if line.is_empty() && !open.is_empty() && is_command_next {
            continue;
        }
        if let Some(command) = line.strip_prefix(CODE_BLOCK) {
            block(&std::mem::take(&mut open), width, out)?;
            command_line(out, COMMAND_INDENT, command)?;
            continue;
        }
        let is_title = line.starts_with('#');
        if is_title || line.is_empty() || split_list_item(line).is_some() {
            block(&std::mem::take(&mut open), width, out)?;
        }
        if is_title {
            writeln!(out, "{HEAD}{}{HEAD:#}", line.trim_start_matches('#').trim_start())?;
        } else if line.is_empty() {
            writeln!(out)?;
        } else {
            // The paragraph continues on this line.
            open.push_str(if open.is_empty() { "" } else { " " });
            open.push_str(line);
        }
    }
    block(&open, width, out)
}

/// Splits a list item into its marker and its text.
fn split_list_item(line: &str) -> Option<(&str, &str)> {
    let number = line.len() - line.trim_start_matches(|c: char| c.is_ascii_digit()).len();
    let mark = if number > 0 { number + ". ".len() } else { "- ".len() };
    line.split_at_checked(mark)
        .filter(|(mark, _)| mark.ends_with(if number > 0 { ". " } else { "- " }))
}

/// Writes a paragraph or a list item.
fn block(text: &str, width: usize, out: &mut dyn Write) -> io::Result<()> {
    if text.is_empty() {
        return Ok(());
    }
    let (mark, words) = split_list_item(text).unwrap_or(("", text));
    // A command followed by its expected result.
    if let Some((command, see)) = words.strip_prefix('`').and_then(|words| words.split_once("`: "))
        && !command.contains('`')
    {
        command_line(out, COMMAND_INDENT, command)?;
        return item(out, width, "       ", see);
    }
    let end = words.strip_suffix('`').and_then(|words| words.rsplit_once('`'));
    // Trailing code is a command if it follows a colon. Otherwise it is only a name.
    match end.filter(|(says, _)| mark.is_empty() && says.trim_end().ends_with([':', '：'])) {
        Some((says, command)) => {
            item(out, width, mark, says)?;
            command_line(out, COMMAND_INDENT, command)
        }
        None => item(out, width, mark, words),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_of_its_own_line_stays_whole_however_narrow_the_terminal_is() {
        let page = "1. Stop it, and rename its old data directory.\n\n        systemctl stop etcd && mv /var/lib/etcd/member /var/lib/etcd/member.old\n        ls\n";
        let mut out = Vec::new();
        write_manual(page, 40, &mut out).unwrap();
        let text = String::from_utf8(anstream::adapter::strip_bytes(&out).into_vec()).unwrap();
        let page = page.replace(CODE_BLOCK, COMMAND_INDENT);
        assert_eq!(text, page.replace("data directory.\n", "data\n   directory."));
    }

    #[test]
    fn a_page_is_wrapped_and_its_commands_stay_whole() {
        let page = "# disk.full\n\n## Means\n\nIt stops when it cannot\nwrite.\n\n## Confirm\n\n- `df -h <DATA_DIR>; df -i <DATA_DIR> | sort`: it is full.\n\n\
                    ## Do\n\n1. Find what fills the disk, and look at `member/wal` as well.\n\n        du -xh --max-depth=2 <MOUNT> | sort -h\n2. Restart `etcd`, please.\n\n\
                    ## Ask\n\n        df -h; df -i; ls -la\n\n```text\na line of a log that is longer than forty columns\n```\n";
        let mut out = Vec::new();
        write_manual(page, 40, &mut out).unwrap();
        let text = String::from_utf8(anstream::adapter::strip_bytes(&out).into_vec()).unwrap();
        let expected = "disk.full\n\nMeans\n\nIt stops when it cannot write.\n\nConfirm\n\n     df -h <DATA_DIR>; df -i <DATA_DIR> | sort\n       it is full.\n\n\
                        Do\n\n1. Find what fills the disk, and look at\n   `member/wal` as well.\n     du -xh --max-depth=2 <MOUNT> | sort -h\n2. Restart `etcd`, please.\n\nAsk\n\n     \
                        df -h; df -i; ls -la\n\n```text\na line of a log that is longer than forty columns\n```\n";
        assert_eq!(text, expected);
        let mut out = Vec::new();
        write_manual("填写方法：`etcd-triage explain disk.full INPUT`", 40, &mut out).unwrap();
        assert!(
            anstream::adapter::strip_bytes(&out)
                .into_vec()
                .ends_with("：\n     etcd-triage explain disk.full INPUT\n".as_bytes())
        );
    }
}
