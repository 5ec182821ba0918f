//! Generates constants from the tables of signs, their texts and the defects, with the parsers that
//! also read site tables at run time.

use super::{
    catalog::{
        defects::{self, Defect, Harm, Need, State},
        signs::{
            definition::{self, Kind},
            index::{self, FoundBy, Index, Link, Texts},
            pattern::{self, Limit, Piece, Strength, Text},
        },
        table::{self, TableError},
    },
    files::{fail_build, read, write},
    kinds,
    literal::{Literal, by_debug, by_fields},
    prose,
    rows::Rows,
    wordings::SignText,
};

const FOLDER: &str = "src/catalog/signs";
const DEFECTS: &str = "src/catalog/defects.tsv";

by_debug!("": FoundBy, Limit, Link);
by_debug!("Harm::": Harm);
by_debug!("State::": State);
by_debug!("Strength::": Strength);
by_fields!(Piece: text, limit);
by_fields!(Text: sign, degree, pieces, longest, size, is_fixed, has_limit, is_of_embedder, found_by);
by_fields!(Index: slots, links, ascii, wide, beginnings);
by_fields!(
    Kind: name, is_good, why, is_question, is_generic_error, is_host_wide, is_whole,
    affects_clients, points_to, over_by, repeats, is_forgiven, mild, min_lines, all_of, none_of,
    within, takes
);
by_fields!(
    Defect: id, since, fixed, harms, needs, state, reported_sign, harm, cure, needs_upgrade, source
);

impl Literal for Need {
    fn literal(&self) -> String {
        match self {
            Self::Flag(name) => format!("Need::Flag({})", name.literal()),
            Self::Event(event) => format!("Need::Event(Event::{event:?})"),
            plain => format!("Need::{plain:?}"),
        }
    }
}

/// Writes the constants and returns the names of all signs, in id order.
pub(super) fn compile(rows: &Rows, generated: Vec<SignText<'_>>) -> Vec<String> {
    let path = format!("{FOLDER}/signs.toml");
    let kinds = kinds::read(&path, &(read(&path) + &rows.signs())).unwrap_or_else(|error| {
        fail_build(&error.to_string());
        Vec::new()
    });
    for result in [write_tables(&kinds, generated, rows), prose::compile(&kinds)] {
        result.unwrap_or_else(|error| fail_build(&error.to_string()));
    }
    kinds.into_iter().map(|kind| kind.name.into()).collect()
}

fn write_tables(
    kinds: &[Kind],
    generated: Vec<SignText<'_>>,
    rows: &Rows,
) -> Result<(), TableError> {
    let texts = read_texts(kinds, generated, rows)?;
    let (mut defects, mut defect_texts) = (Vec::new(), Vec::new());
    defects::add(DEFECTS, &read(DEFECTS), kinds, &mut defects, &mut defect_texts)?;
    write("kinds.rs", &kinds.literal());
    write("texts.rs", &texts.literal());
    write("defects.rs", &defects.literal());
    write("defect_texts.rs", &defect_texts.literal());
    write("index.rs", &Index::new(Texts(&texts, &defect_texts)).literal());
    Ok(())
}

/// The rows of `texts.tsv`, with the rows generated from messages merged in.
fn merged<'t>(
    path: &'t str,
    text: &str,
    mut generated: Vec<SignText<'t>>,
) -> Result<Vec<SignText<'t>>, TableError> {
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

fn read_texts(
    kinds: &[Kind],
    generated: Vec<SignText<'_>>,
    rows: &Rows,
) -> Result<Vec<Text>, TableError> {
    let signs = definition::names(kinds);
    let path = format!("{FOLDER}/texts.tsv");
    let read_row = |row: &SignText<'_>| {
        let [sign, degree, program, text] = &row.cells;
        pattern::read_row(
            sign,
            degree,
            program,
            text,
            &signs,
            table::Place { file: row.path, line: row.line },
        )
    };
    let all = merged(&path, &read(&path), generated)?;
    let mut texts = all.iter().map(read_row).collect::<Result<Vec<_>, _>>()?;
    index::choose_words(&mut texts);
    let own = rows.texts().map(|(file, line, sign, words)| {
        let place = table::Place { file, line };
        let own = Text::read(signs.get(sign).copied().unwrap_or_default(), Strength::Proves, words, place)?;
        match texts.iter().find(|known| known.pieces().eq(own.pieces())).and_then(|known| kinds.get(usize::from(known.sign))) {
            Some(Kind { name, .. }) => Err(place.mistake(format!(
                "{FOLDER}/texts.tsv or a message has `{words}` as a text of `{name}`: name that sign, or take it out there"
            ))),
            None => Ok(own),
        }
    });
    let mut own = own.collect::<Result<Vec<_>, _>>()?;
    index::choose_words(&mut own);
    texts.append(&mut own);
    Ok(texts)
}
