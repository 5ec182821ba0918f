//! Prints the progress of a collection: on a terminal in one line that changes, and elsewhere in a
//! line for each item.

use unicode_width::UnicodeWidthStr;

use super::{from_env, watch_progress::is_in_foreground};
use crate::{
    bundle::{Row, RowState},
    cli::output::Output,
    collect::{Event, Progress},
    render::units::bytes,
    text::{escape, escape_path},
    words::{Values, Words, fill},
};

/// Prints the progress message for an event of the collection.
pub(super) fn print_event(event: &Event<'_>, words: &Words, output: &Output) {
    let is_one_line = is_in_foreground() && from_env("TERM").as_deref() != Some("dumb");
    let show = |line: &str| if is_one_line { output.status(line) } else { output.progress(line) };
    match event {
        Event::Leftovers(folders) => {
            for folder in *folders {
                output.print_error(&fill(
                    words.collect.leftover,
                    &Values::from([("path", escape_path(folder))]),
                ));
            }
        }
        Event::Waiting(left) => show(&fill(
            words.collect.waiting,
            &Values::from([("n", left.as_secs_f64().ceil().to_string())]),
        )),
        // The total is left out, because it grows as members are found.
        Event::Begins(at, _, row) if is_one_line => show(&fill(
            words.collect.collecting,
            &Values::from([("n", at.to_string()), ("path", escape(row_name(row)).to_string())]),
        )),
        Event::Ended(at, of, row) if !is_one_line => show(&row_progress_line(*at, *of, row, words)),
        Event::Begins(..) | Event::Ended(..) | Event::Preview(..) => {}
        Event::Node(node, failure @ Progress::Failed(_)) => {
            output.progress(&node_progress_line(node, failure, words));
        }
        Event::Node(node, progress) => show(&node_progress_line(node, progress, words)),
        Event::Sealing => show(words.collect.sealing),
    }
}

/// Formats the progress of a remote node.
fn node_progress_line(node: &str, progress: &Progress, words: &Words) -> String {
    let mut values = Values::from([("node", escape(node).to_string())]);
    let template = match progress {
        Progress::Row { rows, path } => {
            values.extend([("n", rows.to_string()), ("path", escape(path).to_string())]);
            words.collect.node_row
        }
        Progress::Done { bytes: size, ms } => {
            values.extend([("size", bytes(*size)), ("n", ms.div_ceil(1000).to_string())]);
            words.collect.node_done
        }
        Progress::Failed(why) => {
            values.insert("why", escape(&words.translate(why)).to_string());
            words.collect.node_failed
        }
    };
    fill(template, &values)
}

fn row_progress_line(at: usize, total: usize, row: &Row, words: &Words) -> String {
    let state = words.translate(row.state.map_or("", RowState::as_str));
    let state = format!("{state}{}", " ".repeat(9_usize.saturating_sub(state.width())));
    let bytes = row.bytes.map_or_else(|| "-".to_owned(), bytes);
    let seconds =
        row.ms.map_or_else(|| "-".to_owned(), |ms| format!("{}.{} s", ms / 1000, ms % 1000 / 100));
    format!(
        "{at:3}/{total} {:42} {state} {bytes:>9} {seconds:>7}",
        escape(row_name(row)).to_string()
    )
}

/// Returns a row's path relative to its node's folder. For an ssh row, which covers a whole node,
/// the path includes the node.
pub(in crate::cli) fn row_name(row: &Row) -> &str {
    if row.kind == "ssh" {
        return row.path.strip_prefix("nodes/").unwrap_or(&row.path);
    }
    row.path.splitn(3, '/').nth(2).unwrap_or(&row.path)
}
