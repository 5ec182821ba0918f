//! Finds the words of etcd's settings that were not kept and may be secrets, so that they can be
//! removed from logs and process lists too.
//!
//! A word counts unless it is known to be harmless, because a secret can have any shape. Harmless
//! words must stay: removing `snapshot` or a member's name from a log would change its diagnosis.
//! `script/withheld.sh` does the same, function by function.

use std::{collections::BTreeSet, path::Path};

use super::{
    BLANKS, bare, before,
    harmless::{is_domain, is_flag_name, is_harmless, is_harmless_piece, is_random, pieces},
    is_listed, is_name,
    words::{is_open_setting, is_variable, shows_name},
};
use crate::{
    bundle::STDERR,
    redact::{Redactor, Withheld},
};

/// Shorter texts occur in any log by chance.
pub(in crate::collect) const MIN_WITHHELD_BYTES: usize = 6;

/// The marks around a word that belong to the syntax of its file.
const AROUND: [char; 11] = ['"', '\'', '\\', '[', ']', '{', '}', '(', ')', ',', ';'];

/// The marks between the items of a list or the commands of a shell. A password may have them too.
const BETWEEN: [char; 11] = ['"', '\'', '\\', ',', ';', '|', '&', '<', '>', '(', ')'];

/// Whether the file at a path may repeat a withheld value. Measurements do not, and an equal number
/// or device name in them must stay.
pub(in crate::collect) fn may_repeat_settings(path: &Path) -> bool {
    let path = path.to_string_lossy();
    let start = path.rmatch_indices('/').nth(1).map_or(0, |(at, _)| at + 1);
    path.ends_with(STDERR) || !is_listed("measurements", path.split_at(start).1)
}

/// Reads settings in any syntax, and gathers their words.
#[derive(Default)]
pub(in crate::collect) struct SettingWords {
    /// The texts that may be secrets.
    suspects: BTreeSet<String>,
    /// The text that a bundle shows anyway.
    public: String,
    /// The variable, key or flag that the next word belongs to.
    name: String,
}

impl SettingWords {
    /// Notes a line that the bundle shows. Its words are not withheld, apart from those that the
    /// redaction removes, such as the password in a URL.
    pub(in crate::collect) fn keep(&mut self, line: &str) {
        self.publish(&String::from_utf8_lossy(&Redactor::new(&[]).line(line.as_bytes())));
    }

    /// Reads a file, or arguments and variables with one on each line.
    pub(in crate::collect) fn read(&mut self, text: &str) {
        for line in text.lines().filter_map(without_comment_mark) {
            line.split(['"', '\'']).for_each(|text| self.phrase(text));
            self.line(line);
        }
    }

    /// Returns the texts to remove.
    pub(in crate::collect) fn withheld(self) -> Withheld {
        let hidden = self.suspects.into_iter().filter(|text| !self.public.contains(text.as_str()));
        hidden.flat_map(spellings).collect()
    }

    fn publish(&mut self, text: &str) {
        self.public.push_str(text);
        self.public.push('\n');
    }

    fn suspect(&mut self, text: &str) {
        if text.len() >= MIN_WITHHELD_BYTES && pieces(text).next().is_some() {
            self.suspects.insert(text.to_owned());
        }
    }

    /// Notes a passphrase, whose words may be too short or too common to count one by one. A
    /// sentence about etcd is a message or a description.
    fn phrase(&mut self, text: &str) {
        let value = text.split_once('=').or(text.split_once(": ")).map_or(text, |(_, it)| it);
        let value = bare(value);
        let is_phrase = value.contains(' ') && is_name(value, " ");
        let is_about_etcd = value.to_ascii_lowercase().contains("etcd");
        if is_phrase && !is_about_etcd && !pieces(value).all(is_harmless_piece) {
            self.suspect(value);
        }
    }

    fn line(&mut self, line: &str) {
        // Only a flag has its value on the next line.
        if !self.name.starts_with('-') {
            self.name.clear();
        }
        let line = line.replace("\":", "\": ").replace(",\"", " \"");
        let words = line.split(BLANKS).filter(|word| !matches!(*word, "" | "-" | "export"));
        for (at, word) in words.enumerate() {
            self.word(word.trim_matches(AROUND), at == 0);
        }
    }

