//! The only way to write to the page. Markup must be a literal of this program; everything else is
//! escaped for both text and attributes.

use std::fmt::Write as _;

use crate::{
    render::{backticks::Backticks, units::grouped},
    text::escape,
};

/// Maximum number of characters shown of one piece of text. The cited file has the rest.
const MAX_TEXT_CHARS: usize = 4000;

/// Maximum number of line-break opportunities in a path.
const MAX_PATH_BREAKS: usize = 32;

/// A page that is being written.
pub(super) struct Html {
    out: String,
    backticks: Backticks,
}

impl Html {
    pub(super) fn new(backticks: Backticks) -> Self {
        Self { out: String::new(), backticks }
    }

    /// Appends markup. It cannot contain text from a bundle, which is never `'static`.
    pub(super) fn tag(&mut self, tag: &'static str) -> &mut Self {
        self.out.push_str(tag);
        self
    }

    /// Appends escaped text, for use between tags or in a quoted attribute.
    pub(super) fn text(&mut self, words: &str) -> &mut Self {
        self.short(words, MAX_TEXT_CHARS)
    }

    /// Appends escaped text, truncated to `max_chars` characters.
    pub(super) fn short(&mut self, words: &str, max_chars: usize) -> &mut Self {
        let end = words.char_indices().nth(max_chars).map_or(words.len(), |(at, _)| at);
        for c in escape(words.get(..end).unwrap_or_default()).to_string().chars() {
            self.character(c);
        }
        if end < words.len() {
            self.out.push('…');
        }
        self
    }

    /// Appends a path that may wrap after each slash.
    pub(super) fn path(&mut self, path: &str) -> &mut Self {
        let mut rest = path;
        // The tail of a path with thousands of parts gets no breaks; it is truncated anyway.
        for _ in 0..MAX_PATH_BREAKS {
            let Some((part, after)) = rest.split_once('/') else { break };
            self.text(part).tag("/<wbr>");
            rest = after;
        }
        self.text(rest)
    }

    /// Appends a sentence, rendering spans between backticks as code.
    pub(super) fn prose(&mut self, words: &str) -> &mut Self {
        let mut rest = words;
        while let Some((before, code, after)) = self.backticks.next_code(rest) {
            self.text(before).tag("<code>").text(code).tag("</code>");
            rest = after;
        }
        self.text(rest)
    }

    /// Appends a number with at most two decimals, for coordinates.
    pub(super) fn number(&mut self, number: f64) -> &mut Self {
        let number = (number * 100.0).round() / 100.0;
        // A negative zero would be printed with its sign.
        let number = if number == 0.0 { 0.0 } else { number };
        let _ = write!(self.out, "{number}");
        self
    }

    /// Appends an integer with its digits in groups of three.
    pub(super) fn count(&mut self, count: u64) -> &mut Self {
        self.text(&grouped(count))
    }

    /// Appends an element that contains only text.
    pub(super) fn element(
        &mut self,
        open: &'static str,
        words: &str,
        close: &'static str,
    ) -> &mut Self {
        self.tag(open).text(words).tag(close)
    }

    /// Returns the finished page.
    pub(super) fn into_string(self) -> String {
        self.out
    }

    fn character(&mut self, c: char) {
        match c {
            '&' => self.out.push_str("&amp;"),
            '<' => self.out.push_str("&lt;"),
            '>' => self.out.push_str("&gt;"),
            '"' => self.out.push_str("&quot;"),
            '\'' => self.out.push_str("&#39;"),
            c => self.out.push(c),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rendered(write: impl Fn(&mut Html)) -> String {
        let mut html = Html::new(Backticks::Code);
        write(&mut html);
        html.into_string()
    }

    #[test]
    fn markup_quotes_and_control_characters_are_escaped() {
        let hostile = "<script>\"'&\u{1b}[31m\u{9b}\u{202e}`</code>`";
        let safe = "&lt;script&gt;&quot;&#39;&amp;\\u{1b}[31m\\u{9b}\\u{202e}";
        assert_eq!(
            rendered(|h| {
                h.text(hostile);
            }),
            format!("{safe}`&lt;/code&gt;`")
        );
        assert_eq!(
            rendered(|h| {
                h.prose(hostile);
            }),
            format!("{safe}<code>&lt;/code&gt;</code>")
        );
    }

    #[test]
    fn a_path_can_be_broken_behind_each_slash_and_nowhere_becomes_a_tag() {
        let path = |words: &str| {
            rendered(|h| {
                h.path(words);
            })
        };
        assert_eq!(path("nodes/<b>/etcd.log"), "nodes/<wbr>&lt;b&gt;/<wbr>etcd.log");
        assert!(path(&"a/".repeat(100_000)).len() < 2 * MAX_TEXT_CHARS);
    }

    #[test]
    fn long_words_are_cut_with_a_mark() {
        assert_eq!(
            rendered(|h| {
                h.short("集群正常", 2);
            }),
            "集群…"
        );
        assert!(
            rendered(|h| {
                h.text(&"x".repeat(1_000_000));
            })
            .len()
                < 2 * MAX_TEXT_CHARS
        );
    }

    #[test]
    fn numbers_are_short_and_counts_are_grouped() {
        assert_eq!(
            rendered(|h| {
                h.number(1.0 / 3.0).tag(" ").number(-0.001).tag(" ").number(12.0);
            }),
            "0.33 0 12"
        );
        assert_eq!(
            [grouped(999), grouped(1234), grouped(292_136)],
            ["999", "1234", "292\u{202f}136"]
        );
    }
}
