//! Writes a made-up must-gather as a folder, for `benches/must-gather/measure`.
//!
//! `cargo bench --bench must-gather -- FOLDER`

#![expect(clippy::disallowed_methods, reason = "a generator has arguments and writes files")]

#[path = "../../tests/support/made_up_must_gather.rs"]
mod made_up_must_gather;

use std::{error::Error, fs, path::Path};

/// The size at which it has 6,000 files and folders, and about 85 MB.
const SIZE: u64 = 100;

fn main() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).filter(|it| it != "--bench").collect();
    let [folder] = arguments.as_slice() else {
        return Err("usage: cargo bench --bench must-gather -- FOLDER".into());
    };
    for (path, text) in made_up_must_gather::files(SIZE) {
        let path = Path::new(folder).join(path);
        path.parent().map(fs::create_dir_all).transpose()?;
        fs::write(path, text)?;
    }
    Ok(())
}
