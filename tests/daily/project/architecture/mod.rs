//! Checks the code against the module table in `docs/architecture.md`, and the structure of the
//! rule pages.

mod imports;
mod module_table;
mod pages;
mod rows;
pub(super) mod source_files;

use std::collections::BTreeSet;

use imports::{Dependency, find_dependencies};
use module_table::{Row, complaints, find_cycle, parse_module_table};

/// Fails with all complaints at once, one per line.
fn assert_no_complaints(complaints: &[String]) {
    assert!(complaints.is_empty(), "\n- {}\n", complaints.join("\n- "));
}

fn documented_modules() -> Vec<Row> {
    parse_module_table(&source_files::text("docs/architecture.md"))
        .expect("the table `Modules` of docs/architecture.md can be read")
}

/// Returns the dependencies of a made-up file.
fn dependencies_of(path: &str, text: &str) -> Vec<Dependency> {
    find_dependencies(path, text)
}

fn parse_rows(table: &str) -> Vec<Row> {
    parse_module_table(&format!(
        "## Modules\n\n| module | owns | may use |\n| --- | --- | --- |\n{table}\n"
    ))
    .expect("a table")
}

const SMALL_TABLE: &str = "| `text` | words | – |\n| `parse` | records | `text` |\n| `facts` | facts | `parse` (types) |\n| `cli` | all | all |";

fn modules(names: &[&str]) -> BTreeSet<String> {
    names.iter().map(|name| (*name).to_owned()).collect()
}

/// Returns the complaints about a made-up file in a crate of four modules.
fn check_in_small_crate(path: &str, text: &str) -> Vec<String> {
    complaints(
        &parse_rows(SMALL_TABLE),
        &modules(&["text", "parse", "facts", "cli"]),
        &dependencies_of(path, text),
    )
}

#[test]
fn the_code_follows_the_module_table() {
    let files = source_files::rust_files("src");
    let all: Vec<Dependency> =
        files.iter().flat_map(|(path, text)| find_dependencies(path, text)).collect();
    assert!(
        all.len() > 50,
        "only {} arrows were found: does tests/daily/project/architecture/imports.rs still read the code?",
        all.len()
    );
    let modules = files.iter().filter_map(|(path, _)| imports::top_level_module(path)).collect();
    assert_no_complaints(&complaints(&documented_modules(), &modules, &all));
}

#[test]
fn main_uses_only_the_cli_module() {
    let paths = imports::paths_below("etcd_triage", &source_files::text("src/main.rs"));
    assert!(!paths.is_empty(), "src/main.rs should hand over to etcd_triage::cli");
    for (line, path) in paths {
        assert!(
            path.starts_with("cli::"),
            "src/main.rs:{line} names etcd_triage::{path}: let the command line do it, in src/cli"
        );
    }
}

#[test]
fn each_file_opens_with_a_sentence_about_its_subject() {
    assert_no_complaints(
        &source_files::rust_files("src")
            .iter()
            .filter_map(|(path, text)| source_files::check_module_doc(path, text))
            .collect::<Vec<_>>(),
    );
}

#[test]
fn no_file_has_a_vague_name() {
    assert_no_complaints(
        &source_files::rust_files("src")
            .iter()
            .filter_map(|(path, _)| source_files::check_file_name(path))
            .collect::<Vec<_>>(),
    );
}

#[test]
fn the_program_sorts_through_one_function() {
    assert_no_complaints(
        &source_files::rust_files("src")
            .iter()
            .flat_map(|(path, text)| source_files::check_sorts(path, text))
            .collect::<Vec<_>>(),
    );
}

#[test]
fn each_rule_page_is_complete() {
    let names = source_files::names_in("src/rules/pages");
    let gaps =
        |name: &String| pages::gaps(name, &source_files::text(&format!("src/rules/pages/{name}")));
    assert_no_complaints(&names.iter().flat_map(gaps).collect::<Vec<_>>());
}

#[test]
fn no_rule_names_another() {
    let files = source_files::names_in("src/rules/checks");
    let names = files
        .iter()
        .filter_map(|file| file.strip_suffix(".rs"))
        .filter(|name| !["mod", "prelude"].contains(name));
    let names: Vec<String> = names.map(str::to_owned).collect();
    assert!(names.len() > 10, "src/rules/checks has hardly any code: {names:?}");
    let check = |name: &String| {
        pages::other_rules(
            name,
            &source_files::text(&format!("src/rules/checks/{name}.rs")),
            &names,
        )
    };
    assert_no_complaints(&names.iter().flat_map(check).collect::<Vec<_>>());
}

// Tests of the checks themselves: each must detect a made-up fault.

#[test]
fn a_documented_dependency_is_accepted() {
    let code =
        "use crate::{parse::{log::Mark, Size as Bytes}};\nfn f(_: &crate::parse::Known<bool>) {}";
    assert_eq!(check_in_small_crate("src/facts/mod.rs", code), Vec::<String>::new());
    assert_eq!(
        check_in_small_crate("src/facts/x.rs", "use crate::facts::Fact;"),
        Vec::<String>::new()
    );
    assert_eq!(
        check_in_small_crate("src/cli/mod.rs", "use crate::{text, facts::join};"),
        Vec::<String>::new()
    );
}

