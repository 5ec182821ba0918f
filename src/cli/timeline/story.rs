//! Prints the story.

use super::{Format, Request, next};
use crate::{
    analyze::{self, SCREEN_ROWS, StoryOptions},
    cli::{
        Exit,
        output::{Destination, Output},
    },
    diagnosis::{Story, axis::Window},
    render::story::{self, Footer, json, markdown, text},
    words::Words,
};

/// Prints the story. `messages` is the language of standard error.
pub(super) fn print(
    request: &Request<'_>,
    to: Destination,
    messages: &Words,
    output: &Output,
) -> Result<Exit, Exit> {
    let (arguments, evidence, words) = (request.arguments, request.reading.evidence, request.words);
    let unread = story::unread(&request.diagnosis, messages);
    unread.iter().for_each(|warning| output.print_error(warning));
    if request.diagnosis.story.span.is_none() {
        output.print_error(messages.story_page.no_dates);
        // An earlier timeline in the output file must not pass for this one.
        return output.data_to(to, |_| Ok(())).map(|()| Exit::Unsure);
    }
    let options = StoryOptions {
        window: request.chosen.window.unwrap_or(Window::ALL),
        members: request.members.clone(),
        max_rows: (!arguments.all).then_some(SCREEN_ROWS),
    };
    let story = analyze::story_in_detail(request.reading, &request.diagnosis, &options, words)
        .map_err(|error| output.usage_error(error))?;
    let story = Story { axis: request.chosen.axis.clone(), ..story };
    let paths = analyze::short_paths(evidence, &story);
    // The remarks count the lines of all members and times.
    let is_whole = request.chosen.window.is_none() && request.members.is_empty();
    let remarks = if is_whole { story::remarks(&request.diagnosis, words) } else { Vec::new() };
    let footer = Footer { remarks, next: next::commands(request, &story, &paths) };
    let width =
        arguments.width.map_or_else(|| output.width_for(arguments.output.as_deref()), usize::from);
    output.data_to(to, |out| match arguments.format {
        Format::Text => text::write(&story, &paths, &footer, words, width, out),
        Format::Markdown => markdown::write(&story, &footer, words, out),
        Format::Json => json::write(&story, out),
    })?;
    if arguments.format == Format::Json {
        story::limits(&story, messages).iter().for_each(|note| output.progress(note));
    }
    Ok(Exit::Ok)
}
