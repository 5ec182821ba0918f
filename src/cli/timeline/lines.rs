//! Prints the merged log lines, or the lines around a citation.

use super::{Format, Request};
use crate::{
    analyze::{self, CitedPlace, ExcerptLimits},
    cli::{
        Exit,
        output::{Destination, Output},
        progress,
    },
    diagnosis::{Diagnosis, axis::Window},
    facts::clocks::Clocks,
    render::log_lines::{self, LineFormat, LineWriter},
    sort::StableSort,
    text::escape,
    words::{Values, Words, fill},
};

/// Maximum number of files that are shown for one citation: one for each member of a large cluster.
const MAX_SHOWN_FILES: usize = 7;

/// Parses the value of `--at`.
pub(super) fn citation(text: &str) -> Result<CitedPlace, &'static str> {
    CitedPlace::read(text)
        .ok_or("write it as a report does, such as db-1/etcd.log:120 or etcd.log:120-125")
}

fn line_format(format: Format) -> LineFormat {
    match format {
        Format::Text => LineFormat::Text,
        Format::Json => LineFormat::Json,
        Format::Markdown => LineFormat::Markdown,
    }
}

/// Prints the lines of the window. `messages` is the language of standard error.
pub(super) fn print(
    request: &Request<'_>,
    clocks: &Clocks,
    to: Destination,
    messages: &Words,
    output: &Output,
) -> Result<Exit, Exit> {
    let (reading, axis) = (request.reading, &request.chosen.axis);
    let window = request.chosen.window.unwrap_or(Window::ALL);
    let sort = || analyze::lines(reading, clocks, window, &request.members);
    let merged = progress::watch_again(&reading.limits.meter, output, &messages.shell, sort)
        .map_err(|error| output.usage_error(error))?;
    let (format, mut counts) = (line_format(request.arguments.format), None);
    output.stream_to(to, |out, is_coloured| {
        let mut writer = LineWriter::new(
            format,
            axis,
            &merged.names,
            merged.labels(),
            is_coloured,
            request.words,
        );
        counts = Some(merged.for_each(|record| writer.write(record, out))?);
        writer.finish(out)
    })?;
    // A reader such as `head` may have closed the pipe before the lines were counted.
    let Some(counts) = counts else { return Ok(Exit::Ok) };
    log_lines::notes(&counts, axis, messages).iter().for_each(|note| output.progress(note));
    Ok(if counts.printed == 0 && window == Window::ALL { Exit::Unsure } else { Exit::Ok })
}

/// Prints the lines around a citation. If its path fits several files, those that the report cites
/// at this line are shown, or else all.
pub(super) fn print_cited(
    request: &Request<'_>,
    typed: &CitedPlace,
    clocks: &Clocks,
    to: Destination,
    messages: &Words,
    output: &Output,
) -> Result<Exit, Exit> {
    let (reading, says) = (request.reading, &messages.log_lines);
    let names = &reading.evidence.facts.input_names;
    let mut places = analyze::find_cited(reading, typed, &request.members);
    let refusal = if places.is_empty() { says.no_file } else { says.no_line };
    places.stable_sort_by_cached_key(|place| !is_quoted(&request.diagnosis, place));
    let quoted = places.partition_point(|place| is_quoted(&request.diagnosis, place));
    let shown = if quoted > 0 { quoted } else { places.len() };
    let others = places.split_off(shown.min(MAX_SHOWN_FILES));
    let context_lines = request.arguments.context;
    let limits = ExcerptLimits {
        context_lines,
        window_lines: 0,
        line_chars: usize::MAX,
        is_redacted: false,
    };
    let mut contexts = analyze::excerpts(reading, clocks, &places, &[], limits)
        .map_err(|error| output.usage_error(error))?
        .contexts;
    contexts.retain(|context| !context.lines.is_empty());
    let format = line_format(request.arguments.format);
    if !contexts.is_empty() {
        output.data_to(to, |out| log_lines::write_contexts(&contexts, names, format, out))?;
    }
    if let Some(other) = others.first() {
        let path = names.path(&other.path).escaped().to_string();
        let values = Values::from([("n", others.len().to_string()), ("path", path)]);
        output.progress(&fill(says.several_files, &values));
    }
    if contexts.is_empty() {
        let values = [("path", escape(&typed.path).to_string()), ("line", typed.line.to_string())];
        return Err(output.usage_error(fill(refusal, &Values::from(values))));
    }
    Ok(Exit::Ok)
}

fn is_quoted(diagnosis: &Diagnosis, place: &CitedPlace) -> bool {
    let verdict = &diagnosis.verdict;
    let of_findings = diagnosis.findings.iter().flat_map(|finding| &finding.evidence);
    of_findings
        .chain(&verdict.signs)
        .chain(verdict.grounds.iter().flat_map(|row| &row.evidence))
        .chain(verdict.episodes.iter().flat_map(|row| &row.evidence))
        .chain(verdict.clients.iter().flat_map(|row| &row.evidence))
        .chain(verdict.remarks.iter().flat_map(|row| &row.evidence))
        .map(|shown| shown.quote.citation())
        .any(|citation| citation.line() == place.line && citation.path() == place.path)
}
