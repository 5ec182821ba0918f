//! Sorts the records of other programs into kinds, so that a long log need not be scanned line by
//! line. A record that mentions etcd, or shows a problem of the whole host, has no kind.

use super::{
    kubernetes::is_of_other_part,
    line_signs::ends_inside_quotes,
    programs::journal_program,
    subject::{fits_etcd, is_etcd_fatal_record, is_localhost_misresolved, is_own_vote},
};
use crate::{
    catalog::{Strength, TextId, WriterKind, has_etcd_format, is_about_etcd, mentions_etcd},
    heuristics::{Knowledge, Sifted},
    line::{
        date_prefix::{is_dated, starts_with_klog_date},
        journal_header::{LastHeader, Tagged, split_before},
        kind::{is_log_record, starts_with_uptime},
        level::has_error_level,
    },
};

/// The number of bytes that tell messages apart: the header of klog or logrus, and a few words.
const BEGINNING_BYTES: usize = 80;

/// The writer of a record, as far as its header shows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Author {
    /// A program that never passes on etcd's lines.
    Stranger,
    /// A program whose lines may stand between etcd's, in a format that etcd does not use.
    Neighbour,
    /// A program with etcd inside, in such a format. Any of its errors is a sign.
    Embedder,
    /// The header shows neither a name nor such a format.
    Unknown,
}

/// A line that another program may have written.
pub(super) struct Record<'a> {
    pub(super) author: Author,
    text: &'a str,
    program: &'a str,
    /// The line from the program's name on. Hosts have names like `etcd-1` whichever program logs.
    behind_host: &'a str,
    message: &'a str,
}

/// The properties on which the signs of a record depend.
pub(super) struct RecordKind {
    /// A hash of the program and of the patterns in the line.
    pub(super) key: u64,
    /// Whether the line may show a problem.
    pub(super) is_suspect: bool,
    /// Whether that problem may be counted as etcd's.
    pub(super) may_count: bool,
}

impl<'a> Record<'a> {
    /// Reads the header of a line. Returns `None` if it names a program that may print for etcd.
    pub(super) fn read(text: &'a str, last: &mut LastHeader) -> Option<Self> {
        let tagged = last.split(text).or_else(|| split_header(text, last));
        let Some(Tagged { behind_host, program, message }) = tagged else {
            let author = if starts_with_uptime(text) || text.starts_with("kern: ") {
                Author::Stranger
            } else if has_foreign_format(text) {
                Author::Neighbour
            } else {
                Author::Unknown
            };
            return Some(Self { author, text, program: "", behind_host: text, message: text });
        };
        let author = match WriterKind::of(program) {
            WriterKind::Other => Author::Stranger,
            WriterKind::Wrapper if has_foreign_format(message) => Author::Neighbour,
            WriterKind::Embedder if has_foreign_format(message) => Author::Embedder,
            _ => return None,
        };
        Some(Self { author, text, program, behind_host, message })
    }

    /// Returns the kind of the record, or `None` if it must be scanned.
    pub(super) fn kind(
        &self,
        knowledge: &Knowledge,
        is_text_of_etcd: bool,
        sifted: &mut Sifted,
    ) -> Option<RecordKind> {
        sifted.load(if is_text_of_etcd { self.behind_host } else { self.text });
        if self.author == Author::Unknown && !is_log_record(sifted.words.as_str()) {
            return None;
        }
        knowledge.sift(sifted);
        let (words, patterns) = (sifted.words.as_str(), &mut sifted.patterns);
        // The name of a program with etcd inside stands in each of its lines.
        let is_name = |at: usize| is_text_of_etcd && self.author == Author::Embedder && at == 0;
        let has_clue = sifted.last_clue.is_some_and(|at| !is_name(at));
        if has_clue && (!is_text_of_etcd && mentions_etcd(self.text) || self.concerns_etcd(words)) {
            return None;
        }
        if ends_inside_quotes(words) {
            patterns.extend(knowledge.truncated_matches(words));
        }
        let texts = || patterns.iter().filter_map(|at: &TextId| knowledge.text(*at));
        if texts().any(|text| knowledge.kind(text.sign).is_some_and(|kind| kind.is_host_wide)) {
            return None;
        }
        let is_suspect = texts().any(|text| text.degree < Strength::Harmless)
            || self.author == Author::Embedder && has_error_level(words);
        let parts = self.program.bytes().map(u16::from).chain(patterns.iter().copied());
        let mut key = parts.fold(self.author as u64 + 1, mix);
        let is_apart = || !texts().any(|text| text.is_of_embedder) && self.is_beside_etcd(words);
        let may_count = is_suspect && self.author != Author::Stranger && !is_apart();
        key = mix(key, u16::from(is_suspect));
        if may_count {
            let traits = [has_error_level(words), fits_etcd(words.into())];
            key = traits.into_iter().map(u16::from).fold(key, mix);
        }
        Some(RecordKind { key, is_suspect, may_count })
    }

    /// Whether k3s or a relative wrote the normalized record about a part other than etcd.
    fn is_beside_etcd(&self, words: &str) -> bool {
        self.author == Author::Embedder
            && is_about_etcd(self.program)
            && is_of_other_part(words.into())
    }

    /// Whether the searched part of the line includes its last `bytes` bytes.
    pub(super) fn covers(&self, bytes: usize) -> bool {
        self.behind_host.len() >= bytes
    }

    /// Extends a key by the first words of the message, without numbers and hexadecimal ids.
    pub(super) fn with_beginning(&self, key: u64) -> u64 {
        let bytes = self.message.bytes().take(BEGINNING_BYTES);
        bytes.filter(|byte| matches!(byte, b'g'..=b'z' | b'A'..=b'Z')).map(u16::from).fold(key, mix)
    }

    /// Whether the normalized record is about etcd, or has a sign that is not found by a pattern.
    fn concerns_etcd(&self, words: &str) -> bool {
        let behind_name = words.split_once(' ').filter(|_| self.author == Author::Embedder);
        let words = behind_name.map_or(words, |(_, message)| message);
        is_about_etcd(words) && !self.is_beside_etcd(words)
            || has_etcd_format(words)
            || is_etcd_fatal_record(words.into())
            || is_localhost_misresolved(words.into())
            || is_own_vote(words.into()).is_some()
    }
}

/// Splits a line of a journal, and remembers its header.
fn split_header<'a>(text: &'a str, last: &mut LastHeader) -> Option<Tagged<'a>> {
    let program = is_dated(text).then(|| journal_program(text))??;
    let (_, behind_host) = split_before(text, program)?;
    let (_, message) = behind_host.split_once(' ').unwrap_or_default();
    last.learn(text, program);
    Some(Tagged { behind_host, program, message })
}

/// Whether a message has the header of klog or logrus.
fn has_foreign_format(message: &str) -> bool {
    starts_with_klog_date(message.as_bytes()) || message.starts_with("time=")
}

/// A step of the FNV-1a hash.
#[inline]
fn mix(hash: u64, part: u16) -> u64 {
    (hash ^ u64::from(part)).wrapping_mul(0x0100_0000_01b3)
}
