//! Renders the result of an upgrade check as terminal text or as Markdown.

use std::io::{self, Write};

use super::{
    markdown::{plain, titled},
    wrap,
};
use crate::{
    diagnosis::{Readiness, Requirement, Upgrade},
    text::{InputNames, escape},
    words::UpgradeWords,
};

/// The requirement states in report order, each with the index of its title.
const PARTS: [(Readiness, usize); 3] =
    [(Readiness::NotYet, 0), (Readiness::CannotTell, 1), (Readiness::Ready, 2)];

fn answer(upgrade: &Upgrade, words: &UpgradeWords) -> &'static str {
    let ([ready, cannot_tell, not_yet], [downgrade, _]) = (words.answers, words.downgrade);
    match upgrade.answer {
        _ if upgrade.downgrade => downgrade,
        // There are no requirements if all members already run the release.
        Readiness::Ready if upgrade.requirements.is_empty() => words.up_to_date,
        Readiness::Ready => ready,
        Readiness::CannotTell => cannot_tell,
        Readiness::NotYet => not_yet,
    }
}

/// Groups the requirements by state, with a title for each group.
fn parts<'u>(
    upgrade: &'u Upgrade,
    words: &UpgradeWords,
) -> Vec<(&'static str, Vec<&'u Requirement>)> {
    let group = |(state, title): (Readiness, usize)| {
        let all: Vec<&Requirement> =
            upgrade.requirements.iter().filter(|requirement| requirement.state == state).collect();
        (words.titles.get(title).copied().unwrap_or_default(), all)
    };
    PARTS.into_iter().map(group).filter(|(_, all)| !all.is_empty()).collect()
}

/// Returns the title and the steps of the upgrade or downgrade. Upgrade steps are shown only once
/// all requirements are met.
fn steps<'u>(upgrade: &'u Upgrade, words: &UpgradeWords) -> (&'static str, &'u [String]) {
    let ([.., up], [_, down]) = (words.titles, words.downgrade);
    let shows_steps = upgrade.downgrade || upgrade.answer == Readiness::Ready;
    (if upgrade.downgrade { down } else { up }, if shows_steps { &upgrade.steps } else { &[] })
}

/// Writes the result for a terminal: first the answer, then the requirements and steps.
///
/// # Errors
/// When the output cannot be written.
pub fn text(
    upgrade: &Upgrade,
    words: &UpgradeWords,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    text_with_names(upgrade, &InputNames::default(), words, width, out)
}

/// Like [`text`], and cites the inputs by their names.
pub(crate) fn text_with_names(
    upgrade: &Upgrade,
    inputs: &InputNames,
    words: &UpgradeWords,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    wrap::item(
        out,
        width,
        "",
        &format!("{}{}{}", answer(upgrade, words), words.marks.colon, upgrade.headline),
    )?;
    for (title, requirements) in parts(upgrade, words) {
        writeln!(out, "\n{title}\n")?;
        for requirement in requirements {
            let at = requirement
                .evidence
                .first()
                .map(|shown| {
                    let place = shown.quote.citation();
                    let path = inputs.path(place.path());
                    words.marks.aside(&format!("{}:{}", path.escaped(), place.line()))
                })
                .unwrap_or_default();
            wrap::item(out, width, "- ", &format!("{}{at}", requirement.says))?;
            if let Some(command) = &requirement.command {
                writeln!(out, "    {}", escape(command))?;
            }
        }
    }
    let (title, steps) = steps(upgrade, words);
    if !steps.is_empty() {
        writeln!(out, "\n{title}\n")?;
    }
    for (number, step) in (1..).zip(steps) {
        wrap::item(out, width, &format!("{number}. "), step)?;
    }
    Ok(())
}

/// Writes the result as Markdown, for a ticket.
///
/// # Errors
/// When the output cannot be written.
pub fn markdown(upgrade: &Upgrade, words: &UpgradeWords, out: &mut dyn Write) -> io::Result<()> {
    writeln!(out, "{}", titled(answer(upgrade, words), words.marks, &plain(&upgrade.headline)))?;
    for (title, requirements) in parts(upgrade, words) {
        writeln!(out, "\n**{title}**\n")?;
        for requirement in requirements {
            writeln!(out, "- {}", plain(&requirement.says))?;
            if let Some(command) = &requirement.command {
                writeln!(out, "\n      {}\n", escape(command))?;
            }
        }
    }
    let (title, steps) = steps(upgrade, words);
    if !steps.is_empty() {
        writeln!(out, "\n**{title}**\n")?;
    }
    for (number, step) in (1..).zip(steps) {
        writeln!(out, "{number}. {}", plain(step))?;
    }
    Ok(())
}
