//! Detects tokens and hashes by their format.

use super::der::decoded;

/// Returns the number of consecutive token characters starting at `from`.
pub(super) fn token_len(line: &[u8], from: usize) -> usize {
    let is_of_token =
        |b: &u8| b.is_ascii_alphanumeric() || matches!(b, b'-' | b'_' | b'/' | b'+' | b'=' | b'.');
    line.get(from..).unwrap_or_default().iter().take(512).take_while(|b| is_of_token(b)).count()
}

/// Whether `word` occurs at `at` with exactly this case.
pub(super) fn matches_case(line: &[u8], at: usize, word: &[u8]) -> bool {
    line.get(at..).is_some_and(|rest| rest.starts_with(word))
}

/// Whether a letter or digit precedes `at`.
fn is_inside_word(line: &[u8], at: usize) -> bool {
    at.checked_sub(1).and_then(|at| line.get(at)).is_some_and(u8::is_ascii_alphanumeric)
}

/// Whether at least `min_len` token characters, including a digit or a capital, follow a service's
/// prefix.
pub(super) fn is_token(line: &[u8], at: usize, end: usize, min_len: usize) -> bool {
    let text = line.get(end..end + token_len(line, end)).unwrap_or_default();
    text.len() >= min_len
        && !is_inside_word(line, at)
        && text.iter().any(|b| b.is_ascii_digit() || b.is_ascii_uppercase())
}

/// Whether exactly `count` capitals and digits follow the trigger.
pub(super) fn is_capitals(line: &[u8], at: usize, end: usize, count: usize) -> bool {
    let run = line
        .get(end..)
        .unwrap_or_default()
        .iter()
        .take_while(|b| b.is_ascii_uppercase() || b.is_ascii_digit())
        .count();
    run == count
        && !is_inside_word(line, at)
        && !line.get(end + run).is_some_and(u8::is_ascii_alphanumeric)
}

/// Matches `eyJ…` with at least two parts, of which the first is JSON with an `alg` field.
pub(super) fn is_json_web_token(line: &[u8], at: usize, _: usize) -> bool {
    let word = line.get(at..at + token_len(line, at)).unwrap_or_default();
    let mut parts = word.split(|b| *b == b'.');
    let head: Vec<u8> = parts
        .next()
        .unwrap_or_default()
        .iter()
        .map(|b| {
            if *b == b'-' {
                b'+'
            } else if *b == b'_' {
                b'/'
            } else {
                *b
            }
        })
        .collect();
    let body = parts.next().map_or(0, <[u8]>::len);
    let json = decoded(&head);
    json.starts_with(b"{\"") && memchr::memmem::find(&json, b"\"alg\"").is_some() && body >= 8
}

/// Matches a word of 40 characters after a secret's name. It must have mixed case and digits, which
/// excludes hexadecimal checksums.
pub(super) fn is_secret_key(line: &[u8], _: usize, end: usize) -> bool {
    let near = line.get(end..line.len().min(end + 64)).unwrap_or_default();
    near.split(|b| !b.is_ascii_alphanumeric() && !matches!(b, b'+' | b'/')).take(4).any(|word| {
        let has = |test: fn(&u8) -> bool| word.iter().any(test);
        word.len() == 40
            && has(u8::is_ascii_digit)
            && has(u8::is_ascii_uppercase)
            && has(u8::is_ascii_lowercase)
    })
}

/// Matches `K10`, a hash (normally 64 digits) and `::`, which precede the secret of a k3s token.
pub(super) fn is_k3s(line: &[u8], at: usize, end: usize) -> bool {
    let rest = line.get(end..).unwrap_or_default();
    let digits = rest.iter().take_while(|b| b.is_ascii_hexdigit()).count();
    digits >= 32
        && !is_inside_word(line, at)
        && rest.get(digits..).is_some_and(|rest| rest.starts_with(b"::"))
}

/// Matches a bootstrap token like `abcdef.0123456789abcdef` after its name, or etcd's simple token:
/// 16 letters, a dot and a number.
pub(super) fn is_bootstrap(line: &[u8], _: usize, end: usize) -> bool {
    let near = line.get(end..line.len().min(end + 96)).unwrap_or_default();
    near.split(|b| !b.is_ascii_alphanumeric() && *b != b'.').any(|word| {
        let word = word.strip_suffix(b".").unwrap_or(word);
        let Some(point) = memchr::memchr(b'.', word) else { return false };
        let (left, right) =
            (word.get(..point).unwrap_or_default(), word.get(point + 1..).unwrap_or_default());
        let is_low =
            |text: &[u8]| text.iter().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit());
        let has_digit = |text: &[u8]| text.iter().any(u8::is_ascii_digit);
        let is_of_kube = left.len() == 6
            && right.len() == 16
            && is_low(left)
            && is_low(right)
            && has_digit(right);
        let is_simple = left.len() == 16
            && left.iter().all(u8::is_ascii_alphabetic)
            && left.iter().any(u8::is_ascii_uppercase)
            && !right.is_empty()
            && right.iter().all(u8::is_ascii_digit);
        is_of_kube || is_simple
    })
}

/// Matches `$2a$10$…` or `$6$salt$…` with at least 20 characters after the last `$`.
pub(super) fn is_hash(line: &[u8], at: usize, _: usize) -> bool {
    let is_of_hash =
        |b: &u8| b.is_ascii_alphanumeric() || matches!(b, b'.' | b'/' | b'$' | b'=' | b',' | b'+');
    let word: Vec<u8> = line
        .get(at..)
        .unwrap_or_default()
        .iter()
        .take(256)
        .take_while(|b| is_of_hash(b))
        .copied()
        .collect();
    word.split(|b| *b == b'$').skip(2).last().is_some_and(|hash| hash.len() >= 20)
}
