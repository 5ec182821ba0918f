//! Tests the build script's error messages for invalid rows in `rows.toml`.

#![expect(dead_code, reason = "the build uses the rest of its code")]

#[path = "../../../../build/rows/check.rs"]
mod check;
#[path = "../../../../build/rows/form.rs"]
mod form;

use std::collections::{BTreeMap, BTreeSet};

use form::Rows;

const ROW: &str = "# A remark.\n[\"a.b-c\"]\nseverity = \"warning\"\ncourse = \"runs-on\"\nharm = \"slow\"\nmessages = [\"known\"]\n";

const PAGE: &str = "# a.b-c\n\n## Says\n\n- active: It is so.\n- over: It was so.\n- likely: It may be.\n\n## Means\n\n- odd: No sentence.\n";

fn pages(pages: &[(&str, &str)]) -> BTreeMap<String, String> {
    pages.iter().map(|(name, text)| ((*name).to_owned(), (*text).to_owned())).collect()
}

fn build_errors(text: &str, of_pages: &[(&str, &str)]) -> Vec<String> {
    let known = check::Known {
        messages: &BTreeSet::from(["known".to_owned()]),
        signs: &["a-sign".to_owned()],
        measures: &[],
    };
    Rows::read(text, pages(of_pages))
        .map_or_else(|error| vec![error], |rows| check::errors(&rows, &known))
}

#[test]
fn an_invalid_row_is_reported_with_its_line_and_a_fix() {
    assert_eq!(build_errors(ROW, &[("a.b-c.md", PAGE), ("a.b-c.zh.md", PAGE)]), [""; 0]);
    for (more, message) in [
        ("explain = []", "7: unknown field `explain`, expected one of `severity`, "),
        ("is = [\"slow\"]", "7: unknown variant `slow`, expected one of `state`, "),
        ("fewest = ", "7: "),
        ("[d.e]", "7: a row begins with its code in quotation marks"),
        ("explains = [\"member.gone\"]", "2: a.b-c: no diagnosis is called `member.gone`"),
        ("against = [\"no-sign\"]", "2: a.b-c: no sign is called `no-sign`"),
        ("lines = [{ messages = [\"unknown\"] }]", "2: a.b-c: no message is called `unknown`"),
        ("lines = [{ says = [\"@none\"] }]", "2: a.b-c: no list is called `@none`"),
        ("lines = [{ but = [\"words\"] }]", "2: a.b-c: one of its `lines` fits any line"),
        ("lines = [{ says = [\"a {} b\"] }]", "2: a.b-c: `says` and `but` have plain words"),
        ("measures = \"a figure\"", "2: a.b-c: `measures` needs its file"),
        (
            "lines = [{ says = [\"a\"], variant = \"odd\" }]",
            "2: a.b-c: src/rules/pages/a.b-c.md needs a sentence `- odd: ",
        ),
    ] {
        let errors = build_errors(&format!("{ROW}{more}\n"), &[("a.b-c.md", PAGE)]);
        let expected = format!("src/rules/rows.toml:{message}");
        assert!(
            errors.len() == 1 && errors.iter().all(|error| error.starts_with(&expected)),
            "{more}: {errors:?}"
        );
    }
}

#[test]
fn a_row_without_a_page_and_a_page_without_a_row_are_reported() {
    let errors = build_errors(ROW, &[("d.e.zh.md", PAGE)]);
    let wanted = [
        "src/rules/rows.toml:2: a.b-c: it has no page: write src/rules/pages/a.b-c.md",
        "src/rules/pages/d.e.zh.md has no row: add one to src/rules/rows.toml, or take the page out",
    ];
    assert_eq!(errors, wanted);
}

#[test]
fn the_wordings_of_a_row_keep_their_lines_and_get_their_meaning_from_the_page() {
    let page = |means: &str| PAGE.replace("- over:", &format!("- line: {means}\n- over:"));
    let both = pages(&[("a.b-c.md", &page("Something is so.")), ("a.b-c.zh.md", &page("如此"))]);
    let rows = Rows::read(&format!("{ROW}prints = '''\ntext 3.4+ it is so here\n'''\n"), both)
        .expect("the row can be read");
    let (_, text) = rows.messages().next().expect("it has a message");
    assert_eq!(
        text.lines().skip(5).collect::<Vec<_>>(),
        ["[a-b-c] symptom", "Something is so.", "text 3.4+ it is so here"]
    );
    assert_eq!(rows.meanings("zh"), "a-b-c\t如此\n");
}
