//! Repairs pasted text before parsing: removes markup from its lines, joins broken records and
//! turns chat headers into boundaries.

use std::sync::LazyLock;

use memchr::{memchr, memchr2, memchr3, memmem::Finder};

use super::{
    chat, lost_newlines, mangled_text,
    marks::{
        is_quoted, split_file_prefixes, strip_line_numbers, without_list_mark, without_quote_mark,
    },
    opening::is_opening,
    prompt::prompt,
    tables, task,
    wrapped::{Wraps, pretty_json::starts_pretty_record},
};
use crate::{
    bundle::OwnedLine,
    line::{date_prefix::is_dated, metric::starts_like_metric},
};

/// An element of a repaired paste.
#[derive(Clone, Debug)]
pub enum Piece {
    /// A chat header, which ends the preceding output.
    Boundary,
    /// A repaired line.
    Line(OwnedLine),
}

/// The number of leading bytes used to decide whether a text is a paste.
pub const PASTE_PROBE_BYTES: usize = 64 * 1024;

/// Whether the beginning of a text looks like a paste. An ordinary log does not, and is parsed
/// without repairs.
pub fn looks_pasted(text: &str) -> bool {
    if is_only_metrics(text) {
        return false;
    }
    let lines: Vec<&str> = text.lines().collect();
    let is_broken = |first: &str, next: &str| {
        let is_open =
            first.starts_with(['{', '[']) && !first.ends_with(['}', ']']) && first.len() > 2;
        (is_open || is_dated(first)) && !is_opening(next) || starts_pretty_record(first, next)
    };
    split_file_prefixes(&lines).is_some()
        || lines.iter().any(|line| needs_repair(line))
        || lines.windows(2).any(|pair| matches!(pair, [first, next] if is_broken(first, next)))
        || !strip_line_numbers(&lines).is_empty()
        || Wraps::detect(&lines).is_any()
        || tables::is_any_broken(&lines)
}

/// Whether a line lacks every character that paste markup needs: those of prompts, quoting, tags,
/// bars, entities and clock times.
fn has_no_markup_chars(text: &str) -> bool {
    let bytes = text.as_bytes();
    text.starts_with(|c: char| c.is_ascii_lowercase())
        && text.is_ascii()
        && memchr3(b'#', b'$', b'>', bytes).is_none()
        && memchr3(b'<', b'|', b'&', bytes).is_none()
        && memchr(b':', bytes).is_none()
        && RECORD.find(bytes).is_none()
}

/// Finds the start of a JSON record.
static RECORD: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new("{\""));

/// Whether a text consists only of Prometheus metrics, as most of a bundle does. Such a text has no
/// markup and no wrapped lines. Checks for markup characters in the whole text at once.
fn is_only_metrics(text: &str) -> bool {
    let bytes = text.as_bytes();
    let begins = text.starts_with("# HELP ") || text.starts_with("# TYPE ");
    let lacks_markup_chars = || {
        text.is_ascii()
            && memchr3(b'$', b'>', b'@', bytes).is_none()
            && memchr3(b'<', b'|', b'&', bytes).is_none()
            && RECORD.find(bytes).is_none()
    };
    let is_lower = |text: &str| text.starts_with(|c: char| c.is_ascii_lowercase());
    // A metric's comment must not be a root prompt with a command, or a chat header, which ends
    // with a time.
    let is_comment = |rest: &str| {
        let may_have_clock = chat::may_be_header(rest) && memchr(b':', rest.as_bytes()).is_some();
        is_lower(rest) && memchr(b'#', rest.as_bytes()).is_none() && !may_have_clock
    };
    if !begins || !lacks_markup_chars() {
        return false;
    }
    // Samples of one metric are consecutive, so the name is checked only once.
    let mut last = "";
    text.lines().all(|line| {
        if let Some(rest) = line.strip_prefix("# HELP ").or_else(|| line.strip_prefix("# TYPE ")) {
            return is_comment(rest);
        }
        if !is_lower(line) || memchr2(b'#', b':', line.as_bytes()).is_some() {
            return false;
        }
        if !last.is_empty() && line.strip_prefix(last).is_some_and(|labels| labels.starts_with('{'))
        {
            return true;
        }
        last = line.split_once('{').map_or("", |(name, _)| name);
        starts_like_metric(line)
    })
}

