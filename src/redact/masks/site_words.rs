//! Pseudonyms for the site's own words: the names of people, roles, backups, units and files.
//!
//! No list of places finds every name, so the test is turned round: a word is replaced unless the
//! vocabulary has it. The analysis reads only words of the vocabulary, so the diagnosis stays.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
    sync::LazyLock,
};

use aho_corasick::AhoCorasick;

use super::{
    Hide, Replacement, free_text, logins, number, places,
    spelling::{each_run, each_word, is_number},
    vocabulary::is_ordinary,
    words,
};
use crate::{
    catalog::nearest_flag,
    redact::shape::{part, rest, skip},
};

/// The start of a pseudonym. It has no dash, which systemd would escape in a mount unit's name.
pub(super) const PREFIX: &str = "anon";

/// The pseudonym of all words for which the table has no room. It cannot be turned back.
const UNLISTED: &str = "anon0";

/// The text between a pseudonym and a letter or digit that touched the word.
const JOINT: &str = "__";

/// The most words that one collection adds, and their length. The tables then take about 12 MiB.
const MAX_WORDS: usize = 20_000;
const MAX_WORD_BYTES: usize = 128;

/// Marks of the lines in which etcd names accounts, certificates, files or its settings.
const MARKS: [&str; 16] = [
    "user",
    "role",
    "auth",
    "common",
    "cn=",
    "cert",
    "path",
    "file",
    "dir",
    "args",
    "flag",
    "variable",
    "token",
    "systemd",
    "session",
    "resource=",
];

/// Marks of the symbols in stack traces, which support needs to read.
const CODE: [&str; 5] = [".go:", ".(*", "+0x", "go.etcd.io/", "golang.org/"];

/// The matcher for `MARKS`. It is never `None` in practice: the patterns are few and constant.
static SEARCH: LazyLock<Option<AhoCorasick>> =
    LazyLock::new(|| AhoCorasick::builder().ascii_case_insensitive(true).build(MARKS).ok());

/// The table of pseudonyms for words.
#[derive(Clone, Debug, Default)]
pub(super) struct SiteWords {
    pub table: BTreeMap<String, String>,
    by_lowercase: BTreeMap<String, String>,
    by_pseudonym: BTreeMap<String, String>,
    new: BTreeSet<String>,
    is_full: bool,
}

impl SiteWords {
    /// Learns the words of a text in which a name may stand anywhere.
    pub(super) fn learn(&mut self, text: &[u8]) {
        self.learn_fields(text, |_| true);
    }

    /// Learns the words of a line of a log. etcd's own messages keep their rare words, because
    /// support has to read those that the analysis does not know.
    pub(super) fn learn_logged(&mut self, line: &[u8]) {
        let is_open = is_of_other_program(line) || SEARCH.iter().all(|it| it.is_match(line));
        let is_path_or_mail = |field: &[u8]| memchr::memchr2(b'/', b'@', field).is_some();
        self.learn_fields(line, |field| is_open || is_path_or_mail(field));
    }

    fn learn_fields(&mut self, line: &[u8], may_have_name: impl Fn(&[u8]) -> bool) {
        if is_time_zone(line) {
            return;
        }
        // A setting may follow `PATH:LINE:` or `Args.1=` without a blank.
        let argument = || line.starts_with(b"Args.").then(|| skip(line, 0, |b| b != b'=') + 1);
        let start = places::text_start(line).or_else(argument).unwrap_or_default();
        let fields = rest(line, start).split(|byte| b" \t\0\"',".contains(byte));
        for field in fields.chain([part(line, 0..start)]) {
            let is_open = may_have_name(field);
            if !is_open && field.iter().all(|b| b.is_ascii() && !b"\\%".contains(b)) {
                continue;
            }
            let fixed = std::cell::LazyCell::new(|| fixed_len(field));
            each_word(field, |span, word| {
                let is_new = !is_ordinary(word) && !self.new.contains(word);
                if is_new && (!word.is_ascii() || is_open && span.start >= *fixed) {
                    self.add(word);
                }
            });
        }
        for span in logins::find(line) {
            // The byte behind a number shows whether it is a mailbox.
            self.learn_numbers(part(line, span.start..line.len().min(span.end + 1)));
            self.learn_login(part(line, span));
        }
        if let Some(description) = free_text::description(line) {
            self.learn_numbers(part(line, description));
        }
    }

    /// Learns phone numbers and mailboxes. The text must hold no counters, which look the same.
    fn learn_numbers(&mut self, text: &[u8]) {
        each_word(text, |_, word| {
            if is_number(word) {
                self.add(word);
            }
        });
    }

    pub(super) fn learn_login(&mut self, name: &[u8]) {
        each_word(name, |_, word| {
            if logins::may_be_personal(word) && is_ordinary(word) {
                self.add(word);
            }
        });
    }

    fn add(&mut self, word: &str) {
        if word.len() > MAX_WORD_BYTES || self.new.contains(word) || self.table.contains_key(word) {
            return;
        }
        self.is_full |= self.new.len() == MAX_WORDS;
        if !self.is_full {
            self.new.insert(word.to_owned());
        }
    }

