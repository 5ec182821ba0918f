//! Undoes the character substitutions of chats, mail and web pages, where they are unambiguous.

use std::borrow::Cow;

use memchr::{memchr, memchr3};

use crate::line::date_prefix::is_dated;

/// The repairs, in order. Each returns the repaired line, or `None` if it does not apply.
const REPAIRS: &[fn(&str) -> Option<String>] = &[
    strip_colours,
    replace_invisible_chars,
    decode_entities,
    narrow_full_width_chars,
    straighten_quotes,
    straighten_apostrophes,
    unescape_quotes,
    restore_hyphens,
    join_journal_columns,
];

/// Returns the line with its original characters restored. Ambiguous cases are left unchanged.
pub(super) fn unmangle(text: &str) -> Cow<'_, str> {
    let mut plain = Cow::Borrowed(text);
    // Fast path for most lines, to which no repair applies.
    if text.is_ascii()
        && memchr3(b'&', b'\x1b', b'\\', text.as_bytes()).is_none()
        && end_of_unit(text).is_none()
    {
        return plain;
    }
    for layer in REPAIRS {
        if let Some(changed) = layer(&plain) {
            plain = Cow::Owned(changed);
        }
    }
    plain
}

/// Extracts the log record from a quoted CSV row, such as `"a","{""level"":""warn""}"`. Without
/// doubled quotes, takes the longest field if it is a sentence.
pub(super) fn record_from_csv_row(text: &str) -> Option<String> {
    let row = text.trim().strip_prefix('"')?.strip_suffix('"')?;
    // A header row with one column per metric series: all of its fields matter.
    if row.starts_with("Time\",\"") {
        return None;
    }
    if !row.contains("\"\"") {
        let longest = row.split("\",\"").max_by_key(|field| field.len())?;
        let is_sentence = longest.len() < row.len()
            && longest.split(' ').count() > 3
            && !row.replace("\",\"", "").contains('"');
        return is_sentence.then(|| longest.to_owned());
    }
    // Hide the doubled quotes; the remaining ones delimit fields.
    let fields: Vec<String> = row
        .replace("\"\"", "\u{0}")
        .split("\",\"")
        .map(|field| field.replace('\u{0}', "\""))
        .collect();
    let is_whole = row.replace("\"\"", "").replace("\",\"", "").bytes().all(|b| b != b'"');
    fields.into_iter().max_by_key(String::len).filter(|_| is_whole)
}

/// HTML tags that mark a line break in a web page or chat export.
const TAGS: &[&str] = &[
    "<br>", "<br/>", "<br />", "<p>", "</p>", "<pre>", "</pre>", "<code>", "</code>", "<div>",
    "</div>",
];

/// Splits a line at line-breaking tags. Returns `None` if it has none.
pub(super) fn cut_at_tags(text: &str) -> Option<Vec<&str>> {
    let mut pieces = Vec::new();
    let (mut rest, mut from) = (text, 0);
    while let Some(at) =
        rest.as_bytes().get(from..).and_then(|rest| memchr(b'<', rest)).map(|at| at + from)
    {
        let tag = TAGS.iter().find(|tag| {
            rest.get(at..at + tag.len()).is_some_and(|found| found.eq_ignore_ascii_case(tag))
        });
        match tag {
            Some(tag) => {
                pieces.push(rest.get(..at).unwrap_or_default());
                (rest, from) = (rest.get(at + tag.len()..).unwrap_or_default(), 0);
            }
            None => from = at + 1,
        }
    }
    if pieces.is_empty() {
        return None;
    }
    pieces.push(rest);
    pieces.retain(|piece| !piece.trim().is_empty());
    Some(pieces)
}

/// Removes ANSI colour and erase sequences (`ESC [ … m`, `K`), which are common in recorded
/// sessions.
fn strip_colours(text: &str) -> Option<String> {
    let mut out = String::with_capacity(text.len());
    let mut rest = text;
    while let Some((before, tail)) = rest.split_once("\u{1b}[") {
        let end = tail.find(|c: char| !(c.is_ascii_digit() || matches!(c, ';' | ':' | '?')));
        out.push_str(before);
        rest = match end.and_then(|end| tail.get(end..)).filter(|tail| tail.starts_with(['m', 'K']))
        {
            Some(tail) => tail.get(1..).unwrap_or_default(),
            None => {
                out.push_str("\u{1b}[");
                tail
            }
        };
    }
    out.push_str(rest);
    (out != text).then_some(out)
}

