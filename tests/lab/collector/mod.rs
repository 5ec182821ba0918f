//! Tests of `collect` on real clusters: its bundles, its cost, and its traces. `tests/collect` has
//! those that need no etcd.

mod hashes;
mod live;
mod other_members;
mod script;
mod ssh;
mod survival;

use std::{fs, path::PathBuf, process::Output, time::Duration};

use serde_json::Value;
use tempfile::TempDir;

use crate::{
    bare::{PROGRAM, bring_program, node::Node},
    base::program::{self, describe_output},
};

/// The folder of a node into which `collect` writes.
const OUTPUT: &str = "/tmp/evidence";

/// Runs `etcd-triage collect` in the node, and returns its output and the bundle.
fn run_collect(node: &Node, flags: &[&str]) -> (Output, Vec<u8>) {
    bring_program(node);
    node.shell(&format!("rm -rf {OUTPUT}; mkdir -p {OUTPUT}"));
    let argv = [&[PROGRAM, "collect", "-o", OUTPUT], flags].concat();
    // A debug build on a busy machine needs a minute to pack and analyse the log of an API server
    // that has lost etcd.
    let output = node.run_within(&argv, &[], Duration::from_secs(240));
    assert!(matches!(output.status.code(), Some(0 | 3)), "{}", describe_output(&argv, &output));
    let files = fs::read_dir(node.path(OUTPUT)).expect("the output folder is there");
    let bundles: Vec<PathBuf> =
        files.map(|entry| entry.expect("an entry can be read").path()).collect();
    let [bundle] = bundles.as_slice() else {
        panic!("one bundle should be there, not {bundles:?}")
    };
    let bundle = fs::read(bundle).expect("the bundle can be read");
    (output, bundle)
}

/// Analyzes a bundle in an empty chroot without a network.
fn analyze_isolated(bundle: &[u8]) -> (Value, Vec<u8>) {
    let root = TempDir::new().expect("a folder can be made");
    fs::copy(program::under_trial(), root.path().join("etcd-triage"))
        .expect("the program can be copied");
    fs::write(root.path().join("b.tar.gz"), bundle).expect("the bundle can be written");
    let path = root.path().to_string_lossy().into_owned();
    let argv = [
        "unshare",
        "-n",
        "chroot",
        &path,
        "/etcd-triage",
        "analyze",
        "--format",
        "json",
        "/b.tar.gz",
    ];
    let output = program::run(&argv, &[], Vec::new(), Duration::from_secs(30));
    (
        serde_json::from_slice(&output.stdout)
            .unwrap_or_else(|error| panic!("{error}: {}", describe_output(&argv, &output))),
        output.stdout,
    )
}

/// Returns the manifest of a bundle.
fn manifest(bundle: &[u8]) -> Value {
    let mut archive = tar::Archive::new(flate2::read::MultiGzDecoder::new(bundle));
    let entry =
        archive.entries().expect("an archive").next().expect("an entry").expect("a whole entry");
    assert!(entry.path().expect("a path").ends_with("manifest.json"), "the manifest comes first");
    serde_json::from_reader(entry).expect("the manifest is JSON")
}
