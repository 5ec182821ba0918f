//! Finds the places that hold an account's name. Only there can `mark` or `max` be told from the
//! ordinary word.

use std::{ops::Range, sync::LazyLock};

use aho_corasick::AhoCorasick;

use super::{free_text, words};
use crate::{
    redact::shape::{byte, part, rest, skip},
    sort::StableSort,
};

/// The texts before a name, in the lines of etcd, systemd, PAM, sshd, sudo and OpenSSL.
const LEADS: &[&str] = &[
    "/home/",
    "home-",
    "of user ",
    "of User ",
    "for user ",
    "by user ",
    "to user ",
    "from user ",
    "find user ",
    "nvalid user ",
    "Slice of ",
    "publickey for ",
    "password for ",
    "new user: ",
    "a user: ",
    "for user: ",
    "granted role ",
    "revoked role ",
    "--user ",
    "user=",
    "User=",
    "USER=",
    "Group=",
    "Groups=",
    "logname=",
    "username=",
    "acct=",
    "allowed-cn=",
    "ALLOWED_CN=",
    "CN=",
    "CN = ",
    "emailAddress=",
    "emailAddress = ",
];

/// The fields whose quoted value is a name, in JSON and in protobuf's text.
const FIELDS: &[&str] =
    &["user", "username", "user-name", "role-name", "common-name", "<name", "<role", " role"];

/// The field in which etcd lists the roles of a user.
const ROLES: &str = "user-roles";

/// The texts behind a name, in the lines of PAM, sudo and cron.
const ENDINGS: &[&str] = &["(uid=", " : TTY=", " : PWD=", ") CMD", REFUSAL];

/// The text behind `USER@HOST` in the error of ssh.
const REFUSAL: &str = ": Permission denied (";

/// The accounts of systems, and the words that follow a lead in a sentence without a name.
const NO_PERSONS: &str = "adm and bin ca chrony daemon db dir directory false for guest id in \
    invalid is mount mysql no nobody nogroup not on or postgres sshd sys syslog the to uid users \
    was wheel with yes";

/// The longest name: `LOGIN_NAME_MAX` of Linux.
const MAX_NAME_LEN: usize = 256;

/// The matcher for all these texts. It is never `None` in practice: the patterns are constant.
static SEARCH: LazyLock<Option<AhoCorasick>> = LazyLock::new(|| {
    AhoCorasick::new(LEADS.iter().chain(FIELDS).chain(ENDINGS).chain(&[ROLES])).ok()
});

/// Whether a word in an account's name may stand for a person.
pub(super) fn may_be_personal(word: &str) -> bool {
    let word = word.to_ascii_lowercase();
    let stem = word.trim_end_matches(|c: char| c.is_ascii_digit());
    word.len() > 1
        && !words::is_pseudonym(&word)
        && !words::is_generic(&word)
        && !words::is_generic(stem)
        && !NO_PERSONS.split(' ').any(|it| it == stem)
}

/// Returns the spans of the accounts' names in a line, in the order of their starts.
pub(super) fn find(line: &[u8]) -> Vec<Range<usize>> {
    let mut spans: Vec<_> = at_line_start(line).into_iter().collect();
    spans.extend(memchr::memchr_iter(b'@', line).filter_map(|at| mailbox(line, at)));
    for found in SEARCH.iter().flat_map(|search| search.find_overlapping_iter(line)) {
        let text = part(line, found.range());
        if ENDINGS.iter().any(|ending| ending.as_bytes() == text) {
            spans.extend(name_before(line, found.start(), text == REFUSAL.as_bytes()));
            continue;
        }
        if text == ROLES.as_bytes() {
            spans.extend(names_in_list(line, found.end()));
            continue;
        }
        let is_quote = |b: u8| matches!(b, b'"' | b'\'' | b'\\');
        let mut start = skip(line, found.end(), is_quote);
        let lead = LEADS.get(found.pattern().as_usize());
        if lead.is_none() {
            if !matches!(rest(line, start), [b':', b'"' | b'\\', ..]) {
                continue;
            }
            start = skip(line, start + 1, is_quote);
        }
        let has_blanks = lead == Some(&"CN = ") || byte(line, start - 1) == Some(b'"');
        let is_in_name = |b: &&u8| words::is_name_byte(**b) || has_blanks && **b == b' ';
        let length = rest(line, start).iter().take(MAX_NAME_LEN).take_while(is_in_name).count();
        spans.push(start..start + length);
    }
    spans.retain(|span| !is_of_program(part(line, span.clone())));
    spans.extend(free_text::ordinary_names(line));
    spans.stable_sort_by_key(|span| span.start);
    spans
}

/// Finds the elements of the JSON list behind a field's name.
fn names_in_list(line: &[u8], field_end: usize) -> Vec<Range<usize>> {
    let mut at = skip(line, field_end, |b| b"\\\":".contains(&b));
    let mut names = Vec::new();
    while byte(line, at) == Some(if names.is_empty() { b'[' } else { b',' }) {
        let end = skip(line, at + 1, |b| !b"[,]".contains(&b));
        names.push(at + 1..end);
        at = end;
    }
    names
}

/// Finds the name before the `@` of a mail address. Units and Go modules have no such domain.
fn mailbox(line: &[u8], at: usize) -> Option<Range<usize>> {
    let domain = part(line, at + 1..skip(line, at + 1, words::is_name_byte));
    let (_, top) = std::str::from_utf8(domain).ok()?.trim_end_matches('.').rsplit_once('.')?;
    let is_public = matches!(top.len(), 2 | 3) && top.bytes().all(|b| b.is_ascii_alphabetic());
    name_before(line, at, false).filter(|_| is_public || top == "example")
}

fn name_before(line: &[u8], ending: usize, has_host: bool) -> Option<Range<usize>> {
    let from = ending.saturating_sub(2 * MAX_NAME_LEN);
    let end =
        if has_host { from + memchr::memrchr(b'@', part(line, from..ending))? } else { ending };
    let length =
        part(line, from..end).iter().rev().take_while(|b| words::is_name_byte(**b)).count();
    Some(end - length..end)
}

/// Whether a name is a pseudonym, or one such as `kube-etcd-healthcheck-client`.
fn is_of_program(name: &[u8]) -> bool {
    let name = String::from_utf8_lossy(name);
    name.contains("etcd") || name.starts_with("job-name-")
}

/// Finds the owner in a row of `ls -l` or `ps`.
fn at_line_start(line: &[u8]) -> Option<Range<usize>> {
    let mut end = 0;
    let [first, second, third, fourth, fifth] = std::array::from_fn::<_, 5, _>(|_| {
        let start = skip(line, end, |b| b == b' ');
        end = skip(line, start, |b| b != b' ');
        start..end
    });
    let text = |span: &Range<usize>| part(line, span.clone());
    let is_number = |span: &Range<usize>| text(span).iter().all(u8::is_ascii_digit);
    let is_mode = |mode: &[u8]| mode.iter().all(|b| b"-rwxsStT".contains(b));
    if is_number(&second) && text(&first).get(1..10).is_some_and(is_mode) {
        return Some(third.start..fourth.end);
    }
    let is_weekday = matches!(text(&fifth), [b'A'..=b'Z', b'a'..=b'z', b'a'..=b'z']);
    (is_number(&second) && is_number(&third) && is_weekday).then_some(first)
}
