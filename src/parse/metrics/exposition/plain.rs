//! A fast path for Prometheus exposition lines exactly as etcd writes them. One `/metrics` response
//! has one or two thousand such lines, and no other parser needs them. After one such line has gone
//! through all parsers, the following ones can be handled by this module alone.

use std::fmt;

use super::{
    INSTANCE_LABELS, Labels, MAX_LABELS, TYPES, decimal_length, is_known, is_valid_value,
    label_name, number, parse_number,
};
use crate::sort::StableSort;

/// A line that is unambiguously part of an exposition.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(in crate::parse) enum Plain<'a> {
    /// `# HELP` or `# TYPE`.
    Comment,
    /// A sample.
    Sample(Sample<'a>),
}

/// A sample that borrows from its line.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(in crate::parse) struct Sample<'a> {
    /// The metric's name.
    pub(in crate::parse) name: &'a str,
    labels: &'a str,
    value: &'a str,
}

impl<'a> Sample<'a> {
    /// Joins a plain name with labels and a value, if the value is valid for the name.
    #[inline]
    pub(in crate::parse) fn new(head: &'a str, name_length: usize, value: &'a str) -> Option<Self> {
        let (name, labels) = head.split_at_checked(name_length)?;
        let labels = labels.get(1..labels.len().saturating_sub(1)).unwrap_or_default();
        is_value(name, value).then_some(Self { name, labels, value })
    }

    /// Returns the labels, sorted.
    pub(in crate::parse) fn labels(&self) -> Labels {
        let count = self.labels.bytes().filter(|byte| *byte == b'=').count();
        let (mut labels, mut rest) = (Labels::with_capacity(count), self.labels);
        let mut next = |delimiter: u8, skip_len: usize| {
            let end = rest.bytes().position(|byte| byte == delimiter)?;
            let (word, behind) = rest.split_at_checked(end)?;
            rest = behind.get(skip_len.min(behind.len())..)?;
            Some(word)
        };
        // `name="value",`
        while let Some((name, value)) = next(b'=', 2).and_then(|name| Some((name, next(b'"', 2)?)))
        {
            labels.push((label_name(name), value.into()));
        }
        labels.stable_sort();
        labels
    }

    /// Parses the value.
    pub(in crate::parse) fn value(&self) -> Option<f64> {
        // Most of etcd's samples are zero.
        if self.value == "0" { Some(0.0) } else { parse_number(self.value) }
    }
}

/// The previous sample, which usually shares most of its text with the next one.
#[derive(Clone, Default)]
pub(in crate::parse) struct PreviousSample {
    /// The sample's name and labels.
    head: String,
    name_length: usize,
    /// The start and end offset of each label value, and whether it must be a number.
    values: Vec<(usize, usize, bool)>,
}

impl PreviousSample {
    /// Clears the sample, so that the next one is parsed from scratch.
    pub(in crate::parse) fn clear(&mut self) {
        self.head.clear();
    }

    /// Whether a name with labels differs from the previous one only in label values. If so, it
    /// becomes the previous one.
    fn advance_if_same_shape(&mut self, head: &str) -> bool {
        let (next, last) = (head.as_bytes(), self.head.as_bytes());
        if last.is_empty() {
            return false;
        }
        // The offsets up to which the new and the previous text have been compared.
        let (mut at, mut previous_at) = (0, 0);
        let mut values = self.values.iter_mut();
        loop {
            let (Some(rest), Some(before)) = (next.get(at..), last.get(previous_at..)) else {
                return false;
            };
            let same = common_prefix_len(rest, before);
            let is_done = same == rest.len() && same == before.len();
            let moved = |place: usize| (place + at).checked_sub(previous_at);
            let value = loop {
                let Some((from, to, must_be_number)) = values.next() else { break None };
                let (Some(begin), Some(end)) = (moved(*from), moved(*to)) else { return false };
                if is_done || *to < previous_at + same {
                    (*from, *to) = (begin, end);
                    continue;
                }
                break (*from <= previous_at + same).then_some((from, to, *must_be_number, begin));
            };
            if is_done {
                head.clone_into(&mut self.head);
                return true;
            }
            // The new value ends at the first character that is not allowed in a value.
            let Some((from, to, must_be_number, begin)) = value else { return false };
            let Some(length) = rest.iter().skip(same).position(|b| !is_value_byte(*b)) else {
                return false;
            };
            let end = at + same + length;
            let ends_at_quote = next.get(end) == Some(&b'"');
            if !ends_at_quote || must_be_number && !head.get(begin..end).is_some_and(is_number) {
                return false;
            }
            (at, previous_at) = (end, *to);
            (*from, *to) = (begin, end);
        }
    }

