//! Checks that rule pages are complete and that no rule uses another.

use std::collections::BTreeSet;

use super::imports::paths_below;

/// The sections of a page, in their order.
const SECTIONS: &[&str] = &[
    "Says",
    "Means",
    "Confirm",
    "Do",
    "Do afterwards",
    "Last resort",
    "Ask",
    "Misleads when",
    "Cases",
];

/// Sections that a page may omit. Some conditions never end, and few faults need a step that can
/// lose data.
const OPTIONAL: &[&str] = &["Do afterwards", "Last resort"];

/// The kinds of cases; a page has at least one of each.
const KINDS: &[&str] = &["fires", "quiet", "unknown"];

/// Lists the structural problems of a rule page.
pub(crate) fn gaps(name: &str, text: &str) -> Vec<String> {
    let file = format!("src/rules/pages/{name}");
    let lines = outside_fences(text);
    let mut out = Vec::new();
    let title = lines.iter().find_map(|(line, _)| line.strip_prefix("# ")).unwrap_or_default();
    let code = name.split('.').take(2).collect::<Vec<_>>().join(".");
    if title != code {
        out.push(format!(
            "{file}: the title `# {title}` should be the code whose file this is: `{code}`"
        ));
    }
    let headings: Vec<&str> =
        lines.iter().filter_map(|(line, _)| line.strip_prefix("## ")).map(str::trim).collect();
    for heading in headings.iter().filter(|heading| !SECTIONS.contains(heading)) {
        out.push(format!(
            "{file}: `## {heading}` is no section; there are: {}",
            SECTIONS.join(", ")
        ));
    }
    for section in SECTIONS {
        match section_body(text, section) {
            // The cases are on the English page alone.
            None if OPTIONAL.contains(section)
                || *section == "Cases" && name.matches('.').count() > 2 => {}
            None => out.push(format!(
                "{file} has no section `## {section}`: write it; explain and the tests live on it"
            )),
            Some(body) if body.trim().is_empty() => {
                out.push(format!("{file}: the section `## {section}` is empty: fill it"))
            }
            Some(_) => {}
        }
    }
    let in_order: Vec<&str> =
        SECTIONS.iter().copied().filter(|section| headings.contains(section)).collect();
    if in_order
        != headings.iter().copied().filter(|heading| SECTIONS.contains(heading)).collect::<Vec<_>>()
    {
        out.push(format!("{file}: the order of the sections is {}", SECTIONS.join(", ")));
    }
    out.extend(section_body(text, "Cases").iter().flat_map(|body| check_cases(&file, body)));
    out
}

fn check_cases(file: &str, body: &str) -> Vec<String> {
    let mut out = Vec::new();
    let mut kinds = BTreeSet::new();
    let body = format!("\n{body}");
    for case in body.split("\n### ").skip(1) {
        let (heading, rest) = case.split_once('\n').unwrap_or((case, ""));
        let kind = heading.split(": ").next().unwrap_or_default();
        kinds.insert(kind);
        if !KINDS.contains(&kind) {
            out.push(format!(
                "{file}: the case `### {heading}` should begin with one of: {}",
                KINDS.join(", ")
            ));
        }
        let lines = outside_fences(rest);
        let fences: Vec<_> = lines.iter().filter(|(_, opens)| *opens).collect();
        let paths = lines.iter().filter(|(line, _)| {
            line.starts_with('`') && !line.starts_with("```") && line.ends_with('`')
        });
        if fences.is_empty() || paths.count() < fences.len() {
            out.push(format!(
                "{file}: the case `### {heading}` has evidence without a path, or none: `path` in backticks, then a fenced block"
            ));
        }
        if !lines.iter().any(|(line, _)| line.starts_with("- ") && line.contains(": ")) {
            out.push(format!("{file}: the case `### {heading}` expects nothing: end it with lines like `- primary: code`"));
        }
    }
    for kind in KINDS.iter().filter(|kind| !kinds.contains(*kind)) {
        out.push(format!("{file} has no case `### {kind}: …`: write one, the tests run it"));
    }
    out
}

/// Returns the lines outside fenced blocks, each with whether it opens one.
fn outside_fences(text: &str) -> Vec<(&str, bool)> {
    let mut inside = false;
    let mut out = Vec::new();
    for line in text.lines() {
        if line.starts_with("```") {
            inside = !inside;
            if inside {
                out.push((line, true));
            }
        } else if !inside {
            out.push((line, false));
        }
    }
    out
}

/// The text of a section, fenced blocks and all.
fn section_body(text: &str, section: &str) -> Option<String> {
    let (mut found, mut inside, mut here) = (None::<String>, false, false);
    for line in text.lines() {
        if line.starts_with("```") {
            inside = !inside;
        } else if let Some(heading) = line.strip_prefix("## ").filter(|_| !inside) {
            here = heading.trim() == section;
            if here {
                found = Some(String::new());
            }
            continue;
        }
        if let Some(body) = found.as_mut().filter(|_| here) {
            body.push_str(line);
            body.push('\n');
        }
    }
    found
}

/// Lists the references from the rule `name` to other rules.
pub(crate) fn other_rules(name: &str, text: &str, names: &[String]) -> Vec<String> {
    let via_super = paths_below("super", text);
    let via_crate = paths_below("crate", text)
        .into_iter()
        .filter_map(|(line, p)| Some((line, p.strip_prefix("rules::checks::")?.to_owned())));
    let is_other = |path: &str| {
        let first = path.split("::").next().unwrap_or_default();
        first != name && names.iter().any(|other| other == first)
    };
    via_super
        .into_iter()
        .chain(via_crate)
        .filter(|(_, path)| is_other(path))
        .map(|(line, path)| {
            format!(
                "src/rules/checks/{name}.rs:{line} names the rule {path}: rules do not know each other; \
put what both need into facts, or into src/rules/queries"
            )
        })
        .collect()
}