/// Unescapes JSON or a log line that was copied out of a string, if every quote is escaped:
/// `{\"level\":\"warn\"}`.
fn unescape_quotes(text: &str) -> Option<String> {
    let is_escaped = (text.contains("{\\\"") || (text.contains("\\\"") && is_log(text)))
        && !text.replace("\\\"", "").contains('"');
    is_escaped.then(|| text.replace("\\\\", "\u{0}").replace("\\\"", "\"").replace('\u{0}', "\\"))
}

/// Replaces non-breaking spaces and removes zero-width characters.
fn replace_invisible_chars(text: &str) -> Option<String> {
    let swap = |c: char| match c {
        '\u{a0}' | '\u{202f}' | '\u{2007}' | '\u{3000}' => Some(" "),
        '\u{200b}' | '\u{200c}' | '\u{200d}' | '\u{2060}' | '\u{feff}' | '\u{ad}' => Some(""),
        _ => None,
    };
    if text.is_ascii() || !text.contains(|c| swap(c).is_some()) {
        return None;
    }
    let mut out = String::with_capacity(text.len());
    for c in text.chars() {
        match swap(c) {
            Some(plain) => out.push_str(plain),
            None => out.push(c),
        }
    }
    Some(out)
}

/// The HTML entities that escaping commonly produces.
const ENTITIES: &[(&str, char)] = &[
    ("&quot;", '"'),
    ("&#34;", '"'),
    ("&#x22;", '"'),
    ("&lt;", '<'),
    ("&gt;", '>'),
    ("&nbsp;", ' '),
    ("&#160;", ' '),
    ("&apos;", '\''),
    ("&#39;", '\''),
    ("&#x27;", '\''),
    ("&amp;", '&'),
];

/// Decodes HTML entities, unless the line also has raw `<`, `>` or `"`: an escaper would have
/// replaced all of them.
fn decode_entities(text: &str) -> Option<String> {
    let has_raw_chars = text.trim_start_matches(['>', ' ']).contains(['<', '>', '"']);
    if has_raw_chars || !text.contains('&') || !ENTITIES.iter().any(|(name, _)| text.contains(name))
    {
        return None;
    }
    let decoded_once = decode(text);
    // Text that was escaped twice has `&amp;quot;`.
    Some(if ENTITIES.iter().any(|(name, _)| *name != "&amp;" && decoded_once.contains(name)) {
        decode(&decoded_once)
    } else {
        decoded_once
    })
}

fn decode(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(at) = rest.find('&') {
        let (before, tail) = rest.split_at(at);
        out.push_str(before);
        match ENTITIES.iter().find(|(name, _)| tail.starts_with(name)) {
            Some((name, sign)) => {
                out.push(*sign);
                rest = tail.get(name.len()..).unwrap_or_default();
            }
            None => {
                out.push('&');
                rest = tail.get(1..).unwrap_or_default();
            }
        }
    }
    out.push_str(rest);
    out
}

/// Converts full-width characters next to Latin text to ASCII. Between ideographs, they are
/// ordinary punctuation and are kept.
fn narrow_full_width_chars(text: &str) -> Option<String> {
    let is_wide = |c: char| ('\u{ff01}'..='\u{ff5e}').contains(&c);
    if text.is_ascii() || !text.contains(is_wide) {
        return None;
    }
    let chars: Vec<char> = text.chars().collect();
    let mut out = String::with_capacity(text.len());
    let mut changed = false;
    let mut before = ' ';
    for (at, c) in chars.iter().enumerate() {
        let after = chars.get(at + 1).copied().unwrap_or(' ');
        let is_latin = |c: char| c.is_ascii_graphic() || is_wide(c);
        let narrow = u32::from(*c).checked_sub(0xfee0).and_then(char::from_u32);
        match narrow.filter(|_| is_wide(*c) && (is_latin(before) || is_latin(after))) {
            Some(narrow) => {
                changed = true;
                out.push(narrow);
                // An input method's full-width colon and comma include the following space.
                if matches!(narrow, ':' | ',')
                    && (before.is_alphabetic() || matches!(before, ']' | ')'))
                    && after.is_ascii_alphabetic()
                {
                    out.push(' ');
                }
            }
            None => out.push(*c),
        }
        before = *c;
    }
    changed.then_some(out)
}