    /// Parses a name with labels. Returns `None` if they contain a character that another parser
    /// looks for.
    fn read(&mut self, head: &str) -> Option<()> {
        self.clear();
        self.values.clear();
        let (name, behind) = split_identifier(head)?;
        if !is_known(name) {
            return None;
        }
        if let Some(labels) = behind.strip_prefix('{') {
            self.labels(labels, name.len() + 1)?;
        } else if !behind.is_empty() {
            return None;
        }
        self.name_length = name.len();
        head.clone_into(&mut self.head);
        Some(())
    }

    /// Parses labels up to the closing brace. Their values must not contain characters that another
    /// parser looks for.
    fn labels(&mut self, mut text: &str, mut at: usize) -> Option<()> {
        for _ in 0..MAX_LABELS {
            let (name, behind) = split_identifier(text)?;
            let from_value = behind.strip_prefix("=\"")?;
            let end = from_value.bytes().position(|b| !is_value_byte(b))?;
            let (value, behind) = from_value.split_at_checked(end)?;
            // An instance label means that the text may contain several members.
            if INSTANCE_LABELS.contains(&name) {
                return None;
            }
            let must_be_number = matches!(name, "le" | "quantile");
            if must_be_number && !is_number(value) {
                return None;
            }
            let from = at + name.len() + 2;
            self.values.push((from, from + value.len(), must_be_number));
            match behind.strip_prefix('"')?.split_at_checked(1)? {
                ("}", rest) => return rest.is_empty().then_some(()),
                (",", rest) => text = rest,
                _ => return None,
            }
            at = from + value.len() + 2;
        }
        None
    }
}

/// Omits the contents, which are not part of the parsed data.
impl fmt::Debug for PreviousSample {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("PreviousSample")
    }
}

/// Returns the length of the common prefix of two texts, in bytes.
fn common_prefix_len(one: &[u8], other: &[u8]) -> usize {
    let ((a, _), (b, _)) = (one.as_chunks::<8>(), other.as_chunks::<8>());
    let mut whole = 0;
    for (a, b) in a.iter().zip(b) {
        let difference = u64::from_le_bytes(*a) ^ u64::from_le_bytes(*b);
        if difference != 0 {
            return whole + difference.trailing_zeros() as usize / 8;
        }
        whole += 8;
    }
    whole + one.iter().skip(whole).zip(other.iter().skip(whole)).take_while(|(a, b)| a == b).count()
}

/// Parses a line, skipping the parts that it shares with the previous sample. Also returns whether
/// both have the same name. Returns `None` if the line contains anything that etcd would not write
/// or that another parser looks for.
pub(in crate::parse) fn plain<'a>(
    text: &'a str,
    before: &mut PreviousSample,
) -> Option<(Plain<'a>, bool)> {
    if let Some(comment) = text.strip_prefix("# ") {
        return is_comment(comment).then_some((Plain::Comment, false));
    }
    let (head, value) = split_value(text)?;
    let is_same = before.advance_if_same_shape(head);
    if !is_same {
        before.read(head)?;
    }
    let Some(sample) = Sample::new(head, before.name_length, value) else {
        before.clear();
        return None;
    };
    Some((Plain::Sample(sample), is_same))
}

/// Splits a sample into its name with labels, and its value.
#[inline]
pub(in crate::parse) fn split_value(text: &str) -> Option<(&str, &str)> {
    let (head, value) = text.split_at_checked(text.bytes().rposition(|byte| byte == b' ')?)?;
    Some((head, value.get(1..)?))
}

/// For each byte: whether it is allowed in an identifier, and whether it is allowed in a label
/// value because no other parser looks for it.
#[expect(
    clippy::indexing_slicing,
    reason = "the table is made while the program is built, where an index beyond it is an error"
)]
static BYTE_CLASSES: [(bool, bool); 256] = {
    let mut classes = [(false, false); 256];
    let mut byte = 0_u8;
    while byte < 128 {
        let is_letter = byte.is_ascii_alphanumeric() || byte == b'_';
        classes[byte as usize] =
            (is_letter, is_letter || matches!(byte, b'.' | b':' | b'/' | b'+' | b'-'));
        byte += 1;
    }
    classes
};

fn is_identifier_byte(byte: u8) -> bool {
    BYTE_CLASSES.get(usize::from(byte)).is_some_and(|(in_identifier, _)| *in_identifier)
}

fn is_value_byte(byte: u8) -> bool {
    BYTE_CLASSES.get(usize::from(byte)).is_some_and(|(_, in_value)| *in_value)
}

