//! `collect --dry-run`: describes the plan.

use crate::{
    bundle::Row,
    cli::remote,
    collect::{FileSource, Job, Plan, Step, StepAction, When},
    redact::Redactor,
    render::units::bytes,
    text::{escape, escape_path},
    words::{Values, Words, fill},
};

const ONLY_RUNS: &str = "only the time and the name of each program or unit are kept";

/// The note on the row with the errors of other services.
const ONLY_ERRORS: &str = "of errors about etcd, only the time, the unit and a fixed text are kept";

/// Describes the commands that would be run and the files that would be read.
pub(super) fn dry_run(plan: &Plan, job: &Job, words: &Words) -> String {
    let mut text = format!("{}\n", words.collect.found);
    plan.found.iter().for_each(|found| {
        text.push_str(&format!("  {}\n", escape(&words.translate_discovery(found))))
    });
    let (sentence, count) = match (plan.steps.len(), job.nodes.hosts.len()) {
        (0, hosts @ 1..) => (words.collect.plan_elsewhere, hosts),
        (rows, _) => (words.collect.plan, rows),
    };
    let values =
        Values::from([("n", count.to_string()), ("path", escape_path(&job.target.path()))]);
    text.push_str(&format!("\n{}\n", fill(sentence, &values)));
    for step in &plan.steps {
        text.push_str(&format!(
            "\n  {}\n    {}\n",
            escape(&step.path),
            escape(&describe_step(step, words))
        ));
        let mut notes = Vec::new();
        notes.extend(match step.when {
            When::Always => None,
            When::AfterInterval => Some(fill(
                words.collect.when[0],
                &Values::from([("n", job.interval.as_secs_f64().to_string())]),
            )),
            When::Api2 => Some(words.collect.when[1].to_owned()),
            When::Api3 | When::Voter => Some(words.collect.when[2].to_owned()),
            When::SmallDatabase => Some(words.collect.when[3].to_owned()),
            When::AnyDatabase => Some(words.collect.when[4].to_owned()),
            When::NoJournal => Some(words.collect.when[5].to_owned()),
            When::Users => Some(words.collect.when[6].to_owned()),
            When::NoHealthyMember => Some(words.collect.when[7].to_owned()),
            When::NoMemberList => Some(words.collect.when[8].to_owned()),
            When::InDoubt => Some(words.collect.when[9].to_owned()),
            When::NoCron => Some(words.translate("if the journal has no cron runs")),
        });
        notes.extend(step.has_option("runs").then(|| words.translate(ONLY_RUNS)));
        notes.extend(step.has_option("errors").then(|| words.translate(ONLY_ERRORS)));
        notes.extend(step.is_for_members().then(|| words.collect.members.to_owned()));
        match &step.action {
            StepAction::Run { file: None, .. } => notes.push(words.collect.absent.to_owned()),
            StepAction::Figures(FileSource::Member(_)) => {
                notes.push(words.collect.if_stopped.to_owned())
            }
            StepAction::Prometheus(_) => notes.push(words.translate(
                "multiple requests for etcd and node_exporter series, newest first; with kubectl, \
                 the service is looked for in all namespaces unless it is named",
            )),
            StepAction::Run { login: true, .. } => notes.push(words.collect.login.to_owned()),
            _ => {}
        }
        notes.extend(step.denied.as_deref().map(|why| escape(&words.translate(why)).to_string()));
        let limits = Values::from([
            ("time", step.timeout.as_secs_f64().to_string()),
            ("size", bytes(step.keep.cap())),
        ]);
        let is_figures = matches!(step.action, StepAction::Figures(_));
        let template = if is_figures { words.collect.figure_limits } else { words.collect.limits };
        notes.push(fill(template, &limits));
        text.push_str(&format!(
            "    {}\n",
            words.marks.aside(&notes.join(words.marks.clause)).trim_start()
        ));
    }
    text.push_str(&remote::dry_run(&job.nodes));
    if !job.nodes.hosts.is_empty() {
        text.push_str(&format!("\n{}\n", words.collect.their_plan));
    }
    text.push_str(&format!("\n{}\n", words.collect.dry));
    // Redact the text like the bundle, because the screen may be recorded or pasted and a URL may
    // contain a password.
    let mut redactor = Redactor::new(&[]);
    text.lines()
        .map(|line| String::from_utf8_lossy(&redactor.line(line.as_bytes())).into_owned() + "\n")
        .collect()
}

/// Describes a step by its command line or the files that it reads.
fn describe_step(step: &Step, words: &Words) -> String {
    match &step.action {
        StepAction::Run { argv, env, .. } => {
            Row { argv: argv.clone(), env: env.clone(), ..Row::default() }.command_line()
        }
        StepAction::Prometheus(prometheus) => {
            Row { argv: prometheus.argv(), ..Row::default() }.command_line()
        }
        StepAction::Excerpt { from: files, .. }
        | StepAction::Read(files)
        | StepAction::Logs(files) => {
            fill(words.collect.reads, &Values::from([("files", files.join(" "))]))
        }
        StepAction::Ring(folder) => {
            fill(words.collect.reads, &Values::from([("files", folder.display().to_string())]))
        }
        StepAction::Figures(source) => {
            fill(words.collect.figures, &Values::from([("files", source.paths().join(" "))]))
        }
        StepAction::Nothing { why, .. } => {
            fill(words.collect.nothing, &Values::from([("why", words.translate(why))]))
        }
    }
}
