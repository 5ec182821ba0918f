//! Builds the commands with which a story ends.

use std::cmp::Reverse;

use super::Request;
use crate::{
    cli::explain::input_words,
    diagnosis::{ShortPaths, Story},
    platform::shell_quote,
    render::{axis, story::NextCommand},
};

/// The length of the window of `--around`. It shows nothing new of a story that is no longer.
const AROUND_SECONDS: i64 = 11 * 60;

/// Returns the command that opens the line of the worst row, and one that shows
/// more: the time around that row, or the log lines of a short story.
pub(super) fn commands(
    request: &Request<'_>,
    story: &Story,
    paths: &ShortPaths,
) -> Vec<NextCommand> {
    let (arguments, words) = (request.arguments, &request.words.story_page);
    let inputs = input_words(&arguments.inputs).filter(|_| arguments.shows_names());
    let inputs = inputs.as_deref().unwrap_or("<INPUT>");
    let command = |purpose, flags: String| NextCommand {
        purpose,
        command: format!("etcd-triage timeline {inputs}{flags}"),
    };
    let worst = story.rows.iter().min_by_key(|row| Reverse((row.importance, row.longest_us)));
    let place = worst.and_then(|row| shell_quote(&paths.cite(row.lines.first()?)));
    let open = place.map(|place| command(words.next_at, format!(" --at {place}")));

    let [around, since, until, zone] = arguments.window.as_typed().map(flag);
    let members: String = arguments.member.iter().map(|it| flag(("member", Some(it)))).collect();
    let is_long =
        story.span.is_some_and(|it| it.to.as_second() - it.from.as_second() > AROUND_SECONDS);
    let more = match worst.filter(|_| is_long) {
        Some(row) => {
            let time = axis::argument(&story.axis, row.from);
            Some(command(words.next_around, format!(" --around {time}{zone}{members}")))
        }
        None if request.diagnosis.coverage.is_window_of_series => None,
        None => Some(command(
            words.next_lines,
            format!("{around}{since}{until}{zone}{members} --lines"),
        )),
    };
    open.into_iter().chain(more).collect()
}

/// Formats a flag that was given, with a space before it.
fn flag((name, value): (&str, Option<&String>)) -> String {
    let quoted = value.and_then(|value| match shell_quote(value) {
        Some(value) => Some(format!(" --{name} {value}")),
        // A value such as `-5` must be joined to its flag.
        None => shell_quote(&format!("={value}")).map(|value| format!(" --{name}{value}")),
    });
    quoted.unwrap_or_default()
}
