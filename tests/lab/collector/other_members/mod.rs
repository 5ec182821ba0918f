//! Checks what `collect` does to the other members of a real cluster, and what it brings of them.

mod ports;
mod secrets;
mod timing;
mod traces;

use std::io::Read;

use crate::{
    bare::node::Node,
    collector::{run_collect, script::run_script},
};

/// The path and the text of each file in a bundle.
struct Files(Vec<(String, String)>);

impl Files {
    fn of(bundle: &[u8]) -> Self {
        let mut archive = tar::Archive::new(flate2::read::MultiGzDecoder::new(bundle));
        let mut files = Vec::new();
        for entry in archive.entries().expect("an archive") {
            let (mut entry, mut bytes) = (entry.expect("a whole entry"), Vec::new());
            entry.read_to_end(&mut bytes).expect("an entry can be read");
            if entry.header().entry_type().is_file() {
                let path = String::from_utf8_lossy(&entry.path_bytes()).into_owned();
                files.push((path, String::from_utf8_lossy(&bytes).into_owned()));
            }
        }
        Self(files)
    }

    /// Counts the files that have `name` in their path and `words` in their text.
    fn count(&self, name: &str, words: &str) -> usize {
        self.0.iter().filter(|(path, text)| path.contains(name) && text.contains(words)).count()
    }

    /// Returns the paths of the files that have `words` in their path or text.
    fn holding(&self, words: &str) -> Vec<&str> {
        let files =
            self.0.iter().filter(|(path, text)| path.contains(words) || text.contains(words));
        files.map(|(path, _)| path.as_str()).collect()
    }
}

/// Collects on a node with the program and with the printed script.
fn collect_both_ways(node: &Node) -> [(&'static str, Vec<u8>); 2] {
    let flags = ["--interval", "1s"];
    node.store_journal();
    [("program", run_collect(node, &flags).1), ("script", run_script(node, "sh", &flags))]
}