    pub(super) fn assign_pseudonyms(&mut self, taken: &BTreeSet<String>) {
        number(&mut self.table, std::mem::take(&mut self.new), |n| format!("{PREFIX}{n}"), taken);
        for (word, with) in &self.table {
            self.by_lowercase.insert(word.to_ascii_lowercase(), with.clone());
            self.by_pseudonym.insert(with.clone(), word.clone());
        }
    }

    /// Returns the replacements for a line in which accounts stand at the sorted spans `accounts`.
    pub(super) fn replacements(&self, line: &[u8], accounts: &[Range<usize>]) -> Vec<Replacement> {
        let (mut swaps, mut lowercase) = (Vec::new(), String::new());
        if is_time_zone(line) {
            return swaps;
        }
        let mut accounts = accounts.iter().peekable();
        each_word(line, |span, word| {
            word.clone_into(&mut lowercase);
            lowercase.make_ascii_lowercase();
            let with = match self.by_lowercase.get(&lowercase) {
                Some(with) => self.table.get(word).unwrap_or(with).as_str(),
                None if is_number(word) => return,
                None if self.is_full || word.len() > MAX_WORD_BYTES => UNLISTED,
                None => return,
            };
            while accounts.next_if(|account| account.end <= span.start).is_some() {}
            let is_account = accounts.peek().is_some_and(|account| account.start <= span.start);
            let is_login = is_account && logins::may_be_personal(word);
            if is_login || is_number(word) || !is_ordinary(word) {
                swaps.push((span, with.to_owned(), Hide::SiteWords));
            }
        });
        add_joints(line, &mut swaps);
        swaps
    }

    /// Adds the replacements that restore the words of a line.
    pub(super) fn find_back(&self, line: &[u8], swaps: &mut Vec<Replacement>) {
        let mut last_end = 0;
        each_run(line, |span, run| {
            let Some(word) = self.by_pseudonym.get(run) else { return };
            let width = |has_joint: bool| if has_joint { JOINT.len() } else { 0 };
            let before = width(part(line, last_end..span.start).ends_with(JOINT.as_bytes()));
            last_end = span.end + width(rest(line, span.end).starts_with(JOINT.as_bytes()));
            let word = words::percent_encoded(word);
            swaps.push((span.start - before..last_end, word, Hide::SiteWords));
        });
    }
}

/// Separates pseudonyms from the letters and digits that touch them. A joint that the line has by
/// itself is doubled, since unmasking removes one.
fn add_joints(line: &[u8], swaps: &mut [Replacement]) {
    if swaps.is_empty() {
        return;
    }
    let mut is_letter = vec![false; line.len()];
    each_run(line, |span, _| is_letter.get_mut(span).unwrap_or_default().fill(true));
    let touches = |at: usize| is_letter.get(at) == Some(&true);
    for (span, with, _) in swaps {
        if span.start.checked_sub(1).is_some_and(touches)
            || part(line, 0..span.start).ends_with(JOINT.as_bytes())
        {
            with.insert_str(0, JOINT);
        }
        if touches(span.end) || rest(line, span.end).starts_with(JOINT.as_bytes()) {
            with.push_str(JOINT);
        }
    }
}

/// Whether a line has another tag than etcd's, or continues an entry of the journal.
fn is_of_other_program(line: &[u8]) -> bool {
    let is_etcd = |tag: &[u8]| tag.starts_with(b" etcd[") || tag.starts_with(b" etcd:");
    line.starts_with(b" ")
        || places::leading_host(line).is_some_and(|host| !is_etcd(rest(line, host.end)))
}

/// Whether timedatectl names the zone here. The times of logs are read by it.
fn is_time_zone(line: &[u8]) -> bool {
    line.trim_ascii_start().starts_with(b"Time zone: ")
}

/// Returns the length of a field's start that names code or a setting. A misspelt flag has to stay
/// as it is, so that the report can correct it.
fn fixed_len(field: &[u8]) -> usize {
    let find = |mark: &str| memchr::memmem::find(field, mark.as_bytes());
    if CODE.iter().any(|mark| find(mark).is_some()) && find("/home/").is_none() {
        return field.len();
    }
    let length = skip(field, 0, |byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte));
    let name = part(field, 0..length);
    if is_short_options(name) || is_misspelt_setting(name) { length } else { 0 }
}

/// Whether a field is a group of options such as `-fsS`.
fn is_short_options(name: &[u8]) -> bool {
    name.starts_with(b"-") && !name.starts_with(b"--") && name.len() <= "-fsS".len()
}

/// Whether a name is nearly one of etcd's flags or variables. Sites and Kubernetes make up others,
/// such as `ETCD_ANNA_SERVICE_HOST`.
fn is_misspelt_setting(name: &[u8]) -> bool {
    let flag = ["ETCD_", "--", "-"].iter().find_map(|lead| name.strip_prefix(lead.as_bytes()));
    let flag = flag.filter(|flag| flag.len() <= MAX_WORD_BYTES);
    flag.is_some_and(|flag| nearest_flag(&String::from_utf8_lossy(flag)).is_some())
}
