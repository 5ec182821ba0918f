//! The `etcd-triage` binary: runs the command line interface and returns its exit code.

use std::process::ExitCode;

fn main() -> ExitCode {
    etcd_triage::cli::main()
}