/// Whether no line could be a chat header, which ends with a time. For metrics and kernel files,
/// only such a header indicates a paste.
pub fn has_no_chat_header(text: &str) -> bool {
    let bytes = text.as_bytes();
    memchr::memchr_iter(b':', bytes).all(|colon| {
        let begin = bytes
            .get(..colon)
            .and_then(|before| memchr::memrchr(b'\n', before))
            .map_or(0, |end| end + 1);
        let end = bytes
            .get(colon..)
            .and_then(|rest| memchr(b'\n', rest))
            .map_or(bytes.len(), |length| colon + length);
        text.get(begin..end).is_some_and(|line| chat::header(line).is_none())
    })
}

fn needs_repair(line: &str) -> bool {
    let text = line.trim();
    !has_no_markup_chars(text) && has_paste_markup(text)
}

fn has_paste_markup(text: &str) -> bool {
    text.starts_with("```")
        || text.starts_with("~~~")
        || is_quoted(text)
        || prompt(text).is_some()
        || chat::header(text).is_some()
        || without_list_mark(text).is_some()
        || mangled_text::cut_at_tags(text).is_some()
        || mangled_text::record_from_csv_row(text).is_some()
        || task::is_result(text)
        || lost_newlines::has_glued_records(text)
        || lost_newlines::split_health_results(text).is_some()
        || matches!(mangled_text::unmangle(text), std::borrow::Cow::Owned(_))
}

/// Restores the lines of a paste to the output that was originally printed.
pub fn repair_paste(pasted: Vec<OwnedLine>) -> Vec<Piece> {
    let mut lines = unmangle_lines(file_prefixes_to_headings(pasted));
    let quoted = strip_layer(&mut lines, |texts| {
        (0..texts.len())
            .filter_map(|at| without_quote_mark(texts, at).map(|text| (at, text.to_owned())))
            .collect()
    });
    let is_quoted = quoted * 2 > lines.len();
    strip_layer(&mut lines, |texts| {
        strip_line_numbers(texts).into_iter().map(|(at, text)| (at, text.to_owned())).collect()
    });
    strip_layer(&mut lines, |texts| {
        texts
            .iter()
            .enumerate()
            .filter_map(|(at, text)| Some((at, without_list_mark(text)?.to_owned())))
            .collect()
    });
    strip_layer(&mut lines, |texts| {
        texts
            .iter()
            .enumerate()
            .filter_map(|(at, text)| Some((at, mangled_text::record_from_csv_row(text)?)))
            .collect()
    });
    let lines = lost_newlines::split_glued_records(lines);
    // A mail can also quote what was copied out of a terminal.
    let is_quoted = is_quoted
        && !Wraps::detect(&lines.iter().map(OwnedLine::text).collect::<Vec<_>>())
            .is_terminal_wrap();
    let pieces = |fragment: Option<Vec<OwnedLine>>| {
        fragment.map_or_else(|| vec![Piece::Boundary], |lines| join_wrapped_lines(lines, is_quoted))
    };
    cut_at_headers(lines).into_iter().flat_map(pieces).collect()
}

/// Converts lines prefixed with file names, as `grep` prints them, to one heading per file, as
/// `tail` prints them.
fn file_prefixes_to_headings(pasted: Vec<OwnedLine>) -> Vec<OwnedLine> {
    let texts: Vec<&str> = pasted.iter().map(OwnedLine::text).collect();
    let Some(named) = split_file_prefixes(&texts) else { return pasted };
    let mut lines = Vec::with_capacity(pasted.len());
    let mut last = "";
    for (line, (path, text)) in pasted.iter().zip(named) {
        let shown = |text: String| {
            let mut line = line.clone();
            line.set_text(text);
            line
        };
        if path != last {
            lines.push(shown(format!("==> {path} <==")));
            last = path;
        }
        lines.push(shown(text.to_owned()));
    }
    lines
}

fn unmangle_lines(pasted: Vec<OwnedLine>) -> Vec<OwnedLine> {
    let mut lines = Vec::with_capacity(pasted.len());
    for mut line in pasted {
        if let Some(transcript) = task::to_transcript(line.text()) {
            for text in transcript {
                let mut part = line.clone();
                part.set_text(text);
                lines.push(part);
            }
            continue;
        }
        if let Some(answers) = lost_newlines::split_health_results(line.text()) {
            for answer in answers {
                let mut part = line.clone();
                part.set_text(answer.to_owned());
                lines.push(part);
            }
            continue;
        }
        if let Some(pieces) = mangled_text::cut_at_tags(line.text()) {
            for piece in pieces {
                let mut part = line.clone();
                part.set_text(mangled_text::unmangle(piece).into_owned());
                lines.push(part);
            }
            continue;
        }
        if let std::borrow::Cow::Owned(plain) = mangled_text::unmangle(line.text()) {
            line.set_text(plain);
        }
        lines.push(line);
    }
    lines
}

