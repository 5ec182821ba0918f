//! Generates a constant from each `src/words/LANGUAGE.txt`, and the structs that hold the report
//! wording. English text that is defined elsewhere is translated by the rows of
//! `src/words/LANGUAGE.tsv`.

use super::{
    files::{read, write},
    parts::{Entry, Part, parts, unquoted},
    rows::Rows,
};

const FOLDER: &str = "src/words";

/// The languages. Each part is defined by the first language that has it.
const LANGUAGES: [&str; 2] = ["en", "zh"];

pub(super) fn compile(rows: &Rows) {
    let read = |name: &str| read(&format!("{FOLDER}/{name}"));
    // Text defined elsewhere is already in English.
    let elsewhere = |name: &str| match name {
        "en" => String::new(),
        _ => read(&format!("{name}.tsv")).replacen(
            "[messages]\n",
            &format!("[messages]\n{}", rows.meanings(name)),
            1,
        ),
    };
    let files = LANGUAGES.map(|name| (name, read(&format!("{name}.txt")), elsewhere(name)));
    write("words.rs", &code(&files));
}

fn code(files: &[(&str, String, String)]) -> String {
    let languages: Vec<_> = files
        .iter()
        .map(|(name, words, elsewhere)| (name.to_uppercase(), parts(words), elsewhere))
        .collect();
    let defined =
        || languages.iter().flat_map(|(_, parts, _)| parts).filter(|part| !part.of_type.is_empty());
    let is_everywhere = |name: &str| {
        languages.iter().all(|(_, parts, _)| parts.iter().any(|part| part.name == name))
    };
    let (mut code, mut of_all) = (String::new(), String::new());
    for Part { name, of_type, about, entries } in defined() {
        let fields = entries
            .iter()
            .map(|entry| format!("/// {}\npub {}: {},\n", entry.about, entry.name, entry.code().0));
        let fields: String = fields.collect();
        if *name == "all" {
            of_all += &fields;
            continue;
        }
        let marks = if *name == "marks" {
            ""
        } else {
            "/// Marks between pieces of a sentence.\npub marks: Marks,\n"
        };
        code += &format!(
            "/// {about}\n#[derive(Clone, Copy, Debug)]\npub struct {of_type} {{\n{marks}{fields}}}\n"
        );
        let held = if is_everywhere(name) {
            (*of_type).to_owned()
        } else {
            format!("Option<&'static {of_type}>")
        };
        of_all += &format!("/// {about}\npub {name}: {held},\n");
    }
    code += &format!(
        "/// The words of one language.\n#[derive(Debug)]\npub struct Words {{\n{of_all}pub(super) rows: Sections,\n}}\n"
    );
    for (language, parts, elsewhere) in &languages {
        let mut of_all = String::new();
        for Part { name, of_type, .. } in defined() {
            let Some(part) = parts.iter().find(|part| part.name == *name) else {
                of_all += &format!("{name}: None,\n");
                continue;
            };
            let values =
                part.entries.iter().map(|entry| format!("{}: {},\n", entry.name, entry.code().1));
            let values: String = values.collect();
            if *name == "all" {
                of_all += &values;
                continue;
            }
            let marks = if *name == "marks" {
                String::new()
            } else {
                format!("marks: {language}_MARKS,\n")
            };
            let own = format!("{language}_{}", name.to_uppercase());
            code += &format!("const {own}: {of_type} = {of_type} {{\n{marks}{values}}};\n");
            of_all += &if is_everywhere(name) {
                format!("{name}: {own},\n")
            } else {
                format!("{name}: Some(&{own}),\n")
            };
        }
        let rows: String = sections(elsewhere)
            .iter()
            .map(|(name, rows)| format!("({name:?}, &{rows:?}),\n"))
            .collect();
        code += &format!(
            "/// The words of one language.\npub const {language}: Words = Words {{\n{of_all}rows: &[\n{rows}],\n}};\n"
        );
    }
    let all: String =
        files.iter().map(|(name, ..)| format!("({name:?}, &{}), ", name.to_uppercase())).collect();
    code + &format!(
        "/// All languages, by the name that `--lang` takes.\npub const LANGUAGES: &[(&str, &Words)] = &[{all}];\n"
    )
}

impl Entry<'_> {
    /// Returns the entry's type and value as Rust code.
    fn code(&self) -> (String, String) {
        let row = |row: &Vec<&str>| {
            row.iter().map(|column| format!("{column:?}")).collect::<Vec<_>>().join(", ")
        };
        match self.rows.first().map_or(2, Vec::len) {
            _ if !self.text.is_empty() => {
                ("&'static str".to_owned(), format!("{:?}", unquoted(self.text)))
            }
            1 => {
                let items: Vec<String> = self.rows.iter().map(row).collect();
                (format!("[&'static str; {}]", items.len()), format!("[{}]", items.join(", ")))
            }
            columns => {
                let rows: String =
                    self.rows.iter().map(|columns| format!("({}), ", row(columns))).collect();
                (format!("&'static [({})]", "&'static str, ".repeat(columns)), format!("&[{rows}]"))
            }
        }
    }
}

/// Parses `[name]` headers and the two-column rows below each.
fn sections(text: &str) -> Vec<(&str, Vec<(&str, &str)>)> {
    let mut sections: Vec<(&str, Vec<(&str, &str)>)> = Vec::new();
    for line in text.lines() {
        if let Some(name) = line.strip_prefix('[').and_then(|line| line.strip_suffix(']')) {
            sections.push((name, Vec::new()));
        } else if let (Some(row), Some((_, rows))) = (line.split_once('\t'), sections.last_mut()) {
            rows.push(row);
        }
    }
    sections
}
