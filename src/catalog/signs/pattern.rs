//! Patterns for texts that programs print: fixed pieces in order, separated by any text or by a
//! number within a limit.

use std::{borrow::Cow, collections::BTreeMap};

use super::{
    index::{FoundBy, Near, choose_words},
    normalize::normalize_line,
};
use crate::{
    catalog::{
        SignId,
        table::{self, Place, TableError},
    },
    haystack::Haystack,
};

/// How strongly a text on its own indicates its sign.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Strength {
    /// The text proves the sign.
    Proves,
    /// The text fits the sign, but has other causes too.
    Suggests,
    /// The text is a symptom that accompanies almost any problem.
    Weak,
    /// The text can be ignored.
    Harmless,
}

impl Strength {
    pub(crate) fn read(word: &str, place: Place<'_>) -> Result<Self, TableError> {
        Ok(match word {
            "proves" => Self::Proves,
            "suggests" => Self::Suggests,
            "points" => Self::Weak,
            "harmless" => Self::Harmless,
            _ => {
                return Err(place.mistake(format!(
                    "the degree is `{word}`, not proves, suggests, points or harmless"
                )));
            }
        })
    }
}

/// A bound on the number that must follow a piece.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Limit {
    pub(crate) is_above: bool,
    pub(crate) bound: f64,
}

#[derive(Clone, Debug)]
pub(crate) struct Piece {
    pub(crate) text: Cow<'static, str>,
    pub(crate) limit: Option<Limit>,
}

/// A pattern from a table. The built-in ones are constants.
#[derive(Clone, Debug)]
pub struct Text {
    /// The sign that the text indicates.
    pub sign: SignId,
    /// How strongly the text indicates the sign.
    pub degree: Strength,
    pub(crate) pieces: Cow<'static, [Piece]>,
    /// The index of the longest piece.
    pub(crate) longest: usize,
    /// The total length of all pieces in bytes.
    pub size: usize,
    /// Whether the result is the same for all lines that differ only in digits.
    pub is_fixed: bool,
    pub(crate) has_limit: bool,
    /// Whether a program with etcd inside prints the text about its data store.
    pub(crate) is_of_embedder: bool,
    /// The key word for the index. Absent if no word is sure to be delimited, as with numbers and
    /// Chinese.
    pub(crate) found_by: Option<FoundBy>,
}

/// A longest piece of this many bytes can match without the others, because lines get split.
const MIN_STANDALONE_PIECE_LEN: usize = 24;

/// Minimum length in bytes of an ASCII text.
const MIN_TEXT_LEN: usize = 5;

/// Reads a table of texts.
pub(crate) fn read(
    file: &str,
    table: &str,
    signs: &BTreeMap<&str, SignId>,
) -> Result<Vec<Text>, TableError> {
    let columns = table::columns(table);
    let mut texts = Vec::new();
    for row in table::rows(file, table, &columns) {
        let row = row?;
        texts.push(read_row(
            row.get("sign"),
            row.get("degree"),
            row.get("program"),
            row.get("text"),
            signs,
            row.place,
        )?);
    }
    choose_words(&mut texts);
    Ok(texts)
}

/// Reads the cells of one row. The caller chooses the words by which the texts are found.
pub(crate) fn read_row(
    sign: &str,
    degree: &str,
    program: &str,
    text: &str,
    signs: &BTreeMap<&str, SignId>,
    place: Place<'_>,
) -> Result<Text, TableError> {
    let sign =
        *signs.get(sign).ok_or_else(|| place.mistake(format!("no sign is called `{sign}`")))?;
    let program = program.to_ascii_lowercase();
    let is_of_embedder = ["k3s", "rke2", "k0s"].iter().any(|name| program.contains(name));
    Ok(Text { is_of_embedder, ..Text::read(sign, Strength::read(degree, place)?, text, place)? })
}

