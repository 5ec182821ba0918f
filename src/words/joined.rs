//! Joins text: lists, and the spacing between Latin and Chinese words.

use super::Marks;

/// Separates the items of a list value. An escaped name never contains this character.
pub const ITEM_SEPARATOR: char = '\u{1f}';

impl Marks {
    /// Returns ` (words)` with this language's parentheses, to append to a sentence or a name.
    pub fn aside(&self, words: &str) -> String {
        let [before, behind] = self.aside;
        format!("{before}{words}{behind}")
    }
}

/// Appends words to a sentence. Puts a space between a Chinese character and a Latin word, but none
/// between Chinese characters or next to Chinese punctuation.
pub fn append(sentence: &mut String, words: &str) {
    let (Some(first), Some(last)) = (words.chars().next(), sentence.chars().next_back()) else {
        return sentence.push_str(words);
    };
    let trimmed_words = words.trim_start_matches(' ');
    let before = sentence.trim_end_matches(' ');
    let is_latin = |c: char| c.is_ascii_alphanumeric();
    if first == ' '
        && (is_wide(last) && trimmed_words.starts_with(is_wide)
            || is_cjk_punctuation(last) && trimmed_words.starts_with(is_latin))
    {
        return sentence.push_str(trimmed_words);
    }
    if last == ' ' && is_wide(first) && before.ends_with(is_wide) {
        sentence.truncate(before.len());
    }
    if is_latin(last) && is_han(first) || is_han(last) && is_latin(first) {
        sentence.push(' ');
    }
    sentence.push_str(words);
}

/// Joins items as `a`, `a and b` or `a, b and c`, with the given separators between items and
/// before the last one.
pub fn join_list<'a>(
    items: impl IntoIterator<Item = &'a str>,
    between: &str,
    last: &str,
) -> String {
    let items: Vec<&str> = items.into_iter().collect();
    let mut out = String::new();
    for (at, item) in items.iter().enumerate() {
        match items.len() - at {
            _ if at == 0 => {}
            1 => append(&mut out, last),
            _ => append(&mut out, between),
        }
        append(&mut out, item);
    }
    out
}

/// Whether a character is a Chinese character or Chinese punctuation.
fn is_wide(c: char) -> bool {
    is_han(c) || is_cjk_punctuation(c)
}

/// Whether a character is full-width punctuation, which includes its own spacing.
fn is_cjk_punctuation(c: char) -> bool {
    matches!(c, '\u{3000}'..='\u{303f}' | '\u{ff00}'..='\u{ffef}')
}

fn is_han(c: char) -> bool {
    matches!(c, '\u{3400}'..='\u{9fff}')
}

#[cfg(test)]
mod tests {
    use super::*;

    fn together(words: &[&str]) -> String {
        words.iter().fold(String::new(), |mut out, words| {
            append(&mut out, words);
            out
        })
    }

    #[test]
    fn a_space_is_between_latin_and_chinese_words_and_nowhere_else() {
        assert_eq!(together(&["某个成员", " 的磁盘已满"]), "某个成员的磁盘已满");
        assert_eq!(together(&["db-1", " 的磁盘已满"]), "db-1 的磁盘已满");
        assert_eq!(together(&["db-1", "的磁盘已满"]), "db-1 的磁盘已满");
        assert_eq!(together(&["某个成员", " ", "", "启动失败"]), "某个成员启动失败");
        assert_eq!(together(&["db-1", "（leader）", "的磁盘"]), "db-1（leader）的磁盘");
        assert_eq!(
            together(&["后端提交（backend commit）", " p99"]),
            "后端提交（backend commit）p99"
        );
        assert_eq!(
            together(&["历史版本压缩（compaction）", " · id 1"]),
            "历史版本压缩（compaction） · id 1"
        );
        assert_eq!(together(&["etcd on ", "数据库", " is down"]), "etcd on 数据库 is down");
    }

    #[test]
    fn lists_are_those_of_the_language() {
        assert_eq!(join_list(["a", "b", "c"], ", ", " and "), "a, b and c");
        assert_eq!(join_list(["a", "b", "c"], "、", "和"), "a、b 和 c");
        assert_eq!(join_list(["日志", "指标"], "、", "和"), "日志和指标");
        assert_eq!(join_list(["a"], ", ", " and "), "a");
    }
}
