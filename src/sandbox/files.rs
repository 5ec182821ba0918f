//! Restricts file access to reading the inputs (Landlock, Linux 5.13).

use std::path::PathBuf;

use landlock::{
    ABI, Access, AccessFs, AccessNet, BitFlags, PathBeneath, PathFd, Ruleset, RulesetAttr,
    RulesetCreatedAttr, RulesetError, RulesetStatus, Scope,
};

/// The newest Landlock ABI requested. Version 6 came with Linux 6.12 and added signals and abstract
/// sockets. An older kernel enforces the subset that it supports.
const LANDLOCK_ABI: ABI = ABI::V6;

/// Forbids all file access except reading these paths.
pub(super) fn restrict(readable: &[PathBuf]) -> Result<(), String> {
    match enforce(readable) {
        Ok(RulesetStatus::NotEnforced) => {
            Err("this kernel has no Landlock, or it is switched off".to_owned())
        }
        Ok(_) => Ok(()),
        Err(error) => Err(error.to_string()),
    }
}

fn enforce(readable: &[PathBuf]) -> Result<RulesetStatus, RulesetError> {
    let mut ruleset = Ruleset::default()
        .handle_access(AccessFs::from_all(LANDLOCK_ABI))?
        .handle_access(AccessNet::from_all(LANDLOCK_ABI))?
        .scope(Scope::from_all(LANDLOCK_ABI))?
        .create()?;
    for path in readable {
        // A path that cannot be opened is reported later, when it is read.
        let Ok(opened) = PathFd::new(path) else { continue };
        let rights: BitFlags<AccessFs> = if path.is_dir() {
            AccessFs::ReadFile | AccessFs::ReadDir
        } else {
            AccessFs::ReadFile.into()
        };
        ruleset = ruleset.add_rule(PathBeneath::new(opened, rights))?;
    }
    Ok(ruleset.restrict_self()?.ruleset)
}