/// Calls `layer` with all lines and applies the replacements that it returns. Returns their number.
fn strip_layer(lines: &mut [OwnedLine], layer: impl Fn(&[&str]) -> Vec<(usize, String)>) -> usize {
    let changes = {
        let texts: Vec<&str> = lines.iter().map(OwnedLine::text).collect();
        layer(&texts)
    };
    let count = changes.len();
    for (at, text) in changes {
        if let Some(line) = lines.get_mut(at) {
            line.set_text(text);
        }
    }
    count
}

/// Splits the lines at chat headers. Each header becomes a `None`.
fn cut_at_headers(lines: Vec<OwnedLine>) -> Vec<Option<Vec<OwnedLine>>> {
    let (mut fragments, mut fragment) = (Vec::new(), Vec::new());
    for mut line in lines {
        let Some(message) = chat::header(line.text()).map(str::to_owned) else {
            fragment.push(line);
            continue;
        };
        fragments.push(Some(std::mem::take(&mut fragment)));
        fragments.push(None);
        if !message.is_empty() {
            line.set_text(message);
            fragment.push(line);
        }
    }
    fragments.push(Some(fragment));
    fragments
}

/// Joins commands continued with a backslash, then wrapped tables and records.
fn join_wrapped_lines(lines: Vec<OwnedLine>, is_quoted: bool) -> Vec<Piece> {
    let lines = join_table_rows(join_continued_commands(lines));
    let texts: Vec<&str> = lines.iter().map(OwnedLine::text).collect();
    let wraps = if is_quoted { Wraps::detect_in_mail(&texts) } else { Wraps::detect(&texts) };
    let (mut at, mut out) = (0, Vec::with_capacity(lines.len()));
    while let Some(line) = lines.get(at) {
        let found = texts.get(at..).and_then(|rest| wraps.join(rest));
        let mut line = line.clone();
        let count = found.as_ref().map_or(1, |found| found.lines);
        if let (Some(found), Some(last)) = (found, lines.get(at + count - 1)) {
            line.join(last, found.text);
        }
        out.push(Piece::Line(line));
        at += count;
    }
    out
}

fn join_table_rows(mut lines: Vec<OwnedLine>) -> Vec<OwnedLine> {
    let texts: Vec<&str> = lines.iter().map(OwnedLine::text).collect();
    // Work backwards, so that earlier indices stay valid.
    for whole in tables::joined_rows(&texts).into_iter().rev() {
        let rest: Vec<OwnedLine> = lines.drain(whole.at + 1..whole.at + whole.count).collect();
        if let (Some(first), Some(last)) = (lines.get_mut(whole.at), rest.last()) {
            first.join(last, whole.text);
        }
    }
    lines
}

/// Maximum number of continuation lines of one command.
const MAX_COMMAND_LINES: usize = 40;

