//! The commit and the target of this build, for `--version`.

#![expect(
    clippy::disallowed_methods,
    clippy::disallowed_macros,
    reason = "a build script gets variables from cargo and prints its answers"
)]

use std::{
    env, fs,
    path::{Path, PathBuf},
};

/// The number of commit hash digits to show.
const DIGITS: usize = 12;

pub(super) fn emit() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rerun-if-changed=build");
    let root = PathBuf::from(env::var_os("CARGO_MANIFEST_DIR").unwrap_or_default());
    // Only in release builds: during development every commit would trigger a full rebuild.
    let is_release = env::var("PROFILE").is_ok_and(|profile| profile == "release");
    let commit = if is_release {
        packed(&root).or_else(|| checked_out(&root))
    } else {
        Some("development build".to_owned())
    };
    let target = env::var("TARGET").unwrap_or_default();
    let commit = commit.unwrap_or_else(|| "unknown commit".to_owned());
    println!("cargo::rustc-env=ETCD_TRIAGE_ORIGIN={commit}, {target}");
}

fn short(commit: &str) -> Option<String> {
    let commit = commit.trim().get(..DIGITS)?;
    commit.bytes().all(|byte| byte.is_ascii_hexdigit()).then(|| format!("commit {commit}"))
}

/// The commit that cargo recorded in a packed crate.
fn packed(root: &Path) -> Option<String> {
    let note = fs::read_to_string(root.join(".cargo_vcs_info.json")).ok()?;
    let (_, rest) = note.split_once("\"sha1\"")?;
    short(rest.trim_start_matches([':', ' ', '"']))
}

/// The commit that is checked out in this folder. It is read from git's files because running git
/// has three problems: it may not be installed, it refuses folders of other users, and in an
/// unpacked archive it finds the repository of a parent folder.
fn checked_out(root: &Path) -> Option<String> {
    let git = root.join(".git");
    // In a linked worktree `.git` is a file that names the folder.
    let own = match read(&git) {
        Some(link) => root.join(link.strip_prefix("gitdir:")?.trim()),
        None => git,
    };
    let common =
        read(&own.join("commondir")).map_or_else(|| own.clone(), |path| own.join(path.trim()));
    let head = read(&own.join("HEAD"))?;
    let Some(name) = head.strip_prefix("ref:").map(str::trim) else { return short(&head) };
    if let Some(commit) = read(&common.join(name)) {
        return short(&commit);
    }
    // The next commit creates the missing file.
    println!("cargo::rerun-if-changed={}", common.join("refs").display());
    let listed = read(&common.join("packed-refs"))?;
    listed.lines().find_map(|line| short(line.strip_suffix(name)?.strip_suffix(' ')?))
}

/// Reads a file if it exists, and has cargo run this script again when the file changes.
fn read(path: &Path) -> Option<String> {
    let text = fs::read_to_string(path).ok()?;
    println!("cargo::rerun-if-changed={}", path.display());
    Some(text)
}
