//! Replaces a key name with a pseudonym, keeping the prefix that is safe to show.

use std::{borrow::Cow, fmt::Write as _, ops::Range};

use sha2::{Digest as _, Sha256};

use super::{
    base64,
    cut::{Cut, Kind},
    shape::{byte, part, rest},
};

/// The key prefixes under which Kubernetes and OpenShift store their resources.
pub(super) const PREFIXES: [&str; 3] = ["/registry", "/kubernetes.io", "/openshift.io"];
/// The keys of etcd's health check and of kube-apiserver's compaction. They are not user data.
const SYSTEM_KEYS: [&str; 2] = ["health", "compact_rev_key"];
/// The number of hexadecimal digits in a pseudonym.
const DIGITS: usize = 10;

/// Returns the end of the pseudonym that starts at `at`, if there is one.
pub(super) fn pseudonym_end(line: &[u8], at: usize) -> Option<usize> {
    let end = at + DIGITS + "[key ]".len();
    is_pseudonym(part(line, at..end)).then_some(end)
}

/// Replaces the sensitive part of the key at `span` with a pseudonym.
pub(super) fn hide(cut: &mut Cut<'_, '_>, span: Range<usize>, salt: &[u8]) {
    let written = part(cut.line, span.clone());
    let decoded = base64::decode_printable(written);
    let name = decoded.as_deref().unwrap_or(written);
    let kept = visible_prefix_len(name);
    let hidden = rest(name, kept);
    if hidden.is_empty() || is_pseudonym(hidden) {
        return;
    }
    let mut replacement = part(name, 0..kept).to_vec();
    replacement.extend_from_slice(pseudonym(salt, name).as_bytes());
    cut.replace(span, &replacement, Kind::KeyName);
}

/// Returns the number of leading bytes of a key that are safe to show: up to the resource type, or
/// the whole key.
fn visible_prefix_len(name: &[u8]) -> usize {
    if without_nul(name).is_empty() || SYSTEM_KEYS.iter().any(|key| key.as_bytes() == name) {
        return name.len();
    }
    let Some((prefix, below)) = PREFIXES
        .iter()
        .find_map(|prefix| Some((prefix.len(), name.strip_prefix(prefix.as_bytes())?)))
    else {
        return 0;
    };
    if matches!(without_nul(below), b"" | b"/" | b"0") {
        return name.len();
    }
    if below.first() != Some(&b'/') {
        return 0;
    }
    let mut kept = prefix + 1;
    for _ in 0..2 {
        let segment = rest(name, kept);
        let length = memchr::memchr(b'/', segment).unwrap_or(segment.len());
        let is_last = length == segment.len();
        let word = part(segment, 0..length);
        if !is_resource(if is_last { without_nul(word) } else { word }) {
            return kept;
        }
        if is_last || without_nul(rest(segment, length + 1)).is_empty() {
            return name.len();
        }
        kept += length + 1;
        // An API group precedes its resource type: `/registry/cilium.io/ciliumendpoints/…`.
        if !word.contains(&b'.') {
            break;
        }
    }
    kept
}

/// Whether a word is a valid Kubernetes resource type or API group.
fn is_resource(word: &[u8]) -> bool {
    !word.is_empty()
        && word.iter().all(|b| {
            b.is_ascii_lowercase() || b.is_ascii_digit() || matches!(b, b'.' | b'-' | b'_')
        })
}

/// Strips trailing raw or escaped zero bytes, as found in the end key of a range request.
fn without_nul(mut name: &[u8]) -> &[u8] {
    loop {
        let cut = ["\0", "\\000", "\\x00", "\\u0000"]
            .iter()
            .find_map(|nul| name.strip_suffix(nul.as_bytes()));
        match cut {
            // A string within a string doubles the backslash.
            Some(left) => name = without_slashes(left),
            None => return name,
        }
    }
}

fn without_slashes(name: &[u8]) -> &[u8] {
    let slashes = name.iter().rev().take_while(|b| **b == b'\\').count();
    part(name, 0..name.len() - slashes)
}

fn is_pseudonym(text: &[u8]) -> bool {
    let digits = text.strip_prefix(b"[key ").and_then(|text| text.strip_suffix(b"]"));
    digits.is_some_and(|digits| {
        digits.len() == DIGITS && digits.iter().all(|b| matches!(b, b'0'..=b'9' | b'a'..=b'f'))
    })
}

/// Returns the pseudonym of a key. It does not depend on how deeply the key was escaped.
fn pseudonym(salt: &[u8], name: &[u8]) -> String {
    let digest = Sha256::new_with_prefix(salt).chain_update(unescaped(name)).finalize();
    let mut text = String::from("[key ");
    for byte in digest.iter().take(DIGITS / 2) {
        // Writing into a string cannot fail.
        let _ = write!(text, "{byte:02x}");
    }
    text.push(']');
    text
}

/// Removes the escapes of Go, protobuf text and JSON from a name.
fn unescaped(name: &[u8]) -> Cow<'_, [u8]> {
    let mut name = Cow::Borrowed(name);
    // Enough levels for protobuf text inside zap's JSON inside journald's JSON.
    for _ in 0..4 {
        if memchr::memchr(b'\\', &name).is_none() {
            break;
        }
        name = Cow::Owned(unescape_once(&name));
    }
    name
}

fn unescape_once(name: &[u8]) -> Vec<u8> {
    let mut out = Vec::with_capacity(name.len());
    let mut at = 0;
    while let Some(here) = byte(name, at) {
        at += 1;
        if here != b'\\' {
            out.push(here);
            continue;
        }
        let number = |from: usize, digits: usize, base: u32| {
            let text = std::str::from_utf8(part(name, from..from + digits)).ok()?;
            u32::from_str_radix(text, base).ok()
        };
        let escape_char = byte(name, at);
        let (value, length) = match escape_char {
            Some(b'x') => (number(at + 1, 2, 16), 3),
            Some(b'u') => (number(at + 1, 4, 16), 5),
            Some(b'0'..=b'7') => (number(at, 3, 8), 3),
            Some(b'n') => (Some(10), 1),
            Some(b't') => (Some(9), 1),
            Some(b'r') => (Some(13), 1),
            Some(other) => (Some(u32::from(other)), 1),
            None => (None, 0),
        };
        match value.map(|value| (u8::try_from(value), char::from_u32(value))) {
            Some((Ok(byte), _)) if byte < 128 || escape_char != Some(b'u') => out.push(byte),
            Some((_, Some(char))) => {
                out.extend_from_slice(char.encode_utf8(&mut [0; 4]).as_bytes())
            }
            _ => {
                out.push(here);
                continue;
            }
        }
        at += length;
    }
    out
}
