//! `analyze --around`: diagnoses a past moment, and marks the report as one on the past.

use crate::{
    analyze::{PastMoment, SecondReading, past_moment},
    cli::window::WindowFlags,
    diagnosis::{
        Around, Step,
        axis::{ClockNoteKind, TimeAxis, Window},
    },
    facts::clocks::Clocks,
    render::axis,
    words::{ITEM_SEPARATOR, Values, Words, fill},
};

/// Diagnoses the typed time. `inputs` stands for the inputs in commands, and `messages` is the
/// language of an error.
pub(super) fn diagnose(
    time: &WindowFlags,
    reading: SecondReading<'_>,
    inputs: &str,
    words: &Words,
    messages: &Words,
) -> Result<PastMoment, String> {
    let chosen = time.resolve(&Clocks::of(&reading.evidence.facts), messages)?;
    let (on, asked) = (&chosen.axis, chosen.typed.ok_or(messages.axis.no_times)?);
    let mut past = past_moment(reading, asked, words).map_err(|error| error.to_string())?;
    let step =
        |says: &str, command: String| Step::new(says, Some(format!("etcd-triage {command}")));
    let look = if past.diagnosis.happened.is_empty() {
        step(words.past.see_story, format!("timeline {inputs}"))
    } else {
        let time = axis::argument(on, chosen.moment.unwrap_or(past.as_of));
        step(words.past.see_events, format!("timeline {inputs} --around {time}"))
    };
    past.diagnosis.around = Some(Around {
        time: axis::machine(on, asked.since),
        as_of: axis::machine(on, past.as_of),
        label: axis::time(on, past.as_of),
        is_covered: past.is_covered,
        says: opening(&past, on, asked, words),
        steps: vec![look, step(words.past.see_end, format!("analyze {inputs}"))],
    });
    Ok(past)
}

/// Says which time the report is about, which logs lack it, and what was assumed about clocks.
fn opening(past: &PastMoment, on: &TimeAxis, asked: Window, words: &Words) -> String {
    let is_same_day = on.civil(asked.until).date() == on.civil(past.as_of).date();
    let as_of = if is_same_day { axis::clock(on, past.as_of) } else { axis::time(on, past.as_of) };
    let times = Values::from([("time", axis::span(on, asked, words)), ("as_of", as_of)]);
    let mut sentences = vec![fill(words.past.opening, &times)];
    if let Some(began) = past.first_trouble().filter(|began| *began > asked.until) {
        sentences.push(fill(words.past.later, &Values::from([("time", axis::clock(on, began))])));
    }
    if past.is_covered && !past.lacking.is_empty() {
        let keys: Vec<String> = past.lacking.iter().map(|key| key.escaped().to_string()).collect();
        let members = words.value(&keys.join(&ITEM_SEPARATOR.to_string()));
        sentences.push(fill(words.past.lacking, &Values::from([("members", members)])));
    }
    // Only the notes that move a time matter for the choice of the moment.
    let mut moved = on.clone();
    moved
        .notes
        .retain(|it| !matches!(it.kind, ClockNoteKind::Differ(_) | ClockNoteKind::SameZoneAssumed));
    sentences.extend(axis::notes(&moved, words));
    sentences.join(words.answer.list[2])
}
