//! Prints the summary after a collection: the bundle's diagnosis, any missing evidence and how to
//! get it, and the next steps.

#![expect(
    clippy::disallowed_methods,
    reason = "a bundle that went to standard output is removed from its folder here"
)]

use std::{
    collections::BTreeSet,
    fs,
    io::{self, Write},
    path::Path,
};

use super::{
    Exit,
    advice::{self, Advice},
    analyze::FailOn,
    collect::before::{self, Before},
    missing,
    output::Output,
    processors::processors,
    sharing,
};
use crate::{
    analyze,
    bundle::{EndedBy, Input, Limits, Row},
    collect::{Collected, Prometheus, was_cut_short},
    diagnosis::{Diagnosis, Subject},
    render::{self, units, wrap},
    text::{Untrusted, escape, escape_path},
    words::{Values, Words, fill},
};

/// The flags that shape the summary of a collection.
#[derive(Debug)]
pub(super) struct Summary {
    pub(super) fail_on: Option<FailOn>,
    pub(super) has_checklist: bool,
    pub(super) before: Option<Before>,
    /// The request to collect as root, if rights were missing. It has the user's own words, and so
    /// no pseudonyms.
    pub(super) as_root: Vec<Advice>,
}

/// Analyses the finished bundle and prints the summary. With `to_stdout`, the bundle is copied to
/// stdout and the summary goes to stderr.
pub(super) fn close(
    collected: &Collected,
    summary: Summary,
    to_stdout: bool,
    words: &Words,
    output: &Output,
) -> Exit {
    if to_stdout {
        let sent = output.copy_file(&collected.path);
        let exit =
            sent.err().unwrap_or_else(|| print_summary(collected, summary, None, words, output));
        // The bundle was built in a temporary folder and is no longer needed.
        let _ = fs::remove_file(&collected.path);
        return exit;
    }
    print_summary(collected, summary, Some(&collected.path), words, output)
}

/// Prints the diagnosis and the missing evidence. `kept` is the bundle's path, unless it went to
/// stdout.
fn print_summary(
    collected: &Collected,
    summary: Summary,
    kept: Option<&Path>,
    words: &Words,
    output: &Output,
) -> Exit {
    let is_restored = summary.before.as_ref().is_some_and(|before| before.is_restored);
    let (is_check, mut mismatch) = (summary.before.is_some(), None);
    let mut diagnosis = match analyze::read(
        &[Input::Path(collected.path.clone())],
        &Limits { threads: processors(), ..super::limits::with_spool() },
    ) {
        Ok(mut evidence) => {
            let earlier = summary.before.into_iter().map(|it| (it.name, it.evidence)).collect();
            let old = analyze::baseline(&mut evidence, earlier).map_or_else(
                |error| {
                    mismatch = Some(error);
                    None
                },
                |baseline| baseline.evidence,
            );
            let mut diagnosis = analyze::judge_without_charts(&evidence, words);
            diagnosis.changes =
                old.and_then(|old| analyze::changes(&old, &evidence, &diagnosis, words));
            diagnosis.checklist =
                summary.has_checklist.then(|| analyze::checklist(&evidence, &diagnosis, words));
            diagnosis
        }
        Err(error) => {
            output.print_error(&error.to_string());
            return Exit::Unsure;
        }
    };
    unmask_steps(&mut diagnosis, collected, words);
    let width = output.width();
    let write = |out: &mut dyn Write| {
        match &diagnosis.checklist {
            Some(checklist) => render::checklist::text(&diagnosis, checklist, words, width, out)?,
            None => {
                render::text::write_verdict(&diagnosis, words, width, out)?;
                let input = kept.and_then(|path| super::explain::input_words(&[path.to_owned()]));
                render::story::happened::write(&diagnosis, input.as_deref(), words, width, out)?;
            }
        }
        write_missing(collected, &summary.as_root, words, output, out)?;
        write_bundle_summary(collected, kept, &diagnosis.input.digest, words, output, out)?;
        sharing::write_summary(collected, words, width, out)
    };
    let written = if kept.is_some() { output.data(write) } else { output.data_to_stderr(write) };
    match (written, summary.fail_on) {
        (Err(exit), _) => exit,
        (Ok(()), _) if is_check => mismatch
            .map_or_else(|| before::exit(&diagnosis, is_restored), |why| output.usage_error(why)),
        (Ok(()), Some(fail_on)) if fail_on.is_met(&diagnosis) => Exit::Found,
        (Ok(()), _) if collected.is_complete() => Exit::Ok,
        (Ok(()), _) => Exit::Unsure,
    }
}

