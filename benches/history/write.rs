//! Writes the made-up bundles of three members as folders, for `benches/history/measure`.
//!
//! `cargo bench --bench history -- FOLDER HOURS`

#![expect(clippy::disallowed_methods, reason = "a generator has arguments and writes files")]

#[path = "../../tests/support/made_up_history.rs"]
mod made_up_history;

use std::{error::Error, fs, path::Path};

fn main() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).filter(|it| it != "--bench").collect();
    let [folder, hours] = arguments.as_slice() else {
        return Err("usage: cargo bench --bench history -- FOLDER HOURS".into());
    };
    for member in 0..made_up_history::HOSTS.len() {
        for (path, text) in made_up_history::bundle(member, hours.parse()?) {
            let path = Path::new(folder).join(path);
            path.parent().map(fs::create_dir_all).transpose()?;
            fs::write(path, text)?;
        }
    }
    Ok(())
}
