//! The scripts of pasts, bystanders and load. Like the kinds, they are read when they are needed.

use std::fs;

use crate::trials::scene::Scene;

pub(super) const FOLDER: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/tests/lab/trials/scenarios/drawn/scripts");

/// Returns the functions of a file, followed by a line that calls them.
pub(super) fn with_call(file: &str, call: &str) -> String {
    let functions = fs::read_to_string(format!("{FOLDER}/{file}")).expect("a script can be read");
    format!("{functions}\n{call}\n")
}

/// Calls a function on a host, with all that a kind can use. The trial is void if it fails.
pub(super) fn run(scene: &Scene, host: usize, file: &str, call: &str) {
    let output = scene.on_host(host, &with_call(file, call));
    assert!(output.is_some(), "`{call}` of {file} failed on {}", scene.site.hosts[host].name);
}
