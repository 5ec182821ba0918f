//! Enters the sandbox for commands that read untrusted input.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use super::{Exit, output::Output};
use crate::sandbox::confine;

/// Whether the sandbox must hold.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, clap::Args)]
pub(super) struct Confined {
    /// Exit with 2 before reading anything unless the kernel can block all access to the network,
    /// other programs and other files
    #[arg(long)]
    require_sandbox: bool,
}

impl Confined {
    pub(super) fn is_required(self) -> bool {
        self.require_sandbox
    }

    /// Confines the process. Afterwards it can read only the given paths and files that are already
    /// open.
    pub(super) fn enter(
        &self,
        readable: &[PathBuf],
        is_verbose: bool,
        output: &Output,
    ) -> Result<(), Exit> {
        let confinement = confine(readable);
        if is_verbose {
            if !confinement.enforced.is_empty() {
                output.note(&format!("confined: {}", output.listed(&confinement.enforced)));
            }
            if !confinement.is_complete() {
                output.note(&format!("not confined: {}", output.listed(&confinement.unavailable)));
            }
        }
        if self.require_sandbox && !confinement.is_complete() {
            let lacks = output.listed(&confinement.unavailable);
            return Err(output.usage_error(format!(
                "--require-sandbox: this kernel cannot fully confine the process, so nothing was \
                 read: {lacks}"
            )));
        }
        Ok(())
    }
}