impl Text {
    /// Parses a pattern. Its key word is chosen later.
    pub(crate) fn read(
        sign: SignId,
        degree: Strength,
        template: &str,
        place: Place<'_>,
    ) -> Result<Self, TableError> {
        let mut pieces = Vec::new();
        let mut rest = template;
        while let Some((fixed, gap, behind)) = gap(rest) {
            let limit = match gap.as_bytes().first() {
                None => None,
                Some(sign) => {
                    let words = gap.get(1..).unwrap_or_default();
                    let bound = if words.is_empty() { Some(-1.0) } else { leading_number(words) };
                    let bound = bound.ok_or_else(|| {
                        place.mistake(format!("`{{{gap}}}` has no figure that can be read"))
                    })?;
                    Some(Limit { is_above: *sign == b'>', bound })
                }
            };
            pieces.push(Piece { text: normalize_line(fixed).into(), limit });
            rest = behind;
        }
        pieces.push(Piece { text: normalize_line(rest).into(), limit: None });
        let longest = (0..pieces.len())
            .max_by_key(|at| (pieces.get(*at).map(|piece| piece.text.len()), usize::MAX - at));
        let size = pieces.iter().map(|piece| piece.text.len()).sum();
        let has_limit = pieces.iter().any(|piece| piece.limit.is_some());
        let is_fixed = !has_limit && !pieces.iter().any(|piece| has_number(&piece.text));
        let (pieces, longest) = (pieces.into(), longest.unwrap_or(0));
        let text = Self {
            sign,
            degree,
            pieces,
            longest,
            size,
            is_fixed,
            has_limit,
            is_of_embedder: false,
            found_by: None,
        };
        if size < MIN_TEXT_LEN && text.key().is_ascii() {
            return Err(place.mistake("the text is too short to show anything"));
        }
        Ok(text)
    }

    /// Returns the longest piece.
    pub fn key(&self) -> &str {
        self.pieces.get(self.longest).map_or("", |piece| &piece.text)
    }

    /// Whether matching depends on the value of a number.
    pub fn has_limit(&self) -> bool {
        self.has_limit
    }

    /// Returns the fixed pieces in order.
    pub(crate) fn pieces(&self) -> impl Iterator<Item = &str> {
        self.pieces.iter().map(|piece| &*piece.text)
    }

    /// Whether the pattern matches a normalized line, with its longest piece at `near`.
    pub(crate) fn is_match<'l>(&self, line: impl Into<Haystack<'l>>, near: Near) -> bool {
        let line: Haystack<'l> = line.into();
        let key = self.key();
        let has_key = match near {
            Near::At(begin) => line.has_at(begin, key),
            Near::Anywhere => line.contains(key),
        };
        has_key && self.matches_around_key(line)
    }

    /// Like [`Self::is_match`], for a line that is known to hold the longest piece.
    pub(crate) fn matches_around_key(&self, line: Haystack<'_>) -> bool {
        let key = self.key();
        if !self.has_limit && key.len() >= MIN_STANDALONE_PIECE_LEN.max(self.size * 7 / 10) {
            return true;
        }
        if self.is_plain() {
            return true;
        }
        if !self.pieces().all(|piece| std::ptr::eq(piece, key) || line.contains(piece)) {
            return false;
        }
        let mut rest = &*line;
        self.pieces.iter().all(|piece| {
            let Some(behind) = after_piece(line, rest, &piece.text) else { return false };
            rest = behind;
            let holds = |limit: Limit| {
                leading_number(rest.trim_start()).is_some_and(|value| {
                    if limit.is_above { value > limit.bound } else { value < limit.bound }
                })
            };
            piece.limit.is_none_or(holds)
        })
    }

    /// Whether the pattern is one piece, with no number at either end that would have to be whole.
    fn is_plain(&self) -> bool {
        self.is_fixed
            && self.pieces.len() == 1
            && !self.key().ends_with(|c: char| c.is_ascii_digit())
    }

    /// Whether the pattern could match a line that differs from `line` only in digits.
    pub(crate) fn could_match(&self, line: Haystack<'_>) -> bool {
        self.key().split(|c: char| c.is_ascii_digit()).all(|part| line.contains(part))
    }
}

/// Splits a template at its first placeholder into the text before, the placeholder's content, and
/// the text after.
fn gap(template: &str) -> Option<(&str, &str, &str)> {
    let mut from = 0;
    loop {
        let open = template.get(from..)?.find('{')? + from;
        let (inside, behind) = template.get(open + 1..)?.split_once('}')?;
        if inside.is_empty() || inside.starts_with(['<', '>']) && !inside.contains('{') {
            return Some((template.get(..open)?, inside, behind));
        }
        from = open + 1;
    }
}

/// Returns the text after `piece` in `rest`, which is the end of `line`. Numbers must match whole:
/// `404` does not match in the port 34042.
fn after_piece<'l>(line: Haystack<'_>, rest: &'l str, piece: &str) -> Option<&'l str> {
    /// Fewer trailing digits may be the start of a year.
    const MIN_WHOLE_NUMBER_DIGITS: usize = 3;
    let is_digit = |byte: Option<&u8>| byte.is_some_and(u8::is_ascii_digit);
    let begins = is_digit(piece.as_bytes().first());
    let ends =
        piece.bytes().rev().take_while(u8::is_ascii_digit).count() >= MIN_WHOLE_NUMBER_DIGITS;
    let is_whole = |at: &usize| {
        let before = at.checked_sub(1).and_then(|at| rest.as_bytes().get(at));
        !(begins && is_digit(before) || ends && is_digit(rest.as_bytes().get(at + piece.len())))
    };
    // The piece usually stands at the first place that the line's index allows.
    let earliest = line.earliest(piece)?.saturating_sub(line.len() - rest.len());
    let at = if Haystack::from(rest).has_at(earliest, piece) && is_whole(&earliest) {
        earliest
    } else {
        rest.match_indices(piece).map(|(at, _)| at).find(is_whole)?
    };
    rest.get(at + piece.len()..)
}

