//! Decodes an entry of the bucket `key`: one revision of one key.

use crate::storage::protobuf::{self, Value};

/// One revision of one key.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Record<'n> {
    pub(super) revision: i64,
    /// The revision at which the key was created. A deletion has none.
    pub(super) create_revision: i64,
    pub(super) is_deletion: bool,
    /// The key. It is empty in the record that `snapshot restore --bump-revision` writes.
    pub(super) key: &'n [u8],
    pub(super) value: &'n [u8],
    /// The number of writes since the key was created.
    pub(super) version: u64,
    pub(super) has_lease: bool,
}

/// Returns the revision in a key of the bucket `key`, or in a compaction mark, and whether it marks
/// a deletion.
pub(super) fn parse_revision(bytes: &[u8]) -> Option<(i64, bool)> {
    let (main, rest) = bytes.split_first_chunk()?;
    let revision = Some(i64::from_be_bytes(*main)).filter(|&revision| revision >= 0)?;
    let (_sub_revision, mark) = rest.strip_prefix(b"_")?.split_first_chunk::<8>()?;
    matches!(mark, b"" | b"t").then_some((revision, !mark.is_empty()))
}

impl<'n> Record<'n> {
    /// Decodes an entry. Returns `None` if it is damaged.
    pub(super) fn parse(entry_key: &[u8], message: &'n [u8]) -> Option<Self> {
        let (revision, is_deletion) = parse_revision(entry_key)?;
        let mut record = Self { revision, is_deletion, ..Self::default() };
        let mut stated_revision = 0;
        for field in protobuf::fields(message) {
            match field.ok()? {
                (1, Value::Bytes(key)) => record.key = key,
                (2, Value::Number(number)) => record.create_revision = number.cast_signed(),
                (3, Value::Number(number)) => stated_revision = number,
                (4, Value::Number(version)) => record.version = version,
                (5, Value::Bytes(value)) => record.value = value,
                (6, Value::Number(lease)) => record.has_lease = lease != 0,
                (1..=6, _) => return None,
                _ => {}
            }
        }
        let is_sound = match (record.key.is_empty(), is_deletion) {
            (true, _) => message.is_empty() && !is_deletion,
            (false, true) => true,
            (false, false) => stated_revision == revision.unsigned_abs(),
        };
        is_sound.then_some(record)
    }
}