fn is_comment(comment: &str) -> bool {
    let Some((word, Some((name, rest)))) =
        comment.split_at_checked("HELP ".len()).map(|(word, rest)| (word, split_identifier(rest)))
    else {
        return false;
    };
    let Some(description) = rest.strip_prefix(' ').filter(|_| is_known(name)) else { return false };
    match word {
        // `Failed to get leader: ` is excluded because it is the only etcdctl message that
        // is recognised anywhere in a line.
        "HELP " => {
            !description.ends_with(' ')
                && description.bytes().all(is_help_text_byte)
                && !description.contains("Failed to get leader: ")
        }
        "TYPE " => TYPES.contains(&description),
        _ => false,
    }
}

fn is_help_text_byte(byte: u8) -> bool {
    is_value_byte(byte) || matches!(byte, b' ' | b',' | b'(' | b')' | b'\'')
}

/// Whether a text is one number. Most bounds are never used, so they are not converted.
fn is_number(text: &str) -> bool {
    decimal_length(text) == Some(text.len()) || parse_number(text).is_some()
}

/// Whether a text is a single value that is valid for the metric's name.
fn is_value(name: &str, text: &str) -> bool {
    let is_count = text.bytes().all(|b| b.is_ascii_digit())
        && (text.len() == 1 || text.len() > 1 && !text.starts_with('0'));
    is_count
        || number(text)
            .is_some_and(|(value, behind)| behind.is_empty() && is_valid_value(name, value))
}

