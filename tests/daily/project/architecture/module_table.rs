//! Parses the module table (`Modules`) in `docs/architecture.md` and checks the code against it.

use std::collections::{BTreeMap, BTreeSet};

use super::imports::Dependency;

/// A row of the table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Row {
    name: String,
    /// Marked `(later)`.
    later: bool,
    may_use: MayUse,
}

/// The modules that a module may use: the third cell of its row.
#[derive(Clone, Debug, PartialEq, Eq)]
enum MayUse {
    /// All rows above.
    All,
    /// The listed modules, each with whether only its types may be used.
    Only(BTreeMap<String, bool>),
}

/// Reads the table.
pub(crate) fn parse_module_table(page: &str) -> Result<Vec<Row>, String> {
    let section = page
        .split("\n## ")
        .map(|part| part.trim_start_matches("## "))
        .find(|part| part.starts_with("Modules\n"));
    let section = section.ok_or("docs/architecture.md has no section `## Modules`")?;
    let rows: Vec<Row> = section
        .lines()
        .filter(|line| line.starts_with("| `"))
        .map(row)
        .collect::<Result<_, _>>()?;
    if rows.is_empty() {
        Err("the table `Modules` has no row that begins with | `".into())
    } else {
        Ok(rows)
    }
}

fn row(line: &str) -> Result<Row, String> {
    let cells: Vec<&str> = line.trim_matches('|').split('|').map(str::trim).collect();
    let [module, _, may] = cells.as_slice() else { return Err(format!("not three cells: {line}")) };
    let (name, mark) = named(module)
        .ok_or_else(|| format!("the first cell should be `name` or `name` (later): {line}"))?;
    if !["", "(later)"].contains(&mark) {
        return Err(format!("only (later) can stand behind a module: {line}"));
    }
    let may = match *may {
        "–" => MayUse::Only(BTreeMap::new()),
        "all" => MayUse::All,
        cell => MayUse::Only(
            cell.split(',').map(|part| allowed(part.trim())).collect::<Result<_, _>>()?,
        ),
    };
    Ok(Row { name: name.to_owned(), later: mark == "(later)", may_use: may })
}

fn allowed(part: &str) -> Result<(String, bool), String> {
    match named(part) {
        Some((name, "")) => Ok((name.to_owned(), false)),
        Some((name, "(types)")) => Ok((name.to_owned(), true)),
        _ => Err(format!("a room is written `name` or `name` (types), not {part}")),
    }
}

/// `` `name` mark ``.
fn named(cell: &str) -> Option<(&str, &str)> {
    let (name, mark) = cell.strip_prefix('`')?.split_once('`')?;
    Some((name, mark.trim()))
}

impl MayUse {
    fn describe(&self) -> String {
        match self {
            MayUse::All => "all rooms above it".into(),
            MayUse::Only(these) if these.is_empty() => "no room".into(),
            MayUse::Only(these) => {
                let word = |(name, types): (&String, &bool)| {
                    if *types { format!("{name} (types)") } else { name.clone() }
                };
                these.iter().map(word).collect::<Vec<_>>().join(", ")
            }
        }
    }
}

/// Lists errors in the table, mismatches with the existing modules, and forbidden dependencies.
pub(crate) fn complaints(
    rows: &[Row],
    modules: &BTreeSet<String>,
    dependencies: &[Dependency],
) -> Vec<String> {
    let mut out = check_table(rows);
    out.extend(check_modules(rows, modules));
    out.extend(dependencies.iter().filter_map(|arrow| check_dependency(rows, arrow)));
    let all = dependencies
        .iter()
        .filter(|arrow| !is_test_use_of_source(arrow))
        .filter_map(|a| Some((a.from.clone(), a.path.first()?.clone())));
    out.extend(find_cycle(&all.collect()).map(|round| {
        format!("the rooms name each other in a circle: {round}; one of these arrows must go")
    }));
    out
}

fn row_index(rows: &[Row], name: &str) -> Option<usize> {
    rows.iter().position(|row| row.name == name)
}