/// Whether a piece contains a number that is not part of a name like `v3`.
fn has_number(piece: &str) -> bool {
    let bytes = piece.as_bytes();
    (0..bytes.len()).any(|at| {
        let is_digit = bytes.get(at).is_some_and(u8::is_ascii_digit);
        is_digit
            && !at
                .checked_sub(1)
                .and_then(|before| bytes.get(before))
                .is_some_and(u8::is_ascii_alphanumeric)
    })
}

/// Parses the number or duration at the start of `text`. A duration is returned in seconds.
pub(crate) fn leading_number(text: &str) -> Option<f64> {
    const UNITS: [(&str, f64); 8] = [
        ("ns", 1e-9),
        ("µs", 1e-6),
        ("μs", 1e-6),
        ("us", 1e-6),
        ("ms", 1e-3),
        ("s", 1.0),
        ("m", 60.0),
        ("h", 3600.0),
    ];
    let mut total = None;
    let mut rest = text;
    // `1m2.5s` has two parts.
    for _ in 0..2 {
        let end = rest.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(rest.len());
        let Ok(number) = rest.get(..end)?.trim_end_matches('.').parse::<f64>() else { break };
        let after_number = rest.get(end..)?;
        let is_unit = |words: &&str| {
            let rest = UNITS.iter().find_map(|(unit, _)| words.strip_prefix(unit));
            rest.is_some_and(|rest| !rest.starts_with(|c: char| c.is_alphanumeric() || c == '/'))
        };
        // `5865472 ns`
        let unit_text = after_number.strip_prefix(' ').filter(is_unit).unwrap_or(after_number);
        let unit = UNITS.iter().find(|(unit, _)| unit_text.starts_with(unit));
        total = Some(total.unwrap_or(0.0) + number * unit.map_or(1.0, |(_, seconds)| *seconds));
        match unit {
            Some(("m", _)) => rest = unit_text.get(1..)?,
            _ => break,
        }
    }
    total
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(template: &str) -> Text {
        Text::read(0, Strength::Proves, template, Place { file: "texts", line: 2 }).unwrap()
    }

    #[test]
    fn a_number_does_not_match_inside_a_longer_number() {
        let refused = text("404{}/v3/");
        assert!(refused.is_match("404 not found: /v3/kv/range", Near::Anywhere));
        for port in [
            "accept tcp 127.0.0.1:34042: server/v3/embed",
            "accept tcp 127.0.0.1:40412: server/v3/embed",
        ] {
            assert!(!refused.is_match(port, Near::Anywhere), "{port}");
        }
        assert!(
            text("certificate is after 20")
                .is_match("certificate is after 2026-11-22", Near::Anywhere)
        );
    }

    #[test]
    fn pieces_must_be_in_order_and_numbers_within_their_limits() {
        let slow = text("took too long ({>1s}) to execute");
        assert!(
            slow.is_match("request took too long (1.5s) to execute", Near::Anywhere)
                && slow.is_match("took too long (1m3s) to execute", Near::Anywhere)
        );
        assert!(
            !slow.is_match("took too long (150ms) to execute", Near::Anywhere)
                && !slow.is_match("to execute took too long (2s)", Near::Anywhere)
        );
        let json = text("{\"health\":\"true\"} of {}");
        assert!(json.is_match("{\"health\":\"true\"} of a", Near::Anywhere));
        let two = text("one {} two");
        assert!(
            two.is_match("one x two", Near::Anywhere) && !two.is_match("two x one", Near::Anywhere)
        );
        assert!(!text("port 2379").is_fixed && text("etcd3 of v2").is_fixed && !slow.is_fixed);
    }

    #[test]
    fn a_time_has_one_or_two_parts() {
        assert_eq!(
            [leading_number("5865472 ns"), leading_number("4 members"), leading_number("7 ms, so")],
            [Some(5_865_472.0 * 1e-9), Some(4.0), Some(0.007)]
        );
        assert_eq!(
            [
                leading_number("1m30s"),
                leading_number("250ms)"),
                leading_number("4 left"),
                leading_number("x")
            ],
            [Some(90.0), Some(0.25), Some(4.0), None]
        );
    }
}
