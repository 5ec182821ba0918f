//! Builds tar archives header by header, including malformed ones that no archiver writes.

/// A 512-byte tar header. `finish` adds a valid checksum.
pub(crate) struct Header {
    bytes: [u8; 512],
}

impl Header {
    /// Creates a POSIX header. `kind` is the type flag, such as `0` for a file, `5` for a folder or
    /// `2` for a symlink.
    pub(crate) fn new(name: &str, kind: u8, size: u64) -> Self {
        Self { bytes: [0; 512] }
            .with(0, name.as_bytes())
            .with(100, b"0000644\0")
            .with(108, b"0001750\0")
            .with(116, b"0001750\0")
            .with(124, format!("{size:011o}\0").as_bytes())
            .with(136, b"15140000000\0")
            .with(156, &[kind])
            .with(257, b"ustar\x0000")
    }

    /// Creates a GNU header, which long names and sparse files need.
    pub(crate) fn gnu(name: &str, kind: u8, size: u64) -> Self {
        Self::new(name, kind, size).with(257, b"ustar  \0")
    }

    /// Overwrites the header with `bytes` at offset `at`.
    pub(crate) fn with(mut self, at: usize, bytes: &[u8]) -> Self {
        self.bytes[at..at + bytes.len()].copy_from_slice(bytes);
        self
    }

    pub(crate) fn finish(mut self) -> Vec<u8> {
        self.bytes[148..156].fill(b' ');
        let sum: u32 = self.bytes.iter().map(|b| u32::from(*b)).sum();
        self.bytes[148..156].copy_from_slice(format!("{sum:06o}\0 ").as_bytes());
        self.bytes.to_vec()
    }
}

/// Pads `content` to a multiple of 512 bytes.
pub(crate) fn blocks(content: &[u8]) -> Vec<u8> {
    let mut out = content.to_vec();
    out.resize(content.len().next_multiple_of(512), 0);
    out
}

/// Returns a regular file entry.
pub(crate) fn file(name: &str, content: &str) -> Vec<u8> {
    [Header::new(name, b'0', content.len() as u64).finish(), blocks(content.as_bytes())].concat()
}

/// Returns a link entry.
pub(crate) fn link(name: &str, kind: u8, target: &str) -> Vec<u8> {
    Header::new(name, kind, 0).with(157, target.as_bytes()).finish()
}

/// Returns PAX records for the next entry (`x`) or for all entries (`g`).
pub(crate) fn pax(kind: u8, records: &[(&str, &str)]) -> Vec<u8> {
    let records: Vec<String> = records.iter().map(|(key, value)| record(key, value)).collect();
    let content = records.concat();
    [Header::new("pax", kind, content.len() as u64).finish(), blocks(content.as_bytes())].concat()
}

/// `LENGTH KEY=VALUE`, where the length counts its own digits.
fn record(key: &str, value: &str) -> String {
    let rest = format!(" {key}={value}\n");
    let length = (1..)
        .find(|length: &usize| length.to_string().len() + rest.len() == *length)
        .expect("there is one");
    format!("{length}{rest}")
}

/// Returns a GNU long-name record, which precedes its entry.
pub(crate) fn long_name(name: &str) -> Vec<u8> {
    [
        Header::gnu("././@LongLink", b'L', name.len() as u64 + 1).finish(),
        blocks(format!("{name}\0").as_bytes()),
    ]
    .concat()
}

/// Returns the end-of-archive marker.
pub(crate) fn end() -> Vec<u8> {
    vec![0; 1024]
}

/// Joins `parts` and appends the end-of-archive marker.
pub(crate) fn archive(parts: &[Vec<u8>]) -> Vec<u8> {
    [parts.concat(), end()].concat()
}