#[test]
fn a_forbidden_dependency_is_reported_with_its_location() {
    let errors =
        check_in_small_crate("src/text.rs", "//! Words.\n\nuse crate::{\n    facts::Facts,\n};");
    assert_eq!(errors.len(), 1, "{errors:?}");
    assert!(errors[0].starts_with("src/text.rs:4 names crate::facts::Facts"), "{errors:?}");
    assert!(errors[0].contains("`facts` stands below `text`"), "{errors:?}");
    let errors = check_in_small_crate("src/facts/mod.rs", "fn f() { crate::text::escape() }");
    assert!(errors[0].contains("`facts` may use parse (types)"), "{errors:?}");
}

#[test]
fn a_sort_of_the_standard_library_is_reported_outside_tests() {
    let code =
        "a.stable_sort_by_key(f);\nb.sort_by_key(f);\nc.sort_unstable();\nmod tests {\nd.sort();";
    let errors = source_files::check_sorts("src/text.rs", code);
    assert_eq!(errors.len(), 1, "{errors:?}");
    assert!(errors[0].starts_with("src/text.rs:2 "), "{errors:?}");
}

#[test]
fn a_function_is_not_a_type() {
    let errors =
        check_in_small_crate("src/facts/mod.rs", "use crate::parse::{log::Mark, etcdctl::hex_id};");
    assert_eq!(errors.len(), 1, "{errors:?}");
    assert!(errors[0].contains("only types"), "{errors:?}");
    assert_eq!(
        check_in_small_crate("src/facts/mod.rs", "fn f() { crate::parse::Size::of(3) }"),
        Vec::<String>::new()
    );
}

#[test]
fn comments_strings_and_lifetimes_are_not_dependencies() {
    let code = "//! See [`crate::facts::Facts`].\n/* use crate::facts; /* nested */ */\nconst A: &str = \"crate::facts\";\n\
        const B: &str = r#\"\"crate::facts\"#; const C: char = '\"';\n\
fn f<'a>(x: &'a str) -> &'a str { x }\npub(crate) fn g() {}";
    assert_eq!(check_in_small_crate("src/text.rs", code), Vec::<String>::new());
    let code = "const C: [char; 2] = ['\\'', '\"'];\nuse crate::facts::Facts;";
    assert_eq!(
        check_in_small_crate("src/text.rs", code).len(),
        1,
        "what follows a quote character is read"
    );
}

#[test]
fn a_dependency_through_super_is_detected() {
    assert_eq!(check_in_small_crate("src/text.rs", "use super::facts::Facts;").len(), 1);
    assert_eq!(
        check_in_small_crate("src/facts/mod.rs", "use super::{cli::main, parse::Mark};").len(),
        1
    );
    assert_eq!(
        check_in_small_crate("src/text.rs", "mod inner { use super::facts; }"),
        Vec::<String>::new()
    );
    assert_eq!(
        check_in_small_crate("src/facts/join.rs", "use super::cli::main;"),
        Vec::<String>::new(),
        "that is facts::cli"
    );
}

#[test]
fn tests_may_use_bundle_source_but_no_other_forbidden_item() {
    let table = "| `text` | words | – |\n| `bundle` | doors | – |\n| `render` | forms | `text` |";
    let check = |code| {
        complaints(
            &parse_rows(table),
            &modules(&["text", "bundle", "render"]),
            &dependencies_of("src/render/json.rs", code),
        )
    };
    assert_eq!(
        check("#[cfg(test)]\nmod tests { use crate::bundle::Source; }"),
        Vec::<String>::new()
    );
    assert_eq!(check("#[cfg(test)]\nmod tests { use crate::bundle::Input; }").len(), 1);
    assert_eq!(check("use crate::bundle::Source;\n#[cfg(test)]\nmod tests {}").len(), 1);
    let of_own = complaints(
        &parse_rows(table),
        &modules(&["text", "bundle", "render"]),
        &dependencies_of("src/render/tests.rs", "use crate::bundle::Source;"),
    );
    assert_eq!(of_own, Vec::<String>::new(), "a file `tests.rs` is a test");
}

#[test]
fn a_cycle_is_reported_with_its_path() {
    let arrows = [("a", "b"), ("b", "c"), ("c", "b"), ("c", "a")]
        .map(|(from, to)| (from.to_owned(), to.to_owned()));
    assert_eq!(find_cycle(&arrows.into()).as_deref(), Some("a → b → c → a"));
    assert_eq!(find_cycle(&[("a".to_owned(), "b".to_owned())].into()), None);
    let code = [
        dependencies_of("src/text.rs", "use crate::parse::Mark;"),
        dependencies_of("src/parse.rs", "use crate::text::Untrusted;"),
    ]
    .concat();
    let errors =
        complaints(&parse_rows(SMALL_TABLE), &modules(&["text", "parse", "facts", "cli"]), &code);
    assert!(errors.iter().any(|s| s.contains("circle: parse → text → parse")), "{errors:?}");
}

