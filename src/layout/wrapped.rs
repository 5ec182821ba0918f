//! Rejoins records that were split over several lines, by a terminal's wrapping or by hand.

pub(super) mod pretty_json;
mod whole;

use std::collections::{BTreeMap, BTreeSet};

use unicode_width::UnicodeWidthStr;

use self::whole::WrapStyle;

use super::{
    opening::{can_go_on, is_opening},
    prompt::prompt,
};
use crate::line::date_prefix::is_dated;

/// Maximum number of lines and of bytes of one joined record.
const MAX_RECORD_LINES: usize = 200;
const MAX_RECORD_BYTES: usize = 256 * 1024;

/// Maximum number of lines of a record that was split by hand.
const MAX_HAND_SPLIT_LINES: usize = 12;

/// The range of plausible terminal widths, in columns.
const MIN_TERMINAL_COLUMNS: usize = 40;
const MAX_TERMINAL_COLUMNS: usize = 400;

/// Lines are not split by hand beyond this column, so two wider lines of equal length indicate a
/// window's width.
const MAX_HAND_SPLIT_COLUMNS: usize = 180;

/// The width from which a line break is attributed to a terminal.
const STANDARD_COLUMNS: usize = 80;

/// Substrings that occur only inside a JSON record.
const JSON_MARKERS: &[&str] = &["\\\"", "\",\"", "\":\"", "\\n\\t"];

/// The widths at which a text is wrapped.
#[derive(Clone, Debug, Default)]
pub(super) struct Wraps {
    widths: Vec<usize>,
    /// The width at which log lines were wrapped between words, as mail programs do.
    word_wrap_width: Option<usize>,
    /// The wrapping that was applied to the whole text, including prose.
    whole_text: Option<WrapStyle>,
}

/// A record joined from several lines.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Joined {
    /// The number of lines that were joined.
    pub(super) lines: usize,
    /// The joined text.
    pub(super) text: String,
}

impl Wraps {
    /// Detects wrap widths: widths shared by several lines that are the widest in their paragraph
    /// and are not followed by a new record.
    pub(super) fn detect(lines: &[&str]) -> Self {
        let mut votes: BTreeMap<usize, usize> = BTreeMap::new();
        // A command repeated for each member has the same length every time; its output is not a
        // continuation of it.
        let mut commands: BTreeSet<String> = BTreeSet::new();
        for block in lines.split(|line| line.trim().is_empty()) {
            let widths: Vec<usize> = block.iter().map(|line| width(line)).collect();
            let Some(widest) =
                widths.iter().max().copied().filter(|widest| {
                    (MIN_TERMINAL_COLUMNS..=MAX_TERMINAL_COLUMNS).contains(widest)
                })
            else {
                continue;
            };
            let mut begun = false;
            for ((line, width), next) in block.iter().zip(&widths).zip(block.iter().skip(1)) {
                // A shorter line ends any wrapped record.
                if *width != widest {
                    begun = false;
                    continue;
                }
                begun = if is_opening(line) { can_go_on(line) } else { begun || can_go_on(line) };
                let mut is_again = || {
                    prompt(line).is_some()
                        && !commands.insert(line.replace(|c: char| c.is_ascii_digit(), ""))
                };
                if begun && !is_opening(next) && !is_again() {
                    *votes.entry(widest).or_default() += 1;
                }
            }
        }
        votes.retain(|width, votes| {
            *votes >= 3
                || (*votes == 2 && (is_usual_width(*width) || *width > MAX_HAND_SPLIT_COLUMNS))
        });
        Self {
            widths: votes.into_keys().collect(),
            word_wrap_width: detect_word_wrap_width(lines),
            whole_text: WrapStyle::detect(lines),
        }
    }

    /// Detects the wrapping of a quoted mail. Mail programs wrap between words, so that no line
    /// with a space exceeds 80 columns.
    pub(super) fn detect_in_mail(lines: &[&str]) -> Self {
        let widest = lines
            .iter()
            .filter(|line| line.trim().contains(' '))
            .map(|line| width(line.trim_end()))
            .max()
            .unwrap_or_default();
        if widest > STANDARD_COLUMNS {
            return Self::detect(lines);
        }
        Self { whole_text: Some(WrapStyle::for_mail(widest)), ..Self::default() }
    }

