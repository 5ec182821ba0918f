//! Generates constants from rows, using the types of `src/rules/row.rs` and `src/rules/queries/`.

use std::{collections::BTreeSet, path::Path};

use super::form::{Course, Line, Refusal, Row, Rows, SLOWNESS, Sentence};
use crate::ids::{constant_name, message_path, message_paths};

/// Generates two lists of all rules: sorted by name, and in row order.
pub(super) fn rules(rows: &Rows, signs: &[String], pages: &Path) -> String {
    let mut by_name: Vec<&Row> = rows.all.iter().collect();
    by_name.sort_by_key(|row| &row.code);
    let all: String = by_name.iter().map(|row| rule(row, rows, signs, pages)).collect();
    let places =
        rows.all.iter().filter_map(|row| by_name.iter().position(|other| other.code == row.code));
    let commoner: String = places.map(|at| format!("&BY_NAME[{at}], ")).collect();
    let count = by_name.len();
    format!(
        "static BY_NAME: [Rule; {count}] = [\n{all}];\nstatic COMMONER_FIRST: [&Rule; {count}] = [{commoner}];\n"
    )
}

fn rule(row: &Row, rows: &Rows, signs: &[String], folder: &Path) -> String {
    let Row { code, nature, compare, .. } = row;
    let severity = row.severity.map_or("Info".to_owned(), |severity| format!("{severity:?}"));
    let reads = row.reads.clone().unwrap_or_else(|| vec!["etcd log".to_owned()]);
    let messages = message_paths(&[row.proofs(), row.measures_in.clone()].concat());
    let codes = |codes: &[String]| {
        rows.expand(codes)
            .map(|code| format!("Code::{}, ", constant_name(code)))
            .collect::<String>()
    };
    let (explains, rivals) = (codes(&row.explains), codes(&row.rivals));
    let traits: String = row.is.iter().map(|is| format!("Trait::{is:?}, ")).collect();
    let harm = harm(row, "Untold");
    let by = match &row.refusal {
        Some(of) => format!("Refusal({})", refusal(of, &messages)),
        None if row.measures.is_some() => format!("Code(checks::{}::decide)", row.module()),
        None if row.has_lines() => format!("Lines(lines::{})", row.module().to_uppercase()),
        // The diagnosis is detected only by signs.
        None => "Code(|_| RuleResult::Unknown(None))".to_owned(),
    };
    let page = |name: &String| {
        let language = name.strip_prefix(code.as_str())?.strip_suffix(".md")?;
        let language = if language.is_empty() { "en" } else { language.strip_prefix('.')? };
        Some(format!("({language:?}, include_str!({:?})), ", folder.join(name)))
    };
    let pages: String = rows.pages.keys().filter_map(page).collect();
    let sentences: String = row.sentences.iter().map(|one| sentence(one, signs)).collect();
    let signs = signs_of(row, rows, signs);
    let name = constant_name(code);
    format!(
        "Rule {{ code: Code::{name}, severity: Severity::{severity}, nature: Nature::{nature:?}, reads: &{reads:?},\n\
         messages: {messages}, explains: &[{explains}], rivals: &[{rivals}], traits: &[{traits}], compare: {compare:?},\n\
         harm: {harm}, by: By::{by}, signs: {signs},\nsentences: &[{sentences}], pages: &[{pages}] }},\n"
    )
}

fn harm(row: &Row, usual: &str) -> String {
    row.harm.map_or(format!("Harm::{usual}"), |harm| format!("Harm::{harm:?}"))
}

fn refusal(
    Refusal { reason, fewest, code, methods, unless, more }: &Refusal,
    messages: &str,
) -> String {
    let (fewest, more) = (fewest.unwrap_or(1), function("client_refusals", more.as_deref()));
    format!(
        "Refusal {{ messages: {messages}, reason: Reason::{reason}, fewest: {fewest}, code: {code:?}, methods: &{methods:?}, \
         unless: {unless:?}, more: {more} }}"
    )
}

fn function(module: &str, name: Option<&str>) -> String {
    name.map_or("None".to_owned(), |name| format!("Some({module}::{name})"))
}