fn check_table(rows: &[Row]) -> Vec<String> {
    let mut out = Vec::new();
    for (at, row) in rows.iter().enumerate() {
        if row_index(rows, &row.name) != Some(at) {
            out.push(format!(
                "docs/architecture.md has the row `{}` twice: take one out",
                row.name
            ));
        }
        let MayUse::Only(these) = &row.may_use else { continue };
        for other in
            these.keys().filter(|other| row_index(rows, other).is_none_or(|below| below >= at))
        {
            out.push(format!(
                "docs/architecture.md: `{}` may use `{other}`, which is no row above it: \
a room names only what stands above it in the table",
                row.name
            ));
        }
    }
    out
}

fn check_modules(rows: &[Row], modules: &BTreeSet<String>) -> Vec<String> {
    let without_row = modules.iter().filter(|module| row_index(rows, module).is_none()).map(|module| {
        format!(
            "src/{module} is no row of the table `Modules` in docs/architecture.md: add one, above the rooms that will name it"
        )
    });
    let of_row = |row: &Row| match (row.later, modules.contains(&row.name)) {
        (false, false) => Some(format!(
            "docs/architecture.md draws `{0}`, and there is no src/{0}: build it, or mark the row `(later)`",
            row.name
        )),
        (true, true) => Some(format!(
            "src/{0} is built: take `(later)` off the row of `{0}` in docs/architecture.md",
            row.name
        )),
        _ => None,
    };
    without_row.chain(rows.iter().filter_map(of_row)).collect()
}

/// Whether test code uses `bundle::Source`. That is allowed in every module, to create input lines.
fn is_test_use_of_source(dependency: &Dependency) -> bool {
    dependency.in_tests && dependency.path.iter().map(String::as_str).eq(["bundle", "Source"])
}

fn check_dependency(rows: &[Row], dependency: &Dependency) -> Option<String> {
    let to = dependency.path.first()?;
    let here = format!("{} names crate::{}", dependency.location, dependency.path.join("::"));
    // A module without a row is reported once, by `check_modules`.
    let at = row_index(rows, &dependency.from)?;
    let row = rows.get(at)?;
    if is_test_use_of_source(dependency) || to == "sort" {
        return None;
    }
    let Some(below) = row_index(rows, to) else {
        return Some(format!(
            "{here}, and `{to}` is no row of the table `Modules` in docs/architecture.md"
        ));
    };
    if below >= at {
        return Some(format!(
            "{here}, and `{to}` stands below `{}` in the table: turn the arrow round, or hand over what is needed as a value",
            dependency.from
        ));
    }
    let types_only = match &row.may_use {
        MayUse::All => return None,
        MayUse::Only(these) => these.get(to),
    };
    match types_only {
        Some(false) => None,
        Some(true) if dependency.path.iter().any(|part| part.starts_with(char::is_uppercase)) => {
            None
        }
        Some(true) => Some(format!(
            "{here}: `{}` may take only types of `{to}`, not functions or modules; let a room between them do this work",
            dependency.from
        )),
        None => Some(format!(
            "{here}, and `{}` may use {}: \
do without it, or, if the house is better so, write it into the row in docs/architecture.md",
            dependency.from,
            row.may_use.describe()
        )),
    }
}

/// Finds a dependency cycle and formats it as `a → b → a`.
pub(crate) fn find_cycle(edges: &BTreeSet<(String, String)>) -> Option<String> {
    let starts: BTreeSet<&str> = edges.iter().map(|(from, _)| from.as_str()).collect();
    starts
        .into_iter()
        .find_map(|start| path_to_start(start, edges, &mut vec![start]))
        .map(|way| way.join(" → "))
}

fn path_to_start<'a>(
    start: &str,
    edges: &'a BTreeSet<(String, String)>,
    way: &mut Vec<&'a str>,
) -> Option<Vec<&'a str>> {
    let last = *way.last()?;
    for (_, to) in edges.iter().filter(|(from, _)| from == last) {
        if to == start {
            way.push(to);
            return Some(way.clone());
        }
        if !way.contains(&to.as_str()) {
            way.push(to);
            if let Some(found) = path_to_start(start, edges, way) {
                return Some(found);
            }
            way.pop();
        }
    }
    None
}
