//! File access for the build script: reads source files and writes generated code.

#![expect(
    clippy::disallowed_methods,
    clippy::disallowed_macros,
    reason = "a build script reads the source, writes for the compiler and prints its answers"
)]

use std::{env, fs, path::PathBuf};

/// Returns the absolute path of a file or folder in the source tree.
pub(super) fn source_path(path: &str) -> PathBuf {
    PathBuf::from(env::var_os("CARGO_MANIFEST_DIR").unwrap_or_default()).join(path)
}

/// Returns the sorted file names in a source folder. Cargo reruns this script when the folder
/// changes.
pub(super) fn names(folder: &str) -> Vec<String> {
    println!("cargo::rerun-if-changed={folder}");
    let entries = fs::read_dir(source_path(folder)).into_iter().flatten().flatten();
    let mut names: Vec<String> =
        entries.filter_map(|entry| entry.file_name().into_string().ok()).collect();
    names.sort();
    names
}

/// Reads a source file.
pub(super) fn read(path: &str) -> String {
    println!("cargo::rerun-if-changed={path}");
    fs::read_to_string(source_path(path)).unwrap_or_else(|error| {
        fail_build(&format!("cannot read {path}: {error}"));
        String::new()
    })
}

/// Writes code that the program includes.
pub(super) fn write(name: &str, code: &str) {
    let to = PathBuf::from(env::var_os("OUT_DIR").unwrap_or_default()).join(name);
    if let Err(error) = fs::write(&to, code) {
        fail_build(&format!("cannot write {}: {error}", to.display()));
    }
}

/// Fails the build with a message.
pub(super) fn fail_build(message: &str) {
    println!("cargo::error={message}");
}