fn sentence(Sentence { variant, text, sign, values }: &Sentence, signs: &[String]) -> String {
    let sign = signs.iter().position(|name| Some(name) == sign.as_ref()).unwrap_or_default();
    let shown_by = text.as_ref().map_or(format!("Sign({sign})"), |text| format!("Text({text:?})"));
    let values: Vec<_> = values.iter().collect();
    format!(
        "Sentence {{ variant: {variant:?}, shown_by: ShownBy::{shown_by}, values: &{values:?} }},\n"
    )
}

/// Generates the row's `Signs`, in which each list holds sorted sign ids.
fn signs_of(row: &Row, rows: &Rows, signs: &[String]) -> String {
    let places = |names: &mut dyn Iterator<Item = &str>| {
        let places: BTreeSet<usize> =
            names.filter_map(|name| signs.iter().position(|sign| sign == name)).collect();
        format!("&{:?}", Vec::from_iter(places))
    };
    let [proved_by, suggested_by, against, given] =
        [&row.proving_signs(), &row.suggested_by, &row.against, &row.given]
            .map(|names| places(&mut rows.expand(names)));
    let mut all = BTreeSet::new();
    collect_consequences(row, rows, &mut BTreeSet::new(), &mut all);
    let accounts_for = places(&mut all.iter().map(String::as_str));
    let directly = places(
        &mut row.consequences().iter().map(String::as_str).filter(|name| rows.row(name).is_none()),
    );
    let slows = row.consequences().iter().any(|name| name == SLOWNESS);
    format!(
        "Signs {{ proved_by: {proved_by}, suggested_by: {suggested_by}, against: {against}, given: {given}, \
         accounts_for: {accounts_for}, directly: {directly}, slows: {slows} }}"
    )
}

/// Collects the signs that follow from a diagnosis, including its own and those of the diagnoses
/// that it causes.
fn collect_consequences<'r>(
    row: &'r Row,
    rows: &'r Rows,
    seen: &mut BTreeSet<&'r str>,
    out: &mut BTreeSet<String>,
) {
    if seen.insert(&row.code) {
        out.extend(
            rows.expand(&row.proving_signs())
                .chain(rows.expand(&row.suggested_by))
                .map(str::to_owned),
        );
        for name in rows.expand(row.consequences()) {
            match rows.row(name) {
                Some(other) => collect_consequences(other, rows, seen, out),
                None => _ = out.insert(name.to_owned()),
            }
        }
    }
}

/// Generates a `Lines` constant for each row that has lines, named after the row's module.
pub(super) fn lines(rows: &Rows) -> String {
    let constant = |row: &Row| {
        let worded: String = row.lines.iter().map(|one| line(one, rows)).collect();
        let is_of_etcd = row.prints.is_some() && !row.anybodys;
        let of_etcd = if is_of_etcd {
            format!("Some({})", message_path(&row.message()))
        } else {
            "None".to_owned()
        };
        let course = match row.course {
            Course::RunsOn => format!(
                "RunsOn {{ fewest: {}, minutes: {} }}",
                row.fewest.unwrap_or(1),
                row.minutes()
            ),
            other => format!("{other:?}"),
        };
        let [listing, unless] =
            [&row.listing, &row.unless].map(|name| function("conditions", name.as_deref()));
        format!(
            "pub(in crate::rules) const {}: Lines = Lines {{ messages: {}, worded: &[\n{worded}], course: Course::{course}, \
             of_etcd: {of_etcd}, harm: {}, is_beside: {}, listing: {listing}, unless: {unless} }};\n",
            row.module().to_uppercase(),
            message_paths(&row.proofs()),
            harm(row, "Missing"),
            row.beside,
        )
    };
    rows.all.iter().filter(|row| row.has_lines()).map(constant).collect()
}

fn line(line: &Line, rows: &Rows) -> String {
    let [messages, says, but, until, without] =
        [&line.messages, &line.says, &line.but, &line.until, &line.without]
            .map(|names| Vec::from_iter(rows.expand(names)));
    let [messages, until, without] = [messages, until, without].map(|ids| message_paths(&ids));
    let (Line { or_nothing, listed, .. }, only) =
        (line, function("conditions", line.only.as_deref()));
    format!(
        "Line {{ messages: {messages}, says: &{says:?}, or_nothing: {or_nothing}, but: &{but:?}, until: {until}, \
         without: {without}, is_listed: {listed}, only: {only}, variant: {:?} }},\n",
        line.variant.as_deref().unwrap_or("active"),
    )
}