fn split_identifier(text: &str) -> Option<(&str, &str)> {
    let end = text.bytes().position(|b| !is_identifier_byte(b)).unwrap_or(text.len());
    text.split_at_checked(end)
        .filter(|_| end > 0 && !text.starts_with(|first: char| first.is_ascii_digit()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parse::metrics::exposition::{Parsed, read};

    fn alone(text: &str) -> Option<Plain<'_>> {
        plain(text, &mut PreviousSample::default()).map(|(plain, _)| plain)
    }

    #[test]
    fn the_previous_sample_does_not_change_the_result() {
        const SAMPLES: &[&str] = &[
            "etcd_x_bucket{le=\"0.001\"} 3",
            "etcd_x_bucket{le=\"0.002\"} 3",
            "etcd_x_bucket{le=\"0.0016\"} 12",
            "etcd_x_bucket{le=\"+Inf\"} 12",
            "etcd_x_bucket{le=\"x\"} 12",
            "etcd_x_bucket{le=\"\"} 12",
            "etcd_x_sum 0.5",
            "etcd_x_count 12",
            "grpc_x{grpc_code=\"OK\",grpc_method=\"Put\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} 0",
            "grpc_x{grpc_code=\"OK\",grpc_method=\"Range\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} 0",
            "grpc_x{grpc_code=\"OK\",grpc_method=\"Range\",grpc_service=\"etcdserverpb.Watch\",grpc_type=\"bidi_stream\"} 0",
            "grpc_x{grpc_code=\"\",grpc_method=\"Range\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} 7",
            "grpc_x{grpc_code=\"OK\",grpc_method=\"Range\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} x",
            "grpc_x{grpc_code=\"OK\",grpc_method=\"Range\" ,grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} 0",
            "grpc_x{grpc_code=\"OK\",grpc_method=\"Ran\\ge\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} 0",
            "grpc_x{grpc_code=\"OK\",grpc_method=\"Ränge\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} 0",
            "grpc_x{grpc_code=\"OK\",grpc_method=\"Ra\",b=\"nge\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} 0",
            "grpc_x{grpc_code=\"OK\",grpc_method=\"Range\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"",
            "grpc_x{grpc_code=\"OK\"",
            "grpc_x{} 1",
            "grpc_x 1",
            "up{a=\"b\"} 1",
            "# TYPE etcd_x_sum gauge",
            " 7",
            "",
        ];
        for first in SAMPLES {
            for second in SAMPLES {
                for third in SAMPLES {
                    let mut before = PreviousSample::default();
                    let parsed = [first, second].map(|text| plain(text, &mut before).is_some());
                    let read = plain(third, &mut before);
                    let Some((plain, is_same)) = read else {
                        assert_eq!(alone(third), None, "{third} behind {first} and {second}");
                        continue;
                    };
                    assert_eq!(alone(third), Some(plain), "{third} behind {first} and {second}");
                    let name =
                        |text: &str| text.split(['{', ' ']).next().unwrap_or_default().to_owned();
                    let last = [(second, parsed[1]), (first, parsed[0])]
                        .into_iter()
                        .find(|(text, was_parsed)| *was_parsed && !text.starts_with('#'));
                    assert!(
                        !is_same || last.is_some_and(|(last, _)| name(last) == name(third)),
                        "{third} behind {first} and {second}"
                    );
                }
            }
        }
    }

    #[test]
    fn the_common_prefix_is_measured() {
        for (one, other, begin) in [
            ("", "", 0),
            ("a", "", 0),
            ("abc", "abd", 2),
            ("xbc", "abc", 0),
            ("abcdefgh", "abcdefgh", 8),
            ("abcdefghi", "abcdefgh", 8),
            ("abcdefghijkl", "abcdefghijkl", 12),
            ("0bcdefghijkl", "1bcdefghijkl", 0),
            ("abcdefghijk0", "abcdefghijk1", 11),
        ] {
            assert_eq!(common_prefix_len(one.as_bytes(), other.as_bytes()), begin, "{one} {other}");
        }
    }

    #[test]
    fn the_fast_path_agrees_with_the_full_parser_on_etcds_output() {
        for (text, name) in [
            (
                "# HELP etcd_server_has_leader Whether or not a leader exists. 1 is existence, 0 is not.",
                None,
            ),
            (
                "# HELP etcd_debugging_snap_save_total_duration_seconds The total latency: marshalling + saving.",
                None,
            ),
            ("# TYPE etcd_server_has_leader gauge", None),
            ("etcd_server_has_leader 1", Some("etcd_server_has_leader")),
            (
                "etcd_disk_wal_fsync_duration_seconds_bucket{le=\"0.001\"} 291808",
                Some("etcd_disk_wal_fsync_duration_seconds_bucket"),
            ),
            (
                "etcd_disk_wal_fsync_duration_seconds_bucket{le=\"+Inf\"} 0",
                Some("etcd_disk_wal_fsync_duration_seconds_bucket"),
            ),
            (
                "etcd_disk_wal_fsync_duration_seconds_sum 0.25",
                Some("etcd_disk_wal_fsync_duration_seconds_sum"),
            ),
            ("go_gc_duration_seconds{quantile=\"0.25\"} 2.5e-05", Some("go_gc_duration_seconds")),
            ("go_info{version=\"go1.23.7\"} 1", Some("go_info")),
            (
                "grpc_server_started_total{grpc_method=\"Watch\",grpc_service=\"etcdserverpb.Watch\"} 12",
                Some("grpc_server_started_total"),
            ),
            ("process_start_time_seconds 1.76e+09", Some("process_start_time_seconds")),
        ] {
            let read = read(text, true);
            match (alone(text).unwrap(), name) {
                (Plain::Comment, None) => {
                    assert_eq!(read, Parsed::Comment { repaired: false }, "{text}")
                }
                (Plain::Sample(sample), Some(name)) => {
                    let (labels, value) = (sample.labels(), sample.value().unwrap());
                    assert_eq!(
                        read,
                        Parsed::Sample { name, labels, value, at: None, repaired: false },
                        "{text}"
                    );
                }
                (plain, _) => panic!("{text}: {plain:?}"),
            }
        }
    }

    #[test]
    fn anything_else_is_left_to_the_full_parser() {
        for text in [
            "",
            "# etcd_server_has_leader",
            "# HELP etcd_server_has_leader Failed to get leader: no leader",
            "# HELP etcd_server_has_leader see {\"level\":\"warn\"}",
            "# HELP etcd_server_has_leader a | b",
            "# HELP up 1 if the target answers.",
            "# TYPE etcd_server_has_leader gaug",
            "# df",
            "up 1",
            "etcd_server_has_leader",
            "etcd_server_has_leader ",
            "etcd_server_has_leader  1",
            "etcd_server_has_leader 1 ",
            "etcd_server_has_leader 01",
            "etcd_server_has_leader 1 1700000000000",
            "etcd_server_has_leader{} 1",
            "etcd_disk_wal_fsync_duration_seconds_bucket{le=\"0.0.1\"} 5",
            "etcd_disk_wal_fsync_duration_seconds_bucket{le=\"0.1\"} 5.5",
            "etcd_disk_wal_fsync_duration_seconds_count -1",
            "etcd_x{a=\"$ df\"} 1",
            "etcd_x{a=\"b\"}1",
            "etcd_x{a=\"b",
            "etcd_x{0a=\"b\"} 1",
            "36etcd_server_has_leader 1",
            "etcd_server_has_leader 1\r",
        ] {
            assert_eq!(alone(text), None, "{text}");
        }
    }
}
