//! Redacts a secret whose name is on the previous line, as in argument and environment lists with
//! one item per line.

use super::{
    cut::{Cut, Kind},
    secrets,
    shape::{self, part, rest, skip},
    systemd,
};

/// The form of the secret expected on the next line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Pending {
    /// The argument of an option.
    Argument(Kind),
    /// A `value:` line that follows a `name:` line.
    Value,
    /// A YAML block: all lines indented by at least this many blanks.
    Block(usize),
    /// The further lines of an assignment that systemd refused.
    Assignment,
}

/// Returns the secret to expect next if this line ends with a secret's name: `- --password`,
/// `"--token",`, `- name: DB_PASSWORD`.
pub(super) fn expected_after(line: &[u8]) -> Option<Pending> {
    if let Some(block) = block(line) {
        return Some(block);
    }
    if systemd::has_open_assignment(line) {
        return Some(Pending::Assignment);
    }
    let is_continued = line.trim_ascii_end().ends_with(b"\\");
    let text = line.trim_ascii();
    let is_item = text.starts_with(b"- ")
        || text.starts_with(b"\"")
        || text.starts_with(b"'")
        || text.starts_with(b"{");
    let text = trim_end(text);
    let length = text.iter().rev().take_while(|b| shape::is_name_byte(**b)).count();
    let (before, name) = text.split_at_checked(text.len() - length)?;
    if !secrets::is_secret_name(name) {
        return None;
    }
    if name.starts_with(b"--") {
        let is_token = name.to_ascii_lowercase().ends_with(b"token");
        let kind = if is_token { Kind::Token } else { Kind::Password };
        return (is_item || is_continued).then_some(Pending::Argument(kind));
    }
    let before = trim_end(before);
    let before = trim_end(before.strip_suffix(b":")?);
    before.ends_with(b"name").then_some(Pending::Value)
}

/// Detects a line like `password: |`, which opens a YAML block.
fn block(line: &[u8]) -> Option<Pending> {
    let text = line.trim_ascii_end();
    let signs = text.iter().rev().take_while(|b| matches!(b, b'-' | b'+' | b'0'..=b'9')).count();
    let text = part(text, 0..text.len() - signs);
    let text = text.strip_suffix(b"|").or_else(|| text.strip_suffix(b">"))?;
    let text = trim_end(trim_end(text).strip_suffix(b":")?);
    let name = text.iter().rev().take_while(|b| shape::is_name_byte(**b)).count();
    let blanks = skip(line, 0, shape::is_blank);
    secrets::is_secret_name(rest(text, text.len() - name)).then_some(Pending::Block(blanks + 1))
}

/// Returns `pending` if it is a YAML block or an assignment that may continue after this line.
pub(super) fn continued(line: &[u8], pending: Pending) -> Option<Pending> {
    if pending == Pending::Assignment {
        return systemd::continues_assignment(line).then_some(pending);
    }
    let Pending::Block(least) = pending else { return None };
    (line.trim_ascii().is_empty() || skip(line, 0, shape::is_blank) >= least).then_some(pending)
}

/// Redacts the expected secret. Returns the offset to resume at.
pub(super) fn take(cut: &mut Cut<'_, '_>, pending: Pending) -> usize {
    let line = cut.line;
    let at = skip(line, 0, shape::is_blank);
    match pending {
        Pending::Block(least) => {
            let end = line.trim_ascii_end().len();
            if at < least || end <= at { 0 } else { cut.remove(at..end, Kind::Password) }
        }
        Pending::Assignment => systemd::further_line(cut).unwrap_or(0),
        Pending::Value => {
            let at = skip(line, at, |b| b == b'"' || b == b'\'');
            if !rest(line, at).starts_with(b"value") {
                return 0;
            }
            shape::value_of(line, &(at..at + 5))
                .and_then(|place| secrets::redact_value(cut, place, Kind::Password))
                .unwrap_or(0)
        }
        Pending::Argument(kind) => {
            let at = if rest(line, at).starts_with(b"- ") {
                skip(line, at + 2, shape::is_blank)
            } else {
                at
            };
            if let Some((quote, from)) = shape::quote_at(line, at) {
                let (end, next) = shape::quoted(line, quote, from);
                cut.remove(from..end, kind);
                return next;
            }
            if rest(line, at).starts_with(b"--") {
                return 0;
            }
            let end = line.trim_ascii_end().len();
            if end <= at {
                return 0;
            }
            cut.remove(at..end, kind)
        }
    }
}

/// Strips the whitespace, commas, quotes and backslashes that end a list item.
fn trim_end(text: &[u8]) -> &[u8] {
    let trailing = |b: &u8| b.is_ascii_whitespace() || matches!(b, b',' | b'"' | b'\'' | b'\\');
    let length = text.iter().rev().take_while(|b| trailing(b)).count();
    part(text, 0..text.len() - length)
}
