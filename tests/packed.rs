//! `cargo install` works from the repository and from the packed crate: there is one package to
//! install, and the crate has every file it needs.

#![expect(clippy::disallowed_methods, reason = "these tests run cargo and git")]

use std::{
    collections::BTreeSet,
    fs,
    path::{Component, Path, PathBuf},
    process::Command,
};

const REPO_ROOT: &str = env!("CARGO_MANIFEST_DIR");

fn output_lines(program: &str, arguments: &[&str]) -> BTreeSet<String> {
    let output = Command::new(program)
        .args(arguments)
        .current_dir(REPO_ROOT)
        .output()
        .expect("cargo and git are installed");
    assert!(
        output.status.success(),
        "{program} {arguments:?}: {}",
        String::from_utf8_lossy(&output.stderr)
    );
    String::from_utf8_lossy(&output.stdout).lines().map(str::to_owned).collect()
}

/// Returns the paths that a source file includes through `include!`, `include_str!`,
/// `include_bytes!` or `#[path]`.
fn includes(path: &str, source: &str) -> Vec<String> {
    let paths_after =
        |mark: &'static str| source.split(mark).skip(1).filter_map(|rest| rest.split('"').next());
    let names = ["include_str!(\"", "include_bytes!(\"", "include!(\"", "#[path = \""]
        .into_iter()
        .flat_map(paths_after);
    let folder = Path::new(path).parent().unwrap_or(Path::new(""));
    names.map(|name| normalize_path(&folder.join(name))).collect()
}

/// Resolves the `..` components of a path.
fn normalize_path(path: &Path) -> String {
    let mut out = PathBuf::new();
    for part in path.components() {
        if part == Component::ParentDir {
            assert!(out.pop(), "{} leads out of the package", path.display())
        } else {
            out.push(part)
        }
    }
    out.to_string_lossy().into_owned()
}

#[test]
fn the_repository_has_one_package_with_a_program() {
    let manifests: Vec<String> = output_lines("git", &["ls-files"])
        .into_iter()
        .filter(|path| path.ends_with("Cargo.toml"))
        .collect();
    assert_eq!(
        manifests,
        ["Cargo.toml"],
        "with a second package `cargo install --git URL` asks which one to install: see fuzz/README.md"
    );
}

#[test]
fn the_crate_has_every_file_it_needs() {
    let packed = output_lines("cargo", &["package", "--list", "--offline", "--allow-dirty"]);
    let needed =
        output_lines("git", &["ls-files", "src", "build", "build.rs", "Cargo.lock", "LICENSE"]);
    let missing: Vec<&String> = needed.difference(&packed).collect();
    assert!(missing.is_empty(), "not in the crate: {missing:?}; see `include` in Cargo.toml");
    let sources: Vec<&String> = packed.iter().filter(|path| path.ends_with(".rs")).collect();
    assert!(sources.len() > 100, "{packed:?}");
    for path in sources {
        let source = fs::read_to_string(Path::new(REPO_ROOT).join(path)).unwrap();
        for file in includes(path, &source) {
            assert!(
                packed.contains(&file),
                "{path} includes {file}, which is not in the crate: see `include` in Cargo.toml"
            );
        }
    }
    let unneeded: Vec<&String> = packed
        .iter()
        .filter(|path| path.starts_with("fixtures") || path.starts_with("tests"))
        .collect();
    assert!(unneeded.is_empty(), "{unneeded:?}");
}

#[test]
fn included_files_are_found() {
    let source = "const A: &str = include_str!(\"../b.css\");\n#[path = \"c/d.rs\"]\nmod d;\nconst E: &[u8] = include_bytes!(\"e\");";
    assert_eq!(includes("src/x/y.rs", source), ["src/b.css", "src/x/e", "src/x/c/d.rs"]);
}
