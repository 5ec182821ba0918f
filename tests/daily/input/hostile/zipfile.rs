//! Builds zip archives by hand, so that the local headers and the central directory can disagree.

use std::io::Write;

use flate2::{Compression, write::DeflateEncoder};

/// An entry's metadata, as stored in its local header or in the central directory.
#[derive(Clone)]
pub(crate) struct Metadata {
    pub(crate) name: Vec<u8>,
    pub(crate) flags: u16,
    pub(crate) method: u16,
    pub(crate) crc32: u32,
    pub(crate) compressed_size: u32,
    pub(crate) length: u32,
    /// The system that created the file. Like `mode`, it is stored only in the central directory.
    pub(crate) system: u8,
    pub(crate) mode: u32,
}

/// A zip entry: local header, content and central directory record.
#[derive(Clone)]
pub(crate) struct Entry {
    pub(crate) local: Metadata,
    pub(crate) content: Vec<u8>,
    pub(crate) central: Option<Metadata>,
    /// A false offset to put in the central directory.
    pub(crate) false_offset: Option<u32>,
}

/// Returns an uncompressed entry.
pub(crate) fn stored(name: &str, content: &str) -> Entry {
    packed(name, content.as_bytes().to_vec(), content.as_bytes(), 0)
}

/// Returns a deflated entry.
pub(crate) fn deflated(name: &str, content: &[u8]) -> Entry {
    let mut encoder = DeflateEncoder::new(Vec::new(), Compression::best());
    encoder.write_all(content).expect("memory takes all");
    packed(name, encoder.finish().expect("memory takes all"), content, 8)
}

fn packed(name: &str, bytes: Vec<u8>, content: &[u8], method: u16) -> Entry {
    let metadata = Metadata {
        name: name.as_bytes().to_vec(),
        flags: 0,
        method,
        crc32: crc32fast::hash(content),
        compressed_size: u32::try_from(bytes.len()).expect("small"),
        length: u32::try_from(content.len()).expect("small"),
        system: 3,
        mode: 0o100_644,
    };
    Entry { local: metadata.clone(), content: bytes, central: Some(metadata), false_offset: None }
}

/// Converts an entry to the form written to a pipe: the sizes and CRC follow the content (APPNOTE
/// 4.3.9).
pub(crate) fn with_data_descriptor(mut entry: Entry) -> Entry {
    let Metadata { crc32, compressed_size: packed, length, .. } = entry.local;
    entry = entry.with(|it| it.flags |= 8);
    (entry.local.crc32, entry.local.compressed_size, entry.local.length) = (0, 0, 0);
    entry.content.extend_from_slice(b"PK\x07\x08");
    put(&mut entry.content, &[(crc32, 4), (packed, 4), (length, 4)]);
    entry
}

impl Entry {
    /// Changes both the local header and the central directory record.
    pub(crate) fn with(mut self, change: impl Fn(&mut Metadata)) -> Self {
        change(&mut self.local);
        self.central.iter_mut().for_each(change);
        self
    }

    /// Changes only the central directory record.
    pub(crate) fn with_central(mut self, change: impl Fn(&mut Metadata)) -> Self {
        self.central.iter_mut().for_each(change);
        self
    }
}

fn put(out: &mut Vec<u8>, numbers: &[(u32, usize)]) {
    for (number, bytes) in numbers {
        out.extend_from_slice(&number.to_le_bytes()[..*bytes]);
    }
}

fn put_metadata(out: &mut Vec<u8>, metadata: &Metadata) {
    let name = u32::try_from(metadata.name.len()).expect("small");
    put(
        out,
        &[
            (20, 2),
            (metadata.flags.into(), 2),
            (metadata.method.into(), 2),
            (0, 2),
            (0x5a00, 2),
            (metadata.crc32, 4),
        ],
    );
    put(out, &[(metadata.compressed_size, 4), (metadata.length, 4), (name, 2), (0, 2)]);
}

/// Builds the archive. `more` is added to the entry count in its end record.
pub(crate) fn archive(entries: &[Entry], more: u32) -> Vec<u8> {
    let (mut out, mut places) = (Vec::new(), Vec::new());
    for entry in entries {
        places.push(u32::try_from(out.len()).expect("small"));
        out.extend_from_slice(b"PK\x03\x04");
        put_metadata(&mut out, &entry.local);
        out.extend_from_slice(&entry.local.name);
        out.extend_from_slice(&entry.content);
    }
    let start = u32::try_from(out.len()).expect("small");
    let mut count = more;
    for (entry, place) in entries.iter().zip(places) {
        let Some(listed) = &entry.central else { continue };
        count += 1;
        out.extend_from_slice(b"PK\x01\x02\x14");
        out.push(listed.system);
        put_metadata(&mut out, listed);
        put(
            &mut out,
            &[
                (0, 2),
                (0, 2),
                (0, 2),
                (listed.mode << 16, 4),
                (entry.false_offset.unwrap_or(place), 4),
            ],
        );
        out.extend_from_slice(&listed.name);
    }
    let end = u32::try_from(out.len()).expect("small");
    out.extend_from_slice(b"PK\x05\x06");
    put(&mut out, &[(0, 2), (0, 2), (count, 2), (count, 2), (end - start, 4), (start, 4), (0, 2)]);
    out
}
