//! Matches the dates of similar lines quickly: parses the part that changed since the last line and
//! compares the rest.

use crate::{
    catalog::messages::compare::strip_prefix,
    line::digits::leading_digits,
    parse::log::{When, read_date},
};

/// The layout of the dates at one position, and the minute of the last one.
#[derive(Debug)]
pub(super) struct Dates {
    /// The last date up to its seconds. A text with this prefix needs no further validation of it.
    minute: Box<[u8]>,
    /// The pattern for the next date in that minute; `None` until one has matched.
    next: Option<DatePattern>,
    /// The length of `minute` and its parsed value. Taken from a complete date, because a truncated
    /// one may lack its zone.
    when: Option<(usize, When)>,
    /// The decimal separator, if the seconds have a fraction.
    point: Option<u8>,
    /// The zone suffix.
    zone: Box<[u8]>,
}

/// The length up to the seconds, the decimal separator, and the zone.
pub(super) type Layout<'a> = (usize, Option<u8>, &'a [u8]);

impl Dates {
    /// Learns the layout of a date. Returns `None` if the seconds cannot be separated from the
    /// minute.
    pub(super) fn from_date(date: &str) -> Option<Self> {
        // `10:15:02`: the seconds follow the second colon; a zone may have a third.
        let (second, _) = date.match_indices(':').nth(1)?;
        let (minute, rest) = date.split_at_checked(second + 1)?;
        let (seconds, rest) = rest.split_at_checked(2)?;
        let point = rest.bytes().next().filter(|b| matches!(b, b'.' | b','));
        let fraction = rest.get(usize::from(point.is_some())..)?;
        let zone = fraction.trim_start_matches(|c: char| c.is_ascii_digit());
        let has_digits = zone.len() < fraction.len();
        let is_valid = seconds.bytes().all(|b| b.is_ascii_digit()) && has_digits == point.is_some();
        // The whole string must be the date.
        let when = read_date(date)
            .filter(|stamp| is_valid && stamp.as_read() == date)?
            .when()
            .round_down(MINUTE);
        let (minute, zone) = (minute.as_bytes(), zone.as_bytes());
        Some(Self {
            minute: minute.into(),
            next: None,
            when: Some((minute.len(), when)),
            point,
            zone: zone.into(),
        })
    }

    /// Returns the length of the leading date, if it has this layout.
    #[inline]
    pub(super) fn match_len(&mut self, text: &[u8]) -> Option<usize> {
        self.next.as_ref().and_then(|next| next.match_len(text)).or_else(|| self.read(text))
    }

    /// The slow path of [`Self::match_len`], for a date that differs from the last in more than its
    /// seconds.
    #[inline(never)]
    fn read(&mut self, text: &[u8]) -> Option<usize> {
        let seconds = strip_prefix(text, &self.minute).or_else(|| self.next_minute(text))?;
        let [b'0'..=b'5', b'0'..=b'9', rest @ ..] = seconds else { return None };
        let fraction = match (self.point, rest) {
            (Some(point), [first, fraction @ ..]) if *first == point => {
                1 + Some(leading_digits(fraction)).filter(|n| *n > 0)?
            }
            (Some(_), _) => return None,
            (None, _) => 0,
        };
        let length = text.len() - self.strip_zone(rest.get(fraction..)?)?.len();
        if self.when.is_none() {
            let date = text.get(..length).and_then(|date| std::str::from_utf8(date).ok());
            self.when = date
                .and_then(read_date)
                .map(|stamp| (self.minute.len(), stamp.when().round_down(MINUTE)));
        }
        self.next = DatePattern::from_text(text, self.minute.len(), fraction, length);
        Some(length)
    }

