//! Notes what the headers and stack frames of a text show about the programs that wrote it.

use crate::{
    catalog::{has_etcd_format, has_raft_wording, mentions_etcd, names_etcd},
    haystack::Haystack,
    line::kind::is_prose,
};

/// The traces that the writers of a text left in it.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Writers {
    /// Whether a record or a stack frame is that of etcd's server.
    pub(crate) has_server: bool,
    /// Whether nothing ties some record or stack frame to etcd.
    pub(crate) has_stranger: bool,
    /// Whether a line has the request for a vote of etcd's raft library.
    pub(crate) has_vote: bool,
    begins_with_words: Option<bool>,
    ends_with_person: bool,
}

impl Writers {
    /// Takes in a normalized line.
    pub(super) fn line(&mut self, line: Haystack<'_>, is_log_record: bool) {
        const SERVER_FRAMES: [&str; 5] =
            ["/etcdmain", "/etcdserver.", "etcd/server/", "etcd/mvcc", "etcd/wal"];
        let is_record = is_log_record && !line.starts_with("goroutine") || begins_with_time(&line);
        // journalctl's remarks and explanations, and the heads of stack traces, read like sentences.
        const PRINTED: [&str; 6] =
            ["--", "░", "exception in ", "traceback ", "panic: ", "fatal error: "];
        let is_words = !is_record && !PRINTED.iter().any(|start| line.starts_with(start));
        self.begins_with_words.get_or_insert(is_words);
        self.ends_with_person = is_words && is_prose(&line) && is_personal(&line);
        self.has_vote = self.has_vote || line.contains("msgvote");
        self.has_server =
            self.has_server || has_etcd_format(line) || line.contains_any(&SERVER_FRAMES);
        let shows_writer =
            || if is_record { !is_record_of_etcd(line) } else { is_program_frame(line) };
        // Neither a host's name nor one of the old ports is enough.
        let is_tied = || names_etcd(line) && mentions_etcd(&line);
        self.has_stranger = self.has_stranger || shows_writer() && !is_tied();
    }

    /// Whether a person may have written before or after the records. Sentences between them are a
    /// program's own: MySQL explains its crashes in the first person.
    pub(crate) fn may_include_person(self) -> bool {
        !self.has_stranger || self.begins_with_words == Some(true) || self.ends_with_person
    }
}

/// Whether a sentence asks, is in the first person, or is in a language in which programs rarely log.
fn is_personal(line: &str) -> bool {
    let is_first_person = |word: &str| ["i", "we", "my", "our"].contains(&word);
    line.contains('?') || !line.is_ascii() || line.split([' ', '\'']).any(is_first_person)
}

/// Whether a time of day is among the first words, in a header of any format.
fn begins_with_time(line: &str) -> bool {
    const HEADER_BYTES: usize = 40;
    let is_time =
        |part: &[u8]| matches!(part, [b'0'..=b'9', b':', b'0'..=b'5', _, b':', b'0'..=b'5']);
    let mut header = line.as_bytes().windows(6).take(HEADER_BYTES);
    // A sentence has a time too, but begins with a word and no number.
    let has_number =
        line.split(' ').take(3).any(|word| word.contains(|c: char| c.is_ascii_digit()));
    has_number && header.any(is_time)
}

/// Whether a record has etcd's format, or is raft's under a header that etcd may print. etcd uses
/// neither klog nor logfmt, and has its own name in a journal.
fn is_record_of_etcd(line: Haystack<'_>) -> bool {
    let is_klog = || {
        line.split(' ')
            .any(|word| word.ends_with(']') && word.contains(".go:") && !word.starts_with('['))
    };
    let has_own_header = || !line.contains("level=") && !line.contains("]: ") && !is_klog();
    has_etcd_format(line) || has_raft_wording(line) && has_own_header()
}

/// Whether a line is a frame of a stack that shows its program, and not only a library of etcd.
fn is_program_frame(line: Haystack<'_>) -> bool {
    let is_library = || ["bolt", "raft", "/runtime/", "/log/"].iter().any(|it| line.contains(it));
    let is_of_go = line.contains(".go:") && line.contains(" +0x");
    let is_of_other_language =
        [".java:", ".scala:", ".py\", line "].iter().any(|it| line.contains(it));
    is_of_other_language || is_of_go && (line.contains("/vendor/") || !is_library())
}
