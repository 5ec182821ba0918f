//! Chooses the file with the errors of the host's services.

use super::Text;
use crate::{
    bundle::Lines,
    layout::is_collected,
    parse::{
        application_errors::{ApplicationErrors, FILE},
        extract::Extract,
    },
};

/// Reads that file with this parser alone, so that its errors never pass for etcd's. Returns `None`
/// for any other file.
pub(super) fn read_alone(lines: &mut Lines<'_>) -> Option<Text> {
    let path = lines.source().path();
    if !is_collected(path) || !path.ends_with(FILE) {
        return None;
    }
    let mut application_errors = ApplicationErrors::default();
    while let Some(line) = lines.next_line() {
        application_errors.line(line);
    }
    let extract = Extract {
        lines: lines.number(),
        understood: lines.number(),
        application_errors,
        ..Extract::default()
    };
    Some(Text { extract: Box::new(extract), ..Text::default() })
}