    /// Returns the text after the zone, or `None` if the date continues beyond this layout.
    fn strip_zone<'t>(&self, rest: &'t [u8]) -> Option<&'t [u8]> {
        let after = match (&*self.zone, rest) {
            ([], _) => rest,
            ([b'Z'], [b'Z', rest @ ..]) => rest,
            (zone, _) => strip_prefix(rest, zone)?,
        };
        let is_over = match after.first() {
            Some(b'.' | b',') => self.point.is_some(),
            Some(b'Z' | b'z' | b'+' | b'-' | b'0'..=b'9') => !self.zone.is_empty(),
            _ => true,
        };
        is_over.then_some(after)
    }

    /// Whether a text has this layout's separator between day and time. The date before another
    /// format may have a `T`.
    pub(super) fn may_begin(&self, text: &[u8]) -> bool {
        const SEPARATOR_OFFSET: usize = "2026-11-22".len();
        text.get(SEPARATOR_OFFSET) == self.minute.get(SEPARATOR_OFFSET)
    }

    /// Returns the length of a date up to its seconds, and the start of the last date's minute.
    pub(super) fn minute(&self) -> Option<(usize, When)> {
        self.when
    }

    /// Returns the length of these dates if it is fixed. A fraction may vary in length.
    pub(super) fn fixed_length(&self) -> Option<usize> {
        self.point.is_none().then_some(self.minute.len() + 2 + self.zone.len())
    }

    /// Returns the properties that distinguish one date layout from another.
    pub(super) fn layout(&self) -> Layout<'_> {
        (self.minute.len(), self.point, &self.zone)
    }

    /// Advances to the text's minute if it is in the same hour, which needs no date parsing.
    fn advance_within_hour(&mut self, text: &[u8]) -> Option<()> {
        let hour = self.minute.len().checked_sub(b"46:".len())?;
        let [tens @ b'0'..=b'5', ones @ b'0'..=b'9', b':', ..] =
            strip_prefix(text, self.minute.get(..hour)?)?
        else {
            return None;
        };
        let minute = u16::from((tens - b'0') * 10 + (ones - b'0'));
        self.when =
            self.when.map(|(length, when)| (length, when.round_down(HOUR).after(minute * 60, 0)));
        self.minute.get_mut(hour..hour + 2)?.copy_from_slice(&[*tens, *ones]);
        self.next = None;
        Some(())
    }

    /// Advances to the minute of the text's date, and returns the text from its seconds on.
    fn next_minute<'a>(&mut self, text: &'a [u8]) -> Option<&'a [u8]> {
        if self.advance_within_hour(text).is_some() {
            return text.get(self.minute.len()..);
        }
        let end = text.len().min(MAX_DATE_LEN);
        let head = text
            .get(..end)
            .and_then(|head| head.utf8_chunks().next())
            .map(|chunk| chunk.valid())?;
        let date = read_date(head)?.as_read();
        let (second, _) = date.match_indices(':').nth(1)?;
        if second + 1 != self.minute.len() {
            return None;
        }
        self.minute = date.as_bytes().get(..=second)?.into();
        (self.when, self.next) = (None, None);
        text.get(second + 1..)
    }
}

/// A byte pattern for equally long dates of one minute and the character after them. All bytes are
/// checked at once.
#[derive(Debug)]
struct DatePattern {
    /// The minimum of each byte.
    min: [u8; MAX_DATE_LEN],
    /// The allowed excess of each byte over its minimum.
    range: [u8; MAX_DATE_LEN],
    length: usize,
}

impl DatePattern {
    /// Builds the pattern for the leading date from the offset of its seconds, the length of its
    /// fraction with the separator, and its total length.
    fn from_text(text: &[u8], seconds: usize, fraction: usize, length: usize) -> Option<Self> {
        let (mut least, mut more) = (*text.first_chunk()?, [u8::MAX; MAX_DATE_LEN]);
        more.get_mut(..=length)?.fill(0);
        for at in [seconds, seconds + 1].into_iter().chain(seconds + 3..seconds + 2 + fraction) {
            (*least.get_mut(at)?, *more.get_mut(at)?) = (b'0', if at == seconds { 5 } else { 9 });
        }
        Some(Self { min: least, range: more, length })
    }

    /// Returns the length of the leading date, if it matches.
    #[inline]
    fn match_len(&self, text: &[u8]) -> Option<usize> {
        let bytes = text.first_chunk::<MAX_DATE_LEN>()?.iter().zip(&self.min).zip(&self.range);
        let beyond = bytes.fold(0, |beyond, ((byte, least), more)| {
            beyond | byte.wrapping_sub(*least).saturating_sub(*more)
        });
        (beyond == 0).then_some(self.length)
    }
}

const MINUTE: i64 = 60;
const HOUR: i64 = 3600;

/// Longer than any date.
const MAX_DATE_LEN: usize = 48;
