//! Reads the severity of a log line.

use super::{
    date_prefix::{starts_like, starts_with_klog_date},
    kind::HEADER_SEARCH_LEN,
};
use crate::haystack::Haystack;

/// The severity of a log line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Level {
    /// capnslog's T.
    Trace,
    /// Details for developers.
    Debug,
    /// Normal operation.
    Info,
    /// capnslog's N, between info and warning; zap has none.
    Notice,
    /// A warning.
    Warn,
    /// An error.
    Error,
    /// zap's panic in development builds.
    DPanic,
    /// capnslog's C: the process ends, by panic or by exit.
    Critical,
    /// The process ends with a Go panic.
    Panic,
    /// The process exits with 1.
    Fatal,
}

impl Level {
    pub(crate) fn from_capnslog(letter: &str) -> Option<Self> {
        match letter.as_bytes() {
            [letter] => capnslog_level(*letter),
            _ => None,
        }
    }

    /// Parses the name of a level as zap prints it, in any case.
    pub(crate) fn from_word(word: &str) -> Option<Self> {
        const WORDS: [(&str, Level); 8] = [
            ("info", Level::Info),
            ("warn", Level::Warn),
            ("error", Level::Error),
            ("debug", Level::Debug),
            ("fatal", Level::Fatal),
            ("panic", Level::Panic),
            ("dpanic", Level::DPanic),
            ("warning", Level::Warn),
        ];
        WORDS.iter().find(|(name, _)| word.eq_ignore_ascii_case(name)).map(|(_, level)| *level)
    }
}

/// Returns the level that a letter of capnslog stands for.
pub(crate) fn capnslog_level(letter: u8) -> Option<Level> {
    Some(match letter {
        b'C' => Level::Critical,
        b'E' => Level::Error,
        b'W' => Level::Warn,
        b'N' => Level::Notice,
        b'I' => Level::Info,
        b'D' => Level::Debug,
        b'T' => Level::Trace,
        _ => return None,
    })
}

/// Whether normalized text starts with an abbreviated level: `info:`, `warn[0003]`, `erro ==`.
pub(crate) fn starts_with_level(text: &[u8]) -> bool {
    const LEVELS: [&[u8]; 5] = [b"info", b"warn", b"debu", b"erro", b"fata"];
    let rest = text.get(4..).unwrap_or_default();
    LEVELS.iter().any(|level| text.starts_with(level))
        && ["]", ":", " ==", "[0"].iter().any(|pattern| starts_like(rest, pattern))
}

/// Whether a normalized line has the level error or worse, in any log format.
pub(crate) fn has_error_level<'l>(line: impl Into<Haystack<'l>>) -> bool {
    let line: Haystack<'l> = line.into();
    const MARKERS: [&str; 16] = [
        "\"level\":\"error\"",
        "\"level\":\"fatal\"",
        "\"level\":\"panic\"",
        "level=error",
        "level=fatal",
        "level=panic",
        " e | ",
        " c | ",
        "[error]",
        "[crit]",
        "[critical]",
        "[fatal]",
        "error:",
        "error |",
        "critical:",
        "fatal:",
    ];
    const PREFIXES: [&str; 3] = ["panic", "fatal", "error"];
    let is_klog = || {
        let colons = memchr::memchr_iter(b':', line.as_bytes());
        let starts = colons.filter_map(|colon| colon.checked_sub("e0828 09".len()));
        starts.take_while(|at| *at < HEADER_SEARCH_LEN).any(|at| {
            line.as_bytes().get(at..).is_some_and(|rest| {
                matches!(rest, [b'e' | b'f', ..]) && starts_with_klog_date(rest)
            })
        })
    };
    PREFIXES.iter().any(|word| line.starts_with(word)) || line.contains_any(&MARKERS) || is_klog()
}

/// Whether a normalized line has the level notice, info or debug, in any log format.
pub(crate) fn has_info_level<'l>(line: impl Into<Haystack<'l>>) -> bool {
    let line: Haystack<'l> = line.into();
    const MARKERS: [&str; 7] = [
        "\"level\":\"info\"",
        "\"level\":\"debug\"",
        "level=info",
        "level=debug",
        " i | ",
        " n | ",
        " d | ",
    ];
    let words = || line.split(|c: char| !c.is_ascii_alphanumeric()).take(24);
    let is_klog = |word: &str| word.len() == 5 && starts_like(word.as_bytes(), "i0000");
    // Splitting is slow, and a test without branches is vectorized.
    let may_be_klog = || {
        let pairs = line.as_bytes().iter().zip(line.as_bytes().get(1..).unwrap_or_default());
        pairs.fold(false, |any, (level, day)| any | ((*level == b'i') & day.is_ascii_digit()))
    };
    line.contains_any(&MARKERS)
        || (line.contains("info") || may_be_klog())
            && words().any(|word| word == "info" || is_klog(word))
}
