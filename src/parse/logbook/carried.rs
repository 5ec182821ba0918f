//! Extracts the captured values of a line that its sighting records.

use std::{sync::LazyLock, time::Duration};

use memchr::memmem::Finder;

use crate::{
    catalog::{MessageId, messages::Measures, msg},
    parse::duration::go_duration,
};

/// The catalogue's capture names that affect a sighting: measurements, the fields of
/// [`NamedValues`], and those that distinguish sightings.
pub(in crate::parse) const SIGHTING_CAPTURES: &[&str] = &[
    "alarm",
    "comm",
    "count",
    "difference",
    "disk",
    "error",
    "got",
    "last",
    "late",
    "peer",
    "process",
    "remote",
    "result",
    "size",
    "term",
    "tocommit",
    "took",
    "type",
    "user",
    "want",
];

/// Messages whose slices record a value, with the capture that holds it.
const VALUE_CAPTURES: &[(MessageId, &str)] = &[
    (msg::ALARM_DISARMED, "alarm"),
    (msg::ALARM_RAISED, "alarm"),
    (msg::CORRUPT_ALARM_RAISED, "member"),
    (msg::MEMBER_ADDED, "member"),
    (msg::MEMBER_REMOVED, "member"),
    (msg::QUOTA_ALARM_RAISED, "member"),
    (msg::RAFT_BECAME_LEADER, "member"),
    (msg::RAFT_LEADER_CHANGED, "leader"),
    (msg::RAFT_LEADER_ELECTED, "leader"),
    (msg::RAFT_LEADER_LOST, "leader"),
    (msg::RAFT_TRANSFER_FINISHED, "transferee"),
    (msg::RAFT_TRANSFER_STARTED, "transferee"),
    (msg::SYSTEMD_MAIN_EXITED, "status"),
    (msg::SYSTEMD_MAIN_KILLED, "status"),
];

/// Returns the capture whose value the slices of a message record.
pub(super) fn value_capture(id: MessageId) -> Option<&'static str> {
    VALUE_CAPTURES.iter().find(|(known, _)| *known == id).map(|(_, capture)| *capture)
}

/// The numeric values of a line.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::parse) struct Amounts {
    /// A duration.
    pub took: Option<Duration>,
    /// Raft's term.
    pub term: Option<u64>,
    /// The number of keys in a response.
    pub keys: Option<u64>,
    /// The size of a response in bytes.
    pub bytes: Option<u64>,
}

impl Amounts {
    /// Parses the captured measurements.
    pub(super) fn parse(measures: &Measures<'_>) -> Self {
        let (keys, bytes) = response_size(measures);
        let term = measures.term.and_then(|term| term.parse().ok());
        Self { took: measures.took.and_then(go_duration), term, keys, bytes }
    }
}

/// The text values of a line: IDs, indices, remote, user and error.
#[derive(Debug, Default)]
pub(in crate::parse) struct NamedValues<'h> {
    pub want: Option<&'h str>,
    pub got: Option<&'h str>,
    pub tocommit: Option<&'h str>,
    pub last: Option<&'h str>,
    pub kind: Option<&'h str>,
    pub remote: Option<&'h str>,
    pub user: Option<&'h str>,
    pub error: Option<&'h str>,
    pub disk: Option<&'h str>,
    /// The kernel's name for the program that met an error.
    pub comm: Option<&'h str>,
}

/// Returns the keys and bytes of a response, from `range_response_count:500 size:1048576` or from
/// separate fields.
fn response_size(measures: &Measures<'_>) -> (Option<u64>, Option<u64>) {
    let in_result = measures.result.map(parse_result_size).unwrap_or_default();
    let field = |text: Option<&str>| text.and_then(|text| text.parse().ok());
    (in_result.0.or_else(|| field(measures.count)), in_result.1.or_else(|| field(measures.size)))
}

impl<'h> NamedValues<'h> {
    /// Picks the values from all captures of a line.
    pub(in crate::parse) fn from_captures(
        captures: impl Iterator<Item = (&'static str, &'h str)>,
    ) -> Self {
        let mut named = Self::default();
        for (name, text) in captures {
            if let Some(place) = named.field_mut(name) {
                place.get_or_insert(text);
            }
        }
        named
    }