/// Contexts in which a typographic quote must have been a plain one: JSON, metric labels and flags.
const CURLY_QUOTE_CONTEXTS: &[&str] = &["{“", "{”", "=“", "=”", "”:", "“:", "”}", "”,", "[“", "[”"];

/// Substrings of etcd's plain-text log lines: a level, or the journal's tag.
const LOG_MARKERS: &[&str] = &[" I | ", " N | ", " W | ", " E | ", " C | ", " etcd["];

fn is_log(text: &str) -> bool {
    LOG_MARKERS.iter().any(|sign| text.contains(sign))
}

/// Replaces typographic double quotes if the line has no plain ones. coreutils really prints
/// `‘file’`, so that is kept.
fn straighten_quotes(text: &str) -> Option<String> {
    let is_curly = |c| matches!(c, '“' | '”' | '„' | '‟');
    let is_sure = !text.is_ascii()
        && !text.contains('"')
        && (CURLY_QUOTE_CONTEXTS.iter().any(|pair| text.contains(pair))
            || (text.contains(is_curly) && is_log(text)));
    is_sure.then(|| text.replace(is_curly, "\""))
}

/// Replaces typographic apostrophes in a log line: `the pipeline’s buffer is full`.
fn straighten_apostrophes(text: &str) -> Option<String> {
    let is_curly = |c| matches!(c, '‘' | '’');
    (!text.is_ascii() && text.contains(is_curly) && (is_log(text) || text.starts_with("{\"")))
        .then(|| text.replace(is_curly, "'"))
}

/// Restores a journal line that was copied from a table: `Jul 23 11:26:15⇥db-1⇥etcd[181]⇥…`, or
/// with spaces instead of tabs.
fn join_journal_columns(text: &str) -> Option<String> {
    let (before, message) = text.split_at_checked(end_of_unit(text)?)?;
    Some(format!(
        "{}: {}",
        before.split_whitespace().collect::<Vec<_>>().join(" "),
        message.trim_start()
    ))
}

/// Returns the end of `etcd[181]` if it is the fifth word of a timestamped line and is followed by
/// a column gap instead of a colon.
fn end_of_unit(text: &str) -> Option<usize> {
    let bytes = text.as_bytes();
    let end = memchr(b']', bytes)? + 1;
    let is_column = matches!(bytes.get(end..)?, [b'\t', ..] | [b' ', b' ', ..]);
    let before = text.get(..end).filter(|_| is_column && is_dated(text))?;
    let is_unit = |word: &str| {
        word.split_once('[').is_some_and(|(name, id)| !name.is_empty() && id.len() > 1)
    };
    before
        .split_whitespace()
        .nth(4)
        .filter(|word| before.ends_with(word) && is_unit(word))
        .map(|_| end)
}