    fn word(&mut self, mut word: &str, mut is_first: bool) {
        let key = word.strip_suffix(':').map(|key| key.trim_matches(AROUND));
        if let Some(key) = key.filter(|key| is_name(key, "_./-")) {
            self.name = key.to_owned();
            return;
        }
        while let Some((name, value)) = word.split_once('=') {
            if !(shows_name(name, value) || is_first && starts_assignment(name, value)) {
                break;
            }
            // In `--initial-cluster=db-1=http://…` the second name is a member's.
            if self.is_public(name) {
                self.publish(name);
            }
            self.name = name.to_owned();
            (word, is_first) = (value.trim_matches(AROUND), false);
        }
        if is_flag_name(word) {
            self.name = word.to_owned();
        } else if !word.is_empty() {
            if self.is_public(word) {
                self.publish(word);
            } else {
                self.value(word);
            }
            self.name.clear();
        }
    }

    /// Whether a word is the value of one of etcd's settings, or names something.
    fn is_public(&self, word: &str) -> bool {
        let name = self.name.trim_start_matches('-');
        let is_known = is_open_setting(name) || is_listed("rancher", name);
        // etcdctl takes a password in `ETCDCTL_USERNAME`.
        let is_label = is_listed("labels", name) && !name.contains("USERNAME");
        (is_known || is_label) && is_name(word, "._,:-")
    }

    fn value(&mut self, word: &str) {
        let mut is_suspect = false;
        for part in word.split(BETWEEN) {
            is_suspect |= self.part(part);
        }
        if is_suspect && word.contains(BETWEEN) {
            self.suspect(word);
        }
    }

    /// Notes the suspects in an item of a list, and returns whether it has any. The host of a URL
    /// and the ordinary names in a path are none.
    fn part(&mut self, mut part: &str) -> bool {
        if let Some((name, place)) = part.split_once('=').filter(|(name, _)| is_name(name, "_.-")) {
            if place.starts_with("http://") || place.starts_with("https://") {
                self.publish(name);
            } else if place.starts_with('/') {
                part = place;
            }
        }
        if let Some((_, url)) = part.split_once("://") {
            let (login, place) = url.rsplit_once('@').unwrap_or(("", url));
            let has_password = self.text(login.split_once(':').map_or(login, |(_, it)| it));
            let path = place.split_once(['/', '?', '#']).unwrap_or_default().1;
            return self.text(path) || has_password;
        }
        if part.starts_with('/') && !part.contains(['+', '=']) {
            let random: Vec<&str> = pieces(part).filter(|piece| is_random(piece)).collect();
            random.iter().for_each(|piece| self.suspect(piece));
            return !random.is_empty();
        }
        let host = before(part, "/");
        self.text(if is_domain(host) { part.get(host.len() + 1..).unwrap_or("") } else { part })
    }

    /// Notes a text unless it is harmless, and its pieces, since a program may repeat only one.
    fn text(&mut self, text: &str) -> bool {
        if is_harmless(text) {
            return false;
        }
        self.suspect(text);
        pieces(text).filter(|it| !is_harmless_piece(it)).for_each(|piece| self.suspect(piece));
        true
    }
}

/// Returns a text as it is, as a string of JSON has it, and with the escapes of Docker's logs.
fn spellings(text: String) -> [String; 3] {
    let in_json = text.replace('\\', r"\\").replace('"', r#"\""#);
    let of_docker = in_json.replace('&', r"\u0026").replace('<', r"\u003c").replace('>', r"\u003e");
    [text, in_json, of_docker]
}

/// Returns a line, unless it is a comment in prose. An assignment that was disabled may still be in
/// the log.
fn without_comment_mark(line: &str) -> Option<&str> {
    let line = bare(line);
    if !line.starts_with(['#', ';']) {
        return Some(line);
    }
    let line = line.trim_start_matches(['#', ';', ' ', '\t']);
    let (name, _) = line.strip_prefix("export ").unwrap_or(line).split_once('=')?;
    is_name(name, "_").then_some(line)
}

/// Whether the text before a line's first `=` is a name, rather than base64 before its padding.
fn starts_assignment(name: &str, value: &str) -> bool {
    is_name(name, "_.-") && !value.starts_with('=') && (!value.is_empty() || is_variable(name))
}
