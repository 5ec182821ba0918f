//! Reads recorded fixtures.

use std::{fs::File, io::Read, path::Path};

use flate2::read::MultiGzDecoder;

/// Returns the paths and contents of a fixture's files, in archive order.
#[expect(clippy::disallowed_methods, reason = "tests read what was recorded")]
pub(crate) fn files_of(fixture: impl AsRef<Path>) -> Vec<(String, Vec<u8>)> {
    let archive = File::open(fixture.as_ref().join("input.tar.gz")).expect("the fixture is there");
    let mut archive = tar::Archive::new(MultiGzDecoder::new(archive));
    let read = |entry: std::io::Result<tar::Entry<'_, _>>| {
        let mut entry = entry.expect("a whole entry");
        let (path, mut bytes) =
            (String::from_utf8_lossy(&entry.path_bytes()).into_owned(), Vec::new());
        entry.read_to_end(&mut bytes).expect("a whole entry");
        entry.header().entry_type().is_file().then_some((path, bytes))
    };
    archive.entries().expect("an archive").filter_map(read).collect()
}
