//! The story as a Markdown table, alone or as a part of the report.

use std::io::{self, Write};

use super::{Footer, happened, members, notes, sentence, time_after, title};
use crate::{
    diagnosis::{Diagnosis, Story, StoryRow},
    render::markdown::{fenced, plain, table},
    words::Words,
};

/// Writes the story as a page of its own.
///
/// # Errors
/// When the output cannot be written.
pub fn write(story: &Story, footer: &Footer, words: &Words, out: &mut dyn Write) -> io::Result<()> {
    writeln!(out, "## {}\n", plain(&title(story, words)))?;
    body(story, words, out)?;
    footer.remarks.iter().try_for_each(|remark| writeln!(out, "\n{}", plain(remark)))?;
    footer.next.iter().try_for_each(|next| {
        writeln!(out, "\n{}\n", plain(next.purpose))?;
        fenced(out, "", "sh", std::slice::from_ref(&next.command))
    })
}

/// Writes the few events below the summary of a report.
pub(in crate::render) fn write_happened(
    diagnosis: &Diagnosis,
    words: &Words,
    out: &mut dyn Write,
) -> io::Result<()> {
    let sentences = happened::sentences(diagnosis, words);
    if !sentences.is_empty() {
        writeln!(out, "\n### {}\n", plain(&happened::title(diagnosis, words)))?;
    }
    sentences.iter().try_for_each(|says| writeln!(out, "- {}", plain(says)))
}

/// Writes the story as a folded section of a report, and the command for more.
pub(in crate::render) fn write_folded(
    story: &Story,
    words: &Words,
    out: &mut dyn Write,
) -> io::Result<()> {
    if story.rows.is_empty() {
        return Ok(());
    }
    writeln!(out, "\n<details>\n<summary>{}</summary>\n", plain(&title(story, words)))?;
    body(story, words, out)?;
    let more = plain(words.story_page.more);
    writeln!(out, "\n{more}{}`{}`\n\n</details>", words.marks.colon, happened::COMMAND)
}

fn body(story: &Story, words: &Words, out: &mut dyn Write) -> io::Result<()> {
    let mut before = None;
    let cells = |row: &StoryRow| {
        [
            time_after(&story.axis, before.replace(row.from), row.from),
            members(row, words),
            sentence(&story.axis, row, words),
            row.lines.first().map(|it| format!("{}:{}", it.path, it.line)).unwrap_or_default(),
        ]
    };
    if story.rows.is_empty() {
        writeln!(out, "{}", plain(words.story_page.no_events))?;
    } else {
        table(out, &words.story_page.columns, story.rows.iter().map(cells))?;
    }
    let notes = notes(story, words);
    if !notes.is_empty() {
        writeln!(out)?;
    }
    notes.iter().try_for_each(|note| writeln!(out, "- {}", plain(note)))
}