    /// Whether a terminal wrapped the lines, at one of the usual widths.
    pub(super) fn is_terminal_wrap(&self) -> bool {
        self.widths.iter().any(|width| is_usual_width(*width))
            || matches!(self.whole_text, Some(WrapStyle::Hard(_)))
    }

    /// Whether any width was found.
    pub(super) fn is_any(&self) -> bool {
        !self.widths.is_empty() || self.word_wrap_width.is_some() || self.whole_text.is_some()
    }

    /// Joins the record that starts at the first line. Returns `None` if it does not continue on
    /// the next line.
    pub(super) fn join(&self, lines: &[&str]) -> Option<Joined> {
        let (first, next) = (lines.first()?, lines.get(1)?);
        if pretty_json::starts_pretty_record(first, next) {
            return pretty_json::join(lines);
        }
        if let Some(joined) = self.whole_text.and_then(|way| way.join(lines)) {
            return Some(joined);
        }
        // Without a known width, only JSON and dated records are joined.
        let may_be_split =
            !self.widths.is_empty() || first.starts_with(['{', '[']) || is_dated(first);
        if !may_be_split || !may_follow(first, next) || !can_go_on(first) {
            return None;
        }
        if let Some(joined) = self.join_word_wrapped(lines) {
            return Some(joined);
        }
        self.join_json(lines)
            .or_else(|| self.join_hard_wrapped(lines))
            .or_else(|| self.join_hand_split(lines))
    }

    /// Joins a timestamped line that was wrapped between words.
    fn join_word_wrapped(&self, lines: &[&str]) -> Option<Joined> {
        let wide =
            self.word_wrap_width.filter(|_| lines.first().is_some_and(|first| is_dated(first)))?;
        let pairs = lines.iter().zip(lines.iter().skip(1)).take(MAX_HAND_SPLIT_LINES);
        let count = 1 + pairs
            .take_while(|(line, next)| may_follow(line, next) && overflows(line, next, wide))
            .count();
        (count > 1).then(|| glue(lines, count, None))
    }

    /// Joins a JSON record until its brackets close.
    fn join_json(&self, lines: &[&str]) -> Option<Joined> {
        let first = lines.first()?;
        let at = if first.starts_with("{\"") || first.starts_with("[{\"") {
            0
        } else {
            first.find(" {\"").filter(|_| is_dated(first))?
        };
        if width(first) < MIN_TERMINAL_COLUMNS {
            return None;
        }
        let mut open = Nesting::default();
        open.read(first.get(at..)?);
        if open.is_closed() {
            return None;
        }
        let Some(count) = lines_until_closed(lines, open, MAX_RECORD_LINES) else {
            return Self::join_truncated_json(lines, open);
        };
        Some(glue(lines, count, self.hard_width(lines, count)))
    }

    /// Joins a JSON record that was wrapped mid-word and has lost its end, while the next lines
    /// look like JSON. Applies only to long lines, as from a terminal; people split records at
    /// spaces.
    fn join_truncated_json(lines: &[&str], open: Nesting) -> Option<Joined> {
        let first = lines.first().filter(|line| {
            open.in_quotes && (STANDARD_COLUMNS..=MAX_TERMINAL_COLUMNS).contains(&width(line))
        })?;
        let is_inside = |line: &str| {
            width(line) == width(first) || JSON_MARKERS.iter().any(|sign| line.contains(sign))
        };
        let goes_on =
            |line: &&&str| !line.trim().is_empty() && !is_opening(line) && is_inside(line);
        let count = 1 + lines.iter().skip(1).take(MAX_HAND_SPLIT_LINES).take_while(goes_on).count();
        (count > 1).then(|| glue(lines, count, Some(width(first))))
    }

