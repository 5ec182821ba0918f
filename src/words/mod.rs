//! All fixed words of the reports, one struct a language. Pages of rules (`rules/NAME.md`) hold the words of single diagnoses.

mod joined;
mod translations;

use std::collections::BTreeMap;

pub use self::joined::{ITEM, append, listed};

/// What fills the placeholders of a sentence.
pub type Values = BTreeMap<&'static str, String>;

/// Fills the placeholders of a sentence. Other braces in a command are its own: curl's `%{http_code}`, a shell's `${X}`, awk's `{print $1}`.
///
/// | placeholder | stands for |
/// | --- | --- |
/// | `{name}` | the value |
/// | `{name\|other words}` | the value, or other words where it is not known |
/// | `{name?more words}` | more words where the value is known, with `%` for it |
/// | `{name#one\|many}` | one of two words, by the number that the value is, or that it lists |
pub fn fill(text: &str, values: &Values) -> String {
    sentence_by(text, &|name| values.get(name).cloned(), &|_| String::new())
}

/// The same where values are looked up, and where something stands for a value that is not known.
pub fn sentence_by(text: &str, value: &dyn Fn(&str) -> Option<String>, hole: &dyn Fn(&str) -> String) -> String {
    put_together(text, value, hole, append)
}

/// The same for a command, in which every blank counts.
pub fn fill_by(text: &str, value: &dyn Fn(&str) -> Option<String>, hole: &dyn Fn(&str) -> String) -> String {
    put_together(text, value, hole, String::push_str)
}

fn put_together(
    text: &str,
    value: &dyn Fn(&str) -> Option<String>,
    hole: &dyn Fn(&str) -> String,
    add: fn(&mut String, &str),
) -> String {
    let mut out = String::with_capacity(text.len());
    let mut rest = text;
    while let Some((before, behind)) = rest.split_once('{') {
        let Some((inside, after)) = behind.split_once('}') else { break };
        add(&mut out, before);
        match placeholder(inside, value, hole).filter(|_| !before.ends_with(['%', '$'])) {
            Some(words) => {
                add(&mut out, &words);
                rest = after;
            }
            // The next brace may begin one.
            None => {
                out.push('{');
                rest = behind;
            }
        }
    }
    add(&mut out, rest);
    out
}

/// What stands for the inside of two braces; nothing where it is no placeholder.
fn placeholder(inside: &str, value: &dyn Fn(&str) -> Option<String>, hole: &dyn Fn(&str) -> String) -> Option<String> {
    let is_of_name = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || matches!(c, '_' | '-');
    let (name, rest) = inside.split_at(inside.find(|c| !is_of_name(c)).unwrap_or(inside.len()));
    if name.is_empty() {
        return None;
    }
    if rest.is_empty() {
        return Some(value(name).unwrap_or_else(|| hole(name)));
    }
    if let Some(otherwise) = rest.strip_prefix('|') {
        return Some(value(name).unwrap_or_else(|| otherwise.to_owned()));
    }
    if let Some(words) = rest.strip_prefix('?') {
        return Some(value(name).map(|value| words.replace('%', &value)).unwrap_or_default());
    }
    let (one, many) = rest.strip_prefix('#')?.split_once('|')?;
    Some(if value(name).is_some_and(|value| is_many(name, &value)) { many } else { one }.to_owned())
}

/// Whether a value is a number other than one, or a list.
fn is_many(name: &str, value: &str) -> bool {
    // A member can be called `2`.
    let is_number = name != "members" && value.starts_with(|c: char| c.is_ascii_digit()) && !value.contains(char::is_alphabetic);
    if is_number { value != "1" } else { [" and ", ", ", " 和 ", "、"].iter().any(|between| value.contains(between)) }
}

/// Rows for what stands in English elsewhere, by section.
type Sections = &'static [(&'static str, &'static [(&'static str, &'static str)])];

// What `build/words.rs` makes of the files `*.txt` and `*.tsv` of this folder.
include!(concat!(env!("OUT_DIR"), "/words.rs"));

impl Words {
    /// A value as a sentence of this language has it: a list with its commas, fixed words translated.
    pub fn value(&self, value: &str) -> String {
        let [between, last, _] = self.answer.list;
        let items: Vec<String> = value.split(ITEM).map(|item| self.elsewhere(item)).collect();
        listed(items.iter().map(String::as_str), between, last)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn placeholders_are_filled_and_braces_of_commands_stay() {
        let values = Values::from([("member", "db-1".to_owned()), ("p99", "512 ms".to_owned())]);
        assert_eq!(fill("{member|a member} took {p99}, {count|some} times{x}", &values), "db-1 took 512 ms, some times");
        let command = r#"curl -w "%{http_code}" u; ss | awk '{split($4,a,":");print a[1]}'; echo ${HOME}; find -exec ls {} +"#;
        assert_eq!(fill(command, &values), command);
    }

    #[test]
    fn a_sentence_is_right_for_one_and_for_many_and_says_no_more_than_is_known() {
        let says = "{members} {members#is|are} down: {count} {count#line|lines}{when?, last at %}.";
        let one = Values::from([("members", "db-1".to_owned()), ("count", "1".to_owned()), ("when", "noon".to_owned())]);
        assert_eq!(fill(says, &one), "db-1 is down: 1 line, last at noon.");
        let many = Values::from([("members", "db-1 and 2".to_owned()), ("count", "62".to_owned())]);
        assert_eq!(fill(says, &many), "db-1 and 2 are down: 62 lines.");
        let restart = |members: &str| fill("重启{members#|，每次一个}", &Values::from([("members", members.to_owned())]));
        assert_eq!([restart("db-1"), restart("db-1 和 db-2")], ["重启", "重启，每次一个"]);
        let hole = fill_by("{a} {b|c}", &|_| None, &|name| format!("<{name}>"));
        assert_eq!(hole, "<a> c");
    }
}
