//! Generates the platform constants from `src/platform/*.txt`. `kubernetes.txt` documents the
//! format.

use super::{
    files::{fail_build, read, write},
    parts::{Entry, Part, parts, unquoted},
};

const FOLDER: &str = "src/platform";

pub(super) fn compile() {
    let read = |name: &str| read(&format!("{FOLDER}/{name}.txt"));
    let mut code = String::new();
    for name in ["kubernetes", "hosts"] {
        let platforms: String = parts(&read(name)).iter().map(platform).collect();
        code += &format!("const {}: &[Platform] = &[\n{platforms}];\n", name.to_uppercase());
    }
    for Part { name, entries, .. } in &parts(&read("kinds")) {
        let name = name.to_uppercase().replace('-', "_");
        code += &format!("const {name}: &[Command] = &[{}];\n", commands(entries, Some));
    }
    write("platforms.rs", &code);
}

fn platform(Part { name: id, of_type, about: name, entries }: &Part<'_>) -> String {
    let kind = match of_type.split_once(' ').unwrap_or((of_type, "")) {
        ("service", unit) => format!("Service({unit:?})"),
        ("static-pod", file) => format!("StaticPod({file:?})"),
        ("container", program) => format!("Container({program:?})"),
        ("pods", _) => "Pods".to_owned(),
        ("talos", _) => "Talos".to_owned(),
        (other, _) => {
            fail_build(&format!("{FOLDER}: `{other}` of `{id}` is no kind"));
            String::new()
        }
    };
    let signs: String = entries
        .iter()
        .flat_map(|entry| &entry.rows)
        .flatten()
        .map(|sign| format!("{sign:?}, "))
        .collect();
    let own = commands(entries, |name| {
        Some(name).filter(|name| !name.starts_with("offline ") && *name != "signs")
    });
    let offline = commands(entries, |name| name.strip_prefix("offline "));
    format!(
        "Platform {{ id: {id:?}, name: {name:?}, kind: Kind::{kind},\nsigns: &[{signs}],\nown: &[{own}],\noffline: &[{offline}] }},\n"
    )
}

/// Formats the entries that `wanted` selects, under the names that it returns. They are sorted by
/// the length of the name, for a binary search; those of one name keep their order.
fn commands<'t>(entries: &[Entry<'t>], wanted: fn(&'t str) -> Option<&'t str>) -> String {
    let wanted =
        entries.iter().filter_map(|entry| Some((wanted(entry.name)?, unquoted(entry.text))));
    let mut wanted: Vec<_> = wanted.collect();
    wanted.sort_by_key(|(name, _)| name.len());
    wanted.iter().map(|command| format!("{command:?}, ")).collect()
}
