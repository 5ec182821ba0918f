//! Parses tables that have sections with `key = value`. Errors include the file and line.

use super::catalog::table::{Place, TableError, is_row};

/// A value of a section.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Value<'t> {
    Text(&'t str),
    Number(f64),
    Flag(bool),
    List(Vec<&'t str>),
}

impl<'t> Value<'t> {
    fn read(text: &'t str) -> Option<Self> {
        if let Some(inside) = text.strip_prefix('[').and_then(|text| text.strip_suffix(']')) {
            let items = inside.split(", ").map(str::trim).filter(|item| !item.is_empty());
            return items.map(quoted).collect::<Option<_>>().map(Self::List);
        }
        match text {
            "true" => Some(Self::Flag(true)),
            "false" => Some(Self::Flag(false)),
            _ => quoted(text).map(Self::Text).or_else(|| text.parse().ok().map(Self::Number)),
        }
    }
}

fn quoted(text: &str) -> Option<&str> {
    text.strip_prefix('"')?.strip_suffix('"').filter(|inside| !inside.contains('"'))
}

/// An entry of a table with sections. The format is a subset of TOML with each value on one line.
#[derive(Clone, Debug)]
pub(super) struct Entry<'t> {
    pub(super) place: Place<'t>,
    pub(super) section: &'t str,
    /// Empty for the section header.
    pub(super) key: &'t str,
    pub(super) value: Value<'t>,
}

/// Returns all entries. Each section starts with an entry that has no key.
pub(super) fn entries<'t>(
    file: &'t str,
    text: &'t str,
) -> impl Iterator<Item = Result<Entry<'t>, TableError>> {
    let mut section = "";
    (1..).zip(text.lines()).filter(|(_, line)| is_row(line)).map(move |(line, text)| {
        let place = Place { file, line };
        let text = text.split_once("  #").map_or(text, |(text, _)| text).trim();
        if let Some(name) = text.strip_prefix('[').and_then(|text| text.strip_suffix(']')) {
            section = quoted(name).unwrap_or(name);
            return Ok(Entry { place, section, key: "", value: Value::Flag(true) });
        }
        let known = text
            .split_once(" = ")
            .and_then(|(key, value)| Some((key.trim(), Value::read(value.trim())?)));
        let (key, value) = known
            .ok_or_else(|| place.mistake("neither `[section]` nor `key = value` on one line"))?;
        Ok(Entry { place, section, key, value })
    })
}
