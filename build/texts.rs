//! Generates constants from `src/catalog/signs/texts.tsv` and `classifier.tsv`, with the parsers
//! that also read site tables at run time.

#![expect(dead_code, unreachable_pub, reason = "the program uses the rest of its code")]

#[path = "../src/heuristics/classifier/model.rs"]
mod model;

use model::{Classifier, Feature};

use super::{
    catalog::{
        signs::{
            definition::{self, Kind},
            index,
            pattern::{self, Piece, Text},
        },
        table,
    },
    files::{fail_build, read, write},
    rows::Rows,
    wordings::SignText,
};

const FOLDER: &str = "src/catalog/signs";
const CLASSIFIER: &str = "src/heuristics/classifier/classifier.tsv";

/// Writes the constants and returns the names of all signs, in id order.
pub(super) fn compile(rows: &Rows, generated: Vec<SignText<'_>>) -> Vec<String> {
    let read = |name: &str| read(&format!("{FOLDER}/{name}"));
    write("signs.toml", &rows.signs());
    let kinds = definition::read("signs.toml", &(read("signs.toml") + &rows.signs()))
        .unwrap_or_else(|error| {
            fail_build(&format!("{FOLDER}/{error}"));
            Vec::new()
        });
    match constants(&kinds, &read("texts.tsv"), generated, rows) {
        Ok(code) => write("texts.rs", &code),
        Err(error) => fail_build(&error),
    }
    match Classifier::read(CLASSIFIER, &super::files::read(CLASSIFIER)) {
        Ok(table) => write("likeness.rs", &classifier_constant(&table)),
        Err(error) => fail_build(&error.to_string()),
    }
    kinds.into_iter().map(|kind| kind.name.into()).collect()
}

fn classifier_constant(Classifier { names, features, weights, causes }: &Classifier) -> String {
    let feature = |Feature { name_end, weights_end, rarity }: &Feature| {
        format!(
            "Feature {{ name_end: {name_end}, weights_end: {weights_end}, rarity: {rarity} }},\n"
        )
    };
    let features: String = features.iter().map(feature).collect();
    let causes: String = causes
        .iter()
        .map(|(code, common)| format!("(Cow::Borrowed({code:?}), {common}), "))
        .collect();
    format!(
        "Classifier {{ names: Cow::Borrowed({names:?}), features: Cow::Borrowed(&[\n{features}]), weights: Cow::Borrowed(&{weights:?}), \
         causes: Cow::Borrowed(&[{causes}]) }}\n"
    )
}

/// The rows of `texts.tsv`, with the rows generated from messages merged in.
fn merged<'t>(
    path: &'t str,
    text: &str,
    mut generated: Vec<SignText<'t>>,
) -> Result<Vec<SignText<'t>>, table::TableError> {
    let columns = table::columns(text);
    let mut all = Vec::new();
    for row in table::rows(path, text, &columns) {
        let row = row?;
        let cells = ["sign", "degree", "program", "text"].map(|column| row.get(column).to_owned());
        all.push(SignText { path, line: row.place.line, cells });
    }
    generated.sort_by(|a, b| a.cells.cmp(&b.cells));
    // The zap and text forms of a message often have the same words.
    generated.dedup_by(|a, b| a.cells == b.cells);
    for row in generated {
        if let Some(copy) = all.iter().find(|known| known.cells == row.cells) {
            let place = table::Place { file: copy.path, line: copy.line };
            return Err(place
                .mistake(format!("{}:{} generates this row: remove it here", row.path, row.line)));
        }
        all.insert(position(&all, &row), row);
    }
    Ok(all)
}

/// Where a generated row goes: in alphabetical order among the rows of its sign, or among all rows
/// if the sign has none.
///
/// The signs of a line are recorded in table order, which can affect their counts and times in a
/// long log. Sorting keeps that order independent of the order of the messages.
fn position(all: &[SignText<'_>], row: &SignText<'_>) -> usize {
    let has_same_sign = |known: &SignText<'_>| known.cells.first() == row.cells.first();
    match all.iter().rposition(has_same_sign) {
        Some(last) => all
            .iter()
            .position(|known| has_same_sign(known) && known.cells > row.cells)
            .unwrap_or(last + 1),
        None => all.iter().position(|known| known.cells > row.cells).unwrap_or(all.len()),
    }
}

fn constants(
    kinds: &[Kind],
    texts: &str,
    generated: Vec<SignText<'_>>,
    rows: &Rows,
) -> Result<String, String> {
    let signs = definition::names(kinds);
    let path = format!("{FOLDER}/texts.tsv");
    let read_row = |row: &SignText<'_>| {
        let [sign, degree, _, text] = &row.cells;
        pattern::read_row(
            sign,
            degree,
            text,
            &signs,
            table::Place { file: row.path, line: row.line },
        )
    };
    let texts = merged(&path, texts, generated)
        .and_then(|all| all.iter().map(read_row).collect::<Result<Vec<_>, _>>());
    let mut texts = texts.map_err(|error| error.to_string())?;
    index::choose_words(&mut texts);
    let own = rows.texts().map(|(file, line, sign, words)| {
        let place = table::Place { file, line };
        let own = Text::read(signs.get(sign).copied().unwrap_or_default(), pattern::Strength::Proves, words, place)?;
        match texts.iter().find(|known| known.pieces().eq(own.pieces())).and_then(|known| kinds.get(usize::from(known.sign))) {
            Some(Kind { name, .. }) => Err(place.mistake(format!(
                "{FOLDER}/texts.tsv or a message has `{words}` as a text of `{name}`: name that sign, or take it out there"
            ))),
            None => Ok(own),
        }
    });
    let mut own = own.collect::<Result<Vec<_>, _>>().map_err(|error| error.to_string())?;
    index::choose_words(&mut own);
    texts.append(&mut own);
    Ok(format!("&[\n{}]\n", texts.iter().map(constant).collect::<String>()))
}

fn constant(text: &Text) -> String {
    let Text { sign, degree, pieces, longest, size, is_fixed, has_limit, found_by } = text;
    let pieces = pieces.iter().map(|Piece { text, limit }| {
        format!("Piece {{ text: Cow::Borrowed({text:?}), limit: {limit:?} }}, ")
    });
    let pieces: String = pieces.collect();
    format!(
        "Text {{ sign: {sign}, degree: Strength::{degree:?}, pieces: Cow::Borrowed(&[{pieces}]), longest: {longest}, size: {size}, \
         is_fixed: {is_fixed}, has_limit: {has_limit}, found_by: {found_by:?} }},\n"
    )
}