/// Puts the real names back into the headline, the steps and the questions, so that the operator
/// can run their commands.
fn unmask_steps(diagnosis: &mut Diagnosis, collected: &Collected, words: &Words) {
    let unmask = |text: &mut String| {
        *text = collected.unmask(text.replace(words.next.pseudonyms, "").trim_end());
    };
    let unmask_hosts = |hosts: &mut [Untrusted]| {
        hosts.iter_mut().for_each(|host| *host = collected.unmask(host.raw()).into());
    };
    unmask(&mut diagnosis.verdict.headline);
    diagnosis.verdict.covers.iter_mut().for_each(|covered| unmask_hosts(&mut covered.members));
    for finding in &mut diagnosis.findings {
        unmask(&mut finding.says);
        for cause in &mut finding.possibilities {
            [&mut cause.says].into_iter().chain(&mut cause.command).for_each(unmask);
        }
    }
    for row in &mut diagnosis.happened.rows {
        unmask(&mut row.says);
        unmask_hosts(&mut row.members);
    }
    diagnosis.verdict.episodes.iter_mut().for_each(|row| unmask_hosts(&mut row.members));
    for answer in diagnosis.files.iter_mut().flat_map(|files| &mut files.backup_answers) {
        unmask(&mut answer.says);
    }
    diagnosis.coming_up.iter_mut().for_each(|row| unmask(&mut row.says));
    diagnosis.verdict.remarks.iter_mut().for_each(|remark| unmask(&mut remark.says));
    for step in diagnosis.findings.iter_mut().flat_map(|finding| &mut finding.steps) {
        [&mut step.step, &mut step.title].into_iter().chain(&mut step.command).for_each(unmask);
        unmask_hosts(&mut step.hosts);
    }
    for claim in &mut diagnosis.claims.effects {
        if let Subject::Member(key) = &mut claim.about {
            unmask_hosts(std::slice::from_mut(key));
        }
    }
    if let Some(margin) = &mut diagnosis.claims.margin {
        unmask_hosts(&mut margin.value.counts_on);
        unmask_hosts(&mut margin.value.slow);
    }
    if let Some(history) = &mut diagnosis.history {
        unmask(&mut history.says);
        for pattern in &mut history.patterns {
            [&mut pattern.says].into_iter().chain(&mut pattern.moved_first).for_each(unmask);
        }
    }
    if let Some(changes) = &mut diagnosis.changes {
        unmask(&mut changes.data.says);
        changes.changed.iter_mut().for_each(|change| unmask(&mut change.says));
        changes.not_compared.iter_mut().for_each(unmask);
    }
    if let Some(checklist) = &mut diagnosis.checklist {
        for check in &mut checklist.checks {
            let texts = [&mut check.title].into_iter().chain(&mut check.value);
            texts.chain(&mut check.says).for_each(unmask);
        }
        for member in &mut diagnosis.members {
            unmask_hosts(std::slice::from_mut(&mut member.key));
        }
    }
    for gap in &mut diagnosis.undecided {
        [&mut gap.why, &mut gap.ask].into_iter().chain(&mut gap.how).for_each(unmask);
        unmask_hosts(&mut gap.hosts);
    }
}

/// The number of digest digits shown: enough to distinguish two bundles at a glance.
const DIGEST_DIGITS: usize = 12;

