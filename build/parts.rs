//! Parses the hand-written table format that is used for report wording and for platforms.
//!
//! ```text
//! [text: TextWords] The text report.
//! # How many steps are not on the first page.
//! more_steps: … and {n} more {n#step|steps}: -v
//! # Columns of the evidence: a list.
//! evidence_columns:
//! - member
//! - evidence
//! # Marks of risk, by name: a table.
//! risks:
//!   careful: CAREFUL
//! ```
//!
//! A text that starts or ends with a space is put in quotation marks.

/// A header such as `[text: TextWords] The text report.` and its entries. The entries of `all` get
/// no struct of their own.
pub(super) struct Part<'t> {
    pub(super) name: &'t str,
    /// The name of the struct, given only where the part is defined.
    pub(super) of_type: &'t str,
    pub(super) about: &'t str,
    pub(super) entries: Vec<Entry<'t>>,
}

pub(super) struct Entry<'t> {
    pub(super) about: &'t str,
    pub(super) name: &'t str,
    pub(super) text: &'t str,
    /// Items of a list, which have one column, or rows of a table.
    pub(super) rows: Vec<Vec<&'t str>>,
}

pub(super) fn parts(text: &str) -> Vec<Part<'_>> {
    let (mut parts, mut comment): (Vec<Part<'_>>, _) = (Vec::new(), "");
    for line in text.lines() {
        if let Some((head, about)) = line.strip_prefix('[').and_then(|line| line.split_once(']')) {
            let (name, of_type) = head.split_once(": ").unwrap_or((head, ""));
            parts.push(Part { name, of_type, about: about.trim(), entries: Vec::new() });
            continue;
        }
        let Some(part) = parts.last_mut() else { continue };
        let row = line.strip_prefix("  ").and_then(|row| row.split_once(": "));
        if let Some(about) = line.strip_prefix("# ") {
            comment = about;
        } else if let (Some(item), Some(list)) = (line.strip_prefix("- "), part.entries.last_mut())
        {
            list.rows.push(vec![unquoted(item)]);
        } else if let (Some((key, words)), Some(table)) = (row, part.entries.last_mut()) {
            table.rows.push(std::iter::once(key).chain(words.split(" | ")).collect());
        } else if let Some((name, text)) = line.split_once(':') {
            part.entries.push(Entry {
                about: std::mem::take(&mut comment),
                name,
                text: text.trim(),
                rows: Vec::new(),
            });
        }
    }
    parts
}

pub(super) fn unquoted(text: &str) -> &str {
    text.strip_prefix('"').and_then(|text| text.strip_suffix('"')).unwrap_or(text)
}