    fn field_mut(&mut self, name: &str) -> Option<&mut Option<&'h str>> {
        Some(match name.as_bytes() {
            b"want" => &mut self.want,
            b"got" => &mut self.got,
            b"tocommit" => &mut self.tocommit,
            b"last" => &mut self.last,
            b"type" => &mut self.kind,
            b"remote" => &mut self.remote,
            b"user" => &mut self.user,
            b"error" => &mut self.error,
            b"disk" => &mut self.disk,
            b"comm" => &mut self.comm,
            _ => return None,
        })
    }
}

/// Parses keys and bytes from a `result` capture.
fn parse_result_size(result: &str) -> (Option<u64>, Option<u64>) {
    const COUNT: &str = "range_response_count:";
    const SIZE: &str = "size:";
    static COUNTS: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new(COUNT));
    static SIZES: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new(SIZE));
    let value_after = |words: &Finder<'_>| {
        let at = words.find(result.as_bytes())?;
        result.get(at + words.needle().len()..)
    };
    let (keys, rest) = match result.strip_prefix(COUNT).or_else(|| value_after(&COUNTS)) {
        Some(counted) => number(counted),
        None => (None, ""),
    };
    // The size usually follows the count directly.
    let sized = rest
        .strip_prefix(" size:")
        .filter(|_| result.starts_with(COUNT))
        .or_else(|| value_after(&SIZES));
    (keys, sized.and_then(|sized| number(sized).0))
}

/// Parses the leading number and returns it with the rest.
fn number(text: &str) -> (Option<u64>, &str) {
    /// A number with fewer digits cannot overflow.
    const SHORT: usize = 19;
    let (mut number, mut digits) = (0_u64, 0);
    for digit in text.bytes().take(SHORT).take_while(u8::is_ascii_digit) {
        (number, digits) = (number * 10 + u64::from(digit - b'0'), digits + 1);
    }
    if digits == SHORT {
        digits = text.bytes().take_while(u8::is_ascii_digit).count();
    }
    let (digits, rest) = text.split_at_checked(digits).unwrap_or_default();
    (
        if digits.len() < SHORT && !digits.is_empty() { Some(number) } else { digits.parse().ok() },
        rest,
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::catalog::messages::{self, MeasureIndexes, NAMING};

    #[test]
    fn sizes_of_answers_are_read_in_both_forms() {
        let size =
            |result: &str| response_size(&Measures { result: Some(result), ..Measures::default() });
        for (result, expected) in [
            ("range_response_count:500 size:1048576", (Some(500), Some(1_048_576))),
            ("range_response_count:0 size:7", (Some(0), Some(7))),
            (
                "range_response_count:18446744073709551615 size:9999999999999999999",
                (Some(u64::MAX), Some(9_999_999_999_999_999_999)),
            ),
            ("range_response_count:18446744073709551616 size:1", (None, Some(1))),
            ("size:18", (None, Some(18))),
            ("responses:<response_put:<> > size:14", (None, Some(14))),
            ("range_response_count: size:", (None, None)),
            ("error:etcdserver: mvcc: required revision has been compacted", (None, None)),
        ] {
            assert_eq!(size(result), expected, "{result}");
        }
    }

    #[test]
    fn every_recorded_capture_is_listed() {
        let is_named = |name: &str| NamedValues::default().field_mut(name).is_some();
        let is_measured = |name: &str| {
            let measures = MeasureIndexes::from_names(&[name]).extract(|_| Some("7"));
            [measures.took, measures.term, measures.result, measures.count, measures.size]
                .iter()
                .any(Option::is_some)
        };
        let is_carried = |name: &str| is_measured(name) || is_named(name);
        let mut seen = 0;
        for wording in messages::all().flat_map(|message| message.wordings) {
            let holes = wording
                .text
                .split('{')
                .skip(1)
                .filter_map(|hole| hole.split_once('}'))
                .map(|(name, _)| name);
            for name in holes.chain(wording.fields.iter().map(|(name, _)| *name)) {
                assert!(
                    !is_carried(name) || SIGHTING_CAPTURES.contains(&name),
                    "{name} is carried, and would be left out"
                );
                assert_eq!(is_named(name), NAMING.contains(&name), "{name}");
                seen += u32::from(is_carried(name));
            }
        }
        assert!(seen > 100, "{seen}");
    }
}