fn join_continued_commands(lines: Vec<OwnedLine>) -> Vec<OwnedLine> {
    let mut out: Vec<OwnedLine> = Vec::with_capacity(lines.len());
    let mut lines_left = 0;
    for line in lines {
        let is_open = |command: &OwnedLine| command.text().trim_end().ends_with('\\');
        match out.last_mut().filter(|last| lines_left > 0 && is_open(last)) {
            Some(command) => {
                let text = line.text().trim();
                // Strip the shell's continuation prompt.
                let text = text.strip_prefix("> ").unwrap_or(text);
                let whole = format!(
                    "{} {text}",
                    command.text().trim_end().trim_end_matches('\\').trim_end()
                );
                command.join(&line, whole);
                lines_left -= 1;
            }
            None => {
                lines_left = if is_open(&line) && prompt(line.text()).is_some() {
                    MAX_COMMAND_LINES
                } else {
                    0
                };
                out.push(line);
            }
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::Source;

    fn repaired(text: &str) -> Vec<String> {
        let source = Source::new("paste.txt");
        let held = text
            .lines()
            .zip(1..)
            .map(|(line, number)| source.line(number, line).to_owned_line())
            .collect();
        let say = |piece: &Piece| match piece {
            Piece::Boundary => "(edge)".to_owned(),
            Piece::Line(line) => {
                let place = line.line().quote();
                format!(
                    "{}-{} {}",
                    place.citation().line(),
                    place.citation().end_line(),
                    line.text()
                )
            }
        };
        repair_paste(held).iter().map(say).collect()
    }

    #[test]
    fn layers_of_markup_are_removed_in_turn() {
        let chat = "张三 14:03\n> 1: &gt; not this\n> [root@h ~]# etcdctl \\\n> > member list\n> 2c2b493165507658, started\n[14:05] Bob: so what?";
        assert_eq!(
            repaired(chat),
            [
                "1-1 (edge)",
                "2-2 1: > not this",
                "3-4 [root@h ~]# etcdctl member list",
                "5-5 2c2b493165507658, started",
                "(edge)",
                "6-6 so what?"
            ]
            .map(|line| line.replace("1-1 (edge)", "(edge)"))
        );
    }

    #[test]
    fn the_names_of_files_before_all_lines_become_headings() {
        let found = "df.txt:Filesystem a\ndf.txt:/dev/sda1 b\nb/etcd.log:panic: a\nb/etcd.log:";
        assert!(looks_pasted(found));
        let read = [
            "1-1 ==> df.txt <==",
            "1-1 Filesystem a",
            "2-2 /dev/sda1 b",
            "3-3 ==> b/etcd.log <==",
            "3-3 panic: a",
            "4-4 ",
        ];
        assert_eq!(repaired(found), read);
        assert!(!looks_pasted(&found.replace("b/etcd.log", "10.0.0.1")));
    }

    #[test]
    fn metrics_alone_are_no_paste_and_with_anything_else_each_line_is_looked_at() {
        let metrics = "# HELP go_memstats_sys_bytes Number of bytes. Equals to /memory/classes/total:byte.\n\
                       # HELP go_x Equals to /memory/classes/heap/unused:bytes\n# TYPE go_memstats_sys_bytes gauge\ngo_memstats_sys_bytes 1.2e+07\n\
                       etcd_disk_wal_fsync_duration_seconds_bucket{le=\"0.001\"} 292\n";
        assert!(is_only_metrics(metrics));
        for line in metrics.lines() {
            assert!(!needs_repair(line), "{line}");
        }
        for line in [
            "# etcdctl member list",
            "> etcd_server_has_leader 1",
            "Bob 14:03",
            "a sentence.",
            "",
            "db-1:~ # df",
        ] {
            assert!(!is_only_metrics(&format!("{metrics}{line}\n{metrics}")), "{line}");
            assert!(!is_only_metrics(&format!("{line}\n{metrics}")), "{line}");
        }
        assert!(!is_only_metrics(""));
    }

    #[test]
    fn the_fast_path_never_skips_a_line_with_markup() {
        let mut disguised = 0;
        for line in [
            "```bash",
            "~~~",
            "> etcdctl member list",
            "root@db-1:~# df",
            "db-1 snap # ls",
            "etcd-0:/$ df",
            "bash-5.1# df",
            "(venv) [root@h ~]# ls",
            "c:\\>df",
            "bob 14:03",
            "Bob 14:03:05",
            "- cluster is healthy",
            "1. {\"level\":\"warn\"}",
            "`cluster is healthy`",
            "a<br>b",
            "\"a\",\"{\"\"level\"\":\"\"warn\"\"}\"",
            "at term 2{\"level\":\"warn\"}",
            "done 2018-12-08 06:57:11.726065 W | etcdserver: a",
            "a &quot;b&quot;",
            "etcd “quoted”",
        ] {
            let cuts =
                line.char_indices().flat_map(|(at, _)| [line.get(at..), line.get(..at)]).flatten();
            for text in cuts.map(str::trim) {
                disguised += u32::from(has_paste_markup(text));
                assert!(!has_no_markup_chars(text) || !has_paste_markup(text), "{text}");
            }
        }
        assert!(disguised > 60, "{disguised}");
        assert!(has_no_markup_chars(
            "etcd_network_peer_round_trip_time_seconds_bucket{To=\"fcadb635a762105e\",le=\"+Inf\"} 5"
        ));
    }

    #[test]
    fn an_ordinary_log_is_no_paste() {
        let log = "2020-04-07 00:04:00.932220 I | embed: a <b> \"c\" & d\n2020-04-07 00:04:00.932220 W | a: b\n".repeat(40);
        assert!(!looks_pasted(&log));
        assert!(!looks_pasted(&"{\"level\":\"warn\",\"msg\":\"a\"}\n".repeat(40)));
        assert!(looks_pasted("> {\"level\":\"warn\",\"msg\":\"a\"}"));
    }
}
