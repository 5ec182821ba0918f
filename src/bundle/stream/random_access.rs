//! Concurrent random access to a file, a range of a file or a memory buffer.

use std::{
    fs::File,
    io::{self, Read, Seek, SeekFrom},
    os::unix::fs::FileExt,
    sync::Arc,
};

use crate::storage::ReadAt;

/// A range of bytes in a file or in memory. Clones share the underlying storage.
#[derive(Clone, Debug)]
pub(in crate::bundle) struct Bytes {
    from: Storage,
    /// The offset of the range in the storage.
    at: u64,
    length: u64,
}

#[derive(Clone, Debug)]
enum Storage {
    File(Arc<File>),
    Memory(Arc<Vec<u8>>),
}

impl Bytes {
    /// Covers a whole file.
    ///
    /// # Errors
    /// Fails if the file's length cannot be determined.
    pub(in crate::bundle) fn of_file(file: File) -> io::Result<Self> {
        let length = file.metadata()?.len();
        Ok(Self { from: Storage::File(Arc::new(file)), at: 0, length })
    }

    /// Covers a memory buffer.
    pub(in crate::bundle) fn of_memory(bytes: Vec<u8>) -> Self {
        let length = bytes.len() as u64;
        Self { from: Storage::Memory(Arc::new(bytes)), at: 0, length }
    }

    /// Returns `length` bytes starting at offset `at`, clamped to this range.
    pub(in crate::bundle) fn slice(&self, at: u64, length: u64) -> Self {
        let at = at.min(self.length);
        Self { from: self.from.clone(), at: self.at + at, length: length.min(self.length - at) }
    }

    /// The length in bytes.
    pub(in crate::bundle) fn length(&self) -> u64 {
        self.length
    }

    /// Returns a reader with its own position, starting at the beginning.
    pub(in crate::bundle) fn reader(&self) -> Reader {
        Reader { bytes: self.clone(), at: 0 }
    }

    /// Returns a reader that continues past the reported length, for files that are still growing
    /// or are not on a disk.
    pub(in crate::bundle) fn reader_to_the_end(&self) -> Reader {
        Reader { bytes: Self { length: u64::MAX - self.at, ..self.clone() }, at: 0 }
    }
}

impl ReadAt for Bytes {
    fn size(&self) -> u64 {
        self.length
    }

    fn read_exact_at(&self, buffer: &mut [u8], offset: u64) -> io::Result<()> {
        Reader { bytes: self.clone(), at: offset }.read_exact(buffer)
    }
}

/// A reader over [`Bytes`] with its own position.
pub(in crate::bundle) struct Reader {
    bytes: Bytes,
    at: u64,
}

impl Read for Reader {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        let left = self.bytes.length.saturating_sub(self.at);
        let most = usize::try_from(left).unwrap_or(usize::MAX).min(into.len());
        let into = into.get_mut(..most).unwrap_or_default();
        let from = self.bytes.at + self.at.min(self.bytes.length);
        let n = match &self.bytes.from {
            Storage::File(file) => file.read_at(into, from)?,
            Storage::Memory(bytes) => {
                let from = usize::try_from(from).unwrap_or(usize::MAX);
                bytes.get(from..).unwrap_or_default().read(into)?
            }
        };
        self.at += n as u64;
        Ok(n)
    }
}

impl Seek for Reader {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        let place = match to {
            SeekFrom::Start(at) => Some(at),
            SeekFrom::End(by) => self.bytes.length.checked_add_signed(by),
            SeekFrom::Current(by) => self.at.checked_add_signed(by),
        };
        self.at = place.ok_or_else(|| io::Error::from(io::ErrorKind::InvalidInput))?;
        Ok(self.at)
    }
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use super::*;

    #[test]
    fn a_slice_reads_only_its_own_range_in_a_file_and_in_memory() {
        let mut file = tempfile::tempfile().unwrap();
        file.write_all(b"0123456789").unwrap();
        for bytes in [Bytes::of_file(file).unwrap(), Bytes::of_memory(b"0123456789".to_vec())] {
            let stretch = bytes.slice(2, 6).slice(1, 100);
            assert_eq!(stretch.length(), 5);
            let (mut reader, mut text) = (stretch.reader(), String::new());
            reader.read_to_string(&mut text).unwrap();
            assert_eq!(text, "34567");
            assert_eq!(reader.seek(SeekFrom::End(-2)).unwrap(), 3);
            text.clear();
            reader.read_to_string(&mut text).unwrap();
            assert_eq!(text, "67");
            assert!(reader.seek(SeekFrom::Current(-9)).is_err());
            reader.seek(SeekFrom::Start(77)).unwrap();
            assert_eq!(reader.read(&mut [0; 4]).unwrap(), 0);
            assert_eq!(bytes.slice(50, 5).length(), 0);
        }
    }
}