    /// Joins an etcd record that was split by hand at a space: its brackets and quotes close on a
    /// later line, or the next line begins with a parenthesized reason.
    fn join_hand_split(&self, lines: &[&str]) -> Option<Joined> {
        let (first, next) = (lines.first()?, lines.get(1)?);
        if !is_dated(first) {
            return None;
        }
        let mut open = Nesting::default();
        open.read(first);
        if open.is_closed() && !next.trim_start().starts_with('(') {
            return None;
        }
        let count = lines_until_closed(lines, open, MAX_HAND_SPLIT_LINES)?;
        Some(glue(lines, count, self.hard_width(lines, count)))
    }

    /// Returns the width at which these lines were hard-wrapped, if all but the last fill it.
    fn hard_width(&self, lines: &[&str], count: usize) -> Option<usize> {
        let widest = lines.iter().take(count.saturating_sub(1)).map(|line| width(line)).max()?;
        // The only full line may have lost its trailing space.
        let wide = if self.widths.contains(&(widest + 1)) { widest + 1 } else { widest };
        let is_even = (0..count.saturating_sub(1)).all(|at| is_full(lines, at, wide));
        let is_last_short = lines.get(count - 1).is_some_and(|last| width(last) <= wide);
        (is_even
            && is_last_short
            && wide >= MIN_TERMINAL_COLUMNS
            && (count > 2 || is_usual_width(wide) || self.widths.contains(&wide)))
        .then_some(wide)
    }

    fn join_hard_wrapped(&self, lines: &[&str]) -> Option<Joined> {
        let wide = self.widths.iter().copied().find(|wide| is_full(lines, 0, *wide))?;
        let more = (1..lines.len().min(MAX_RECORD_LINES)).take_while(|at| {
            is_full(lines, at - 1, wide) && lines.get(*at).is_some_and(|line| !is_opening(line))
        });
        let count = 1 + more.count();
        (count > 1).then(|| glue(lines, count, Some(wide)))
    }
}

/// Whether `next` may continue `line`. A certificate error contains timestamps, so its continuation
/// can look like a new record.
fn may_follow(line: &str, next: &str) -> bool {
    !is_opening(next)
        || ["current time", "is before", "is after", "tls:"]
            .iter()
            .any(|words| line.trim_end().ends_with(words))
}

/// Whether the first word of the next line would not have fitted on this one.
fn overflows(line: &str, next: &str, wide: usize) -> bool {
    next.split_whitespace()
        .next()
        .is_some_and(|word| width(line.trim_end()) + 1 + width(word) > wide)
}

/// Detects the width at which timestamped lines were wrapped between words: no line is longer, and
/// the first word of each continuation did not fit. Unlike with a terminal, the lines end in
/// different columns.
fn detect_word_wrap_width(lines: &[&str]) -> Option<usize> {
    let (mut breaks, mut wide, mut begun) = (Vec::new(), 0, false);
    for (line, next) in lines.iter().zip(lines.iter().skip(1).chain([&""])) {
        begun = is_dated(line) || (begun && !is_opening(line) && !line.trim().is_empty());
        if begun {
            // Ignore a line with a single word, which may exceed the width.
            wide = if line.trim().contains(' ') { wide.max(width(line.trim_end())) } else { wide };
            if wide > STANDARD_COLUMNS * 2 {
                return None;
            }
            if !next.trim().is_empty() && may_follow(line, next) {
                breaks.push((line, next));
            }
        }
    }
    let sure: Vec<_> = breaks.iter().filter(|(line, next)| overflows(line, next, wide)).collect();
    let ragged = sure.iter().filter(|(line, _)| width(line.trim_end()) + 2 <= wide).count();
    let is_sure = sure.len() >= 3 && sure.len() * 10 >= breaks.len() * 8 && ragged >= 2;
    (is_sure && wide >= MIN_TERMINAL_COLUMNS).then_some(wide)
}

/// Whether a line fills the width. It may be one column short if a space was trimmed or a wide
/// character did not fit.
fn is_full(lines: &[&str], at: usize, wide: usize) -> bool {
    let Some(line) = lines.get(at) else { return false };
    let next = lines.get(at + 1).copied().unwrap_or_default();
    let width = width(line);
    width == wide || (width + 1 == wide && (!next.starts_with(' ') && !line.ends_with(' ')))
}