/// Restores the hyphens before a flag that a word processor turned into dashes.
fn restore_hyphens(text: &str) -> Option<String> {
    let is_dash = |c: char| matches!(c, '–' | '—' | '−');
    if text.is_ascii()
        || !text.contains(is_dash)
        || !["ctl ", "curl ", "etcd "].iter().any(|program| text.contains(program))
    {
        return None;
    }
    let mut out = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(at) = rest.find(is_dash) {
        let (before, tail) = rest.split_at(at);
        out.push_str(before);
        let word = tail.trim_start_matches(is_dash);
        let dashes = tail.get(..tail.len() - word.len()).unwrap_or_default();
        let letters = word.chars().take_while(char::is_ascii_alphabetic).count();
        match letters {
            _ if !out.ends_with(' ') || letters == 0 => out.push_str(dashes),
            1 => out.push('-'),
            _ => out.push_str("--"),
        }
        rest = word;
    }
    out.push_str(rest);
    (out != text).then_some(out)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mangled_characters_are_restored() {
        for (disguised, expected) in [
            ("member\u{a0}1 is\u{3000}hea\u{200b}lt\u{ad}hy\u{feff}", "member 1 is healthy"),
            ("{&quot;level&quot;:&quot;warn&quot;,&#39;&lt;&amp;&gt;", "{\"level\":\"warn\",'<&>"),
            ("{&amp;quot;level&amp;quot;:1}", "{\"level\":1}"),
            ("&gt;&nbsp;df", "> df"),
            ("日志内容：Aug 28", "日志内容: Aug 28"),
            ("is healthy：got http：／／10.0.0.1：2379", "is healthy: got http://10.0.0.1:2379"),
            ("etcd_x_bucket{le=“0.001”} 3", "etcd_x_bucket{le=\"0.001\"} 3"),
            ("{“level”:”warn”}", "{\"level\":\"warn\"}"),
            (
                "2018-12-08 06:57:11.7 W | a: request “key” took",
                "2018-12-08 06:57:11.7 W | a: request \"key\" took",
            ),
            (
                r#"2018-12-08 06:57:11.7 W | a: request \"key\" took"#,
                r#"2018-12-08 06:57:11.7 W | a: request "key" took"#,
            ),
            (
                "\u{1b}[36metcd1  | \u{1b}[0mW | etcdserver: a\u{1b}[0;1;31m b\u{1b}[K",
                "etcd1  | W | etcdserver: a b",
            ),
            (
                r#"{\"level\":\"warn\",\"msg\":\"a \\\"b\\\"\"}"#,
                r#"{"level":"warn","msg":"a \"b\""}"#,
            ),
            (
                "Jul 23 11:26:15\tdb-1\tetcd[181]\ta [b]\tc",
                "Jul 23 11:26:15 db-1 etcd[181]: a [b]\tc",
            ),
            ("Jul  3 11:26:15 db-1   etcd[181]   a b", "Jul 3 11:26:15 db-1 etcd[181]: a b"),
            (
                "2018-12-08 06:57:11.7 W | a: the pipeline’s buffer",
                "2018-12-08 06:57:11.7 W | a: the pipeline's buffer",
            ),
            (
                "$ etcdctl —endpoints=a –w json ––cluster",
                "$ etcdctl --endpoints=a -w json --cluster",
            ),
        ] {
            assert_eq!(unmangle(disguised), expected);
        }
    }

    #[test]
    fn unmangled_text_is_unchanged() {
        for text in [
            "ls: cannot access ‘/var/lib/etcd’: No such file or directory",
            r#"{"level":"warn","msg":"get &lt;a&gt; “b” http://x/?a=1&b=2"}"#,
            "GET /v2/keys?a=1&quorum=true&lt=3",
            "三个节点组成的集群，另外两个节点的日志里没有这条报错。",
            "etcd – a distributed key-value store",
            "“quoted” words of a report",
            "the report’s words",
            "Jul 23 11:26:15 db-1 etcd[181]: a  b",
            "Jul 23 11:26:15 db-1 kernel: [ 12.1]  b",
            r#"{"level":"warn","error":"{\"a\":1}"}"#,
            r"C:\etcd\data \u{1b}[2J",
            "\u{1b}[2Jcleared",
            "2020-04-07 00:04:00.932220 I | embed: rejected connection from \"10.0.0.1:1\" (error \"EOF\")",
        ] {
            assert!(matches!(unmangle(text), Cow::Borrowed(_)), "{text} became {}", unmangle(text));
        }
    }

    #[test]
    fn a_row_of_a_table_gives_its_record() {
        assert_eq!(
            record_from_csv_row(r#""a journal: W | b: ""c"" with ""d""""#).as_deref(),
            Some(r#"a journal: W | b: "c" with "d""#)
        );
        assert_eq!(
            record_from_csv_row(r#""1","{""level"":""warn""}""#).as_deref(),
            Some(r#"{"level":"warn"}"#)
        );
        let row = r#""2026-11-26T02:31:37Z","db-1","Nov 26 02:31:37 db-1 etcd[53]: peer 1d88db970d2006ec became active""#;
        assert_eq!(
            record_from_csv_row(row).as_deref(),
            Some("Nov 26 02:31:37 db-1 etcd[53]: peer 1d88db970d2006ec became active")
        );
        for text in [
            r#""a": """#,
            r#""a""#,
            r#"a ""b"""#,
            r#"{"a":""}"#,
            r#""a one","b two""#,
            r#""level":"warn","msg":"a b c d e""#,
        ] {
            assert_eq!(record_from_csv_row(text), None, "{text}");
        }
    }

    #[test]
    fn tags_split_lines_and_other_angle_brackets_do_not() {
        assert_eq!(cut_at_tags("<pre>a<br>b<BR />c < d</pre>"), Some(vec!["a", "b", "c < d"]));
        assert_eq!(cut_at_tags("peer <nil> a<b"), None);
    }
}
