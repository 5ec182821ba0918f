//! Hashes the distinguishing bytes of a record to the bucket that stores its shape.

use crate::catalog::messages::compare::strip_prefix;

/// The number of buckets.
pub(super) const BUCKETS: usize = 256;

/// Selects the bytes after the date that distinguish the shapes of a format.
#[derive(Clone, Copy, Debug)]
pub(super) enum HashKey {
    /// The end of zap's caller with its line number: `","caller":"etcdserver/util.go:170"`. All
    /// raft lines share one caller, so their message is used instead.
    Caller,
    /// The caller inside Docker's string: `\",\"caller\":\"etcdserver/util.go:170\"`.
    CallerInDocker,
    /// The first words of a capnslog line, ignoring digits: ` W | etcdserver: read-only range`.
    AfterLevel,
    /// The words after the member ID in raft's own format, ignoring digits:
    /// ` INFO: 8e9e05c52164694d became follower`.
    AfterId,
    /// The first words, ignoring digits.
    Words,
}

impl HashKey {
    /// Returns the bucket for a text. Different shapes may share a bucket.
    #[inline]
    pub(super) fn bucket(self, text: &[u8]) -> Option<usize> {
        const LENGTH: usize = 16;
        let (from, has_numbers) = match self {
            HashKey::Caller if strip_prefix(text, RAFT_PREFIX).is_some() => {
                (RAFT_PREFIX.len() + 16, false)
            }
            HashKey::Caller => (20, true),
            HashKey::CallerInDocker => (25, true),
            HashKey::AfterLevel => (16, false),
            HashKey::AfterId => (24, false),
            HashKey::Words => return bucket_of(first_words(text)?),
        };
        let [low, high] = text.get(from..)?.first_chunk::<LENGTH>()?.as_chunks().0 else {
            return None;
        };
        let word = |bytes: &[u8; 8]| {
            if has_numbers {
                u64::from_le_bytes(*bytes)
            } else {
                mask_digits(u64::from_le_bytes(*bytes))
            }
        };
        bucket_of(word(low) ^ word(high).rotate_left(17))
    }
}

/// The text after the date in raft's zap lines. A member ID follows, usually of sixteen digits.
const RAFT_PREFIX: &[u8] = br#"","logger":"raft","caller":"etcdserver/zap_raft.go:77","msg":""#;

/// Maps a hash to a bucket.
#[inline]
fn bucket_of(number: u64) -> Option<usize> {
    usize::try_from(number.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> (u64::BITS - BUCKETS.ilog2()))
        .ok()
}

/// Hashes the first words of a line, ignoring digits.
fn first_words(text: &[u8]) -> Option<u64> {
    const MAX_BYTES: usize = 32;
    let begin = text.get(..MAX_BYTES).unwrap_or(text);
    let line = begin.get(..memchr::memchr(b'\n', begin).unwrap_or(begin.len()))?;
    let line = if is_path(line) { path(text) } else { line };
    let (words, rest) = line.as_chunks();
    let mut last = [0; 8];
    last.iter_mut().zip(rest).for_each(|(to, byte)| *to = *byte);
    let sum =
        |sum: u64, word: &[u8; 8]| sum.rotate_left(17) ^ mask_digits(u64::from_le_bytes(*word));
    (!line.is_empty()).then(|| words.iter().chain([&last]).fold(0, sum))
}

/// Whether the text is only a path, as at the start of a stack frame. Many frames share their first
/// folders.
fn is_path(begin: &[u8]) -> bool {
    let begin = begin.trim_ascii_start();
    memchr::memchr(b'/', begin).is_some() && memchr::memchr(b' ', begin).is_none()
}

/// Returns the path and function name, up to the first address:
/// `github.com/coreos/bbolt.(*DB).freepages(0x`.
fn path(text: &[u8]) -> &[u8] {
    const MAX_BYTES: usize = 96;
    let text = text.get(..MAX_BYTES).unwrap_or(text);
    let end = memchr::memchr2_iter(b'0', b'\n', text)
        .find(|at| matches!(text.get(*at..at + 2), Some(b"0x" | [b'\n', _])));
    text.get(..end.unwrap_or(text.len())).unwrap_or(text)
}

/// Replaces each digit in eight bytes with `0`, and likewise the six characters after `9`.
#[inline]
pub(super) fn mask_digits(word: u64) -> u64 {
    const ONES: u64 = 0x0101_0101_0101_0101;
    let others = (word ^ (ONES * u64::from(b'0'))) & (ONES * 0xf0);
    let digits = others.wrapping_sub(ONES) & !others & (ONES * 0x80);
    word & !((digits >> 7) * 0x0f)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn records_share_a_bucket_if_they_differ_only_in_numbers() {
        let place = |hash_key: HashKey, text: &str| hash_key.bucket(text.as_bytes()).unwrap();
        let place_after_level =
            |words: &str| place(HashKey::AfterLevel, &format!(" I | etcdserver: {words}"));
        assert_eq!(
            place_after_level("trace[1063760554] range"),
            place_after_level("trace[9999999999] range")
        );
        assert_ne!(
            place_after_level("trace[1063760554] range"),
            place_after_level("saved snapshot at index 7")
        );
        assert_eq!(
            place(HashKey::Words, "compact 1000385 and more"),
            place(HashKey::Words, "compact 9876543 and more")
        );
        // Each source line logs a different message.
        let caller = |line: u32| {
            place(
                HashKey::Caller,
                &format!(r#"","caller":"etcdserver/server.go:{line}","msg":"x""#),
            )
        };
        assert_ne!(caller(2047), caller(2088));
        assert_eq!(
            place(HashKey::Words, "main.main()"),
            place(HashKey::Words, "main.main()\nand the next line")
        );
        // The function matters, its arguments do not.
        let frame = |call: &str| {
            place(HashKey::Words, &format!("github.com/coreos/etcd/etcdserver.{call}, 0x1)\nmore"))
        };
        assert_eq!(frame("newBackend(0xc0000e8000"), frame("newBackend(0xc00014a0f0"));
        assert_ne!(frame("newBackend(0xc0000e8000"), frame("openBackend(0xc0000e8000"));
    }
}
