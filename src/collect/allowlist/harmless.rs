//! Tells the ordinary words, numbers and addresses in withheld settings from possible secrets.

use super::{is_name, words::is_variable};
use crate::redact::is_in_vocabulary;

/// The length of a port, and of names and quantities like `x509`, `node1` and `512Mi`.
const MAX_SHORT_BYTES: usize = 5;

/// The length from which a mix of digits and both cases in a path is taken for a token.
const MIN_RANDOM_BYTES: usize = 12;

/// The digits of the largest size that awk can divide exactly.
const MAX_SIZE_DIGITS: usize = 15;

fn is_of_piece(c: char) -> bool {
    c.is_ascii_alphanumeric() || !c.is_ascii()
}

/// Yields the runs of letters and digits in a text.
pub(super) fn pieces(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c| !is_of_piece(c)).filter(|piece| !piece.is_empty())
}

/// Whether a text is a flag, a reference to a variable, an address, or made of harmless pieces.
pub(super) fn is_harmless(text: &str) -> bool {
    let text = text.trim_end_matches(['!', '?']);
    let is_reference =
        text.strip_prefix('$').is_some_and(|it| is_variable(it.trim_matches(['{', '}'])));
    let is_ipv6 = text.matches(':').count() > 1
        && text.chars().all(|c| c.is_ascii_hexdigit() || ":[]".contains(c));
    // Other marks between ordinary pieces make a password, as in `Admin@123`.
    let is_joined = text.chars().all(|c| is_of_piece(c) || "-_./:=".contains(c));
    let is_ordinary = is_joined && pieces(text).all(is_harmless_piece);
    is_ordinary || is_reference || is_ipv6 || is_flag_name(text)
}

/// Whether a piece is a word that the analysis may look for, a round number, or short and regular.
pub(super) fn is_harmless_piece(piece: &str) -> bool {
    let is_short = piece.len() <= MAX_SHORT_BYTES && (is_quantity(piece) || is_numbered(piece));
    piece.len() == 1 || is_short || is_round(piece) || is_in_vocabulary(&piece.to_ascii_lowercase())
}

fn after_digits(text: &str) -> Option<&str> {
    Some(text.trim_start_matches(|c: char| c.is_ascii_digit())).filter(|it| it.len() < text.len())
}

fn is_quantity(piece: &str) -> bool {
    after_digits(piece).is_some_and(|unit| unit.chars().all(|c| c.is_ascii_alphabetic()))
}

fn is_numbered(piece: &str) -> bool {
    let end = after_digits(piece.trim_start_matches(|c: char| c.is_ascii_lowercase()));
    end.is_some_and(|end| end.len() <= 1 && end.chars().all(|c| c.is_ascii_lowercase()))
}

fn is_round(piece: &str) -> bool {
    let number = piece.parse::<u64>().ok().filter(|_| piece.len() <= MAX_SIZE_DIGITS);
    number.is_some_and(|number| number.is_multiple_of(1000) || number.is_multiple_of(1024))
}

/// Whether a piece mixes digits and both cases, as no ordinary name of a file does.
pub(super) fn is_random(piece: &str) -> bool {
    let kinds = [u8::is_ascii_digit, u8::is_ascii_lowercase, u8::is_ascii_uppercase];
    piece.len() >= MIN_RANDOM_BYTES && kinds.iter().all(|is| piece.as_bytes().iter().any(is))
}

/// Whether a word is a flag without a value. With one dash and no other, it may be `-pPASSWORD`.
pub(super) fn is_flag_name(word: &str) -> bool {
    let is_lower = word.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-');
    is_lower && word.strip_prefix('-').is_some_and(|name| name.contains('-'))
}

/// Whether a text is a name like `db-2.example.com:2379` or `unlock.service`.
pub(super) fn is_domain(text: &str) -> bool {
    let (name, port) = text.split_once(':').unwrap_or((text, "0"));
    let Some((start, end)) = name.rsplit_once('.') else { return false };
    let is_lower = is_name(start, ".-") && !start.contains(|c: char| c.is_ascii_uppercase());
    let is_ending = !end.is_empty() && end.chars().all(|c| c.is_ascii_lowercase());
    is_lower && is_ending && after_digits(port) == Some("")
}