fn is_usual_width(width: usize) -> bool {
    width.is_multiple_of(10) || width == 132
}

fn width(text: &str) -> usize {
    if text.is_ascii() { text.len() } else { text.width() }
}

/// Concatenates lines: directly if they were hard-wrapped, otherwise with a space.
fn glue(lines: &[&str], count: usize, wide: Option<usize>) -> Joined {
    let mut text = String::new();
    for (at, line) in lines.iter().take(count).enumerate() {
        text.push_str(if wide.is_some() { line } else { line.trim() });
        if at + 1 == count {
            break;
        }
        match wide {
            // A space in the last column is lost in most copies.
            Some(wide)
                if lines
                    .get(at + 1)
                    .is_some_and(|next| next.starts_with(|c: char| c.is_ascii())) =>
            {
                text.extend(std::iter::repeat_n(' ', wide.saturating_sub(width(line)).min(1)));
            }
            Some(_) => {}
            None => text.push(' '),
        }
    }
    Joined { lines: count, text }
}

/// Returns the number of lines until all brackets and quotes are closed.
fn lines_until_closed(lines: &[&str], mut open: Nesting, max_lines: usize) -> Option<usize> {
    let mut bytes = lines.first()?.len();
    for ((before, line), at) in lines.iter().zip(lines.iter().skip(1)).zip(2..=max_lines) {
        bytes += line.len();
        if !may_follow(before, line) || bytes > MAX_RECORD_BYTES {
            return None;
        }
        open.read(line);
        if open.is_closed() {
            return Some(at);
        }
    }
    None
}

/// Tracks open brackets and quotes.
#[derive(Clone, Copy, Debug, Default)]
struct Nesting {
    depth: i32,
    in_quotes: bool,
    is_escaped: bool,
}

impl Nesting {
    fn read(&mut self, text: &str) {
        for b in text.bytes() {
            match b {
                _ if self.is_escaped => self.is_escaped = false,
                b'\\' if self.in_quotes => self.is_escaped = true,
                b'"' => self.in_quotes = !self.in_quotes,
                b'(' | b'[' | b'{' if !self.in_quotes => self.depth += 1,
                b')' | b']' | b'}' if !self.in_quotes => self.depth -= 1,
                _ => {}
            }
        }
    }

