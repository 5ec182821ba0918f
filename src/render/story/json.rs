//! The story as JSON, one row a line, as `docs/timeline.schema.json` describes it.

use std::io::{self, Write};

use crate::{
    diagnosis::{Story, StoryRecord},
    render::{axis::machine, json::write_line},
};

/// Writes one line for each row.
///
/// # Errors
/// When the output cannot be written.
pub fn write(story: &Story, out: &mut dyn Write) -> io::Result<()> {
    story.rows.iter().try_for_each(|row| {
        let [time, until] = [row.from, row.until].map(|at| machine(&story.axis, at));
        write_line(&StoryRecord::dated(row, time, until), out)
    })
}