/// Writes the missing evidence with advice. A terminal gets less, so that the answer stays on the
/// screen.
fn write_missing(
    collected: &Collected,
    as_root: &[Advice],
    words: &Words,
    output: &Output,
    out: &mut dyn Write,
) -> io::Result<()> {
    let (width, is_brief) = (output.width(), output.is_terminal());
    let manifest = &collected.manifest;
    // If the whole collection ended early, report that once rather than per row. Otherwise a remote
    // node may still have been cut short.
    let is_cut_short = |row: &&Row| manifest.ended_by.is_none() && was_cut_short(row);
    let missing: Vec<&Row> =
        manifest.rows.iter().filter(|row| row.is_missing() || is_cut_short(row)).collect();
    writeln!(out)?;
    match manifest.ended_by {
        Some(EndedBy::Signal) => wrap::item(out, width, "", words.collect.by_signal)?,
        Some(_) => wrap::item(out, width, "", words.collect.by_deadline)?,
        None => {}
    }
    let count =
        |n: usize| Values::from([("n", n.to_string()), ("of", manifest.rows.len().to_string())]);
    if missing.is_empty() {
        if manifest.ended_by.is_none() && !is_brief {
            wrap::item(out, width, "", &fill(words.collect.complete, &count(0)))?;
        }
    } else if is_brief {
        let sentence = missing::sentence(&missing, manifest.rows.len(), words);
        wrap::item(out, width, "", &collected.unmask(&sentence))?;
    } else {
        wrap::item(out, width, "", &fill(words.collect.missing, &count(missing.len())))?;
        for line in &missing::lines(&missing, words) {
            wrap::item(out, width, "  - ", &collected.unmask(line))?;
        }
    }
    // A Prometheus that was not found, or that warned, leaves the collection complete.
    let of_prometheus = manifest.rows.iter().filter(|row| Prometheus::has_row(row));
    let remarks = of_prometheus.filter(|row| row.is_obtained() && !was_cut_short(row));
    for remark in remarks.filter_map(|row| row.why.as_deref()).collect::<BTreeSet<_>>() {
        wrap::item(out, width, "  - ", &collected.unmask(&words.translate(remark)))?;
    }
    let mut of_rows = advice::for_rows(&manifest.rows, &words.collect);
    for Advice { text, commands } in &mut of_rows {
        [text].into_iter().chain(commands).for_each(|text| *text = collected.unmask(text));
    }
    for advice in of_rows.iter().chain(as_root) {
        wrap::item(out, width, "", &advice.text)?;
        // Commands are not wrapped, so that they can be pasted.
        for command in &advice.commands {
            writeln!(out, "  {}", escape(command))?;
        }
    }
    Ok(())
}

/// Writes the bundle's path and digest, and the next steps. A terminal gets less.
fn write_bundle_summary(
    collected: &Collected,
    kept: Option<&Path>,
    digest: &str,
    words: &Words,
    output: &Output,
    out: &mut dyn Write,
) -> io::Result<()> {
    let (width, is_brief) = (output.width(), output.is_terminal());
    let manifest = &collected.manifest;
    if kept.is_some() && collected.has_evidence() {
        sharing::write_copy_command(collected, words, width, out)?;
    }
    if !manifest.to_redact.is_empty() {
        return sharing::write_redact_command(collected, kept, words, width, out);
    }
    let Some(path) = kept else { return wrap::item(out, width, "", words.collect.sent) };
    let bytes = fs::metadata(path).map(|file| file.len()).unwrap_or_default();
    let values = Values::from([
        ("path", path.to_string_lossy().into_owned()),
        ("size", units::bytes(bytes)),
        ("host", collected.unmask(&manifest.host)),
        ("time", manifest.started.get(..19).unwrap_or_default().replace('T', " ")),
        ("digest", digest.chars().take(DIGEST_DIGITS).collect()),
    ]);
    if is_brief && collected.has_evidence() {
        sharing::write_command(words.collect.report, path, out)?;
        wrap::item(out, width, "", &fill(words.collect.send_briefly, &values))?;
        return writeln!(out, "  {}", escape_path(path));
    }
    wrap::item(out, width, "", &fill(words.collect.bundle, &values))?;
    if !collected.has_evidence() {
        return wrap::item(out, width, "", words.collect.empty);
    }
    wrap::item(out, width, "", &fill(words.collect.evidence, &values))?;
    sharing::write_command(words.collect.report, path, out)?;
    wrap::item(out, width, "", words.collect.send)
}