    fn is_closed(self) -> bool {
        self.depth == 0 && !self.in_quotes
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn joined(text: &str) -> Vec<String> {
        let lines: Vec<&str> = text.lines().collect();
        let wraps = Wraps::detect(&lines);
        let (mut at, mut out) = (0, Vec::new());
        while at < lines.len() {
            let found = wraps
                .join(&lines[at..])
                .unwrap_or_else(|| Joined { lines: 1, text: lines[at].to_owned() });
            at += found.lines;
            out.push(found.text);
        }
        out
    }

    fn wrapped(text: &str, width: usize) -> String {
        let cut = |line: &str| {
            line.as_bytes()
                .chunks(width)
                .map(|c| String::from_utf8_lossy(c).into_owned())
                .collect::<Vec<_>>()
        };
        text.lines().flat_map(cut).collect::<Vec<_>>().join("\n")
    }

    const LOG: &str = "\
2020-04-07 00:04:00.932220 I | embed: rejected connection from \"10.0.0.32:41438\" (error \"EOF\", ServerName \"db-1.example.org\")
2020-04-07 00:04:01.932220 W | rafthttp: health check for peer 2c2b493165507658 could not connect: dial tcp 10.0.0.2:2380: connect: refused
2020-04-07 00:04:02.932220 I | etcdserver: starting
Aug 28 09:36:01 db-1 etcd: health check for peer 2c2b493165507658 could not connect: dial tcp 10.0.0.2:2380: i/o timeout (prober)
{\"level\":\"warn\",\"ts\":\"2021-03-01T10:15:02.123Z\",\"caller\":\"etcdserver/util.go:163\",\"msg\":\"apply request took too long\",\"took\":\"1.2s\"}";

    #[test]
    fn records_are_whole_again_at_every_width() {
        let whole: Vec<&str> = LOG.lines().collect();
        for width in [60, 80, 100, 113, 120] {
            assert_eq!(joined(&wrapped(LOG, width)), whole, "{width}");
        }
    }

    #[test]
    fn a_space_that_was_lost_in_the_last_column_is_there_again() {
        let lost = wrapped(LOG, 80).lines().map(str::trim_end).collect::<Vec<_>>().join("\n");
        assert_eq!(joined(&lost), LOG.lines().collect::<Vec<_>>());
    }

    /// Breaks lines between words, as mail does.
    fn flowed(text: &str, width: usize) -> String {
        let mut out: Vec<String> = Vec::new();
        for line in text.lines() {
            let mut row = String::new();
            for word in line.split(' ') {
                if !row.is_empty() && row.len() + 1 + word.len() > width {
                    out.push(std::mem::take(&mut row));
                }
                row.push_str(if row.is_empty() { "" } else { " " });
                row.push_str(word);
            }
            out.push(row);
        }
        out.join("\n")
    }

    #[test]
    fn lines_that_were_broken_between_words_are_whole_again() {
        let log = "\
Nov 26 01:53:04 db-2 etcd[937]: corrupted snapshot file /var/lib/etcd/member/snap/0000000000000002-0000000000000066.snap: crc mismatch
Nov 26 01:53:04 db-2 etcd[937]: name = db-2
Nov 26 01:53:05 db-2 etcd[937]: rejected connection from \"10.0.0.3:34976\" (error \"tls: failed to verify client certificate: x509: certificate \
has expired or is not yet valid: current time 2026-11-26T01:42:15Z is before 2026-11-27T01:42:02Z\", ServerName \"\")
Nov 26 01:53:06 db-2 etcd[937]: cannot commit tx (write /var/lib/etcd/member/snap/db: no space left on device)
Nov 26 01:53:07 db-2 systemd[1]: Failed to start etcd.service - etcd - highly-available key value store.";
        let whole: Vec<&str> = log.lines().collect();
        for width in [72, 76, 78, 100] {
            assert_eq!(joined(&flowed(log, width)), whole, "{width}");
        }
    }

    #[test]
    fn a_fully_wrapped_text_is_rejoined_including_prose() {
        let text = "\
The first of our three members has trouble since the weekend, and the second one now and then, which we do not understand.
etcd_1 | 2020-04-07 00:04:01.932220 W | etcdserver: failed to reach the peerURL(http://10.0.0.2:2380) of member 2c2b493165507658 (no route)
INFO[2020-12-02 04:33:30] etcd is started again, as it stopped with the code 1 for an unknown reason
10:26:00 etcd1 | {\"level\":\"warn\",\"msg\":\"rejected connection\",\"error\":\"rpc error: connection error: desc\"}
What can we do about it? We have tried to restart the first one, which did not help at all.";
        let whole: Vec<&str> = text.lines().collect();
        for width in [68, 72, 78] {
            assert_eq!(joined(&flowed(text, width)), whole, "{width}");
        }
        assert_eq!(joined(&wrapped(text, 80)), whole);
        let processes = format!(
            "{}\n",
            "root      1234  0.1  0.3 etcd --name db-1 --data-dir /var/lib/etcd --listen-client-urls".get(..80).unwrap()
        )
        .repeat(5);
        assert_eq!(joined(&processes), processes.lines().collect::<Vec<_>>());
    }

    #[test]
    fn answers_about_several_members_stay_apart() {
        let health = |n| {
            format!(
                "http://127.0.0.1:{n}2379 is healthy: successfully committed proposal: took = 2.1ms\n"
            )
        };
        let member = |n| {
            format!(
                "{n}d05e4, started, a, http://127.0.0.1:{n}2380, http://127.0.0.1:{n}2379, false\n"
            )
        };
        let text: String = (1..4).map(health).chain((1..4).map(member)).collect();
        assert_eq!(joined(&text), text.lines().collect::<Vec<_>>());
    }

    #[test]
    fn even_a_short_mail_quote_is_treated_as_word_wrapped() {
        let lines = [
            "{\"level\":\"warn\",\"caller\":\"embed/config_logging.go:198\",\"msg\":\"rejected",
            "connection\",\"error\":\"EOF\"}",
        ];
        assert_eq!(Wraps::detect_in_mail(&lines).join(&lines).unwrap().text, lines.join(" "));
        let lines = [
            "./etcdctl  get a b                               #    Error:  etcdserver:",
            "permission denied",
        ];
        assert_eq!(Wraps::detect_in_mail(&lines).join(&lines).unwrap().text, lines.join(" "));
        let lines = ["etcd does not start since this morning.", "What can we do?"];
        assert!(Wraps::detect_in_mail(&lines).join(&lines).is_none());
    }

    #[test]
    fn command_output_below_log_lines_is_not_joined() {
        let text = "\
Nov 26 01:53:04 db-2 etcd[937]: cannot commit tx (write /var/lib/etcd/member/snap/db: no space left on device)
Filesystem Size Used
Nov 26 01:53:04 db-2 etcd[937]: name = db-2
total 12
Nov 26 01:53:05 db-2 etcd[937]: member dir = /var/lib/etcd/member
drwx------ 2 etcd etcd";
        assert_eq!(joined(text), text.lines().collect::<Vec<_>>());
    }

    #[test]
    fn a_record_that_was_broken_by_hand_is_joined_until_its_brackets_close() {
        let text = "2020-04-07 00:04:00.932220 I | embed: rejected connection from \"10.0.0.32:41438\"\n(error \"tls: \\\"10.0.0.32\\\" does not match\n(lookup a: server misbehaving)\",\nDNSNames [])\ngoroutine 1 [running]:";
        let got = joined(text);
        assert!(got[0].ends_with("(lookup a: server misbehaving)\", DNSNames [])"), "{got:?}");
        assert_eq!(got.len(), 2);
    }

    #[test]
    fn a_wrapped_record_whose_end_was_not_copied_is_joined_as_far_as_it_goes() {
        let begin = "Aug 17 19:07:04 db-1 etcd[19961]: {\"level\":\"fatal\",\"ts\":\"2025-08-17T19:07:04.579250-0400\",\"msg\":\"discovery failed\",\"error\":\"couldn't find lo";
        let more = "cal name \\\"db-1\\\" in the initial cluster configuration\",\"stacktrace\":\"go.etcd.io/etcd/server/v3/etcdmain.start";
        let got = joined(&format!("{begin}\n{more}\n\nThat is all."));
        assert_eq!(got[0], format!("{begin}{more}"));
        assert_eq!(joined(&format!("{begin}\nand prose follows")).len(), 2);
    }

    #[test]
    fn lines_that_belong_apart_stay_apart() {
        let eighty = |text: &str| format!("{text:x<80}");
        for text in [
            format!(
                "{}\n{}\n{}",
                eighty("2020-04-07 00:04:00.1 I | a: "),
                eighty("2020-04-07 00:04:00.2 I | a: "),
                eighty("2020-04-07 00:04:00.3 I | b: ")
            ),
            format!("[root@h ~]# ps aux\n{}\n{}\n{}\n{}", eighty("USER"), eighty("root 1"), eighty("root 2"), eighty("root 3")),
            "2020-04-07 00:04:00.1 C | etcdmain: panic (reason\ngoroutine 1 [running]:\nmain.main()\n\t/go/main.go:1 +0x1"
                .to_owned(),
            "2026/11/22 16:20:53 grpc: connection refused\"; Reconnecting to {\"10.0.0.1:2379\" <nil>}\nCould not ask the endpoint (timeout)".to_owned(),
            "{\"members\":[{\"ID\":1,\"name\":\"a\",\"peerURLs\":[\"http://10.0.0.1:2380\"]},\n{\"ID\":2}]}".to_owned(),
            "{\"level\":\"warn\",\"msg\":\"this record was cut off by somebody\n\nand prose follows, with a } in it".to_owned(),
        ] {
            assert_eq!(joined(&text), text.lines().collect::<Vec<_>>());
        }
    }
}