#[test]
fn a_table_that_allows_a_lower_row_is_refused() {
    let rows = parse_rows("| `text` | words | `parse` |\n| `parse` | records | `attic` |");
    let errors = complaints(&rows, &modules(&["text", "parse"]), &[]);
    assert_eq!(errors.len(), 2, "{errors:?}");
    assert!(
        errors[0].contains("`text` may use `parse`") && errors[1].contains("`attic`"),
        "{errors:?}"
    );
}

#[test]
fn modules_and_table_rows_must_match() {
    let rows = parse_rows(
        "| `text` | words | – |\n| `redact` (later) | pseudonyms | – |\n| `compare` | two | – |\n| `text` | again | – |",
    );
    let errors = complaints(&rows, &modules(&["text", "redact", "attic"]), &[]);
    assert_eq!(errors.len(), 4, "{errors:?}");
    for part in ["src/attic", "src/compare", "`(later)` off the row of `redact`", "`text` twice"] {
        assert!(errors.iter().any(|s| s.contains(part)), "{part}: {errors:?}");
    }
}

#[test]
fn a_table_that_cannot_be_read_is_no_empty_table() {
    for text in [
        "# Architecture",
        "## Modules\n\nnone",
        "## Modules\n| `text` | words | text |",
        "## Modules\n| `text` | words | `a` (some) |",
    ] {
        assert!(parse_module_table(text).is_err(), "{text}");
    }
}

#[test]
fn an_incomplete_page_is_reported_with_the_missing_part() {
    let case = |kind: &str| {
        format!(
            "### {kind}: so\n\n`etcd.log`\n```text\nline\n## no heading\n```\n\n- outcome: x\n\n"
        )
    };
    let cases = ["fires", "quiet", "unknown"].map(case).concat();
    let whole = format!(
        "# a.b-c\n\nAlerts: etcdX\n\n## Says\n\n- active: Words.\n\n## Means\n\nWords.\n\n## Confirm\n\n\
- `df`: full.\n\n## Do\n\n1. Look.\n\n\
         ## Ask\n\n`df`\n\n## Misleads when\n\n- Never.\n\n## Cases\n\n{cases}"
    );
    assert_eq!(pages::gaps("a.b-c.md", &whole), Vec::<String>::new());
    let other_name = |n: &str| n.to_owned();
    for (broken, part) in [
        (whole.replace("## Ask\n", ""), "no section `## Ask`"),
        (
            whole.replace("## Misleads when\n\n- Never.\n", "## Misleads when\n"),
            "`## Misleads when` is empty",
        ),
        (whole.replace("## Means", "## Meaning"), "`## Meaning`"),
        (whole.replace("### quiet: so", "### fires: so"), "no case `### quiet: …`"),
        (whole.replace("### quiet: so", "### silent: so"), "`### silent: so`"),
        (whole.replace("- outcome: x\n\n### unknown", "### unknown"), "expects nothing"),
        (whole.replace("`etcd.log`\n", ""), "without a path"),
        (whole.replace("# a.b-c", "# a.c"), "title"),
        (
            other_name(&whole.replace(
                "## Says\n\n- active: Words.\n\n## Means\n\nWords.\n\n",
                "## Means\n\nWords.\n\n## Says\n\n- active: W.\n\n",
            )),
            "order",
        ),
    ] {
        let errors = pages::gaps("a.b-c.md", &broken);
        assert!(errors.iter().any(|s| s.contains(part)), "{part}: {errors:?}");
    }
}

#[test]
fn a_rule_that_uses_another_is_reported() {
    let names = ["a_b", "c_d"].map(str::to_owned);
    assert_eq!(
        pages::other_rules("a_b", "use super::{draft::Draft, Rule};", &names),
        Vec::<String>::new()
    );
    assert_eq!(pages::other_rules("a_b", "use super::{draft::Draft, c_d::RULE};", &names).len(), 1);
    assert_eq!(
        pages::other_rules("a_b", "fn f() { crate::rules::checks::c_d::x() }", &names).len(),
        1
    );
}

#[test]
fn files_without_a_doc_sentence_or_with_a_vague_name_are_reported() {
    assert_eq!(
        source_files::check_module_doc("src/a.rs", "//! What a is,\n//! and why.\n\nuse x;"),
        None
    );
    for text in [
        "use x;",
        "",
        "//! placeholder\nuse x;",
        "//!\n//! Late.",
        "// Not a doc comment.",
        "\n//! Late.",
    ] {
        assert!(source_files::check_module_doc("src/a.rs", text).is_some(), "{text:?}");
    }
    for path in [
        "src/util.rs",
        "src/parse/log_helpers.rs",
        "src/common/mod.rs",
        "src/x/misc.rs",
        "src/disk_manager.rs",
    ] {
        assert!(source_files::check_file_name(path).is_some(), "{path}");
    }
    assert_eq!(source_files::check_file_name("src/parse/commands.rs"), None);
}
