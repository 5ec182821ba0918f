//! Runs the program under trial in a node.

use std::{
    env, fs,
    path::{Path, PathBuf},
    process::Output,
    time::Duration,
};

use crate::{node::Node, program::describe_output};

/// The path of the program in a node, and its output folder.
pub(crate) const PROGRAM: &str = "/tmp/etcd-triage";
const OUTPUT: &str = "/tmp/evidence";

/// Returns the program under test: `ETCD_TRIAGE_BIN`, or else the static binary that customers get.
pub(crate) fn program() -> PathBuf {
    env::var_os("ETCD_TRIAGE_BIN").map_or_else(
        || {
            let target =
                Path::new(env!("CARGO_TARGET_TMPDIR")).parent().expect("the build folder is above");
            target.join("x86_64-unknown-linux-gnu/release/etcd-triage")
        },
        PathBuf::from,
    )
}

/// Puts the program into the node.
pub(crate) fn bring_program(node: &Node) {
    let program = program();
    let binary = fs::read(&program).unwrap_or_else(|error| {
        panic!("{}: {error}; `cargo static` builds it, or set ETCD_TRIAGE_BIN", program.display())
    });
    node.write(PROGRAM, &binary);
    node.shell(&format!("chmod 0755 {PROGRAM}"));
}

/// Runs `etcd-triage collect` in the node, and returns its output and the bundle.
pub(crate) fn run_collect(node: &Node, flags: &[&str]) -> (Output, Vec<u8>) {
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
