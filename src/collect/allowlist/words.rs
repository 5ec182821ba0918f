//! Filters commands and variables word by word. An unknown flag keeps its name, which may be a
//! typing error, and loses its value.

use std::collections::BTreeSet;

use super::{BLANKS, REMOVED, before, is_listed, is_name, split_lead};
use crate::redact::is_setting;

const OPENING: [char; 4] = ['"', '\'', '[', '\\'];
const CLOSING: [char; 6] = ['"', '\'', ']', '\\', ',', ';'];

/// The meaning of the next word, unless it is a flag.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Next {
    #[default]
    Argument,
    Program,
    KnownValue,
    UnknownValue,
}

/// The filter, with the variables that the kept words refer to.
#[derive(Debug, Default)]
pub(in crate::collect) struct Words {
    pub(super) next: Next,
    /// The variables in the values of etcd's settings.
    in_values: BTreeSet<String>,
    /// The variables that stand for further flags, like `$DAEMON_ARGS`.
    for_flags: BTreeSet<String>,
}

/// Whether a flag, key or variable is a setting of etcd that holds no secret.
pub(super) fn is_open_setting(name: &str) -> bool {
    let flag = name.strip_prefix("ETCD_").unwrap_or(name).to_ascii_lowercase().replace('_', "-");
    is_setting(name.as_bytes()) && !is_listed("secret", &flag)
}

impl Words {
    /// Filters a command or a part of one.
    pub(super) fn command(&mut self, text: &str) -> String {
        let text = text.replace("\\n", " ");
        let (mut kept, mut rest) = (String::new(), text.as_str());
        while !rest.is_empty() {
            let (blanks, after) = split_lead(rest, &BLANKS);
            if after.starts_with('#') {
                return format!("{kept}{blanks}# {REMOVED}");
            }
            let (word, after) = after.split_at(word_len(after));
            kept.push_str(blanks);
            kept.push_str(&self.word(word));
            rest = after;
        }
        kept
    }

    /// Filters `NAME=VALUE`. Returns nothing if the variable does not concern etcd.
    pub(super) fn assignment(&mut self, text: &str) -> Option<String> {
        let (name, value) = text.split_once('=').filter(|(name, _)| is_name(name, "_"))?;
        let unknown = || name.starts_with("ETCD_").then(|| REMOVED.to_owned());
        Some(format!("{name}={}", self.value_of(name, value).or_else(unknown)?))
    }

    /// Filters the value of a variable. Returns nothing if it is not allowed.
    pub(super) fn value_of(&mut self, name: &str, value: &str) -> Option<String> {
        self.next = self.after(name)?;
        Some(self.command(value))
    }

    /// Returns the meaning of the value of a flag or variable, if it is allowed.
    pub(super) fn after(&self, name: &str) -> Option<Next> {
        let name = name.trim_start_matches('-');
        let is_known =
            is_open_setting(name) || is_listed("variables", name) || is_listed("rancher", name);
        if is_known || self.in_values.contains(name) {
            return Some(Next::KnownValue);
        }
        (name == "etcd-arg" || self.for_flags.contains(name)).then_some(Next::Argument)
    }

    fn word(&mut self, word: &str) -> String {
        let (mut rest, closing) = word.split_at(word.trim_end_matches(CLOSING).len());
        let mut kept = String::new();
        // A value can be a flag with a value of its own: `ARGS="--name=a`.
        while !rest.is_empty() {
            let (opening, core) = split_lead(rest, &OPENING);
            kept.push_str(opening);
            if core.is_empty() {
                break;
            }
            let next = std::mem::take(&mut self.next);
            if next == Next::KnownValue && !is_flag(before(core, "=")) {
                self.in_values.extend(references(core));
                // A list of URLs can go on after a blank or on the next line.
                if closing.starts_with(',') {
                    self.next = next;
                }
                kept.push_str(core);
                break;
            }
            let Some((name, value)) = core.split_once('=') else {
                kept.push_str(if self.keeps_alone(core, next) { core } else { REMOVED });
                break;
            };
            let Some(after) = self.after(name) else {
                if shows_name(name, value) {
                    kept.push_str(&format!("{name}={}", split_lead(value, &OPENING).0));
                }
                kept.push_str(REMOVED);
                break;
            };
            kept.push_str(&format!("{name}="));
            if !value.is_empty() {
                self.next = after;
            }
            rest = value;
        }
        kept + closing
    }

    /// Whether a word without `=` is kept.
    fn keeps_alone(&mut self, word: &str, next: Next) -> bool {
        if is_listed("words", word) {
            return true;
        }
        if word.starts_with('-') && !word.contains('/') {
            let after = self.after(word);
            self.next = after.unwrap_or(Next::UnknownValue);
            return after.is_some() || word.starts_with("--") && is_name(word, "-_");
        }
        let name = word.strip_prefix('$').unwrap_or_default().trim_matches(['{', '}', '(', ')']);
        if is_variable(name) && next != Next::UnknownValue {
            self.for_flags.insert(name.to_owned());
            return true;
        }
        next == Next::Program || is_open_setting(word)
    }
}

/// Returns the length of the first word. In `["a","b"]` no blank parts the words.
fn word_len(text: &str) -> usize {
    let mut previous = ' ';
    for (at, c) in text.char_indices() {
        if BLANKS.contains(&c) {
            return at;
        }
        let is_before_flag = || text.split_at(at).1.starts_with(",--");
        if c == ';' || c == ',' && (matches!(previous, '"' | '\'') || is_before_flag()) {
            return at + 1;
        }
        previous = c;
    }
    text.len()
}

fn is_flag(word: &str) -> bool {
    let starts_with_letter =
        word.trim_start_matches('-').starts_with(|c: char| c.is_ascii_alphabetic());
    word.starts_with('-') && starts_with_letter
}

pub(super) fn is_variable(word: &str) -> bool {
    is_name(word, "_") && !word.contains(|c: char| c.is_ascii_lowercase())
}

/// Whether the text before a `=` is a name, rather than a secret that ends with base64's padding.
pub(super) fn shows_name(name: &str, value: &str) -> bool {
    let is_setting_like = is_name(name, "-_") && name.contains('-');
    let has_value = !value.is_empty() && !value.starts_with('=');
    (is_setting_like || is_variable(name)) && (has_value || name.starts_with("--"))
}

/// Yields the names in `$NAME`, `${NAME}` and `$(NAME)`. Those before a `@` are a URL's login.
fn references(value: &str) -> impl Iterator<Item = String> {
    let names = value.rsplit('@').next().unwrap_or(value).split('$').skip(1).map(|rest| {
        let name = rest.trim_start_matches(['{', '(']).chars();
        name.take_while(|c| c.is_ascii_alphanumeric() || *c == '_').collect::<String>()
    });
    names.filter(|name| !name.is_empty())
}
